//! The clients and properties shared by the register models.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocol_api::{PropertyId, Protocol};

use crate::cluster::Cluster;
use crate::cluster::budgets::Budgets;
use crate::cluster::clients::{ClientModel, ClientOutput, Reply, SentRequest};

const PUT_STEP: u32 = 1;
const GET_STEP: u32 = 2;

/// Clients that each put one value at a server and then get from the next server.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PutThenGet {
    pub servers: u8,
    pub clients: u8,
}

/// The state of one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RegisterClient {
    me: ClientId,
    /// The client's progress: [`PUT_STEP`], then [`GET_STEP`], then `GET_STEP + 1` once both
    /// requests have completed.
    step: u32,
}

impl PutThenGet {
    /// Sends the client's current request.
    ///
    /// The request number is the step times the client's actor index, so requests of different
    /// clients can share a number and a server may confuse them. The reference state counts depend
    /// on this.
    fn send_request(&self, state: RegisterClient, output: &mut ClientOutput) {
        let actor_index = u32::from(self.servers) + u32::from(state.me.0);
        let id = RequestId {
            client: state.me,
            number: state.step * actor_index,
        };
        let node = NodeId(((actor_index + state.step - 1) % u32::from(self.servers)) as u8);
        let key = Key(0);
        let command = match state.step {
            PUT_STEP => Command::Write {
                key,
                value: u32::from(state.me.0) + 1,
            },
            _ => Command::Read { key },
        };
        output.send(SentRequest {
            node,
            id,
            command,
            replicas: None,
        });
    }
}

impl ClientModel for PutThenGet {
    type Client = RegisterClient;

    fn count(&self) -> u8 {
        self.clients
    }

    fn start(&self, me: ClientId, output: &mut ClientOutput) -> RegisterClient {
        let state = RegisterClient { me, step: PUT_STEP };
        self.send_request(state, output);
        state
    }

    fn on_response(
        &self,
        state: &mut RegisterClient,
        _: NodeId,
        reply: Reply,
        output: &mut ClientOutput,
    ) {
        let actor_index = u32::from(self.servers) + u32::from(state.me.0);
        if !self.is_waiting(state) || reply.id.number != state.step * actor_index {
            return;
        }
        let Response::Done { .. } = reply.response else {
            return;
        };
        output.complete(reply.id, reply.response);
        state.step += 1;
        if self.is_waiting(state) {
            self.send_request(*state, output);
        }
    }

    fn can_invoke(&self, _: &RegisterClient) -> bool {
        false
    }

    fn invoke(&self, _: &mut RegisterClient, _: &mut ClientOutput) {
        unreachable!("these clients invoke requests immediately");
    }

    fn is_waiting(&self, state: &RegisterClient) -> bool {
        state.step <= GET_STEP
    }

    /// Resends the request to the same server, without recording another invocation.
    fn retry(
        &self,
        state: &mut RegisterClient,
        _: impl Fn(Command) -> bool,
        output: &mut ClientOutput,
    ) {
        self.send_request(*state, output);
        output.events.clear();
    }
}

/// Returns a model that checks the servers for linearizability under these clients.
pub fn model<P: Protocol>(servers: P, clients: u8, budgets: Budgets) -> Cluster<P, PutThenGet> {
    let client_model = PutThenGet {
        servers: servers.size(),
        clients,
    };
    let properties = [PropertyId::Linearizable, PropertyId::SomeValueReturned];
    Cluster::new(servers, client_model, budgets, &properties)
}

/// Returns the value of a put, or `None` for a get.
pub(crate) fn put_value(command: Command) -> Option<u32> {
    match command {
        Command::Write { value, .. } => Some(value),
        _ => None,
    }
}
