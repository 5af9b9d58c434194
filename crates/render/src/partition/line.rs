//! The zigzag line drawn between the two sides of a network partition.
//!
//! It follows the widest straight gap between the sides or, if that is too narrow, curves around
//! the smaller side.

use std::f64::consts::PI;

use quorate_core::ids::NodeSet;

use super::hull::RegionOutline;
use crate::geometry::{Point, point};
use crate::layout::{Disc, StageLayout};

/// How far the line extends beyond the outermost nodes.
const OVERHANG: f64 = 26.0;
/// The amplitude of the zigzag.
const AMPLITUDE: f64 = 7.0;
/// The approximate length of one zigzag segment.
const TOOTH_LENGTH: f64 = 44.0;
/// No line is drawn if it would pass closer than this to a node.
const MIN_CLEARANCE: f64 = 4.0;
/// The preferred distance from nodes.
const PREFERRED_CLEARANCE: f64 = 12.0;
/// The maximum distance of a curved line from the side that it surrounds.
const MAX_CURVE_OFFSET: f64 = 34.0;
/// The number of directions tried in the search for the widest gap.
const SEARCH_ANGLES: usize = 72;
const CURVE_SEGMENTS: u32 = 24;

/// Returns the line as a closed polygon, or `None` if the two sides are interleaved.
pub(crate) fn partition_line(
    layout: &StageLayout,
    side_a: NodeSet,
    side_b: NodeSet,
) -> Option<Vec<Point>> {
    let gap = widest_gap(layout, side_a, side_b)?;
    let straight = straight_path(layout, side_a.union(side_b), gap);
    // The clearance must accommodate the zigzag and the line's thickness.
    let clearance = |path: &[Point]| {
        let points = path.windows(2).flat_map(|segment| {
            let position = |fraction: u8| segment[0].lerp(segment[1], f64::from(fraction) / 8.0);
            (0..=8).map(position)
        });
        let node_distances = |p: Point| {
            layout
                .nodes
                .iter()
                .map(move |disc| disc.center.distance(p) - disc.r)
        };
        points
            .flat_map(node_distances)
            .fold(f64::INFINITY, f64::min)
    };
    let (mut path, mut scale) = (straight, 1.0);
    if clearance(&path) < PREFERRED_CLEARANCE + 2.0 * AMPLITUDE {
        let curved = curved_path(layout, side_a, side_b, gap.direction);
        if clearance(&curved) > clearance(&path) {
            // A curve needs a finer zigzag to remain recognizable.
            (path, scale) = (curved, 0.55);
        }
    }
    if clearance(&path) < MIN_CLEARANCE {
        return None;
    }
    let spare = (clearance(&path) - PREFERRED_CLEARANCE).max(1.5);
    let (amplitude, half_thickness) = (
        (AMPLITUDE * scale).min(spare * 0.5),
        (spare * 0.4).clamp(1.0, 8.0 * scale),
    );
    let length: f64 = path
        .windows(2)
        .map(|segment| segment[0].distance(segment[1]))
        .sum();
    let teeth = (length / (TOOTH_LENGTH * scale)).round().max(3.0) as usize;
    let corner = |tooth: usize, side: f64| {
        let (position, tangent) = point_along(&path, length * tooth as f64 / teeth as f64);
        // Taper both ends, and vary the amplitude so that the line looks torn.
        let edge_offset = if tooth == 0 || tooth == teeth {
            0.0
        } else {
            side * half_thickness
        };
        let lateral = if tooth.is_multiple_of(2) {
            amplitude
        } else {
            -amplitude
        };
        let variation = if tooth.is_multiple_of(3) { 0.5 } else { 1.0 };
        position + tangent.perp() * (lateral * variation + edge_offset)
    };
    let left_edge = (0..=teeth).map(|tooth| corner(tooth, 1.0));
    let right_edge = (1..teeth).rev().map(|tooth| corner(tooth, -1.0));
    let bounds = layout.viewport.bounds().inflate(-4.0);
    let clamp_to_bounds = |p: Point| {
        point(
            p.x.clamp(bounds.x, bounds.right()),
            p.y.clamp(bounds.y, bounds.bottom()),
        )
    };
    let corners: Vec<Point> = left_edge.chain(right_edge).map(clamp_to_bounds).collect();
    // The teeth cut across a tight curve, which can take them into a node.
    (clearance(&corners) > 1.0).then_some(corners)
}

/// Returns the point at `distance` along a polyline, and the unit tangent there.
fn point_along(path: &[Point], mut distance: f64) -> (Point, Point) {
    for segment in path.windows(2) {
        let (from, delta) = (segment[0], segment[1] - segment[0]);
        if distance <= delta.length() {
            return (from + delta.normalize() * distance, delta.normalize());
        }
        distance -= delta.length();
    }
    let [.., previous, last] = path else {
        return (Point::default(), point(0.0, 1.0));
    };
    (*last, (*last - *previous).normalize())
}

fn straight_path(layout: &StageLayout, nodes: NodeSet, gap: Gap) -> Vec<Point> {
    let discs = nodes.iter().filter_map(|node| layout.node(node));
    let projections = discs.map(|disc| disc.center.dot(gap.direction));
    let (from, to) = projections.fold(
        (f64::INFINITY, f64::NEG_INFINITY),
        |(min, max), projection| (min.min(projection), max.max(projection)),
    );
    let position = |distance: f64| {
        let lateral = gap.direction.perp() * gap.offset;
        gap.direction * distance + lateral
    };
    vec![position(from - OVERHANG), position(to + OVERHANG)]
}

