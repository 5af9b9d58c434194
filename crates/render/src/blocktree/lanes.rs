//! Assigns the blocks of a block tree to lanes and groups nodes by the tip that they build on.
//!
//! A lane is a signed offset from the center line, measured in rows.
//!
//! A *tip* is the last block of a node's chain. A *private* chain is one that an attacker mines
//! without publishing it. In a partition, each side keeps its lane and its color, whichever chain is
//! longer, and even before it has mined a block of its own.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::iter::successors;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::view_model::blocktree::{BlockId, BlockView, ChainTip};
use quorate_view::stage::blocktree::VisibleBlock;

/// Offset of the outermost lane.
pub(crate) const MAX_LANE: f64 = 1.6;
/// Lane of a private chain.
const PRIVATE_LANE: f64 = 1.15;
/// Lane of the trunk, the blocks that all chains share, while a private chain exists.
const PUBLIC_LANE: f64 = -0.5;
/// The distance of each side's lane from the center line, in a partition with two sides.
const SIDE_LANE: f64 = 0.9;
/// Minimum offset between blocks of the same height.
const MIN_LANE_GAP: f64 = 0.85;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ChainBranch {
    /// A common ancestor of all tips.
    Trunk,
    /// One of several competing branches, numbered in lane order or, in a partition, by side.
    Competing(usize),
    /// A branch that no node builds on any more.
    Abandoned,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lane {
    /// The signed offset from the center line, in rows.
    pub row: f64,
    pub branch: ChainBranch,
}

/// Nodes that build on the same branch and are on the same side of any partition.
#[derive(Clone, PartialEq, Debug)]
pub struct MinerGroup {
    pub nodes: NodeSet,
    /// The index of their side.
    pub side: usize,
    /// The block in front of which the group is drawn.
    pub tip: BlockId,
    pub lane: Lane,
    /// Whether the group builds on a private chain.
    pub is_private: bool,
}

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct LaneAssignment {
    /// The lane in which each block is drawn.
    pub blocks: BTreeMap<BlockId, Lane>,
    /// Sorted by lane.
    pub groups: Vec<MinerGroup>,
    /// The greatest block height.
    pub max_height: u32,
}

/// A block with its tree links, given as indices.
struct TreeNode<'a> {
    block: &'a BlockView,
    parent: Option<usize>,
    children: Vec<usize>,
    /// Indices of the tips that are this block or its descendants, in ascending order.
    tips: Vec<usize>,
}

/// The last block of a chain that one side builds on.
#[derive(Clone, Copy)]
struct Tip {
    /// Index into the tree.
    block: usize,
    side: usize,
    is_private: bool,
}

impl LaneAssignment {
    /// Computes the lanes. In `blocks`, every parent must precede its children. `node_tips` has one
    /// entry per node.
    pub(crate) fn new(
        blocks: &[&VisibleBlock],
        node_tips: &[ChainTip],
        sides: &[NodeSet],
    ) -> LaneAssignment {
        let mut tree = build_tree(blocks);
        let tips = find_tips(&tree, node_tips, sides);
        for (index, tip) in tips.iter().enumerate() {
            for ancestor in ancestors(&tree, tip.block).collect::<Vec<_>>() {
                tree[ancestor].tips.push(index);
            }
        }
        let has_private_chain = node_tips.iter().any(|node_tip| node_tip.is_secret);
        let trunk = if has_private_chain { PUBLIC_LANE } else { 0.0 };
        let is_partitioned = sides.len() > 1;
        let rows = tip_rows(&tree, &tips, trunk);
        let tip_lane = |(index, (tip, row)): (usize, (&Tip, f64))| Lane {
            row,
            branch: match tips.len() {
                1 => ChainBranch::Trunk,
                _ if is_partitioned => ChainBranch::Competing(tip.side),
                _ => ChainBranch::Competing(index),
            },
        };
        let tip_lanes: Vec<Lane> = tips.iter().zip(rows).enumerate().map(tip_lane).collect();
        let heights = blocks.iter().map(|visible| visible.block.height);
        let mut lanes = LaneAssignment {
            max_height: heights.max().unwrap_or(0),
            ..LaneAssignment::default()
        };
        for tree_node in &tree {
            let lane = match &tree_node.tips[..] {
                [] => continue,
                all if all.len() == tips.len() => Lane {
                    row: trunk,
                    branch: ChainBranch::Trunk,
                },
                some => Lane {
                    row: some.iter().map(|tip| tip_lanes[*tip].row).sum::<f64>()
                        / some.len() as f64,
                    branch: tip_lanes[some[0]].branch,
                },
            };
            lanes.blocks.insert(tree_node.block.id, lane);
        }
        for index in 0..tree.len() {
            let tree_node = &tree[index];
            let is_root = |parent: usize| {
                let first = tree[parent].children[0];
                !tree[parent].tips.is_empty() || first != index
            };
            if tree_node.tips.is_empty() && tree_node.parent.is_none_or(is_root) {
                lanes.place_abandoned(&tree, index);
            }
        }
        let tips: Vec<(Tip, Lane)> = tips.into_iter().zip(tip_lanes).collect();
        for (side, nodes) in sides.iter().enumerate() {
            for node in nodes.iter() {
                lanes.add_to_group(&tree, &tips, side, node, node_tips[node.index()]);
            }
        }
        // The sort is stable, so the sides keep their order.
        lanes
            .groups
            .sort_by(|a, b| a.lane.row.total_cmp(&b.lane.row));
        lanes
    }

