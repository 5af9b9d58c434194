//! Rules, with their text and their sources.

use std::fmt;
use std::hash::{Hash, Hasher};

use arrayvec::ArrayString;
use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use serde::{Deserialize, Serialize, Serializer};

/// The maximum length of a rule's name, in bytes.
const MAX_NAME_BYTES: usize = 32;

/// A named condition that a protocol's handler checks. It is created by
/// [`define_rules!`](crate::define_rules), and compared and serialized by name.
#[derive(Clone, Copy)]
pub struct Rule {
    /// The name used in scenario files. It starts with the protocol's id.
    pub name: &'static str,
    /// Text key of the condition in plain language.
    pub statement: TextKey,
    /// Text key of what is the case if the condition is false.
    pub negation: TextKey,
    /// Returns the paper and section that the rule comes from.
    pub source: fn() -> LocalizedMsg,
    /// `None` if the rule is only shown, because the handler does not define what happens when its
    /// outcome is forced.
    pub refusal: Option<Refusal>,
}

/// The explanation of a node's refusal when a rule fails.
#[derive(Clone, Copy)]
pub struct Refusal {
    /// Text key of the reason, in the words of the node.
    pub reason: TextKey,
    /// Text key of what goes wrong without the rule.
    pub purpose: TextKey,
}

/// Defines [`Rule`] constants from rows of the form `CONSTANT = name: paper key "section";`, with
/// the text keys `rules.name` and `rules.name.negation`. A rule that can be overridden adds
/// `, refusal` and the key of its reason, and also has the text key `rules.name.purpose`.
#[macro_export]
macro_rules! define_rules {
    ($($constant:ident = $name:ident: $paper:literal $section:literal $(, refusal $reason:literal)?;)*) => {
        $(pub const $constant: $crate::rules::Rule = $crate::rules::Rule {
            name: stringify!($name),
            statement: quorate_core::key!(concat!("rules.", stringify!($name))),
            negation: quorate_core::key!(concat!("rules.", stringify!($name), ".negation")),
            source: || quorate_core::msg!($paper, section = $section),
            refusal: $crate::define_rules!(@refusal $name $($reason)?),
        };)*
    };
    (@refusal $name:ident) => {
        None
    };
    (@refusal $name:ident $reason:literal) => {
        Some($crate::rules::Refusal {
            reason: quorate_core::key!($reason),
            purpose: quorate_core::key!(concat!("rules.", stringify!($name), ".purpose")),
        })
    };
}

impl Rule {
    /// Returns whether the handler defines what happens if the rule's outcome is forced.
    pub fn can_override(self) -> bool {
        self.refusal.is_some()
    }
}

impl PartialEq for Rule {
    fn eq(&self, other: &Rule) -> bool {
        self.name == other.name
    }
}

impl Eq for Rule {}

impl Hash for Rule {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.name.hash(state);
    }
}

impl fmt::Debug for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

impl Serialize for Rule {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name)
    }
}

/// The name of a condition that a protocol's handler checks.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RuleName(
    // Stored inline, so that actions are `Copy`.
    #[cfg_attr(feature = "schema", schemars(with = "String"))] ArrayString<MAX_NAME_BYTES>,
);

impl RuleName {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl From<Rule> for RuleName {
    fn from(rule: Rule) -> RuleName {
        RuleName(ArrayString::from(rule.name).expect("a rule's name has at most MAX_NAME_BYTES"))
    }
}
