//! The layout of the cluster drawing for blockchain protocols.
//!
//! The chain grows along the *main axis* (rightwards, or downwards on a tall viewport) and forks
//! spread along the *cross axis*. Nodes are grouped in front of the tip that they build on.
//!
//! Animation is stateless: the layout is computed as it was before each recent change, and the
//! results are blended by the age of those changes.

mod keyframe;
pub mod lanes;

use quorate_core::ids::{ClientId, Micros};
use quorate_protocol_api::view_model::blocktree::BlockId;
use quorate_view::stage::blocktree::{ANIMATION_DURATION, Blocktree};

use crate::geometry::{Point, Rect, point};
use crate::layout::{Disc, StageLayout};
use crate::viewport::Viewport;
use keyframe::{Dimensions, Keyframe};
use lanes::{ChainBranch, MinerGroup};

const MARGIN: f64 = 8.0;
const CLIENT_WIDTH: f64 = 96.0;
/// Below this width, clients get a smaller box or lie below the chain.
const NARROW_WIDTH: f64 = 600.0;
const SMALL_CLIENT_WIDTH: f64 = 64.0;
const CLIENT_GAP: f64 = 8.0;
/// Distance between consecutive blocks, in block sizes.
pub const BLOCK_PITCH: f64 = 1.36;
/// The distance that a crack keeps from the center of a block, in block sizes.
const CRACK_CLEARANCE: f64 = 0.8;
/// Rotation of the blocks of an abandoned branch.
const ABANDONED_TILT: f64 = 7.0 * std::f64::consts::PI / 180.0;

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BlockPlacement {
    pub id: BlockId,
    pub center: Point,
    /// Side length. Blocks grow as they appear and shrink as they leave the viewport.
    pub size: f64,
    pub rotation: f64,
    pub branch: ChainBranch,
}

/// The block tree part of a stage layout.
#[derive(Clone, PartialEq, Debug)]
pub struct BlockTreeLayout {
    /// The blocks to draw, with their positions.
    pub blocks: Vec<BlockPlacement>,
    pub groups: Vec<MinerGroup>,
    /// Side length of a full-size block.
    pub block_size: f64,
    /// Whether the chain grows downwards instead of rightwards.
    pub is_vertical: bool,
    /// A point on the line along which the trunk grows.
    pub(crate) middle: Point,
    /// The shaded area behind an attacker's private chain.
    pub private_area: Option<Rect>,
}

impl BlockTreeLayout {
    pub(crate) fn block(&self, id: BlockId) -> Option<&BlockPlacement> {
        self.blocks.iter().find(|block| block.id == id)
    }
}

impl StageLayout {
    /// Places the blocks, nodes, clients and cracks of a blockchain. With `skip_transitions`, nothing is
    /// shown in mid-animation: everything is at its final position.
    pub(crate) fn with_block_tree(mut self, tree: &Blocktree, skip_transitions: bool) -> Self {
        let (nodes, clients, tree) =
            block_tree_layout(self.viewport, tree, self.clients.len(), skip_transitions);
        self.nodes = nodes;
        // Each client is level with its side, and one that reaches all sides lies between them.
        let mut ids: Vec<ClientId> = self.clients.keys().copied().collect();
        ids.sort_by_key(|id| self.side_of((*id).into()).map_or(1, |side| 2 * side));
        self.set_clients(&ids, clients);
        let pairs = tree.groups.windows(2);
        let cracks = pairs.filter_map(|pair| self.crack_between(&pair[0], &pair[1], &tree));
        self.cracks = cracks.collect();
        self.block_tree = Some(tree);
        self
    }

    /// Returns the rectangle around a group's nodes.
    pub(crate) fn group_bounds(&self, group: &MinerGroup) -> Rect {
        let discs = group.nodes.iter().filter_map(|node| self.node(node));
        let boxes = discs.map(|disc| Rect::from_center(disc.center, 2.0 * disc.r, 2.0 * disc.r));
        boxes.reduce(Rect::union).unwrap_or_default()
    }

