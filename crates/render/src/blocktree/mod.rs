//! Stage layout for blockchain protocols.
//!
//! The chain grows along the *main axis* (rightwards, or downwards on a tall viewport) and forks
//! spread along the *cross axis*. Nodes are grouped in front of the tip that they build on.
//!
//! Animation is stateless: the layout is computed as it was before each recent change, and the
//! results are blended by the age of those changes.

pub mod lanes;

use std::collections::BTreeMap;

use quorate_core::ids::Micros;
use quorate_protocols::view_model::blocktree::BlockId;
use quorate_run::view_model::blocktree::{ANIMATION_DURATION, Blocktree, VisibleBlock};

use crate::geometry::{Point, Rect, point};
use crate::layout::{Arrangement, Disc, StageLayout};
use crate::viewport::Viewport;
use lanes::{ChainBranch, LaneAssignment, MAX_LANE, MinerGroup};

const MARGIN: f64 = 8.0;
const CLIENT_SIZE: (f64, f64) = (74.0, 38.0);
/// Below this width, clients get a smaller box that shows only their letter.
const NARROW_WIDTH: f64 = 600.0;
const SMALL_CLIENT_SIZE: (f64, f64) = (52.0, 42.0);
const CLIENT_GAP: f64 = 8.0;
/// Block size as a fraction of the row height. The rest is left for payment labels.
const BLOCK_ROW_RATIO: f64 = 0.6;
/// Limit on the block size as a fraction of the main axis, which applies only above `MIN_BLOCK_SIZE`.
const BLOCK_LENGTH_RATIO: f64 = 0.077;
const MIN_BLOCK_SIZE: f64 = 50.0;
/// Distance between consecutive blocks, in block sizes.
pub const BLOCK_PITCH: f64 = 1.36;
/// The minimum number of consecutive blocks that must fit.
const MIN_VISIBLE_BLOCKS: f64 = 3.6;
const MAX_RADIUS: f64 = 33.0;
const MIN_RADIUS: f64 = 6.5;
const NODE_GAP: f64 = 18.0;
/// Gap between node groups in the same network component.
const GROUP_GAP: f64 = 20.0;
/// Gap between node groups on different sides of a partition.
const PARTITION_GAP: f64 = 36.0;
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
    pub blocks: Vec<BlockPlacement>,
    pub groups: Vec<MinerGroup>,
    /// Side length of a full-size block.
    pub block_size: f64,
    /// Distance between rows.
    pub row_height: f64,
    /// Whether the chain grows downwards instead of rightwards.
    pub is_vertical: bool,
    /// The shaded area behind an attacker's private chain.
    pub private_area: Option<Rect>,
}

impl BlockTreeLayout {
    pub(crate) fn block(&self, id: BlockId) -> Option<&BlockPlacement> {
        self.blocks.iter().find(|block| block.id == id)
    }
}

/// Sizes that stay constant throughout a run.
#[derive(Clone, Copy)]
struct Dimensions {
    is_vertical: bool,
    /// Extent along the main axis, excluding the clients.
    main_extent: f64,
    /// Extent along the cross axis.
    cross_extent: f64,
    block_size: f64,
    row_height: f64,
    radius: f64,
    /// Radius of the largest node relative to `radius`. Nodes are sized by mining share.
    max_node_scale: f64,
    /// The maximum number of nodes side by side along the main axis.
    columns: usize,
}

/// The target positions of all blocks and nodes at one point in time.
struct Keyframe {
    lanes: LaneAssignment,
    blocks: BTreeMap<BlockId, Point>,
    nodes: Vec<Disc>,
}

