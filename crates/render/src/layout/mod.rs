//! Stage layout: the positions of nodes, clients and captions, and the paths of messages between
//! them.

pub mod caption;
mod chart;
mod compact;
pub(crate) mod flows;
pub(crate) mod labels;
mod link;
pub mod logs;
mod ring;

use quorate_core::ids::{Endpoint, NodeId};
use quorate_run::view_model::ClusterView;
use quorate_sim::scenario::file::LayoutName;

use crate::blocktree::{self, BlockTreeLayout};
use crate::geometry::{Point, QuadBezier, Rect, point};
use crate::stage::intro;
use crate::viewport::Viewport;
use logs::LogGrid;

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
    Intro,
}

impl Arrangement {
    pub fn from_layout(layout: LayoutName, coordinator: Option<NodeId>) -> Arrangement {
        match layout {
            LayoutName::Ring => Arrangement::Ring,
            LayoutName::Chart => Arrangement::Chart { coordinator },
            LayoutName::Logs => Arrangement::Logs {
                leader: coordinator,
            },
        }
    }
}

/// A circle, usually a node.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Disc {
    pub center: Point,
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
pub struct CaptionSlot {
    /// The midpoint of the caption's edge that faces the node.
    pub anchor: Point,
    pub side: Side,
    /// Longer text is truncated.
    pub max_width: f64,
    /// Either 1 or 2.
    pub max_lines: u8,
}

impl CaptionSlot {
    /// Returns the bounds of a caption of typical length, such as "voted x = 7".
    pub(crate) fn typical_bounds(&self) -> Rect {
        let (w, line_height) = (
            self.max_width.min(TYPICAL_CAPTION_WIDTH),
            CAPTION_LINE_HEIGHT,
        );
        let h = line_height * f64::from(self.max_lines);
        let (x, y) = match self.side {
            Side::Above => (0.0, -h / 2.0),
            Side::Below => (0.0, h / 2.0),
            Side::Left => (-w / 2.0, 0.0),
            Side::Right => (w / 2.0, 0.0),
        };
        Rect::from_center(self.anchor + point(x, y), w, h)
    }
}

/// The parts of a layout that are specific to [`Arrangement::Chart`].
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ChartLayout {
    /// The coordinator's position, which is drawn empty if there is no coordinator.
    pub coordinator_seat: Disc,
    /// A placeholder among the voters for the coordinator's own vote.
    pub own_vote_seat: Option<Disc>,
    pub commit_box: Rect,
}

/// The positions of everything on the stage.
#[derive(Clone, PartialEq, Debug)]
pub struct StageLayout {
    pub viewport: Viewport,
    pub arrangement: Arrangement,
    pub nodes: Vec<Disc>,
    /// One entry per node, `None` where there is no space for a caption.
    pub captions: Vec<Option<CaptionSlot>>,
    pub clients: Vec<Rect>,
    pub center: Point,
    pub chart: Option<ChartLayout>,
    pub log_grid: Option<LogGrid>,
    pub block_tree: Option<BlockTreeLayout>,
}

/// In larger clusters, node state is shown only by color and badge.
pub(crate) const MAX_CAPTIONED_NODES: usize = 16;

const TYPICAL_CAPTION_WIDTH: f64 = 68.0;
const CAPTION_LINE_HEIGHT: f64 = 15.0;

/// How far a message's path deviates from the straight line, as a fraction of its length.
const BEND_RATIO: f64 = 0.05;
const MIN_BEND: f64 = 4.0;
const MAX_BEND: f64 = 15.0;

impl StageLayout {
    /// Lays out a cluster. Blockchain protocols ignore `arrangement` and use the block tree layout,
    /// whose transitions are skipped if `settled` is set.
    pub fn for_cluster(
        viewport: Viewport,
        arrangement: Arrangement,
        stage: &ClusterView,
        settled: bool,
    ) -> StageLayout {
        let clients = stage.clients.len();
        match &stage.blocktree {
            Some(block_tree) => {
                blocktree::block_tree_layout(viewport, block_tree, clients, settled)
            }
            None => StageLayout::new(viewport, arrangement, stage.nodes.len(), clients)
                .with_clients_near(&stage.default_nodes()),
        }
    }

