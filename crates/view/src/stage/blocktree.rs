//! The block tree at the cursor, with its recent changes for animation.

use std::collections::BTreeMap;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocol_api::Protocol;
use quorate_protocol_api::view_model::blocktree::{BlockId, BlockView, ChainTip};
use quorate_run::Run;

use crate::facts::Side;

/// The duration of the animation after a change.
pub const ANIMATION_DURATION: Micros = Micros::from_millis(24);
/// The number of block heights shown, counted down from the highest.
const VISIBLE_HEIGHTS: u32 = 24;
/// During a partition, this many blocks at the end of each node's chain stay visible, however far the chain
/// is below the highest block.
pub const MIN_VISIBLE_CHAIN: u32 = 3;

/// The recent blocks of a blockchain run, including forks.
#[derive(Clone, PartialEq, Debug)]
pub struct Blocktree {
    /// The visible blocks. Parents precede their children.
    pub blocks: Vec<VisibleBlock>,
    /// The chain tip of each node.
    pub tips: Vec<ChainTip>,
    /// Each node's share of the mining power, in percent.
    pub mining_shares: Vec<u32>,
    /// The depth at which a payment is confirmed, or `None` if nodes confirm by voting.
    pub confirmation_depth: Option<u8>,
    /// Tip changes that are still being animated, newest first.
    pub tip_changes: Vec<RecentTipChange>,
    /// The nodes on each side of a partition, or else all nodes.
    pub sides: Vec<NodeSet>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct VisibleBlock {
    pub block: BlockView,
    /// The lowest node id on the miner's side of any partition, which identifies that side.
    pub component: NodeId,
    /// Time since the block was mined, capped at [`ANIMATION_DURATION`]. The genesis block is never new,
    /// because the nodes have no place in a tree without it.
    pub age: Micros,
}

/// A node's recent switch to another chain tip.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct RecentTipChange {
    /// The time since the switch.
    pub age: Micros,
    pub node: NodeId,
    pub previous_tip: ChainTip,
}

impl Blocktree {
    pub(crate) fn is_animating(&self) -> bool {
        !self.tip_changes.is_empty()
            || self
                .blocks
                .iter()
                .any(|block| block.age < ANIMATION_DURATION)
    }

    pub fn block(&self, id: BlockId) -> Option<&BlockView> {
        let mut blocks = self.blocks.iter().rev();
        let visible = blocks.find(|visible| visible.block.id == id)?;
        Some(&visible.block)
    }

    /// Returns a block and its visible ancestors, newest first.
    pub fn ancestors(&self, id: BlockId) -> impl Iterator<Item = &BlockView> {
        std::iter::successors(self.block(id), |block| self.block(block.parent?))
    }
}

pub(crate) fn blocktree(run: &Run, sides: &[Side]) -> Option<Blocktree> {
    let world = &run.cursor().world;
    let blockchain = run.protocol().extensions().blockchain?;
    let chains: Vec<_> = (0u8..)
        .map(NodeId)
        .zip(&world.nodes)
        .map(|(id, sim_node)| blockchain.chain_view(id, &sim_node.durable, &sim_node.volatile))
        .collect();
    let steps = world.steps();
    let now = run.cursor().at;
    let history = &run.trace().blocks;
    let mined = history.mined.iter().filter(|mined| mined.steps <= steps);
    let max_height = mined.clone().map(|mined| mined.block.height).max()?;
    let tips: Vec<ChainTip> = chains.iter().map(|chain| chain.tip()).collect();
    // In a partition, the newest blocks below each tip stay visible even if they are far below the
    // highest block. Without a partition, such a tip belongs to a node that merely lags. Drawn
    // without the blocks that follow it, it would look like a fork.
    let kept_tips = tips.iter().filter(|_| sides.len() > 1);
    // The depth of each block below the nearest tip. Children come after their parents.
    let mut depths: BTreeMap<BlockId, u32> = kept_tips.map(|tip| (tip.block, 0)).collect();
    for block in mined.clone().rev().map(|mined| mined.block) {
        let depth = depths.get(&block.id).map(|depth| depth + 1);
        if let Some((parent, depth)) = block.parent.zip(depth.filter(|it| *it < MIN_VISIBLE_CHAIN))
        {
            depths.entry(parent).or_insert(depth);
        }
    }
    let blocks = mined.filter(|mined| {
        mined.block.height + VISIBLE_HEIGHTS > max_height || depths.contains_key(&mined.block.id)
    });
    let tip_changes = history.tip_changes.iter().rev();
    let tip_changes = tip_changes
        .skip_while(|change| change.steps > steps)
        .take_while(|change| now.saturating_sub(change.at) < ANIMATION_DURATION);
    Some(Blocktree {
        blocks: blocks
            .map(|mined| VisibleBlock {
                block: mined.block,
                component: mined.component,
                age: match mined.block.parent {
                    Some(_) => now.saturating_sub(mined.at).min(ANIMATION_DURATION),
                    None => ANIMATION_DURATION,
                },
            })
            .collect(),
        mining_shares: chains.iter().map(|chain| chain.mining_share()).collect(),
        confirmation_depth: blockchain.confirmation_depth(),
        tip_changes: tip_changes
            .map(|change| RecentTipChange {
                age: now.saturating_sub(change.at),
                node: change.node,
                previous_tip: change.previous_tip,
            })
            .collect(),
        sides: sides.iter().map(|side| side.nodes).collect(),
        tips,
    })
}
