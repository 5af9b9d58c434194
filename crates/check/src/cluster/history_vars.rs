//! History variables: auxiliary state that properties need but no node stores.
//!
//! They are part of the global state, because two executions can reach the same node states with
//! different histories.

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Decree, RequestId, Response};
use quorate_linearizability::{Action, CheckResult, History, Model, Operation};
use quorate_protocols::{Note, Slot};

use super::Tracked;
use crate::predicates::Membership;

/// An update to the history variables.
///
/// Unlike the monitor's [`Fact`](crate::monitor::Fact), it omits everything that properties do not
/// depend on, such as which node decided, so that equivalent transitions share a cache entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum HistoryEvent {
    Decided {
        slot: Slot,
        decree: Decree,
    },
    /// A write completed, in a protocol without log slots.
    Wrote,
    Leads {
        node: NodeId,
        term: u32,
    },
    Reconfigured(Membership),
    Asked {
        id: RequestId,
        command: Command,
    },
    Settled {
        id: RequestId,
        response: Response,
    },
}

impl HistoryEvent {
    /// Converts a protocol event, or returns `None` if no property depends on it.
    pub(super) fn noted(node: NodeId, note: Note) -> Option<HistoryEvent> {
        match note {
            Note::Decided { slot, decree } => Some(HistoryEvent::Decided { slot, decree }),
            Note::Wrote { .. } => Some(HistoryEvent::Wrote),
            Note::Leads { term } => Some(HistoryEvent::Leads { node, term }),
            // The initial configuration is implied by the protocol's settings.
            Note::Voters {
                below,
                voters,
                joining,
            } if below > 0 => Some(HistoryEvent::Reconfigured(Membership {
                below,
                voters,
                joining,
            })),
            _ => None,
        }
    }

    pub(super) fn is_tracked(&self, tracked: Tracked) -> bool {
        match self {
            HistoryEvent::Decided { .. } | HistoryEvent::Wrote | HistoryEvent::Reconfigured(_) => {
                tracked.decisions
            }
            HistoryEvent::Leads { .. } => tracked.leaders,
            HistoryEvent::Asked { .. } | HistoryEvent::Settled { .. } => tracked.history,
        }
    }
}

/// The part of an execution's history that properties refer to.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Record {
    /// The first value decided for each slot, sorted by slot.
    pub decided: Vec<(Slot, Decree)>,
    /// Two different values were decided for one slot.
    pub disagreed: bool,
    /// A write completed, in a protocol without log slots.
    pub wrote: bool,
    /// The first leader of each term, sorted by term.
    leaders: Vec<(u32, NodeId)>,
    /// Two nodes were leader in the same term.
    pub two_led: bool,
    pub membership: Option<Membership>,
    /// The leader at the time of the last decision, unless an election has happened since. Always
    /// `None` if not tracked.
    pub working: Option<NodeId>,
    remembers_work: bool,
    /// The operations of each client, in invocation order.
    pasts: Vec<Vec<Past>>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Past {
    command: Command,
    /// The number of completed operations of each client at invocation. Clients have one
    /// outstanding request at a time, so this fully determines the real-time order.
    before: Vec<u8>,
    answer: Option<Response>,
}

impl Record {
    pub fn new(clients: u8, remembers_work: bool) -> Record {
        Record {
            remembers_work,
            pasts: vec![Vec::new(); clients.into()],
            ..Record::default()
        }
    }

