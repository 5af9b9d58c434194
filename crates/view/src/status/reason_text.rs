//! Words the reasons why a request has not succeeded.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::tally::{JointKind, Requirement, Subject, Tally, VoteKind};
use quorate_run::liveness::{Doubt, Electorate, Obstacle, QuorumShortage};

use super::Vocabulary;
use super::text::{Wording, request_name};
use crate::spotlight::DiscardCause;

/// Whether an obstacle is that of a waiting request, or may have been removed since.
#[derive(Clone, Copy)]
pub(super) enum Tense {
    Present,
    Past,
}

pub(super) fn describe_discard(
    cause: &DiscardCause,
    request: LocalizedMsg,
    vocabulary: &Vocabulary,
) -> Wording {
    let body = match *cause {
        DiscardCause::Aborted(ref obstacle) => {
            let body = describe_obstacle(obstacle, request, Tense::Past, vocabulary);
            return (msg!("status.failed"), body);
        }
        DiscardCause::Refused(reason) => msg!(
            "status.discarded.refused",
            request = request,
            reason = reason
        ),
        DiscardCause::Replaced(winner) if request_name(winner) == request => {
            msg!("status.discarded.replaced_by_equal", request = request)
        }
        DiscardCause::Replaced(winner) if winner.is_write() => {
            let other = request_name(winner);
            msg!(
                "status.discarded.replaced",
                request = request,
                other = other
            )
        }
        DiscardCause::Replaced(_) => msg!("status.discarded.displaced", request = request),
        DiscardCause::Undelivered(to) => msg!("status.undelivered", request = request, node = to),
        DiscardCause::NeverStored => msg!("status.discarded.unstored", request = request),
        DiscardCause::Other => msg!("status.discarded.body", request = request),
    };
    (msg!("status.discarded"), body)
}

pub(super) fn describe_obstacle(
    obstacle: &Obstacle,
    request: LocalizedMsg,
    tense: Tense,
    vocabulary: &Vocabulary,
) -> LocalizedMsg {
    match obstacle {
        // The count stops at the deciding no, so it may lack yes votes that arrive later.
        Obstacle::TooFewVotes(view) if view.tally.is_outvoted() => {
            let nodes = view.tally.refusers();
            msg!("status.outvoted", request = request, nodes = nodes)
        }
        Obstacle::TooFewVotes(view) => msg!(
            "status.too_few_votes",
            request = counted_part(&view.tally, request),
            votes = describe_votes(&view.tally),
            reason = shortfall_reason(&view.tally)
        ),
        Obstacle::TooFewNodes(shortage) => describe_shortage(*shortage, request, tense),
        Obstacle::TooFewChosen { chosen, choice } if choice.quorum.size().is_none() => msg!(
            "status.too_few_chosen.set",
            request = request,
            nodes = *chosen,
            quorum = choice.label()
        ),
        Obstacle::TooFewChosen { chosen, choice } => msg!(
            "status.too_few_chosen",
            request = request,
            count = chosen.len(),
            quorum = choice.label()
        ),
        Obstacle::NoWriteBack(_) => match tense {
            Tense::Present => msg!("status.no_write_back", request = request),
            Tense::Past => msg!("status.no_write_back.past", request = request),
        },
        Obstacle::Unconfirmed(_) => msg!("status.unconfirmed", request = request),
        Obstacle::Undelivered(node) => msg!("status.undelivered", request = request, node = *node),
        Obstacle::NoLeader => {
            msg!(
                "status.blocked.no_leader",
                request = request,
                role = vocabulary.leader
            )
        }
        Obstacle::Rejected(reason) => reason.clone(),
        Obstacle::InDoubt(doubt) => describe_doubt(doubt),
    }
}

pub(super) fn describe_doubt(doubt: &Doubt) -> LocalizedMsg {
    msg!(
        "status.in_doubt.on_nodes",
        nodes = doubt.unaware,
        proposer = doubt.proposer,
        write = doubt.write
    )
}

