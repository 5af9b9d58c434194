//! A checker for sequential consistency (Lamport, 1979): the order must respect each client's
//! program order, but not the real-time order between clients.
//!
//! An indeterminate operation follows its client's earlier operations, but may take effect after the
//! later ones, or never. Linearizability treats it the same way, and so implies this property.
//!
//! Sequential consistency cannot be checked key by key, so the search state combines every client's
//! position with every key's value. This is only practical for small histories.

use std::collections::{BTreeMap, BTreeSet};

use crate::history::{Action, History, Operation};

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SequentialResult {
    /// A valid order, as history indices.
    Consistent(Vec<usize>),
    Inconsistent,
    /// The limit on search states was reached.
    Undecided,
}

/// A state of the search.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Configuration {
    /// The number of completed operations of each client that have been ordered.
    positions: Vec<usize>,
    /// The indeterminate operations that have been ordered.
    applied: BTreeSet<usize>,
    /// The value of each key that has been written.
    values: BTreeMap<u32, String>,
}

/// An operation that never returned.
struct Indeterminate {
    index: usize,
    client: usize,
    /// The number of its client's completed operations that precede it.
    position: usize,
}

/// Checks `history`, visiting at most `max_states` states. Program order is call order, even where
/// a client's operations overlap.
pub fn check(history: &History, max_states: usize) -> SequentialResult {
    let mut programs: BTreeMap<u32, Vec<usize>> = BTreeMap::new();
    for (index, operation) in history.operations.iter().enumerate() {
        programs.entry(operation.client).or_default().push(index);
    }
    let mut clients = Vec::new();
    let mut indeterminate = Vec::new();
    for (client, mut program) in programs.into_values().enumerate() {
        program.sort_by_key(|&index| history.operations[index].call);
        let mut completed = Vec::new();
        for index in program {
            if history.operations[index].returned.is_some() {
                completed.push(index);
            } else if may_be_observed(history, &history.operations[index]) {
                indeterminate.push(Indeterminate {
                    index,
                    client,
                    position: completed.len(),
                });
            }
        }
        clients.push(completed);
    }
    let mut search = SequentialSearch {
        history,
        clients,
        indeterminate,
        visited: BTreeSet::new(),
        max_states,
    };
    search.run()
}

/// Returns whether a response can depend on `operation`. If not, and it is indeterminate, every valid
/// order stays valid without it.
fn may_be_observed(history: &History, operation: &Operation) -> bool {
    let mut others = history.operations.iter();
    match operation.action {
        Action::Read(_) => false,
        Action::Write(value) => others.any(|other| match other.known_action() {
            _ if other.key != operation.key => false,
            Action::Read(observed) => observed == Some(value),
            Action::Write(_) => false,
            Action::Cas { .. } | Action::Append(_) => true,
        }),
        Action::Cas { .. } | Action::Append(_) => true,
    }
}

struct SequentialSearch<'a> {
    history: &'a History,
    /// Each client's completed operations, in program order.
    clients: Vec<Vec<usize>>,
    indeterminate: Vec<Indeterminate>,
    visited: BTreeSet<Configuration>,
    max_states: usize,
}

impl SequentialSearch<'_> {
    fn run(&mut self) -> SequentialResult {
        let initial = Configuration {
            positions: vec![0; self.clients.len()],
            applied: BTreeSet::new(),
            values: BTreeMap::new(),
        };
        let mut stack = vec![(initial, Vec::new())];
        while let Some((mut config, mut order)) = stack.pop() {
            self.apply_read_only(&mut config, &mut order);
            if self.is_complete(&config) {
                return SequentialResult::Consistent(order);
            }
            if !self.visited.insert(config.clone()) {
                continue;
            }
            if self.visited.len() > self.max_states {
                return SequentialResult::Undecided;
            }
            for (index, next) in self.successors(&config) {
                stack.push((next, [&order[..], &[index]].concat()));
            }
        }
        SequentialResult::Inconsistent
    }

    fn next_operation(&self, config: &Configuration, client: usize) -> Option<usize> {
        self.clients[client].get(config.positions[client]).copied()
    }

    fn is_complete(&self, config: &Configuration) -> bool {
        (0..self.clients.len()).all(|client| self.next_operation(config, client).is_none())
    }

    /// Eagerly orders read-only operations that match the current state, which never rules out a
    /// valid order.
    fn apply_read_only(&self, config: &mut Configuration, order: &mut Vec<usize>) {
        let mut progressed = true;
        while progressed {
            progressed = false;
            for client in 0..self.clients.len() {
                while let Some(index) = self.next_operation(config, client) {
                    let operation = &self.history.operations[index];
                    let is_read_only = match operation.known_action() {
                        Action::Read(_) => true,
                        Action::Cas { succeeded, .. } => succeeded == Some(false),
                        Action::Write(_) | Action::Append(_) => false,
                    };
                    let is_valid = self
                        .state_after(index, &self.current_value(config, index))
                        .is_some();
                    if !is_read_only || !is_valid {
                        break;
                    }
                    config.positions[client] += 1;
                    order.push(index);
                    progressed = true;
                }
            }
        }
    }

    /// Returns each operation that can be ordered next, with the resulting state. The indeterminate
    /// ones come first, so that the search tries them last.
    fn successors(&self, config: &Configuration) -> Vec<(usize, Configuration)> {
        let apply = |index: usize| {
            let value = self.state_after(index, &self.current_value(config, index))?;
            let mut next = config.clone();
            next.values
                .insert(self.history.operations[index].key, value);
            Some(next)
        };
        let ready = self.indeterminate.iter().filter(|operation| {
            config.positions[operation.client] >= operation.position
                && !config.applied.contains(&operation.index)
        });
        let indeterminate = ready.filter_map(|operation| {
            let mut next = apply(operation.index)?;
            next.applied.insert(operation.index);
            Some((operation.index, next))
        });
        let completed = (0..self.clients.len()).filter_map(|client| {
            let index = self.next_operation(config, client)?;
            let mut next = apply(index)?;
            next.positions[client] += 1;
            Some((index, next))
        });
        indeterminate.chain(completed).collect()
    }

    /// Returns the current value of the key that operation `index` accesses.
    fn current_value(&self, config: &Configuration, index: usize) -> String {
        let value = config.values.get(&self.history.operations[index].key);
        value.map_or_else(|| self.history.model.initial().to_owned(), String::clone)
    }

    /// Returns the value after applying operation `index` to `state`, or `None` if its response
    /// does not match.
    fn state_after(&self, index: usize, state: &str) -> Option<String> {
        let text = |value| self.history.values.text(value);
        match self.history.operations[index].known_action() {
            Action::Read(observed) => {
                let is_valid = observed.is_none_or(|observed| text(observed) == state);
                is_valid.then(|| state.to_owned())
            }
            Action::Write(value) => Some(text(value).to_owned()),
            Action::Append(suffix) => Some([state, text(suffix)].concat()),
            Action::Cas {
                from,
                to,
                succeeded,
            } => {
                let matches = text(from) == state;
                let is_valid = succeeded.is_none_or(|succeeded| succeeded == matches);
                is_valid.then(|| if matches { text(to) } else { state }.to_owned())
            }
        }
    }
}
