//! Returns to a restore point: for undo and redo, a link, the browser's history and a reload.

use std::rc::Rc;

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};

use super::Player;
use crate::document::RestorePoint;
use crate::document::undo::{Bookmark, UndoStack, UndoStep};
use crate::{Announcement, BrowserEffect, Edit, View};

impl Player {
    pub fn undo(&mut self) -> Result<(), LocalizedMsg> {
        let earlier = self.undo_stack.undo(self.active_run.restore_point());
        let earlier = earlier.ok_or_else(|| msg!("toast.nothing_to_undo"))?;
        // The edit may have made this run the user's sandbox. Undo takes that back too.
        let own_run = self.own_sandbox.as_deref().map(Bookmark::run);
        if own_run == Some(self.active_run.id()) {
            self.own_sandbox = earlier.own_sandbox;
        }
        self.step_to(&earlier.point, key!("playback.undo"))
    }

    pub fn redo(&mut self) -> Result<(), LocalizedMsg> {
        let later = self.undo_stack.redo(self.undo_step());
        let later = later.ok_or_else(|| msg!("toast.nothing_to_redo"))?;
        self.step_to(&later, key!("playback.redo"))
    }

    /// Returns an undo step that would restore the current state.
    pub(super) fn undo_step(&self) -> UndoStep {
        UndoStep {
            point: Rc::new(self.active_run.restore_point()),
            own_sandbox: self.own_sandbox_elsewhere(),
        }
    }

    /// Shows a step of the undo stack. Within a run, playback, the layout and the tool stay as they are.
    fn step_to(&mut self, point: &RestorePoint, command: TextKey) -> Result<(), LocalizedMsg> {
        let is_same_run = point.document.run == self.active_run.id();
        let was_what_if = self.active_run.what_if().is_some();
        self.go_to(point)?;
        let active = &mut self.active_run;
        if !is_same_run {
            active.look_from(point);
        }
        // Pause after switching to another run, or into or out of a what-if.
        if !is_same_run || was_what_if != active.what_if().is_some() {
            active.pause();
        }
        self.toasts.dismiss_undo_offers();
        self.end_what_if_outside_presentation();
        let announcement = Announcement::Text(command);
        self.effects.push(BrowserEffect::Announce(announcement));
        Ok(())
    }

    /// Shows the document of a restore point, at its branch and cursor position. What has not been simulated
    /// yet is simulated over the following frames.
    pub(super) fn go_to(&mut self, point: &RestorePoint) -> Result<(), LocalizedMsg> {
        self.show(point.document.clone())?;
        self.active_run.go_to(point);
        self.sync_comparison();
        self.resume_replay();
        if self.active_run.is_replaying() {
            self.active_run.rebuild_panels();
        }
        Ok(())
    }

    /// Returns `true` if the latest edit has deleted a branch.
    pub fn has_just_deleted_branch(&self) -> bool {
        let current = self.active_run.document();
        let last = self.undo_stack.last().map(|step| &step.point.document);
        last.is_some_and(|it| it.run == current.run && it.branches.len() > current.branches.len())
    }

    /// Undoes all actions of a what-if.
    pub(crate) fn discard_what_if(&mut self) {
        if let Some(presented) = self.active_run.document().presented.clone() {
            self.undo_stack.join_what_if(presented);
            self.active_run.cancel_tool();
            if let Err(error) = self.undo() {
                self.toasts.error(error);
            }
        }
    }

    /// Ends a what-if unless the view is a presentation, so that its actions become ordinary ones. Returns the
    /// state from before the what-if, or `None` if none has ended.
    pub(super) fn end_what_if_outside_presentation(&mut self) -> Option<Rc<RestorePoint>> {
        let presented = self.active_run.document().presented.clone();
        let presented = presented.filter(|_| self.view != View::Present)?;
        self.amend(Edit::EndWhatIf)
            .expect("ending a what-if is never refused");
        Some(presented)
    }

    pub(crate) fn bookmark(&self) -> Bookmark {
        Bookmark {
            point: self.active_run.restore_point().into(),
            undo_stack: Some(self.undo_stack.clone()),
            side_panel: self.side_panel,
        }
    }

    pub(crate) fn return_to(&mut self, bookmark: &Bookmark) -> Result<(), LocalizedMsg> {
        self.open_restore_point(&bookmark.point)?;
        if let Some(undo_stack) = &bookmark.undo_stack {
            self.undo_stack.clone_from(undo_stack);
        }
        self.side_panel = bookmark.side_panel;
        Ok(())
    }

    /// Returns to a bookmark of the run that is already on screen, without undoing anything that
    /// the user has done since. Restores the side panel, and also whether the run was playing if
    /// the cursor has not moved.
    pub(crate) fn resume_at(&mut self, bookmark: &Bookmark) {
        self.side_panel = bookmark.side_panel;
        let point = &bookmark.point;
        if self.active_run.restore_point().moment == point.moment {
            self.active_run.set_playing(point.play_state.is_playing);
        }
    }

    /// Shows a restore point, and rebuilds the undo stack from the user's actions in it.
    pub(crate) fn open_restore_point(&mut self, point: &RestorePoint) -> Result<(), LocalizedMsg> {
        self.toasts.dismiss_undo_offers();
        self.go_to(point)?;
        self.active_run.look_from(point);
        self.forget_earlier_runs();
        Ok(())
    }

    /// Limits undo to the user's actions in the run on screen.
    pub fn forget_earlier_runs(&mut self) {
        self.undo_stack = UndoStack::default();
        self.undo_stack
            .record_actions(&self.active_run.restore_point());
    }
}
