//! What is the case at a moment of a run, for files that say what is to come of it. Facts are kinds and
//! values, never words: a sentence may be put better without a file becoming wrong.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::op::Key;
use quorate_core::say;
use quorate_protocols::view_model::VerdictKind;
use serde::{Deserialize, Serialize};

use super::parse::shown;
use super::validate::{field, span};

/// The status of a promise, in the words of `run::describe::Standing`.
pub const STANDINGS: [&str; 6] = ["holds", "pending", "waits", "reached", "broken", "not_made"];
/// More facts than anybody wants to state about one run.
const FACTS_MAX: usize = 100;

/// What is said of one moment. What is not said may be as it likes.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Facts {
    /// When; at the end if it is not said.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<Micros>,
    /// The kind of the verdict under the stage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdict: Option<VerdictKind>,
    /// How many requests of each client have been answered.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub answered: BTreeMap<ClientId, u32>,
    /// The status of promises.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub promises: BTreeMap<String, String>,
    /// What has happened by then, and what has not.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub happened: Vec<Event>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub never: Vec<Event>,
    /// What keys hold.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stored: Vec<Stored>,
    /// How many messages have been sent, heartbeats and the like left out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent: Option<Sent>,
}

/// What a node would say that a key holds: nothing if no value is said.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stored {
    pub node: NodeId,
    pub key: Key,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<u32>,
}

/// How many messages have been sent since a time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sent {
    pub since: Micros,
    pub count: u32,
}

/// Something that can have happened. A node that is not said may be any.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Event {
    /// A client read this value, or nothing if none is said.
    Read {
        client: ClientId,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<u32>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A client was told how its request to change something ended.
    Told {
        client: ClientId,
        outcome: Outcome,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A node took this value as decided.
    Decided {
        key: Key,
        value: u32,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A node took the lead, in this term or a later one.
    Leads {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        term: Option<u32>,
    },
    /// A node had taken this value as decided, and does not have it any more.
    TakenBack {
        key: Key,
        value: u32,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A node threw away the end of its log.
    Overwritten {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
}

/// What a client can be told.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    Done,
    Failed,
    /// It may have taken effect, or may later, or never.
    Unknown,
}

impl Facts {
    /// Refuses what can never be the case, by its place.
    pub fn check(&self, place: &str, until: Micros) -> Result<(), Say> {
        if let Some(at) = self.at {
            span(&format!("{place}/at"), at, Micros::ZERO, until)?;
        }
        check_standings(&format!("{place}/promises"), &self.promises)
    }
}

pub(super) fn check_standings(place: &str, promises: &BTreeMap<String, String>) -> Result<(), Say> {
    for (promise, standing) in promises {
        let name = format!("{place}/{}", shown(promise));
        field(&name, STANDINGS.contains(&standing.as_str()), || {
            say!("file.one_of", known = STANDINGS.join(", ").as_str())
        })?;
    }
    Ok(())
}

/// Several moments of a run that ends at a time.
pub fn check_all(place: &str, moments: &[Facts], until: Micros) -> Result<(), Say> {
    field(place, moments.len() <= FACTS_MAX, || {
        say!("error.too_many", most = FACTS_MAX as u32)
    })?;
    let mut numbered = moments.iter().enumerate();
    numbered.try_for_each(|(number, facts)| facts.check(&format!("{place}/{number}"), until))
}
