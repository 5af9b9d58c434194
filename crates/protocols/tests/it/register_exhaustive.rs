//! Exhaustive search of the register with three nodes and three operations, over every message
//! order and loss. It is linearizable with R + W > N, a query phase and write-back, and not without
//! any one of them.
//!
//! The search is deliberately an independent oracle: it shares no code with the model checker or
//! the simulator, so a bug in those cannot hide a bug in the register.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use quorate_check::consistency::{Consistency, ConsistencyMonitor};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::{Input, Outbox, Output, Protocol, State};
use quorate_protocols::register::{Durable, Message, Register, ReplicaSelection, Volatile};

const X: Key = Key(0);

/// An operation of the workload.
#[derive(Clone, Copy)]
struct Operation {
    /// The node that receives the request.
    node: NodeId,
    command: Command,
    /// The index of an operation that must return before this one is invoked.
    after: Option<usize>,
}

const fn write(node: u8, value: u32, after: Option<usize>) -> Operation {
    let command = Command::Write { key: X, value };
    Operation {
        node: NodeId(node),
        command,
        after,
    }
}

const fn read(node: u8, after: Option<usize>) -> Operation {
    Operation {
        node: NodeId(node),
        command: Command::Read { key: X },
        after,
    }
}

/// One write, concurrent with two sequential reads.
const WRITE_AND_TWO_READS: [Operation; 3] = [write(0, 7, None), read(1, None), read(2, Some(1))];

/// Two sequential writes at different nodes, then a read. The second write goes to the node with
/// the lower ID, which loses the tie if the version counters are equal.
const TWO_WRITES_AND_A_READ: [Operation; 3] =
    [write(1, 4, None), write(0, 7, Some(0)), read(2, Some(1))];

/// The global state. Time is not modeled and timers never fire.
#[derive(Clone, Hash)]
struct GlobalState {
    nodes: Vec<(Durable, Volatile)>,
    in_flight: Vec<(NodeId, NodeId, Message)>,
    /// Invocations (`None`) and responses in order, each with the index of its operation.
    history: Vec<(usize, Option<Response>)>,
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn request_id(op: usize) -> RequestId {
    RequestId {
        client: ClientId(op as u8),
        number: 1,
    }
}

impl GlobalState {
    fn new(register: &Register) -> GlobalState {
        let node = |me: u8| {
            let mut durable = register.initial_durable();
            let is_restart = false;
            let volatile =
                register.start(NodeId(me), &mut durable, is_restart, &mut Outbox::default());
            (durable, volatile)
        };
        GlobalState {
            nodes: (0..register.size()).map(node).collect(),
            in_flight: Vec::new(),
            history: Vec::new(),
        }
    }

    fn step(&mut self, register: &Register, me: NodeId, input: Input<Register>) {
        let (durable, volatile) = &mut self.nodes[me.index()];
        let mut out = Outbox::default();
        let state = State {
            durable,
            volatile,
            clock: Micros::ZERO,
        };
        register.step(me, state, input, &mut out);
        for output in out.outputs {
            match output {
                Output::Send { to, message } => self.in_flight.push((me, to, message)),
                Output::Respond { id, response } => {
                    self.history.push((id.client.index(), Some(response)));
                }
                _ => {}
            }
        }
        // Drop queries and replies of completed operations, which have no effect.
        let awaits = |node: NodeId, id: RequestId| {
            let operations = &self.nodes[node.index()].1.operations;
            operations.values().any(|op| op.id == id)
        };
        self.in_flight.retain(|(from, to, message)| match message {
            Message::Query { id, .. } => awaits(*from, *id),
            Message::QueryReply { id, .. } | Message::StoreAck { id, .. } => awaits(*to, *id),
            _ => true,
        });
        self.in_flight.sort_by_cached_key(hash);
    }

