//! Tests of the behavior specified in the Raft paper and Ongaro's dissertation. They run without
//! the simulator: each test fires timers and delivers messages explicitly.

mod election;
mod log;
mod members;
mod reads;

use std::collections::VecDeque;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::{Input, Outbox, Output, Protocol, State};
use quorate_protocols::raft::log::Entry;
use quorate_protocols::raft::membership::Membership;
use quorate_protocols::raft::{
    Config, Defects, Durable, Message, Raft, ReadMode, ReconfigMode, Role, Timer, Volatile,
    VoteReason,
};

struct NodeState {
    durable: Durable,
    volatile: Volatile,
}

/// A small cluster with a manually driven network.
struct TestCluster {
    raft: Raft,
    nodes: Vec<NodeState>,
    /// Undelivered messages, as (sender, receiver, message).
    in_flight: VecDeque<(NodeId, NodeId, Message)>,
    responses: Vec<(RequestId, Response)>,
    /// All messages delivered so far, in the same form.
    delivered: Vec<(NodeId, NodeId, Message)>,
    clock: Micros,
}

impl TestCluster {
    fn new(config: Config) -> TestCluster {
        let raft = Raft::new(config);
        let start = |i| {
            let mut durable = raft.initial_durable();
            let is_restart = false;
            let volatile = raft.start(NodeId(i), &mut durable, is_restart, &mut Outbox::default());
            NodeState { durable, volatile }
        };
        TestCluster {
            nodes: (0..config.nodes).map(start).collect(),
            raft,
            in_flight: VecDeque::new(),
            responses: Vec::new(),
            delivered: Vec::new(),
            clock: Micros::ZERO,
        }
    }

    fn step(&mut self, node: u8, input: Input<Raft>) {
        let NodeState { durable, volatile } = &mut self.nodes[usize::from(node)];
        let state = State {
            durable,
            volatile,
            clock: self.clock,
        };
        let mut out = Outbox::default();
        self.raft.step(NodeId(node), state, input, &mut out);
        for output in out.outputs {
            match output {
                Output::Send { to, message } => {
                    self.in_flight.push_back((NodeId(node), to, message));
                }
                Output::Respond { id, response } => self.responses.push((id, response)),
                _ => {}
            }
        }
    }

    fn fire_timer(&mut self, node: u8, timer: Timer) {
        self.step(node, Input::Timeout(timer));
    }

    fn submit(&mut self, node: u8, number: u32, command: Command) -> RequestId {
        let id = RequestId {
            client: ClientId(0),
            number,
        };
        self.step(
            node,
            Input::Request {
                id,
                command,
                replicas: None,
            },
        );
        id
    }

    /// Delivers messages between the nodes in `among` until none remain. Drops all other messages.
    fn deliver(&mut self, among: &[u8]) {
        self.deliver_filtered(among, |_| true);
    }

    /// Like `deliver`, but also drops the messages for which `filter` returns `false`.
    fn deliver_filtered(&mut self, among: &[u8], filter: fn(&Message) -> bool) {
        while let Some((from, to, message)) = self.in_flight.pop_front() {
            if among.contains(&from.0) && among.contains(&to.0) && filter(&message) {
                self.delivered.push((from, to, message.clone()));
                self.step(to.0, Input::Message { from, message });
            }
        }
    }

    fn restart(&mut self, node: u8) {
        let NodeState { durable, volatile } = &mut self.nodes[usize::from(node)];
        let is_restart = true;
        *volatile = self
            .raft
            .start(NodeId(node), durable, is_restart, &mut Outbox::default());
    }

    /// Elects `node` with the votes of the nodes in `among`.
    fn elect(&mut self, node: u8, among: &[u8]) {
        self.fire_timer(node, Timer::Election);
        self.deliver(among);
        assert!(self.is_leader(node), "node {node} should win the election");
    }

    fn is_leader(&self, node: u8) -> bool {
        matches!(self.nodes[usize::from(node)].volatile.role, Role::Leader(_))
    }

    /// Returns the term of each entry in a node's log.
    fn log_terms(&self, node: u8) -> Vec<u32> {
        let log = &self.nodes[usize::from(node)].durable.log;
        log.entries_from(0).map(|entry| entry.term).collect()
    }

    fn commit_index(&self, node: u8) -> u32 {
        self.nodes[usize::from(node)].volatile.commit_index
    }

    fn term(&self, node: u8) -> u32 {
        self.nodes[usize::from(node)].durable.current_term
    }

    /// Appends entries with the given terms to a node's log. Each writes a value that is unique to
    /// its term and slot.
    fn seed_log(&mut self, node: u8, terms: &[u32]) {
        let NodeState { durable, .. } = &mut self.nodes[usize::from(node)];
        for (slot, &term) in (0..).zip(terms) {
            let command = write(term * 100 + slot);
            let log_command = LogCommand {
                request: None,
                command,
            };
            durable.log.push(Entry {
                term,
                log_command,
                extra: None,
            });
            durable.current_term = durable.current_term.max(term);
        }
    }
}

fn write(value: u32) -> Command {
    Command::Write { key: Key(0), value }
}

const READ: Command = Command::Read { key: Key(0) };

fn node_set(nodes: &[u8]) -> NodeSet {
    nodes.iter().map(|&node| NodeId(node)).collect()
}

fn is_not_append(message: &Message) -> bool {
    !matches!(message, Message::AppendEntries { .. })
}

const ALL_FIVE_NODES: [u8; 5] = [0, 1, 2, 3, 4];
