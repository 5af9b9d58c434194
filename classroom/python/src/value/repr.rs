//! Formats values like Python's `str` and `repr`.

use std::cmp::Ordering;
use std::fmt::Write as _;

use super::{
    DictKind, ListKind, Obj, Val, as_instance, as_plain, compare_numbers, is_incomplete_replies,
};
use crate::bytecode::{FunctionIndex, Program};
use crate::class::{ClassId, ClassKind, Instance};
use crate::error::ExceptionType;

/// Values displayed in the UI are truncated after this many bytes.
pub(crate) const MAX_DISPLAY_LEN: usize = 500;

/// Limits recursion, since a list can contain itself.
const MAX_DEPTH: u8 = 30;

/// Formatting a value takes about as long as scanning this many bytes.
const VALUE_SCAN_LEN: usize = 64;

/// Returns `str(val)`, truncated for display.
pub fn display_string(heap: &[Obj], val: &Val) -> String {
    let mut text = String::new();
    write_display(heap, val, false, &mut text);
    text
}

/// Returns `repr(val)` for a value without references, truncated for display.
pub fn repr(val: &Val) -> String {
    let mut text = String::new();
    write_display(&[], val, true, &mut text);
    text
}

/// Appends `repr(val)` if `quoted` is set and `str(val)` otherwise, truncated for display.
pub fn write_display(heap: &[Obj], val: &Val, quoted: bool, text: &mut String) {
    let mut formatter = BoundedString::new(heap, MAX_DISPLAY_LEN);
    formatter.push(val, quoted);
    text.push_str(&formatter.into_display());
}

/// A formatter that stops writing once its output exceeds a length limit.
pub(crate) struct BoundedString<'a> {
    heap: &'a [Obj],
    max_len: usize,
    depth: u8,
    pub text: String,
    /// The work done so far, in scanned bytes. It can far exceed the length of the text.
    pub scanned_len: usize,
    /// A random number, a large integer or incomplete replies that the text only describes.
    pub unknown: Option<Val>,
    /// The program whose `__str__` and `__repr__` methods apply, if any.
    pub program: Option<&'a Program>,
    /// The calls of those methods whose results are missing from the text, in order.
    pub calls: Vec<TextCall>,
}

/// A call of `__str__` or `__repr__`.
pub(crate) struct TextCall {
    /// The byte offset in the text at which the result belongs.
    pub position: usize,
    pub method: FunctionIndex,
    pub receiver: Val,
}

