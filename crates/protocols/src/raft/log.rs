//! The shared log, with the members that its entries name.

use std::ops::Deref;

use quorate_core::ids::NodeId;

use super::Raft;
use super::membership::Members;
use crate::common::log;
use crate::{Outbox, Slot};

/// From an entry that names some on, these are the members. Its decree says which change it is.
type Named = Option<Box<Members>>;
pub type Entry = log::Entry<Named>;
pub type Snapshot = log::Snapshot<Named>;

/// One node's log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Log {
    log: log::Log<Named>,
    /// The latest members that the log names, and the slot after the one that does.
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

    /// The members that count: those of the last entry that names any, committed or not.
    pub fn members(&self) -> &Members {
        &self.members.0
    }

    /// Once this many slots are committed, so are the members.
    pub fn members_end(&self) -> Slot {
        self.members.1
    }

    /// Whether a node has a vote, or had one until a change that may not be committed yet: then it
    /// may be the only one that can bring the change about, and has to stand for election.
    pub fn may_lead(&self, node: NodeId, commit: Slot) -> bool {
        if self.members.0.votes(node) || self.members.1 <= commit {
            return self.members.0.votes(node);
        }
        // The members of the last change known to be committed, and of all after it.
        let known = (commit - self.base().end) as usize;
        let committed = self
            .from(0)
            .take(known)
            .filter_map(|entry| entry.extra.as_ref());
        let committed = committed.last().or(self.base().extra.as_ref());
        let mut after = self.from(commit).filter_map(|entry| entry.extra.as_ref());
        committed.is_some_and(|members| members.votes(node)) || after.any(|m| m.votes(node))
    }

    /// Adds an entry at the end.
    pub fn push(&mut self, entry: Entry) {
        let named = entry.extra.as_deref().copied();
        self.log.push(entry);
        if let Some(members) = named {
            self.members = (members, self.end());
        }
    }

    /// Takes away everything from a slot on.
    pub fn truncate(&mut self, from: Slot, out: &mut Outbox<Raft>) {
        self.log.truncate(from, out);
        if self.members.1 > from {
            self.find_members();
        }
    }

    /// Folds the older half once so many entries are committed.
    pub fn keep_short(&mut self, commit: Slot, most: Slot, out: &mut Outbox<Raft>) {
        self.log.keep_short(commit, most, out);
        debug_assert!(self.members.1 <= self.end(), "members are of this log");
    }

    /// Begins with a snapshot from elsewhere; keeps what follows it, if that fits.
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
        self.members = (*members.expect("a log begins with members"), end);
    }
}