    pub fn new(
        viewport: Viewport,
        arrangement: Arrangement,
        nodes: usize,
        clients: usize,
    ) -> StageLayout {
        match arrangement {
            Arrangement::Ring => ring::ring_layout(viewport, nodes, clients),
            Arrangement::Intro => intro::intro_layout(viewport, nodes),
            Arrangement::Chart { coordinator } => {
                // Ignore a coordinator that is not a cluster member.
                let coordinator = coordinator.filter(|node| node.index() < nodes);
                chart::chart_layout(viewport, coordinator, nodes, clients)
            }
            Arrangement::Logs { leader } => logs::log_layout(viewport, leader, nodes, clients)
                .unwrap_or_else(|| ring::ring_layout(viewport, nodes, clients)),
        }
    }

    /// Moves clients whose target node is on the left of the ring to that side, if the stage is
    /// wide enough. `targets` has each client's target node.
    fn with_clients_near(mut self, targets: &[NodeId]) -> StageLayout {
        let center_x = self.center.x;
        let is_on_left = |node: &NodeId| {
            self.node(*node)
                .is_some_and(|d| d.center.x < center_x - d.r)
        };
        let moves_left: Vec<bool> = targets.iter().map(is_on_left).collect();
        let in_a_column = self.clients.windows(2).all(|pair| pair[0].x == pair[1].x);
        let is_ring = self.arrangement == Arrangement::Ring && !self.viewport.is_portrait();
        let Some(first) = self.clients.first().copied() else {
            return self;
        };
        if !moves_left.contains(&true)
            || !in_a_column
            || !is_ring
            || moves_left.len() != self.clients.len()
        {
            return self;
        }
        // Keep both columns equally far from the ring, with space for captions in between.
        let ring_extent = self
            .nodes
            .iter()
            .map(|d| (d.center.x - center_x).abs() + d.r);
        let ring_extent = ring_extent.fold(0.0, f64::max) + ring::MIN_CLIENT_GAP;
        let offset = (first.x - center_x).min(self.viewport.width / 2.0 - ring::MARGIN - first.w);
        if offset < ring_extent {
            return self;
        }
        let shift = self.viewport.width / 2.0 - center_x;
        self.center.x += shift;
        self.nodes
            .iter_mut()
            .for_each(|disc| disc.center.x += shift);
        let captions = self.captions.iter_mut().flatten();
        captions.for_each(|caption| caption.anchor.x += shift);
        let mut next_free_y = ring::MARGIN;
        let mut order: Vec<usize> = (0..moves_left.len()).collect();
        order.sort_by(|a, b| {
            let y = |index: &usize| self.nodes[targets[*index].index()].center.y;
            y(a).total_cmp(&y(b))
        });
        for index in order {
            let (rect, max_y) = (
                &mut self.clients[index],
                self.viewport.height - ring::MARGIN,
            );
            if !moves_left[index] {
                rect.x = self.center.x + offset;
                continue;
            }
            rect.x = self.center.x - offset - rect.w;
            let preferred_y = self.nodes[targets[index].index()].center.y - rect.h / 2.0;
            rect.y = preferred_y.max(next_free_y).min(max_y - rect.h);
            next_free_y = rect.bottom() + 12.0;
        }
        self
    }

    pub fn node(&self, node: NodeId) -> Option<Disc> {
        self.nodes.get(node.index()).copied()
    }

    /// Returns the center of a node or client.
    pub fn position(&self, peer: Endpoint) -> Option<Point> {
        match peer {
            Endpoint::Node(node) => self.node(node).map(|disc| disc.center),
            Endpoint::Client(client) => self.clients.get(client.index()).map(|r| r.center()),
        }
    }

    /// Returns the path of a message. It curves to the left of its direction of travel, so that the
    /// two directions of a link never overlap.
    pub(crate) fn message_path(&self, from: Endpoint, to: Endpoint) -> Option<QuadBezier> {
        let (a, b) = (self.position(from)?, self.position(to)?);
        if from == to {
            return Some(self.self_loop(a));
        }
        if let (Some(_), Endpoint::Node(from), Endpoint::Node(to)) = (self.log_grid, from, to) {
            return Some(logs::message_arc(self.node(from)?, self.node(to)?));
        }
        let chord = b - a;
        let bend = match (from, to) {
            (Endpoint::Node(_), Endpoint::Node(_)) => self.bend(chord),
            // Client messages bend less, so that they do not appear to head for another node.
            _ => self.bend(chord) * 0.5,
        };
        // The apex of a quadratic curve is halfway to its control point.
        let control = a.lerp(b, 0.5) + chord.normalize().perp() * (2.0 * bend);
        Some(QuadBezier {
            start: self.edge_point(from, a, control - a),
            control,
            end: self.edge_point(to, b, control - b),
        })
    }

