//! Handles the messages that an event sends: groups broadcasts, finds their topics, and decides when
//! they get their arrows.

use quorate_core::ids::EndpointSet;
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::MessageId;
use quorate_sim::observer::SimEvent;

use super::builder::{Cause, RowPlace, StoryBuilder};
use super::event::EventContext;
use super::story::{Story, StoryTopic};
use super::{Detail, MessageGroup, NoteKind};
use crate::facts::messages::message_kind;
use crate::outcome::AttemptState;

/// What was decided about a message when it was sent, for use when it arrives or is lost.
#[derive(Clone, Copy)]
pub(super) struct MessageOrigin {
    pub topic: StoryTopic,
    /// The message's row if it has one, and otherwise that of its cause.
    pub place: Option<RowPlace>,
    pub listing: Listing,
    pub is_reply: bool,
}

/// When a message gets its arrow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Listing {
    WhenSent,
    /// The message is listed when it arrives or is lost.
    WhenEnded,
    /// The message is listed when it arrives or is lost, unless it is a retry that changes nothing. It then
    /// gets no arrow, and only increases the retry count of the original's row. A retry that arrives after the
    /// original was lost does get an arrow.
    IfNews,
    /// The message is background traffic, and is left out unless it counts as a vote or repairs a node.
    IfNeeded,
    /// The message waits in manual mode, and is always listed when it arrives or is lost.
    AfterWaiting,
}

/// Messages with one label that one participant sends in one event.
pub(super) struct SentGroup {
    pub group: MessageGroup,
    pub is_background: bool,
}

impl MessageOrigin {
    /// The origin of a background message in a summary.
    const HIDDEN: MessageOrigin = MessageOrigin {
        topic: StoryTopic::Background,
        place: None,
        listing: Listing::IfNeeded,
        is_reply: true,
    };
}

impl StoryBuilder {
    /// Groups the messages sent in this event, apart from those that the diagram leaves out.
    pub(super) fn group_sent_messages(&mut self, context: EventContext<'_>) -> Vec<SentGroup> {
        let mut groups: Vec<SentGroup> = Vec::new();
        for (id, message) in context.sent() {
            let (kind, is_periodic) = message_kind(context.run, message);
            // A pre-vote is periodic, but it also starts an election.
            let is_background = is_periodic
                && !(kind == MessageKind::Poll && context.starts_attempt())
                && !self.is_manual;
            if is_background && self.detail == Detail::Summary {
                self.set_origin(id, MessageOrigin::HIDDEN);
                continue;
            }
            let group = MessageGroup::single(context.run, id, message);
            let is_response = matches!(message.body, MessageBody::Response { .. });
            let broadcast = groups.iter_mut().find(|sent| {
                (&sent.group.label, sent.group.senders) == (&group.label, group.senders)
            });
            match broadcast.filter(|_| !is_response) {
                Some(sent) => sent.group.extend(group),
                None => groups.push(SentGroup {
                    group,
                    is_background,
                }),
            }
        }
        groups
    }

    /// Adds the arrows for the messages sent in this event. Most replies and retries, and messages between
    /// nodes in manual mode, are only recorded, to be drawn when they arrive.
    pub(super) fn add_sent_messages(
        &mut self,
        context: EventContext<'_>,
        cause: Cause,
        sent: Vec<SentGroup>,
    ) {
        for SentGroup {
            mut group,
            is_background,
        } in sent
        {
            group.is_reply = is_reply(context, &group);
            let (topic, place) = if is_background {
                (StoryTopic::Background, cause.place)
            } else {
                self.topic_of_sent(context, cause, &group)
            };
            // A reply normally gets its arrow when it arrives, because the row of the message that
            // it answers already shows when it was sent. If that message has no row, the reply is
            // listed at once. Otherwise it would seem to have been sent after whatever its sender
            // did in the meantime.
            let has_hidden_cause = context.arrival().is_some() && cause.place.is_none();
            // A response to a client is also listed at once. The diagram must show what the node
            // had done by then, for example whether it had replicated the write.
            let is_to_client = group.recipients.nodes.is_empty();
            let is_deferred = group.is_reply && !has_hidden_cause && !is_to_client;
            let is_between_nodes = !is_to_client && !group.senders.nodes.is_empty();
            let listing = if self.is_manual && is_between_nodes {
                self.topology.on_send(&group);
                Listing::AfterWaiting
            } else if !cause.is_news && (is_deferred || self.original_of(topic, &group).is_some()) {
                Listing::IfNews
            } else if is_deferred {
                Listing::WhenEnded
            } else {
                Listing::WhenSent
            };
            let mut origin = MessageOrigin {
                topic,
                place,
                listing,
                is_reply: group.is_reply,
            };
            let ids: Vec<MessageId> = group.arrows.iter().map(|arrow| arrow.message).collect();
            if listing == Listing::WhenSent {
                origin.place = Some(self.list_sent(context, origin, group));
            }
            for id in ids {
                self.set_origin(id, origin);
                // A message that is lost at once has no arrival event.
                let message = context.trace().message(id.0);
                if let Some(message) = message.filter(|message| message.lost_on_send) {
                    self.add_lost_message(context, id, message);
                }
            }
        }
    }

