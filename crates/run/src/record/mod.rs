//! The trace of one branch: events and their causes, messages and their delivery status, and client
//! operations. All views and exports are derived from it.
//!
//! The trace is bounded. When it is full, the oldest events are discarded and
//! [`Record::first_step`] increases.

pub mod blocks;
pub mod recorder;

use std::cell::Cell;
use std::collections::VecDeque;

use quorate_check::consistency::Judge;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Command, RequestId, Response};
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Count;
use quorate_protocols::view_model::Tone;
use quorate_protocols::{Body, Note};
use quorate_sim::action::{Action, MessageKey};
use quorate_sim::observer::{Fate, Happening};
use quorate_sim::world::World;

pub use blocks::Work;
pub use recorder::Tap;

/// Limit on the events retained per branch. A tenth is discarded when it is reached.
pub const EVENTS_MAX: usize = 120_000;

/// Limit on the length of each auxiliary list: operations, markers, votes and blocks.
const SIDE_MAX: usize = 40_000;

/// Messages per entry of the end-time index.
const CHUNK: u32 = 256;

/// A recorded simulator event.
#[derive(Clone, Debug)]
pub struct Event {
    pub at: Micros,
    pub what: Happening<AnyProtocol>,
    /// The step number of the event that caused this one.
    pub cause: u64,
    /// The number of the first message sent during or after this event.
    pub messages_from: u32,
}

/// A recorded message.
#[derive(Clone, Debug)]
pub struct Message {
    pub key: MessageKey,
    pub body: Body<AnyProtocol>,
    pub sent: Micros,
    pub due: Micros,
    /// Manual changes to the arrival time, as (time of change, previous arrival time).
    pub moved: Vec<(Micros, Micros)>,
    pub fate: Fate,
    /// Lost when sent, either at random or because the link was cut.
    pub doomed: bool,
    /// When the message was queued at a paused node.
    pub door: Option<Micros>,
    /// The step number of the event that sent the message.
    pub sent_by: u64,
    /// Cached reference into the run's label table, valid for one generation of that table.
    pub label: Cell<(u16, u16)>,
    /// Cached color and whether this is background traffic.
    pub tone: Cell<Option<(Tone, bool)>>,
}

impl Message {
    /// Returns when the message is delivered or lost, or the maximum time while it is queued at a
    /// paused node.
    pub fn end(&self) -> Micros {
        match self.fate {
            Fate::UnderWay => self.due,
            Fate::AtTheDoor => Micros(u64::MAX),
            Fate::Delivered(at) | Fate::Lost(at, _) => at,
        }
    }

    /// Returns the fraction of its path that the message has covered at `at`, allowing for
    /// rescheduling.
    pub fn progress(&self, at: Micros) -> f32 {
        let part = |from: Micros, to: Micros, at: Micros| {
            if to <= from {
                1.0
            } else {
                at.minus(from).0 as f32 / to.minus(from).0 as f32
            }
        };
        let (mut since, mut done) = (self.sent, 0.0);
        let last = (Micros(u64::MAX), self.due);
        for &(when, due) in self.moved.iter().chain([&last]) {
            done += (1.0 - done) * part(since, due, when.min(at)).clamp(0.0, 1.0);
            if at < when {
                break;
            }
            since = when;
        }
        done
    }
}

/// A client operation and its response.
#[derive(Clone, Copy, Debug)]
pub struct Operation {
    pub id: RequestId,
    pub command: Command,
    pub asked: Micros,
    pub answered: Option<(Micros, Response)>,
    /// The step number of the invocation.
    asked_in: u64,
    /// The step number of the response; meaningful only once answered.
    answered_in: u64,
}

impl Operation {
    /// Returns `true` if the operation was invoked within the first `steps` events. Timestamps
    /// cannot decide this, since events may share one.
    pub fn is_asked_by(&self, steps: u64) -> bool {
        self.asked_in < steps
    }

    /// Returns the response if it arrived within the first `steps` events.
    pub fn answered_by(&self, steps: u64) -> Option<(Micros, Response)> {
        self.answered.filter(|_| self.answered_in < steps)
    }
}

/// A notable event, indexed separately for the timeline and narration.
#[derive(Clone, Copy, Debug)]
pub struct Marked {
    pub step: u64,
    pub at: Micros,
    pub what: MarkedWhat,
}

#[derive(Clone, Copy, Debug)]
pub enum MarkedWhat {
    Noted(NodeId, Note),
    Acted(Action),
    Asked(RequestId, Command),
    Settled(RequestId),
}

