//! Finds the entries that every future leader has.
//!
//! The common prefix of the logs that can win now is not enough. A leader can replace a follower's
//! last entries with older ones, after which that follower votes for nodes that it refused before.
//! In `1,2,13,13,114`, every electable node has entry 1. But node 5 can send `11` to node 3, and then
//! node 2 wins and overwrites that entry.
//!
//! The analysis plays such *setbacks* for as long as they let a node win whose log forks off earlier.

use quorate_core::ids::{NodeId, NodeSet};

use super::{
    Leadership, Log, Term, common_prefix_len, electable, highest_term, holders, nodes, nodes_where,
    quorum, recency, voters,
};

/// The futures that decide which entries are safe, if no leader is in office and no message is in
/// flight.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Safety {
    /// The present, and the state after each setback.
    futures: Vec<Future>,
}

impl Safety {
    /// Analyzes logs that can occur.
    pub fn new(logs: &[Log]) -> Safety {
        let present = Future {
            logs: logs.to_vec(),
            term: highest_term(logs),
            leaderships: Vec::new(),
        };
        let futures = std::iter::successors(Some(present), Future::after_setback).collect();
        Safety { futures }
    }

    /// Returns the entries that can never be overwritten.
    pub fn prefix(&self) -> &[Term] {
        let winners = self.futures.iter().flat_map(|future| {
            let nodes = electable(&future.logs).iter();
            nodes.map(|node| future.logs[node.index()].as_slice())
        });
        let common = winners.reduce(|a, b| &a[..common_prefix_len(a, b)]);
        common.expect("the most up-to-date log can always win")
    }

    /// Returns a future that removes the last entry of `prefix` from all logs, or `None` if that
    /// entry is safe.
    pub fn overwrite(&self, prefix: &[Term]) -> Option<Vec<Leadership>> {
        self.futures.iter().find_map(|future| {
            let logs = &future.logs;
            let lacking = electable(logs).difference(holders(logs, prefix));
            // A conflicting entry is a clearer threat than a log that is merely short.
            let leader = lacking
                .iter()
                .max_by_key(|node| recency(&logs[node.index()]))?;
            let followers = nodes(logs).filter(|node| *node != leader).collect();
            let mut future = future.clone();
            future.lead(leader, 1, followers, logs[leader.index()].len() + 1);
            Some(future.leaderships)
        })
    }
}

/// A reachable state, and the way there.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Future {
    logs: Vec<Log>,
    /// The last term that had a leader.
    term: Term,
    leaderships: Vec<Leadership>,
}

/// Two logs that have different entries at one index.
struct Fork<'a> {
    /// The node whose entry has the earlier term.
    older: NodeId,
    newer: NodeId,
    /// The log of `older`, up to and including that entry.
    prefix: &'a [Term],
}

impl Future {
    /// Lets a node win whose log forks off earlier than those of the electable nodes, if possible.
    fn after_setback(&self) -> Option<Future> {
        let logs = &self.logs;
        // Two electable nodes that disagree can set any follower back to the older of their entries.
        let winners = electable(logs);
        let pairs = winners
            .iter()
            .flat_map(|a| winners.iter().map(move |b| (a, b)));
        let fork = self.oldest_fork(pairs)?;
        let rivals = nodes_where(logs, |log| recency(log) > recency(fork.prefix));
        let earlier = self.oldest_fork(rivals.iter().map(|rival| (fork.older, rival)))?;
        if recency(earlier.prefix) >= recency(fork.prefix) {
            return None;
        }
        let rival = if earlier.older == fork.older {
            earlier.newer
        } else {
            earlier.older
        };
        let supporters = voters(logs, rival);
        let missing_votes = quorum(logs).saturating_sub(supporters.len());
        let opponents = NodeSet::all(logs.len() as u8).difference(supporters);
        let opponents = opponents.without(fork.older);
        // A node that has the older entry keeps what follows it, until it sees a conflict.
        let stuck = opponents.intersection(holders(logs, fork.prefix));
        let easiest_first = opponents.difference(stuck).iter().chain(stuck.iter());
        let converts: NodeSet = easiest_first.take(missing_votes.into()).collect();
        Some(self.set_back(&fork, converts, converts.intersection(stuck)))
    }

    /// Makes the logs of `followers` end in the older entry of `fork`. Those that are `stuck` first
    /// receive the newer entry.
    fn set_back(&self, fork: &Fork, followers: NodeSet, stuck: NodeSet) -> Future {
        let mut next = self.clone();
        let len = fork.prefix.len();
        if !stuck.is_empty() {
            if !voters(&self.logs, fork.older).contains(fork.newer) {
                // A new entry keeps this node electable while the other one leads.
                next.lead(fork.older, 1, NodeSet::EMPTY, 0);
            }
            next.lead(fork.newer, 0, stuck, len);
        }
        next.lead(fork.older, 0, followers, len);
        next
    }

    fn oldest_fork(&self, pairs: impl Iterator<Item = (NodeId, NodeId)>) -> Option<Fork<'_>> {
        let forks = pairs.filter_map(|(a, b)| {
            let (first, second) = (&self.logs[a.index()], &self.logs[b.index()]);
            let column = common_prefix_len(first, second);
            let is_first_older = first.get(column)? < second.get(column)?;
            let (older, newer) = if is_first_older { (a, b) } else { (b, a) };
            let prefix = &self.logs[older.index()][..=column];
            Some(Fork {
                older,
                newer,
                prefix,
            })
        });
        forks.min_by_key(|fork| recency(fork.prefix))
    }

    /// Adds a term whose leader sends the first `len` entries of its log to `followers`.
    fn lead(&mut self, leader: NodeId, appended: usize, followers: NodeSet, len: usize) {
        self.term += 1;
        let leadership = Leadership {
            term: self.term,
            leader,
            appended,
            deliveries: followers.iter().map(|node| (node, len)).collect(),
        };
        leadership.apply(&mut self.logs);
        self.leaderships.push(leadership);
    }
}
