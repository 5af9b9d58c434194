//! Places the clients, the counts and the cards around the logs.
//!
//! If the stage is wide enough, they stand in columns beside the rows, each as nearly level with its node as the
//! others allow. Otherwise they are in a band below the rows. In a partition, each side has its own part of the
//! columns or its own band, if the stage is high enough for that.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_view::facts::Side;

use super::{HEADER_HEIGHT, MIN_FULL_ROW_HEIGHT, Rows, key_height};
use crate::geometry::{Rect, point};
use crate::layout::cards::Card;
use crate::layout::clients::{MIN_WIDE_CARD_WIDTH, bottom_of, place_clients};
use crate::layout::places::{MIN_CARD_WIDTH, stack_near};
use crate::layout::{CARD_HEIGHT, CardArea, GAP, StageLayout};

/// The width of a column that the clients share with the counts.
const SHARED_COLUMN_WIDTH: f64 = 216.0;
/// The width of the column for the counts, to the left of the nodes.
const COUNT_COLUMN_WIDTH: f64 = 226.0;
/// The width of a column that has only clients. Their buttons are below their text.
const CLIENT_COLUMN_WIDTH: f64 = 172.0;
/// The narrowest rows that have columns beside them.
const MIN_ROWS_WIDTH: f64 = 580.0;
/// The space between a crack's center line and a card.
const CRACK_CLEARANCE: f64 = 7.0;
/// The step in which the rows shrink to make room for the cards of a small side.
const ROW_HEIGHT_STEP: f64 = 2.0;
/// A side without clients seldom has a count, so it gets a band only if the rows stay this high.
const MIN_ROW_HEIGHT_FOR_SPARE_BAND: f64 = 80.0;
/// A narrower stage is that of a phone.
const MIN_WIDTH_FOR_BAND_ABOVE: f64 = 500.0;

/// The areas of the log rows, the clients and the cards on a wide stage. Each has the stage's full height.
#[derive(Clone, Copy)]
pub(super) struct Columns {
    pub rows: Rect,
    clients: Rect,
    cards: Rect,
}

impl Columns {
    /// Returns whether the clients and the cards are in the same column.
    pub(super) fn is_shared(self) -> bool {
        self.clients == self.cards
    }
}

impl StageLayout {
    /// Divides `stage` into the log rows and the columns beside them. Returns `None` if it is too narrow for
    /// columns, or if there are no clients or cards to put into them.
    pub(super) fn log_columns(&self, stage: Rect) -> Option<Columns> {
        let has_cards = self.card_height > 0.0;
        let split = |left: f64, right: f64| {
            let (cards, rest) = stage.split_left(left);
            let (rows, clients) = rest.split_left(rest.w - right);
            let rows = rows.split_left(rows.w - GAP).0;
            let cards = if left > 0.0 { cards } else { clients };
            (rows.w >= MIN_ROWS_WIDTH).then_some(Columns {
                rows,
                clients,
                cards,
            })
        };
        if has_cards {
            split(COUNT_COLUMN_WIDTH, CLIENT_COLUMN_WIDTH).or(split(0.0, SHARED_COLUMN_WIDTH))
        } else {
            split(0.0, CLIENT_COLUMN_WIDTH).filter(|_| !self.clients.is_empty())
        }
    }

    /// Positions the rows of a partition so that its first and last side have room for their clients and a
    /// count in the columns. Returns `None` if there is no partition, or if the rows would become too short.
    pub(super) fn rows_beside(&self, columns: Columns) -> Option<Rows> {
        let sides = self.log_sides();
        let [first, .., last] = &sides[..] else {
            return None;
        };
        let (bounds, count) = (columns.rows, self.nodes.len() as f64);
        let centered = self.centered_rows(bounds);
        let needed =
            [first, last].map(|side| (self.needed_height(side, columns), side.nodes.len()));
        let heights = (0u8..).map(|step| centered.row_height - f64::from(step) * ROW_HEIGHT_STEP);
        let mut heights = heights.take_while(|height| *height >= MIN_FULL_ROW_HEIGHT);
        heights.find_map(|row_height| {
            let [above, below] = needed.map(|(height, rows)| {
                height + CRACK_CLEARANCE + 1.0 - f64::from(rows) * row_height
            });
            let highest = bounds.y + above.max(HEADER_HEIGHT);
            let lowest = bounds.bottom() - below.max(key_height(bounds)) - count * row_height;
            let top = centered.top.min(lowest).max(highest);
            (highest <= lowest + 0.01).then_some(Rows { top, row_height })
        })
    }

