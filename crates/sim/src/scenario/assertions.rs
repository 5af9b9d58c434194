//! Assertions about the state of a run, used by scenario files and lessons. They refer to enums and
//! values, never to UI text, so rewording a message cannot invalidate a file.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Key;
use serde::{Deserialize, Serialize};

#[cfg(feature = "schema")]
use super::schema;
use super::validate::{ensure_at_most, ensure_time_in_range};

/// The maximum number of assertion sets for one run.
pub(super) const MAX_ASSERTIONS: usize = 100;

/// Conditions that must hold at one time in a run. Omitted fields are not checked.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(transform = schema::deny_null))]
pub struct Assertions {
    /// The time at which to check; by default the end of the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<Micros>,
    /// The overall status of the cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<StatusKind>,
    /// How many requests of each client have been answered.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub answered: BTreeMap<ClientId, u32>,
    /// The status of each property.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub properties: BTreeMap<String, PropertyStatus>,
    /// Events that have occurred by then.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub happened: Vec<ExpectedEvent>,
    /// Events that have not occurred by then.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub never: Vec<ExpectedEvent>,
    /// Values that nodes must store.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stored: Vec<StoredValue>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent: Option<MessageCount>,
}

/// The state of the cluster, as the status line shows it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum StatusKind {
    Idle,
    Working,
    Committed,
    Blocked,
    Violated,
    /// A request that is not retried got no response, so its outcome is unknown.
    TimedOut,
    /// An acknowledged write has been destroyed.
    Lost,
}

impl StatusKind {
    /// Returns the name used in scenario files and in the messages of an embedded page.
    pub fn as_str(self) -> &'static str {
        match self {
            StatusKind::Idle => "idle",
            StatusKind::Working => "working",
            StatusKind::Committed => "committed",
            StatusKind::Blocked => "blocked",
            StatusKind::Violated => "violated",
            StatusKind::TimedOut => "timed_out",
            StatusKind::Lost => "lost",
        }
    }
}

/// Whether a safety, liveness or reachability property is satisfied.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum PropertyStatus {
    /// Safety: not violated so far. Liveness: nothing is outstanding.
    Holds,
    /// Liveness: outstanding but still possible. Reachability: not yet reached. Also used when a
    /// check is inconclusive.
    Pending,
    /// Liveness: cannot be satisfied until a fault is repaired.
    Blocked,
    /// Reachability: observed.
    Reached,
    /// Safety or liveness: the run contradicts the property.
    Violated,
    /// The protocol does not guarantee the property with these settings.
    NotGuaranteed,
}

impl PropertyStatus {
    /// Returns the name used in files and JSON output.
    pub fn as_str(self) -> &'static str {
        match self {
            PropertyStatus::Holds => "holds",
            PropertyStatus::Pending => "pending",
            PropertyStatus::Blocked => "blocked",
            PropertyStatus::Reached => "reached",
            PropertyStatus::Violated => "violated",
            PropertyStatus::NotGuaranteed => "not_guaranteed",
        }
    }
}

/// The value of a key at a node. Without `value`, the key must be unset.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(transform = schema::deny_null))]
pub struct StoredValue {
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
pub struct MessageCount {
    pub since: Micros,
    pub count: u32,
}

/// An event of the run. Without a node, it may have happened at any node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(transform = schema::deny_null))]
pub enum ExpectedEvent {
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
    Response {
        client: ClientId,
        outcome: ExpectedResponse,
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
    Elected {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        term: Option<u32>,
    },
    /// A node lost a value that it had decided.
    Revoked {
        key: Key,
        #[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))]
        value: u32,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
    /// A node truncated its log.
    Truncated {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        node: Option<NodeId>,
    },
}

/// The outcome of a request, as its client sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ExpectedResponse {
    Done,
    Failed,
    /// The request may have taken effect, may do so later, or may never.
    Unknown,
}

impl Assertions {
    /// Validates the assertions for a run that ends at `until`. Errors are reported under the JSON
    /// Pointer `path`.
    pub fn validate(&self, path: &str, until: Micros) -> Result<(), LocalizedMsg> {
        self.at.map_or(Ok(()), |at| {
            ensure_time_in_range(&format!("{path}/at"), at, Micros::ZERO, until)
        })
    }
}

/// Validates a list of assertion sets for a run that ends at `until`.
pub fn validate_assertions(
    path: &str,
    assertions: &[Assertions],
    until: Micros,
) -> Result<(), LocalizedMsg> {
    ensure_at_most(path, assertions.len(), MAX_ASSERTIONS)?;
    let mut numbered = assertions.iter().enumerate();
    numbered
        .try_for_each(|(index, assertions)| assertions.validate(&format!("{path}/{index}"), until))
}

#[cfg(test)]
mod tests {
    use super::StatusKind::{Blocked, Committed, Idle, Lost, TimedOut, Violated, Working};

    #[test]
    fn status_kinds_have_the_names_of_the_file_format() {
        for kind in [Idle, Working, Committed, Blocked, Violated, TimedOut, Lost] {
            assert_eq!(serde_json::json!(kind), kind.as_str());
        }
    }
}
