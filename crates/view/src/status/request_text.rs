//! Words the progress of a request as a line of the status.

use quorate_core::ids::ClientId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::blocktree::Confirmation;
use quorate_run::properties::violations::describe_value;
use quorate_run::prospect::Obstacle;

use super::Vocabulary;
use super::reason_text::{Tense, describe_discard, describe_obstacle, vote_unit};
use super::text::{Wording, describe_vote, request_name, sentences};
use crate::spotlight::{Caveat, Commit, Progress, Succession};

pub(super) fn describe_progress(
    progress: &Progress,
    caveat: Option<Caveat>,
    client: ClientId,
    command: Command,
    vocabulary: &Vocabulary,
) -> Wording {
    let request = request_name(command);
    match progress {
        Progress::Sent => (
            msg!("status.request_sent"),
            msg!("status.request_sent.body", request = request),
        ),
        Progress::Waiting { node: None } => (
            msg!("status.waiting"),
            msg!("status.waiting.body", client = client, request = request),
        ),
        Progress::Waiting { node: Some(node) } => (
            msg!("status.waiting"),
            msg!("status.waiting.on_node", node = *node, request = request),
        ),
        Progress::Voting(view) => describe_vote(view, vocabulary),
        Progress::Confirming(confirmation) => (
            msg!("status.confirming"),
            describe_confirmation(*confirmation, request),
        ),
        Progress::Blocked(Some(obstacle)) => (
            msg!("status.blocked"),
            describe_obstacle(obstacle, request, Tense::Present, vocabulary),
        ),
        Progress::Blocked(None) => (
            msg!("status.blocked"),
            msg!("status.blocked.body", request = request),
        ),
        Progress::TimedOut { obstacle, has_fate } => {
            let headline = match has_fate {
                true => msg!("status.not_committed"),
                false if command.is_write() => msg!("status.outcome_unknown"),
                false => msg!("status.timed_out"),
            };
            let body = match obstacle {
                Some(obstacle @ Obstacle::StaleLeader { .. }) => {
                    describe_obstacle(obstacle, request, Tense::Past, vocabulary)
                }
                Some(obstacle) => sentences(
                    describe_obstacle(obstacle, request, Tense::Past, vocabulary),
                    explain_silence(caveat, client)
                        .unwrap_or(msg!("status.gave_up", client = client)),
                ),
                None if *has_fate => {
                    msg!("status.still_pending", client = client, request = request)
                }
                None => msg!("status.gave_up_on", client = client, request = request),
            };
            (headline, body)
        }
        Progress::Acknowledged { has_fate: true } => (
            msg!("status.acknowledged"),
            msg!("status.acknowledged.pending", request = request),
        ),
        Progress::Acknowledged { has_fate: false } => (
            msg!("status.acknowledged"),
            msg!(
                "status.acknowledged.body",
                client = client,
                request = request
            ),
        ),
        Progress::Read(value) => {
            let value = describe_value(command.key().expect("a read has a key"), *value);
            match caveat {
                Some(Caveat::Stale(newer)) => (
                    msg!("status.stale_read"),
                    msg!(
                        "status.stale_read.body",
                        client = client,
                        value = value,
                        newer = newer
                    ),
                ),
                _ => (
                    msg!("status.answered"),
                    msg!("status.read", client = client, value = value),
                ),
            }
        }
        Progress::Failed => (
            msg!("status.failed"),
            msg!("status.failed.body", client = client, request = request),
        ),
        Progress::Committed(commit) => describe_commit(commit, client, request, vocabulary),
        Progress::Discarded {
            cause,
            obstacle,
            is_client_unaware,
            ..
        } => {
            let mut body = describe_discard(*cause, obstacle.as_ref(), request, vocabulary);
            // The sentence about a stale leader fills the line.
            let is_full = matches!(obstacle, Some(Obstacle::StaleLeader { .. }));
            if *is_client_unaware && !is_full {
                let unaware = msg!("status.client_unaware", client = client);
                body = sentences(body, explain_silence(caveat, client).unwrap_or(unaware));
            }
            (msg!("status.discarded"), body)
        }
        Progress::Lost { replaced_by } => {
            let body = match replaced_by.filter(|other| other.is_write()) {
                Some(other) => msg!(
                    "status.lost.replaced",
                    request = request,
                    other = request_name(other)
                ),
                None => msg!("status.lost.body", request = request),
            };
            (msg!("status.lost"), body)
        }
    }
}

