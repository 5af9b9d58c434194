//! Protocol introspection for the UI.
//!
//! Through [`Teach`], a protocol reports each node's role and vote counts, labels its messages, and
//! tells which vote a message belongs to. [`crate::view_model::node`] and
//! [`crate::view_model::summary`] derive everything on screen from these reports. Availability is
//! not reported here; it is determined by simulation.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Order, RequestId};

use crate::extensions::{DecisionLabels, LogLabels};
use crate::view_model::input::Last;
use crate::view_model::{Field, Promise, Spec, Tone};
use crate::{PropertyId, Protocol, Slot};

/// A protocol that can describe its state for display.
pub trait Teach: Protocol {
    /// Identifies what a node is collecting votes on, such as its election in a term or the
    /// replication of a slot.
    type Question: Clone + std::fmt::Debug;

    /// Returns the protocol's metadata. The caller fills in `params` and `rules` from the
    /// [`Form`](crate::param_reader::Form) that built the protocol.
    fn spec(&self) -> Spec;

    /// Returns the labels for slots and decided values.
    fn labels(&self) -> &dyn DecisionLabels {
        &LogLabels
    }

    /// Describes a node, using only its local state.
    fn node(
        &self,
        me: NodeId,
        durable: &Self::Durable,
        volatile: &Self::Volatile,
    ) -> Face<Self::Question>;

    /// Returns the nodes that store decisions and how many of them must store each one, according
    /// to the leader's state. Overrides [`Spec::keeps`].
    fn kept_by(&self, _leader: &Self::Durable) -> Option<(NodeSet, u8)> {
        None
    }
    /// Returns the latest term that the node has seen, if the protocol has one leader per term.
    fn term(&self, _durable: &Self::Durable) -> Option<u64> {
        None
    }

    /// Returns the node's log, if the protocol has one.
    fn log(&self, _durable: &Self::Durable, _volatile: &Self::Volatile) -> Option<ShownLog> {
        None
    }

    /// Returns whether the node is processing `request` without collecting votes for it.
    fn works_on(&self, _volatile: &Self::Volatile, _request: RequestId) -> bool {
        false
    }

    /// Describes a message between nodes.
    fn message(&self, message: &Self::Message) -> Label;

    /// Returns whether `message` is a vote for or against `question`, or `None` if it is unrelated.
    fn answer(&self, message: &Self::Message, question: &Self::Question) -> Option<bool>;

    /// Returns the subject of the vote that led to a decision, if votes that arrive after the
    /// decision can be told apart from other messages.
    fn question_of(&self, _last: &Last) -> Option<Self::Question> {
        None
    }

    /// Returns the explicit quorums for `question`, one of which must vote yes unanimously. Empty
    /// if any set with enough votes is a quorum.
    fn groups(&self, _question: &Self::Question) -> Vec<NodeSet> {
        Vec::new()
    }

    /// If rejections are final, returns the message to show once they make a quorum impossible.
    fn in_vain(&self, _question: &Self::Question) -> Option<Say> {
        None
    }

    /// Returns the display name of a timer.
    fn timer(&self, timer: Self::Timer) -> Say;
    /// Returns the maximum duration of `timer` if it is an election timer.
    fn election(&self, _timer: Self::Timer) -> Option<Micros> {
        None
    }

    /// Returns the admin commands to offer for this node, given the nodes that are up.
    fn orders(
        &self,
        _me: NodeId,
        _durable: &Self::Durable,
        _volatile: &Self::Volatile,
        _up: NodeSet,
    ) -> Vec<Order> {
        Vec::new()
    }
}

/// A protocol's description of one node.
pub struct Face<Q> {
    pub role: Say,
    /// [`Tone::Accent`] marks the leader or, in a leaderless protocol, a node coordinating a
    /// request.
    pub tone: Tone,
    /// A short text below the node. Defaults to the node's stored value.
    pub caption: Option<Say>,
    /// The votes that the node is collecting, most important first.
    pub counts: Vec<Count<Q>>,
    /// Protocol-specific rows for the inspector.
    pub fields: Vec<Field>,
}

impl<Q> Face<Q> {
    /// Converts the subject of each vote count.
    pub fn map<R>(self, name: impl Fn(Q) -> R) -> Face<R> {
        let counts = self.counts.into_iter();
        Face {
            counts: counts.map(|count| count.map(&name)).collect(),
            role: self.role,
            tone: self.tone,
            caption: self.caption,
            fields: self.fields,
        }
    }
}

/// A protocol-independent copy of a node's log.
pub struct ShownLog {
    /// The slot of the first entry. Earlier slots are compacted.
    pub first: Slot,
    /// Each command with the term (or ballot or epoch) in which it was written.
    pub entries: Vec<(u32, Command)>,
    /// Formats a term using the protocol's word for it: term, ballot or epoch.
    pub attempt: fn(u32) -> Say,
    /// The node knows that all slots below this one are committed.
    pub commit: Slot,
}