impl<'a> BoundedString<'a> {
    pub(crate) fn new(heap: &'a [Obj], max_len: usize) -> BoundedString<'a> {
        BoundedString {
            heap,
            max_len,
            depth: 0,
            text: String::new(),
            scanned_len: 0,
            unknown: None,
            program: None,
            calls: Vec::new(),
        }
    }

    /// Returns whether the output has exceeded the limit.
    pub(crate) fn is_full(&self) -> bool {
        self.text.len() > self.max_len
    }

    /// Returns the text, with an ellipsis if it is truncated.
    pub(crate) fn into_display(mut self) -> String {
        if self.is_full() {
            self.text.push('…');
        }
        self.text
    }

    /// Appends `repr(val)` if `quoted` is set, and `str(val)` otherwise.
    pub(crate) fn push(&mut self, val: &Val, quoted: bool) {
        if self.depth == MAX_DEPTH {
            return self.text.push('…');
        }
        if let Some(method) = self.text_method(val, quoted) {
            return self.calls.push(TextCall {
                position: self.text.len(),
                method,
                receiver: val.clone(),
            });
        }
        if matches!(
            val,
            Val::RandomRange(..) | Val::LargeInt | Val::Description(_)
        ) || is_incomplete_replies(self.heap, val)
        {
            self.unknown = Some(val.clone());
        }
        self.scanned_len += VALUE_SCAN_LEN;
        self.depth += 1;
        match if quoted { val } else { as_plain(val) } {
            Val::Str(text) if quoted => self.push_quoted(text),
            Val::Str(text) | Val::Description(text) => self.text.push_str(text),
            Val::Tuple(parts) => {
                let end = if parts.len() == 1 { ",)" } else { ")" };
                self.push_sequence("(", parts, end);
            }
            Val::Ref(address) => self.push_obj(&self.heap[*address as usize], quoted),
            _ => self.push_scalar(val),
        }
        self.depth -= 1;
        // Keep one character beyond the limit, so that truncation remains detectable.
        let mut end = self.text.len().min(self.max_len + 1);
        while !self.text.is_char_boundary(end) {
            end += 1;
        }
        self.scanned_len += self.text.len() - end;
        self.text.truncate(end);
    }

    /// Returns the method with which the class of `val` formats it.
    fn text_method(&self, val: &Val, quoted: bool) -> Option<FunctionIndex> {
        let program = self.program?;
        let (class, kind) = match val {
            Val::EnumMember(member) => (member.class, ClassKind::Enum),
            _ => as_instance(self.heap, val).map(|instance| (instance.class, instance.kind))?,
        };
        let method = |name| program.method_of(class, name);
        match kind {
            _ if quoted => method("__repr__"),
            // These inherit a `__str__`, which does not call `__repr__`.
            ClassKind::Enum | ClassKind::Exception => method("__str__"),
            _ => method("__str__").or_else(|| method("__repr__")),
        }
    }

    fn push_scalar(&mut self, val: &Val) {
        let result = match val {
            Val::Bool(true) => self.text.write_str("True"),
            Val::Bool(false) => self.text.write_str("False"),
            Val::Int(number) => write!(self.text, "{number}"),
            Val::LargeInt => self.text.write_str("≥ 2**63"),
            Val::Float(number) => self.text.write_str(&format_float(number.get())),
            Val::Node(node) => write!(self.text, "node {}", u32::from(*node) + 1),
            Val::Range(start, stop, 1) => write!(self.text, "range({start}, {stop})"),
            Val::Range(start, stop, step) => write!(self.text, "range({start}, {stop}, {step})"),
            Val::RandomRange(min, max, _) => {
                write!(self.text, "random({}, {})", min.get(), max.get())
            }
            Val::Class(_) | Val::TypeUnion(_) => self.text.write_str("class"),
            Val::EnumMember(member) => write!(self.text, "{}.{}", member.class_name, member.name),
            Val::NotImplemented => self.text.write_str("NotImplemented"),
            Val::Builtin(class) if class.is_type() => {
                write!(
                    self.text,
                    "<class '{}'>",
                    class.name().trim_start_matches("types.")
                )
            }
            Val::Function(_) | Val::Closure(_) | Val::Builtin(_) | Val::BoundMethod(_) => {
                self.text.write_str("function")
            }
            Val::RpcTargets(..) => self.text.write_str("ask(…)"),
            Val::Busy => self.text.write_str("busy"),
            Val::None
            | Val::Unbound
            | Val::Str(_)
            | Val::Description(_)
            | Val::Tuple(_)
            | Val::Ref(_) => self.text.write_str("None"),
        };
        result.expect("writing to a string cannot fail");
    }

    fn push_obj(&mut self, obj: &Obj, quoted: bool) {
        match obj {
            Obj::Cell(val) => self.push(val, quoted),
            Obj::Iterator { .. } => self.text.push_str("iterator"),
            Obj::Instance(exception) if exception.kind == ClassKind::Exception => {
                self.push_exception(exception, quoted);
            }
            Obj::Instance(instance) => self.push_instance(instance),
            Obj::Set(items) if items.is_empty() => self.text.push_str("set()"),
            Obj::Set(items) => self.push_sequence("{", items, "}"),
            Obj::Dict(pairs, kind) => self.push_dict(pairs, kind),
            Obj::List(items, ListKind::Deque) => self.push_sequence("deque([", items, "])"),
            _ => self.push_sequence("[", obj.items().unwrap_or_default(), "]"),
        }
    }

    fn push_dict(&mut self, pairs: &[(Val, Val)], kind: &DictKind) {
        self.scanned_len += pairs.len() * VALUE_SCAN_LEN;
        let mut pairs: Vec<&(Val, Val)> = pairs.iter().collect();
        // The text before and after all entries, and that before, within and after each one.
        let (open, close, [before, within, after]) = match kind {
            DictKind::Plain => ("{", "}", ["", ": ", ""]),
            DictKind::Counter if pairs.is_empty() => ("Counter(", ")", [""; 3]),
            DictKind::Counter => {
                if pairs
                    .iter()
                    .all(|(_, count)| super::as_float(count).is_some())
                {
                    pairs.sort_by(|a, b| compare_numbers(&b.1, &a.1).unwrap_or(Ordering::Equal));
                }
                ("Counter({", "})", ["", ": ", ""])
            }
            DictKind::Default(factory) => {
                self.text.push_str("defaultdict(");
                self.push(factory, true);
                (", {", "})", ["", ": ", ""])
            }
            DictKind::Ordered if pairs.is_empty() => ("OrderedDict(", ")", [""; 3]),
            DictKind::Ordered => ("OrderedDict([", "])", ["(", ", ", ")"]),
        };
        self.text.push_str(open);
        for (index, (key, val)) in pairs.into_iter().enumerate() {
            if self.is_full() {
                return;
            }
            self.text
                .extend([if index > 0 { ", " } else { "" }, before]);
            self.push(key, true);
            self.text.push_str(within);
            self.push(val, true);
            self.text.push_str(after);
        }
        self.text.push_str(close);
    }

    /// Appends `Name(a=1, b=2)`, like the `repr` of a dataclass.
    fn push_instance(&mut self, instance: &Instance) {
        self.text.push_str(&instance.class_name);
        self.text.push('(');
        for (index, (name, val)) in instance.names.iter().zip(&instance.values).enumerate() {
            if self.is_full() {
                return;
            }
            self.text
                .extend([if index > 0 { ", " } else { "" }, name, "="]);
            self.push(val, true);
        }
        self.text.push(')');
    }

    fn push_exception(&mut self, exception: &Instance, quoted: bool) {
        let args = match exception.get("args") {
            Some(Val::Tuple(args)) => &args[..],
            _ => &[],
        };
        // The interpreter's own messages are translated, so a program must not depend on them.
        if quoted || exception.get("args").is_none() {
            self.text.push_str(&exception.class_name);
        }
        let is_key_error = exception.class == ClassId::Exception(ExceptionType::KEY_ERROR);
        match args {
            [] if !quoted => {}
            [message] if !quoted => self.push(message, is_key_error),
            _ => self.push_sequence("(", args, ")"),
        }
    }

    fn push_sequence(&mut self, open: &str, items: &[Val], close: &str) {
        self.text.push_str(open);
        for (index, val) in items.iter().enumerate() {
            if self.is_full() {
                return;
            }
            self.text.push_str(if index > 0 { ", " } else { "" });
            self.push(val, true);
        }
        self.text.push_str(close);
    }

    fn push_quoted(&mut self, text: &str) {
        let has = |quote: char| text.contains(quote);
        let quote = if has('\'') && !has('"') { '"' } else { '\'' };
        self.text.push(quote);
        for ch in text.chars() {
            match ch {
                '\n' => self.text.push_str("\\n"),
                '\t' => self.text.push_str("\\t"),
                '\r' => self.text.push_str("\\r"),
                _ if ch == '\\' || ch == quote => self.text.extend(['\\', ch]),
                _ => self.text.push(ch),
            }
        }
        self.text.push(quote);
    }
}

/// Formats a float like Python: the shortest digits that round-trip, in scientific notation if the
/// magnitude is very large or small.
fn format_float(number: f64) -> String {
    if number == 0.0 || number.is_infinite() || (1e-4..1e16).contains(&number.abs()) {
        return format!("{number:?}");
    }
    let text = format!("{number:e}");
    let (digits, exponent) = text.split_once('e').unwrap_or((&text, "0"));
    let (sign, exponent) = match exponent.strip_prefix('-') {
        Some(exponent) => ('-', exponent),
        None => ('+', exponent),
    };
    format!("{digits}e{sign}{exponent:0>2}")
}
