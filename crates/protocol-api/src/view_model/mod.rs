//! Protocol-independent display data for nodes, messages, tallies and protocol metadata. The UI
//! renders these types without any protocol-specific code.

pub mod blocktree;
mod counting;
mod kinds;
mod lease;
mod property;
mod tally;

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeSet};
use quorate_core::key;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;

use crate::budget::BudgetKind;
use crate::intersection::QuorumIntersection;
use crate::params::ParamSpec;
use crate::placement::Handover;
use crate::{PropertyId, Slot};
pub use counting::Counting;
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
    /// The response to the client is in flight.
    pub const ANSWER: Phase = Phase {
        name: key!("phase.answer"),
    };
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

/// The metadata of a configured protocol, for menus, forms and explanatory text.
#[derive(Clone, PartialEq, Debug)]
pub struct ProtocolInfo {
    /// The name used in scenario files.
    pub id: &'static str,
    pub name: TextKey,
    /// Text key of the long description.
    pub description: TextKey,
    /// Text keys of the simplifications that this implementation makes.
    pub simplifications: &'static [TextKey],
    pub params: Vec<ParamSpec>,
    /// The rules that can be disabled with the current parameters.
    pub rules: Vec<SafetyRule>,
    pub unsafe_settings: Vec<UnsafeSetting>,
    /// The phase chart for the current parameters.
    pub phases: Vec<Phase>,
    pub properties: Vec<PropertyInfo>,
    pub supports_read: bool,
    /// Whether clients can compare-and-swap.
    pub supports_swap: bool,
    pub supports_append: bool,
    /// The quorum intersections that the protocol relies on.
    pub intersections: Vec<QuorumIntersection>,
    /// Whether reads and writes have quorums of their own, called R and W.
    pub has_read_quorums: bool,
    /// Whether a read sends its result to the replicas that have answered with an older value.
    pub has_read_repair: bool,
    /// Whether only a tally can say how many votes it needs. `intersections` then has the worst case.
    pub quorum_depends_on_replies: bool,
    /// A property that is not guaranteed, but holds in ordinary runs. The app calls a run unsafe
    /// only once it has violated this property.
    pub best_effort_property: Option<PropertyId>,
    /// The nodes of each data center. Empty unless there are several.
    pub datacenters: Vec<NodeSet>,
    /// The nodes that vote but store no data.
    pub witnesses: NodeSet,
    /// Groups of nodes that never send a message to another node of the same group.
    pub unlinked_groups: Vec<NodeSet>,
    /// The copies that move when the spare node joins. Empty unless there is one.
    pub handovers: Vec<Handover>,
    /// The time after the last fault within which every request should be answered.
    pub response_deadline: Micros,
    /// Whether decisions require a leader.
    pub has_leader: bool,
    /// `None` if the protocol reports no tallies, and so has no flowchart.
    pub counting: Option<Counting>,
    /// Text key of the plural word for what a write needs a quorum of, such as "votes" or "copies".
    pub vote_name: TextKey,
    /// Text key of the protocol's word for its leader, or else for the node that drives a request.
    pub leader_name: TextKey,
    /// Text key of the protocol's word for a period of leadership, such as "term" or "view".
    pub term_name: TextKey,
    /// Text key of the protocol's word for a decided value, such as "committed" or "chosen".
    pub decision_verb: TextKey,
    /// Text key of the protocol's word for a node's commit index, if each log should mark it.
    pub commit_mark: Option<TextKey>,
    /// Whether election timers are so central that they are shown even while far from expiring.
    pub shows_election_timers: bool,
    /// The event that the protocol is about, for which the toolbar has a control of its own.
    pub featured_tool: Option<FeaturedTool>,
    /// Text key of the reason why a plain write fails, if the protocol has only one.
    pub refusal_reason: Option<TextKey>,
    /// Text key of a remark on a read that misses its own client's write, if the real system prevents
    /// that.
    pub own_stale_read_note: Option<TextKey>,
    /// Text key of a remark on a cluster that has lost its leader, if only a request makes it notice.
    pub unnoticed_leader_loss_note: Option<TextKey>,
    /// Whether a Byzantine node reports success to a client as soon as a request arrives.
    pub byzantine_nodes_forge_replies: bool,
    /// Whether the protocol decides one value for each key, and refuses further writes to it.
    pub has_write_once_keys: bool,
    /// Whether writes are meant to take effect in the same order everywhere.
    pub orders_writes: bool,
}

/// A control that the toolbar has only for some protocols.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FeaturedTool {
    /// Makes a node Byzantine.
    Equivocation,
    /// Lists the leader's admin commands.
    Members,
}

impl ProtocolInfo {
    /// Returns whether a leader may acknowledge a write that other nodes never receive.
    pub fn leader_can_commit_alone(&self) -> bool {
        self.has_leader && self.may_lose_commits()
    }

    /// Returns whether a committed value can be lost with the current parameters.
    pub fn may_lose_commits(&self) -> bool {
        let mut properties = self.properties.iter();
        properties
            .any(|property| property.id == PropertyId::DecisionDurability && !property.guaranteed)
    }

    /// Returns the protocol's word for its leader.
    pub fn leader_name(&self) -> LocalizedMsg {
        self.leader_name.into()
    }
}
