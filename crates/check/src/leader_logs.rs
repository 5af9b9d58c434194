//! Checks Leader Completeness (Ongaro and Ousterhout, Figure 3): an entry that is committed in some
//! term is in the log of the leader of every higher term.
//!
//! Either can come first. An old leader can still commit on delayed acknowledgments after its
//! successor has been elected, and even after that successor has crashed.

use std::collections::VecDeque;
use std::rc::Rc;

use quorate_core::ids::NodeId;
use quorate_protocol_api::Slot;
use quorate_protocol_api::fact::TermEntry;

use crate::bounded_map::MAX_ENTRIES;
use crate::monitor::ViolationKind;

/// A commit is compared with this many of the elections before it.
const MAX_ELECTIONS: usize = 16;

/// The latest commits and elections. Both are sorted, so that the model checker finds equal
/// histories equal.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct LeaderLogs {
    commits: VecDeque<Commit>,
    elections: Vec<Election>,
    /// The entries reported for the election that follows. Empty between steps.
    next_log: Vec<TermEntry>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Commit {
    slot: Slot,
    entry: TermEntry,
    /// The lowest term whose leader has committed the entry.
    term: u32,
}

/// A leader and the log with which it was elected.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct Election {
    term: u32,
    leader: NodeId,
    /// The slot of the first of `entries`. A snapshot counts as holding all earlier ones.
    first_slot: Slot,
    entries: Rc<[TermEntry]>,
}

impl LeaderLogs {
    /// Records that the leader of `term` has committed an entry.
    pub(crate) fn on_commit(
        &mut self,
        slot: Slot,
        entry: TermEntry,
        term: u32,
    ) -> Option<ViolationKind> {
        let commit = Commit { slot, entry, term };
        let key = |commit: &Commit| (commit.slot, commit.entry);
        match self.commits.binary_search_by_key(&key(&commit), key) {
            Ok(index) => self.commits[index].term = self.commits[index].term.min(term),
            Err(index) => self.commits.insert(index, commit),
        }
        if self.commits.len() > MAX_ENTRIES {
            self.commits.pop_front();
        }
        let mut elections = self.elections.iter();
        let election = elections.find(|election| election.lacks(&commit))?;
        Some(election.to_violation(&commit))
    }

    /// Records the next entry of a node that is being elected.
    pub(crate) fn on_leader_entry(&mut self, entry: TermEntry) {
        self.next_log.push(entry);
    }

    /// Records an election. If the leader lacks several entries, the violation names a write.
    pub(crate) fn on_election(
        &mut self,
        leader: NodeId,
        term: u32,
        first_slot: Slot,
    ) -> Option<ViolationKind> {
        let election = Election {
            term,
            leader,
            first_slot,
            entries: std::mem::take(&mut self.next_log).into(),
        };
        let missing = self.commits.iter().filter(|commit| election.lacks(commit));
        let missing = missing.min_by_key(|commit| !commit.entry.log_command.command.is_write());
        let violation = missing.map(|commit| election.to_violation(commit));
        if let Err(index) = self.elections.binary_search(&election) {
            self.elections.insert(index, election);
        }
        if self.elections.len() > MAX_ELECTIONS {
            self.elections.remove(0);
        }
        violation
    }
}

impl Election {
    /// Returns whether the leader must have the committed entry, but does not.
    fn lacks(&self, commit: &Commit) -> bool {
        let index = commit.slot.checked_sub(self.first_slot);
        self.term > commit.term
            && index.is_some_and(|index| self.entries.get(index as usize) != Some(&commit.entry))
    }

    fn to_violation(&self, commit: &Commit) -> ViolationKind {
        ViolationKind::IncompleteLeader {
            leader: self.leader,
            term: self.term,
            slot: commit.slot,
            value: commit.entry.log_command,
            committed_in: commit.term,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use quorate_core::op::LogCommand;

    use super::*;

    const NO_OP: TermEntry = TermEntry {
        term: 1,
        log_command: LogCommand::NOOP,
    };

    #[test]
    fn late_commit_is_compared_with_the_leaders_of_higher_terms_only() {
        let mut logs = LeaderLogs::default();
        assert_eq!(logs.on_election(NodeId(1), 2, 0), None);
        logs.on_leader_entry(NO_OP);
        assert_eq!(logs.on_election(NodeId(2), 3, 0), None);
        assert_eq!(logs.on_commit(0, NO_OP, 3), None);
        assert_matches!(
            logs.on_commit(0, NO_OP, 1),
            Some(ViolationKind::IncompleteLeader { term: 2, .. })
        );
    }

    #[test]
    fn snapshot_holds_the_entries_below_it() {
        let mut logs = LeaderLogs::default();
        logs.on_commit(4, NO_OP, 1);
        assert_eq!(logs.on_election(NodeId(1), 2, 5), None);
        assert!(logs.on_election(NodeId(2), 3, 4).is_some());
    }
}
