//! The protocols that have practice rounds.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_protocol_api::rules::Rule;
use serde::{Deserialize, Serialize};

use super::drills::{self, Drill};

/// A protocol that has practice rounds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Topic {
    Vote,
    Register,
    Paxos,
    Raft,
}

impl Topic {
    pub const ALL: [Topic; 4] = [Topic::Vote, Topic::Register, Topic::Paxos, Topic::Raft];

    /// Returns the protocol's id in scenarios.
    pub fn id(self) -> &'static str {
        match self {
            Topic::Vote => "vote",
            Topic::Register => "register",
            Topic::Paxos => "paxos",
            Topic::Raft => "raft",
        }
    }

    pub fn from_id(id: &str) -> Option<Topic> {
        Topic::ALL.into_iter().find(|topic| topic.id() == id)
    }

    pub fn name(self) -> TextKey {
        match self {
            Topic::Vote => key!("vote.name"),
            Topic::Register => key!("register.name"),
            Topic::Paxos => key!("paxos.name"),
            Topic::Raft => key!("raft.name"),
        }
    }

    /// Returns the topic to practice after the built-in lesson with this number.
    pub fn for_lesson(number: u8) -> Option<Topic> {
        match number {
            2 | 3 | 5 => Some(Topic::Vote),
            6 | 7 => Some(Topic::Register),
            8 => Some(Topic::Paxos),
            9..=11 => Some(Topic::Raft),
            _ => None,
        }
    }

    /// Returns the last built-in lesson on this topic whose number is at most `number`.
    pub fn last_lesson_up_to(self, number: u8) -> Option<u8> {
        (1..=number).rfind(|number| Topic::for_lesson(*number) == Some(self))
    }

    /// Returns the rules that this topic's rounds ask about.
    pub fn rules(self) -> Vec<Rule> {
        let mut rules: Vec<Rule> = self.drills().iter().map(|drill| drill.rule).collect();
        rules.sort_by_key(|rule| rule.name);
        rules.dedup();
        rules
    }

    /// Returns the drills for the rules that are taught up to this lesson, or else all drills.
    pub(super) fn taught_drills(self, last_lesson: Option<u8>) -> Vec<&'static Drill> {
        let last_lesson = last_lesson.and_then(|number| self.last_lesson_up_to(number));
        let drills = self.drills().iter();
        drills
            .filter(|drill| last_lesson.is_none_or(|last| drill.lesson <= last))
            .collect()
    }

    pub(super) fn untaught_rules(self, last_lesson: Option<u8>) -> Vec<Rule> {
        let taught = self.taught_drills(last_lesson);
        let mut rules = self.rules();
        rules.retain(|rule| taught.iter().all(|drill| drill.rule != *rule));
        rules
    }

    pub(super) fn drills(self) -> &'static [Drill] {
        match self {
            Topic::Vote => drills::VOTE,
            Topic::Register => drills::REGISTER,
            Topic::Paxos => drills::PAXOS,
            Topic::Raft => drills::RAFT,
        }
    }
}
