//! Undo and redo across runs: replacing the run can be undone like any action within it.

use crate::ActiveRun;

#[derive(Default)]
pub(crate) struct RunHistory {
    /// The run that the current one replaced.
    previous: Option<ActiveRun>,
    /// The run that was left by undo. Dropped by the next action.
    next: Option<ActiveRun>,
    /// Number of actions undone in the current run since it was loaded.
    undone_actions: u32,
}

impl RunHistory {
    /// Starts a history in which undo returns to `previous`.
    pub(crate) fn after(mut previous: ActiveRun) -> RunHistory {
        previous.suspend();
        RunHistory {
            previous: Some(previous),
            ..RunHistory::default()
        }
    }

    /// Makes the run that was just replaced the target of redo instead of undo.
    pub(crate) fn reverse(&mut self) {
        self.next = self.previous.take();
    }

    pub(crate) fn take_previous(&mut self) -> Option<ActiveRun> {
        self.previous.take()
    }

    pub(crate) fn take_next(&mut self) -> Option<ActiveRun> {
        self.next.take()
    }

    pub(crate) fn has_previous(&self) -> bool {
        self.previous.is_some()
    }

    pub(crate) fn record_action(&mut self) {
        self.next = None;
    }

    pub(crate) fn record_undo(&mut self) {
        self.undone_actions += 1;
    }

    pub(crate) fn record_redo(&mut self) {
        self.undone_actions = self.undone_actions.saturating_sub(1);
    }

    /// Returns `true` if the last thing undone was a change of run rather than an action.
    pub(crate) fn redo_switches_run(&self) -> bool {
        self.undone_actions == 0 && self.next.is_some()
    }
}
