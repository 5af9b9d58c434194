//! Dicts and their methods.

use quorate_core::say;

use super::index::{self, find, no_key, pairs};
use super::{Builtin, Given, row};
use crate::value::{Obj, Val};
use crate::vm::{Checked, Machine};

pub const METHODS: &[Builtin] = &[
    row("get", 1, 2, &[], get),
    row("keys", 0, 0, &[], keys),
    row("values", 0, 0, &[], values),
    row("items", 0, 0, &[], items),
    row("pop", 1, 2, &[], pop),
    row("popitem", 0, 0, &[], popitem),
    row("setdefault", 1, 2, &[], setdefault),
    row("update", 1, 1, &[], update),
    row("clear", 0, 0, &[], clear),
    row("copy", 0, 0, &[], copy),
];

pub fn dict(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let dict = m.add(Obj::Dict(Vec::new()));
    if let Some(from) = given.args.first() {
        add_all(m, &dict, from)?;
    }
    Ok(dict)
}

/// Puts all pairs of a dict, or of a list of pairs, into a dict.
pub fn add_all(m: &mut Machine<'_>, dict: &Val, from: &Val) -> Checked<()> {
    if let Val::Ref(at) = from
        && let Obj::Dict(pairs) = &m.heap[*at as usize]
    {
        for (key, val) in pairs.clone() {
            index::set(m, dict, key, val)?;
        }
        return Ok(());
    }
    for pair in m.items(from)? {
        let [key, val] = &m.items(&pair)?[..] else {
            return Err(say!("script.no_pair"));
        };
        index::set(m, dict, key.clone(), val.clone())?;
    }
    Ok(())
}

/// The pairs of the dict that a method belongs to, to be changed.
fn changed<'a>(m: &'a mut Machine<'_>, given: &Given) -> &'a mut Vec<(Val, Val)> {
    let Val::Ref(at) = given.first() else {
        unreachable!("methods are looked up by what a value is");
    };
    match m.change(*at) {
        Obj::Dict(pairs) => pairs,
        _ => unreachable!("methods are looked up by what a value is"),
    }
}

/// What belongs to a key, if it is there.
fn found(m: &Machine<'_>, given: &Given) -> Option<(usize, Val)> {
    let pairs = pairs(m, given.first());
    let place = find(m, pairs, given.second())?;
    Some((place, pairs[place].1.clone()))
}

fn get(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    match found(m, given) {
        Some((_, val)) => Ok(val),
        None => Ok(given.args.get(2).cloned().unwrap_or_default()),
    }
}

fn keys(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let keys = m.items(given.first())?;
    m.new_list(keys)
}

fn values(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let values = pairs(m, given.first()).iter().map(|(_, val)| val.clone());
    m.new_list(values.collect())
}

fn items(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let pairs = pairs(m, given.first()).iter();
    let items = pairs.map(|(key, val)| m.new_tuple(vec![key.clone(), val.clone()]));
    let items = items.collect::<Checked<_>>()?;
    m.new_list(items)
}

fn pop(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    match (found(m, given), given.args.get(2)) {
        (Some((place, _)), _) => Ok(changed(m, given).remove(place).1),
        (None, Some(otherwise)) => Ok(otherwise.clone()),
        (None, None) => no_key(m, given.second()),
    }
}

fn popitem(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    match changed(m, given).pop() {
        Some((key, val)) => m.new_tuple(vec![key, val]),
        None => Err(say!("script.of_nothing", name = "popitem")),
    }
}

fn setdefault(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    if let Some((_, val)) = found(m, given) {
        return Ok(val);
    }
    let val = given.args.get(2).cloned().unwrap_or_default();
    index::set(m, given.first(), given.second().clone(), val.clone())?;
    Ok(val)
}

fn update(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    add_all(m, given.first(), given.second())?;
    Ok(Val::None)
}

fn clear(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    changed(m, given).clear();
    Ok(Val::None)
}

fn copy(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let pairs = pairs(m, given.first()).to_vec();
    m.count_copies(pairs.len())?;
    Ok(m.add(Obj::Dict(pairs)))
}
