//! The log layout: one row per node, with its log entries to the right. Messages travel in arcs on
//! the left. Clients and tallies are in a band below the rows.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;
use quorate_protocol_api::Slot;
use quorate_protocol_api::view_model::LogEntryView;
use quorate_view::ClusterView;

use super::clients::{MIN_WIDE_CARD_WIDTH, bottom_of, place_clients};
use super::places::{LABEL_HEIGHT, MIN_TALLY_WIDTH, TALLY_HEIGHT};
use super::{Disc, GAP, LabelPlaces, MARGIN, StageLayout, TallyArea};
use crate::geometry::{Point, QuadBezier, Rect, point};

const MAX_RADIUS: f64 = 25.0;
/// The smallest row height that fits a node.
const MIN_ROW_HEIGHT: f64 = 17.0;
/// Space above the rows for slot numbers.
const HEADER_HEIGHT: f64 = 20.0;
/// Space below the rows for the legend.
const FOOTER_HEIGHT: f64 = 26.0;
const LABEL_WIDTH: f64 = 112.0;
/// Narrower stages have no labels beside the nodes.
const MIN_WIDTH_FOR_LABELS: f64 = 480.0;
const SLOT_WIDTH: f64 = 74.0;
/// The narrowest slot that fits a term.
const MIN_SLOT_WIDTH: f64 = 13.0;
/// Slots shrink so that a log of up to this many entries is shown in full.
const MAX_FITTED_ENTRIES: Slot = 12;
const SLOT_GAP: f64 = 7.0;
/// Upper bound on the offset of an arc's control point. The arc itself extends half as far.
const MAX_ARC_OFFSET: f64 = 170.0;

/// The grid in which log slots are drawn.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LogGrid {
    pub left: f64,
    pub right: f64,
    pub top: f64,
    pub bottom: f64,
    pub cell_width: f64,
    pub cell_height: f64,
    /// The number of columns that fit.
    pub columns: usize,
}

impl LogGrid {
    /// Narrows the slots if that shows the cluster's logs from their first entry.
    pub fn fitted_to(self, cluster: &ClusterView) -> LogGrid {
        let end = end_of_logs(cluster);
        let columns = end as usize + 1;
        let cell_width = (self.right - self.left + SLOT_GAP) / columns as f64 - SLOT_GAP;
        if columns <= self.columns || end > MAX_FITTED_ENTRIES || cell_width < MIN_SLOT_WIDTH {
            return self;
        }
        LogGrid {
            cell_width,
            columns,
            ..self
        }
    }

    /// Returns the distance between columns.
    fn pitch(&self) -> f64 {
        self.cell_width + SLOT_GAP
    }

    /// Returns the cell in a node's row. Column 0 is the first visible slot.
    pub fn cell(&self, column: usize, row: Disc) -> Rect {
        Rect {
            x: self.left + column as f64 * self.pitch(),
            y: row.center.y - self.cell_height / 2.0,
            w: self.cell_width,
            h: self.cell_height,
        }
    }

    /// Returns the x coordinate of the gap before a column.
    pub(crate) fn gap_before(&self, column: usize) -> f64 {
        self.left + column as f64 * self.pitch() - SLOT_GAP / 2.0
    }

    /// Returns the position of a column's slot number.
    pub(crate) fn header_position(&self, column: usize) -> Point {
        let left = self.left + column as f64 * self.pitch();
        point(left + self.cell_width / 2.0, self.top - 6.0)
    }
}

impl StageLayout {
    /// Returns `None` if the stage is too short for this many nodes.
    pub(super) fn with_logs(mut self) -> Option<StageLayout> {
        let bounds = self.place_log_band(self.viewport.bounds().inflate(-MARGIN));
        let (top, bottom) = (bounds.y + HEADER_HEIGHT, bounds.bottom() - FOOTER_HEIGHT);
        let row_height = (bottom - top) / self.nodes.len() as f64;
        if row_height < MIN_ROW_HEIGHT {
            return None;
        }
        let r = (row_height * 0.43).min(MAX_RADIUS);
        // Reserve space for the message arcs and their labels.
        let x = bounds.x + (bounds.w * 0.16).clamp(72.0, 140.0) + r;
        let has_labels = row_height > LABEL_HEIGHT && bounds.w > MIN_WIDTH_FOR_LABELS;
        let labels_x = x + r + GAP + LABEL_WIDTH / 2.0;
        let order = self.nodes_by_side();
        for (row, node) in order.iter().enumerate() {
            let y = top + row_height * (row as f64 + 0.5);
            let center = point(x, y);
            self.nodes[node.index()] = Disc { center, r };
            let place = |dy| Rect::from_center(point(labels_x, y + dy), LABEL_WIDTH, LABEL_HEIGHT);
            let offset = LABEL_HEIGHT / 2.0 + 1.0;
            let has_note = row_height > 4.0 * offset;
            self.labels[node.index()] = LabelPlaces {
                tag: has_labels.then(|| place(if has_note { -offset } else { 0.0 })),
                note: (has_labels && has_note).then(|| place(offset)),
            };
            if row > 0 && self.are_separated((*node).into(), order[row - 1].into()) {
                let y = y - row_height / 2.0;
                self.cracks
                    .push([point(bounds.x, y), point(bounds.right(), y)]);
            }
        }
        let left = x + r + GAP + if has_labels { LABEL_WIDTH + GAP } else { 0.0 };
        let columns = (bounds.right() - left + SLOT_GAP) / (SLOT_WIDTH + SLOT_GAP);
        self.log_grid = Some(LogGrid {
            left,
            right: bounds.right(),
            top,
            bottom,
            cell_width: SLOT_WIDTH,
            cell_height: (row_height * 0.76).min(44.0),
            columns: columns.max(1.0) as usize,
        });
        Some(self)
    }

