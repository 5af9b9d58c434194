//! A borrowed snapshot of the cluster, from which the view models are built.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::op::{Command, RequestId, Response};

use quorate_protocol_api::Protocol;
use quorate_protocol_api::host::NodeStatus;

/// The node states, connectivity and in-flight messages at one point in time.
pub(crate) struct ClusterSnapshot<'a, P: Protocol> {
    pub nodes: Vec<NodeSnapshot<'a, P>>,
    /// `reachable[i]` contains the nodes that node `i` has a working link to, including itself,
    /// regardless of whether they are up.
    pub reachable: Vec<NodeSet>,
    /// Sorted by receiver, so that the votes in flight to one node can be found by binary search.
    pub in_flight: Vec<InFlight<'a, P>>,
    /// The outstanding client requests, oldest first.
    pub pending_requests: Vec<(RequestId, Command)>,
}

/// The borrowed state of one node.
pub(crate) struct NodeSnapshot<'a, P: Protocol> {
    pub status: NodeStatus,
    pub durable: &'a P::Durable,
    pub volatile: &'a P::Volatile,
}

/// An in-flight message that will be delivered unless a new fault intervenes.
pub(crate) struct InFlight<'a, P: Protocol> {
    pub from: Endpoint,
    pub to: Endpoint,
    pub payload: Payload<'a, P>,
}

/// The content of an in-flight message.
pub(crate) enum Payload<'a, P: Protocol> {
    Protocol(&'a P::Message),
    Request,
    Response(Response),
}

impl<'a, P: Protocol> ClusterSnapshot<'a, P> {
    /// Returns the nodes that `node` can still hear from: those that are connected to it, and those
    /// with a message in flight to it.
    pub fn audible_to(&self, node: NodeId) -> NodeSet {
        let to = Endpoint::Node(node);
        let start = self.in_flight.partition_point(|message| message.to < to);
        let end = self.in_flight.partition_point(|message| message.to <= to);
        let incoming = self.in_flight[start..end].iter();
        let senders = incoming.filter_map(|message| message.from.node());
        self.connected_to(node).union(senders.collect())
    }

    /// Returns whether a client is waiting for the response to `id`.
    pub fn is_pending(&self, id: RequestId) -> bool {
        self.pending_requests
            .iter()
            .any(|(pending, _)| *pending == id)
    }

    /// Returns the nodes that are up.
    pub fn running_nodes(&self) -> NodeSet {
        (0..self.nodes.len() as u8)
            .map(NodeId)
            .filter(|n| self.nodes[n.index()].status == NodeStatus::Up)
            .collect()
    }

    /// Returns the nodes that are up and connected to `node` in both directions.
    pub(crate) fn connected_to(&self, node: NodeId) -> NodeSet {
        self.running_nodes()
            .iter()
            .filter(|&other| self.are_connected(node, other))
            .collect()
    }

    /// Returns whether the link between `a` and `b` works in both directions.
    pub(crate) fn are_connected(&self, a: NodeId, b: NodeId) -> bool {
        self.can_reach(a, b) && self.can_reach(b, a)
    }

    pub(crate) fn can_reach(&self, from: NodeId, to: NodeId) -> bool {
        self.reachable[from.index()].contains(to)
    }
}