fn describe_commit(
    commit: &Commit,
    client: ClientId,
    request: LocalizedMsg,
    vocabulary: &Vocabulary,
) -> Wording {
    let decided = vocabulary.decided.clone();
    match *commit {
        Commit::Quorum(ref view) => (decided, describe_quorum(&view.tally, request, vocabulary)),
        Commit::Stored(holders) if holders.is_empty() => {
            (decided, msg!("status.took_effect", request = request))
        }
        Commit::Stored(holders) => (
            decided,
            msg!("status.stored", holders = holders, request = request),
        ),
        Commit::NotSwapped => (
            msg!("status.not_swapped"),
            msg!("status.not_swapped.body", request = request),
        ),
        Commit::AfterTimeout => (
            decided,
            msg!("status.after_timeout", client = client, request = request),
        ),
        Commit::Provisional {
            confirmations: None,
        } => (
            msg!("status.provisional"),
            msg!("status.provisional.old", request = request),
        ),
        Commit::Provisional {
            confirmations: Some(confirmations),
        } => (
            msg!("status.provisional"),
            msg!(
                "status.provisional.body",
                request = request,
                count = confirmations
            ),
        ),
        Commit::Exposed(holders) => (
            decided,
            msg!("status.exposed", holders = holders, request = request),
        ),
        Commit::Outranked(other) => (
            decided,
            msg!(
                "status.outranked",
                request = request,
                other = request_name(other)
            ),
        ),
        Commit::MissingFromLeader(node) => {
            let role = vocabulary.leader;
            let body = msg!(
                "status.leader_lacks_write",
                role = role,
                node = node,
                request = request
            );
            (msg!("status.at_risk"), body)
        }
    }
}

/// Describes one of two writes that took effect one after the other.
pub(super) fn describe_successive(
    commit: &Commit,
    succession: Succession,
    client: ClientId,
    command: Command,
    vocabulary: &Vocabulary,
) -> Wording {
    let request = request_name(command);
    let was_retried = matches!(
        succession,
        Succession::Second {
            was_retried: true,
            ..
        }
    );
    let body = match commit {
        Commit::Quorum(view) if was_retried => msg!(
            "status.quorum.retried",
            request = request,
            count = view.tally.count_label(),
            unit = vote_unit(&view.tally)
        ),
        Commit::Quorum(view) => describe_quorum(&view.tally, request, vocabulary),
        Commit::AfterTimeout => msg!("status.after_timeout", client = client, request = request),
        _ => msg!("status.written_by", client = client, request = request),
    };
    match succession {
        Succession::First { .. } => (msg!("status.first"), body),
        Succession::Overtaken { by } => (
            msg!("status.overtaken"),
            msg!(
                "status.overtaken.body",
                request = request_name(command),
                other = request_name(by)
            ),
        ),
        Succession::Second { replaces: None, .. } => (msg!("status.second"), body),
        Succession::Second {
            replaces: Some(other),
            ..
        } => {
            let replacement = msg!("status.replaces", other = request_name(other));
            (msg!("status.second"), sentences(body, replacement))
        }
    }
}

fn describe_quorum(tally: &Tally, request: LocalizedMsg, vocabulary: &Vocabulary) -> LocalizedMsg {
    let (count, unit, nodes) = (
        tally.count_label(),
        vote_unit(tally),
        tally.counted_voters(),
    );
    if vocabulary.names_collector {
        msg!(
            "status.quorum.at_node",
            node = tally.collector,
            request = request,
            count = count,
            unit = unit,
            nodes = nodes
        )
    } else {
        msg!(
            "status.quorum",
            request = request,
            count = count,
            unit = unit,
            nodes = nodes
        )
    }
}

/// Says why a client has not learned the outcome, if there is more to it than a timeout.
fn explain_silence(caveat: Option<Caveat>, client: ClientId) -> Option<LocalizedMsg> {
    match caveat? {
        Caveat::TimedOut {
            deposed: Some(node),
        } => Some(msg!("status.deposed", node = node, client = client)),
        Caveat::NodeGaveUp(node) => Some(msg!("status.node_gave_up", node = node, client = client)),
        Caveat::TimedOut { deposed: None } | Caveat::Undelivered | Caveat::Stale(_) => None,
    }
}

fn describe_confirmation(confirmation: Confirmation, request: LocalizedMsg) -> LocalizedMsg {
    match confirmation {
        Confirmation::Blocks { depth, required } => msg!(
            "status.confirming.blocks",
            request = request,
            count = depth,
            required = required
        ),
        Confirmation::Checkpoint {
            height,
            votes,
            required,
        } if votes >= required => msg!(
            "status.confirming.inclusion",
            request = request,
            height = height
        ),
        Confirmation::Checkpoint {
            height,
            votes,
            required,
        } => msg!(
            "status.confirming.checkpoint",
            request = request,
            height = height,
            count = votes,
            required = required
        ),
    }
}
