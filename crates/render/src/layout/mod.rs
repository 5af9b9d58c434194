//! Stage layout: the positions of nodes, clients and captions, and the paths of messages between
//! them.

pub mod caption;
pub mod chart;
pub mod compact;
pub mod flows;
pub mod labels;
pub mod link;
pub mod logs;
pub mod ring;

use quorate_core::ids::{NodeId, Peer};
use quorate_run::view_model::Stage;
use quorate_sim::scenario::file::Layout;

use crate::blocktree::{self, TreePlan};
use crate::geometry::{Curve, Point, Rect, at};
use crate::stage::intro;
use crate::viewport::Frame;
use logs::SlotRoom;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Arrangement {
    Ring,
    /// A top-down flowchart: clients, the coordinator, the voting nodes and a commit box. Without a
    /// coordinator, all nodes are in the voter rows.
    Chart {
        coordinator: Option<NodeId>,
    },
    /// One row per node, showing its log. Only the leader's links are drawn.
    Logs {
        leader: Option<NodeId>,
    },
    /// The introductory scene: a ring of large nodes that show only their stored value.
    Number,
}

impl Arrangement {
    pub fn of(layout: Layout, coordinator: Option<NodeId>) -> Arrangement {
        match layout {
            Layout::Ring => Arrangement::Ring,
            Layout::Chart => Arrangement::Chart { coordinator },
            Layout::Logs => Arrangement::Logs {
                leader: coordinator,
            },
        }
    }
}

/// A circle, usually a node.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Disc {
    pub at: Point,
    pub r: f64,
}

/// The side of a node on which its caption is drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Side {
    Above,
    Below,
    Left,
    Right,
}

/// The space available for a node's caption.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct CaptionPlace {
    /// The midpoint of the caption's edge that faces the node.
    pub at: Point,
    pub side: Side,
    /// Longer text is truncated.
    pub width: f64,
    /// Either 1 or 2.
    pub lines: u8,
}

impl CaptionPlace {
    /// Returns the bounds of a caption of typical length, such as "voted x = 7".
    pub fn usual(&self) -> Rect {
        let (w, line) = (self.width.min(USUAL_WORDS), USUAL_LINE);
        let h = line * f64::from(self.lines);
        let (x, y) = match self.side {
            Side::Above => (0.0, -h / 2.0),
            Side::Below => (0.0, h / 2.0),
            Side::Left => (-w / 2.0, 0.0),
            Side::Right => (w / 2.0, 0.0),
        };
        Rect::around(self.at.plus(at(x, y)), w, h)
    }
}

/// The parts of a layout that are specific to [`Arrangement::Chart`].
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ChartParts {
    /// The coordinator's position, which is drawn empty if there is no coordinator.
    pub desk: Disc,
    /// A placeholder among the voters for the coordinator's own vote.
    pub ghost: Option<Disc>,
    pub commit: Rect,
}

/// The positions of everything on the stage.
#[derive(Clone, PartialEq, Debug)]
pub struct Plan {
    pub frame: Frame,
    pub arrangement: Arrangement,
    pub nodes: Vec<Disc>,
    /// One entry per node, `None` where there is no space for a caption.
    pub captions: Vec<Option<CaptionPlace>>,
    pub clients: Vec<Rect>,
    pub centre: Point,
    pub chart: Option<ChartParts>,
    pub slots: Option<SlotRoom>,
    pub tree: Option<TreePlan>,
}

/// In larger clusters, node state is shown only by color and badge.
pub const CAPTIONED_MAX: usize = 16;

const USUAL_WORDS: f64 = 68.0;
const USUAL_LINE: f64 = 15.0;

/// How far a message's path deviates from the straight line, as a fraction of its length.
const LEAN: f64 = 0.05;
const LEAN_MIN: f64 = 4.0;
const LEAN_MAX: f64 = 15.0;

impl Plan {
    /// Lays out a cluster. Blockchain protocols ignore `arrangement` and use the block tree layout,
    /// whose transitions are skipped if `settled` is set.
    pub fn of(frame: Frame, arrangement: Arrangement, stage: &Stage, settled: bool) -> Plan {
        let clients = stage.clients.len();
        match &stage.blocktree {
            Some(tree) => blocktree::plan(frame, tree, clients, settled),
            None => Plan::new(frame, arrangement, stage.nodes.len(), clients)
                .with_clients_at(&stage.asked()),
        }
    }

