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

    /// Returns the topic whose rules a built-in lesson teaches.
    pub fn for_lesson(lesson_id: &str) -> Option<Topic> {
        match lesson_id {
            "majority" | "partitions" | "coordinator-failure" => Some(Topic::Vote),
            "read-write-quorums" | "linearizability" => Some(Topic::Register),
            "paxos" => Some(Topic::Paxos),
            "leader-election" | "log-replication" | "leases" => Some(Topic::Raft),
            _ => None,
        }
    }

    /// Returns the rules that this topic's rounds ask about.
    pub fn rules(self) -> Vec<Rule> {
        let mut rules: Vec<Rule> = self.drills().iter().map(|drill| drill.rule).collect();
        rules.sort_by_key(|rule| rule.name);
        rules.dedup();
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
