//! Assigns a run's events to stories, one event at a time.
//!
//! An event joins the latest story on its topic, even if other stories have begun below that one.
//! The event is then drawn earlier than it happened, which is called *moving up*. This is allowed
//! only if none of the event's participants has acted in the stories that it passes. Otherwise the
//! topic continues in a new story at the bottom.
//!
//! For example, a vote for write A moves up past write B if B has involved only other nodes. If the
//! vote's sender or recipient has already acted on B, the vote is drawn below B. Events at
//! different nodes commute, so this preserves every order that can affect an outcome.
//!
//! An event without any effect, such as a vote that arrives after the quorum, may always join its
//! round. In manual mode nothing moves up, because the user has chosen the order of the events
//! deliberately.

use std::rc::Rc;

use quorate_core::ids::EndpointSet;
use quorate_core::ids::Micros;
use quorate_core::op::RequestId;
use quorate_protocol_api::tally::Tally;
use quorate_run::{MessageId, Run};
use quorate_sim::action::{Action, TimedAction};

use super::event::EventContext;
use super::messages::MessageOrigin;
use super::story::{Story, StoryTopic};
use super::topology::Topology;
use super::{Detail, RowContent, SequenceRow};

/// The number of *open* stories: the latest ones, to which events can be added. Earlier stories are frozen,
/// even if unfinished, which bounds the work for an event.
const MAX_OPEN_STORIES: usize = 24;
/// A longer story continues in a new one, which bounds the size of a checkpoint.
const MAX_ROWS_PER_STORY: usize = 1_024;

#[derive(Default)]
pub(super) struct StoryBuilder {
    pub detail: Detail,
    pub stories: Vec<Rc<Story>>,
    pub topology: Topology,
    /// The open tallies that have changed since a note last reported them. Each may still need a note that it
    /// has too few votes.
    pub unreported: Vec<Rc<Tally>>,
    /// Whether the event being read happened in manual mode.
    pub is_manual: bool,
    /// The origin of each message sent, from `first_message` on.
    origins: Vec<MessageOrigin>,
    first_message: u32,
    /// The step number of the next event to read.
    next_step: u64,
}

/// The location of a row.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct RowPlace {
    pub story: usize,
    pub row: usize,
}

/// What led to the messages and notes of an event.
#[derive(Clone, Copy, Default)]
pub(super) struct Cause {
    pub topic: Option<StoryTopic>,
    /// The row of the message that arrived. Its consequences are never drawn above it.
    pub place: Option<RowPlace>,
    /// Whether the event brings something new: it is an action, starts an attempt, or delivers a
    /// message that has an effect. If not, the messages that it sends may be retries.
    pub is_news: bool,
}

/// The state of a [`StoryBuilder`] between two events.
pub(super) struct Checkpoint {
    first_open: usize,
    open_stories: Vec<Rc<Story>>,
    topology: Topology,
    unreported: Vec<Rc<Tally>>,
    origin_count: usize,
    next_step: u64,
}

impl StoryBuilder {
    pub fn new(run: &Run, first_step: u64, detail: Detail) -> StoryBuilder {
        let first_event = run.trace().event(first_step);
        StoryBuilder {
            detail,
            topology: Topology::before(run, first_step),
            first_message: first_event.map_or(0, |event| event.first_message),
            next_step: first_step,
            ..StoryBuilder::default()
        }
    }

    pub fn next_step(&self) -> u64 {
        self.next_step
    }

    /// Returns a counter that increases with each event read and each message that it sends.
    pub fn work_done(&self) -> u64 {
        self.next_step + self.origins.len() as u64
    }

    pub fn checkpoint(&self) -> Checkpoint {
        Checkpoint {
            first_open: self.first_open(),
            open_stories: self.stories[self.first_open()..].to_vec(),
            topology: self.topology.clone(),
            unreported: self.unreported.clone(),
            origin_count: self.origins.len(),
            next_step: self.next_step,
        }
    }

