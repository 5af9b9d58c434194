//! Tasks in which somebody writes a protocol, on the stage.

use std::rc::Rc;

use quorate_core::say;
use quorate_course::Content;
use quorate_course::exercise::coding::{self, ProgramTask};
use serde::{Deserialize, Serialize};

use crate::share::url::Address;
use crate::{OnStage, Session, ToastKind, View};

/// The task that is being done.
#[derive(Clone, PartialEq, Debug)]
pub struct Exercise {
    pub task: Content<ProgramTask>,
    /// The number of hints requested.
    pub hints: usize,
    pub solved: bool,
}

impl Exercise {
    fn new(task: Content<ProgramTask>) -> Exercise {
        Exercise {
            task,
            hints: 0,
            solved: false,
        }
    }

    /// Returns the index of the following built-in task.
    pub fn next_index(&self) -> Option<usize> {
        let next = self.task.built_in_index()? + 1;
        (next < coding::all().len()).then_some(next)
    }

    /// The name under which what was written for it is kept.
    pub(crate) fn kept_as(task: &ProgramTask) -> String {
        format!("quorate-program-{}", task.id)
    }

    pub(crate) fn save(&self) -> SavedExercise {
        SavedExercise {
            number: self.task.built_in_index().unwrap_or(coding::all().len()),
            hints: self.hints,
            solved: self.solved,
        }
    }
}

/// The serialized form of [`Exercise`], for reloads.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct SavedExercise {
    /// The index of a built-in task. An index that is out of range marks a loaded task.
    number: usize,
    hints: usize,
    solved: bool,
}

impl SavedExercise {
    /// Joins the state with its task. Returns `None` if it needs a loaded task and there is none.
    pub(crate) fn restore(self, loaded_task: Option<Content<ProgramTask>>) -> Option<Exercise> {
        Some(Exercise {
            task: coding::built_in(self.number).or(loaded_task)?,
            hints: self.hints,
            solved: self.solved,
        })
    }
}

impl OnStage {
    /// Returns the coding task that is being worked on.
    pub(crate) fn coding_task(&self) -> Option<&ProgramTask> {
        Some(&self.exercise.as_ref()?.task)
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
            ExerciseIntent::Begin(index) => {
                if let Some(task) = coding::built_in(index) {
                    self.begin_exercise(task);
                }
            }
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
        let task = match address.task.as_deref().map(coding::of_link) {
            Some(Ok(task)) => task,
            Some(Err(why)) => {
                let why = say!("toast.bad_link", why = why);
                return self.toasts.add(ToastKind::Refused, why, None);
            }
            None => return,
        };
        if is_new && self.stage.program() == Some(&task.begin.program) {
            return self.begin_exercise(task);
        }
        self.stage.exercise = Some(Exercise::new(task));
    }

    pub(crate) fn begin_exercise(&mut self, task: Content<ProgramTask>) {
        let kept = self.storage.get(&Exercise::kept_as(&task));
        let scenario = kept.map(|program| task.scenario(&program));
        // What was kept may be of a time when the language was another.
        let kept =
            scenario.and_then(|scenario| Some((quorate_run::open(&scenario).ok()?, scenario)));
        let (run, scenario) = kept.unwrap_or_else(|| {
            let scenario = task.scenario(&task.begin.program);
            let run = quorate_run::open(&scenario).expect("tasks begin with a program that runs");
            (run, scenario)
        });
        self.put_on(OnStage::new(
            Rc::new(scenario),
            run,
            self.stage.learning.clone(),
        ));
        self.stage.exercise = Some(Exercise::new(task));
        self.stage.playing = true;
        self.sheets.library = false;
        self.panel = None;
        if self.view != View::Explore {
            self.enter(View::Explore);
        }
    }
}
