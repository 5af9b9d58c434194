//! A set of directed links, stored as a bit matrix.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};

use super::peer_index;

/// A set of directed links between the nodes and clients of one cluster.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LinkSet {
    node_count: u8,
    /// Bit `to` of row `from` is set if that link is in the set. Nodes come before clients, and a
    /// missing row is empty. The last row is never empty.
    rows: Vec<u128>,
}

impl LinkSet {
    pub(super) fn new(node_count: u8) -> LinkSet {
        LinkSet {
            node_count,
            rows: Vec::new(),
        }
    }

    pub fn contains(&self, from: Endpoint, to: Endpoint) -> bool {
        self.row(from) & self.bit(to) != 0
    }

    /// Returns the nodes to which the set has a link from `from`.
    pub fn nodes_from(&self, from: NodeId) -> NodeSet {
        NodeSet::from_bits(self.row(from.into())).intersection(NodeSet::all(self.node_count))
    }

    pub fn len(&self) -> u32 {
        self.rows.iter().map(|row| row.count_ones()).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Returns the links that are not in `other`.
    pub fn difference(&self, other: &LinkSet) -> LinkSet {
        self.combine_rows(other, |own, other| own & !other)
    }

    /// Returns the links that are also in `other`.
    pub fn intersection(&self, other: &LinkSet) -> LinkSet {
        self.combine_rows(other, |own, other| own & other)
    }

    pub(super) fn insert(&mut self, from: Endpoint, to: Endpoint) {
        let index = self.row_index(from);
        if self.rows.len() <= index {
            self.rows.resize(index + 1, 0);
        }
        self.rows[index] |= self.bit(to);
    }

    pub(super) fn remove(&mut self, from: Endpoint, to: Endpoint) {
        let index = self.row_index(from);
        let bit = self.bit(to);
        if let Some(row) = self.rows.get_mut(index) {
            *row &= !bit;
        }
        self.trim();
    }

    pub(super) fn clear(&mut self) {
        self.rows.clear();
    }

    fn combine_rows(&self, other: &LinkSet, combine: fn(u128, u128) -> u128) -> LinkSet {
        let other_rows = other.rows.iter().chain(std::iter::repeat(&0));
        let rows = self.rows.iter().zip(other_rows);
        let mut combined = LinkSet {
            node_count: self.node_count,
            rows: rows.map(|(own, other)| combine(*own, *other)).collect(),
        };
        combined.trim();
        combined
    }

    /// Removes the empty rows at the end, so that equal sets have equal rows.
    fn trim(&mut self) {
        while self.rows.last() == Some(&0) {
            self.rows.pop();
        }
    }

    fn row(&self, from: Endpoint) -> u128 {
        self.rows.get(self.row_index(from)).copied().unwrap_or(0)
    }

    fn row_index(&self, from: Endpoint) -> usize {
        peer_index(self.node_count, from).into()
    }

    fn bit(&self, to: Endpoint) -> u128 {
        1 << peer_index(self.node_count, to)
    }
}
