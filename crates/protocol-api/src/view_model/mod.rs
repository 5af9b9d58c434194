//! Protocol-independent display data for nodes, messages, tallies and protocol metadata. The UI
//! renders these types without any protocol-specific code.

pub mod blocktree;
mod counting;
mod info;
mod kinds;
mod lease;
mod property;
mod tally;

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;

use crate::budget::BudgetKind;
use crate::inspect::JointEntry;
use crate::{PropertyId, Slot};
pub use counting::Counting;
pub use info::{FeaturedTool, ProtocolInfo};
pub use kinds::{MessageKind, RoleKind};
pub use lease::{Lease, LeaseEnd};
pub use property::PropertyInfo;
pub use tally::{QuorumState, TallyView};

/// The meaning of a color. The UI also conveys it through shape, text or pattern.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum SemanticColor {
    Neutral,
    /// A leader or coordinator, and the values that it sends.
    Accent,
    /// A granted vote or an acknowledgment.
    Success,
    /// A rejection.
    Danger,
    /// An election or other round that is still in progress.
    Pending,
    /// A crashed node.
    Inactive,
    /// A client request.
    Client,
}

/// The display data of a node.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeViewModel {
    pub role: LocalizedMsg,
    pub kind: RoleKind,
    /// A short text below the node.
    pub caption: Option<LocalizedMsg>,
    pub log: Option<LogViewModel>,
}

/// The displayed tail of a log.
#[derive(Clone, PartialEq, Debug)]
pub struct LogViewModel {
    /// The slots below this one are compacted.
    pub snapshot_end: Slot,
    /// The slot of the first element of `entries`.
    pub first_slot: Slot,
    pub entries: Vec<LogEntryView>,
    /// The node knows that all slots below this one are committed.
    pub commit_index: Slot,
    /// The later slots that it also knows to be committed.
    pub committed_after_gap: Vec<Slot>,
    pub joint_entry: Option<JointEntry>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct LogEntryView {
    /// The term (or ballot or epoch) in which the entry was written, or 0 for a gap.
    pub term: u32,
    /// The term formatted for display.
    pub term_label: LocalizedMsg,
    pub command: Command,
    /// What the entry changes, if its command does not say. The longest wording comes first.
    pub change: Vec<LocalizedMsg>,
}

impl LogViewModel {
    /// Returns the entry in `slot`, or `None` for a gap or a slot outside the displayed range.
    pub fn get(&self, slot: Slot) -> Option<&LogEntryView> {
        let entry = self
            .entries
            .get(slot.checked_sub(self.first_slot)? as usize);
        entry.filter(|entry| entry.term > 0)
    }

    /// Returns whether the node knows that `slot` is committed.
    pub fn is_committed(&self, slot: Slot) -> bool {
        slot < self.commit_index || self.committed_after_gap.contains(&slot)
    }

    /// Returns the slot after the last entry.
    pub fn end(&self) -> Slot {
        self.first_slot + self.entries.len() as Slot
    }
}

/// The display data of a message.
#[derive(Clone, PartialEq, Debug)]
pub struct MessageViewModel {
    pub label: LocalizedMsg,
    pub kind: MessageKind,
    /// The message is periodic, like a heartbeat, and may be hidden or collapsed.
    pub is_background: bool,
}

/// One box in a protocol's phase chart.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Phase {
    pub name: TextKey,
}

impl Phase {
    /// The client's request is in flight.
    pub const REQUEST: Phase = Phase {
        name: key!("phase.request"),
    };
    /// The nodes work on the request, in a protocol that does not name its phases.
    pub const EXCHANGE: Phase = Phase {
        name: key!("phase.exchange"),
    };
    /// The response to the client is in flight.
    pub const ANSWER: Phase = Phase {
        name: key!("phase.answer"),
    };

    pub const fn new(name: TextKey) -> Phase {
        Phase { name }
    }
}

/// A safety rule that can be disabled to demonstrate the resulting failure.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SafetyRule {
    /// The name used in scenario files.
    pub id: &'static str,
    pub name: TextKey,
    /// Text key of a sentence that says where the rule comes from and what goes wrong without it.
    pub hint: TextKey,
    /// The properties that disabling the rule can violate.
    pub violates: &'static [PropertyId],
    /// The smallest budgets with which the model checker finds such a violation.
    pub min_budgets: &'static [(BudgetKind, u8)],
}

/// A choice of parameters that gives up some of the protocol's guarantees.
///
/// These properties are not shown as holding, but a violation still counts as a failure, and the
/// model checker still looks for one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct UnsafeSetting {
    /// The ids of the parameters that are involved.
    pub params: &'static [&'static str],
    /// Text key of a short label, such as "R + W ≤ N".
    pub name: TextKey,
    /// Text key of a sentence that says what can go wrong.
    pub hint: TextKey,
    pub violates: &'static [PropertyId],
    /// Well-known systems make this choice on purpose. The label then says what they give up, and
    /// the app does not call it unsafe.
    pub is_by_design: bool,
}
