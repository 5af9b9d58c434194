//! The faults that are in force in a world, whichever actions have caused them.

use quorate_core::ids::{ClientId, Endpoint, NodeId, NodeSet};
use quorate_protocol_api::Protocol;
use quorate_protocol_api::host::NodeStatus;

use crate::action::LinkOverride;
use crate::network::LinkSet;
use crate::world::World;

/// What faults have done to the nodes and links at one moment. The default has no faults.
///
/// It has what decides whether nodes can take part and reach each other. The rates of their clocks
/// and faults of single messages are not included.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct FaultState {
    pub crashed: NodeSet,
    /// The crashed nodes that will restart with an empty disk.
    pub disk_lost: NodeSet,
    pub paused: NodeSet,
    /// The nodes that vote no, whether or not they are running.
    pub refusing: NodeSet,
    pub byzantine: NodeSet,
    pub cut_links: LinkSet,
    /// The links that have their own delay or loss rate.
    pub degraded_links: Vec<DegradedLink>,
    /// Each client that has been placed next to a node, and so is on that node's side of a partition.
    pub placed_clients: Vec<(ClientId, NodeId)>,
}

/// One direction of a link, and the settings that it has instead of the network's.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DegradedLink {
    pub from: Endpoint,
    pub to: Endpoint,
    pub settings: LinkOverride,
}

impl FaultState {
    /// Returns the nodes that have crashed or are paused.
    pub fn stopped(&self) -> NodeSet {
        self.crashed.union(self.paused)
    }

    /// Returns the node next to which a client has been placed.
    pub fn client_position(&self, client: ClientId) -> Option<NodeId> {
        let (_, node) = self.placed_clients.iter().find(|(id, _)| *id == client)?;
        Some(*node)
    }
}

impl<P: Protocol> World<P> {
    /// Returns the faults that are in force. Only an action changes them.
    pub fn fault_state(&self) -> FaultState {
        let mut state = FaultState {
            refusing: self.refusing_nodes(),
            cut_links: self.network.cut_links().clone(),
            degraded_links: self.network.degraded_links().collect(),
            placed_clients: self.network.placed_clients().collect(),
            ..FaultState::default()
        };
        for (id, node) in (0..).map(NodeId).zip(&self.nodes) {
            match node.status {
                NodeStatus::Up => {}
                NodeStatus::Paused => state.paused = state.paused.with(id),
                NodeStatus::Down => state.crashed = state.crashed.with(id),
            }
            if node.disk_lost {
                state.disk_lost.insert(id);
            }
            if !node.twins.is_empty() {
                state.byzantine.insert(id);
            }
        }
        state
    }
}
