//! Reports what a search did and did not explore.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_protocols::PropertyId;
use serde::{Deserialize, Serialize};

use super::passes::{Topic, Way};

/// Why a search pass ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Ended {
    /// Every state reachable within the budgets was visited.
    Everything,
    /// A counterexample was found for every property of the pass.
    Found,
    States,
    Memory,
    /// A randomized pass ran to completion, which is not exhaustive.
    Chance,
    /// The pass was cancelled or never started.
    Stopped,
}

/// The result of one search pass.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PassReport {
    pub topic: Topic,
    pub way: Way,
    pub states: u32,
    pub depth: u32,
    pub ended: Ended,
}

/// The extent of a whole search.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Coverage {
    pub passes: Vec<PassReport>,
    pub budgets: Budgets,
    /// Budgets exhausted on some path. Raising them could reach more states.
    pub ran_out: Vec<Cost>,
    /// Properties of the protocol that the search does not check.
    pub unjudged: Vec<PropertyId>,
    /// The number of later plan entries ignored, because the search injects faults from its budgets
    /// instead.
    pub left_out: u32,
    /// Whether a value was decided in any visited state, or `None` if no pass checked that.
    pub decided: Option<bool>,
}

impl Coverage {
    /// Returns `true` if every pass was exhaustive or found all its counterexamples.
    pub fn is_all(&self) -> bool {
        let all = |pass: &PassReport| matches!(pass.ended, Ended::Everything | Ended::Found);
        self.passes.iter().all(all)
    }

    pub fn states(&self) -> u64 {
        self.passes.iter().map(|pass| u64::from(pass.states)).sum()
    }

    pub fn was_stopped(&self) -> bool {
        self.passes.iter().any(|pass| pass.ended == Ended::Stopped)
    }
}
