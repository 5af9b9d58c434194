//! The `dict` constructor and dict methods.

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

/// Inserts every entry of `from`, which is a dict or an iterable of pairs.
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

/// Returns the receiver's entries for modification.
fn changed<'a>(m: &'a mut Machine<'_>, given: &Given) -> &'a mut Vec<(Val, Val)> {
    let Val::Ref(at) = given.first() else {
        unreachable!("the receiver of a dict method is a dict");
    };
    match m.change(*at) {
        Obj::Dict(pairs) => pairs,
        _ => unreachable!("the receiver of a dict method is a dict"),
    }
}

/// Looks up the method's first argument in the receiver, and returns the entry's index and value.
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
