//! `min`, `max` and `sorted`.

use super::{CallArgs, comparisons, random};
use crate::ast::CompareOp;
use crate::error::vm_error;
use crate::value::Val;
use crate::vm::{RuntimeResult, Vm};

/// A sort key and the value that it belongs to.
type Keyed = (Val, Val);

fn with_keys(vm: &mut Vm<'_>, items: Vec<Val>, key: Option<&Val>) -> RuntimeResult<Vec<Keyed>> {
    let key = key.filter(|key| **key != Val::None);
    let pairs = items.into_iter().map(|val| match key {
        Some(key) => Ok((vm.call_sync(key, vec![val.clone()])?, val)),
        None => Ok((val.clone(), val)),
    });
    pairs.collect()
}

pub(crate) fn max(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    extremum(vm, args, "max", CompareOp::Greater)
}

pub(crate) fn min(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    extremum(vm, args, "min", CompareOp::Less)
}

/// Implements `min` and `max`. Ties go to the first item.
fn extremum(
    vm: &mut Vm<'_>,
    args: &CallArgs,
    name: &str,
    preferred: CompareOp,
) -> RuntimeResult<Val> {
    let items = match &args.positional[..] {
        [items] => vm.take_items(items)?,
        _ if args.keyword("default").is_some() => {
            return Err(vm_error!(
                TypeError,
                "python.no_such_argument",
                name = format!("{name}(a, b)"),
                argument = "default"
            ));
        }
        values => values.to_vec(),
    };
    let mut items = with_keys(vm, items, args.keyword("key"))?.into_iter();
    let Some(mut best) = items.next() else {
        let default = args.keyword("default").cloned();
        return default.ok_or_else(|| vm_error!(ValueError, "python.empty_sequence", name = name));
    };
    for candidate in items {
        if args.keyword("key").is_none()
            && let Some(capped) = random::cap(preferred, &candidate.0, &best.0)
        {
            let capped = capped?;
            best = (capped.clone(), capped);
        } else if comparisons::holds(vm, preferred, &candidate.0, &best.0)? {
            best = candidate;
        }
    }
    Ok(best.1)
}

pub(crate) fn sorted(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let items = vm.take_items(args.first())?;
    let items = sort(vm, items, args)?;
    vm.new_list(items)
}

/// Performs a stable sort that honors the `key` and `reverse` keyword arguments.
pub(crate) fn sort(vm: &mut Vm<'_>, items: Vec<Val>, args: &CallArgs) -> RuntimeResult<Vec<Val>> {
    let reverse = args.keyword("reverse");
    let reverse = reverse.map_or(Ok(0), |reverse| vm.expect_int(reverse))? != 0;
    let mut items = with_keys(vm, items, args.keyword("key"))?;
    if reverse {
        items.reverse();
    }
    let mut items = merge_sort(vm, items)?;
    if reverse {
        items.reverse();
    }
    Ok(items.into_iter().map(|(_, val)| val).collect())
}

/// A stable merge sort. The standard library's sort cannot be used because comparisons can fail.
pub(super) fn merge_sort(vm: &mut Vm<'_>, mut first: Vec<Keyed>) -> RuntimeResult<Vec<Keyed>> {
    if first.len() < 2 {
        return Ok(first);
    }
    let second = first.split_off(first.len() / 2);
    let mut first = merge_sort(vm, first)?.into_iter().peekable();
    let mut second = merge_sort(vm, second)?.into_iter().peekable();
    let mut sorted = Vec::new();
    while let (Some((a, _)), Some((b, _))) = (first.peek(), second.peek()) {
        let next = if comparisons::holds(vm, CompareOp::Less, b, a)? {
            second.next()
        } else {
            first.next()
        };
        sorted.extend(next);
    }
    sorted.extend(first);
    sorted.extend(second);
    Ok(sorted)
}