    /// Places the clients in their column, and reserves the areas of the cards. The cracks run through the
    /// columns if everything has found room on its own side.
    pub(super) fn fill_log_columns(&mut self, columns: Columns) {
        let stage = columns.cards.union(columns.rows).union(columns.clients);
        let cracks = || self.cracks.iter().map(|[start, _]| start.y);
        let tops = [stage.y]
            .into_iter()
            .chain(cracks().map(|y| y + CRACK_CLEARANCE));
        let bottoms = cracks()
            .map(|y| y - CRACK_CLEARANCE)
            .chain([stage.bottom()]);
        let parts: Vec<(Side, (f64, f64))> = self
            .log_sides()
            .into_iter()
            .zip(tops.zip(bottoms))
            .collect();
        let fits = |(side, (top, bottom)): &(Side, (f64, f64))| {
            self.needed_height(side, columns) <= bottom - top
        };
        if parts.len() == 1 || !parts.iter().all(fits) {
            // Two counts may explain each other.
            return self.fill_columns_of(&self.whole_side(), columns, 2.0);
        }
        for (side, (top, bottom)) in parts {
            let part = |column: Rect| Rect {
                y: top,
                h: bottom - top,
                ..column
            };
            let own = Columns {
                clients: part(columns.clients),
                cards: part(columns.cards),
                ..columns
            };
            self.fill_columns_of(&side, own, 1.0);
        }
        for [start, end] in &mut self.cracks {
            (start.x, end.x) = (stage.x, stage.right());
        }
    }

    /// Places the clients of `side`. In a shared column, they leave room for this many `counts` above or below them.
    fn fill_columns_of(&mut self, side: &Side, columns: Columns, counts: f64) {
        let column = columns.clients;
        let has_cards = self.card_height > 0.0;
        let is_shared = has_cards && columns.is_shared();
        let reserved = if is_shared {
            counts * (CARD_HEIGHT + GAP)
        } else {
            0.0
        };
        let mut room = column.split_top(column.h - reserved).0;
        let mut places = place_clients(self.viewport, room, side.clients.len());
        let mut cards = columns.cards;
        let rows = side.clients.iter().map(|id| self.row_of(self.homes[id]));
        let wanted: Vec<f64> = rows.collect();
        // Chips keep their compact arrangement at the top.
        let card = places.first().copied();
        let card = card.filter(|card| places.iter().all(|it| it.h == card.h));
        let is_low = card.is_some()
            && wanted.iter().sum::<f64>()
                > wanted.len() as f64 * (column.center().y + HEADER_HEIGHT);
        if let Some(Rect { x, w, h, .. }) = card {
            room.y += if is_low { reserved } else { 0.0 };
            places = stack_near(&wanted, h, GAP, Rect { x, w, ..room });
        }
        if is_shared && is_low {
            let top = places.iter().map(|it| it.y).fold(column.bottom(), f64::min);
            cards = column.split_top(top - GAP - column.y).0;
        } else if is_shared {
            cards = column.split_top(bottom_of(&places, column) - column.y).1;
        }
        self.clients
            .extend(side.clients.iter().copied().zip(places));
        self.card_areas.extend(has_cards.then_some(CardArea {
            collectors: side.nodes,
            bounds: cards,
            overflow: None,
        }));
    }

    /// Returns the height that the clients of a side and one count need in the columns.
    fn needed_height(&self, side: &Side, columns: Columns) -> f64 {
        let places = place_clients(self.viewport, columns.clients, side.clients.len());
        let clients = bottom_of(&places, columns.clients) - columns.clients.y;
        if columns.is_shared() {
            clients + self.card_height
        } else {
            (clients - GAP).max(self.card_height)
        }
    }

    /// Places the clients and the card areas in a horizontal band below the rows, and returns the rest of
    /// `stage`. Of two sides, the first gets its own band above the rows, if the rows can spare the height.
    /// Otherwise the one band is above them if only that side has clients, whose requests would cross the crack.
    /// On a phone it stays below, since a question may cover the bottom.
    pub(super) fn place_log_bands(&mut self, stage: Rect) -> Rect {
        let mut is_above = false;
        if let [first, second] = &self.log_sides()[..] {
            is_above = second.clients.is_empty() && stage.w >= MIN_WIDTH_FOR_BAND_ABOVE;
            let mut divided = self.clone();
            let rest = divided.place_band(first, stage, true);
            let rest = divided.place_band(second, rest, false);
            let least = if is_above {
                MIN_ROW_HEIGHT_FOR_SPARE_BAND
            } else {
                MIN_FULL_ROW_HEIGHT
            };
            if self.centered_rows(rest).row_height >= least {
                *self = divided;
                return rest;
            }
        }
        self.place_band(&self.whole_side(), stage, is_above)
    }