    fn add_to_group(
        &mut self,
        tree: &[TreeNode<'_>],
        tips: &[(Tip, Lane)],
        side: usize,
        node: NodeId,
        node_tip: ChainTip,
    ) {
        let Some(own) = tree
            .iter()
            .find(|it| it.block.id == node_tip.block)
            .or(tree.first())
        else {
            return;
        };
        let ahead = own.tips.iter().map(|index| tips[*index]);
        let ahead: Vec<(Tip, Lane)> = ahead
            .filter(|(tip, _)| tip.side == side && (node_tip.is_secret || !tip.is_private))
            .collect();
        let (tip, mut lane) = match ahead[..] {
            // A lagging node joins the group at the tip of its branch.
            [(tip, lane)] => (tree[tip.block].block.id, lane),
            _ => {
                let Some(lane) = self.blocks.get(&own.block.id) else {
                    return;
                };
                (own.block.id, *lane)
            }
        };
        if node_tip.is_secret {
            lane.row = PRIVATE_LANE;
        }
        let mut groups = self.groups.iter_mut();
        match groups.find(|it| (it.side, it.tip, it.is_private) == (side, tip, node_tip.is_secret))
        {
            Some(group) => group.nodes = group.nodes.with(node),
            None => self.groups.push(MinerGroup {
                nodes: NodeSet::EMPTY.with(node),
                side,
                tip,
                lane,
                is_private: node_tip.is_secret,
            }),
        }
    }

    /// Puts an abandoned branch in the nearest free lane beside its parent.
    fn place_abandoned(&mut self, tree: &[TreeNode<'_>], root: usize) {
        let mut chain = vec![root];
        while let Some(child) = chain.last().and_then(|last| tree[*last].children.first()) {
            chain.push(*child);
        }
        let parent = tree[root].parent;
        let parent_row = parent.map_or(0.0, |parent| {
            let lane = self.blocks.get(&tree[parent].block.id);
            lane.map_or(0.0, |lane| lane.row)
        });
        // The first child always goes to the negative side, so it stays there whichever branch
        // wins.
        let siblings = parent.map_or(&[][..], |parent| &tree[parent].children);
        let side = if siblings.first() == Some(&root) {
            -1.0
        } else {
            1.0
        };
        let is_occupied = |row: f64| {
            chain.iter().any(|index| {
                let height = tree[*index].block.height;
                let same_height = tree.iter().filter(|other| other.block.height == height);
                let mut lanes = same_height.filter_map(|other| self.blocks.get(&other.block.id));
                lanes.any(|lane| (lane.row - row).abs() < MIN_LANE_GAP)
            })
        };
        let candidates = [1.0, 1.3, 1.6]
            .map(|distance| [parent_row + side * distance, parent_row - side * distance]);
        let mut candidates = candidates.into_iter().flatten();
        let free_row = candidates.find(|row| row.abs() <= MAX_LANE && !is_occupied(*row));
        // A branch without a free lane is not drawn.
        let Some(free_row) = free_row else { return };
        for index in chain {
            let lane = Lane {
                row: free_row,
                branch: ChainBranch::Abandoned,
            };
            self.blocks.insert(tree[index].block.id, lane);
        }
    }
}

fn build_tree<'a>(blocks: &[&'a VisibleBlock]) -> Vec<TreeNode<'a>> {
    let mut index_by_id = BTreeMap::new();
    let mut tree: Vec<TreeNode<'a>> = Vec::with_capacity(blocks.len());
    for (index, visible) in blocks.iter().enumerate() {
        let block = &visible.block;
        let parent = block
            .parent
            .and_then(|parent| index_by_id.get(&parent).copied());
        index_by_id.insert(block.id, index);
        tree.push(TreeNode {
            block,
            parent,
            children: Vec::new(),
            tips: Vec::new(),
        });
        if let Some(parent) = parent {
            let children: &mut Vec<usize> = &mut tree[parent].children;
            children.push(index);
            // A stable order keeps the blocks of one network component on the same side.
            children.sort_by_key(|index| {
                let VisibleBlock {
                    component, block, ..
                } = blocks[*index];
                (*component, block.miner, block.id)
            });
        }
    }
    tree
}

