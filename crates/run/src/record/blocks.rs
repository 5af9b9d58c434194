//! Records the growth of the block tree in proof-of-work runs, including abandoned forks that the
//! nodes themselves forget.

use std::collections::VecDeque;

use quorate_core::ids::{Micros, NodeId};
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::extensions::ChainView;
use quorate_protocols::view_model::blocktree::{BlockFace, Site};
use quorate_sim::world::World;

use super::SIDE_MAX;

/// A block and the circumstances in which it was mined.
#[derive(Clone, Copy, Debug)]
pub struct Found {
    /// The number of events executed when the block appeared.
    pub steps: u64,
    pub at: Micros,
    /// Identifies the miner's network component by its lowest node id.
    pub part: NodeId,
    pub block: BlockFace,
}

/// A node switched to a different chain tip.
#[derive(Clone, Copy, Debug)]
pub struct Left {
    pub steps: u64,
    pub at: Micros,
    pub node: NodeId,
    /// The tip before the switch.
    pub site: Site,
}

/// All mined blocks and tip changes of a branch, in order.
#[derive(Clone, Debug, Default)]
pub struct Work {
    pub found: VecDeque<Found>,
    pub left: VecDeque<Left>,
    /// The current tip of each node.
    sites: Vec<Site>,
}

/// Returns the lowest node id in the network component of `node`.
fn part_of(world: &World<AnyProtocol>, node: NodeId) -> NodeId {
    if world.network.is_healthy() {
        return NodeId(0);
    }
    let islands = world.network.islands();
    let island = islands.iter().find(|island| island.contains(node));
    island
        .and_then(|island| island.iter().next())
        .unwrap_or(node)
}

impl Work {
    /// Records the blocks and tip changes since the last call. Does nothing for protocols without a
    /// chain.
    pub fn follow(&mut self, world: &World<AnyProtocol>) {
        let (steps, at) = (world.steps(), world.now());
        for (node, slot) in world.nodes.iter().enumerate() {
            let id = NodeId(node as u8);
            let Some(chain) = world.protocol.chain_view(id, &slot.durable, &slot.volatile) else {
                return;
            };
            let site = chain.tip();
            if self.sites.get(node) == Some(&site) {
                continue;
            }
            let found = &self.found;
            let is_known = |name| found.iter().rev().any(|it| it.block.name == name);
            let blocks = chain.new_blocks(is_known);
            let new = blocks.into_iter().rev().map(|block| Found {
                steps,
                at,
                part: part_of(world, block.miner),
                block,
            });
            self.found.extend(new);
            match self.sites.get_mut(node) {
                None => self.sites.push(site),
                Some(old) => {
                    self.left.push_back(Left {
                        steps,
                        at,
                        node: id,
                        site: std::mem::replace(old, site),
                    });
                }
            }
        }
        while self.found.len() > SIDE_MAX {
            self.found.pop_front();
        }
        while self.left.len() > SIDE_MAX {
            self.left.pop_front();
        }
    }

    /// Rewinds the history to the earlier state `world`.
    pub fn back_to(&mut self, world: &World<AnyProtocol>) {
        self.found.retain(|found| found.steps <= world.steps());
        self.left.retain(|left| left.steps <= world.steps());
        self.sites.clear();
        self.follow(world);
    }

    pub fn bytes(&self) -> usize {
        self.found.capacity() * size_of::<Found>() + self.left.capacity() * size_of::<Left>()
    }
}
