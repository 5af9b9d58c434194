//! Records the growth of the block tree in proof-of-work runs, including abandoned forks that the
//! nodes themselves forget.

use std::collections::VecDeque;

use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::view_model::blocktree::{BlockView, ChainTip};
use quorate_sim::world::World;

use super::MAX_AUXILIARY_ENTRIES;

/// A block and the circumstances in which it was mined.
#[derive(Clone, Copy, Debug)]
pub struct MinedBlock {
    /// The number of events executed when the block appeared.
    pub steps: u64,
    pub at: Micros,
    /// The lowest node id on the miner's side of any partition, which identifies that side.
    pub component: NodeId,
    pub block: BlockView,
}

/// A node switched to a different chain tip.
#[derive(Clone, Copy, Debug)]
pub struct TipChange {
    /// The number of events executed when the node switched.
    pub steps: u64,
    pub at: Micros,
    pub node: NodeId,
    /// The tip before the switch.
    pub previous_tip: ChainTip,
}

/// All mined blocks and tip changes of a branch, in order.
#[derive(Clone, Debug, Default)]
pub struct BlockHistory {
    pub mined: VecDeque<MinedBlock>,
    pub tip_changes: VecDeque<TipChange>,
    /// The current tip of each node.
    tips: Vec<ChainTip>,
}

/// Returns the lowest node id in the network component of `node`.
fn component_of(world: &World<DynProtocol>, node: NodeId) -> NodeId {
    if world.network.is_healthy() {
        return NodeId(0);
    }
    let components = world.network.components();
    let component = components.iter().find(|component| component.contains(node));
    component
        .and_then(|component| component.iter().next())
        .unwrap_or(node)
}

impl BlockHistory {
    /// Records the blocks and tip changes since the last call. Does nothing for protocols without a
    /// chain.
    pub(crate) fn update(&mut self, world: &World<DynProtocol>) {
        let steps = world.steps();
        let at = world.now();
        for (index, sim_node) in world.nodes.iter().enumerate() {
            let id = NodeId(index as u8);
            let Some(chain) = world
                .protocol
                .extensions()
                .blockchain
                .map(|it| it.chain_view(id, &sim_node.durable, &sim_node.volatile))
            else {
                return;
            };
            let tip = chain.tip();
            if self.tips.get(index) == Some(&tip) {
                continue;
            }
            let mined = &self.mined;
            let is_known = |name| mined.iter().rev().any(|known| known.block.id == name);
            let blocks = chain.new_blocks(&is_known);
            let new = blocks.into_iter().rev().map(|block| MinedBlock {
                steps,
                at,
                component: component_of(world, block.miner),
                block,
            });
            self.mined.extend(new);
            match self.tips.get_mut(index) {
                None => self.tips.push(tip),
                Some(old) => {
                    self.tip_changes.push_back(TipChange {
                        steps,
                        at,
                        node: id,
                        previous_tip: std::mem::replace(old, tip),
                    });
                }
            }
        }
        while self.mined.len() > MAX_AUXILIARY_ENTRIES {
            self.mined.pop_front();
        }
        while self.tip_changes.len() > MAX_AUXILIARY_ENTRIES {
            self.tip_changes.pop_front();
        }
    }

    /// Rewinds the history to the earlier state `world`.
    pub(crate) fn rewind_to(&mut self, world: &World<DynProtocol>) {
        self.mined.retain(|mined| mined.steps <= world.steps());
        self.tip_changes
            .retain(|change| change.steps <= world.steps());
        self.tips.clear();
        self.update(world);
    }
}
