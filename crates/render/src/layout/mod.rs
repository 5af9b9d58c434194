//! The layout of the cluster drawing: the positions of nodes, clients and captions, and the paths
//! of messages between them.

pub mod caption;
mod chart;
mod client_buttons;
mod compact;
pub(crate) mod labels;
mod link;
pub mod logs;
mod message_path;
mod ring;
#[cfg(test)]
mod tests;
pub(crate) mod vote_lines;

use quorate_core::ids::{Endpoint, NodeId};
use quorate_run::view_model::ClusterView;
use quorate_sim::scenario::file::LayoutName;

use crate::blocktree::{self, BlockTreeLayout};
use crate::geometry::{Point, Rect, point};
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
    /// The layout of the first-visit intro: a ring of large nodes that show only their stored
    /// value.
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
    /// The preferred midpoint of the caption's edge that faces the node.
    pub anchor: Point,
    pub side: Side,
    /// Longer text is shortened or omitted.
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
    pub coordinator: Disc,
    /// A placeholder among the voters for the coordinator's own vote.
    pub own_vote: Option<Disc>,
    /// The box that shows the vote count and the decision.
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
    /// The box of each client.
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

impl StageLayout {
    /// Lays out a cluster. Blockchain protocols ignore `arrangement` and use the block tree layout,
    /// which is drawn in its final position if `skip_transitions` is set.
    pub fn for_cluster(
        viewport: Viewport,
        arrangement: Arrangement,
        cluster: &ClusterView,
        skip_transitions: bool,
    ) -> StageLayout {
        let clients = cluster.clients.len();
        match &cluster.blocktree {
            Some(block_tree) => {
                blocktree::block_tree_layout(viewport, block_tree, clients, skip_transitions)
            }
            None => StageLayout::new(viewport, arrangement, cluster.nodes.len(), clients)
                .with_clients_near(&cluster.default_nodes())
                .with_client_row_ordered_by(&cluster.default_nodes()),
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
                .is_some_and(|disc| disc.center.x < center_x - disc.r)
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
            .map(|disc| (disc.center.x - center_x).abs() + disc.r);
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

    /// Orders a row of clients below the ring like their target nodes, so that their links do not
    /// cross. `targets` has each client's target node.
    fn with_client_row_ordered_by(mut self, targets: &[NodeId]) -> StageLayout {
        let in_a_row = self.clients.windows(2).all(|pair| pair[0].y == pair[1].y);
        if self.arrangement != Arrangement::Ring || !self.viewport.is_portrait() || !in_a_row {
            return self;
        }
        let target_x = |client: &usize| {
            let target = targets.get(*client).and_then(|node| self.node(*node));
            target.map_or(self.center.x, |disc| disc.center.x)
        };
        let mut order: Vec<usize> = (0..self.clients.len()).collect();
        order.sort_by(|a, b| target_x(a).total_cmp(&target_x(b)));
        for (client, bounds) in order.into_iter().zip(self.clients.clone()) {
            self.clients[client] = bounds;
        }
        self
    }

    pub fn node(&self, node: NodeId) -> Option<Disc> {
        self.nodes.get(node.index()).copied()
    }

    /// Returns the center of a node or client.
    pub fn position(&self, endpoint: Endpoint) -> Option<Point> {
        match endpoint {
            Endpoint::Node(node) => self.node(node).map(|disc| disc.center),
            Endpoint::Client(client) => self.clients.get(client.index()).map(|r| r.center()),
        }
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
        let node_count = self.nodes.len() as u8;
        match self.arrangement {
            Arrangement::Ring | Arrangement::Intro | Arrangement::Chart { coordinator: None } => (0
                ..node_count)
                .flat_map(|a| (a + 1..node_count).map(move |b| (NodeId(a), NodeId(b))))
                .collect(),
            Arrangement::Chart {
                coordinator: Some(coordinator),
            } => (0..node_count)
                .map(NodeId)
                .filter(|&voter| voter != coordinator)
                .map(|voter| (coordinator.min(voter), coordinator.max(voter)))
                .collect(),
            Arrangement::Logs { leader } => {
                let other_nodes =
                    |leader: NodeId| (0..node_count).map(NodeId).filter(move |b| *b != leader);
                let links = leader
                    .map(|leader| other_nodes(leader).map(move |b| (leader.min(b), leader.max(b))));
                links.into_iter().flatten().collect()
            }
        }
    }
}