    pub fn new(frame: Frame, arrangement: Arrangement, nodes: usize, clients: usize) -> Plan {
        match arrangement {
            Arrangement::Ring => ring::plan(frame, nodes, clients),
            Arrangement::Number => intro::plan(frame, nodes),
            Arrangement::Chart { coordinator } => {
                // Ignore a coordinator that is not a cluster member.
                let coordinator = coordinator.filter(|node| node.index() < nodes);
                chart::plan(frame, coordinator, nodes, clients)
            }
            Arrangement::Logs { leader } => logs::plan(frame, leader, nodes, clients)
                .unwrap_or_else(|| ring::plan(frame, nodes, clients)),
        }
    }

    /// Moves clients whose target node is on the left of the ring to that side, if the stage is
    /// wide enough. `asked` has each client's target node.
    fn with_clients_at(mut self, asked: &[NodeId]) -> Plan {
        let middle = self.centre.x;
        let asks_left = |node: &NodeId| self.node(*node).is_some_and(|d| d.at.x < middle - d.r);
        let moved: Vec<bool> = asked.iter().map(asks_left).collect();
        let in_a_column = self.clients.windows(2).all(|pair| pair[0].x == pair[1].x);
        let is_ring = self.arrangement == Arrangement::Ring && !self.frame.is_portrait();
        let Some(first) = self.clients.first().copied() else {
            return self;
        };
        if !moved.contains(&true) || !in_a_column || !is_ring || moved.len() != self.clients.len() {
            return self;
        }
        // Keep both columns equally far from the ring, with space for captions in between.
        let reach = self.nodes.iter().map(|d| (d.at.x - middle).abs() + d.r);
        let reach = reach.fold(0.0, f64::max) + ring::BESIDE;
        let aside = (first.x - middle).min(self.frame.width / 2.0 - ring::MARGIN - first.w);
        if aside < reach {
            return self;
        }
        let shift = self.frame.width / 2.0 - middle;
        self.centre.x += shift;
        self.nodes.iter_mut().for_each(|disc| disc.at.x += shift);
        let captions = self.captions.iter_mut().flatten();
        captions.for_each(|place| place.at.x += shift);
        let mut free = ring::MARGIN;
        let mut order: Vec<usize> = (0..moved.len()).collect();
        order.sort_by(|a, b| {
            let y = |at: &usize| self.nodes[asked[*at].index()].at.y;
            y(a).total_cmp(&y(b))
        });
        for at in order {
            let (block, lowest) = (&mut self.clients[at], self.frame.height - ring::MARGIN);
            if !moved[at] {
                block.x = self.centre.x + aside;
                continue;
            }
            block.x = self.centre.x - aside - block.w;
            let beside = self.nodes[asked[at].index()].at.y - block.h / 2.0;
            block.y = beside.max(free).min(lowest - block.h);
            free = block.bottom() + 12.0;
        }
        self
    }

    pub fn node(&self, node: NodeId) -> Option<Disc> {
        self.nodes.get(node.index()).copied()
    }

    /// Returns the center of a node or client.
    pub fn place(&self, peer: Peer) -> Option<Point> {
        match peer {
            Peer::Node(node) => self.node(node).map(|disc| disc.at),
            Peer::Client(client) => self.clients.get(client.index()).map(|r| r.centre()),
        }
    }

    /// Returns the path of a message. It curves to the left of its direction of travel, so that the
    /// two directions of a link never overlap.
    pub fn way(&self, from: Peer, to: Peer) -> Option<Curve> {
        let (a, b) = (self.place(from)?, self.place(to)?);
        if from == to {
            return Some(self.loop_at(a));
        }
        if let (Some(_), Peer::Node(from), Peer::Node(to)) = (self.slots, from, to) {
            return Some(logs::arc(self.node(from)?, self.node(to)?));
        }
        let straight = b.minus(a);
        let lean = match (from, to) {
            (Peer::Node(_), Peer::Node(_)) => self.lean(straight),
            // Client messages bend less, so that they do not appear to head for another node.
            _ => self.lean(straight) * 0.5,
        };
        // The apex of a quadratic curve is halfway to its control point.
        let c = a
            .lerp(b, 0.5)
            .plus(straight.unit().left().times(2.0 * lean));
        Some(Curve {
            a: self.rim(from, a, c.minus(a)),
            c,
            b: self.rim(to, b, c.minus(b)),
        })
    }

