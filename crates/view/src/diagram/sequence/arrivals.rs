//! Handles the messages that an event delivers or loses: lists replies, counts retries, and notes
//! messages that arrive out of order.

use quorate_core::ids::{Endpoint, EndpointSet};
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::MessageId;
use quorate_run::record::{MarkerEvent, RecordedMessage};
use quorate_sim::observer::SimEvent;

use super::builder::{Cause, RowPlace, StoryBuilder};
use super::event::EventContext;
use super::messages::{Listing, MessageOrigin, SentGroup};
use super::story::StoryTopic;
use super::{MessageGroup, Note, NoteKind, RowContent};
use crate::facts::messages::{message_kind, recorded_message_view};

impl StoryBuilder {
    /// Adds any row for the message that arrives in this event. Returns the `Cause` for the notes and
    /// messages that the event produces.
    pub(super) fn add_arrival(&mut self, context: EventContext<'_>, sent: &[SentGroup]) -> Cause {
        let arrival = context.arrival();
        let Some((id, message, origin)) =
            arrival.and_then(|(id, message)| Some((id, message, self.origin_at_end(context, id)?)))
        else {
            return Cause {
                is_news: context.starts_attempt()
                    || matches!(context.event.kind, SimEvent::Action(_)),
                ..Cause::default()
            };
        };
        let vote = context.vote();
        let is_background = origin.topic == StoryTopic::Background && vote.is_none();
        if is_background && origin.listing == Listing::IfNeeded {
            if let Some(place) = self.add_catch_up(context, id, message)
                && self.has_effect(context, origin, sent)
            {
                self.add_actors(place.story, message.key.to.into());
            }
            return Cause::default();
        }
        let has_effect = !is_background && self.has_effect(context, origin, sent);
        let topic = vote.and_then(|tally| self.topic_of(tally));
        let topic = match (topic, origin.topic) {
            (None, StoryTopic::Background) if !is_background => self.last_topic_at(message.key.to),
            (topic, own) => topic.unwrap_or(own),
        };
        let place = if origin.listing == Listing::WhenSent {
            self.add_late_note(context, origin, message, has_effect)
        } else {
            self.add_ended_message(
                context,
                MessageOrigin { topic, ..origin },
                id,
                message,
                has_effect,
            )
        };
        // A request or a broadcast may change its recipient's state without any visible effect.
        let is_handled = !is_background && !origin.is_reply && !context.is_lost(message);
        // A rejection may also change its recipient's state without a visible effect, by making a
        // leader step down.
        let is_rejection = !is_background
            && !context.is_lost(message)
            && message_kind(context.run, message).0 == MessageKind::Rejection;
        let is_acting =
            has_effect || is_rejection || is_handled && origin.listing == Listing::WhenSent;
        if let Some(place) = place.filter(|_| is_acting) {
            self.add_actors(place.story, message.key.to.into());
        }
        Cause {
            topic: (!is_background).then_some(topic),
            place,
            is_news: has_effect,
        }
    }

    /// Adds an arrow for a background message, such as a heartbeat, if it gives its recipient a write or a
    /// version that it missed.
    fn add_catch_up(
        &mut self,
        context: EventContext<'_>,
        id: MessageId,
        message: &RecordedMessage,
    ) -> Option<RowPlace> {
        let was_missed = context.markers().any(|(_, marker)| match marker.event {
            MarkerEvent::Protocol(_, ProtocolEvent::Decided { log_command, .. }) => {
                let request = log_command.request;
                request.is_some()
                    && log_command.command.is_write()
                    && self
                        .stories_since_fault()
                        .all(|(_, story)| story.topic.request() != request)
            }
            _ => false,
        });
        let is_news = context.event.stores_version || was_missed && self.topology.sides.len() == 1;
        if !is_news {
            return None;
        }
        let group = MessageGroup::single(context.run, id, message);
        let round = self.find_row(Some(StoryTopic::CatchUp), |row| row.label == group.label);
        let round = round.map(|(place, _)| place);
        let place = self.add_messages(context, StoryTopic::CatchUp, round, group, true);
        self.story_mut(place.story).repairs_replica |= context.event.stores_version;
        Some(place)
    }

    /// Returns the topic on which `endpoint` acted last.
    pub(super) fn last_topic_at(&self, endpoint: Endpoint) -> StoryTopic {
        let mut stories = self.open_stories().map(|(_, story)| story);
        let last = stories.find(|story| {
            !matches!(
                story.topic,
                StoryTopic::Background | StoryTopic::CatchUp | StoryTopic::Faults
            ) && story.actors.contains(endpoint)
        });
        last.map_or(StoryTopic::Other, |story| story.topic)
    }

    /// Returns whether the arriving message changes a tally, or leads to a note or to a new message.
    fn has_effect(
        &self,
        context: EventContext<'_>,
        origin: MessageOrigin,
        sent: &[SentGroup],
    ) -> bool {
        let is_new = |sent: &SentGroup| {
            !sent.is_background
                && (origin.listing != Listing::IfNews
                    || self.original_of(origin.topic, &sent.group).is_none())
        };
        let mut markers = context.markers().map(|(_, marker)| marker.event);
        context.tallies().next().is_some()
            || sent.iter().any(is_new)
            || markers.any(|event| {
                !matches!(
                    event,
                    MarkerEvent::Protocol(_, ProtocolEvent::Decided { .. })
                )
            })
    }

