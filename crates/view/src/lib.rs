//! Protocol-independent display data derived from a run.
//!
//! Renderers, exporters and assertions use these types and never see a protocol's own state or
//! messages. They are built by functions that take a [`Run`](quorate_run::Run). The `run` crate
//! does not depend on this one.
//!
//! The cursor is the position in the run that is currently shown. A step is one simulator event;
//! step numbers count them from the start.

mod advice;
pub mod blocktree;
mod cluster;
pub mod cluster_sizes;
pub mod contents;
pub mod count;
pub mod details;
pub mod expect;
mod fault_intervals;
pub mod flow;
mod focus;
mod history;
mod layers;
pub mod lies;
pub mod load;
pub mod logs;
pub mod manual;
mod narration;
mod node;
mod node_labels;
mod node_look;
pub mod outcome;
pub mod pace;
pub mod phases;
pub mod protocol_choices;
mod received_values;
pub mod request_row;
pub mod rules;
pub mod sequence;
pub mod shards;
mod sides;
mod snapshot;
pub mod spacetime;
pub mod spotlight;
mod standing;
pub mod status;
mod timeline;
pub mod wording;

use phases::PhaseChartState;
use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Endpoint, EndpointSet, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command, Response};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::MessageKind;
pub use quorate_protocol_api::view_model::TallyView;
use quorate_protocol_api::view_model::{MessageViewModel, NodeViewModel, SemanticColor};
use quorate_run::countdowns::LeaseCountdown;
use quorate_run::forecast::Effect;
use quorate_run::{LeaderTerm, MessageId, RunPosition};
use quorate_sim::action::{Action, MessageKey};
pub use quorate_sim::network::LinkFault;
pub use quorate_sim::observer::{DeliveryStatus, LossReason};
use quorate_sim::scenario::file::LayoutName;

use blocktree::Blocktree;
pub use cluster::{
    cluster_view, cluster_view_showing, diagnosed_cluster_view, in_flight_messages,
    probed_cluster_view,
};
use flow::FlowView;
pub use history::{
    arrows, condensed_timeline, last_event, message_detail, retained_event, timeline,
};
pub use layers::{Layer, Layers};
use load::LoadView;
use logs::LogFacts;
use manual::ManualView;
pub use narration::{Ending, NarrationStop, find_ending, is_caption_outdated, narrate};
pub use node_labels::{NodeLabels, UnappliedWrite, describe_lease};
pub use node_look::{NodeFill, NodeLook};
use outcome::ClientOutcome;
use shards::ShardView;
pub use sides::Side;
use spotlight::Spotlight;
pub use standing::Standing;
use wording::Vocabulary;

/// A message as drawn between its sender and receiver.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct InFlightMessage {
    pub message: MessageId,
    pub from: Endpoint,
    pub to: Endpoint,
    /// The fraction of the path covered at the cursor.
    pub progress: f32,
    pub kind: MessageKind,
    /// Index into the table of labels that [`Run::labels`](quorate_run::Run::labels) returns.
    pub label: u16,
    /// For a recently lost message, the opacity of the cross that marks the loss. It fades from 1
    /// to 0.
    pub lost: Option<f32>,
    /// Whether the message waits for a paused or busy node.
    pub queued: bool,
    /// Whether the message is routine traffic, such as a heartbeat.
    pub background: bool,
    /// How the message will change its receiver when it arrives, according to the run's forecast.
    pub effect: Option<Effect>,
}

/// The details of one message, for the inspector.
#[derive(Clone, PartialEq, Debug)]
pub struct MessageDetail {
    pub id: MessageId,
    pub key: MessageKey,
    pub view: MessageViewModel,
    pub sent_at: Micros,
    /// The scheduled arrival time, or `None` while the message waits for the user to deliver it in manual
    /// mode.
    pub due: Option<Micros>,
    pub status: DeliveryStatus,
    /// The event that sent the message.
    pub cause: EventSummary,
}

/// A one-line description of an event.
#[derive(Clone, PartialEq, Debug)]
pub struct EventSummary {
    pub step: u64,
    pub at: Micros,
    pub kind: EventKind,
    pub description: LocalizedMsg,
}

