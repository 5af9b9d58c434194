//! The kinds of fault and timeout that the model checker limits.

use serde::{Deserialize, Serialize};

/// A kind of transition that draws on a budget.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub enum BudgetKind {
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
    Admin,
    /// Time advances by one unit, for protocols that rely on clocks.
    Tick,
    /// One clock stalls for a unit while the others advance.
    Skew,
    /// A node crashes and loses its durable state.
    LoseDisk,
    /// A node becomes Byzantine: half of the other nodes now talk to a second copy of the node,
    /// called a twin.
    Byzantine,
}

impl BudgetKind {
    pub const ALL: [BudgetKind; 13] = [
        BudgetKind::Drop,
        BudgetKind::Duplicate,
        BudgetKind::Timeout,
        BudgetKind::Kill,
        BudgetKind::Restart,
        BudgetKind::Pause,
        BudgetKind::Retry,
        BudgetKind::Cut,
        BudgetKind::Admin,
        BudgetKind::Tick,
        BudgetKind::Skew,
        BudgetKind::LoseDisk,
        BudgetKind::Byzantine,
    ];

    /// Returns the budget's name on the command line and in task files.
    pub fn name(self) -> &'static str {
        match self {
            BudgetKind::Drop => "drops",
            BudgetKind::Duplicate => "duplicates",
            BudgetKind::Timeout => "timeouts",
            BudgetKind::Kill => "kills",
            BudgetKind::Restart => "restarts",
            BudgetKind::Pause => "pauses",
            BudgetKind::Retry => "retries",
            BudgetKind::Cut => "cuts",
            BudgetKind::Admin => "admin",
            BudgetKind::Tick => "ticks",
            BudgetKind::Skew => "skews",
            BudgetKind::LoseDisk => "disk_losses",
            BudgetKind::Byzantine => "byzantine",
        }
    }

    pub fn from_name(name: &str) -> Option<BudgetKind> {
        BudgetKind::ALL.into_iter().find(|kind| kind.name() == name)
    }
}
