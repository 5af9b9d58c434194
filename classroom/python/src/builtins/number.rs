//! Numeric built-in functions, and those of the `math` module.

use std::str::FromStr;

use super::strings::has_foreign_digit;
use super::{CallArgs, operators, random};
use crate::ast::BinaryOp;
use crate::error::{VmError, unsupported, vm_error};
use crate::value::{OrderedFloat, Val, as_plain};
use crate::vm::{RuntimeResult, Vm};

/// Rounding to more decimal places than this changes no float.
const MAX_DECIMAL_PLACES: i64 = 324;

pub(crate) fn overflow_error() -> VmError {
    vm_error!(Unsupported, "python.overflow")
}

/// Returns an error for a value that a program cannot observe: a random or large number, a
/// description or a union of types.
pub(crate) fn reject_opaque(val: &Val) -> RuntimeResult<()> {
    match val {
        Val::RandomRange(..) => Err(vm_error!(Unsupported, "python.use_random")),
        Val::LargeInt => Err(overflow_error()),
        Val::Description(_) => Err(vm_error!(Unsupported, "python.description")),
        Val::TypeUnion(_) => Err(unsupported("… | …")),
        _ => Ok(()),
    }
}

/// Wraps a float, or returns an error if it is NaN.
pub(crate) fn float_value(number: f64) -> RuntimeResult<Val> {
    OrderedFloat::new(number)
        .map(Val::Float)
        .ok_or_else(|| vm_error!(Unsupported, "python.number"))
}

/// Truncates a float toward zero.
pub(super) fn truncate(number: f64) -> RuntimeResult<Val> {
    if number.abs() < i64::MAX as f64 {
        Ok(Val::Int(number as i64))
    } else {
        Err(overflow_error())
    }
}

pub(crate) fn abs(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    match args.first() {
        Val::Float(value) => float_value(value.get().abs()),
        value => vm
            .expect_int(value)?
            .checked_abs()
            .map(Val::Int)
            .ok_or_else(overflow_error),
    }
}

/// Implements `int`. A node converts to its 1-based number, as shown in the UI.
pub(crate) fn int(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    match args.positional.first().map(as_plain) {
        None => Ok(Val::Int(0)),
        Some(number @ (Val::Float(_) | Val::RandomRange(..))) => round_with(vm, number, f64::trunc),
        Some(Val::Node(node)) => Ok(Val::Int(i64::from(*node) + 1)),
        Some(Val::Str(text)) => match parse(vm, text) {
            Ok(number) => Ok(Val::Int(number)),
            Err(_) if only_cpython_parses(text) => Err(unsupported(&format!("int('{text}')"))),
            Err(_) => Err(vm_error!(
                ValueError,
                "python.invalid_number",
                text = &**text
            )),
        },
        Some(value) => vm.expect_int(value).map(Val::Int),
    }
}

fn parse<T: FromStr>(vm: &Vm<'_>, text: &str) -> Result<T, T::Err> {
    vm.charge_loop(text.len());
    text.trim().parse()
}

/// Matches the numbers that only CPython may parse: integers beyond 64 bits, and numbers with
/// underscores or with digits outside ASCII.
fn only_cpython_parses(text: &str) -> bool {
    let digits = text.trim().trim_start_matches(['+', '-']);
    let is_long = !digits.is_empty() && digits.chars().all(|ch| ch.is_ascii_digit());
    let is_grouped = digits.contains('_') && digits.replace('_', "").parse::<f64>().is_ok();
    is_long || is_grouped || has_foreign_digit(digits)
}

pub(crate) fn float(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    match args.positional.first().map(as_plain) {
        None => float_value(0.0),
        Some(Val::Str(text)) => match parse(vm, text) {
            Ok(number) => float_value(number),
            Err(_) if only_cpython_parses(text) => Err(unsupported(&format!("float('{text}')"))),
            Err(_) => Err(vm_error!(
                ValueError,
                "python.invalid_number",
                text = &**text
            )),
        },
        Some(value) => float_value(vm.expect_number(value)?),
    }
}