    fn bend(&self, chord: Point) -> f64 {
        let length = chord.length();
        let default_bend = (length * BEND_RATIO).clamp(MIN_BEND, MAX_BEND);
        let r = self.node_radius();
        let in_a_row = self.chart.is_some() && chord.y.abs() < r && length > 4.0 * r;
        if in_a_row {
            // Arc around the nodes in between.
            default_bend.max(r + 10.0).min(length * 0.5)
        } else {
            default_bend
        }
    }

    /// Returns the loop above a node for a message that it sends to itself.
    fn self_loop(&self, center: Point) -> QuadBezier {
        let r = self.node_radius();
        QuadBezier {
            start: center + point(-0.6 * r, -0.8 * r),
            control: center + point(0.0, -3.4 * r),
            end: center + point(0.6 * r, -0.8 * r),
        }
    }

    /// Returns the point on the edge of `peer` in `direction`, limited to 45% of that vector's
    /// length.
    pub(crate) fn edge_point(&self, peer: Endpoint, center: Point, direction: Point) -> Point {
        let edge_distance = match peer {
            Endpoint::Node(node) => self.nodes[node.index()].r + 1.0,
            Endpoint::Client(client) => self.clients[client.index()].distance_to_edge(direction),
        };
        center + direction.normalize() * edge_distance.min(direction.length() * 0.45)
    }

    /// Returns the smallest node radius.
    pub fn node_radius(&self) -> f64 {
        self.nodes
            .iter()
            .map(|disc| disc.r)
            .fold(f64::INFINITY, f64::min)
    }

