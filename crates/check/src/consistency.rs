//! Online linearizability checking of the clients' history.
//!
//! A history is linearizable if each operation can be placed between its invocation and its
//! response such that all responses match those of a single copy of the data. A violation is
//! reported with a message and the conflicting operations. After a violation, the monitor falls
//! back to checking sequential consistency.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_linearizability::incremental::{IncrementalChecker, KeyStatus, OperationId};
use quorate_linearizability::sequential::{self, SequentialResult};
use quorate_linearizability::{Action, Conflict, Model, Value};

/// The search budget for checking one response.
const MAX_STEPS_PER_RESPONSE: u64 = 20_000;

/// A longer history is pruned to the operations that the checker still needs and the [`RETAINED_OPERATIONS`]
/// most recent ones.
const MAX_OPERATIONS: usize = 6_000;
const RETAINED_OPERATIONS: usize = 1_000;

/// The longest history that is checked for sequential consistency.
const MAX_SEQUENTIAL_OPERATIONS: usize = 80;
/// The maximum number of search states for that check.
const MAX_SEQUENTIAL_STATES: usize = 3_000;

/// A linearizability violation.
#[derive(Clone, PartialEq, Debug)]
pub struct ConsistencyViolation {
    pub step: u64,
    pub at: Micros,
    pub message: LocalizedMsg,
    /// The conflicting operations, starting with the one that could not be linearized.
    pub operations: Vec<RequestId>,
}

/// The result of checking a history against a consistency model.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Consistency {
    Consistent,
    Violated,
    /// The check exceeded its budget, or the history is incomplete.
    Unknown,
}

#[derive(Clone, Copy, Debug)]
struct Invocation {
    id: RequestId,
    command: Command,
}

/// Checks the operations of all clients as they complete.
#[derive(Clone, Debug)]
pub struct ConsistencyMonitor {
    /// Models each key as a compare-and-set register.
    registers: IncrementalChecker,
    /// Models each key as a string of digits that supports append, which is slower. Both checkers
    /// receive every operation.
    strings: IncrementalChecker,
    /// Whether each key has been appended to, in which case `strings` determines its result.
    appended: [bool; Key::COUNT as usize],
    /// The invocations, indexed by ticket.
    invocations: Vec<Invocation>,
    /// Operations that have neither completed nor been abandoned; at most one per client.
    pending: Vec<OperationId>,
    /// The history was pruned, so a value may stem from a write that is no longer known.
    pruned: bool,
    /// The search budget was exceeded, or the history is incomplete.
    inconclusive: bool,
    pub violation: Option<ConsistencyViolation>,
    /// `Ok` while the history is sequentially consistent; otherwise the result, and the step and
    /// time at which it was reached.
    sequential: Result<(), (Consistency, u64, Micros)>,
    pub response_count: u64,
}

impl Default for ConsistencyMonitor {
    fn default() -> Self {
        ConsistencyMonitor {
            registers: IncrementalChecker::new(Model::Cas, MAX_STEPS_PER_RESPONSE),
            strings: IncrementalChecker::new(Model::Kv, MAX_STEPS_PER_RESPONSE),
            appended: [false; Key::COUNT as usize],
            invocations: Vec::new(),
            pending: Vec::new(),
            pruned: false,
            inconclusive: false,
            violation: None,
            sequential: Ok(()),
            response_count: 0,
        }
    }
}

impl ConsistencyMonitor {
    /// Returns a monitor with an empty history.
    pub fn begin() -> Option<ConsistencyMonitor> {
        Some(ConsistencyMonitor::default())
    }

    /// Returns the first linearizability violation.
    pub fn violation(&self) -> Option<&ConsistencyViolation> {
        self.violation.as_ref()
    }

    /// Returns the number of responses checked.
    pub fn response_count(&self) -> u64 {
        self.response_count
    }

    pub fn verdict(&self) -> Consistency {
        match (&self.violation, self.inconclusive) {
            (Some(_), _) => Consistency::Violated,
            (None, true) => Consistency::Unknown,
            (None, false) => Consistency::Consistent,
        }
    }

    /// Returns the result for sequential consistency, and the step and time at which it stopped
    /// being `Consistent`.
    pub fn sequential(&self) -> (Consistency, Option<(u64, Micros)>) {
        match self.sequential {
            _ if self.violation.is_none() => (self.verdict(), None),
            Ok(()) => (Consistency::Consistent, None),
            Err((verdict, step, at)) => (verdict, Some((step, at))),
        }
    }

