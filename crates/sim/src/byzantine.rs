//! Byzantine nodes, modeled as twins (Bano et al., "Twins: BFT Systems Made Robust", 2021).
//!
//! The simulator cannot forge protocol messages. Instead, a Byzantine node consists of several
//! copies of an honest node that share one identity and each talk to a subset of the peers. This
//! yields equivocation, double voting, selective silence and amnesia for any protocol. Messages
//! that no honest node could send come from [`Protocol::lying`].

use quorate_core::ids::{NodeId, NodeSet, Peer, Peers};
use quorate_protocols::{Input, Protocol};

use crate::observer::Sink;
use crate::queue::Due;
use crate::world::{NodeSlot, World};

/// The maximum number of twins of a node, including the node itself.
pub const PERSONAS_MAX: usize = 8;

/// An additional copy of a Byzantine node.
#[derive(Clone, Debug)]
pub struct Twin<P: Protocol> {
    /// The peers that talk to this copy.
    pub to: Peers,
    /// The copy's state. Its status and clock are unused; those of the original node apply.
    pub slot: NodeSlot<P>,
}

/// Returns the index of the twin that talks to a peer: the last one that lists it, counting from 1,
/// or 0 for the node itself.
pub fn persona_for(
    twins: impl DoubleEndedIterator<Item = Peers> + ExactSizeIterator,
    to: Peer,
) -> usize {
    let mut twins = twins;
    twins
        .rposition(|twin| twin.contains(to))
        .map_or(0, |at| at + 1)
}

/// Returns the default peers of a new twin: every second other node and every second client.
pub fn half(node: NodeId, nodes: u8, clients: u8) -> Peers {
    let others = NodeSet::all(nodes).without(node).iter().skip(1).step_by(2);
    let clients = (1..clients).step_by(2).map(quorate_core::ids::ClientId);
    others
        .map(Peer::Node)
        .chain(clients.map(Peer::Client))
        .collect()
}

impl<P: Protocol> NodeSlot<P> {
    pub fn lies(&self) -> bool {
        !self.twins.is_empty()
    }

    /// Returns the number of twins, including the node itself.
    pub fn personas(&self) -> usize {
        self.twins.len() + 1
    }

    /// Returns the index of the twin that talks to a peer.
    pub fn persona_for(&self, to: Peer) -> usize {
        persona_for(self.twins.iter().map(|twin| twin.to), to)
    }

    /// Returns the twin with this index; 0 is the node itself.
    pub fn persona(&self, persona: usize) -> &NodeSlot<P> {
        match persona.checked_sub(1) {
            None => self,
            Some(twin) => &self.twins[twin].slot,
        }
    }

    pub(crate) fn persona_mut(&mut self, persona: usize) -> &mut NodeSlot<P> {
        match persona.checked_sub(1) {
            None => self,
            Some(twin) => &mut self.twins[twin].slot,
        }
    }
}

impl<P: Protocol> World<P> {
    pub fn liars(&self) -> NodeSet {
        let nodes = (0u8..).map(NodeId).zip(&self.nodes);
        nodes
            .filter(|(_, slot)| slot.lies())
            .map(|(node, _)| node)
            .collect()
    }

    /// Adds a twin that starts from the node's current state and talks to the given peers.
    pub(crate) fn lie(&mut self, node: NodeId, to: Peers) {
        let slot = &self.nodes[node.index()];
        let persona = slot.personas() as u8;
        let mut twin = slot.clone();
        twin.twins.clear();
        twin.door.clear();
        for running in &mut twin.timers {
            running.due = running.due.max(self.now);
            running.queued = running.due;
            running.ticket = self.queue.put(running.due, Due::Timer { node, persona });
        }
        self.nodes[node.index()].twins.push(Twin { to, slot: twin });
    }

    pub(crate) fn step_all_personas(
        &mut self,
        node: NodeId,
        input: &Input<P>,
        sink: &mut impl Sink<P>,
    ) {
        for persona in 0..self.nodes[node.index()].personas() {
            self.step_node(node, persona, input.clone(), sink);
        }
    }
}