    /// Adds a note if a message arrives later than its row suggests: an action has delayed it, or its
    /// recipient has acted on another topic first. Returns the place of the note or of the row.
    fn add_late_note(
        &mut self,
        context: EventContext<'_>,
        origin: MessageOrigin,
        message: &RecordedMessage,
        has_effect: bool,
    ) -> Option<RowPlace> {
        let recipient = EndpointSet::from(message.key.to);
        let from_client = message.key.from.node().is_none();
        let is_overtaken = self
            .stories_overtaking(origin.place?.story, recipient)
            .any(|story| match story.topic {
                StoryTopic::Background | StoryTopic::CatchUp => false,
                StoryTopic::Elections(_) if from_client => false,
                topic => topic != origin.topic,
            });
        let first_change = message.reschedules.first();
        let is_delayed = first_change.is_some_and(|change| message.due > change.previous_due);
        let is_late = is_delayed
            || is_overtaken && has_effect
            || self.has_missed_read(context, origin.place?, recipient);
        if !is_late || context.is_lost(message) || origin.topic == StoryTopic::Background {
            return origin.place;
        }
        let label = recorded_message_view(context.run, message).label;
        let note = Note::new(
            NoteKind::Other,
            recipient,
            msg!("sequence.late", message = label),
        );
        Some(self.add_note(context, origin.topic, origin.place, note))
    }

    /// Returns whether this event applies a write after `recipient` has served a read of the same
    /// key, and that read is drawn below `place`. Without a note, the diagram would suggest that
    /// the write arrived before the read.
    fn has_missed_read(
        &self,
        context: EventContext<'_>,
        place: RowPlace,
        recipient: EndpointSet,
    ) -> bool {
        let is_read = |key: Key| {
            let stories = self.stories_overtaking(place.story, recipient);
            let requests = stories.filter_map(|story| story.topic.request());
            let mut operations = requests.filter_map(|id| context.run.operation(id));
            operations.any(|operation| operation.command == Command::Read { key })
        };
        context.markers().any(|(_, marker)| match marker.event {
            MarkerEvent::Protocol(_, ProtocolEvent::Decided { log_command, .. }) => {
                let command = log_command.command;
                command.is_write() && command.key().is_some_and(is_read)
            }
            _ => false,
        })
    }

    /// Adds the arrows for messages that an action, such as a partition, has dropped in transit.
    pub(super) fn add_dropped_messages(&mut self, context: EventContext<'_>) {
        if matches!(context.event.kind, SimEvent::Action(_)) {
            let in_flight = context.in_flight();
            for (id, message) in in_flight.filter(|(_, message)| context.is_lost(message)) {
                self.add_lost_message(context, id, message);
            }
        }
    }

    pub(super) fn add_lost_message(
        &mut self,
        context: EventContext<'_>,
        id: MessageId,
        message: &RecordedMessage,
    ) {
        let is_awaited = |origin: &MessageOrigin| {
            !matches!(origin.listing, Listing::WhenSent | Listing::IfNeeded)
        };
        if let Some(origin) = self.origin_at_end(context, id).filter(is_awaited) {
            self.add_ended_message(context, origin, id, message, false);
        }
    }

    /// Adds the arrow for a reply or a retry that has arrived or is lost. A retry that changes nothing only
    /// increases the retry count of the original's row.
    fn add_ended_message(
        &mut self,
        context: EventContext<'_>,
        origin: MessageOrigin,
        id: MessageId,
        message: &RecordedMessage,
        has_effect: bool,
    ) -> Option<RowPlace> {
        if origin.listing == Listing::AfterWaiting {
            return Some(self.add_waited_message(context, origin, id, message));
        }
        let mut group = MessageGroup::single(context.run, id, message);
        group.is_reply = origin.is_reply;
        let is_lost = context.is_lost(message);
        let original = self.original_of(origin.topic, &group);
        let original = original.filter(|_| origin.listing == Listing::IfNews && !has_effect);
        if let Some((place, original)) = original {
            let original = context.trace().message(original.0);
            if is_lost || !original.is_some_and(|original| context.is_lost(original)) {
                if let RowContent::Messages(row) = &mut self.row_mut(place).content {
                    row.retries.count(message.send_step);
                }
                return Some(place);
            }
        }
        // This arrow is drawn when the message arrives. Its sender may have crashed or done
        // something else since sending it, so the label says that it was sent earlier.
        if has_sender_moved_on(context, message, origin.is_reply)
            || self.is_overtaken_response(&group)
        {
            group.label = msg!("sequence.sent_earlier", label = group.label);
        } else if origin.listing == Listing::WhenEnded
            && !has_effect
            && !is_lost
            && origin
                .place
                .is_some_and(|question| self.has_missed_round(context, question, &group))
        {
            group.label = msg!("sequence.late_reply", label = group.label);
        }
        group.votes = context.counted_vote(message);
        Some(self.add_messages(context, origin.topic, origin.place, group, has_effect))
    }

    /// Returns whether `group` is a response to a client, and a later message of its sender has a row.
    fn is_overtaken_response(&self, group: &MessageGroup) -> bool {
        let own = group.arrows[0];
        let has_later_message = |row: &MessageGroup| {
            let mut arrows = row.arrows.iter();
            arrows.any(|arrow| arrow.from == own.from && arrow.message.0 > own.message.0)
        };
        own.to.node().is_none() && self.find_row(None, has_later_message).is_some()
    }
}

/// Returns whether the sender of a message has stopped since sending it or, unless the message is a
/// reply, has discarded a write.
fn has_sender_moved_on(
    context: EventContext<'_>,
    message: &RecordedMessage,
    is_reply: bool,
) -> bool {
    let is_own_discard = |marker| match marker {
        MarkerEvent::Protocol(node, ProtocolEvent::Discarded { .. }) => {
            message.key.from == node.into()
        }
        _ => false,
    };
    context.has_sender_stopped(message)
        || !is_reply && context.markers_since(message).any(is_own_discard)
}
