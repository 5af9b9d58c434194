//! The decision points of all protocols, and the rules that make up each of them.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use serde::{Deserialize, Serialize};

use super::Rule;

/// Defines [`DecisionPoint`] from rows of the form `Name: protocol id, title key, [rules];`. A row
/// may end in `then` and the points that the handler goes on to if the answer is yes.
macro_rules! define_decision_points {
    ($($name:ident: $protocol:literal, $title:literal, [$($rule:ident),+] $(, then $($next:ident),+)?;)*) => {
        /// A yes-or-no question that a handler answers. The answer is yes if all its rules hold.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum DecisionPoint { $($name),* }

        impl DecisionPoint {
            pub const ALL: &[DecisionPoint] = &[$(DecisionPoint::$name),*];

            /// Returns the id that scenarios use for the point's protocol.
            pub fn protocol_id(self) -> &'static str {
                match self { $(DecisionPoint::$name => $protocol),* }
            }

            /// Returns the text key of the question.
            pub fn title(self) -> TextKey {
                match self { $(DecisionPoint::$name => key!($title)),* }
            }

            /// Returns the rules in the order in which the handler checks them.
            pub fn rules(self) -> &'static [Rule] {
                match self { $(DecisionPoint::$name => &[$(Rule::$rule),+]),* }
            }

            /// Returns the points that the handler reaches only if the answer to this one is yes.
            pub(super) fn dependents(self) -> &'static [DecisionPoint] {
                match self { $(DecisionPoint::$name => &[$($(DecisionPoint::$next),+)?]),* }
            }
        }
    };
}

define_decision_points! {
    RaftAdvanceTerm: "raft", "decision.raft_advance_term",
        [RaftLaterTerm];
    RaftGrantVote: "raft", "decision.raft_grant_vote",
        [RaftCandidateTermCurrent, RaftNotVotedYet, RaftLogUpToDate, RaftNoLiveLeader];
    RaftCountVote: "raft", "decision.raft_count_vote",
        [RaftVoteTermCurrent, RaftVoteGranted];
    RaftBecomeLeader: "raft", "decision.raft_become_leader",
        [RaftVoteQuorum];
    RaftServeRequest: "raft", "decision.raft_serve_request",
        [RaftIsLeader], then RaftCommit;
    RaftAcceptEntries: "raft", "decision.raft_accept_entries",
        [RaftLeaderTermCurrent, RaftPrevLogMatches], then RaftTruncateLog, RaftFollowCommit;
    RaftTruncateLog: "raft", "decision.raft_truncate_log",
        [RaftEntryConflicts];
    RaftFollowCommit: "raft", "decision.raft_follow_commit",
        [RaftLeaderCommitAhead];
    RaftCountAck: "raft", "decision.raft_count_ack",
        [RaftAckTermCurrent], then RaftMatchLastEntry, RaftCommit;
    RaftMatchLastEntry: "raft", "decision.raft_match_last_entry",
        [RaftAckCoversLog];
    RaftCommit: "raft", "decision.raft_commit",
        [RaftStoredOnQuorum, RaftEntryFromCurrentTerm];
    PaxosReportChosen: "paxos", "decision.paxos_report_chosen",
        [PaxosAlreadyChosen];
    PaxosPromise: "paxos", "decision.paxos_promise",
        [PaxosPrepareNotOutdated];
    PaxosCountPromise: "paxos", "decision.paxos_count_promise",
        [PaxosPromiseForBallot], then PaxosAdoptValue, PaxosStartPhase2, PaxosProposeOwnValue;
    PaxosAdoptValue: "paxos", "decision.paxos_adopt_value",
        [PaxosReportedBallotHighest];
    PaxosStartPhase2: "paxos", "decision.paxos_start_phase2",
        [PaxosPromiseQuorum], then PaxosProposeOwnValue;
    PaxosProposeOwnValue: "paxos", "decision.paxos_propose_own_value",
        [PaxosNoValueReported];
    PaxosAccept: "paxos", "decision.paxos_accept",
        [PaxosAcceptNotOutdated];
    PaxosCountAccepted: "paxos", "decision.paxos_count_accepted",
        [PaxosAcceptedForBallot], then PaxosChoose;
    PaxosChoose: "paxos", "decision.paxos_choose",
        [PaxosAcceptQuorum];
    PaxosFollowLeader: "paxos", "decision.paxos_follow_leader",
        [PaxosLeaderNotOutdated];
    VoteAcceptProposal: "vote", "decision.vote_accept_proposal",
        [VoteProposalTermCurrent];
    VoteCastVote: "vote", "decision.vote_cast_vote",
        [VoteSlotUnused];
    VoteCountVote: "vote", "decision.vote_count_vote",
        [VoteReplyTermCurrent], then VoteCommit;
    VoteCommit: "vote", "decision.vote_commit",
        [VoteCommitQuorum];
    VoteFollowCoordinator: "vote", "decision.vote_follow_coordinator",
        [VoteCoordinatorTermCurrent];
    VoteElectCandidate: "vote", "decision.vote_elect_candidate",
        [VoteCandidateTermCurrent, VoteNotVotedYet];
    VoteCountSupporter: "vote", "decision.vote_count_supporter",
        [VoteSupportTermCurrent], then VoteBecomeCoordinator, VoteStartFresh;
    VoteBecomeCoordinator: "vote", "decision.vote_become_coordinator",
        [VoteElectionQuorum], then VoteStartFresh;
    VoteStartFresh: "vote", "decision.vote_start_fresh",
        [VoteNoValueReported];
    RegisterStoreValue: "register", "decision.register_store_value",
        [RegisterVersionNewer];
    RegisterCountReply: "register", "decision.register_count_reply",
        [RegisterReplyForRequest];
    RegisterEndQuery: "register", "decision.register_end_query",
        [RegisterReadQuorum];
    RegisterUseOwnValue: "register", "decision.register_use_own_value",
        [RegisterOwnValueNewest];
    RegisterSkipWriteBack: "register", "decision.register_skip_write_back",
        [RegisterValueOnWriteQuorum];
    RegisterEndStore: "register", "decision.register_end_store",
        [RegisterWriteQuorum];
    PbftAcceptPrePrepare: "pbft", "decision.pbft_accept_pre_prepare",
        [PbftInView, PbftFromPrimary, PbftSequenceNumberUnused, PbftBelowHighWaterMark], then PbftPrepared, PbftCommitted;
    PbftPrepared: "pbft", "decision.pbft_prepared",
        [PbftPrepareQuorum], then PbftCommitted;
    PbftCommitted: "pbft", "decision.pbft_committed",
        [PbftCommitQuorum];
    PbftJoinViewChange: "pbft", "decision.pbft_join_view_change",
        [PbftHonestReplicaAhead];
    PbftEnterView: "pbft", "decision.pbft_enter_view",
        [PbftViewNotEntered, PbftViewChangeQuorum, PbftCheckpointReached];
}

impl DecisionPoint {
    /// Returns whether the point's rules can be overridden. The other points are only shown.
    pub fn can_override(self) -> bool {
        self.rules().iter().all(|rule| rule.can_override())
    }
}
