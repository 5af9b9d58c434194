//! The outlines of the marks that lie above the messages.

use super::ShapeGroup;
use crate::geometry::Rect;
use crate::geometry::outline::Outline;
use crate::picture::Shape;

/// The nodes, badges, labels and cards of a cluster, which would hide a message's label.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Foreground(Vec<Outline>);

impl Foreground {
    /// Collects the outlines from the result of [`draw_cluster`](super::draw_cluster).
    pub fn new(groups: &[ShapeGroup]) -> Foreground {
        let groups = groups.iter().filter(|group| !group.kind.is_ground());
        let outlines = groups.filter_map(|group| match group.shapes.first()? {
            Shape::Path(outline, _) => Some(outline.clone()),
            Shape::Text { .. } => None,
        });
        Foreground(outlines.collect())
    }

    pub(super) fn overlaps(&self, rect: Rect) -> bool {
        self.0.iter().any(|outline| match *outline {
            Outline::Circle(center, r) => rect.distance(center) < r,
            Outline::Rect(bounds, _) => bounds.overlaps(rect),
            _ => false,
        })
    }
}
