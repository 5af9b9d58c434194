//! Keeps the rows of a sequence diagram up to date as a run's cursor moves.
//!
//! A *step* is the index of an event in the run. Moving the cursor forward reads only the new
//! events, and moving it back replays a few from a checkpoint. The cost of an update therefore does
//! not depend on the length of the run.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_protocol_api::inspect::Inspect;
use quorate_run::record::MAX_EVENTS;
use quorate_run::{Run, RunPosition};

use super::builder::{Checkpoint, StoryBuilder};
use super::outline::Outline;
use super::{Detail, Fold, Lifeline, ShownRow};

/// An update stops once it has read this many events and messages in total. One event can send a
/// message to every node. It takes several updates to follow a longer jump.
const WORK_PER_UPDATE: u64 = 4_000;
/// The number of events between checkpoints.
const CHECKPOINT_INTERVAL: u64 = 256;

/// The rows of the sequence diagram up to a run's cursor.
#[derive(Default)]
pub struct SequenceLog {
    /// The identity of the branch that the rows describe.
    branch: Option<Rc<()>>,
    has_leader: bool,
    /// Earlier events get no rows, unless the cursor moves back to them.
    start: Micros,
    /// The step of the first event that the rows cover.
    first_step: u64,
    builder: StoryBuilder,
    /// The builder's state at `first_step` and every `CHECKPOINT_INTERVAL` events after it.
    checkpoints: Vec<Checkpoint>,
    outline: Outline,
    lifelines: Rc<[Lifeline]>,
}

/// A whole diagram, for export.
pub struct Sequence {
    pub lifelines: Vec<Lifeline>,
    pub rows: Vec<ShownRow>,
}

impl SequenceLog {
    pub fn detail(&self) -> Detail {
        self.builder.detail
    }

    /// Discards the rows, so that the next update builds them with this detail.
    pub fn set_detail(&mut self, detail: Detail) {
        self.builder.detail = detail;
        self.branch = None;
    }

    /// Leaves out the events before `start`.
    pub fn set_start(&mut self, start: Micros) {
        if std::mem::replace(&mut self.start, start) != start {
            self.branch = None;
        }
    }

    /// Sets the number of rows that fit on the screen, which decides how many requests are unfolded.
    pub fn set_capacity(&mut self, rows: usize) {
        self.outline.capacity = rows;
        self.outline
            .refresh(&self.builder, self.builder.first_open());
    }

    /// Returns whether the rows describe the current branch of `run`.
    pub fn is_for(&self, run: &Run) -> bool {
        let branch = self.branch.as_ref();
        branch.is_some_and(|branch| Rc::ptr_eq(branch, run.branch_identity()))
    }

    /// Returns whether further calls of `update` are needed to reach the run's cursor.
    pub fn is_behind(&self, run: &Run) -> bool {
        self.builder.next_step() < run.position().step
    }

    pub fn lifelines(&self) -> &Rc<[Lifeline]> {
        &self.lifelines
    }

    pub fn row_count(&self) -> usize {
        self.outline.row_count()
    }

    /// Returns the row at `index`, as of the run's cursor.
    pub fn row(&self, run: &Run, index: usize) -> Option<ShownRow> {
        let (story, fold, offset) = self.outline.locate(index)?;
        let story = &self.builder.stories[story];
        Some(story.shown_row(run, run.position(), (fold, offset), self.has_leader))
    }

    /// Returns the diagram as it is shown.
    pub fn to_sequence(&self, run: &Run) -> Sequence {
        let rows = (0..self.row_count()).filter_map(|index| self.row(run, index));
        Sequence {
            lifelines: self.lifelines.to_vec(),
            rows: rows.collect(),
        }
    }

    /// Folds or unfolds the story that the row at `index` stands for, if there is one.
    pub fn toggle_fold(&mut self, index: usize) {
        if let Some((story, Some(_), 0)) = self.outline.locate(index) {
            self.outline.toggle(story);
            self.outline.refresh(&self.builder, story);
        }
    }

