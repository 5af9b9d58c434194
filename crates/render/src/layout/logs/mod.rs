//! The log layout: one row per node, with its log entries to the right.
//!
//! The links and their heartbeats are arcs on the left. The other messages travel in a *lane* to the
//! right of the entries. The clients are beyond the lane, or in a band below the rows. The counts are to
//! the left of the nodes if there is room, and their votes then travel on the arcs.

mod grid;

use quorate_core::ids::NodeSet;

use super::clients::{MIN_WIDE_CARD_WIDTH, bottom_of, place_clients};
use super::places::{MIN_CARD_WIDTH, NOTE_HEIGHT};
use super::{CardArea, Disc, GAP, MARGIN, StageLayout};
use crate::geometry::{QuadBezier, Rect, point};
pub use grid::LogGrid;

const MAX_RADIUS: f64 = 40.0;
/// In narrow rows, larger nodes would leave too little width to the cells.
const MAX_NARROW_RADIUS: f64 = 26.0;
/// The smallest row height that fits a node.
const MIN_ROW_HEIGHT: f64 = 17.0;
/// The height of a row in which the label of the commit index is clear of the next row.
const FULL_ROW_HEIGHT: f64 = 72.0;
const MAX_ROW_HEIGHT: f64 = 104.0;
const HEADER_HEIGHT: f64 = 40.0;
pub(crate) const KEY_LINE_HEIGHT: f64 = 20.0;
const LABEL_WIDTH: f64 = 108.0;
/// Narrower rows have no labels beside the nodes.
const MIN_WIDTH_FOR_LABELS: f64 = 480.0;
/// The width of the arcs on the left.
const GUTTER_WIDTH: f64 = 36.0;
/// The width of clients without buttons and of cards, beside the rows.
const SIDEBAR_WIDTH: f64 = 216.0;
/// The width of the column for the counts, to the left of the nodes.
const COUNT_COLUMN_WIDTH: f64 = 226.0;
/// The width of the clients if there is such a column. Their buttons are below their text.
const NARROW_SIDEBAR_WIDTH: f64 = 172.0;
/// The narrowest rows that have the clients and cards beside them.
const MIN_WIDTH_BESIDE_CARDS: f64 = 600.0;

impl StageLayout {
    /// Returns `None` if the stage is too short for this many nodes.
    pub(super) fn with_logs(mut self) -> Option<StageLayout> {
        let bounds = self.place_log_cards(self.viewport.bounds().inflate(-MARGIN));
        let is_wide = bounds.w > MIN_WIDTH_FOR_LABELS;
        let key_height = KEY_LINE_HEIGHT * if is_wide { 1.0 } else { 2.0 };
        let count = self.nodes.len() as f64;
        let room = bounds.h - HEADER_HEIGHT - key_height;
        let row_height = (room / count).min(MAX_ROW_HEIGHT);
        if row_height < MIN_ROW_HEIGHT {
            return None;
        }
        let top = bounds.y + HEADER_HEIGHT + (room - count * row_height) / 2.0;
        let r = (row_height * 0.47).min(if is_wide {
            MAX_RADIUS
        } else {
            MAX_NARROW_RADIUS
        });
        let x = bounds.x + GUTTER_WIDTH + r;
        let has_labels = row_height > NOTE_HEIGHT && is_wide;
        let labels_x = x + r + GAP / 2.0 + LABEL_WIDTH / 2.0;
        let order = self.nodes_by_side();
        for (row, node) in order.iter().enumerate() {
            let y = top + row_height * (row as f64 + 0.5);
            let center = point(x, y);
            self.nodes[node.index()] = Disc { center, r };
            let lines = if row_height > 2.0 * NOTE_HEIGHT + 2.0 {
                2.0
            } else {
                1.0
            };
            let note = Rect::from_center(point(labels_x, y), LABEL_WIDTH, lines * NOTE_HEIGHT);
            self.notes[node.index()] = has_labels.then_some(note);
            if row > 0 && self.are_separated((*node).into(), order[row - 1].into()) {
                let y = y - row_height / 2.0;
                self.cracks
                    .push([point(bounds.x, y), point(bounds.right(), y)]);
            }
        }
        let left = x + r + 1.5 * GAP + if has_labels { LABEL_WIDTH } else { 0.0 };
        let rows = Rect::from_corners(
            point(left, top),
            point(bounds.right(), top + count * row_height),
        );
        let key = Rect {
            y: rows.bottom(),
            h: key_height,
            ..bounds
        };
        self.log_grid = Some(LogGrid::new(rows, row_height, key));
        Some(self)
    }

