//! The marks that a message's label, and a message at rest, must stay clear of.

use super::{GroupKind, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, polygon_contains};
use crate::picture::Shape;

/// The outlines of the nodes, badges, cards, counts and cells of a cluster.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Foreground(Vec<Outline>);

impl Foreground {
    /// Collects the outlines from the result of [`draw_cluster`](super::draw_cluster).
    pub fn new(groups: &[ShapeGroup]) -> Foreground {
        let outline = |shape: &Shape| match shape {
            Shape::Path(
                it @ (Outline::Circle(..) | Outline::Rect(..) | Outline::Polygon(_)),
                _,
            ) => Some(it.clone()),
            Shape::Path(..) => None,
            Shape::Text { .. } => Some(Outline::Rect(shape.text_bounds()?, 0.0)),
        };
        let marks = groups.iter().filter(|group| {
            use GroupKind::{Log, LogGrid, Remarks, Seats};
            !group.kind.is_ground() || matches!(group.kind, Seats | Log | LogGrid | Remarks)
        });
        let shapes = marks.flat_map(|group| &group.shapes);
        Foreground(shapes.filter_map(outline).collect())
    }

    pub(super) fn overlaps(&self, rect: Rect) -> bool {
        self.0.iter().any(|outline| match outline {
            Outline::Circle(center, r) => rect.distance(*center) < *r,
            Outline::Rect(bounds, _) => bounds.overlaps(rect),
            Outline::Polygon(corners) => {
                let middle = corners[0].lerp(corners[corners.len() / 2], 0.5);
                let nearest = rect.clamp(middle);
                polygon_contains(corners, nearest) || corners.iter().any(|it| rect.contains(*it))
            }
            _ => false,
        })
    }
}
