//! Which blocks there have been, and who built on which: the tree of blocks as it grew. What nodes know
//! is less: they forget a branch that lost.

use std::collections::VecDeque;

use quorate_core::ids::{Micros, NodeId};
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::extensions::ChainView;
use quorate_protocols::view_model::blocktree::{BlockFace, Site};
use quorate_sim::world::World;

use super::SIDE_MAX;

#[derive(Clone, Copy, Debug)]
pub struct Found {
    /// There had been so many events by then.
    pub steps: u64,
    pub at: Micros,
    /// The first node of the part of the network in which that was.
    pub part: NodeId,
    pub block: BlockFace,
}

/// A node went on to another block.
#[derive(Clone, Copy, Debug)]
pub struct Left {
    pub steps: u64,
    pub at: Micros,
    pub node: NodeId,
    /// Where it had been.
    pub site: Site,
}

#[derive(Clone, Debug, Default)]
pub struct Work {
    pub found: VecDeque<Found>,
    pub left: VecDeque<Left>,
    /// Where each node builds now.
    sites: Vec<Site>,
}

/// The first of those that a node can talk to.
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
    /// Takes down what is new since the last event.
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

    /// As it was when the world was so.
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
