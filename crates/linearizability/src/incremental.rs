//! Online linearizability checking of operations as they complete.
//!
//! A key is rechecked on every response, but only from its last *cut*: a quiescent point at which
//! all of its operations had either returned or been abandoned. The history before a cut is
//! summarized as the set of possible final states, each with the abandoned operations that took
//! effect. The cost of a response therefore depends on the current busy period, not on the length
//! of the run.

use std::collections::BTreeMap;

use crate::attempt::{Attempt, AttemptResult, MAX_SEARCH_BYTES, spans};
use crate::conflict::{Conflict, find_conflict};
use crate::history::{Action, History, INITIAL_VALUE, Model, Operation, Value};
use crate::problem::{Continuation, InitialState, SearchProblem};
use crate::search::{LinearizationSearch, SearchGoal, SearchOutcome};

/// An operation's index in the checker's history, assigned when it is called.
pub type OperationId = usize;

/// The result for one key so far.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum KeyStatus {
    Linearizable,
    /// The key has not been linearizable since the response to `failed_op`.
    NotLinearizable {
        failed_op: OperationId,
        conflict: Conflict,
    },
    /// A check exceeded its limits, and the key is no longer tracked.
    Undecided,
}

#[derive(Clone, Debug)]
struct TrackedKey {
    /// The possible states at the last cut.
    initial_states: Vec<InitialState>,
    /// Operations called after the last cut, and abandoned ones that may still take effect.
    operations: Vec<OperationId>,
    /// The number of operations that have neither returned nor been abandoned.
    open_count: usize,
    status: KeyStatus,
}

/// A key with more possible states than this at a cut becomes undecided.
const MAX_CUT_STATES: usize = 4_096;

/// An online checker for any number of keys. It is plain data, so it can be part of a snapshot.
#[derive(Clone, Debug)]
pub struct IncrementalChecker {
    /// All retained operations. Timestamps come from a logical clock that counts calls and
    /// responses.
    history: History,
    keys: BTreeMap<u32, TrackedKey>,
    /// The logical clock that timestamps calls and responses.
    now: i64,
    /// The step budget of each check.
    step_budget: u64,
}

impl IncrementalChecker {
    pub fn new(model: Model, step_budget: u64) -> IncrementalChecker {
        IncrementalChecker {
            history: History::new(model),
            keys: BTreeMap::new(),
            now: 0,
            step_budget,
        }
    }

    /// Interns a value for use in an [`Action`].
    pub fn intern(&mut self, text: &str) -> Value {
        self.history.values.intern(text)
    }

    /// Returns the retained operations, indexed by [`OperationId`].
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Records a call. Any response in `action` is ignored.
    pub fn record_call(&mut self, client: u32, key: u32, action: Action) -> OperationId {
        let op_id = self.history.operations.len();
        self.now += 1;
        self.history.operations.push(Operation {
            client,
            key,
            action,
            call: self.now,
            returned: None,
        });
        let tracked = self.keys.entry(key).or_insert_with(|| TrackedKey {
            initial_states: vec![InitialState {
                state: INITIAL_VALUE,
                applied: Vec::new(),
            }],
            operations: Vec::new(),
            open_count: 0,
            status: KeyStatus::Linearizable,
        });
        tracked.operations.push(op_id);
        tracked.open_count += 1;
        op_id
    }

    /// Records a response and rechecks the key. `action` is the original request with its response
    /// filled in.
    pub fn record_response(&mut self, op_id: OperationId, action: Action) -> &KeyStatus {
        self.now += 1;
        let operation = &mut self.history.operations[op_id];
        assert_eq!(operation.returned, None, "an operation returns only once");
        operation.action = action;
        operation.returned = Some(self.now);
        let key = operation.key;
        self.close(key, Some(op_id))
    }

    /// Marks an operation as indeterminate: it may take effect at any later time, or never.
    pub fn abandon(&mut self, op_id: OperationId) -> &KeyStatus {
        let operation = self.history.operations[op_id];
        assert_eq!(
            operation.returned, None,
            "a completed operation cannot be abandoned"
        );
        self.close(operation.key, None)
    }

    /// Records that an operation definitely failed. Any read that observed its effect is a
    /// violation.
    pub fn record_failure(&mut self, op_id: OperationId) -> &KeyStatus {
        // A read with an unknown result is a no-op that can be linearized anywhere.
        self.record_response(op_id, Action::Read(None))
    }

    /// Returns the operations that future checks can depend on.
    pub fn needed_operations(&self) -> impl Iterator<Item = OperationId> {
        let keys = self.keys.values();
        keys.flat_map(|tracked| {
            let applied = tracked
                .initial_states
                .iter()
                .flat_map(|start| &start.applied);
            tracked.operations.iter().chain(applied).copied()
        })
    }

