//! Unary and binary operators, with Python's semantics. Integers are 64 bits wide. An overflow is
//! an error, unless its result is a [`Val::LargeInt`].

use super::number::{float_power, float_value, overflow_error, reject_opaque};
use super::{CallArgs, dicts, format, lists, random, reflection, sets};
use crate::ast::BinaryOp;
use crate::class::ClassKind;
use crate::error::{VmError, unsupported, vm_error};
use crate::value::{DictKind, ListKind, Obj, Val, as_float, as_int, as_list, as_object, as_plain};
use crate::vm::{RuntimeResult, Vm};

pub(crate) fn negate(vm: &Vm<'_>, operand: &Val) -> RuntimeResult<Val> {
    match operand {
        Val::Float(number) => float_value(-number.get()),
        Val::Ref(address)
            if matches!(vm.heap[*address as usize], Obj::Dict(_, DictKind::Counter)) =>
        {
            Err(unsupported("-Counter"))
        }
        _ => vm
            .expect_int(operand)?
            .checked_neg()
            .map(Val::Int)
            .ok_or_else(overflow_error),
    }
}

pub(crate) fn binary_op(
    vm: &mut Vm<'_>,
    operator: BinaryOp,
    a: &Val,
    b: &Val,
) -> RuntimeResult<Val> {
    if let (Some(x), Some(y)) = (as_int(a), as_int(b)) {
        let are_bools = matches!((a, b), (Val::Bool(_), Val::Bool(_)));
        return match operator {
            BinaryOp::BitOr | BinaryOp::BitAnd | BinaryOp::BitXor if are_bools => {
                int_op(operator, x, y).map(|bit| Val::Bool(bit == Val::Int(1)))
            }
            _ => int_op(operator, x, y),
        };
    }
    if *a == Val::LargeInt || *b == Val::LargeInt {
        return large_result(operator, a, b);
    }
    if let (Some(x), Some(y)) = (as_float(a), as_float(b)) {
        return match operator {
            BinaryOp::BitOr
            | BinaryOp::BitAnd
            | BinaryOp::BitXor
            | BinaryOp::ShiftLeft
            | BinaryOp::ShiftRight => Err(unsupported_operands(vm, operator, a, b)),
            _ => float_op(operator, x, y),
        };
    }
    if operator == BinaryOp::BitOr
        && let Some(union) = reflection::union_of_types(a, b)
    {
        return vm.check_nested_size(union);
    }
    // `%r` formats a member of an enum differently from its string.
    if let (Val::Str(template), BinaryOp::Remainder) = (as_plain(a), operator) {
        return format::percent_format(vm, template, b);
    }
    let (a, b) = (as_plain(a), as_plain(b));
    match (a, operator, b) {
        (Val::Description(_), BinaryOp::Add, Val::Str(_) | Val::Description(_))
        | (Val::Str(_), BinaryOp::Add, Val::Description(_)) => {
            return vm.concatenate(&[a.clone(), b.clone()]);
        }
        _ => {}
    }
    if let Some(result) = random::range_op(operator, a, b) {
        return result;
    }
    reject_opaque(a)?;
    reject_opaque(b)?;
    if operator == BinaryOp::Multiply
        && let Some((sequence, times)) = as_int(b).map(|n| (a, n)).or(as_int(a).map(|n| (b, n)))
    {
        return repeat(vm, sequence, times);
    }
    match (a, b) {
        (Val::Str(x), Val::Str(y)) if operator == BinaryOp::Add => vm.new_str(&format!("{x}{y}")),
        (Val::Str(_), other) | (other, Val::Str(_)) if operator == BinaryOp::Add => Err(vm_error!(
            TypeError,
            "python.string_concatenation",
            type_name = vm.type_name(other)
        )),
        (Val::Tuple(x), Val::Tuple(y)) if operator == BinaryOp::Add => {
            vm.new_tuple(x.iter().chain(&**y).cloned().collect())
        }
        (Val::Ref(_), Val::Ref(_)) => object_op(vm, operator, a, b),
        _ => Err(unsupported_operands(vm, operator, a, b)),
    }
}

fn unsupported_operands(vm: &Vm<'_>, operator: BinaryOp, a: &Val, b: &Val) -> VmError {
    // CPython has these operators for types, named tuples, counters and the views of a dict.
    let may_have_operator = |val: &Val| match as_object(&vm.heap, val) {
        Some(Obj::Instance(instance)) => instance.kind == ClassKind::NamedTuple,
        Some(obj) => matches!(obj, Obj::Dict(_, DictKind::Counter)),
        None => matches!(val, Val::Class(_) | Val::Builtin(_)),
    };
    let may_be_set = |val| matches!(as_object(&vm.heap, val), Some(Obj::List(..) | Obj::Set(_)));
    let may_be_set_operation = operator.applies_to_sets() && may_be_set(a) && may_be_set(b);
    if may_have_operator(a) || may_have_operator(b) || may_be_set_operation {
        return unsupported(&format!("… {} …", operator.symbol()));
    }
    let (a, b) = (vm.type_name(a), vm.type_name(b));
    vm_error!(
        TypeError,
        "python.no_operator",
        symbol = operator.symbol(),
        a = a,
        b = b
    )
}

