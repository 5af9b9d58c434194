//! A parser for histories in JSON Lines format, with one operation per line:
//!
//! ```json
//! {"client":1,"op":"write","key":"x","arg":4,"call":-5,"return":9}
//! {"client":2,"op":"read","key":"x","result":4,"call":10,"return":20}
//! {"client":1,"op":"cas","key":"x","arg":[4,7],"result":true,"call":12,"return":15}
//! ```
//!
//! - `client` is a number or a string. Overlapping operations of one client are treated as
//!   concurrent.
//! - `key` is a number or a string. All lines where it is missing or null refer to the same unnamed
//!   key.
//! - `call` and `return` are integer timestamps of up to 38 digits, in any unit. An operation that
//!   returns at the time another is called is concurrent with it. A null `return` marks an
//!   operation whose outcome is unknown. The field is required, and unknown fields are rejected,
//!   because a misspelling would otherwise change the result of the check.
//! - `result` is the value that a read returned (null if the key was unset), or whether a
//!   compare-and-set succeeded. If it is missing, the result is unknown. It is ignored when
//!   `return` is null.
//! - In the `register` and `cas` models, values are arbitrary JSON and are compared structurally,
//!   with 1 equal to 1.0. In the `kv` model they are strings, and an unset key holds the empty
//!   string.
//!
//! Blank lines are skipped. Input size and nesting depth are limited, and every error includes its
//! line number.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer};
use serde_json::Value as Json;

use crate::history::{Action, History, Model, Operation, Value};

pub const MAX_FILE_BYTES: usize = 256 << 20;
pub const MAX_LINE_BYTES: usize = 1 << 20;
pub const MAX_OPERATIONS: usize = 1_000_000;

/// An invalid history file.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("line {line}: {kind}")]
pub struct ParseError {
    /// One-based line number.
    pub line: usize,
    pub kind: ParseErrorKind,
}

#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ParseErrorKind {
    #[error("the file is larger than {} MiB", MAX_FILE_BYTES >> 20)]
    FileTooLarge,
    #[error("the line is longer than {} KiB", MAX_LINE_BYTES >> 10)]
    LineTooLong,
    #[error("the history has more than {MAX_OPERATIONS} operations")]
    TooManyOperations,
    #[error("expected a JSON object")]
    NotAnObject,
    /// Malformed JSON, or a missing, duplicate or unknown field.
    #[error("{0}")]
    Json(String),
    #[error("`{field}` ({value}) must be an integer of up to 38 digits")]
    InvalidTimestamp { field: &'static str, value: Json },
    #[error("`return` ({returned}) is before `call` ({call})")]
    ReturnBeforeCall { call: i128, returned: i128 },
    #[error("{field} must be {expected}")]
    InvalidField {
        field: &'static str,
        expected: &'static str,
    },
    #[error("op {0:?} needs an `arg`")]
    MissingArgument(String),
    #[error("a read takes no `arg`")]
    UnexpectedArgument,
    #[error("unknown op {op:?}; this model supports {supported}")]
    UnknownOperation { op: String, supported: &'static str },
    #[error("the number {0} is too large to be represented exactly")]
    InexactNumber(serde_json::Number),
}

fn invalid(field: &'static str, expected: &'static str) -> ParseErrorKind {
    ParseErrorKind::InvalidField { field, expected }
}

/// A parsed history, with the source details needed to report on it.
#[derive(Clone, PartialEq, Debug)]
pub struct HistoryFile {
    pub history: History,
    /// The line number of each operation.
    pub lines: Vec<usize>,
    /// Each operation's timestamps as written in the file. Those in `history` may have been
    /// renumbered, but have the same order.
    pub times: Vec<Times>,
    /// The original client names, indexed by client id.
    pub clients: Vec<Json>,
    /// The original key names, indexed by key id.
    pub keys: Vec<Json>,
}

/// An operation's call time and, if it returned, its return time.
pub type Times = (i128, Option<i128>);

/// One line of the file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Line {
    client: Json,
    op: String,
    #[serde(default)]
    key: Json,
    // For these two fields, null is a value and differs from a missing field.
    #[serde(default, deserialize_with = "deserialize_present")]
    arg: Option<Json>,
    #[serde(default, deserialize_with = "deserialize_present")]
    result: Option<Json>,
    call: i128,
    // A custom deserializer makes the field required; by default, serde treats a missing `Option`
    // as null.
    #[serde(rename = "return", deserialize_with = "deserialize_nullable")]
    returned: Option<i128>,
}

fn deserialize_present<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<Json>, D::Error> {
    Json::deserialize(deserializer).map(Some)
}

fn deserialize_nullable<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<i128>, D::Error> {
    Option::deserialize(deserializer)
}

