//! Protocol introspection for the UI.
//!
//! Through [`Inspect`], a protocol reports each node's role and vote counts, labels its messages,
//! and tells which vote a message belongs to. `view_model::node` and `view_model::summary` derive
//! everything on screen from these reports. Availability is not reported here; it is determined by
//! simulation.
//!
//! These methods run for every event, so they must be cheap. The variables and message fields that
//! only the inspector shows are listed by `fields`.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command, RequestId};

use crate::extensions::{ChainView, DecisionLabels, LogLabels, SourceView};
use crate::view_model::{ProtocolInfo, SemanticColor};
use crate::{PropertyId, Protocol, Slot};

/// A protocol that can describe its state for display.
pub trait Inspect: Protocol {
    /// Identifies what a node is collecting votes on, such as its election in a term or the
    /// replication of a slot.
    type VoteSubject: Clone + std::fmt::Debug;

    /// Returns the protocol's metadata. The caller fills in `params` and `rules` from the
    /// `ParamReader` that built the protocol.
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

    /// Describes a node, using only its local state.
    fn describe_node(
        &self,
        me: NodeId,
        durable: &Self::Durable,
        volatile: &Self::Volatile,
    ) -> NodeReport<Self::VoteSubject>;

    /// Returns the latest term that the node has seen, if the protocol has one leader per term.
    fn term(&self, _durable: &Self::Durable) -> Option<u64> {
        None
    }

    /// Returns the node's log, if the protocol has one.
    fn log_view(&self, _durable: &Self::Durable, _volatile: &Self::Volatile) -> Option<LogView> {
        None
    }

