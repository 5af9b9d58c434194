//! The clients and properties shared by the register models.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocols::{PropertyId, Protocol};

use crate::cluster::Cluster;
use crate::cluster::budgets::Budgets;
use crate::cluster::clients::{Answer, Clientele, Said};

/// Clients that each put one value at a server and then get from the next server.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PutThenGet {
    pub servers: u8,
    pub clients: u8,
}

/// The state of one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Asker {
    me: ClientId,
    /// 1 during the put, 2 during the get, and 3 afterwards.
    request: u32,
}

impl PutThenGet {
    /// Sends the client's current request.
    ///
    /// The request number is the step times the client's actor index, so requests of different
    /// clients can share a number and a server may confuse them. The reference state counts depend
    /// on this.
    fn ask(&self, asker: Asker, said: &mut Said) {
        let client = u32::from(self.servers) + u32::from(asker.me.0);
        let id = RequestId {
            client: asker.me,
            number: asker.request * client,
        };
        let node = NodeId(((client + asker.request - 1) % u32::from(self.servers)) as u8);
        let key = Key(0);
        let command = match asker.request {
            1 => Command::Write {
                key,
                value: u32::from(asker.me.0) + 1,
            },
            _ => Command::Read { key },
        };
        said.ask(node, id, command);
    }
}

impl Clientele for PutThenGet {
    type Client = Asker;

    fn count(&self) -> u8 {
        self.clients
    }

    fn start(&self, me: ClientId, said: &mut Said) -> Asker {
        let asker = Asker { me, request: 1 };
        self.ask(asker, said);
        asker
    }

    fn hear(&self, asker: &mut Asker, _: NodeId, answer: Answer, said: &mut Said) {
        let client = u32::from(self.servers) + u32::from(asker.me.0);
        if !self.waits(asker) || answer.id.number != asker.request * client {
            return;
        }
        let Response::Done { .. } = answer.response else {
            return;
        };
        said.settle(answer.id, answer.response);
        asker.request += 1;
        if self.waits(asker) {
            self.ask(*asker, said);
        }
    }

    fn may_begin(&self, _: &Asker) -> bool {
        false
    }

    fn begin(&self, _: &mut Asker, _: &mut Said) {
        unreachable!("these clients invoke requests immediately");
    }

    fn waits(&self, asker: &Asker) -> bool {
        asker.request <= 2
    }

    /// Resends the request to the same server, without recording another invocation.
    fn retry(&self, asker: &mut Asker, _: impl Fn(Command) -> bool, said: &mut Said) {
        self.ask(*asker, said);
        said.facts.clear();
    }
}

/// Returns a model that checks the servers for linearizability under these clients.
pub fn model<P: Protocol>(servers: P, clients: u8, budgets: Budgets) -> Cluster<P, PutThenGet> {
    let clientele = PutThenGet {
        servers: servers.size(),
        clients,
    };
    let promises = [PropertyId::Linearizable, PropertyId::ValueSeen];
    Cluster::new(servers, clientele, budgets, &promises)
}

/// Returns the value of a put, or `None` for a get.
pub fn put(command: Command) -> Option<u32> {
    match command {
        Command::Write { value, .. } => Some(value),
        _ => None,
    }
}
