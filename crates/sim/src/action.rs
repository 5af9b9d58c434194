//! What a person can do to a running cluster. An action with a time is an intervention; a run is
//! its scenario and its interventions, nothing more.

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer, Peers};
use quorate_core::op::{Command, Order};
use serde::{Deserialize, Serialize};

/// Identifies a message for good, by its number on its link. A global number would not do,
/// since killing a node somewhere would shift the numbers of unrelated messages.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct MessageKey {
    pub from: Peer,
    pub to: Peer,
    pub number: u32,
    /// The original is 0; copies, made by the network or a person, count from 1.
    #[serde(default)]
    pub copy: u8,
}

/// What may be set for one direction of one link, instead of the network's settings.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
pub struct LinkTrouble {
    /// Delays are multiplied by this many percent.
    pub slow_percent: Option<u32>,
    /// How many messages in a thousand are lost.
    pub loss_permille: Option<u16>,
}

/// Something done to the cluster by a person or a scenario.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Action {
    /// A node stops at once and loses what is not on its disk.
    Kill(NodeId),
    /// A dead node starts again with its disk.
    Restart(NodeId),
    /// A node is paused: it keeps its state, and what arrives waits.
    Pause(NodeId),
    Resume(NodeId),
    /// A node's timers run this much slower (+) or faster (−), in thousandths.
    Skew {
        node: NodeId,
        permille: i16,
    },
    /// No message gets through from one peer to another, or both ways.
    Cut {
        from: Peer,
        to: Peer,
        both: bool,
    },
    Mend {
        from: Peer,
        to: Peer,
        both: bool,
    },
    /// Cuts every link between these nodes and the other nodes.
    Split(NodeSet),
    /// Cuts every link of one node to the other nodes.
    Isolate(NodeId),
    /// Mends every link, and lets every link be as quick and safe as the network's settings say.
    HealAll,
    /// One link is slow or lossy, both ways.
    Trouble {
        a: Peer,
        b: Peer,
        trouble: LinkTrouble,
    },
    Drop(MessageKey),
    Duplicate(MessageKey),
    /// A message arrives this much later.
    Delay {
        message: MessageKey,
        by: Micros,
    },
    DeliverNow(MessageKey),
    /// A client asks for something, at a node of its own choice unless one is named.
    Request {
        client: ClientId,
        node: Option<NodeId>,
        command: Command,
    },
    /// One of a node's running timers goes off now: its index among them, ordered by name.
    Ring {
        node: NodeId,
        timer: u8,
    },
    /// An administrator tells a node something.
    Order {
        node: NodeId,
        order: Order,
    },
    /// A node's disk is lost for good, and the node stops if it runs. A restart brings nothing back.
    LoseDisk(NodeId),
    /// A node lies: from now on these peers speak with another copy of it (see [`crate::byzantine`]).
    Lie {
        node: NodeId,
        to: Peers,
    },
}

impl Action {
    /// Whether there is everything that it names, among so many nodes and clients.
    pub fn is_among(&self, nodes: u8, clients: usize) -> bool {
        let is = |peer: Peer| match peer {
            Peer::Node(node) => node.0 < nodes,
            Peer::Client(client) => client.index() < clients,
        };
        match *self {
            Action::Kill(node)
            | Action::LoseDisk(node)
            | Action::Restart(node)
            | Action::Pause(node)
            | Action::Resume(node)
            | Action::Isolate(node)
            | Action::Skew { node, .. }
            | Action::Ring { node, .. } => is(node.into()),
            Action::Order { node, order } => {
                let named = match order {
                    Order::HandOver(other)
                    | Order::AddLearner(other)
                    | Order::AddVoter(other)
                    | Order::Remove(other) => is(other.into()),
                    Order::Voters(set) => {
                        !set.is_empty() && set.difference(NodeSet::all(nodes)).is_empty()
                    }
                };
                is(node.into()) && named
            }
            Action::Cut { from, to, .. }
            | Action::Mend { from, to, .. }
            | Action::Trouble { a: from, b: to, .. } => is(from) && is(to) && from != to,
            Action::Split(group) => group.difference(NodeSet::all(nodes)).is_empty(),
            Action::Request { client, node, .. } => {
                is(client.into()) && node.is_none_or(|node| is(node.into()))
            }
            Action::Drop(key) | Action::Duplicate(key) | Action::DeliverNow(key) => {
                is(key.from) && is(key.to)
            }
            Action::Delay { message, .. } => is(message.from) && is(message.to),
            Action::HealAll => true,
            Action::Lie { node, to } => {
                is(node.into()) && to.iter().all(|peer| is(peer) && peer != node.into())
            }
        }
    }
}

/// An action and when it is done: after everything else that happens at that time.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Intervention {
    pub at: Micros,
    pub action: Action,
}
