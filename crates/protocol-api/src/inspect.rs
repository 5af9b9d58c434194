//! Protocol introspection for the UI.
//!
//! Through [`Inspect`], a protocol describes each node's role and labels its messages. Votes are not
//! described here; the handlers that count them report a [`Tally`]. Neither is availability, which
//! is determined by simulation.
//!
//! These methods run for every event, so they must be cheap. The variables and message fields that
//! only the inspector shows are listed by `fields`.

use std::fmt::Debug;

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::key;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command, LogCommand, RequestId};

use crate::labels::{DecisionLabels, LogLabels};
use crate::tally::Tally;
use crate::view_model::{MessageKind, ProtocolInfo, RoleKind};
use crate::{PropertyId, Protocol, Slot, debug_text};

/// A protocol that can describe its state for display.
///
/// Only [`info`](Inspect::info) is required. The most useful of the other methods are
/// [`describe_message`](Inspect::describe_message) and [`describe_node`](Inspect::describe_node).
pub trait Inspect: Protocol {
    /// Returns the protocol's metadata. Start from [`ProtocolInfo::new`].
    fn info(&self) -> ProtocolInfo;

    /// Returns the wording that the UI uses for slots, decided values and client messages.
    fn labels(&self) -> &dyn DecisionLabels {
        &LogLabels
    }

    /// Returns the text keys of a property's name and explanation, if the protocol's paper has its
    /// own words for it.
    fn property_text(&self, _id: PropertyId) -> Option<(TextKey, TextKey)> {
        None
    }

    /// Describes a node, using only its local state. By default, no node has a special role.
    fn describe_node(
        &self,
        _me: NodeId,
        _durable: &Self::Durable,
        _volatile: &Self::Volatile,
    ) -> NodeReport {
        NodeReport::new(key!("role.node"), RoleKind::Follower)
    }

    /// Returns the latest term that the node has seen, if the protocol has one leader per term.
    fn term(&self, _durable: &Self::Durable) -> Option<u64> {
        None
    }

    /// Returns the candidate that the node has voted for in that term.
    fn voted_for(&self, _durable: &Self::Durable) -> Option<NodeId> {
        None
    }

    /// Returns the node's log, if the protocol has one.
    fn log_view(&self, _durable: &Self::Durable, _volatile: &Self::Volatile) -> Option<LogView> {
        None
    }

    /// Returns the value that the node has voted for without knowing the result, with a label for it,
    /// if it has no log to show that. The node is yellow until this returns `None`.
    fn undecided_vote(&self, _durable: &Self::Durable) -> Option<(LogCommand, LocalizedMsg)> {
        None
    }

    /// Returns whether the node is processing `request` without collecting votes for it.
    fn is_processing(&self, _volatile: &Self::Volatile, _request: RequestId) -> bool {
        false
    }

    /// Describes a message between nodes. By default, it is a notice with the name of its variant.
    ///
    /// The flowchart draws a [`MessageKind::Proposal`] as a value and a [`MessageKind::Ack`] as a vote,
    /// if they have the phase of the [`Tally`].
    fn describe_message(&self, message: &Self::Message) -> MessageReport {
        MessageReport::from_debug(MessageKind::Notice, EXCHANGE, message)
    }

    /// Returns the command that `message` proposes or votes for. The UI compares these commands to
    /// show that a Byzantine node equivocates.
    fn command_in(&self, _message: &Self::Message) -> Option<Command> {
        None
    }

    /// Returns the entries or the snapshot that a message brings to its recipient's log.
    fn log_transfer(&self, _message: &Self::Message) -> Option<LogTransfer> {
        None
    }

    /// Names what a tally counts.
    fn tally_title(&self, tally: &Tally) -> LocalizedMsg {
        tally.title()
    }

    /// Returns the message to show when rejections have made a quorum impossible, or `None` if a
    /// node that rejected may still vote yes.
    fn rejection_reason(&self) -> Option<LocalizedMsg> {
        None
    }

    /// Returns the display name of a timer. By default, it is the name of its variant.
    fn timer_label(&self, timer: &Self::Timer) -> LocalizedMsg {
        LocalizedMsg::plain(debug_text::name(timer))
    }

    /// Says what the node would do if `timer` expired now, if the timer's name does not.
    fn timer_effect(
        &self,
        _volatile: &Self::Volatile,
        _timer: &Self::Timer,
    ) -> Option<LocalizedMsg> {
        None
    }

    /// Returns whether `timer` serves only to start elections, on any node.
    fn is_election_timer(&self, _timer: &Self::Timer) -> bool {
        false
    }

    /// Returns the maximum duration of `timer` if its expiry would make this node start an election
    /// or a view change. The stage draws the time that is left of such a timer.
    fn max_election_timeout(
        &self,
        _me: NodeId,
        _durable: &Self::Durable,
        _volatile: &Self::Volatile,
        _timer: &Self::Timer,
    ) -> Option<Micros> {
        None
    }

    /// Returns the admin commands to offer for this node, given the nodes that are running.
    fn admin_commands(
        &self,
        _me: NodeId,
        _durable: &Self::Durable,
        _volatile: &Self::Volatile,
        _running_nodes: NodeSet,
    ) -> Vec<AdminCommand> {
        Vec::new()
    }
}

/// A protocol's description of one node.
pub struct NodeReport {
    /// The name of the node's role, such as "leader" or "follower".
    pub role: LocalizedMsg,
    pub kind: RoleKind,
    /// A short text below the node. Defaults to the node's stored value.
    pub caption: Option<LocalizedMsg>,
}

impl NodeReport {
    /// Creates a report without a caption.
    pub fn new(role: impl Into<LocalizedMsg>, kind: RoleKind) -> NodeReport {
        NodeReport {
            role: role.into(),
            kind,
            caption: None,
        }
    }
}

