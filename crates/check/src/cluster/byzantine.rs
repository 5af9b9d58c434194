//! Two models of a Byzantine node: twins of an honest node, which works for any protocol, and a
//! node that has sent every message from a given set.
//!
//! *Twins* are honest copies of one node that each talk to different peers, so that the node as a
//! whole equivocates.

use quorate_core::ids::{Endpoint, EndpointSet, NodeId, NodeSet};
use quorate_protocol_api::{MessageBody, Protocol};
use quorate_sim::byzantine;

use super::clients::ClientModel;
use super::local::{LocalState, NodeLocalState};
use super::{Cluster, insert_message};

/// At most this many nodes are split in every possible way. Any further ones are always split alike.
const MAX_SPLIT_NODES: usize = 9;

/// Determines which peers one twin of a node talks to.
#[derive(Clone, Copy)]
pub(super) struct TwinRouting<'a> {
    /// The peers of each additional twin; empty for an honest node.
    pub twins: &'a [EndpointSet],
    /// The twin whose messages are routed; 0 is the node itself.
    pub twin_index: usize,
}

impl TwinRouting<'_> {
    pub(crate) fn talks_to(self, to: Endpoint) -> bool {
        byzantine::twin_for(self.twins.iter().copied(), to) == self.twin_index
    }
}

/// Returns the possible peer sets for a new twin of `node`. Each set consists of half of the other
/// nodes and every second client.
pub(super) fn twin_peer_sets(node: NodeId, nodes: u8, clients: u8) -> Vec<EndpointSet> {
    let others: Vec<NodeId> = NodeSet::all(nodes).without(node).iter().collect();
    let (others, further) = others.split_at(others.len().min(MAX_SPLIT_NODES));
    let client_peers = byzantine::default_twin_peers(node, 0, clients);
    let fixed_peers = further[..further.len() / 2]
        .iter()
        .fold(client_peers, |peers, node| peers.with((*node).into()));
    let members = |mask: u32| {
        others
            .iter()
            .enumerate()
            .filter(move |(index, _)| mask >> index & 1 == 1)
    };
    let is_half = |mask: &u32| {
        [others.len() / 2, others.len().div_ceil(2)].contains(&(mask.count_ones() as usize))
    };
    let masks = (1..1u32 << others.len()).filter(is_half);
    masks
        .map(|mask| members(mask).fold(fixed_peers, |peers, (_, node)| peers.with((*node).into())))
        .collect()
}

impl<P: Protocol, C: ClientModel> Cluster<P, C> {
    /// Starts with a Byzantine node that has sent each of the messages to every other node and then
    /// stays silent.
    ///
    /// The search chooses which of them are delivered and when, so this covers every Byzantine
    /// behavior that uses only these messages.
    pub fn with_byzantine_node(mut self, node: NodeId, messages: &[P::Message]) -> Cluster<P, C> {
        let mut start = self.default_initial_state();
        let envelopes = &self.cache.envelopes;
        start
            .in_flight
            .retain(|(id, _)| envelopes.resolve(*id).from != node.into());
        let silent = NodeLocalState {
            durable: self.protocol().initial_durable(),
            running: None,
            twins: Vec::new(),
        };
        let byzantine_node = NodeLocalState {
            twins: vec![(EndpointSet::default(), silent.clone())],
            ..silent
        };
        start.actors[node.index()] = self
            .cache
            .intern_actor(node.0, LocalState::Node(byzantine_node));
        let others = NodeSet::all(self.protocol().size()).without(node);
        for to in others.iter() {
            for message in messages {
                let body = MessageBody::Protocol(message.clone());
                let id = self.cache.intern_message(node.into(), to.into(), body);
                insert_message(&mut start.in_flight, id);
            }
        }
        start.fingerprint = self.fingerprint_of(&start);
        self.initial_state = Some(start);
        self.withholding_node = Some(node);
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn twin_talks_to_half_of_the_others_in_any_cluster() {
        for nodes in 2..=101 {
            let sets = twin_peer_sets(NodeId(0), nodes, 1);
            assert!(!sets.is_empty(), "{nodes} nodes");
            for peers in sets {
                assert!(
                    (2 * peers.nodes.len()).abs_diff(nodes - 1) <= 2,
                    "{nodes} nodes"
                );
            }
        }
    }
}