/// The votes that a node has received on one subject.
pub struct Count<Q> {
    pub question: Q,
    /// A title such as "votes for x = 7".
    pub what: Say,
    /// Index into [`Spec::phases`].
    pub phase: usize,
    /// The term or ballot of the vote. The summary prefers counts with a higher value.
    pub age: u64,
    /// The client request that is waiting for this vote.
    pub request: Option<RequestId>,
    pub yes: NodeSet,
    pub no: NodeSet,
    /// The nodes that are eligible to vote.
    pub members: NodeSet,
    /// The number of yes votes that form a quorum.
    pub need: u8,
    /// A node with several votes, and its weight.
    pub heavy: Option<(NodeId, u8)>,
}

impl<Q> Count<Q> {
    fn map<R>(self, name: impl Fn(Q) -> R) -> Count<R> {
        Count {
            question: name(self.question),
            what: self.what,
            phase: self.phase,
            age: self.age,
            request: self.request,
            yes: self.yes,
            no: self.no,
            members: self.members,
            need: self.need,
            heavy: self.heavy,
        }
    }
}

/// A protocol's description of one message.
pub struct Label {
    pub text: Say,
    pub tone: Tone,
    /// Index into [`Spec::phases`]. `None` marks background traffic such as heartbeats, which the
    /// UI may hide.
    pub phase: Option<usize>,
    pub fields: Vec<Field>,
}

/// Creates an inspector row that shows a number.
pub fn number(name: Say, n: impl Into<i64>) -> Field {
    let value = quorate_core::say!("plain.number", n = n.into());
    Field { name, value }
}

/// Creates an inspector row that shows a node.
pub fn who(name: Say, node: NodeId) -> Field {
    let value = quorate_core::say!("plain.node", who = node);
    Field { name, value }
}

/// Returns the time after the last fault within which every request should be answered, given the
/// protocol's base timeout. It allows for many rounds of elections.
pub fn answer_within(patience: Micros) -> Micros {
    Micros::from_millis(30_000).max(Micros(patience.0 * 120))
}

/// `promise!(agreement, Agreement)` defines a guaranteed property with the text keys
/// `promise.agreement.name` and `promise.agreement.hint`.
macro_rules! promise {
    ($id:ident, $variant:ident) => {
        Promise {
            id: PropertyId::$variant,
            guaranteed: true,
            name: quorate_core::key!(concat!("promise.", stringify!($id), ".name")),
            hint: quorate_core::key!(concat!("promise.", stringify!($id), ".hint")),
        }
    };
}

/// `spec!(raft)` creates the default [`Spec`] for the protocol `raft`. A second argument replaces
/// the default essay key, `raft.essay`.
#[macro_export]
macro_rules! spec {
    ($protocol:ident) => {
        $crate::spec!(
            $protocol,
            quorate_core::key!(concat!(stringify!($protocol), ".essay"))
        )
    };
    ($protocol:ident, $essay:expr) => {
        $crate::view_model::Spec {
            id: stringify!($protocol),
            name: quorate_core::key!(concat!(stringify!($protocol), ".name")),
            essay: $essay,
            simplified: &[],
            params: Vec::new(),
            rules: Vec::new(),
            phases: Vec::new(),
            promises: Vec::new(),
            reads: true,
            swaps: false,
            appends: false,
            overlaps: Vec::new(),
            answer_within: quorate_core::ids::Micros::from_millis(30_000),
            led: true,
            leader: quorate_core::key!("raft.role.leader"),
            keeps: 1,
            hides: false,
        }
    };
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

// The properties that protocols can list. `PropertyId` documents each of them.
pub const ONE_LEADER: Promise = promise!(one_leader, OneLeader);
pub const AGREEMENT: Promise = promise!(agreement, Agreement);
pub const SURVIVAL: Promise = promise!(survival, Survival);
pub const SPENT_ONCE: Promise = promise!(spent_once, SpentOnce);
pub const FENCED: Promise = promise!(fenced, Fenced);
pub const ONCE: Promise = promise!(once, Once);
pub const ASSERTED: Promise = promise!(asserted, Asserted);
pub const FINAL: Promise = promise!(final, Final);
pub const LINEARIZABLE: Promise = promise!(linearizable, Linearizable);
pub const SEQUENTIAL: Promise = promise!(sequential, Sequential);
pub const CONVERGES: Promise = promise!(converges, Converges);
pub const ANSWERED: Promise = promise!(answered, Answered);
pub const COMMITS: Promise = promise!(commits, Commits);
