//! The clients of a cluster model. A model built from a scenario uses the simulator's clients. The
//! reference models define their own clients, because their state counts depend on how clients
//! behave.

use std::fmt::Debug;
use std::hash::Hash;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocol_api::{MessageBody, Protocol};

use super::history_vars::HistoryEvent;
use crate::progress::Demand;

/// The workload and behavior of all clients in a model.
pub trait ClientModel: Clone + Eq + Hash + Debug + 'static {
    /// The state of one client.
    type Client: Clone + Eq + Hash + Debug;

    fn count(&self) -> u8;

    fn start(&self, me: ClientId, output: &mut ClientOutput) -> Self::Client;

    /// Handles a response from a node.
    fn on_response(
        &self,
        client: &mut Self::Client,
        from: NodeId,
        reply: Reply,
        output: &mut ClientOutput,
    );

    /// Returns whether the client is idle and has a request to issue.
    fn can_invoke(&self, client: &Self::Client) -> bool;

    /// Issues the client's next request.
    fn invoke(&self, client: &mut Self::Client, output: &mut ClientOutput);

    /// Returns whether the client has an outstanding request.
    fn is_waiting(&self, client: &Self::Client) -> bool;

    /// Returns what the outstanding request asks for, if there is one. By default, it is taken to need
    /// the quorum of a write.
    fn demand(&self, client: &Self::Client) -> Option<Demand> {
        self.is_waiting(client).then(|| Demand::write(Key(0)))
    }

    /// Handles a timeout of the outstanding request. The predicate tells whether a command is safe
    /// to resend.
    fn retry(
        &self,
        client: &mut Self::Client,
        is_retryable: impl Fn(Command) -> bool,
        output: &mut ClientOutput,
    );
}

/// A node's response to a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Reply {
    pub id: RequestId,
    pub response: Response,
}

/// A request that a client sends to a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SentRequest {
    pub node: NodeId,
    pub id: RequestId,
    pub command: Command,
    pub replicas: Option<NodeSet>,
}

impl SentRequest {
    pub(super) fn body<P: Protocol>(self) -> MessageBody<P> {
        MessageBody::Request {
            id: self.id,
            command: self.command,
            replicas: self.replicas,
        }
    }
}

/// The requests and history events produced by one client step.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ClientOutput {
    pub requests: Vec<SentRequest>,
    pub events: Vec<HistoryEvent>,
}

impl ClientOutput {
    /// Sends a request for the first time and records its invocation.
    pub(crate) fn send(&mut self, request: SentRequest) {
        let SentRequest { id, command, .. } = request;
        self.events.push(HistoryEvent::Invoked { id, command });
        self.resend(request);
    }

    pub(crate) fn resend(&mut self, request: SentRequest) {
        self.requests.push(request);
    }

    /// Returns whether a request has ended without the client learning its outcome.
    pub(crate) fn has_unknown_outcome(&self) -> bool {
        self.events.iter().any(|event| {
            matches!(
                event,
                HistoryEvent::Completed {
                    response: Response::Indeterminate,
                    ..
                }
            )
        })
    }

    /// Records the outcome of a request.
    pub(crate) fn complete(&mut self, id: RequestId, response: Response) {
        self.events.push(HistoryEvent::Completed { id, response });
    }
}