/// A protocol-independent copy of a node's log.
pub struct LogView {
    /// The slot of the first entry. Earlier slots are compacted.
    pub first_slot: Slot,
    /// Each command with the term (or ballot or epoch) in which it was written.
    pub entries: Vec<(u32, Command)>,
    /// What the entries in these slots change, if their commands do not say. Each has several
    /// wordings, longest first.
    pub changes: Vec<(Slot, Vec<LocalizedMsg>)>,
    /// The last entry that starts a change of the voters, during which both the old and the new ones decide.
    pub joint_entry: Option<JointEntry>,
    /// Formats a term using the protocol's word for it, such as term or epoch.
    pub term_label: fn(u32) -> LocalizedMsg,
    /// The node knows that all slots below this one are committed.
    pub commit_index: Slot,
    /// The later slots that it also knows to be committed, in a log that can have gaps.
    pub committed_after_gap: Vec<Slot>,
}

/// A log entry with a joint configuration.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct JointEntry {
    pub slot: Slot,
    pub old_voters: NodeSet,
    pub new_voters: NodeSet,
}

/// A part of a log that a message carries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LogTransfer {
    Entries {
        first_slot: Slot,
        first: Command,
        count: u32,
    },
    /// The state that results from all slots below `end`.
    Snapshot { end: Slot },
    /// No entries, but the news that all slots below `end` are committed.
    CommitIndex { end: Slot },
}

impl LogTransfer {
    pub fn entry(slot: Slot, command: Command) -> LogTransfer {
        LogTransfer::Entries {
            first_slot: slot,
            first: command,
            count: 1,
        }
    }

    /// Returns `None` if there are no entries.
    pub fn entries(entries: impl IntoIterator<Item = (Slot, Command)>) -> Option<LogTransfer> {
        let mut entries = entries.into_iter();
        let (first_slot, first) = entries.next()?;
        let count = 1 + entries.count() as u32;
        Some(LogTransfer::Entries {
            first_slot,
            first,
            count,
        })
    }
}

/// A protocol's description of one message.
pub struct MessageReport {
    /// A short label that starts with the name of the message.
    pub label: LocalizedMsg,
    /// Text key of a plain-language explanation.
    pub explanation: TextKey,
    pub kind: MessageKind,
    /// Index into [`ProtocolInfo::phases`]. `None` marks background traffic such as heartbeats,
    /// which the UI may hide.
    pub phase: Option<usize>,
    /// The term of a reply whose label has no room for it.
    pub reply_term: Option<u32>,
}

impl MessageReport {
    /// Creates a report. `phase` is an index such as [`EXCHANGE`], or [`BACKGROUND`].
    pub fn new(
        kind: MessageKind,
        phase: impl Into<Option<usize>>,
        label: impl Into<LocalizedMsg>,
        explanation: TextKey,
    ) -> MessageReport {
        MessageReport {
            label: label.into(),
            explanation,
            kind,
            phase: phase.into(),
            reply_term: None,
        }
    }

    /// Like [`MessageReport::new`], but labels `message` with the name of its variant.
    pub fn from_debug(
        kind: MessageKind,
        phase: impl Into<Option<usize>>,
        message: &impl Debug,
    ) -> MessageReport {
        let label = LocalizedMsg::plain(debug_text::name(message));
        MessageReport::new(kind, phase, label, key!("message.undescribed"))
    }

    /// Adds the term of a reply whose label has no room for it.
    pub fn in_term(self, term: u32) -> MessageReport {
        MessageReport {
            reply_term: Some(term),
            ..self
        }
    }
}

/// Creates a [`MessageReport`] from a [`MessageKind`] variant, a phase, and the key and arguments
/// of the label. The explanation has the label's key with the suffix `.hint`.
#[macro_export]
macro_rules! message_report {
    ($kind:ident, $phase:expr, $key:literal $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::inspect::MessageReport {
            label: quorate_core::msg!($key $(, $name = $value)*),
            explanation: quorate_core::key!(concat!($key, ".hint")),
            kind: $crate::view_model::MessageKind::$kind,
            phase: $phase.into(),
            reply_term: None,
        }
    };
}

/// The index of [`Phase::EXCHANGE`](crate::view_model::Phase::EXCHANGE) among the default phases.
pub const EXCHANGE: usize = 1;

/// The phase of background traffic such as heartbeats.
pub const BACKGROUND: Option<usize> = None;

/// Returns the time after the last fault within which every request should be answered, given the
/// protocol's base timeout. It allows for many rounds of elections.
pub fn response_deadline(timeout: Micros) -> Micros {
    Micros::from_millis(30_000).max(Micros(timeout.0 * 120))
}

/// `unsafe_setting!(register, quorums, ["read", "write"], PROPERTIES)` creates an unsafe setting with
/// the text keys `register.unsafe.quorums` and `register.unsafe.quorums.hint`.
#[macro_export]
macro_rules! unsafe_setting {
    ($protocol:ident, $id:ident, $params:expr, $violates:expr) => {{
        let text = $crate::param_key!($protocol, unsafe, $id);
        $crate::view_model::UnsafeSetting {
            params: &$params,
            name: text.name,
            hint: text.hint,
            violates: $violates,
            is_by_design: false,
        }
    }};
}

/// `phase!(raft, elect)` creates a phase with the text key `raft.phase.elect`.
#[macro_export]
macro_rules! phase {
    ($protocol:ident, $id:ident) => {
        $crate::view_model::Phase {
            name: quorate_core::key!(concat!(stringify!($protocol), ".phase.", stringify!($id))),
        }
    };
}
