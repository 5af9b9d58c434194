//! The log layout: one row per node, with its log entries to the right.
//!
//! Heartbeats travel on arcs on the left, and the other messages in a *lane* to the right of the entries. The
//! clients and the counts stand in the `margins`. If the counts are on the left, their votes take the arcs too.

mod grid;
mod margins;

use super::places::NOTE_HEIGHT;
use super::{Disc, GAP, MARGIN, MIN_VALUE_RADIUS, StageLayout};
use crate::geometry::{QuadBezier, Rect, point};
pub use grid::LogGrid;

const MAX_RADIUS: f64 = 40.0;
/// In narrow rows, larger nodes would leave too little width to the cells.
const MAX_NARROW_RADIUS: f64 = 26.0;
/// The smallest row height that fits a node.
const MIN_ROW_HEIGHT: f64 = 17.0;
/// The lowest row whose node has a value, and whose cells have two lines.
const MIN_FULL_ROW_HEIGHT: f64 = 48.0;
const MAX_ROW_HEIGHT: f64 = 104.0;
const HEADER_HEIGHT: f64 = 40.0;
pub(crate) const KEY_LINE_HEIGHT: f64 = 20.0;
const LABEL_WIDTH: f64 = 116.0;
/// Narrower rows have no labels beside the nodes.
const MIN_WIDTH_FOR_LABELS: f64 = 480.0;
/// The width of the arcs on the left.
const GUTTER_WIDTH: f64 = 32.0;
/// How far the lane extends into the column to its right, if that has only clients.
const LANE_OVERHANG: f64 = 42.0;

/// The vertical position and the height of the log rows, excluding the header above and the key below.
#[derive(Clone, Copy)]
struct Rows {
    top: f64,
    row_height: f64,
}

impl StageLayout {
    /// Lays out the logs. Returns `None` if the stage is too short for this many nodes.
    pub(super) fn with_logs(mut self) -> Option<StageLayout> {
        let stage = self.viewport.bounds().inflate(-MARGIN);
        let Some(columns) = self.log_columns(stage) else {
            let bounds = self.place_log_bands(stage);
            self.place_rows(bounds, self.centered_rows(bounds))?;
            return Some(self);
        };
        let rows = self.rows_beside(columns);
        let rows = rows.unwrap_or_else(|| self.centered_rows(columns.rows));
        self.place_rows(columns.rows, rows)?;
        self.fill_log_columns(columns);
        if let Some(grid) = &mut self.log_grid
            && (self.card_height == 0.0 || !columns.is_shared())
        {
            grid.lane_overhang = LANE_OVERHANG;
        }
        Some(self)
    }

    /// Returns the tallest rows that fit into `bounds`, centered vertically.
    fn centered_rows(&self, bounds: Rect) -> Rows {
        let count = self.nodes.len() as f64;
        let room = bounds.h - HEADER_HEIGHT - key_height(bounds);
        let row_height = (room / count).min(MAX_ROW_HEIGHT);
        let top = bounds.y + HEADER_HEIGHT + (room - count * row_height) / 2.0;
        Rows { top, row_height }
    }

    /// Places the nodes, their labels, the cracks and the grid. Returns `None` if the rows are too low.
    fn place_rows(&mut self, bounds: Rect, Rows { top, row_height }: Rows) -> Option<()> {
        if row_height < MIN_ROW_HEIGHT {
            return None;
        }
        let max_radius = if is_wide(bounds) {
            MAX_RADIUS
        } else {
            MAX_NARROW_RADIUS
        };
        // The nodes keep some distance, unless that would cost them their values.
        let r = (0.42 * row_height).clamp(MIN_VALUE_RADIUS + 2.0, max_radius);
        let r = r.min(0.47 * row_height);
        let x = bounds.x + GUTTER_WIDTH + r;
        let has_labels = row_height > NOTE_HEIGHT && is_wide(bounds);
        let labels_x = x + r + GAP / 2.0 + LABEL_WIDTH / 2.0;
        let lines = if row_height > 2.0 * NOTE_HEIGHT + 2.0 {
            2.0
        } else {
            1.0
        };
        let order = self.nodes_by_side();
        for (row, node) in order.iter().enumerate() {
            let y = top + row_height * (row as f64 + 0.5);
            let center = point(x, y);
            self.nodes[node.index()] = Disc { center, r };
            let note = Rect::from_center(point(labels_x, y), LABEL_WIDTH, lines * NOTE_HEIGHT);
            self.notes[node.index()] = has_labels.then_some(note);
            if row > 0 && self.are_separated((*node).into(), order[row - 1].into()) {
                let y = y - row_height / 2.0;
                self.cracks
                    .push([point(bounds.x, y), point(bounds.right(), y)]);
            }
        }
        let left = x + r + 1.5 * GAP + if has_labels { LABEL_WIDTH } else { 0.0 };
        let bottom = top + self.nodes.len() as f64 * row_height;
        let cells = Rect::from_corners(point(left, top), point(bounds.right(), bottom));
        let key = Rect {
            y: bottom,
            h: key_height(bounds),
            ..bounds
        };
        self.log_grid = Some(LogGrid::new(cells, row_height, key));
        Some(())
    }
}

fn is_wide(bounds: Rect) -> bool {
    bounds.w > MIN_WIDTH_FOR_LABELS
}

fn key_height(bounds: Rect) -> f64 {
    KEY_LINE_HEIGHT * if is_wide(bounds) { 1.0 } else { 2.0 }
}

/// Returns the link between two rows. The arc widens with their distance.
pub(crate) fn link_arc(a: Disc, b: Disc) -> QuadBezier {
    let distance = (a.center.y - b.center.y).abs();
    // The arc extends half as far as its control point.
    let bulge = (14.0 + distance * 0.18).min(2.0 * GUTTER_WIDTH - 6.0);
    // Offset the two directions so that they do not overlap.
    let offset = if a.center.y < b.center.y { 0.0 } else { 6.0 };
    let left_edge = |disc: Disc| disc.center - point(disc.r + 2.0, 0.0);
    let control = point(
        a.center.x - a.r - bulge - offset,
        (a.center.y + b.center.y) / 2.0,
    );
    QuadBezier {
        start: left_edge(a),
        control,
        end: left_edge(b),
    }
}
