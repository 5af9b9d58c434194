//! What a run says of itself, as data: whoever draws or judges it never sees a protocol's own types.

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

/// One line of history. Branch 0 is the one that the scenario's plan makes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct BranchId(pub u32);

/// A branch as a lane of the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct Lane {
    pub id: BranchId,
    /// From which branch and when it parted; `None` for branch 0.
    pub parent: Option<(BranchId, Moment)>,
    /// What was done to make it, as a sentence.
    pub name: Option<Say>,
    pub end: Moment,
}

/// A message in flight, for the canvas. Where it is follows from the three times.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Dot {
    pub message: MessageNo,
    pub from: Peer,
    pub to: Peer,
    /// How far it is, from 0 to 1, at the moment shown.
    pub progress: f32,
    pub tone: Tone,
    /// Index into the table of labels that [`Run::labels`](crate::Run::labels) returns.
    pub label: u16,
    /// Lost here a short while ago: drawn as a cross that fades (1 is fresh, 0 is gone).
    pub lost: Option<f32>,
    /// Waits at the door of a paused node.
    pub waiting: bool,
    pub background: bool,
}

/// A message's number within this run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct MessageNo(pub u32);

/// Everything about one message, for the inspector.
#[derive(Clone, PartialEq, Debug)]
pub struct MessageDetail {
    pub no: MessageNo,
    pub key: MessageKey,
    pub face: MessageFace,
    pub sent: Micros,
    pub due: Micros,
    pub fate: Fate,
    /// The event that sent it.
    pub cause: EventLine,
}

/// One event as a line of text, for the step read-out and the inspector.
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

/// A node as the stage needs it.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeDetail {
    pub id: NodeId,
    pub condition: Condition,
    /// It is down, and a restart will bring nothing back.
    pub disk_lost: bool,
    /// It stands for a service outside the cluster, which never fails: drawn as a box.
    pub is_service: bool,
    pub face: NodeFace,
    /// Timers that run, by name, and when each is due.
    pub timers: Vec<(Say, Micros)>,
    pub skew_permille: i16,
    /// What an administrator can sensibly tell it now.
    pub orders: Vec<(Say, Order)>,
    /// Where it runs a program that people see: at which lines it is, and whether it waits there.
    pub lines: Vec<(u32, bool)>,
    /// If it lies: what it is to whom.
    pub stories: Vec<(Peers, NodeFace)>,
}

/// A client as the stage needs it.
#[derive(Clone, PartialEq, Debug)]
pub struct ClientDetail {
    pub id: ClientId,
    /// The node that it turns to first in this run.
    pub asks: NodeId,
    /// What it waits for, whom it asked last, and how often it has asked.
    pub waiting: Option<(Command, NodeId, u32)>,
    /// Requests that wait for their turn.
    pub queued: usize,
    /// What it last learnt of each key.
    pub seen: Vec<Option<u32>>,
    /// What it has found, if it has just read.
    pub read: Option<Command>,
}

/// One direction of a link that is not as the network's settings say.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LinkFault {
    pub from: Peer,
    pub to: Peer,
    pub cut: bool,
    pub trouble: LinkTrouble,
}

/// Votes that come together around whoever counts them.
#[derive(Clone, PartialEq, Debug)]
pub struct Gathering {
    pub by: NodeId,
    /// Whose votes are counted, its own among them.
    pub members: NodeSet,
    /// Those that were counted a moment ago, and when.
    pub fresh: Vec<(NodeId, Micros)>,
    /// So many votes are in, so many must be, out of so many.
    pub have: u8,
    pub need: u8,
    pub of: u8,
    pub outcome: Outcome,
    /// When it came to that.
    pub since: Micros,
}

/// What a node has heard: from each node the value that it told last.
#[derive(Clone, PartialEq, Debug)]
pub struct Heard {
    pub node: NodeId,
    pub said: Vec<Option<u32>>,
    /// So many say the same, and whether those are enough.
    pub most: u8,
    pub enough: bool,
}

/// How far a gathering has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum Outcome {
    /// Votes are still coming.
    Open,
    /// No others can be reached.
    Short,
    /// There are enough for something else than a decision: a leader, a promise, a read.
    Quorum,
    Decided,
}

/// Everything on the stage but the messages in flight. Changes only when an event happens.
#[derive(Clone, PartialEq, Debug)]
pub struct Stage {
    pub nodes: Vec<NodeDetail>,
    pub clients: Vec<ClientDetail>,
    /// Sorted; only links with something wrong.
    pub faults: Vec<LinkFault>,
    /// Groups of nodes that can still talk, directly or through others, the largest first: more than one
    /// when cuts part the cluster.
    pub islands: Vec<NodeSet>,
    /// One for each island, as where everybody counts they would pile up; two where the same was decided
    /// differently.
    pub gatherings: Vec<Gathering>,
    /// What each honest node has heard; nothing where nobody lies.
    pub heard: Vec<Heard>,
    /// Where nodes build on each other's blocks.
    pub blocktree: Option<Blocktree>,
    pub scene: Scene,
    /// Whether the node that collects votes leads the others.
    pub is_led: bool,
    /// Whether a leader may confirm alone. Then the others are needed for choosing it only.
    pub leads_alone: bool,
}

