//! Unary, binary and comparison operators, with Python's semantics. Integers are 64 bits wide, and
//! overflow is an error.

use quorate_core::localized::Say;
use quorate_core::say;

use super::number::{real, too_large};
use super::{Given, dicts, lists, sets};
use crate::ast::{Comparison, Operator};
use crate::value::{Obj, Val, int, number};
use crate::vm::{Checked, Machine};

pub fn negative(m: &Machine<'_>, of: &Val) -> Checked<Val> {
    match of {
        Val::Float(number) => real(-number.get()),
        _ => m
            .whole(of)?
            .checked_neg()
            .map(Val::Int)
            .ok_or_else(too_large),
    }
}

pub fn calculate(m: &mut Machine<'_>, operator: Operator, a: &Val, b: &Val) -> Checked<Val> {
    if let (Some(x), Some(y)) = (int(a), int(b)) {
        let are_bools = matches!((a, b), (Val::Bool(_), Val::Bool(_)));
        return match operator {
            Operator::Or | Operator::And | Operator::Xor if are_bools => {
                whole(operator, x, y).map(|bit| Val::Bool(bit == Val::Int(1)))
            }
            _ => whole(operator, x, y),
        };
    }
    if let (Some(x), Some(y)) = (number(a), number(b)) {
        return match operator {
            Operator::Or | Operator::And | Operator::Xor => Err(no_operator(m, operator, a, b)),
            _ => float(operator, x, y),
        };
    }
    if operator == Operator::Multiply
        && let Some((of, times)) = int(b).map(|n| (a, n)).or(int(a).map(|n| (b, n)))
    {
        return repeat(m, of, times);
    }
    match (a, b) {
        (Val::Text(x), Val::Text(y)) if operator == Operator::Add => m.new_text(&format!("{x}{y}")),
        (Val::Text(_), other) | (other, Val::Text(_)) if operator == Operator::Add => {
            Err(say!("script.add_text", what = m.kind(other)))
        }
        (Val::Text(_), _) if operator == Operator::Remainder => Err(say!("script.use_f_string")),
        (Val::Tuple(x), Val::Tuple(y)) if operator == Operator::Add => {
            m.new_tuple(x.iter().chain(&**y).cloned().collect())
        }
        (Val::Ref(_), Val::Ref(_)) => objects(m, operator, a, b),
        _ => Err(no_operator(m, operator, a, b)),
    }
}

fn no_operator(m: &Machine<'_>, operator: Operator, a: &Val, b: &Val) -> Say {
    let (a, b) = (m.kind(a), m.kind(b));
    say!("script.no_operator", sign = operator.sign(), a = a, b = b)
}

fn whole(operator: Operator, a: i64, b: i64) -> Checked<Val> {
    let divides = matches!(
        operator,
        Operator::Divide | Operator::DivideWhole | Operator::Remainder
    );
    if divides && b == 0 {
        return Err(say!("script.divided_by_0"));
    }
    let number = match operator {
        Operator::Add => a.checked_add(b),
        Operator::Subtract => a.checked_sub(b),
        Operator::Multiply => a.checked_mul(b),
        Operator::Divide => return real(a as f64 / b as f64),
        // Python rounds toward negative infinity, whereas Rust truncates.
        Operator::DivideWhole => match a.checked_rem(b) {
            Some(rest) if rest != 0 && (rest < 0) != (b < 0) => Some(a / b - 1),
            _ => a.checked_div(b),
        },
        Operator::Remainder => match a.checked_rem(b) {
            Some(rest) if rest != 0 && (rest < 0) != (b < 0) => Some(rest + b),
            rest => Some(rest.unwrap_or(0)),
        },
        Operator::Power if b < 0 => return float(operator, a as f64, b as f64),
        Operator::Power => u32::try_from(b).ok().and_then(|b| a.checked_pow(b)),
        Operator::Or => Some(a | b),
        Operator::And => Some(a & b),
        Operator::Xor => Some(a ^ b),
    };
    number.map(Val::Int).ok_or_else(too_large)
}

fn float(operator: Operator, a: f64, b: f64) -> Checked<Val> {
    let rest = |a: f64, b: f64| {
        let rest = a % b;
        if rest != 0.0 && (rest < 0.0) != (b < 0.0) {
            rest + b
        } else {
            rest
        }
    };
    let divides = !matches!(
        operator,
        Operator::Add | Operator::Subtract | Operator::Multiply | Operator::Power
    );
    if (divides && b == 0.0) || (operator == Operator::Power && a == 0.0 && b < 0.0) {
        return Err(say!("script.divided_by_0"));
    }
    real(match operator {
        Operator::Add => a + b,
        Operator::Subtract => a - b,
        Operator::Multiply => a * b,
        Operator::Divide => a / b,
        Operator::DivideWhole => ((a - rest(a, b)) / b).round(),
        Operator::Power => libm::pow(a, b),
        _ => rest(a, b),
    })
}

