//! Histories as JSON Lines, one operation a line:
//!
//! ```json
//! {"client":1,"op":"write","key":"x","arg":4,"call":-5,"return":9}
//! {"client":2,"op":"read","key":"x","result":4,"call":10,"return":20}
//! {"client":1,"op":"cas","key":"x","arg":[4,7],"result":true,"call":12,"return":15}
//! ```
//!
//! - `client` is a number or a name. Operations of one client that overlap are taken as what their
//!   times say they are: concurrent.
//! - `key` is a name or a number, and may be missing or null: all such lines are about one key that
//!   has no name.
//! - `call` and `return` are whole numbers of any unit, of up to 38 digits; what ends when another begins touches it,
//!   and neither precedes the other. A `return` of null says that nobody knows what became of the
//!   operation; it must be said, since a misspelt `return` would otherwise change the verdict. For
//!   the same reason fields that are not known are refused.
//! - `result` is what a read saw (null: nothing there) or whether a cas worked. Without it, an
//!   answer says nothing. Where `return` is null nobody was told, and a result is passed over.
//! - Values of `register` and `cas` are any JSON, compared by structure; 1 and 1.0 are one number.
//!   Values of `kv` are strings, and nothing there is "".
//!
//! Blank lines are passed over. Times, sizes and nesting are bounded, and whatever is wrong is said
//! with its line.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer};
use serde_json::Value as Json;

use crate::history::{Action, History, Model, Operation, Value};

/// Larger files are not read.
pub const FILE_BYTES_MAX: usize = 256 << 20;
/// Longer lines are refused.
pub const LINE_BYTES_MAX: usize = 1 << 20;
/// More operations are refused.
pub const OPERATIONS_MAX: usize = 1_000_000;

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
    #[error("the file is larger than {} MiB", FILE_BYTES_MAX >> 20)]
    FileTooLarge,
    #[error("the line is longer than {} KiB", LINE_BYTES_MAX >> 10)]
    LineTooLong,
    #[error("the history has more than {OPERATIONS_MAX} operations")]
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
    /// The line of each operation.
    pub lines: Vec<usize>,
    /// Its call and return as the line has them. Those of the history are in the same order.
    pub times: Vec<Times>,
    /// What clients and keys are called, by their number.
    pub clients: Vec<Json>,
    pub keys: Vec<Json>,
}

/// When an operation was called, and when it returned.
pub type Times = (i128, Option<i128>);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Line {
    client: Json,
    op: String,
    #[serde(default)]
    key: Json,
    // For these two, missing and null are not the same.
    #[serde(default, deserialize_with = "given")]
    arg: Option<Json>,
    #[serde(default, deserialize_with = "given")]
    result: Option<Json>,
    call: i128,
    // Without a function of its own, a missing field would do as null.
    #[serde(rename = "return", deserialize_with = "said")]
    returned: Option<i128>,
}

fn given<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Json>, D::Error> {
    Json::deserialize(deserializer).map(Some)
}

fn said<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<i128>, D::Error> {
    Option::deserialize(deserializer)
}

/// Reads a whole file.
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
    if bytes.len() > FILE_BYTES_MAX {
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
        if bytes.len() > LINE_BYTES_MAX {
            return Err(ParseErrorKind::LineTooLong);
        }
        if self.read.lines.len() >= OPERATIONS_MAX {
            return Err(ParseErrorKind::TooManyOperations);
        }
        // An array of the same fields would do for the reader, and not for people.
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

    /// Gives the operations their times: as they are, or, where one does not fit, all of them by
    /// their places in the order of times, which is all that counts.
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
            Err(_) => i64::try_from(time).expect("one that does not fit is in the order"),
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

/// The number of a name, by its spelling.
fn number_of(
    name: Json,
    numbers: &mut BTreeMap<String, u32>,
    names: &mut Vec<Json>,
) -> Result<u32, ParseErrorKind> {
    let next = u32::try_from(names.len()).expect("there are not that many lines");
    let number = *numbers.entry(canonical(&name)?.to_string()).or_insert(next);
    if number == next {
        names.push(name);
    }
    Ok(number)
}

/// The same value for whatever is equal: whole numbers have no point, objects are in order.
fn canonical(json: &Json) -> Result<Json, ParseErrorKind> {
    // Beyond these, a number as written and as kept may differ, and two be taken for one.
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

/// What is wrong with a line's times, if they are numbers of another kind.
fn odd_time(bytes: &[u8]) -> Option<ParseErrorKind> {
    let line: Json = serde_json::from_slice(bytes).ok()?;
    let times = ["call", "return"].map(|name| (name, &line[name]));
    let (field, value) = times.into_iter().find(|(_, time)| time.is_f64())?;
    let value = value.clone();
    Some(ParseErrorKind::InvalidTimestamp { field, value })
}

/// The reader's words, without its own idea of lines: it saw one at a time.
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
