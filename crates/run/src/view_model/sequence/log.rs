//! Keeps the rows of a sequence diagram up to date as a run's cursor moves.
//!
//! A *step* is the index of an event in the run. Moving the cursor forward reads only the new
//! events, and moving it back replays a few from a checkpoint. The cost of an update therefore does
//! not depend on the length of the run.

use std::rc::Rc;

use quorate_core::ids::Micros;

use super::builder::{Checkpoint, RowBuilder};
use super::{Folding, SequenceRow};
use crate::tree::Run;

/// The most events that one update reads. After a longer jump, older events are omitted.
pub const MAX_CATCH_UP_EVENTS: u64 = 8_000;
/// If the cursor moves back to within this many events of the first row, the rows are rebuilt to
/// include earlier events that had been omitted.
const MIN_HISTORY_EVENTS: u64 = MAX_CATCH_UP_EVENTS / 4;
/// When there are more rows than this, the rows are rebuilt from recent events only.
const MAX_ROWS: usize = 40_000;
/// The number of events between checkpoints.
const CHECKPOINT_INTERVAL: u64 = 128;

/// The result of [`SequenceLog::update`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SequenceUpdate {
    /// The number of leading rows that are known not to have changed.
    pub unchanged_rows: usize,
    /// The number of events that the update read.
    pub events_read: u64,
}

/// The rows of the sequence diagram up to a run's cursor.
#[derive(Default)]
pub struct SequenceLog {
    /// The identity of the branch that the rows describe.
    branch: Option<Rc<()>>,
    /// The step of the first event that the rows cover.
    first_step: u64,
    builder: RowBuilder,
    /// The builder's state at `first_step` and every `CHECKPOINT_INTERVAL` events after it.
    checkpoints: Vec<Checkpoint>,
}

impl SequenceLog {
    pub fn rows(&self) -> &[Rc<SequenceRow>] {
        self.builder.rows()
    }

    /// Returns whether the rows describe the current branch of `run`.
    pub fn is_for(&self, run: &Run) -> bool {
        let branch = self.branch.as_ref();
        branch.is_some_and(|branch| Rc::ptr_eq(branch, &run.branch().identity))
    }

    /// Extends or shortens the rows to end at the run's cursor.
    pub fn update(&mut self, run: &Run) -> SequenceUpdate {
        let target = run.position().step;
        let mut unchanged_rows = self.rows().len();
        if self.must_start_over(run, target) {
            self.start_over(run, target);
            unchanged_rows = 0;
        } else if target < self.builder.next_step() {
            let index = (target - self.first_step) / CHECKPOINT_INTERVAL;
            self.checkpoints.truncate(index as usize + 1);
            self.builder.restore(&self.checkpoints[index as usize]);
            // The last row may have changed since the checkpoint was taken, so do not count it.
            unchanged_rows = self.rows().len().saturating_sub(1);
        }
        let events_read = target.saturating_sub(self.builder.next_step());
        if events_read > 0 {
            unchanged_rows = unchanged_rows.min(self.rows().len().saturating_sub(1));
        }
        for _ in 0..events_read {
            self.builder.read_event(run);
            if (self.builder.next_step() - self.first_step).is_multiple_of(CHECKPOINT_INTERVAL) {
                self.checkpoints.push(self.builder.checkpoint());
            }
        }
        SequenceUpdate {
            unchanged_rows,
            events_read,
        }
    }

    fn must_start_over(&self, run: &Run, target: u64) -> bool {
        let next_step = self.builder.next_step();
        let needs_earlier_events = target < next_step
            && self.first_step > run.first_step()
            && target < self.first_step + MIN_HISTORY_EVENTS;
        !self.is_for(run)
            || needs_earlier_events
            || target < self.first_step
            || target > next_step + MAX_CATCH_UP_EVENTS
            // The run has discarded events that a rewind would have to replay.
            || self.first_step < run.first_step().min(target)
            || self.rows().len() > MAX_ROWS && next_step > self.first_step + MAX_CATCH_UP_EVENTS
    }

    fn start_over(&mut self, run: &Run, target: u64) {
        let first_step = target.saturating_sub(MAX_CATCH_UP_EVENTS);
        let first_step = first_step.max(run.first_step()).min(target);
        let mut builder = RowBuilder::new(first_step, Folding::Fold);
        if first_step > 0 {
            builder.mark_omitted(run);
        }
        *self = SequenceLog {
            branch: Some(Rc::clone(&run.branch().identity)),
            first_step,
            checkpoints: vec![builder.checkpoint()],
            builder,
        };
    }
}

impl Run {
    /// Returns the rows for the recorded events in `from..=to`, wherever the cursor is.
    pub fn sequence_rows(
        &self,
        from: Micros,
        to: Micros,
        folding: Folding,
    ) -> Vec<Rc<SequenceRow>> {
        let mut events = self.branch().trace.events_between(from, to).peekable();
        let first_step = events.peek().map_or(0, |(step, _)| *step);
        let mut builder = RowBuilder::new(first_step, folding);
        events.for_each(|_| builder.read_event(self));
        builder.rows().to_vec()
    }
}
