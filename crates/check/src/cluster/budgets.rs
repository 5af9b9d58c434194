//! Budgets that bound the faults and timeouts along one trace, which keeps the state space finite.
//! Message deliveries are not budgeted.

use std::fmt;

use quorate_core::ids::{NodeId, Peer};
use serde::{Deserialize, Serialize};

/// A kind of transition that draws on a budget.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum Cost {
    /// A message is lost. This only matters for liveness, since for safety a lost message equals
    /// one that is never delivered.
    Drop,
    Duplicate,
    /// A timer fires.
    Timeout,
    Kill,
    Restart,
    /// A node is paused. This only matters for liveness, like `Drop`.
    Pause,
    /// A client times out and retries at another node.
    Retry,
    /// One direction of a link between two nodes fails permanently. This only matters for liveness,
    /// like `Drop`.
    Cut,
    /// One of the scenario's admin commands is issued.
    Order,
    /// Time advances by one unit, for protocols that rely on clocks.
    Tick,
    /// One clock stalls for a unit while the others advance.
    Skew,
    /// A node crashes and loses its durable state.
    LoseDisk,
    /// A node becomes Byzantine: half of the other nodes talk to a twin of it.
    Lie,
}

impl Cost {
    pub const ALL: [Cost; 13] = [
        Cost::Drop,
        Cost::Duplicate,
        Cost::Timeout,
        Cost::Kill,
        Cost::Restart,
        Cost::Pause,
        Cost::Retry,
        Cost::Cut,
        Cost::Order,
        Cost::Tick,
        Cost::Skew,
        Cost::LoseDisk,
        Cost::Lie,
    ];

    /// Returns the budget's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Cost::Drop => "drops",
            Cost::Duplicate => "duplicates",
            Cost::Timeout => "timeouts",
            Cost::Kill => "kills",
            Cost::Restart => "restarts",
            Cost::Pause => "pauses",
            Cost::Retry => "retries",
            Cost::Cut => "cuts",
            Cost::Order => "orders",
            Cost::Tick => "ticks",
            Cost::Skew => "skews",
            Cost::LoseDisk => "disks",
            Cost::Lie => "liars",
        }
    }

    pub fn named(name: &str) -> Option<Cost> {
        Cost::ALL.into_iter().find(|cost| cost.name() == name)
    }
}

/// A count for each kind of budget: either the limits for a trace or the amounts spent.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct Budgets([u8; Cost::ALL.len()]);

impl Budgets {
    /// Allows only message deliveries, in any order.
    pub const NONE: Budgets = Budgets([0; Cost::ALL.len()]);

    pub fn with(mut self, cost: Cost, most: u8) -> Budgets {
        self.0[cost as usize] = most;
        self
    }

    pub fn of(&self, cost: Cost) -> u8 {
        self.0[cost as usize]
    }

    /// Returns these amounts with one more of the given kind spent, or `None` if that exceeds the
    /// limit.
    pub fn spend(&self, cost: Cost, budget: &Budgets) -> Option<Budgets> {
        let more = self.of(cost).checked_add(1)?;
        (more <= budget.of(cost)).then(|| self.with(cost, more))
    }
}

impl fmt::Display for Budgets {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, cost) in Cost::ALL.into_iter().enumerate() {
            let gap = if place == 0 { "" } else { " " };
            write!(to, "{gap}{}={}", cost.name(), self.of(cost))?;
        }
        Ok(())
    }
}

/// The faults injected on the way to a state, as far as they constrain later transitions.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Done {
    pub spent: Budgets,
    /// The failed links as `(from, to)`, sorted.
    pub cuts: Vec<(NodeId, NodeId)>,
    /// A bit for each admin command that has been issued.
    pub orders: u32,
}

impl Done {
    pub fn is_cut(&self, from: Peer, to: Peer) -> bool {
        let (Peer::Node(from), Peer::Node(to)) = (from, to) else {
            return false;
        };
        self.cuts.binary_search(&(from, to)).is_ok()
    }

    pub fn cutting(mut self, from: NodeId, to: NodeId) -> Done {
        if let Err(at) = self.cuts.binary_search(&(from, to)) {
            self.cuts.insert(at, (from, to));
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_spent_never_exceeds_what_is_there() {
        let budget = Budgets::NONE.with(Cost::Kill, 2);
        let once = Budgets::NONE
            .spend(Cost::Kill, &budget)
            .expect("the limit is 2");
        let twice = once.spend(Cost::Kill, &budget).expect("the limit is 2");
        assert_eq!(twice.spend(Cost::Kill, &budget), None);
        assert_eq!(once.spend(Cost::Drop, &budget), None);
        assert_eq!(Cost::named("kills"), Some(Cost::Kill));
    }
}
