//! String methods.

use quorate_core::say;

use super::{Builtin, Given, row};
use crate::value::{SIZE_MAX, Val, text};
use crate::vm::{Checked, Machine};

pub const METHODS: &[Builtin] = &[
    row("upper", 0, 0, &[], upper),
    row("lower", 0, 0, &[], lower),
    row("title", 0, 0, &[], title),
    row("strip", 0, 0, &[], strip),
    row("split", 0, 1, &[], split),
    row("join", 1, 1, &[], join),
    row("replace", 2, 2, &[], replace),
    row("startswith", 1, 1, &[], startswith),
    row("endswith", 1, 1, &[], endswith),
    row("isdigit", 0, 0, &[], isdigit),
    row("find", 1, 1, &[], find),
    row("count", 1, 1, &[], count),
];

/// Returns the contents of a string argument, or a type error.
fn letters<'a>(m: &Machine<'_>, val: &'a Val) -> Checked<&'a str> {
    match val {
        Val::Text(text) => Ok(text),
        _ => Err(say!("script.no_text", what = m.kind(val))),
    }
}

fn upper(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    m.new_text(&letters(m, given.first())?.to_uppercase())
}

fn lower(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    m.new_text(&letters(m, given.first())?.to_lowercase())
}

fn title(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let mut title = String::new();
    let mut in_word = false;
    for letter in letters(m, given.first())?.chars() {
        match in_word {
            true => title.extend(letter.to_lowercase()),
            false => title.extend(letter.to_uppercase()),
        }
        in_word = letter.is_alphabetic();
    }
    m.new_text(&title)
}

fn strip(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    m.new_text(letters(m, given.first())?.trim())
}

fn split(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = letters(m, given.first())?;
    let parts: Vec<Val> = match given.args.get(1) {
        None => all.split_whitespace().map(text).collect(),
        Some(between) => match letters(m, between)? {
            "" => return Err(say!("script.empty_text")),
            between => all.split(between).map(text).collect(),
        },
    };
    m.new_list(parts)
}

fn join(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let between = letters(m, given.first())?;
    let mut joined = String::new();
    for (place, part) in m.items(given.second())?.iter().enumerate() {
        joined.push_str(if place > 0 { between } else { "" });
        joined.push_str(letters(m, part)?);
        m.check_size(joined.len())?;
    }
    m.new_text(&joined)
}

fn replace(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let (all, old) = (letters(m, given.first())?, letters(m, given.second())?);
    let new = letters(m, &given.args[2])?;
    let length = all.len() + all.matches(old).take(SIZE_MAX).count() * new.len();
    m.check_size(length.saturating_sub(old.len()))?;
    m.new_text(&all.replace(old, new))
}

fn startswith(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let with = letters(m, given.second())?;
    Ok(Val::Bool(letters(m, given.first())?.starts_with(with)))
}

fn endswith(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let with = letters(m, given.second())?;
    Ok(Val::Bool(letters(m, given.first())?.ends_with(with)))
}

fn isdigit(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = letters(m, given.first())?;
    let is_digits = !all.is_empty() && all.chars().all(|it| it.is_ascii_digit());
    Ok(Val::Bool(is_digits))
}

/// Returns the character index of the first occurrence of a substring, or -1.
fn find(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = letters(m, given.first())?;
    let place = all.find(letters(m, given.second())?);
    let before = place.map(|place| all[..place].chars().count() as i64);
    Ok(Val::Int(before.unwrap_or(-1)))
}

fn count(m: &mut Machine<'_>, given: &Given) -> Checked<Val> {
    let all = letters(m, given.first())?;
    let count = all.matches(letters(m, given.second())?).count();
    Ok(Val::Int(count as i64))
}