    /// Returns the crack between two adjacent groups, if they are on different sides.
    fn crack_between(
        &self,
        first: &MinerGroup,
        second: &MinerGroup,
        tree: &BlockTreeLayout,
    ) -> Option<[Point; 2]> {
        let (a, b) = (first.nodes.iter().next()?, second.nodes.iter().next()?);
        let (first, second) = (self.group_bounds(first), self.group_bounds(second));
        let both = first.union(second).inflate(MARGIN);
        let (middle, axis, length) = if tree.is_vertical {
            let x = (first.right() + second.x) / 2.0;
            (point(x, both.bottom()), point(0.0, 1.0), both.h)
        } else {
            let y = (first.bottom() + second.y) / 2.0;
            (point(both.right(), y), point(1.0, 0.0), both.w)
        };
        // The crack reaches back between the two chains, up to the first block in its way.
        let in_the_way = tree.blocks.iter().filter(|block| {
            block.branch == ChainBranch::Trunk
                || (block.center - middle).cross(axis).abs() < CRACK_CLEARANCE * tree.block_size
        });
        let room = in_the_way
            .map(|block| (middle - block.center).dot(axis) - BLOCK_PITCH * tree.block_size);
        let length = room.fold(middle.dot(axis) - MARGIN, f64::min).max(length);
        self.are_separated(a.into(), b.into())
            .then_some([middle - axis * length, middle])
    }
}

/// Returns the places of the nodes, the clients and the blocks.
fn block_tree_layout(
    viewport: Viewport,
    tree: &Blocktree,
    clients: usize,
    skip_transitions: bool,
) -> (Vec<Disc>, Vec<Rect>, BlockTreeLayout) {
    let bounds = viewport.bounds().inflate(-MARGIN);
    let is_vertical = viewport.width < viewport.height * 0.85;
    // A narrow stage needs its whole width to keep a payment in view until it is confirmed. In a partition,
    // it matters more that each client is level with its side.
    let are_clients_below = is_vertical || (bounds.w < NARROW_WIDTH && tree.sides.len() == 1);
    let clients = place_clients(viewport, bounds, are_clients_below, clients);
    let mut free = point(viewport.width, viewport.height);
    for client in &clients {
        if are_clients_below {
            free.y = free.y.min(client.y);
        } else {
            free.x = free.x.min(client.x);
        }
    }
    let dimensions = Dimensions::new(free, is_vertical, tree);
    let ages = keyframe_ages(tree, skip_transitions);
    let mut keyframes: Vec<(f64, Keyframe)> = Vec::new();
    for (index, age) in ages.iter().enumerate() {
        let weight = ages
            .get(index + 1)
            .map_or(1.0, |age| transition_progress(*age))
            - transition_progress(*age);
        keyframes.push((weight, dimensions.keyframe(tree, *age)));
    }
    let current = &keyframes[0].1;
    let blend = |position: &dyn Fn(&Keyframe) -> Point| {
        let positions = keyframes.iter();
        positions.fold(point(0.0, 0.0), |sum, (weight, keyframe)| {
            sum + position(keyframe) * *weight
        })
    };
    let nodes: Vec<Disc> = (0..current.nodes.len())
        .map(|node| Disc {
            center: blend(&|keyframe| keyframe.nodes[node].center),
            r: current.nodes[node].r,
        })
        .collect();
    let blocks = tree.blocks.iter().filter_map(|visible| {
        let block = &visible.block;
        let lane = current.lanes.blocks.get(&block.id)?;
        // A new block moves out from the node that mined it.
        let position = blend(&|keyframe| match keyframe.blocks.get(&block.id) {
            Some(position) => *position,
            None => keyframe.nodes[block.miner.index()].center,
        });
        let abandoned = keyframes.iter().filter(|(_, keyframe)| {
            let lane = keyframe.lanes.blocks.get(&block.id);
            lane.is_some_and(|lane| lane.branch == ChainBranch::Abandoned)
        });
        let abandoned_weight: f64 = abandoned.map(|(weight, _)| weight).sum();
        let grow_factor = if skip_transitions {
            1.0
        } else {
            transition_progress(visible.age).max(0.2)
        };
        let main_pos = if is_vertical { position.y } else { position.x };
        // Shrink blocks near the edge instead of clipping them.
        let edge_factor = ((main_pos - MARGIN) / dimensions.block_size * 4.0 - 1.0).clamp(0.0, 1.0);
        let size =
            dimensions.block_size * grow_factor * edge_factor * (1.0 - 0.15 * abandoned_weight);
        (size > 2.0).then_some(BlockPlacement {
            id: block.id,
            center: position,
            size,
            rotation: ABANDONED_TILT * abandoned_weight * lane.row.signum(),
            branch: lane.branch,
        })
    });
    let has_private_chain = current.lanes.groups.iter().any(|group| group.is_private);
    let tree = BlockTreeLayout {
        blocks: blocks.collect(),
        groups: current.lanes.groups.clone(),
        block_size: dimensions.block_size,
        is_vertical,
        middle: free * 0.5,
        private_area: has_private_chain.then(|| dimensions.private_area(&nodes)),
    };
    (nodes, clients, tree)
}

