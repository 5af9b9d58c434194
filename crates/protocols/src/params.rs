//! Parameters as data: what can be set, within which range, and what is set. The page makes its
//! form from the specs, scenario files are checked against them, and a protocol is built from the
//! values.

use std::collections::BTreeMap;
use std::fmt;

use quorate_core::expected::ExpectedValue;
use quorate_core::i18n::TextKey;
use quorate_core::localized::Say;
use quorate_core::say;
use serde::de::{Error, SeqAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The parameters that a scenario sets, by name. What is not set has its default.
pub type Params = BTreeMap<String, ParamValue>;

/// What one parameter may be.
#[derive(Clone, PartialEq, Debug)]
pub enum ParamKind {
    Number {
        min: u32,
        max: u32,
    },
    /// One of a few words; each has its own label key.
    Choice(Vec<(&'static str, TextKey)>),
    /// On or off: [`YES`] or [`NO`].
    Switch,
    /// A program, of several lines.
    Program,
}

/// The words of a switch.
pub const YES: &str = "yes";
pub const NO: &str = "no";

/// One parameter of a protocol.
#[derive(Clone, PartialEq, Debug)]
pub struct ParamSpec {
    /// Its name in scenario files.
    pub id: &'static str,
    /// Keys of its label and of a sentence of help.
    pub name: TextKey,
    pub hint: TextKey,
    pub kind: ParamKind,
    pub value: ParamValue,
    /// Without effect while the other parameters are as they are: not shown.
    pub hidden: bool,
}

/// What a parameter is set to. Files have the bare number or word.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ParamValue {
    Number(u32),
    Word(String),
}

impl Serialize for ParamValue {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            ParamValue::Number(number) => to.serialize_u32(*number),
            // A program can be read and compared line by line.
            ParamValue::Word(text) if text.contains('\n') => to.collect_seq(text.split('\n')),
            ParamValue::Word(word) => to.serialize_str(word),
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
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(EitherKind)
    }
}

/// Finds out by looking whether it is a number, a word, or `true` or `false` for a switch.
struct EitherKind;

impl<'de> Visitor<'de> for EitherKind {
    type Value = ParamValue;

    fn expecting(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str(ExpectedValue::Parameter.description())
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<ParamValue, E> {
        let fits = u32::try_from(number).map(ParamValue::Number);
        fits.map_err(|_| E::invalid_value(Unexpected::Unsigned(number), &self))
    }

    fn visit_bool<E: Error>(self, on: bool) -> Result<ParamValue, E> {
        Ok(ParamValue::switch(on))
    }

    fn visit_str<E: Error>(self, word: &str) -> Result<ParamValue, E> {
        Ok(ParamValue::Word(word.to_owned()))
    }

    /// A program, line by line.
    fn visit_seq<A: SeqAccess<'de>>(self, mut lines: A) -> Result<ParamValue, A::Error> {
        let mut text = Vec::new();
        while let Some(line) = lines.next_element::<String>()? {
            text.push(line);
        }
        Ok(ParamValue::Word(text.join("\n")))
    }
}

impl ParamValue {
    /// What somebody types for it.
    pub fn typed(text: &str) -> ParamValue {
        match (text.parse(), text) {
            (Ok(number), _) => ParamValue::Number(number),
            (_, "true") => ParamValue::switch(true),
            (_, "false") => ParamValue::switch(false),
            (_, word) => ParamValue::Word(word.to_owned()),
        }
    }

    /// What a switch is set to.
    pub fn switch(on: bool) -> ParamValue {
        ParamValue::Word(if on { YES } else { NO }.to_owned())
    }
}

/// What can be refused besides a parameter, by its name in a scenario file.
pub const PROTOCOL: &str = "protocol";
pub const BROKEN_RULES: &str = "broken_rules";

/// Why a set of parameters is refused: which one, and a sentence.
#[derive(Clone, PartialEq, Debug)]
pub struct BadParam {
    pub id: String,
    pub why: Say,
    /// The parameter that was changed, when that made this one impossible.
    pub changed: Option<String>,
}

impl BadParam {
    /// Both in one sentence, with its place in a scenario file.
    pub fn say(self) -> Say {
        let field = match self.id.as_str() {
            id @ (PROTOCOL | BROKEN_RULES) => format!("/{id}"),
            id => format!("/params/{id}"),
        };
        say!("error.param", field = field.as_str(), why = self.why)
    }

    pub fn new(id: &str, why: Say) -> BadParam {
        BadParam {
            id: id.to_owned(),
            why,
            changed: None,
        }
    }

    /// With what somebody has just changed, so that the refusal can be shown there as well.
    pub fn after_change(mut self, before: &Params, after: &Params) -> BadParam {
        let changed = after
            .iter()
            .find(|(id, value)| before.get(*id) != Some(*value));
        self.changed = changed
            .map(|(id, _)| id.clone())
            .filter(|id| *id != self.id);
        self
    }

    /// A word that is none of those it can be.
    pub fn one_of<'a>(id: &str, known: impl IntoIterator<Item = &'a str>) -> BadParam {
        let known: Vec<&str> = known.into_iter().collect();
        BadParam::new(id, say!("file.one_of", known = known.join(", ").as_str()))
    }

    /// A number out of its range.
    pub fn range(id: &str, min: u32, max: u32) -> BadParam {
        BadParam::new(id, say!("field.range", min = min, max = max))
    }
}
