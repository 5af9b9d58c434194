//! What a person can do to a running cluster. An action with a time is an intervention; a run is
//! its scenario and its interventions, nothing more.

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer, Peers};
use quorate_core::op::{Command, Order};
use serde::{Deserialize, Serialize};

#[cfg(feature = "schema")]
use crate::{
    apply::{SKEW_MAX, SKEW_MIN},
    delay::DELAY_MAX,
};

/// Identifies a message by its number on its link, from 0. Unlike a global number, this does not
/// change when unrelated messages are added or removed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(deny_unknown_fields))]
pub struct MessageKey {
    pub from: Peer,
    pub to: Peer,
    #[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))]
    pub number: u32,
    /// The original is 0; copies, made by the network or a person, count from 1.
    #[serde(default)]
    pub copy: u8,
}

/// Overrides the network settings for one link.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LinkTrouble {
    /// Delays are multiplied by this many percent.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 10_000)))]
    pub slow_percent: Option<u32>,
    /// How many messages in a thousand are lost.
    #[cfg_attr(feature = "schema", schemars(range(max = 1_000)))]
    pub loss_permille: Option<u16>,
}

/// Something done to the cluster by a person or a scenario.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", schemars(deny_unknown_fields))]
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
        #[cfg_attr(feature = "schema", schemars(range(min = SKEW_MIN, max = SKEW_MAX)))]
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
    /// Restores every link and removes all per-link overrides.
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
        #[cfg_attr(feature = "schema", schemars(extend("maximum" = DELAY_MAX)))]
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
    /// Sends an administrative command to a node.
    Order {
        node: NodeId,
        order: Order,
    },
    /// A node's disk is lost for good, and the node stops if it runs. A restart brings nothing back.
    LoseDisk(NodeId),
    /// The node becomes Byzantine: from now on these peers talk to a separate copy of it.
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

/// A scheduled action. It runs after all other events at the same time.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(deny_unknown_fields))]
pub struct Intervention {
    pub at: Micros,
    pub action: Action,
}
