//! Describes why a request has not succeeded.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_run::outlook::{Doubt, Electorate, Obstacle, QuorumShortage};

use super::votes::{counted_part, describe_votes, shortfall_reason};
use super::{Statement, Vocabulary, request_name};
use crate::outcome::{DiscardCause, Shortfall};

/// The tense in which an obstacle is described: present while the request waits, and past once it has ended.
#[derive(Clone, Copy)]
pub(super) enum Tense {
    Present,
    Past,
}

pub(super) fn describe_discard(
    cause: &DiscardCause,
    request: LocalizedMsg,
    vocabulary: &Vocabulary,
) -> Statement {
    let body = match *cause {
        DiscardCause::Aborted(ref obstacle) => {
            let body = describe_obstacle(obstacle, request, Tense::Past, vocabulary);
            return (msg!("status.failed"), body);
        }
        DiscardCause::Reverted => {
            let body = msg!("status.reverted.for_good", request = request);
            return (msg!("status.reverted"), body);
        }
        DiscardCause::Refused(reason) => msg!("status.discarded.refused", reason = reason),
        DiscardCause::Replaced(winner) if request_name(winner) == request => {
            msg!("status.discarded.replaced_by_equal")
        }
        DiscardCause::Replaced(winner) if winner.is_write() => {
            let other = request_name(winner);
            msg!("status.discarded.replaced", other = other)
        }
        DiscardCause::Replaced(Command::Noop) => {
            msg!("status.discarded.by_no_op", role = vocabulary.leader)
        }
        DiscardCause::Replaced(_) => msg!("status.discarded.displaced"),
        DiscardCause::Undelivered(to) => {
            msg!("status.undelivered", request = request.clone(), node = to)
        }
        DiscardCause::NeverStored => msg!("status.discarded.unstored"),
        DiscardCause::Other => msg!("status.discarded.body"),
    };
    (msg!("status.discarded", request = request), body)
}

pub(super) fn describe_obstacle(
    obstacle: &Obstacle,
    request: LocalizedMsg,
    tense: Tense,
    vocabulary: &Vocabulary,
) -> LocalizedMsg {
    match obstacle {
        // The count stops at the deciding no, so it may lack yes votes that arrive later.
        Obstacle::TooFewVotes(attempt)
            if let Shortfall::Outvoted(nodes) = Shortfall::of(&attempt.tally) =>
        {
            msg!("status.outvoted", request = request, nodes = nodes)
        }
        Obstacle::TooFewVotes(attempt) => msg!(
            "status.too_few_votes",
            request = counted_part(&attempt.tally, request),
            votes = describe_votes(&attempt.tally),
            reason = shortfall_reason(&attempt.tally)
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

pub(crate) fn describe_doubt(doubt: &Doubt) -> LocalizedMsg {
    msg!(
        "status.in_doubt.on_nodes",
        nodes = doubt.unaware,
        proposer = doubt.proposer,
        write = doubt.write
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
        _ if shortage.needs_sets => msg!("status.reachable.set", nodes = shortage.reachable),
        Electorate::AllNodes => msg!("status.reachable.nodes", count = count),
        Electorate::Voters => msg!("status.reachable.voters", count = count),
        Electorate::Replicas => {
            let total = shortage.voters.len();
            msg!("status.reachable.replicas", count = count, total = total)
        }
    };
    match tense {
        Tense::Present if let Some(needed) = shortage.needed => {
            msg!(
                "status.too_few_nodes.needed",
                request = request,
                nodes = nodes,
                needed = needed
            )
        }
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
