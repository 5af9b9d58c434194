//! The trace of one branch: events and their causes, messages and their delivery status, and client
//! operations. All views and exports are derived from it.
//!
//! The trace is bounded. When it is full, the oldest events are discarded and
//! `Trace::first_step` increases.

mod blocks;
mod entries;
mod faults;
mod labels;
mod leaders;
mod misreports;
mod recorder;
mod tallies;

use std::collections::VecDeque;

use quorate_check::consistency::ConsistencyMonitor;
use quorate_core::ids::Micros;
use quorate_core::op::RequestId;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::tally::TallyReport;
use quorate_sim::manual::NEVER;
use quorate_sim::observer::DeliveryStatus;
use quorate_sim::world::World;

use crate::RunPosition;

pub use blocks::BlockHistory;
pub use entries::{
    MarkerEvent, MessageId, Operation, RecordedEvent, RecordedMessage, Reschedule, TraceMarker,
};
pub use faults::{FaultEffect, FaultLog};
pub use leaders::{LeaderTerm, leader_terms};
use misreports::MisreportLog;
pub use misreports::{Misreport, MisreportKind};
pub(crate) use recorder::Recorder;
pub use tallies::{TallyHistory, TallyRecord};

/// Limit on the events retained per branch. A tenth is discarded when it is reached.
pub const MAX_EVENTS: usize = 120_000;

/// Limit on the length of each auxiliary list: operations, markers, tallies and blocks.
const MAX_AUXILIARY_ENTRIES: usize = 40_000;

/// The number of consecutive messages that share one element of `Trace::chunk_end_times`.
const MESSAGES_PER_CHUNK: u32 = 256;

/// The trace of one branch.
#[derive(Clone, Debug)]
pub struct Trace {
    events: VecDeque<RecordedEvent>,
    /// The step number of the first element of `events`.
    first_step: u64,
    messages: VecDeque<RecordedMessage>,
    /// The id of the first element of `messages`.
    first_message: u32,
    /// For each chunk of consecutive messages, the latest time at which one of them is delivered or
    /// lost. A query for a time range uses this to skip whole chunks.
    chunk_end_times: VecDeque<Micros>,
    /// The clients' requests with their responses, in order of invocation.
    pub operations: VecDeque<Operation>,
    /// Some of the oldest operations have been discarded.
    operations_truncated: bool,
    /// Checks the client history. Present only if the protocol claims linearizability.
    pub consistency: Option<ConsistencyMonitor>,
    /// An index of notable events, such as faults, elections and decisions.
    pub markers: VecDeque<TraceMarker>,
    pub faults: FaultLog,
    pub tallies: TallyHistory,
    misreports: MisreportLog,
    /// Whether protocols are asked to report their tallies.
    pub records_tallies: bool,
    /// The mined blocks and each node's chain tip. Empty unless the protocol is a blockchain.
    pub blocks: BlockHistory,
    /// The time of the event being recorded.
    now: Micros,
}

impl Default for Trace {
    fn default() -> Self {
        Trace {
            events: VecDeque::new(),
            first_step: 0,
            messages: VecDeque::new(),
            first_message: 0,
            chunk_end_times: VecDeque::new(),
            operations: VecDeque::new(),
            operations_truncated: false,
            consistency: None,
            markers: VecDeque::new(),
            faults: FaultLog::default(),
            tallies: TallyHistory::default(),
            misreports: MisreportLog::default(),
            records_tallies: true,
            blocks: BlockHistory::default(),
            now: Micros::ZERO,
        }
    }
}

impl Trace {
    /// Returns the total number of events, including discarded ones.
    pub fn steps(&self) -> u64 {
        self.first_step + self.events.len() as u64
    }

    pub(crate) fn retained_events(&self) -> usize {
        self.events.len()
    }

    /// Returns the step number of the oldest retained event.
    pub fn first_step(&self) -> u64 {
        self.first_step
    }

    /// Returns the event with this zero-based step number, if it is retained.
    pub fn event(&self, step: u64) -> Option<&RecordedEvent> {
        self.events.get(step.checked_sub(self.first_step)? as usize)
    }

