//! Format specifiers in f-strings, such as `f"{share:.1f}"`.

use quorate_core::say;

use crate::value::{Val, int, number};
use crate::vm::{Checked, Machine};

/// The maximum field width.
const WIDTH_MAX: usize = 200;

/// Formats `val` according to a specifier. The compiler uses the specifier `r` for `!r`.
pub fn formatted(m: &mut Machine<'_>, val: &Val, how: &Val) -> Checked<Val> {
    let Val::Text(how) = how else {
        unreachable!("a format specifier is a string constant");
    };
    match pieces(val, how) {
        Some(format) => {
            let text = match (format.digits, number(val)) {
                (Some(digits), Some(number)) => format!("{number:.digits$}"),
                (Some(_), None) => return Err(say!("script.no_float", what = m.kind(val))),
                (None, _) => m.written(val, &**how == "r")?,
            };
            m.new_text(&format.pad(&text))
        }
        None => Err(say!("script.format", how = &**how)),
    }
}

struct Format {
    fill: char,
    side: char,
    width: usize,
    /// The number of digits after the decimal point.
    digits: Option<usize>,
}

/// Parses `[[fill]align][0][width][.precision][f|d|s]`. Returns `None` if the specifier is not
/// supported.
fn pieces(val: &Val, how: &str) -> Option<Format> {
    let usual_side = if number(val).is_some() { '>' } else { '<' };
    let mut format = Format {
        fill: ' ',
        side: usual_side,
        width: 0,
        digits: None,
    };
    if how == "r" {
        return Some(format);
    }
    let mut rest = how;
    let mut letters = how.chars();
    let (first, second) = (letters.next(), letters.next());
    let is_side = |letter: Option<char>| letter.filter(|it| "<>^".contains(*it));
    if let (Some(fill), Some(side)) = (first, is_side(second)) {
        (format.fill, format.side) = (fill, side);
        rest = letters.as_str();
    } else if let Some(side) = is_side(first) {
        format.side = side;
        rest = &how[1..];
    } else if first == Some('0') {
        format.fill = '0';
        rest = &how[1..];
    }
    let (width, digits) = match rest.strip_suffix('f') {
        Some(rest) => rest.split_once('.').unwrap_or((rest, "6")),
        None if int(val).is_some() => (rest.strip_suffix('d').unwrap_or(rest), ""),
        None => (rest.strip_suffix('s').unwrap_or(rest), ""),
    };
    if !width.is_empty() {
        format.width = width.parse().ok().filter(|it| *it <= WIDTH_MAX)?;
    }
    if !digits.is_empty() {
        format.digits = Some(digits.parse().ok().filter(|it| *it <= 20)?);
    }
    Some(format)
}

impl Format {
    fn pad(&self, text: &str) -> String {
        let missing = self.width.saturating_sub(text.chars().count());
        let left = match self.side {
            '<' => 0,
            '>' => missing,
            _ => missing / 2,
        };
        let fill = |count: usize| self.fill.to_string().repeat(count);
        // Zero padding goes between the sign and the digits.
        match text.strip_prefix('-') {
            Some(rest) if self.fill == '0' => format!("-{}{rest}", fill(left)),
            _ => format!("{}{text}{}", fill(left), fill(missing - left)),
        }
    }
}
