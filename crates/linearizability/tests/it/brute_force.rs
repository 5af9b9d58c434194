//! A brute-force reference checker that tries every order consistent with real time. It shares only
//! the history types with the real checker.

use std::collections::BTreeSet;

use quorate_linearizability::{Action, History, Model};

pub fn is_linearizable(history: &History) -> bool {
    let key_is_linearizable = |key_ops: &Vec<usize>| {
        let initial = history.model.initial().to_owned();
        can_complete(history, key_ops, 0, initial, &mut BTreeSet::new())
    };
    history.by_key().iter().all(key_is_linearizable)
}

/// Returns whether the operations outside the bit mask `linearized` can be linearized from `state`.
fn can_complete(
    history: &History,
    key_ops: &[usize],
    linearized: u64,
    state: String,
    visited: &mut BTreeSet<(u64, String)>,
) -> bool {
    let remaining = || (0..key_ops.len()).filter(|position| linearized >> position & 1 == 0);
    if remaining().all(|position| history.operations[key_ops[position]].returned.is_none()) {
        return true;
    }
    if !visited.insert((linearized, state.clone())) {
        return false;
    }
    remaining().any(|position| {
        let operation = &history.operations[key_ops[position]];
        let is_next =
            !remaining().any(|other| history.operations[key_ops[other]].precedes(operation));
        let next_state = apply(history, operation.known_action(), &state);
        is_next
            && next_state.is_some_and(|state| {
                can_complete(history, key_ops, linearized | 1 << position, state, visited)
            })
    })
}

/// Returns the value after `action`, or `None` if its response does not match `state`.
fn apply(history: &History, action: Action, state: &str) -> Option<String> {
    let text = |value| history.values.text(value).to_owned();
    match action {
        Action::Read(None) => Some(state.to_owned()),
        Action::Read(Some(observed)) => (text(observed) == state).then(|| state.to_owned()),
        Action::Write(value) => Some(text(value)),
        Action::Append(suffix) => {
            assert_eq!(
                history.model,
                Model::Kv,
                "only the string model supports append"
            );
            Some(state.to_owned() + &text(suffix))
        }
        Action::Cas {
            from,
            to,
            succeeded,
        } => {
            let matches = text(from) == state;
            let is_valid = succeeded.is_none_or(|succeeded| succeeded == matches);
            is_valid.then(|| if matches { text(to) } else { state.to_owned() })
        }
    }
}

/// Formats a history with one operation per line.
pub fn format_history(history: &History) -> String {
    let text = |value| history.values.text(value);
    let line = |(index, op): (usize, &quorate_linearizability::Operation)| {
        let action = match op.action {
            Action::Read(observed) => format!("read {:?}", observed.map(text)),
            Action::Write(value) => format!("write {:?}", text(value)),
            Action::Append(suffix) => format!("append {:?}", text(suffix)),
            Action::Cas {
                from,
                to,
                succeeded,
            } => {
                format!("cas {:?} {:?} {succeeded:?}", text(from), text(to))
            }
        };
        let (call, returned) = (op.call, op.returned);
        format!("{index}: key {} [{call}, {returned:?}] {action}\n", op.key)
    };
    history.operations.iter().enumerate().map(line).collect()
}
