//! Tasks in which somebody writes a protocol, on the stage.

use std::rc::Rc;

use quorate_core::say;
use quorate_course::exercise::coding::{self, ProgramTask};
use serde::{Deserialize, Serialize};

use crate::share::url::Address;
use crate::{OnStage, Session, ToastKind, View};

/// The task that is being done.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Exercise {
    /// Its place among those that come with the page.
    pub number: usize,
    /// So many hints were asked for.
    pub hints: usize,
    pub solved: bool,
}

impl Exercise {
    pub fn task(self) -> Option<&'static ProgramTask> {
        coding::get(self.number)
    }

    /// The name under which what was written for it is kept.
    pub(crate) fn kept_as(task: &ProgramTask) -> String {
        format!("quorate-program-{}", task.id)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExerciseIntent {
    /// Begins the task with this number, or goes on with it.
    Begin(usize),
    Hint,
    /// Goes on with the program, without the task.
    Leave,
}

impl Session {
    pub(crate) fn exercise(&mut self, intent: ExerciseIntent) {
        match intent {
            ExerciseIntent::Begin(number) => self.begin_exercise(number),
            ExerciseIntent::Hint => {
                if let Some(exercise) = &mut self.stage.exercise {
                    exercise.hints += 1;
                }
            }
            ExerciseIntent::Leave => self.stage.exercise = None,
        }
    }

    /// Goes on with the task of a link. Whoever is sent it as it begins sees what he or she has written for it.
    pub(crate) fn take_task(&mut self, address: &Address, is_new: bool) {
        let number = match address.task.as_deref().map(coding::of_link) {
            Some(Ok(number)) => number,
            Some(Err(why)) => {
                let why = say!("toast.bad_link", why = why);
                return self.toasts.add(ToastKind::Refused, why, None);
            }
            None => return,
        };
        let exercise = Exercise {
            number,
            hints: 0,
            solved: false,
        };
        let begins = exercise.task().map(|task| &*task.begin.program);
        if is_new && begins == self.stage.program() {
            return self.begin_exercise(number);
        }
        self.stage.exercise = Some(exercise);
    }

    pub(crate) fn begin_exercise(&mut self, number: usize) {
        let Some(task) = coding::get(number) else {
            return;
        };
        let kept = self.storage.get(&Exercise::kept_as(task));
        let scenario = kept.map(|program| task.scenario(&program));
        // What was kept may be of a time when the language was another.
        let kept =
            scenario.and_then(|scenario| Some((quorate_run::open(&scenario).ok()?, scenario)));
        let (run, scenario) = kept.unwrap_or_else(|| {
            let scenario = task.scenario(&task.begin.program);
            let run = quorate_run::open(&scenario).expect("tasks begin with a program that runs");
            (run, scenario)
        });
        self.put_on(OnStage::new(Rc::new(scenario), run, self.stage.learning));
        self.stage.exercise = Some(Exercise {
            number,
            hints: 0,
            solved: false,
        });
        self.stage.playing = true;
        self.sheets.library = false;
        self.panel = None;
        if self.view != View::Explore {
            self.enter(View::Explore);
        }
    }
}