/// Returns a block and its visible ancestors.
fn ancestors(tree: &[TreeNode<'_>], index: usize) -> impl Iterator<Item = usize> {
    successors(Some(index), |index| tree[*index].parent)
}

/// Returns the tips in lane order: by side, with private ones last. A block is not a tip of a side that
/// also builds on one of its public descendants.
fn find_tips(tree: &[TreeNode<'_>], node_tips: &[ChainTip], sides: &[NodeSet]) -> Vec<Tip> {
    let mut tips = Vec::new();
    for (side, nodes) in sides.iter().enumerate() {
        let candidates = tree.iter().enumerate().filter_map(|(block, tree_node)| {
            let builders = nodes.iter().map(|node| node_tips[node.index()]);
            let secrecy = builders
                .filter(|it| it.block == tree_node.block.id)
                .map(|it| it.is_secret);
            Some(Tip {
                block,
                side,
                is_private: secrecy.min()?,
            })
        });
        let candidates: Vec<Tip> = candidates.collect();
        let is_extended = |tip: &Tip| {
            let mut public = candidates.iter().filter(|other| !other.is_private);
            public.any(|other| {
                ancestors(tree, other.block)
                    .skip(1)
                    .any(|it| it == tip.block)
            })
        };
        tips.extend(candidates.iter().filter(|tip| !is_extended(tip)));
    }
    tips.sort_by_cached_key(|tip: &Tip| (tip.is_private, tip.side, path_to(tree, tip.block)));
    tips
}

/// Returns the position of each ancestor of a block among its siblings, starting at the root.
fn path_to(tree: &[TreeNode<'_>], block: usize) -> Vec<usize> {
    let position = |index: usize| match tree[index].parent {
        Some(parent) => tree[parent]
            .children
            .iter()
            .take_while(|it| **it != index)
            .count(),
        None => index,
    };
    let mut path: Vec<usize> = ancestors(tree, block).map(position).collect();
    path.reverse();
    path
}

/// Returns the lane of each tip. Of two public tips on one side, the heavier one is closer to the center
/// line.
fn tip_rows(tree: &[TreeNode<'_>], tips: &[Tip], trunk: f64) -> Vec<f64> {
    match tips {
        [_] => vec![trunk],
        [_, second] if second.is_private => vec![trunk, PRIVATE_LANE],
        [first, second] if first.side != second.side => vec![-SIDE_LANE, SIDE_LANE],
        [first, second] => {
            let weight = |tip: &Tip| {
                (
                    tree[tip.block].block.justified,
                    tree[tip.block].block.height,
                )
            };
            let row = |tip, rival| match weight(tip).cmp(&weight(rival)) {
                Ordering::Greater => 0.55,
                Ordering::Equal => 0.75,
                Ordering::Less => 1.0,
            };
            vec![-row(first, second), row(second, first)]
        }
        _ => {
            let count = tips.len();
            let spacing = (2.0 * MAX_LANE / (count.max(2) - 1) as f64).min(1.15);
            let first = -spacing * (count.max(1) - 1) as f64 / 2.0;
            (0..count)
                .map(|index| first + spacing * index as f64)
                .collect()
        }
    }
}
