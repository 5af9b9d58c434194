//! Adds the message rows of a sequence diagram. Groups broadcasts, recognizes replies, and *folds*
//! repetitive messages, which replaces their arrows with a count.

use quorate_core::msg;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::MessageKind;
use quorate_protocol_api::{MessageBody, Protocol};
use quorate_sim::observer::SimEvent;

use super::builder::{AwaitedMessage, EventContext, RowBuilder};
use super::{
    ArrowState, CountedVotes, Folding, MAX_NODES_FOR_SEPARATE_ARROWS, MessageGroup, NoteKind,
    RowContent, SequenceArrow,
};
use crate::record::RecordedMessage;
use crate::tree::Run;
use crate::view_model::{DeliveryStatus, LossReason, MessageId};

/// The number of recent rows searched for the original of a retransmission.
const MAX_ROWS_SEARCHED: usize = 64;

impl RowBuilder {
    /// Lists the message that arrives in this event, unless it was listed when it was sent.
    pub(super) fn add_arrival(&mut self, context: EventContext<'_>) {
        let SimEvent::Arrived(number) = context.event.kind else {
            return;
        };
        let (run, id) = (context.run, MessageId(number));
        let Some(message) = run.branch().trace.message(number) else {
            return;
        };
        let index = self.awaited.iter().position(|awaited| awaited.id() == id);
        if let Some(index) = index {
            let awaited = self.awaited.remove(index);
            self.add_awaited(context, awaited, message);
        } else if self.is_folded(run, message) {
            // A reply to a heartbeat is normally folded, but it is shown if it counts as a vote.
            if context.vote.is_some() {
                self.add_awaited(context, AwaitedMessage::Reply(id), message);
            }
        } else if is_delayed(message) && !is_lost(message) {
            let text = msg!("sequence.late", message = run.message_view(message).label);
            self.add_note(context, NoteKind::Other, message.key.to.into(), text);
        }
    }

    /// Lists the awaited messages that an action, such as a partition, has dropped in transit.
    pub(super) fn add_dropped_messages(&mut self, context: EventContext<'_>) {
        if !matches!(context.event.kind, SimEvent::Action(_)) {
            return;
        }
        let is_dropped = |message: &RecordedMessage| match message.status {
            DeliveryStatus::Lost(time, reason) => {
                time <= context.event.at && reason != LossReason::ReceiverDown
            }
            _ => false,
        };
        for awaited in std::mem::take(&mut self.awaited) {
            match context.run.branch().trace.message(awaited.id().0) {
                Some(message) if is_dropped(message) => self.add_awaited(context, awaited, message),
                _ => self.awaited.push(awaited),
            }
        }
    }

    fn add_awaited(
        &mut self,
        context: EventContext<'_>,
        awaited: AwaitedMessage,
        message: &RecordedMessage,
    ) {
        let is_reply = matches!(awaited, AwaitedMessage::Reply(_));
        if !is_reply && is_lost(message) {
            self.folded.lost_retries += 1;
            return;
        }
        let vote = context.vote.filter(|_| !is_lost(message));
        let group = MessageGroup {
            is_reply,
            votes: vote.map(|vote| CountedVotes {
                title: context.run.protocol.tally_title(&vote.tally),
                tally: Box::new(vote.tally.clone()),
            }),
            ..single_message(context.run, awaited.id(), message)
        };
        let is_large = context.run.protocol.size() > MAX_NODES_FOR_SEPARATE_ARROWS;
        match self.last_content() {
            Some(RowContent::Messages(last))
                if is_same_reply(last, &group) && (is_large || group.votes.is_none()) =>
            {
                let arrows = [&last.arrows[..], &group.arrows].concat();
                let merged = MessageGroup { arrows, ..group };
                self.replace_last(context, RowContent::Messages(merged));
            }
            _ => self.push(context, RowContent::Messages(group)),
        }
    }

    /// Lists the requests and broadcasts sent in this event. Replies sent in this event are listed
    /// later, when they arrive.
    pub(super) fn add_sent_messages(&mut self, context: EventContext<'_>) {
        let trace = &context.run.branch().trace;
        let groups = self.group_sent_messages(context);
        self.add_timeout_note(context, &groups);
        for group in groups {
            let is_reply = is_reply(context, &group);
            let is_retry = !is_reply && self.is_retry(context, &group);
            if !is_reply && !is_retry {
                self.push(context, RowContent::Messages(group));
                continue;
            }
            for arrow in &group.arrows {
                let awaited = if is_reply {
                    AwaitedMessage::Reply(arrow.message)
                } else {
                    AwaitedMessage::Retry(arrow.message)
                };
                match trace.message(arrow.message.0) {
                    // There will be no arrival event to wait for.
                    Some(message) if message.lost_on_send => {
                        self.add_awaited(context, awaited, message);
                    }
                    _ => self.awaited.push(awaited),
                }
            }
        }
    }

