//! Built-ins for distributed programs, which standard Python does not have: `ask` for RPCs,
//! `random` for randomized timeouts, and `decide` and `lead` for reporting events that safety
//! properties are checked against.

use std::ops::RangeInclusive;

use quorate_core::say;

use super::Given;
use crate::value::{Obj, Val};
use crate::vm::{Checked, Effect, Machine};

/// The allowed delays, in milliseconds. The minimum catches `sleep(1)` meant as one second, which
/// in a loop would also overload the simulator.
const TIMES: RangeInclusive<i64> = 10..=3_600_000;

/// Implements `ask(targets, within=timeout)`. It only selects the targets; calling a method on the
/// result sends the RPC.
pub fn ask(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let whom = match given.first() {
        Val::Node(node) => vec![Val::Node(*node)],
        several => m.items(several)?,
    };
    let mut nodes = Vec::new();
    for it in whom {
        let Val::Node(node) = it else {
            return Err(say!("script.ask_nodes", what = m.kind(&it)));
        };
        if !nodes.contains(&node) {
            nodes.push(node);
        }
    }
    let within = match given.named("within") {
        None | Some(Val::None) => None,
        Some(time) => Some(self::time(m, time)?),
    };
    Ok(Val::Asked(nodes.into(), within))
}

/// Converts a delay or a `random(…)` range to its minimum and maximum in milliseconds.
pub fn time(m: &Machine<'_>, time: &Val) -> Checked<(i64, i64)> {
    let (least, most) = match time {
        Val::Between(least, most) => (*least, *most),
        Val::Float(time) => (time.get().round() as i64, time.get().round() as i64),
        _ => (m.whole(time)?, m.whole(time)?),
    };
    match least >= 0 && TIMES.contains(&most) {
        // A zero delay could let a loop spin without advancing simulated time.
        true => Ok((least.max(1), most)),
        false => Err(say!("script.time")),
    }
}

pub fn random(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let (least, most) = (m.whole(given.first())?, m.whole(given.second())?);
    match least <= most {
        true => Ok(Val::Between(least, most)),
        false => Err(say!("script.random")),
    }
}

/// Implements `decide(subject, value)`, and `decide(value)` for programs with a single decision.
pub fn decide(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let (about, value) = match &given.args[..] {
        [about, value] => (m.written(about, false)?, value),
        _ => (String::new(), given.first()),
    };
    let value = match value {
        Val::Ref(at) => match &m.heap[*at as usize] {
            Obj::Dict(pairs) => in_order(m, pairs)?,
            _ => m.written(value, false)?,
        },
        _ => m.written(value, false)?,
    };
    m.effect(Effect::Same(about, value));
    Ok(Val::None)
}

/// Formats a dict with its entries sorted, so that equal dicts yield equal strings regardless of
/// insertion order.
fn in_order(m: &Machine<'_>, pairs: &[(Val, Val)]) -> Checked<String> {
    let written = |(key, val): &(Val, Val)| -> Checked<String> {
        Ok(format!(
            "{}: {}",
            m.written(key, true)?,
            m.written(val, true)?
        ))
    };
    let mut pairs: Vec<String> = pairs.iter().map(written).collect::<Checked<_>>()?;
    pairs.sort();
    Ok(format!("{{{}}}", pairs.join(", ")))
}

pub fn lead(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let term = m.whole(given.first())?;
    let term = u32::try_from(term).map_err(|_| say!("script.term"))?;
    m.effect(Effect::Lead(term));
    Ok(Val::None)
}
