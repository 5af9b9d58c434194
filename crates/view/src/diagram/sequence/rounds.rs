//! Finds the row that messages belong in: that of their *round*, such as one broadcast or the replies to it,
//! or that of the messages which they repeat.

use quorate_core::ids::EndpointSet;
use quorate_core::msg;
use quorate_protocol_api::Protocol;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::record::RecordedMessage;
use quorate_run::{MessageId, Run};

use super::builder::{RowPlace, StoryBuilder};
use super::event::EventContext;
use super::story::StoryTopic;
use super::{
    Detail, MAX_SEPARATE_NODES, MessageGroup, NoteKind, Retries, RowContent, SequenceArrow,
};
use crate::facts::lies::Lie;
use crate::facts::messages::{arrival_in, message_kind, recorded_message_view};

/// The number of rows at the end of a story that are searched.
pub(super) const MAX_ROWS_SEARCHED: usize = 32;
/// A larger round continues in a new row, which bounds the size of a checkpoint.
const MAX_ARROWS_PER_ROW: usize = 1_024;

impl StoryBuilder {
    /// Adds messages to the row of their round, or else to a new row.
    ///
    /// They are never placed above `cause`. If they have an effect, they are also never placed
    /// above a story in which one of their participants has acted.
    pub(super) fn add_messages(
        &mut self,
        context: EventContext<'_>,
        topic: StoryTopic,
        cause: Option<RowPlace>,
        group: MessageGroup,
        has_effect: bool,
    ) -> RowPlace {
        let may_move_up = self.detail == Detail::Summary || topic == StoryTopic::Background;
        let open_cause = cause.filter(|cause| {
            cause.story >= self.first_open() && self.stories[cause.story].topic == topic
        });
        let round = |builder: &StoryBuilder, story| builder.round_in(context, story, cause, &group);
        let story = match open_cause.filter(|_| may_move_up && !has_effect) {
            Some(cause) if topic == StoryTopic::Background => cause.story,
            Some(cause) => {
                let mut stories = cause.story..self.stories.len();
                let with_round = stories.find(|story| {
                    self.stories[*story].topic == topic && round(self, *story).is_some()
                });
                with_round.unwrap_or_else(|| self.story_for(topic, group.participants(context)))
            }
            None => self.story_for(topic, group.participants(context)),
        };
        let Some(place) = round(self, story) else {
            let row = self.stories[story].rows.len().saturating_sub(1);
            let story = if self.would_misplace_response(RowPlace { story, row }, &group)
                && !self.are_futile_elections(&self.stories[story])
            {
                self.start_story(topic, group.participants(context))
            } else {
                story
            };
            return self.push_row(context, story, RowContent::Messages(group));
        };
        let row = self.row_mut(place);
        row.position = context.position_after();
        if let RowContent::Messages(round) = &mut row.content {
            round.extend(group);
        }
        place
    }

    /// Returns whether a reply has no round to join, and would be drawn below a later message to its
    /// sender, as if it answered that one instead of `question`.
    pub(super) fn has_missed_round(
        &self,
        context: EventContext<'_>,
        question: RowPlace,
        reply: &MessageGroup,
    ) -> bool {
        if self.detail != Detail::Summary || question.story < self.first_open() {
            return false;
        }
        let topic = self.stories[question.story].topic;
        let mut stories = (question.story..self.stories.len())
            .filter(|story| self.stories[*story].topic == topic);
        let is_overtaken = stories
            .clone()
            .flat_map(|story| &self.stories[story].rows)
            .skip(question.row + 1)
            .filter_map(|row| row.messages())
            .any(|later| {
                later.senders == reply.recipients && later.recipients.intersects(reply.senders)
            });
        is_overtaken
            && stories.all(|story| {
                self.round_in(context, story, Some(question), reply)
                    .is_none()
            })
    }

    /// Returns the row of a story that `group` can join.
    fn round_in(
        &self,
        context: EventContext<'_>,
        story: usize,
        cause: Option<RowPlace>,
        group: &MessageGroup,
    ) -> Option<RowPlace> {
        let rows = &self.stories[story].rows;
        let is_summary =
            self.detail == Detail::Summary || self.stories[story].topic == StoryTopic::Background;
        let is_large = context.run.protocol().size() > MAX_SEPARATE_NODES;
        let first = match cause {
            _ if !is_summary && !is_large && (group.votes.is_some() || !group.is_reply) => {
                return None;
            }
            _ if !is_summary => rows.len().saturating_sub(1),
            Some(cause) if cause.story == story => cause.row,
            // Timers make several nodes send the same to one recipient, such as their first fetch.
            None if !group.is_reply => {
                let last = rows.last()?.messages()?;
                (last.recipients == group.recipients).then_some(rows.len() - 1)?
            }
            _ => 0,
        };
        let mut candidates = first.max(rows.len().saturating_sub(MAX_ROWS_SEARCHED))..rows.len();
        // A vote must not be drawn above a note that reports too few votes, because the note's
        // count does not include it.
        let is_shortfall = |row: &usize| {
            let note = rows[*row].note();
            note.is_some_and(|note| note.kind == NoteKind::Shortfall)
        };
        if group.votes.is_some() {
            let shortfall = candidates.clone().rfind(is_shortfall);
            candidates.start = shortfall.unwrap_or(candidates.start);
        }
        let row = candidates.find(|row| {
            let round = rows[*row].messages();
            round.is_some_and(|round| round.is_same_round(group))
                && !self.would_misplace_response(RowPlace { story, row: *row }, group)
        })?;
        Some(RowPlace { story, row })
    }

