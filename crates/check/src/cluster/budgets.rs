//! Budgets that bound the faults and timeouts along one trace, which keeps the state space finite.
//! Message deliveries are not budgeted.

use std::{array, fmt};

use quorate_core::ids::{Endpoint, NodeId};
use quorate_protocol_api::budget::BudgetKind;
use serde::{Deserialize, Serialize};

/// A count for each kind of budget: either the limits for a trace or the amounts spent.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Budgets([u8; BudgetKind::ALL.len()]);

impl Budgets {
    /// Allows only message deliveries, in any order.
    pub const NONE: Budgets = Budgets([0; BudgetKind::ALL.len()]);

    pub fn with(mut self, kind: BudgetKind, max: u8) -> Budgets {
        self.0[kind as usize] = max;
        self
    }

    pub fn get(&self, kind: BudgetKind) -> u8 {
        self.0[kind as usize]
    }

    /// Returns the smaller limit of each kind.
    pub fn capped_by(self, other: Budgets) -> Budgets {
        Budgets(array::from_fn(|kind| self.0[kind].min(other.0[kind])))
    }

    /// Returns the larger limit of each kind.
    pub fn raised_to(self, other: Budgets) -> Budgets {
        Budgets(array::from_fn(|kind| self.0[kind].max(other.0[kind])))
    }

    /// Returns these amounts with one more of the given kind spent, or `None` if that exceeds the
    /// limit.
    pub(crate) fn spend(&self, kind: BudgetKind, limits: &Budgets) -> Option<Budgets> {
        let spent = self.get(kind).checked_add(1)?;
        (spent <= limits.get(kind)).then(|| self.with(kind, spent))
    }
}

impl fmt::Display for Budgets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, kind) in BudgetKind::ALL.into_iter().enumerate() {
            let separator = if index == 0 { "" } else { " " };
            write!(f, "{separator}{}={}", kind.name(), self.get(kind))?;
        }
        Ok(())
    }
}

/// The faults injected on the way to a state. Only what affects later transitions is recorded.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct FaultState {
    /// How much of each budget has been used.
    pub spent: Budgets,
    /// The failed links as `(from, to)`, sorted.
    pub cuts: Vec<(NodeId, NodeId)>,
    /// A bit for each admin command that has been issued.
    pub issued_commands: u32,
}

impl FaultState {
    pub(crate) fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        let (Endpoint::Node(from), Endpoint::Node(to)) = (from, to) else {
            return false;
        };
        self.cuts.binary_search(&(from, to)).is_ok()
    }

    pub(crate) fn with_cut(mut self, from: NodeId, to: NodeId) -> FaultState {
        if let Err(index) = self.cuts.binary_search(&(from, to)) {
            self.cuts.insert(index, (from, to));
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spending_beyond_limit_fails() {
        let limits = Budgets::NONE.with(BudgetKind::Kill, 2);
        let once = Budgets::NONE
            .spend(BudgetKind::Kill, &limits)
            .expect("the limit is 2");
        let twice = once
            .spend(BudgetKind::Kill, &limits)
            .expect("the limit is 2");
        assert_eq!(twice.spend(BudgetKind::Kill, &limits), None);
        assert_eq!(once.spend(BudgetKind::Drop, &limits), None);
    }

    #[test]
    fn names_are_unique() {
        for kind in BudgetKind::ALL {
            assert_eq!(BudgetKind::from_name(kind.name()), Some(kind));
        }
    }
}
