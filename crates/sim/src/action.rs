//! Actions that a user or a scenario applies to a running cluster: faults, repairs and requests.
//!
//! Permalinks and run hashes depend on the order of the variants and fields, so never reorder them.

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
    /// 0 for the original message. Duplicates are numbered from 1.
    #[serde(default)]
    pub copy: u8,
}

/// Overrides the network settings for one link.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LinkTrouble {
    /// Scales message delays: 100 is normal, and 200 takes twice as long.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 10_000)))]
    pub slow_percent: Option<u32>,
    /// The probability that a message is lost, in thousandths.
    #[cfg_attr(feature = "schema", schemars(range(max = 1_000)))]
    pub loss_permille: Option<u16>,
}

/// A fault, repair or request that is applied to the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", schemars(deny_unknown_fields))]
pub enum Action {
    /// Crashes a node. It loses all state that is not on its disk.
    Kill(NodeId),
    /// Restarts a crashed node from its disk.
    Restart(NodeId),
    /// Pauses a node. It keeps its state, and its messages and timers wait until it resumes.
    Pause(NodeId),
    /// Resumes a paused node.
    Resume(NodeId),
    /// Makes a node's clock and timers slower (positive) or faster (negative), in thousandths.
    Skew {
        node: NodeId,
        #[cfg_attr(feature = "schema", schemars(range(min = SKEW_MIN, max = SKEW_MAX)))]
        permille: i16,
    },
    /// Cuts the link from one peer to another, or in both directions. Messages in flight on it are
    /// lost.
    Cut { from: Peer, to: Peer, both: bool },
    /// Restores a link that was cut, in one or both directions.
    Mend { from: Peer, to: Peer, both: bool },
    /// Partitions the network between these nodes and all other nodes.
    Split(NodeSet),
    /// Cuts all links between this node and the other nodes.
    Isolate(NodeId),
    /// Restores every link and removes all per-link overrides.
    HealAll,
    /// Makes the link between two peers slow or lossy, in both directions.
    Trouble {
        a: Peer,
        b: Peer,
        trouble: LinkTrouble,
    },
    /// Drops a message that is in flight.
    Drop(MessageKey),
    /// Duplicates a message that is in flight.
    Duplicate(MessageKey),
    /// Postpones the arrival of a message that is in flight.
    Delay {
        message: MessageKey,
        #[cfg_attr(feature = "schema", schemars(extend("maximum" = DELAY_MAX)))]
        by: Micros,
    },
    /// Delivers an in-flight message immediately.
    DeliverNow(MessageKey),
    /// Makes a client send a request. Without `node`, the client chooses the node.
    Request {
        client: ClientId,
        node: Option<NodeId>,
        command: Command,
    },
    /// Fires one of a node's active timers immediately. `timer` is its index among them, in the
    /// protocol's timer order.
    Ring { node: NodeId, timer: u8 },
    /// Sends an administrative command to a node.
    Order { node: NodeId, order: Order },
    /// Crashes a node and erases its disk. It restarts with empty state.
    LoseDisk(NodeId),
    /// The node becomes Byzantine: from now on these peers talk to a separate copy of it.
    Lie { node: NodeId, to: Peers },
}

impl Action {
    /// Returns whether every node and client that the action refers to exists in a cluster of this
    /// size, and no link connects a peer to itself.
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
