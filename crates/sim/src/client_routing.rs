//! Places clients in the network, and routes the requests that are sent without retries.
//!
//! Such a request must never be executed twice or move to another side of a partition. Its client
//! sends it again only after a node has refused it, and otherwise gives up when its timeout
//! expires.

use quorate_core::ids::{ClientId, Endpoint, NodeId, NodeSet};
use quorate_core::op::{RequestId, Response};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::{MessageBody, Protocol};

use crate::client::{ClientAction, QueuedRequest, RetryPolicy};
use crate::observer::{LossReason, Observer};
use crate::world::{SimClient, World};

impl<P: Protocol> World<P> {
    /// Returns the running nodes that accept requests and that a client is connected to.
    pub fn nodes_reachable_from(&self, client: ClientId) -> NodeSet {
        let is_reachable = |node: &NodeId| {
            self.nodes[node.index()].status == NodeStatus::Up
                && self.protocol.accepts_requests(*node)
                && self.network.is_connected(client.into(), (*node).into())
        };
        NodeSet::all(self.protocol.size())
            .iter()
            .filter(is_reachable)
            .collect()
    }

    /// Returns whether a node may yet receive a request from its client, because a copy is in flight
    /// or the client may send it again.
    pub fn may_deliver_request(&self, request: RequestId) -> bool {
        let pending = self.clients[request.client.index()].client.pending;
        let pending = pending.filter(|pending| pending.id == request);
        let may_resend = pending.is_some_and(|pending| {
            pending.should_ask_again()
                || pending.retry_policy == RetryPolicy::UntilAnswered
                    && self.protocol.is_retryable(pending.command)
        });
        may_resend
            || self.in_flight().any(|message| match message.body {
                MessageBody::Request { id, .. } => id == request,
                MessageBody::Response {
                    id,
                    response: Response::Redirect(_) | Response::Busy,
                } => id == request && pending.is_some(),
                _ => false,
            })
    }

    /// Adds a client with healthy links.
    pub fn add_client(&mut self) -> ClientId {
        let id = ClientId(self.clients.len() as u8);
        self.network.add_client();
        self.clients.push(SimClient::new(&*self.protocol, id));
        id
    }

    pub(crate) fn place_client(&mut self, client: ClientId, node: NodeId) {
        if client.index() == self.clients.len() {
            self.add_client();
        }
        self.network.place_client(client, node);
    }

    /// Drops the in-flight messages that would cross a partition between a client and a node. This
    /// applies only to clients that have been placed next to a node.
    pub(crate) fn drop_separated_client_messages(&mut self, observer: &mut impl Observer<P>) {
        for index in 0..self.in_flight.len() {
            let is_separated = self.in_flight[index].as_ref().is_some_and(|message| {
                !message.deferred
                    && self
                        .network
                        .is_separated_by_placement(message.key.from, message.key.to)
            });
            if is_separated {
                self.drop_message(index as u32, LossReason::Cut, observer);
            }
        }
    }

    /// Queues a request, and sends it if the client is idle.
    pub(crate) fn request(
        &mut self,
        client: ClientId,
        mut request: QueuedRequest,
        observer: &mut impl Observer<P>,
    ) {
        let is_single_attempt = request.retry_policy == RetryPolicy::Never;
        request.node = request
            .node
            .or_else(|| self.first_reachable(client, request.replicas?))
            .or_else(|| is_single_attempt.then(|| self.next_contact(client)));
        self.clients[client.index()].client.enqueue(request);
        self.start_next_request(client, observer);
    }

    /// Returns the lowest-numbered of `nodes` that is running and that the client can reach.
    pub fn first_reachable(&self, client: ClientId, nodes: NodeSet) -> Option<NodeId> {
        self.nodes_reachable_from(client)
            .intersection(nodes)
            .iter()
            .next()
    }

    /// Returns the node to which a client sends a request that is not retried and names no node.
    pub fn next_contact(&self, client: ClientId) -> NodeId {
        let preferred = self.clients[client.index()].client.preferred_node();
        self.reachable_node(client, preferred)
    }

    /// Returns `preferred` if the client can reach it, and otherwise another node that it can
    /// reach, if there is one.
    fn reachable_node(&self, client: ClientId, preferred: NodeId) -> NodeId {
        let reachable = self.nodes_reachable_from(client);
        if reachable.contains(preferred) {
            return preferred;
        }
        reachable.iter().next().unwrap_or(preferred)
    }

    /// Turns a redirect into a refusal if the request is not retried and the client could not
    /// connect to the named node. Following the redirect would waste the request's only attempt.
    pub(crate) fn refuse_if_redirect_unreachable(
        &self,
        client: ClientId,
        response: Response,
    ) -> Response {
        let pending = self.clients[client.index()].client.pending;
        let is_single_attempt =
            pending.is_some_and(|pending| pending.retry_policy == RetryPolicy::Never);
        let can_connect = |node: NodeId| {
            self.nodes[node.index()].status != NodeStatus::Down
                && self
                    .network
                    .is_connected(Endpoint::Client(client), node.into())
        };
        match response {
            Response::Redirect(node) if is_single_attempt && !can_connect(node) => Response::Busy,
            _ => response,
        }
    }

    /// Handles the timeout of a client's pending request.
    pub(crate) fn on_client_timeout(&mut self, client: ClientId) -> ClientAction {
        let Some(pending) = self.clients[client.index()].client.pending else {
            return ClientAction::Wait;
        };
        if pending.should_ask_again() {
            let node = self.reachable_node(client, pending.node);
            return self.clients[client.index()].client.ask_again(node);
        }
        let sim_client = &mut self.clients[client.index()];
        if pending.retry_policy == RetryPolicy::UntilAnswered
            && self.protocol.is_retryable(pending.command)
        {
            sim_client.client.retry(sim_client.retry_nodes)
        } else {
            let timed_out_write = self.protocol.capabilities().timed_out_write;
            sim_client
                .client
                .give_up(self.protocol.size(), timed_out_write)
        }
    }
}
