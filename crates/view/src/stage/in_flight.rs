//! The messages that are on their way at the cursor.

use quorate_core::ids::{Endpoint, Micros};
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::forecast::Effect;
use quorate_run::{MessageId, Run, RunPosition};

use crate::facts::DeliveryStatus;
use crate::facts::messages::{label_index, message_kind};

/// How long the cross that marks a lost message stays visible.
const LOSS_FADE_DURATION: Micros = Micros::from_millis(60);

/// A message as drawn between its sender and receiver.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct InFlightMessage {
    pub message: MessageId,
    pub from: Endpoint,
    pub to: Endpoint,
    /// The fraction of the path covered at the cursor.
    pub progress: f32,
    pub kind: MessageKind,
    /// Index into the table of labels that [`Run::labels`](quorate_run::Run::labels) returns.
    pub label: u16,
    /// For a recently lost message, the prominence of the cross that marks the loss. It falls
    /// from 1 to 0.
    pub lost: Option<f32>,
    /// Whether the message waits for a paused or busy node.
    pub queued: bool,
    /// Whether the message is routine traffic, such as a heartbeat.
    pub background: bool,
    /// How the message will change its receiver when it arrives, according to the run's forecast.
    pub effect: Option<Effect>,
}

/// Replaces the contents of the buffer with the messages in flight or recently lost at the
/// cursor, except those that [wait](crate::stage::manual::waiting_broadcasts) in manual mode.
pub fn in_flight_messages(run: &Run, messages: &mut Vec<InFlightMessage>) {
    messages.clear();
    let position @ RunPosition { step, at } = run.position();
    let since = at.saturating_sub(LOSS_FADE_DURATION);
    for (number, message) in run.trace().messages_between(since, at) {
        let end = message.end();
        let lost = match message.status {
            _ if message.is_on_its_way(position) => {
                if message.due_after(step).is_none() {
                    continue;
                }
                None
            }
            DeliveryStatus::Lost(lost_at, _) if lost_at <= at && message.send_step < step => {
                Some(1.0 - at.saturating_sub(lost_at).0 as f32 / LOSS_FADE_DURATION.0 as f32)
            }
            _ => continue,
        };
        let queued = message
            .deferred_at
            .is_some_and(|deferred_at| deferred_at <= at);
        let (kind, background) = message_kind(run, message);
        messages.push(InFlightMessage {
            message: MessageId(number),
            from: message.key.from,
            to: message.key.to,
            progress: message.progress(if lost.is_some() { end } else { at }),
            kind,
            label: label_index(run, message),
            lost,
            queued,
            background,
            effect: run.effect_of(MessageId(number)),
        });
    }
}
