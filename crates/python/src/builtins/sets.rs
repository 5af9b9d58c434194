//! The `set` constructor and set methods. Sets are stored as sorted vectors, so equal sets have
//! identical representations.

use std::cmp::Ordering;

use quorate_core::say;

use super::lists::{clear, find, list};
use super::{Builtin, Given, general, operators, row};
use crate::ast::{Comparison, Operator};
use crate::value::{Obj, Val, shown};
use crate::vm::{Checked, Machine};

pub const METHODS: &[Builtin] = &[
    row("add", 1, 1, &[], add),
    row("discard", 1, 1, &[], discard),
    row("remove", 1, 1, &[], remove),
    row("update", 1, 1, &[], update),
    row("clear", 0, 0, &[], clear),
    row("copy", 0, 0, &[], set),
    row("union", 1, 1, &[], union),
    row("intersection", 1, 1, &[], intersection),
    row("difference", 1, 1, &[], difference),
    row("issubset", 1, 1, &[], issubset),
    row("issuperset", 1, 1, &[], issuperset),
];

pub fn set(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = general::items(m, given)?;
    new(m, all)
}

pub fn new(m: &mut Machine<'_>, all: Vec<Val>) -> Checked<Val> {
    let mut set = Vec::new();
    for val in all {
        put(m, &mut set, val)?;
    }
    Ok(m.add(Obj::Set(set)))
}

/// Returns an error unless `val` is immutable and can therefore be a dict key or set element.
pub fn check_key(m: &Machine<'_>, val: &Val) -> Checked<()> {
    match val {
        Val::Ref(_) => Err(say!("script.changing_key", what = m.kind(val))),
        Val::Tuple(all) => all.iter().try_for_each(|it| check_key(m, it)),
        _ => Ok(()),
    }
}

fn put(m: &Machine<'_>, set: &mut Vec<Val>, val: Val) -> Checked<()> {
    check_key(m, &val)?;
    if m.has(set, &val) {
        return Ok(());
    }
    m.check_size(set.len() + 1)?;
    // Values that Python cannot compare are ordered by their string form.
    let order = |it: &Val| {
        let order = m.order(it, &val);
        order.unwrap_or_else(|_| shown(&m.heap, it).cmp(&shown(&m.heap, &val)))
    };
    let place = set.iter().position(|it| order(it) == Ordering::Greater);
    set.insert(place.unwrap_or(set.len()), val);
    Ok(())
}

/// Adds a value to a set, or appends it to a list.
pub fn append(m: &mut Machine<'_>, to: &Val, val: Val) -> Checked<()> {
    let mut more = std::mem::take(list(m, to));
    let is_set = matches!(to, Val::Ref(at) if matches!(m.heap[*at as usize], Obj::Set(_)));
    let put = match is_set {
        true => put(m, &mut more, val),
        false => m.check_size(more.len() + 1).map(|()| more.push(val)),
    };
    *list(m, to) = more;
    put
}

fn add(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    append(m, given.first(), given.second().clone())?;
    Ok(Val::None)
}

fn discard(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.first())?;
    if m.has(&all, given.second()) {
        remove(m, given)?;
    }
    Ok(Val::None)
}

fn remove(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let place = find(m, given)?;
    list(m, given.first()).remove(place);
    Ok(Val::None)
}

fn update(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    for val in m.items(given.second())? {
        append(m, given.first(), val)?;
    }
    Ok(Val::None)
}

/// Converts the method's argument, which may be any iterable, to a set.
fn other(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.second())?;
    new(m, all)
}

fn union(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let other = other(m, given)?;
    operators::calculate(m, Operator::Or, given.first(), &other)
}

fn intersection(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let other = other(m, given)?;
    operators::calculate(m, Operator::And, given.first(), &other)
}

fn difference(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let other = other(m, given)?;
    operators::calculate(m, Operator::Subtract, given.first(), &other)
}

fn issubset(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let other = other(m, given)?;
    operators::compare(m, Comparison::LessOrEqual, given.first(), &other).map(Val::Bool)
}

fn issuperset(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let other = other(m, given)?;
    operators::compare(m, Comparison::GreaterOrEqual, given.first(), &other).map(Val::Bool)
}
