//! The error type for parsing files.

use std::fmt;

use quorate_core::expected::ExpectedValue;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use serde::de::{self, Expected, Unexpected};

/// The maximum number of characters that an error message quotes from the file.
const MAX_QUOTED_CHARS: usize = 40;

/// A localizable error message and the location in the file that it refers to.
#[derive(Debug)]
pub struct ParseError {
    /// A JSON Pointer to the offending value; empty for the whole file.
    path: String,
    message: LocalizedMsg,
}

impl ParseError {
    pub(crate) fn new(message: LocalizedMsg) -> ParseError {
        ParseError {
            path: String::new(),
            message,
        }
    }

    /// Prepends a segment to the path.
    pub(crate) fn in_field(mut self, segment: &str) -> ParseError {
        self.path.insert_str(0, &sanitize(segment));
        self.path.insert(0, '/');
        self
    }

    /// Converts the error to a message that includes the path.
    pub(crate) fn into_message(self) -> LocalizedMsg {
        if self.path.is_empty() {
            return self.message;
        }
        msg!(
            "error.param",
            field = self.path.as_str(),
            reason = self.message
        )
    }
}

/// Makes untrusted text safe to quote by truncating it and replacing control and bidirectional
/// formatting characters.
pub fn sanitize(text: &str) -> String {
    let is_bidi_control = |c: char| matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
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

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.message.key)
    }
}

impl std::error::Error for ParseError {}

impl de::Error for ParseError {
    fn custom<T: fmt::Display>(description: T) -> ParseError {
        let description = description.to_string();
        ParseError::new(msg!(
            "file.invalid_value",
            found = sanitize(&description).as_str()
        ))
    }

    fn invalid_type(_: Unexpected<'_>, expected: &dyn Expected) -> ParseError {
        ParseError::new(expected_message(expected))
    }

    fn invalid_value(_: Unexpected<'_>, expected: &dyn Expected) -> ParseError {
        ParseError::new(expected_message(expected))
    }

    fn unknown_variant(found: &str, known: &'static [&'static str]) -> ParseError {
        let (found, known) = (sanitize(found), known.join(", "));
        ParseError::new(msg!(
            "file.unknown_variant",
            found = found.as_str(),
            known = known.as_str()
        ))
    }

    fn unknown_field(found: &str, known: &'static [&'static str]) -> ParseError {
        let known = known.join(", ");
        ParseError::new(msg!("file.unknown_field", known = known.as_str())).in_field(found)
    }

    fn missing_field(name: &'static str) -> ParseError {
        ParseError::new(msg!("file.missing")).in_field(name)
    }
}

fn expected_message(expected: &dyn Expected) -> LocalizedMsg {
    let description = expected.to_string();
    match ExpectedValue::from_description(&description) {
        Some(expected) => expected.message(),
        None => msg!("file.invalid_value", found = sanitize(&description)),
    }
}
