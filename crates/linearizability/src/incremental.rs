//! Online linearizability checking of operations as they complete.
//!
//! A key is rechecked on every response, but only from its last *cut*: a quiescent point at which
//! all of its operations had either returned or been abandoned. The history before a cut is
//! summarized as the set of possible final states, each with the abandoned operations that took
//! effect. The cost of a response therefore depends on the current busy period, not on the length
//! of the run.

use std::collections::BTreeMap;

use crate::attempt::{Answer, Attempt, BYTES_MAX, spans};
use crate::conflict::{Clash, clash};
use crate::history::{Action, History, INITIAL, Model, Operation, Value};
use crate::problem::{After, Problem, Start};
use crate::search::{End, Goal, Search};

/// An operation's index in the checker's history, assigned when it is called.
pub type Ticket = usize;

/// The result for one key so far.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum KeyState {
    Fine,
    /// The key has not been linearizable since the response to `blocked`.
    Broken {
        blocked: Ticket,
        clash: Clash,
    },
    /// A check exceeded its limits, and the key is no longer tracked.
    Lost,
}

#[derive(Clone, Debug)]
struct Followed {
    /// The possible states at the last cut.
    starts: Vec<Start>,
    /// Operations called after the last cut, and abandoned ones that may still take effect.
    operations: Vec<Ticket>,
    /// The number of operations that have neither returned nor been abandoned.
    open: usize,
    standing: KeyState,
}

/// A key with more possible states than this at a cut becomes undecided.
const STARTS_MAX: usize = 4_096;

/// An online checker for any number of keys. It is plain data, so it can be part of a snapshot.
#[derive(Clone, Debug)]
pub struct Live {
    /// All retained operations. Timestamps come from a logical clock that counts calls and
    /// responses.
    history: History,
    keys: BTreeMap<u32, Followed>,
    now: i64,
    /// The step budget of each check.
    steps: u64,
}

impl Live {
    pub fn new(model: Model, steps: u64) -> Live {
        Live {
            history: History::new(model),
            keys: BTreeMap::new(),
            now: 0,
            steps,
        }
    }

    /// Interns a value for use in an [`Action`].
    pub fn value(&mut self, spelling: &str) -> Value {
        self.history.values.intern(spelling)
    }

    /// Returns the retained operations, indexed by [`Ticket`].
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Records a call. Any response in `action` is ignored.
    pub fn call(&mut self, client: u32, key: u32, action: Action) -> Ticket {
        let ticket = self.history.operations.len();
        self.now += 1;
        self.history.operations.push(Operation {
            client,
            key,
            action,
            call: self.now,
            returned: None,
        });
        let followed = self.keys.entry(key).or_insert_with(|| Followed {
            starts: vec![Start {
                state: INITIAL,
                used: Vec::new(),
            }],
            operations: Vec::new(),
            open: 0,
            standing: KeyState::Fine,
        });
        followed.operations.push(ticket);
        followed.open += 1;
        ticket
    }

    /// Records a response and rechecks the key. `action` is the original request with its response
    /// filled in.
    pub fn answer(&mut self, ticket: Ticket, action: Action) -> &KeyState {
        self.now += 1;
        let operation = &mut self.history.operations[ticket];
        assert_eq!(operation.returned, None, "an operation returns only once");
        operation.action = action;
        operation.returned = Some(self.now);
        let key = operation.key;
        self.close(key, Some(ticket))
    }

    /// Marks an operation as indeterminate: it may take effect at any later time, or never.
    pub fn give_up(&mut self, ticket: Ticket) -> &KeyState {
        let operation = self.history.operations[ticket];
        assert_eq!(
            operation.returned, None,
            "a completed operation cannot be abandoned"
        );
        self.close(operation.key, None)
    }

    /// Records that an operation definitely failed. Any read that observed its effect is a
    /// violation.
    pub fn deny(&mut self, ticket: Ticket) -> &KeyState {
        // A read with an unknown result is a no-op that can be linearized anywhere.
        self.answer(ticket, Action::Read(None))
    }

    /// Returns the operations that future checks can depend on.
    pub fn needed(&self) -> impl Iterator<Item = Ticket> {
        let keys = self.keys.values();
        keys.flat_map(|followed| {
            let used = followed.starts.iter().flat_map(|start| &start.used);
            followed.operations.iter().chain(used).copied()
        })
    }

