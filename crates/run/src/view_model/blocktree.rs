//! The block tree at the cursor, with its recent changes for animation.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocols::Protocol;
use quorate_protocols::extensions::ChainView;
use quorate_protocols::view_model::blocktree::{BlockFace, BlockName, Site};

use crate::tree::Run;

/// The duration of the animation after a change.
pub const SETTLES: Micros = Micros::from_millis(24);
/// The number of block heights shown, counted down from the highest.
const SHOWN: u32 = 24;

/// The recent blocks of a blockchain run, including forks.
#[derive(Clone, PartialEq, Debug)]
pub struct Blocktree {
    /// Parents precede their children.
    pub blocks: Vec<ShownBlock>,
    /// The chain tip of each node.
    pub sites: Vec<Site>,
    /// Each node's share of the mining power, in percent.
    pub shares: Vec<u32>,
    /// The depth at which a payment is confirmed, or `None` if nodes confirm by voting.
    pub needed: Option<u8>,
    /// Tip changes that are still being animated, newest first.
    pub left: Vec<Left>,
    pub islands: Vec<NodeSet>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ShownBlock {
    pub block: BlockFace,
    /// The lowest node id in the network component where the block was mined.
    pub part: NodeId,
    /// Time since the block was mined, capped at [`SETTLES`].
    pub age: Micros,
}

/// A node's recent switch to another chain tip.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Left {
    pub ago: Micros,
    pub node: NodeId,
    pub site: Site,
}

impl Blocktree {
    pub fn is_moving(&self) -> bool {
        !self.left.is_empty() || self.blocks.iter().any(|block| block.age < SETTLES)
    }

    pub fn block(&self, name: BlockName) -> Option<&BlockFace> {
        let mut blocks = self.blocks.iter().rev();
        let found = blocks.find(|found| found.block.name == name)?;
        Some(&found.block)
    }

    /// Returns a block and its visible ancestors, newest first.
    pub fn back_from(&self, name: BlockName) -> impl Iterator<Item = &BlockFace> {
        std::iter::successors(self.block(name), |block| self.block(block.before?))
    }
}

impl Run {
    pub(crate) fn blocktree(&self, islands: &[NodeSet]) -> Option<Blocktree> {
        let world = &self.here.world;
        let chains: Vec<_> = (0u8..)
            .map(NodeId)
            .zip(&world.nodes)
            .map(|(id, slot)| self.protocol.chain_view(id, &slot.durable, &slot.volatile))
            .collect::<Option<_>>()?;
        let (steps, now) = (world.steps(), self.here.at);
        let work = &self.branch().record.work;
        let found = work.found.iter().filter(|found| found.steps <= steps);
        let top = found.clone().map(|found| found.block.height).max()?;
        let blocks = found.filter(|found| found.block.height + SHOWN > top);
        let left = work.left.iter().rev();
        let left = left
            .skip_while(|left| left.steps > steps)
            .take_while(|left| now.minus(left.at) < SETTLES);
        Some(Blocktree {
            blocks: blocks
                .map(|found| ShownBlock {
                    block: found.block,
                    part: found.part,
                    age: now.minus(found.at).min(SETTLES),
                })
                .collect(),
            shares: chains.iter().map(ChainView::mining_share).collect(),
            needed: self.protocol.capabilities().confirmation_depth,
            left: left
                .map(|left| Left {
                    ago: now.minus(left.at),
                    node: left.node,
                    site: left.site,
                })
                .collect(),
            islands: islands.to_vec(),
            sites: chains.iter().map(ChainView::tip).collect(),
        })
    }
}