/// Returns a count with the noun for what it counts, such as "3 of 5 votes".
pub(super) fn describe_votes(tally: &Tally) -> LocalizedMsg {
    let unit = match joint_kind(tally) {
        // "Old" and "new" describe the voters, not their votes.
        Some(JointKind::Configurations) => key!("status.unit.joint"),
        _ => vote_unit(tally),
    };
    msg!("status.votes", count = tally.count_label(), unit = unit)
}

pub(super) fn vote_unit(tally: &Tally) -> TextKey {
    match tally.subject {
        Subject::Value {
            kind: VoteKind::Copy,
            ..
        }
        | Subject::Store { .. }
        | Subject::WriteBack { .. } => key!("status.unit.copies"),
        Subject::Value {
            kind: VoteKind::Accept,
            ..
        } => key!("status.unit.acceptances"),
        Subject::Promises { .. } => key!("status.unit.promises"),
        // No replica has seen the value yet.
        Subject::Query { command } if command.is_write() => key!("status.unit.version_replies"),
        Subject::Query { .. } | Subject::Replies { .. } => key!("status.unit.replies"),
        _ => key!("status.unit.votes"),
    }
}

/// Says why a tally has too few votes, such as "no majority".
pub(crate) fn shortfall_reason(tally: &Tally) -> LocalizedMsg {
    let count = tally.count();
    let refusers = tally.refusers();
    // No votes are the reason only if they rule out a quorum, or would have completed one.
    let are_refusals_decisive =
        tally.is_outvoted() || !refusers.is_empty() && tally.is_quorum(tally.yes.union(refusers));
    match count.required {
        _ if are_refusals_decisive => msg!("status.reason.refused", count = refusers.len()),
        _ if joint_kind(tally) == Some(JointKind::Datacenters) => {
            msg!("status.reason.each_datacenter")
        }
        _ if tally.has_too_few_asked() => msg!("stage.verdict.too_few_chosen"),
        _ if let Some(quorum) = tally.quorum_name() => {
            msg!("status.reason.not_a_set", quorum = quorum)
        }
        _ if tally.needs_majority() => msg!("status.reason.no_majority"),
        Some(required) if required == count.total => msg!("status.reason.all_needed"),
        Some(required) => msg!("status.reason.needed", count = required),
        None => msg!("status.reason.no_quorum"),
    }
}

fn joint_kind(tally: &Tally) -> Option<JointKind> {
    match tally.requirement {
        Requirement::Joint { kind, .. } => Some(kind),
        Requirement::Quorum(_) | Requirement::Unknown => None,
    }
}

/// Names the part of a request that a tally is for.
pub(super) fn counted_part(tally: &Tally, request: LocalizedMsg) -> LocalizedMsg {
    match tally.subject {
        Subject::WriteBack { .. } => msg!("status.write_back_of", request = request),
        _ => request,
    }
}

fn describe_shortage(
    shortage: QuorumShortage,
    request: LocalizedMsg,
    tense: Tense,
) -> LocalizedMsg {
    // A tally beside this sentence may have fewer votes, so this count must not look like one.
    let count = shortage.reachable.len();
    let nodes = match shortage.electorate {
        _ if shortage.needs_sets => msg!("status.reachable.set", nodes = shortage.reachable),
        Electorate::AllNodes => msg!("status.reachable.nodes", count = count),
        Electorate::Voters => msg!("status.reachable.voters", count = count),
        Electorate::Replicas => {
            let total = shortage.voters.len();
            msg!("status.reachable.replicas", count = count, total = total)
        }
    };
    match tense {
        Tense::Present => {
            msg!("status.too_few_nodes", request = request, nodes = nodes)
        }
        Tense::Past => {
            msg!(
                "status.too_few_nodes.past",
                request = request,
                nodes = nodes
            )
        }
    }
}
