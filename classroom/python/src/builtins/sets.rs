//! The `set` constructor and set methods. Sets are stored as sorted vectors, so equal sets have
//! identical representations.

use std::cell::OnceCell;
use std::cmp::Ordering;

use super::lists::{clear, items_mut};
use super::number::reject_opaque;
use super::{Builtin, CallArgs, builtin, comparisons, general, operators};
use crate::ast::{BinaryOp, CompareOp};
use crate::error::vm_error;
use crate::value::{Obj, Val, as_instance, as_tuple};
use crate::vm::{RuntimeResult, Vm};

pub(crate) const METHODS: &[Builtin] = &[
    builtin("add", 1, 1, &[], add),
    builtin("discard", 1, 1, &[], discard),
    builtin("remove", 1, 1, &[], remove),
    builtin("pop", 0, 0, &[], pop),
    builtin("update", 1, 1, &[], update),
    builtin("clear", 0, 0, &[], clear),
    builtin("copy", 0, 0, &[], set),
    builtin("union", 1, 1, &[], union),
    builtin("intersection", 1, 1, &[], intersection),
    builtin("difference", 1, 1, &[], difference),
    builtin("issubset", 1, 1, &[], issubset),
    builtin("issuperset", 1, 1, &[], issuperset),
];

pub(crate) fn set(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let items = general::first_arg_items(vm, args)?;
    new(vm, items)
}

pub(crate) fn new(vm: &mut Vm<'_>, items: Vec<Val>) -> RuntimeResult<Val> {
    let mut set = Vec::new();
    for val in items {
        insert(vm, &mut set, val)?;
    }
    Ok(vm.allocate(Obj::Set(set)))
}

/// Returns whether values of this type can be hashed, provided that their parts can.
pub(crate) fn has_hashable_type(vm: &Vm<'_>, val: &Val) -> bool {
    match as_instance(&vm.heap, val) {
        Some(instance) => vm
            .program
            .class(instance.class)
            .is_none_or(|class| class.is_hashable),
        None => !matches!(val, Val::Ref(_)),
    }
}

/// Returns an error unless `val` can be a dict key or a set element.
pub(crate) fn check_hashable(vm: &Vm<'_>, val: &Val) -> RuntimeResult<()> {
    // Iterative and charged, because records can be nested to any depth.
    let mut unvisited = Vec::new();
    let mut next = Some(val.clone());
    while let Some(val) = next {
        reject_opaque(&val)?;
        if !has_hashable_type(vm, &val) {
            return Err(vm_error!(
                TypeError,
                "python.unhashable",
                type_name = vm.type_name(&val)
            ));
        }
        if let Some(items) = as_tuple(&vm.heap, &val) {
            vm.charge_copies(items.len())?;
            unvisited.extend_from_slice(items);
        } else if let Some(instance) = as_instance(&vm.heap, &val)
            && vm
                .program
                .record(instance.class)
                .is_some_and(|record| record.has_equality)
            && vm.program.method_of(instance.class, "__hash__").is_none()
        {
            let fields = vm.compared_fields(instance);
            vm.charge_copies(fields.len())?;
            unvisited.extend(fields);
        }
        next = unvisited.pop();
    }
    Ok(())
}

fn insert(vm: &Vm<'_>, set: &mut Vec<Val>, val: Val) -> RuntimeResult<()> {
    check_hashable(vm, &val)?;
    if vm.contains(set, &val) {
        return Ok(());
    }
    vm.check_size(set.len() + 1)?;
    // Values that Python cannot compare are ordered by their string form.
    let text = OnceCell::new();
    let order = |item: &Val| {
        let order = vm.compare_values(item, &val);
        order.unwrap_or_else(|_| vm.display(item).cmp(text.get_or_init(|| vm.display(&val))))
    };
    let position = set.iter().position(|item| order(item) == Ordering::Greater);
    set.insert(position.unwrap_or(set.len()), val);
    Ok(())
}

/// Adds a value to a set, or appends it to a list.
pub(crate) fn append(vm: &mut Vm<'_>, collection: &Val, val: Val) -> RuntimeResult<()> {
    let mut items = std::mem::take(items_mut(vm, collection));
    let is_set = matches!(collection, Val::Ref(address) if matches!(vm.heap[*address as usize], Obj::Set(_)));
    let result = if is_set {
        insert(vm, &mut items, val)
    } else {
        vm.check_size(items.len() + 1).map(|()| items.push(val))
    };
    *items_mut(vm, collection) = items;
    result
}

fn add(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    append(vm, args.first(), args.second().clone())?;
    Ok(Val::None)
}

/// Removes the method's argument from the receiver, and returns whether it was there.
fn take(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<bool> {
    check_hashable(vm, args.second())?;
    let items = vm.items(args.first())?;
    let position = items
        .iter()
        .position(|item| vm.values_equal(item, args.second()));
    let removed = position.map(|position| items_mut(vm, args.first()).remove(position));
    Ok(removed.is_some())
}

fn discard(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    take(vm, args).map(|_| Val::None)
}

fn remove(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    if take(vm, args)? {
        return Ok(Val::None);
    }
    let error = vm_error!(
        KeyError,
        "python.not_in",
        value = vm.stringify(args.second(), true)?
    );
    Err(error.with_args(vec![args.second().clone()]))
}

/// Removes and returns the smallest element.
fn pop(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.charge_shift(args.first(), 0);
    let items = items_mut(vm, args.first());
    if items.is_empty() {
        return Err(vm_error!(KeyError, "python.empty_sequence", name = "pop"));
    }
    Ok(items.remove(0))
}

fn update(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    for val in vm.take_items(args.second())? {
        append(vm, args.first(), val)?;
    }
    Ok(Val::None)
}

/// Converts the method's argument, which may be any iterable, to a set.
fn argument_as_set(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let items = vm.take_items(args.second())?;
    new(vm, items)
}

fn union(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let other = argument_as_set(vm, args)?;
    operators::binary_op(vm, BinaryOp::BitOr, args.first(), &other)
}

fn intersection(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let other = argument_as_set(vm, args)?;
    operators::binary_op(vm, BinaryOp::BitAnd, args.first(), &other)
}

fn difference(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let other = argument_as_set(vm, args)?;
    operators::binary_op(vm, BinaryOp::Subtract, args.first(), &other)
}

fn issubset(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let other = argument_as_set(vm, args)?;
    comparisons::compare(vm, CompareOp::LessOrEqual, args.first(), &other)
}

fn issuperset(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let other = argument_as_set(vm, args)?;
    comparisons::compare(vm, CompareOp::GreaterOrEqual, args.first(), &other)
}
