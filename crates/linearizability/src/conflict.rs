//! Explains a linearizability violation in terms of a few operations, where a simple pattern such
//! as a stale read applies.

use crate::history::{Action, History, INITIAL, Operation, Value};

/// The reason an operation cannot be linearized. Operations are given as history indices.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Clash {
    /// The observed value was never written.
    NeverWritten { value: Value },
    /// The operation returned before `write`, the first write of the observed value, was called.
    NotYetWritten { value: Value, write: usize },
    /// The operation observed `old` although `seen`, which read or wrote `new`, had already
    /// returned. The old value cannot have been written in between, because `before` (which read or
    /// wrote the old value) returned before `after` (which read or wrote the new one) was called.
    /// If the old value is the initial one, the last two may be the same operation.
    Stale {
        old: Value,
        new: Value,
        seen: usize,
        before: usize,
        after: usize,
    },
    /// This operation and `other` both replaced `value` by compare-and-set, but the key held that
    /// value only once.
    TakenTwice { value: Value, other: usize },
    /// No simple pattern applies; only the exhaustive search shows the violation.
    NoOrder,
}

/// Returns the simplest explanation for the failure of operation `blocked`, given the indices of
/// all operations on its key.
pub fn clash(history: &History, key: &[usize], blocked: usize) -> Clash {
    let of = |index: &usize| &history.operations[*index];
    let operation = &history.operations[blocked];
    let appends = key
        .iter()
        .any(|i| matches!(of(i).action, Action::Append(_)));
    let Some(value) = needed(operation).filter(|_| !appends) else {
        return Clash::NoOrder;
    };
    let makers: Vec<usize> = key
        .iter()
        .copied()
        .filter(|i| made(of(i)) == Some(value))
        .collect();
    let origins = makers.len() + usize::from(value == INITIAL);
    let first = makers.iter().copied().min_by_key(|i| of(i).call);
    match first {
        None if origins == 0 => return Clash::NeverWritten { value },
        Some(write) if origins == makers.len() && operation.precedes(of(&write)) => {
            return Clash::NotYetWritten { value, write };
        }
        _ => {}
    }
    if origins > 1 {
        return Clash::NoOrder; // The key may have held the value more than once.
    }
    if made(operation).is_some() {
        let took = |i: &&usize| **i != blocked && takes(of(i)) == Some(value);
        if let Some(&other) = key.iter().find(took) {
            return Clash::TakenTwice { value, other };
        }
    }
    stale(history, key, blocked, value, first).unwrap_or(Clash::NoOrder)
}

/// Looks for a stale read: two values, each written only once, that each must precede the other.
/// `write` is the only write of `old`, or `None` for the initial value.
fn stale(
    history: &History,
    key: &[usize],
    blocked: usize,
    old: Value,
    write: Option<usize>,
) -> Option<Clash> {
    let of = |index: usize| &history.operations[index];
    let shows =
        |index: usize, value| needed(of(index)) == Some(value) || made(of(index)) == Some(value);
    let seen_before = key.iter().copied().filter(|&i| of(i).precedes(of(blocked)));
    for seen in seen_before {
        let Some(new) = made(of(seen)).or_else(|| needed(of(seen))) else {
            continue;
        };
        let makers = key.iter().filter(|&&i| made(of(i)) == Some(new)).count();
        if new == old || makers + usize::from(new == INITIAL) != 1 {
            continue;
        }
        let news = key.iter().copied().filter(|&i| shows(i, new));
        let olds = key
            .iter()
            .copied()
            .filter(|&i| i != blocked && shows(i, old));
        let after = news.max_by_key(|&i| of(i).call)?;
        let over = write.is_none().then_some(after); // The initial value precedes everything.
        let before = olds
            .filter(|&i| of(i).precedes(of(after)))
            .min_by_key(|&i| of(i).returned);
        if let Some(before) = before.or(over) {
            return Some(Clash::Stale {
                old,
                new,
                seen,
                before,
                after,
            });
        }
    }
    None
}

/// Returns the value that the key must hold for the operation's response to be correct.
fn needed(operation: &Operation) -> Option<Value> {
    match operation.as_known() {
        Action::Read(saw) => saw,
        Action::Cas {
            from,
            worked: Some(true),
            ..
        } => Some(from),
        _ => None,
    }
}

/// Returns the value that a successful compare-and-set replaces.
fn takes(operation: &Operation) -> Option<Value> {
    made(operation).and(needed(operation))
}

/// Returns the value that the operation stores if it takes effect.
fn made(operation: &Operation) -> Option<Value> {
    match operation.as_known() {
        Action::Write(value) => Some(value),
        Action::Cas { from, to, worked } => (worked != Some(false) && from != to).then_some(to),
        Action::Read(_) | Action::Append(_) => None,
    }
}