/// Lays out the tree. With `settled`, transitions are skipped and everything is at its target
/// position.
pub(crate) fn block_tree_layout(
    viewport: Viewport,
    tree: &Blocktree,
    clients: usize,
    settled: bool,
) -> StageLayout {
    let bounds = viewport.bounds().inflate(-MARGIN);
    // A stricter test than `is_portrait`, so that a small change in height does not flip the
    // orientation.
    let is_vertical = viewport.width < viewport.height * 0.85;
    let clients = place_clients(bounds, is_vertical, clients);
    let dims = Dimensions::new(viewport, is_vertical, &clients, tree);
    let ages = keyframe_ages(tree, settled);
    let mut keyframes: Vec<(f64, Keyframe)> = Vec::new();
    for (position, ago) in ages.iter().enumerate() {
        let weight = ages
            .get(position + 1)
            .map_or(1.0, |ago| transition_progress(*ago))
            - transition_progress(*ago);
        keyframes.push((weight, dims.keyframe(tree, *ago)));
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
    let blocks = tree.blocks.iter().filter_map(|shown| {
        let block = &shown.block;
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
        let abandoned: f64 = abandoned.map(|(weight, _)| weight).sum();
        let grow_factor = if settled {
            1.0
        } else {
            transition_progress(shown.age).max(0.2)
        };
        let main_pos = if is_vertical { position.y } else { position.x };
        // Shrink blocks near the edge instead of clipping them.
        let edge_factor = ((main_pos - MARGIN) / dims.block_size * 4.0 - 1.0).clamp(0.0, 1.0);
        let size = dims.block_size * grow_factor * edge_factor * (1.0 - 0.15 * abandoned);
        (size > 2.0).then_some(BlockPlacement {
            id: block.id,
            center: position,
            size,
            rotation: ABANDONED_TILT * abandoned * lane.row.signum(),
            branch: lane.branch,
        })
    });
    let has_private_chain = current.lanes.groups.iter().any(|group| group.is_private);
    let tree = BlockTreeLayout {
        blocks: blocks.collect(),
        groups: current.lanes.groups.clone(),
        block_size: dims.block_size,
        row_height: dims.row_height,
        is_vertical,
        private_area: has_private_chain.then(|| dims.private_area(&nodes)),
    };
    let position_sum = nodes
        .iter()
        .fold(point(0.0, 0.0), |sum, disc| sum + disc.center);
    StageLayout {
        viewport,
        arrangement: Arrangement::Ring,
        captions: vec![None; nodes.len()],
        center: position_sum * (1.0 / nodes.len().max(1) as f64),
        nodes,
        clients,
        chart: None,
        log_grid: None,
        block_tree: Some(tree),
    }
}

/// Returns the eased progress, from 0 to 1, of a transition that started `ago`.
fn transition_progress(ago: Micros) -> f64 {
    let fraction = (ago.0 as f64 / ANIMATION_DURATION.0 as f64).min(1.0);
    fraction * fraction * (3.0 - 2.0 * fraction)
}

/// Returns the keyframe times as ages, newest first: zero, then just before each change that is
/// still animating.
fn keyframe_ages(tree: &Blocktree, settled: bool) -> Vec<Micros> {
    let mut keyframes = vec![Micros::ZERO];
    if !settled {
        let ages = tree.blocks.iter().map(|block| block.age);
        let tip_change = tree.tip_changes.iter().map(|tip_change| tip_change.age);
        keyframes.extend(
            ages.chain(tip_change)
                .filter(|ago| *ago < ANIMATION_DURATION),
        );
        keyframes[1..].sort();
        // Step back 1 µs so that each keyframe excludes its change, even one of age zero.
        keyframes[1..]
            .iter_mut()
            .for_each(|ago| *ago = ago.saturating_add(Micros(1)));
        keyframes.dedup();
    }
    keyframes
}

impl Dimensions {
    fn new(
        viewport: Viewport,
        is_vertical: bool,
        clients: &[Rect],
        tree: &Blocktree,
    ) -> Dimensions {
        let (end, cross_extent) = if is_vertical {
            (viewport.height, viewport.width)
        } else {
            (viewport.width, viewport.height)
        };
        let client_starts = clients.iter().map(|client_rect| {
            if is_vertical {
                client_rect.y
            } else {
                client_rect.x
            }
        });
        let main_extent = client_starts.fold(end, f64::min) - MARGIN;
        let count = tree.tips.len().max(1);
        let mean_share = 100.0 / count as f64;
        let node_scale = |share: u32| (f64::from(share) / mean_share).sqrt().clamp(0.8, 1.3);
        let max_node_scale = tree
            .mining_shares
            .iter()
            .map(|share| node_scale(*share))
            .fold(1.0, f64::max);
        let row_height = (cross_extent - 2.0 * MARGIN) / (2.0 * MAX_LANE + 1.0);
        let max_group_length = (main_extent * 0.26).max(130.0).min(main_extent * 0.4);
        let mut dims = Dimensions {
            is_vertical,
            main_extent,
            cross_extent,
            block_size: (row_height * BLOCK_ROW_RATIO)
                .min((main_extent * BLOCK_LENGTH_RATIO).max(MIN_BLOCK_SIZE)),
            row_height,
            radius: MAX_RADIUS.min(cross_extent * 0.066),
            max_node_scale,
            columns: 1,
        };
        // Shrink the nodes until they fit when a fork splits them into two groups.
        loop {
            let cell = dims.cell_size();
            dims.columns = ((max_group_length / cell) as usize).clamp(1, ceil_sqrt(count));
            let rows = count.div_ceil(dims.columns) + 1;
            let fits = rows as f64 * cell + PARTITION_GAP + 2.0 * MARGIN <= cross_extent
                && cell <= max_group_length;
            if fits || dims.radius <= MIN_RADIUS {
                break;
            }
            dims.radius -= 0.5;
        }
        let chain_length = main_extent - dims.group_length();
        dims.block_size = dims
            .block_size
            .min(chain_length / (MIN_VISIBLE_BLOCKS * BLOCK_PITCH));
        dims
    }

    /// Returns the side length of one node's grid cell in a group.
    fn cell_size(&self) -> f64 {
        2.0 * self.radius * self.max_node_scale + NODE_GAP
    }

    /// Returns the main-axis space reserved for nodes after the last block.
    fn group_length(&self) -> f64 {
        self.columns as f64 * self.cell_size() + 2.0 * GROUP_GAP
    }

    /// Converts a main-axis position and an offset from the center line to a point.
    fn to_point(self, main_pos: f64, offset: f64) -> Point {
        let cross_pos = self.cross_extent / 2.0 + offset;
        if self.is_vertical {
            point(cross_pos, main_pos)
        } else {
            point(main_pos, cross_pos)
        }
    }

    /// Returns the area of the private chain. It ends before the nodes, since honest nodes may
    /// share its rows.
    fn private_area(&self, nodes: &[Disc]) -> Rect {
        let from = self.cross_extent / 2.0 + self.row_height * 0.35;
        let starts = nodes.iter().map(|disc| {
            if self.is_vertical {
                disc.center.y - disc.r
            } else {
                disc.center.x - disc.r
            }
        });
        let end = starts.fold(self.main_extent, f64::min) - self.block_size * 0.5;
        if self.is_vertical {
            Rect {
                x: from,
                y: 0.0,
                w: self.cross_extent - from,
                h: end,
            }
        } else {
            Rect {
                x: 0.0,
                y: from,
                w: end,
                h: self.cross_extent - from,
            }
        }
    }

    /// Computes the target positions for the tree as it was `ago`.
    fn keyframe(&self, tree: &Blocktree, ago: Micros) -> Keyframe {
        let existing = tree.blocks.iter().filter(|block| block.age >= ago);
        let blocks: Vec<_> = existing.collect();
        let mut tips = tree.tips.clone();
        for tip_change in tree
            .tip_changes
            .iter()
            .filter(|tip_change| tip_change.age < ago)
        {
            tips[tip_change.node.index()] = tip_change.previous_tip;
        }
        let lanes = LaneAssignment::new(&blocks, &tips, &tree.components);
        let step = self.block_size * BLOCK_PITCH;
        let capacity = ((self.main_extent - self.group_length()) / step).max(1.0);
        let min_height = blocks
            .iter()
            .map(|shown| shown.block.height)
            .min()
            .unwrap_or(0);
        // Center a short chain together with its nodes.
        let count = f64::from(lanes.max_height - min_height + 1).min(capacity);
        let end = (self.main_extent + count * step - self.group_length()) / 2.0;
        let main_pos = |height: u32| end - step * (f64::from(lanes.max_height - height) + 0.5);
        let positions = blocks.iter().filter_map(|VisibleBlock { block, .. }| {
            let lane = lanes.blocks.get(&block.id)?;
            let position = self.to_point(main_pos(block.height), lane.row * self.row_height);
            Some((block.id, position))
        });
        Keyframe {
            blocks: positions.collect(),
            nodes: self.place_nodes(tree, &lanes, end),
            lanes,
        }
    }

    /// Stacks the node groups along the cross axis, each as close to its lane as possible without
    /// overlap.
    fn place_nodes(&self, tree: &Blocktree, lanes: &LaneAssignment, end: f64) -> Vec<Disc> {
        let groups = &lanes.groups;
        let component = |group: &MinerGroup| {
            let mut components = tree.components.iter();
            components.position(|component| !component.intersection(group.nodes).is_empty())
        };
        let gaps: Vec<f64> = groups
            .windows(2)
            .map(|pair| {
                if component(&pair[0]) == component(&pair[1]) {
                    GROUP_GAP
                } else {
                    PARTITION_GAP
                }
            })
            .collect();
        let available = self.cross_extent - 2.0 * MARGIN - gaps.iter().sum::<f64>();
        let columns = |group: &MinerGroup, dense: bool| {
            if dense {
                self.columns
            } else {
                self.columns.min(ceil_sqrt(group.nodes.len().into()))
            }
        };
        let height = |group: &MinerGroup, dense| {
            usize::from(group.nodes.len()).div_ceil(columns(group, dense)) as f64 * self.cell_size()
        };
        let total = |dense| groups.iter().map(|group| height(group, dense)).sum::<f64>();
        let dense = total(false) > available;
        // Below 1 only when there are too many forks for the groups to fit at full size.
        let compression = (available / total(dense)).min(1.0);
        let mut tops: Vec<f64> = Vec::with_capacity(groups.len());
        for (index, group) in groups.iter().enumerate() {
            let extent = height(group, dense) * compression;
            let preferred =
                self.cross_extent / 2.0 + group.lane.row * self.row_height - extent / 2.0;
            let previous = index.checked_sub(1).map(|previous| {
                tops[previous] + height(&groups[previous], dense) * compression + gaps[previous]
            });
            tops.push(preferred.max(previous.unwrap_or(MARGIN)));
        }
        let mut bottom = self.cross_extent - MARGIN;
        for (index, group) in groups.iter().enumerate().rev() {
            let extent = height(group, dense) * compression;
            tops[index] = tops[index].min(bottom - extent);
            bottom = tops[index] - index.checked_sub(1).map_or(0.0, |previous| gaps[previous]);
        }
        let mean_share = 100.0 / tree.tips.len().max(1) as f64;
        let mut discs = vec![
            Disc {
                center: point(0.0, 0.0),
                r: 0.0
            };
            tree.tips.len()
        ];
        for (top, group) in tops.into_iter().zip(groups) {
            let columns = columns(group, dense);
            let cell = self.cell_size() * compression;
            for (index, node) in group.nodes.iter().enumerate() {
                let (row, column) = (index / columns, index % columns);
                // Center an incomplete last row.
                let in_row = (usize::from(group.nodes.len()) - row * columns).min(columns);
                let offset = (columns - in_row) as f64 / 2.0;
                let main_pos = end + GROUP_GAP + self.cell_size() * (column as f64 + offset + 0.5);
                let cross_pos = top + cell * (row as f64 + 0.5);
                let share = f64::from(tree.mining_shares[node.index()]);
                let node_scale = (share / mean_share).sqrt().clamp(0.8, 1.3);
                discs[node.index()] = Disc {
                    center: self.to_point(main_pos, cross_pos - self.cross_extent / 2.0),
                    r: self.radius * node_scale * compression,
                };
            }
        }
        discs
    }
}

fn ceil_sqrt(count: usize) -> usize {
    (1..).find(|root| root * root >= count).unwrap_or(1)
}

/// Places the clients at the end of the main axis, next to the nodes.
fn place_clients(bounds: Rect, is_vertical: bool, count: usize) -> Vec<Rect> {
    let is_narrow = !is_vertical && bounds.w < NARROW_WIDTH;
    let (w, h) = if is_narrow {
        SMALL_CLIENT_SIZE
    } else {
        CLIENT_SIZE
    };
    let (cross_pos, available) = if is_vertical {
        (w, bounds.w)
    } else {
        (h, bounds.h)
    };
    let max_per_line = (((available + CLIENT_GAP) / (cross_pos + CLIENT_GAP)) as usize).max(1);
    let lines = count.div_ceil(max_per_line).max(1);
    let per_line = count.div_ceil(lines).max(1);
    let client_rect = |client: usize| {
        let (line, index) = (client / per_line, client % per_line);
        let in_line = (count - line * per_line).min(per_line);
        // Spread the clients out so that each is near a different part of the network.
        let spacing = available / in_line as f64;
        let cross_pos = spacing * (index as f64 + 0.5);
        let lines_from_edge = (lines - 1 - line) as f64;
        let center = if is_vertical {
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
