//! Opens runs together with the classroom's part of their documents, and returns to earlier ones.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_session::extension::ExtensionState;
use quorate_session::{Document, Edit, View, parse_saved};

use super::{Controller, dialogs};
use crate::activity::{Activity, RunState};

impl Controller<'_> {
    /// Opens a valid document with `state`, as one undo step.
    pub(crate) fn load(&mut self, mut document: Document, state: RunState) {
        document.extension = ExtensionState::new(state);
        self.player.load(document);
        self.adopt_document();
        self.follow_view();
    }

    /// Replaces the run with another one of the same activity, without an undo step.
    pub(crate) fn continue_with(&mut self, mut document: Document) -> Result<(), LocalizedMsg> {
        document.extension = ExtensionState::new(RunState {
            is_step_run: false,
            ..self.state().clone()
        });
        self.player.amend(Edit::Open(Box::new(document)))?;
        // The user has not chosen anything, so their dialog stays open.
        self.classroom.last_run = Some(self.player.active_run.id());
        self.follow_view();
        Ok(())
    }

    /// Gives the open document the classroom's part if it has none yet. If it has another run, also
    /// closes the places in which that was chosen.
    pub(crate) fn adopt_document(&mut self) {
        let (part, _) = self.player.active_run.extension_mut();
        let saved = match part {
            ExtensionState::Typed(_) | ExtensionState::Unset => None,
            ExtensionState::Saved(json) => Some(parse_saved::<RunState>(json)),
        };
        let is_lost = matches!(saved, Some(None));
        if part.get::<RunState>().is_none() {
            *part = ExtensionState::new(saved.flatten().unwrap_or_else(|| RunState {
                is_new: true,
                ..RunState::new(None, Activity::Sandbox)
            }));
        }
        if is_lost {
            self.player
                .toasts
                .add_persistent(msg!("toast.not_restored"));
        }
        let run = Some(self.player.active_run.id());
        if std::mem::replace(&mut self.classroom.last_run, run) != run {
            self.close_navigation();
            self.player.modal.close(dialogs::PROGRESS);
            // These have no place beside a lesson's card.
            if let Activity::Practice(_) | Activity::Figure(_) = self.state().activity {
                self.player.leave_guided_view();
            }
        }
        if self.state().is_new {
            self.state_mut().is_new = false;
            self.recognize_figure(None);
        }
    }

    /// Undoes the latest edit, or else redoes one.
    pub(super) fn undo_or_redo(&mut self, is_undo: bool) -> Result<(), LocalizedMsg> {
        let run = self.player.active_run.id();
        let old = self.state().clone();
        let old_program = self.scene().program();
        if is_undo {
            self.player.undo()?;
        } else {
            self.player.redo()?;
        }
        self.adopt_document();
        if self.player.active_run.id() == run {
            // Typing, hints, checks and leaving a task are not undone together with an action.
            let state = self.state_mut();
            state.editor = old.editor;
            if state.activity.task().is_some() {
                state.activity = old.activity;
            }
        } else {
            let later = if is_undo { &old } else { self.state() };
            if later.editor.is_chosen {
                self.choose_shown_version(old_program);
            }
        }
        Ok(())
    }

    /// Changes the view without requesting full screen.
    pub(crate) fn enter_view(&mut self, view: View) {
        self.player.enter_view(view);
        self.follow_view();
    }
}
