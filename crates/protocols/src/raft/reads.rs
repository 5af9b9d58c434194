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
use quorate_core::op::{Decree, Key, RequestId, Response};

use super::replication::Send;
use super::{Leader, Raft, Reads, Role, Turn, WaitingRead};

/// The number of rounds whose send times are kept. Older rounds cannot establish a lease.
const ROUNDS_MAX: usize = 16;

impl Leader {
    /// Starts a heartbeat round. Responses to subsequent messages confirm leadership as of `clock`.
    pub(super) fn begin_round(&mut self, clock: Micros) {
        self.round += 1;
        self.rounds.push_back((self.round, clock));
        if self.rounds.len() > ROUNDS_MAX {
            self.rounds.pop_front();
        }
        debug_assert!(
            self.rounds.len() <= ROUNDS_MAX,
            "the number of tracked rounds is bounded"
        );
    }

    /// Returns the nodes that have acknowledged `round` or a later one, including the leader.
    fn answered(&self, round: u32, me: NodeId) -> NodeSet {
        let peers = self.peers.iter().enumerate();
        let answered = peers.filter(|(_, peer)| peer.round >= round);
        let answered: NodeSet = answered.map(|(i, _)| NodeId(i as u8)).collect();
        answered.with(me)
    }
}

impl Turn<'_, Raft> {
    /// Serves a read under the lease if possible, and otherwise through ReadIndex.
    pub(super) fn read(&mut self, id: RequestId, key: Key) {
        if self.may_answer_alone() {
            return self.answer_read(id, key);
        }
        let Role::Leader(leader) = &mut self.volatile.role else {
            unreachable!("only a leader serves linearizable reads")
        };
        if leader.reads.iter().any(|read| read.id == id) {
            return; // a retry of a pending read
        }
        // A client has one outstanding request, so this one supersedes any earlier one.
        leader.reads.retain(|read| read.id.client != id.client);
        let begins = leader.begins;
        leader.begin_round(self.clock);
        let round = leader.round;
        leader.reads.push(WaitingRead { id, key, round });
        if begins == self.durable.log.end() {
            self.append(Decree::GAP, None); // the initial no-op was skipped because a rule is disabled
        }
        for to in self
            .durable
            .log
            .members()
            .all_voters()
            .without(self.me)
            .iter()
        {
            self.send_append(to, Send::News);
        }
        self.answer_reads();
    }

    /// Answers the pending reads whose round a quorum has acknowledged.
    pub(super) fn answer_reads(&mut self) {
        let members = *self.durable.log.members();
        let knows = self.knows_all_committed();
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        let confirmed = |round| members.quorum(leader.answered(round, self.me));
        // Rounds before the latest confirmed one can no longer extend the lease.
        if let Some(latest) = leader
            .rounds
            .iter()
            .rposition(|(round, _)| confirmed(*round))
        {
            leader.rounds.drain(..latest);
        }
        if !knows || leader.reads.is_empty() {
            return;
        }
        let waiting = std::mem::take(&mut leader.reads);
        let (ready, waiting): (Vec<_>, Vec<_>) = waiting
            .into_iter()
            .partition(|read| members.quorum(leader.answered(read.round, self.me)));
        leader.reads = waiting;
        for read in ready {
            self.answer_read(read.id, read.key);
        }
    }

    pub(super) fn answer_read(&mut self, id: RequestId, key: Key) {
        let value = self.volatile.latest.value(key);
        self.out.answer(id, Response::Done { value });
    }

    /// Returns whether this node is a leader that has committed an entry in its term, and therefore
    /// knows of all earlier commits.
    fn knows_all_committed(&self) -> bool {
        match &self.volatile.role {
            Role::Leader(leader) => self.volatile.commit > leader.begins,
            _ => false,
        }
    }

    /// Returns whether, by this node's clock, no other leader can have been elected yet.
    fn may_answer_alone(&self) -> bool {
        let Role::Leader(leader) = &self.volatile.role else {
            return false;
        };
        if self.config.0.reads != Reads::Lease || leader.lease_void || !self.knows_all_committed() {
            return false;
        }
        let members = self.durable.log.members();
        let confirmed = |round| members.quorum(leader.answered(round, self.me));
        let mut rounds = leader.rounds.iter().rev();
        let since = rounds.find(|(round, _)| confirmed(*round));
        since.is_some_and(|(_, sent)| self.clock.minus(*sent) < self.config.0.lease())
    }

    /// Redirects a client to the leader, or responds with `Busy` if the leader is unknown.
    pub(super) fn send_elsewhere(&mut self, id: RequestId) {
        let leader = self.volatile.leader.filter(|leader| *leader != self.me);
        self.out
            .answer(id, leader.map_or(Response::Busy, Response::Redirect));
    }
}
