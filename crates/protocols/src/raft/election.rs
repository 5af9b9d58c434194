//! Leader election, including PreVote, CheckQuorum and leadership transfer.
//!
//! A plain election (§5.2) takes five functions. `on_election_timeout` calls `campaign`, which asks for
//! votes. Each voter answers in `on_request_vote`. The candidate records the answer in
//! `on_request_vote_response`, and `count_votes` makes it the leader once it has a quorum.
//!
//! `self.config.settings` is the `Config`. Conditions such as `is_log_up_to_date` are in `rules`. They are
//! joined by `&` instead of `&&`, so that each is evaluated and the app can show all that have failed.

use std::collections::VecDeque;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::LogCommand;
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::fact::Fact;
use quorate_protocol_api::tally::TallyOutcome;

use super::log::LogPosition;
use super::replication::AppendReason;
use super::{
    FollowerProgress, Leader, MIN_ELECTION_PERCENT, Message, Raft, ReadMode, Role, StepContext,
    Timer, VoteReason, VoteTally,
};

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
            let timeout = self.config.settings.election_timeout(self.me);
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
        self.volatile.leader = None;
        self.become_follower();
    }

    /// Ends any candidacy or leadership. The term and the vote stay as they are.
    pub(super) fn become_follower(&mut self) {
        self.out.abandon_tallies();
        let was_leader = self.is_leader();
        self.volatile.role = Role::Follower;
        if was_leader {
            for timer in [
                Timer::Heartbeat,
                Timer::CheckQuorum,
                Timer::LeadershipTransfer,
            ] {
                self.out.cancel_timer(timer);
            }
            self.volatile.leader = None;
            self.reset_election_timer();
        }
    }

    /// Stands for election, because no leader has been heard from for a whole timeout.
    pub(super) fn on_election_timeout(&mut self) {
        if self.is_leader() || !self.can_campaign() {
            return;
        }
        if self.volatile.has_recent_leader && self.config.settings.read_mode == ReadMode::Lease {
            // Honor the leader's lease even if the timer was fired early.
            return self.reset_election_timer();
        }
        self.volatile.leader = None;
        if self.config.settings.pre_vote {
            self.campaign(VoteReason::PreVote);
        } else {
            self.campaign(VoteReason::ElectionTimeout);
        }
    }

    /// Starts an election or a PreVote by requesting votes from all voters. A PreVote only asks whether
    /// the node would win, and changes no term.
    fn campaign(&mut self, reason: VoteReason) {
        let tally = VoteTally {
            granted: NodeSet::EMPTY.with(self.me),
            rejected: NodeSet::EMPTY,
        };
        let term = self.durable.current_term + 1;
        if reason == VoteReason::PreVote {
            self.out.abandon_tallies();
            self.volatile.role = Role::PreCandidate(tally);
        } else {
            self.advance_term(term);
            self.durable.voted_for = Some(self.me);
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
        // If this node is the only voter, its own vote is a quorum.
        self.count_votes();
    }

    /// Returns whether this node is the leader or has recently heard from one.
    pub(super) fn has_live_leader(&self) -> bool {
        self.volatile.has_recent_leader || self.is_leader()
    }

    /// The receiver side of RequestVote (Figure 2). A node votes at most once per term, and only for a
    /// candidate whose log is at least as up to date as its own (§5.4.1).
    pub(super) fn on_request_vote(
        &mut self,
        candidate: NodeId,
        term: u32,
        last_entry: LogPosition,
        reason: VoteReason,
    ) {
        let is_pre_vote = reason == VoteReason::PreVote;
        // Leader stickiness: a node that is merely cut off from a live leader must not depose it.
        let protects_leader = reason != VoteReason::LeadershipTransfer
            && (is_pre_vote || self.config.settings.has_leader_stickiness());
        let keeps_term = is_pre_vote || protects_leader && self.has_live_leader();
        let adopts_term = !keeps_term && self.is_later_term(term);

        let vote_granted = self.is_candidate_term_current(term, reason)
            & (is_pre_vote || self.has_not_voted_for_another(candidate, term))
            & self.is_log_up_to_date(last_entry)
            & (!protects_leader || self.has_no_live_leader());

        let casts_vote = vote_granted && !is_pre_vote;
        if adopts_term || casts_vote && term > self.durable.current_term {
            self.advance_term(term);
        }
        if casts_vote && term == self.durable.current_term {
            self.durable.voted_for = Some(candidate);
            self.reset_election_timer();
        }
        let response = Message::RequestVoteResponse {
            // A vote carries the candidate's term. That is older than this node's term only if the user has
            // overridden a rule to force the vote.
            term: if casts_vote {
                term
            } else {
                self.durable.current_term
            },
            request_term: term,
            pre_vote: is_pre_vote,
            vote_granted,
        };
        self.out.send(candidate, response);
    }

    /// Records a voter's answer. A real vote counts only if `term`, the term in which it was cast, is the
    /// current one. `request_term` is the term that the voter was asked about. It serves to ignore PreVotes
    /// and refusals that belong to an earlier election.
    pub(super) fn on_request_vote_response(
        &mut self,
        from: NodeId,
        term: u32,
        request_term: u32,
        pre_vote: bool,
        granted: bool,
    ) {
        if self.is_later_term(term) {
            return self.advance_term(term);
        }
        let election_term = self.durable.current_term + u32::from(pre_vote);
        let is_vote = match self.volatile.role {
            Role::PreCandidate(_) if pre_vote => granted && request_term == election_term,
            Role::Candidate(_) if !pre_vote => {
                self.is_vote_term_current(term) & self.is_vote_granted(granted)
            }
            _ => return,
        };
        if let Role::PreCandidate(tally) | Role::Candidate(tally) = &mut self.volatile.role {
            if is_vote {
                tally.granted.insert(from);
            } else if !granted && request_term == election_term {
                tally.rejected.insert(from);
            }
        }
        self.count_votes();
    }

    /// Reports the votes recorded so far, and checks whether they are a quorum. If they are, a pre-candidate
    /// starts the real election, and a candidate becomes the leader.
    fn count_votes(&mut self) {
        match self.volatile.role {
            Role::PreCandidate(tally) => {
                let has_quorum = self.durable.log.members().is_quorum(tally.granted);
                self.report_election(TallyOutcome::Reached.when(has_quorum));
                if has_quorum {
                    self.campaign(VoteReason::ElectionTimeout);
                }
            }
            Role::Candidate(tally) => {
                let has_quorum = self.has_vote_quorum(tally.granted);
                self.report_election(TallyOutcome::Elected.when(has_quorum));
                if has_quorum {
                    self.become_leader();
                }
            }
            Role::Follower | Role::Leader(_) => {}
        }
    }

    /// Takes office, and announces that with a round of heartbeats. The leader does not know yet how much of
    /// its log any follower has, so each `match_index` starts at 0.
    fn become_leader(&mut self) {
        let term_start = self.durable.log.end();
        let progress = FollowerProgress {
            match_index: 0,
            next_index: term_start,
            is_replicating: false,
            ack_overdue: false,
            acked_round: 0,
            recently_active: false,
            rejections_at_match: 0,
        };
        self.volatile.role = Role::Leader(Box::new(Leader {
            progress: vec![progress; usize::from(self.config.settings.nodes)],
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
        self.report_leader_log();
        let members = *self.durable.log.members();
        let below = self.durable.log.members_end();
        if below <= self.volatile.commit_index {
            self.out.emit(members.to_event(below));
        }
        if self.config.settings.check_quorum {
            let timeout = self.config.settings.fixed_timeout(MIN_ELECTION_PERCENT);
            self.out.set_timer(Timer::CheckQuorum, timeout);
        }
        // Append a no-op (§8), so that entries of earlier terms can be committed.
        if self.config.settings.no_op && !self.config.settings.defects.commit_old_terms {
            self.append_as_leader(LogCommand::NOOP, None);
        }
        self.send_heartbeats();
        self.advance_commit_index();
    }

    /// Reports the log with which this node takes office, for the check of Leader Completeness. A
    /// leader only appends entries of its own term, so its later logs would show nothing more.
    fn report_leader_log(&mut self) {
        let log = &self.durable.log;
        for entry in log.entries_from(0) {
            self.out
                .report_fact(Fact::LeaderEntry(entry.to_term_entry()));
        }
        self.out.report_fact(Fact::LeaderLog {
            term: self.durable.current_term,
            first_slot: log.snapshot().end,
        });
    }

    /// Becomes the follower of the leader of `term`. Returns `false` if this node leads the same
    /// term, which is possible only after a safety rule was broken.
    pub(super) fn try_follow(&mut self, leader: NodeId, term: u32) -> bool {
        if self.is_leader() && term == self.durable.current_term {
            return false;
        }
        self.become_follower();
        self.volatile.leader = Some(leader);
        self.reset_election_timer();
        if self.config.settings.pre_vote || self.config.settings.has_leader_stickiness() {
            self.volatile.has_recent_leader = true;
            let timeout = self.config.settings.fixed_timeout(MIN_ELECTION_PERCENT);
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
            let timeout = self.config.settings.fixed_timeout(MIN_ELECTION_PERCENT);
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
        let timeout = self.config.settings.fixed_timeout(MIN_ELECTION_PERCENT);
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

    /// Starts an election at once, because the leader is handing over to this node.
    pub(super) fn on_timeout_now(&mut self, term: u32) {
        let is_eligible = term == self.durable.current_term && self.can_campaign();
        if is_eligible && !self.is_leader() {
            self.campaign(VoteReason::LeadershipTransfer);
        }
    }
}
