//! Finds a place in full view for a message while playback rests. In motion, it passes beneath other marks.

use std::f64::consts::TAU;
use std::iter::once;

use quorate_protocol_api::view_model::MessageKind;

use super::{DrawContext, Drawn, Flight};
use crate::geometry::{Point, Rect};

/// How far a token may move, in steps of `STEP`.
const MAX_STEPS: u8 = 36;
const STEP: f64 = 5.0;
const DIRECTIONS: u8 = 16;
/// The corners of a token are round, so its box may touch another mark.
const TOLERANCE: f64 = 1.5;

impl Flight<'_> {
    /// Moves a token of this `size` to the nearest free place. A reply beside the logs stays in the row of its
    /// sender, since it would seem to come from any row that it is next to.
    pub(super) fn rest(&mut self, size: Point, others: &[Drawn], context: DrawContext) {
        let (layout, message) = (context.layout, self.message);
        let is_reply = matches!(message.kind, MessageKind::Ack | MessageKind::Rejection);
        if is_reply && layout.log_grid.is_some() && message.to.node().is_some() {
            self.position = self.path.point_at(0.0);
        }
        let boxes =
            offsets(MAX_STEPS).map(|by| Rect::from_center(self.position + by, size.x, size.y));
        let mut places = boxes.filter(|bounds| {
            layout.viewport.bounds().contains_rect(*bounds)
                && !others.iter().any(|other| other.bounds.overlaps(*bounds))
        });
        let is_free = |bounds: &Rect| !context.foreground.overlaps(bounds.inflate(-TOLERANCE));
        let place = places.clone().find(is_free).or_else(move || places.next());
        self.position = place.map_or(self.position, Rect::center);
        self.is_resting = true;
    }
}

/// Returns offsets in all directions, from none to a distance of this many `steps`.
pub(super) fn offsets(steps: u8) -> impl Iterator<Item = Point> + Clone {
    let ring = |step: u8| {
        let angles = (0..DIRECTIONS).map(|it| TAU * f64::from(it) / f64::from(DIRECTIONS));
        angles.map(move |angle| Point::polar(Point::default(), angle, STEP * f64::from(step)))
    };
    once(Point::default()).chain((1..=steps).flat_map(ring))
}
