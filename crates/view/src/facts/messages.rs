//! Finds messages in the trace, and classifies them.

use quorate_core::op::{Command, Response};
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::view_model::{MessageKind, MessageViewModel};
use quorate_run::Run;
use quorate_run::record::RecordedMessage;
use quorate_sim::observer::SimEvent;

use super::node;

/// The most messages that one search of the trace examines, so that its cost does not grow with the run.
pub(crate) const MAX_MESSAGES_SEARCHED: usize = 2_048;

/// Returns the display form of a message.
pub(crate) fn recorded_message_view(run: &Run, message: &RecordedMessage) -> MessageViewModel {
    let request = request_of_empty_response(run, message);
    node::message_view(run.protocol(), &message.body, request)
}

/// If `message` is a successful response without a value, returns the command that it answers.
/// The label of such a response depends on whether the command was a read or a write.
pub(crate) fn request_of_empty_response(run: &Run, message: &RecordedMessage) -> Option<Command> {
    match message.body {
        MessageBody::Response {
            id,
            response: Response::Done { value: None },
        } => Some(run.operation(id)?.command),
        _ => None,
    }
}

/// Returns a message's kind and whether it is background traffic, such as a heartbeat. An
/// ordinary reply to a background message also counts as background traffic.
pub(crate) fn message_kind(run: &Run, message: &RecordedMessage) -> (MessageKind, bool) {
    if let Some(cached) = message.kind.get() {
        return cached;
    }
    let MessageViewModel {
        kind,
        is_background,
        ..
    } = recorded_message_view(run, message);
    let trigger = || arrival_in(run, message.send_step);
    let is_plain_reply = matches!(message.body, MessageBody::Protocol(_))
        && matches!(kind, MessageKind::Ack | MessageKind::Notice);
    // A new leader may repeat responses that were delivered long ago.
    let answered = match message.body {
        MessageBody::Response { id, .. } => run.operation(id).and_then(|op| op.answered),
        _ => None,
    };
    let background = is_background
        || answered.is_some_and(|(at, _)| at < message.sent_at)
        || is_plain_reply
            && trigger().is_some_and(|trigger_message| {
                recorded_message_view(run, trigger_message).is_background
            });
    message.kind.set(Some((kind, background)));
    (kind, background)
}

/// Returns the index of a message's label in [`Run::labels`].
pub(crate) fn label_index(run: &Run, message: &RecordedMessage) -> u16 {
    run.intern_label(message, || recorded_message_view(run, message).label)
}

/// Returns the message whose arrival is the event of a step.
pub(crate) fn arrival_in(run: &Run, step: u64) -> Option<&RecordedMessage> {
    match run.trace().event(step)?.kind {
        SimEvent::Arrived(number) => run.trace().message(number),
        _ => None,
    }
}

/// Returns the number of the first message that was sent from `step` on, or of the next one to be
/// sent if the cursor comes first.
pub(crate) fn first_message_of(run: &Run, step: u64) -> u32 {
    let end = run.cursor().world.messages_sent();
    let event = run.trace().event(step);
    event.map_or(end, |event| event.first_message.min(end))
}

/// Returns the messages sent from `step` up to the cursor, oldest first. It stops after
/// `MAX_MESSAGES_SEARCHED` of them.
pub(crate) fn messages_since(run: &Run, step: u64) -> impl Iterator<Item = &RecordedMessage> {
    let numbers = first_message_of(run, step)..run.cursor().world.messages_sent();
    let numbers = numbers.take(MAX_MESSAGES_SEARCHED);
    numbers.filter_map(|number| run.trace().message(number))
}