    /// Returns the states reachable by invoking one operation or delivering one message.
    fn successors(&self, register: &Register, workload: &[Operation]) -> Vec<GlobalState> {
        let is_invoked = |op: usize| self.history.contains(&(op, None));
        let has_returned = |op: usize| {
            let mut events = self.history.iter();
            events.any(|(event_op, response)| *event_op == op && response.is_some())
        };
        let mut next = Vec::new();
        for (op, operation) in workload.iter().enumerate() {
            if is_invoked(op) || operation.after.is_some_and(|before| !has_returned(before)) {
                continue;
            }
            let mut state = self.clone();
            state.history.push((op, None));
            let command = operation.command;
            state.step(
                register,
                operation.node,
                Input::Request {
                    id: request_id(op),
                    command,
                    replicas: None,
                },
            );
            next.push(state);
        }
        for index in 0..self.in_flight.len() {
            let mut state = self.clone();
            let (from, to, message) = state.in_flight.remove(index);
            state.step(register, to, Input::Message { from, message });
            next.push(state);
        }
        next
    }

    fn verdict(&self, workload: &[Operation]) -> Consistency {
        let mut monitor = ConsistencyMonitor::default();
        for &(op, response) in &self.history {
            match response {
                None => monitor.on_invoke(request_id(op), workload[op].command),
                Some(response) => monitor.on_response(request_id(op), response, 0, Micros::ZERO),
            }
        }
        monitor.verdict()
    }
}

/// Searches the state space depth-first. Returns whether all histories are linearizable, and the
/// number of states visited.
fn check_linearizable(register: Register, workload: &[Operation]) -> (bool, usize) {
    let mut visited = BTreeSet::new();
    let mut stack = vec![GlobalState::new(&register)];
    while let Some(state) = stack.pop() {
        for next in state.successors(&register, workload) {
            if next.history.len() > state.history.len()
                && next.verdict(workload) != Consistency::Consistent
            {
                return (false, visited.len());
            }
            if visited.insert(hash(&next)) {
                stack.push(next);
            }
        }
        assert!(
            visited.len() < 2_000_000,
            "the state space is unexpectedly large"
        );
    }
    (true, visited.len())
}

#[test]
fn reads_need_intersecting_quorums_and_write_back() {
    for read_quorum in 1..=3 {
        for write_quorum in 1..=3 {
            for write_back in [true, false] {
                let config = Register {
                    read_quorum: Quorum::of_size(read_quorum),
                    write_quorum: Quorum::of_size(write_quorum),
                    write_back,
                    ..Register::atomic(3)
                };
                let (is_linearizable, states) = check_linearizable(config, &WRITE_AND_TWO_READS);
                println!(
                    "R={read_quorum} W={write_quorum} write-back {write_back}: {is_linearizable}, {states} states"
                );
                // With R = N a read sees everything that an earlier read saw, even without
                // write-back.
                let expected = read_quorum + write_quorum > 3 && (write_back || read_quorum == 3);
                assert_eq!(
                    is_linearizable, expected,
                    "R={read_quorum} W={write_quorum} write-back {write_back}"
                );
            }
        }
    }
}

#[test]
fn writes_need_intersecting_quorums_and_query_phase() {
    for query_phase in [true, false] {
        for (read_quorum, write_quorum) in [(2, 2), (3, 1), (1, 3), (1, 2)] {
            let config = Register {
                read_quorum: Quorum::of_size(read_quorum),
                write_quorum: Quorum::of_size(write_quorum),
                query_before_write: query_phase,
                ..Register::atomic(3)
            };
            let (is_linearizable, states) = check_linearizable(config, &TWO_WRITES_AND_A_READ);
            println!(
                "R={read_quorum} W={write_quorum} query phase {query_phase}: {is_linearizable}, {states} states"
            );
            // With W = N the coordinator's own replica is always current, so no query phase is
            // needed.
            let expected = read_quorum + write_quorum > 3 && (query_phase || write_quorum == 3);
            assert_eq!(
                is_linearizable, expected,
                "R={read_quorum} W={write_quorum} query phase {query_phase}"
            );
        }
    }
}

#[test]
fn replica_selection_preserves_linearizability() {
    for selection in [
        ReplicaSelection::Random,
        ReplicaSelection::LeastLoaded,
        ReplicaSelection::Nearest,
    ] {
        let config = Register {
            selection,
            ..Register::atomic(3)
        };
        assert!(
            check_linearizable(config.clone(), &WRITE_AND_TWO_READS).0,
            "{selection:?}"
        );
        assert!(
            check_linearizable(config, &TWO_WRITES_AND_A_READ).0,
            "{selection:?}"
        );
    }
}
