//! The Raft log: a [`crate::common::log::Log`] that also tracks the cluster configuration.

use std::ops::Deref;

use quorate_core::ids::NodeId;
use quorate_protocol_api::{Outbox, Slot};

use super::Raft;
use super::membership::Membership;
use crate::common::log;

/// The new configuration, if the entry is a configuration change.
type ConfigChange = Option<Box<Membership>>;
pub type Entry = log::Entry<ConfigChange>;
pub type Snapshot = log::Snapshot<ConfigChange>;

/// Identifies a log entry. Positions are ordered by how up to date a log that ends there is
/// (§5.4.1).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LogPosition {
    pub term: u32,
    /// The paper's index, which starts at 1. Index 0 is the position before the first entry.
    pub index: Slot,
}

/// One node's log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Log {
    log: log::Log<ConfigChange>,
    /// The latest configuration in the log.
    members: Membership,
    /// The slot after the entry that contains `members`.
    members_end: Slot,
}

impl Deref for Log {
    type Target = log::Log<ConfigChange>;

    fn deref(&self) -> &Self::Target {
        &self.log
    }
}

impl Log {
    pub(crate) fn new(sessions: bool, members: Membership) -> Log {
        Log {
            log: log::Log::new(sessions, Some(Box::new(members))),
            members,
            members_end: 0,
        }
    }

    /// Returns the latest configuration, which takes effect even before it is committed.
    pub fn members(&self) -> &Membership {
        &self.members
    }

    /// Returns the commit index at which the latest configuration is committed.
    pub(crate) fn members_end(&self) -> Slot {
        self.members_end
    }

    /// Returns whether `node` may start an election.
    ///
    /// This includes a voter whose removal is not known to be committed, because it may be the only
    /// node that can complete the change (dissertation §4.2.2).
    pub(crate) fn can_campaign(&self, node: NodeId, commit_index: Slot) -> bool {
        if self.members.is_voter(node) || self.members_end <= commit_index {
            return self.members.is_voter(node);
        }
        // Check the last committed configuration and all later ones.
        let committed_len = (commit_index - self.snapshot().end) as usize;
        let committed = self
            .entries_from(0)
            .take(committed_len)
            .filter_map(|entry| entry.extra.as_ref());
        let committed = committed.last().or(self.snapshot().extra.as_ref());
        let mut uncommitted = self
            .entries_from(commit_index)
            .filter_map(|entry| entry.extra.as_ref());
        committed.is_some_and(|members| members.is_voter(node))
            || uncommitted.any(|members| members.is_voter(node))
    }

    pub fn push(&mut self, entry: Entry) {
        let change = entry.extra.as_deref().copied();
        self.log.push(entry);
        if let Some(members) = change {
            (self.members, self.members_end) = (members, self.end());
        }
    }

    /// Removes the entries at or after `from`, reverting to an earlier configuration if necessary.
    pub(crate) fn truncate(&mut self, from: Slot, out: &mut Outbox<Raft>) {
        self.log.truncate(from, out);
        if self.members_end > from {
            self.recompute_members();
        }
    }

    /// Compacts the log once it holds at least `threshold` committed entries.
    pub(crate) fn maybe_compact(
        &mut self,
        commit_index: Slot,
        threshold: Slot,
        out: &mut Outbox<Raft>,
    ) {
        self.log.maybe_compact(commit_index, threshold, out);
        debug_assert!(
            self.members_end <= self.end(),
            "the configuration entry is within the log"
        );
    }

    /// Installs a newer snapshot. Entries after the snapshot are kept only if this log contains the
    /// snapshot's last entry.
    pub(crate) fn install_snapshot(&mut self, snapshot: &Snapshot) {
        self.log.install_snapshot(snapshot);
        self.recompute_members();
    }

    fn recompute_members(&mut self) {
        let snapshot = self.snapshot();
        let first = (snapshot.extra.as_deref(), snapshot.end);
        let entries = (snapshot.end + 1..).zip(self.entries_from(0));
        let changes = entries.filter_map(|(end, entry)| Some((Some(entry.extra.as_deref()?), end)));
        let (members, end) = changes.last().unwrap_or(first);
        (self.members, self.members_end) = (
            *members.expect("the snapshot always has a configuration"),
            end,
        );
    }
}
