//! What a node, a message and the whole cluster look like right now, and what a protocol is: data that any
//! page can draw. The page has no branch per protocol because all it needs is here.

pub mod blocktree;
pub mod input;
pub mod node;
pub mod phases;
pub mod summary;
pub mod tally;

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::key;
use quorate_core::localized::Say;
use quorate_core::op::Command;
use serde::{Deserialize, Serialize};

use crate::common::intersection::Overlap;
use crate::params::{ParamSpec, Params};
use crate::{PropertyId, PropertyKind, Slot};
use phases::Progress;
pub use tally::Tally;

/// What a colour means. The page gives each a colour and a second sign (shape, text, pattern).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum Tone {
    Plain,
    Accent,
    Yes,
    No,
    Wait,
    Dead,
    Client,
}

/// Whether a node can act at all.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum Condition {
    Up,
    Paused,
    Down,
}

/// One line of an inspector: a name and a value.
#[derive(Clone, PartialEq, Debug)]
pub struct Field {
    pub name: Say,
    pub value: Say,
}

/// A node as the stage and the inspector show it.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeFace {
    pub role: Say,
    pub tone: Tone,
    /// A few words under the node; `None` for nothing worth saying.
    pub caption: Option<Say>,
    /// Worn as arcs by a node that is collecting votes.
    pub tally: Option<Tally>,
    pub fields: Vec<Field>,
    /// Where it keeps requests in order.
    pub log: Option<LogFace>,
}

/// The end of a log, as the stage shows it.
#[derive(Clone, PartialEq, Debug)]
pub struct LogFace {
    /// The slot of the first entry here.
    pub first: Slot,
    pub entries: Vec<LogEntry>,
    /// All slots below are committed, as far as this node knows.
    pub commit: Slot,
}

#[derive(Clone, PartialEq, Debug)]
pub struct LogEntry {
    /// The number of the attempt (a term, a ballot, an epoch) in which it was written, and its name.
    pub attempt: u32,
    pub name: Say,
    pub command: Command,
}

impl LogFace {
    /// What stands in a slot. Attempts count from 1: where there was none, nothing has reached this node.
    pub fn get(&self, slot: Slot) -> Option<&LogEntry> {
        let entry = self.entries.get(slot.checked_sub(self.first)? as usize);
        entry.filter(|entry| entry.attempt > 0)
    }

    /// The slot after the last entry.
    pub fn end(&self) -> Slot {
        self.first + self.entries.len() as Slot
    }
}

/// A message as the stage and the inspector show it.
#[derive(Clone, PartialEq, Debug)]
pub struct MessageFace {
    pub label: Say,
    pub tone: Tone,
    pub fields: Vec<Field>,
    /// Sent again and again while nothing happens: may be hidden or folded.
    pub background: bool,
}

/// The state of the cluster, as the status line shows it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum VerdictKind {
    Idle,
    Working,
    Committed,
    Blocked,
    Broken,
}

/// One plain sentence on what is happening, and why.
#[derive(Clone, PartialEq, Debug)]
pub struct Verdict {
    pub kind: VerdictKind,
    pub head: Say,
    pub body: Say,
    pub more: Option<Say>,
}

/// What is going on in the cluster as a whole.
#[derive(Clone, PartialEq, Debug)]
pub struct Scene {
    /// How far what is under way has come in the chart of [`Spec::phases`].
    pub progress: Progress,
    pub verdict: Verdict,
    /// The quorum being collected (or the last one collected), for the hemicycle.
    pub tally: Option<Tally>,
    /// Who collects it: drawn as coordinator in the chart layout.
    pub coordinator: Option<NodeId>,
}

/// One box of a phase chart.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Phase {
    /// Key of its name.
    pub name: TextKey,
    /// Key of a sentence on what happens there.
    pub hint: TextKey,
}

impl Phase {
    /// A client's request is on its way.
    pub const REQUEST: Phase = Phase {
        name: key!("phase.request"),
        hint: key!("phase.request.hint"),
    };
    /// The client is being told.
    pub const ANSWER: Phase = Phase {
        name: key!("phase.answer"),
        hint: key!("phase.answer.hint"),
    };
}

/// One rule that can be broken on purpose.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Rule {
    /// Its name in scenario files.
    pub id: &'static str,
    /// Key of its label; `hint` says which promise it breaks and where the documents have it.
    pub name: TextKey,
    pub hint: TextKey,
    /// The properties that disabling the rule can violate.
    pub breaks: &'static [PropertyId],
}

/// A property that a protocol lists and the monitor reports on. See the constants in
/// [`crate::inspect`].
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Promise {
    pub id: PropertyId,
    /// Whether the protocol guarantees the property with its current parameters. If not, a violation
    /// is shown but does not count as a failure.
    pub guaranteed: bool,
    /// Key of its name.
    pub name: TextKey,
    /// Key of a sentence that explains it.
    pub hint: TextKey,
}

impl Promise {
    /// Returns the same property, guaranteed only if `guaranteed` is true.
    pub fn made(self, guaranteed: bool) -> Promise {
        Promise { guaranteed, ..self }
    }

    /// Returns whether this is a safety property that the protocol guarantees.
    pub fn is_invariant(&self) -> bool {
        self.guaranteed && self.id.kind() == PropertyKind::Always
    }
}

/// What a protocol is, for menus, forms and essays. Everything named here is a text key.
#[derive(Clone, PartialEq, Debug)]
pub struct Spec {
    /// Its name in scenario files.
    pub id: &'static str,
    pub name: TextKey,
    pub essay: TextKey,
    /// What the simulation leaves out.
    pub simplified: &'static [TextKey],
    pub params: Vec<ParamSpec>,
    /// The rules that can be broken with these parameters.
    pub rules: Vec<Rule>,
    /// The phase chart with these parameters.
    pub phases: Vec<Phase>,
    pub promises: Vec<Promise>,
    /// Whether clients can read, too.
    pub reads: bool,
    /// Whether clients can compare and set.
    pub swaps: bool,
    /// Whether clients can append.
    pub appends: bool,
    /// Which kinds of quorum are to share a node.
    pub overlaps: Vec<Overlap>,
    /// How long after the last fault every request should be answered.
    pub answer_within: Micros,
    /// Whether a node must lead before anything is decided.
    pub led: bool,
    /// What such a node is called.
    pub leader: TextKey,
    /// So many nodes must hold a decision to keep it.
    pub keeps: u8,
    /// Where something is on disk need not be plain to see.
    pub hides: bool,
}

impl Spec {
    /// Whether a node that leads may confirm what the others never hear of.
    pub fn leads_alone(&self) -> bool {
        self.led && self.may_lose_commits()
    }

    /// Returns whether the current parameters give up the survival of committed values.
    pub(crate) fn may_lose_commits(&self) -> bool {
        let mut promises = self.promises.iter();
        promises.any(|promise| promise.id == PropertyId::Survival && !promise.guaranteed)
    }

    /// What is to lead, as a word.
    pub fn leader(&self) -> Say {
        self.leader.into()
    }

    /// Lets go of what is kept for parameters not on show: it could refuse a change where nobody sees
    /// why.
    pub fn forget_hidden(&self, params: &mut Params) {
        for hidden in self.params.iter().filter(|param| param.hidden) {
            params.remove(hidden.id);
        }
    }
}
