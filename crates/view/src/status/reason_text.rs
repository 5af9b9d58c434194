//! Words the reasons why a request has not succeeded.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::tally::{JointKind, Requirement, Subject, Tally, VoteKind};
use quorate_run::prospect::{Doubt, Electorate, Obstacle, QuorumShortage};

use super::Vocabulary;
use super::text::{request_name, sentences};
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
    let role = vocabulary.leader;
    let with_ending = |reason: LocalizedMsg| match ending(cause, vocabulary) {
        Some(ending) => msg!("status.reason.and", reason = reason, ending = ending),
        None => reason,
    };
    let describe_tally = |tally: &Tally| {
        describe_short_tally(tally, request.clone(), with_ending(shortfall_reason(tally)))
    };
    match (obstacle, cause) {
        (Some(Obstacle::TooFewVotes(view)), _) => describe_tally(&view.tally),
        (Some(Obstacle::StaleLeader { view, .. }), _) => sentences(
            describe_tally(&view.tally),
            msg!(
                "status.stale_leader.short",
                node = view.tally.collector,
                role = role
            ),
        ),
        (Some(Obstacle::TooFewNodes(shortage)), _) => {
            let reason = with_ending(shortage_reason(*shortage));
            describe_shortage(*shortage, request, reason, Tense::Past)
        }
        (Some(obstacle), _) => describe_obstacle(obstacle, request, Tense::Past, vocabulary),
        (None, DiscardCause::Refused(reason)) => {
            msg!(
                "status.discarded.refused",
                request = request,
                reason = reason
            )
        }
        (None, DiscardCause::CollectorCrashed(node)) => sentences(
            msg!("status.discarded.crashed", node = node, request = request),
            msg!("status.discarded.uncounted"),
        ),
        (None, DiscardCause::NeverStored) => {
            msg!("status.discarded.never_stored", request = request)
        }
        (None, _) => match ending(cause, vocabulary) {
            Some(ending) => msg!(
                "status.discarded.because",
                request = request,
                ending = ending
            ),
            None => msg!("status.discarded.body", request = request),
        },
    }
}

/// Returns the clause that says why a write is gone for good.
fn ending(cause: DiscardCause, vocabulary: &Vocabulary) -> Option<LocalizedMsg> {
    let (role, decided) = (vocabulary.leader, vocabulary.decision_verb);
    Some(match cause {
        DiscardCause::Outvoted(winner) => {
            let other = if winner.is_write() {
                msg!("status.ending.other_write", command = winner)
            } else {
                msg!("status.ending.other_entry")
            };
            if vocabulary.has_indices {
                msg!(
                    "status.ending.outvoted.index",
                    other = other,
                    decided = decided
                )
            } else {
                msg!(
                    "status.ending.outvoted.slot",
                    other = other,
                    decided = decided
                )
            }
        }
        DiscardCause::NeverStored => msg!("status.ending.never_stored"),
        DiscardCause::Replaced(other) => {
            msg!("status.ending.replaced", other = request_name(other))
        }
        DiscardCause::Displaced => msg!("status.ending.displaced"),
        DiscardCause::PassedOver => msg!("status.ending.passed_over", role = role),
        DiscardCause::Aborted => msg!("status.ending.aborted", role = role),
        DiscardCause::Refused(_) | DiscardCause::CollectorCrashed(_) | DiscardCause::Other => {
            return None;
        }
    })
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
        Obstacle::StaleLeader { view, successor } => sentences(
            describe_short_tally(&view.tally, request, shortfall_reason(&view.tally)),
            msg!(
                "status.stale_leader",
                node = view.tally.collector,
                role = vocabulary.leader,
                successor = *successor
            ),
        ),
        Obstacle::TooFewNodes(shortage) => {
            describe_shortage(*shortage, request, shortage_reason(*shortage), tense)
        }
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
        "status.in_doubt",
        nodes = doubt.known_to,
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

/// Says why the reachable nodes are too few.
fn shortage_reason(shortage: QuorumShortage) -> LocalizedMsg {
    if shortage.needs_majority {
        msg!(
            "status.reason.majority_takes",
            count = majority(shortage.voters.len())
        )
    } else {
        msg!("status.reason.no_quorum")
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
    reason: LocalizedMsg,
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
            msg!(
                "status.too_few_nodes",
                request = request,
                nodes = nodes,
                reason = reason
            )
        }
        Tense::Past => {
            msg!(
                "status.too_few_nodes.past",
                request = request,
                nodes = nodes,
                reason = reason
            )
        }
    }
}
