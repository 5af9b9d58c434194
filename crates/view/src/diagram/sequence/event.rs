//! What the trace has recorded about one event.

use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::Tally;
use quorate_run::record::{
    FaultEffect, MarkerEvent, RecordedEvent, RecordedMessage, Trace, TraceMarker,
};
use quorate_run::{MessageId, Run, RunPosition};
use quorate_sim::observer::SimEvent;

use super::CountedVotes;
use crate::facts::DeliveryStatus;
use crate::outcome::AttemptState;

/// The event being read. The trace may already have later events, which must not affect its rows.
#[derive(Clone, Copy)]
pub(super) struct EventContext<'a> {
    pub run: &'a Run,
    pub step: u64,
    pub event: &'a RecordedEvent,
}

impl<'a> EventContext<'a> {
    pub fn trace(self) -> &'a Trace {
        self.run.trace()
    }

    pub fn position_after(self) -> RunPosition {
        RunPosition {
            step: self.step + 1,
            at: self.event.at,
        }
    }

    /// Returns the message that this event delivers, or loses at a crashed node.
    pub fn arrival(self) -> Option<(MessageId, &'a RecordedMessage)> {
        let SimEvent::Arrived(number) = self.event.kind else {
            return None;
        };
        Some((MessageId(number), self.trace().message(number)?))
    }

    pub fn sent(self) -> impl Iterator<Item = (MessageId, &'a RecordedMessage)> {
        let next_event = self.trace().event(self.step + 1);
        let end = next_event.map_or(u32::MAX, |event| event.first_message);
        let numbers = self.event.first_message..end;
        numbers.map_while(move |number| Some((MessageId(number), self.trace().message(number)?)))
    }

    /// Returns the earlier messages that were still on their way when this event began.
    pub fn in_flight(self) -> impl Iterator<Item = (MessageId, &'a RecordedMessage)> {
        let candidates = self.trace().messages_between(self.event.at, self.event.at);
        let in_flight = candidates.filter(move |(number, message)| {
            *number < self.event.first_message
                && message.end_step().is_none_or(|end| end >= self.step)
        });
        in_flight.map(|(number, message)| (MessageId(number), message))
    }

    pub fn is_lost(self, message: &RecordedMessage) -> bool {
        matches!(message.status, DeliveryStatus::Lost(..)) && message.status_step <= self.step
    }

    /// Returns the trace's markers (its entries for notable events) that belong to this event, with their
    /// indices.
    pub fn markers(self) -> impl Iterator<Item = (usize, &'a TraceMarker)> {
        let markers = &self.trace().markers;
        let start = markers.partition_point(|marker| marker.step < self.step);
        let numbered = (start..).zip(markers.range(start..));
        numbered.take_while(move |(_, marker)| marker.step == self.step)
    }

    /// Returns the markers between the event that sent `message` and this one.
    pub fn markers_since(
        self,
        message: &RecordedMessage,
    ) -> impl Iterator<Item = MarkerEvent> + use<'a> {
        let markers = &self.trace().markers;
        let start = markers.partition_point(|marker| marker.step <= message.send_step);
        let since = markers.range(start..);
        let since = since.take_while(move |marker| marker.step < self.step);
        since.map(|marker| marker.event)
    }

    /// Returns whether the sender of a message has crashed or been paused since it sent it.
    pub fn has_sender_stopped(self, message: &RecordedMessage) -> bool {
        let Some(sender) = message.key.from.node() else {
            return false;
        };
        let since = self.trace().faults.during(message.send_step + 1..self.step);
        since.iter().any(|effect| effect.stopped().contains(sender))
    }

    /// Returns what the event did to the nodes and links, if it is a fault or a repair.
    pub fn fault_effect(self) -> Option<&'a FaultEffect> {
        self.trace().faults.at_step(self.step)
    }

    /// Returns the tallies that the event changed, newest first.
    pub fn tallies(self) -> impl Iterator<Item = &'a Tally> {
        let records = self.trace().tallies.at_step(self.step);
        records.map(|record| &record.tally)
    }

    /// Returns whether a timer or an action makes a node start to collect votes.
    pub fn starts_attempt(self) -> bool {
        !matches!(self.event.kind, SimEvent::Arrived(_))
            && self
                .tallies()
                .any(|tally| AttemptState::of(tally).is_open())
    }

    /// Returns the tally in which the arriving message counts as a yes vote.
    pub fn vote(self) -> Option<&'a Tally> {
        let sender = self.arrival()?.1.key.from.node()?;
        Some(&self.trace().tallies.vote_at(self.step, sender)?.tally)
    }

    /// Returns the count to show beside a message that ends in this event, if it is a vote.
    pub fn counted_vote(self, message: &RecordedMessage) -> Option<CountedVotes> {
        let tally = self.vote().filter(|_| !self.is_lost(message))?;
        Some(CountedVotes {
            title: self.run.protocol().tally_title(tally),
            tally: Box::new(tally.clone()),
            voters: message.key.from.node().into_iter().collect(),
        })
    }
}
