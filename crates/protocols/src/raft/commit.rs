//! Committing and applying entries, log compaction and snapshot installation.

use quorate_core::ids::{NodeId, NodeSet};

use super::log::Snapshot;
use super::{Message, Raft, Role, Turn};
use crate::{Note, Slot};

impl Turn<'_, Raft> {
    /// Advances the leader's commit index to the longest prefix stored on a quorum (§5.3, §5.4.2).
    pub(super) fn commit_what_a_quorum_has(&mut self) {
        let log = &self.durable.log;
        let Role::Leader(leader) = &self.volatile.role else {
            return;
        };
        let holders = |end: Slot| {
            let peers = leader.peers.iter().enumerate();
            let have = peers.filter(|(_, peer)| peer.matched >= end);
            let have: NodeSet = have.map(|(i, _)| NodeId(i as u8)).collect();
            have.with(self.me)
        };
        let mut to = log.end();
        while to > self.volatile.commit && !log.members().quorum(holders(to)) {
            to -= 1;
        }
        // An entry from an earlier term can be overwritten even if a quorum stores it (Figure 8).
        let own = log.term_before(to) == Some(self.durable.term);
        if to > self.volatile.commit && (own || self.config.0.broken.count_old_terms) {
            self.commit_up_to(to);
            self.leave_if_removed();
            self.pursue_goal();
            self.answer_reads();
        }
    }

    /// Commits and applies all slots below `to`, then compacts the log if necessary. Only the
    /// leader responds to clients.
    pub(super) fn commit_up_to(&mut self, to: Slot) {
        assert!(
            to <= self.durable.log.end(),
            "cannot commit past the end of the log"
        );
        let leads = self.leads();
        while self.volatile.commit < to {
            let slot = self.volatile.commit;
            let entry = self
                .durable
                .log
                .get(slot)
                .expect("uncommitted entries are not compacted");
            let decree = entry.decree;
            if let Some(members) = entry.extra.as_deref() {
                let (voters, joining) = (members.voters, members.joining);
                self.out.note(Note::Voters {
                    below: slot + 1,
                    voters,
                    joining,
                });
            }
            self.out.note(Note::Decided { slot, decree });
            let response = self.volatile.latest.apply(decree);
            self.volatile.commit += 1;
            if let (true, Some(id), Some(response)) = (leads, decree.request, response) {
                self.out.answer(id, response);
            }
        }
        let (commit, most) = (self.volatile.commit, self.config.0.compact);
        self.durable.log.keep_short(commit, most, self.out);
    }

    /// Steps down once a configuration that excludes this leader is committed.
    fn leave_if_removed(&mut self) {
        let log = &self.durable.log;
        if log.members_end() <= self.volatile.commit && !log.members().votes(self.me) {
            self.step_down();
        }
    }

    /// Handles a snapshot, which the leader sends when it has compacted entries that this node
    /// lacks.
    pub(super) fn on_install(&mut self, leader: NodeId, snapshot: &Snapshot, round: u32) {
        if snapshot.end > self.volatile.commit {
            let log = &mut self.durable.log;
            log.install(snapshot);
            let end = log.end();
            self.volatile.commit = snapshot.end;
            self.volatile.latest = snapshot.store.clone();
            self.out.persist();
            self.out.note(Note::Settled {
                below: snapshot.end,
            });
            self.out.note(Note::Cleared { from: end });
            self.await_leader();
        }
        let matched = Message::Appended {
            term: self.durable.term,
            matched: snapshot.end,
            round,
        };
        self.out.send(leader, matched);
    }
}
