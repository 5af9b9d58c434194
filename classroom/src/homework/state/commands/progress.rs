//! Saves and opens progress files, and follows the progress that other tabs make.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_grader::progress::{FILE_NAME, StudentProgress};
use quorate_session::{BrowserEffect, Modal, Player, ToastKind};

use crate::extension::{Classroom, Controller, dialogs, storage_keys};
use crate::homework::state::progress::{self, ProgressIntent};

impl Classroom {
    /// Returns the contents of the progress file.
    pub fn progress(&self, player: &Player) -> StudentProgress {
        let mut progress = progress::collect(&*player.storage, &self.programs);
        // The file is the only way to keep work that storage has rejected.
        progress.lessons.extend(self.completed_lessons.ids());
        progress.solved_tasks.extend(self.solved_tasks.ids());
        let scene = self.run.with(player.active_run());
        let unsaved = scene.editor_text();
        if let Some(text) = unsaved.filter(|_| self.programs.is_unsaved()) {
            match scene.program_slot().task_id() {
                Some(id) => drop(progress.programs.insert(id.to_owned(), text.to_owned())),
                None => progress.own_program = Some(text.to_owned()),
            }
        }
        progress
    }
}

impl Controller<'_> {
    /// Handles a change of storage by another tab.
    pub(crate) fn on_storage_change(&mut self) {
        self.classroom
            .completed_lessons
            .sync_from_storage(&*self.player.storage);
        self.classroom
            .solved_tasks
            .sync_from_storage(&*self.player.storage);
        // Reloading an open lecture would discard the text that is being typed.
        if self.player.modal != dialogs::LECTURE_EDITOR {
            self.classroom.lectures.sync_from_storage();
        }
    }

    pub(crate) fn on_progress(&mut self, intent: ProgressIntent) {
        match intent {
            ProgressIntent::Open => self.player.open_file_dialog(dialogs::PROGRESS),
            ProgressIntent::Close => self.player.modal.close(dialogs::PROGRESS),
            ProgressIntent::SetStudent(name) => {
                self.player
                    .storage
                    .set(storage_keys::STUDENT_KEY, name.trim());
            }
            ProgressIntent::Download => {
                // Another tab may have made its version current.
                self.select_program_version();
                let text = self.classroom.progress(self.player).to_json();
                self.player.effects.push(BrowserEffect::SaveFile {
                    name: FILE_NAME.to_owned(),
                    text,
                });
            }
        }
    }

    pub(crate) fn import_progress(
        &mut self,
        imported: StudentProgress,
    ) -> Result<(), LocalizedMsg> {
        let (lessons, programs) = (imported.lessons.len(), imported.programs.len());
        let programs = programs + usize::from(imported.own_program.is_some());
        let slot = self.scene().program_slot();
        let program_before = self.classroom.programs.current(&slot);
        let conflicts = progress::import(
            imported,
            &*self.player.storage,
            &mut self.classroom.programs,
        );
        self.on_storage_change();
        let conflicts = conflicts?;

        let is_in_task = self.classroom.run.activity.task().is_some();
        let program = self.classroom.programs.current(&slot);
        if is_in_task
            && program != program_before
            && let Some(program) = program
        {
            self.reopen_program(&program);
        }
        self.player.modal = Modal::None;
        let notice = match conflicts {
            0 => msg!(
                "progress.opened",
                lessons = lessons as u32,
                programs = programs as u32
            ),
            count => msg!("progress.opened_with_versions", count = count as u32),
        };
        self.player.toasts.add(ToastKind::Info, notice, None);
        Ok(())
    }
}
