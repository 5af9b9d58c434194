//! Node and client ids, sets of them, and simulated time.
//!
//! All are fixed-width integers, so protocol state built from them is cheap to copy, compare and
//! hash, and behaves identically on every platform.

use serde::{Deserialize, Serialize};

/// The maximum cluster size. Must stay below 128, the capacity of a [`NodeSet`].
pub const MAX_NODES: u8 = 101;

/// The maximum number of clients. Nodes and clients together must number fewer than 128.
pub const MAX_CLIENTS: u8 = 16;

/// A zero-based node id. The UI and JSON files use the one-based [`NodeId::display_number`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct NodeId(pub u8);

impl NodeId {
    /// Returns the one-based number shown to users.
    pub fn display_number(self) -> u32 {
        u32::from(self.0) + 1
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
pub enum Endpoint {
    Node(NodeId),
    Client(ClientId),
}

impl Endpoint {
    /// Returns the node id, or `None` for a client.
    pub fn node(self) -> Option<NodeId> {
        match self {
            Endpoint::Node(node) => Some(node),
            Endpoint::Client(_) => None,
        }
    }

    /// Returns the node's number or the client's letter.
    pub fn short_label(self) -> String {
        match self {
            Endpoint::Node(node) => node.display_number().to_string(),
            Endpoint::Client(client) => client.letter().to_string(),
        }
    }
}

impl From<NodeId> for Endpoint {
    fn from(node: NodeId) -> Self {
        Endpoint::Node(node)
    }
}

impl From<ClientId> for Endpoint {
    fn from(client: ClientId) -> Self {
        Endpoint::Client(client)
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

    pub fn saturating_add(self, other: Micros) -> Micros {
        Micros(self.0.saturating_add(other.0))
    }

    pub fn saturating_sub(self, other: Micros) -> Micros {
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

    /// The number of bits in the mask.
    const CAPACITY: u8 = u128::BITS as u8;

    /// Returns the set that contains node `i` if bit `i` is set.
    pub fn from_bits(bits: u128) -> NodeSet {
        NodeSet(bits)
    }

    /// Returns the set of the nodes `0..n`.
    pub fn all(n: u8) -> NodeSet {
        debug_assert!(n <= MAX_NODES, "a cluster has at most {MAX_NODES} nodes");
        NodeSet(if n >= NodeSet::CAPACITY {
            u128::MAX
        } else {
            (1u128 << n) - 1
        })
    }

    pub fn contains(self, node: NodeId) -> bool {
        node.0 < NodeSet::CAPACITY && self.0 >> node.0 & 1 == 1
    }

    /// Adds a node and returns whether it was newly inserted.
    pub fn insert(&mut self, node: NodeId) -> bool {
        let inserted = !self.contains(node);
        self.0 |= 1u128 << node.0;
        inserted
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

    /// Returns the mask, in which bit `i` stands for `NodeId(i)`.
    pub fn bits(self) -> u128 {
        self.0
    }

    /// Iterates over all subsets, in ascending order of their masks. There are 2ⁿ of them.
    pub fn subsets(self) -> impl Iterator<Item = NodeSet> {
        // Subtracting the mask carries through the bits outside it, which counts within it.
        let next = move |subset: &NodeSet| {
            (*subset != self).then(|| NodeSet(subset.0.wrapping_sub(self.0) & self.0))
        };
        std::iter::successors(Some(NodeSet::EMPTY), next)
    }

    /// Iterates over the nodes in ascending order.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        let mut remaining = self.0;
        std::iter::from_fn(move || {
            if remaining == 0 {
                return None;
            }
            let lowest = remaining.trailing_zeros() as u8;
            remaining &= remaining - 1;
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
        nodes
            .into_iter()
            .filter(|node| node.0 < NodeSet::CAPACITY)
            .collect()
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
#[serde(from = "Vec<Endpoint>", into = "Vec<Endpoint>")]
pub struct EndpointSet {
    pub nodes: NodeSet,
    /// Bit `i` is set if client `i` is a member.
    clients: u16,
}

impl EndpointSet {
    pub fn contains(self, endpoint: Endpoint) -> bool {
        match endpoint {
            Endpoint::Node(node) => self.nodes.contains(node),
            Endpoint::Client(client) => client.0 < MAX_CLIENTS && self.clients >> client.0 & 1 == 1,
        }
    }

    /// Returns the set with `endpoint` added.
    pub fn with(mut self, endpoint: Endpoint) -> EndpointSet {
        match endpoint {
            Endpoint::Node(node) => self.nodes = self.nodes.with(node),
            Endpoint::Client(client) => self.clients |= 1 << client.0,
        }
        self
    }

    /// Returns the set with `endpoint` removed.
    pub fn without(mut self, endpoint: Endpoint) -> EndpointSet {
        match endpoint {
            Endpoint::Node(node) => self.nodes = self.nodes.without(node),
            Endpoint::Client(client) => self.clients &= !(1 << client.0),
        }
        self
    }

    pub fn is_empty(self) -> bool {
        self == EndpointSet::default()
    }

    pub fn union(self, other: EndpointSet) -> EndpointSet {
        EndpointSet {
            nodes: self.nodes.union(other.nodes),
            clients: self.clients | other.clients,
        }
    }

    pub fn intersects(self, other: EndpointSet) -> bool {
        !self.nodes.intersection(other.nodes).is_empty() || self.clients & other.clients != 0
    }

    /// Iterates over the nodes and then the clients, each in ascending order.
    pub fn iter(self) -> impl Iterator<Item = Endpoint> {
        let clients = (0..MAX_CLIENTS).filter(move |client| self.clients >> client & 1 == 1);
        let nodes = self.nodes.iter().map(Endpoint::Node);
        nodes.chain(clients.map(|client| Endpoint::Client(ClientId(client))))
    }
}

impl From<Endpoint> for EndpointSet {
    fn from(endpoint: Endpoint) -> Self {
        EndpointSet::default().with(endpoint)
    }
}

impl From<NodeSet> for EndpointSet {
    fn from(nodes: NodeSet) -> Self {
        EndpointSet { nodes, clients: 0 }
    }
}

impl FromIterator<Endpoint> for EndpointSet {
    fn from_iter<T: IntoIterator<Item = Endpoint>>(endpoints: T) -> Self {
        endpoints
            .into_iter()
            .fold(EndpointSet::default(), EndpointSet::with)
    }
}

impl From<Vec<Endpoint>> for EndpointSet {
    fn from(endpoints: Vec<Endpoint>) -> Self {
        // Drop ids that do not fit in the masks, as `NodeSet` does.
        let in_range = |endpoint: &Endpoint| match endpoint {
            Endpoint::Node(node) => node.0 < NodeSet::CAPACITY,
            Endpoint::Client(client) => client.0 < MAX_CLIENTS,
        };
        endpoints.into_iter().filter(in_range).collect()
    }
}

impl From<EndpointSet> for Vec<Endpoint> {
    fn from(endpoints: EndpointSet) -> Self {
        endpoints.iter().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_set_iterates_in_ascending_order() {
        let set: NodeSet = [NodeId(100), NodeId(3), NodeId(0)].into_iter().collect();
        assert_eq!(set.iter().map(|n| n.0).collect::<Vec<_>>(), [0, 3, 100]);
        assert_eq!(set.len(), 3);
        assert_eq!(set.without(NodeId(3)).len(), 2);
        assert_eq!(NodeSet::all(101).len(), 101);
    }

    #[test]
    fn subsets_ascend_and_skip_other_nodes() {
        let masks = |set: NodeSet| set.subsets().map(NodeSet::bits).collect::<Vec<_>>();
        assert_eq!(masks(NodeSet::EMPTY), [0]);
        assert_eq!(masks(NodeSet(0b1101)), [0, 1, 4, 5, 8, 9, 12, 13]);
    }
}
