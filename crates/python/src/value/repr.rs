//! Formats values like Python's `str` and `repr`.

use std::fmt::Write as _;

use super::{Obj, Val};

/// Values displayed in the UI are truncated after this many bytes.
const SHOWN_MAX: usize = 500;

/// Limits recursion, since a list can contain itself.
const DEPTH_MAX: u8 = 30;

/// Returns `str(val)`, truncated for display.
pub fn shown(heap: &[Obj], val: &Val) -> String {
    let mut text = String::new();
    show(heap, val, false, &mut text);
    text
}

/// Appends `repr(val)` if `quoted` is set and `str(val)` otherwise, truncated for display.
pub fn show(heap: &[Obj], val: &Val, quoted: bool, text: &mut String) {
    let mut shown = Shown::new(heap, SHOWN_MAX);
    shown.push(val, quoted);
    text.push_str(&shown.text);
    if shown.is_full() {
        text.push('…');
    }
}

/// A formatter that stops writing once its output exceeds a length limit.
pub struct Shown<'a> {
    heap: &'a [Obj],
    most: usize,
    depth: u8,
    pub text: String,
}

impl<'a> Shown<'a> {
    pub fn new(heap: &'a [Obj], most: usize) -> Shown<'a> {
        Shown {
            heap,
            most,
            depth: 0,
            text: String::new(),
        }
    }

    /// Returns whether the output has exceeded the limit.
    pub fn is_full(&self) -> bool {
        self.text.len() > self.most
    }

    /// Appends `repr(val)` if `quoted` is set, and `str(val)` otherwise.
    pub fn push(&mut self, val: &Val, quoted: bool) {
        if self.depth == DEPTH_MAX {
            return self.text.push('…');
        }
        self.depth += 1;
        match val {
            Val::Text(text) if quoted => self.push_quoted(text),
            Val::Text(text) => self.text.push_str(text),
            Val::Tuple(parts) => {
                let end = if parts.len() == 1 { ",)" } else { ")" };
                self.push_all("(", parts, end);
            }
            Val::Ref(at) => self.push_obj(&self.heap[*at as usize]),
            _ => self.push_small(val),
        }
        self.depth -= 1;
        // Keep one character beyond the limit, so that truncation remains detectable.
        let mut end = self.text.len().min(self.most + 1);
        while !self.text.is_char_boundary(end) {
            end += 1;
        }
        self.text.truncate(end);
    }

    fn push_small(&mut self, val: &Val) {
        let written = match val {
            Val::Bool(true) => self.text.write_str("True"),
            Val::Bool(false) => self.text.write_str("False"),
            Val::Int(number) => write!(self.text, "{number}"),
            Val::Float(number) => self.text.write_str(&float(number.get())),
            Val::Node(node) => write!(self.text, "node {}", u32::from(*node) + 1),
            Val::Range(from, to, 1) => write!(self.text, "range({from}, {to})"),
            Val::Range(from, to, step) => write!(self.text, "range({from}, {to}, {step})"),
            Val::Between(least, most) => write!(self.text, "random({least}, {most})"),
            Val::Func(_) | Val::Lambda(_) | Val::Native(_) | Val::Bound(_) => {
                self.text.write_str("function")
            }
            Val::Asked(..) => self.text.write_str("ask(…)"),
            Val::Busy => self.text.write_str("busy"),
            Val::None | Val::Gone | Val::Text(_) | Val::Tuple(_) | Val::Ref(_) => {
                self.text.write_str("None")
            }
        };
        written.expect("writing to a string cannot fail");
    }

    fn push_obj(&mut self, obj: &Obj) {
        match obj {
            Obj::Set(all) if all.is_empty() => self.text.push_str("set()"),
            Obj::Set(all) => self.push_all("{", all, "}"),
            Obj::Dict(pairs) => {
                self.text.push('{');
                for (place, (key, val)) in pairs.iter().enumerate() {
                    if self.is_full() {
                        return;
                    }
                    self.text.push_str(if place > 0 { ", " } else { "" });
                    self.push(key, true);
                    self.text.push_str(": ");
                    self.push(val, true);
                }
                self.text.push('}');
            }
            _ => self.push_all("[", obj.items().unwrap_or_default(), "]"),
        }
    }

    fn push_all(&mut self, begin: &str, all: &[Val], end: &str) {
        self.text.push_str(begin);
        for (place, val) in all.iter().enumerate() {
            if self.is_full() {
                return;
            }
            self.text.push_str(if place > 0 { ", " } else { "" });
            self.push(val, true);
        }
        self.text.push_str(end);
    }

    fn push_quoted(&mut self, text: &str) {
        let has = |quote: char| text.contains(quote);
        let quote = if has('\'') && !has('"') { '"' } else { '\'' };
        self.text.push(quote);
        for letter in text.chars() {
            match letter {
                '\n' => self.text.push_str("\\n"),
                '\t' => self.text.push_str("\\t"),
                '\r' => self.text.push_str("\\r"),
                _ if letter == '\\' || letter == quote => self.text.extend(['\\', letter]),
                _ => self.text.push(letter),
            }
        }
        self.text.push(quote);
    }
}

/// Formats a float like Python: the shortest digits that round-trip, in scientific notation if the
/// magnitude is very large or small.
fn float(number: f64) -> String {
    if number == 0.0 || (1e-4..1e16).contains(&number.abs()) {
        return format!("{number:?}");
    }
    let text = format!("{number:e}");
    let (digits, power) = text.split_once('e').unwrap_or((&text, "0"));
    let (sign, power) = match power.strip_prefix('-') {
        Some(power) => ('-', power),
        None => ('+', power),
    };
    format!("{digits}e{sign}{power:0>2}")
}
