//! Makes edits, and keeps the run on screen in step with the document.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_run::BranchId;

use super::Player;
use crate::document::RestorePoint;
use crate::{ActiveRun, BrowserEffect, Document, Edit, Modal};

/// The number of earlier runs that stay in memory besides the one on screen. Each run limits its own size.
const MAX_RECENT_RUNS: usize = 12;

impl Player {
    /// Makes an edit, as one undo step. Returns the notice about it, if any. An edit that is refused
    /// changes nothing.
    pub fn edit(&mut self, edit: Edit) -> Result<Option<LocalizedMsg>, LocalizedMsg> {
        let before = self.undo_step();
        let notice = self.apply_edit(edit, &before.point)?;
        self.undo_stack.record(before);
        self.toasts.dismiss_undo_offers();
        Ok(notice)
    }

    /// Makes an edit without recording an undo step.
    ///
    /// If the edit replaces the run, the layout and the selection are kept where possible. The undo
    /// steps of the old run are then replaced by one step for each of the user's actions in the new
    /// run.
    pub fn amend(&mut self, edit: Edit) -> Result<(), LocalizedMsg> {
        let before = Rc::new(self.active_run.restore_point());
        let needed_ring = self.active_run.panels().cluster.needs_ring();
        self.apply_edit(edit, &before)?;
        if self.active_run.id() != before.document.run {
            self.active_run.keep_looking(&before.viewpoint, needed_ring);
            self.undo_stack.forget_edits_of(before.document.run);
            self.undo_stack
                .record_actions(&self.active_run.restore_point());
        }
        Ok(())
    }

    fn apply_edit(
        &mut self,
        edit: Edit,
        before: &Rc<RestorePoint>,
    ) -> Result<Option<LocalizedMsg>, LocalizedMsg> {
        let edited = self.active_run.edited(edit, before)?;
        self.show(edited.document)?;
        self.sync_comparison();
        Ok(edited.notice)
    }

    /// Makes `document` the open one. If its run id differs, the run on screen is replaced by a cached or a
    /// new one.
    pub(super) fn show(&mut self, document: Document) -> Result<(), LocalizedMsg> {
        if document.run == self.active_run.id() {
            self.active_run.set_document(document, &self.presets);
            return Ok(());
        }
        let mut recent = self.recent_runs.iter();
        let run = match recent.position(|(id, _)| *id == document.run) {
            Some(index) => self.recent_runs.remove(index).1,
            None => quorate_run::start_restore(&document.tree(BranchId(0)), None)?.0,
        };
        let next = ActiveRun::new(document, run, &self.presets);
        let old = std::mem::replace(&mut self.active_run, next);
        if self.recent_runs.len() == MAX_RECENT_RUNS {
            self.recent_runs.remove(0);
        }
        self.recent_runs.push((old.id(), old.into_run()));
        self.search.end(&mut self.effects);
        self.modal.close(Modal::Search);
        self.toasts.clear();
        self.effects.push(BrowserEffect::RunReplaced);
        Ok(())
    }

    /// Brings the second run up to date, or closes the comparison and says why.
    pub(super) fn sync_comparison(&mut self) {
        if let Err(error) = self.active_run.sync_comparison() {
            self.close_comparison();
            self.toasts.error(error);
        }
        self.toasts
            .dismiss_other_contexts(self.active_run.context_id());
    }

    /// Closes any comparison, without an undo step.
    pub fn close_comparison(&mut self) {
        self.active_run.close_compared_branch();
        self.amend(Edit::Compare(None))
            .expect("closing a comparison is never refused");
    }
}
