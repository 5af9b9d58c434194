//! Two models of a Byzantine node: twins of an honest node, which works for any protocol, and a
//! node that has sent every message from a given set.

use quorate_core::ids::{NodeId, NodeSet, Peer, Peers};
use quorate_protocols::{Body, Protocol};
use quorate_sim::byzantine;

use super::clients::Clientele;
use super::local::{Local, NodeLocal};
use super::{Cluster, add};

/// In larger clusters, only the first this many other nodes are considered for a twin's peers.
const LIED_TO_MAX: usize = 9;

/// Determines which peers one twin of a node talks to.
#[derive(Clone, Copy)]
pub(super) struct Voice<'a> {
    /// The peers of each additional twin; empty for an honest node.
    pub twins: &'a [Peers],
    pub persona: usize,
}

impl Voice<'_> {
    pub fn speaks_with(self, to: Peer) -> bool {
        byzantine::persona_for(self.twins.iter().copied(), to) == self.persona
    }
}

/// Returns the peer sets that a new twin of `node` may talk to: each half of the other nodes,
/// together with every second client.
pub(super) fn halves(node: NodeId, nodes: u8, clients: u8) -> Vec<Peers> {
    let others: Vec<NodeId> = NodeSet::all(nodes).without(node).iter().collect();
    let clients = byzantine::half(node, 0, clients);
    let of_them = |bits: u32| {
        others
            .iter()
            .enumerate()
            .filter(move |(at, _)| bits >> at & 1 == 1)
    };
    let half = |bits: &u32| {
        [others.len() / 2, others.len().div_ceil(2)].contains(&(bits.count_ones() as usize))
    };
    let all = (1..1u32 << others.len().min(LIED_TO_MAX)).filter(half);
    all.map(|bits| of_them(bits).fold(clients, |to, (_, node)| to.with((*node).into())))
        .collect()
}

impl<P: Protocol, C: Clientele> Cluster<P, C> {
    /// Starts with a Byzantine node that has sent each of the messages to every other node and then
    /// stays silent.
    ///
    /// The search chooses which of them are delivered and when, so this covers every Byzantine
    /// behavior that uses only these messages.
    pub fn with_liar(mut self, node: NodeId, says: &[P::Message]) -> Cluster<P, C> {
        let mut start = self.first();
        let envelopes = &self.effects.envelopes;
        start
            .flights
            .retain(|(number, _)| envelopes.thing(*number).from != node.into());
        let silent = NodeLocal {
            durable: self.protocol().blank(),
            running: None,
            twins: Vec::new(),
        };
        let liar = NodeLocal {
            twins: vec![(Peers::default(), silent.clone())],
            ..silent
        };
        start.seats[node.index()] = self.effects.seat(node.0, Local::Node(liar));
        let others = NodeSet::all(self.protocol().size()).without(node);
        for to in others.iter() {
            for message in says {
                let body = Body::Between(message.clone());
                let number = self.effects.envelope(node.into(), to.into(), body);
                add(&mut start.flights, number);
            }
        }
        start.print = self.print_of(&start);
        self.beginning = Some(start);
        self
    }
}