    /// Returns whether drawing `group` at `place` would put it above an earlier message of its
    /// sender, where one of the two is a response to a client.
    fn would_misplace_response(&self, place: RowPlace, group: &MessageGroup) -> bool {
        let own = group.arrows[0];
        let rows = self.stories[place.story..]
            .iter()
            .flat_map(|story| &story.rows);
        let below = rows.skip(place.row + 1).filter_map(|row| row.messages());
        below
            .filter(|other| other.recipients.nodes.is_empty() || group.recipients.nodes.is_empty())
            .flat_map(|other| &other.arrows)
            .any(|arrow| arrow.from == own.from && arrow.message.0 < own.message.0)
    }

    /// Returns the latest row on `topic`, or on any topic, whose messages satisfy `predicate`.
    pub(super) fn find_row(
        &self,
        topic: Option<StoryTopic>,
        predicate: impl Fn(&MessageGroup) -> bool,
    ) -> Option<(RowPlace, &MessageGroup)> {
        let mut stories = self.open_stories().filter(|(_, story)| {
            story.topic != StoryTopic::Background && topic.is_none_or(|topic| topic == story.topic)
        });
        stories.find_map(|(index, story)| {
            let mut rows = story.rows.iter().enumerate().rev().take(MAX_ROWS_SEARCHED);
            rows.find_map(|(row, content)| {
                let group = content.messages().filter(|group| predicate(group))?;
                Some((RowPlace { story: index, row }, group))
            })
        })
    }

    /// Returns the row and id of the earlier message that the first one in `group` repeats. Returns `None`
    /// unless the detail is `Summary` and every message in `group` repeats one that is already shown.
    pub(super) fn original_of(
        &self,
        topic: StoryTopic,
        group: &MessageGroup,
    ) -> Option<(RowPlace, MessageId)> {
        if self.detail != Detail::Summary {
            return None;
        }
        let original = |arrow: &SequenceArrow| {
            let on_link = |row: &MessageGroup| {
                let mut arrows = row.arrows.iter();
                let earlier =
                    arrows.rfind(|other| (other.from, other.to) == (arrow.from, arrow.to));
                earlier.map(|earlier| earlier.message)
            };
            let is_original =
                |row: &MessageGroup| row.label == group.label && on_link(row).is_some();
            let (place, row) = self.find_row(Some(topic), is_original)?;
            Some((place, on_link(row)?))
        };
        let (first, rest) = group.arrows.split_first()?;
        original(first).filter(|_| rest.iter().all(|arrow| original(arrow).is_some()))
    }
}

impl MessageGroup {
    pub(super) fn single(run: &Run, id: MessageId, message: &RecordedMessage) -> MessageGroup {
        let view = recorded_message_view(run, message);
        let from = message.key.from;
        let to = message.key.to;
        MessageGroup {
            // A summary leaves the heartbeat out, so its refusal would seem to answer the row above.
            label: if view.kind == MessageKind::Rejection && answers_heartbeat(run, message) {
                msg!("sequence.heartbeat_reply", label = view.label)
            } else {
                view.label
            },
            kind: view.kind,
            is_reply: false,
            arrows: vec![SequenceArrow {
                message: id,
                from,
                to,
            }],
            senders: from.into(),
            recipients: to.into(),
            votes: None,
            retries: Retries::default(),
            lie: Lie::of(run, message),
        }
    }

    pub(super) fn extend(&mut self, other: MessageGroup) {
        self.arrows.extend(other.arrows);
        self.senders = self.senders.union(other.senders);
        self.recipients = self.recipients.union(other.recipients);
        if let Some(Lie::WithheldFrom(nodes)) = self.lie {
            self.lie = Lie::withheld_from(nodes.difference(self.recipients.nodes));
        }
        if let Some(mut votes) = other.votes {
            let earlier = self.votes.take().map(|earlier| earlier.voters);
            votes.voters = votes.voters.union(earlier.unwrap_or_default());
            self.votes = Some(votes);
        }
    }

    /// Returns the senders, and the recipients of the messages that are not lost.
    pub(super) fn participants(&self, context: EventContext<'_>) -> EndpointSet {
        let arriving = self.arrows.iter().filter(|arrow| {
            let message = context.trace().message(arrow.message.0);
            message.is_some_and(|message| !context.is_lost(message))
        });
        arriving.fold(self.senders, |all, arrow| all.with(arrow.to))
    }

    /// Returns whether `other` can share this row: it has further replies to the same recipient, or the same
    /// message between other nodes.
    fn is_same_round(&self, other: &MessageGroup) -> bool {
        let is_from_node = |group: &MessageGroup| !group.senders.nodes.is_empty();
        let is_same_vote = match (&self.votes, &other.votes) {
            (Some(first), Some(second)) => first.tally.is_same_attempt(&second.tally),
            _ => true,
        };
        // The messages of a Byzantine node that lies get their own row. Its label describes the
        // lie, which would be wrong for the other senders.
        let is_as_honest = match (self.lie, other.lie) {
            (None, None) => true,
            (Some(_), Some(_)) => self.senders == other.senders,
            _ => false,
        };
        (self.is_reply, &self.label) == (other.is_reply, &other.label)
            && (!self.is_reply || self.recipients == other.recipients)
            && is_from_node(self)
            && is_from_node(other)
            && is_same_vote
            && is_as_honest
            && !self.shares_link_with(other)
            && self.arrows.len() < MAX_ARROWS_PER_ROW
    }
}

fn answers_heartbeat(run: &Run, reply: &RecordedMessage) -> bool {
    arrival_in(run, reply.send_step).is_some_and(|cause| {
        cause.key.from == reply.key.to && message_kind(run, cause) == (MessageKind::Notice, true)
    })
}

impl Retries {
    /// Counts a message that was sent in the event at `step`.
    pub(super) fn count(&mut self, step: u64) {
        self.messages += 1;
        if step > self.last_step {
            self.rounds += 1;
            self.last_step = step;
        }
    }
}