/// Parses a history file. A leading UTF-8 byte order mark is ignored.
pub fn read(bytes: &[u8], model: Model) -> Result<HistoryFile, ParseError> {
    let mut reader = Reader {
        read: HistoryFile {
            history: History::new(model),
            lines: Vec::new(),
            times: Vec::new(),
            clients: Vec::new(),
            keys: Vec::new(),
        },
        client_numbers: BTreeMap::new(),
        key_numbers: BTreeMap::new(),
    };
    if bytes.len() > MAX_FILE_BYTES {
        return Err(ParseError {
            line: 1,
            kind: ParseErrorKind::FileTooLarge,
        });
    }
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    for (at, line) in bytes.split(|&byte| byte == b'\n').enumerate() {
        if !line.trim_ascii().is_empty() {
            reader
                .line(line, at + 1)
                .map_err(|kind| ParseError { line: at + 1, kind })?;
        }
    }
    reader.tell_times();
    Ok(reader.read)
}

struct Reader {
    read: HistoryFile,
    client_numbers: BTreeMap<String, u32>,
    key_numbers: BTreeMap<String, u32>,
}

impl Reader {
    fn line(&mut self, bytes: &[u8], number: usize) -> Result<(), ParseErrorKind> {
        if bytes.len() > MAX_LINE_BYTES {
            return Err(ParseErrorKind::LineTooLong);
        }
        if self.read.lines.len() >= MAX_OPERATIONS {
            return Err(ParseErrorKind::TooManyOperations);
        }
        // Serde would also accept an array of field values, which the format does not allow.
        if !bytes.trim_ascii_start().starts_with(b"{") {
            return Err(ParseErrorKind::NotAnObject);
        }
        let line: Line = serde_json::from_slice(bytes).map_err(|error| {
            odd_time(bytes).unwrap_or_else(|| ParseErrorKind::Json(plain(&error)))
        })?;
        if let Some(returned) = line.returned.filter(|returned| *returned < line.call) {
            let call = line.call;
            return Err(ParseErrorKind::ReturnBeforeCall { call, returned });
        }
        let action = self.action(&line)?;
        if !matches!(line.client, Json::Number(_) | Json::String(_)) {
            return Err(invalid("`client`", "a number or a string"));
        }
        if !matches!(line.key, Json::Null | Json::Number(_) | Json::String(_)) {
            return Err(invalid("`key`", "a number, a string or null"));
        }
        let client = number_of(
            line.client,
            &mut self.client_numbers,
            &mut self.read.clients,
        )?;
        let key = number_of(line.key, &mut self.key_numbers, &mut self.read.keys)?;
        self.read.lines.push(number);
        self.read.history.operations.push(Operation {
            client,
            key,
            action,
            call: 0,
            returned: line.returned.map(|_| 0),
        });
        self.read.times.push((line.call, line.returned));
        assert_eq!(self.read.lines.len(), self.read.history.operations.len());
        Ok(())
    }

    /// Fills in the timestamps of the operations. If any does not fit in an `i64`, all are replaced
    /// by their ranks, since only their order matters.
    fn tell_times(&mut self) {
        let times = &self.read.times;
        let all = || times.iter().flat_map(|&(call, back)| [Some(call), back]);
        let mut order: Vec<i128> = Vec::new();
        if all().flatten().any(|time| i64::try_from(time).is_err()) {
            order = all().flatten().collect();
            order.sort();
            order.dedup();
        }
        let told = |time: i128| match order.binary_search(&time) {
            Ok(place) => place as i64,
            Err(_) => i64::try_from(time).expect("oversized timestamps are replaced by ranks"),
        };
        for (operation, &(call, back)) in self.read.history.operations.iter_mut().zip(times) {
            (operation.call, operation.returned) = (told(call), back.map(told));
        }
    }

