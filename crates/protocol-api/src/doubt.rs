//! What a group of nodes can tell about a key, if only the proposer of a write counts its votes.
//!
//! A write is *in doubt* if its proposer is not in the group and may have reached a quorum. As in
//! two-phase commit, the voters then cannot tell a commit from a failure.
//!
//! This is the only such rule. The vote applies it to the replies to a read, and the status to the
//! nodes of a side.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::LogCommand;

use crate::{Protocol, Slot};

/// A value and the slot in which it was decided. The later one compares as greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct DecidedValue {
    pub slot: Slot,
    pub value: u32,
}

/// A vote whose result the voter does not know. The later one compares as greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct OpenVote {
    pub slot: Slot,
    pub proposer: NodeId,
    pub log_command: LogCommand,
}

/// What one node knows about a key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct KeyReport {
    pub newest: Option<DecidedValue>,
    /// The node's highest vote for each proposer, if it is above `newest`.
    pub open_votes: Vec<OpenVote>,
    /// For each proposer that has aborted, the slot below which it has no open proposal. If one of
    /// those proposals has won, `newest` is at least as new.
    pub closed_below: BTreeMap<NodeId, Slot>,
}

/// The reports of a group of nodes on the same key.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct KeyReports(pub BTreeMap<NodeId, KeyReport>);

impl KeyReports {
    pub fn nodes(&self) -> NodeSet {
        self.0.keys().copied().collect()
    }

    /// Returns the newest value that any of the nodes knows to be decided.
    pub fn newest(&self) -> Option<DecidedValue> {
        self.0.values().filter_map(|report| report.newest).max()
    }

    /// Returns a vote for the latest write that is in doubt and would replace the newest value.
    pub fn write_in_doubt(&self, protocol: &impl Protocol) -> Option<OpenVote> {
        let absent = NodeSet::all(protocol.size()).difference(self.nodes());
        let newest_slot = self.newest().map(|newest| newest.slot);
        let mut suspects = BTreeMap::new();
        for (&voter, report) in &self.0 {
            for &vote in &report.open_votes {
                if absent.contains(vote.proposer)
                    && Some(vote.slot) > newest_slot
                    && !self.is_closed(vote)
                {
                    // Any absent node may have voted as well.
                    let (latest, voters) = suspects.entry(vote.proposer).or_insert((vote, absent));
                    *latest = vote.max(*latest);
                    voters.insert(voter);
                }
            }
        }
        suspects
            .into_values()
            .filter_map(|(vote, voters)| protocol.can_serve(voters).then_some(vote))
            .max()
    }

    /// Returns whether any of the nodes knows that the proposer has closed the slot of `vote`.
    fn is_closed(&self, vote: OpenVote) -> bool {
        let mut bounds = self
            .0
            .values()
            .filter_map(|report| report.closed_below.get(&vote.proposer));
        bounds.any(|below| vote.slot < *below)
    }
}
