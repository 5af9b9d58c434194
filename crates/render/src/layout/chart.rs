//! The flowchart layout: clients on top, then the coordinator, the voting nodes and the tallies.
//!
//! The coordinator also votes, so the rows of voters contain a placeholder for its own vote.

use quorate_core::ids::{NodeId, NodeSet};

use super::clients::{bottom_of, place_clients};
use super::places::{MIN_LABEL_WIDTH, TALLY_HEIGHT};
use super::{Disc, GAP, LabelPlaces, MARGIN, MIN_VALUE_RADIUS, StageLayout, TallyArea};
use crate::geometry::{Rect, point};

const MAX_RADIUS: f64 = 28.0;
const MIN_RADIUS: f64 = 5.0;
const MAX_CELL_WIDTH: f64 = 150.0;
/// The height that a node's labels add to it.
const LABELS_HEIGHT: f64 = 2.0 * LabelPlaces::OVERHANG;
const SUMMARY_HEIGHT: f64 = 26.0;

/// The parts of a layout that are specific to the flowchart.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ChartLayout {
    /// The coordinator's position, which is drawn empty if there is no coordinator.
    pub coordinator: Disc,
    /// A placeholder among the voters for the coordinator's own vote.
    pub own_vote: Option<Disc>,
}

impl StageLayout {
    /// Returns `None` if the stage is too small for the flowchart.
    pub(super) fn with_chart(mut self, coordinator: Option<NodeId>) -> Option<StageLayout> {
        let bounds = self.viewport.bounds().inflate(-MARGIN);
        self.clients = place_clients(self.viewport, Rect { h: 0.0, ..bounds }, self.clients.len());
        let (_, rest) = bounds.split_top(bottom_of(&self.clients, bounds) - bounds.y);
        let (rest, tallies) = rest.split_top(rest.h - TALLY_HEIGHT);
        let all = NodeSet::all(self.nodes.len() as u8);
        self.tally_areas.push(TallyArea {
            collectors: all,
            bounds: tallies,
        });
        let (top, voters) = rest.split_top((rest.h * 0.42).min(4.5 * MAX_RADIUS));
        let (voters, _) = voters.split_top(voters.h - GAP);
        let top_disc = Disc {
            center: top.center(),
            r: ((top.h - LABELS_HEIGHT) / 2.0).min(MAX_RADIUS),
        };
        if top_disc.r < MIN_VALUE_RADIUS {
            return None;
        }
        if self.place_voters(voters, true).is_none() {
            let (voters, summary) = voters.split_top(voters.h - SUMMARY_HEIGHT);
            self.place_voters(voters, false)?;
            self.summaries.push((all, summary));
        }
        let own_vote = coordinator.map(|node| {
            self.labels[node.index()] = LabelPlaces::among(top_disc, &[], top);
            std::mem::replace(&mut self.nodes[node.index()], top_disc)
        });
        self.chart = Some(ChartLayout {
            coordinator: top_disc,
            own_vote,
        });
        Some(self)
    }

    /// Places all nodes in the grid that makes them largest, or returns `None` if none fits.
    fn place_voters(&mut self, area: Rect, has_labels: bool) -> Option<()> {
        let order = self.nodes_by_side();
        let grid = |rows: usize| {
            let columns = order.len().div_ceil(rows);
            let w = (area.w / columns as f64).min(MAX_CELL_WIDTH);
            let h = area.h / rows as f64;
            let r = if has_labels {
                (w / 2.9).min((h - LABELS_HEIGHT) / 2.0)
            } else {
                w.min(h) / 2.4
            };
            let fits = if has_labels {
                r >= MIN_VALUE_RADIUS && w >= MIN_LABEL_WIDTH
            } else {
                r >= MIN_RADIUS
            };
            fits.then_some((columns, w, h, r.min(MAX_RADIUS)))
        };
        // Of several equal grids, `max_by` returns the last, which has the fewest rows.
        let grids = (1..=order.len()).rev().filter_map(grid);
        let (columns, w, h, r) = grids.max_by(|a, b| a.3.total_cmp(&b.3))?;
        for (row, nodes) in order.chunks(columns).enumerate() {
            let y = area.y + row as f64 * h;
            for (column, node) in nodes.iter().enumerate() {
                let cell = Rect { y, h, ..area }.cell_in_row(column, nodes.len(), w, 0.0);
                let center = cell.center();
                let disc = Disc { center, r };
                self.nodes[node.index()] = disc;
                if has_labels {
                    let inner = Rect::from_center(center, w - GAP, h);
                    self.labels[node.index()] = LabelPlaces::among(disc, &[], inner);
                }
                if column > 0 && self.are_separated((*node).into(), nodes[column - 1].into()) {
                    self.cracks.push([point(cell.x, y), point(cell.x, y + h)]);
                }
            }
        }
        Some(())
    }
}
