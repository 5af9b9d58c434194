//! The conditions that Raft's handlers check, one method per [`Rule`](quorate_protocol_api::rules::Rule).
//!
//! Handlers check a message against the node's state before they change that state, and combine
//! rules with `&`, which evaluates all of them.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::msg;
use quorate_protocol_api::fields::term_label;
use quorate_protocol_api::rules::{DecisionPoint, nodes_label};
use quorate_protocol_api::{Slot, check, decision_point, define_rules};

use super::inspect::membership_label;
use super::log::{Entry, LogPosition};
use super::{Raft, StepContext, VoteReason};
use crate::common::log::entry_items;

define_rules! {
    LATER_TERM = raft_later_term: "paper.raft" "5.1";
    CANDIDATE_TERM_CURRENT = raft_candidate_term_current: "paper.raft" "5.1",
        refusal "practice.reason.stale_term";
    NOT_VOTED_YET = raft_not_voted_yet: "paper.raft" "5.2",
        refusal "practice.reason.already_voted";
    LOG_UP_TO_DATE = raft_log_up_to_date: "paper.raft" "5.4.1",
        refusal "practice.reason.log_behind";
    NO_LIVE_LEADER = raft_no_live_leader: "paper.raft" "6",
        refusal "practice.reason.live_leader";
    VOTE_TERM_CURRENT = raft_vote_term_current: "paper.raft" "5.2",
        refusal "practice.reason.other_term";
    VOTE_GRANTED = raft_vote_granted: "paper.raft" "5.2",
        refusal "practice.reason.refused";
    VOTE_QUORUM = raft_vote_quorum: "paper.raft" "5.2",
        refusal "practice.reason.too_few_votes";
    IS_LEADER = raft_is_leader: "paper.raft" "5.1";
    LEADER_TERM_CURRENT = raft_leader_term_current: "paper.raft" "5.1",
        refusal "practice.reason.stale_term";
    PREV_LOG_MATCHES = raft_prev_log_matches: "paper.raft" "5.3",
        refusal "practice.reason.prev_log_mismatch";
    ENTRY_CONFLICTS = raft_entry_conflicts: "paper.raft" "5.3",
        refusal "practice.reason.no_conflict";
    LEADER_COMMIT_AHEAD = raft_leader_commit_ahead: "paper.raft" "5.3";
    ACK_TERM_CURRENT = raft_ack_term_current: "paper.after_raft" "5.1",
        refusal "practice.reason.other_term";
    ACK_COVERS_LOG = raft_ack_covers_log: "paper.after_raft" "5.3",
        refusal "practice.reason.partial_ack";
    STORED_ON_QUORUM = raft_stored_on_quorum: "paper.raft" "5.3",
        refusal "practice.reason.too_few_copies";
    ENTRY_FROM_CURRENT_TERM = raft_entry_from_current_term: "paper.raft" "5.4.2",
        refusal "practice.reason.old_entry";
}

pub const ADVANCE_TERM: DecisionPoint = decision_point!(raft_advance_term, [LATER_TERM]);
pub const GRANT_VOTE: DecisionPoint = decision_point!(
    raft_grant_vote,
    [
        CANDIDATE_TERM_CURRENT,
        NOT_VOTED_YET,
        LOG_UP_TO_DATE,
        NO_LIVE_LEADER
    ]
)
.ask(|sender| msg!("practice.ask.vote_for", sender = sender));
pub const COUNT_VOTE: DecisionPoint =
    decision_point!(raft_count_vote, [VOTE_TERM_CURRENT, VOTE_GRANTED])
        .ask(|_| msg!("practice.ask.count_vote"))
        .routine();
pub const BECOME_LEADER: DecisionPoint =
    decision_point!(raft_become_leader, [VOTE_QUORUM]).ask(|_| msg!("practice.ask.become_leader"));
pub const SERVE_REQUEST: DecisionPoint =
    decision_point!(raft_serve_request, [IS_LEADER]).then(&[COMMIT]);
pub const ACCEPT_ENTRIES: DecisionPoint =
    decision_point!(raft_accept_entries, [LEADER_TERM_CURRENT, PREV_LOG_MATCHES])
        .then(&[TRUNCATE_LOG, FOLLOW_COMMIT])
        .ask(|_| msg!("practice.ask.accept_entries"));
pub const TRUNCATE_LOG: DecisionPoint = decision_point!(raft_truncate_log, [ENTRY_CONFLICTS])
    .ask(|_| msg!("practice.ask.truncate_log"));
