//! Decision points, which group a protocol's rules by the question that they answer.

use std::fmt;

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use serde::{Serialize, Serializer};

use super::Rule;

/// A yes-or-no question that a handler answers. The answer is yes if all its rules hold.
///
/// It is created by [`decision_point!`](crate::decision_point), and compared and serialized by name.
#[derive(Clone, Copy)]
pub struct DecisionPoint {
    pub name: &'static str,
    /// Text key of the question.
    pub title: TextKey,
    /// The rules in the order in which the handler checks them.
    pub rules: &'static [Rule],
    /// The points that the handler reaches only if the answer to this one is yes.
    pub dependents: &'static [DecisionPoint],
    /// Words the question for a student who plays the node, given the sender of the message. `None`
    /// if the point's rules cannot be overridden.
    pub prompt: Option<fn(LocalizedMsg) -> LocalizedMsg>,
    /// The point only files a reply, which is unremarkable unless the answer is no.
    pub is_routine: bool,
}

/// `decision_point!(raft_commit, [A, B])` creates a [`DecisionPoint`] with the rules `A` and `B`
/// and the text key `decision.raft_commit`.
#[macro_export]
macro_rules! decision_point {
    ($name:ident, $rules:expr $(,)?) => {
        $crate::rules::DecisionPoint {
            name: stringify!($name),
            title: quorate_core::key!(concat!("decision.", stringify!($name))),
            rules: &$rules,
            dependents: &[],
            prompt: None,
            is_routine: false,
        }
    };
}

impl DecisionPoint {
    /// Sets [`Self::dependents`].
    pub const fn then(self, dependents: &'static [DecisionPoint]) -> DecisionPoint {
        DecisionPoint { dependents, ..self }
    }

    /// Sets [`Self::prompt`].
    pub const fn ask(mut self, prompt: fn(LocalizedMsg) -> LocalizedMsg) -> DecisionPoint {
        self.prompt = Some(prompt);
        self
    }

    /// Sets [`Self::is_routine`].
    pub const fn routine(mut self) -> DecisionPoint {
        self.is_routine = true;
        self
    }

    /// Returns the point's rule with the given name.
    pub fn rule(self, name: &str) -> Option<Rule> {
        self.rules.iter().copied().find(|rule| rule.name == name)
    }

    /// Returns whether the point's rules can be overridden. The other points are only shown.
    pub fn can_override(self) -> bool {
        self.rules.iter().all(|rule| rule.can_override())
    }
}

impl PartialEq for DecisionPoint {
    fn eq(&self, other: &DecisionPoint) -> bool {
        self.name == other.name
    }
}

impl Eq for DecisionPoint {}

impl fmt::Debug for DecisionPoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

impl Serialize for DecisionPoint {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name)
    }
}
