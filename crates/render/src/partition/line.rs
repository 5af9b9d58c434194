//! The zigzag line drawn between the two sides of a network partition.
//!
//! It follows the widest straight gap between the sides or, if that is too narrow, curves around
//! the smaller side.

use std::f64::consts::PI;

use quorate_core::ids::NodeSet;

use super::hull::Outline;
use crate::geometry::{Point, at};
use crate::layout::{Disc, Plan};

/// How far the line extends beyond the outermost nodes.
const BEYOND: f64 = 26.0;
/// The amplitude of the zigzag.
const LEAN: f64 = 7.0;
/// The approximate length of one zigzag segment.
const TOOTH: f64 = 44.0;
/// No line is drawn if it would pass closer than this to a node.
const ROOM_MIN: f64 = 4.0;
/// The preferred distance from nodes.
const CLEAR: f64 = 12.0;
/// The maximum distance of a curved line from the side that it surrounds.
const OFF_MAX: f64 = 34.0;
/// The number of directions tried in the search for the widest gap.
const ANGLES: usize = 72;
const STEPS: u32 = 24;

/// Returns the line as a closed polygon, or `None` if the two sides are interleaved.
pub fn tear(plan: &Plan, one: NodeSet, other: NodeSet) -> Option<Vec<Point>> {
    let gap = widest_gap(plan, one, other)?;
    let straight = straight(plan, one.union(other), gap);
    // The clearance must accommodate the zigzag and the line's thickness.
    let room = |way: &[Point]| {
        let points = way.windows(2).flat_map(|piece| {
            let place = |part: u8| piece[0].lerp(piece[1], f64::from(part) / 8.0);
            (0..=8).map(place)
        });
        let off = |p: Point| {
            plan.nodes
                .iter()
                .map(move |disc| disc.at.distance(p) - disc.r)
        };
        points.flat_map(off).fold(f64::INFINITY, f64::min)
    };
    let (mut way, mut size) = (straight, 1.0);
    if room(&way) < CLEAR + 2.0 * LEAN {
        let round = round(plan, one, other, gap.along);
        if room(&round) > room(&way) {
            // A curve needs a finer zigzag to remain recognizable.
            (way, size) = (round, 0.55);
        }
    }
    if room(&way) < ROOM_MIN {
        return None;
    }
    let spare = (room(&way) - CLEAR).max(1.5);
    let (lean, thick) = (
        (LEAN * size).min(spare * 0.5),
        (spare * 0.4).clamp(1.0, 8.0 * size),
    );
    let long: f64 = way
        .windows(2)
        .map(|piece| piece[0].distance(piece[1]))
        .sum();
    let teeth = (long / (TOOTH * size)).round().max(3.0) as usize;
    let corner = |at: usize, side: f64| {
        let (place, along) = along(&way, long * at as f64 / teeth as f64);
        // Taper both ends, and vary the amplitude so that the line looks torn.
        let body = if at == 0 || at == teeth {
            0.0
        } else {
            side * thick
        };
        let aside = if at.is_multiple_of(2) { lean } else { -lean };
        let uneven = if at.is_multiple_of(3) { 0.5 } else { 1.0 };
        place.plus(along.left().times(aside * uneven + body))
    };
    let there = (0..=teeth).map(|at| corner(at, 1.0));
    let back = (1..teeth).rev().map(|at| corner(at, -1.0));
    let inside = plan.frame.bounds().grown(-4.0);
    let within = |p: Point| {
        at(
            p.x.clamp(inside.x, inside.right()),
            p.y.clamp(inside.y, inside.bottom()),
        )
    };
    Some(there.chain(back).map(within).collect())
}

/// Returns the point at distance `far` along a polyline, and the unit tangent there.
fn along(way: &[Point], mut far: f64) -> (Point, Point) {
    for piece in way.windows(2) {
        let (from, heading) = (piece[0], piece[1].minus(piece[0]));
        if far <= heading.length() {
            return (from.plus(heading.unit().times(far)), heading.unit());
        }
        far -= heading.length();
    }
    let [.., before, last] = way else {
        return (Point::default(), at(0.0, 1.0));
    };
    (*last, last.minus(*before).unit())
}

fn straight(plan: &Plan, all: NodeSet, gap: Gap) -> Vec<Point> {
    let discs = all.iter().filter_map(|node| plan.node(node));
    let ends = discs.map(|disc| disc.at.dot(gap.along));
    let (from, to) = ends.fold((f64::INFINITY, f64::NEG_INFINITY), |(least, most), at| {
        (least.min(at), most.max(at))
    });
    let place = |far: f64| {
        let aside = gap.along.left().times(gap.offset);
        gap.along.times(far).plus(aside)
    };
    vec![place(from - BEYOND), place(to + BEYOND)]
}

