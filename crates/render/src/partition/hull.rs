//! Outlines of the components of a partitioned network.
//!
//! An outline encloses all members and no other node. It is a padded convex hull where possible,
//! and otherwise a set of circles joined by corridors that avoid the other nodes.

use quorate_core::ids::{NodeId, NodeSet};

use super::label::label_position;
use crate::geometry::{Point, QuadBezier, distance_to_segment, polygon_contains};
use crate::layout::{Disc, StageLayout};

#[derive(Clone, PartialEq, Debug)]
pub(crate) enum RegionOutline {
    /// All points within `padding` of a convex polygon, which may degenerate to a segment or a point.
    Hull { corners: Vec<Point>, padding: f64 },
    /// A circle around each member, joined by corridors of the given width.
    Bridged {
        discs: Vec<Disc>,
        corridors: Vec<QuadBezier>,
        width: f64,
    },
}

/// The outline of a network component and the position of its label.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct ComponentRegion {
    pub outline: RegionOutline,
    pub label: Point,
}

/// Upper bound on the gap between a node's edge and the outline.
const MAX_MARGIN: f64 = 27.0;
const MIN_MARGIN: f64 = 2.0;

/// Returns the region around `members`, or `None` if there are none.
pub(crate) fn component_region(layout: &StageLayout, members: NodeSet) -> Option<ComponentRegion> {
    let member_discs: Vec<Disc> = members
        .iter()
        .filter_map(|node| layout.node(node))
        .collect();
    if member_discs.is_empty() {
        return None;
    }
    let other_nodes: Vec<Disc> = (0..layout.nodes.len())
        .filter(|&i| !members.contains(NodeId(i as u8)))
        .map(|i| layout.nodes[i])
        .collect();
    let r = member_discs.iter().map(|disc| disc.r).fold(0.0, f64::max);
    // Use less than half the gap to the nearest non-member, so that two outlines never touch.
    let gap = member_discs
        .iter()
        .flat_map(|a| {
            other_nodes
                .iter()
                .map(|b| a.center.distance(b.center) - a.r - b.r)
        })
        .fold(f64::INFINITY, f64::min);
    let margin = (gap * 0.42).clamp(MIN_MARGIN, MAX_MARGIN);

    let hull = RegionOutline::padded_hull(
        member_discs.iter().map(|disc| disc.center).collect(),
        r + margin,
    );
    let outline = if other_nodes
        .iter()
        .all(|disc| hull.distance(disc.center) > disc.r + 1.0)
    {
        hull
    } else {
        bridged_outline(layout, &member_discs, &other_nodes, margin)
    };
    let label = label_position(layout, &member_discs, &outline);
    Some(ComponentRegion { outline, label })
}

impl RegionOutline {
    /// Returns the convex hull of `points`, padded by `padding`.
    pub(crate) fn padded_hull(points: Vec<Point>, padding: f64) -> RegionOutline {
        let corners = convex_hull(points);
        RegionOutline::Hull { corners, padding }
    }

    /// Returns the distance from the region to `p`, which is 0 inside.
    pub(crate) fn distance(&self, p: Point) -> f64 {
        match self {
            RegionOutline::Hull { corners, padding } => {
                if polygon_contains(corners, p) {
                    return 0.0;
                }
                let edges = (0..corners.len())
                    .map(|i| distance_to_segment(p, corners[i], corners[(i + 1) % corners.len()]))
                    .fold(f64::INFINITY, f64::min);
                (edges - padding).max(0.0)
            }
            RegionOutline::Bridged {
                discs,
                corridors,
                width,
            } => {
                let discs = discs.iter().map(|disc| disc.center.distance(p) - disc.r);
                let corridors = corridors
                    .iter()
                    .map(|corridor| corridor.distance(p) - width / 2.0);
                discs
                    .chain(corridors)
                    .fold(f64::INFINITY, f64::min)
                    .max(0.0)
            }
        }
    }