fn int_op(operator: BinaryOp, a: i64, b: i64) -> RuntimeResult<Val> {
    let divides = matches!(
        operator,
        BinaryOp::Divide | BinaryOp::FloorDivide | BinaryOp::Remainder
    );
    if divides && b == 0 {
        return Err(vm_error!(ZeroDivisionError, "python.division_by_zero"));
    }
    let number = match operator {
        BinaryOp::Add => a.checked_add(b),
        BinaryOp::Subtract => a.checked_sub(b),
        BinaryOp::Multiply => a.checked_mul(b),
        // Converting such an operand to a float would round twice.
        BinaryOp::Divide if a.unsigned_abs().max(b.unsigned_abs()) > 1 << f64::MANTISSA_DIGITS => {
            None
        }
        BinaryOp::Divide => return float_value(a as f64 / b as f64),
        // Python rounds toward negative infinity, whereas Rust truncates.
        BinaryOp::FloorDivide => match a.checked_rem(b) {
            Some(remainder) if remainder != 0 && (remainder < 0) != (b < 0) => Some(a / b - 1),
            _ => a.checked_div(b),
        },
        BinaryOp::Remainder => match a.checked_rem(b) {
            Some(remainder) if remainder != 0 && (remainder < 0) != (b < 0) => Some(remainder + b),
            remainder => Some(remainder.unwrap_or(0)),
        },
        BinaryOp::Power if b < 0 => return float_op(operator, a as f64, b as f64),
        BinaryOp::Power => u32::try_from(b).ok().and_then(|b| a.checked_pow(b)),
        BinaryOp::BitOr => Some(a | b),
        BinaryOp::BitAnd => Some(a & b),
        BinaryOp::BitXor => Some(a ^ b),
        BinaryOp::ShiftLeft | BinaryOp::ShiftRight if b < 0 => {
            return Err(vm_error!(
                ValueError,
                "python.math_domain",
                name = operator.symbol()
            ));
        }
        BinaryOp::ShiftLeft => i64::try_from(i128::from(a) << b.min(64)).ok(),
        BinaryOp::ShiftRight => Some(a >> b.min(63)),
    };
    match number {
        Some(number) => Ok(Val::Int(number)),
        None => large_result(operator, &Val::Int(a), &Val::Int(b)),
    }
}

/// Returns the result of an operation that has overflowed or has a large operand, if it is certain
/// to be large too.
fn large_result(operator: BinaryOp, a: &Val, b: &Val) -> RuntimeResult<Val> {
    let exceeds = |val: &Val, bound| *val == Val::LargeInt || as_int(val) > Some(bound);
    let is_large = match operator {
        BinaryOp::Add | BinaryOp::Multiply | BinaryOp::ShiftLeft => exceeds(a, 0) && exceeds(b, 0),
        BinaryOp::Power => exceeds(a, 1) && exceeds(b, 0),
        _ => false,
    };
    is_large.then_some(Val::LargeInt).ok_or_else(overflow_error)
}

fn float_op(operator: BinaryOp, a: f64, b: f64) -> RuntimeResult<Val> {
    let remainder = |a: f64, b: f64| {
        let remainder = a % b;
        if remainder != 0.0 && (remainder < 0.0) != (b < 0.0) {
            remainder + b
        } else {
            remainder
        }
    };
    let divides = !matches!(
        operator,
        BinaryOp::Add | BinaryOp::Subtract | BinaryOp::Multiply | BinaryOp::Power
    );
    if (divides && b == 0.0) || (operator == BinaryOp::Power && a == 0.0 && b < 0.0) {
        return Err(vm_error!(ZeroDivisionError, "python.division_by_zero"));
    }
    float_value(match operator {
        BinaryOp::Add => a + b,
        BinaryOp::Subtract => a - b,
        BinaryOp::Multiply => a * b,
        BinaryOp::Divide => a / b,
        BinaryOp::FloorDivide => ((a - remainder(a, b)) / b).round(),
        BinaryOp::Power => return float_power(a, b),
        _ => remainder(a, b),
    })
}

