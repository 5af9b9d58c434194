//! Single-step tests of the rules of Paxos, and their shared helpers.

mod multi_decree;
mod single_decree;

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};
use quorate_protocols::common::slots::Entry;
use quorate_protocols::paxos::multi::{self, MultiPaxos};
use quorate_protocols::paxos::quorums::{Quorums, System};
use quorate_protocols::paxos::single::{self, SinglePaxos};
use quorate_protocols::paxos::{Ballot, Broken, Config};
use quorate_protocols::{Input, Note, Outbox, Output, Protocol};

use crate::single_node::Node;

const X: Key = Key(0);

fn config() -> Config {
    Config {
        quorums: Quorums {
            nodes: 5,
            system: System::Majority,
            apart: false,
        },
        back_off: true,
        broken: Broken::default(),
        patience: Micros::from_millis(250),
    }
}

impl<P: Protocol> Node<P> {
    fn ask(&mut self, client: u8, number: u32, command: Command) -> &mut Node<P> {
        let id = id(client, number);
        self.input(Input::Request { id, command })
    }

    fn restart(&mut self) -> &mut Node<P> {
        let mut out = Outbox::default();
        self.volatile = self
            .protocol
            .start(self.me, &mut self.durable, true, &mut out);
        self.said = out.outputs;
        self
    }

    /// Returns the only message sent in the most recent step.
    fn reply(&self) -> &P::Message {
        let mut sent = self.said.iter().filter_map(|output| match output {
            Output::Send { message, .. } => Some(message),
            _ => None,
        });
        let first = sent.next().expect("the node replies");
        assert_eq!(sent.next(), None, "the node sends only one message");
        first
    }

    fn answers(&self) -> Vec<(RequestId, Response)> {
        let answers = self.said.iter().filter_map(|output| match output {
            Output::Answer { id, response } => Some((*id, *response)),
            _ => None,
        });
        answers.collect()
    }

    /// Returns the slots decided in the most recent step.
    fn decided(&self) -> Vec<u32> {
        let notes = self.said.iter().filter_map(|output| match output {
            Output::Note(Note::Decided { slot, .. }) => Some(*slot),
            _ => None,
        });
        notes.collect()
    }
}

/// Creates a ballot. `label` is the one-based node number, so `ballot(3, 2)` is displayed as 3.2.
fn ballot(round: u32, label: u8) -> Ballot {
    Ballot {
        round,
        node: NodeId(label - 1),
    }
}

fn id(client: u8, number: u32) -> RequestId {
    RequestId {
        client: ClientId(client),
        number,
    }
}

fn write(value: u32) -> Command {
    Command::Write { key: X, value }
}

/// Creates a write from a client that the tests do not otherwise use.
fn decree(value: u32) -> Decree {
    Decree {
        request: Some(id(9, value)),
        command: write(value),
    }
}
