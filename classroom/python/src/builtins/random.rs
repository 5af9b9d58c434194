//! Random durations.
//!
//! Protocols are deterministic, so a program never sees a random number. `random(a, b)` and the
//! functions of the `random` module return a range instead, which can be scaled, shifted or capped and
//! then passed to `sleep` or `within`. The simulator samples it when the timer is set.

use super::CallArgs;
use super::number::truncate;
use crate::ast::{BinaryOp, CompareOp};
use crate::error::vm_error;
use crate::value::{OrderedFloat, RangeEnds, Val, as_float, as_int};
use crate::vm::{RuntimeResult, Vm};

/// Rounding moves the ends of a range that is at least this wide by too little to matter.
const WIDE_RANGE: f64 = 10.0;

/// The smallest share of a range that `min` or `max` may leave. Less would be nearly constant, which
/// a uniform range cannot express.
const MIN_CAPPED_SHARE: f64 = 0.1;

fn new_range(min: f64, max: f64, ends: RangeEnds) -> RuntimeResult<Val> {
    match (OrderedFloat::new(min), OrderedFloat::new(max)) {
        (Some(low), Some(high)) if min <= max => Ok(Val::RandomRange(low, high, ends)),
        _ => Err(vm_error!(ValueError, "python.random")),
    }
}

/// Implements `random(a, b)`.
pub(crate) fn between(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let ends = match as_int(args.first()).and(as_int(args.second())) {
        Some(_) => RangeEnds::INCLUDED,
        None => RangeEnds::EXCLUDED,
    };
    new_range(
        vm.expect_number(args.first())?,
        vm.expect_number(args.second())?,
        ends,
    )
}

pub(crate) fn uniform(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let (a, b) = (
        vm.expect_number(args.first())?,
        vm.expect_number(args.second())?,
    );
    new_range(a.min(b), a.max(b), RangeEnds::EXCLUDED)
}

pub(crate) fn randint(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    new_range(
        expect_whole(vm, args.first())?,
        expect_whole(vm, args.second())?,
        RangeEnds::INCLUDED,
    )
}

/// Returns the value of an integer, or of a float without a fraction.
fn expect_whole(vm: &Vm<'_>, val: &Val) -> RuntimeResult<f64> {
    let number = Some(vm.expect_number(val)?).filter(|number| number.fract() == 0.0);
    number.ok_or_else(|| {
        vm_error!(
            ValueError,
            "python.expected_int",
            type_name = vm.type_name(val)
        )
    })
}

/// Implements `random.random`.
pub(crate) fn fraction(_: &mut Vm<'_>, _: &CallArgs) -> RuntimeResult<Val> {
    new_range(0.0, 1.0, RangeEnds::EXCLUDED)
}

pub(crate) fn randrange(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let (start, stop) = match &args.positional[..] {
        [start, stop] => (expect_whole(vm, start)?, expect_whole(vm, stop)?),
        _ => (0.0, expect_whole(vm, args.first())?),
    };
    new_range(start, stop - 1.0, RangeEnds::INCLUDED)
}

/// Applies an operator to a range and a number. Returns `None` if neither operand is a range.
pub(super) fn range_op(operator: BinaryOp, a: &Val, b: &Val) -> Option<RuntimeResult<Val>> {
    let (min, max, ends, number, is_range_first) = match (a, b) {
        (Val::RandomRange(min, max, ends), number) => (min.get(), max.get(), *ends, number, true),
        (number, Val::RandomRange(min, max, ends)) => (min.get(), max.get(), *ends, number, false),
        _ => return None,
    };
    // Only these operations keep the distribution uniform.
    let (low, high) = match (operator, as_float(number), is_range_first) {
        (BinaryOp::Add, Some(number), _) => (min + number, max + number),
        (BinaryOp::Subtract, Some(number), true) => (min - number, max - number),
        (BinaryOp::Subtract, Some(number), false) => (number - min, number - max),
        (BinaryOp::Multiply, Some(number), _) => (min * number, max * number),
        (BinaryOp::Divide | BinaryOp::FloorDivide, Some(0.0), true) => {
            return Some(Err(vm_error!(ZeroDivisionError, "python.division_by_zero")));
        }
        (BinaryOp::Divide | BinaryOp::FloorDivide, Some(number), true) => {
            (min / number, max / number)
        }
        _ => return Some(Err(vm_error!(Unsupported, "python.use_random"))),
    };
    let (min, max) = (low.min(high), low.max(high));
    let ends = if low > high {
        RangeEnds {
            has_min: ends.has_max,
            has_max: ends.has_min,
        }
    } else {
        ends
    };
    Some(match operator {
        BinaryOp::FloorDivide => round_range(min, max, ends, f64::floor),
        _ => new_range(min, max, ends),
    })
}

/// Rounds a random number to an integer. The result is no longer random if there is only one.
pub(super) fn round_range(
    min: f64,
    max: f64,
    ends: RangeEnds,
    round: fn(f64) -> f64,
) -> RuntimeResult<Val> {
    if max - min >= WIDE_RANGE {
        return new_range(min, max, ends);
    }
    let low = round(if ends.has_min || min == max {
        min
    } else {
        min.next_up()
    });
    let high = round(if ends.has_max || min == max {
        max
    } else {
        max.next_down()
    });
    if low < high {
        new_range(low, high, RangeEnds::INCLUDED)
    } else {
        truncate(low)
    }
}

/// Returns the smaller of a random and an ordinary number if `preferred` is `<`, and otherwise the
/// larger. Returns `None` for other operands.
pub(super) fn cap(preferred: CompareOp, a: &Val, b: &Val) -> Option<RuntimeResult<Val>> {
    let ((Val::RandomRange(min, max, ends), limit) | (limit, Val::RandomRange(min, max, ends))) =
        (a, b)
    else {
        return None;
    };
    let (min, max, number) = (min.get(), max.get(), as_float(limit)?);
    let (low, high) = match preferred {
        CompareOp::Less => (min, max.min(number)),
        _ => (min.max(number), max),
    };
    if low >= high && (low > high || min < max) {
        return Some(Ok(limit.clone()));
    }
    if high - low < (max - min) * MIN_CAPPED_SHARE {
        return Some(Err(vm_error!(Unsupported, "python.cap_random")));
    }
    // All numbers beyond the limit become the limit, so it does occur.
    let ends = RangeEnds {
        has_min: ends.has_min || low > min,
        has_max: ends.has_max || high < max,
    };
    Some(new_range(low, high, ends))
}
