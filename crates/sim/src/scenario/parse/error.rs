//! Turns deserialization errors into messages that name the offending value.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use serde_json::Value;

use super::ValueError;

/// The maximum number of characters that an error message quotes from the file.
const MAX_QUOTED_CHARS: usize = 40;

/// Describes why `document` does not match the type that it was deserialized to.
///
/// Serde reports the kind of an error only as text, in the form "PROBLEM, expected EXPECTED". The
/// problem quotes the file without a limit, so it is never shown.
pub(super) fn describe(error: &ValueError, document: &Value) -> LocalizedMsg {
    let mut path = String::new();
    for segment in error.path.iter().rev() {
        push_segment(&mut path, segment);
    }
    let text = &error.text;
    let reason = if let Some(name) = text.strip_prefix("missing field ") {
        push_segment(&mut path, name.trim_matches('`'));
        msg!("file.missing")
    } else if let Some((problem, expected)) = text.rsplit_once(", expected ") {
        let found = document.pointer(&path).and_then(Value::as_str);
        let suggestion = found.and_then(|found| suggest_object(found, expected));
        suggestion.unwrap_or_else(|| mismatch(problem, expected))
    } else {
        msg!("file.invalid_value", found = sanitize(text))
    };
    at_path(&path, reason)
}

fn mismatch(problem: &str, expected: &str) -> LocalizedMsg {
    let known = || {
        let names: Vec<&str> = expected.split('`').skip(1).step_by(2).collect();
        names.join(", ")
    };
    if problem.starts_with("unknown field") {
        return msg!("file.unknown_field", known = known());
    }
    if let Some(name) = problem.strip_prefix("unknown variant ") {
        let found = sanitize(name.trim_matches('`'));
        return msg!("file.unknown_variant", found = found, known = known());
    }
    // Serde describes these by their Rust types, which mean nothing to the file's author.
    let integer = |max: u64| msg!("file.expected_integer", max = max.to_string());
    match expected {
        "u8" => integer(u8::MAX.into()),
        "u16" => integer(u16::MAX.into()),
        "u32" => integer(u32::MAX.into()),
        "u64" => integer(u64::MAX),
        "unit" => msg!("file.variant_takes_no_value"),
        "newtype variant" | "struct variant" => msg!("file.variant_needs_value"),
        _ if expected.starts_with("struct ") => msg!("file.expected_object"),
        _ => msg!("file.expected", expected = expected),
    }
}

/// Suggests the object to write instead of a bare string, if a localized text or a delay
/// distribution is expected.
fn suggest_object(text: &str, expected: &str) -> Option<LocalizedMsg> {
    let field = match expected {
        "struct LocalizedString" if text.is_ascii() => "en",
        "struct LocalizedString" => "zh",
        _ if expected.starts_with("one of `fixed`") => "fixed",
        _ => return None,
    };
    let found = format!("\"{}\"", sanitize(text));
    let suggestion = format!("{{ \"{field}\": {found} }}");
    Some(msg!(
        "file.wrong_character",
        expected = suggestion,
        found = found
    ))
}

/// Appends a segment to a JSON Pointer.
pub(super) fn push_segment(path: &mut String, segment: &str) {
    path.push('/');
    path.push_str(&sanitize(segment));
}

/// Prefixes a message with a JSON Pointer, unless that refers to the whole file.
pub(super) fn at_path(path: &str, reason: LocalizedMsg) -> LocalizedMsg {
    if path.is_empty() {
        return reason;
    }
    msg!("error.param", field = path, reason = reason)
}

/// Matches the invisible characters that change the direction of the text around them: Unicode's
/// `Bidi_Control` property.
pub fn is_bidi_control(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Makes untrusted text safe to quote by truncating it and replacing control and bidirectional
/// formatting characters.
pub fn sanitize(text: &str) -> String {
    let replace_unsafe = |c: char| {
        if c.is_control() || is_bidi_control(c) {
            '\u{fffd}'
        } else {
            c
        }
    };
    let mut sanitized: String = text
        .chars()
        .take(MAX_QUOTED_CHARS)
        .map(replace_unsafe)
        .collect();
    if text.chars().nth(MAX_QUOTED_CHARS).is_some() {
        sanitized.push('…');
    }
    sanitized
}
