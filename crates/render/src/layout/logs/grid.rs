//! The columns of the log layout, and the paths of messages through the *lane*, the empty strip to the right
//! of the entries.
//!
//! A column is usually one slot. Slots that are compacted, or too old to fit, share one.

use std::collections::BTreeSet;
use std::ops::Range;

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, RequestId};
use quorate_protocol_api::Slot;
use quorate_protocol_api::view_model::LogViewModel;
use quorate_view::stage::ClusterView;

use super::HEADER_HEIGHT;
use crate::geometry::cubic::CubicBezier;
use crate::geometry::{Point, QuadBezier, Rect, point};
use crate::layout::Disc;

const MAX_CELL_HEIGHT: f64 = 56.0;
/// The height of the label below a cell that gives a node's commit index after a restart.
const MARK_LABEL_HEIGHT: f64 = 14.0;
/// Cells are shortened to make room for that label only if they stay at least this high.
const MIN_LABELED_CELL_HEIGHT: f64 = 34.0;
/// The gap between columns, as a fraction of the distance between their centers. It is clamped to `GAPS`.
const GAP_SHARE: f64 = 0.09;
const GAPS: (f64, f64) = (5.0, 9.0);
const MAX_PITCH: f64 = 136.0;
/// The narrowest column that fits a short command, or the word "snapshot".
const MIN_PITCH: f64 = 64.0;
/// A column may be this narrow instead of `MIN_PITCH`, if that gives every entry a column of its own.
const MIN_SQUEEZED_PITCH: f64 = 60.0;
/// The number of columns that are always allowed, even if they narrow the lane.
const MIN_CAPACITY: usize = 4;
/// The narrowest column that fits a term.
const MIN_FIGURE_PITCH: f64 = 20.0;
/// The longest log that is shown in full in a *figure*: a run whose logs start with entries of which only the
/// term is known.
const MAX_FIGURE_ENTRIES: Slot = 12;
/// The width reserved for the lane, as a fraction of the grid's width. It is clamped to `LANE_WIDTHS`.
const LANE_SHARE: f64 = 0.3;
const LANE_WIDTHS: (f64, f64) = (96.0, 160.0);
/// The distance that a message's center keeps from the right end of the lane. From the entries, it keeps up
/// to twice as much.
const LANE_MARGIN: f64 = 42.0;
/// How much farther a message swings out for each row that it passes.
const SWING_PER_ROW: f64 = 80.0;
/// The distance between the last column and the ends of the messages.
const PORT_GAP: f64 = 2.0;

/// The grid in which log entries are drawn.
#[derive(Clone, PartialEq, Debug)]
pub struct LogGrid {
    /// The area of the entries and of the lane, the strip to their right in which messages travel.
    pub bounds: Rect,
    /// The area below the rows for the key that explains the cells' colors.
    pub(crate) key: Rect,
    pub(crate) row_height: f64,
    pub(crate) cell_height: f64,
    /// How far the lane, in which messages travel, may extend past the right edge of `bounds`.
    pub(super) lane_overhang: f64,
    /// The distance between columns.
    pitch: f64,
    /// The slots of each column. Together, they cover all logs from their start.
    pub columns: Vec<Range<Slot>>,
    /// The commit index of each node.
    commit_indexes: Vec<Slot>,
    /// The requests that a client has sent again. Their messages are labeled with the request's number.
    pub(crate) retries: Vec<RequestId>,
}

impl LogGrid {
    pub(super) fn new(bounds: Rect, row_height: f64, key: Rect) -> LogGrid {
        let labeled = row_height - MARK_LABEL_HEIGHT - 4.0;
        let cell_height = if labeled >= MIN_LABELED_CELL_HEIGHT {
            labeled.min(MAX_CELL_HEIGHT)
        } else {
            row_height * 0.84
        };
        LogGrid {
            bounds,
            key,
            row_height,
            cell_height,
            lane_overhang: 0.0,
            pitch: MAX_PITCH,
            columns: Vec::new(),
            commit_indexes: Vec::new(),
            retries: Vec::new(),
        }
    }

    /// Chooses the columns for the cluster's logs.
    pub(in crate::layout) fn fit(&mut self, cluster: &ClusterView) {
        let all = cluster.nodes.iter().map(|node| node.view.log.as_ref());
        let logs: Vec<&LogViewModel> = all.clone().flatten().collect();
        let lane = (LANE_SHARE * self.bounds.w).clamp(LANE_WIDTHS.0, LANE_WIDTHS.1);
        let room = self.bounds.w - lane;
        let mut entries = logs.iter().flat_map(|log| &log.entries);
        let is_figure = entries.any(|entry| matches!(entry.command, Command::Opaque { .. }))
            && logs.iter().all(|log| log.end() <= MAX_FIGURE_ENTRIES);
        let longest = f64::from(logs.iter().map(|log| log.end()).max().unwrap_or(0));
        let (capacity, min_pitch) = if is_figure {
            (self.bounds.w / MIN_FIGURE_PITCH - 1.0, MIN_FIGURE_PITCH)
        } else if (longest + 1.0) * MIN_SQUEEZED_PITCH <= self.bounds.w {
            // The lane shrinks if that lets every entry have its own column.
            (longest, MIN_PITCH)
        } else {
            (room / MIN_PITCH, MIN_PITCH)
        };
        self.columns = columns(&logs, (capacity as usize).max(MIN_CAPACITY));
        let count = self.columns.len() as f64;
        // One more entry fits into the lane, where the user can type it.
        let limit = MAX_PITCH.min(self.bounds.w / (count + 1.0));
        self.pitch = (room / count.max(1.0)).max(min_pitch).min(limit);
        self.commit_indexes = all.map(|log| log.map_or(0, |it| it.commit_index)).collect();
        self.retries.clone_from(&cluster.log_facts.retries);
    }

