//! The rules of all protocols, with their text and their sources.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use serde::{Deserialize, Serialize};

use super::DecisionPoint;

/// A paper that rules cite.
#[derive(Clone, Copy)]
enum Paper {
    /// Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended
    /// version), 2014.
    Raft,
    /// Lamport, "Paxos Made Simple", 2001.
    Paxos,
    /// Liskov and Cowling, "Viewstamped Replication Revisited", 2012.
    Viewstamped,
    /// Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", 1995.
    Abd,
    /// A rule that is adapted from [`Paper::Abd`] and not stated there.
    AfterAbd,
    /// DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", 2007.
    Dynamo,
    /// Castro and Liskov, "Practical Byzantine Fault Tolerance", 1999.
    Pbft,
    /// A rule that is adapted from [`Paper::Pbft`] and not stated there.
    AfterPbft,
}

impl Paper {
    fn cite(self, section: &str) -> LocalizedMsg {
        match self {
            Paper::Raft => msg!("paper.raft", section = section),
            Paper::Paxos => msg!("paper.paxos", section = section),
            Paper::Viewstamped => msg!("paper.viewstamped", section = section),
            Paper::Abd => msg!("paper.abd", section = section),
            Paper::AfterAbd => msg!("paper.after_abd", section = section),
            Paper::Dynamo => msg!("paper.dynamo", section = section),
            Paper::Pbft => msg!("paper.pbft", section = section),
            Paper::AfterPbft => msg!("paper.after_pbft", section = section),
        }
    }
}

/// Defines [`Rule`] from rows of the form `Name: Paper "section", statement key, purpose key;`.
/// Only a rule with a purpose can be overridden.
macro_rules! define_rules {
    ($($name:ident: $paper:ident $section:literal, $statement:literal $(, $purpose:literal)?;)*) => {
        /// A named condition that a protocol's handler checks.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[serde(rename_all = "snake_case")]
        pub enum Rule { $($name),* }

        impl Rule {
            pub const ALL: &[Rule] = &[$(Rule::$name),*];

            /// Returns the text key of the condition in plain language.
            pub fn statement(self) -> TextKey {
                match self { $(Rule::$name => key!($statement)),* }
            }

            /// Returns the text key of what goes wrong without the rule, if it can be overridden.
            pub fn purpose(self) -> Option<TextKey> {
                match self { $(Rule::$name => None $(.or(Some(key!($purpose))))?),* }
            }

            /// Returns the paper and section that the rule comes from.
            pub fn source(self) -> LocalizedMsg {
                let (paper, section) = match self { $(Rule::$name => (Paper::$paper, $section)),* };
                paper.cite(section)
            }
        }
    };
}

