//! Parses JSON text into a value tree within size limits. Duplicate keys are rejected because
//! parsers disagree on their meaning.

#[cfg(test)]
mod tests;

use std::fmt;

use quorate_core::localized::Say;
use quorate_core::say;
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};

use super::error::{Refusal, shown};

/// The maximum nesting depth. A scenario needs nine levels.
const DEPTH_MAX: usize = 16;
/// The maximum number of values in a file. The longest action list needs about half as many.
const VALUES_MAX: usize = 200_000;
/// The maximum length of a string, in bytes.
const TEXT_MAX: usize = 8_000;
/// The maximum number of fields in an object.
const FIELDS_MAX: usize = 100;

/// A JSON value. Objects keep their fields in file order.
#[derive(PartialEq, Debug)]
pub enum Value {
    Null,
    Bool(bool),
    Whole(u64),
    Minus(i64),
    /// A number that has a fraction or exponent, or does not fit in 64 bits.
    Odd(f64),
    Text(String),
    List(Vec<Value>),
    Object(Vec<(String, Value)>),
}

impl Value {
    /// Returns a field's value, or `None` if it is missing or this is not an object.
    pub fn field(&self, name: &str) -> Option<&Value> {
        let Value::Object(fields) = self else {
            return None;
        };
        let field = fields.iter().find(|(field, _)| field == name)?;
        Some(&field.1)
    }
}

pub fn read(text: &str) -> Result<Value, Refusal> {
    let mut reading = Reading::default();
    let mut json = serde_json::Deserializer::from_str(text);
    let value = Reader {
        reading: &mut reading,
        levels: DEPTH_MAX,
    };
    let value = value.deserialize(&mut json);
    value
        .and_then(|value| json.end().map(|()| value))
        .map_err(|error| {
            let why = reading.why.unwrap_or_else(|| no_json(text, &error));
            let refusal = Refusal::new(why);
            reading
                .inside
                .iter()
                .fold(refusal, |why, step| why.within(step))
        })
}

/// Describes a syntax error, with the position at which to fix it and a hint for common mistakes.
fn no_json(text: &str, error: &serde_json::Error) -> Say {
    let lines = text.split_inclusive('\n').take(error.line() - 1);
    let line: usize = lines.map(str::len).sum();
    let at = text.floor_char_boundary((line + error.column()).saturating_sub(1));
    let (before, rest) = text.split_at(at);
    let last = before.trim_end();
    let wants_comma = error.to_string().starts_with("expected `,`");
    let next = rest.chars().next().unwrap_or_default();
    let (before, why) = match next {
        // Web servers often return an HTML page for a directory or a missing file.
        '<' if before.trim().is_empty() => return say!("file.web_page"),
        _ if error.is_eof() => (before, say!("file.ended")),
        '}' | ']' if last.ends_with(',') => (&last[..last.len() - 1], say!("file.comma_spare")),
        '"' | '{' | '[' if wants_comma => (last, say!("file.comma_missing")),
        _ if next.is_control() => (before, say!("file.line_break")),
        _ => (
            before,
            unexpected(next, rest, wants_comma && last.ends_with('"')),
        ),
    };
    let line = before.matches('\n').count() + 1;
    let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
    say!(
        "file.no_json",
        line = line as u32,
        column = column as u32,
        why = why
    )
}

/// Describes an unexpected token, suggesting the ASCII equivalent of typographic and full-width
/// punctuation.
fn unexpected(next: char, rest: &str, after_text: bool) -> Say {
    let instead = match next {
        '“' | '”' | '„' | '‘' | '’' | '＂' | '「' | '」' | '\'' => "\"",
        '，' | '、' => ",",
        '：' => ":",
        '｛' => "{",
        '｝' => "}",
        '［' | '【' => "[",
        '］' | '】' => "]",
        '/' | '#' => return say!("file.no_comments"),
        _ if after_text && next.is_alphanumeric() => return say!("file.quote_within"),
        _ => "",
    };
    let word = rest.find(|c: char| !c.is_ascii_alphanumeric());
    let found = shown(&rest[..word.unwrap_or(rest.len()).max(next.len_utf8())]);
    match instead {
        "" => say!("file.unexpected", found = found.as_str()),
        _ => say!("file.instead", found = found.as_str(), plain = instead),
    }
}

/// State shared by all levels of the parser.
#[derive(Default)]
struct Reading {
    /// The number of values parsed so far.
    values: usize,
    /// The error, if the text is valid JSON but violates a limit or repeats a key.
    why: Option<Say>,
    /// The path to the error, innermost segment first.
    inside: Vec<String>,
}

/// Parses one value that is nested at most `levels` deep.
struct Reader<'a> {
    reading: &'a mut Reading,
    levels: usize,
}

impl Reader<'_> {
    /// Returns the parser for a child value.
    fn inner(&mut self) -> Reader<'_> {
        Reader {
            reading: self.reading,
            levels: self.levels - 1,
        }
    }

    fn refuse<T, E: Error>(&mut self, why: Say) -> Result<T, E> {
        self.reading.why = Some(why);
        Err(E::custom("")) // replaced by the stored error
    }
}

impl<'de> DeserializeSeed<'de> for Reader<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(mut self, from: D) -> Result<Value, D::Error> {
        self.reading.values += 1;
        if self.reading.values > VALUES_MAX {
            return self.refuse(say!("file.many", most = VALUES_MAX as u32));
        }
        if self.levels == 0 {
            return self.refuse(say!("file.deep", most = DEPTH_MAX as u32));
        }
        from.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Reader<'_> {
    type Value = Value;

    fn expecting(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str("any value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, yes: bool) -> Result<Value, E> {
        Ok(Value::Bool(yes))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Value, E> {
        Ok(Value::Whole(number))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Value, E> {
        Ok(Value::Minus(number))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Value, E> {
        Ok(Value::Odd(number))
    }

    fn visit_str<E: Error>(mut self, text: &str) -> Result<Value, E> {
        match text.len() > TEXT_MAX {
            true => self.refuse(say!("file.long_text", most = TEXT_MAX as u32)),
            false => Ok(Value::Text(text.to_owned())),
        }
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut from: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        loop {
            match from.next_element_seed(self.inner()) {
                Ok(Some(item)) => items.push(item),
                Ok(None) => return Ok(Value::List(items)),
                Err(error) => {
                    self.reading.inside.push(items.len().to_string());
                    return Err(error);
                }
            }
        }
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut from: A) -> Result<Value, A::Error> {
        let mut fields: Vec<(String, Value)> = Vec::new();
        while let Some(name) = from.next_key::<String>()? {
            // This limit also bounds the quadratic search for duplicates.
            if fields.len() >= FIELDS_MAX {
                return self.refuse(say!("file.many", most = FIELDS_MAX as u32));
            }
            let value = match fields.iter().any(|(known, _)| *known == name) {
                true => self.refuse(say!("file.twice")),
                false => from.next_value_seed(self.inner()),
            };
            match value {
                Ok(value) => fields.push((name, value)),
                Err(error) => {
                    self.reading.inside.push(name);
                    return Err(error);
                }
            }
        }
        Ok(Value::Object(fields))
    }
}