    /// Places the clients and tallies at the bottom of `bounds`, and returns the area above them.
    fn place_log_band(&mut self, bounds: Rect) -> Rect {
        let width = MIN_WIDE_CARD_WIDTH.min(bounds.w - MIN_TALLY_WIDTH - 2.0 * GAP);
        let place = |height: f64| {
            let (above, band) = bounds.split_top(bounds.h - height);
            let (area, tallies) = band.split_left(width);
            let clients = Rect {
                h: TALLY_HEIGHT,
                ..area
            };
            (
                above,
                place_clients(self.viewport, clients, self.clients.len()),
                tallies,
            )
        };
        // Make the band higher if the clients have rows of chips.
        let overflow = bottom_of(&place(TALLY_HEIGHT).1, bounds) - GAP - bounds.bottom();
        let (above, clients, tallies) = place(TALLY_HEIGHT + overflow.max(0.0));
        for (card, place) in self.clients.values_mut().zip(clients) {
            *card = place;
        }
        self.tally_areas.push(TallyArea {
            collectors: NodeSet::all(self.nodes.len() as u8),
            bounds: tallies.split_left(GAP).1,
        });
        above
    }
}

/// Returns the message path between two rows. The arc widens with their distance.
pub(crate) fn message_arc(a: Disc, b: Disc) -> QuadBezier {
    let distance = (a.center.y - b.center.y).abs();
    let bulge = (22.0 + distance * 0.42).min(MAX_ARC_OFFSET);
    // Offset the two directions so that they do not overlap.
    let offset = if a.center.y < b.center.y { 0.0 } else { 9.0 };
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

/// The replication state of a slot in one node's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SlotState {
    Committed,
    Uncommitted,
    /// The entry differs from the leader's or from the committed one, and will be overwritten.
    Conflicting,
}

#[derive(Clone, PartialEq, Debug)]
pub struct LogCell {
    pub node: NodeId,
    pub slot: Slot,
    pub state: SlotState,
    /// The term or ballot in which the entry was written.
    pub term: u32,
    pub command: Command,
    /// What the entry changes, if its command does not say. The longest wording comes first.
    pub change: Vec<LocalizedMsg>,
}

/// The visible part of all nodes' logs.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct LogTable {
    /// The first visible slot.
    pub first_slot: Slot,
    pub cells: Vec<LogCell>,
    /// The labels of the terms or ballots in which the visible entries were written.
    pub term_labels: BTreeMap<u32, LocalizedMsg>,
}

fn end_of_logs(cluster: &ClusterView) -> Slot {
    let logs = cluster
        .nodes
        .iter()
        .filter_map(|node| node.view.log.as_ref());
    logs.map(|log| log.end()).max().unwrap_or_default()
}

/// Returns the newest slots of all logs that fit in `columns`, leaving the last column empty.
pub fn log_table(cluster: &ClusterView, columns: usize) -> LogTable {
    let logs = || {
        cluster
            .nodes
            .iter()
            .filter_map(|node| Some((node, node.view.log.as_ref()?)))
    };
    let end = end_of_logs(cluster);
    let first_slot = end.saturating_sub(columns.saturating_sub(1) as Slot);
    let commit_index = logs()
        .map(|(_, log)| log.commit_index)
        .max()
        .unwrap_or_default();
    // Compare only with an elected leader, since a candidate overwrites nothing.
    let leader = cluster.coordinator.map(|node| &cluster.nodes[node.index()]);
    let leader = leader.filter(|node| node.view.kind.drives_requests());
    let leader_log = leader.and_then(|node| node.view.log.as_ref());
    let committed_entry = |slot| {
        let mut committed_logs = logs().filter(|(_, log)| slot < log.commit_index);
        committed_logs.find_map(|(_, log)| log.get(slot))
    };
    let mut table = LogTable {
        first_slot,
        ..LogTable::default()
    };
    for (node, log) in logs() {
        for slot in first_slot..end {
            let Some(entry) = log.get(slot) else {
                continue;
            };
            let equals = |other: Option<&LogEntryView>| {
                other
                    .is_some_and(|other| (other.term, other.command) == (entry.term, entry.command))
            };
            let state = if slot < log.commit_index || equals(committed_entry(slot)) {
                SlotState::Committed
            } else if leader_log.is_some_and(|log| !equals(log.get(slot))) {
                SlotState::Conflicting
            } else if slot >= commit_index {
                SlotState::Uncommitted
            } else if committed_entry(slot).is_some_and(|other| other.command != entry.command) {
                SlotState::Conflicting
            } else {
                SlotState::Committed
            };
            table
                .term_labels
                .entry(entry.term)
                .or_insert_with(|| entry.term_label.clone());
            table.cells.push(LogCell {
                node: node.id,
                slot,
                state,
                term: entry.term,
                command: entry.command,
                change: entry.change.clone(),
            });
        }
    }
    table
}
