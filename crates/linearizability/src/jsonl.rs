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
//!   returns at the time another is called is concurrent with it, even if both have the same client.
//!   [`HistoryFile::ties`] finds those. A null `return` marks an
//!   operation whose outcome is unknown. The field is required, and unknown fields are rejected,
//!   because a misspelling would otherwise change the result of the check.
//! - `result` is the value that a read returned (null if the key was unset), or whether a
//!   compare-and-set succeeded. A read that returned must have it. Without it, a compare-and-set
//!   may have succeeded or failed. It is ignored when `return` is null.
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
pub(crate) const MAX_LINE_BYTES: usize = 1 << 20;
pub(crate) const MAX_OPERATIONS: usize = 1_000_000;

/// The maximum lengths of untrusted text that an error message quotes.
const MAX_QUOTED_OP_CHARS: usize = 40;
const MAX_JSON_ERROR_CHARS: usize = 200;

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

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
    #[error(
        "a read that returned needs a `result`, which is null for an unset key; \
         if the result is unknown, set `return` to null"
    )]
    MissingReadResult,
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
    pub times: Vec<Timestamps>,
    /// The original client names, indexed by client id.
    pub clients: Vec<Json>,
    /// The original key names, indexed by key id.
    pub keys: Vec<Json>,
}

impl HistoryFile {
    /// Returns the lines of each two consecutive operations of a client of which the second is called at
    /// the time when the first returns. They count as concurrent, which is probably not intended.
    pub fn ties(&self) -> Vec<(usize, usize)> {
        let operations = &self.history.operations;
        let mut order: Vec<usize> = (0..operations.len()).collect();
        order.sort_by_key(|&index| {
            let operation = &operations[index];
            let returned = operation.returned.unwrap_or(i64::MAX);
            (operation.client, operation.call, returned)
        });
        let is_tie = |pair: &&[usize]| {
            let (first, second) = (&operations[pair[0]], &operations[pair[1]]);
            first.client == second.client && first.returned == Some(second.call)
        };
        let pairs = order.windows(2).filter(is_tie);
        let mut ties: Vec<_> = pairs
            .map(|pair| (self.lines[pair[0]], self.lines[pair[1]]))
            .collect();
        ties.sort_unstable();
        ties
    }
}

/// An operation's call time and, if it returned, its return time.
pub type Timestamps = (i128, Option<i128>);

/// One line of the file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct JsonRecord {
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
pub fn parse(bytes: &[u8], model: Model) -> Result<HistoryFile, ParseError> {
    let mut parser = HistoryParser {
        file: HistoryFile {
            history: History::new(model),
            lines: Vec::new(),
            times: Vec::new(),
            clients: Vec::new(),
            keys: Vec::new(),
        },
        client_ids: BTreeMap::new(),
        key_ids: BTreeMap::new(),
    };
    if bytes.len() > MAX_FILE_BYTES {
        return Err(ParseError {
            line: 1,
            kind: ParseErrorKind::FileTooLarge,
        });
    }
    let bytes = bytes.trim_prefix(BYTE_ORDER_MARK);
    for (index, line) in bytes.split(|&byte| byte == b'\n').enumerate() {
        if !line.trim_ascii().is_empty() {
            parser
                .parse_line(line, index + 1)
                .map_err(|kind| ParseError {
                    line: index + 1,
                    kind,
                })?;
        }
    }
    parser.assign_timestamps();
    Ok(parser.file)
}

struct HistoryParser {
    file: HistoryFile,
    client_ids: BTreeMap<String, u32>,
    key_ids: BTreeMap<String, u32>,
}

