//! A checker for sequential consistency (Lamport, 1979): the order must respect each client's
//! program order, but not the real-time order between clients.
//!
//! Sequential consistency cannot be checked key by key, so the search state combines every client's
//! position with every key's value. This is only practical for small histories.

use std::collections::{BTreeMap, BTreeSet};

use crate::history::{Action, History};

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
    /// The number of operations of each client that have been ordered or skipped.
    positions: Vec<usize>,
    /// The value of each key that has been written.
    values: BTreeMap<u32, String>,
}

/// Checks `history`, visiting at most `max_states` states. Program order is call order, even where
/// a client's operations overlap.
pub fn check(history: &History, max_states: usize) -> SequentialResult {
    let mut clients: BTreeMap<u32, Vec<usize>> = BTreeMap::new();
    for (index, operation) in history.operations.iter().enumerate() {
        clients.entry(operation.client).or_default().push(index);
    }
    let mut clients: Vec<Vec<usize>> = clients.into_values().collect();
    for operations in &mut clients {
        operations.sort_by_key(|&index| history.operations[index].call);
    }
    let mut search = SequentialSearch {
        history,
        clients,
        visited: BTreeSet::new(),
        max_states,
    };
    search.run()
}

struct SequentialSearch<'a> {
    history: &'a History,
    /// Each client's operations, in program order.
    clients: Vec<Vec<usize>>,
    visited: BTreeSet<Configuration>,
    max_states: usize,
}

impl SequentialSearch<'_> {
    fn run(&mut self) -> SequentialResult {
        let initial = Configuration {
            positions: vec![0; self.clients.len()],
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
            for client in 0..self.clients.len() {
                stack.extend(self.successors(&config, &order, client));
            }
        }
        SequentialResult::Inconsistent
    }

    fn next_operation(&self, config: &Configuration, client: usize) -> Option<usize> {
        self.clients[client].get(config.positions[client]).copied()
    }

    /// Returns whether all remaining operations are indeterminate and can therefore be omitted.
    fn is_complete(&self, config: &Configuration) -> bool {
        self.clients
            .iter()
            .zip(&config.positions)
            .all(|(operations, &position)| {
                let mut remaining = operations[position..].iter();
                remaining.all(|&index| self.history.operations[index].returned.is_none())
            })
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

    /// Returns the successors in which the client's next operation is applied or, if it never
    /// returned, skipped.
    fn successors(
        &self,
        config: &Configuration,
        order: &[usize],
        client: usize,
    ) -> Vec<(Configuration, Vec<usize>)> {
        let mut branches = Vec::new();
        let Some(index) = self.next_operation(config, client) else {
            return branches;
        };
        let operation = &self.history.operations[index];
        let mut next = config.clone();
        next.positions[client] += 1;
        if operation.returned.is_none() {
            branches.push((next.clone(), order.to_vec()));
        }
        if let Some(new_value) = self.state_after(index, &self.current_value(config, index)) {
            next.values.insert(operation.key, new_value);
            branches.push((next, [order, &[index]].concat()));
        }
        branches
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
