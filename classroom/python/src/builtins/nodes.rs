//! Built-ins for distributed programs, which standard Python does not have: `ask` for RPCs, and
//! `decide` and `lead` for reporting events that safety properties are checked against.

use super::CallArgs;
use super::number::float_value;
use super::operators::binary_op;
use crate::ast::BinaryOp;
use crate::error::vm_error;
use crate::value::{Obj, Val};
use crate::vm::{RuntimeResult, Vm, VmOutput};

/// The shortest delay. It catches `sleep(1)` meant as one second, which in a loop would also
/// overload the simulator.
const MIN_DELAY_MS: i64 = 10;
/// Longer delays are shortened to this, so that a backoff may grow without limit.
const MAX_DELAY_MS: i64 = 3_600_000;
const MILLIS_PER_SECOND: f64 = 1_000.0;

/// Implements `ask(targets, within=timeout)`. It only selects the targets; calling a method on the
/// result sends the RPC.
pub(crate) fn ask(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let targets = match args.first() {
        Val::Node(node) => vec![Val::Node(*node)],
        collection => vm.take_items(collection)?,
    };
    let mut nodes = Vec::new();
    for target in targets {
        let Val::Node(node) = target else {
            return Err(vm_error!(
                TypeError,
                "python.ask_nodes",
                type_name = vm.type_name(&target)
            ));
        };
        if !nodes.contains(&node) {
            nodes.push(node);
        }
    }
    let timeout = match args.keyword("within") {
        None | Some(Val::None) => None,
        Some(delay) => Some(self::delay_range(vm, delay)?),
    };
    Ok(Val::RpcTargets(nodes.into(), timeout))
}

/// Converts a delay or a `random(…)` range to its minimum and maximum in milliseconds.
pub(crate) fn delay_range(vm: &Vm<'_>, delay: &Val) -> RuntimeResult<(i64, i64)> {
    let (min, max) = match delay {
        Val::RandomRange(min, max, _) => (min.get().round() as i64, max.get().round() as i64),
        Val::Float(delay) => (delay.get().round() as i64, delay.get().round() as i64),
        _ => (vm.expect_int(delay)?, vm.expect_int(delay)?),
    };
    if min >= 0 && max >= MIN_DELAY_MS {
        // A zero delay could let a loop spin without advancing simulated time.
        Ok((min.clamp(1, MAX_DELAY_MS), max.min(MAX_DELAY_MS)))
    } else {
        Err(vm_error!(ValueError, "python.invalid_duration"))
    }
}

/// Converts the argument of `time.sleep` to that of `sleep`.
pub(crate) fn seconds_to_millis(vm: &mut Vm<'_>, seconds: &Val) -> RuntimeResult<Val> {
    let (min, max) = match seconds {
        Val::RandomRange(min, max, _) => (min.get(), max.get()),
        _ => (vm.expect_number(seconds)?, vm.expect_number(seconds)?),
    };
    if min < 0.0 {
        return Err(vm_error!(
            ValueError,
            "python.math_domain",
            name = "time.sleep"
        ));
    }
    // Such a wait is no mistake in CPython.
    if (max * MILLIS_PER_SECOND).round() < MIN_DELAY_MS as f64 {
        return Err(vm_error!(Unsupported, "python.short_sleep"));
    }
    binary_op(
        vm,
        BinaryOp::Multiply,
        seconds,
        &float_value(MILLIS_PER_SECOND)?,
    )
}

/// Implements `decide(subject, value)`, and `decide(value)` for programs with a single decision.
pub(crate) fn decide(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let (subject, value) = match &args.positional[..] {
        [subject, value] => (vm.stringify(subject, false)?, value),
        _ => (String::new(), args.first()),
    };
    let value = match value {
        Val::Ref(address) => match &vm.heap[*address as usize] {
            Obj::Dict(pairs, _) => canonical_dict_repr(vm, pairs)?,
            _ => vm.stringify(value, false)?,
        },
        _ => vm.stringify(value, false)?,
    };
    vm.emit_observable(VmOutput::Decide(subject, value));
    Ok(Val::None)
}

/// Formats a dict with its entries sorted, so that equal dicts yield equal strings regardless of
/// insertion order.
fn canonical_dict_repr(vm: &Vm<'_>, pairs: &[(Val, Val)]) -> RuntimeResult<String> {
    let format_entry = |(key, val): &(Val, Val)| -> RuntimeResult<String> {
        Ok(format!(
            "{}: {}",
            vm.stringify(key, true)?,
            vm.stringify(val, true)?
        ))
    };
    let mut pairs: Vec<String> = pairs
        .iter()
        .map(format_entry)
        .collect::<RuntimeResult<_>>()?;
    pairs.sort();
    Ok(format!("{{{}}}", pairs.join(", ")))
}

pub(crate) fn lead(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let term = vm.expect_int(args.first())?;
    let term = u32::try_from(term).map_err(|_| vm_error!(ValueError, "python.invalid_term"))?;
    vm.emit_observable(VmOutput::Lead(term));
    Ok(Val::None)
}