impl HistoryParser {
    fn parse_line(&mut self, bytes: &[u8], line_number: usize) -> Result<(), ParseErrorKind> {
        if bytes.len() > MAX_LINE_BYTES {
            return Err(ParseErrorKind::LineTooLong);
        }
        if self.file.lines.len() >= MAX_OPERATIONS {
            return Err(ParseErrorKind::TooManyOperations);
        }
        // Serde would also accept an array of field values, which the format does not allow.
        if !bytes.trim_ascii_start().starts_with(b"{") {
            return Err(ParseErrorKind::NotAnObject);
        }
        let record: JsonRecord = serde_json::from_slice(bytes).map_err(|error| {
            timestamp_error(bytes)
                .unwrap_or_else(|| ParseErrorKind::Json(describe_json_error(&error)))
        })?;
        if let Some(returned) = record.returned.filter(|returned| *returned < record.call) {
            let call = record.call;
            return Err(ParseErrorKind::ReturnBeforeCall { call, returned });
        }
        let action = self.parse_action(&record)?;
        if !matches!(record.client, Json::Number(_) | Json::String(_)) {
            return Err(invalid("`client`", "a number or a string"));
        }
        if !matches!(record.key, Json::Null | Json::Number(_) | Json::String(_)) {
            return Err(invalid("`key`", "a number, a string or null"));
        }
        let client = intern_name(record.client, &mut self.client_ids, &mut self.file.clients)?;
        let key = intern_name(record.key, &mut self.key_ids, &mut self.file.keys)?;
        self.file.lines.push(line_number);
        self.file.history.operations.push(Operation {
            client,
            key,
            action,
            call: 0,
            returned: record.returned.map(|_| 0),
        });
        self.file.times.push((record.call, record.returned));
        assert_eq!(self.file.lines.len(), self.file.history.operations.len());
        Ok(())
    }

    /// Fills in the timestamps of the operations. If any does not fit in an `i64`, all are replaced
    /// by their ranks, since only their order matters.
    fn assign_timestamps(&mut self) {
        let times = &self.file.times;
        let timestamps = || {
            times
                .iter()
                .flat_map(|&(call, returned)| [Some(call), returned])
        };
        let mut sorted: Vec<i128> = Vec::new();
        if timestamps()
            .flatten()
            .any(|time| i64::try_from(time).is_err())
        {
            sorted = timestamps().flatten().collect();
            sorted.sort();
            sorted.dedup();
        }
        let to_i64 = |time: i128| match sorted.binary_search(&time) {
            Ok(rank) => rank as i64,
            Err(_) => i64::try_from(time).expect("oversized timestamps are replaced by ranks"),
        };
        for (operation, &(call, returned)) in self.file.history.operations.iter_mut().zip(times) {
            (operation.call, operation.returned) = (to_i64(call), returned.map(to_i64));
        }
    }

    fn parse_action(&mut self, record: &JsonRecord) -> Result<Action, ParseErrorKind> {
        let model = self.file.history.model;
        let result = record.result.as_ref().filter(|_| record.returned.is_some());
        let arg = || {
            record
                .arg
                .as_ref()
                .ok_or_else(|| ParseErrorKind::MissingArgument(record.op.clone()))
        };
        match (record.op.as_str(), model) {
            ("read", _) => {
                if record.arg.as_ref().is_some_and(|arg| *arg != Json::Null) {
                    return Err(ParseErrorKind::UnexpectedArgument);
                }
                if record.returned.is_some() && result.is_none() {
                    return Err(ParseErrorKind::MissingReadResult);
                }
                let observed = result
                    .map(|observed| self.intern_read_result(observed))
                    .transpose()?;
                Ok(Action::Read(observed))
            }
            ("write", _) => {
                check_write_result(result)?;
                Ok(Action::Write(self.intern_value(arg()?, "`arg`")?))
            }
            ("append", Model::Kv) => {
                check_write_result(result)?;
                Ok(Action::Append(self.intern_value(arg()?, "`arg`")?))
            }
            ("cas", Model::Cas | Model::Kv) => {
                let Some([from, to]) = arg()?.as_array().map(Vec::as_slice) else {
                    return Err(invalid("the `arg` of a cas", "[from, to]"));
                };
                let succeeded = match result {
                    None | Some(Json::Null) => None,
                    Some(Json::Bool(succeeded)) => Some(*succeeded),
                    Some(_) => return Err(invalid("the `result` of a cas", "true or false")),
                };
                let (from, to) = (
                    self.intern_value(from, "from")?,
                    self.intern_value(to, "to")?,
                );
                Ok(Action::Cas {
                    from,
                    to,
                    succeeded,
                })
            }
            (other, _) => {
                let supported = match model {
                    Model::Register => "read and write",
                    Model::Cas => "read, write and cas",
                    Model::Kv => "read, write, append and cas",
                };
                let op = other.chars().take(MAX_QUOTED_OP_CHARS).collect();
                Err(ParseErrorKind::UnknownOperation { op, supported })
            }
        }
    }

