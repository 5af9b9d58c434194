//! The Raft log: a [`crate::common::log::Log`] that also tracks the cluster configuration.

use std::ops::Deref;

use quorate_core::ids::NodeId;

use super::Raft;
use super::membership::Members;
use crate::common::log;
use crate::{Outbox, Slot};

/// The new configuration, if the entry is a configuration change.
type Named = Option<Box<Members>>;
pub type Entry = log::Entry<Named>;
pub type Snapshot = log::Snapshot<Named>;

/// One node's log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Log {
    log: log::Log<Named>,
    /// The latest configuration in the log, and the slot after its entry.
    members: (Members, Slot),
}

impl Deref for Log {
    type Target = log::Log<Named>;

    fn deref(&self) -> &Self::Target {
        &self.log
    }
}

impl Log {
    pub fn new(sessions: bool, members: Members) -> Log {
        Log {
            log: log::Log::with(sessions, Some(Box::new(members))),
            members: (members, 0),
        }
    }

    /// Returns the latest configuration, which takes effect even before it is committed.
    pub fn members(&self) -> &Members {
        &self.members.0
    }

    /// Returns the commit index at which the latest configuration is committed.
    pub fn members_end(&self) -> Slot {
        self.members.1
    }

    /// Returns whether `node` may start an election.
    ///
    /// This includes a voter whose removal is not known to be committed, because it may be the only
    /// node that can complete the change (dissertation §4.2.2).
    pub fn may_lead(&self, node: NodeId, commit: Slot) -> bool {
        if self.members.0.votes(node) || self.members.1 <= commit {
            return self.members.0.votes(node);
        }
        // Check the last committed configuration and all later ones.
        let known = (commit - self.base().end) as usize;
        let committed = self
            .from(0)
            .take(known)
            .filter_map(|entry| entry.extra.as_ref());
        let committed = committed.last().or(self.base().extra.as_ref());
        let mut after = self.from(commit).filter_map(|entry| entry.extra.as_ref());
        committed.is_some_and(|members| members.votes(node)) || after.any(|m| m.votes(node))
    }

    pub fn push(&mut self, entry: Entry) {
        let named = entry.extra.as_deref().copied();
        self.log.push(entry);
        if let Some(members) = named {
            self.members = (members, self.end());
        }
    }

    /// Removes the entries at or after `from`, reverting to an earlier configuration if necessary.
    pub fn truncate(&mut self, from: Slot, out: &mut Outbox<Raft>) {
        self.log.truncate(from, out);
        if self.members.1 > from {
            self.find_members();
        }
    }

    /// Compacts the log once it holds at least `most` committed entries.
    pub fn keep_short(&mut self, commit: Slot, most: Slot, out: &mut Outbox<Raft>) {
        self.log.keep_short(commit, most, out);
        debug_assert!(
            self.members.1 <= self.end(),
            "the configuration entry is within the log"
        );
    }

    /// Installs a newer snapshot. Later entries are kept only if the log matches its last entry.
    pub fn install(&mut self, snapshot: &Snapshot) {
        self.log.install(snapshot);
        self.find_members();
    }

    fn find_members(&mut self) {
        let base = self.base();
        let first = (base.extra.as_deref(), base.end);
        let entries = (base.end + 1..).zip(self.from(0));
        let named = entries.filter_map(|(end, entry)| Some((Some(entry.extra.as_deref()?), end)));
        let (members, end) = named.last().unwrap_or(first);
        self.members = (
            *members.expect("the snapshot always has a configuration"),
            end,
        );
    }
}