    /// Groups the messages sent in this event by sender and label, and counts the folded ones.
    fn group_sent_messages(&mut self, context: EventContext<'_>) -> Vec<MessageGroup> {
        let trace = &context.run.branch().trace;
        let next_event = trace.event(context.step + 1);
        let end = next_event.map_or(u32::MAX, |event| event.first_message);
        let numbers = context.event.first_message..end;
        let sent = numbers.map_while(|number| Some((MessageId(number), trace.message(number)?)));
        let mut groups: Vec<MessageGroup> = Vec::new();
        for (id, message) in sent {
            if self.is_folded(context.run, message) {
                self.folded.background += 1;
                continue;
            }
            let single = single_message(context.run, id, message);
            let broadcast = groups.iter_mut().find(|group| {
                group.label == single.label && group.arrows[0].from == message.key.from
            });
            match broadcast {
                Some(group) => group.arrows.extend(single.arrows),
                None => groups.push(single),
            }
        }
        groups
    }

    fn is_folded(&self, run: &Run, message: &RecordedMessage) -> bool {
        let (_, is_background) = run.message_kind(message);
        is_background && self.folding == Folding::Fold
    }

    /// Returns whether `group` is a timer's retransmission of messages that were lost. A leader
    /// retransmits indefinitely while followers are unreachable, and those arrows would push
    /// everything else out of view.
    fn is_retry(&self, context: EventContext<'_>, group: &MessageGroup) -> bool {
        let is_timer = matches!(context.event.kind, SimEvent::TimerFired(..));
        let was_lost = |arrow: &SequenceArrow| {
            let recent = self.rows().iter().rev().take(MAX_ROWS_SEARCHED);
            let mut originals = recent.filter_map(|row| match &row.content {
                RowContent::Messages(earlier) if earlier.label == group.label => {
                    let mut arrows = earlier.arrows.iter();
                    arrows.find(|earlier| (earlier.from, earlier.to) == (arrow.from, arrow.to))
                }
                _ => None,
            });
            originals.next().is_some_and(|original| {
                context.run.arrow_state(original.message, context.event.at) == ArrowState::Lost
            })
        };
        self.folding == Folding::Fold && is_timer && group.arrows.iter().all(was_lost)
    }
}

fn single_message(run: &Run, id: MessageId, message: &RecordedMessage) -> MessageGroup {
    let view = run.message_view(message);
    MessageGroup {
        label: view.label,
        kind: view.kind,
        is_reply: false,
        arrows: vec![SequenceArrow {
            message: id,
            from: message.key.from,
            to: message.key.to,
        }],
        votes: None,
    }
}

/// Returns whether a group is a response to a client, or answers the message received in this
/// event.
///
/// Protocols do not mark messages as replies, so this uses a heuristic. A message back to the
/// sender is a reply unless it is a proposal or was triggered by a yes vote.
fn is_reply(context: EventContext<'_>, group: &MessageGroup) -> bool {
    let trace = &context.run.branch().trace;
    let first = trace.message(group.arrows[0].message.0);
    if first.is_some_and(|message| matches!(message.body, MessageBody::Response { .. })) {
        return true;
    }
    let SimEvent::Arrived(number) = context.event.kind else {
        return false;
    };
    trace.message(number).is_some_and(|received| {
        let (received_kind, _) = context.run.message_kind(received);
        let mut arrows = group.arrows.iter();
        arrows.all(|arrow| arrow.to == received.key.from)
            && group.kind != MessageKind::Proposal
            && received_kind != MessageKind::Ack
    })
}

/// Returns whether two groups are the same reply to the same recipient. A reply that counted as a
/// vote is not the same as one that did not.
fn is_same_reply(first: &MessageGroup, second: &MessageGroup) -> bool {
    first.is_reply
        && second.is_reply
        && first.label == second.label
        && first.arrows[0].to == second.arrows[0].to
        && first.votes.is_some() == second.votes.is_some()
}

fn is_lost(message: &RecordedMessage) -> bool {
    matches!(message.status, DeliveryStatus::Lost(..))
}

/// Returns whether an action has postponed the message's arrival.
fn is_delayed(message: &RecordedMessage) -> bool {
    let first_change = message.reschedules.first();
    first_change.is_some_and(|(_, original_due)| message.due > *original_due)
}