/// Repeats a sequence, as in `[0] * 5`.
fn repeat(vm: &mut Vm<'_>, sequence: &Val, times: i64) -> RuntimeResult<Val> {
    let list_kind = match as_object(&vm.heap, sequence) {
        Some(Obj::List(_, kind)) => Some(*kind),
        _ => None,
    };
    if list_kind.is_none() && !matches!(sequence, Val::Str(_) | Val::Tuple(_)) {
        return Err(unsupported_operands(
            vm,
            BinaryOp::Multiply,
            sequence,
            &Val::Int(times),
        ));
    }
    let times = usize::try_from(times.max(0)).unwrap_or(usize::MAX);
    let length = match sequence {
        Val::Str(text) => text.len(),
        _ => vm.items(sequence)?.len(),
    };
    vm.charge_allocation(length.saturating_mul(times))?;
    // The size check passes for any count if the sequence is empty, so avoid looping that often.
    let times = if length == 0 { 0 } else { times };
    match sequence {
        Val::Str(text) => vm.new_str(&text.repeat(times)),
        _ => {
            let items = vec![vm.items(sequence)?; times].concat();
            match list_kind {
                Some(kind) => vm.new_list_of_kind(items, kind),
                None => vm.new_tuple(items),
            }
        }
    }
}

/// Applies an operator to two heap objects (lists, sets or dicts).
fn object_op(vm: &mut Vm<'_>, operator: BinaryOp, a: &Val, b: &Val) -> RuntimeResult<Val> {
    let (Val::Ref(x), Val::Ref(y)) = (a, b) else {
        return Err(unsupported_operands(vm, operator, a, b));
    };
    vm.check_known(a)?;
    vm.check_known(b)?;
    if operator == BinaryOp::Add
        && let (Some((x, is_deque)), Some((y, is_other_deque))) =
            (as_list(&vm.heap, a), as_list(&vm.heap, b))
        && is_deque == is_other_deque
    {
        let items = [x, y].concat();
        let kind = if is_deque {
            ListKind::Deque
        } else {
            ListKind::Plain
        };
        return vm.new_list_of_kind(items, kind);
    }
    match (&vm.heap[*x as usize], &vm.heap[*y as usize], operator) {
        (Obj::Set(_), Obj::Set(_), _) => set_op(vm, operator, a, b),
        (Obj::Dict(_, DictKind::Counter), Obj::Dict(..), _) => {
            Err(unsupported(&format!("Counter {} …", operator.symbol())))
        }
        (Obj::Dict(pairs, kind), Obj::Dict(_, other_kind), BinaryOp::BitOr) => {
            let kind = match (kind, other_kind) {
                (DictKind::Plain, DictKind::Default(_) | DictKind::Ordered) => other_kind,
                _ => kind,
            };
            vm.charge_copies(pairs.len())?;
            let merged = Obj::Dict(pairs.clone(), kind.clone());
            let merged = vm.allocate(merged);
            dicts::insert_all(vm, &merged, b)?;
            Ok(merged)
        }
        _ => Err(unsupported_operands(vm, operator, a, b)),
    }
}

fn set_op(vm: &mut Vm<'_>, operator: BinaryOp, a: &Val, b: &Val) -> RuntimeResult<Val> {
    let (x, y) = (vm.items(a)?, vm.items(b)?);
    let difference = |x: &[Val], y: &[Val]| -> Vec<Val> {
        x.iter()
            .filter(|item| !vm.contains(y, item))
            .cloned()
            .collect()
    };
    let items = match operator {
        BinaryOp::BitOr => [x, y].concat(),
        BinaryOp::BitAnd => x.into_iter().filter(|item| vm.contains(&y, item)).collect(),
        BinaryOp::Subtract => difference(&x, &y),
        BinaryOp::BitXor => [difference(&x, &y), difference(&y, &x)].concat(),
        _ => return Err(unsupported_operands(vm, operator, a, b)),
    };
    sets::new(vm, items)
}

/// Implements `a += b` and similar. A list, set or dict is mutated in place, so aliases see the
/// change.
pub(crate) fn in_place_op(
    vm: &mut Vm<'_>,
    operator: BinaryOp,
    a: Val,
    b: &Val,
) -> RuntimeResult<Val> {
    let Val::Ref(address) = a else {
        return binary_op(vm, operator, &a, b);
    };
    if operator == BinaryOp::Add && matches!(vm.heap[address as usize], Obj::List(..)) {
        let args = CallArgs {
            positional: vec![a.clone(), b.clone()],
            keyword: Vec::new(),
        };
        lists::extend(vm, &args)?;
        return Ok(a);
    }
    if operator == BinaryOp::BitOr
        && matches!(&vm.heap[address as usize], Obj::Dict(_, kind) if *kind != DictKind::Counter)
    {
        dicts::insert_all(vm, &a, b)?;
        return Ok(a);
    }
    let Val::Ref(result) = binary_op(vm, operator, &a, b)? else {
        unreachable!("an operator on a heap object yields a heap object");
    };
    let result = std::mem::take(&mut vm.heap[result as usize]);
    *vm.object_mut(address) = result;
    Ok(a)
}