    pub fn restore(&mut self, checkpoint: &Checkpoint) {
        self.stories.truncate(checkpoint.first_open);
        self.stories.extend_from_slice(&checkpoint.open_stories);
        self.topology.clone_from(&checkpoint.topology);
        self.unreported.clone_from(&checkpoint.unreported);
        self.origins.truncate(checkpoint.origin_count);
        self.next_step = checkpoint.next_step;
    }

    /// Adds the rows for the next event: the message received, the notes, then the messages sent.
    pub fn read_event(&mut self, run: &Run) {
        let step = self.next_step;
        self.next_step += 1;
        let Some(event) = run.trace().event(step) else {
            return;
        };
        // The nodes start before an action at time zero can turn manual mode on. Their first
        // messages still wait for the user, so treat those events as manual too.
        let starts_manual =
            |first: &TimedAction| first.at == Micros::ZERO && first.action == Action::Manual(true);
        self.is_manual = event.is_manual
            || event.at == Micros::ZERO && run.schedule().first().is_some_and(starts_manual);
        let context = EventContext { run, step, event };
        let sent = self.group_sent_messages(context);
        let cause = self.add_arrival(context, &sent);
        self.add_action(context);
        self.add_lease_note(context);
        self.add_verdicts(context, cause);
        self.add_marker_notes(context, cause);
        self.add_dropped_messages(context);
        self.add_sent_messages(context, cause, sent);
        self.report_stalls(context, cause);
    }

    pub fn origin(&self, id: MessageId) -> Option<MessageOrigin> {
        let index = id.0.checked_sub(self.first_message)?;
        self.origins.get(index as usize).copied()
    }

    pub fn set_origin(&mut self, id: MessageId, origin: MessageOrigin) {
        let index = (id.0 - self.first_message) as usize;
        if self.origins.len() <= index {
            self.origins.resize(index + 1, origin);
        }
        self.origins[index] = origin;
    }

    /// Returns the index of the oldest of the last `MAX_OPEN_STORIES` stories. Earlier ones are frozen, even
    /// if unfinished.
    pub fn first_open(&self) -> usize {
        self.stories.len().saturating_sub(MAX_OPEN_STORIES)
    }

    /// Returns the last `MAX_OPEN_STORIES` stories with their indices, newest first. Only these can be
    /// modified.
    pub fn open_stories(&self) -> impl Iterator<Item = (usize, &Story)> {
        let indices = (self.first_open()..self.stories.len()).rev();
        indices.map(|index| (index, &*self.stories[index]))
    }

    pub fn stories_since_fault(&self) -> impl Iterator<Item = (usize, &Story)> {
        self.open_stories()
            .take_while(|(_, story)| story.topic != StoryTopic::Faults)
    }

    pub fn latest_story(&self, topic: StoryTopic) -> Option<(usize, &Story)> {
        self.open_stories().find(|(_, story)| story.topic == topic)
    }

    pub fn any_story_of(&self, request: RequestId, predicate: impl Fn(&Story) -> bool) -> bool {
        self.open_stories()
            .any(|(_, story)| story.topic.request() == Some(request) && predicate(story))
    }

    /// Returns the open stories below the one at `index` in which one of `endpoints` has acted.
    pub fn stories_overtaking(
        &self,
        index: usize,
        endpoints: EndpointSet,
    ) -> impl Iterator<Item = &Story> {
        let later = self.stories[self.first_open().max(index + 1)..].iter();
        let later = later.map(|story| &**story);
        later.filter(move |story| story.actors.intersects(endpoints))
    }

    /// Returns the index of the story for an event on `topic` that involves `participants`, starting a new
    /// story if needed. The caller must ensure that the story then has a row.
    pub fn story_for(&mut self, topic: StoryTopic, participants: EndpointSet) -> usize {
        let keeps_order = |index: usize| {
            let later = &self.stories[index + 1..];
            let is_chronological = self.detail == Detail::EveryMessage
                || topic == StoryTopic::Faults
                || self.is_manual;
            let is_futile = self.are_futile_elections(&self.stories[index]);
            later.iter().all(|story| {
                !is_chronological
                    && story.topic != StoryTopic::Faults
                    && (is_futile || !story.actors.intersects(participants))
            })
        };
        match self.latest_story(topic) {
            Some((index, story)) if keeps_order(index) && story.rows.len() < MAX_ROWS_PER_STORY => {
                index
            }
            _ => self.start_story(topic, participants),
        }
    }

