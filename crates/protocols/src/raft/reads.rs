//! Reads that bypass the log (dissertation §6.4).
//!
//! A linearizable read must reflect every entry committed before the read began. A leader that has
//! committed an entry in its own term has all of them, provided that it has not been deposed.
//!
//! - **ReadIndex** rules that out with a round of heartbeats acknowledged by a quorum.
//! - **Lease reads** rely on voters rejecting candidates for a while after hearing from the leader,
//!   so that an acknowledged round stays valid for the duration of the lease.
//! - **Stale reads** skip the check and are not linearizable.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Key, LogCommand, RequestId, Response};
use quorate_protocol_api::tally::TallyOutcome;

use super::replication::AppendReason;
use super::{Durable, Leader, PendingRead, Raft, ReadMode, Role, StepContext, Volatile};

/// The number of rounds whose send times are kept. Older rounds cannot establish a lease.
const MAX_ROUNDS: usize = 16;

impl Leader {
    /// Starts a heartbeat round. Responses to subsequent messages confirm leadership as of `clock`.
    pub(super) fn begin_round(&mut self, clock: Micros) {
        self.round += 1;
        self.round_times.push_back((self.round, clock));
        if self.round_times.len() > MAX_ROUNDS {
            self.round_times.pop_front();
        }
        debug_assert!(
            self.round_times.len() <= MAX_ROUNDS,
            "the number of tracked rounds is bounded"
        );
    }

    /// Returns the nodes that have acknowledged `round` or a later one, including the leader.
    pub(super) fn acked_by(&self, round: u32, me: NodeId) -> NodeSet {
        let followers = self.progress.iter().enumerate();
        let acked = followers.filter(|(_, progress)| progress.acked_round >= round);
        let acked: NodeSet = acked.map(|(i, _)| NodeId(i as u8)).collect();
        acked.with(me)
    }
}

impl Volatile {
    /// Returns whether this node is a leader that has committed an entry in its term, and therefore
    /// knows of all earlier commits.
    fn has_committed_in_term(&self) -> bool {
        match &self.role {
            Role::Leader(leader) => self.commit_index > leader.term_start,
            _ => false,
        }
    }
}

impl Raft {
    /// Returns the time on a leader's own clock until which no other leader can be elected.
    pub(super) fn lease_end(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> Option<Micros> {
        let Role::Leader(leader) = &volatile.role else {
            return None;
        };
        if self.settings.read_mode != ReadMode::Lease
            || leader.lease_revoked
            || !volatile.has_committed_in_term()
        {
            return None;
        }
        let members = durable.log.members();
        let confirmed = |round| members.is_quorum(leader.acked_by(round, me));
        let mut rounds = leader.round_times.iter().rev();
        let (_, sent_at) = rounds.find(|(round, _)| confirmed(*round))?;
        Some(sent_at.saturating_add(self.settings.lease_duration()))
    }
}

impl StepContext<'_, Raft> {
    /// Serves a read under the lease if possible, and otherwise through ReadIndex.
    pub(super) fn read(&mut self, id: RequestId, key: Key) {
        if self.has_valid_lease() {
            return self.respond_to_read(id, key);
        }
        // A client has one outstanding request, so this one supersedes any earlier one.
        let is_superseded = |read: &PendingRead| read.id.client == id.client && read.id != id;
        self.report_reads(|read, _| TallyOutcome::Abandoned.when(is_superseded(read)));
        let Role::Leader(leader) = &mut self.volatile.role else {
            unreachable!("only a leader serves linearizable reads")
        };
        if leader.pending_reads.iter().any(|read| read.id == id) {
            return; // a retry of a pending read
        }
        leader.pending_reads.retain(|read| !is_superseded(read));
        let term_start = leader.term_start;
        leader.begin_round(self.clock);
        let round = leader.round;
        leader.pending_reads.push(PendingRead { id, key, round });
        if term_start == self.durable.log.end() {
            // The initial no-op was skipped because a rule is disabled.
            self.append_as_leader(LogCommand::NOOP, None);
            self.advance_commit_index();
        }
        for to in self
            .durable
            .log
            .members()
            .all_voters()
            .without(self.me)
            .iter()
        {
            self.send_append(to, AppendReason::Replicate);
        }
        self.respond_to_ready_reads();
    }

    /// Answers the pending reads whose round a quorum has acknowledged.
    pub(super) fn respond_to_ready_reads(&mut self) {
        let members = *self.durable.log.members();
        let is_caught_up = self.volatile.has_committed_in_term();
        self.report_reads(|_, acks| {
            TallyOutcome::Reached.when(is_caught_up && members.is_quorum(acks))
        });
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        let confirmed = |round| members.is_quorum(leader.acked_by(round, self.me));
        // Rounds before the latest confirmed one can no longer extend the lease.
        if let Some(latest) = leader
            .round_times
            .iter()
            .rposition(|(round, _)| confirmed(*round))
        {
            leader.round_times.drain(..latest);
        }
        if !is_caught_up || leader.pending_reads.is_empty() {
            return;
        }
        let pending = std::mem::take(&mut leader.pending_reads);
        let (ready, pending): (Vec<_>, Vec<_>) = pending
            .into_iter()
            .partition(|read| members.is_quorum(leader.acked_by(read.round, self.me)));
        leader.pending_reads = pending;
        for read in ready {
            self.respond_to_read(read.id, read.key);
        }
    }

    pub(super) fn respond_to_read(&mut self, id: RequestId, key: Key) {
        let value = self.volatile.state_machine.value(key);
        self.out.respond(id, Response::Done { value });
    }

    /// Returns whether, by this node's clock, no other leader can have been elected yet.
    fn has_valid_lease(&self) -> bool {
        let end = self.config.lease_end(self.me, self.durable, self.volatile);
        end.is_some_and(|end| self.clock < end)
    }

    /// Redirects a client to the leader, or responds with `Busy` if the leader is unknown.
    pub(super) fn redirect_to_leader(&mut self, id: RequestId) {
        let leader = self.volatile.leader.filter(|leader| *leader != self.me);
        self.out
            .respond(id, leader.map_or(Response::Busy, Response::Redirect));
    }
}
