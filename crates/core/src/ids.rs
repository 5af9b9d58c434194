//! Node and client ids, sets of them, and simulated time.
//!
//! All are fixed-width integers, so protocol state built from them is cheap to copy, compare and
//! hash, and behaves identically on every platform.

use serde::{Deserialize, Serialize};

/// The maximum cluster size. Must stay below 128, the capacity of a [`NodeSet`].
pub const NODES_MAX: u8 = 101;

/// The maximum number of clients. Nodes and clients together must number fewer than 128.
pub const CLIENTS_MAX: u8 = 16;

/// A zero-based node id. The UI and JSON files use the one-based [`NodeId::label`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct NodeId(pub u8);

impl NodeId {
    /// Returns the one-based number shown to users.
    pub fn label(self) -> u32 {
        u32::from(self.0) + 1
    }

    /// Returns the node's letter (A, B, ...), for views in which a number could be mistaken for a
    /// value.
    pub fn letter(self) -> char {
        char::from(b'A' + self.0 % 26)
    }

    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// A zero-based client id. The UI and JSON files use [`ClientId::letter`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ClientId(pub u8);

impl ClientId {
    /// Returns the letter shown to users: A, B, C and so on.
    pub fn letter(self) -> char {
        char::from(b'A' + self.0 % 26)
    }

    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// The sender or recipient of a message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Peer {
    Node(NodeId),
    Client(ClientId),
}

impl Peer {
    /// Returns the node id, or `None` for a client.
    pub fn node(self) -> Option<NodeId> {
        match self {
            Peer::Node(node) => Some(node),
            Peer::Client(_) => None,
        }
    }

    /// Returns the node's number or the client's letter.
    pub fn short(self) -> String {
        match self {
            Peer::Node(node) => node.label().to_string(),
            Peer::Client(client) => client.letter().to_string(),
        }
    }
}

impl From<NodeId> for Peer {
    fn from(node: NodeId) -> Self {
        Peer::Node(node)
    }
}

impl From<ClientId> for Peer {
    fn from(client: ClientId) -> Self {
        Peer::Client(client)
    }
}

/// A point in simulated time or a duration, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct Micros(pub u64);

impl Micros {
    pub const ZERO: Micros = Micros(0);

    pub const fn from_millis(millis: u64) -> Micros {
        Micros(millis * 1_000)
    }

    /// Converts to milliseconds. For display only: the simulation uses integer time to stay
    /// deterministic.
    pub fn as_millis_f64(self) -> f64 {
        self.0 as f64 / 1_000.0
    }

    pub fn plus(self, other: Micros) -> Micros {
        Micros(self.0.saturating_add(other.0))
    }

    pub fn minus(self, other: Micros) -> Micros {
        Micros(self.0.saturating_sub(other.0))
    }
}

/// A set of nodes, stored as a bit mask and serialized as a list.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize,
)]
#[serde(from = "Vec<NodeId>", into = "Vec<NodeId>")]
pub struct NodeSet(u128);

impl NodeSet {
    pub const EMPTY: NodeSet = NodeSet(0);

    /// Returns the set of the nodes `0..n`.
    pub fn all(n: u8) -> NodeSet {
        debug_assert!(n <= NODES_MAX, "a cluster has at most {NODES_MAX} nodes");
        NodeSet(if n >= 128 {
            u128::MAX
        } else {
            (1u128 << n) - 1
        })
    }

    pub fn contains(self, node: NodeId) -> bool {
        node.0 < 128 && self.0 >> node.0 & 1 == 1
    }

    /// Adds a node and returns whether it was newly inserted.
    pub fn insert(&mut self, node: NodeId) -> bool {
        let new = !self.contains(node);
        self.0 |= 1u128 << node.0;
        new
    }

    pub fn remove(&mut self, node: NodeId) {
        self.0 &= !(1u128 << node.0);
    }

    /// Returns the set with `node` added.
    pub fn with(mut self, node: NodeId) -> NodeSet {
        self.insert(node);
        self
    }

    /// Returns the set with `node` removed.
    pub fn without(mut self, node: NodeId) -> NodeSet {
        self.remove(node);
        self
    }

