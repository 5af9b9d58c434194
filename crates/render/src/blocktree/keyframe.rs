//! Computes where the blocks and nodes of a block tree belong at one point in time.
//!
//! The chain grows along the *main axis*, and forks spread along the *cross axis*.

use std::collections::BTreeMap;

use quorate_core::ids::Micros;
use quorate_protocol_api::view_model::blocktree::{BlockId, BlockView};
use quorate_view::stage::blocktree::{Blocktree, MIN_VISIBLE_CHAIN, VisibleBlock};

use super::lanes::{LaneAssignment, MAX_LANE, MinerGroup};
use super::{BLOCK_PITCH, MARGIN};
use crate::geometry::{Point, Rect, point};
use crate::layout::Disc;

/// Block size as a fraction of the row height. The rest is left for payment labels.
const BLOCK_ROW_RATIO: f64 = 0.6;
/// The number of blocks to keep in view: six confirmations, and some blocks around them.
const PREFERRED_VISIBLE_BLOCKS: f64 = 9.0;
/// Blocks are not shrunk below this size to fit `PREFERRED_VISIBLE_BLOCKS`, only to fit `MIN_VISIBLE_BLOCKS`.
const MIN_BLOCK_SIZE: f64 = 36.0;
/// Replaces `MIN_BLOCK_SIZE` for a horizontal chain on a stage about as narrow as a phone.
const MIN_NARROW_BLOCK_SIZE: f64 = 25.0;
const MAX_NARROW_EXTENT: f64 = 450.0;
/// The minimum number of consecutive blocks that must fit.
const MIN_VISIBLE_BLOCKS: f64 = 3.6;
const MAX_RADIUS: f64 = 33.0;
const MIN_RADIUS: f64 = 6.5;
const NODE_GAP: f64 = 18.0;
/// Gap between node groups on the same side of any partition.
const GROUP_GAP: f64 = 20.0;
/// Gap between node groups on different sides of a partition.
const PARTITION_GAP: f64 = 36.0;

/// Sizes that stay constant throughout a run.
#[derive(Clone, Copy)]
pub(super) struct Dimensions {
    is_vertical: bool,
    /// Extent along the main axis, excluding the clients.
    main_extent: f64,
    /// Extent along the cross axis.
    cross_extent: f64,
    pub block_size: f64,
    row_height: f64,
    /// The radius of a node before it is scaled by its mining share.
    radius: f64,
    /// Radius of the largest node relative to `radius`. Nodes are sized by mining share.
    max_node_scale: f64,
    /// The maximum number of nodes side by side along the main axis.
    columns: usize,
}

/// The target positions of all blocks and nodes at one point in time.
pub(super) struct Keyframe {
    pub lanes: LaneAssignment,
    /// The position of each block.
    pub blocks: BTreeMap<BlockId, Point>,
    pub nodes: Vec<Disc>,
}

