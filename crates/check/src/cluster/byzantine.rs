//! Nodes that lie, in two ways: as two copies of an honest node, which works for any protocol, or as one
//! that has said all that there is to say.

use quorate_core::ids::{NodeId, NodeSet, Peer, Peers};
use quorate_protocols::{Body, Protocol};
use quorate_sim::byzantine;

use super::clients::Clientele;
use super::local::{Local, NodeLocal};
use super::{Cluster, add};

/// In larger clusters only some of the ways to lie are tried.
const LIED_TO_MAX: usize = 9;

/// One persona of a node, and whom each of its twins speaks with; an honest node has none.
#[derive(Clone, Copy)]
pub(super) struct Voice<'a> {
    pub twins: &'a [Peers],
    pub persona: usize,
}

impl Voice<'_> {
    pub fn speaks_with(self, to: Peer) -> bool {
        byzantine::persona_for(self.twins.iter().copied(), to) == self.persona
    }
}

/// Half of the others in every way, and every other client: whom a node may begin to lie to.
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
    /// Begins with a node that has said all of this to everybody, and is silent from then on. Who hears what
    /// of it, and when, is up to the search: so it stands for every liar that has no other words.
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