pub const FOLLOW_COMMIT: DecisionPoint = decision_point!(raft_follow_commit, [LEADER_COMMIT_AHEAD]);
pub const COUNT_ACK: DecisionPoint = decision_point!(raft_count_ack, [ACK_TERM_CURRENT])
    .then(&[MATCH_LAST_ENTRY, COMMIT])
    .ask(|_| msg!("practice.ask.count_reply"))
    .routine();
pub const MATCH_LAST_ENTRY: DecisionPoint =
    decision_point!(raft_match_last_entry, [ACK_COVERS_LOG])
        .ask(|sender| msg!("practice.ask.match_last_entry", sender = sender))
        .routine();
pub const COMMIT: DecisionPoint =
    decision_point!(raft_commit, [STORED_ON_QUORUM, ENTRY_FROM_CURRENT_TERM])
        .ask(|_| msg!("practice.ask.commit_entry"));

/// The questions that Raft's handlers answer.
pub(super) const DECISION_POINTS: &[DecisionPoint] = &[
    ADVANCE_TERM,
    GRANT_VOTE,
    COUNT_VOTE,
    BECOME_LEADER,
    SERVE_REQUEST,
    ACCEPT_ENTRIES,
    TRUNCATE_LOG,
    FOLLOW_COMMIT,
    COUNT_ACK,
    MATCH_LAST_ENTRY,
    COMMIT,
];

/// The rules for all servers.
impl StepContext<'_, Raft> {
    pub(super) fn is_later_term(&mut self, term: u32) -> bool {
        let current_term = self.durable.current_term;
        check!(self.out, LATER_TERM, term > current_term,
            state { "currentTerm" => current_term },
            message { "term" => term },
        )
    }

    pub(super) fn may_serve_requests(&mut self) -> bool {
        check!(self.out, IS_LEADER, self.is_leader(),
            state { "leaderId" => self.volatile.leader },
        )
    }
}

/// The rules for the receiver of `RequestVote`.
impl StepContext<'_, Raft> {
    pub(super) fn is_candidate_term_current(&mut self, term: u32, reason: VoteReason) -> bool {
        let current_term = self.durable.current_term;
        if reason == VoteReason::PreVote {
            // The request names the term that the sender would start, which is one above its own.
            return check!(self.out, CANDIDATE_TERM_CURRENT, term > current_term,
                state { "currentTerm" => current_term },
                message { "term - 1" => term - 1 },
            );
        }
        check!(self.out, CANDIDATE_TERM_CURRENT, term >= current_term,
            state { "currentTerm" => current_term },
            message { "term" => term },
        )
    }

    pub(super) fn has_not_voted_for_another(&mut self, candidate: NodeId, term: u32) -> bool {
        let current_term = self.durable.current_term;
        let voted_for = self.durable.voted_for;
        let is_free = term > current_term || voted_for.is_none_or(|voted| voted == candidate);
        check!(self.out, NOT_VOTED_YET, is_free,
            state { "currentTerm" => current_term, "votedFor" => voted_for },
            message { "term" => term, "candidateId" => candidate },
        )
    }

    pub(super) fn is_log_up_to_date(&mut self, candidate_last: LogPosition) -> bool {
        let own_last = LogPosition {
            term: self.durable.log.last_term(),
            index: self.durable.log.end(),
        };
        check!(self.out, LOG_UP_TO_DATE, candidate_last >= own_last,
            disabled: self.config.settings.defects.no_log_check,
            state { "lastLogTerm" => own_last.term, "lastLogIndex" => own_last.index },
            message { "lastLogTerm" => candidate_last.term, "lastLogIndex" => candidate_last.index },
        )
    }

    pub(super) fn has_no_live_leader(&mut self) -> bool {
        let has_live_leader = self.has_live_leader();
        check!(self.out, NO_LIVE_LEADER, !has_live_leader,
            state { "hasLiveLeader" => has_live_leader },
        )
    }
}

/// The rules for candidates.
impl StepContext<'_, Raft> {
    pub(super) fn is_vote_term_current(&mut self, term: u32) -> bool {
        let current_term = self.durable.current_term;
        check!(self.out, VOTE_TERM_CURRENT, term == current_term,
            disabled: self.config.settings.defects.count_old_term_votes,
            state { "currentTerm" => current_term },
            message { "term" => term },
        )
    }

    pub(super) fn is_vote_granted(&mut self, vote_granted: bool) -> bool {
        check!(self.out, VOTE_GRANTED, vote_granted,
            state {},
            message { "voteGranted" => vote_granted },
        )
    }

    pub(super) fn has_vote_quorum(&mut self, votes: NodeSet) -> bool {
        let members = self.durable.log.members();
        check!(self.out, VOTE_QUORUM, members.is_quorum(votes),
            state { "votesGranted" => nodes_label(votes), "configuration" => membership_label(members) },
        )
    }
}

