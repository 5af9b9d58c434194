//! Words a status for an audience: one short sentence for each side, without the reasons.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::PropertyId;
use quorate_run::liveness::Obstacle;

use super::reason_text::{counted_part, describe_votes};
use super::text::{describe_line, request_name};
use super::{StatusLine, Vocabulary};
use crate::spotlight::{Commit, DiscardCause, RequestProgress};

/// Returns a line's headline, and a short body if there is one.
pub(super) fn describe_briefly(
    line: &StatusLine,
    vocabulary: &Vocabulary,
) -> (LocalizedMsg, Option<LocalizedMsg>) {
    let (headline, body) = describe_line(line, vocabulary);
    let body = match line {
        StatusLine::Request {
            command,
            progress,
            doubt: None,
            ..
        } => shorten(progress, request_name(*command)).or(Some(body)),
        StatusLine::Vote(view) => {
            let title = view.title.clone();
            let count = view.tally.count_label();
            Some(msg!("status.tally", title = title, count = count))
        }
        StatusLine::UnderLoad { load, .. } => {
            load.rate.map(|rate| msg!("status.load.rate", rate = rate))
        }
        // No picture shows the order of two requests.
        StatusLine::Violated { state, .. } if state.property.id == PropertyId::Linearizable => {
            Some(body)
        }
        StatusLine::Violated { .. } | StatusLine::PartlyAvailable(_) => None,
        _ => Some(body),
    };
    (headline, body)
}

/// Returns `None` if the full body is short enough.
fn shorten(progress: &RequestProgress, request: LocalizedMsg) -> Option<LocalizedMsg> {
    let obstacle = match progress {
        RequestProgress::Voting(view) => {
            let votes = describe_votes(&view.tally);
            return Some(msg!("status.brief.has", request = request, votes = votes));
        }
        RequestProgress::Committed(Commit::Quorum(view)) => {
            let votes = describe_votes(&view.tally);
            return Some(msg!("status.brief.got", request = request, votes = votes));
        }
        RequestProgress::Committed(Commit::Provisional { .. }) => {
            return Some(msg!("status.provisional.old", request = request));
        }
        RequestProgress::Discarded {
            cause: DiscardCause::Aborted(obstacle),
            ..
        } => &**obstacle,
        RequestProgress::Blocked(obstacle) | RequestProgress::TimedOut { obstacle, .. } => {
            obstacle.as_ref()?
        }
        _ => return None,
    };
    match obstacle {
        Obstacle::TooFewVotes(view) if !view.tally.is_outvoted() => {
            let votes = describe_votes(&view.tally);
            Some(msg!(
                "status.brief.got_only",
                request = counted_part(&view.tally, request),
                votes = votes
            ))
        }
        Obstacle::Rejected(_) => Some(msg!("status.no_result", request = request)),
        _ => None,
    }
}
