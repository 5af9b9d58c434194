//! Words the reasons why a request has not succeeded.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;
use quorate_core::{key, msg};
use quorate_protocol_api::tally::{JointKind, Requirement, Subject, Tally, VoteKind};
use quorate_run::liveness::{Doubt, Electorate, Obstacle, QuorumShortage};

use super::Vocabulary;
use super::text::request_name;
use crate::spotlight::DiscardCause;

/// Whether an obstacle is that of a waiting request, or may have been removed since.
#[derive(Clone, Copy)]
pub(super) enum Tense {
    Present,
    Past,
}

pub(super) fn describe_discard(
    cause: DiscardCause,
    obstacle: Option<&Obstacle>,
    request: LocalizedMsg,
    vocabulary: &Vocabulary,
) -> LocalizedMsg {
    match (cause, obstacle) {
        (DiscardCause::Refused(reason), _) => msg!(
            "status.discarded.refused",
            request = request,
            reason = reason
        ),
        (DiscardCause::Replaced(_), Some(Obstacle::TooFewVotes(view))) => {
            let reason = msg!(
                "status.reason.and_replaced",
                reason = shortfall_reason(&view.tally)
            );
            describe_short_tally(&view.tally, request, reason)
        }
        (DiscardCause::Replaced(winner), _) => describe_replacement(request, winner),
        (DiscardCause::Other, Some(obstacle)) => {
            describe_obstacle(obstacle, request, Tense::Past, vocabulary)
        }
        (DiscardCause::Other, None) => msg!("status.discarded.body", request = request),
    }
}

pub(super) fn describe_replacement(request: LocalizedMsg, winner: Command) -> LocalizedMsg {
    if winner.is_write() {
        msg!(
            "status.discarded.replaced",
            request = request,
            other = request_name(winner)
        )
    } else {
        msg!("status.discarded.displaced", request = request)
    }
}

pub(super) fn describe_obstacle(
    obstacle: &Obstacle,
    request: LocalizedMsg,
    tense: Tense,
    vocabulary: &Vocabulary,
) -> LocalizedMsg {
    match obstacle {
        Obstacle::TooFewVotes(view) => {
            describe_short_tally(&view.tally, request, shortfall_reason(&view.tally))
        }
        Obstacle::TooFewNodes(shortage) => describe_shortage(*shortage, request, tense),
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

/// Returns the plural noun for what a tally counts.
pub(super) fn vote_unit(tally: &Tally) -> TextKey {
    match tally.subject {
        _ if joint_kind(tally) == Some(JointKind::Configurations) => key!("status.unit.joint"),
        Subject::Value {
            kind: VoteKind::Copy,
            ..
        }
        | Subject::Store { .. }
        | Subject::WriteBack { .. } => key!("status.unit.copies"),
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
    match count.required {
        _ if !tally.refusers().is_empty() => {
            msg!("status.reason.refused", count = tally.refusers().len())
        }
        _ if joint_kind(tally) == Some(JointKind::Datacenters) => {
            msg!("status.reason.each_datacenter")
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

fn describe_short_tally(
    tally: &Tally,
    request: LocalizedMsg,
    reason: LocalizedMsg,
) -> LocalizedMsg {
    msg!(
        "status.too_few_votes",
        request = request,
        count = tally.count_label(),
        unit = vote_unit(tally),
        reason = reason
    )
}

fn describe_shortage(
    shortage: QuorumShortage,
    request: LocalizedMsg,
    tense: Tense,
) -> LocalizedMsg {
    // A tally beside this sentence may have fewer votes, so this count must not look like one.
    let count = shortage.reachable.len();
    let nodes = match shortage.electorate {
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
