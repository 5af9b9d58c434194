//! `count` and `islice` from the `itertools` module.

use super::CallArgs;
use crate::error::{unsupported, vm_error};
use crate::value::{Obj, Val, as_int};
use crate::vm::{RuntimeResult, Vm};

pub(super) fn count(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let argument = |index: usize, keyword, default| {
        let argument = args.positional.get(index).or(args.keyword(keyword));
        argument.map_or(Some(default), as_int)
    };
    let numbers = match (argument(0, "start", 0), argument(1, "step", 1)) {
        (Some(start), Some(step @ 1..)) => Val::Range(start, i64::MAX, step),
        (Some(start), Some(step @ ..=-1)) => Val::Range(start, i64::MIN, step),
        _ => return Err(unsupported("itertools.count(…, …)")),
    };
    vm.new_iterator(numbers)
}

/// Implements `islice` without a step. A slice of replies waits only for those that it includes.
///
/// The slice is a second iterator over the same sequence, and the first one skips to its end at once.
pub(super) fn islice(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let bound = |bound: &Val, default| match (bound, as_int(bound)) {
        (Val::None, _) => Ok(default),
        (_, Some(bound @ 0..)) => Ok(bound),
        _ => {
            vm.check_known(bound)?;
            Err(vm_error!(ValueError, "python.math_domain", name = "islice"))
        }
    };
    let (start, stop) = match &args.positional[1..] {
        [start, stop] => (bound(start, 0)?, bound(stop, i64::MAX)?),
        _ => (0, bound(args.second(), i64::MAX)?),
    };
    let Val::Ref(source) = vm.new_iterator(args.first().clone())? else {
        unreachable!("an iterator is on the heap");
    };
    let Obj::Iterator {
        sequence,
        position,
        end,
        fixed_length,
    } = vm.object_mut(source)
    else {
        unreachable!("`new_iterator` returns an iterator");
    };
    let slice = Obj::Iterator {
        sequence: sequence.clone(),
        position: position.saturating_add(start),
        end: position.saturating_add(stop).min(*end),
        fixed_length: *fixed_length,
    };
    *position = position.saturating_add(stop.max(start));
    Ok(vm.allocate(slice))
}
