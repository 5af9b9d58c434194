//! The prompts and the reasons for refusing, in the words of the node that decides.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::rules::{DecisionPoint, Rule};

/// Returns the question to ask, or `None` for a decision point that a student cannot override.
pub(super) fn prompt(point: DecisionPoint, sender: &LocalizedMsg) -> Option<LocalizedMsg> {
    let sender = sender.clone();
    Some(match point {
        DecisionPoint::RaftGrantVote | DecisionPoint::VoteElectCandidate => {
            msg!("practice.ask.vote_for", sender = sender)
        }
        DecisionPoint::RaftCountVote
        | DecisionPoint::VoteCountVote
        | DecisionPoint::VoteCountSupporter => msg!("practice.ask.count_vote"),
        DecisionPoint::RaftBecomeLeader => msg!("practice.ask.become_leader"),
        DecisionPoint::RaftAcceptEntries => msg!("practice.ask.accept_entries"),
        DecisionPoint::RaftTruncateLog => msg!("practice.ask.truncate_log"),
        DecisionPoint::RaftCountAck
        | DecisionPoint::RegisterCountReply
        | DecisionPoint::PaxosCountPromise
        | DecisionPoint::PaxosCountAccepted => msg!("practice.ask.count_reply"),
        DecisionPoint::RaftMatchLastEntry => msg!("practice.ask.match_last_entry", sender = sender),
        DecisionPoint::RaftCommit => msg!("practice.ask.commit_entry"),
        DecisionPoint::PaxosPromise => msg!("practice.ask.promise", sender = sender),
        DecisionPoint::PaxosAdoptValue => msg!("practice.ask.adopt_value"),
        DecisionPoint::PaxosStartPhase2 => msg!("practice.ask.start_phase2"),
        DecisionPoint::PaxosProposeOwnValue => msg!("practice.ask.propose_own_value"),
        DecisionPoint::PaxosAccept => msg!("practice.ask.accept"),
        DecisionPoint::PaxosChoose => msg!("practice.ask.choose"),
        DecisionPoint::VoteAcceptProposal | DecisionPoint::VoteCastVote => {
            msg!("practice.ask.vote_for_value")
        }
        DecisionPoint::VoteCommit => msg!("practice.ask.commit_value"),
        DecisionPoint::VoteBecomeCoordinator => msg!("practice.ask.become_coordinator"),
        DecisionPoint::VoteStartFresh => msg!("practice.ask.start_fresh"),
        DecisionPoint::RegisterStoreValue => msg!("practice.ask.store_value"),
        DecisionPoint::RegisterEndQuery => msg!("practice.ask.end_query"),
        DecisionPoint::RegisterUseOwnValue => msg!("practice.ask.use_own_value"),
        DecisionPoint::RegisterSkipWriteBack => msg!("practice.ask.skip_write_back"),
        DecisionPoint::RegisterEndStore => msg!("practice.ask.end_store"),
        _ => return None,
    })
}

/// Returns the reason that a node gives when the rule fails, or `None` for a rule that a student
/// cannot override.
pub(super) fn refusal_reason(rule: Rule) -> Option<TextKey> {
    Some(match rule {
        Rule::RaftCandidateTermCurrent
        | Rule::RaftLeaderTermCurrent
        | Rule::VoteProposalTermCurrent
        | Rule::VoteCandidateTermCurrent => key!("practice.reason.stale_term"),
        Rule::RaftNotVotedYet | Rule::VoteNotVotedYet => key!("practice.reason.already_voted"),
        Rule::RaftLogUpToDate => key!("practice.reason.log_behind"),
        Rule::RaftNoLiveLeader => key!("practice.reason.live_leader"),
        Rule::RaftVoteTermCurrent
        | Rule::RaftAckTermCurrent
        | Rule::VoteReplyTermCurrent
        | Rule::VoteSupportTermCurrent => key!("practice.reason.other_term"),
        Rule::RaftVoteGranted => key!("practice.reason.refused"),
        Rule::RaftVoteQuorum | Rule::VoteElectionQuorum | Rule::VoteCommitQuorum => {
            key!("practice.reason.too_few_votes")
        }
        Rule::RaftPrevLogMatches => key!("practice.reason.prev_log_mismatch"),
        Rule::RaftEntryConflicts => key!("practice.reason.no_conflict"),
        Rule::RaftAckCoversLog => key!("practice.reason.partial_ack"),
        Rule::RaftStoredOnQuorum => key!("practice.reason.too_few_copies"),
        Rule::RaftEntryFromCurrentTerm => key!("practice.reason.old_entry"),
        Rule::PaxosPrepareNotOutdated | Rule::PaxosAcceptNotOutdated => {
            key!("practice.reason.promised_higher")
        }
        Rule::PaxosPromiseForBallot | Rule::PaxosAcceptedForBallot => {
            key!("practice.reason.other_ballot")
        }
        Rule::PaxosReportedBallotHighest => key!("practice.reason.higher_report"),
        Rule::PaxosPromiseQuorum => key!("practice.reason.too_few_promises"),
        Rule::PaxosNoValueReported | Rule::VoteNoValueReported => {
            key!("practice.reason.value_reported")
        }
        Rule::PaxosAcceptQuorum => key!("practice.reason.too_few_acceptances"),
        Rule::VoteSlotUnused => key!("practice.reason.slot_used"),
        Rule::RegisterVersionNewer => key!("practice.reason.not_newer"),
        Rule::RegisterReplyForRequest => key!("practice.reason.other_request"),
        Rule::RegisterReadQuorum => key!("practice.reason.too_few_replies"),
        Rule::RegisterOwnValueNewest => key!("practice.reason.newer_reply"),
        Rule::RegisterValueOnWriteQuorum => key!("practice.reason.must_write_back"),
        Rule::RegisterWriteQuorum => key!("practice.reason.too_few_acks"),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exactly_the_overridable_rules_have_a_prompt_and_a_reason() {
        let sender = msg!("common.none");
        for &rule in Rule::ALL {
            let has_prompt = prompt(rule.decision_point(), &sender).is_some();
            assert_eq!(has_prompt, rule.can_override(), "{rule:?}");
            assert_eq!(
                refusal_reason(rule).is_some(),
                rule.can_override(),
                "{rule:?}"
            );
        }
    }
}
