//! Hit testing on the stage. Small objects take priority over larger ones beneath them.

use quorate_core::ids::{ClientId, Endpoint, NodeId};
use quorate_run::MessageId;

use crate::geometry::Point;
use crate::layout::{Disc, StageLayout};

/// A selectable object on the stage.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HitTarget {
    Message(MessageId),
    Node(NodeId),
    Client(ClientId),
    Link(Endpoint, Endpoint),
}

impl From<Endpoint> for HitTarget {
    fn from(endpoint: Endpoint) -> HitTarget {
        match endpoint {
            Endpoint::Node(node) => HitTarget::Node(node),
            Endpoint::Client(client) => HitTarget::Client(client),
        }
    }
}

/// The maximum distance from each kind of object that still counts as a hit, in logical units.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct HitTolerance {
    pub message: f64,
    /// The tolerance for nodes and clients.
    pub body: f64,
    pub link: f64,
}

impl HitTolerance {
    pub const MOUSE: HitTolerance = HitTolerance {
        message: 11.0,
        body: 4.0,
        link: 6.0,
    };
    pub const TOUCH: HitTolerance = HitTolerance {
        message: 22.0,
        body: 12.0,
        link: 14.0,
    };
}

/// Returns the object at `pointer`, trying messages first, then nodes, clients and links.
pub fn hit_test(
    layout: &StageLayout,
    messages: &[(MessageId, Point)],
    links: &[(Endpoint, Endpoint)],
    pointer: Point,
    tolerance: HitTolerance,
) -> Option<HitTarget> {
    message_at(messages, pointer, tolerance.message)
        // Near its center, a node takes priority over messages passing above it.
        .filter(|_| {
            !layout
                .nodes
                .iter()
                .any(|disc| disc.center.distance(pointer) < disc.r * 0.7)
        })
        .or_else(|| node_at(layout, pointer, tolerance.body))
        .or_else(|| client_at(layout, pointer, tolerance.body))
        .or_else(|| link_at(layout, links, pointer, tolerance.link))
}

fn message_at(
    messages: &[(MessageId, Point)],
    pointer: Point,
    tolerance: f64,
) -> Option<HitTarget> {
    nearest(
        messages
            .iter()
            .map(|&(id, position)| (id, position.distance(pointer))),
        tolerance,
    )
    .map(HitTarget::Message)
}

/// Returns the nearest node within `tolerance`. In a flowchart, a hit on the collector's box
/// selects its node.
fn node_at(layout: &StageLayout, pointer: Point, tolerance: f64) -> Option<HitTarget> {
    let distance = |node: NodeId, disc: &Disc| match layout.diamond(node) {
        Some(size) => size.distance(disc.center, pointer),
        None => (disc.center.distance(pointer) - disc.r).max(0.0),
    };
    let nodes = (0..).map(NodeId).zip(&layout.nodes);
    let nodes = nodes.map(|(node, disc)| (node, distance(node, disc)));
    let charts = layout.flow.iter().flat_map(|flow| &flow.charts);
    let boxes = charts
        .filter_map(|chart| Some((chart.routing.collector?, chart.collector.distance(pointer))));
    // The edges between a flowchart's boxes are short, and must stay within reach.
    let tolerance = match &layout.flow {
        Some(flow) if flow.diamond.has_labels => tolerance.min(HitTolerance::MOUSE.body),
        _ => tolerance,
    };
    nearest(nodes.chain(boxes), tolerance).map(HitTarget::Node)
}

fn client_at(layout: &StageLayout, pointer: Point, tolerance: f64) -> Option<HitTarget> {
    let clients = layout.clients.iter();
    nearest(
        clients.map(|(id, card)| (*id, card.distance(pointer))),
        tolerance,
    )
    .map(HitTarget::Client)
}

fn link_at(
    layout: &StageLayout,
    links: &[(Endpoint, Endpoint)],
    pointer: Point,
    tolerance: f64,
) -> Option<HitTarget> {
    let candidates = links.iter().flat_map(|&(a, b)| {
        let routes = layout.link_routes(a, b).into_iter();
        routes.map(move |route| ((a, b), route.distance(pointer)))
    });
    nearest(candidates, tolerance).map(|(a, b)| HitTarget::Link(a, b))
}

/// Returns the nearest candidate within `tolerance`. The first one wins a tie.
fn nearest<T>(candidates: impl Iterator<Item = (T, f64)>, tolerance: f64) -> Option<T> {
    let mut best: Option<(T, f64)> = None;
    for (candidate, distance) in candidates {
        if distance <= tolerance
            && best
                .as_ref()
                .is_none_or(|(_, best_distance)| distance < *best_distance)
        {
            best = Some((candidate, distance));
        }
    }
    best.map(|(candidate, _)| candidate)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::point;
    use crate::layout::Arrangement;
    use crate::viewport::Viewport;

    #[test]
    fn messages_take_priority_and_touch_is_more_tolerant() {
        let layout = StageLayout::new(Viewport::from_pixels(812., 520.), Arrangement::Ring, 5, 1);
        let (a, b) = (Endpoint::Node(NodeId(0)), Endpoint::Node(NodeId(2)));
        let link = layout.link(a, b).expect("both nodes exist");
        let (from, to) = (link.start, link.end);
        let center = from.lerp(to, 0.5);
        let links = [(a, b)];
        let messages = [(MessageId(7), center)];
        let hit = |pointer, tolerance| hit_test(&layout, &messages, &links, pointer, tolerance);

        assert_eq!(
            hit(center, HitTolerance::MOUSE),
            Some(HitTarget::Message(MessageId(7)))
        );
        let on_link = from.lerp(to, 0.75);
        assert_eq!(
            hit(on_link, HitTolerance::MOUSE),
            Some(HitTarget::Link(a, b))
        );
        let near_link = on_link + (to - from).normalize().perp() * 12.0;
        assert_eq!(hit(near_link, HitTolerance::MOUSE), None);
        assert_eq!(
            hit(near_link, HitTolerance::TOUCH),
            Some(HitTarget::Link(a, b))
        );
        assert_eq!(
            hit(layout.nodes[3].center, HitTolerance::MOUSE),
            Some(HitTarget::Node(NodeId(3)))
        );
        assert_eq!(
            hit(layout.clients[&ClientId(0)].center(), HitTolerance::MOUSE),
            Some(HitTarget::Client(ClientId(0)))
        );
        assert_eq!(hit(point(2.0, 2.0), HitTolerance::TOUCH), None);
    }
}