/// Returns a curve around the smaller side that extends at most halfway to the other side.
fn round(plan: &Plan, one: NodeSet, other: NodeSet, along: Point) -> Vec<Point> {
    let discs = |nodes: NodeSet| -> Vec<Disc> {
        let discs = nodes.iter().filter_map(|node| plan.node(node));
        discs.collect()
    };
    let (small, large) = match one.len() <= other.len() {
        true => (discs(one), discs(other)),
        false => (discs(other), discs(one)),
    };
    let middle_of = |discs: &[Disc]| {
        let sum = discs
            .iter()
            .fold(at(0.0, 0.0), |sum, disc| sum.plus(disc.at));
        sum.times(1.0 / (discs.len() as f64).max(1.0))
    };
    let hull = Outline::around(small.iter().map(|disc| disc.at).collect(), plan.radius());
    let gaps = large.iter().map(|disc| hull.distance(disc.at) - disc.r);
    let off = gaps.fold(f64::INFINITY, f64::min).min(OFF_MAX * 2.0) / 2.0;
    let middle = middle_of(&small);
    let others = middle_of(&large).minus(middle);
    let across = along.left().times(others.dot(along.left()).signum());
    // Sweep a ray from the smaller side's center across the direction of the other side, and bisect
    // along it for the point at the desired distance.
    let corner = |step: u32| {
        let angle = PI * 1.1 * (f64::from(step) / f64::from(STEPS) - 0.5);
        let way = across
            .times(libm::cos(angle))
            .plus(along.times(libm::sin(angle)));
        let (mut near, mut far) = (0.0, plan.frame.width + plan.frame.height);
        for _ in 0..20 {
            let half = (near + far) / 2.0;
            if hull.distance(middle.plus(way.times(half))) < off {
                near = half;
            } else {
                far = half;
            }
        }
        middle.plus(way.times(near))
    };
    (0..=STEPS).map(corner).collect()
}

/// A straight gap between two sets of nodes.
#[derive(Clone, Copy)]
struct Gap {
    along: Point,
    /// Signed distance of the gap's center line from the origin, perpendicular to `along`.
    offset: f64,
    width: f64,
}

/// Finds the separating line with the largest margin. It may graze nodes but not pass through their
/// centers.
fn widest_gap(plan: &Plan, one: NodeSet, other: NodeSet) -> Option<Gap> {
    let reach = |nodes: NodeSet, across: Point| {
        let discs = nodes.iter().filter_map(|node| plan.node(node));
        discs.fold((f64::INFINITY, f64::NEG_INFINITY), |(least, most), disc| {
            let at = disc.at.dot(across);
            (least.min(at - disc.r), most.max(at + disc.r))
        })
    };
    let gaps = (0..ANGLES).filter_map(|step| {
        let along = Point::polar(at(0.0, 0.0), PI * 2.0 * step as f64 / ANGLES as f64, 1.0);
        let (first, second) = (reach(one, along.left()), reach(other, along.left()));
        let width = second.0 - first.1;
        let offset = (first.1 + second.0) / 2.0;
        (width > -plan.radius()).then_some(Gap {
            along,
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
    use crate::geometry::within;
    use crate::layout::Arrangement;
    use crate::viewport::Frame;

    fn ring(n: usize) -> Plan {
        Plan::new(Frame::of_pixels(1000., 540.), Arrangement::Ring, n, 2)
    }

    fn nodes(ids: &[u8]) -> NodeSet {
        ids.iter().map(|id| NodeId(*id)).collect()
    }

    #[test]
    fn it_goes_between_the_sides_and_touches_nobody() {
        for (n, one) in [
            (5, &[3, 4][..]),
            (5, &[0]),
            (4, &[2, 3]),
            (7, &[1, 2, 3]),
            (3, &[1]),
            (9, &[0, 1, 8]),
        ] {
            let plan = ring(n);
            let one = nodes(one);
            let other = NodeSet::all(n as u8)
                .iter()
                .filter(|node| !one.contains(*node))
                .collect();
            let tear = tear(&plan, one, other);
            let tear = tear.unwrap_or_else(|| panic!("{n} nodes: contiguous sides are separable"));
            for (id, disc) in plan.nodes.iter().enumerate() {
                assert!(
                    !within(&tear, disc.at),
                    "{n} nodes: the line crosses node {id}"
                );
                let near = tear
                    .iter()
                    .map(|corner| corner.distance(disc.at))
                    .fold(f64::INFINITY, f64::min);
                assert!(near > disc.r, "{n} nodes: the line touches node {id}");
            }
        }
    }

    #[test]
    fn nodes_that_stand_among_the_others_are_parted_by_no_line() {
        assert_eq!(tear(&ring(6), nodes(&[0, 2, 4]), nodes(&[1, 3, 5])), None);
    }
}
