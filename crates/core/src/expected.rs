//! Describes the values that hand-written `Deserialize` implementations expect, so that their
//! errors can be localized.
//!
//! Serde reports what a visitor expected only as English text. Each [`ExpectedValue`] therefore has
//! a fixed description, which the file parser maps back to the variant to choose a localized
//! message.

use std::fmt;

use crate::ids::{ClientId, MAX_CLIENTS, MAX_NODES};
use crate::localized::LocalizedMsg;
use crate::msg;
use crate::op::Key;

/// The kind of value that a deserializer expected.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExpectedValue {
    Node,
    Client,
    Key,
    Time,
    Parameter,
    /// A reference to a step of a built-in lesson, or an inline step.
    LessonStep,
    /// A step number within the length of the lesson.
    LessonStepNumber,
}

impl ExpectedValue {
    const ALL: [Self; 7] = [
        Self::Node,
        Self::Client,
        Self::Key,
        Self::Time,
        Self::Parameter,
        Self::LessonStep,
        Self::LessonStepNumber,
    ];

    /// Returns the text that serde's errors show after "expected".
    pub fn description(self) -> &'static str {
        match self {
            Self::Node => "a node number",
            Self::Client => "a client letter",
            Self::Key => "a key letter",
            Self::Time => "a time",
            Self::Parameter => "a parameter value",
            Self::LessonStep => "a lesson step",
            Self::LessonStepNumber => "a step number within the lesson",
        }
    }

    /// The inverse of [`description`](Self::description).
    pub fn from_description(description: &str) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|expected| expected.description() == description)
    }

    /// Returns the localized error message.
    pub fn message(self) -> LocalizedMsg {
        match self {
            Self::Node => msg!("file.expected_node", max = MAX_NODES),
            Self::Client => msg!("file.expected_client", last = ClientId(MAX_CLIENTS - 1)),
            Self::Key => {
                let letters: Vec<String> = (0..Key::COUNT)
                    .map(|key| Key(key).letter().to_string())
                    .collect();
                msg!("file.expected_key", known = letters.join(", "))
            }
            Self::Time => msg!("file.expected_time"),
            Self::Parameter => msg!("file.expected_param_value", max = u32::MAX),
            Self::LessonStep => msg!("lesson.unknown_step"),
            Self::LessonStepNumber => msg!("lesson.step_out_of_range"),
        }
    }
}

impl serde::de::Expected for ExpectedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.description())
    }
}
