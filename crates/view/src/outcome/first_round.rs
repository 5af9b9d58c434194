//! Keeps the text from announcing a result before the stage shows it.
//!
//! Counting and probing can tell that a request will be blocked as soon as it is made. The screen says so only
//! after the first round of messages that the request has caused.

use quorate_protocol_api::view_model::TallyView;
use quorate_run::record::RecordedMessage;
use quorate_run::{RequestState, Run};
use quorate_sim::observer::SimEvent;

use crate::facts::delays::is_slow;

/// The longest chain of messages that is traced back to its cause.
const MAX_HOPS: usize = 8;

/// Returns whether messages that `request` has caused are still in flight, so that a verdict would come too
/// early.
///
/// For example, three of five nodes are down, but the vote of the second is still in flight. Retries do not
/// qualify, because a timer causes them. `count` is the request's tally on the stage.
pub(super) fn is_under_way(run: &Run, request: &RequestState, count: Option<&TallyView>) -> bool {
    let is_lost = count.is_some_and(|count| {
        let outcome = count.tally.outcome;
        !outcome.is_success() && (!outcome.is_open() || count.possible.is_empty())
    });
    let moving = run.cursor().world.in_flight().filter(|it| !it.deferred);
    let mut messages = moving.filter_map(|message| run.trace().message(message.id));
    let descends_from_request =
        |message| ancestors(run, message).any(|it| it.send_step == request.invoke_step);
    request.answered.is_none()
        && !is_lost
        && messages.any(|message| descends_from_request(message) && !is_slow(run, message))
}

/// Returns a message, the one whose arrival has caused it, and so on.
pub(crate) fn ancestors<'a>(
    run: &'a Run,
    message: &'a RecordedMessage,
) -> impl Iterator<Item = &'a RecordedMessage> {
    let trace = run.trace();
    let cause = move |message: &&RecordedMessage| match trace.event(message.send_step)?.kind {
        SimEvent::Arrived(number) => trace.message(number),
        _ => None,
    };
    std::iter::successors(Some(message), cause).take(MAX_HOPS)
}
