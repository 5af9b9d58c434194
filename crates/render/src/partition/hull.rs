//! Outlines of the components of a partitioned network.
//!
//! An outline encloses all members and no other node. It is a padded convex hull where possible,
//! and otherwise a set of circles joined by corridors that avoid the other nodes.

use quorate_core::ids::{NodeId, NodeSet};

use super::label::label_place;
use crate::geometry::{Curve, Point, to_segment, within};
use crate::layout::{Disc, Plan};

#[derive(Clone, PartialEq, Debug)]
pub enum Outline {
    /// All points within `pad` of a convex polygon, which may degenerate to a segment or a point.
    Hull { corners: Vec<Point>, pad: f64 },
    /// A circle around each member, joined by corridors of the given width.
    Bridged {
        discs: Vec<Disc>,
        corridors: Vec<Curve>,
        width: f64,
    },
}

/// The outline of a network component and the position of its label.
#[derive(Clone, PartialEq, Debug)]
pub struct Island {
    pub outline: Outline,
    pub label: Point,
}

/// Upper bound on the gap between a node's edge and the outline.
const AIR_MAX: f64 = 27.0;
const AIR_MIN: f64 = 2.0;

/// Returns the region around `members`, or `None` if there are none.
pub fn island(plan: &Plan, members: NodeSet) -> Option<Island> {
    let own: Vec<Disc> = members.iter().filter_map(|node| plan.node(node)).collect();
    if own.is_empty() {
        return None;
    }
    let others: Vec<Disc> = (0..plan.nodes.len())
        .filter(|&i| !members.contains(NodeId(i as u8)))
        .map(|i| plan.nodes[i])
        .collect();
    let r = own.iter().map(|disc| disc.r).fold(0.0, f64::max);
    // Use less than half the gap to the nearest non-member, so that two outlines never touch.
    let gap = own
        .iter()
        .flat_map(|a| others.iter().map(|b| a.at.distance(b.at) - a.r - b.r))
        .fold(f64::INFINITY, f64::min);
    let air = (gap * 0.42).clamp(AIR_MIN, AIR_MAX);

    let hull = Outline::around(own.iter().map(|disc| disc.at).collect(), r + air);
    let outline = if others
        .iter()
        .all(|disc| hull.distance(disc.at) > disc.r + 1.0)
    {
        hull
    } else {
        bridged(plan, &own, &others, air)
    };
    let label = label_place(plan, &own, &outline);
    Some(Island { outline, label })
}

impl Outline {
    /// Returns the convex hull of `points`, padded by `pad`.
    pub fn around(points: Vec<Point>, pad: f64) -> Outline {
        let corners = convex_hull(points);
        Outline::Hull { corners, pad }
    }

    /// Returns the distance from the region to `p`, which is 0 inside.
    pub fn distance(&self, p: Point) -> f64 {
        match self {
            Outline::Hull { corners, pad } => {
                if within(corners, p) {
                    return 0.0;
                }
                let edges = (0..corners.len())
                    .map(|i| to_segment(p, corners[i], corners[(i + 1) % corners.len()]))
                    .fold(f64::INFINITY, f64::min);
                (edges - pad).max(0.0)
            }
            Outline::Bridged {
                discs,
                corridors,
                width,
            } => {
                let discs = discs.iter().map(|disc| disc.at.distance(p) - disc.r);
                let corridors = corridors.iter().map(|way| way.distance(p) - width / 2.0);
                discs
                    .chain(corridors)
                    .fold(f64::INFINITY, f64::min)
                    .max(0.0)
            }
        }
    }

    /// Returns SVG path data for a hull with rounded corners, or `None` if the outline is bridged
    /// or empty.
    pub fn hull_path(&self) -> Option<String> {
        let Outline::Hull { corners, pad } = self else {
            return None;
        };
        let count = corners.len();
        if count == 0 {
            return None;
        }
        if let [only] = corners[..] {
            let (left, right) = (only.x - pad, only.x + pad);
            let y = only.y;
            return Some(format!(
                "M{:.1} {:.1}A{:.1} {:.1} 0 0 1 {:.1} {:.1}A{:.1} {:.1} 0 0 1 {:.1} {:.1}Z",
                left, y, *pad, *pad, right, y, *pad, *pad, left, y
            ));
        }
        let mut path = String::new();
        for i in 0..count {
            let (a, b) = (corners[i], corners[(i + 1) % count]);
            // The corners run clockwise on screen, so the outside is on the left.
            let out = b.minus(a).unit().left().times(*pad);
            let (from, to) = (a.plus(out), b.plus(out));
            path.push_str(&match i {
                0 => format!("M{:.1} {:.1}", from.x, from.y),
                _ => format!("A{:.1} {:.1} 0 0 1 {:.1} {:.1}", *pad, *pad, from.x, from.y),
            });
            path.push_str(&format!("L{:.1} {:.1}", to.x, to.y));
        }
        let first = corners[1 % count]
            .minus(corners[0])
            .unit()
            .left()
            .times(*pad);
        let start = corners[0].plus(first);
        path.push_str(&format!(
            "A{:.1} {:.1} 0 0 1 {:.1} {:.1}Z",
            *pad, *pad, start.x, start.y
        ));
        Some(path)
    }
}