impl Stage {
    /// Whether the nodes keep requests in order.
    pub fn has_logs(&self) -> bool {
        self.nodes.iter().any(|node| node.face.log.is_some())
    }

    /// The layout that comes after another: not every protocol keeps a log.
    pub fn layout_after(&self, layout: Layout) -> Layout {
        match layout {
            // A tree of blocks has one that shows it.
            _ if self.blocktree.is_some() => layout,
            Layout::Ring => Layout::Chart,
            Layout::Chart if self.has_logs() => Layout::Logs,
            Layout::Chart | Layout::Logs => Layout::Ring,
        }
    }

    /// For each client the node that it turns to first.
    pub fn asked(&self) -> Vec<NodeId> {
        self.clients.iter().map(|client| client.asks).collect()
    }

    /// Whether the network is in several parts.
    pub fn is_split(&self) -> bool {
        self.islands.len() > 1
    }

    /// Whether something is still on its way to its place, and not only messages.
    pub fn is_moving(&self) -> bool {
        self.blocktree.as_ref().is_some_and(Blocktree::is_moving)
    }

    /// Nodes that run.
    pub fn up(&self) -> NodeSet {
        let up = |node: &&NodeDetail| node.condition == Condition::Up;
        self.nodes.iter().filter(up).map(|node| node.id).collect()
    }

    /// Whether the cuts leave this node outside the largest island.
    pub fn is_cut_off(&self, node: NodeId) -> bool {
        cut_off(&self.islands)
            .iter()
            .any(|island| island.contains(node))
    }
}

/// The islands outside the largest. Of two as large neither is it, so that both are cut off.
pub fn cut_off(islands: &[NodeSet]) -> &[NodeSet] {
    let even = matches!(islands, [first, second, ..] if first.len() == second.len());
    islands.get(usize::from(!even)..).unwrap_or_default()
}

/// How a promise stands at the moment shown.
#[derive(Clone, PartialEq, Debug)]
pub struct PromiseState {
    pub promise: Promise,
    pub standing: Standing,
    /// Why, in a sentence.
    pub why: Say,
    /// The moment it broke, for a jump there. Step 0 where it broke with time and by no event.
    pub broken_at: Option<Moment>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum Standing {
    /// Always: not broken so far. Eventually: nothing is owed now.
    Holds,
    /// Owed and still possible, or a sometimes that has not been seen.
    Pending,
    /// Eventually, and not possible before something heals.
    Waits,
    /// Sometimes: seen.
    Reached,
    Broken,
    /// These settings do not promise it.
    NotMade,
}

impl Standing {
    /// A word for files and attributes; never shown as it is.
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

/// One operation as a client saw it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Seen {
    pub client: ClientId,
    pub number: u32,
    pub command: Command,
    pub asked: Micros,
    pub answered: Option<(Micros, Response)>,
    /// It is one of those that contradict each other.
    pub clashes: bool,
}

impl Seen {
    /// How it ended as data has it, and the value that a read was told.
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

/// A message as an arrow of the space-time diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Arrow {
    pub message: MessageNo,
    pub from: Peer,
    pub to: Peer,
    pub sent: Micros,
    /// When it arrived, was lost, or is due.
    pub end: Micros,
    /// How far it came, from 0 to 1: less than 1 when it was lost on the way.
    pub reach: f32,
    pub lost: bool,
    pub tone: Tone,
    pub background: bool,
}

/// Something to mark on the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct Mark {
    pub moment: Moment,
    /// On whose line; `None` for the whole cluster.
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
    /// Links were cut or mended, a skew was set: done to the network or a node.
    Fault,
    Healed,
    Asked,
    Decided,
    Answered,
    Leads,
    /// A promise broke here.
    Broke,
    GaveUp,
    /// An administrator told a node something.
    Ordered,
}

/// A time during which something was wrong, for a band over the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct Band {
    pub from: Micros,
    /// `None` while it lasts.
    pub to: Option<Micros>,
    pub peer: Option<Peer>,
    pub what: Say,
}

/// The time of a leader: until another one leads, or it goes down.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Reign {
    pub leader: NodeId,
    pub term: u32,
    pub from: Micros,
    /// `None` while it lasts.
    pub to: Option<Micros>,
}

/// What was done between two times, and what came of it.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Timeline {
    pub marks: Vec<Mark>,
    pub bands: Vec<Band>,
    pub reigns: Vec<Reign>,
}

/// What is kept of a run. When there is more than the most, the oldest goes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Kept {
    /// Of all branches; what branches have in common counts for each.
    pub events: usize,
    pub most: usize,
    /// About so many bytes.
    pub bytes: usize,
    /// So many events of the branch shown were let go.
    pub gone: u64,
}
