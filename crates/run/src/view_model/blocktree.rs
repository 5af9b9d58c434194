//! The tree of blocks at the moment shown, and what has just changed in it, so that a picture can move.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocols::Protocol;
use quorate_protocols::extensions::ChainView;
use quorate_protocols::view_model::blocktree::{BlockFace, BlockName, Site};

use crate::tree::Run;

/// Whatever changes is in its new place after so long.
pub const SETTLES: Micros = Micros::from_millis(24);
/// So many blocks of a chain are looked at, counted from the highest.
const SHOWN: u32 = 24;

#[derive(Clone, PartialEq, Debug)]
pub struct Blocktree {
    /// Each after the one it is built on.
    pub blocks: Vec<ShownBlock>,
    /// For each node, where it builds and how much of all work it does, in percent.
    pub sites: Vec<Site>,
    pub shares: Vec<u32>,
    /// So many blocks confirm a payment; `None` where nodes vote for that.
    pub needed: Option<u8>,
    /// Who went elsewhere a short while ago, the last first.
    pub left: Vec<Left>,
    pub islands: Vec<NodeSet>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ShownBlock {
    pub block: BlockFace,
    /// The first node of the part of the network in which it was found.
    pub part: NodeId,
    /// How long ago that was, up to [`SETTLES`].
    pub age: Micros,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Left {
    pub ago: Micros,
    pub node: NodeId,
    /// Where it was before.
    pub site: Site,
}

impl Blocktree {
    /// Whether something is not yet in its place.
    pub fn is_moving(&self) -> bool {
        !self.left.is_empty() || self.blocks.iter().any(|block| block.age < SETTLES)
    }

    pub fn block(&self, name: BlockName) -> Option<&BlockFace> {
        let mut blocks = self.blocks.iter().rev();
        let found = blocks.find(|found| found.block.name == name)?;
        Some(&found.block)
    }

    /// A block and all before it, as far as they are shown.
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