/// The rules for the receiver of `AppendEntries`.
impl StepContext<'_, Raft> {
    pub(super) fn is_leader_term_current(&mut self, term: u32) -> bool {
        let current_term = self.durable.current_term;
        check!(self.out, LEADER_TERM_CURRENT, term >= current_term,
            state { "currentTerm" => current_term },
            message { "term" => term },
        )
    }

    pub(super) fn log_contains(&mut self, prev: LogPosition) -> bool {
        let log = &self.durable.log;
        let own_term = log.term_before(prev.index);
        // Compacted entries are committed, so every leader has them.
        if prev.index < log.snapshot().end {
            return check!(self.out, PREV_LOG_MATCHES, true,
                state { "lastIncludedIndex" => log.snapshot().end },
                message { "prevLogIndex" => prev.index, "prevLogTerm" => prev.term },
            );
        }
        check!(self.out, PREV_LOG_MATCHES, own_term == Some(prev.term),
            disabled: self.config.settings.defects.no_prev_log_check,
            state { "lastLogIndex" => log.end(), "log[prevLogIndex].term" => own_term },
            message { "prevLogIndex" => prev.index, "prevLogTerm" => prev.term },
        )
    }

    /// `conflict` is the first slot in which the log differs from `entries`, which start at
    /// `first_slot`.
    pub(super) fn has_conflict(
        &mut self,
        conflict: Option<Slot>,
        first_slot: Slot,
        entries: &[Entry],
    ) -> bool {
        let log = &self.durable.log;
        // Show the log from the entry at `prevLogIndex` to just past the message's entries.
        let shown_from = first_slot.saturating_sub(1).max(log.snapshot().end);
        let shown = log.entries_from(shown_from).take(entries.len() + 2);
        check!(self.out, ENTRY_CONFLICTS, conflict.is_some(),
            disabled: self.config.settings.defects.always_truncate,
            state {
                "log[]" => entry_items(shown_from + 1, shown, term_label),
                "lastLogIndex" => log.end(),
            },
            message {
                "prevLogIndex" => first_slot,
                "entries[]" => entry_items(first_slot + 1, entries, term_label),
            },
        )
    }

    pub(super) fn is_leader_commit_ahead(&mut self, leader_commit: Slot) -> bool {
        let commit_index = self.volatile.commit_index;
        check!(self.out, LEADER_COMMIT_AHEAD, leader_commit > commit_index,
            state { "commitIndex" => commit_index },
            message { "leaderCommit" => leader_commit },
        )
    }
}

/// The rules for leaders.
impl StepContext<'_, Raft> {
    pub(super) fn is_ack_term_current(&mut self, term: u32) -> bool {
        let current_term = self.durable.current_term;
        check!(self.out, ACK_TERM_CURRENT, term == current_term,
            state { "currentTerm" => current_term },
            message { "term" => term },
        )
    }

    pub(super) fn ack_covers_log(&mut self, match_index: Slot) -> bool {
        let last_index = self.durable.log.end();
        check!(self.out, ACK_COVERS_LOG, match_index >= last_index,
            disabled: self.config.settings.defects.match_index_from_log_length,
            state { "lastLogIndex" => last_index },
            message { "matchIndex" => match_index },
        )
    }

    pub(super) fn is_stored_on_quorum(&mut self, index: Slot, replicas: NodeSet) -> bool {
        let members = self.durable.log.members();
        check!(self.out, STORED_ON_QUORUM, members.is_quorum(replicas),
            state {
                "index" => index,
                "storedOn" => nodes_label(replicas),
                "configuration" => membership_label(members),
            },
        )
    }

    pub(super) fn is_entry_from_current_term(&mut self, index: Slot) -> bool {
        let current_term = self.durable.current_term;
        let entry_term = self.durable.log.term_before(index);
        check!(self.out, ENTRY_FROM_CURRENT_TERM, entry_term == Some(current_term),
            disabled: self.config.settings.defects.commit_old_terms,
            state { "log[index].term" => entry_term, "currentTerm" => current_term },
        )
    }
}