    /// Discards all operations except `kept` and renumbers those from zero, preserving their order.
    /// `kept` must be sorted and include everything in [`Self::needed`].
    pub fn keep(&mut self, kept: &[Ticket]) {
        let empty = History::new(self.history.model);
        let old = std::mem::replace(&mut self.history, empty);
        let values = &mut self.history.values;
        let mut again = |value: Value| values.intern(old.values.spelling(value));
        for &ticket in kept {
            let operation = old.operations[ticket];
            let action = match operation.action {
                Action::Read(saw) => Action::Read(saw.map(&mut again)),
                Action::Write(value) => Action::Write(again(value)),
                Action::Append(value) => Action::Append(again(value)),
                Action::Cas { from, to, worked } => Action::Cas {
                    from: again(from),
                    to: again(to),
                    worked,
                },
            };
            self.history.operations.push(Operation {
                action,
                ..operation
            });
        }
        let new = |ticket: &mut Ticket| {
            let found = kept.binary_search(ticket);
            *ticket = found.expect("needed operations are retained");
        };
        for followed in self.keys.values_mut() {
            followed.operations.iter_mut().for_each(new);
            for start in &mut followed.starts {
                start.state = again(start.state);
                start.used.iter_mut().for_each(new);
            }
            if let KeyState::Broken { .. } = followed.standing {
                // The violation has already been reported, and the ids in it are now stale.
                followed.operations.clear();
            }
        }
    }

    pub fn standing(&self, key: u32) -> &KeyState {
        self.keys
            .get(&key)
            .map_or(&KeyState::Fine, |followed| &followed.standing)
    }

    /// Returns the number of operations that a check of `key` has to consider.
    pub fn stretch(&self, key: u32) -> usize {
        self.keys
            .get(&key)
            .map_or(0, |followed| followed.operations.len())
    }

    fn close(&mut self, key: u32, answered: Option<Ticket>) -> &KeyState {
        let followed = self
            .keys
            .get_mut(&key)
            .expect("the key has a recorded call");
        assert!(followed.open > 0, "the key has an open operation");
        followed.open -= 1;
        if followed.standing == KeyState::Fine {
            if let Some(ticket) = answered {
                followed.check(&self.history, ticket, self.steps);
            }
            if followed.open == 0 && followed.standing == KeyState::Fine {
                followed.cut(&mut self.history, self.steps);
            }
        }
        &followed.standing
    }
}

impl Followed {
    /// Updates the status after a response. Operations that are still open are treated as optional.
    fn check(&mut self, history: &History, answered: Ticket, mut steps: u64) {
        let spans = spans(history, &self.operations);
        match Attempt::from(history, &spans, &self.starts).run(&mut steps) {
            Some(Answer::Yes(_)) => {}
            Some(Answer::No) => {
                self.standing = KeyState::Broken {
                    blocked: answered,
                    clash: self.reason(history, answered),
                };
            }
            Some(Answer::TooMuch) | None => self.standing = KeyState::Lost,
        }
    }

    /// Explains a violation using the key's whole retained history, because a cut does not record
    /// which operation wrote which value.
    fn reason(&self, history: &History, blocked: Ticket) -> Clash {
        let key = history.operations[blocked].key;
        let of_key = |&ticket: &Ticket| history.operations[ticket].key == key;
        let all: Vec<Ticket> = (0..history.operations.len()).filter(of_key).collect();
        clash(history, &all, blocked)
    }

    /// Replaces the completed operations with the set of states they can lead to. No operation may
    /// be open.
    fn cut(&mut self, history: &mut History, mut steps: u64) {
        let spans = spans(history, &self.operations);
        let strings = history.model == Model::Kv;
        let problem = Problem::new(&spans, &self.starts, &history.values, strings, After::More);
        let Some(mut search) = problem.map(|p| Search::new(p, Goal::All, BYTES_MAX)) else {
            self.standing = KeyState::Lost;
            return;
        };
        if search.run(&mut steps) != Some(End::Exhausted) {
            self.standing = KeyState::Lost;
            return;
        }
        let ends = search.ends();
        assert!(!ends.is_empty(), "a linearizable history has a final state");
        let end = |(state, used)| Start {
            state: search.problem.states.value(state, &mut history.values),
            used,
        };
        self.starts = ends.into_iter().map(end).collect();
        self.starts.sort();
        self.starts.dedup();
        // Abandoned updates may still take effect.
        self.operations.retain(|&ticket| {
            let operation = &history.operations[ticket];
            operation.returned.is_none() && !matches!(operation.action, Action::Read(_))
        });
        if self.starts.len() > STARTS_MAX {
            self.standing = KeyState::Lost;
        }
    }
}
