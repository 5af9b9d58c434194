//! A borrowed snapshot of the cluster, from which the view models are built.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, RequestId, Response};
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_sim::world::World;

use quorate_protocol_api::Protocol;
use quorate_protocol_api::host::NodeStatus;

/// The node states and in-flight messages at one point in time.
pub(crate) struct ClusterSnapshot<'a, P: Protocol> {
    pub nodes: Vec<NodeSnapshot<'a, P>>,
    pub in_flight: Vec<Payload<'a, P>>,
    /// The outstanding client requests, oldest first.
    pub pending_requests: Vec<(RequestId, Command)>,
}

/// The borrowed state of one node.
pub(crate) struct NodeSnapshot<'a, P: Protocol> {
    pub status: NodeStatus,
    pub durable: &'a P::Durable,
    pub volatile: &'a P::Volatile,
}

/// The content of an in-flight message.
pub(crate) enum Payload<'a, P: Protocol> {
    Protocol(&'a P::Message),
    Request,
    Response(Response),
}

impl<'a, P: Protocol> ClusterSnapshot<'a, P> {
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
}

/// Borrows the state of a world in the form that protocols use to describe it.
pub(crate) fn cluster_snapshot(world: &World<DynProtocol>) -> ClusterSnapshot<'_, DynProtocol> {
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
    let in_flight = world.in_flight().map(|in_flight| match &in_flight.body {
        MessageBody::Protocol(message) => Payload::Protocol(message),
        MessageBody::Request { .. } => Payload::Request,
        MessageBody::Response { response, .. } => Payload::Response(*response),
    });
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
        in_flight: in_flight.collect(),
        pending_requests,
    }
}