    fn action(&mut self, line: &Line) -> Result<Action, ParseErrorKind> {
        let model = self.read.history.model;
        let result = line.result.as_ref().filter(|_| line.returned.is_some());
        let arg = || {
            line.arg
                .as_ref()
                .ok_or_else(|| ParseErrorKind::MissingArgument(line.op.clone()))
        };
        match (line.op.as_str(), model) {
            ("read", _) => {
                if line.arg.as_ref().is_some_and(|arg| *arg != Json::Null) {
                    return Err(ParseErrorKind::UnexpectedArgument);
                }
                let saw = result.map(|saw| self.read_value(saw)).transpose()?;
                Ok(Action::Read(saw))
            }
            ("write", _) => {
                check_write_result(result)?;
                Ok(Action::Write(self.value(arg()?, "`arg`")?))
            }
            ("append", Model::Kv) => {
                check_write_result(result)?;
                Ok(Action::Append(self.value(arg()?, "`arg`")?))
            }
            ("cas", Model::Cas | Model::Kv) => {
                let Some([from, to]) = arg()?.as_array().map(Vec::as_slice) else {
                    return Err(invalid("the `arg` of a cas", "[from, to]"));
                };
                let worked = match result {
                    None | Some(Json::Null) => None,
                    Some(Json::Bool(worked)) => Some(*worked),
                    Some(_) => return Err(invalid("the `result` of a cas", "true or false")),
                };
                let (from, to) = (self.value(from, "from")?, self.value(to, "to")?);
                Ok(Action::Cas { from, to, worked })
            }
            (other, _) => {
                let supported = match model {
                    Model::Register => "read and write",
                    Model::Cas => "read, write and cas",
                    Model::Kv => "read, write, append and cas",
                };
                let op = other.chars().take(40).collect();
                Err(ParseErrorKind::UnknownOperation { op, supported })
            }
        }
    }

    fn read_value(&mut self, saw: &Json) -> Result<Value, ParseErrorKind> {
        match (self.read.history.model, saw) {
            (Model::Kv, Json::Null) => Ok(crate::history::INITIAL),
            _ => self.value(saw, "`result`"),
        }
    }

    fn value(&mut self, json: &Json, field: &'static str) -> Result<Value, ParseErrorKind> {
        let values = &mut self.read.history.values;
        match (self.read.history.model, json) {
            (Model::Kv, Json::String(text)) => Ok(values.intern(text)),
            (Model::Kv, _) => Err(invalid(field, "a string: kv values are strings")),
            (Model::Register | Model::Cas, _) => Ok(values.intern(&canonical(json)?.to_string())),
        }
    }
}

/// A write or append that returned has succeeded, so its result may only confirm that.
fn check_write_result(result: Option<&Json>) -> Result<(), ParseErrorKind> {
    match result {
        None | Some(Json::Null | Json::Bool(true)) => Ok(()),
        Some(Json::String(text)) if text == "ok" => Ok(()),
        Some(_) => Err(invalid(
            "the `result` of a write or append",
            "true, \"ok\" or null",
        )),
    }
}

/// Returns the id of a client or key name, assigning the next free id to a new name.
fn number_of(
    name: Json,
    numbers: &mut BTreeMap<String, u32>,
    names: &mut Vec<Json>,
) -> Result<u32, ParseErrorKind> {
    let next = u32::try_from(names.len()).expect("the operation limit keeps ids within a u32");
    let number = *numbers.entry(canonical(&name)?.to_string()).or_insert(next);
    if number == next {
        names.push(name);
    }
    Ok(number)
}

/// Normalizes JSON so that equal values serialize identically: integral floats become integers, and
/// object keys are sorted.
fn canonical(json: &Json) -> Result<Json, ParseErrorKind> {
    // Above 2^53, distinct numbers in the file may parse to the same float.
    const EXACT: f64 = 9_007_199_254_740_992.0;
    Ok(match json {
        Json::Number(number) => match number.as_f64().filter(|_| number.is_f64()) {
            None => json.clone(),
            Some(float) if float.abs() > EXACT => {
                return Err(ParseErrorKind::InexactNumber(number.clone()));
            }
            Some(float) if float.fract() == 0.0 => Json::from(float as i64),
            Some(_) => json.clone(),
        },
        Json::Array(items) => Json::Array(items.iter().map(canonical).collect::<Result<_, _>>()?),
        Json::Object(fields) => {
            let field = |(name, value): (&String, &Json)| Ok((name.clone(), canonical(value)?));
            Json::Object(
                fields
                    .iter()
                    .map(field)
                    .collect::<Result<_, ParseErrorKind>>()?,
            )
        }
        Json::Null | Json::Bool(_) | Json::String(_) => json.clone(),
    })
}

/// Returns a specific error if one of the line's timestamps is not an integer or is too large.
fn odd_time(bytes: &[u8]) -> Option<ParseErrorKind> {
    let line: Json = serde_json::from_slice(bytes).ok()?;
    let times = ["call", "return"].map(|name| (name, &line[name]));
    let (field, value) = times.into_iter().find(|(_, time)| time.is_f64())?;
    let value = value.clone();
    Some(ParseErrorKind::InvalidTimestamp { field, value })
}

/// Formats a JSON error without its line number, which is meaningless because lines are parsed
/// separately.
fn plain(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let (what, at) = text.rsplit_once(" at line ").unwrap_or((&text, ""));
    let column = at.split_once(" column ").map_or("", |(_, column)| column);
    let short: String = what.chars().take(200).collect();
    match column {
        "" | "0" => short,
        column => format!("{short} (column {column})"),
    }
}
