//! Whose run it is: the user's, or that of someone who has prepared it.
//!
//! The view and an extension's constraints can only restrict a run's mode.

use quorate_sim::action::TimedAction;

use crate::ActiveRun;

/// How playback treats the user's actions.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum PlaybackMode {
    /// The cluster started idle. Every action plays to its result, and a blocked request is held.
    Sandbox,
    /// A sandbox plays a counterexample without holding, until the user acts.
    Counterexample,
    /// The run has a schedule, a load or captions. A presenter's action starts a what-if.
    Prepared,
    /// The presenter answers a question from the audience. A blocked request is held.
    WhatIf,
}

impl ActiveRun {
    pub(crate) fn mode(&self) -> PlaybackMode {
        let replay = self.counterexample();
        if self.document().presented.is_some() {
            PlaybackMode::WhatIf
        } else if self.is_prepared() {
            PlaybackMode::Prepared
        } else if replay.is_some_and(|replay| replay.action_count == self.run().schedule().len()) {
            PlaybackMode::Counterexample
        } else {
            PlaybackMode::Sandbox
        }
    }

    /// In a what-if, returns the first action by which the current branch departs from the presented one.
    pub fn what_if(&self) -> Option<&TimedAction> {
        let mut presented = self.document().presented.as_ref()?.actions().iter();
        let mut actions = self.actions().iter();
        let first = actions.find(|action| presented.next() != Some(*action))?;
        Some(&first.timed_action)
    }
}
