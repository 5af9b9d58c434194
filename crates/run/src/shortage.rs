//! Finds out whether too few nodes are left for a request.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_protocol_api::Protocol;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::quorum::majority;

use crate::cursor::Cursor;

/// The voters that are running on one side of the network are no quorum.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct QuorumShortage {
    pub reachable: NodeSet,
    pub voters: NodeSet,
    /// Some nodes, such as observers, have no vote.
    pub has_non_voters: bool,
    pub needs_majority: bool,
}

impl Cursor {
    /// Returns the shortage on the largest side that `client` reaches, if every such side has one.
    pub fn shortage_for(&self, client: ClientId) -> Option<QuorumShortage> {
        let network = &self.world.network;
        let is_linked = |node: NodeId| network.is_connected(client.into(), node.into());
        let sides = network.components().into_iter();
        let sides = sides.filter(|side| self.running(*side).iter().any(is_linked));
        let shortages: Option<Vec<_>> = sides.map(|side| self.shortage_in(side)).collect();
        shortages?
            .into_iter()
            .max_by_key(|shortage| shortage.reachable.len())
    }

    /// Returns the shortage in a network component, if counting its nodes explains why it cannot
    /// serve. It does not if the protocol relies on an external service.
    pub fn shortage_in(&self, side: NodeSet) -> Option<QuorumShortage> {
        let (protocol, monitor) = (&*self.world.protocol, &self.monitor);
        let (nodes, voters) = (self.running(side), monitor.voters(protocol));
        let has_service = voters.iter().any(|node| protocol.is_external_service(node));
        if has_service || nodes.is_empty() || monitor.can_serve(protocol, nodes) {
            return None;
        }
        let serves =
            |count: u8| monitor.can_serve(protocol, voters.iter().take(count.into()).collect());
        let (reachable, majority) = (nodes.intersection(voters), majority(voters.len()));
        // Equally many other nodes may be enough, for example if they have more weight.
        if serves(reachable.len()) {
            return None;
        }
        // Three of four nodes are a majority, but that is not why a Byzantine protocol needs three.
        let intersections = protocol.info().intersections;
        let is_byzantine = intersections.iter().any(|rule| rule.max_byzantine > 0);
        Some(QuorumShortage {
            reachable,
            voters,
            has_non_voters: voters.len() < protocol.size(),
            needs_majority: !is_byzantine
                && reachable.len() < majority
                && serves(majority)
                && !serves(majority - 1),
        })
    }

    fn running(&self, nodes: NodeSet) -> NodeSet {
        let is_up = |node: &NodeId| self.world.nodes[node.index()].status == NodeStatus::Up;
        nodes.iter().filter(is_up).collect()
    }
}
