//! A task of a lesson: the learner takes over a run, and that is judged after what happens.

use std::rc::Rc;

use quorate_course::exercise::challenge::Judgement;

use super::position::Learning;
use crate::search::HuntIntent;
use crate::{OnStage, Session, View};

/// Judging looks at the future too, which is more than each frame can bear.
const EVERY_MS: f64 = 300.0;

/// How the task on the stage stands.
#[derive(Default)]
pub struct Judged {
    pub judgement: Judgement,
    /// The revision of the run that was judged, and when.
    revision: u64,
    at_ms: f64,
}

impl Session {
    /// Puts one of the lesson's tasks on the stage, as it was prepared.
    pub(crate) fn begin_task(&mut self, number: usize) {
        let learning = Learning {
            task: Some(number),
            ..self.stage.learning.clone()
        };
        let Some(task) = learning.task() else {
            return;
        };
        // Every task is tried by the tests.
        let mut run = quorate_run::open(&task.run).expect("the task's run is sound");
        run.run_on(task.from);
        self.put_on(OnStage::new(Rc::new(task.run.clone()), run, learning));
        self.enter(View::Explore);
        self.stage.playing = !self.reduced_motion;
    }

    /// Lets the search try the task as it was prepared.
    pub(crate) fn search_for_a_way(&mut self) {
        let Some(number) = self.stage.learning.task else {
            return;
        };
        self.begin_task(number);
        for step in [HuntIntent::Open, HuntIntent::SetUp, HuntIntent::Begin] {
            self.hunt(step);
        }
    }

    /// Whether something has happened since the task was judged.
    pub(crate) fn is_to_judge(&self) -> bool {
        let judged = &self.stage.judged;
        self.stage.learning.task().is_some()
            && judged.judgement == Judgement::NotYet
            && judged.revision != self.stage.shown.revision
    }

    /// Judges what the learner has done so far; true when that says something new.
    pub(crate) fn judge(&mut self, now_ms: f64) -> bool {
        let task = self.stage.learning.task().filter(|_| self.is_to_judge());
        let Some(task) = task.filter(|_| now_ms - self.stage.judged.at_ms >= EVERY_MS) else {
            return false;
        };
        self.stage.judged = Judged {
            judgement: task.judge(&self.stage.run),
            revision: self.stage.shown.revision,
            at_ms: now_ms,
        };
        self.stage.judged.judgement != Judgement::NotYet
    }
}
