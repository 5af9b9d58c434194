//! The rules of Paxos one by one: what one node does with one input.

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

    /// The one message that it answered with.
    fn reply(&self) -> &P::Message {
        let mut sent = self.said.iter().filter_map(|output| match output {
            Output::Send { message, .. } => Some(message),
            _ => None,
        });
        let first = sent.next().expect("it answers");
        assert_eq!(sent.next(), None, "with one message");
        first
    }

    fn answers(&self) -> Vec<(RequestId, Response)> {
        let answers = self.said.iter().filter_map(|output| match output {
            Output::Answer { id, response } => Some((*id, *response)),
            _ => None,
        });
        answers.collect()
    }

    fn decided(&self) -> Vec<u32> {
        let notes = self.said.iter().filter_map(|output| match output {
            Output::Note(Note::Decided { slot, .. }) => Some(*slot),
            _ => None,
        });
        notes.collect()
    }
}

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

/// What a client of its own asked.
fn decree(value: u32) -> Decree {
    Decree {
        request: Some(id(9, value)),
        command: write(value),
    }
}
