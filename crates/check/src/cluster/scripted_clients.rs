//! The simulator's clients, issuing the requests of a scenario inside the cluster model.
//!
//! Request times are ignored. A client normally sends as early as possible, because an undelivered
//! request is equivalent to one not yet sent. For linearizability the order of invocations and
//! responses matters, so invoking becomes a transition of its own.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Response};
use quorate_sim::client::{Client, ClientAction, QueuedRequest};

use super::clients::{ClientModel, ClientOutput, Reply, SentRequest};
use crate::progress::Demand;

/// Clients that each issue a fixed sequence of requests.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ScriptedClients {
    pub nodes: u8,
    /// The node that each client contacts by default.
    pub default_nodes: Vec<NodeId>,
    /// The number of matching responses that complete a request.
    pub replies_needed: u8,
    /// A rejection proves that the request had no effect, even if it was sent more than once.
    pub rejection_is_final: bool,
    /// What a client concludes when it gives up on a write.
    pub timed_out_write: Response,
    /// The network may duplicate requests.
    pub may_duplicate: bool,
    /// Each client's requests. Those with chosen replicas name their node.
    pub scripts: Vec<Vec<QueuedRequest>>,
    /// The model checker chooses when each request is invoked.
    pub explicit_invocations: bool,
}

/// Whether a request is being sent for the first time, which counts as its invocation.
#[derive(Clone, Copy, PartialEq)]
enum Attempt {
    First,
    Later,
}

impl ScriptedClients {
    /// Fixes the node of each request that has chosen replicas and no node. The simulator picks one
    /// that is running at the time, which a client of the model cannot know.
    pub(super) fn name_coordinators(
        &mut self,
        choose: impl Fn(ClientId, NodeSet) -> Option<NodeId>,
    ) {
        for (client, script) in (0..).map(ClientId).zip(&mut self.scripts) {
            for request in script {
                request.node = request.node.or_else(|| choose(client, request.replicas?));
            }
        }
    }

    fn apply_output(
        &self,
        client: &mut Client,
        action: ClientAction,
        attempt: Attempt,
        output: &mut ClientOutput,
    ) {
        match action {
            ClientAction::Send => {
                let pending = client
                    .pending
                    .expect("a sending client has a pending request");
                let request = SentRequest {
                    node: pending.node,
                    id: pending.id,
                    command: pending.command,
                    replicas: pending.replicas,
                };
                if attempt == Attempt::First {
                    output.send(request);
                } else {
                    output.resend(request);
                }
            }
            ClientAction::Complete(id, response) => {
                output.complete(id, response);
                if !self.explicit_invocations {
                    self.invoke(client, output);
                }
            }
            ClientAction::RetrySoon | ClientAction::Wait => {}
        }
    }
}

impl ClientModel for ScriptedClients {
    type Client = Client;

    fn count(&self) -> u8 {
        self.scripts.len() as u8
    }

    fn start(&self, me: ClientId, output: &mut ClientOutput) -> Client {
        let mut client = Client::new(me, self.default_nodes[me.index()])
            .with_replies_needed(self.replies_needed);
        for &request in &self.scripts[me.index()] {
            client.enqueue(request);
        }
        if !self.explicit_invocations {
            self.invoke(&mut client, output);
        }
        client
    }

    fn on_response(
        &self,
        client: &mut Client,
        from: NodeId,
        reply: Reply,
        output: &mut ClientOutput,
    ) {
        let response = if self.rejection_is_final {
            reply.response
        } else {
            client.rejection_to_indeterminate_if_duplicated(reply.response)
        };
        let action = client.on_response(from, reply.id, response);
        self.apply_output(client, action, Attempt::Later, output);
    }

    fn can_invoke(&self, client: &Client) -> bool {
        self.explicit_invocations && client.pending.is_none() && !client.queued.is_empty()
    }

    fn invoke(&self, client: &mut Client, output: &mut ClientOutput) {
        let action = client.start_next();
        if let (true, Some(pending)) = (self.may_duplicate, client.pending) {
            client.mark_duplicated(pending.id);
        }
        self.apply_output(client, action, Attempt::First, output);
    }

    fn is_waiting(&self, client: &Client) -> bool {
        client.pending.is_some()
    }

    fn demand(&self, client: &Client) -> Option<Demand> {
        client.pending.map(|pending| Demand {
            replicas: pending.replicas,
            ..Demand::new(pending.command)
        })
    }

    fn retry(
        &self,
        client: &mut Client,
        is_retryable: impl Fn(Command) -> bool,
        output: &mut ClientOutput,
    ) {
        let pending = client.pending.expect("only a waiting client times out");
        let action = if is_retryable(pending.command) {
            client.retry(NodeSet::all(self.nodes))
        } else {
            client.give_up(self.nodes, self.timed_out_write)
        };
        self.apply_output(client, action, Attempt::Later, output);
    }
}
