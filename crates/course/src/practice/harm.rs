//! Detects the safety violations that a student can see.
//!
//! Each harm violates one of the protocol's properties, but not every violation is a harm. A value
//! that *could* be lost is not, and neither is a conflict that involves no client's write.

use std::collections::{BTreeMap, VecDeque};

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::{ProtocolEvent, Slot};
use quorate_run::any::AnyProtocol;
use quorate_sim::observer::{Observer, SimEvent};
use serde::{Deserialize, Serialize};

/// The number of recent slots, terms and operations that the detector remembers.
const MAX_REMEMBERED: usize = 64;

/// The value of the first generated write, which is unlikely to be mistaken for a term or an index.
const FIRST_VALUE: u32 = 7;

/// A visible safety violation.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Harm {
    TwoLeaders {
        term: u32,
        first: NodeId,
        second: NodeId,
    },
    /// A later leader committed something else in place of an acknowledged write.
    LostWrite {
        client: ClientId,
        write: Command,
        leader: NodeId,
    },
    /// Two nodes committed different commands in one slot of the log.
    ConflictingCommits {
        slot: Slot,
        first: DecidedValue,
        second: DecidedValue,
    },
    /// Single-decree Paxos chose two values for one key.
    TwoValuesChosen {
        first: DecidedValue,
        second: DecidedValue,
    },
    /// A read missed a value that had been acknowledged or read before it began.
    StaleRead {
        client: ClientId,
        key: Key,
        returned: Option<u32>,
        missed: u32,
    },
}

/// A command and the node that decided it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct DecidedValue {
    pub node: NodeId,
    pub command: Command,
}

impl Harm {
    pub(super) fn headline(self) -> LocalizedMsg {
        match self {
            Harm::TwoLeaders { .. } => msg!("practice.harm.two_leaders"),
            Harm::LostWrite { .. } => msg!("practice.harm.lost_write"),
            Harm::ConflictingCommits { .. } => msg!("practice.harm.conflict"),
            Harm::TwoValuesChosen { .. } => msg!("practice.harm.two_values"),
            Harm::StaleRead { .. } => msg!("practice.harm.stale_read"),
        }
    }

    pub(super) fn description(self) -> LocalizedMsg {
        match self {
            Harm::TwoLeaders {
                term,
                first,
                second,
            } => msg!(
                "violation.election_safety",
                node = first,
                other_node = second,
                term = term
            ),
            Harm::LostWrite {
                client,
                write,
                leader,
            } => msg!(
                "practice.harm.lost_write.detail",
                client = client,
                write = write,
                node = leader
            ),
            Harm::ConflictingCommits {
                slot,
                first,
                second,
            } => msg!(
                "practice.harm.conflict.detail",
                position = slot + 1,
                node = first.node,
                value = first.command,
                other_node = second.node,
                other_value = second.command
            ),
            Harm::TwoValuesChosen { first, second } => msg!(
                "practice.harm.two_values.detail",
                node = first.node,
                value = first.command,
                other_node = second.node,
                other_value = second.command
            ),
            Harm::StaleRead {
                client,
                key,
                returned,
                missed,
            } => {
                let missed = Command::Write { key, value: missed };
                match returned {
                    Some(value) => msg!(
                        "practice.harm.stale_read.detail",
                        client = client,
                        returned = Command::Write { key, value },
                        missed = missed
                    ),
                    None => msg!(
                        "practice.harm.empty_read.detail",
                        client = client,
                        missed = missed
                    ),
                }
            }
        }
    }
}

/// The kind of state that a protocol replicates, which determines the applicable safety violations.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Replicated {
    Log,
    SingleValue,
    Register,
}

/// A client operation.
#[derive(Clone, Copy)]
struct Operation {
    id: RequestId,
    command: Command,
    invoked_at: Micros,
    /// Set once the client is told that the operation succeeded.
    completed_at: Option<Micros>,
    /// The value that the operation wrote or read.
    value: Option<u32>,
}