/// Returns the convex hull in clockwise screen order, using Andrew's monotone chain algorithm.
pub(crate) fn convex_hull(mut points: Vec<Point>) -> Vec<Point> {
    points.sort_by(|a, b| a.x.total_cmp(&b.x).then(a.y.total_cmp(&b.y)));
    if points.len() < 3 {
        return points;
    }
    let half = |points: &mut dyn Iterator<Item = Point>| {
        let mut chain: Vec<Point> = Vec::new();
        for p in points {
            while let [.., a, b] = chain[..] {
                if b.minus(a).cross(p.minus(a)) > 1e-9 {
                    break;
                }
                chain.pop();
            }
            chain.push(p);
        }
        // The last point is the first point of the other half.
        chain.pop();
        chain
    };
    let mut hull = half(&mut points.iter().copied());
    hull.extend(half(&mut points.iter().rev().copied()));
    hull
}

/// Surrounds each member with a circle and joins the circles along a minimum spanning tree (Prim's
/// algorithm).
fn bridged(plan: &Plan, own: &[Disc], others: &[Disc], air: f64) -> Outline {
    let r = own[0].r;
    let width = (r * 0.9).min(22.0);
    let mut corridors = Vec::new();
    let mut joined = vec![0];
    let mut waiting: Vec<usize> = (1..own.len()).collect();
    while !waiting.is_empty() {
        let mut nearest = (f64::INFINITY, 0, 0);
        for &from in &joined {
            for (slot, &to) in waiting.iter().enumerate() {
                let far = own[from].at.distance(own[to].at);
                if far < nearest.0 {
                    nearest = (far, from, slot);
                }
            }
        }
        let to = waiting.swap_remove(nearest.2);
        // If no corridor avoids the other nodes, leave the member unconnected instead of drawing a
        // misleading outline.
        corridors.extend(free_way(
            plan.centre,
            own[nearest.1],
            own[to],
            others,
            width,
        ));
        joined.push(to);
    }
    let discs = own
        .iter()
        .map(|disc| Disc {
            at: disc.at,
            r: disc.r + air,
        })
        .collect();
    Outline::Bridged {
        discs,
        corridors,
        width,
    }
}

/// Finds a curve between two members that avoids `others`, trying a straight line first and then
/// increasing inward and outward bends.
fn free_way(centre: Point, a: Disc, b: Disc, others: &[Disc], width: f64) -> Option<Curve> {
    let middle = a.at.lerp(b.at, 0.5);
    let inwards = centre.minus(middle);
    // At the center of the ring there is no inward direction, so bend sideways.
    let aside = if inwards.length() < 1.0 {
        b.at.minus(a.at).left().times(0.5)
    } else {
        inwards
    };
    let reach = aside.unit().times(a.r);
    let bends = (0..12).flat_map(|i| {
        let bend = f64::from(i) * 1.5;
        [bend, -bend]
    });
    bends
        .map(|bend| Curve {
            a: a.at,
            c: middle.plus(reach.times(bend)),
            b: b.at,
        })
        .find(|way| {
            others
                .iter()
                .all(|disc| way.distance(disc.at) > disc.r + width / 2.0 + 2.0)
        })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use quorate_core::ids::NODES_MAX;

    use super::*;
    use crate::layout::Arrangement;
    use crate::viewport::Frame;

    fn plan(n: u8, chart: bool) -> Plan {
        let arrangement = if chart {
            Arrangement::Chart {
                coordinator: Some(NodeId(0)),
            }
        } else {
            Arrangement::Ring
        };
        Plan::new(Frame::of_pixels(812., 520.), arrangement, usize::from(n), 1)
    }

    fn check(plan: &Plan, members: NodeSet) -> Result<(), TestCaseError> {
        let island = island(plan, members).expect("there are members");
        for (i, disc) in plan.nodes.iter().enumerate() {
            let far = island.outline.distance(disc.at);
            if members.contains(NodeId(i as u8)) {
                prop_assert!(far == 0.0, "member {} is outside", i);
            } else {
                prop_assert!(
                    far >= disc.r,
                    "non-member {} overlaps the outline: {} < {}",
                    i,
                    far,
                    disc.r
                );
            }
        }
        Ok(())
    }

    proptest! {
        #![proptest_config(quorate_test_support::tier::proptest_config(100, 300))]
        #[test]
        fn an_island_holds_its_members_and_nobody_else(
            n in 2..=NODES_MAX, bits in any::<u128>(), chart in any::<bool>(),
        ) {
            let members: NodeSet = (0..n).filter(|i| bits >> i & 1 == 1).map(NodeId).collect();
            prop_assume!(!members.is_empty());
            check(&plan(n, chart), members)?;
        }

        #[test]
        fn neighbours_in_the_ring_too(n in 2..=NODES_MAX, first in 0..NODES_MAX, count in 1..50u8) {
            let members = (0..count.min(n - 1)).map(|i| NodeId((first % n + i) % n)).collect();
            check(&plan(n, false), members)?;
        }
    }

    #[test]
    fn two_neighbours_of_five_have_a_capsule() {
        let members: NodeSet = [NodeId(3), NodeId(4)].into_iter().collect();
        let island = island(&plan(5, false), members).expect("there are members");
        let path = island.outline.hull_path().expect("the outline is a hull");
        assert_eq!(path.matches('A').count(), 2, "{path}");
        assert_eq!(island.outline.distance(island.label), 0.0);
    }

    #[test]
    fn one_node_has_a_circle_and_nobody_has_nothing() {
        let plan = plan(5, false);
        let one = island(&plan, NodeSet::EMPTY.with(NodeId(2))).expect("one member");
        assert!(
            one.outline.distance(one.label) > 0.0,
            "the label does not cover the node"
        );
        assert_eq!(island(&plan, NodeSet::EMPTY), None);
    }

    #[test]
    fn every_other_node_of_many_is_bridged() {
        let members = (0..31).step_by(2).map(NodeId).collect();
        let island = island(&plan(31, false), members).expect("there are members");
        assert!(matches!(island.outline, Outline::Bridged { .. }));
    }
}
