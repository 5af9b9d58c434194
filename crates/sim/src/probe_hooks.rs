//! Changes that availability probes make to a cloned world: stopping the workload, adding a client
//! and steering its requests. They are never applied to a recorded run.

use quorate_core::ids::{ClientId, Micros, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocols::Protocol;

use crate::client::Client;
use crate::observer::Sink;
use crate::world::{ClientSlot, World};

/// The longest client timeout in a probe, if writes can be retried.
const SOON: Micros = Micros::from_millis(500);
/// The shortest client timeout in a probe, if writes cannot be retried.
const LONG: Micros = Micros::from_millis(5_000);

impl<P: Protocol> World<P> {
    /// Stops the generated workload and adjusts the client timeout, so that a probe measures the
    /// cluster and not the clients' settings.
    pub fn hurry_clients(&mut self) {
        self.habits.busy_every = None;
        let write = Command::Write {
            key: Key(0),
            value: 0,
        };
        self.habits.patience = match self.protocol.may_repeat(write) {
            true => self.habits.patience.min(SOON),
            false => self.habits.patience.max(LONG),
        };
        self.drop_stale();
    }

    /// Adds a client with healthy links.
    pub fn add_client(&mut self) -> ClientId {
        let id = ClientId(self.clients.len() as u8);
        self.network.add_client();
        self.clients.push(ClientSlot {
            client: Client::new(id, self.protocol.first_contact(id))
                .needing(self.protocol.capabilities().replies_needed),
            asks: NodeSet::all(self.protocol.size()),
            timeout: 0,
            draws: 0,
            requests: 0,
        });
        id
    }

    /// Restricts a client's retries to `nodes`. A pending request is retried at once if that is
    /// safe.
    pub fn let_client_ask(&mut self, id: ClientId, nodes: NodeSet, sink: &mut impl Sink<P>) {
        let slot = &mut self.clients[id.index()];
        slot.asks = nodes;
        let Some(asking) = &mut slot.client.asking else {
            return;
        };
        if self.protocol.may_repeat(asking.command) {
            asking.tries = 0;
            let wish = slot.client.retry(nodes);
            self.grant(id, wish, sink);
            self.drop_stale();
        }
    }
}