    fn lean(&self, straight: Point) -> f64 {
        let length = straight.length();
        let usual = (length * LEAN).clamp(LEAN_MIN, LEAN_MAX);
        let r = self.radius();
        let in_a_row = self.chart.is_some() && straight.y.abs() < r && length > 4.0 * r;
        if in_a_row {
            // Arc around the nodes in between.
            usual.max(r + 10.0).min(length * 0.5)
        } else {
            usual
        }
    }

    /// Returns the loop above a node for a message that it sends to itself.
    fn loop_at(&self, centre: Point) -> Curve {
        let r = self.radius();
        Curve {
            a: centre.plus(at(-0.6 * r, -0.8 * r)),
            c: centre.plus(at(0.0, -3.4 * r)),
            b: centre.plus(at(0.6 * r, -0.8 * r)),
        }
    }

    /// Returns the point on the edge of `peer` in direction `way`, limited to 45% of that vector's
    /// length.
    pub(crate) fn rim(&self, peer: Peer, centre: Point, way: Point) -> Point {
        let reach = match peer {
            Peer::Node(node) => self.nodes[node.index()].r + 1.0,
            Peer::Client(client) => self.clients[client.index()].reach(way),
        };
        centre.plus(way.unit().times(reach.min(way.length() * 0.45)))
    }

    /// Returns the smallest node radius.
    pub fn radius(&self) -> f64 {
        self.nodes
            .iter()
            .map(|disc| disc.r)
            .fold(f64::INFINITY, f64::min)
    }

