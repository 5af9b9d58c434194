//! Turns a run's events into the rows of a sequence diagram, one event at a time.
//!
//! Repetitive messages, such as heartbeats, are *folded*: one row shows their count instead of an
//! arrow for each. Only the last row ever changes, so a checkpoint needs to save only that row.

use std::rc::Rc;

use quorate_protocol_api::Protocol;
use quorate_sim::observer::SimEvent;

use super::{FoldedMessages, Folding, RowContent, SequenceRow};
use crate::record::{RecordedEvent, TallyRecord, Trace};
use crate::tree::Run;
use crate::view_model::{MessageId, RunPosition};

#[derive(Default)]
pub(super) struct RowBuilder {
    rows: Vec<Rc<SequenceRow>>,
    pub folding: Folding,
    /// The step number of the next event to read.
    next_step: u64,
    /// Messages in flight that will be listed when they arrive or are lost.
    pub awaited: Vec<AwaitedMessage>,
    /// The messages folded since the last row that shows arrows or a note.
    pub folded: FoldedMessages,
}

#[derive(Clone, Copy)]
pub(super) enum AwaitedMessage {
    Reply(MessageId),
    /// A retransmission, which is listed only if it is delivered.
    Retry(MessageId),
}

impl AwaitedMessage {
    pub fn id(self) -> MessageId {
        let (AwaitedMessage::Reply(id) | AwaitedMessage::Retry(id)) = self;
        id
    }
}

/// The state of a [`RowBuilder`] between two events.
pub(super) struct Checkpoint {
    row_count: usize,
    last_row: Option<Rc<SequenceRow>>,
    next_step: u64,
    awaited: Vec<AwaitedMessage>,
    folded: FoldedMessages,
}

/// The event being read.
#[derive(Clone, Copy)]
pub(super) struct EventContext<'a> {
    pub run: &'a Run,
    pub step: u64,
    pub event: &'a RecordedEvent,
    /// The tally in which the message that arrived in this event counted as a yes vote.
    pub vote: Option<&'a TallyRecord>,
}

impl EventContext<'_> {
    fn position_after(self) -> RunPosition {
        RunPosition {
            step: self.step + 1,
            at: self.event.at,
        }
    }
}

impl RowBuilder {
    pub fn new(first_step: u64, folding: Folding) -> RowBuilder {
        RowBuilder {
            next_step: first_step,
            folding,
            ..RowBuilder::default()
        }
    }

    pub fn rows(&self) -> &[Rc<SequenceRow>] {
        &self.rows
    }

    pub fn next_step(&self) -> u64 {
        self.next_step
    }

    pub fn checkpoint(&self) -> Checkpoint {
        Checkpoint {
            row_count: self.rows.len(),
            last_row: self.rows.last().cloned(),
            next_step: self.next_step,
            awaited: self.awaited.clone(),
            folded: self.folded,
        }
    }

    pub fn restore(&mut self, checkpoint: &Checkpoint) {
        self.rows.truncate(checkpoint.row_count.saturating_sub(1));
        self.rows.extend(checkpoint.last_row.clone());
        self.next_step = checkpoint.next_step;
        self.awaited.clone_from(&checkpoint.awaited);
        self.folded = checkpoint.folded;
    }

    /// Adds a placeholder row for the earlier events that the diagram omits.
    pub fn mark_omitted(&mut self, run: &Run) {
        let event = run.branch().trace.event(self.next_step);
        let position = RunPosition {
            step: self.next_step,
            at: event.map_or(run.position().at, |event| event.at),
        };
        let content = RowContent::Omitted;
        self.rows.push(Rc::new(SequenceRow { position, content }));
    }

    /// Adds the rows for the next event: the message received, the notes, then the messages sent.
    pub fn read_event(&mut self, run: &Run) {
        let step = self.next_step;
        self.next_step += 1;
        let trace = &run.branch().trace;
        let Some(event) = trace.event(step) else {
            return;
        };
        let context = EventContext {
            run,
            step,
            event,
            vote: counted_vote(trace, step, event),
        };
        let folded_before = self.folded;
        self.add_arrival(context);
        self.add_notes(context);
        self.add_dropped_messages(context);
        self.add_sent_messages(context);
        if self.folded != folded_before && self.folded != FoldedMessages::default() {
            self.show_folded(context);
        }
    }

    /// Adds or updates the row that counts folded messages. The row appears only after about two
    /// rounds of heartbeats, so that a few heartbeats do not interrupt an exchange of other
    /// messages.
    fn show_folded(&mut self, context: EventContext<'_>) {
        let messages_per_round =
            2 * u32::from(context.run.protocol.size().saturating_sub(1).max(1));
        let FoldedMessages {
            background,
            lost_retries,
        } = self.folded;
        let deserves_row = background == 0 || background + lost_retries >= 2 * messages_per_round;
        let content = RowContent::Folded(self.folded);
        if matches!(self.last_content(), Some(RowContent::Folded(_))) {
            self.replace_last(context, content);
        } else if deserves_row {
            let position = context.position_after();
            self.rows.push(Rc::new(SequenceRow { position, content }));
        }
    }

    pub fn last_content(&self) -> Option<&RowContent> {
        self.rows.last().map(|row| &row.content)
    }

    /// Appends a row of messages or a note.
    pub fn push(&mut self, context: EventContext<'_>, content: RowContent) {
        let position = context.position_after();
        self.rows.push(Rc::new(SequenceRow { position, content }));
        self.folded = FoldedMessages::default();
    }

    /// Replaces the last row with one that also covers the current event.
    pub fn replace_last(&mut self, context: EventContext<'_>, content: RowContent) {
        let position = context.position_after();
        self.rows.pop();
        self.rows.push(Rc::new(SequenceRow { position, content }));
    }
}

/// Returns the tally in which an event counted the sender of its message. One acknowledgment can
/// count for several log entries; a tally that it completes is preferred, and then the last.
fn counted_vote<'a>(trace: &'a Trace, step: u64, event: &RecordedEvent) -> Option<&'a TallyRecord> {
    let SimEvent::Arrived(number) = event.kind else {
        return None;
    };
    let sender = trace.message(number)?.key.from.node()?;
    let records = trace.tallies.at_step(step);
    let counted = records.filter(|record| record.new_votes.contains(sender));
    counted.min_by_key(|record| !record.tally.outcome.is_success())
}
