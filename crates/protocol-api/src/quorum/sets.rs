//! Quorum systems that are given by their minimal quorums.

use std::fmt;

use quorate_core::ids::{NodeId, NodeSet};

/// A quorum system in which it matters which nodes answer.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct QuorumSets {
    /// The quorums that contain no other. There is at least one.
    minimal: Vec<NodeSet>,
    nodes: u8,
    grid_width: Option<u8>,
    form: Form,
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum Form {
    /// The minimal quorums are the rows or the columns of a grid, so no two of them share a node.
    Lines(Orientation),
    /// Whether each subset of the nodes is a quorum, indexed by its mask.
    Table(Vec<bool>),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Orientation {
    Rows,
    Columns,
}

impl Orientation {
    /// Returns the rows or the columns of a grid that the nodes `0..nodes` fill row by row.
    pub(super) fn lines(self, nodes: u8, width: u8) -> Vec<NodeSet> {
        let row = |start| (start..nodes).take(width.into()).map(NodeId).collect();
        let column = |start| (start..nodes).step_by(width.into()).map(NodeId).collect();
        match self {
            Orientation::Rows => (0..nodes).step_by(width.into()).map(row).collect(),
            Orientation::Columns => (0..width).map(column).collect(),
        }
    }
}

impl QuorumSets {
    /// Returns the system whose quorums are the rows or the columns of a grid that the nodes
    /// `0..nodes` fill row by row.
    pub fn grid(nodes: u8, width: u8, orientation: Orientation) -> QuorumSets {
        assert!((1..=nodes).contains(&width), "the first row is full");
        QuorumSets {
            minimal: orientation.lines(nodes, width),
            nodes,
            grid_width: Some(width),
            form: Form::Lines(orientation),
        }
    }

    /// Evaluates the monotone predicate `is_met` once for each subset of the nodes `0..nodes`.
    pub(super) fn tabulate(
        nodes: u8,
        grid_width: Option<u8>,
        is_met: impl Fn(NodeSet) -> bool,
    ) -> QuorumSets {
        let all = NodeSet::all(nodes);
        let table: Vec<bool> = all.subsets().map(is_met).collect();
        QuorumSets {
            minimal: minimal_sets(all, |group| table[group.bits() as usize]),
            nodes,
            grid_width,
            form: Form::Table(table),
        }
    }

    /// Returns the number of the highest node that the system names.
    pub fn nodes(&self) -> u8 {
        self.nodes
    }

    /// Returns the quorums that contain no other.
    pub fn minimal(&self) -> &[NodeSet] {
        &self.minimal
    }

    /// Returns the number of columns, if the nodes are best drawn as a grid.
    pub fn grid_width(&self) -> Option<u8> {
        self.grid_width
    }

    /// Returns what the quorums are called, if the system was built as a grid.
    pub fn orientation(&self) -> Option<Orientation> {
        match self.form {
            Form::Lines(orientation) => Some(orientation),
            Form::Table(_) => None,
        }
    }

    /// Returns whether `group` contains a quorum.
    pub fn is_met(&self, group: NodeSet) -> bool {
        match &self.form {
            Form::Lines(_) => self.within(group).next().is_some(),
            Form::Table(table) => {
                table[group.intersection(NodeSet::all(self.nodes)).bits() as usize]
            }
        }
    }

    /// Returns the first of the minimal quorums with the lowest cost.
    pub fn best_by<K: Ord>(&self, cost: impl Fn(NodeSet) -> K) -> NodeSet {
        let best = self.minimal.iter().copied().min_by_key(|set| cost(*set));
        best.expect("there is at least one quorum")
    }

    pub(super) fn smallest_blocking_set(&self, running: NodeSet) -> NodeSet {
        match self.form {
            // Each line takes a failure of its own.
            Form::Lines(_) => {
                let intact = self.within(running);
                intact.filter_map(|line| line.iter().next()).collect()
            }
            Form::Table(_) => {
                let failures = running.intersection(NodeSet::all(self.nodes)).subsets();
                let blocking = failures.filter(|failed| !self.is_met(running.difference(*failed)));
                let smallest = blocking.min_by_key(|failed| failed.len());
                smallest.expect("the empty set is no quorum")
            }
        }
    }

    /// Returns the minimal quorums that `group` contains.
    fn within(&self, group: NodeSet) -> impl Iterator<Item = NodeSet> {
        let sets = self.minimal.iter().copied();
        sets.filter(move |set| set.difference(group).is_empty())
    }
}

/// Leaves out the table, which has thousands of entries.
impl fmt::Debug for QuorumSets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("QuorumSets")
            .field("minimal", &self.minimal)
            .finish_non_exhaustive()
    }
}

/// Returns the subsets of `nodes` that satisfy the monotone predicate `is_met`, but no longer do
/// without any one of their members.
pub(super) fn minimal_sets(nodes: NodeSet, is_met: impl Fn(NodeSet) -> bool) -> Vec<NodeSet> {
    let needs_all = |group: NodeSet| group.iter().all(|node| !is_met(group.without(node)));
    let subsets = nodes.subsets();
    subsets
        .filter(|group| is_met(*group) && needs_all(*group))
        .collect()
}