/// Returns the eased progress, from 0 to 1, of a transition of the given age.
fn transition_progress(age: Micros) -> f64 {
    let fraction = (age.0 as f64 / ANIMATION_DURATION.0 as f64).min(1.0);
    fraction * fraction * (3.0 - 2.0 * fraction)
}

/// Returns how long ago each keyframe was, newest first: zero for the present, and then the moment
/// just before each change that is still being animated.
fn keyframe_ages(tree: &Blocktree, skip_transitions: bool) -> Vec<Micros> {
    let mut keyframes = vec![Micros::ZERO];
    if !skip_transitions {
        let ages = tree.blocks.iter().map(|block| block.age);
        let tip_change_ages = tree.tip_changes.iter().map(|tip_change| tip_change.age);
        keyframes.extend(
            ages.chain(tip_change_ages)
                .filter(|age| *age < ANIMATION_DURATION),
        );
        keyframes[1..].sort();
        // Step back 1 µs so that each keyframe excludes its change, even one of age zero.
        keyframes[1..]
            .iter_mut()
            .for_each(|age| *age = age.saturating_add(Micros(1)));
        keyframes.dedup();
    }
    keyframes
}

/// Places the clients along the bottom edge if they `are_below`, and otherwise along the right one.
fn place_clients(viewport: Viewport, bounds: Rect, are_below: bool, count: usize) -> Vec<Rect> {
    let is_narrow = !are_below && bounds.w < NARROW_WIDTH;
    let (w, h) = viewport.card_size(if is_narrow {
        SMALL_CLIENT_WIDTH
    } else {
        CLIENT_WIDTH
    });
    let (box_extent, available) = if are_below {
        (w, bounds.w)
    } else {
        (h, bounds.h)
    };
    let max_per_line = (((available + CLIENT_GAP) / (box_extent + CLIENT_GAP)) as usize).max(1);
    let lines = count.div_ceil(max_per_line).max(1);
    let per_line = count.div_ceil(lines).max(1);
    let client_rect = |client: usize| {
        let line = client / per_line;
        let index = client % per_line;
        let in_line = (count - line * per_line).min(per_line);
        // Spread the clients out so that each is near a different part of the network.
        let spacing = available / in_line as f64;
        let cross_pos = spacing * (index as f64 + 0.5);
        let lines_from_edge = (lines - 1 - line) as f64;
        let center = if are_below {
            point(
                bounds.x + cross_pos,
                bounds.bottom() - h / 2.0 - lines_from_edge * (h + CLIENT_GAP),
            )
        } else {
            point(
                bounds.right() - w / 2.0 - lines_from_edge * (w + CLIENT_GAP),
                bounds.y + cross_pos,
            )
        };
        Rect::from_center(center, w, h)
    };
    (0..count).map(client_rect).collect()
}