    /// Returns the number of operations retained.
    pub fn history_len(&self) -> usize {
        self.invocations.len()
    }

    /// Marks the history as incomplete, so that it is no longer reported as consistent.
    pub fn mark_incomplete(&mut self) {
        self.inconclusive = true;
    }

    /// Records an invocation. Commands without a key are ignored.
    pub fn on_invoke(&mut self, id: RequestId, command: Command) {
        let Some(key) = command.key() else { return };
        let index = usize::from(key.0 % Key::COUNT);
        self.appended[index] |= matches!(command, Command::Append { .. });
        let (client, key_id) = (id.client.0.into(), key.0.into());
        let action = action(&mut self.registers, Model::Cas, command, None);
        let ticket = self.registers.record_call(client, key_id, action);
        let action = self::action(&mut self.strings, Model::Kv, command, None);
        assert_eq!(ticket, self.strings.record_call(client, key_id, action));
        assert_eq!(ticket, self.invocations.len(), "tickets are consecutive");
        self.invocations.push(Invocation { id, command });
        self.pending.push(ticket);
    }

    /// Records and checks the outcome of a request. `Response::Indeterminate` means that the client gave
    /// up.
    pub fn on_response(&mut self, id: RequestId, response: Response, step: u64, at: Micros) {
        let is_request = |ticket: &OperationId| self.invocations[*ticket].id == id;
        let Some(index) = self.pending.iter().position(is_request) else {
            return;
        };
        let ticket = self.pending.swap_remove(index);
        let command = self.invocations[ticket].command;
        self.response_count += 1;
        let settle = |checker: &mut IncrementalChecker, model| -> KeyStatus {
            let key_state = match response {
                Response::Indeterminate => checker.abandon(ticket),
                Response::Failed => checker.record_failure(ticket),
                _ => {
                    let action = action(checker, model, command, Some(response));
                    checker.record_response(ticket, action)
                }
            };
            key_state.clone()
        };
        let as_register = settle(&mut self.registers, Model::Cas);
        let as_string = settle(&mut self.strings, Model::Kv);
        let key = command.key().expect("only keyed commands are recorded");
        let index = usize::from(key.0 % Key::COUNT);
        let key_state = if self.appended[index] {
            as_string
        } else {
            as_register
        };
        match key_state {
            KeyStatus::Linearizable => {}
            KeyStatus::Undecided => self.inconclusive = true,
            KeyStatus::NotLinearizable {
                failed_op,
                conflict,
            } if self.violation.is_none() => {
                let (reason, operations) = self.describe_conflict(key, failed_op, &conflict);
                self.violation = Some(ConsistencyViolation {
                    step,
                    at,
                    message: reason,
                    operations,
                });
            }
            KeyStatus::NotLinearizable { .. } => {}
        }
        if self.violation.is_some() && self.sequential.is_ok() {
            self.check_sequential(step, at);
        }
        if self.invocations.len() > MAX_OPERATIONS {
            self.prune();
        }
    }

    fn check_sequential(&mut self, step: u64, at: Micros) {
        let is_checkable = self.invocations.len() <= MAX_SEQUENTIAL_OPERATIONS && !self.pruned;
        let history = if self.appended.contains(&true) {
            self.strings.history()
        } else {
            self.registers.history()
        };
        let result = is_checkable.then(|| sequential::check(history, MAX_SEQUENTIAL_STATES));
        let verdict = match result {
            Some(SequentialResult::Consistent(_)) => return,
            Some(SequentialResult::Inconsistent) => Consistency::Violated,
            Some(SequentialResult::Undecided) | None => Consistency::Unknown,
        };
        self.sequential = Err((verdict, step, at));
    }

    /// Drops old operations that the checkers no longer need, and renumbers the tickets.
    fn prune(&mut self) {
        let total = self.invocations.len();
        let mut kept: Vec<OperationId> =
            (total.saturating_sub(RETAINED_OPERATIONS)..total).collect();
        kept.extend(
            self.registers
                .needed_operations()
                .chain(self.strings.needed_operations()),
        );
        kept.extend(&self.pending);
        kept.sort();
        kept.dedup();
        self.registers.retain(&kept);
        self.strings.retain(&kept);
        self.invocations = kept
            .iter()
            .map(|&ticket| self.invocations[ticket])
            .collect();
        for ticket in &mut self.pending {
            *ticket = kept
                .binary_search(ticket)
                .expect("pending operations are retained");
        }
        self.pruned = true;
    }

