//! General-purpose built-in functions: `print`, conversions and iteration helpers. Functions that
//! are lazy in Python, such as `map` and `zip`, return lists.

use super::number::reject_opaque;
use super::strings::expect_str;
use super::{CallArgs, operators};
use crate::ast::BinaryOp;
use crate::error::{unsupported, vm_error};
use crate::value::{ListKind, Obj, Val, as_object, as_plain, is_truthy, length};
use crate::vm::{RuntimeResult, Vm};

pub(crate) fn print(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let separator = match args.keyword("sep") {
        None | Some(Val::None) => " ",
        Some(separator) => expect_str(vm, separator)?,
    };
    vm.charge_copies(separator.len() * args.positional.len())?;
    let mut parts = Vec::new();
    for part in &args.positional {
        parts.push(vm.text_of(part, false)?.string);
    }
    vm.print(parts.join(separator));
    Ok(Val::None)
}

pub(crate) fn len(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let value = args.first();
    reject_opaque(value)?;
    match length(&vm.heap, value) {
        Some(length) => Ok(Val::Int(length)),
        None if matches!(value, Val::Class(_)) => Err(unsupported("len(Class)")),
        None => Err(vm_error!(
            TypeError,
            "python.not_iterable",
            type_name = vm.type_name(value)
        )),
    }
}

pub(crate) fn range(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let numbers = args.positional.iter().map(|item| vm.expect_int(item));
    let numbers: Vec<i64> = numbers.collect::<RuntimeResult<_>>()?;
    match numbers[..] {
        [start, stop, step] if step != 0 => Ok(Val::Range(start, stop, step)),
        [_, _, _] => Err(vm_error!(ValueError, "python.zero_step")),
        [start, stop] => Ok(Val::Range(start, stop, 1)),
        _ => Ok(Val::Range(0, numbers[0], 1)),
    }
}

pub(crate) fn sum(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let mut sum = args.positional.get(1).cloned().unwrap_or(Val::Int(0));
    if let Val::Str(_) = as_plain(&sum) {
        vm.expect_number(&sum)?;
    }
    for val in vm.take_items(args.first())? {
        sum = operators::binary_op(vm, BinaryOp::Add, &sum, &val)?;
    }
    Ok(sum)
}

pub(crate) fn any(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let values = vm.take_items(args.first())?;
    Ok(Val::Bool(
        values.iter().any(|item| is_truthy(&vm.heap, item)),
    ))
}

pub(crate) fn all(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let values = vm.take_items(args.first())?;
    Ok(Val::Bool(
        values.iter().all(|item| is_truthy(&vm.heap, item)),
    ))
}

pub(crate) fn bool(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let value = args.positional.first();
    Ok(Val::Bool(
        value.map_or(Ok(false), |item| vm.test_truth(item))?,
    ))
}

pub(crate) fn str(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.concatenate(&args.positional)
}

pub(crate) fn repr(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let text = vm.text_of(args.first(), true)?;
    vm.new_text(&text)
}

/// Returns the items of the first argument, or an empty list if there are no arguments.
pub(crate) fn first_arg_items(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Vec<Val>> {
    args.positional
        .first()
        .map_or(Ok(Vec::new()), |value| vm.take_items(value))
}

pub(crate) fn list(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let values = first_arg_items(vm, args)?;
    vm.new_list(values)
}

pub(crate) fn tuple(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let items = first_arg_items(vm, args)?;
    vm.new_tuple(items)
}

pub(crate) fn enumerate(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let start = args.positional.get(1).or(args.keyword("start"));
    let start = start.map_or(Ok(0), |start| vm.expect_int(start))?;
    let mut pairs = Vec::new();
    for (index, val) in vm.take_items_early(args.first())?.into_iter().enumerate() {
        let number = Val::Int(start.saturating_add(index as i64));
        pairs.push(vm.new_tuple(vec![number, val])?);
    }
    vm.new_list_of_kind(pairs, ListKind::Generated)
}

pub(crate) fn zip(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let lists = args.positional.iter().map(|item| vm.take_items_early(item));
    let lists: Vec<Vec<Val>> = lists.collect::<RuntimeResult<_>>()?;
    let length = lists.iter().map(Vec::len).min().unwrap_or(0);
    let rows = (0..length)
        .map(|index| vm.new_tuple(lists.iter().map(|item| item[index].clone()).collect()));
    let rows = rows.collect::<RuntimeResult<_>>()?;
    vm.new_list_of_kind(rows, ListKind::Generated)
}

pub(crate) fn reversed(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    if let Some(Obj::Set(_) | Obj::Iterator { .. }) = as_object(&vm.heap, args.first()) {
        return Err(vm_error!(
            TypeError,
            "python.expected_sequence",
            type_name = vm.type_name(args.first())
        ));
    }
    let mut values = vm.items(args.first())?;
    values.reverse();
    vm.new_list_of_kind(values, ListKind::Generated)
}

pub(crate) fn map(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let values = vm.take_items_early(args.second())?.into_iter();
    let results = values.map(|item| vm.call_sync(args.first(), vec![item]));
    let results = results.collect::<RuntimeResult<_>>()?;
    vm.new_list_of_kind(results, ListKind::Generated)
}

pub(crate) fn filter(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let mut kept = Vec::new();
    for item in vm.take_items_early(args.second())? {
        let keep = match args.first() {
            Val::None => item.clone(),
            function => vm.call_sync(function, vec![item.clone()])?,
        };
        if vm.test_truth(&keep)? {
            kept.push(item);
        }
    }
    vm.new_list_of_kind(kept, ListKind::Generated)
}

pub(crate) fn iter(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.new_iterator(args.first().clone())
}
