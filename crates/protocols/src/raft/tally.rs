//! The tallies that Raft reports: pre-votes, votes, the copies of uncommitted entries, and the
//! heartbeat replies that reads wait for.

use quorate_core::ids::NodeSet;
use quorate_core::op::Command;
use quorate_protocol_api::Slot;
use quorate_protocol_api::tally::{JointKind, Requirement, Subject, Tally, TallyOutcome};

use super::inspect::{ELECT, REPLICATE};
use super::membership::Membership;
use super::{PendingRead, Raft, Role, StepContext};
use crate::common::replication::Replication;

impl StepContext<'_, Raft> {
    /// Reports the votes of a candidate or pre-candidate.
    pub(super) fn report_election(&mut self, outcome: TallyOutcome) {
        let term = self.durable.current_term;
        let (subject, votes) = match self.volatile.role {
            Role::PreCandidate(votes) => (Subject::PreVote { term: term + 1 }, votes),
            Role::Candidate(votes) => (Subject::Election { term }, votes),
            Role::Follower | Role::Leader(_) => return,
        };
        self.out.report_tally(|| {
            let members = self.durable.log.members();
            Tally {
                subject,
                request: None,
                collector: self.me,
                phase: ELECT,
                voters: members.all_voters(),
                yes: votes.granted,
                no: votes.rejected,
                not_asked: NodeSet::EMPTY,
                replies: Vec::new(),
                requirement: requirement(members),
                outcome,
            }
        });
    }

    /// Reports the copies of a leader's uncommitted entries, before it commits those below
    /// `new_commit_index`.
    pub(super) fn report_replication(&mut self, new_commit_index: Slot) {
        let Role::Leader(leader) = &self.volatile.role else {
            return;
        };
        let log = &self.durable.log;
        let commit_index = self.volatile.commit_index;
        self.out.report_tallies(|| {
            let followers = leader.progress.iter();
            let replication = Replication {
                leader: self.me,
                term: self.durable.current_term,
                phase: REPLICATE,
                voters: log.members().all_voters(),
                requirement: requirement(log.members()),
                match_indices: followers.map(|progress| progress.match_index).collect(),
            };
            replication.tallies(
                log.entries_from(commit_index),
                commit_index,
                new_commit_index,
            )
        });
    }

    /// Reports the nodes that have acknowledged the round of each pending read. `outcome` judges a
    /// read and those nodes.
    pub(super) fn report_reads(&mut self, outcome: impl Fn(&PendingRead, NodeSet) -> TallyOutcome) {
        let Role::Leader(leader) = &self.volatile.role else {
            return;
        };
        let me = self.me;
        let members = self.durable.log.members();
        self.out.report_tallies(|| {
            leader.pending_reads.iter().map(|read| {
                let command = Command::Read { key: read.key };
                let yes = leader.acked_by(read.round, me);
                Tally {
                    subject: Subject::Query { command },
                    request: Some(read.id),
                    collector: me,
                    phase: REPLICATE,
                    voters: members.all_voters(),
                    yes,
                    no: NodeSet::EMPTY,
                    not_asked: NodeSet::EMPTY,
                    replies: Vec::new(),
                    requirement: requirement(members),
                    outcome: outcome(read, yes),
                }
            })
        });
    }
}

fn requirement(members: &Membership) -> Requirement {
    if members.is_joint() {
        Requirement::Joint {
            groups: [members.voters, members.new_voters],
            kind: JointKind::Configurations,
        }
    } else {
        Requirement::majority_of(members.voters)
    }
}
