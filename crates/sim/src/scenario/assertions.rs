//! Assertions about the state of a run, used by scenario files and lessons. They refer to enums and
//! values, never to UI text, so rewording a message cannot invalidate a file.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::op::Key;
use quorate_core::say;
use quorate_protocols::view_model::VerdictKind;
use serde::{Deserialize, Serialize};

use super::parse::shown;
#[cfg(feature = "schema")]
use super::schema;
use super::validate::{field, span};

/// The names of the property statuses in files.
pub const STANDINGS: [&str; 6] = ["holds", "pending", "waits", "reached", "broken", "not_made"];
/// The maximum number of assertion sets for one run.
pub(super) const FACTS_MAX: usize = 100;

/// What must be true at a moment. Anything left out is not checked.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(transform = schema::deny_null))]
pub struct Facts {
    /// The moment to check; by default the end of the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<Micros>,
    /// The overall status of the cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdict: Option<VerdictKind>,
    /// How many requests of each client have been answered.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub answered: BTreeMap<ClientId, u32>,
    /// The status of each property.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[cfg_attr(
        feature = "schema",
        schemars(with = "BTreeMap<String, schema::PropertyStatus>")
    )]
    pub promises: BTreeMap<String, String>,
    /// Events that have occurred by then.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub happened: Vec<Event>,
    /// Events that have not occurred by then.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub never: Vec<Event>,
    /// Values that nodes must store.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stored: Vec<Stored>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent: Option<Sent>,
}

/// The value of a key at a node. Without `value`, the key must be unset.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(transform = schema::deny_null))]
pub struct Stored {
    pub node: NodeId,
    pub key: Key,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))]
    pub value: Option<u32>,
}

/// The number of messages sent since a time, excluding background messages such as heartbeats.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Sent {
    pub since: Micros,
    pub count: u32,
}

/// An event of the run. Without a node, it may have happened at any node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", schemars(deny_unknown_fields, transform = schema::deny_null))]
pub enum Event {
    /// A client read this value, or an unset key if `value` is left out.
    Read {
        client: ClientId,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))]
        value: Option<u32>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A client received the outcome of an update.
    Told {
        client: ClientId,
        outcome: Outcome,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A node decided this value.
    Decided {
        key: Key,
        #[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))]
        value: u32,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A node became leader in this term or a later one.
    Leads {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        term: Option<u32>,
    },
    /// A node lost a value that it had decided.
    TakenBack {
        key: Key,
        #[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))]
        value: u32,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A node truncated its log.
    Overwritten {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
}

/// The outcome of a request, as its client sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    Done,
    Failed,
    /// The request may have taken effect, may do so later, or may never.
    Unknown,
}

impl Facts {
    /// Validates the assertions for a run that ends at `until`. Errors are reported under the JSON
    /// Pointer `place`.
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

/// Validates a list of assertion sets for a run that ends at `until`.
pub fn check_all(place: &str, moments: &[Facts], until: Micros) -> Result<(), Say> {
    field(place, moments.len() <= FACTS_MAX, || {
        say!("error.too_many", most = FACTS_MAX as u32)
    })?;
    let mut numbered = moments.iter().enumerate();
    numbered.try_for_each(|(number, facts)| facts.check(&format!("{place}/{number}"), until))
}
