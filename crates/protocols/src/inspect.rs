//! What a protocol says of itself, for people.
//!
//! A node says what it is and what it counts; a message, what it is called and which question it answers.
//! From that [`crate::view_model::node`] and [`crate::view_model::summary`] make all that is on show: roles, arcs, dial, chart,
//! inspector and the sentence on the present. What a cluster can still do is not said here: the simulator is asked.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Order, RequestId};

use crate::extensions::{DecisionLabels, LogLabels};
use crate::view_model::input::Last;
use crate::view_model::{Field, Promise, Spec, Tone};
use crate::{PropertyId, Protocol, Slot};

/// A protocol that can be shown.
pub trait Teach: Protocol {
    /// What a node can ask the others: for their votes in a term, for copies of a slot.
    type Question: Clone + std::fmt::Debug;

    /// Its phases, promises and essay. Settings and rules are added by whoever has read them.
    fn spec(&self) -> Spec;

    /// Returns the labels for slots and decided values.
    fn labels(&self) -> &dyn DecisionLabels {
        &LogLabels
    }

    /// What a node is, by what it knows itself.
    fn node(
        &self,
        me: NodeId,
        durable: &Self::Durable,
        volatile: &Self::Volatile,
    ) -> Face<Self::Question>;

    /// Who must hold what is decided, and how many of them, where a leader knows better than
    /// [`Spec::keeps`].
    fn kept_by(&self, _leader: &Self::Durable) -> Option<(NodeSet, u8)> {
        None
    }
    /// The latest term that a node knows of, where each has one leader.
    fn term(&self, _durable: &Self::Durable) -> Option<u64> {
        None
    }

    /// A node's log, where it keeps one.
    fn log(&self, _durable: &Self::Durable, _volatile: &Self::Volatile) -> Option<ShownLog> {
        None
    }

    /// Where a node may be at work on a request and count nothing for it: whether it is.
    fn works_on(&self, _volatile: &Self::Volatile, _request: RequestId) -> bool {
        false
    }

    /// How a message between nodes is called.
    fn message(&self, message: &Self::Message) -> Label;

    /// Whether a message says yes or no to a question of its receiver; `None` when it is about
    /// something else.
    fn answer(&self, message: &Self::Message, question: &Self::Question) -> Option<bool>;

    /// What was asked to decide this, where votes that come late can be told from other messages.
    fn question_of(&self, _last: &Last) -> Option<Self::Question> {
        None
    }

    /// Where not just any so many answers to a question are enough: groups of which one must say yes
    /// as a whole.
    fn groups(&self, _question: &Self::Question) -> Vec<NodeSet> {
        Vec::new()
    }

    /// Where nobody who has said no says yes the next time: what it means that too many have.
    fn in_vain(&self, _question: &Self::Question) -> Option<Say> {
        None
    }

    fn timer(&self, timer: Self::Timer) -> Say;
    /// Where a node tries to lead when this timer expires: the longest that it runs.
    fn election(&self, _timer: Self::Timer) -> Option<Micros> {
        None
    }

    /// What an administrator can sensibly tell this node now, while these are up.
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

/// A node as it sees itself.
pub struct Face<Q> {
    pub role: Say,
    /// [`Tone::Accent`] for who leads or, where nobody does, for who asks for something.
    pub tone: Tone,
    /// A few words under the node. Without them it shows what it has stored.
    pub caption: Option<Say>,
    /// What it counts answers to, the most important first.
    pub counts: Vec<Count<Q>>,
    /// What only this protocol knows of it, for the inspector.
    pub fields: Vec<Field>,
}

impl<Q> Face<Q> {
    /// The same with other names for its questions.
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

/// What a node keeps in order.
pub struct ShownLog {
    /// What comes before is folded.
    pub first: Slot,
    /// Each with the number of the attempt in which it was written.
    pub entries: Vec<(u32, Command)>,
    /// What the protocol calls such an attempt: a term, a ballot, an epoch.
    pub attempt: fn(u32) -> Say,
    /// All slots below are committed, as far as this node knows.
    pub commit: Slot,
}

/// Answers to one question, as a node has counted them.
pub struct Count<Q> {
    pub question: Q,
    /// What is counted: "votes for x = 7".
    pub what: Say,
    /// Which box of the chart it belongs to.
    pub phase: usize,
    /// The term or ballot it belongs to: of two counts the later one matters.
    pub age: u64,
    /// Whose client waits for it.
    pub request: Option<RequestId>,
    pub yes: NodeSet,
    pub no: NodeSet,
    /// So many of these must say yes.
    pub members: NodeSet,
    pub need: u8,
    /// A node that counts for several, and for how many.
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

/// A message as people call it.
pub struct Label {
    pub text: Say,
    pub tone: Tone,
    /// Which box of the chart it belongs to; `None` for what is sent again and again while nothing
    /// happens, which may be hidden.
    pub phase: Option<usize>,
    pub fields: Vec<Field>,
}

/// A line of an inspector with a number.
pub fn number(name: Say, n: impl Into<i64>) -> Field {
    let value = quorate_core::say!("plain.number", n = n.into());
    Field { name, value }
}

/// A line of an inspector with a node.
pub fn who(name: Say, node: NodeId) -> Field {
    let value = quorate_core::say!("plain.node", who = node);
    Field { name, value }
}

/// How long after the last fault every request should be answered, where nodes wait for each other's word for
/// so long: that is enough for many an election.
pub fn answer_within(patience: Micros) -> Micros {
    Micros::from_millis(30_000).max(Micros(patience.0 * 120))
}

/// `promise!(agreement, Agreement)`: the promise of that name, with the texts `promise.agreement.name`
/// and `promise.agreement.hint`.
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

/// `spec!(raft)`: what is said of a protocol of that name if it says nothing else.
/// A second argument replaces the default essay key, `raft.essay`.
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

/// `phase!(raft, elect)`: a box of the chart, with the texts `raft.phase.elect` and its `.hint`.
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

/// The promises that protocols choose from. Who checks them is in `check`.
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