/// Returns a curve around the smaller side that extends at most halfway to the other side.
fn curved_path(
    layout: &StageLayout,
    side_a: NodeSet,
    side_b: NodeSet,
    gap_direction: Point,
) -> Vec<Point> {
    let discs = |nodes: NodeSet| -> Vec<Disc> {
        let discs = nodes.iter().filter_map(|node| layout.node(node));
        discs.collect()
    };
    let (small, large) = if side_a.len() <= side_b.len() {
        (discs(side_a), discs(side_b))
    } else {
        (discs(side_b), discs(side_a))
    };
    let centroid = |discs: &[Disc]| {
        let sum = discs
            .iter()
            .fold(point(0.0, 0.0), |sum, disc| sum + disc.center);
        sum * (1.0 / (discs.len() as f64).max(1.0))
    };
    let hull = RegionOutline::padded_hull(
        small.iter().map(|disc| disc.center).collect(),
        layout.node_radius(),
    );
    let gaps = large.iter().map(|disc| hull.distance(disc.center) - disc.r);
    let offset = gaps
        .fold(f64::INFINITY, f64::min)
        .min(MAX_CURVE_OFFSET * 2.0)
        / 2.0;
    let center = centroid(&small);
    let to_other_side = centroid(&large) - center;
    let normal = gap_direction.perp() * to_other_side.dot(gap_direction.perp()).signum();
    // Sweep a ray from the smaller side's center across the direction of the other side, and bisect
    // along it for the point at the desired distance.
    let corner = |step: u32| {
        let angle = PI * 1.1 * (f64::from(step) / f64::from(CURVE_SEGMENTS) - 0.5);
        let direction = normal * libm::cos(angle) + gap_direction * libm::sin(angle);
        let (mut low, mut high) = (0.0, layout.viewport.width + layout.viewport.height);
        for _ in 0..20 {
            let mid = (low + high) / 2.0;
            if hull.distance(center + direction * mid) < offset {
                low = mid;
            } else {
                high = mid;
            }
        }
        center + direction * low
    };
    (0..=CURVE_SEGMENTS).map(corner).collect()
}

/// A straight gap between two sets of nodes.
#[derive(Clone, Copy)]
struct Gap {
    direction: Point,
    /// Signed distance of the gap's center line from the origin, perpendicular to `direction`.
    offset: f64,
    width: f64,
}

/// Finds the separating line with the largest margin. It may graze nodes but not pass through their
/// centers.
fn widest_gap(layout: &StageLayout, side_a: NodeSet, side_b: NodeSet) -> Option<Gap> {
    let projected_range = |nodes: NodeSet, normal: Point| {
        let discs = nodes.iter().filter_map(|node| layout.node(node));
        discs.fold((f64::INFINITY, f64::NEG_INFINITY), |(min, max), disc| {
            let projection = disc.center.dot(normal);
            (min.min(projection - disc.r), max.max(projection + disc.r))
        })
    };
    let gaps = (0..SEARCH_ANGLES).filter_map(|step| {
        let direction = Point::polar(
            point(0.0, 0.0),
            PI * 2.0 * step as f64 / SEARCH_ANGLES as f64,
            1.0,
        );
        let (first, second) = (
            projected_range(side_a, direction.perp()),
            projected_range(side_b, direction.perp()),
        );
        let width = second.0 - first.1;
        let offset = (first.1 + second.0) / 2.0;
        (width > -layout.node_radius()).then_some(Gap {
            direction,
            offset,
            width,
        })
    });
    gaps.max_by(|a, b| a.width.total_cmp(&b.width))
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::NodeId;

    use super::*;
    use crate::geometry::polygon_contains;
    use crate::layout::Arrangement;
    use crate::viewport::Viewport;

    fn ring(node_count: usize) -> StageLayout {
        StageLayout::new(
            Viewport::from_pixels(1000., 540.),
            Arrangement::Ring,
            node_count,
            2,
        )
    }

    fn nodes(ids: &[u8]) -> NodeSet {
        ids.iter().map(|id| NodeId(*id)).collect()
    }

    #[test]
    fn line_separates_sides_without_touching_nodes() {
        for (node_count, side_a) in [
            (5, &[3, 4][..]),
            (5, &[0]),
            (4, &[2, 3]),
            (7, &[1, 2, 3]),
            (3, &[1]),
            (9, &[0, 1, 8]),
        ] {
            let layout = ring(node_count);
            let side_a = nodes(side_a);
            let side_b = NodeSet::all(node_count as u8)
                .iter()
                .filter(|node| !side_a.contains(*node))
                .collect();
            let line = partition_line(&layout, side_a, side_b);
            let line = line
                .unwrap_or_else(|| panic!("{node_count} nodes: contiguous sides are separable"));
            for (id, disc) in layout.nodes.iter().enumerate() {
                assert!(
                    !polygon_contains(&line, disc.center),
                    "{node_count} nodes: the line crosses node {id}"
                );
                let distance = line
                    .iter()
                    .map(|corner| corner.distance(disc.center))
                    .fold(f64::INFINITY, f64::min);
                assert!(
                    distance > disc.r,
                    "{node_count} nodes: the line touches node {id}"
                );
            }
        }
    }

    #[test]
    fn interleaved_sides_have_no_line() {
        assert_eq!(
            partition_line(&ring(6), nodes(&[0, 2, 4]), nodes(&[1, 3, 5])),
            None
        );
    }
}
