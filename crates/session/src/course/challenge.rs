//! Challenges: the user takes over a lesson's run and must reach a goal.

use std::rc::Rc;

use quorate_course::exercise::challenge::Judgement;
use quorate_course::lesson::Task;
use quorate_run::Run;

use super::position::Learning;
use crate::ActiveRun;

/// Grading simulates ahead, which is too slow to do in every frame.
const GRADE_INTERVAL_MS: f64 = 300.0;

/// Opens the run of the current lesson's challenge with this index.
pub(crate) fn open(learning: &Learning, index: usize) -> Option<ActiveRun> {
    let learning = Learning {
        task: Some(index),
        ..learning.clone()
    };
    let task = learning.task()?;
    let mut run = quorate_run::open(&task.run).expect("lessons are validated when loaded");
    run.run_on(task.from);
    Some(ActiveRun::new(Rc::new(task.run.clone()), run, learning))
}

/// Grades the user's attempt at a challenge until it is decided.
#[derive(Default)]
pub struct Grader {
    judgement: Judgement,
    /// The revision of the run that was last graded, and when.
    revision: u64,
    graded_at_ms: f64,
}

impl Grader {
    pub fn judgement(&self) -> Judgement {
        self.judgement
    }

    pub(crate) fn is_undecided(&self) -> bool {
        self.judgement == Judgement::NotYet
    }

    pub(crate) fn is_stale(&self, revision: u64) -> bool {
        self.is_undecided() && self.revision != revision
    }

    /// Grades `run` if that is due. Returns `true` if this decides the challenge.
    pub(crate) fn grade(&mut self, task: &Task, run: &Run, revision: u64, now_ms: f64) -> bool {
        if !self.is_stale(revision) || now_ms - self.graded_at_ms < GRADE_INTERVAL_MS {
            return false;
        }
        *self = Grader {
            judgement: task.judge(run),
            revision,
            graded_at_ms: now_ms,
        };
        !self.is_undecided()
    }
}