    /// Returns a description of the conflict and the operations involved.
    fn describe_conflict(
        &self,
        key: Key,
        blocked: OperationId,
        conflict: &Conflict,
    ) -> (LocalizedMsg, Vec<RequestId>) {
        let id = |ticket: OperationId| self.invocations[ticket].id;
        let shown = |value: Value| self.value_label(key, value);
        let generic_conflict = || {
            let reason = msg!("anomaly.no_order", client = id(blocked).client);
            (reason, vec![id(blocked)])
        };
        match *conflict {
            Conflict::NeverWritten { .. } if self.pruned => generic_conflict(),
            Conflict::NeverWritten { value } => {
                let client = id(blocked).client;
                let reason = msg!(
                    "anomaly.never_written",
                    client = client,
                    value = shown(value)
                );
                (reason, vec![id(blocked)])
            }
            Conflict::NotYetWritten { value, write } => {
                let (client, writer) = (id(blocked).client, id(write).client);
                let label = shown(value);
                let reason = msg!(
                    "anomaly.future_read",
                    client = client,
                    value = label,
                    writer = writer
                );
                (reason, vec![id(blocked), id(write)])
            }
            Conflict::StaleRead {
                old, new, newer_op, ..
            } => {
                let first = match self.invocations[newer_op].command {
                    Command::Read { .. } => {
                        msg!(
                            "anomaly.had_read",
                            client = id(newer_op).client,
                            value = shown(new)
                        )
                    }
                    _ => msg!(
                        "anomaly.had_written",
                        client = id(newer_op).client,
                        value = shown(new)
                    ),
                };
                let client = id(blocked).client;
                let reason = match self.invocations[blocked].command {
                    Command::CompareAndSwap { .. } => {
                        msg!(
                            "anomaly.stale_swap",
                            client = client,
                            value = shown(old),
                            earlier_op = first
                        )
                    }
                    _ => msg!(
                        "anomaly.stale",
                        client = client,
                        value = shown(old),
                        earlier_op = first
                    ),
                };
                (reason, vec![id(blocked), id(newer_op)])
            }
            Conflict::SwappedTwice { value, other } => {
                let (client, other_client) = (id(blocked).client, id(other).client);
                let reason = msg!(
                    "anomaly.double_swap",
                    client = client,
                    other_client = other_client,
                    value = shown(value)
                );
                (reason, vec![id(blocked), id(other)])
            }
            Conflict::NoValidOrder => generic_conflict(),
        }
    }

    /// Formats a value of `key` for a violation message.
    fn value_label(&self, key: Key, value: Value) -> LocalizedMsg {
        let checker = if self.appended[usize::from(key.0 % Key::COUNT)] {
            &self.strings
        } else {
            &self.registers
        };
        match checker.history().values.text(value).parse() {
            Ok(value) => msg!("anomaly.value", value = Command::Write { key, value }),
            Err(_) => msg!("anomaly.no_value", key = &*key.letter().to_string()),
        }
    }
}

/// Converts a command and its response to an action of `model`. The register model treats an append
/// as a no-op, since its result is ignored for keys that are appended to.
fn action(
    checker: &mut IncrementalChecker,
    model: Model,
    command: Command,
    response: Option<Response>,
) -> Action {
    let mut intern = |value: Option<u32>| match value {
        None => checker.intern(model.initial()),
        Some(value) => checker.intern(&value.to_string()),
    };
    match (command, model) {
        (Command::Write { value, .. }, _) => Action::Write(intern(Some(value))),
        (Command::Read { .. }, _) => match response {
            Some(Response::Done { value }) => Action::Read(Some(intern(value))),
            _ => Action::Read(None),
        },
        (Command::CompareAndSwap { from, to, .. }, _) => Action::Cas {
            from: intern(from),
            to: intern(Some(to)),
            succeeded: match response {
                Some(Response::Swapped { succeeded }) => Some(succeeded),
                _ => None,
            },
        },
        (Command::Append { digit, .. }, Model::Kv) => Action::Append(intern(Some(digit))),
        _ => Action::Read(None),
    }
}
