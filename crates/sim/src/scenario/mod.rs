//! Scenarios: the complete input of a run, stored as JSON in files (`file`) and as postcard
//! in links (`permalink`).

pub mod assertions;
pub mod file;
pub mod parse;
pub mod permalink;
pub mod quiz;
#[cfg(feature = "schema")]
pub mod schema;
pub mod tree;
pub mod validate;

use quorate_core::ids::Micros;
use quorate_protocol_api::initial_state::InitialState;
use quorate_protocol_api::params::{ParamValue, Params};
use serde::{Deserialize, Serialize};

use crate::action::{Action, TimedAction};
use crate::delay::Delay;

/// The format version of scenario, lesson, lecture and task files.
pub const VERSION: u16 = 2;

/// The input of a run. Equal scenarios produce identical runs.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// The format version, which a scenario within a lesson, lecture or task may omit.
    #[serde(default = "current_version")]
    pub version: u16,
    /// The protocol's id.
    pub protocol: String,
    #[serde(default)]
    pub params: Params,
    /// The ids of the protocol rules that are disabled to inject a bug.
    #[serde(default)]
    pub disabled_rules: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub initial_state: Option<InitialState>,
    #[serde(default)]
    pub seed: u64,
    #[serde(default)]
    pub network: NetworkSettings,
    #[serde(default)]
    pub clients: ClientSettings,
    /// The actions to apply, sorted by time. The field is called `plan` in files.
    #[serde(default)]
    #[serde(rename = "plan")]
    pub schedule: Vec<TimedAction>,
}

impl Scenario {
    /// Creates a scenario with default settings and an empty schedule.
    pub fn new(protocol: &str) -> Scenario {
        Scenario {
            version: VERSION,
            protocol: protocol.to_owned(),
            params: Params::new(),
            disabled_rules: Vec::new(),
            initial_state: None,
            seed: 0,
            network: NetworkSettings::default(),
            clients: ClientSettings::default(),
            schedule: Vec::new(),
        }
    }

    pub fn set_param(&mut self, id: &str, value: ParamValue) {
        self.params.insert(id.to_owned(), value);
    }

    /// Returns the number of clients at `time` in a cluster of `nodes` nodes, including those that
    /// the schedule has added.
    pub fn client_count_at(&self, time: Micros, nodes: u8) -> u8 {
        let executed = self.schedule.iter().filter(|entry| entry.at <= time);
        executed.fold(self.clients.count, |count, entry| match entry.action {
            Action::PlaceClient { client, .. }
                if entry.action.has_valid_targets(nodes, count.into()) =>
            {
                count.max(client.0 + 1)
            }
            _ => count,
        })
    }

    /// Returns the number of clients once the whole schedule has been executed.
    pub fn final_client_count(&self, nodes: u8) -> u8 {
        self.client_count_at(Micros(u64::MAX), nodes)
    }

    /// Returns the number of actions that are scheduled up to and including `time`.
    pub fn action_count_until(&self, time: Micros) -> usize {
        self.schedule.partition_point(|entry| entry.at <= time)
    }

    /// Returns whether a run of this scenario passes through the state that `other` has at `time`. It may
    /// have further actions at that instant, after those of `other`.
    pub fn passes_through(&self, other: &Scenario, time: Micros) -> bool {
        let shared = &other.schedule[..other.action_count_until(time)];
        let without_schedule = |scenario: &Scenario| Scenario {
            schedule: Vec::new(),
            ..scenario.clone()
        };
        let later = self.schedule.strip_prefix(shared);
        later.is_some_and(|later| later.iter().all(|entry| entry.at >= time))
            && without_schedule(self) == without_schedule(other)
    }
}

/// The behavior of every link that has no override.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NetworkSettings {
    /// How long messages take.
    #[serde(default)]
    pub delay: Delay,
    /// The probability that a message is lost, in thousandths.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(max = 1_000)))]
    pub loss_permille: u16,
    /// The probability that a message is duplicated, in thousandths.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(max = 1_000)))]
    pub duplicate_permille: u16,
    /// Whether messages may overtake each other. If false, each link delivers in the order of
    /// sending.
    #[serde(default = "default_true")]
    pub reorder: bool,
}

/// The clients and their workload.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ClientSettings {
    /// The number of clients.
    #[serde(default = "one")]
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = quorate_core::ids::MAX_CLIENTS)))]
    pub count: u8,
    /// How long a client waits before it retries at another node.
    #[serde(default = "default_timeout")]
    #[cfg_attr(feature = "schema", schemars(extend("minimum" = validate::CLIENT_TIMEOUT_RANGE.0, "maximum" = validate::CLIENT_TIMEOUT_RANGE.1)))]
    pub timeout: Micros,
    /// If set, clients generate requests on their own, each this long after the previous response.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(extend("minimum" = Micros::from_millis(1))))]
    pub request_interval: Option<Micros>,
    /// The percentage of generated requests that are reads. Those that are not reads, swaps or
    /// appends are writes.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "schema", schemars(range(max = 100)))]
    pub read_percent: u8,
    /// The percentage of generated requests that are compare-and-swap operations.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "schema", schemars(range(max = 100)))]
    pub swap_percent: u8,
    /// The percentage of generated requests that are appends.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "schema", schemars(range(max = 100)))]
    pub append_percent: u8,
    /// The number of keys that generated requests use.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = quorate_core::op::Key::COUNT)))]
    pub keys: u8,
}

impl Scenario {
    /// Switches to another protocol. Keeps the node count, network, clients and actions, and clears
    /// the other parameters, the disabled rules and the initial state.
    pub fn change_protocol(&mut self, protocol: &str) {
        self.protocol = protocol.to_owned();
        self.params.retain(|id, _| id == "nodes");
        self.disabled_rules.clear();
        self.initial_state = None;
    }
}

fn current_version() -> u16 {
    VERSION
}

fn is_zero(number: &u8) -> bool {
    *number == 0
}

fn one() -> u8 {
    1
}

fn is_one(number: &u8) -> bool {
    *number == 1
}

fn default_timeout() -> Micros {
    Micros::from_millis(1_500)
}

fn default_true() -> bool {
    true
}

impl Default for NetworkSettings {
    fn default() -> Self {
        NetworkSettings {
            delay: Delay::default(),
            loss_permille: 0,
            duplicate_permille: 0,
            reorder: true,
        }
    }
}

impl Default for ClientSettings {
    fn default() -> Self {
        ClientSettings {
            count: 1,
            timeout: default_timeout(),
            request_interval: None,
            read_percent: 0,
            swap_percent: 0,
            append_percent: 0,
            keys: 1,
        }
    }
}
