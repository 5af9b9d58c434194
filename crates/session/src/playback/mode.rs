//! Whose run it is: the user's, or that of someone who has prepared it.
//!
//! The view and an extension's constraints can only restrict a run's mode.

use quorate_sim::action::TimedAction;

use crate::ActiveRun;
use crate::active_run::presets::Presets;
use crate::files::OpenedScenario;

/// How playback treats the user's actions. It is set when a run opens and when the user takes over.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum PlaybackMode {
    /// The cluster started idle. Every action plays to its result, and a blocked request is held.
    Sandbox,
    /// A sandbox plays a counterexample without holding, until the user acts.
    Counterexample,
    /// The run has a schedule, a load or captions. A presenter's actions go to a copy.
    Prepared,
    /// The run is such a copy, for answering a question from the audience. A blocked request is held.
    WhatIf,
}

impl ActiveRun {
    /// In a what-if run, returns the first action by which the current branch departs from the
    /// presented run.
    pub fn what_if(&self) -> Option<&TimedAction> {
        if self.mode != PlaybackMode::WhatIf {
            return None;
        }
        let mut presented = self.run.initial_scenario().schedule.iter();
        let mut actions = self.run.schedule().iter();
        actions.find(|action| presented.next() != Some(*action))
    }

    /// Records the file that the run was opened from, which makes it a prepared run.
    pub fn set_source_file(&mut self, file: Option<OpenedScenario>) {
        if file.is_some() {
            self.mode = PlaybackMode::Prepared;
        }
        self.source_file = file;
    }

    /// Makes a sandbox a prepared run if it is an example in which the protocol acts by itself.
    pub(crate) fn recognize_example(&mut self, presets: &Presets) {
        let preset = presets.find_by_scenario(&self.initial_scenario);
        if self.mode == PlaybackMode::Sandbox
            && preset.is_some_and(|preset| preset.narration_end.is_some())
        {
            self.mode = PlaybackMode::Prepared;
        }
    }
}
