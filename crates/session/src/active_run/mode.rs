//! The mutually exclusive modes of a run.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;

use crate::PendingTool;
use crate::course::task::TaskAttempt;
use crate::intro::Intro;
use crate::practice::Practice;

/// The effect of a click on the stage (the drawing of the cluster).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum PointerMode {
    #[default]
    Select,
    /// Adds nodes to one side of a network partition.
    Partition,
    /// Applies a tool to the node or link that is clicked next.
    Armed(PendingTool),
}

impl PointerMode {
    pub fn is_partitioning(self) -> bool {
        self == PointerMode::Partition
    }

    pub fn armed(self) -> Option<PendingTool> {
        match self {
            PointerMode::Armed(tool) => Some(tool),
            _ => None,
        }
    }

    pub(crate) fn disarm(&mut self) {
        if self.armed().is_some() {
            *self = PointerMode::Select;
        }
    }

    pub(crate) fn stop_partitioning(&mut self) {
        if self.is_partitioning() {
            *self = PointerMode::Select;
        }
    }
}

/// The purpose for which a run was opened.
///
/// The side-by-side comparison and the quorum intersection overlay are not listed here, because
/// they can be shown in any mode.
#[derive(Default)]
pub enum RunMode {
    #[default]
    Normal,
    /// The simplified run shown on a first visit.
    Intro(Intro),
    /// The run executes the user's solution to a programming task.
    Task(TaskAttempt),
    /// A scratch copy of the presented run, for answering a question from the audience.
    WhatIfRun(WhatIfRun),
    /// The user makes the decisions of one node.
    Practice(Practice),
}

/// The action that started a what-if run, and when it was applied.
#[derive(Clone, PartialEq, Debug)]
pub struct WhatIfRun {
    pub description: LocalizedMsg,
    /// The simulated time at which the action was applied.
    pub started_at: Micros,
}

impl RunMode {
    pub fn intro(&self) -> Option<&Intro> {
        match self {
            RunMode::Intro(intro) => Some(intro),
            _ => None,
        }
    }

    pub fn task_attempt(&self) -> Option<&TaskAttempt> {
        match self {
            RunMode::Task(attempt) => Some(attempt),
            _ => None,
        }
    }

    pub(crate) fn task_attempt_mut(&mut self) -> Option<&mut TaskAttempt> {
        match self {
            RunMode::Task(attempt) => Some(attempt),
            _ => None,
        }
    }

    pub fn practice(&self) -> Option<&Practice> {
        match self {
            RunMode::Practice(practice) => Some(practice),
            _ => None,
        }
    }

    pub fn what_if_run(&self) -> Option<&WhatIfRun> {
        match self {
            RunMode::WhatIfRun(what_if_run) => Some(what_if_run),
            _ => None,
        }
    }

    /// Returns the mode for the run that replaces this one: the same programming task if one is in
    /// progress, and otherwise the default mode.
    pub(crate) fn continue_task(&self) -> RunMode {
        let attempt = self.task_attempt().cloned();
        attempt.map_or(RunMode::Normal, RunMode::Task)
    }
}