    /// Places the clients and cards, and returns the rest of `bounds`. On a wide stage, the counts
    /// stand beside the nodes. Otherwise they join the clients, which are below the rows if those can spare the
    /// height, or cannot spare the width.
    fn place_log_cards(&mut self, bounds: Rect) -> Rect {
        let has_buttons = self.viewport.client_button_height > 0.0;
        let width = if has_buttons {
            MIN_WIDE_CARD_WIDTH
        } else {
            SIDEBAR_WIDTH
        };
        let (mut rest, mut clients, mut cards) = self.log_band(bounds);
        let needed = self.nodes.len() as f64 * FULL_ROW_HEIGHT + HEADER_HEIGHT + KEY_LINE_HEIGHT;
        let spare = bounds.w - width - GAP - MIN_WIDTH_BESIDE_CARDS;
        if self.card_height > 0.0 && spare >= COUNT_COLUMN_WIDTH {
            let sidebar;
            (cards, rest) = bounds.split_left(COUNT_COLUMN_WIDTH);
            (rest, sidebar) = rest.split_left(rest.w - NARROW_SIDEBAR_WIDTH);
            rest.w -= GAP;
            clients = place_clients(self.viewport, sidebar, self.clients.len());
        } else if rest.h < needed && spare >= 0.0 {
            let sidebar = bounds.split_left(bounds.w - width).1;
            let above = sidebar
                .split_top(sidebar.h - 2.0 * (self.card_height + GAP))
                .0;
            clients = place_clients(self.viewport, above, self.clients.len());
            cards = sidebar
                .split_top(bottom_of(&clients, sidebar) - sidebar.y)
                .1;
            rest = bounds.split_left(bounds.w - width - GAP).0;
        }
        for (card, place) in self.clients.values_mut().zip(clients) {
            *card = place;
        }
        self.card_areas.push(CardArea {
            collectors: NodeSet::all(self.nodes.len() as u8),
            bounds: cards,
            overflow: None,
        });
        rest
    }

    /// Returns the area above a band at the bottom of `bounds`, and the places of the clients and
    /// cards in it. The clients are on the right, where the lane is.
    fn log_band(&self, bounds: Rect) -> (Rect, Vec<Rect>, Rect) {
        let width = if self.card_height > 0.0 {
            MIN_WIDE_CARD_WIDTH.min(bounds.w - MIN_CARD_WIDTH - 2.0 * GAP)
        } else {
            bounds
                .w
                .min(self.clients.len() as f64 * (MIN_WIDE_CARD_WIDTH + GAP))
        };
        let place = |height: f64| {
            let (above, band) = bounds.split_top(bounds.h - height);
            let (cards, area) = band.split_left(band.w - width);
            let area = Rect {
                h: self.card_height,
                ..area
            };
            (
                above.split_top(above.h - GAP / 2.0).0,
                place_clients(self.viewport, area, self.clients.len()),
                cards.split_left((cards.w - GAP).max(0.0)).0,
            )
        };
        // Make the band higher if the clients need it.
        let overflow = bottom_of(&place(self.card_height).1, bounds) - GAP - bounds.bottom();
        place(self.card_height + overflow.max(0.0))
    }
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
