//! Draws the cracks between the sides of a partition, and the tint that sets one side off.

use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, point};
use crate::layout::StageLayout;
use crate::picture::{ColorToken, Paint, Shape, TINT_OPACITY};

/// The distance between the corners of a crack.
const STEP: f64 = 26.0;
/// How far each corner is off the center line, and the crack's half width there. The pattern is
/// irregular, so that a crack does not look like a spring.
const CORNERS: [(f64, f64); 6] = [
    (-4.5, 2.4),
    (5.0, 3.0),
    (-2.5, 2.0),
    (4.0, 3.2),
    (-5.0, 2.6),
    (3.0, 2.0),
];

pub(super) fn draw(layout: &StageLayout) -> Vec<ShapeGroup> {
    let scale = if layout.regions.is_empty() { 0.55 } else { 1.0 };
    let tints = layout.shaded.iter().map(|region| {
        let edge = |x: f64| [point(x, region.y), point(x, region.bottom())];
        let mut right: Vec<Point> = edge(region.right()).to_vec();
        if region.right() < layout.viewport.width - 1.0 {
            right = zigzag(edge(region.right()), scale, 0.0);
        }
        let mut corners = zigzag(edge(region.x), scale, 0.0);
        corners.extend(right.into_iter().rev());
        let paint = Paint::fill(ColorToken::Danger).with_opacity(TINT_OPACITY);
        ShapeGroup::new(GroupOwner::Stage, GroupKind::Region)
            .with_shape(Outline::Polygon(corners), paint)
    });
    let cracks = layout.cracks.iter().map(|ends| ShapeGroup {
        shapes: vec![crack(*ends, scale)],
        ..ShapeGroup::new(GroupOwner::Stage, GroupKind::PartitionLine)
    });
    tints.chain(cracks).collect()
}

pub fn crack(ends: [Point; 2], scale: f64) -> Shape {
    let mut corners = zigzag(ends, scale, 1.0);
    corners.extend(zigzag(ends, scale, -1.0).into_iter().rev());
    let paint = Paint::fill(ColorToken::DangerSoft).with_stroke(ColorToken::Danger, 1.6);
    Shape::Path(Outline::Polygon(corners), paint)
}

/// Returns the corners of a crack's center line, or of one of its edges if `edge` is 1 or -1.
fn zigzag([from, to]: [Point; 2], scale: f64, edge: f64) -> Vec<Point> {
    let direction = (to - from).normalize();
    let step = STEP * scale;
    let steps = (from.distance(to) / step).round() as usize;
    let corners = (1..steps).map(|index| {
        let (offset, half_width) = CORNERS[index % CORNERS.len()];
        from + direction * (step * index as f64)
            + direction.perp() * ((offset + edge * half_width) * scale)
    });
    [from].into_iter().chain(corners).chain([to]).collect()
}
