//! Subscripts (`container[key]`): reading, assigning, deleting and slicing.

use super::number::{overflow_error, reject_opaque};
use super::sets::check_hashable;
use crate::error::{unsupported, vm_error};
use crate::value::{self, DictKind, Obj, Val, as_list, as_plain, as_tuple, range_item, str_value};
use crate::vm::{RuntimeResult, Vm};

/// Converts a Python index, which counts from the end if negative, to a bounds-checked position.
pub(crate) fn resolve_index(vm: &Vm<'_>, subscript: &Val, length: usize) -> RuntimeResult<usize> {
    resolve_position(vm, subscript, length as i64).map(|position| position as usize)
}

fn resolve_position(vm: &Vm<'_>, subscript: &Val, length: i64) -> RuntimeResult<i64> {
    let index = vm.expect_int(subscript)?;
    let position = if index < 0 { index + length } else { index };
    if (0..length).contains(&position) {
        return Ok(position);
    }
    Err(vm_error!(
        IndexError,
        "python.index_out_of_range",
        length = length,
        index = index
    ))
}

/// Returns the position of `key` among a dict's entries.
pub(crate) fn find(vm: &Vm<'_>, pairs: &[(Val, Val)], key: &Val) -> RuntimeResult<Option<usize>> {
    check_hashable(vm, key)?;
    Ok(pairs
        .iter()
        .position(|(existing, _)| vm.values_equal(existing, key)))
}

/// Returns the entries of a dict, or an empty slice for any other value.
pub(crate) fn pairs<'a>(vm: &'a Vm<'_>, container: &Val) -> &'a [(Val, Val)] {
    match container {
        Val::Ref(address) => match &vm.heap[*address as usize] {
            Obj::Dict(pairs, _) => pairs,
            _ => &[],
        },
        _ => &[],
    }
}

/// Returns the equivalent of Python's `KeyError`.
pub(crate) fn key_error<T>(vm: &Vm<'_>, key: &Val) -> RuntimeResult<T> {
    let error = vm_error!(
        KeyError,
        "python.missing_key",
        key = vm.stringify(key, true)?
    );
    Err(error.with_args(vec![key.clone()]))
}

pub(crate) fn get(vm: &mut Vm<'_>, container: &Val, subscript: &Val) -> RuntimeResult<Val> {
    reject_opaque(container)?;
    match as_plain(container) {
        Val::Tuple(items) => Ok(items[resolve_index(vm, subscript, items.len())?].clone()),
        Val::Str(items) => {
            vm.charge_scan(items.len());
            let subscript = resolve_index(vm, subscript, items.chars().count())?;
            let ch: String = items.chars().skip(subscript).take(1).collect();
            Ok(str_value(&ch))
        }
        Val::Range(start, _, step) => {
            let length = value::length(&vm.heap, container).unwrap_or(0);
            let position = resolve_position(vm, subscript, length)?;
            Ok(Val::Int(range_item(*start, *step, position)))
        }
        Val::Ref(address) => match &vm.heap[*address as usize] {
            Obj::Dict(pairs, kind) => match (find(vm, pairs, subscript)?, kind.clone()) {
                (Some(position), _) => Ok(pairs[position].1.clone()),
                (None, DictKind::Plain | DictKind::Ordered | DictKind::Default(Val::None)) => {
                    key_error(vm, subscript)
                }
                (None, DictKind::Counter) => Ok(Val::Int(0)),
                (None, DictKind::Default(factory)) => {
                    let val = vm.call_sync(&factory, Vec::new())?;
                    set(vm, container, subscript.clone(), val.clone())?;
                    Ok(val)
                }
            },
            obj if matches!(obj, Obj::Set(_)) || obj.items().is_none() => Err(vm_error!(
                TypeError,
                "python.not_subscriptable",
                type_name = vm.type_name(container)
            )),
            obj => {
                let items = obj.items().unwrap_or_default();
                Ok(items[resolve_index(vm, subscript, items.len())?].clone())
            }
        },
        Val::Class(_) | Val::Builtin(_) => Err(unsupported("Class[…]")),
        _ => Err(vm_error!(
            TypeError,
            "python.not_subscriptable",
            type_name = vm.type_name(container)
        )),
    }
}

