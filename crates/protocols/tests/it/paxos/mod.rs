//! Single-step tests of the rules of Paxos, and their shared helpers.

mod multi_decree;
mod single_decree;

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::{Input, Output, Protocol, ProtocolEvent};
use quorate_protocols::common::LogLimits;
use quorate_protocols::common::slots::Entry;
use quorate_protocols::paxos::multi::{self, MultiPaxos};
use quorate_protocols::paxos::quorums::{QuorumSystem, Quorums};
use quorate_protocols::paxos::rules::PREPARE_NOT_OUTDATED;
use quorate_protocols::paxos::single::{self, SinglePaxos};
use quorate_protocols::paxos::{Ballot, Config, Defects};

use crate::single_node::TestNode;

const X: Key = Key(0);

fn config() -> Config {
    Config {
        quorums: Quorums {
            nodes: 5,
            system: QuorumSystem::Majority,
            allow_disjoint: false,
        },
        back_off: true,
        limits: LogLimits::default(),
        defects: Defects::default(),
        timeout: Micros::from_millis(250),
    }
}

impl<P: Protocol> TestNode<P> {
    fn submit(&mut self, client: u8, number: u32, command: Command) -> &mut TestNode<P> {
        let id = request_id(client, number);
        self.step(Input::Request {
            id,
            command,
            replicas: None,
        })
    }

    /// Returns the only message sent in the most recent step.
    fn reply(&self) -> &P::Message {
        let mut sent = self.outputs.iter().filter_map(|output| match output {
            Output::Send { message, .. } => Some(message),
            _ => None,
        });
        let first = sent.next().expect("the node replies");
        assert_eq!(sent.next(), None, "the node sends only one message");
        first
    }

    fn responses(&self) -> Vec<(RequestId, Response)> {
        let responses = self.outputs.iter().filter_map(|output| match output {
            Output::Respond { id, response } => Some((*id, *response)),
            _ => None,
        });
        responses.collect()
    }

    /// Returns the slots decided in the most recent step.
    fn decided_slots(&self) -> Vec<u32> {
        let slots = self.outputs.iter().filter_map(|output| match output {
            Output::Event(ProtocolEvent::Decided { slot, .. }) => Some(*slot),
            _ => None,
        });
        slots.collect()
    }
}

/// Creates a ballot. `node_number` is the one-based node number, so `ballot(3, 2)` is displayed as
/// 3.2.
fn ballot(round: u32, node_number: u8) -> Ballot {
    Ballot {
        round,
        node: NodeId(node_number - 1),
    }
}

fn request_id(client: u8, number: u32) -> RequestId {
    RequestId {
        client: ClientId(client),
        number,
    }
}

fn write(value: u32) -> Command {
    Command::Write { key: X, value }
}

/// Creates a write from a client that the tests do not otherwise use.
fn other_write(value: u32) -> LogCommand {
    LogCommand {
        request: Some(request_id(9, value)),
        command: write(value),
    }
}
