//! Parses JSON text within size limits. Duplicate keys are rejected because
//! parsers disagree on their meaning.

#[cfg(test)]
mod tests;

use std::fmt;

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

use super::error::{at_path, push_segment, sanitize};

/// The maximum nesting depth. A scenario needs nine levels.
const MAX_DEPTH: usize = 16;
/// The maximum number of values in a file. The longest action list needs about half as many.
const MAX_VALUES: usize = 200_000;
/// The maximum length of a string, in bytes. The longest program has 20,000 characters.
const MAX_STRING_BYTES: usize = 80_000;
/// The maximum number of fields in an object.
const MAX_FIELDS: usize = 100;

pub(super) fn parse(text: &str) -> Result<Value, LocalizedMsg> {
    let mut state = ParseState::default();
    let mut json = serde_json::Deserializer::from_str(text);
    let value = ValueParser {
        state: &mut state,
        remaining_depth: MAX_DEPTH,
    };
    let value = value.deserialize(&mut json);
    value
        .and_then(|value| json.end().map(|()| value))
        .map_err(|error| {
            let reason = state.error.unwrap_or_else(|| syntax_error(text, &error));
            let mut path = String::new();
            for segment in state.error_path.iter().rev() {
                push_segment(&mut path, segment);
            }
            at_path(&path, reason)
        })
}

/// Describes a syntax error, with the position at which to fix it and a hint for common mistakes.
fn syntax_error(text: &str, error: &serde_json::Error) -> LocalizedMsg {
    let lines = text.split_inclusive('\n').take(error.line() - 1);
    let line: usize = lines.map(str::len).sum();
    let offset = text.floor_char_boundary((line + error.column()).saturating_sub(1));
    let (before, rest) = text.split_at(offset);
    let last = before.trim_end();
    let expects_comma = error.to_string().starts_with("expected `,`");
    let next = rest.chars().next().unwrap_or_default();
    let (before, reason) = match next {
        // Web servers often return an HTML page for a directory or a missing file.
        '<' if before.trim().is_empty() => return msg!("file.web_page"),
        _ if error.is_eof() => (before, msg!("file.unexpected_end")),
        '}' | ']' if last.ends_with(',') => (&last[..last.len() - 1], msg!("file.trailing_comma")),
        '"' | '{' | '[' if expects_comma => (last, msg!("file.comma_missing")),
        _ if next.is_control() => (before, msg!("file.line_break")),
        _ => (
            before,
            unexpected_token(next, rest, expects_comma && last.ends_with('"')),
        ),
    };
    let line = before.matches('\n').count() + 1;
    let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
    msg!(
        "file.invalid_json",
        line = line as u32,
        column = column as u32,
        reason = reason
    )
}

/// Describes an unexpected token, suggesting the ASCII equivalent of typographic and full-width
/// punctuation.
fn unexpected_token(next: char, rest: &str, after_string: bool) -> LocalizedMsg {
    let replacement = match next {
        '“' | '”' | '„' | '‘' | '’' | '＂' | '「' | '」' | '\'' => "\"",
        '，' | '、' => ",",
        '：' => ":",
        '｛' => "{",
        '｝' => "}",
        '［' | '【' => "[",
        '］' | '】' => "]",
        '/' | '#' => return msg!("file.no_comments"),
        _ if after_string && next.is_alphanumeric() => return msg!("file.unescaped_quote"),
        _ => "",
    };
    let token_end = rest.find(|c: char| !c.is_ascii_alphanumeric());
    let found = sanitize(&rest[..token_end.unwrap_or(rest.len()).max(next.len_utf8())]);
    match replacement {
        "" => msg!("file.unexpected", found = found.as_str()),
        _ => msg!(
            "file.wrong_character",
            found = found.as_str(),
            expected = replacement
        ),
    }
}

/// State shared by all levels of the parser.
#[derive(Default)]
struct ParseState {
    /// The number of values parsed so far.
    values: usize,
    /// The error, if the text is valid JSON but violates a limit or repeats a key.
    error: Option<LocalizedMsg>,
    /// The path to the error, innermost segment first.
    error_path: Vec<String>,
}

/// Parses one value that is nested at most `remaining_depth` deep.
struct ValueParser<'a> {
    state: &'a mut ParseState,
    remaining_depth: usize,
}

impl ValueParser<'_> {
    /// Returns the parser for a child value.
    fn child(&mut self) -> ValueParser<'_> {
        ValueParser {
            state: self.state,
            remaining_depth: self.remaining_depth - 1,
        }
    }

    fn fail<T, E: Error>(&mut self, reason: LocalizedMsg) -> Result<T, E> {
        self.state.error = Some(reason);
        Err(E::custom("")) // replaced by the stored error
    }
}

impl<'de> DeserializeSeed<'de> for ValueParser<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(mut self, input: D) -> Result<Value, D::Error> {
        self.state.values += 1;
        if self.state.values > MAX_VALUES {
            return self.fail(msg!("file.too_many", max = MAX_VALUES as u32));
        }
        if self.remaining_depth == 0 {
            return self.fail(msg!("file.too_deep", max = MAX_DEPTH as u32));
        }
        input.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for ValueParser<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(Value::Bool(value))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_i64<E>(self, number: i64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_f64<E>(self, number: f64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_str<E: Error>(mut self, text: &str) -> Result<Value, E> {
        if text.len() > MAX_STRING_BYTES {
            self.fail(msg!("file.string_too_long", max = MAX_STRING_BYTES as u32))
        } else {
            Ok(Value::String(text.to_owned()))
        }
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut input: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        loop {
            match input.next_element_seed(self.child()) {
                Ok(Some(item)) => items.push(item),
                Ok(None) => return Ok(Value::Array(items)),
                Err(error) => {
                    self.state.error_path.push(items.len().to_string());
                    return Err(error);
                }
            }
        }
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut input: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some(name) = input.next_key::<String>()? {
            if fields.len() >= MAX_FIELDS {
                return self.fail(msg!("file.too_many", max = MAX_FIELDS as u32));
            }
            let value = if fields.contains_key(&name) {
                self.fail(msg!("file.duplicate"))
            } else {
                input.next_value_seed(self.child())
            };
            match value {
                Ok(value) => fields.insert(name, value),
                Err(error) => {
                    self.state.error_path.push(name);
                    return Err(error);
                }
            };
        }
        Ok(Value::Object(fields))
    }
}
