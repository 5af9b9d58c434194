//! String formatting: specifiers as in `f"{share:.1f}"`, the `%` operator and `str.format`.

use super::CallArgs;
use super::number::{format_decimal, truncate};
use crate::error::vm_error;
use crate::value::{Val, as_float, as_int, as_tuple, str_value};
use crate::vm::{RuntimeResult, Text, Vm};

/// The maximum field width.
const MAX_WIDTH: usize = 200;

/// The maximum number of digits after the decimal point.
const MAX_PRECISION: usize = 20;

/// Formats `val` according to a specifier.
pub(crate) fn format_value(vm: &mut Vm<'_>, val: &Val, spec: &Val) -> RuntimeResult<Val> {
    let Val::Str(spec) = spec else {
        unreachable!("a format specifier is a string constant");
    };
    if spec.is_empty() || matches!(val, Val::RandomRange(..) | Val::Description(_)) {
        return vm.concatenate(std::slice::from_ref(val));
    }
    let format = parse_spec(val, spec)
        .ok_or_else(|| vm_error!(Unsupported, "python.format", format = &**spec))?;
    let mut text = match (format.precision.zip(as_float(val)), as_int(val)) {
        (Some((precision, number)), _) => format_decimal(vm, number, precision).into(),
        (None, Some(number)) => number.to_string().into(),
        (None, None) => vm.text_of(val, false)?,
    };
    text.string = format.pad(&text.string);
    vm.new_text(&text)
}

/// Returns whether a specifier is supported for a value of any type.
pub(crate) fn is_supported_spec(spec: &str) -> bool {
    [Val::Int(0), str_value("")]
        .iter()
        .any(|val| parse_spec(val, spec).is_some())
}

/// Implements `template % operand` for `%s`, `%r`, `%d` and `%%`.
pub(super) fn percent_format(vm: &mut Vm<'_>, template: &str, operand: &Val) -> RuntimeResult<Val> {
    vm.charge_copies(template.len())?;
    let values = as_tuple(&vm.heap, operand).unwrap_or(std::slice::from_ref(operand));
    let values = values.to_vec();
    let mut values = values.iter();
    let mut output = Text::default();
    let mut chars = template.chars();
    while let Some(ch) = chars.next() {
        if ch != '%' {
            output.string.push(ch);
            continue;
        }
        let conversion = chars.next();
        if conversion == Some('%') {
            output.string.push('%');
            continue;
        }
        output.push(&match (conversion, values.next()) {
            (Some('s' | 'r'), Some(val)) | (Some('d'), Some(val @ Val::RandomRange(..))) => {
                vm.text_of(val, conversion == Some('r'))?
            }
            (Some('d'), Some(Val::Float(number))) => vm.text_of(&truncate(number.get())?, false)?,
            (Some('d'), Some(val)) => vm.expect_int(val)?.to_string().into(),
            _ => return Err(vm_error!(Unsupported, "python.use_f_string")),
        });
    }
    if values.next().is_some() {
        return Err(vm_error!(Unsupported, "python.use_f_string"));
    }
    vm.new_text(&output)
}

/// Implements `str.format` for the fields `{}` and `{0}`, each with an optional specifier.
pub(super) fn format_method(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let template = vm.stringify(args.first(), false)?;
    let unsupported = || vm_error!(Unsupported, "python.use_f_string");
    let is_automatic = |field: &str| field.starts_with([':', '}']);
    let fields = || template.split('{').skip(1);
    let mixes_numbering = fields().any(is_automatic) && !fields().all(is_automatic);
    if mixes_numbering || fields().count() != template.matches('}').count() {
        return Err(unsupported());
    }
    let mut output = Text::default();
    let mut rest = template.as_str();
    let mut automatic_indices = 0..;
    while let Some((literal, field_and_rest)) = rest.split_once('{') {
        let (field, after_field) = field_and_rest.split_once('}').ok_or_else(unsupported)?;
        let (index, spec) = field.split_once(':').unwrap_or((field, ""));
        let index: Option<usize> = if index.is_empty() {
            automatic_indices.next()
        } else {
            index.parse().ok()
        };
        let val = index
            .and_then(|index| args.positional[1..].get(index))
            .ok_or_else(unsupported)?;
        let formatted = format_value(vm, val, &str_value(spec))?;
        output.string += literal;
        output.push(&vm.text_of(&formatted, false)?);
        rest = after_field;
    }
    output.string += rest;
    vm.new_text(&output)
}

struct FormatSpec {
    fill: char,
    /// `<`, `>` or `^`, or `=` for padding between the sign and the digits.
    align: char,
    width: usize,
    /// The number of digits after the decimal point.
    precision: Option<usize>,
}

/// Parses `[[fill]align][0][width][.precision][f|d|s]`. Returns `None` if the specifier is not
/// supported for this value.
fn parse_spec(val: &Val, spec: &str) -> Option<FormatSpec> {
    let as_align = |ch: Option<char>| ch.filter(|value| "<>^".contains(*value));
    let mut chars = spec.chars();
    let (first, second) = (chars.next(), chars.next());
    let (fill, align, rest) = match (as_align(first), as_align(second)) {
        (_, Some(align)) => (first, Some(align), chars.as_str()),
        (Some(align), None) => (None, Some(align), &spec[1..]),
        (None, None) => (None, None, spec),
    };
    let (width, kind) = rest.split_at(
        rest.find(|ch: char| !ch.is_ascii_digit())
            .unwrap_or(rest.len()),
    );
    let is_number = as_float(val).is_some();
    let is_text = matches!(val, Val::Str(_) | Val::EnumMember(_) | Val::Node(_));
    let precision = match kind {
        "" if is_number || is_text => None,
        "s" if is_text => None,
        "d" if as_int(val).is_some() => None,
        "f" if is_number => Some(6),
        _ if is_number => Some(parse_digits(
            kind.strip_circumfix('.', 'f')?,
            MAX_PRECISION,
        )?),
        _ => return None,
    };
    let pads_with_zeros = fill.is_none() && width.starts_with('0');
    let default_align = match (is_number, pads_with_zeros) {
        (true, true) => '=',
        (true, false) => '>',
        (false, _) => '<',
    };
    Some(FormatSpec {
        fill: fill.unwrap_or(if pads_with_zeros { '0' } else { ' ' }),
        align: align.unwrap_or(default_align),
        width: if width.is_empty() {
            0
        } else {
            parse_digits(width, MAX_WIDTH)?
        },
        precision,
    })
}

/// Parses a number without a sign that is at most `max`.
fn parse_digits(text: &str, max: usize) -> Option<usize> {
    let number = text.parse().ok()?;
    (number <= max && !text.starts_with('+')).then_some(number)
}

impl FormatSpec {
    fn pad(&self, text: &str) -> String {
        let padding = self.width.saturating_sub(text.chars().count());
        let left = match self.align {
            '<' => 0,
            '>' | '=' => padding,
            _ => padding / 2,
        };
        let fill = |count: usize| self.fill.to_string().repeat(count);
        match text.strip_prefix('-') {
            Some(rest) if self.align == '=' => format!("-{}{rest}", fill(left)),
            _ => format!("{}{text}{}", fill(left), fill(padding - left)),
        }
    }
}