    /// Returns the node's view of the chain, if the protocol is a blockchain.
    fn chain_view<'a>(
        &'a self,
        _me: NodeId,
        _durable: &'a Self::Durable,
        _volatile: &'a Self::Volatile,
    ) -> Option<Box<dyn ChainView + 'a>> {
        None
    }

    /// Returns the node's position in the source code, if the user wrote the protocol.
    fn source_view(
        &self,
        _durable: &Self::Durable,
        _volatile: &Self::Volatile,
    ) -> Option<SourceView> {
        None
    }

    /// Returns whether the node is processing `request` without collecting votes for it.
    fn is_processing(&self, _volatile: &Self::Volatile, _request: RequestId) -> bool {
        false
    }

    /// Describes a message between nodes.
    fn describe_message(&self, message: &Self::Message) -> MessageReport;

    /// Returns whether `message` is a vote for or against `subject`, or `None` if it is unrelated.
    fn vote_in(&self, message: &Self::Message, subject: &Self::VoteSubject) -> Option<bool>;

    /// Returns the quorums for `subject` as explicit sets of nodes. The vote succeeds once every
    /// member of one set has voted yes. Empty if any set with enough votes is a quorum.
    fn explicit_quorums(&self, _subject: &Self::VoteSubject) -> Vec<NodeSet> {
        Vec::new()
    }

    /// Returns the message to show when rejections have made a quorum impossible, or `None` if a
    /// node that rejected may still vote yes.
    fn rejection_reason(&self, _subject: &Self::VoteSubject) -> Option<LocalizedMsg> {
        None
    }

    /// Returns the display name of a timer.
    fn timer_label(&self, timer: Self::Timer) -> LocalizedMsg;
    /// Returns the maximum duration of `timer` if it is an election timer.
    fn max_election_timeout(&self, _timer: Self::Timer) -> Option<Micros> {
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
pub struct NodeReport<Subject> {
    /// The name of the node's role, such as "leader" or "follower".
    pub role: LocalizedMsg,
    /// [`SemanticColor::Accent`] marks the leader or, in a leaderless protocol, a node coordinating
    /// a request.
    pub color: SemanticColor,
    /// A short text below the node. Defaults to the node's stored value.
    pub caption: Option<LocalizedMsg>,
    /// The votes that the node is collecting, most important first.
    pub counts: Vec<VoteCount<Subject>>,
}

impl<Subject> NodeReport<Subject> {
    /// Converts the subject of each vote count.
    pub fn map<Mapped>(self, convert: impl Fn(Subject) -> Mapped) -> NodeReport<Mapped> {
        let counts = self.counts.into_iter();
        NodeReport {
            counts: counts.map(|count| count.map(&convert)).collect(),
            role: self.role,
            color: self.color,
            caption: self.caption,
        }
    }
}

/// A protocol-independent copy of a node's log.
pub struct LogView {
    /// The slot of the first entry. Earlier slots are compacted.
    pub first_slot: Slot,
    /// Each command with the term (or ballot or epoch) in which it was written.
    pub entries: Vec<(u32, Command)>,
    /// Formats a term using the protocol's word for it, such as term or epoch.
    pub term_label: fn(u32) -> LocalizedMsg,
    /// The node knows that all slots below this one are committed.
    pub commit_index: Slot,
}

/// The votes that a node has received on one subject.
pub struct VoteCount<Subject> {
    pub subject: Subject,
    /// A title such as "votes for x = 7".
    pub title: LocalizedMsg,
    /// Index into [`ProtocolInfo::phases`].
    pub phase: usize,
    /// The term or ballot of the vote. The summary prefers counts with a higher value.
    pub term: u64,
    /// The client request that is waiting for this vote.
    pub request: Option<RequestId>,
    /// The nodes that have voted yes.
    pub yes: NodeSet,
    pub no: NodeSet,
    /// The nodes that are eligible to vote.
    pub members: NodeSet,
    /// The number of yes votes that form a quorum.
    pub quorum_size: u8,
    /// The node that has more than one vote, if any, and its number of votes.
    pub weighted_voter: Option<(NodeId, u8)>,
}

impl<Subject> VoteCount<Subject> {
    fn map<Mapped>(self, convert: impl Fn(Subject) -> Mapped) -> VoteCount<Mapped> {
        VoteCount {
            subject: convert(self.subject),
            title: self.title,
            phase: self.phase,
            term: self.term,
            request: self.request,
            yes: self.yes,
            no: self.no,
            members: self.members,
            quorum_size: self.quorum_size,
            weighted_voter: self.weighted_voter,
        }
    }
}

/// A protocol's description of one message.
pub struct MessageReport {
    /// A short label that starts with the name of the message.
    pub label: LocalizedMsg,
    /// Text key of a plain-language explanation.
    pub explanation: TextKey,
    pub color: SemanticColor,
    /// Index into [`ProtocolInfo::phases`]. `None` marks background traffic such as heartbeats,
    /// which the UI may hide.
    pub phase: Option<usize>,
}

/// Creates a [`MessageReport`] from a [`SemanticColor`] variant, a phase, and the key and arguments
/// of the label. The explanation has the label's key with the suffix `.hint`.
#[macro_export]
macro_rules! message_report {
    ($color:ident, $phase:expr, $key:literal $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::inspect::MessageReport {
            label: quorate_core::msg!($key $(, $name = $value)*),
            explanation: quorate_core::key!(concat!($key, ".hint")),
            color: $crate::view_model::SemanticColor::$color,
            phase: $phase.into(),
        }
    };
}

/// The phase of background traffic such as heartbeats.
pub const BACKGROUND: Option<usize> = None;

/// Returns the time after the last fault within which every request should be answered, given the
/// protocol's base timeout. It allows for many rounds of elections.
pub fn response_deadline(timeout: Micros) -> Micros {
    Micros::from_millis(30_000).max(Micros(timeout.0 * 120))
}

/// `protocol_info!(self, raft)` creates the default [`ProtocolInfo`] for the protocol `raft`. A third
/// argument replaces the default description key, `raft.description`.
#[macro_export]
macro_rules! protocol_info {
    ($self:expr, $protocol:ident) => {
        $crate::protocol_info!(
            $self,
            $protocol,
            quorate_core::key!(concat!(stringify!($protocol), ".description"))
        )
    };
    ($self:expr, $protocol:ident, $description:expr) => {
        $crate::view_model::ProtocolInfo {
            id: stringify!($protocol),
            name: quorate_core::key!(concat!(stringify!($protocol), ".name")),
            description: $description,
            simplifications: &[],
            params: Vec::new(),
            rules: Vec::new(),
            unsafe_settings: Vec::new(),
            phases: Vec::new(),
            properties: $crate::view_model::PropertyInfo::list($self),
            supports_read: true,
            supports_swap: false,
            supports_append: false,
            intersections: Vec::new(),
            response_deadline: quorate_core::ids::Micros::from_millis(30_000),
            has_leader: true,
            leader_name: quorate_core::key!("raft.role.leader"),
            term_name: quorate_core::key!("term_name.term"),
            decision_verb: quorate_core::key!("decided_name.committed"),
            commit_quorum_size: 1,
            has_opaque_storage: false,
        }
    };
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
        }
    }};
}

/// `phase!(raft, elect)` creates a phase with the text keys `raft.phase.elect` and
/// `raft.phase.elect.hint`.
#[macro_export]
macro_rules! phase {
    ($protocol:ident, $id:ident) => {
        $crate::view_model::Phase {
            name: quorate_core::key!(concat!(stringify!($protocol), ".phase.", stringify!($id))),
            hint: quorate_core::key!(concat!(
                stringify!($protocol),
                ".phase.",
                stringify!($id),
                ".hint"
            )),
        }
    };
}
