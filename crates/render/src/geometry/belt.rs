//! Computes an outline that encloses some circles and avoids the others, such as the band around a quorum.
//! Like a belt around pulleys, it is stretched around its members and bends inward to pass the others.

use std::f64::consts::TAU;

use super::{Point, distance_to_segment, point, polygon_contains};

/// The largest angle between two corners on a pulley.
const MAX_ARC_STEP: f64 = TAU / 40.0;
/// How far the straight sides of the polygon may cut into a circle, relative to its radius.
const TOLERANCE: f64 = 0.02;

/// A circle that the belt touches. The radius is negative if the circle is outside the belt.
#[derive(Clone, Copy)]
struct Pulley {
    center: Point,
    r: f64,
}

/// Circles of one radius.
#[derive(Clone, Copy)]
pub(crate) struct Circles<'a> {
    pub centers: &'a [Point],
    pub r: f64,
}

/// Returns a polygon that contains all `members` and no part of the `others`, or `None` if it finds none.
pub(crate) fn around(members: Circles, others: Circles) -> Option<Vec<Point>> {
    let pulley = |center| Pulley {
        center,
        r: members.r,
    };
    let hull: Vec<Pulley> = convex_hull(members.centers)
        .into_iter()
        .map(pulley)
        .collect();
    let corners = match hull[..] {
        [] => return None,
        [only] => arc(only, 0.0, TAU).collect(),
        _ => {
            let mut pulleys = Vec::new();
            for (from, to) in sides(&hull) {
                pulleys.push(from);
                add_bends(from, to, others, &mut pulleys)?;
            }
            trace(&pulleys)?
        }
    };
    let separates = |circles: Circles, is_inside: bool| {
        circles.centers.iter().all(|&center| {
            let is_clear =
                |(a, b)| distance_to_segment(center, a, b) >= (1.0 - TOLERANCE) * circles.r;
            polygon_contains(&corners, center) == is_inside && sides(&corners).all(is_clear)
        })
    };
    (separates(members, true) && separates(others, false)).then_some(corners)
}

/// Returns each element with the next, and the last with the first.
pub(crate) fn sides<T: Copy>(corners: &[T]) -> impl Iterator<Item = (T, T)> {
    let next = corners.iter().copied().cycle().skip(1);
    corners.iter().copied().zip(next)
}

/// Returns the corners of the convex hull, clockwise on the screen.
fn convex_hull(points: &[Point]) -> Vec<Point> {
    let mut sorted = points.to_vec();
    sorted.sort_by(|a, b| a.x.total_cmp(&b.x).then(a.y.total_cmp(&b.y)));
    if sorted.len() < 3 {
        return sorted;
    }
    let mut hull = Vec::new();
    for _ in 0..2 {
        let mut chain: Vec<Point> = Vec::new();
        for &p in &sorted {
            while matches!(chain[..], [.., a, b] if (b - a).cross(p - a) < 1.0) {
                chain.pop();
            }
            chain.push(p);
        }
        chain.pop();
        hull.extend(chain);
        sorted.reverse();
    }
    hull
}

/// Returns the outward normal of the straight piece between two pulleys, unless they overlap.
fn normal(from: Pulley, to: Pulley) -> Option<Point> {
    let along = (to.center - from.center).normalize();
    let tilt = (from.r - to.r) / from.center.distance(to.center);
    let outward = point(along.y, -along.x);
    (tilt.abs() < 1.0).then(|| along * tilt + outward * (1.0 - tilt * tilt).sqrt())
}

/// Adds the `others` that push the belt inward between two pulleys, in their order.
fn add_bends(from: Pulley, to: Pulley, others: Circles, pulleys: &mut Vec<Pulley>) -> Option<()> {
    let outward = normal(from, to)?;
    let [start, end] = [from, to].map(|pulley| pulley.center + outward * pulley.r);
    let distance = |center: Point| (center - start).dot(outward);
    let pushes = |center: &Point| {
        let is_between = (*center - start).dot(end - start) > 0.0
            && (*center - end).dot(start - end) > 0.0
            && ![from.center, to.center].contains(center);
        // A circle further in is for the opposite side of the belt to avoid.
        is_between && (-from.r.abs().max(to.r.abs())..others.r).contains(&distance(*center))
    };
    let pushing = others.centers.iter().copied().filter(pushes);
    if let Some(center) = pushing.min_by(|a, b| distance(*a).total_cmp(&distance(*b))) {
        let r = -others.r;
        let bend = Pulley { center, r };
        let rest: Vec<Point> = others
            .centers
            .iter()
            .copied()
            .filter(|it| *it != center)
            .collect();
        let rest = Circles {
            centers: &rest,
            ..others
        };
        add_bends(from, bend, rest, pulleys)?;
        pulleys.push(bend);
        add_bends(bend, to, rest, pulleys)?;
    }
    Some(())
}

fn trace(pulleys: &[Pulley]) -> Option<Vec<Point>> {
    let angle = |(from, to)| normal(from, to).map(|n| (to, libm::atan2(n.y, n.x)));
    let arrivals: Vec<(Pulley, f64)> = sides(pulleys).map(angle).collect::<Option<_>>()?;
    let arcs = sides(&arrivals).flat_map(|((pulley, arrival), (_, departure))| {
        let direction = pulley.r.signum();
        let sweep = (direction * (departure - arrival)).rem_euclid(TAU);
        arc(pulley, arrival, direction * sweep)
    });
    Some(arcs.collect())
}

fn arc(pulley: Pulley, from: f64, sweep: f64) -> impl Iterator<Item = Point> {
    let steps = (sweep.abs() / MAX_ARC_STEP).ceil().max(1.0) as u8;
    (0..=steps).map(move |step| {
        let angle = from + sweep * f64::from(step) / f64::from(steps);
        Point::polar(pulley.center, angle, pulley.r)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn belt(members: &[Point], others: &[Point]) -> Option<Vec<Point>> {
        let circles = |centers, r| Circles { centers, r };
        around(circles(members, 40.0), circles(others, 36.0))
    }

    #[test]
    fn any_part_of_a_ring_has_a_belt() {
        for count in 2..=9u8 {
            let place =
                |index: f64| Point::polar(point(0.0, 0.0), TAU * index / f64::from(count), 150.0);
            for set in 1..1u16 << count {
                let part = |bit| {
                    let indices = (0..count).filter(|index| set >> index & 1 == bit);
                    indices.map(|index| place(index.into())).collect::<Vec<_>>()
                };
                assert!(belt(&part(1), &part(0)).is_some(), "{set:b} of {count}");
            }
        }
    }

    #[test]
    fn no_belt_leaves_out_a_circle_in_its_middle() {
        let corners = [(-200.0, -200.0), (200.0, -200.0), (0.0, 200.0)].map(|(x, y)| point(x, y));
        assert_eq!(belt(&corners, &[point(0.0, -50.0)]), None);
    }
}