    /// Fills a band at the top or the bottom of `bounds`, and returns the rest. The clients are on the right,
    /// where the lane is.
    fn place_band(&mut self, side: &Side, bounds: Rect, is_above: bool) -> Rect {
        let count = side.clients.len();
        let width = if self.card_height > 0.0 {
            MIN_WIDE_CARD_WIDTH.min(bounds.w - MIN_CARD_WIDTH - 2.0 * GAP)
        } else {
            bounds.w.min(count as f64 * (MIN_WIDE_CARD_WIDTH + GAP))
        };
        let clients_at = |y: f64| {
            let corner = point(bounds.right(), y + self.card_height);
            let area = Rect::from_corners(point(bounds.right() - width, y), corner);
            place_clients(self.viewport, area, count)
        };
        let needed = bottom_of(&clients_at(bounds.y), bounds) - GAP - bounds.y;
        let height = needed.max(self.card_height);
        let (band, rest) = if is_above {
            (
                bounds.split_top(height).0,
                bounds.split_top(height + GAP / 2.0).1,
            )
        } else {
            let (above, band) = bounds.split_top(bounds.h - height);
            (band, above.split_top(above.h - GAP / 2.0).0)
        };
        let places = clients_at(band.y);
        self.clients
            .extend(side.clients.iter().copied().zip(places));
        self.card_areas
            .extend((self.card_height > 0.0).then_some(CardArea {
                collectors: side.nodes,
                bounds: band.split_left((band.w - width - GAP).max(0.0)).0,
                overflow: None,
            }));
        rest
    }

    /// Moves the cards of `area` level with their sides, and returns places level with the `collectors` for their
    /// counts. Returns `None` unless the area is part of a column.
    pub(in crate::layout) fn level_with_rows(
        &mut self,
        area: CardArea,
        collectors: &[NodeId],
    ) -> Option<Vec<Rect>> {
        let column = area.bounds;
        if column.x < self.log_grid.as_ref()?.bounds.right() && !self.has_counts_left_of_logs() {
            return None;
        }
        let is_here = |bounds: &Rect| column.contains(bounds.center());
        let middle = |card: &Card| match card {
            Card::Condition(side) | Card::Keys(side) => {
                let nodes = self.sides[*side].nodes;
                nodes.iter().map(|it| self.row_of(it)).sum::<f64>() / f64::from(nodes.len())
            }
            Card::Throughput => column.y,
        };
        let cards = self.cards.iter().filter(|(_, bounds)| is_here(bounds));
        let rows = collectors.iter().map(|node| self.row_of(*node));
        let wanted: Vec<f64> = rows.chain(cards.map(|(card, _)| middle(card))).collect();
        let mut places = stack_near(&wanted, CARD_HEIGHT, GAP, column);
        let cards = self.cards.iter_mut().filter(|(_, bounds)| is_here(bounds));
        for ((_, bounds), place) in cards.zip(places.split_off(collectors.len())) {
            *bounds = place;
        }
        Some(places)
    }

    /// Returns whether the counts have a column of their own to the left of the logs, next to the nodes.
    pub(crate) fn has_counts_left_of_logs(&self) -> bool {
        let area = self.card_areas.first().zip(self.log_grid.as_ref());
        area.is_some_and(|(area, grid)| area.bounds.right() < grid.key.x + GAP)
    }

    /// Returns the sides in the order of their rows. A service that reaches several sides is added to the
    /// last one, and such a client to the side of the node that it contacts first.
    fn log_sides(&self) -> Vec<Side> {
        let mut sides = self.sides.clone();
        let placed = sides
            .iter()
            .fold(NodeSet::EMPTY, |all, it| all.union(it.nodes));
        if let Some(last) = sides.last_mut() {
            last.nodes = last.nodes.union(self.whole_side().nodes.difference(placed));
        }
        for client in self.shared_clients() {
            let home = self.homes[&client];
            if let Some(side) = sides.iter_mut().find(|side| side.nodes.contains(home)) {
                side.clients.push(client);
            }
        }
        sides
    }

    fn whole_side(&self) -> Side {
        Side {
            nodes: NodeSet::all(self.nodes.len() as u8),
            clients: self.clients.keys().copied().collect(),
        }
    }

    fn row_of(&self, node: NodeId) -> f64 {
        self.nodes[node.index()].center.y
    }
}