    /// Returns the events in `from..=to` with their step numbers.
    pub fn events_between(
        &self,
        from: Micros,
        to: Micros,
    ) -> impl Iterator<Item = (u64, &RecordedEvent)> {
        let start = self.events.partition_point(|event| event.at < from);
        let end = self.events.partition_point(|event| event.at <= to);
        let numbered = (start..end).map(move |index| (self.first_step + index as u64, index));
        numbered.map(|(step, index)| (step, &self.events[index]))
    }

    pub fn message(&self, number: u32) -> Option<&RecordedMessage> {
        self.messages
            .get(number.checked_sub(self.first_message)? as usize)
    }

    /// Returns the messages in flight at any time in `since..=at`, with their numbers, in send
    /// order.
    pub fn messages_between(
        &self,
        since: Micros,
        at: Micros,
    ) -> impl Iterator<Item = (u32, &RecordedMessage)> {
        let sent = self
            .messages
            .partition_point(|message| message.sent_at <= at);
        let chunk_of = |number: u32| {
            (number / MESSAGES_PER_CHUNK - self.first_message / MESSAGES_PER_CHUNK) as usize
        };
        let end = self.first_message + sent as u32;
        let chunks =
            (0..self.chunk_end_times.len()).filter(move |&c| self.chunk_end_times[c] >= since);
        chunks
            .flat_map(move |chunk| {
                let start =
                    (self.first_message / MESSAGES_PER_CHUNK + chunk as u32) * MESSAGES_PER_CHUNK;
                start.max(self.first_message)..(start + MESSAGES_PER_CHUNK).min(end)
            })
            .filter_map(move |number| {
                debug_assert!(chunk_of(number) < self.chunk_end_times.len());
                let message = &self.messages[(number - self.first_message) as usize];
                (message.end() >= since).then_some((number, message))
            })
    }

    /// Returns up to `limit` messages sent by `at`, newest first.
    pub fn latest_messages(
        &self,
        at: Micros,
        limit: usize,
    ) -> impl Iterator<Item = &RecordedMessage> {
        let sent = self
            .messages
            .partition_point(|message| message.sent_at <= at);
        let first = sent.saturating_sub(limit);
        self.messages.range(first..sent).rev()
    }

    /// Returns a copy of the trace rewound to the earlier state `world`.
    pub(crate) fn rewound_to(&self, world: &World<DynProtocol>, at: Micros) -> Trace {
        let steps = world.steps();
        let messages = world.messages_sent();
        let mut trace = self.clone();
        trace
            .events
            .truncate(steps.saturating_sub(self.first_step) as usize);
        trace
            .messages
            .truncate(messages.saturating_sub(self.first_message) as usize);
        let chunks = messages
            .div_ceil(MESSAGES_PER_CHUNK)
            .saturating_sub(self.first_message / MESSAGES_PER_CHUNK);
        trace.chunk_end_times.truncate(chunks as usize);
        // Restore the earlier arrival time and status of each message that is in flight in `world`.
        // This includes messages that were delivered or lost by a later event with the same
        // timestamp.
        for in_flight in world.in_flight() {
            let Some(message) = trace.message_mut(in_flight.id) else {
                continue;
            };
            while let Some(change) = message.reschedules.pop_if(|change| change.step >= steps) {
                message.due = change.previous_due;
            }
            message.deferred_at = message.deferred_at.filter(|_| in_flight.deferred);
            message.status = if in_flight.deferred {
                DeliveryStatus::Deferred
            } else {
                DeliveryStatus::InFlight
            };
            let end = message.end();
            trace.update_chunk_end(in_flight.id, end);
        }
        let operations = &mut trace.operations;
        operations.retain(|operation| operation.invoke_step < steps);
        for operation in operations {
            operation.answered = operation.answered_by(steps);
            operation.shortage = operation.answered.and(operation.shortage);
        }
        if let Some(monitor) = &mut trace.consistency {
            if self.operations_truncated {
                *monitor = monitor.stopped_at(steps);
            } else {
                let first_unseen_step = monitor.rewind(steps);
                replay_operations(&trace.operations, first_unseen_step, monitor);
            }
        }
        trace.markers.retain(|marker| marker.step < steps);
        trace.faults.rewind_to(steps);
        trace.tallies.rewind_to(steps);
        trace.rewind_misreports(steps);
        trace.now = at;
        trace
    }

