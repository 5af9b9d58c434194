//! The size of the quorum that decides a write at the cursor.

use quorate_core::ids::NodeSet;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::quorum::{Quorum, majority};
use quorate_protocol_api::tally::{JointKind, Requirement, Subject, VoteKind};
use quorate_run::Run;

use crate::outcome::Attempt;

/// How many votes a decision takes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum QuorumSize {
    Votes(u8),
    /// The majorities of two groups, such as both configurations during joint consensus.
    Joint([u8; 2], JointKind),
}

impl QuorumSize {
    /// Returns the votes that a quorum takes, unless it matters which nodes they come from.
    pub(crate) fn votes_of(quorum: &Quorum) -> Option<u8> {
        match quorum {
            Quorum::Votes { required, .. } => Some(*required),
            Quorum::Sets(_) => None,
        }
    }

    fn of(requirement: &Requirement) -> Option<QuorumSize> {
        match requirement {
            Requirement::Quorum(quorum) => QuorumSize::votes_of(quorum).map(QuorumSize::Votes),
            Requirement::Joint { groups, kind } => Some(QuorumSize::of_groups(*groups, *kind)),
            Requirement::Unknown => None,
        }
    }

    fn of_groups(groups: [NodeSet; 2], kind: JointKind) -> QuorumSize {
        QuorumSize::Joint(groups.map(|group| majority(group.len())), kind)
    }

    /// Returns the size of a majority of `old`, and of `new` too if the configuration is joint. Otherwise,
    /// `new` is empty.
    fn of_majorities(old: NodeSet, new: NodeSet) -> QuorumSize {
        if new.is_empty() {
            QuorumSize::Votes(majority(old.len()))
        } else {
            QuorumSize::of_groups([old, new], JointKind::Configurations)
        }
    }
}

/// Returns how many votes a decision currently needs, such as 3 among five nodes.
///
/// During a membership change, each node counts by the configuration in its own log, so the open tallies may
/// give several sizes. Without an open tally, the committed configuration gives one. If the quorum depends on
/// the replies, there is no such size, and closed tallies count too.
pub(super) fn sizes(run: &Run, shown: &[Attempt]) -> Vec<QuorumSize> {
    let info = run.protocol().info();
    let Some(quorums) = info.intersections.first() else {
        return Vec::new();
    };
    let has_one_kind = quorums.first.quorum == quorums.second.quorum;
    let is_deciding = |subject: Subject| match subject {
        Subject::Value { kind, .. } => !matches!(kind, VoteKind::Prepare | VoteKind::Echo),
        _ => has_one_kind && subject.is_election(),
    };
    let tallies = shown.iter().map(|shown| &shown.tally);
    let varies = info.quorum_depends_on_replies;
    let open =
        tallies.filter(|tally| (varies || tally.outcome.is_open()) && is_deciding(tally.subject));
    let mut sizes: Vec<QuorumSize> = open
        .filter_map(|tally| QuorumSize::of(&tally.requirement))
        .collect();
    sizes.sort();
    sizes.dedup();
    if sizes.is_empty() && !varies {
        sizes.extend(match run.cursor().monitor.membership() {
            Some(members) => Some(QuorumSize::of_majorities(
                members.voters,
                members.new_voters,
            )),
            None => QuorumSize::votes_of(&quorums.second.quorum).map(QuorumSize::Votes),
        });
    }
    sizes
}
