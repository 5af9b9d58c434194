//! The places reserved for counts, for cards, and for a node's *outer note*, the label below it for text that
//! does not fit inside.

use std::cmp::Reverse;

use quorate_core::ids::NodeSet;

use super::{Disc, GAP};
use crate::geometry::{Rect, point};

/// The height of the note below a node, for what does not fit inside.
pub(crate) const NOTE_HEIGHT: f64 = 19.0;
/// How far that note extends below its node.
pub(super) const NOTE_OVERHANG: f64 = NOTE_HEIGHT + 1.0;
const MAX_NOTE_WIDTH: f64 = 140.0;
/// Wide enough for "coordinator".
pub(super) const MIN_NOTE_WIDTH: f64 = 76.0;

/// The height of a count or a card.
pub const CARD_HEIGHT: f64 = 116.0;
pub(super) const MIN_CARD_WIDTH: f64 = 180.0;
const MAX_CARD_WIDTH: f64 = 340.0;

/// Returns the place of the note below `disc`, or `None` if there is no room. It stays within `bounds` and
/// clear of the other `discs` and their notes. It depends only on the positions of the nodes, so a note never
/// moves because another one has appeared.
pub(super) fn note_place(disc: Disc, discs: &[Disc], bounds: Rect) -> Option<Rect> {
    let note_y = |disc: Disc| disc.center.y + disc.r + NOTE_OVERHANG - NOTE_HEIGHT / 2.0;
    let (x, y) = (disc.center.x, note_y(disc));
    let mut left = bounds.x.max(x - MAX_NOTE_WIDTH / 2.0);
    let mut right = bounds.right().min(x + MAX_NOTE_WIDTH / 2.0);
    for other in discs.iter().filter(|other| **other != disc) {
        let distance = (other.center.x - x).abs();
        let mut free = f64::INFINITY;
        if (note_y(*other) - y).abs() < NOTE_HEIGHT {
            free = distance / 2.0 - 1.0;
        }
        if (other.center.y - y).abs() < other.r + NOTE_HEIGHT / 2.0 {
            // The clearance is for the other node's badge.
            free = free.min(distance - other.r * 1.15);
        }
        if other.center.x < x {
            left = left.max(x - free);
        } else {
            right = right.min(x + free);
        }
    }
    let covers_center = left < x - NOTE_HEIGHT && right > x + NOTE_HEIGHT;
    let center = point((left + right) / 2.0, y);
    covers_center.then(|| Rect::from_center(center, right - left, NOTE_HEIGHT))
}

/// The area reserved for the cards about a group of nodes, and for the counts whose collectors
/// are among them.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct CardArea {
    pub collectors: NodeSet,
    pub bounds: Rect,
    /// A second area for the cards that do not fit into `bounds`, when clients divide the free space.
    pub overflow: Option<Rect>,
}

impl CardArea {
    /// Returns the bounds of `count` cards, or of as many as fit.
    pub(crate) fn cards(self, count: usize) -> Vec<Rect> {
        let mut cards = CardArea::cards_in(self.bounds, count);
        let rest = count - cards.len();
        cards.extend(
            self.overflow
                .iter()
                .flat_map(|it| CardArea::cards_in(*it, rest)),
        );
        cards
    }

    /// Returns this area, moved to the two tallest parts of the `columns` that the `clients` leave free.
    pub(super) fn beside(self, columns: &[Rect], clients: impl Iterator<Item = Rect>) -> CardArea {
        let mut clients: Vec<Rect> = clients.collect();
        clients.sort_by(|a, b| a.y.total_cmp(&b.y));
        let mut parts = Vec::new();
        for mut rest in columns.iter().rev().copied() {
            let column = rest;
            for client in clients.iter().filter(|client| client.overlaps(column)) {
                parts.push(rest.split_top(client.y - GAP - rest.y).0);
                rest = rest.split_top(client.bottom() + GAP - rest.y).1;
            }
            parts.push(rest);
        }
        // Of two equal parts the lower comes first, as it does for a count beside its collector.
        parts.sort_by_key(|part| Reverse((part.h.round() as i32, part.y as i32)));
        CardArea {
            bounds: parts.first().copied().unwrap_or(self.bounds),
            overflow: parts.get(1).copied().filter(|part| part.h >= CARD_HEIGHT),
            ..self
        }
    }

    /// Returns the bounds of up to `count` cards: stacked if `bounds` is tall enough, and
    /// otherwise side by side.
    fn cards_in(bounds: Rect, count: usize) -> Vec<Rect> {
        // A card may use the gaps above and below the area.
        if bounds.h + 2.0 * GAP <= CARD_HEIGHT {
            return Vec::new();
        }
        let fitting = |length: f64, card: f64| ((length + GAP) / (card + GAP)) as usize;
        let rows = fitting(bounds.h, CARD_HEIGHT).min(count);
        if rows > 1 {
            let center = |row: usize| {
                let from_center = row as f64 - (rows - 1) as f64 / 2.0;
                bounds.center() + point(0.0, from_center * (CARD_HEIGHT + GAP))
            };
            let card = |row| Rect::from_center(center(row), bounds.w, CARD_HEIGHT);
            return (0..rows).map(card).collect();
        }
        let columns = fitting(bounds.w, MIN_CARD_WIDTH).max(1).min(count);
        let width = ((bounds.w + GAP) / columns as f64 - GAP).min(MAX_CARD_WIDTH);
        let row = Rect::from_center(bounds.center(), bounds.w, CARD_HEIGHT);
        let card = |column| row.cell_in_row(column, columns, width, GAP);
        (0..columns).map(card).collect()
    }
}

/// Returns boxes of height `h` in `column`, each centered as near to its `wanted` y as the others allow.
pub(super) fn stack_near(wanted: &[f64], h: f64, gap: f64, column: Rect) -> Vec<Rect> {
    let mut downward: Vec<usize> = (0..wanted.len()).collect();
    downward.sort_by(|a, b| wanted[*a].total_cmp(&wanted[*b]));
    let mut places = vec![column; wanted.len()];
    let mut top = column.y;
    for (above, index) in downward.iter().enumerate() {
        let lowest = column.bottom() + gap - (wanted.len() - above) as f64 * (h + gap);
        // Boxes that want the same place are centered on it together.
        let equals = downward[above..]
            .iter()
            .filter(|it| wanted[**it] == wanted[*index]);
        let height = equals.count() as f64 * (h + gap) - gap;
        let y = (wanted[*index] - height / 2.0).min(lowest).max(top);
        places[*index] = Rect { y, h, ..column };
        top = y + h + gap;
    }
    places
}