/// An affirmative vote counted by a node.
#[derive(Clone, Copy, Debug)]
pub struct Vote {
    pub step: u64,
    pub at: Micros,
    /// The node that counts the votes.
    pub by: NodeId,
    pub from: NodeId,
    /// All affirmative voters so far, including this one.
    pub yes: NodeSet,
    /// The total weight of `yes`.
    pub have: u8,
    /// The weight required for a quorum.
    pub need: u8,
    /// The total weight of all members.
    pub of: u8,
}

impl Vote {
    /// Returns `true` if a quorum exists once this vote is counted.
    pub fn closes(&self) -> bool {
        self.have >= self.need
    }
}

/// The trace of one branch.
#[derive(Clone, Debug)]
pub struct Record {
    events: VecDeque<Event>,
    first_step: u64,
    messages: VecDeque<Message>,
    first_message: u32,
    /// The latest end time in each chunk of messages, which lets time queries skip whole chunks.
    ends: VecDeque<Micros>,
    pub operations: VecDeque<Operation>,
    /// Some of the oldest operations have been discarded.
    operations_gone: bool,
    /// Checks the client history. Present only if the protocol claims linearizability.
    pub judge: Option<Judge>,
    pub marks: VecDeque<Marked>,
    pub votes: VecDeque<Vote>,
    pub work: Work,
    now: Micros,
}

impl Default for Record {
    fn default() -> Self {
        Record {
            events: VecDeque::new(),
            first_step: 0,
            messages: VecDeque::new(),
            first_message: 0,
            ends: VecDeque::new(),
            operations: VecDeque::new(),
            operations_gone: false,
            judge: None,
            marks: VecDeque::new(),
            votes: VecDeque::new(),
            work: Work::default(),
            now: Micros::ZERO,
        }
    }
}

impl Record {
    /// Returns the total number of events, including discarded ones.
    pub fn steps(&self) -> u64 {
        self.first_step + self.events.len() as u64
    }

    pub fn kept(&self) -> usize {
        self.events.len()
    }

    /// Returns the step number of the oldest retained event.
    pub fn first_step(&self) -> u64 {
        self.first_step
    }

    /// Returns the event with this zero-based step number, if it is retained.
    pub fn event(&self, step: u64) -> Option<&Event> {
        self.events.get(step.checked_sub(self.first_step)? as usize)
    }

    /// Returns the events in `from..=to` with their step numbers.
    pub fn events_between(&self, from: Micros, to: Micros) -> impl Iterator<Item = (u64, &Event)> {
        let start = self.events.partition_point(|event| event.at < from);
        let end = self.events.partition_point(|event| event.at <= to);
        let numbered = (start..end).map(move |at| (self.first_step + at as u64, at));
        numbered.map(|(step, at)| (step, &self.events[at]))
    }

    pub fn message(&self, no: u32) -> Option<&Message> {
        self.messages
            .get(no.checked_sub(self.first_message)? as usize)
    }

    /// Returns the messages in flight at any time in `since..=at`, with their numbers, in send
    /// order.
    pub fn messages_between(
        &self,
        since: Micros,
        at: Micros,
    ) -> impl Iterator<Item = (u32, &Message)> {
        let sent = self.messages.partition_point(|message| message.sent <= at);
        let chunk_of = |no: u32| (no / CHUNK - self.first_message / CHUNK) as usize;
        let last = self.first_message + sent as u32;
        let chunks = (0..self.ends.len()).filter(move |&c| self.ends[c] >= since);
        chunks
            .flat_map(move |chunk| {
                let start = (self.first_message / CHUNK + chunk as u32) * CHUNK;
                start.max(self.first_message)..(start + CHUNK).min(last)
            })
            .filter_map(move |no| {
                debug_assert!(chunk_of(no) < self.ends.len());
                let message = &self.messages[(no - self.first_message) as usize];
                (message.end() >= since).then_some((no, message))
            })
    }

    /// Returns up to `most` messages sent by `at`, newest first.
    pub fn latest_messages(&self, at: Micros, most: usize) -> impl Iterator<Item = &Message> {
        let sent = self.messages.partition_point(|message| message.sent <= at);
        let first = sent.saturating_sub(most);
        self.messages.range(first..sent).rev()
    }

