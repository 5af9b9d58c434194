//! Log replication (§5.3): sending and handling `AppendEntries` messages and their responses.

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, LogCommand, RequestId, Response};
use quorate_protocol_api::{ProtocolEvent, Slot};

use super::log::{Entry, LogPosition};
use super::membership::Membership;
use super::{
    FollowerProgress, HEARTBEAT_PERCENT, Message, Raft, ReadMode, Role, StepContext, Timer,
};

/// After this many rejections in a row at a follower's match index, the leader no longer trusts that
/// index. A few can be delayed replies. Any more mean that a broken rule has made the index too high,
/// and the leader would otherwise resend the same entries forever.
const MAX_REJECTIONS_AT_MATCH: u8 = 16;

/// The reason for sending to a follower.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum AppendReason {
    /// There are entries to send, or a read round to confirm.
    Replicate,
    Heartbeat,
}

impl StepContext<'_, Raft> {
    /// Appends a client request to the leader's log and replicates it.
    pub(super) fn propose(&mut self, id: RequestId, command: Command) {
        let Role::Leader(leader) = &self.volatile.role else {
            unreachable!("only a leader proposes")
        };
        let uncommitted = self.durable.log.end() - self.volatile.commit_index;
        if leader.transferee.is_some() || uncommitted >= self.config.settings.max_uncommitted {
            return self.out.respond(id, Response::Busy);
        }
        // A retry of a pending request is answered when the original is committed.
        if self.durable.log.slot_of(id).is_none() {
            let request = Some(id);
            self.append_as_leader(LogCommand { request, command }, None);
            self.broadcast_append();
            self.advance_commit_index();
        }
    }

    /// Appends an entry of the current term to the leader's log.
    pub(super) fn append_as_leader(
        &mut self,
        log_command: LogCommand,
        members: Option<Box<Membership>>,
    ) {
        debug_assert!(self.is_leader(), "only a leader creates entries");
        let term = self.durable.current_term;
        let entry = Entry {
            term,
            log_command,
            extra: members,
        };
        self.push_entry(entry);
    }

    /// Adds an entry to the log.
    fn push_entry(&mut self, entry: Entry) {
        let slot = self.durable.log.end();
        let log_command = entry.log_command;
        debug_assert!(
            entry.term <= self.durable.current_term,
            "an entry's term never exceeds the current term"
        );
        self.durable.log.push(entry);
        self.out.emit(ProtocolEvent::Stored { slot, log_command });
    }

    /// Sends new entries to all followers that are not being probed.
    pub(super) fn broadcast_append(&mut self) {
        for to in self
            .durable
            .log
            .members()
            .all_members()
            .without(self.me)
            .iter()
        {
            let Role::Leader(leader) = &self.volatile.role else {
                return;
            };
            if leader.progress[to.index()].is_replicating {
                self.send_append(to, AppendReason::Replicate);
            }
        }
    }

    /// Sends heartbeats, which also retransmit unacknowledged entries.
    pub(super) fn send_heartbeats(&mut self) {
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        if self.config.settings.read_mode == ReadMode::Lease {
            leader.begin_round(self.clock);
        }
        for to in self
            .durable
            .log
            .members()
            .all_members()
            .without(self.me)
            .iter()
        {
            self.send_append(to, AppendReason::Heartbeat);
        }
        let interval = self.config.settings.fixed_timeout(HEARTBEAT_PERCENT);
        self.out.set_timer(Timer::Heartbeat, interval);
    }

    /// Sends a follower the entries from its next index on, or a snapshot if they are compacted.
    pub(super) fn send_append(&mut self, to: NodeId, reason: AppendReason) {
        let term = self.durable.current_term;
        let leader_commit = self.volatile.commit_index;
        let log = &self.durable.log;
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        let round = leader.round;
        let progress = &mut leader.progress[to.index()];
        let sent_end = progress.next_index;
        let mut max_entries = self.config.settings.batch_size as usize;
        if reason == AppendReason::Heartbeat
            && progress.is_replicating
            && progress.match_index < progress.next_index
        {
            // The entries may still be in flight, so retransmit only from the second heartbeat on.
            if !std::mem::replace(&mut progress.ack_overdue, true) {
                max_entries = 0;
            }
            progress.next_index = progress.match_index;
        }
        debug_assert!(
            progress.next_index <= log.end(),
            "the next index is within the leader's log"
        );
        let message = if let Some(prev_log_term) = log.term_before(progress.next_index) {
            let entries: Vec<Entry> = log
                .entries_from(progress.next_index)
                .take(max_entries)
                .cloned()
                .collect();
            let prev_log_index = progress.next_index;
            if progress.is_replicating {
                progress.next_index += entries.len() as Slot;
            }
            if max_entries == 0 {
                progress.next_index = sent_end;
            }
            Message::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                entries,
                leader_commit,
                round,
            }
        } else {
            progress.next_index = log.snapshot().end;
            Message::InstallSnapshot {
                term,
                snapshot: Box::new(log.snapshot().clone()),
                round,
            }
        };
        self.out.send(to, message);
    }

    /// The receiver side of AppendEntries (Figure 2).
    pub(super) fn on_append_entries(
        &mut self,
        leader: NodeId,
        term: u32,
        prev: LogPosition,
        entries: Vec<Entry>,
        leader_commit: Slot,
        round: u32,
    ) {
        let is_later_term = self.is_later_term(term);
        let is_term_current = self.is_leader_term_current(term);
        let is_consistent = self.log_contains(prev);
        if is_later_term {
            self.advance_term(term);
        }
        if !is_term_current {
            return self.reject_stale_leader(leader, prev.index);
        }
        if !self.try_follow(leader, term) {
            return;
        }
        let log = &self.durable.log;
        if !is_consistent {
            // Let the leader skip the whole conflicting term, or back up to the end of this log.
            let conflict_index = match log.term_before(prev.index) {
                Some(_) => log.term_start(prev.index),
                None => log.end(),
            };
            return self.reject_append(leader, prev.index, conflict_index, round);
        }
        let members_before = log.members_end();
        let count = entries.len() as Slot;
        // A node that skips the consistency check may have a shorter log, and appends at its end.
        let first_slot = prev.index.min(log.end());
        self.delete_conflicting(first_slot, &entries);
        self.append_missing(first_slot, entries);
        if self.is_leader_commit_ahead(leader_commit) {
            self.commit_up_to(leader_commit.min(first_slot + count));
        }
        if self.durable.log.members_end() != members_before || !self.can_campaign() {
            self.reset_election_timer(); // this node may have gained or lost its vote
        }
        let response = Message::AppendAccepted {
            term,
            match_index: prev.index + count,
            round,
        };
        self.out.send(leader, response);
    }

    /// Rejects a message from an earlier term, without echoing its round. The sender may lead the
    /// current term by now, and would take that round for one of its new ones.
    pub(super) fn reject_stale_leader(&mut self, leader: NodeId, prev_log_index: Slot) {
        let no_round = 0;
        self.reject_append(leader, prev_log_index, prev_log_index, no_round);
    }

    fn reject_append(
        &mut self,
        leader: NodeId,
        prev_log_index: Slot,
        conflict_index: Slot,
        round: u32,
    ) {
        let rejection = Message::AppendRejected {
            term: self.durable.current_term,
            prev_log_index,
            conflict_index,
            round,
        };
        self.out.send(leader, rejection);
    }

    /// Deletes the first entry that conflicts with `entries`, and all that follow it. A node that
    /// deletes without a conflict loses everything after the last of `entries`.
    fn delete_conflicting(&mut self, first_slot: Slot, entries: &[Entry]) {
        let log = &self.durable.log;
        let conflict = (first_slot..).zip(entries).find_map(|(slot, entry)| {
            log.get(slot)
                .is_some_and(|own| own.term != entry.term)
                .then_some(slot)
        });
        let after_entries = (first_slot + entries.len() as Slot).max(log.snapshot().end);
        let delete_from = conflict.unwrap_or(after_entries);
        if delete_from < log.end() && self.has_conflict(conflict, first_slot, entries) {
            self.truncate_log(delete_from);
        }
    }

    /// Appends those of `entries` that lie beyond the end of the log.
    fn append_missing(&mut self, first_slot: Slot, entries: Vec<Entry>) {
        let present = (self.durable.log.end() - first_slot) as usize;
        if present < entries.len() {
            for entry in entries.into_iter().skip(present) {
                self.push_entry(entry);
            }
        }
    }

    /// Removes the entries at or after `from`.
    ///
    /// After a safety rule was broken, these can include committed entries. The state machine is
    /// then rebuilt from the remaining log.
    fn truncate_log(&mut self, from: Slot) {
        let is_uncommitted = from >= self.volatile.commit_index;
        self.durable.log.truncate(from, self.out);
        if !is_uncommitted {
            self.volatile.commit_index = from;
            self.volatile.state_machine = self.durable.log.snapshot().state_machine.clone();
            let kept_len = from - self.durable.log.snapshot().end;
            for entry in self.durable.log.entries_from(0).take(kept_len as usize) {
                self.volatile.state_machine.apply(entry.log_command);
            }
        }
    }

    pub(super) fn on_append_accepted(
        &mut self,
        from: NodeId,
        term: u32,
        match_index: Slot,
        round: u32,
    ) {
        if self.is_later_term(term) {
            return self.advance_term(term);
        }
        if !self.is_leader() || !self.is_ack_term_current(term) {
            return;
        }
        let end = self.durable.log.end();
        let was_complete = self.record_response(from, round).match_index == end;
        let match_index = if was_complete || self.ack_covers_log(match_index) {
            end
        } else {
            match_index.min(end - 1)
        };
        let progress = self.progress_mut(from);
        progress.is_replicating = true;
        progress.rejections_at_match = 0;
        progress.ack_overdue &= match_index <= progress.match_index;
        progress.match_index = progress.match_index.max(match_index);
        progress.next_index = progress.next_index.max(progress.match_index);
        let has_more = progress.next_index < end;
        self.advance_commit_index();
        if has_more {
            self.send_append(from, AppendReason::Replicate);
        }
        self.advance_membership_change();
        self.maybe_send_timeout_now();
        self.respond_to_ready_reads();
    }

    pub(super) fn on_append_rejected(
        &mut self,
        from: NodeId,
        term: u32,
        prev_log_index: Slot,
        conflict_index: Slot,
        round: u32,
    ) {
        if self.is_later_term(term) {
            return self.advance_term(term);
        }
        if !self.is_leader() || term != self.durable.current_term {
            return;
        }
        let progress = self.record_response(from, round);
        if prev_log_index == progress.match_index && prev_log_index < progress.next_index {
            progress.rejections_at_match += 1;
        }
        // A conflict at the start of the log means that the follower may have lost its disk.
        if conflict_index == 0 || progress.rejections_at_match >= MAX_REJECTIONS_AT_MATCH {
            progress.match_index = 0;
            progress.rejections_at_match = 0;
        }
        let next_index = conflict_index
            .min(prev_log_index.saturating_sub(1))
            .max(progress.match_index);
        if next_index < progress.next_index {
            progress.next_index = next_index;
            self.send_append(from, AppendReason::Replicate);
        }
        self.respond_to_ready_reads();
    }

    /// Records on the leader that a follower has responded, and returns the follower's progress.
    fn record_response(&mut self, follower: NodeId, round: u32) -> &mut FollowerProgress {
        let progress = self.progress_mut(follower);
        progress.recently_active = true;
        progress.acked_round = progress.acked_round.max(round);
        progress
    }

    fn progress_mut(&mut self, follower: NodeId) -> &mut FollowerProgress {
        let Role::Leader(leader) = &mut self.volatile.role else {
            unreachable!("only a leader tracks its followers")
        };
        &mut leader.progress[follower.index()]
    }
}