pub(crate) fn set(vm: &mut Vm<'_>, container: &Val, subscript: Val, val: Val) -> RuntimeResult<()> {
    let Val::Ref(address) = container else {
        return Err(vm_error!(
            TypeError,
            "python.immutable",
            type_name = vm.type_name(container)
        ));
    };
    match &vm.heap[*address as usize] {
        Obj::List(items, _) => {
            let position = resolve_index(vm, &subscript, items.len())?;
            if let Obj::List(items, _) = vm.object_mut(*address) {
                items[position] = val;
            }
        }
        Obj::Dict(pairs, _) => {
            let position = find(vm, pairs, &subscript)?;
            let length = pairs.len();
            if position.is_none() {
                vm.check_size(length + 1)?;
            }
            if let Obj::Dict(pairs, _) = vm.object_mut(*address) {
                match position {
                    Some(position) => pairs[position].1 = val,
                    None => pairs.push((subscript, val)),
                }
            }
        }
        _ => {
            return Err(vm_error!(
                TypeError,
                "python.immutable",
                type_name = vm.type_name(container)
            ));
        }
    }
    Ok(())
}

pub(crate) fn delete(vm: &mut Vm<'_>, container: &Val, subscript: &Val) -> RuntimeResult<()> {
    let Val::Ref(address) = container else {
        return Err(vm_error!(
            TypeError,
            "python.immutable",
            type_name = vm.type_name(container)
        ));
    };
    let position = match &vm.heap[*address as usize] {
        Obj::List(items, _) => resolve_index(vm, subscript, items.len())?,
        Obj::Dict(pairs, kind) => match find(vm, pairs, subscript)? {
            Some(position) => position,
            None if *kind == DictKind::Counter => return Ok(()),
            None => return key_error(vm, subscript),
        },
        _ => {
            return Err(vm_error!(
                TypeError,
                "python.immutable",
                type_name = vm.type_name(container)
            ));
        }
    };
    vm.charge_shift(container, position);
    match vm.object_mut(*address) {
        Obj::List(items, _) => drop(items.remove(position)),
        Obj::Dict(pairs, _) => drop(pairs.remove(position)),
        _ => {}
    }
    Ok(())
}

/// Evaluates `container[start:stop:step]`. Each of the three `parts` may be `None`.
pub(crate) fn slice(vm: &mut Vm<'_>, container: &Val, parts: &[Val]) -> RuntimeResult<Val> {
    reject_opaque(container)?;
    let container = as_plain(container);
    let is_sliceable = matches!(container, Val::Str(_) | Val::Range(..))
        || as_tuple(&vm.heap, container).is_some()
        || as_list(&vm.heap, container).is_some_and(|(_, is_deque)| !is_deque);
    let Some(length) = value::length(&vm.heap, container).filter(|_| is_sliceable) else {
        return Err(vm_error!(
            TypeError,
            "python.expected_sequence",
            type_name = vm.type_name(container)
        ));
    };
    let part = |index: usize| match &parts[index] {
        Val::None => Ok(None),
        part => vm.expect_int(part).map(Some),
    };
    let start = part(0)?;
    let stop = part(1)?;
    let step = part(2)?.unwrap_or(1);
    if step == 0 {
        return Err(vm_error!(ValueError, "python.zero_step"));
    }
    // A negative step starts at the last item and stops before the first.
    let (low, high) = if step > 0 {
        (0, length)
    } else {
        (-1, length - 1)
    };
    let (default_start, default_stop) = if step > 0 { (low, high) } else { (high, low) };
    let bound = |part: i64| {
        let position = if part < 0 { part + length } else { part };
        position.clamp(low, high)
    };
    let mut index = start.map_or(default_start, bound);
    let end = stop.map_or(default_stop, bound);
    if let Val::Range(first, _, stride) = container {
        let item = |position: i64| first.checked_add(position.checked_mul(*stride)?);
        let range = || {
            Some(Val::Range(
                item(index)?,
                item(end)?,
                stride.checked_mul(step)?,
            ))
        };
        return range().ok_or_else(overflow_error);
    }
    let items = vm.items(container)?;
    let mut selected = Vec::new();
    while if step > 0 { index < end } else { index > end } {
        selected.push(items[index as usize].clone());
        index = index.saturating_add(step);
    }
    match container {
        Val::Str(_) => {
            let chars = selected.iter().map(|item| vm.stringify(item, false));
            vm.new_str(&chars.collect::<RuntimeResult<String>>()?)
        }
        _ if as_tuple(&vm.heap, container).is_some() => vm.new_tuple(selected),
        _ => vm.new_list(selected),
    }
}
