//! Gestures on the stage: a line that cuts links, and a lasso that selects nodes.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};

use crate::geometry::route::Route;
use crate::geometry::{Point, polygon_contains, segments_intersect};
use crate::layout::StageLayout;

/// The effect of a cut gesture.
#[derive(Clone, PartialEq, Debug)]
pub enum CutEffect {
    Nothing,
    /// A partition between these nodes (the smaller side) and the rest.
    Partition(NodeSet),
    Links(Vec<(Endpoint, Endpoint)>),
}

/// A line partitions a side if it crosses more than this fraction of the links between the nodes on its left
/// and those on its right. The fraction is below 1 so that a roughly drawn line is enough.
const PARTITION_FRACTION: f64 = 0.66;

/// Interprets a line drawn across the stage, on which `links` are visible.
pub fn cut_effect(
    layout: &StageLayout,
    links: &[(Endpoint, Endpoint)],
    line: [Point; 2],
) -> CutEffect {
    let parts = layout
        .sides
        .iter()
        .map(|side| split_off(layout, side.nodes, line));
    let nodes = parts.fold(NodeSet::EMPTY, NodeSet::union);
    if !nodes.is_empty() {
        return CutEffect::Partition(nodes);
    }
    let is_crossed = |&(a, b): &(Endpoint, Endpoint)| {
        let routes = layout.link_routes(a, b);
        let mut segments = routes.iter().flat_map(Route::segments);
        segments.any(|(from, to)| segments_intersect(from, to, line[0], line[1]))
    };
    let crossed: Vec<_> = links.iter().copied().filter(is_crossed).collect();
    if crossed.is_empty() {
        CutEffect::Nothing
    } else {
        CutEffect::Links(crossed)
    }
}

/// Returns the smaller of the two groups into which a line divides `nodes`. Returns the empty set unless the
/// line crosses more than `PARTITION_FRACTION` of the links between them.
fn split_off(layout: &StageLayout, nodes: NodeSet, [from, to]: [Point; 2]) -> NodeSet {
    let center = |node: NodeId| layout.nodes[node.index()].center;
    let is_left = |node: &NodeId| (to - from).cross(center(*node) - from) > 0.0;
    let left: NodeSet = nodes.iter().filter(is_left).collect();
    let right = nodes.difference(left);
    let pairs = left.iter().flat_map(|a| right.iter().map(move |b| (a, b)));
    let crossed = pairs.filter(|(a, b)| segments_intersect(center(*a), center(*b), from, to));
    let total = f64::from(left.len()) * f64::from(right.len());
    let is_partition = crossed.count() as f64 > PARTITION_FRACTION * total;
    match is_partition {
        true if left.len() < right.len() => left,
        true => right,
        false => NodeSet::EMPTY,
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
    use crate::viewport::Viewport;

    fn five_node_ring() -> (StageLayout, Vec<(Endpoint, Endpoint)>) {
        let layout = StageLayout::new(Viewport::from_pixels(812., 520.), Arrangement::Ring, 5, 1);
        let links = layout
            .links(None)
            .into_iter()
            .map(|(a, b)| (Endpoint::Node(a), Endpoint::Node(b)))
            .collect();
        (layout, links)
    }

    #[test]
    fn line_between_two_sides_is_a_partition() {
        let (layout, links) = five_node_ring();
        // A vertical line right of the center separates nodes 3 and 4 from the rest.
        let x = layout.nodes[2].center.lerp(layout.nodes[1].center, 0.3).x;
        let line = [point(x, 0.0), point(x, layout.viewport.height)];
        let cut = cut_effect(&layout, &links, line);
        assert_eq!(
            cut,
            CutEffect::Partition([NodeId(2), NodeId(3)].into_iter().collect())
        );
    }

    #[test]
    fn short_line_cuts_one_link() {
        let (layout, links) = five_node_ring();
        let center = layout.nodes[1].center.lerp(layout.nodes[2].center, 0.5);
        let line = [center + point(-9.0, 0.0), center + point(9.0, 0.0)];
        let cut = cut_effect(&layout, &links, line);
        assert_eq!(
            cut,
            CutEffect::Links(vec![(Endpoint::Node(NodeId(1)), Endpoint::Node(NodeId(2)))])
        );
    }

    #[test]
    fn line_outside_cluster_cuts_nothing() {
        let (layout, links) = five_node_ring();
        let line = [point(1.0, 1.0), point(1.0, layout.viewport.height)];
        assert_eq!(cut_effect(&layout, &links, line), CutEffect::Nothing);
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
}
