//! Undo and redo, of actions and of [other changes](crate::active_run::history).

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};

use super::Player;
use crate::active_run::history::Checkpoint;
use crate::{Announcement, BrowserEffect};

impl Player {
    /// Undoes the latest action or other change.
    pub fn undo(&mut self) -> Result<(), LocalizedMsg> {
        if self.history.is_change_latest(&self.active_run.run) {
            self.undo_change();
            return Ok(());
        }
        self.active_run.undo()?;
        self.history.record_undone_action();
        self.toasts.dismiss_undo_offers();
        let announcement = Announcement::Text(key!("playback.undo"));
        self.effects.push(BrowserEffect::Announce(announcement));
        Ok(())
    }

    /// Undoes the latest change other than an action, together with the actions since.
    pub(crate) fn undo_change(&mut self) {
        if let Some(checkpoint) = self.history.undo_change(&self.active_run) {
            self.restore(checkpoint);
        }
    }

    /// Returns to the run that the current one has replaced.
    pub(crate) fn restore_previous_run(&mut self) {
        let id = self.active_run.id;
        while self.active_run.id == id && self.history.run_before(id).is_some() {
            self.undo_change();
        }
    }

    pub fn redo(&mut self) -> Result<(), LocalizedMsg> {
        if let Some(checkpoint) = self.history.redo(&self.active_run) {
            self.restore(checkpoint);
        } else if self.active_run.run.redo() {
            self.active_run.clear_request_choice();
            self.active_run.reset_hold();
            let announcement = Announcement::Text(key!("playback.redo"));
            self.effects.push(BrowserEffect::Announce(announcement));
        } else {
            return Err(msg!("toast.nothing_to_redo"));
        }
        Ok(())
    }

    fn restore(&mut self, checkpoint: Checkpoint) {
        // A parked run has kept its comparison.
        if let Some(run) = self.history.take(checkpoint.run) {
            return self.switch_to(run);
        }
        self.toasts.clear();
        self.active_run.comparison.close();
        if let Some(setup) = &checkpoint.second_setup {
            self.compare_with(setup);
            self.active_run.select_side(checkpoint.side);
        }
        self.active_run.on_focus_changed();
    }
}