    /// Returns a copy of the trace rewound to the earlier state `world`.
    pub fn up_to(&self, world: &World<AnyProtocol>, at: Micros) -> Record {
        let (steps, messages) = (world.steps(), world.messages_sent());
        let mut record = self.clone();
        record
            .events
            .truncate(steps.saturating_sub(self.first_step) as usize);
        record
            .messages
            .truncate(messages.saturating_sub(self.first_message) as usize);
        let chunks = messages
            .div_ceil(CHUNK)
            .saturating_sub(self.first_message / CHUNK);
        record.ends.truncate(chunks as usize);
        // Reopen the messages that were in flight, even those resolved later in the same instant.
        for flight in world.in_flight() {
            let Some(message) = record.message_mut(flight.no) else {
                continue;
            };
            while message.due != flight.due
                && let Some((_, before)) = message.moved.pop()
            {
                message.due = before;
            }
            message.door = message.door.filter(|_| flight.at_the_door);
            message.fate = if flight.at_the_door {
                Fate::AtTheDoor
            } else {
                Fate::UnderWay
            };
        }
        let operations = &mut record.operations;
        operations.retain(|operation| operation.asked_in < steps);
        for operation in operations {
            operation.answered = operation.answered_by(steps);
        }
        if record.judge.is_some() {
            record.judge = Judge::begin().map(|judge| record.judge_anew(judge));
        }
        record.marks.retain(|mark| mark.step < steps);
        record.votes.retain(|vote| vote.step < steps);
        record.now = at;
        record
    }

    /// Feeds all operations to a fresh consistency monitor in their original order.
    fn judge_anew(&self, mut judge: Judge) -> Judge {
        if self.operations_gone {
            judge.lost_its_beginning();
            return judge;
        }
        // Within one event, a client receives its response before it sends the next request.
        let mut order: Vec<(u64, bool, &Operation)> = Vec::new();
        for operation in &self.operations {
            order.push((operation.asked_in, true, operation));
            if operation.answered.is_some() {
                order.push((operation.answered_in, false, operation));
            }
        }
        order.sort_by_key(|&(step, asks, _)| (step, asks));
        for (step, asks, operation) in order {
            match operation.answered {
                _ if asks => judge.asked(operation.id, operation.command),
                Some((at, response)) => judge.settled(operation.id, response, step + 1, at),
                None => unreachable!("only answered operations have a response entry"),
            }
        }
        judge
    }

    /// Returns the approximate memory use in bytes.
    pub fn bytes(&self) -> usize {
        self.events.capacity() * size_of::<Event>()
            + self.messages.capacity() * size_of::<Message>()
            + self.operations.capacity() * size_of::<Operation>()
            + self.marks.capacity() * size_of::<Marked>()
            + self.votes.capacity() * size_of::<Vote>()
            + self.work.bytes()
    }

    fn note_end(&mut self, no: u32, end: Micros) {
        let chunk = (no / CHUNK - self.first_message / CHUNK) as usize;
        while self.ends.len() <= chunk {
            self.ends.push_back(Micros::ZERO);
        }
        self.ends[chunk] = self.ends[chunk].max(end);
    }

    fn message_mut(&mut self, no: u32) -> Option<&mut Message> {
        self.messages
            .get_mut(no.checked_sub(self.first_message)? as usize)
    }

    /// Records a vote. If the quorum is any one of `groups`, progress is measured against the group
    /// closest to completion.
    fn vote<Q>(&mut self, by: NodeId, from: NodeId, count: &Count<Q>, groups: &[NodeSet]) {
        let yes = count.yes.with(from);
        let nearest = groups
            .iter()
            .min_by_key(|group| group.difference(yes).len());
        let members = nearest.copied().unwrap_or(count.members);
        let seats = |nodes: NodeSet| match count.heavy {
            Some((heavy, seats)) if nodes.contains(heavy) => nodes.len() + seats.saturating_sub(1),
            _ => nodes.len(),
        };
        if self.votes.len() >= SIDE_MAX {
            self.votes.pop_front();
        }
        self.votes.push_back(Vote {
            step: self.steps() - 1,
            at: self.now,
            by,
            from,
            yes: yes.intersection(members),
            have: seats(yes.intersection(members)),
            need: nearest.map_or(count.need, |group| group.len()),
            of: seats(count.members),
        });
    }

    fn mark(&mut self, what: MarkedWhat) {
        if self.marks.len() >= SIDE_MAX {
            self.marks.pop_front();
        }
        self.marks.push_back(Marked {
            step: self.steps() - 1,
            at: self.now,
            what,
        });
    }

    /// Discards up to `oldest` of the oldest events, and the messages they sent. At least one event
    /// is kept.
    pub fn let_go(&mut self, oldest: usize) {
        let go = oldest.min(self.events.len().saturating_sub(1));
        self.events.drain(..go);
        self.first_step += go as u64;
        let keep_from = self.events.front().map_or(0, |event| event.messages_from);
        while self.first_message < keep_from && !self.messages.is_empty() {
            let chunk = self.first_message / CHUNK;
            self.messages.pop_front();
            self.first_message += 1;
            if self.first_message / CHUNK != chunk {
                self.ends.pop_front();
            }
        }
    }
}