    /// Returns whether a story is about elections that too few nodes are left to win. They decide
    /// nothing, so their order among other events does not matter.
    pub fn are_futile_elections(&self, story: &Story) -> bool {
        let failure = story.best_failure.as_ref();
        matches!(story.topic, StoryTopic::Elections(_))
            && failure.is_some_and(|tally| !self.topology.could_win(tally.collector, tally))
    }

    /// Starts a story at the bottom and returns its index. The caller must add a row to it.
    pub fn start_story(&mut self, topic: StoryTopic, participants: EndpointSet) -> usize {
        let mut story = Story::new(topic, Rc::clone(&self.topology.sides));
        story.is_manual = self.is_manual;
        if let Some(request) = topic.request() {
            story.is_racing = self.mark_race(request, participants);
        }
        self.stories.push(Rc::new(story));
        self.stories.len() - 1
    }

    /// Detects whether `request` races with other requests, marks the stories of all of them, and
    /// returns whether it does.
    ///
    /// Two requests race if both are unanswered, and one of `participants` has acted on the other
    /// request since the previous story of `request`.
    fn mark_race(&mut self, request: RequestId, participants: EndpointSet) -> bool {
        let is_own = |(_, story): &(usize, &Story)| story.topic.request() == Some(request);
        let Some((previous, story)) = self.open_stories().find(is_own) else {
            return false;
        };
        let is_pending = |id: &RequestId| !self.any_story_of(*id, |story| story.is_answered);
        let overtaking = self.stories_overtaking(previous, participants);
        let rivals = overtaking.filter_map(|story| story.topic.request());
        let mut racing: Vec<RequestId> = rivals.filter(is_pending).collect();
        if racing.is_empty() || !is_pending(&request) {
            return story.is_racing;
        }
        racing.push(request);
        for index in self.first_open()..self.stories.len() {
            let request = self.stories[index].topic.request();
            if request.is_some_and(|request| racing.contains(&request)) {
                self.story_mut(index).is_racing = true;
            }
        }
        true
    }

    pub fn story_mut(&mut self, index: usize) -> &mut Story {
        debug_assert!(index >= self.first_open(), "checkpoints omit older stories");
        Rc::make_mut(&mut self.stories[index])
    }

    pub fn row_mut(&mut self, place: RowPlace) -> &mut SequenceRow {
        Rc::make_mut(&mut self.story_mut(place.story).rows[place.row])
    }

    pub fn push_row(
        &mut self,
        context: EventContext<'_>,
        story: usize,
        content: RowContent,
    ) -> RowPlace {
        let position = context.position_after();
        let rows = &mut self.story_mut(story).rows;
        rows.push(Rc::new(SequenceRow { position, content }));
        let row = rows.len() - 1;
        RowPlace { story, row }
    }

    pub fn add_actors(&mut self, index: usize, actors: EndpointSet) {
        let all = self.stories[index].actors.union(actors);
        if index >= self.first_open() && all != self.stories[index].actors {
            self.story_mut(index).actors = all;
        }
    }

    /// Returns the topic of the rows about a tally, if it is for an election or an undecided request.
    pub fn topic_of(&self, tally: &Tally) -> Option<StoryTopic> {
        if tally.subject.is_election() {
            return Some(self.topology.elections_near(tally.collector));
        }
        let request = tally
            .request
            .filter(|id| !self.any_story_of(*id, Story::has_succeeded))?;
        let reattempts = self.latest_story(StoryTopic::Reattempts(request));
        Some(reattempts.map_or(StoryTopic::Request(request), |(_, story)| story.topic))
    }
}
