//! The comparison operators, including `is` and `in`.

use std::ops::RangeInclusive;

use super::number::float_value;
use super::sets::check_hashable;
use crate::ast::CompareOp;
use crate::error::{unsupported, vm_error};
use crate::value::{Obj, Val, as_float, as_int, as_object, as_plain, is_iterator, length};
use crate::vm::{RuntimeResult, Vm};

/// The integers of which CPython has only one object each.
const SHARED_INTEGERS: RangeInclusive<i64> = -5..=256;

/// Evaluates a comparison. The result is a boolean, unless a special method returns something else.
pub(crate) fn compare(
    vm: &mut Vm<'_>,
    comparison: CompareOp,
    a: &Val,
    b: &Val,
) -> RuntimeResult<Val> {
    // Infinity compares with a smaller number just as a large integer does.
    let is_smaller = |val| as_float(val).is_some_and(|number| number < i64::MAX as f64);
    match (a, b) {
        (Val::LargeInt, _) if is_smaller(b) => {
            return compare(vm, comparison, &float_value(f64::INFINITY)?, b);
        }
        (_, Val::LargeInt) if is_smaller(a) => {
            return compare(vm, comparison, a, &float_value(f64::INFINITY)?);
        }
        _ => {}
    }
    if !matches!(comparison, CompareOp::Is | CompareOp::IsNot) {
        vm.check_known(a)?;
        vm.check_known(b)?;
    }
    if comparison.compares_contents() && is_list_and_set(vm, a, b) {
        return Err(unsupported("[…] == {…}"));
    }
    Ok(Val::Bool(match comparison {
        CompareOp::Is => is_same_object(vm, a, b)?,
        CompareOp::IsNot => !is_same_object(vm, a, b)?,
        CompareOp::In => contains(vm, a, b)?,
        CompareOp::NotIn => !contains(vm, a, b)?,
        CompareOp::Equal | CompareOp::NotEqual => {
            match vm.overloaded_comparison(comparison, a, b)? {
                Some(result) => return Ok(result),
                None => vm.values_equal(a, b) == (comparison == CompareOp::Equal),
            }
        }
        _ => return compare_order(vm, comparison, a, b),
    }))
}

/// Evaluates a comparison as a condition.
pub(super) fn holds(
    vm: &mut Vm<'_>,
    comparison: CompareOp,
    a: &Val,
    b: &Val,
) -> RuntimeResult<bool> {
    let result = compare(vm, comparison, a, b)?;
    vm.test_truth(&result)
}

/// Evaluates `<`, `<=`, `>` or `>=`.
fn compare_order(vm: &mut Vm<'_>, comparison: CompareOp, a: &Val, b: &Val) -> RuntimeResult<Val> {
    let (a, b) = vm.deciding_pair(a, b);
    if let Some(result) = vm.overloaded_comparison(comparison, &a, &b)? {
        return Ok(result);
    }
    if let (Some(Obj::Set(a)), Some(Obj::Set(b))) =
        (as_object(&vm.heap, &a), as_object(&vm.heap, &b))
    {
        return Ok(Val::Bool(compare_sets(vm, comparison, a, b)));
    }
    let order = vm.compare_values(&a, &b)?;
    Ok(Val::Bool(match comparison {
        CompareOp::Less => order.is_lt(),
        CompareOp::LessOrEqual => order.is_le(),
        CompareOp::Greater => order.is_gt(),
        _ => order.is_ge(),
    }))
}

/// Evaluates `a is b`. Immutable values have no identity here, so two equal ones may or may not be the
/// same object in CPython.
fn is_same_object(vm: &Vm<'_>, a: &Val, b: &Val) -> RuntimeResult<bool> {
    vm.charge_comparing(a, b);
    if a == b && !has_identity(a) {
        return Err(vm_error!(Unsupported, "python.identity"));
    }
    Ok(a == b)
}

/// Returns whether a value that equals `val` here is also the same object in CPython.
pub(crate) fn has_identity(val: &Val) -> bool {
    match val {
        Val::Int(number) => SHARED_INTEGERS.contains(number),
        Val::LargeInt
        | Val::Float(_)
        | Val::Str(_)
        | Val::Description(_)
        | Val::Tuple(_)
        | Val::TypeUnion(_)
        | Val::Range(..)
        | Val::BoundMethod(_) => false,
        _ => true,
    }
}

/// Matches a set and a list in either order. The list may be a view of a dict, which CPython treats
/// as a set.
fn is_list_and_set(vm: &Vm<'_>, a: &Val, b: &Val) -> bool {
    matches!(
        (as_object(&vm.heap, a), as_object(&vm.heap, b)),
        (Some(Obj::List(..)), Some(Obj::Set(_))) | (Some(Obj::Set(_)), Some(Obj::List(..)))
    )
}

fn contains(vm: &mut Vm<'_>, val: &Val, container: &Val) -> RuntimeResult<bool> {
    if let Some(Obj::Dict(..) | Obj::Set(_)) = as_object(&vm.heap, container) {
        check_hashable(vm, val)?;
    }
    match (as_plain(val), as_plain(container)) {
        (Val::Str(part), Val::Str(container)) => {
            vm.charge_scan(part.len() + container.len());
            Ok(container.contains(&**part))
        }
        (_, Val::Str(_)) => Err(vm_error!(
            TypeError,
            "python.expected_string",
            type_name = vm.type_name(val)
        )),
        (_, Val::Range(start, _, step)) => {
            let whole_float = as_float(val).filter(|float| float.fract() == 0.0);
            let number = as_int(val).or(whole_float.map(|float| float as i64));
            let step = i128::from(*step);
            let count = length(&vm.heap, container).unwrap_or(0);
            Ok(number.is_some_and(|number| {
                let distance = i128::from(number) - i128::from(*start);
                distance % step == 0 && (0..count.into()).contains(&(distance / step))
            }))
        }
        _ if is_iterator(&vm.heap, container) => {
            while let Some(item) = vm.advance(container)? {
                if vm.values_equal(&item, val) {
                    return Ok(true);
                }
            }
            Ok(false)
        }
        _ => Ok(vm.contains(&vm.items(container)?, val)),
    }
}

/// Evaluates a subset or superset comparison.
fn compare_sets(vm: &Vm<'_>, comparison: CompareOp, a: &[Val], b: &[Val]) -> bool {
    let (subset, superset) = match comparison {
        CompareOp::Less | CompareOp::LessOrEqual => (a, b),
        _ => (b, a),
    };
    let allows_equal = matches!(
        comparison,
        CompareOp::LessOrEqual | CompareOp::GreaterOrEqual
    );
    subset.iter().all(|item| vm.contains(superset, item))
        && (allows_equal || subset.len() < superset.len())
}
