//! Distinguishes a run that the user drives from one that an author has prepared.
//!
//! The mode depends only on the run. The top-level view and an extension's constraints can turn off some of
//! its behavior, such as holds, but never add any.

use crate::ActiveRun;

/// How playback treats the user's actions.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum PlaybackMode {
    /// The cluster started idle. An action starts playback, which [holds](crate::Hold) before a
    /// blocked request times out.
    Sandbox,
    /// A sandbox is playing a counterexample, so there are no holds. The mode ends when the user
    /// acts.
    Counterexample,
    /// The run has a schedule, a load or captions. A presenter's action starts a what-if.
    Prepared,
    /// The presenter has acted on a prepared run or switched a rule, for example to answer a question
    /// from the audience. Playback holds as in a sandbox.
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
}
