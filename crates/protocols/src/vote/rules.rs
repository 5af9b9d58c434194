//! The conditions that the handlers of the majority vote check, one function per
//! [`Rule`](quorate_protocol_api::rules::Rule).

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::LogCommand;
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::rules::{DecisionPoint, nodes_label, quorum_label};
use quorate_protocol_api::{Outbox, Protocol, Slot, check};

use super::Config;
use super::coordinator::Durable;
use super::coordinator::fields::vote_items;
use crate::common::slots::Entry;

/// The questions that the handlers of coordinator voting answer.
pub(super) const COORDINATOR_DECISION_POINTS: &[DecisionPoint] = &[
    DecisionPoint::VoteAcceptProposal,
    DecisionPoint::VoteCountVote,
    DecisionPoint::VoteCommit,
    DecisionPoint::VoteFollowCoordinator,
    DecisionPoint::VoteElectCandidate,
    DecisionPoint::VoteCountSupporter,
    DecisionPoint::VoteBecomeCoordinator,
    DecisionPoint::VoteStartFresh,
];

/// The questions that the handlers of all-to-all and leaderless voting answer.
pub(super) const BALLOTLESS_DECISION_POINTS: &[DecisionPoint] =
    &[DecisionPoint::VoteCastVote, DecisionPoint::VoteCommit];

pub(super) fn has_commit_quorum(
    out: &mut Outbox<impl Protocol>,
    config: &Config,
    votes: NodeSet,
    quorum_size: u8,
) -> bool {
    check!(out, VoteCommitQuorum, votes.len() >= quorum_size,
        state { "yesVotes" => nodes_label(votes), "quorum" => quorum_label(quorum_size, config.nodes) },
    )
}

/// `own_vote` is the value that the node has already voted for in the slot, if any.
pub(super) fn is_slot_unused(
    out: &mut Outbox<impl Protocol>,
    slot: Slot,
    own_vote: Option<LogCommand>,
    proposed: LogCommand,
) -> bool {
    check!(out, VoteSlotUnused, own_vote.is_none(),
        state { "votes[slot]" => own_vote.map(|vote| vote.command) },
        message { "slot" => slot + 1, "value" => proposed.command },
    )
}

pub(super) fn is_proposal_term_current(
    out: &mut Outbox<impl Protocol>,
    term: u32,
    current_term: u32,
) -> bool {
    check!(out, VoteProposalTermCurrent, term >= current_term,
        state { "currentTerm" => current_term },
        message { "term" => term },
    )
}

pub(super) fn is_vote_term_current(
    out: &mut Outbox<impl Protocol>,
    term: u32,
    current_term: u32,
) -> bool {
    check!(out, VoteReplyTermCurrent, term == current_term,
        state { "currentTerm" => current_term },
        message { "term" => term },
    )
}

pub(super) fn is_coordinator_term_current(
    out: &mut Outbox<impl Protocol>,
    term: u32,
    current_term: u32,
) -> bool {
    check!(out, VoteCoordinatorTermCurrent, term >= current_term,
        state { "currentTerm" => current_term },
        message { "term" => term },
    )
}

pub(super) fn is_candidate_term_current(
    out: &mut Outbox<impl Protocol>,
    term: u32,
    current_term: u32,
) -> bool {
    check!(out, VoteCandidateTermCurrent, term >= current_term,
        state { "currentTerm" => current_term },
        message { "term" => term },
    )
}

pub(super) fn is_support_term_current(
    out: &mut Outbox<impl Protocol>,
    term: u32,
    current_term: u32,
) -> bool {
    check!(out, VoteSupportTermCurrent, term == current_term,
        state { "currentTerm" => current_term },
        message { "term" => term },
    )
}

pub(super) fn has_not_voted_for_another(
    out: &mut Outbox<impl Protocol>,
    durable: &Durable,
    candidate: NodeId,
    term: u32,
) -> bool {
    let (current_term, voted_for) = (durable.current_term, durable.voted_for);
    let is_free = term > current_term || voted_for.is_none_or(|voted| voted == candidate);
    check!(out, VoteNotVotedYet, is_free,
        state { "currentTerm" => current_term, "votedFor" => voted_for },
        message { "term" => term, "candidateId" => candidate },
    )
}

pub(super) fn has_election_quorum(
    out: &mut Outbox<impl Protocol>,
    config: &Config,
    votes: NodeSet,
) -> bool {
    let quorum_size = majority(config.nodes);
    check!(out, VoteElectionQuorum, votes.len() >= quorum_size,
        state { "votesGranted" => nodes_label(votes), "quorum" => quorum_label(quorum_size, config.nodes) },
    )
}

/// `reported` lists the votes in undecided slots that a new coordinator has learned of.
pub(super) fn are_slots_free(
    out: &mut Outbox<impl Protocol>,
    reported: &[(Slot, Entry<u32>)],
) -> bool {
    check!(out, VoteNoValueReported, reported.is_empty(),
        state { "reportedVotes[]" => vote_items(reported) },
    )
}
