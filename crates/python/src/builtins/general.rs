//! General-purpose built-in functions: `print`, conversions and iteration helpers. Functions that
//! are lazy in Python, such as `map` and `zip`, return lists.

use quorate_core::say;

use super::{Given, operators};
use crate::ast::Operator;
use crate::value::{Val, length, text, truth};
use crate::vm::{Checked, Machine};

pub fn print(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let between = match given.named("sep") {
        Some(between) => m.written(between, false)?,
        None => " ".to_owned(),
    };
    let parts = given.args.iter().map(|part| m.written(part, false));
    let parts: Vec<String> = parts.collect::<Checked<_>>()?;
    m.print(parts.join(&between));
    Ok(Val::None)
}

pub fn len(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let of = given.first();
    match length(&m.heap, of) {
        Some(length) => Ok(Val::Int(length)),
        None => Err(say!("script.not_several", what = m.kind(of))),
    }
}

pub fn range(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let numbers = given.args.iter().map(|it| m.whole(it));
    let numbers: Vec<i64> = numbers.collect::<Checked<_>>()?;
    match numbers[..] {
        [from, to, step] if step != 0 => Ok(Val::Range(from, to, step)),
        [_, _, _] => Err(say!("script.no_step")),
        [from, to] => Ok(Val::Range(from, to, 1)),
        _ => Ok(Val::Range(0, numbers[0], 1)),
    }
}

pub fn sum(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let mut sum = given.args.get(1).cloned().unwrap_or(Val::Int(0));
    for val in m.items(given.first())? {
        sum = operators::calculate(m, Operator::Add, &sum, &val)?;
    }
    Ok(sum)
}

pub fn any(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.first())?;
    Ok(Val::Bool(all.iter().any(|it| truth(&m.heap, it))))
}

pub fn all(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.first())?;
    Ok(Val::Bool(all.iter().all(|it| truth(&m.heap, it))))
}

pub fn bool(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let of = given.args.first();
    Ok(Val::Bool(of.is_some_and(|it| truth(&m.heap, it))))
}

pub fn str(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    match given.args.first() {
        Some(of) => m.new_text(&m.written(of, false)?),
        None => Ok(text("")),
    }
}

pub fn repr(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    m.new_text(&m.written(given.first(), true)?)
}

/// Returns the items of the first argument, or an empty list if there are no arguments.
pub fn items(m: &Machine<'_>, given: &Given) -> Checked<Vec<Val>> {
    given.args.first().map_or(Ok(Vec::new()), |of| m.items(of))
}

pub fn list(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = items(m, given)?;
    m.new_list(all)
}

pub fn tuple(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    m.new_tuple(items(m, given)?)
}

pub fn enumerate(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let start = given.args.get(1).or(given.named("start"));
    let start = start.map_or(Ok(0), |start| m.whole(start))?;
    let mut pairs = Vec::new();
    for (place, val) in m.items(given.first())?.into_iter().enumerate() {
        let number = Val::Int(start.saturating_add(place as i64));
        pairs.push(m.new_tuple(vec![number, val])?);
    }
    m.new_list(pairs)
}

pub fn zip(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let lists = given.args.iter().map(|it| m.items(it));
    let lists: Vec<Vec<Val>> = lists.collect::<Checked<_>>()?;
    let length = lists.iter().map(Vec::len).min().unwrap_or(0);
    let rows = (0..length).map(|at| m.new_tuple(lists.iter().map(|it| it[at].clone()).collect()));
    let rows = rows.collect::<Checked<_>>()?;
    m.new_list(rows)
}

pub fn reversed(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let mut all = m.items(given.first())?;
    all.reverse();
    m.new_list(all)
}

pub fn map(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = m.items(given.second())?.into_iter();
    let made = all.map(|it| m.call_now(given.first(), vec![it]));
    let made = made.collect::<Checked<_>>()?;
    m.new_list(made)
}

pub fn filter(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let mut kept = Vec::new();
    for it in m.items(given.second())? {
        let keep = match given.first() {
            Val::None => it.clone(),
            function => m.call_now(function, vec![it.clone()])?,
        };
        if truth(&m.heap, &keep) {
            kept.push(it);
        }
    }
    m.new_list(kept)
}
