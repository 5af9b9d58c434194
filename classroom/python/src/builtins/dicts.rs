//! The `dict` constructor and dict methods.

use super::index::{self, find, key_error, pairs};
use super::{ANY_KEYWORD, Builtin, CallArgs, builtin};
use crate::error::vm_error;
use crate::value::{DictKind, Obj, Val};
use crate::vm::{RuntimeResult, Vm};

pub(crate) const METHODS: &[Builtin] = &[
    builtin("get", 1, 2, &[], get),
    builtin("keys", 0, 0, &[], keys),
    builtin("values", 0, 0, &[], values),
    builtin("items", 0, 0, &[], items),
    builtin("pop", 1, 2, &[], pop),
    builtin("popitem", 0, 0, &[], popitem),
    builtin("setdefault", 1, 2, &[], setdefault),
    builtin("update", 0, 1, ANY_KEYWORD, update),
    builtin("clear", 0, 0, &[], clear),
    builtin("copy", 0, 0, &[], super::reflection::copy),
];

pub(crate) fn dict(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    new(vm, DictKind::Plain, args.positional.first())
}

/// Creates a dict with the entries of `source`.
pub(super) fn new(vm: &mut Vm<'_>, kind: DictKind, source: Option<&Val>) -> RuntimeResult<Val> {
    let dict = vm.allocate(Obj::Dict(Vec::new(), kind));
    if let Some(source) = source {
        insert_all(vm, &dict, source)?;
    }
    Ok(dict)
}

/// Inserts every entry of `source`, which is a dict or an iterable of pairs.
pub(crate) fn insert_all(vm: &mut Vm<'_>, dict: &Val, source: &Val) -> RuntimeResult<()> {
    if let Val::Ref(address) = source
        && let Obj::Dict(pairs, _) = &vm.heap[*address as usize]
    {
        for (key, val) in pairs.clone() {
            index::set(vm, dict, key, val)?;
        }
        return Ok(());
    }
    for pair in vm.take_items(source)? {
        let [key, val] = &vm.take_items(&pair)?[..] else {
            return Err(vm_error!(ValueError, "python.expected_pairs"));
        };
        index::set(vm, dict, key.clone(), val.clone())?;
    }
    Ok(())
}

/// Returns the receiver's entries for modification.
fn entries_mut<'a>(vm: &'a mut Vm<'_>, args: &CallArgs) -> &'a mut Vec<(Val, Val)> {
    let Val::Ref(address) = args.first() else {
        unreachable!("the receiver of a dict method is a dict");
    };
    match vm.object_mut(*address) {
        Obj::Dict(pairs, _) => pairs,
        _ => unreachable!("the receiver of a dict method is a dict"),
    }
}

/// Looks up the method's first argument in the receiver, and returns the entry's index and value.
fn lookup(vm: &Vm<'_>, args: &CallArgs) -> RuntimeResult<Option<(usize, Val)>> {
    let pairs = pairs(vm, args.first());
    let position = find(vm, pairs, args.second())?;
    Ok(position.map(|position| (position, pairs[position].1.clone())))
}

fn get(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    match lookup(vm, args)? {
        Some((_, val)) => Ok(val),
        None => Ok(args.positional.get(2).cloned().unwrap_or_default()),
    }
}

fn keys(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let keys = vm.items(args.first())?;
    vm.new_list(keys)
}

fn values(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let values = pairs(vm, args.first()).iter().map(|(_, val)| val.clone());
    vm.new_list(values.collect())
}

fn items(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let pairs = pairs(vm, args.first()).iter();
    let items = pairs.map(|(key, val)| vm.new_tuple(vec![key.clone(), val.clone()]));
    let items = items.collect::<RuntimeResult<_>>()?;
    vm.new_list(items)
}

fn pop(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    match (lookup(vm, args)?, args.positional.get(2)) {
        (Some((position, _)), _) => {
            vm.charge_shift(args.first(), position);
            Ok(entries_mut(vm, args).remove(position).1)
        }
        (None, Some(default)) => Ok(default.clone()),
        (None, None) => key_error(vm, args.second()),
    }
}

fn popitem(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    match entries_mut(vm, args).pop() {
        Some((key, val)) => vm.new_tuple(vec![key, val]),
        None => Err(vm_error!(
            KeyError,
            "python.empty_sequence",
            name = "popitem"
        )),
    }
}

fn setdefault(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    if let Some((_, val)) = lookup(vm, args)? {
        return Ok(val);
    }
    let val = args.positional.get(2).cloned().unwrap_or_default();
    index::set(vm, args.first(), args.second().clone(), val.clone())?;
    Ok(val)
}

fn update(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    if let Some(source) = args.positional.get(1) {
        insert_all(vm, args.first(), source)?;
    }
    for (key, val) in &args.keyword {
        index::set(vm, args.first(), Val::Str(key.clone()), val.clone())?;
    }
    Ok(Val::None)
}

fn clear(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    entries_mut(vm, args).clear();
    Ok(Val::None)
}