/// Observes a simulation and records harm.
#[derive(Clone)]
pub(super) struct HarmDetector {
    pub harm: Option<Harm>,
    /// The number of client writes committed so far.
    pub committed_writes: u32,
    replicated: Replicated,
    /// Whether a term may have only one leader. In Multi-Paxos, two ballots can share a round.
    has_exclusive_terms: bool,
    /// Whether a read returns the key's latest value. The majority vote and single-decree Paxos
    /// only decide values.
    serves_reads: bool,
    now: Micros,
    /// The latest leader of each term.
    leaders: BTreeMap<u32, NodeId>,
    /// The first decision in each slot, and the node that made it.
    decisions: BTreeMap<Slot, (NodeId, LogCommand)>,
    /// In order of invocation.
    operations: VecDeque<Operation>,
}

impl HarmDetector {
    pub fn new(protocol: &AnyProtocol) -> HarmDetector {
        HarmDetector {
            harm: None,
            committed_writes: 0,
            replicated: match protocol {
                AnyProtocol::Register(_) => Replicated::Register,
                AnyProtocol::SinglePaxos(_) => Replicated::SingleValue,
                _ => Replicated::Log,
            },
            has_exclusive_terms: !matches!(protocol, AnyProtocol::MultiPaxos(_)),
            serves_reads: matches!(
                protocol,
                AnyProtocol::Register(_) | AnyProtocol::Raft(_) | AnyProtocol::MultiPaxos(_)
            ),
            now: Micros::ZERO,
            leaders: BTreeMap::new(),
            decisions: BTreeMap::new(),
            operations: VecDeque::new(),
        }
    }

    /// Returns the key of the most recent operation.
    pub fn current_key(&self) -> Key {
        let last = self.operations.back();
        last.and_then(|op| op.command.key()).unwrap_or(Key(0))
    }

    /// Returns a value that differs from those of recent operations.
    pub fn unused_value(&self) -> u32 {
        let highest = self.operations.iter().filter_map(|op| op.value).max();
        highest.map_or(FIRST_VALUE, |value| value.wrapping_add(1))
    }

    fn on_elected(&mut self, node: NodeId, term: u32) -> Option<Harm> {
        let first = self.leaders.insert(term, node).unwrap_or(node);
        if self.leaders.len() > MAX_REMEMBERED {
            self.leaders.pop_first();
        }
        (self.has_exclusive_terms && first != node).then_some(Harm::TwoLeaders {
            term,
            first,
            second: node,
        })
    }

    fn on_decided(&mut self, node: NodeId, slot: Slot, decided: LogCommand) -> Option<Harm> {
        let Some(&(first_node, earlier)) = self.decisions.get(&slot) else {
            self.committed_writes += u32::from(is_write(decided.command));
            self.decisions.insert(slot, (node, decided));
            if self.decisions.len() > MAX_REMEMBERED {
                self.decisions.pop_first();
            }
            return None;
        };
        let involves_write = is_write(earlier.command) || is_write(decided.command);
        if earlier.command == decided.command || !involves_write {
            return None;
        }
        let first = DecidedValue {
            node: first_node,
            command: earlier.command,
        };
        let second = DecidedValue {
            node,
            command: decided.command,
        };
        if self.replicated == Replicated::SingleValue {
            return Some(Harm::TwoValuesChosen { first, second });
        }
        let is_latest_leader = self.leaders.values().next_back() == Some(&node);
        let acknowledged = self.operations.iter().find(|op| {
            Some(op.id) == earlier.request && is_write(op.command) && op.completed_at.is_some()
        });
        Some(match acknowledged {
            Some(op) if is_latest_leader => Harm::LostWrite {
                client: op.id.client,
                write: op.command,
                leader: node,
            },
            _ => Harm::ConflictingCommits {
                slot,
                first,
                second,
            },
        })
    }

