//! String methods.

use super::format::format_method;
use super::number::reject_opaque;
use super::{Builtin, CallArgs, UNLIMITED, builtin};
use crate::error::{unsupported, vm_error};
use crate::value::{Val, as_plain, str_value};
use crate::vm::{RuntimeResult, Vm};

/// Work units per occurrence of a substring.
const MATCH_COST: usize = 8;

pub(crate) const METHODS: &[Builtin] = &[
    builtin("upper", 0, 0, &[], upper),
    builtin("lower", 0, 0, &[], lower),
    builtin("title", 0, 0, &[], title),
    builtin("strip", 0, 0, &[], strip),
    builtin("split", 0, 1, &[], split),
    builtin("join", 1, 1, &[], join),
    builtin("replace", 2, 2, &[], replace),
    builtin("startswith", 1, 1, &[], startswith),
    builtin("endswith", 1, 1, &[], endswith),
    builtin("isdigit", 0, 0, &[], isdigit),
    builtin("find", 1, 1, &[], find),
    builtin("count", 1, 1, &[], count),
    builtin("format", 0, UNLIMITED, &[], format_method),
];

/// Returns the contents of a string argument, or a type error.
pub(crate) fn expect_str<'a>(vm: &Vm<'_>, val: &'a Val) -> RuntimeResult<&'a str> {
    reject_opaque(val)?;
    match as_plain(val) {
        Val::Str(text) => Ok(text),
        _ => Err(vm_error!(
            TypeError,
            "python.expected_string",
            type_name = vm.type_name(val)
        )),
    }
}

/// Like [`expect_str`], for a function that examines the characters one at a time.
fn read_chars<'a>(vm: &Vm<'_>, val: &'a Val) -> RuntimeResult<&'a str> {
    let text = expect_str(vm, val)?;
    vm.charge_loop(text.len());
    Ok(text)
}

fn count_matches(vm: &Vm<'_>, string: &str, part: &str) -> usize {
    let count = string.matches(part).count();
    vm.charge_loop(count * MATCH_COST);
    count
}

fn upper(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.new_str(&expect_str(vm, args.first())?.to_uppercase())
}

fn lower(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.new_str(&expect_str(vm, args.first())?.to_lowercase())
}

fn title(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let mut title = String::new();
    let mut in_word = false;
    for ch in expect_str(vm, args.first())?.chars() {
        if in_word {
            title.extend(ch.to_lowercase());
        } else {
            title.extend(ch.to_uppercase());
        }
        in_word = ch.is_alphabetic();
    }
    vm.new_str(&title)
}

fn strip(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.new_str(read_chars(vm, args.first())?.trim())
}

fn split(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let string = read_chars(vm, args.first())?;
    let parts: Vec<Val> = match args.positional.get(1) {
        None | Some(Val::None) => string.split_whitespace().map(str_value).collect(),
        Some(separator) => match expect_str(vm, separator)? {
            "" => return Err(vm_error!(ValueError, "python.empty_separator")),
            separator => string.split(separator).map(str_value).collect(),
        },
    };
    vm.new_list(parts)
}

fn join(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let separator = expect_str(vm, args.first())?;
    let mut joined = String::new();
    for (index, part) in vm.take_items(args.second())?.iter().enumerate() {
        joined.push_str(if index > 0 { separator } else { "" });
        joined.push_str(expect_str(vm, part)?);
        vm.check_size(joined.len())?;
    }
    vm.new_str(&joined)
}

fn replace(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let string = expect_str(vm, args.first())?;
    let old = expect_str(vm, args.second())?;
    let new = expect_str(vm, &args.positional[2])?;
    // Check a lower bound on the result's length first, so that a huge string is never built.
    let length = string.len() + count_matches(vm, string, old) * new.len();
    vm.check_size(length.saturating_sub(old.len()))?;
    vm.new_str(&string.replace(old, new))
}

/// Returns the argument of `startswith` or `endswith`.
fn expect_affix<'a>(vm: &Vm<'_>, args: &'a CallArgs) -> RuntimeResult<&'a str> {
    match args.second() {
        Val::Tuple(_) => Err(unsupported("startswith((…, …))")),
        affix => expect_str(vm, affix),
    }
}

fn startswith(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let prefix = expect_affix(vm, args)?;
    Ok(Val::Bool(expect_str(vm, args.first())?.starts_with(prefix)))
}

fn endswith(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let suffix = expect_affix(vm, args)?;
    Ok(Val::Bool(expect_str(vm, args.first())?.ends_with(suffix)))
}

/// Returns whether `text` has a numeral outside ASCII, which CPython may take for a digit.
pub(super) fn has_foreign_digit(text: &str) -> bool {
    text.contains(|ch: char| ch.is_numeric() && !ch.is_ascii())
}

fn isdigit(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let string = read_chars(vm, args.first())?;
    if has_foreign_digit(string) {
        return Err(unsupported(&format!("'{string}'.isdigit()")));
    }
    let is_digits = !string.is_empty() && string.chars().all(|ch| ch.is_ascii_digit());
    Ok(Val::Bool(is_digits))
}

/// Returns the character index of the first occurrence of a substring, or -1.
fn find(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let string = expect_str(vm, args.first())?;
    let index = string.find(expect_str(vm, args.second())?);
    let char_index = index.map(|index| string[..index].chars().count() as i64);
    Ok(Val::Int(char_index.unwrap_or(-1)))
}

fn count(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let string = expect_str(vm, args.first())?;
    let count = count_matches(vm, string, expect_str(vm, args.second())?);
    Ok(Val::Int(count as i64))
}
