//! The state of a read or write in progress at its coordinator.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId};
use quorate_protocol_api::quorum::Quorum;

use super::Register;
use super::version::{Version, VersionedValue};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OpPhase {
    /// Collecting R replies to find the newest version.
    Query,
    /// Collecting W acknowledgments that the value has been persisted.
    Store(VersionedValue),
    /// The client has been answered, but late replies can still trigger read repair.
    Answered,
}

/// A client request that this node coordinates.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Operation {
    pub id: RequestId,
    pub key: Key,
    /// The value to write, or `None` for a read.
    pub value: Option<u32>,
    /// The replicas that the client has chosen, if it has.
    chosen: Option<NodeSet>,
    pub phase: OpPhase,
    /// The nodes contacted in the current phase.
    pub contacted: NodeSet,
    /// The nodes that have replied in the current phase.
    pub replied: NodeSet,
    /// The replies of the query phase, sorted by node.
    pub replies: Vec<(NodeId, Option<VersionedValue>)>,
    /// The replica for which each substitute was last asked to hold the value.
    pub substitutes: BTreeMap<NodeId, NodeId>,
    /// The number of timeouts so far.
    pub timeouts: u8,
}

impl Operation {
    pub fn new(id: RequestId, key: Key, value: Option<u32>, chosen: Option<NodeSet>) -> Operation {
        Operation {
            id,
            key,
            value,
            chosen,
            phase: OpPhase::Query,
            contacted: NodeSet::EMPTY,
            replied: NodeSet::EMPTY,
            replies: Vec::new(),
            substitutes: BTreeMap::new(),
            timeouts: 0,
        }
    }

    pub fn command(&self) -> Command {
        let key = self.key;
        match self.value {
            Some(value) => Command::Write { key, value },
            None => Command::Read { key },
        }
    }

    /// Returns the replies that the current phase needs.
    pub(crate) fn quorum(&self, config: &Register) -> Quorum {
        match (self.phase, self.value) {
            (OpPhase::Store(_), _) => config.acks_needed(),
            (_, None) => config.replies_needed(),
            (_, Some(_)) => config.read_quorum.clone(),
        }
    }

    /// Returns the replicas that the client has chosen, if the choice applies to the current phase:
    /// the store of a write, or the query of a read.
    pub(crate) fn chosen_replicas(&self) -> Option<NodeSet> {
        let is_storing = matches!(self.phase, OpPhase::Store(_));
        self.chosen.filter(|_| is_storing == self.value.is_some())
    }

    /// Returns the contacted nodes that have not replied.
    pub(crate) fn unanswered(&self) -> NodeSet {
        self.contacted.difference(self.replied)
    }

    /// Records a reply in the query phase, ignoring duplicates.
    pub(crate) fn record_reply(&mut self, from: NodeId, versioned: Option<VersionedValue>) {
        if self.replied.insert(from) {
            let index = self.replies.partition_point(|(node, _)| *node < from);
            self.replies.insert(index, (from, versioned));
        }
    }

    /// Continues as if `node` had never been contacted.
    pub(crate) fn forget(&mut self, node: NodeId) {
        self.contacted.remove(node);
        self.replied.remove(node);
        self.replies.retain(|(other, _)| *other != node);
    }

    pub(crate) fn newest(&self) -> Option<VersionedValue> {
        self.replies.iter().filter_map(|(_, reply)| *reply).max()
    }

    /// Returns the nodes that reported exactly this version.
    pub(crate) fn holders(&self, versioned: VersionedValue) -> NodeSet {
        self.nodes_where(|version| version == Some(versioned.version))
    }

    /// Returns the nodes that reported an older version than the newest one seen.
    pub(crate) fn stale_nodes(&self) -> NodeSet {
        let newest = self.newest().map(|versioned| versioned.version);
        self.nodes_where(|version| version < newest)
    }

    fn nodes_where(&self, predicate: impl Fn(Option<Version>) -> bool) -> NodeSet {
        let replies = self.replies.iter();
        replies
            .filter(|(_, versioned)| predicate(versioned.map(|versioned| versioned.version)))
            .map(|(node, _)| *node)
            .collect()
    }
}