    fn update_chunk_end(&mut self, number: u32, end: Micros) {
        let chunk =
            (number / MESSAGES_PER_CHUNK - self.first_message / MESSAGES_PER_CHUNK) as usize;
        while self.chunk_end_times.len() <= chunk {
            self.chunk_end_times.push_back(Micros::ZERO);
        }
        self.chunk_end_times[chunk] = self.chunk_end_times[chunk].max(end);
    }

    /// Recomputes the end of a message's chunk, which is unbounded while one of its messages waits.
    /// Otherwise, a query would visit every chunk of a run with busy nodes.
    fn recompute_chunk_end(&mut self, number: u32) {
        let first = number / MESSAGES_PER_CHUNK * MESSAGES_PER_CHUNK;
        let mut chunk_end = Micros::ZERO;
        let newest_first = (first..first + MESSAGES_PER_CHUNK).rev();
        for message in newest_first.filter_map(|number| self.message(number)) {
            if message.end() == NEVER {
                return;
            }
            chunk_end = chunk_end.max(message.end());
        }
        let chunk = number / MESSAGES_PER_CHUNK - self.first_message / MESSAGES_PER_CHUNK;
        self.chunk_end_times[chunk as usize] = chunk_end;
    }

    pub(crate) fn operation_mut(&mut self, id: RequestId) -> Option<&mut Operation> {
        let mut operations = self.operations.iter_mut();
        operations.rfind(|operation| operation.id == id)
    }

    fn message_mut(&mut self, number: u32) -> Option<&mut RecordedMessage> {
        self.messages
            .get_mut(number.checked_sub(self.first_message)? as usize)
    }

    /// Returns the step number and time of the event being recorded.
    fn current_event(&self) -> RunPosition {
        RunPosition {
            step: self.steps() - 1,
            at: self.now,
        }
    }

    /// Records the effect of the current event. A node that crashes abandons its tallies.
    pub(crate) fn record_fault(&mut self, effect: FaultEffect) {
        let now = self.current_event();
        for node in effect.crashed().iter() {
            self.tallies.on_report(now, node, TallyReport::AllAbandoned);
        }
        self.faults.push(effect);
    }

    fn push_marker(&mut self, event: MarkerEvent) {
        if self.markers.len() >= MAX_AUXILIARY_ENTRIES {
            self.markers.pop_front();
        }
        self.markers.push_back(TraceMarker {
            step: self.steps() - 1,
            at: self.now,
            event,
        });
    }

    /// Discards up to `max_count` of the oldest events, and the messages they sent. At least one
    /// event is kept.
    pub(crate) fn discard_oldest(&mut self, max_count: usize) {
        let count = max_count.min(self.events.len().saturating_sub(1));
        self.events.drain(..count);
        self.first_step += count as u64;
        if let Some(monitor) = &mut self.consistency {
            monitor.discard_checkpoints_before(self.first_step);
        }
        let keep_from = self.events.front().map_or(0, |event| event.first_message);
        while self.first_message < keep_from && !self.messages.is_empty() {
            let chunk = self.first_message / MESSAGES_PER_CHUNK;
            self.messages.pop_front();
            self.first_message += 1;
            if self.first_message / MESSAGES_PER_CHUNK != chunk {
                self.chunk_end_times.pop_front();
            }
        }
    }
}

/// Feeds the invocations and responses from `first_step` on to `monitor`, in their original order.
fn replay_operations(
    operations: &VecDeque<Operation>,
    first_step: u64,
    monitor: &mut ConsistencyMonitor,
) {
    // Within one event, a client receives its response before it sends the next request.
    let mut entries: Vec<(u64, bool, &Operation)> = Vec::new();
    for operation in operations {
        entries.push((operation.invoke_step, true, operation));
        if operation.answered.is_some() {
            entries.push((operation.response_step, false, operation));
        }
    }
    entries.retain(|&(step, ..)| step >= first_step);
    entries.sort_by_key(|&(step, is_invocation, _)| (step, is_invocation));
    for (step, is_invocation, operation) in entries {
        match operation.answered {
            _ if is_invocation => monitor.on_invoke(operation.id, operation.command),
            Some((at, response)) => monitor.on_response(operation.id, response, step + 1, at),
            None => unreachable!("only answered operations have a response entry"),
        }
    }
}