    /// Returns whether there is room for a label below each cell.
    pub(crate) fn has_mark_labels(&self) -> bool {
        self.row_height - self.cell_height > MARK_LABEL_HEIGHT
    }

    /// Returns a column's cell in a node's row.
    pub(crate) fn cell(&self, column: usize, row: Disc) -> Rect {
        Rect {
            x: self.left_of(column),
            y: row.center.y - self.cell_height / 2.0,
            w: self.cell_width(),
            h: self.cell_height,
        }
    }

    /// Returns the cell of a slot that has a column of its own, or that follows the longest log.
    pub fn cell_of(&self, slot: Slot, row: Disc) -> Option<Rect> {
        let column = self.column_of(slot);
        let is_alone = match self.columns.get(column) {
            Some(slots) => slots.len() == 1,
            None => slot == self.columns.last().map_or(0, |last| last.end),
        };
        is_alone.then(|| self.cell(column, row))
    }

    pub(crate) fn column_of(&self, slot: Slot) -> usize {
        self.columns.partition_point(|slots| slots.end <= slot)
    }

    pub(crate) fn left_of(&self, column: usize) -> f64 {
        self.bounds.x + column as f64 * self.pitch
    }

    pub(crate) fn cell_width(&self) -> f64 {
        self.pitch - (GAP_SHARE * self.pitch).clamp(GAPS.0, GAPS.1)
    }

    /// Returns the x coordinate of the gap that follows the slots below `end`.
    pub(crate) fn gap_after(&self, end: Slot) -> f64 {
        let column = self.columns.partition_point(|slots| slots.start < end);
        self.left_of(column) - (self.pitch - self.cell_width()) / 2.0
    }

    pub(crate) fn commit_index(&self, node: NodeId) -> Slot {
        self.commit_indexes[node.index()]
    }

    /// Returns the point after a row's last column, where its messages start and end.
    pub(crate) fn port(&self, row: Disc) -> Point {
        point(self.left_of(self.columns.len()) + PORT_GAP, row.center.y)
    }

    /// Returns the range of x coordinates in which a message is clear of the entries and the cards.
    pub(crate) fn lane(&self) -> (f64, f64) {
        let start = self.left_of(self.columns.len());
        let right = self.bounds.right() + self.lane_overhang - LANE_MARGIN;
        let margin = ((self.bounds.right() - start) / 2.0).clamp(LANE_MARGIN, 2.0 * LANE_MARGIN);
        ((start + margin).min(right), right)
    }

    /// Returns the point at which a path to `target` leaves the lane, `clearance` above or below the logs at
    /// most. Returns `None` if `target` is level with the logs or to their right.
    pub(crate) fn lane_exit(&self, target: Point, clearance: f64) -> Option<Point> {
        let (top, bottom) = (self.bounds.y - HEADER_HEIGHT, self.key.bottom());
        let y = target.y.clamp(top - clearance, bottom + clearance);
        let is_beside = target.x > self.bounds.right() || (top..=bottom).contains(&target.y);
        (!is_beside).then(|| point(self.lane().0, y))
    }

    /// Returns the path of a message between two rows. It curves to the right into the lane, farther for each
    /// row that it passes.
    pub(crate) fn path(&self, from: Point, to: Point) -> CubicBezier {
        let (left, right) = self.lane();
        let rows = self.bounds.h / self.row_height;
        let swing = ((right - left) / (rows - 2.0).max(1.0)).min(SWING_PER_ROW);
        let passed = ((from.y - to.y).abs() / self.row_height - 1.0).max(0.0);
        // The middle of the curve is made of an eighth of each end, and three quarters of this.
        let x = (left + passed * swing - (from.x + to.x) / 8.0) / 0.75;
        CubicBezier([from, point(x, from.y), point(x, to.y), to])
    }

    /// Returns the link from a node's `port` through the lane to a client's card.
    pub(crate) fn client_link(&self, mut port: Point, card: Rect) -> QuadBezier {
        let (left, right) = self.lane();
        let (control, end) = if card.x >= self.bounds.right() {
            let end = point(card.x, card.center().y);
            // A client's message comes straight along the row, and its pill must not cover the last cell.
            port.x = (port.x + LANE_MARGIN / 2.0).min(left);
            (point(port.x.midpoint(end.x), port.y), end)
        } else {
            let control = point(card.center().x.clamp(left, right), port.y);
            (control, card.inflate(-3.0).clamp(control))
        };
        QuadBezier {
            start: port,
            control,
            end,
        }
    }
}

/// Divides the slots into at most `capacity` columns, giving as many of each log's last entries as possible a
/// column of their own. If there is room, the end of every snapshot is also the end of a column.
fn columns(logs: &[&LogViewModel], capacity: usize) -> Vec<Range<Slot>> {
    let mut ends: BTreeSet<Slot> = logs
        .iter()
        .flat_map(|log| [log.snapshot_end, log.end()])
        .collect();
    ends.remove(&0);
    while ends.len() > capacity {
        ends.pop_first();
    }
    let mut longest_first = logs.to_vec();
    longest_first.sort_by_key(|log| std::cmp::Reverse(log.end()));
    let max_depth = logs.iter().map(|log| log.entries.len()).max();
    for depth in 1..=max_depth.unwrap_or_default() as Slot {
        for log in &longest_first {
            let end = log.end().checked_sub(depth);
            if ends.len() < capacity {
                ends.extend(end.filter(|end| *end > 0 && *end >= log.first_slot));
            }
        }
    }
    let starts = [0].into_iter().chain(ends.iter().copied());
    starts.zip(&ends).map(|(start, end)| start..*end).collect()
}