    fn intern_read_result(&mut self, observed: &Json) -> Result<Value, ParseErrorKind> {
        match (self.file.history.model, observed) {
            (Model::Kv, Json::Null) => Ok(crate::history::INITIAL_VALUE),
            _ => self.intern_value(observed, "`result`"),
        }
    }

    fn intern_value(&mut self, json: &Json, field: &'static str) -> Result<Value, ParseErrorKind> {
        let values = &mut self.file.history.values;
        match (self.file.history.model, json) {
            (Model::Kv, Json::String(text)) => Ok(values.intern(text)),
            (Model::Kv, _) => Err(invalid(field, "a string: kv values are strings")),
            (Model::Register | Model::Cas, _) => {
                Ok(values.intern(&canonicalize(json)?.to_string()))
            }
        }
    }
}

/// Checks the `result` of a write or append. Such an operation has succeeded if it returned, so a
/// `result` that reports anything else is an error.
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
fn intern_name(
    name: Json,
    ids: &mut BTreeMap<String, u32>,
    names: &mut Vec<Json>,
) -> Result<u32, ParseErrorKind> {
    let next = u32::try_from(names.len()).expect("the operation limit keeps ids within a u32");
    let id = *ids.entry(canonicalize(&name)?.to_string()).or_insert(next);
    if id == next {
        names.push(name);
    }
    Ok(id)
}

/// Normalizes JSON so that equal values serialize identically: integral floats become integers, and
/// object keys are sorted.
fn canonicalize(json: &Json) -> Result<Json, ParseErrorKind> {
    // Above 2^53, distinct numbers in the file may parse to the same float.
    const MAX_EXACT_FLOAT: f64 = 9_007_199_254_740_992.0;
    Ok(match json {
        Json::Number(number) => match number.as_f64().filter(|_| number.is_f64()) {
            None => json.clone(),
            Some(float) if float.abs() > MAX_EXACT_FLOAT => {
                return Err(ParseErrorKind::InexactNumber(number.clone()));
            }
            Some(float) if float.fract() == 0.0 => Json::from(float as i64),
            Some(_) => json.clone(),
        },
        Json::Array(items) => {
            Json::Array(items.iter().map(canonicalize).collect::<Result<_, _>>()?)
        }
        Json::Object(fields) => {
            let field = |(name, value): (&String, &Json)| Ok((name.clone(), canonicalize(value)?));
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
fn timestamp_error(bytes: &[u8]) -> Option<ParseErrorKind> {
    let line: Json = serde_json::from_slice(bytes).ok()?;
    let times = ["call", "return"].map(|name| (name, &line[name]));
    let (field, value) = times.into_iter().find(|(_, time)| time.is_f64())?;
    let value = value.clone();
    Some(ParseErrorKind::InvalidTimestamp { field, value })
}

/// Formats a JSON error without its line number, which is meaningless because lines are parsed
/// separately.
fn describe_json_error(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let (message, location) = text.rsplit_once(" at line ").unwrap_or((&text, ""));
    let column = location
        .split_once(" column ")
        .map_or("", |(_, column)| column);
    let truncated: String = message.chars().take(MAX_JSON_ERROR_CHARS).collect();
    match column {
        "" | "0" => truncated,
        column => format!("{truncated} (column {column})"),
    }
}
