//! Protocol-independent display data derived from a run.
//!
//! Renderers, exporters and assertions use these types and never see a protocol's own state or
//! messages. The submodules implement the [`Run`](crate::Run) methods that build them.

pub mod blocktree;
pub mod cluster;
pub mod history;
pub mod property_status;
pub mod quorum_formation;
pub mod received_values;
pub mod spacetime;
pub mod status_line;
pub mod timeline;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer, Peers};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Order, Response};
use quorate_protocols::view_model::{Condition, MessageFace, NodeFace, Promise, Scene, Tone};
use quorate_sim::action::{Action, LinkTrouble, MessageKey};
pub use quorate_sim::observer::{Fate, Loss};
use quorate_sim::scenario::file::Layout;
pub use quorate_sim::scenario::tree::Moment;
use serde::{Deserialize, Serialize};

use blocktree::Blocktree;

/// The index of a branch. Branch 0 is the root, which follows the scenario's plan.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct BranchId(pub u32);

/// A branch as listed in the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct Lane {
    pub id: BranchId,
    /// The parent branch and fork position; `None` for the root.
    pub parent: Option<(BranchId, Moment)>,
    /// The user's name for the branch, or a description of the action that created it.
    pub name: Option<Say>,
    pub end: Moment,
}

/// A message as drawn between its sender and receiver.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Dot {
    pub message: MessageNo,
    pub from: Peer,
    pub to: Peer,
    /// The fraction of the path covered at the cursor.
    pub progress: f32,
    pub tone: Tone,
    /// Index into the table of labels that [`Run::labels`](crate::Run::labels) returns.
    pub label: u16,
    /// For a recently lost message, the opacity of its fading cross, from 1 to 0.
    pub lost: Option<f32>,
    /// The message is queued at a paused node.
    pub waiting: bool,
    pub background: bool,
}

/// A message's sequence number within a branch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct MessageNo(pub u32);

/// The details of one message, for the inspector.
#[derive(Clone, PartialEq, Debug)]
pub struct MessageDetail {
    pub no: MessageNo,
    pub key: MessageKey,
    pub face: MessageFace,
    pub sent: Micros,
    pub due: Micros,
    pub fate: Fate,
    /// The event that sent the message.
    pub cause: EventLine,
}

/// A one-line description of an event.
#[derive(Clone, PartialEq, Debug)]
pub struct EventLine {
    pub step: u64,
    pub at: Micros,
    pub kind: EventKind,
    pub what: Say,
}

/// The kind of event that an [`EventLine`] describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventKind {
    /// A message reached its recipient.
    Delivery,
    Intervention(Action),
    Other,
}

/// The display state of a node.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeDetail {
    pub id: NodeId,
    pub condition: Condition,
    /// The node is down and will restart with empty storage.
    pub disk_lost: bool,
    /// The node models an external service that never fails.
    pub is_service: bool,
    pub face: NodeFace,
    /// The name and due time of each pending timer.
    pub timers: Vec<(Say, Micros)>,
    pub skew_permille: i16,
    /// The admin commands that currently apply, with their labels.
    pub orders: Vec<(Say, Order)>,
    /// For a node that runs a user's program: its current source lines, and whether it is blocked
    /// at each.
    pub lines: Vec<(u32, bool)>,
    /// For a Byzantine node: the audience and state of each twin.
    pub stories: Vec<(Peers, NodeFace)>,
}

/// The display state of a client.
#[derive(Clone, PartialEq, Debug)]
pub struct ClientDetail {
    pub id: ClientId,
    /// The node that the client contacts first in this run.
    pub asks: NodeId,
    /// The pending command, the node last contacted, and the number of attempts.
    pub waiting: Option<(Command, NodeId, u32)>,
    /// The number of requests not yet sent.
    pub queued: usize,
    /// The last value observed for each key.
    pub seen: Vec<Option<u32>>,
    /// The key and value returned, as a write command, if the last request was a successful read.
    pub read: Option<Command>,
}

/// One direction of a link that is cut or degraded.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LinkFault {
    pub from: Peer,
    pub to: Peer,
    pub cut: bool,
    pub trouble: LinkTrouble,
}

