//! Gestures on the stage: a line that cuts links, and a lasso that selects nodes.

use quorate_core::ids::{NodeId, NodeSet, Peer};

use crate::geometry::{Point, segments_cross, within};
use crate::layout::{Arrangement, Plan};

/// The effect of a cut gesture.
#[derive(Clone, PartialEq, Debug)]
pub enum Cut {
    Nothing,
    /// A partition between these nodes (the smaller side) and the rest.
    Split(NodeSet),
    Links(Vec<(Peer, Peer)>),
}

/// Returns the links in `links` that `line` crosses.
pub fn crossed(plan: &Plan, links: &[(Peer, Peer)], line: [Point; 2]) -> Vec<(Peer, Peer)> {
    if plan.arrangement == Arrangement::Number {
        return parted(plan, links, line);
    }
    links
        .iter()
        .copied()
        .filter(|&(a, b)| {
            let mut pieces = plan.pieces(a, b).into_iter();
            pieces.any(|(from, to)| segments_cross(from, to, line[0], line[1]))
        })
        .collect()
}

/// The lenient variant for the introductory scene: the line is extended infinitely, and each node
/// belongs to the side that its center is on. Lines shorter than a node's diameter are ignored.
fn parted(plan: &Plan, links: &[(Peer, Peer)], [from, to]: [Point; 2]) -> Vec<(Peer, Peer)> {
    let way = to.minus(from);
    let side = |peer| Some(plan.place(peer)?.minus(from).dot(way.left()) > 0.0);
    let is_long = way.length() > 2.0 * plan.radius();
    let links = links.iter().copied().filter(|_| is_long);
    links
        .filter(|(a, b)| matches!((side(*a), side(*b)), (Some(a), Some(b)) if a != b))
        .collect()
}

/// Interprets a set of cut links. If they are exactly the links between two sets of nodes, the
/// result is a partition, which is described and undone as one action.
pub fn meaning(plan: &Plan, crossed: Vec<(Peer, Peer)>) -> Cut {
    if crossed.is_empty() {
        return Cut::Nothing;
    }
    let nodes = plan.nodes.len() as u8;
    let mut cut = vec![NodeSet::EMPTY; usize::from(nodes)];
    for &(a, b) in &crossed {
        let (Peer::Node(a), Peer::Node(b)) = (a, b) else {
            return Cut::Links(crossed);
        };
        cut[a.index()].insert(b);
        cut[b.index()].insert(a);
    }
    // In a partition, node 0's side consists of the nodes that it is not cut from.
    let side = NodeSet::all(nodes).difference(cut[0]);
    let other = cut[0];
    let clean = (0..nodes).map(NodeId).all(|node| {
        let far = if side.contains(node) { other } else { side };
        cut[node.index()] == far
    });
    if clean && !other.is_empty() {
        let smaller = if side.len() < other.len() {
            side
        } else {
            other
        };
        Cut::Split(smaller)
    } else {
        Cut::Links(crossed)
    }
}

/// Returns the nodes whose centers lie inside `lasso`.
pub fn caught(plan: &Plan, lasso: &[Point]) -> NodeSet {
    (0..plan.nodes.len() as u8)
        .map(NodeId)
        .filter(|node| within(lasso, plan.nodes[node.index()].at))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::at;
    use crate::layout::Arrangement;
    use crate::stage::intro;
    use crate::viewport::Frame;

    fn five() -> (Plan, Vec<(Peer, Peer)>) {
        let plan = Plan::new(Frame::of_pixels(812., 520.), Arrangement::Ring, 5, 1);
        let links = plan
            .links()
            .into_iter()
            .map(|(a, b)| (Peer::Node(a), Peer::Node(b)))
            .collect();
        (plan, links)
    }

    #[test]
    fn a_line_between_two_sides_is_a_split() {
        let (plan, links) = five();
        // A vertical line left of the center separates nodes 4 and 5 from the rest.
        let x = plan.nodes[3].at.lerp(plan.nodes[2].at, 0.3).x;
        let line = [at(x, 0.0), at(x, plan.frame.height)];
        let cut = meaning(&plan, crossed(&plan, &links, line));
        assert_eq!(
            cut,
            Cut::Split([NodeId(3), NodeId(4)].into_iter().collect())
        );
    }

    #[test]
    fn a_short_line_cuts_one_link() {
        let (plan, links) = five();
        let middle = plan.nodes[1].at.lerp(plan.nodes[2].at, 0.5);
        let line = [middle.plus(at(-9.0, 0.0)), middle.plus(at(9.0, 0.0))];
        let cut = meaning(&plan, crossed(&plan, &links, line));
        assert_eq!(
            cut,
            Cut::Links(vec![(Peer::Node(NodeId(1)), Peer::Node(NodeId(2)))])
        );
    }

    #[test]
    fn a_line_beside_everything_cuts_nothing() {
        let (plan, links) = five();
        let line = [at(1.0, 1.0), at(1.0, plan.frame.height)];
        assert_eq!(meaning(&plan, crossed(&plan, &links, line)), Cut::Nothing);
    }

    #[test]
    fn a_loop_catches_whom_it_goes_round() {
        let (plan, _) = five();
        let c = plan.nodes[2].at;
        let lasso = [
            c.plus(at(-40., -40.)),
            c.plus(at(40., -40.)),
            c.plus(at(0., 50.)),
        ];
        assert_eq!(caught(&plan, &lasso), NodeSet::EMPTY.with(NodeId(2)));
    }

    #[test]
    fn any_long_line_parts_the_plain_picture() {
        let plan = intro::plan(Frame::of_pixels(1366., 650.), 5);
        let links: Vec<(Peer, Peer)> = plan
            .links()
            .into_iter()
            .map(|(a, b)| (a.into(), b.into()))
            .collect();
        let (centre, ring) = (plan.centre, plan.nodes[0].at.distance(plan.centre));
        let cut = |from: Point, to: Point| meaning(&plan, crossed(&plan, &links, [from, to]));
        // This line stops short of one node and passes over the center of another.
        let line = [at(-ring, -0.2 * ring), at(0.6 * ring, 0.5 * ring)].map(|p| centre.plus(p));
        assert!(matches!(cut(line[0], line[1]), Cut::Split(_)));
        assert_eq!(cut(centre, centre.plus(at(4.0, 3.0))), Cut::Nothing);
        let beside = centre.plus(at(-3.0 * ring, 0.0));
        assert_eq!(cut(beside, beside.plus(at(0.0, ring))), Cut::Nothing);
    }
}