    /// Returns SVG path data for a hull with rounded corners, or `None` if the outline is bridged
    /// or empty.
    pub(crate) fn hull_path(&self) -> Option<String> {
        let RegionOutline::Hull { corners, padding } = self else {
            return None;
        };
        let count = corners.len();
        if count == 0 {
            return None;
        }
        if let [only] = corners[..] {
            let (left, right) = (only.x - padding, only.x + padding);
            let y = only.y;
            return Some(format!(
                "M{:.1} {:.1}A{:.1} {:.1} 0 0 1 {:.1} {:.1}A{:.1} {:.1} 0 0 1 {:.1} {:.1}Z",
                left, y, *padding, *padding, right, y, *padding, *padding, left, y
            ));
        }
        let mut path = String::new();
        for i in 0..count {
            let (a, b) = (corners[i], corners[(i + 1) % count]);
            // The corners run clockwise on screen, so the outside is on the left.
            let outward = (b - a).normalize().perp() * *padding;
            let (from, to) = (a + outward, b + outward);
            path.push_str(&match i {
                0 => format!("M{:.1} {:.1}", from.x, from.y),
                _ => format!(
                    "A{:.1} {:.1} 0 0 1 {:.1} {:.1}",
                    *padding, *padding, from.x, from.y
                ),
            });
            path.push_str(&format!("L{:.1} {:.1}", to.x, to.y));
        }
        let first = (corners[1 % count] - corners[0]).normalize().perp() * *padding;
        let start = corners[0] + first;
        path.push_str(&format!(
            "A{:.1} {:.1} 0 0 1 {:.1} {:.1}Z",
            *padding, *padding, start.x, start.y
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
    let half_hull = |points: &mut dyn Iterator<Item = Point>| {
        let mut chain: Vec<Point> = Vec::new();
        for p in points {
            while let [.., a, b] = chain[..] {
                if (b - a).cross(p - a) > 1e-9 {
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
    let mut hull = half_hull(&mut points.iter().copied());
    hull.extend(half_hull(&mut points.iter().rev().copied()));
    hull
}

/// Surrounds each member with a circle and joins the circles along a minimum spanning tree (Prim's
/// algorithm).
fn bridged_outline(
    layout: &StageLayout,
    member_discs: &[Disc],
    other_nodes: &[Disc],
    margin: f64,
) -> RegionOutline {
    let r = member_discs[0].r;
    let width = (r * 0.9).min(22.0);
    let mut corridors = Vec::new();
    let mut joined = vec![0];
    let mut remaining: Vec<usize> = (1..member_discs.len()).collect();
    while !remaining.is_empty() {
        let mut nearest = (f64::INFINITY, 0, 0);
        for &from in &joined {
            for (index, &to) in remaining.iter().enumerate() {
                let distance = member_discs[from].center.distance(member_discs[to].center);
                if distance < nearest.0 {
                    nearest = (distance, from, index);
                }
            }
        }
        let to = remaining.swap_remove(nearest.2);
        // If no corridor avoids the other nodes, leave the member unconnected instead of drawing a
        // misleading outline.
        corridors.extend(find_corridor(
            layout.center,
            member_discs[nearest.1],
            member_discs[to],
            other_nodes,
            width,
        ));
        joined.push(to);
    }
    let discs = member_discs
        .iter()
        .map(|disc| Disc {
            center: disc.center,
            r: disc.r + margin,
        })
        .collect();
    RegionOutline::Bridged {
        discs,
        corridors,
        width,
    }
}

/// Finds a curve between two members that avoids `other_nodes`, trying a straight line first and then
/// increasing inward and outward bends.
fn find_corridor(
    center: Point,
    a: Disc,
    b: Disc,
    other_nodes: &[Disc],
    width: f64,
) -> Option<QuadBezier> {
    let midpoint = a.center.lerp(b.center, 0.5);
    let inwards = center - midpoint;
    // At the center of the ring there is no inward direction, so bend sideways.
    let bend_direction = if inwards.length() < 1.0 {
        (b.center - a.center).perp() * 0.5
    } else {
        inwards
    };
    let bend_step = bend_direction.normalize() * a.r;
    let bends = (0..12).flat_map(|i| {
        let bend = f64::from(i) * 1.5;
        [bend, -bend]
    });
    bends
        .map(|bend| QuadBezier {
            start: a.center,
            control: midpoint + bend_step * bend,
            end: b.center,
        })
        .find(|corridor| {
            other_nodes
                .iter()
                .all(|disc| corridor.distance(disc.center) > disc.r + width / 2.0 + 2.0)
        })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use quorate_core::ids::MAX_NODES;

    use super::*;
    use crate::layout::Arrangement;
    use crate::viewport::Viewport;

    const CHART: Arrangement = Arrangement::Chart {
        coordinator: Some(NodeId(0)),
    };

    fn test_layout(nodes: u8, arrangement: Arrangement) -> StageLayout {
        StageLayout::new(
            Viewport::from_pixels(812., 520.),
            arrangement,
            usize::from(nodes),
            1,
        )
    }

    fn check_encloses_only_members(
        layout: &StageLayout,
        members: NodeSet,
    ) -> Result<(), TestCaseError> {
        let region = component_region(layout, members).expect("there are members");
        for (i, disc) in layout.nodes.iter().enumerate() {
            let distance = region.outline.distance(disc.center);
            if members.contains(NodeId(i as u8)) {
                prop_assert!(distance == 0.0, "member {} is outside", i);
            } else {
                prop_assert!(
                    distance >= disc.r,
                    "non-member {} overlaps the outline: {} < {}",
                    i,
                    distance,
                    disc.r
                );
            }
        }
        Ok(())
    }

    proptest! {
        #![proptest_config(quorate_test_support::tier::proptest_config(100, 300))]
        #[test]
        fn outline_encloses_exactly_its_members(
            nodes in 2..=MAX_NODES, bits in any::<u128>(), arrangement in prop::sample::select(vec![Arrangement::Ring, CHART]),
        ) {
            let members: NodeSet = (0..nodes).filter(|i| bits >> i & 1 == 1).map(NodeId).collect();
            prop_assume!(!members.is_empty());
            check_encloses_only_members(&test_layout(nodes, arrangement), members)?;
        }

        #[test]
        fn outline_encloses_exactly_a_contiguous_arc(nodes in 2..=MAX_NODES, first in 0..MAX_NODES, count in 1..50u8) {
            let members = (0..count.min(nodes - 1)).map(|i| NodeId((first % nodes + i) % nodes)).collect();
            check_encloses_only_members(&test_layout(nodes, Arrangement::Ring), members)?;
        }
    }

    #[test]
    fn two_adjacent_nodes_get_a_capsule() {
        let members: NodeSet = [NodeId(3), NodeId(4)].into_iter().collect();
        let region = component_region(&test_layout(5, Arrangement::Ring), members)
            .expect("there are members");
        let path = region.outline.hull_path().expect("the outline is a hull");
        assert_eq!(path.matches('A').count(), 2, "{path}");
        assert_eq!(region.outline.distance(region.label), 0.0);
    }

    #[test]
    fn single_node_has_outside_label_and_empty_set_has_no_region() {
        let layout = test_layout(5, Arrangement::Ring);
        let single = component_region(&layout, NodeSet::EMPTY.with(NodeId(2))).expect("one member");
        assert!(
            single.outline.distance(single.label) > 0.0,
            "the label does not cover the node"
        );
        assert_eq!(component_region(&layout, NodeSet::EMPTY), None);
    }

    #[test]
    fn alternating_nodes_get_a_bridged_outline() {
        let members = (0..31).step_by(2).map(NodeId).collect();
        let region = component_region(&test_layout(31, Arrangement::Ring), members)
            .expect("there are members");
        assert!(matches!(region.outline, RegionOutline::Bridged { .. }));
    }
}
