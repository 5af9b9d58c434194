//! Nodes that lie. `sim` knows no message and could not falsify one, and need not: a liar is several copies
//! of the honest node under one name, its *personas*, each of which speaks with some of the others ("Twins",
//! Bano and others, 2021). So it tells two halves two things, votes twice, is silent to some and forgets what it
//! promised, in any protocol. What no honest node could say at all is up to [`Protocol::lying`].

use quorate_core::ids::{NodeId, NodeSet, Peer, Peers};
use quorate_protocols::{Input, Protocol};

use crate::observer::Sink;
use crate::queue::Due;
use crate::world::{NodeSlot, World};

/// The most personas of one node.
pub const PERSONAS_MAX: usize = 8;

/// One more copy of a node, and who speaks with it. Its own condition and clock mean nothing: they are the
/// node's.
#[derive(Clone, Debug)]
pub struct Twin<P: Protocol> {
    pub to: Peers,
    pub slot: NodeSlot<P>,
}

/// Which persona speaks with somebody: 0 is the node itself, the others are its twins in order.
pub fn persona_for(
    twins: impl DoubleEndedIterator<Item = Peers> + ExactSizeIterator,
    to: Peer,
) -> usize {
    let mut twins = twins;
    twins
        .rposition(|twin| twin.contains(to))
        .map_or(0, |at| at + 1)
}

/// Whom a node lies to by default: every second one of the others, and of the clients.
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

    /// How many personas it has: one if it is honest.
    pub fn personas(&self) -> usize {
        self.twins.len() + 1
    }

    /// Which of them speaks with somebody.
    pub fn persona_for(&self, to: Peer) -> usize {
        persona_for(self.twins.iter().map(|twin| twin.to), to)
    }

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
    /// The nodes that lie.
    pub fn liars(&self) -> NodeSet {
        let nodes = (0u8..).map(NodeId).zip(&self.nodes);
        nodes
            .filter(|(_, slot)| slot.lies())
            .map(|(node, _)| node)
            .collect()
    }

    /// One more copy of a node, as the first is now, for these to speak with.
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

    /// Each persona of a node gets the same input.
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
