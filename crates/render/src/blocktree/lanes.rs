//! Assigns the blocks of a block tree to lanes and groups nodes by the tip that they build on.
//!
//! A lane is a signed offset from the center line, measured in rows.
//!
//! A *tip* is the last block of a node's chain. A *private* chain is one that an attacker mines
//! without publishing it. A *component* is a set of nodes that can reach each other.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::view_model::blocktree::{BlockId, BlockView, ChainTip};
use quorate_view::blocktree::VisibleBlock;

/// Offset of the outermost lane.
pub(crate) const MAX_LANE: f64 = 1.6;
/// Lane of a private chain.
const PRIVATE_LANE: f64 = 1.15;
/// Lane of the trunk while a private chain exists.
const PUBLIC_LANE: f64 = -0.5;
/// Minimum offset between blocks of the same height.
const MIN_LANE_GAP: f64 = 0.85;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ChainBranch {
    /// A common ancestor of all tips.
    Trunk,
    /// One of several competing branches, numbered in lane order.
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

/// Nodes that build on the same branch and are in the same network component.
#[derive(Clone, PartialEq, Debug)]
pub struct MinerGroup {
    pub nodes: NodeSet,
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
    /// Indices of the tips that are this block or its descendants.
    tips: std::ops::Range<usize>,
}

impl LaneAssignment {
    /// Computes the lanes. In `blocks`, every parent must precede its children. `node_tips` has one
    /// entry per node.
    pub(crate) fn new(
        blocks: &[&VisibleBlock],
        node_tips: &[ChainTip],
        components: &[NodeSet],
    ) -> LaneAssignment {
        let mut tree = build_tree(blocks);
        let is_tip = |id: BlockId| node_tips.iter().any(|node_tip| node_tip.block == id);
        let is_private = |id: BlockId| {
            let mut matching = node_tips
                .iter()
                .filter(|node_tip| node_tip.block == id)
                .peekable();
            matching.peek().is_some() && matching.all(|node_tip| node_tip.is_secret)
        };
        let mut tips = Vec::new();
        for root in 0..tree.len() {
            if tree[root].parent.is_none() {
                collect_tips(&mut tree, root, &is_tip, &is_private, &mut tips);
            }
        }
        let weight = |tip: &usize| (tree[*tip].block.justified, tree[*tip].block.height);
        let weights: Vec<_> = tips.iter().map(weight).collect();
        let private: Vec<bool> = tips
            .iter()
            .map(|tip| is_private(tree[*tip].block.id))
            .collect();
        let has_private_chain = node_tips.iter().any(|node_tip| node_tip.is_secret);
        let trunk = if has_private_chain { PUBLIC_LANE } else { 0.0 };
        let rows = tip_rows(&weights, &private, trunk);
        let mut lanes = LaneAssignment {
            max_height: blocks
                .iter()
                .map(|visible| visible.block.height)
                .max()
                .unwrap_or(0),
            ..LaneAssignment::default()
        };
        for tree_node in &tree {
            let subtree_tips = &tree_node.tips;
            let lane = match subtree_tips.len() {
                0 => continue,
                count if count == tips.len() => Lane {
                    row: trunk,
                    branch: ChainBranch::Trunk,
                },
                count => Lane {
                    row: rows[subtree_tips.clone()].iter().sum::<f64>() / count as f64,
                    branch: ChainBranch::Competing(subtree_tips.start),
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
        lanes.groups = group_nodes(&tree, &tips, &rows, node_tips, components, &lanes.blocks);
        lanes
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
            tips: 0..0,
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

/// Collects the tips of the subtree at `index` in lane order, private tips last. A block with a public
/// tip among its descendants is not itself a tip.
fn collect_tips(
    tree: &mut [TreeNode<'_>],
    index: usize,
    is_tip: &dyn Fn(BlockId) -> bool,
    is_private: &dyn Fn(BlockId) -> bool,
    tips: &mut Vec<usize>,
) {
    let start = tips.len();
    let mut children = tree[index].children.clone();
    children.sort_by_key(|child| is_private(first_leaf(tree, *child)));
    for child in children {
        collect_tips(tree, child, is_tip, is_private, tips);
    }
    // If all descendant tips are private, honest nodes still build on this block.
    let mut descendants = tips[start..].iter();
    if is_tip(tree[index].block.id) && descendants.all(|tip| is_private(tree[*tip].block.id)) {
        tips.insert(start, index);
        let descendants = tree
            .iter_mut()
            .filter(|tree_node| !tree_node.tips.is_empty());
        for tree_node in descendants.filter(|tree_node| tree_node.tips.start >= start) {
            tree_node.tips = tree_node.tips.start + 1..tree_node.tips.end + 1;
        }
    }
    tree[index].tips = start..tips.len();
}

/// Follows first children down to a leaf.
fn first_leaf(tree: &[TreeNode<'_>], mut index: usize) -> BlockId {
    while let Some(child) = tree[index].children.first() {
        index = *child;
    }
    tree[index].block.id
}

/// Returns the lane of each tip. Of two public tips, the heavier one is closer to the center line.
fn tip_rows(weights: &[(u32, u32)], private: &[bool], trunk: f64) -> Vec<f64> {
    match (weights, private) {
        ([_], _) => vec![trunk],
        ([_, _], [_, true]) => vec![trunk, PRIVATE_LANE],
        ([first, second], _) => {
            let row = |weight, rival_weight| match Ord::cmp(weight, rival_weight) {
                std::cmp::Ordering::Greater => 0.55,
                std::cmp::Ordering::Equal => 0.75,
                std::cmp::Ordering::Less => 1.0,
            };
            vec![-row(first, second), row(second, first)]
        }
        _ => {
            let count = weights.len();
            let spacing = (2.0 * MAX_LANE / (count.max(2) - 1) as f64).min(1.15);
            let first = -spacing * (count.max(1) - 1) as f64 / 2.0;
            (0..count)
                .map(|index| first + spacing * index as f64)
                .collect()
        }
    }
}

fn group_nodes(
    tree: &[TreeNode<'_>],
    tips: &[usize],
    rows: &[f64],
    node_tips: &[ChainTip],
    components: &[NodeSet],
    lanes: &BTreeMap<BlockId, Lane>,
) -> Vec<MinerGroup> {
    let mut groups: Vec<(usize, MinerGroup)> = Vec::new();
    for (node, node_tip) in node_tips.iter().enumerate() {
        let node = NodeId(node as u8);
        let tree_node = tree
            .iter()
            .find(|tree_node| tree_node.block.id == node_tip.block);
        // A node whose tip is too old to be shown is placed at the oldest visible block.
        let Some(tree_node) = tree_node.or(tree.first()) else {
            continue;
        };
        // A lagging node joins the group at the tip of its branch.
        let tip = match tree_node.tips.len() {
            1 => tree[tips[tree_node.tips.start]].block.id,
            _ => tree_node.block.id,
        };
        let mut lane = lanes[&tip];
        if let (1, ChainBranch::Competing(_)) = (tree_node.tips.len(), lane.branch) {
            lane.row = rows[tree_node.tips.start];
        }
        if node_tip.is_secret {
            lane.row = PRIVATE_LANE;
        }
        let component = components
            .iter()
            .position(|component| component.contains(node));
        let component = component.unwrap_or(components.len());
        let existing = groups.iter_mut().find(|(index, group)| {
            (*index, group.tip, group.is_private) == (component, tip, node_tip.is_secret)
        });
        match existing {
            Some((_, group)) => {
                group.nodes.insert(node);
            }
            None => groups.push((
                component,
                MinerGroup {
                    nodes: NodeSet::EMPTY.with(node),
                    tip,
                    lane,
                    is_private: node_tip.is_secret,
                },
            )),
        }
    }
    groups.sort_by(|(_, a), (_, b)| {
        let rows = a.lane.row.total_cmp(&b.lane.row);
        rows.then(a.nodes.iter().next().cmp(&b.nodes.iter().next()))
    });
    groups.into_iter().map(|(_, group)| group).collect()
}
