//! Words a status for an audience: one short sentence for each side, without the reasons.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::prospect::Obstacle;

use super::condition_text::describe_condition;
use super::reason_text::vote_unit;
use super::text::{describe_line, request_name};
use super::{Remark, StatusLine, Vocabulary};
use crate::spotlight::{Commit, Condition, DiscardCause, Progress};

/// Returns a line's headline, and a short body if there is one.
pub(super) fn describe_briefly(
    line: &StatusLine,
    remarks: &[Remark],
    vocabulary: &Vocabulary,
) -> (LocalizedMsg, Option<LocalizedMsg>) {
    let (headline, body) = match line {
        StatusLine::Condition(condition) => {
            let leader = None;
            describe_condition(
                &Condition {
                    leader,
                    ..*condition
                },
                vocabulary,
            )
        }
        _ => describe_line(line, vocabulary),
    };
    let body = match line {
        StatusLine::Request {
            command, progress, ..
        } => shorten(progress, request_name(*command)).or(Some(body)),
        StatusLine::Condition(condition)
            if condition.is_blocked()
                && let [Remark::StillCommitted(write), ..] = *remarks =>
        {
            Some(msg!(
                "status.brief.still_committed",
                request = request_name(write)
            ))
        }
        StatusLine::Vote(view) => {
            let (title, count) = (view.title.clone(), view.tally.count_label());
            Some(msg!("status.tally", title = title, count = count))
        }
        StatusLine::UnderLoad { load, .. } => {
            load.rate.map(|rate| msg!("status.load.rate", rate = rate))
        }
        StatusLine::Violated { .. } | StatusLine::PartlyAvailable(_) => None,
        _ => Some(body),
    };
    (headline, body)
}

/// Returns `None` if the full body is short enough.
fn shorten(progress: &Progress, request: LocalizedMsg) -> Option<LocalizedMsg> {
    let obstacle = match progress {
        Progress::Voting(view) => {
            let (count, unit) = (view.tally.count_label(), vote_unit(&view.tally));
            return Some(msg!(
                "status.brief.has",
                request = request,
                count = count,
                unit = unit
            ));
        }
        Progress::Committed(Commit::Quorum(view)) => {
            let (count, unit) = (view.tally.count_label(), vote_unit(&view.tally));
            return Some(msg!(
                "status.brief.got",
                request = request,
                count = count,
                unit = unit
            ));
        }
        Progress::Committed(Commit::Provisional { .. }) => {
            return Some(msg!("status.provisional.old", request = request));
        }
        Progress::Discarded {
            cause: DiscardCause::CollectorCrashed(node),
            ..
        } => {
            return Some(msg!(
                "status.discarded.crashed",
                node = *node,
                request = request
            ));
        }
        // Too few votes alone would not have ended the write.
        Progress::Discarded {
            cause: DiscardCause::Outvoted(_) | DiscardCause::Displaced,
            ..
        } => return Some(msg!("status.brief.displaced", request = request)),
        Progress::Discarded {
            cause: DiscardCause::Replaced(other),
            ..
        } => {
            return Some(msg!(
                "status.brief.replaced",
                request = request,
                other = request_name(*other)
            ));
        }
        Progress::Blocked(obstacle)
        | Progress::TimedOut { obstacle, .. }
        | Progress::Discarded { obstacle, .. } => obstacle,
        _ => return None,
    };
    Some(match (obstacle, progress) {
        (Some(Obstacle::TooFewVotes(view) | Obstacle::StaleLeader { view, .. }), _) => {
            let (count, unit) = (view.tally.count_label(), vote_unit(&view.tally));
            msg!(
                "status.brief.got_only",
                request = request,
                count = count,
                unit = unit
            )
        }
        (Some(Obstacle::TooFewNodes(shortage)), _) => {
            let (count, total) = (shortage.reachable.len(), shortage.voters.len());
            msg!(
                "status.brief.too_few_nodes",
                request = request,
                count = count,
                total = total
            )
        }
        (Some(Obstacle::Unconfirmed(_)), _) => msg!("status.unconfirmed", request = request),
        (Some(Obstacle::Undelivered(node)), _) => {
            msg!("status.undelivered", request = request, node = *node)
        }
        (_, Progress::Discarded { .. }) => msg!("status.discarded.body", request = request),
        (Some(Obstacle::Rejected(_)), _) => msg!("status.blocked.body", request = request),
        (Some(Obstacle::InDoubt(_) | Obstacle::NoLeader) | None, _) => return None,
    })
}