    /// Returns the links that are drawn even when healthy: those of the coordinator or leader in
    /// the chart and log layouts, and otherwise all pairs.
    pub fn links(&self) -> Vec<(NodeId, NodeId)> {
        let n = self.nodes.len() as u8;
        match self.arrangement {
            Arrangement::Ring | Arrangement::Number | Arrangement::Chart { coordinator: None } => {
                (0..n)
                    .flat_map(|a| (a + 1..n).map(move |b| (NodeId(a), NodeId(b))))
                    .collect()
            }
            Arrangement::Chart {
                coordinator: Some(c),
            } => (0..n)
                .filter(|&b| b != c.0)
                .map(|b| (c.min(NodeId(b)), c.max(NodeId(b))))
                .collect(),
            Arrangement::Logs { leader } => {
                let others = |leader: NodeId| (0..n).map(NodeId).filter(move |b| *b != leader);
                let links = leader
                    .map(|leader| others(leader).map(move |b| (leader.min(b), leader.max(b))));
                links.into_iter().flatten().collect()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{CLIENTS_MAX, ClientId, NODES_MAX};

    use super::*;

    /// Stage sizes in pixels, from a phone to a projector.
    const STAGES: [(f64, f64); 8] = [
        (812., 520.),
        (1290., 700.),
        (390., 420.),
        (360., 520.),
        (768., 700.),
        (2560., 1200.),
        (700., 330.),
        (600., 1000.),
    ];

    fn check(plan: &Plan, what: &str) {
        let bounds = plan.frame.bounds();
        let boxes: Vec<Rect> = plan
            .clients
            .iter()
            .copied()
            .chain(plan.chart.map(|chart| chart.commit))
            .collect();
        let mut discs = plan.nodes.clone();
        discs.extend(plan.chart.and_then(|chart| chart.ghost));
        for (i, disc) in discs.iter().enumerate() {
            let square = Rect::around(disc.at, 2.0 * disc.r, 2.0 * disc.r);
            assert!(
                bounds.holds(square),
                "{what}: node {i} sticks out: {disc:?}"
            );
            assert!(disc.r >= 6.0, "{what}: node {i} is too small: {}", disc.r);
            for (j, other) in discs.iter().enumerate().skip(i + 1) {
                let gap = disc.at.distance(other.at) - disc.r - other.r;
                assert!(gap > 1.0, "{what}: nodes {i} and {j} touch ({gap:.1})");
            }
            for (j, block) in boxes.iter().enumerate() {
                let gap = block.distance(disc.at) - disc.r;
                assert!(gap > 2.0, "{what}: node {i} touches box {j} ({gap:.1})");
            }
        }
        for (i, block) in boxes.iter().enumerate() {
            assert!(
                bounds.holds(*block),
                "{what}: box {i} sticks out: {block:?}"
            );
            for (j, other) in boxes.iter().enumerate().skip(i + 1) {
                assert!(!block.overlaps(*other), "{what}: boxes {i} and {j} overlap");
            }
        }
    }

    #[test]
    fn nothing_overlaps_and_all_is_inside_for_every_size() {
        for (width, height) in STAGES {
            let frame = Frame::of_pixels(width, height);
            for n in 1..=usize::from(NODES_MAX) {
                for clients in [0, 1, 2, 5, usize::from(CLIENTS_MAX)] {
                    for arrangement in [
                        Arrangement::Ring,
                        Arrangement::Logs { leader: None },
                        Arrangement::Chart { coordinator: None },
                        Arrangement::Chart {
                            coordinator: Some(NodeId((n / 2) as u8)),
                        },
                    ] {
                        let plan = Plan::new(frame, arrangement, n, clients);
                        assert_eq!((plan.nodes.len(), plan.clients.len()), (n, clients));
                        let what = format!(
                            "{width}×{height}, {n} nodes, {clients} clients, {arrangement:?}"
                        );
                        check(&plan, &what);
                    }
                }
            }
        }
    }

    #[test]
    fn words_below_a_node_lie_on_no_other() {
        let stages = [(360., 250.), (320., 180.), (390., 420.), (812., 520.)];
        for ((width, height), n) in stages
            .into_iter()
            .flat_map(|s| (2..=6).map(move |n| (s, n)))
        {
            let plan = Plan::new(Frame::of_pixels(width, height), Arrangement::Ring, n, 1);
            let captions = plan.captions.iter().flatten();
            for place in captions.filter(|place| place.side == Side::Below) {
                let middle = place.at.plus(at(0.0, 6.5));
                let words = Rect::around(middle, place.width.min(68.0), 13.0);
                for (i, disc) in plan.nodes.iter().enumerate() {
                    let gap = words.distance(disc.at) - disc.r;
                    assert!(
                        gap > -0.5,
                        "{width}×{height}, {n} nodes: on node {i} ({gap:.1})"
                    );
                }
            }
        }
    }

    #[test]
    fn node_1_is_on_top_of_the_ring() {
        for n in 2..=usize::from(NODES_MAX) {
            let plan = Plan::new(Frame::of_pixels(812., 520.), Arrangement::Ring, n, 1);
            let top = plan.nodes[0].at;
            assert!(
                plan.nodes.iter().all(|disc| disc.at.y >= top.y - 1e-6),
                "n={n}"
            );
            assert!(
                (top.x - plan.centre.x).abs() < 1.0,
                "n={n}: node 1 is horizontally centered"
            );
        }
    }

    #[test]
    fn a_hundred_and_one_nodes_are_still_readable_on_a_laptop() {
        let plan = Plan::new(Frame::of_pixels(812., 520.), Arrangement::Ring, 101, 1);
        assert!(plan.radius() >= 11.0, "{}", plan.radius());
    }

    #[test]
    fn the_two_directions_of_a_link_keep_apart() {
        for arrangement in [
            Arrangement::Ring,
            Arrangement::Chart {
                coordinator: Some(NodeId(0)),
            },
        ] {
            let plan = Plan::new(Frame::of_pixels(812., 520.), arrangement, 5, 1);
            let peers: Vec<Peer> = (0..5)
                .map(|i| Peer::Node(NodeId(i)))
                .chain([Peer::Client(ClientId(0))])
                .collect();
            for &a in &peers {
                for &b in peers.iter().filter(|&&b| b != a) {
                    let there = plan.way(a, b).expect("both are on the stage");
                    let back = plan.way(b, a).expect("both are on the stage");
                    let apart = there.at(0.5).distance(back.at(0.5));
                    assert!(apart >= 6.0, "{a:?} and {b:?}: {apart}");
                }
            }
        }
    }

    #[test]
    fn messages_along_a_row_of_the_chart_clear_the_seats_between() {
        let plan = Plan::new(
            Frame::of_pixels(1290., 700.),
            Arrangement::Chart { coordinator: None },
            5,
            1,
        );
        let way = plan
            .way(Peer::Node(NodeId(0)), Peer::Node(NodeId(4)))
            .expect("both nodes exist");
        for between in &plan.nodes[1..4] {
            assert!(way.distance(between.at) > between.r, "{between:?}");
        }
    }
}
