//! Tests of each option of the quorum register in isolation.

mod asking;
mod repair;
mod versions;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocols::register::version::{Item, Version};
use quorate_protocols::register::{Choice, Message, Register, Timer, Versions};
use quorate_protocols::{Input, Outbox, Output, Protocol, State};
use quorate_sim::action::Action;
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{Clients, NetworkSettings, Scenario, catalog};
use quorate_test_support::chaos::Chaos;

const X: Key = Key(0);

/// A fault-free cluster in which every message takes exactly 10 ms.
struct Small {
    chaos: Chaos<Register>,
    register: Register,
}

impl Small {
    fn new(register: Register) -> Small {
        let scenario = Scenario {
            network: NetworkSettings {
                delay: Delay::Fixed(Micros::from_millis(10)),
                ..NetworkSettings::default()
            },
            clients: Clients {
                count: 3,
                ..Clients::default()
            },
            ..catalog::plain("register")
        };
        Small {
            chaos: Chaos::new(register, &scenario),
            register,
        }
    }

    fn run(&mut self, millis: u64) {
        let end = self.chaos.world.now().plus(Micros::from_millis(millis));
        while self.chaos.world.next_at().is_some_and(|next| next <= end) {
            self.chaos.step();
        }
        self.chaos.world.wait_until(end);
    }

    fn act(&mut self, action: Action) {
        assert!(self.chaos.act(action), "{action:?} is invalid");
    }

    /// Sends a request to the node with the given 1-based label.
    fn ask(&mut self, client: u8, node: u8, command: Command) {
        self.act(Action::Request {
            client: ClientId(client),
            node: Some(NodeId(node - 1)),
            command,
        });
    }

    fn write(&mut self, node: u8, value: u32) {
        self.ask(0, node, Command::Write { key: X, value });
        self.run(2_000);
    }

    /// Returns each node's stored value of `X`, or 0 if it has none.
    fn held(&self) -> Vec<u32> {
        let slots = self.chaos.world.nodes.iter();
        slots
            .map(|slot| self.register.stored(&slot.durable, &slot.volatile, X))
            .map(Option::unwrap_or_default)
            .collect()
    }

    /// Reads `X` at a node as client 1. Returns the value and the latency in milliseconds, which
    /// includes 10 ms each way between client and node.
    fn read(&mut self, node: u8) -> (u32, u64) {
        let start = self.chaos.world.now();
        self.ask(1, node, Command::Read { key: X });
        while self.waits(1) {
            assert!(self.chaos.step(), "the read was never answered");
        }
        let took = self.chaos.world.now().minus(start).0 / 1_000;
        let seen = self.chaos.world.clients[1].client.last_seen(X);
        (seen.unwrap_or_default(), took)
    }

    fn waits(&self, client: usize) -> bool {
        self.chaos.world.clients[client].client.asking.is_some()
    }

    /// Returns the sorted labels of the recipients of the matching in-flight messages.
    fn under_way(&self, is: impl Fn(&Message) -> bool) -> Vec<u32> {
        let flights = self.chaos.world.in_flight();
        let mut to: Vec<u32> = flights
            .filter_map(|flight| match (&flight.body, flight.key.to) {
                (quorate_protocols::Body::Between(message), Peer::Node(to)) if is(message) => {
                    Some(to.label())
                }
                _ => None,
            })
            .collect();
        to.sort_unstable();
        to
    }
}
