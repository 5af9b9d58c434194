//! The simulator's clients, issuing the requests of a scenario inside the cluster model.
//!
//! Request times are ignored. A client normally sends as early as possible, because an undelivered
//! request is equivalent to one not yet sent. For linearizability the order of invocations and
//! responses matters, so invoking becomes a transition of its own.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_sim::client::{Client, Wish};

use super::clients::{Answer, Clientele, Said};

/// Clients that each issue a fixed sequence of requests.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Planned {
    pub nodes: u8,
    /// The node that each client contacts by default.
    pub contacts: Vec<NodeId>,
    /// The number of matching responses that complete a request.
    pub answers_needed: u8,
    /// A rejection proves that the request had no effect, even if it was sent more than once.
    pub refuses_for_all: bool,
    /// The network may duplicate requests.
    pub may_double: bool,
    /// Each client's commands, with an optional target node.
    pub scripts: Vec<Vec<(Command, Option<NodeId>)>>,
    /// The model checker chooses when each request is invoked.
    pub choose_when: bool,
}

impl Planned {
    fn grant(&self, client: &mut Client, wish: Wish, first: bool, said: &mut Said) {
        match wish {
            Wish::Ask => {
                let asking = client
                    .asking
                    .expect("a sending client has a pending request");
                match first {
                    true => said.ask(asking.node, asking.id, asking.command),
                    false => said.ask_again(asking.node, asking.id, asking.command),
                }
            }
            Wish::Settled(id, response) => {
                said.settle(id, response);
                if !self.choose_when {
                    self.begin(client, said);
                }
            }
            Wish::Soon | Wish::Wait => {}
        }
    }
}

impl Clientele for Planned {
    type Client = Client;

    fn count(&self) -> u8 {
        self.scripts.len() as u8
    }

    fn start(&self, me: ClientId, said: &mut Said) -> Client {
        let mut client = Client::new(me, self.contacts[me.index()]).needing(self.answers_needed);
        for &(command, node) in &self.scripts[me.index()] {
            client.want(command, node);
        }
        if !self.choose_when {
            self.begin(&mut client, said);
        }
        client
    }

    fn hear(&self, client: &mut Client, from: NodeId, answer: Answer, said: &mut Said) {
        let response = match self.refuses_for_all {
            true => answer.response,
            false => client.doubt(answer.response),
        };
        let wish = client.hear(from, answer.id, response);
        self.grant(client, wish, false, said);
    }

    fn may_begin(&self, client: &Client) -> bool {
        self.choose_when && client.asking.is_none() && !client.queued.is_empty()
    }

    fn begin(&self, client: &mut Client, said: &mut Said) {
        let wish = client.begin();
        if let (true, Some(asking)) = (self.may_double, client.asking) {
            client.doubled(asking.id);
        }
        self.grant(client, wish, true, said);
    }

    fn waits(&self, client: &Client) -> bool {
        client.asking.is_some()
    }

    fn retry(&self, client: &mut Client, may_repeat: impl Fn(Command) -> bool, said: &mut Said) {
        let asking = client.asking.expect("only a waiting client times out");
        let wish = match may_repeat(asking.command) {
            true => client.retry(NodeSet::all(self.nodes)),
            false => client.give_up(self.nodes),
        };
        self.grant(client, wish, false, said);
    }
}