    fn list_sent(
        &mut self,
        context: EventContext<'_>,
        origin: MessageOrigin,
        group: MessageGroup,
    ) -> RowPlace {
        let MessageOrigin { topic, place, .. } = origin;
        let senders = group.senders;
        let participants = group.participants(context);
        let is_background = topic == StoryTopic::Background;
        if !is_background {
            self.topology.on_send(&group);
            let latest = self.latest_story(topic);
            let is_closed =
                |story: &Story| story.has_succeeded() || self.has_better_chance(senders, story);
            if context.starts_attempt() && latest.is_some_and(|(_, story)| is_closed(story)) {
                self.start_story(topic, participants);
            }
            self.add_timeout_note(context, topic, &group, participants);
        }
        let place = self.add_messages(context, topic, place, group, !is_background);
        self.add_actors(place.story, senders);
        place
    }

    /// Returns whether `story` is about elections that their candidate cannot win, while one of
    /// `senders` could win. This happens only if individual links are cut, so that some nodes of a
    /// side reach fewer voters than others.
    fn has_better_chance(&self, senders: EndpointSet, story: &Story) -> bool {
        let Some(failure) = &story.best_failure else {
            return false;
        };
        let mut candidates = senders.nodes.iter();
        self.are_futile_elections(story)
            && candidates.any(|it| self.topology.could_win(it, failure))
    }

    /// Returns the topic of messages that are being sent, and the topmost row that they may be added to.
    fn topic_of_sent(
        &self,
        context: EventContext<'_>,
        cause: Cause,
        group: &MessageGroup,
    ) -> (StoryTopic, Option<RowPlace>) {
        let first = context.trace().message(group.arrows[0].message.0);
        if let Some(MessageBody::Request { id, .. } | MessageBody::Response { id, .. }) =
            first.map(|message| &message.body)
        {
            return (StoryTopic::Request(*id), cause.place);
        }
        let open = context
            .tallies()
            .filter(|tally| AttemptState::of(tally).is_open());
        let topic = match open.filter_map(|tally| self.topic_of(tally)).next() {
            Some(topic @ StoryTopic::Request(id)) if context.starts_attempt() => {
                let has_failed = self.any_story_of(id, |story| story.ended_in(NoteKind::Shortfall));
                Some(if has_failed {
                    StoryTopic::Reattempts(id)
                } else {
                    topic
                })
            }
            topic => topic.or(cause.topic),
        };
        if let Some(topic) = topic {
            return (topic, cause.place);
        }
        // A node rejects the old leader's heartbeat because it has voted for a new leader, so the
        // rejection belongs to the story of that election.
        if let Some((_, heartbeat)) = context.arrival()
            && group.kind == MessageKind::Rejection
            && let topic @ StoryTopic::Elections(_) = self.last_topic_at(heartbeat.key.to)
            && self
                .stories_since_fault()
                .any(|(_, story)| story.topic == topic)
        {
            return (topic, None);
        }
        // A timer sends the messages, either again or to further recipients.
        let earlier = self.find_row(None, |row| {
            row.label == group.label && row.senders.intersects(group.senders)
        });
        match (earlier, &context.event.kind) {
            (Some((place, _)), _) => (self.stories[place.story].topic, Some(place)),
            (None, &SimEvent::TimerFired(node, ref timer))
                if context.run.protocol().is_election_timer(timer) =>
            {
                (self.topology.elections_near(node), None)
            }
            // A leader keeps sending its log to the followers that it cannot reach.
            (None, &SimEvent::TimerFired(node, _))
                if group.kind == MessageKind::Proposal
                    && !self.topology.reaches_any(node, group.recipients.nodes) =>
            {
                (self.last_topic_at(node.into()), None)
            }
            (None, _) => (StoryTopic::Other, None),
        }
    }
}

/// Returns whether a group is a response to a client, or answers the message received in this
/// event.
///
/// Protocols do not mark messages as replies, so this uses a heuristic. A message back to the
/// sender is a reply unless it is a proposal or was triggered by a yes vote.
fn is_reply(context: EventContext<'_>, group: &MessageGroup) -> bool {
    let first = context.trace().message(group.arrows[0].message.0);
    if first.is_some_and(|message| matches!(message.body, MessageBody::Response { .. })) {
        return true;
    }
    context.arrival().is_some_and(|(_, received)| {
        let (received_kind, _) = message_kind(context.run, received);
        group.recipients == received.key.from.into()
            && group.kind != MessageKind::Proposal
            && received_kind != MessageKind::Ack
    })
}
