//! Methods of lists, deques and immutable sequences.

use super::index::resolve_index;
use super::sorting::sort;
use super::{Builtin, CallArgs, builtin};
use crate::error::{unsupported, vm_error};
use crate::value::{Obj, Val, as_list};
use crate::vm::{RuntimeResult, Vm};

/// The methods that lists and deques have in common.
pub(crate) const MUTABLE_METHODS: &[Builtin] = &[
    builtin("append", 1, 1, &[], append),
    builtin("extend", 1, 1, &[], extend),
    builtin("insert", 2, 2, &[], insert),
    builtin("remove", 1, 1, &[], remove),
    builtin("reverse", 0, 0, &[], reverse),
    builtin("clear", 0, 0, &[], clear),
    builtin("copy", 0, 0, &[], super::reflection::copy),
];

pub(crate) const LIST_METHODS: &[Builtin] = &[
    builtin("pop", 0, 1, &[], pop),
    builtin("sort", 0, 0, &["key", "reverse"], sort_list),
];

pub(crate) const DEQUE_METHODS: &[Builtin] = &[
    builtin("appendleft", 1, 1, &[], appendleft),
    builtin("pop", 0, 0, &[], pop),
    builtin("popleft", 0, 0, &[], popleft),
];

/// The methods of every sequence other than a string.
pub(crate) const SEQUENCE_METHODS: &[Builtin] = &[
    builtin("index", 1, 1, &[], index),
    builtin("count", 1, 1, &[], count),
];

/// Programs may take `nodes`, `others` and RPC replies for lists, and copy them to get one.
pub(crate) const LIST_LIKE_METHODS: &[Builtin] = &[builtin("copy", 0, 0, &[], copy)];

/// Returns the items of a list or set for modification.
pub(crate) fn items_mut<'a>(vm: &'a mut Vm<'_>, receiver: &Val) -> &'a mut Vec<Val> {
    let Val::Ref(address) = receiver else {
        unreachable!("the receiver is a list or set");
    };
    match vm.object_mut(*address) {
        Obj::List(items, _) | Obj::Set(items) => items,
        _ => unreachable!("the receiver is a list or set"),
    }
}

fn append(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let length = items_mut(vm, args.first()).len();
    vm.check_size(length + 1)?;
    items_mut(vm, args.first()).push(args.second().clone());
    Ok(Val::None)
}

fn appendleft(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    append(vm, args)?;
    vm.charge_shift(args.first(), 0);
    items_mut(vm, args.first()).rotate_right(1);
    Ok(Val::None)
}

fn popleft(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let length = items_mut(vm, args.first()).len();
    let position = resolve_index(vm, &Val::Int(0), length)?;
    vm.charge_shift(args.first(), position);
    Ok(items_mut(vm, args.first()).remove(position))
}

pub(crate) fn extend(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let new_items = vm.take_items(args.second())?;
    let length = items_mut(vm, args.first()).len();
    vm.check_size(length + new_items.len())?;
    items_mut(vm, args.first()).extend(new_items);
    Ok(Val::None)
}

fn insert(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let length = items_mut(vm, args.first()).len();
    vm.check_size(length + 1)?;
    let position = vm.expect_int(args.second())?;
    let position = if position < 0 {
        position + length as i64
    } else {
        position
    };
    let position = position.clamp(0, length as i64) as usize;
    vm.charge_shift(args.first(), position);
    items_mut(vm, args.first()).insert(position, args.positional[2].clone());
    Ok(Val::None)
}

fn pop(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let length = items_mut(vm, args.first()).len();
    let last = Val::Int(-1);
    let position = resolve_index(vm, args.positional.get(1).unwrap_or(&last), length)?;
    vm.charge_shift(args.first(), position);
    Ok(items_mut(vm, args.first()).remove(position))
}

fn remove(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let position = position_of(vm, args)?;
    items_mut(vm, args.first()).remove(position);
    Ok(Val::None)
}

/// Returns the position of the method's argument in the receiver, or an error if it is absent.
fn position_of(vm: &Vm<'_>, args: &CallArgs) -> RuntimeResult<usize> {
    let items = vm.items(args.first())?;
    let position = items
        .iter()
        .position(|item| vm.values_equal(item, args.second()));
    match position {
        Some(position) => Ok(position),
        None => {
            let repr = vm.stringify(args.second(), true)?;
            Err(vm_error!(ValueError, "python.not_in", value = repr))
        }
    }
}

fn index(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    Ok(Val::Int(position_of(vm, args)? as i64))
}

fn count(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let items = vm.items(args.first())?;
    let count = items
        .iter()
        .filter(|item| vm.values_equal(item, args.second()))
        .count();
    Ok(Val::Int(count as i64))
}

fn sort_list(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let items = vm.items(args.first())?;
    let sorted = sort(vm, items, args)?;
    // The receiver may be a generator, which the key function can turn into an iterator.
    if as_list(&vm.heap, args.first()).is_none() {
        return Err(unsupported("(… for … in …).sort(…)"));
    }
    *items_mut(vm, args.first()) = sorted;
    Ok(Val::None)
}

fn reverse(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.charge_shift(args.first(), 0);
    items_mut(vm, args.first()).reverse();
    Ok(Val::None)
}

pub(crate) fn clear(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    items_mut(vm, args.first()).clear();
    Ok(Val::None)
}

fn copy(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let items = vm.items(args.first())?;
    vm.new_list(items)
}