    /// Returns the links that are drawn even when healthy: those of the coordinator or leader in
    /// the chart and log layouts, and otherwise all pairs.
    pub(crate) fn links(&self) -> Vec<(NodeId, NodeId)> {
        let n = self.nodes.len() as u8;
        match self.arrangement {
            Arrangement::Ring | Arrangement::Intro | Arrangement::Chart { coordinator: None } => (0
                ..n)
                .flat_map(|a| (a + 1..n).map(move |b| (NodeId(a), NodeId(b))))
                .collect(),
            Arrangement::Chart {
                coordinator: Some(c),
            } => (0..n)
                .filter(|&b| b != c.0)
                .map(|b| (c.min(NodeId(b)), c.max(NodeId(b))))
                .collect(),
            Arrangement::Logs { leader } => {
                let other_nodes = |leader: NodeId| (0..n).map(NodeId).filter(move |b| *b != leader);
                let links = leader
                    .map(|leader| other_nodes(leader).map(move |b| (leader.min(b), leader.max(b))));
                links.into_iter().flatten().collect()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{ClientId, MAX_CLIENTS, MAX_NODES};

    use super::*;

    /// Stage sizes in pixels, from a phone to a projector.
    const STAGE_SIZES: [(f64, f64); 8] = [
        (812., 520.),
        (1290., 700.),
        (390., 420.),
        (360., 520.),
        (768., 700.),
        (2560., 1200.),
        (700., 330.),
        (600., 1000.),
    ];

    fn assert_no_overlap(layout: &StageLayout, context: &str) {
        let bounds = layout.viewport.bounds();
        let boxes: Vec<Rect> = layout
            .clients
            .iter()
            .copied()
            .chain(layout.chart.map(|chart| chart.commit_box))
            .collect();
        let mut discs = layout.nodes.clone();
        discs.extend(layout.chart.and_then(|chart| chart.own_vote_seat));
        for (i, disc) in discs.iter().enumerate() {
            let square = Rect::from_center(disc.center, 2.0 * disc.r, 2.0 * disc.r);
            assert!(
                bounds.contains_rect(square),
                "{context}: node {i} sticks out: {disc:?}"
            );
            assert!(
                disc.r >= 6.0,
                "{context}: node {i} is too small: {}",
                disc.r
            );
            for (j, other) in discs.iter().enumerate().skip(i + 1) {
                let gap = disc.center.distance(other.center) - disc.r - other.r;
                assert!(gap > 1.0, "{context}: nodes {i} and {j} touch ({gap:.1})");
            }
            for (j, rect) in boxes.iter().enumerate() {
                let gap = rect.distance(disc.center) - disc.r;
                assert!(gap > 2.0, "{context}: node {i} touches box {j} ({gap:.1})");
            }
        }
        for (i, rect) in boxes.iter().enumerate() {
            assert!(
                bounds.contains_rect(*rect),
                "{context}: box {i} sticks out: {rect:?}"
            );
            for (j, other) in boxes.iter().enumerate().skip(i + 1) {
                assert!(
                    !rect.overlaps(*other),
                    "{context}: boxes {i} and {j} overlap"
                );
            }
        }
    }

    #[test]
    fn layouts_fit_without_overlap_at_every_size() {
        for (width, height) in STAGE_SIZES {
            let viewport = Viewport::from_pixels(width, height);
            for n in 1..=usize::from(MAX_NODES) {
                for clients in [0, 1, 2, 5, usize::from(MAX_CLIENTS)] {
                    for arrangement in [
                        Arrangement::Ring,
                        Arrangement::Logs { leader: None },
                        Arrangement::Chart { coordinator: None },
                        Arrangement::Chart {
                            coordinator: Some(NodeId((n / 2) as u8)),
                        },
                    ] {
                        let layout = StageLayout::new(viewport, arrangement, n, clients);
                        assert_eq!((layout.nodes.len(), layout.clients.len()), (n, clients));
                        let context = format!(
                            "{width}×{height}, {n} nodes, {clients} clients, {arrangement:?}"
                        );
                        assert_no_overlap(&layout, &context);
                    }
                }
            }
        }
    }

    #[test]
    fn captions_below_nodes_cover_no_node() {
        let stages = [(360., 250.), (320., 180.), (390., 420.), (812., 520.)];
        for ((width, height), n) in stages
            .into_iter()
            .flat_map(|s| (2..=6).map(move |n| (s, n)))
        {
            let layout = StageLayout::new(
                Viewport::from_pixels(width, height),
                Arrangement::Ring,
                n,
                1,
            );
            let captions = layout.captions.iter().flatten();
            for caption in captions.filter(|caption| caption.side == Side::Below) {
                let center = caption.anchor + point(0.0, 6.5);
                let text_bounds = Rect::from_center(center, caption.max_width.min(68.0), 13.0);
                for (i, disc) in layout.nodes.iter().enumerate() {
                    let gap = text_bounds.distance(disc.center) - disc.r;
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
        for n in 2..=usize::from(MAX_NODES) {
            let layout =
                StageLayout::new(Viewport::from_pixels(812., 520.), Arrangement::Ring, n, 1);
            let top = layout.nodes[0].center;
            assert!(
                layout
                    .nodes
                    .iter()
                    .all(|disc| disc.center.y >= top.y - 1e-6),
                "n={n}"
            );
            assert!(
                (top.x - layout.center.x).abs() < 1.0,
                "n={n}: node 1 is horizontally centered"
            );
        }
    }

    #[test]
    fn ring_of_101_nodes_is_legible_on_a_laptop() {
        let layout = StageLayout::new(Viewport::from_pixels(812., 520.), Arrangement::Ring, 101, 1);
        assert!(layout.node_radius() >= 11.0, "{}", layout.node_radius());
    }

    #[test]
    fn opposite_message_paths_do_not_overlap() {
        for arrangement in [
            Arrangement::Ring,
            Arrangement::Chart {
                coordinator: Some(NodeId(0)),
            },
        ] {
            let layout = StageLayout::new(Viewport::from_pixels(812., 520.), arrangement, 5, 1);
            let peers: Vec<Endpoint> = (0..5)
                .map(|i| Endpoint::Node(NodeId(i)))
                .chain([Endpoint::Client(ClientId(0))])
                .collect();
            for &a in &peers {
                for &b in peers.iter().filter(|&&b| b != a) {
                    let forward = layout.message_path(a, b).expect("both are on the stage");
                    let reverse = layout.message_path(b, a).expect("both are on the stage");
                    let separation = forward.point_at(0.5).distance(reverse.point_at(0.5));
                    assert!(separation >= 6.0, "{a:?} and {b:?}: {separation}");
                }
            }
        }
    }

    #[test]
    fn chart_messages_avoid_nodes_in_between() {
        let layout = StageLayout::new(
            Viewport::from_pixels(1290., 700.),
            Arrangement::Chart { coordinator: None },
            5,
            1,
        );
        let path = layout
            .message_path(Endpoint::Node(NodeId(0)), Endpoint::Node(NodeId(4)))
            .expect("both nodes exist");
        for between in &layout.nodes[1..4] {
            assert!(path.distance(between.center) > between.r, "{between:?}");
        }
    }
}