/// Repeats a sequence, as in `[0] * 5`.
fn repeat(m: &mut Machine<'_>, of: &Val, times: i64) -> Checked<Val> {
    let is_list = matches!(of, Val::Ref(at) if matches!(m.heap[*at as usize], Obj::List(_)));
    if !is_list && !matches!(of, Val::Text(_) | Val::Tuple(_)) {
        return Err(no_operator(m, Operator::Multiply, of, &Val::Int(times)));
    }
    let times = usize::try_from(times).unwrap_or(0);
    let length = match of {
        Val::Text(text) => text.len(),
        _ => m.items(of)?.len(),
    };
    m.make(length.saturating_mul(times))?;
    // The size check passes for any count if the sequence is empty, so avoid looping that often.
    let times = if length == 0 { 0 } else { times };
    match of {
        Val::Text(text) => m.new_text(&text.repeat(times)),
        _ => {
            let all = vec![m.items(of)?; times].concat();
            match of {
                Val::Tuple(_) => m.new_tuple(all),
                _ => m.new_list(all),
            }
        }
    }
}

/// Applies an operator to two heap objects (lists, sets or dicts).
fn objects(m: &mut Machine<'_>, operator: Operator, a: &Val, b: &Val) -> Checked<Val> {
    let (Val::Ref(x), Val::Ref(y)) = (a, b) else {
        return Err(no_operator(m, operator, a, b));
    };
    match (&m.heap[*x as usize], &m.heap[*y as usize], operator) {
        (Obj::Set(_), Obj::Set(_), _) => combine(m, operator, a, b),
        (Obj::Dict(pairs), Obj::Dict(_), Operator::Or) => {
            let both = Obj::Dict(pairs.clone());
            let both = m.add(both);
            dicts::add_all(m, &both, b)?;
            Ok(both)
        }
        (Obj::List(_) | Obj::Answers(_), Obj::List(_) | Obj::Answers(_), Operator::Add) => {
            let mut all = m.items(a)?;
            all.extend(m.items(b)?);
            m.new_list(all)
        }
        _ => Err(no_operator(m, operator, a, b)),
    }
}

fn combine(m: &mut Machine<'_>, operator: Operator, a: &Val, b: &Val) -> Checked<Val> {
    let (x, y) = (m.items(a)?, m.items(b)?);
    let without = |x: &[Val], y: &[Val]| -> Vec<Val> {
        x.iter().filter(|it| !m.has(y, it)).cloned().collect()
    };
    let all = match operator {
        Operator::Or => [x, y].concat(),
        Operator::And => x.into_iter().filter(|it| m.has(&y, it)).collect(),
        Operator::Subtract => without(&x, &y),
        Operator::Xor => [without(&x, &y), without(&y, &x)].concat(),
        _ => return Err(no_operator(m, operator, a, b)),
    };
    sets::new(m, all)
}

/// Implements `a += b` and similar. A list, set or dict is mutated in place, so aliases see the
/// change.
pub fn update(m: &mut Machine<'_>, operator: Operator, a: Val, b: &Val) -> Checked<Val> {
    let Val::Ref(at) = a else {
        return calculate(m, operator, &a, b);
    };
    if operator == Operator::Add && matches!(m.heap[at as usize], Obj::List(_)) {
        let given = Given {
            args: vec![a.clone(), b.clone()],
            named: Vec::new(),
        };
        lists::extend(m, &given)?;
        return Ok(a);
    }
    let Val::Ref(made) = calculate(m, operator, &a, b)? else {
        unreachable!("an operator on a heap object yields a heap object");
    };
    let made = std::mem::take(&mut m.heap[made as usize]);
    *m.change(at) = made;
    Ok(a)
}

pub fn compare(m: &Machine<'_>, comparison: Comparison, a: &Val, b: &Val) -> Checked<bool> {
    Ok(match comparison {
        Comparison::Equal => m.same(a, b),
        Comparison::NotEqual => !m.same(a, b),
        Comparison::Is => a == b,
        Comparison::IsNot => a != b,
        Comparison::In => is_in(m, a, b)?,
        Comparison::NotIn => !is_in(m, a, b)?,
        _ => {
            if let Some((x, y)) = sets(m, a, b) {
                return Ok(compare_sets(m, comparison, x, y));
            }
            let order = m.order(a, b)?;
            match comparison {
                Comparison::Less => order.is_lt(),
                Comparison::LessOrEqual => order.is_le(),
                Comparison::Greater => order.is_gt(),
                _ => order.is_ge(),
            }
        }
    })
}

fn is_in(m: &Machine<'_>, val: &Val, all: &Val) -> Checked<bool> {
    match (val, all) {
        (Val::Text(part), Val::Text(all)) => Ok(all.contains(&**part)),
        (_, Val::Text(_)) => Err(say!("script.no_text", what = m.kind(val))),
        _ => Ok(m.has(&m.items(all)?, val)),
    }
}

fn sets<'a>(m: &'a Machine<'_>, a: &Val, b: &Val) -> Option<(&'a [Val], &'a [Val])> {
    let (Val::Ref(a), Val::Ref(b)) = (a, b) else {
        return None;
    };
    match (&m.heap[*a as usize], &m.heap[*b as usize]) {
        (Obj::Set(a), Obj::Set(b)) => Some((a, b)),
        _ => None,
    }
}

/// Evaluates a subset or superset comparison.
fn compare_sets(m: &Machine<'_>, comparison: Comparison, a: &[Val], b: &[Val]) -> bool {
    let (small, large) = match comparison {
        Comparison::Less | Comparison::LessOrEqual => (a, b),
        _ => (b, a),
    };
    let may_be_same = matches!(
        comparison,
        Comparison::LessOrEqual | Comparison::GreaterOrEqual
    );
    small.iter().all(|it| m.has(large, it)) && (may_be_same || small.len() < large.len())
}