impl Dimensions {
    /// Chooses the sizes of the blocks and nodes. `size` is the width and height of the area without clients.
    pub(super) fn new(size: Point, is_vertical: bool, tree: &Blocktree) -> Dimensions {
        let (main_extent, cross_extent) = if is_vertical {
            (size.y - MARGIN, size.x)
        } else {
            (size.x - MARGIN, size.y)
        };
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
        let mut dimensions = Dimensions {
            is_vertical,
            main_extent,
            cross_extent,
            block_size: row_height * BLOCK_ROW_RATIO,
            row_height,
            radius: MAX_RADIUS.min(cross_extent * 0.066),
            max_node_scale,
            columns: 1,
        };
        // Shrink the nodes until they fit when a fork splits them into two groups.
        loop {
            let cell = dimensions.cell_size();
            dimensions.columns = ((max_group_length / cell) as usize).clamp(1, ceil_sqrt(count));
            let rows = count.div_ceil(dimensions.columns) + 1;
            let fits = rows as f64 * cell + PARTITION_GAP + 2.0 * MARGIN <= cross_extent
                && cell <= max_group_length;
            if fits || dimensions.radius <= MIN_RADIUS {
                break;
            }
            dimensions.radius -= 0.5;
        }
        let chain_length = main_extent - dimensions.group_length();
        let size_for = |blocks: f64| chain_length / (blocks * BLOCK_PITCH);
        let min_size = if !is_vertical && main_extent <= MAX_NARROW_EXTENT {
            MIN_NARROW_BLOCK_SIZE
        } else {
            MIN_BLOCK_SIZE
        };
        dimensions.block_size = dimensions
            .block_size
            .min(size_for(PREFERRED_VISIBLE_BLOCKS).max(min_size))
            .min(size_for(MIN_VISIBLE_BLOCKS));
        dimensions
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

    /// Returns the area of the chain that an attacker has not published. The area ends before the
    /// nodes, since honest nodes may share its rows.
    pub(super) fn private_area(&self, nodes: &[Disc]) -> Rect {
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

    /// Computes the target positions for the tree as it was `age` before the current time.
    pub(super) fn keyframe(&self, tree: &Blocktree, age: Micros) -> Keyframe {
        let existing = tree.blocks.iter().filter(|block| block.age >= age);
        let blocks: Vec<_> = existing.collect();
        let mut tips = tree.tips.clone();
        for tip_change in tree
            .tip_changes
            .iter()
            .filter(|tip_change| tip_change.age < age)
        {
            tips[tip_change.node.index()] = tip_change.previous_tip;
        }
        let lanes = LaneAssignment::new(&blocks, &tips, &tree.sides);
        let step = self.block_size * BLOCK_PITCH;
        let capacity = ((self.main_extent - self.group_length()) / step).max(1.0);
        let min_height = blocks
            .iter()
            .map(|visible| visible.block.height)
            .min()
            .unwrap_or(0);
        // Center a short chain together with its nodes.
        let count = f64::from(lanes.max_height - min_height + 1).min(capacity);
        let end = (self.main_extent + count * step - self.group_length()) / 2.0;
        let main_pos = |height: u32| end - step * (f64::from(lanes.max_height - height) + 0.5);
        let place = |height: u32, row: f64| self.to_point(main_pos(height), row * self.row_height);
        let positions = blocks.iter().filter_map(|VisibleBlock { block, .. }| {
            Some((
                block.id,
                place(block.height, lanes.blocks.get(&block.id)?.row),
            ))
        });
        let mut positions: BTreeMap<BlockId, Point> = positions.collect();
        // The end of a side's chain stays in view, however far that side falls behind.
        let lowest_in_view = (lanes.max_height + 1).saturating_sub(capacity as u32);
        for group in lanes.groups.iter().filter(|_| tree.sides.len() > 1) {
            let is_own = |block: &&BlockView| lanes.blocks.get(&block.id) == Some(&group.lane);
            let mut chain = tree.ancestors(group.tip);
            let chain = chain.next().into_iter().chain(chain.take_while(is_own));
            let chain: Vec<&BlockView> = chain
                .take(MIN_VISIBLE_CHAIN.min(capacity as u32 / 2) as usize)
                .collect();
            if chain
                .last()
                .is_some_and(|first| first.height < lowest_in_view)
            {
                for (height, block) in (lowest_in_view..).zip(chain.into_iter().rev()) {
                    positions.insert(block.id, place(height, group.lane.row));
                }
            }
        }
        Keyframe {
            blocks: positions,
            nodes: self.place_nodes(tree, &lanes, end),
            lanes,
        }
    }

    /// Stacks the node groups along the cross axis, each as close to its lane as possible without
    /// overlap.
    fn place_nodes(&self, tree: &Blocktree, lanes: &LaneAssignment, end: f64) -> Vec<Disc> {
        let groups = &lanes.groups;
        let gaps: Vec<f64> = groups
            .windows(2)
            .map(|pair| {
                if pair[0].side == pair[1].side {
                    GROUP_GAP
                } else {
                    PARTITION_GAP
                }
            })
            .collect();
        let available = self.cross_extent - 2.0 * MARGIN - gaps.iter().sum::<f64>();
        let columns = |group: &MinerGroup, is_dense: bool| {
            if is_dense {
                self.columns
            } else {
                self.columns.min(ceil_sqrt(group.nodes.len().into()))
            }
        };
        let height = |group: &MinerGroup, is_dense| {
            usize::from(group.nodes.len()).div_ceil(columns(group, is_dense)) as f64
                * self.cell_size()
        };
        let total = |is_dense| {
            groups
                .iter()
                .map(|group| height(group, is_dense))
                .sum::<f64>()
        };
        let is_dense = total(false) > available;
        // This factor is below 1 only if there are too many forks for the groups to fit at full
        // size.
        let compression = (available / total(is_dense)).min(1.0);
        let mut tops: Vec<f64> = Vec::with_capacity(groups.len());
        for (index, group) in groups.iter().enumerate() {
            let extent = height(group, is_dense) * compression;
            let preferred =
                self.cross_extent / 2.0 + group.lane.row * self.row_height - extent / 2.0;
            let previous = index.checked_sub(1).map(|previous| {
                tops[previous] + height(&groups[previous], is_dense) * compression + gaps[previous]
            });
            tops.push(preferred.max(previous.unwrap_or(MARGIN)));
        }
        let mut bottom = self.cross_extent - MARGIN;
        for (index, group) in groups.iter().enumerate().rev() {
            let extent = height(group, is_dense) * compression;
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
            let columns = columns(group, is_dense);
            let cell = self.cell_size() * compression;
            for (index, node) in group.nodes.iter().enumerate() {
                let (row, column) = (index / columns, index % columns);
                // Center an incomplete last row.
                let row_length = (usize::from(group.nodes.len()) - row * columns).min(columns);
                let offset = (columns - row_length) as f64 / 2.0;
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