    /// Extends or shortens the rows toward the run's cursor. Returns the number of events read.
    pub fn update(&mut self, run: &Run) -> u64 {
        let target = run.position().step;
        if self.must_start_over(run, target) {
            self.start_over(run, target);
        } else if target == self.builder.next_step() {
            return 0;
        } else if target < self.builder.next_step() {
            let index = (target - self.first_step) / CHECKPOINT_INTERVAL;
            self.checkpoints.truncate(index as usize + 1);
            self.builder.restore(&self.checkpoints[index as usize]);
        }
        let first_changed = self.builder.first_open();
        let start = self.builder.next_step();
        let work_limit = self.builder.work_done() + WORK_PER_UPDATE;
        while self.is_behind(run) && self.builder.work_done() < work_limit {
            self.builder.read_event(run);
            if (self.builder.next_step() - self.first_step).is_multiple_of(CHECKPOINT_INTERVAL) {
                self.checkpoints.push(self.builder.checkpoint());
            }
        }
        self.outline.refresh(&self.builder, first_changed);
        let lifelines = self.builder.topology.lifelines(run, true);
        if *lifelines != *self.lifelines {
            self.lifelines = lifelines.into();
        }
        self.builder.next_step() - start
    }

    fn must_start_over(&self, run: &Run, target: u64) -> bool {
        let next_step = self.builder.next_step();
        let first_to_read = if target < next_step {
            target
                .saturating_sub(CHECKPOINT_INTERVAL)
                .max(self.first_step)
        } else {
            next_step
        };
        !self.is_for(run)
            || target < self.first_step
            // The run has discarded events that would have to be read.
            || first_to_read < run.first_step().min(target)
            // Bound the memory for rows whose events the run has discarded.
            || next_step > self.first_step + 2 * MAX_EVENTS as u64
    }

    fn start_over(&mut self, run: &Run, target: u64) {
        let mut events = run.trace().events_between(self.start, Micros(u64::MAX));
        let first_step = events.next().map_or(target, |(step, _)| step.min(target));
        let mut builder = StoryBuilder::new(run, first_step, self.detail());
        if first_step > 0 && first_step <= run.first_step() {
            builder.mark_omitted(run);
        }
        let mut outline = Outline::default();
        outline.capacity = self.outline.capacity;
        *self = SequenceLog {
            branch: Some(Rc::clone(run.branch_identity())),
            has_leader: run.protocol().info().has_leader,
            start: self.start,
            first_step,
            checkpoints: vec![builder.checkpoint()],
            builder,
            outline,
            lifelines: Rc::default(),
        };
    }
}

/// Returns the diagram of the recorded events in `from..=to`, wherever the cursor is. A summary
/// folds only elections and repeated failures. Otherwise, nothing is folded or grouped.
pub fn sequence(run: &Run, from: Micros, to: Micros, detail: Detail) -> Sequence {
    let mut events = run.trace().events_between(from, to).peekable();
    let first_step = events.peek().map_or(0, |(step, _)| *step);
    let mut builder = StoryBuilder::new(run, first_step, detail);
    events.for_each(|_| builder.read_event(run));
    let end = RunPosition {
        at: to,
        step: u64::MAX,
    };
    let is_summary = detail == Detail::Summary;
    let has_leader = run.protocol().info().has_leader;
    let rows = builder.stories.iter().flat_map(|story| {
        let is_folded = is_summary && story.can_fold(detail) && !story.deserves_room();
        let fold = is_folded.then_some(Fold::Closed);
        let offsets = 0..if is_folded { 1 } else { story.rows.len() };
        offsets.map(move |offset| story.shown_row(run, end, (fold, offset), has_leader))
    });
    Sequence {
        lifelines: builder.topology.lifelines(run, is_summary),
        rows: rows.collect(),
    }
}
