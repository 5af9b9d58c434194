//! The places that are reserved for a node's labels and for tallies.

use quorate_core::ids::NodeSet;

use super::{Disc, GAP};
use crate::geometry::{Rect, point};

pub(super) const LABEL_HEIGHT: f64 = 19.0;
/// How far a label overlaps the edge of its node.
const LABEL_INSET: f64 = 4.0;
const MAX_LABEL_WIDTH: f64 = 170.0;
/// Wide enough for "coordinator".
pub(super) const MIN_LABEL_WIDTH: f64 = 76.0;

pub const TALLY_HEIGHT: f64 = 108.0;
pub(super) const MIN_TALLY_WIDTH: f64 = 180.0;
const MAX_TALLY_WIDTH: f64 = 340.0;
/// The width of a seat, with the gap to the next one.
pub(crate) const MAX_SEAT_WIDTH: f64 = 36.0;

/// Returns the places of `count` seats in a row, centered in `area`.
pub(crate) fn seat_places(area: Rect, count: usize) -> Vec<Rect> {
    let unit = (area.w / count as f64).min(MAX_SEAT_WIDTH);
    let gap = (unit * 0.2).min(5.0);
    let place = |index| area.cell_in_row(index, count, unit - gap, gap);
    (0..count).map(place).collect()
}

/// The places of a node's labels. They depend only on the positions of the nodes, so a label never
/// moves because another one has appeared.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct LabelPlaces {
    /// For the node's role.
    pub tag: Option<Rect>,
    /// For a write that the node has not applied, or the protocol's own caption.
    pub note: Option<Rect>,
}

impl LabelPlaces {
    /// How far the labels extend above and below their node.
    pub(super) const OVERHANG: f64 = LABEL_HEIGHT - LABEL_INSET;

    /// Returns the places above and below `disc` that end at `bounds`, at the other `discs`, and
    /// halfway to those with labels at the same height.
    pub(super) fn among(disc: Disc, discs: &[Disc], bounds: Rect) -> LabelPlaces {
        let label_centers = |disc: Disc| {
            let offset = disc.r - LABEL_INSET + LABEL_HEIGHT / 2.0;
            [disc.center.y - offset, disc.center.y + offset]
        };
        let place = |y: f64| {
            let x = disc.center.x;
            let mut left = bounds.x.max(x - MAX_LABEL_WIDTH / 2.0);
            let mut right = bounds.right().min(x + MAX_LABEL_WIDTH / 2.0);
            for other in discs.iter().filter(|other| **other != disc) {
                let distance = (other.center.x - x).abs();
                let mut free = f64::INFINITY;
                if label_centers(*other)
                    .iter()
                    .any(|other| (other - y).abs() < LABEL_HEIGHT)
                {
                    free = distance / 2.0 - 1.0;
                }
                if (other.center.y - y).abs() < other.r + LABEL_HEIGHT / 2.0 {
                    // The clearance is for the other node's badge.
                    free = free.min(distance - other.r * 1.25);
                }
                if other.center.x < x {
                    left = left.max(x - free);
                } else {
                    right = right.min(x + free);
                }
            }
            let covers_center = left < x - LABEL_HEIGHT && right > x + LABEL_HEIGHT;
            let center = point((left + right) / 2.0, y);
            covers_center.then(|| Rect::from_center(center, right - left, LABEL_HEIGHT))
        };
        let [tag, note] = label_centers(disc).map(place);
        LabelPlaces { tag, note }
    }

    pub(super) fn are_usable(self) -> bool {
        let is_wide = |place: Option<Rect>| place.is_some_and(|rect| rect.w >= MIN_LABEL_WIDTH);
        is_wide(self.tag) && is_wide(self.note)
    }
}

/// The area for the tallies that some nodes collect.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct TallyArea {
    pub collectors: NodeSet,
    pub bounds: Rect,
}

impl TallyArea {
    /// Returns the bounds of `count` cards, or of as many as fit. They are above one another if the
    /// area is high enough, and otherwise side by side.
    pub(crate) fn cards(self, count: usize) -> Vec<Rect> {
        let bounds = self.bounds;
        // A card may use the gaps above and below the area.
        if bounds.h + 2.0 * GAP <= TALLY_HEIGHT {
            return Vec::new();
        }
        let fitting = |length: f64, card: f64| ((length + GAP) / (card + GAP)) as usize;
        let rows = fitting(bounds.h, TALLY_HEIGHT).min(count);
        if rows > 1 {
            let center = |row: usize| {
                let from_center = row as f64 - (rows - 1) as f64 / 2.0;
                bounds.center() + point(0.0, from_center * (TALLY_HEIGHT + GAP))
            };
            let card = |row| Rect::from_center(center(row), bounds.w, TALLY_HEIGHT);
            return (0..rows).map(card).collect();
        }
        let columns = fitting(bounds.w, MIN_TALLY_WIDTH).max(1).min(count);
        let width = ((bounds.w + GAP) / columns as f64 - GAP).min(MAX_TALLY_WIDTH);
        let row = Rect::from_center(bounds.center(), bounds.w, TALLY_HEIGHT);
        let card = |column| row.cell_in_row(column, columns, width, GAP);
        (0..columns).map(card).collect()
    }
}
