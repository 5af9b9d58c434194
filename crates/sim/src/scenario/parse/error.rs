//! The error type for parsing files.

use std::fmt;

use quorate_core::expected::ExpectedValue;
use quorate_core::localized::Say;
use quorate_core::say;
use serde::de::{self, Expected, Unexpected};

/// The maximum number of characters that an error message quotes from the file.
const SHOWN_MAX: usize = 40;

/// A localizable error message and the location in the file that it refers to.
#[derive(Debug)]
pub struct Refusal {
    /// A JSON Pointer to the offending value; empty for the whole file.
    path: String,
    why: Say,
}

impl Refusal {
    pub fn new(why: Say) -> Refusal {
        Refusal {
            path: String::new(),
            why,
        }
    }

    /// Prepends a segment to the path.
    pub fn within(mut self, step: &str) -> Refusal {
        self.path.insert_str(0, &shown(step));
        self.path.insert(0, '/');
        self
    }

    /// Converts the error to a message that includes the path.
    pub fn say(self) -> Say {
        if self.path.is_empty() {
            return self.why;
        }
        say!("error.param", field = self.path.as_str(), why = self.why)
    }
}

/// Makes untrusted text safe to quote by truncating it and replacing control and bidirectional
/// formatting characters.
pub fn shown(words: &str) -> String {
    let turns = |c: char| matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let tame = |c: char| {
        if c.is_control() || turns(c) {
            '\u{fffd}'
        } else {
            c
        }
    };
    let mut short: String = words.chars().take(SHOWN_MAX).map(tame).collect();
    if words.chars().nth(SHOWN_MAX).is_some() {
        short.push('…');
    }
    short
}

fn list(known: &[&str]) -> String {
    known.join(", ")
}

impl fmt::Display for Refusal {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(to, "{}: {}", self.path, self.why.key)
    }
}

impl std::error::Error for Refusal {}

impl de::Error for Refusal {
    fn custom<T: fmt::Display>(what: T) -> Refusal {
        let what = what.to_string();
        Refusal::new(say!("file.odd_value", found = shown(&what).as_str()))
    }

    fn invalid_type(_: Unexpected<'_>, expected: &dyn Expected) -> Refusal {
        Refusal::new(expected_message(expected))
    }

    fn invalid_value(_: Unexpected<'_>, expected: &dyn Expected) -> Refusal {
        Refusal::new(expected_message(expected))
    }

    fn unknown_variant(found: &str, known: &'static [&'static str]) -> Refusal {
        let (found, known) = (shown(found), list(known));
        Refusal::new(say!(
            "file.unknown_word",
            found = found.as_str(),
            known = known.as_str()
        ))
    }

    fn unknown_field(found: &str, known: &'static [&'static str]) -> Refusal {
        let known = list(known);
        Refusal::new(say!("file.unknown_field", known = known.as_str())).within(found)
    }

    fn missing_field(name: &'static str) -> Refusal {
        Refusal::new(say!("file.missing")).within(name)
    }
}

fn expected_message(expected: &dyn Expected) -> Say {
    let description = expected.to_string();
    match ExpectedValue::from_description(&description) {
        Some(expected) => expected.message(),
        None => say!("file.odd_value", found = shown(&description)),
    }
}
