//! Reports what a search did and did not explore.
//!
//! A search consists of *passes*, each of which is one run of the model checker. A *budget* limits
//! how often one kind of fault may occur.

use quorate_check::cluster::budgets::Budgets;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::budget::BudgetKind;
use serde::{Deserialize, Serialize};

use super::passes::{PassStrategy, PropertyGroup};

/// Why a search pass ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StopReason {
    /// Every state reachable within the budgets was visited.
    AllStatesVisited,
    /// A counterexample was found for every property of the pass.
    AllPropertiesViolated,
    StateLimit,
    MemoryLimit,
    /// A randomized pass ran to completion, which is not exhaustive.
    SamplingFinished,
    /// The pass was cancelled or never started.
    Cancelled,
}

/// The result of one search pass.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PassReport {
    pub group: PropertyGroup,
    pub strategy: PassStrategy,
    /// The number of distinct states visited.
    pub states: u32,
    /// The greatest depth reached.
    pub depth: u32,
    pub stop_reason: StopReason,
}

/// The combined coverage of all passes of a search.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Coverage {
    pub passes: Vec<PassReport>,
    pub budgets: Budgets,
    /// Budgets exhausted on some path. Raising them could reach more states.
    pub exhausted_budgets: Vec<BudgetKind>,
    /// Properties of the protocol that the search does not check.
    pub unchecked: Vec<PropertyId>,
    /// The number of scheduled actions after the starting point that the search ignored. The search
    /// chooses its own faults instead.
    pub ignored_actions: u32,
    /// Whether a value was decided in any visited state, or `None` if no pass checked that.
    pub decided: Option<bool>,
}

impl Coverage {
    /// Returns `true` if every pass was exhaustive or found all its counterexamples.
    pub fn is_complete(&self) -> bool {
        let is_conclusive = |pass: &PassReport| {
            matches!(
                pass.stop_reason,
                StopReason::AllStatesVisited | StopReason::AllPropertiesViolated
            )
        };
        self.passes.iter().all(is_conclusive)
    }

    pub fn states(&self) -> u64 {
        self.passes.iter().map(|pass| u64::from(pass.states)).sum()
    }

    pub fn was_cancelled(&self) -> bool {
        self.passes
            .iter()
            .any(|pass| pass.stop_reason == StopReason::Cancelled)
    }
}