/// The votes collected by one node toward a quorum.
#[derive(Clone, PartialEq, Debug)]
pub struct Gathering {
    pub by: NodeId,
    /// The nodes whose votes have been counted, including the collector.
    pub members: NodeSet,
    /// Recently counted votes and their times.
    pub fresh: Vec<(NodeId, Micros)>,
    /// The total weight of the votes so far.
    /// The weight required for a quorum.
    pub have: u8,
    /// The total weight of all voters.
    pub need: u8,
    pub of: u8,
    pub outcome: Outcome,
    /// The time of the vote that led to this state.
    pub since: Micros,
}

/// One row of the received-values matrix.
#[derive(Clone, PartialEq, Debug)]
pub struct Heard {
    pub node: NodeId,
    /// The last value received from each node.
    pub said: Vec<Option<u32>>,
    /// The size of the largest group of equal values.
    pub most: u8,
    /// Whether that group is a quorum.
    pub enough: bool,
}

/// The progress of a quorum formation.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum Outcome {
    /// More votes may arrive.
    Open,
    /// Too few votes, and no further voter is reachable.
    Short,
    /// A quorum for something other than a decision, such as an election, a Paxos promise or a
    /// read.
    Quorum,
    Decided,
}

/// The display state of the whole cluster, except for messages in flight.
#[derive(Clone, PartialEq, Debug)]
pub struct Stage {
    pub nodes: Vec<NodeDetail>,
    pub clients: Vec<ClientDetail>,
    /// Sorted.
    pub faults: Vec<LinkFault>,
    /// The connected components of the network, largest first.
    pub islands: Vec<NodeSet>,
    /// At most one per component, to avoid clutter in leaderless protocols, plus any quorum that
    /// made a conflicting decision.
    pub gatherings: Vec<Gathering>,
    /// One row per honest node. Empty if no node is Byzantine.
    pub heard: Vec<Heard>,
    /// Present for blockchain protocols.
    pub blocktree: Option<Blocktree>,
    pub scene: Scene,
    /// Whether the node that collects votes is a leader.
    pub is_led: bool,
    /// Whether a leader may acknowledge writes alone, so that other nodes are needed only to elect
    /// it.
    pub leads_alone: bool,
}

impl Stage {
    /// Returns `true` if the protocol keeps a replicated log.
    pub fn has_logs(&self) -> bool {
        self.nodes.iter().any(|node| node.face.log.is_some())
    }

    /// Returns the next layout in the cycle, skipping those that do not apply to the protocol.
    pub fn layout_after(&self, layout: Layout) -> Layout {
        match layout {
            // A block tree has only one layout.
            _ if self.blocktree.is_some() => layout,
            Layout::Ring => Layout::Chart,
            Layout::Chart if self.has_logs() => Layout::Logs,
            Layout::Chart | Layout::Logs => Layout::Ring,
        }
    }

    /// Returns the node that each client contacts first.
    pub fn asked(&self) -> Vec<NodeId> {
        self.clients.iter().map(|client| client.asks).collect()
    }

    pub fn is_split(&self) -> bool {
        self.islands.len() > 1
    }

    /// Returns `true` if something other than a message is being animated.
    pub fn is_moving(&self) -> bool {
        self.blocktree.as_ref().is_some_and(Blocktree::is_moving)
    }

    /// Returns the running nodes.
    pub fn up(&self) -> NodeSet {
        let up = |node: &&NodeDetail| node.condition == Condition::Up;
        self.nodes.iter().filter(up).map(|node| node.id).collect()
    }

    /// Returns `true` if a partition leaves `node` outside the unique largest component.
    pub fn is_cut_off(&self, node: NodeId) -> bool {
        cut_off(&self.islands)
            .iter()
            .any(|island| island.contains(node))
    }
}

/// Returns all components but the largest, or all of them if the largest two are tied. Expects them
/// sorted largest first.
pub fn cut_off(islands: &[NodeSet]) -> &[NodeSet] {
    let even = matches!(islands, [first, second, ..] if first.len() == second.len());
    islands.get(usize::from(!even)..).unwrap_or_default()
}