    /// Looks for an operation that saw another value strictly between the write of the value that
    /// `read` returned and `read` itself.
    fn check_read(&self, read: Operation, key: Key) -> Option<Harm> {
        let same_key = || {
            let operations = self.operations.iter();
            operations.filter(|op| op.command.key() == Some(key))
        };
        // The value that an append or a compare-and-swap leaves behind is not tracked.
        if same_key().any(|op| is_write(op.command) && op.value.is_none()) {
            return None;
        }
        let written_by = match read.value {
            None => Micros::ZERO,
            Some(value) => {
                let mut writes =
                    same_key().filter(|op| op.command == Command::Write { key, value });
                // A write that has not completed may take effect at any time.
                let first = writes.next()?.completed_at?;
                writes.try_fold(first, |latest, op| Some(latest.max(op.completed_at?)))?
            }
        };
        let is_between = |op: &&Operation| {
            op.invoked_at > written_by && op.completed_at.is_some_and(|at| at < read.invoked_at)
        };
        let between = same_key().filter(is_between);
        let missed = between
            .filter_map(|op| op.value)
            .rfind(|value| Some(*value) != read.value)?;
        Some(Harm::StaleRead {
            client: read.id.client,
            key,
            returned: read.value,
            missed,
        })
    }
}

impl Observer<AnyProtocol> for HarmDetector {
    fn on_event(&mut self, at: Micros, _: SimEvent<AnyProtocol>) {
        self.now = at;
    }

    fn on_protocol_event(&mut self, node: NodeId, event: ProtocolEvent) {
        let harm = match event {
            ProtocolEvent::BecameLeader { term } => self.on_elected(node, term),
            ProtocolEvent::Decided { slot, log_command } => {
                self.on_decided(node, slot, log_command)
            }
            ProtocolEvent::WriteCommitted { .. } => {
                self.committed_writes += 1;
                None
            }
            _ => None,
        };
        // One step can commit several slots. A lost write among them is the clearest harm.
        if self.harm.is_none() || matches!(harm, Some(Harm::LostWrite { .. })) {
            self.harm = harm;
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        if self.operations.len() == MAX_REMEMBERED {
            self.operations.pop_front();
        }
        self.operations.push_back(Operation {
            id,
            command,
            invoked_at: self.now,
            completed_at: None,
            value: match command {
                Command::Write { value, .. } => Some(value),
                _ => None,
            },
        });
    }

    fn on_response(&mut self, id: RequestId, response: Response) {
        let operation = self.operations.iter_mut().rfind(|op| op.id == id);
        let (Some(operation), Response::Done { value }) = (operation, response) else {
            return;
        };
        operation.completed_at = Some(self.now);
        if let Command::Read { key } = operation.command
            && self.serves_reads
        {
            operation.value = value;
            let read = *operation;
            self.harm = self.harm.or(self.check_read(read, key));
        }
    }
}

fn is_write(command: Command) -> bool {
    matches!(
        command,
        Command::Write { .. } | Command::Append { .. } | Command::CompareAndSwap { .. }
    )
}

#[cfg(test)]
mod tests {
    use quorate_protocol_api::params::ParamValue;
    use quorate_run::build_protocol;
    use quorate_sim::scenario::{Scenario, catalog};

    use super::*;

    fn harm_after(scenario: &Scenario, events: [ProtocolEvent; 2]) -> Option<Harm> {
        let protocol = build_protocol(scenario).expect("the scenario is valid");
        let mut detector = HarmDetector::new(&protocol);
        detector.on_protocol_event(NodeId(0), events[0]);
        detector.on_protocol_event(NodeId(1), events[1]);
        detector.harm
    }

    #[test]
    fn two_leaders_are_a_harm_in_raft_but_not_in_multi_paxos() {
        let elections = [ProtocolEvent::BecameLeader { term: 1 }; 2];
        let raft = catalog::default_for_protocol("raft");
        assert!(harm_after(&raft, elections).is_some());
        let mut paxos = catalog::default_for_protocol("paxos");
        paxos.set_param("mode", ParamValue::Text("multi".to_owned()));
        assert_eq!(harm_after(&paxos, elections), None);
    }

    #[test]
    fn conflict_is_a_harm_only_if_it_involves_a_write() {
        let raft = catalog::default_for_protocol("raft");
        let against_noop = |command| {
            let decided = [Command::Noop, command].map(|command| ProtocolEvent::Decided {
                slot: 0,
                log_command: LogCommand {
                    request: None,
                    command,
                },
            });
            harm_after(&raft, decided)
        };
        let key = Key(0);
        assert_eq!(against_noop(Command::Read { key }), None);
        assert!(against_noop(Command::Write { key, value: 7 }).is_some());
    }
}