    pub fn take_in(&mut self, fact: HistoryEvent) {
        match fact {
            HistoryEvent::Decided { slot, decree } => {
                match self.decided.binary_search_by_key(&slot, |first| first.0) {
                    Ok(at) => self.disagreed |= self.decided[at].1 != decree,
                    Err(at) => self.decided.insert(at, (slot, decree)),
                }
                let latest = self.leaders.last().map(|(_, node)| *node);
                self.working = latest.filter(|_| self.remembers_work);
            }
            HistoryEvent::Reconfigured(membership) => {
                if membership.supersedes(self.membership) {
                    self.membership = Some(membership);
                }
            }
            HistoryEvent::Wrote => self.wrote = true,
            HistoryEvent::Leads { node, term } => {
                match self.leaders.binary_search_by_key(&term, |first| first.0) {
                    Ok(at) => self.two_led |= self.leaders[at].1 != node,
                    Err(at) => self.leaders.insert(at, (term, node)),
                }
                self.working = None;
            }
            HistoryEvent::Asked { id, command } => {
                let answered = |past: &Vec<Past>| past.iter().filter(|p| p.is_answered()).count();
                let before = self.pasts.iter().map(|p| answered(p) as u8).collect();
                self.pasts[id.client.index()].push(Past {
                    command,
                    before,
                    answer: None,
                });
            }
            HistoryEvent::Settled { id, response } => {
                let last = self.pasts[id.client.index()].last_mut();
                let last = last.expect("a response follows its invocation");
                debug_assert!(last.answer.is_none(), "a request completes only once");
                last.answer = Some(response);
            }
        }
    }

    pub fn is_linearizable(&self) -> bool {
        let (_, verdict) = quorate_linearizability::check(self.history(), u64::MAX);
        matches!(verdict, CheckResult::Linearizable { .. })
    }

    /// Builds a history with synthetic timestamps.
    ///
    /// The total number of completed operations is monotonic, so it serves as the invocation time.
    /// A response is placed just before the first invocation that counts it.
    fn history(&self) -> History {
        let asked_at = |past: &Past| 2 * past.before.iter().map(|&n| i64::from(n)).sum::<i64>();
        let all = || self.pasts.iter().flatten();
        let swaps = all().any(|past| matches!(past.command, Command::Swap { .. }));
        let appends = all().any(|past| matches!(past.command, Command::Append { .. }));
        // A workload that mixes both uses the string model, and its swaps are ignored.
        let mut history = History::new(match (appends, swaps) {
            (true, _) => Model::Kv,
            (false, true) => Model::Cas,
            (false, false) => Model::Register,
        });
        for (client, pasts) in self.pasts.iter().enumerate() {
            let mut answered_before = 0;
            for past in pasts {
                let counted = all().filter(|later| later.before[client] > answered_before);
                let next = counted.map(asked_at).min().unwrap_or(i64::MAX);
                let returned = past.is_answered().then_some(next - 1);
                answered_before += u8::from(past.is_answered());
                let (Some(key), Some(action)) = (past.command.key(), past.action(&mut history))
                else {
                    continue;
                };
                history.operations.push(Operation {
                    client: client as u32,
                    key: key.0.into(),
                    action,
                    call: asked_at(past),
                    returned,
                });
            }
        }
        history
    }
}

impl Past {
    /// Returns whether the client knows that the operation took effect.
    fn is_answered(&self) -> bool {
        matches!(
            self.answer,
            Some(Response::Done { .. } | Response::Swapped { .. })
        )
    }

    /// Converts the operation for the linearizability checker. Returns `None` if it neither changed
    /// nor observed anything.
    fn action(&self, history: &mut History) -> Option<Action> {
        let strings = history.model == Model::Kv;
        let mut spelt = |value: Option<u32>| match value {
            None => quorate_linearizability::history::INITIAL,
            Some(value) => history.values.intern(&value.to_string()),
        };
        if self.answer == Some(Response::Failed) {
            return None;
        }
        Some(match (self.command, self.answer) {
            (Command::Nothing | Command::Members { .. }, _) => return None,
            (Command::Write { value, .. }, _) => Action::Write(spelt(Some(value))),
            (Command::Read { .. }, Some(Response::Done { value })) => {
                Action::Read(Some(spelt(value)))
            }
            (Command::Read { .. }, _) => Action::Read(None),
            (Command::Append { digit, .. }, _) => Action::Append(spelt(Some(digit))),
            (Command::Swap { .. }, _) if strings => return None,
            (Command::Swap { from, to, .. }, answer) => Action::Cas {
                from: spelt(from),
                to: spelt(Some(to)),
                worked: match answer {
                    Some(Response::Swapped { worked }) => Some(worked),
                    _ => None,
                },
            },
        })
    }
}
