//! A borrowed snapshot of the cluster, from which the view models are built.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::op::{Command, RequestId, Response};
use quorate_protocol_api::MessageBody;
use quorate_sim::world::World;

use quorate_protocol_api::Protocol;
use quorate_protocol_api::host::NodeStatus;

use crate::any::AnyProtocol;

/// The node states, connectivity and in-flight messages at one point in time.
pub struct ClusterSnapshot<'a, P: Protocol> {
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
pub struct NodeSnapshot<'a, P: Protocol> {
    pub status: NodeStatus,
    pub durable: &'a P::Durable,
    pub volatile: &'a P::Volatile,
}

/// An in-flight message that will be delivered unless a new fault intervenes.
pub struct InFlight<'a, P: Protocol> {
    pub from: Endpoint,
    pub to: Endpoint,
    pub payload: Payload<'a, P>,
}

/// The content of an in-flight message.
pub enum Payload<'a, P: Protocol> {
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
    pub fn connected_to(&self, node: NodeId) -> NodeSet {
        self.running_nodes()
            .iter()
            .filter(|&other| self.are_connected(node, other))
            .collect()
    }

    /// Returns whether the link between `a` and `b` works in both directions.
    pub fn are_connected(&self, a: NodeId, b: NodeId) -> bool {
        self.can_reach(a, b) && self.can_reach(b, a)
    }

    pub fn can_reach(&self, from: NodeId, to: NodeId) -> bool {
        self.reachable[from.index()].contains(to)
    }
}

/// Borrows the state of a world in the form that protocols use to describe it.
pub fn cluster_snapshot(world: &World<AnyProtocol>) -> ClusterSnapshot<'_, AnyProtocol> {
    let mut pending_requests: Vec<_> = world
        .clients
        .iter()
        .filter_map(|sim_client| {
            sim_client
                .client
                .pending
                .map(|pending| (pending.id, pending.command))
        })
        .collect();
    pending_requests.sort();
    let messages = world.in_flight().map(|in_flight| InFlight {
        from: in_flight.key.from,
        to: in_flight.key.to,
        payload: match &in_flight.body {
            MessageBody::Protocol(message) => Payload::Protocol(message),
            MessageBody::Request { .. } => Payload::Request,
            MessageBody::Response { response, .. } => Payload::Response(*response),
        },
    });
    let mut in_flight: Vec<_> = messages.collect();
    in_flight.sort_by_key(|in_flight| in_flight.to);
    ClusterSnapshot {
        nodes: world
            .nodes
            .iter()
            .map(|sim_node| NodeSnapshot {
                status: sim_node.status,
                durable: &sim_node.durable,
                volatile: &sim_node.volatile,
            })
            .collect(),
        reachable: world.network.reachable_sets(),
        in_flight,
        pending_requests,
    }
}