    pub fn len(self) -> u8 {
        self.0.count_ones() as u8
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn union(self, other: NodeSet) -> NodeSet {
        NodeSet(self.0 | other.0)
    }

    pub fn intersection(self, other: NodeSet) -> NodeSet {
        NodeSet(self.0 & other.0)
    }

    pub fn difference(self, other: NodeSet) -> NodeSet {
        NodeSet(self.0 & !other.0)
    }

    /// Iterates over the nodes in ascending order.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        let mut rest = self.0;
        std::iter::from_fn(move || {
            if rest == 0 {
                return None;
            }
            let lowest = rest.trailing_zeros() as u8;
            rest &= rest - 1;
            Some(NodeId(lowest))
        })
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<T: IntoIterator<Item = NodeId>>(nodes: T) -> Self {
        nodes.into_iter().fold(NodeSet::EMPTY, NodeSet::with)
    }
}

impl From<Vec<NodeId>> for NodeSet {
    fn from(nodes: Vec<NodeId>) -> Self {
        // Drop ids that do not fit in the mask. Scenario validation rejects out-of-range ids.
        nodes.into_iter().filter(|node| node.0 < 128).collect()
    }
}

impl From<NodeSet> for Vec<NodeId> {
    fn from(set: NodeSet) -> Self {
        set.iter().collect()
    }
}

/// A set of nodes and clients, serialized as a list.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize,
)]
#[serde(from = "Vec<Peer>", into = "Vec<Peer>")]
pub struct Peers {
    pub nodes: NodeSet,
    /// Bit `i` is set if client `i` is a member.
    clients: u16,
}

impl Peers {
    pub fn contains(self, peer: Peer) -> bool {
        match peer {
            Peer::Node(node) => self.nodes.contains(node),
            Peer::Client(client) => client.0 < CLIENTS_MAX && self.clients >> client.0 & 1 == 1,
        }
    }

    /// Returns the set with `peer` added.
    pub fn with(mut self, peer: Peer) -> Peers {
        match peer {
            Peer::Node(node) => self.nodes = self.nodes.with(node),
            Peer::Client(client) => self.clients |= 1 << client.0,
        }
        self
    }

    /// Returns the set with `peer` removed.
    pub fn without(mut self, peer: Peer) -> Peers {
        match peer {
            Peer::Node(node) => self.nodes = self.nodes.without(node),
            Peer::Client(client) => self.clients &= !(1 << client.0),
        }
        self
    }

    pub fn is_empty(self) -> bool {
        self == Peers::default()
    }

    /// Iterates over the nodes and then the clients, each in ascending order.
    pub fn iter(self) -> impl Iterator<Item = Peer> {
        let clients = (0..CLIENTS_MAX).filter(move |client| self.clients >> client & 1 == 1);
        let nodes = self.nodes.iter().map(Peer::Node);
        nodes.chain(clients.map(|client| Peer::Client(ClientId(client))))
    }
}

impl FromIterator<Peer> for Peers {
    fn from_iter<T: IntoIterator<Item = Peer>>(peers: T) -> Self {
        peers.into_iter().fold(Peers::default(), Peers::with)
    }
}

impl From<Vec<Peer>> for Peers {
    fn from(peers: Vec<Peer>) -> Self {
        // Drop ids that do not fit in the masks, as `NodeSet` does.
        let fits = |peer: &Peer| match peer {
            Peer::Node(node) => node.0 < 128,
            Peer::Client(client) => client.0 < CLIENTS_MAX,
        };
        peers.into_iter().filter(fits).collect()
    }
}

impl From<Peers> for Vec<Peer> {
    fn from(peers: Peers) -> Self {
        peers.iter().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_lists_its_members_in_order() {
        let set: NodeSet = [NodeId(100), NodeId(3), NodeId(0)].into_iter().collect();
        assert_eq!(set.iter().map(|n| n.0).collect::<Vec<_>>(), [0, 3, 100]);
        assert_eq!(set.len(), 3);
        assert_eq!(set.without(NodeId(3)).len(), 2);
        assert_eq!(NodeSet::all(101).len(), 101);
    }
}
