//! Numeric built-in functions.

use quorate_core::localized::Say;
use quorate_core::say;

use super::{Given, operators};
use crate::ast::Operator;
use crate::value::{Real, Val, number};
use crate::vm::{Checked, Machine};

pub fn too_large() -> Say {
    say!("script.number")
}

/// Wraps a float, or returns an overflow error if it is infinite or NaN.
pub fn real(number: f64) -> Checked<Val> {
    Real::new(number).map(Val::Float).ok_or_else(too_large)
}

/// Truncates a float toward zero.
fn cut(number: f64) -> Checked<Val> {
    match number.abs() < i64::MAX as f64 {
        true => Ok(Val::Int(number as i64)),
        false => Err(too_large()),
    }
}

pub fn abs(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    match given.first() {
        Val::Float(it) => real(it.get().abs()),
        it => m
            .whole(it)?
            .checked_abs()
            .map(Val::Int)
            .ok_or_else(too_large),
    }
}

/// Implements `int`. A node converts to its 1-based number, as shown in the UI.
pub fn int(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    match given.args.first() {
        None => Ok(Val::Int(0)),
        Some(Val::Float(it)) => cut(it.get()),
        Some(Val::Node(node)) => Ok(Val::Int(i64::from(*node) + 1)),
        Some(Val::Text(text)) => match text.trim().parse() {
            Ok(number) => Ok(Val::Int(number)),
            Err(_) => Err(say!("script.no_number", text = &**text)),
        },
        Some(it) => m.whole(it).map(Val::Int),
    }
}

pub fn float(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    match given.args.first() {
        None => real(0.0),
        Some(Val::Text(text)) => match text.trim().parse() {
            Ok(number) => real(number),
            Err(_) => Err(say!("script.no_number", text = &**text)),
        },
        Some(it) => match number(it) {
            Some(number) => real(number),
            None => Err(say!("script.no_float", what = m.kind(it))),
        },
    }
}

pub fn round(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let Val::Float(it) = given.first() else {
        let whole = m.whole(given.first())?;
        let digits = given.args.get(1).map_or(Ok(0), |it| m.whole(it))?;
        return Ok(Val::Int(rounded(whole, digits.saturating_neg())));
    };
    let Some(digits) = given.args.get(1).filter(|it| **it != Val::None) else {
        return cut(it.get().round_ties_even());
    };
    let digits = m.whole(digits)?.clamp(0, 17) as usize;
    let text = format!("{:.digits$}", it.get());
    real(text.parse().expect("a formatted float can be parsed"))
}

/// Rounds to a multiple of `10^zeros`, with ties to even.
fn rounded(whole: i64, zeros: i64) -> i64 {
    let Some(unit) = 10_i64.checked_pow(zeros.clamp(0, 19) as u32) else {
        return 0;
    };
    let (below, rest) = (whole.div_euclid(unit), whole.rem_euclid(unit));
    let up = rest > unit - rest || rest == unit - rest && below % 2 != 0;
    below.saturating_add(i64::from(up)).saturating_mul(unit)
}

pub fn divmod(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let parts = [Operator::DivideWhole, Operator::Remainder]
        .map(|operator| operators::calculate(m, operator, given.first(), given.second()));
    let [whole, rest] = parts;
    m.new_tuple(vec![whole?, rest?])
}

pub fn pow(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    operators::calculate(m, Operator::Power, given.first(), given.second())
}