// Links and run hashes identify a rule by its position, so add new rules only at the end.
define_rules! {
    RaftLaterTerm: Raft "5.1", "rules.raft_later_term";
    RaftCandidateTermCurrent: Raft "5.1", "rules.raft_candidate_term_current",
        "rules.raft_candidate_term_current.purpose";
    RaftNotVotedYet: Raft "5.2", "rules.raft_not_voted_yet",
        "rules.raft_not_voted_yet.purpose";
    RaftLogUpToDate: Raft "5.4.1", "rules.raft_log_up_to_date",
        "rules.raft_log_up_to_date.purpose";
    RaftNoLiveLeader: Raft "6", "rules.raft_no_live_leader",
        "rules.raft_no_live_leader.purpose";
    RaftVoteTermCurrent: Raft "5.1", "rules.raft_vote_term_current",
        "rules.raft_vote_term_current.purpose";
    RaftVoteGranted: Raft "5.2", "rules.raft_vote_granted",
        "rules.raft_vote_granted.purpose";
    RaftVoteQuorum: Raft "5.2", "rules.raft_vote_quorum",
        "rules.raft_vote_quorum.purpose";
    RaftIsLeader: Raft "8", "rules.raft_is_leader";
    RaftLeaderTermCurrent: Raft "5.1", "rules.raft_leader_term_current",
        "rules.raft_leader_term_current.purpose";
    RaftPrevLogMatches: Raft "5.3", "rules.raft_prev_log_matches",
        "rules.raft_prev_log_matches.purpose";
    RaftEntryConflicts: Raft "5.3", "rules.raft_entry_conflicts",
        "rules.raft_entry_conflicts.purpose";
    RaftLeaderCommitAhead: Raft "5.3", "rules.raft_leader_commit_ahead";
    RaftAckTermCurrent: Raft "5.1", "rules.raft_ack_term_current",
        "rules.raft_ack_term_current.purpose";
    RaftAckCoversLog: Raft "5.3", "rules.raft_ack_covers_log",
        "rules.raft_ack_covers_log.purpose";
    RaftStoredOnQuorum: Raft "5.3", "rules.raft_stored_on_quorum",
        "rules.raft_stored_on_quorum.purpose";
    RaftEntryFromCurrentTerm: Raft "5.4.2", "rules.raft_entry_from_current_term",
        "rules.raft_entry_from_current_term.purpose";
    PaxosAlreadyChosen: Paxos "2.3", "rules.paxos_already_chosen";
    PaxosPrepareNotOutdated: Paxos "2.2", "rules.paxos_prepare_not_outdated",
        "rules.paxos_prepare_not_outdated.purpose";
    PaxosPromiseForBallot: Paxos "2.2", "rules.paxos_promise_for_ballot",
        "rules.paxos_promise_for_ballot.purpose";
    PaxosReportedBallotHighest: Paxos "2.2", "rules.paxos_reported_ballot_highest",
        "rules.paxos_reported_ballot_highest.purpose";
    PaxosPromiseQuorum: Paxos "2.2", "rules.paxos_promise_quorum",
        "rules.paxos_promise_quorum.purpose";
    PaxosNoValueReported: Paxos "2.2", "rules.paxos_no_value_reported",
        "rules.paxos_no_value_reported.purpose";
    PaxosAcceptNotOutdated: Paxos "2.2", "rules.paxos_accept_not_outdated",
        "rules.paxos_accept_not_outdated.purpose";
    PaxosAcceptedForBallot: Paxos "2.3", "rules.paxos_accepted_for_ballot",
        "rules.paxos_accepted_for_ballot.purpose";
    PaxosAcceptQuorum: Paxos "2.3", "rules.paxos_accept_quorum",
        "rules.paxos_accept_quorum.purpose";
    PaxosLeaderNotOutdated: Paxos "3", "rules.paxos_leader_not_outdated";
    VoteProposalTermCurrent: Viewstamped "4.1", "rules.vote_proposal_term_current",
        "rules.vote_proposal_term_current.purpose";
    VoteSlotUnused: Paxos "2.2", "rules.vote_slot_unused",
        "rules.vote_slot_unused.purpose";
    VoteReplyTermCurrent: Viewstamped "4.1", "rules.vote_reply_term_current",
        "rules.vote_reply_term_current.purpose";
    VoteCommitQuorum: Viewstamped "4.1", "rules.vote_commit_quorum",
        "rules.vote_commit_quorum.purpose";
    VoteCoordinatorTermCurrent: Viewstamped "4.1", "rules.vote_coordinator_term_current";
    VoteCandidateTermCurrent: Viewstamped "4.2", "rules.vote_candidate_term_current",
        "rules.vote_candidate_term_current.purpose";
    VoteNotVotedYet: Raft "5.2", "rules.vote_not_voted_yet",
        "rules.vote_not_voted_yet.purpose";
    VoteSupportTermCurrent: Viewstamped "4.2", "rules.vote_support_term_current",
        "rules.vote_support_term_current.purpose";
    VoteElectionQuorum: Viewstamped "4.2", "rules.vote_election_quorum",
        "rules.vote_election_quorum.purpose";
    VoteNoValueReported: Viewstamped "4.2", "rules.vote_no_value_reported",
        "rules.vote_no_value_reported.purpose";
    RegisterVersionNewer: Abd "4", "rules.register_version_newer",
        "rules.register_version_newer.purpose";
    RegisterReplyForRequest: Abd "3", "rules.register_reply_for_request",
        "rules.register_reply_for_request.purpose";
    RegisterReadQuorum: Dynamo "4.5", "rules.register_read_quorum",
        "rules.register_read_quorum.purpose";
    RegisterOwnValueNewest: Abd "4", "rules.register_own_value_newest",
        "rules.register_own_value_newest.purpose";
    RegisterValueOnWriteQuorum: AfterAbd "4", "rules.register_value_on_write_quorum",
        "rules.register_value_on_write_quorum.purpose";
    RegisterWriteQuorum: Dynamo "4.5", "rules.register_write_quorum",
        "rules.register_write_quorum.purpose";
    PbftInView: Pbft "4.2", "rules.pbft_in_view";
    PbftFromPrimary: Pbft "4.2", "rules.pbft_from_primary";
    PbftSequenceNumberUnused: Pbft "4.2", "rules.pbft_sequence_number_unused";
    PbftBelowHighWaterMark: Pbft "4.2", "rules.pbft_below_high_water_mark";
    PbftPrepareQuorum: Pbft "4.2", "rules.pbft_prepare_quorum";
    PbftCommitQuorum: Pbft "4.2", "rules.pbft_commit_quorum";
    PbftHonestReplicaAhead: Pbft "4.5.2", "rules.pbft_honest_replica_ahead";
    PbftViewNotEntered: Pbft "4.4", "rules.pbft_view_not_entered";
    PbftViewChangeQuorum: Pbft "4.4", "rules.pbft_view_change_quorum";
    PbftCheckpointReached: AfterPbft "4.4", "rules.pbft_checkpoint_reached";
}

impl Rule {
    pub fn decision_point(self) -> DecisionPoint {
        let mut points = DecisionPoint::ALL.iter().copied();
        points
            .find(|point| point.rules().contains(&self))
            .expect("every rule belongs to a decision point")
    }

    /// Returns whether the handler defines what happens if the rule's outcome is forced.
    pub fn can_override(self) -> bool {
        self.purpose().is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_rule_belongs_to_exactly_one_decision_point() {
        let points = DecisionPoint::ALL.iter();
        let mut listed: Vec<Rule> = points.flat_map(|point| point.rules()).copied().collect();
        listed.sort();
        assert_eq!(listed, Rule::ALL);
    }

    #[test]
    fn rules_of_a_decision_point_are_all_overridable_or_all_shown_only() {
        for rule in Rule::ALL {
            assert_eq!(
                rule.can_override(),
                rule.decision_point().can_override(),
                "{rule:?}"
            );
        }
    }

    #[test]
    fn rules_keep_their_positions_in_links() {
        let pinned = [
            Rule::RaftLogUpToDate,
            Rule::PaxosAcceptQuorum,
            Rule::VoteNoValueReported,
            Rule::PbftCheckpointReached,
        ];
        assert_eq!(pinned.map(|rule| rule as u8), [3, 25, 36, 52]);
    }
}
