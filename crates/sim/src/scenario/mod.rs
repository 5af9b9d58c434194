//! A scenario: everything that makes a run what it is. As JSON in files, packed in links.

pub mod assertions;
pub mod catalog;
pub mod file;
pub mod parse;
pub mod permalink;
pub mod quiz;
#[cfg(feature = "schema")]
pub mod schema;
pub mod tree;
pub mod validate;

use quorate_core::ids::Micros;
use quorate_protocols::params::Params;
use serde::{Deserialize, Serialize};

use crate::action::Intervention;
use crate::delay::Delay;

/// The version of the format that this program writes. It plays older ones as they always were.
pub const VERSION: u16 = 2;

/// From this version on, clients ask everybody once before they become more patient.
pub const ASKS_ALL_FIRST: u16 = 2;

/// From this version on, whom a protocol asks at random depends on the seed.
pub const CHOOSES_BY_SEED: u16 = 2;

/// What a run is made from. Two equal scenarios give the same run, bit for bit.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Scenario {
    /// A run within a lesson has the lesson's version, and need not repeat it: then this is 0 until it
    /// is filled in.
    #[serde(default)]
    pub version: u16,
    /// Which protocol, by the name in its `Spec`.
    pub protocol: String,
    #[serde(default)]
    pub params: Params,
    /// Names of the rules that are broken on purpose.
    #[serde(default)]
    pub broken_rules: Vec<String>,
    #[serde(default)]
    pub seed: u64,
    #[serde(default)]
    pub network: NetworkSettings,
    #[serde(default)]
    pub clients: Clients,
    /// Sorted by time.
    #[serde(default)]
    pub plan: Vec<Intervention>,
}

impl Scenario {
    /// Whether another one makes the same run until a time.
    pub fn is_same_until(&self, time: Micros, other: &Scenario) -> bool {
        let before = |scenario: &Scenario| scenario.plan.partition_point(|p| p.at <= time);
        let without_plan = |scenario: &Scenario| Scenario {
            plan: Vec::new(),
            ..scenario.clone()
        };
        self.plan[..before(self)] == other.plan[..before(other)]
            && without_plan(self) == without_plan(other)
    }
}

/// The behavior of every link that has no override.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NetworkSettings {
    #[serde(default)]
    pub delay: Delay,
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(max = 1_000)))]
    pub loss_permille: u16,
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(max = 1_000)))]
    pub duplicate_permille: u16,
    /// Without this a link delivers in the order of sending.
    #[serde(default = "yes")]
    pub reorder: bool,
}

/// The clients and their workload.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Clients {
    #[serde(default = "one")]
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = quorate_core::ids::CLIENTS_MAX)))]
    pub count: u8,
    /// How long a client waits before it retries at another node.
    #[serde(default = "patience")]
    #[cfg_attr(feature = "schema", schemars(extend("minimum" = validate::PATIENCE.0, "maximum" = validate::PATIENCE.1)))]
    pub patience: Micros,
    /// When set, every idle client asks for something this long after its last answer.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(extend("minimum" = Micros::from_millis(1))))]
    pub busy_every: Option<Micros>,
    /// How many of a hundred requests of a busy client are reads, swaps and appends; the rest are
    /// writes.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "schema", schemars(range(max = 100)))]
    pub read_percent: u8,
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "schema", schemars(range(max = 100)))]
    pub swap_percent: u8,
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "schema", schemars(range(max = 100)))]
    pub append_percent: u8,
    /// How many keys busy clients use.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = quorate_core::op::Key::COUNT)))]
    pub keys: u8,
}

impl Scenario {
    /// The same cluster, faults and requests under another protocol, which has parameters and
    /// rules of its own.
    pub fn change_protocol(&mut self, protocol: &str) {
        self.protocol = protocol.to_owned();
        self.params.retain(|id, _| id == "nodes");
        self.broken_rules.clear();
    }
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

fn patience() -> Micros {
    Micros::from_millis(1_500)
}

fn yes() -> bool {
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

impl Default for Clients {
    fn default() -> Self {
        Clients {
            count: 1,
            patience: patience(),
            busy_every: None,
            read_percent: 0,
            swap_percent: 0,
            append_percent: 0,
            keys: 1,
        }
    }
}
