//! The client side of a cluster model. Scenarios use the simulator's clients, while the reference
//! models define their own because their state counts depend on client behavior.

use std::fmt::Debug;
use std::hash::Hash;

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, RequestId, Response};

use super::history_vars::HistoryEvent;

/// The workload and behavior of all clients in a model.
pub trait Clientele: Clone + Eq + Hash + Debug + 'static {
    /// The state of one client.
    type Client: Clone + Eq + Hash + Debug;

    fn count(&self) -> u8;

    fn start(&self, me: ClientId, said: &mut Said) -> Self::Client;

    /// Handles a response from a node.
    fn hear(&self, client: &mut Self::Client, from: NodeId, answer: Answer, said: &mut Said);

    /// Returns whether the client is idle and has a request to issue.
    fn may_begin(&self, client: &Self::Client) -> bool;

    /// Issues the client's next request.
    fn begin(&self, client: &mut Self::Client, said: &mut Said);

    /// Returns whether the client has an outstanding request.
    fn waits(&self, client: &Self::Client) -> bool;

    /// Handles a timeout of the outstanding request. The predicate tells whether a command is safe
    /// to resend.
    fn retry(
        &self,
        client: &mut Self::Client,
        may_repeat: impl Fn(Command) -> bool,
        said: &mut Said,
    );
}

/// A node's response to a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Answer {
    pub id: RequestId,
    pub response: Response,
}

/// The requests and history events produced by one client step.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Said {
    pub asks: Vec<(NodeId, RequestId, Command)>,
    pub facts: Vec<HistoryEvent>,
}

impl Said {
    /// Sends a request for the first time and records its invocation.
    pub fn ask(&mut self, node: NodeId, id: RequestId, command: Command) {
        self.facts.push(HistoryEvent::Asked { id, command });
        self.ask_again(node, id, command);
    }

    pub fn ask_again(&mut self, node: NodeId, id: RequestId, command: Command) {
        self.asks.push((node, id, command));
    }

    /// Records the outcome of a request.
    pub fn settle(&mut self, id: RequestId, response: Response) {
        self.facts.push(HistoryEvent::Settled { id, response });
    }
}