pub(crate) fn round(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let digits = args.positional.get(1).filter(|value| **value != Val::None);
    if let range @ Val::RandomRange(..) = args.first() {
        return match digits.map_or(Ok(0), |digits| vm.expect_int(digits))? {
            0 => round_with(vm, range, f64::round_ties_even),
            1.. => Ok(range.clone()),
            _ => Err(vm_error!(Unsupported, "python.use_random")),
        };
    }
    let Val::Float(value) = args.first() else {
        let integer = vm.expect_int(args.first())?;
        let digits = digits.map_or(Ok(0), |value| vm.expect_int(value))?;
        let rounded = round_to_digits(2 * i128::from(integer), digits);
        return i64::try_from(rounded)
            .map(Val::Int)
            .map_err(|_| overflow_error());
    };
    let value = value.get();
    let Some(digits) = digits else {
        return truncate(value.round_ties_even());
    };
    let digits = vm.expect_int(digits)?;
    if digits < 0 && value.is_finite() {
        let whole = i128::from(vm.expect_int(&truncate(value)?)?);
        // Any fraction only breaks a tie, just as one half does.
        let half = i128::from(value.fract() > 0.0) - i128::from(value.fract() < 0.0);
        return float_value(round_to_digits(2 * whole + half, digits) as f64);
    }
    let digits = digits.clamp(0, MAX_DECIMAL_PLACES) as usize;
    let text = format_decimal(vm, value, digits);
    float_value(text.parse().expect("a formatted float can be parsed"))
}

/// Formats a float with `places` decimal places, which takes time quadratic in the number of digits.
pub(super) fn format_decimal(vm: &Vm<'_>, number: f64, places: usize) -> String {
    let text = format!("{number:.places$}");
    vm.charge_loop(text.len().pow(2) / 5);
    text
}

/// Rounds a number of `halves` to an integer that ends in `-digits` zeros, with ties to even.
fn round_to_digits(halves: i128, digits: i64) -> i128 {
    // Every 64-bit integer rounds to zero at 20 digits.
    let unit = 10_i128.pow(digits.clamp(-20, 0).unsigned_abs() as u32);
    let (quotient, remainder) = (halves.div_euclid(2 * unit), halves.rem_euclid(2 * unit));
    let round_up = remainder > unit || remainder == unit && quotient % 2 != 0;
    (quotient + i128::from(round_up)) * unit
}

pub(crate) fn divmod(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let parts = [BinaryOp::FloorDivide, BinaryOp::Remainder]
        .map(|operator| operators::binary_op(vm, operator, args.first(), args.second()));
    let [quotient, remainder] = parts;
    vm.new_tuple(vec![quotient?, remainder?])
}

pub(crate) fn pow(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    operators::binary_op(vm, BinaryOp::Power, args.first(), args.second())
}

pub(crate) fn floor(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    round_with(vm, args.first(), f64::floor)
}

pub(crate) fn ceil(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    round_with(vm, args.first(), f64::ceil)
}

fn round_with(vm: &Vm<'_>, val: &Val, round: fn(f64) -> f64) -> RuntimeResult<Val> {
    match val {
        Val::Int(_) => Ok(val.clone()),
        Val::RandomRange(min, max, ends) => random::round_range(min.get(), max.get(), *ends, round),
        _ => truncate(round(vm.expect_number(val)?)),
    }
}

pub(crate) fn isinf(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    Ok(Val::Bool(vm.expect_number(args.first())?.is_infinite()))
}

pub(crate) fn float_pow(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let base = vm.expect_number(args.first())?;
    let exponent = vm.expect_number(args.second())?;
    if base == 0.0 && exponent < 0.0 {
        return Err(vm_error!(ValueError, "python.math_domain", name = "pow"));
    }
    float_power(base, exponent)
}

pub(super) fn float_power(base: f64, exponent: f64) -> RuntimeResult<Val> {
    let power = libm::pow(base, exponent);
    if power.is_infinite() && base.is_finite() && exponent.is_finite() {
        return Err(vm_error!(OverflowError, "python.math_domain", name = "**"));
    }
    float_value(power)
}

pub(crate) fn sqrt(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let root = OrderedFloat::new(libm::sqrt(vm.expect_number(args.first())?));
    root.map(Val::Float)
        .ok_or_else(|| vm_error!(ValueError, "python.math_domain", name = "sqrt"))
}

pub(crate) fn log(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let divisor = match args.positional.get(1) {
        Some(base) => libm::log(log_argument(vm, base)?),
        None => 1.0,
    };
    let logarithm = float_value(libm::log(log_argument(vm, args.first())?))?;
    operators::binary_op(vm, BinaryOp::Divide, &logarithm, &float_value(divisor)?)
}

pub(crate) fn log2(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    float_value(libm::log2(log_argument(vm, args.first())?))
}

fn log_argument(vm: &Vm<'_>, val: &Val) -> RuntimeResult<f64> {
    let number = Some(vm.expect_number(val)?).filter(|number| *number > 0.0);
    number.ok_or_else(|| vm_error!(ValueError, "python.math_domain", name = "log"))
}
