//! Programming tasks, in which the user implements a protocol.

use quorate_content::Content;
use quorate_grader::task::{self, Task};
use quorate_session::BrowserEffect;
use serde::{Deserialize, Serialize};

use super::task_check::TaskCheck;
use crate::activity::{Activity, NewRun, RunState};
use crate::editor::state as editor;
use crate::editor::state::ProgramSlot;
use crate::lesson::state::position::CoursePosition;

/// The programming task in progress.
#[derive(Clone, PartialEq, Debug)]
pub struct TaskAttempt {
    pub task: Content<Task>,
    /// The number of hints requested.
    pub hints: usize,
    /// The program in the editor has passed all checks. Unlike `check`, this survives a reload.
    pub solved: bool,
    /// The user has changed the settings of the task's run. The checks do not use them.
    pub(crate) has_user_setup: bool,
    /// The latest check of the program in the editor.
    pub check: Option<TaskCheck>,
}

impl TaskAttempt {
    pub(crate) fn new(task: Content<Task>) -> TaskAttempt {
        TaskAttempt {
            task,
            hints: 0,
            solved: false,
            has_user_setup: false,
            check: None,
        }
    }

    pub(crate) fn cancel_check(&mut self, effects: &mut Vec<BrowserEffect>) {
        if let Some(check) = &mut self.check {
            check.cancel(effects);
        }
    }

    /// Cancels the check and forgets its results.
    pub(crate) fn discard_check(&mut self, effects: &mut Vec<BrowserEffect>) {
        self.cancel_check(effects);
        self.check = None;
        self.solved = false;
    }

    /// Returns the index of the following built-in task.
    pub fn next_index(&self) -> Option<usize> {
        let next = self.task.built_in_index()? + 1;
        (next < task::all().len()).then_some(next)
    }

    pub(crate) fn built_in(index: usize) -> Option<TaskAttempt> {
        task::built_in(index).map(TaskAttempt::new)
    }

    pub(crate) fn slot(&self) -> ProgramSlot {
        ProgramSlot::Task(self.task.id.clone())
    }

    /// Opens the task's run with `text` in the editor.
    pub(crate) fn open(self, text: &str, position: CoursePosition) -> NewRun {
        // The starter program is validated when a task is loaded.
        let scenario = self.task.scenario(&self.task.starter.program);
        editor::open(
            scenario,
            text,
            RunState::new(position, Activity::Task(self)),
        )
    }

    pub(crate) fn save(&self) -> SavedTaskAttempt {
        SavedTaskAttempt {
            index: self.task.built_in_index().unwrap_or(task::all().len()),
            hints: self.hints,
            solved: self.solved,
            has_user_setup: self.has_user_setup,
        }
    }
}

/// The serialized form of [`TaskAttempt`], for reloads.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct SavedTaskAttempt {
    /// The index of a built-in task. An out-of-range index stands for a task loaded from a file or
    /// link.
    index: usize,
    /// The number of hints requested.
    hints: usize,
    solved: bool,
    #[serde(default)]
    has_user_setup: bool,
}

impl SavedTaskAttempt {
    /// Rebuilds the attempt. Returns `None` if it was for a task from a file or link and
    /// `loaded_task` is `None`.
    pub(crate) fn restore(self, loaded_task: Option<Content<Task>>) -> Option<TaskAttempt> {
        Some(TaskAttempt {
            task: task::built_in(self.index).or(loaded_task)?,
            hints: self.hints,
            solved: self.solved,
            has_user_setup: self.has_user_setup,
            check: None,
        })
    }
}

/// A user command for programming tasks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TaskIntent {
    /// Starts or resumes the built-in task with this index.
    Start(usize),
    /// Reveals the next hint.
    Hint,
    /// Checks the program in the editor.
    Check,
    CancelCheck,
    /// Plays the run in which the check with this index fails.
    ShowCounterexample(usize),
    /// Returns from a counterexample to the task's own run.
    CloseCounterexample,
    /// Leaves the task but keeps the program running.
    Leave,
}
