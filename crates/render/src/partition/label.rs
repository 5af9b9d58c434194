//! Positions a network component's label so that it covers no node, client or caption.

use super::hull::RegionOutline;
use crate::geometry::{Point, Rect, point};
use crate::layout::{Disc, StageLayout};

/// Width and height of the "cut off" label.
const LABEL_SIZE: (f64, f64) = (52.0, 16.0);

/// Returns the center of the region if it is free, and otherwise a position above, below or beside
/// the region.
pub(crate) fn label_position(
    layout: &StageLayout,
    members: &[Disc],
    outline: &RegionOutline,
) -> Point {
    let sum = members
        .iter()
        .fold(Point::default(), |sum, disc| sum + disc.center);
    let center = sum * (1.0 / members.len() as f64);
    let furthest = |direction: Point| {
        members.iter().fold(members[0], |best, disc| {
            if disc.center.dot(direction) > best.center.dot(direction) {
                *disc
            } else {
                best
            }
        })
    };
    let padding = match outline {
        RegionOutline::Hull { padding, .. } => *padding,
        RegionOutline::Bridged { discs, .. } => discs[0].r,
    };
    let outside = |x: f64, y: f64| {
        let direction = point(x, y);
        let offset = point(
            x * (padding + LABEL_SIZE.0 / 2.0 + 6.0),
            y * (padding + LABEL_SIZE.1 / 2.0 + 5.0),
        );
        furthest(direction).center + offset
    };
    let (above, below) = (outside(0.0, -1.0), outside(0.0, 1.0));
    // Captions are below their nodes, except for the topmost node.
    let top = furthest(point(0.0, -1.0)).center;
    let is_top = layout.nodes.iter().all(|disc| disc.center.y >= top.y) && layout.chart.is_none();
    let (first, second) = if is_top {
        (below, above)
    } else {
        (above, below)
    };
    let center_is_inside = members.len() > 1 && outline.distance(center) == 0.0;
    let candidates = [
        // Do not cover the number of a single node.
        if center_is_inside { center } else { first },
        first,
        second,
        below + point(0.0, LABEL_SIZE.1 + 8.0),
        outside(-1.0, 0.0),
        outside(1.0, 0.0),
    ];
    for position in candidates {
        if is_free(
            layout,
            Rect::from_center(position, LABEL_SIZE.0, LABEL_SIZE.1),
        ) {
            return position;
        }
    }
    first
}

/// Returns whether `rect` is inside the viewport and clear of nodes, captions and clients.
pub(crate) fn is_free(layout: &StageLayout, rect: Rect) -> bool {
    if !layout.viewport.bounds().contains_rect(rect) {
        return false;
    }
    for disc in &layout.nodes {
        if rect.distance(disc.center) <= disc.r + 2.0 {
            return false;
        }
    }
    for caption in layout.captions.iter().flatten() {
        if caption.typical_bounds().overlaps(rect) {
            return false;
        }
    }
    let coordinator = layout.chart.map(|chart| chart.coordinator_bounds());
    let mut obstacles = layout.clients.iter().chain(&coordinator);
    !obstacles.any(|obstacle| obstacle.overlaps(rect))
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{NodeId, NodeSet};

    use super::*;
    use crate::layout::Arrangement;
    use crate::partition::hull::component_region;
    use crate::viewport::Viewport;

    #[test]
    fn component_label_covers_no_caption() {
        for (width, height) in [(390., 290.), (360., 250.), (390., 420.), (812., 520.)] {
            for members in [vec![3, 4], vec![2, 3], vec![0, 1], vec![1], vec![4]] {
                let viewport = Viewport::from_pixels(width, height);
                let layout = StageLayout::new(viewport, Arrangement::Ring, 5, 1);
                let members: NodeSet = members.into_iter().map(NodeId).collect();
                let label = component_region(&layout, members)
                    .expect("there are members")
                    .label;
                let label_bounds = Rect::from_center(label, LABEL_SIZE.0, LABEL_SIZE.1);
                let context = format!("{width}×{height}, {members:?}: {label:?}");
                assert!(viewport.bounds().contains_rect(label_bounds), "{context}");
                for caption in layout.captions.iter().flatten() {
                    assert!(
                        !caption.typical_bounds().overlaps(label_bounds),
                        "{context}: {caption:?}"
                    );
                }
            }
        }
    }
}