/// The kind of event that an [`EventSummary`] describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventKind {
    /// A message reached its recipient.
    Delivery,
    Action(Action),
    Other,
}

/// The display state of a node.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeDetail {
    pub id: NodeId,
    pub status: NodeStatus,
    /// Whether the node is down and will restart with empty storage.
    pub disk_lost: bool,
    /// Whether the node models an external service that never fails.
    pub is_service: bool,
    /// Whether the node keeps data, unlike a controller or a sentinel.
    pub stores_data: bool,
    pub standing: Standing,
    pub view: NodeViewModel,
    pub labels: NodeLabels,
    /// The most promising of the node's open tallies.
    pub tally: Option<TallyView>,
    /// The name and due time of each pending timer. In manual mode, the time that is left is measured from
    /// [`ClusterView::manual_since`].
    pub timers: Vec<(LocalizedMsg, Micros)>,
    /// How much slower (positive) or faster (negative) the node's clock runs, in thousandths.
    pub skew_permille: i16,
    /// Whether the node acts as the leader, although another has taken over in a later term.
    pub is_stale_leader: bool,
    /// Whether the node has been told to vote no.
    pub is_refusing: bool,
    /// The admin commands that currently apply, with their labels.
    pub admin_commands: Vec<(LocalizedMsg, AdminCommand)>,
    /// For a user-written Python protocol: the source line of each running coroutine, and whether
    /// the coroutine is waiting there.
    pub source_lines: Vec<(u32, bool)>,
    /// For a Byzantine node: the endpoints and state of each twin (a copy of the node that talks
    /// only to those endpoints).
    pub twins: Vec<(EndpointSet, NodeViewModel)>,
}

impl NodeDetail {
    /// Returns `true` if the node has been made Byzantine, even if it is down.
    pub fn is_byzantine(&self) -> bool {
        !self.twins.is_empty()
    }
}

/// The display state of a client.
#[derive(Clone, PartialEq, Debug)]
pub struct ClientDetail {
    pub id: ClientId,
    /// The node that the client contacts first in this run.
    pub default_node: NodeId,
    /// The node that gets the client's next request, unless there is a leader or the user chooses one.
    pub next_contact: NodeId,
    /// The node to which the client has last sent a request.
    pub last_contact: Option<NodeId>,
    /// The pending command, the node last contacted, and the number of attempts.
    pub pending: Option<(Command, NodeId, u32)>,
    /// The number of requests not yet sent.
    pub queued: usize,
    /// The last value observed for each key.
    pub last_seen: Vec<Option<u32>>,
    /// The last request and its response, unless that request is still pending.
    pub last_result: Option<(Command, Response)>,
    /// What the client knows about its latest request.
    pub outcome: ClientOutcome,
    /// The node on whose side of a partition the client is, or `None` if it reaches all sides.
    pub position: Option<NodeId>,
    /// The running nodes to which the client can send a request.
    pub reachable: NodeSet,
    /// Whether no action in a prepared run's schedule involves the client, and the user has not acted either.
    pub is_unused: bool,
}

/// The values that one node has received from the other nodes. The UI shows it as one row of a
/// matrix, which reveals a Byzantine node that tells other nodes different things.
#[derive(Clone, PartialEq, Debug)]
pub struct ReceivedValues {
    pub node: NodeId,
    /// The last value received from each node.
    pub values: Vec<Option<u32>>,
    /// The size of the largest group of equal values.
    pub max_matching: u8,
    /// Whether the largest group of equal values is a quorum.
    pub is_quorum: bool,
}