    /// Discards all operations except `kept` and renumbers those from zero, preserving their order.
    /// `kept` must be sorted and include everything in [`Self::needed_operations`].
    pub fn retain(&mut self, kept: &[OperationId]) {
        let empty = History::new(self.history.model);
        let old = std::mem::replace(&mut self.history, empty);
        let values = &mut self.history.values;
        let mut reintern = |value: Value| values.intern(old.values.text(value));
        for &op_id in kept {
            let operation = old.operations[op_id];
            let action = match operation.action {
                Action::Read(observed) => Action::Read(observed.map(&mut reintern)),
                Action::Write(value) => Action::Write(reintern(value)),
                Action::Append(value) => Action::Append(reintern(value)),
                Action::Cas {
                    from,
                    to,
                    succeeded,
                } => Action::Cas {
                    from: reintern(from),
                    to: reintern(to),
                    succeeded,
                },
            };
            self.history.operations.push(Operation {
                action,
                ..operation
            });
        }
        let renumber = |op_id: &mut OperationId| {
            let found = kept.binary_search(op_id);
            *op_id = found.expect("needed operations are retained");
        };
        for tracked in self.keys.values_mut() {
            tracked.operations.iter_mut().for_each(renumber);
            for start in &mut tracked.initial_states {
                start.state = reintern(start.state);
                start.applied.iter_mut().for_each(renumber);
            }
            if let KeyStatus::NotLinearizable { .. } = tracked.status {
                // The violation has already been reported, and the operation ids that it refers to
                // are now stale.
                tracked.operations.clear();
            }
        }
    }

    pub fn status(&self, key: u32) -> &KeyStatus {
        self.keys
            .get(&key)
            .map_or(&KeyStatus::Linearizable, |tracked| &tracked.status)
    }

    /// Returns the number of operations that a check of `key` has to consider.
    pub fn window_len(&self, key: u32) -> usize {
        self.keys
            .get(&key)
            .map_or(0, |tracked| tracked.operations.len())
    }

    /// Accounts for an operation that returned (`completed`) or was abandoned (`None`).
    fn close(&mut self, key: u32, completed: Option<OperationId>) -> &KeyStatus {
        let tracked = self
            .keys
            .get_mut(&key)
            .expect("the key has a recorded call");
        assert!(tracked.open_count > 0, "the key has an open operation");
        tracked.open_count -= 1;
        if tracked.status == KeyStatus::Linearizable && !tracked.try_apply_alone(&self.history) {
            if let Some(op_id) = completed {
                tracked.check(&self.history, op_id, self.step_budget);
            }
            if tracked.open_count == 0 && tracked.status == KeyStatus::Linearizable {
                tracked.cut(&mut self.history, self.step_budget);
            }
        }
        &tracked.status
    }
}

impl TrackedKey {
    /// Makes a cut without a search, if the only operation since the last one has completed and
    /// obviously follows from the only possible state. Returns whether it did.
    fn try_apply_alone(&mut self, history: &History) -> bool {
        let (&[op_id], [start]) = (&self.operations[..], &mut self.initial_states[..]) else {
            return false;
        };
        let operation = &history.operations[op_id];
        match operation.action {
            _ if operation.returned.is_none() => return false,
            Action::Read(observed) if observed == Some(start.state) => {}
            Action::Write(value) => start.state = value,
            _ => return false,
        }
        self.operations.clear();
        true
    }

    /// Updates the status after a response. Operations that are still open are treated as optional.
    fn check(&mut self, history: &History, completed: OperationId, mut steps: u64) {
        let spans = spans(history, &self.operations);
        match Attempt::with_initial_states(history, &spans, &self.initial_states).run(&mut steps) {
            Some(AttemptResult::Linearizable(_)) => {}
            Some(AttemptResult::NotLinearizable) => {
                self.status = KeyStatus::NotLinearizable {
                    failed_op: completed,
                    conflict: self.find_conflict(history, completed),
                };
            }
            Some(AttemptResult::LimitExceeded) | None => self.status = KeyStatus::Undecided,
        }
    }

    /// Explains a violation using the key's whole retained history, because a cut does not record
    /// which operation wrote which value.
    fn find_conflict(&self, history: &History, failed_op: OperationId) -> Conflict {
        let key = history.operations[failed_op].key;
        let has_key = |&op_id: &OperationId| history.operations[op_id].key == key;
        let key_ops: Vec<OperationId> = (0..history.operations.len()).filter(has_key).collect();
        find_conflict(history, &key_ops, failed_op)
    }

    /// Replaces the completed operations with the set of states they can lead to. No operation may
    /// be open.
    fn cut(&mut self, history: &mut History, mut steps: u64) {
        let spans = spans(history, &self.operations);
        let string_valued = history.model == Model::Kv;
        let problem = SearchProblem::new(
            &spans,
            &self.initial_states,
            &history.values,
            string_valued,
            Continuation::Ongoing,
        );
        let Some(mut search) = problem.map(|problem| {
            LinearizationSearch::new(problem, SearchGoal::AllFinalStates, MAX_SEARCH_BYTES)
        }) else {
            self.status = KeyStatus::Undecided;
            return;
        };
        if search.run(&mut steps) != Some(SearchOutcome::Exhausted) {
            self.status = KeyStatus::Undecided;
            return;
        }
        let final_states = search.final_states();
        assert!(
            !final_states.is_empty(),
            "a linearizable history has a final state"
        );
        let to_initial_state = |(state, applied)| InitialState {
            state: search.problem.states.to_value(state, &mut history.values),
            applied,
        };
        self.initial_states = final_states.into_iter().map(to_initial_state).collect();
        self.initial_states.sort();
        self.initial_states.dedup();
        // Abandoned updates may still take effect.
        self.operations.retain(|&op_id| {
            let operation = &history.operations[op_id];
            operation.returned.is_none() && !matches!(operation.action, Action::Read(_))
        });
        if self.initial_states.len() > MAX_CUT_STATES {
            self.status = KeyStatus::Undecided;
        }
    }
}
