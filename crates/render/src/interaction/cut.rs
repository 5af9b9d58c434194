//! Gestures on the stage: a line that cuts links, and a lasso that selects nodes.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};

use crate::geometry::{Point, polygon_contains, segments_intersect};
use crate::layout::{Arrangement, StageLayout};

/// The effect of a cut gesture.
#[derive(Clone, PartialEq, Debug)]
pub enum CutEffect {
    Nothing,
    /// A partition between these nodes (the smaller side) and the rest.
    Partition(NodeSet),
    Links(Vec<(Endpoint, Endpoint)>),
}

/// Returns the links in `links` that `line` crosses.
pub fn crossed_links(
    layout: &StageLayout,
    links: &[(Endpoint, Endpoint)],
    line: [Point; 2],
) -> Vec<(Endpoint, Endpoint)> {
    if layout.arrangement == Arrangement::Intro {
        return links_across_line(layout, links, line);
    }
    links
        .iter()
        .copied()
        .filter(|&(a, b)| {
            let mut segments = layout.link_segments(a, b).into_iter();
            segments.any(|(from, to)| segments_intersect(from, to, line[0], line[1]))
        })
        .collect()
}

/// Returns the links to cut in the first-visit intro, where less precision is required: `line` is
/// extended infinitely, and each node belongs to the side that its center is on. Lines shorter than
/// a node's diameter are ignored.
fn links_across_line(
    layout: &StageLayout,
    links: &[(Endpoint, Endpoint)],
    [from, to]: [Point; 2],
) -> Vec<(Endpoint, Endpoint)> {
    let direction = to - from;
    let side = |endpoint| Some((layout.position(endpoint)? - from).dot(direction.perp()) > 0.0);
    let is_long = direction.length() > 2.0 * layout.node_radius();
    let links = links.iter().copied().filter(|_| is_long);
    links
        .filter(|(a, b)| matches!((side(*a), side(*b)), (Some(a), Some(b)) if a != b))
        .collect()
}

/// Interprets a set of cut links. If they are exactly the links between two sets of nodes, the
/// result is a partition, which is described and undone as one action.
pub fn classify_cut(layout: &StageLayout, crossed: Vec<(Endpoint, Endpoint)>) -> CutEffect {
    if crossed.is_empty() {
        return CutEffect::Nothing;
    }
    let nodes = layout.nodes.len() as u8;
    let mut cut_from = vec![NodeSet::EMPTY; usize::from(nodes)];
    for &(a, b) in &crossed {
        let (Endpoint::Node(a), Endpoint::Node(b)) = (a, b) else {
            continue; // A client's link does not keep the line from being a partition.
        };
        cut_from[a.index()].insert(b);
        cut_from[b.index()].insert(a);
    }
    // If the cut is a partition, the side of node 0 consists of the nodes still linked to it.
    let side = NodeSet::all(nodes).difference(cut_from[0]);
    let other_side = cut_from[0];
    let is_partition = (0..nodes).map(NodeId).all(|node| {
        let opposite = if side.contains(node) {
            other_side
        } else {
            side
        };
        cut_from[node.index()] == opposite
    });
    if is_partition && !other_side.is_empty() {
        let smaller = if side.len() < other_side.len() {
            side
        } else {
            other_side
        };
        CutEffect::Partition(smaller)
    } else {
        CutEffect::Links(crossed)
    }
}

/// Returns the nodes whose centers lie inside `lasso`.
pub fn nodes_in_lasso(layout: &StageLayout, lasso: &[Point]) -> NodeSet {
    (0..layout.nodes.len() as u8)
        .map(NodeId)
        .filter(|node| polygon_contains(lasso, layout.nodes[node.index()].center))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::point;
    use crate::layout::Arrangement;
    use crate::stage::intro;
    use crate::viewport::Viewport;

    fn five_node_ring() -> (StageLayout, Vec<(Endpoint, Endpoint)>) {
        let layout = StageLayout::new(Viewport::from_pixels(812., 520.), Arrangement::Ring, 5, 1);
        let links = layout
            .links()
            .into_iter()
            .map(|(a, b)| (Endpoint::Node(a), Endpoint::Node(b)))
            .collect();
        (layout, links)
    }

    #[test]
    fn line_between_two_sides_is_a_partition() {
        let (layout, links) = five_node_ring();
        // A vertical line left of the center separates nodes 4 and 5 from the rest.
        let x = layout.nodes[3].center.lerp(layout.nodes[2].center, 0.3).x;
        let line = [point(x, 0.0), point(x, layout.viewport.height)];
        let cut = classify_cut(&layout, crossed_links(&layout, &links, line));
        assert_eq!(
            cut,
            CutEffect::Partition([NodeId(3), NodeId(4)].into_iter().collect())
        );
    }

    #[test]
    fn short_line_cuts_one_link() {
        let (layout, links) = five_node_ring();
        let center = layout.nodes[1].center.lerp(layout.nodes[2].center, 0.5);
        let line = [center + point(-9.0, 0.0), center + point(9.0, 0.0)];
        let cut = classify_cut(&layout, crossed_links(&layout, &links, line));
        assert_eq!(
            cut,
            CutEffect::Links(vec![(Endpoint::Node(NodeId(1)), Endpoint::Node(NodeId(2)))])
        );
    }

    #[test]
    fn line_outside_cluster_cuts_nothing() {
        let (layout, links) = five_node_ring();
        let line = [point(1.0, 1.0), point(1.0, layout.viewport.height)];
        assert_eq!(
            classify_cut(&layout, crossed_links(&layout, &links, line)),
            CutEffect::Nothing
        );
    }

    #[test]
    fn lasso_selects_enclosed_nodes() {
        let (layout, _) = five_node_ring();
        let center = layout.nodes[2].center;
        let lasso = [
            center + point(-40., -40.),
            center + point(40., -40.),
            center + point(0., 50.),
        ];
        assert_eq!(
            nodes_in_lasso(&layout, &lasso),
            NodeSet::EMPTY.with(NodeId(2))
        );
    }

    #[test]
    fn any_long_line_partitions_intro_scene() {
        let layout = intro::intro_layout(Viewport::from_pixels(1366., 650.), 5);
        let links: Vec<(Endpoint, Endpoint)> = layout
            .links()
            .into_iter()
            .map(|(a, b)| (a.into(), b.into()))
            .collect();
        let (center, ring_radius) = (
            layout.center,
            layout.nodes[0].center.distance(layout.center),
        );
        let cut = |from: Point, to: Point| {
            classify_cut(&layout, crossed_links(&layout, &links, [from, to]))
        };
        // This line stops short of one node and passes over the center of another.
        let line = [
            point(-ring_radius, -0.2 * ring_radius),
            point(0.6 * ring_radius, 0.5 * ring_radius),
        ]
        .map(|p| center + p);
        assert!(matches!(cut(line[0], line[1]), CutEffect::Partition(_)));
        assert_eq!(cut(center, center + point(4.0, 3.0)), CutEffect::Nothing);
        let outside = center + point(-3.0 * ring_radius, 0.0);
        assert_eq!(
            cut(outside, outside + point(0.0, ring_radius)),
            CutEffect::Nothing
        );
    }
}
