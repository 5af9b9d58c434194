//! What is done to a copy of a world to ask it something: clients that are busy by themselves fall
//! silent, another one is added, and a client is told whom to turn to. A run knows none of this.

use quorate_core::ids::{ClientId, Micros, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocols::Protocol;

use crate::client::Client;
use crate::observer::Sink;
use crate::world::{ClientSlot, World};

/// The longest timeout of a client that may ask again, and the shortest of one that may not.
const SOON: Micros = Micros::from_millis(500);
const LONG: Micros = Micros::from_millis(5_000);

impl<P: Protocol> World<P> {
    /// Clients think of nothing to ask any more, and soon ask again when nobody answers, or wait for long
    /// where they cannot: it matters what the cluster can do, not how long they wait.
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

    /// One more client, whose links are whole.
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

    /// From now on a client turns to these nodes only. If it waits, it asks the next of them at once,
    /// where it may ask again at all.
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