/// The display state of the whole cluster, except for messages in flight.
#[derive(Clone, PartialEq, Debug)]
pub struct ClusterView {
    pub nodes: Vec<NodeDetail>,
    pub clients: Vec<ClientDetail>,
    /// The links that are cut or degraded, in link order.
    pub faults: Vec<LinkFault>,
    /// The leases that have not expired, with the time that they had left when this view was built.
    pub leases: Vec<LeaseCountdown>,
    /// Whether the protocol is a Python program, whose captions are what it has printed.
    pub is_program: bool,
    /// The connected components of the network, largest first.
    pub components: Vec<NodeSet>,
    /// The sides of a partition in the order of their lowest nodes, or else one side.
    pub sides: Vec<Side>,
    pub spotlight: Spotlight,
    /// A count for each attempt in the spotlight, followed by one for any attempt that is only in its pair.
    pub counts: Vec<count::Count>,
    /// One row per honest node. Empty if no node is Byzantine.
    pub received_values: Vec<ReceivedValues>,
    /// The tree of blocks, or `None` unless the protocol is a blockchain.
    pub blocktree: Option<Blocktree>,
    /// The flowchart, or `None` if the protocol has none.
    pub flow: Option<FlowView>,
    /// The throughput and the load of each node, or `None` outside a load test.
    pub load: Option<LoadView>,
    /// The messages and timers that wait for the user, or `None` outside manual mode.
    pub manual: Option<ManualView>,
    /// The placement and availability of the keys, or `None` unless they are sharded.
    pub shards: Option<ShardView>,
    /// The nodes of each data center. Empty unless there are several.
    pub datacenters: Vec<NodeSet>,
    /// The number of columns, if the quorums are the lines of a grid.
    pub grid_width: Option<u8>,
    /// Groups of nodes that never send a message to another node of the same group.
    pub unlinked_groups: Vec<NodeSet>,
    /// The node that collects the votes in progress, or else the leader.
    pub coordinator: Option<NodeId>,
    /// The current position in the protocol's phase chart.
    pub progress: PhaseChartState,
    /// Whether a client has sent a request, or a node has begun to count votes.
    pub has_started: bool,
    /// Whether the node that collects votes is a leader.
    pub has_leader: bool,
    /// When manual mode began, if it is on. The time that a timer has left is measured from then.
    pub manual_since: Option<Micros>,
    pub can_vote_no: bool,
    /// Whether a client may choose the replicas of a request.
    pub can_choose_replicas: bool,
    /// Whether reads and writes have quorums of their own, called R and W.
    pub has_read_quorums: bool,
    pub vocabulary: Vocabulary,
    pub log_facts: LogFacts,
    /// The protocol's word for a node's commit index, if it has its own.
    pub commit_mark: Option<TextKey>,
    /// Whether election timers are shown even while they are far from expiring.
    pub shows_election_timers: bool,
    /// The layers that the stage does not draw. Their data is still in this struct, for the inspector.
    pub hidden_layers: Layers,
}

impl ClusterView {
    pub fn shows(&self, layer: Layer) -> bool {
        !self.hidden_layers.contains(layer)
    }

    /// Returns whether the layout must reserve room for the counts and their seats, because they are shown or
    /// are hidden only until a quiz question is answered.
    pub fn needs_room_for_counts(&self) -> bool {
        let is_due = |layer| self.shows(layer) || self.hidden_layers.holds_back(layer);
        is_due(Layer::Counts) && is_due(Layer::Seats)
    }

    /// Returns the node beside which a client is drawn: its `default_node`, or another node on the client's
    /// side if a partition has separated the two.
    pub fn home_of(&self, client: &ClientDetail) -> NodeId {
        let side = self.sides.iter().find(|it| it.clients.contains(&client.id));
        let Some(side) = side else {
            return client.default_node;
        };
        let candidates = [client.default_node].into_iter().chain(client.position);
        let mut candidates = candidates.chain(side.nodes.iter());
        let home = candidates.find(|node| side.nodes.contains(*node));
        home.unwrap_or(client.default_node)
    }

    /// Returns `true` if the protocol keeps a replicated log.
    pub fn has_logs(&self) -> bool {
        self.nodes.iter().any(|node| node.view.log.is_some())
    }

    /// Returns `true` if the ring is the only suitable layout. Only it shows load tests, shards and data
    /// centers, and a flowchart has little room for grid quorums.
    pub fn needs_ring(&self) -> bool {
        self.load.is_some()
            || self.shards.is_some()
            || !self.datacenters.is_empty()
            || self.grid_width.is_some()
    }

    /// Returns the layouts that apply to the protocol. The first is the ring.
    pub fn layouts(&self) -> Vec<LayoutName> {
        let applies = |layout: &LayoutName| match layout {
            LayoutName::Ring => true,
            LayoutName::Chart => self.flow.is_some(),
            // A block tree has only one layout.
            LayoutName::Logs => self.has_logs() && self.blocktree.is_none(),
        };
        LayoutName::ALL.into_iter().filter(applies).collect()
    }

