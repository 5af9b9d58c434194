//! Methods of lists and of immutable sequences.

use quorate_core::say;

use super::index::place;
use super::sorting::sort;
use super::{Builtin, Given, row};
use crate::value::{Obj, Val};
use crate::vm::{Checked, Machine};

pub const METHODS: &[Builtin] = &[
    row("append", 1, 1, &[], append),
    row("extend", 1, 1, &[], extend),
    row("insert", 2, 2, &[], insert),
    row("pop", 0, 1, &[], pop),
    row("remove", 1, 1, &[], remove),
    row("index", 1, 1, &[], index),
    row("count", 1, 1, &[], count),
    row("sort", 0, 0, &["key", "reverse"], sort_list),
    row("reverse", 0, 0, &[], reverse),
    row("clear", 0, 0, &[], clear),
    row("copy", 0, 0, &[], copy),
];

/// Methods of tuples, ranges and RPC replies.
pub const FIXED: &[Builtin] = &[
    row("index", 1, 1, &[], index),
    row("count", 1, 1, &[], count),
    row("copy", 0, 0, &[], copy),
];

/// Returns the items of a list or set for modification.
pub fn list<'a>(m: &'a mut Machine<'_>, of: &Val) -> &'a mut Vec<Val> {
    let Val::Ref(at) = of else {
        unreachable!("the receiver is a list or set");
    };
    match m.change(*at) {
        Obj::List(all) | Obj::Set(all) => all,
        _ => unreachable!("the receiver is a list or set"),
    }
}

fn append(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let length = list(m, given.first()).len();
    m.check_size(length + 1)?;
    list(m, given.first()).push(given.second().clone());
    Ok(Val::None)
}

pub fn extend(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let more = m.items(given.second())?;
    let length = list(m, given.first()).len();
    m.check_size(length + more.len())?;
    list(m, given.first()).extend(more);
    Ok(Val::None)
}

fn insert(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let length = list(m, given.first()).len();
    m.check_size(length + 1)?;
    let at = m.whole(given.second())?;
    let at = if at < 0 { at + length as i64 } else { at };
    let at = at.clamp(0, length as i64) as usize;
    list(m, given.first()).insert(at, given.args[2].clone());
    Ok(Val::None)
}

fn pop(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let length = list(m, given.first()).len();
    let last = Val::Int(-1);
    let at = place(m, given.args.get(1).unwrap_or(&last), length)?;
    Ok(list(m, given.first()).remove(at))
}

fn remove(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let at = find(m, given)?;
    list(m, given.first()).remove(at);
    Ok(Val::None)
}

/// Returns the position of the method's argument in the receiver, or an error if it is absent.
pub fn find(m: &Machine<'_>, given: &Given) -> Checked<usize> {
    let all = m.items(given.first())?;
    let place = all.iter().position(|it| m.same(it, given.second()));
    match place {
        Some(place) => Ok(place),
        None => {
            let what = m.written(given.second(), true)?;
            Err(say!("script.not_in", what = what))
        }
    }
}

fn index(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    Ok(Val::Int(find(m, given)? as i64))
}

fn count(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.first())?;
    let count = all.iter().filter(|it| m.same(it, given.second())).count();
    Ok(Val::Int(count as i64))
}

fn sort_list(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.first())?;
    let sorted = sort(m, all, given)?;
    *list(m, given.first()) = sorted;
    Ok(Val::None)
}

fn reverse(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    list(m, given.first()).reverse();
    Ok(Val::None)
}

pub fn clear(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    list(m, given.first()).clear();
    Ok(Val::None)
}

fn copy(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.first())?;
    m.new_list(all)
}
