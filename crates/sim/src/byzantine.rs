//! Byzantine nodes, modeled as twins (Bano et al., "Twins: BFT Systems Made Robust", 2021).
//!
//! The simulator cannot forge protocol messages. Instead, a Byzantine node consists of several
//! copies of an honest node that share one identity and each talk to a subset of the peers. This
//! yields equivocation, double voting, selective silence and amnesia for any protocol. Messages
//! that no honest node could send come from [`Protocol::byzantine_variant`].
//!
//! Properties apply to honest nodes only.

use quorate_core::ids::{Endpoint, EndpointSet, NodeId, NodeSet};
use quorate_protocol_api::{Input, Output, Protocol};

use crate::observer::Observer;
use crate::queue::PendingEvent;
use crate::world::{SimNode, World};

/// The maximum number of twins of a node, including the node itself.
pub(crate) const MAX_TWINS: usize = 8;

/// An additional copy of a Byzantine node.
#[derive(Clone, Debug)]
pub struct Twin<P: Protocol> {
    /// The peers that talk to this copy.
    pub peers: EndpointSet,
    /// The copy's state. Its status and clock are unused; those of the original node apply.
    pub state: SimNode<P>,
}

/// Returns the index of the twin that talks to a peer: the last one that lists it, counting from 1,
/// or 0 for the node itself.
pub fn twin_for(
    twins: impl DoubleEndedIterator<Item = EndpointSet> + ExactSizeIterator,
    to: Endpoint,
) -> usize {
    let mut twins = twins;
    twins
        .rposition(|twin| twin.contains(to))
        .map_or(0, |index| index + 1)
}

/// Returns the default peers of a new twin: every second other node and every second client.
pub fn default_twin_peers(node: NodeId, nodes: u8, clients: u8) -> EndpointSet {
    let others = NodeSet::all(nodes).without(node).iter().skip(1).step_by(2);
    let clients = (1..clients).step_by(2).map(quorate_core::ids::ClientId);
    others
        .map(Endpoint::Node)
        .chain(clients.map(Endpoint::Client))
        .collect()
}

impl<P: Protocol> SimNode<P> {
    pub fn is_byzantine(&self) -> bool {
        !self.twins.is_empty()
    }

    /// Returns the number of twins, including the node itself.
    pub fn twin_count(&self) -> usize {
        self.twins.len() + 1
    }

    /// Returns the index of the twin that talks to a peer.
    pub fn twin_for(&self, to: Endpoint) -> usize {
        twin_for(self.twins.iter().map(|twin| twin.peers), to)
    }

    /// Returns the nodes that `outputs` address, but that the twin with this index does not talk to.
    pub(crate) fn left_out_by(&self, twin_index: usize, outputs: &[Output<P>]) -> NodeSet {
        let recipients = outputs.iter().filter_map(|output| match output {
            Output::Send { to, .. } => Some(*to),
            _ => None,
        });
        recipients
            .filter(|to| self.twin_for((*to).into()) != twin_index)
            .collect()
    }

    /// Returns the twin with this index; 0 is the node itself.
    pub fn twin(&self, twin_index: usize) -> &SimNode<P> {
        match twin_index.checked_sub(1) {
            None => self,
            Some(twin) => &self.twins[twin].state,
        }
    }

    pub(crate) fn twin_mut(&mut self, twin_index: usize) -> &mut SimNode<P> {
        match twin_index.checked_sub(1) {
            None => self,
            Some(twin) => &mut self.twins[twin].state,
        }
    }
}

impl<P: Protocol> World<P> {
    pub fn byzantine_nodes(&self) -> NodeSet {
        let nodes = (0u8..).map(NodeId).zip(&self.nodes);
        nodes
            .filter(|(_, sim_node)| sim_node.is_byzantine())
            .map(|(node, _)| node)
            .collect()
    }

    /// Adds a twin that starts from the node's current state and talks to the given peers.
    pub(crate) fn add_twin(&mut self, node: NodeId, peers: EndpointSet) {
        let sim_node = &self.nodes[node.index()];
        let twin_index = sim_node.twin_count() as u8;
        let now = self.timer_clock(self.now);
        let mut twin = sim_node.clone();
        twin.twins.clear();
        twin.deferred.clear();
        for active_timer in &mut twin.timers {
            active_timer.due = active_timer.due.max(now);
            active_timer.queue_entry_due = active_timer.due;
            active_timer.seq = self
                .queue
                .push(active_timer.due, PendingEvent::Timer { node, twin_index });
        }
        self.nodes[node.index()]
            .twins
            .push(Twin { peers, state: twin });
    }

    pub(crate) fn step_all_twins(
        &mut self,
        node: NodeId,
        input: &Input<P>,
        observer: &mut impl Observer<P>,
    ) {
        for twin_index in 0..self.nodes[node.index()].twin_count() {
            self.step_node(node, twin_index, input.clone(), observer);
        }
    }
}
