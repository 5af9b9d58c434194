//! `min`, `max` and `sorted`.

use std::cmp::Ordering;

use quorate_core::say;

use super::Given;
use crate::value::{Val, truth};
use crate::vm::{Checked, Machine};

/// A sort key and the value that it belongs to.
type Keyed = (Val, Val);

fn keyed(m: &mut Machine<'_>, all: Vec<Val>, key: Option<&Val>) -> Checked<Vec<Keyed>> {
    let key = key.filter(|key| **key != Val::None);
    let keyed = all.into_iter().map(|val| match key {
        Some(key) => Ok((m.call_now(key, vec![val.clone()])?, val)),
        None => Ok((val.clone(), val)),
    });
    keyed.collect()
}

pub fn max(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    outermost(m, given, "max", Ordering::Greater)
}

pub fn min(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    outermost(m, given, "min", Ordering::Less)
}

/// Implements `min` and `max`. Ties go to the first item.
fn outermost(m: &mut Machine<'_>, given: &Given, name: &str, better: Ordering) -> Checked<Val> {
    let all = match &given.args[..] {
        [all] => m.items(all)?,
        several => several.to_vec(),
    };
    let mut all = keyed(m, all, given.named("key"))?.into_iter();
    let Some(mut best) = all.next() else {
        let default = given.named("default").cloned();
        return default.ok_or_else(|| say!("script.of_nothing", name = name));
    };
    for it in all {
        if m.order(&it.0, &best.0)? == better {
            best = it;
        }
    }
    Ok(best.1)
}

pub fn sorted(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.first())?;
    let all = sort(m, all, given)?;
    m.new_list(all)
}

/// Performs a stable sort that honors the `key` and `reverse` keyword arguments.
pub fn sort(m: &mut Machine<'_>, all: Vec<Val>, given: &Given) -> Checked<Vec<Val>> {
    let down = given.named("reverse");
    let down = down.is_some_and(|down| truth(&m.heap, down));
    let mut all = keyed(m, all, given.named("key"))?;
    if down {
        all.reverse();
    }
    let mut all = merge_sort(m, all)?;
    if down {
        all.reverse();
    }
    Ok(all.into_iter().map(|(_, val)| val).collect())
}

/// A stable merge sort. The standard library's sort cannot be used because comparisons can fail.
fn merge_sort(m: &Machine<'_>, mut first: Vec<Keyed>) -> Checked<Vec<Keyed>> {
    if first.len() < 2 {
        return Ok(first);
    }
    let second = first.split_off(first.len() / 2);
    let mut first = merge_sort(m, first)?.into_iter().peekable();
    let mut second = merge_sort(m, second)?.into_iter().peekable();
    let mut sorted = Vec::new();
    while let (Some((a, _)), Some((b, _))) = (first.peek(), second.peek()) {
        let next = match m.order(b, a)? {
            Ordering::Less => second.next(),
            _ => first.next(),
        };
        sorted.extend(next);
    }
    sorted.extend(first);
    sorted.extend(second);
    Ok(sorted)
}
