//! Protocol parameters: their specs, values and errors. The specs drive the settings form and the
//! validation of scenario files.

use std::collections::BTreeMap;
use std::fmt;

use quorate_core::i18n::{Lang, TextKey, render};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use serde::de::{Error, SeqAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The parameters that a scenario sets, by id. Missing parameters take their defaults.
pub type Params = BTreeMap<String, ParamValue>;

/// The type and allowed values of a parameter.
#[derive(Clone, PartialEq, Debug)]
pub enum ParamKind {
    Number {
        min: u32,
        max: u32,
    },
    /// One of several options, each given as its name and the text key of its label.
    Choice(Vec<(&'static str, TextKey)>),
    /// A boolean, stored as [`YES`] or [`NO`].
    Switch,
    /// Multi-line source code.
    Program,
    /// An [expression](crate::quorum::expression) for a quorum system, or a blank for none.
    Quorums,
}

/// The value of a switch that is on.
pub const YES: &str = "yes";
/// The value of a switch that is off.
pub const NO: &str = "no";

/// The description and current value of a parameter, as the settings form shows it.
#[derive(Clone, PartialEq, Debug)]
pub struct ParamSpec {
    /// The name used in scenario files.
    pub id: &'static str,
    pub name: TextKey,
    /// Text key of the help sentence.
    pub hint: TextKey,
    pub kind: ParamKind,
    pub value: ParamValue,
    /// The settings form omits the parameter, because the values of other parameters make it
    /// irrelevant.
    pub hidden: bool,
}

/// The value of a parameter. It is serialized untagged, as a number, a string or a list of lines.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ParamValue {
    Number(u32),
    Text(String),
}

impl Serialize for ParamValue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            ParamValue::Number(number) => serializer.serialize_u32(*number),
            // One array element per line keeps programs readable and easy to diff.
            ParamValue::Text(text) if text.contains('\n') => {
                serializer.collect_seq(text.split('\n'))
            }
            ParamValue::Text(text) => serializer.serialize_str(text),
        }
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for ParamValue {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "ParamValue".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "A number, a word, a switch, or a program as a list of lines.",
            "type": ["integer", "string", "boolean", "array"],
            "minimum": 0,
            "maximum": u32::MAX,
            "items": { "type": "string" },
        })
    }
}

impl<'de> Deserialize<'de> for ParamValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ParamValueVisitor)
    }
}

/// Accepts a number, a string, a boolean (for a switch) or a list of lines (for a program).
struct ParamValueVisitor;

impl<'de> Visitor<'de> for ParamValueVisitor {
    type Value = ParamValue;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "a string, an integer up to {}, true or false",
            u32::MAX
        )
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<ParamValue, E> {
        let value = u32::try_from(number).map(ParamValue::Number);
        value.map_err(|_| E::invalid_value(Unexpected::Unsigned(number), &self))
    }

    fn visit_bool<E: Error>(self, enabled: bool) -> Result<ParamValue, E> {
        Ok(ParamValue::switch(enabled))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<ParamValue, E> {
        Ok(ParamValue::Text(text.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut lines: A) -> Result<ParamValue, A::Error> {
        let mut text = Vec::new();
        while let Some(line) = lines.next_element::<String>()? {
            text.push(line);
        }
        Ok(ParamValue::Text(text.join("\n")))
    }
}

impl ParamValue {
    /// Interprets user input as a number or boolean if possible, and otherwise as a string.
    pub fn from_input(text: &str) -> ParamValue {
        match (text.parse(), text) {
            (Ok(number), _) => ParamValue::Number(number),
            (_, "true") => ParamValue::switch(true),
            (_, "false") => ParamValue::switch(false),
            (_, text) => ParamValue::Text(text.to_owned()),
        }
    }

    /// Returns the value that represents a boolean.
    pub fn switch(enabled: bool) -> ParamValue {
        ParamValue::Text(if enabled { YES } else { NO }.to_owned())
    }
}

/// The [`ParamError::id`] of an error in the scenario's `protocol` field.
pub const PROTOCOL: &str = "protocol";
/// The [`ParamError::id`] of an error in the scenario's list of disabled rules.
pub(crate) const DISABLED_RULES: &str = "disabled_rules";
/// The [`ParamError::id`] of an error in the scenario's initial state.
pub(crate) const INITIAL_STATE: &str = "initial_state";

/// The error returned when a parameter is invalid.
#[derive(Clone, PartialEq, Debug)]
pub struct ParamError {
    pub id: String,
    pub reason: LocalizedMsg,
    /// Another parameter whose change made this one invalid.
    pub changed: Option<String>,
}

impl fmt::Display for ParamError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.id, render(&self.reason, Lang::En))
    }
}

impl std::error::Error for ParamError {}

impl ParamError {
    /// Returns the error message, including the JSON pointer to the field in the scenario file.
    pub fn into_message(self) -> LocalizedMsg {
        let field = match self.id.as_str() {
            id @ (PROTOCOL | DISABLED_RULES | INITIAL_STATE) => format!("/{id}"),
            id => format!("/params/{id}"),
        };
        msg!("error.param", field = field.as_str(), reason = self.reason)
    }

    pub fn new(id: &str, reason: LocalizedMsg) -> ParamError {
        ParamError {
            id: id.to_owned(),
            reason,
            changed: None,
        }
    }

    /// Creates the error for a value that is not among the `known` options.
    pub fn not_one_of<'a>(id: &str, known: impl IntoIterator<Item = &'a str>) -> ParamError {
        let known: Vec<&str> = known.into_iter().collect();
        ParamError::new(id, msg!("file.one_of", known = known.join(", ").as_str()))
    }

    /// Creates the error for a number outside `min..=max`.
    pub(crate) fn out_of_range(id: &str, min: u32, max: u32) -> ParamError {
        ParamError::new(id, msg!("field.range", min = min, max = max))
    }
}
