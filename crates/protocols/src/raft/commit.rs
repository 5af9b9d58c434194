//! Committing and applying entries, log compaction and snapshot installation.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::fact::{EntryId, Fact};
use quorate_protocol_api::tally::TallyOutcome;
use quorate_protocol_api::{ProtocolEvent, Slot};

use super::log::Snapshot;
use super::{Message, Raft, Role, StepContext};

impl StepContext<'_, Raft> {
    /// Advances the leader's commit index to the longest prefix stored on a quorum (§5.3, §5.4.2).
    ///
    /// That prefix must end in an entry of the leader's own term. An older entry can still be overwritten
    /// although a quorum stores it (Figure 8), so it is only committed together with a newer one.
    pub(super) fn advance_commit_index(&mut self) {
        let log = &self.durable.log;
        let Role::Leader(leader) = &self.volatile.role else {
            return;
        };
        // The nodes that are known to store all slots below `end`.
        let replicas = |end: Slot| {
            let followers = leader.progress.iter().enumerate();
            let matching = followers.filter(|(_, progress)| progress.match_index >= end);
            let matching: NodeSet = matching.map(|(i, _)| NodeId(i as u8)).collect();
            matching.with(self.me)
        };
        if self.volatile.commit_index == log.end() {
            return;
        }
        // The paper's N is the highest index that a quorum stores. If no uncommitted entry is on a quorum,
        // check the last one anyway, so that the app can show why it is not committed.
        let mut uncommitted = self.volatile.commit_index + 1..=log.end();
        let on_quorum = uncommitted.rfind(|&index| log.members().is_quorum(replicas(index)));
        let index = on_quorum.unwrap_or(log.end());
        let replicas = replicas(index);
        if self.is_stored_on_quorum(index, replicas) & self.is_entry_from_current_term(index) {
            self.report_replication(index);
            self.commit_up_to(index);
            self.step_down_if_removed();
            self.advance_membership_change();
            self.respond_to_ready_reads();
        } else {
            self.report_replication(self.volatile.commit_index);
            // A new configuration entry changes the voters of the pending reads too.
            self.report_reads(|_, _| TallyOutcome::Open);
        }
    }

    /// Commits and applies all slots below `new_commit`, then compacts the log if necessary. Only
    /// the leader responds to clients.
    pub(super) fn commit_up_to(&mut self, new_commit: Slot) {
        assert!(
            new_commit <= self.durable.log.end(),
            "cannot commit past the end of the log"
        );
        let is_leader = self.is_leader();
        while self.volatile.commit_index < new_commit {
            let slot = self.volatile.commit_index;
            let entry = self
                .durable
                .log
                .get(slot)
                .expect("uncommitted entries are not compacted");
            let log_command = entry.log_command;
            if let Some(members) = entry.extra.as_deref() {
                self.out.emit(members.to_event(slot + 1));
            }
            // The monitor checks agreement by comparing these events across nodes.
            self.out.emit(ProtocolEvent::Decided { slot, log_command });
            let id = EntryId::Term(entry.term);
            self.out.report_fact(Fact::Identified { slot, id });
            if is_leader {
                let entry = entry.to_term_entry();
                let term = self.durable.current_term;
                self.out.report_fact(Fact::Committed { slot, entry, term });
            }
            let response = self.volatile.state_machine.apply(log_command);
            self.volatile.commit_index += 1;
            if let (true, Some(id), Some(response)) = (is_leader, log_command.request, response) {
                self.out.respond(id, response);
            }
        }
        let commit = self.volatile.commit_index;
        let threshold = self.config.settings.compaction_threshold;
        self.durable.log.maybe_compact(commit, threshold, self.out);
    }

    /// Steps down once a configuration that excludes this leader is committed.
    fn step_down_if_removed(&mut self) {
        let log = &self.durable.log;
        if log.members_end() <= self.volatile.commit_index && !log.members().is_voter(self.me) {
            self.become_follower();
        }
    }

    /// Handles a snapshot. The leader sends one when this node needs entries that the leader has
    /// already compacted.
    pub(super) fn on_install_snapshot(
        &mut self,
        leader: NodeId,
        term: u32,
        snapshot: &Snapshot,
        round: u32,
    ) {
        let is_later_term = self.is_later_term(term);
        let is_term_current = self.is_leader_term_current(term);
        if is_later_term {
            self.advance_term(term);
        }
        if !is_term_current {
            return self.reject_stale_leader(leader, snapshot.end);
        }
        if !self.try_follow(leader, term) {
            return;
        }
        if snapshot.end > self.volatile.commit_index {
            let log = &mut self.durable.log;
            log.install_snapshot(snapshot);
            let end = log.end();
            self.volatile.commit_index = snapshot.end;
            self.volatile.state_machine = snapshot.state_machine.clone();
            self.out.emit(ProtocolEvent::SnapshotInstalled {
                from: leader,
                below: snapshot.end,
            });
            self.out.emit(ProtocolEvent::Truncated { from: end });
            self.reset_election_timer();
        }
        let response = Message::AppendAccepted {
            term,
            match_index: snapshot.end,
            round,
        };
        self.out.send(leader, response);
    }
}