    /// Returns the layout after `layout` among those that apply, wrapping around at the end. A `layout` that
    /// does not apply counts as the ring. If only the ring applies, returns `layout` unchanged.
    pub fn next_layout(&self, layout: LayoutName) -> LayoutName {
        match &self.layouts()[..] {
            [_] => layout,
            layouts => {
                let current = layouts.iter().position(|other| *other == layout);
                layouts[(current.unwrap_or(0) + 1) % layouts.len()]
            }
        }
    }

    /// Returns, for each client, the node on whose side it stays in a new partition: its `position` if it has
    /// one, or else its `default_node`.
    pub fn default_nodes(&self) -> Vec<NodeId> {
        self.clients
            .iter()
            .map(|client| client.position.unwrap_or(client.default_node))
            .collect()
    }

    pub fn is_partitioned(&self) -> bool {
        self.components.len() > 1
    }

    /// Returns `true` if something other than a message is being animated.
    pub fn is_animating(&self) -> bool {
        self.blocktree.as_ref().is_some_and(Blocktree::is_animating)
            || self.load.as_ref().is_some_and(LoadView::is_winding_down)
    }

    /// Returns the running nodes.
    pub fn running_nodes(&self) -> NodeSet {
        let is_up = |node: &&NodeDetail| node.status == NodeStatus::Up;
        self.nodes
            .iter()
            .filter(is_up)
            .map(|node| node.id)
            .collect()
    }

    /// Returns `true` if a partition leaves `node` outside the unique largest component.
    pub fn is_cut_off(&self, node: NodeId) -> bool {
        cut_off_components(&self.components)
            .iter()
            .any(|component| component.contains(node))
    }
}

/// Returns all components but the largest, or all of them if the largest two are tied. Expects them
/// sorted largest first.
pub fn cut_off_components(components: &[NodeSet]) -> &[NodeSet] {
    let is_tie = matches!(components, [first, second, ..] if first.len() == second.len());
    components.get(usize::from(!is_tie)..).unwrap_or_default()
}

/// A message in the space-time diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Arrow {
    pub message: MessageId,
    pub from: Endpoint,
    pub to: Endpoint,
    pub sent_at: Micros,
    /// When the message arrived, was lost, or is due. It is [`NEVER`](quorate_sim::manual::NEVER) while the
    /// message waits for the user in manual mode.
    pub end: Micros,
    /// The fraction of the path covered; less than 1 if the message was lost in transit.
    pub progress: f32,
    pub lost: bool,
    pub color: SemanticColor,
    /// Whether the message is routine traffic, such as a heartbeat.
    pub background: bool,
}

/// A notable event, such as a crash or an election, shown as a point on the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct TimelineMarker {
    pub position: RunPosition,
    /// The affected endpoint, or `None` for the whole cluster.
    pub endpoint: Option<Endpoint>,
    pub kind: MarkerKind,
    pub description: LocalizedMsg,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum MarkerKind {
    Killed,
    Restarted,
    Paused,
    Resumed,
    /// Any other injected fault, such as a cut link or clock skew.
    Fault,
    Healed,
    Requested,
    Decided,
    Answered,
    Elected,
    /// A node abandoned or rolled back an entry.
    GaveUp,
    /// A node received an admin command, or manual mode was turned on or off.
    AdminCommand,
    /// The user made a node's decision for it.
    RuleOverridden,
}

/// An interval on the timeline during which a fault was active.
#[derive(Clone, PartialEq, Debug)]
pub struct FaultInterval {
    pub from: Micros,
    /// The time at which the fault ended, or `None` while it is active.
    pub to: Option<Micros>,
    /// The affected node or client, if the fault affects only one.
    pub endpoint: Option<Endpoint>,
    pub description: LocalizedMsg,
}

/// The notable events, faults and leaders within a time range.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Timeline {
    /// The events shown as icons on the timeline, such as crashes and elections.
    pub markers: Vec<TimelineMarker>,
    pub faults: Vec<FaultInterval>,
    pub leader_terms: Vec<LeaderTerm>,
}
