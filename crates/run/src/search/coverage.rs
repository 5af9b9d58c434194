//! What a hunt has looked at, and what it has not: as much a part of its answer as what it found.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_protocols::PropertyId;
use serde::{Deserialize, Serialize};

use super::passes::{Topic, Way};

/// Why a search ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Ended {
    /// It has seen everything that can happen within the budgets.
    Everything,
    /// Everything that it was looking for was found.
    Found,
    /// It reached the limit on states.
    States,
    /// It reached the limit on memory.
    Memory,
    /// It was a random search, and ran to its end.
    Chance,
    /// Somebody stopped it, or it never began.
    Stopped,
}

/// One search of a hunt.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PassReport {
    pub topic: Topic,
    pub way: Way,
    pub states: u32,
    pub depth: u32,
    pub ended: Ended,
}

/// All of it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Coverage {
    pub passes: Vec<PassReport>,
    pub budgets: Budgets,
    /// Budgets that ran out somewhere: with more of them the search would reach more.
    pub ran_out: Vec<Cost>,
    /// Promises of the protocol that are not judged by a search.
    pub unjudged: Vec<PropertyId>,
    /// How many later interventions of the plan were left out: faults come from the budgets.
    pub left_out: u32,
    /// Something was decided in some state that was looked at; `None` where nobody asked.
    pub decided: Option<bool>,
}

impl Coverage {
    /// Whether everything within the budgets was searched.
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