/// The status of a property at the cursor.
#[derive(Clone, PartialEq, Debug)]
pub struct PromiseState {
    pub promise: Promise,
    pub standing: Standing,
    /// An explanation of the status.
    pub why: Say,
    /// Where the property was violated. The step is 0 if a deadline passed rather than an event
    /// causing it.
    pub broken_at: Option<Moment>,
}

/// Whether a safety, liveness or reachability property is satisfied.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum Standing {
    /// Safety: not violated so far. Liveness: nothing is outstanding.
    Holds,
    /// Liveness: outstanding but still possible. Reachability: not yet reached. Also used when a
    /// check is inconclusive.
    Pending,
    /// Liveness: cannot be satisfied until a fault is repaired.
    Waits,
    /// Reachability: observed.
    Reached,
    Broken,
    /// The protocol does not guarantee the property with these settings.
    NotMade,
}

impl Standing {
    /// Returns the stable identifier used in files and HTML attributes.
    pub fn word(self) -> &'static str {
        match self {
            Standing::Holds => "holds",
            Standing::Pending => "pending",
            Standing::Waits => "waits",
            Standing::Reached => "reached",
            Standing::Broken => "broken",
            Standing::NotMade => "not_made",
        }
    }
}

/// An operation in the client history.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Seen {
    pub client: ClientId,
    pub number: u32,
    pub command: Command,
    pub asked: Micros,
    pub answered: Option<(Micros, Response)>,
    /// The operation is involved in a linearizability violation.
    pub clashes: bool,
}

impl Seen {
    /// Returns the outcome's identifier for exports, and the value returned by a read.
    pub fn outcome(&self) -> (&'static str, Option<u32>) {
        match self.answered.map(|(_, response)| response) {
            Some(Response::Done { value }) => ("done", value),
            Some(Response::Swapped { worked: true }) => ("swapped", None),
            Some(Response::Swapped { worked: false }) => ("not swapped", None),
            Some(Response::Failed) => ("failed", None),
            Some(Response::Unsure) => ("unknown", None),
            Some(Response::Redirect(_) | Response::Busy) | None => ("open", None),
        }
    }
}

/// A message in the space-time diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Arrow {
    pub message: MessageNo,
    pub from: Peer,
    pub to: Peer,
    pub sent: Micros,
    /// When the message arrived, was lost, or is due.
    pub end: Micros,
    /// The fraction of the path covered; less than 1 if the message was lost in transit.
    pub reach: f32,
    pub lost: bool,
    pub tone: Tone,
    pub background: bool,
}

/// A point event on the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct Mark {
    pub moment: Moment,
    /// The affected endpoint, or `None` for the whole cluster.
    pub peer: Option<Peer>,
    pub kind: MarkKind,
    pub what: Say,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum MarkKind {
    Killed,
    Restarted,
    Paused,
    Resumed,
    /// Any other injected fault, such as a cut link or clock skew.
    Fault,
    Healed,
    Asked,
    Decided,
    Answered,
    Leads,
    /// A property was violated.
    Broke,
    /// A node abandoned or rolled back an entry.
    GaveUp,
    /// A node received an admin command.
    Ordered,
}

/// An interval on the timeline during which a fault was active.
#[derive(Clone, PartialEq, Debug)]
pub struct Band {
    pub from: Micros,
    /// `None` while the fault is active.
    pub to: Option<Micros>,
    pub peer: Option<Peer>,
    pub what: Say,
}

/// An interval of leadership, which ends when the leader crashes or another is elected.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Reign {
    pub leader: NodeId,
    pub term: u32,
    pub from: Micros,
    /// `None` while the node still leads.
    pub to: Option<Micros>,
}

/// The markers, faults and leaders within a time range.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Timeline {
    pub marks: Vec<Mark>,
    pub bands: Vec<Band>,
    pub reigns: Vec<Reign>,
}

/// How much history a run retains.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Kept {
    /// Events retained across all branches. A shared prefix counts once per branch.
    pub events: usize,
    /// Above this many events, the oldest are discarded.
    pub most: usize,
    /// Approximate memory use.
    pub bytes: usize,
    /// Events discarded from the current branch.
    pub gone: u64,
}
