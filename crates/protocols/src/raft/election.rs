//! Leader election, including PreVote, CheckQuorum and leadership transfer.

use std::collections::VecDeque;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::LogCommand;

use super::replication::AppendReason;
use super::{
    FollowerProgress, Leader, MIN_ELECTION_PERCENT, Message, Raft, ReadMode, Role, StepContext,
    Timer, VoteReason, VoteTally,
};
use crate::{ProtocolEvent, Slot};

impl StepContext<'_, Raft> {
    pub(super) fn is_leader(&self) -> bool {
        matches!(self.volatile.role, Role::Leader(_))
    }

    pub(super) fn can_campaign(&self) -> bool {
        self.durable
            .log
            .can_campaign(self.me, self.volatile.commit_index)
    }

    /// Restarts the election timer, or cancels it if this node is the leader or cannot campaign.
    pub(super) fn reset_election_timer(&mut self) {
        if self.can_campaign() && !self.is_leader() {
            let timeout = self.config.0.election_timeout(self.me);
            self.out.set_timer(Timer::Election, timeout);
        } else {
            self.out.cancel_timer(Timer::Election);
        }
    }

    /// Moves to a later term as a follower that has not voted.
    pub(super) fn advance_term(&mut self, term: u32) {
        assert!(term > self.durable.current_term, "the term must increase");
        self.durable.current_term = term;
        self.durable.voted_for = None;
        self.out.persist();
        self.volatile.leader = None;
        self.become_follower();
    }

    pub(super) fn become_follower(&mut self) {
        if self.is_leader() {
            for timer in [
                Timer::Heartbeat,
                Timer::CheckQuorum,
                Timer::LeadershipTransfer,
            ] {
                self.out.cancel_timer(timer);
            }
            self.volatile.leader = None;
            self.volatile.role = Role::Follower;
            self.reset_election_timer();
        }
        self.volatile.role = Role::Follower;
        debug_assert!(!self.is_leader(), "the node is a follower");
    }

    pub(super) fn on_election_timeout(&mut self) {
        if self.is_leader() || !self.can_campaign() {
            return;
        }
        if self.volatile.has_recent_leader && self.config.0.read_mode == ReadMode::Lease {
            // Honor the leader's lease even if the timer was fired early.
            return self.reset_election_timer();
        }
        self.volatile.leader = None;
        if self.config.0.pre_vote {
            self.campaign(VoteReason::PreVote);
        } else {
            self.campaign(VoteReason::ElectionTimeout);
        }
    }

    /// Starts an election or a PreVote by requesting votes from all voters.
    fn campaign(&mut self, reason: VoteReason) {
        let tally = VoteTally {
            granted: NodeSet::EMPTY.with(self.me),
            rejected: NodeSet::EMPTY,
        };
        let mut term = self.durable.current_term + 1;
        if reason == VoteReason::PreVote {
            self.volatile.role = Role::PreCandidate(tally);
        } else {
            self.advance_term(term);
            term = self.durable.current_term;
            self.durable.voted_for = Some(self.me);
            self.out.persist();
            self.volatile.role = Role::Candidate(tally);
        }
        self.reset_election_timer();
        let log = &self.durable.log;
        let (last_log_index, last_log_term) = (log.end(), log.last_term());
        let request = Message::RequestVote {
            term,
            last_log_index,
            last_log_term,
            reason,
        };
        for to in log.members().all_voters().without(self.me).iter() {
            self.out.send(to, request.clone());
        }
        self.count_votes();
    }

    /// Handles a vote request. `candidate_log` is the last term and last index of the candidate's
    /// log, which compare lexicographically (§5.4.1).
    pub(super) fn on_request_vote(
        &mut self,
        from: NodeId,
        term: u32,
        candidate_log: (u32, Slot),
        reason: VoteReason,
    ) {
        let is_pre_vote = reason == VoteReason::PreVote;
        // Leader stickiness: a node that is merely cut off from a live leader must not depose it.
        let has_live_leader = reason != VoteReason::LeadershipTransfer
            && (self.volatile.has_recent_leader || self.is_leader())
            && (is_pre_vote || self.config.0.has_leader_stickiness());
        if !has_live_leader && !is_pre_vote && term > self.durable.current_term {
            self.advance_term(term);
        }
        let log = &self.durable.log;
        let up_to_date =
            candidate_log >= (log.last_term(), log.end()) || self.config.0.defects.no_log_check;
        let can_vote = if is_pre_vote {
            term > self.durable.current_term
        } else {
            term == self.durable.current_term
                && self
                    .durable
                    .voted_for
                    .is_none_or(|candidate| candidate == from)
        };
        let vote_granted = !has_live_leader && can_vote && up_to_date;
        if vote_granted && !is_pre_vote {
            debug_assert!(!self.is_leader(), "a leader has already voted for itself");
            self.durable.voted_for = Some(from);
            self.out.persist();
            self.reset_election_timer();
        }
        let response = Message::RequestVoteResponse {
            term: self.durable.current_term,
            request_term: term,
            pre_vote: is_pre_vote,
            vote_granted,
        };
        self.out.send(from, response);
    }

    pub(super) fn on_request_vote_response(
        &mut self,
        from: NodeId,
        term: u32,
        request_term: u32,
        pre_vote: bool,
        granted: bool,
    ) {
        if term > self.durable.current_term {
            return self.advance_term(term);
        }
        let tally = match &mut self.volatile.role {
            Role::PreCandidate(tally)
                if pre_vote && request_term == self.durable.current_term + 1 =>
            {
                tally
            }
            Role::Candidate(tally) if !pre_vote && request_term == self.durable.current_term => {
                tally
            }
            _ => return,
        };
        if granted {
            tally.granted.insert(from);
        } else {
            tally.rejected.insert(from);
        }
        self.count_votes();
    }

    fn count_votes(&mut self) {
        let members = self.durable.log.members();
        match self.volatile.role {
            Role::PreCandidate(tally) if members.is_quorum(tally.granted) => {
                self.campaign(VoteReason::ElectionTimeout);
            }
            Role::Candidate(tally) if members.is_quorum(tally.granted) => self.become_leader(),
            _ => {}
        }
    }

    fn become_leader(&mut self) {
        let term_start = self.durable.log.end();
        let progress = FollowerProgress {
            match_index: 0,
            next_index: term_start,
            is_replicating: false,
            ack_overdue: false,
            acked_round: 0,
            recently_active: false,
        };
        self.volatile.role = Role::Leader(Box::new(Leader {
            progress: vec![progress; usize::from(self.config.0.nodes)],
            term_start,
            round: 0,
            round_times: VecDeque::new(),
            pending_reads: Vec::new(),
            transferee: None,
            lease_revoked: false,
            target_members: None,
        }));
        self.volatile.leader = Some(self.me);
        self.volatile.has_recent_leader = false;
        self.out.cancel_timer(Timer::Election);
        self.out.cancel_timer(Timer::LeaderContact);
        self.out.emit(ProtocolEvent::BecameLeader {
            term: self.durable.current_term,
        });
        let (members, below) = (*self.durable.log.members(), self.durable.log.members_end());
        if below <= self.volatile.commit_index {
            let (voters, new_voters) = (members.voters, members.new_voters);
            self.out.emit(ProtocolEvent::VotersCommitted {
                below,
                voters,
                new_voters,
            });
        }
        if self.config.0.check_quorum {
            let timeout = self.config.0.fixed_timeout(MIN_ELECTION_PERCENT);
            self.out.set_timer(Timer::CheckQuorum, timeout);
        }
        // Append a no-op so that entries of earlier terms can be committed (§5.4.2).
        if !self.config.0.defects.commit_old_terms {
            self.append_as_leader(LogCommand::NOOP, None);
        }
        self.send_heartbeats();
        self.advance_commit_index();
        debug_assert_eq!(
            self.durable.voted_for,
            Some(self.me),
            "a leader has voted for itself"
        );
    }

    /// Handles a message from a leader by becoming that leader's follower, and returns whether to
    /// process the message. A leader with a stale term is sent a rejection with the current term
    /// instead.
    pub(super) fn try_follow(
        &mut self,
        leader: NodeId,
        term: u32,
        prev_log_index: Slot,
        round: u32,
    ) -> bool {
        if term < self.durable.current_term {
            let rejection = Message::AppendRejected {
                term: self.durable.current_term,
                prev_log_index,
                conflict_index: prev_log_index,
                round,
            };
            self.out.send(leader, rejection);
            return false;
        }
        if term > self.durable.current_term {
            self.advance_term(term);
        }
        if self.is_leader() {
            return false; // two leaders in one term, possible only with a safety rule disabled
        }
        self.volatile.role = Role::Follower;
        self.volatile.leader = Some(leader);
        self.reset_election_timer();
        if self.config.0.pre_vote || self.config.0.has_leader_stickiness() {
            self.volatile.has_recent_leader = true;
            let timeout = self.config.0.fixed_timeout(MIN_ELECTION_PERCENT);
            self.out.set_timer(Timer::LeaderContact, timeout);
        }
        true
    }

    /// CheckQuorum: steps down unless a quorum has responded since the previous check.
    pub(super) fn on_check_quorum(&mut self) {
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        let mut active = NodeSet::EMPTY.with(self.me);
        for (index, progress) in leader.progress.iter_mut().enumerate() {
            if std::mem::take(&mut progress.recently_active) {
                active.insert(NodeId(index as u8));
            }
        }
        if self.durable.log.members().is_quorum(active) {
            let timeout = self.config.0.fixed_timeout(MIN_ELECTION_PERCENT);
            self.out.set_timer(Timer::CheckQuorum, timeout);
        } else {
            self.become_follower();
        }
    }

    /// Starts a leadership transfer. The target is first brought up to date (dissertation §3.10).
    pub(super) fn transfer_leadership(&mut self, to: NodeId) {
        let eligible = to != self.me && self.durable.log.members().is_voter(to);
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        if !eligible || leader.transferee.is_some() {
            return;
        }
        leader.transferee = Some(to);
        let timeout = self.config.0.fixed_timeout(MIN_ELECTION_PERCENT);
        self.out.set_timer(Timer::LeadershipTransfer, timeout);
        self.send_append(to, AppendReason::Heartbeat);
        self.maybe_send_timeout_now();
    }

    /// Sends `TimeoutNow` if a transfer is in progress and its target has the whole log.
    pub(super) fn maybe_send_timeout_now(&mut self) {
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        let end = self.durable.log.end();
        if let Some(to) = leader
            .transferee
            .filter(|to| leader.progress[to.index()].match_index == end)
        {
            leader.lease_revoked = true;
            let term = self.durable.current_term;
            self.out.send(to, Message::TimeoutNow { term });
        }
    }

    /// Aborts the transfer and resumes accepting requests.
    pub(super) fn abort_transfer(&mut self) {
        if let Role::Leader(leader) = &mut self.volatile.role {
            leader.transferee = None;
        }
    }

    pub(super) fn on_timeout_now(&mut self, term: u32) {
        let is_eligible = term == self.durable.current_term && self.can_campaign();
        if is_eligible && !self.is_leader() {
            self.campaign(VoteReason::LeadershipTransfer);
        }
    }
}
