//! Tests of each option of the quorum register in isolation.

mod chosen_replicas;
mod coordinator;
mod repair;
mod versions;

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::{Input, Outbox, Output, Protocol, State};
use quorate_protocols::register::version::{Version, VersionedValue};
use quorate_protocols::register::{Message, Register, ReplicaSelection, Timer, Versioning};
use quorate_run::catalog;
use quorate_sim::action::Action;
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{ClientSettings, NetworkSettings, Scenario};
use quorate_test_support::fault_harness::FaultHarness;

const X: Key = Key(0);

/// A fault-free cluster in which every message takes exactly 10 ms.
struct TestCluster {
    harness: FaultHarness<Register>,
    register: Register,
}

impl TestCluster {
    fn new(register: Register) -> TestCluster {
        let scenario = Scenario {
            network: NetworkSettings {
                delay: Delay::Fixed(Micros::from_millis(10)),
                ..NetworkSettings::default()
            },
            clients: ClientSettings {
                count: 3,
                ..ClientSettings::default()
            },
            ..catalog::default_for_protocol("register")
        };
        TestCluster {
            harness: FaultHarness::new(register.clone(), &scenario),
            register,
        }
    }

    fn run_ms(&mut self, millis: u64) {
        let end = self
            .harness
            .world
            .now()
            .saturating_add(Micros::from_millis(millis));
        while self
            .harness
            .world
            .next_event_time()
            .is_some_and(|next| next <= end)
        {
            self.harness.step();
        }
        self.harness.world.advance_to(end);
    }

    fn act(&mut self, action: Action) {
        assert!(self.harness.act(action), "{action:?} is invalid");
    }

    fn request(&mut self, client: ClientId, node: NodeId, command: Command) {
        self.act(Action::Request {
            client,
            node: Some(node),
            command,
            replicas: None,
        });
    }

    fn write(&mut self, node: NodeId, value: u32) {
        self.request(ClientId(0), node, Command::Write { key: X, value });
        self.run_ms(2_000);
    }

    /// Returns each node's stored value of `X`, or 0 if it has none.
    fn stored_values(&self) -> Vec<u32> {
        let nodes = self.harness.world.nodes.iter();
        nodes
            .map(|sim_node| {
                self.register
                    .local_value(&sim_node.durable, &sim_node.volatile, X)
            })
            .map(Option::unwrap_or_default)
            .collect()
    }

    /// Reads `X` at a node as client 1. Returns the value and the latency in milliseconds, which
    /// includes 10 ms each way between client and node.
    fn read(&mut self, node: NodeId) -> (u32, u64) {
        let start = self.harness.world.now();
        self.request(ClientId(1), node, Command::Read { key: X });
        while self.is_pending(ClientId(1)) {
            assert!(self.harness.step(), "the read was never answered");
        }
        let latency_ms = self.harness.world.now().saturating_sub(start).0 / 1_000;
        let value = self.harness.world.clients[1].client.last_seen(X);
        (value.unwrap_or_default(), latency_ms)
    }

    fn is_pending(&self, client: ClientId) -> bool {
        self.harness.world.clients[client.index()]
            .client
            .pending
            .is_some()
    }

    /// Returns the sorted labels of the recipients of the matching in-flight messages.
    fn recipients(&self, predicate: impl Fn(&Message) -> bool) -> Vec<u32> {
        let in_flight = self.harness.world.in_flight();
        let mut to: Vec<u32> = in_flight
            .filter_map(|envelope| match (&envelope.body, envelope.key.to) {
                (quorate_protocol_api::MessageBody::Protocol(message), Endpoint::Node(to))
                    if predicate(message) =>
                {
                    Some(to.display_number())
                }
                _ => None,
            })
            .collect();
        to.sort_unstable();
        to
    }
}
