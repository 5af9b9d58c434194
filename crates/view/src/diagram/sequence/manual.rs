//! Adds the rows for events in manual mode, which appear in the order of the user's clicks.
//!
//! A message that waits has no arrow until it arrives or is lost, and then always has one, even if it
//! is a heartbeat or a retry. A timer that the user fires has a note with its name.

use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::msg;
use quorate_protocol_api::dynamic::DynTimer;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::MessageId;
use quorate_run::record::RecordedMessage;

use super::builder::{RowPlace, StoryBuilder};
use super::event::EventContext;
use super::messages::{Listing, MessageOrigin};
use super::story::StoryTopic;
use super::{MessageGroup, Note, NoteKind, RowContent};
use crate::facts::messages::{MAX_MESSAGES_SEARCHED, message_kind};
use crate::outcome::AttemptState;

impl StoryBuilder {
    /// Returns the origin of a message that arrives or is lost in this event.
    ///
    /// In manual mode, every message between nodes gets its arrow at this point unless it already has one.
    /// That includes messages that were sent before manual mode began.
    pub(super) fn origin_at_end(
        &self,
        context: EventContext<'_>,
        id: MessageId,
    ) -> Option<MessageOrigin> {
        let mut origin = self.origin(id)?;
        let message = context.trace().message(id.0)?;
        let has_waited = context.event.is_manual && message.key.is_between_nodes();
        if has_waited && origin.listing != Listing::WhenSent {
            if origin.topic == StoryTopic::Background {
                let (kind, _) = message_kind(context.run, message);
                origin.is_reply = matches!(kind, MessageKind::Ack | MessageKind::Rejection);
                origin.topic = StoryTopic::Other;
            }
            origin.listing = Listing::AfterWaiting;
        }
        Some(origin)
    }

    /// Adds the arrow for a message that has waited in manual mode, in the last row of its story or below it.
    pub(super) fn add_waited_message(
        &mut self,
        context: EventContext<'_>,
        MessageOrigin {
            topic, is_reply, ..
        }: MessageOrigin,
        id: MessageId,
        message: &RecordedMessage,
    ) -> RowPlace {
        let mut group = MessageGroup::single(context.run, id, message);
        group.is_reply = is_reply;
        group.votes = context.counted_vote(message);
        if is_outdated(context, id, message) {
            group.label = msg!("sequence.sent_earlier", label = group.label);
        }
        let last_row = self.latest_story(topic).map(|(index, story)| RowPlace {
            story: index,
            row: story.rows.len() - 1,
        });
        let actors = group.participants(context);
        let place = self.add_messages(context, topic, last_row, group, true);
        self.add_actors(place.story, actors);
        place
    }

    /// Adds the note for a timer that an action has fired. If the timer starts an attempt, such as
    /// an election, the note goes in the story of that attempt.
    pub(super) fn add_fired_timer(
        &mut self,
        context: EventContext<'_>,
        node: NodeId,
        timer: &DynTimer,
    ) {
        let mut open = context
            .tallies()
            .filter(|tally| AttemptState::of(tally).is_open());
        let attempt = open.find_map(|tally| self.topic_of(tally));
        let topic = attempt.unwrap_or(StoryTopic::Other);
        let actor = Endpoint::Node(node);
        let story = match self.latest_story(topic) {
            Some((_, story)) if story.has_succeeded() => self.start_story(topic, actor.into()),
            _ => self.story_for(topic, actor.into()),
        };
        let text = context.run.protocol().timer_label(timer);
        let note = Note::new(NoteKind::Timeout, actor, text);
        self.push_row(context, story, RowContent::Note(note));
        self.add_actors(story, actor.into());
    }
}

/// Returns whether the sender of a message has stopped, or sent other messages, since it sent this one.
fn is_outdated(context: EventContext<'_>, id: MessageId, message: &RecordedMessage) -> bool {
    let later = (id.0..context.event.first_message).take(MAX_MESSAGES_SEARCHED);
    let mut later = later.filter_map(|number| context.trace().message(number));
    context.has_sender_stopped(message)
        || later.any(|it| it.key.from == message.key.from && it.send_step > message.send_step)
}
