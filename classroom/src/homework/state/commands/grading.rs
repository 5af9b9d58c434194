//! The dialog for grading a class. Grading continues while it is closed.

use quorate_core::key;
use quorate_core::localized::LocalizedMsg;
use quorate_grader::gradebook::Format;
use quorate_grader::task;
use quorate_session::jobs::JobId;
use quorate_session::{Intent, ToastKind};

use crate::extension::jobs::JobResult;
use crate::extension::{Controller, dialogs};
use crate::homework::state::grading::{GradingIntent, GradingStatus};

/// Key of the lecturer's seed, which gives the same grades in a later visit.
const SEED_KEY: &str = "quorate-grading-seed";
/// The lowest seed that is drawn. It is far from those of the students' own checks.
const MIN_RANDOM_SEED: u32 = 1_000;

impl Controller<'_> {
    pub(crate) fn on_grading(&mut self, intent: GradingIntent) {
        if self.classroom.grading.seed_text().is_empty() {
            self.set_grading_seed(self.player.storage.get(SEED_KEY).unwrap_or_default());
        }
        match intent {
            GradingIntent::Open => self.player.open_file_dialog(dialogs::GRADING),
            GradingIntent::Close => self.player.modal.close(dialogs::GRADING),
            GradingIntent::Reading => {
                self.player.open_file_dialog(dialogs::GRADING);
                self.classroom.grading.set_reading(true);
            }
            GradingIntent::Read(files) => {
                self.player.open_file_dialog(dialogs::GRADING);
                self.classroom.grading.set_reading(false);
                match files {
                    Ok(files) => {
                        self.classroom.grading.set_files(files);
                        self.restart_grading();
                    }
                    Err(error) => self.player.files.set_error(Some(error)),
                }
            }
            GradingIntent::SelectTask(index) => {
                self.classroom.grading.select_task(index);
                self.restart_grading();
            }
            GradingIntent::SetSeed(text) => {
                self.set_grading_seed(text);
                self.restart_grading();
            }
            GradingIntent::Cancel => self.classroom.grading.cancel(&mut self.player.effects),
            GradingIntent::Resume => {
                self.classroom.grading.resume();
                self.classroom
                    .grading
                    .start_jobs(&mut self.player.job_ids, &mut self.player.effects);
            }
            GradingIntent::Download(table) => {
                let format = Format {
                    lang: self.player.lang(),
                    page_url: self.player.public_page(),
                };
                let save = self.classroom.grading.export(table, &format);
                self.player.effects.extend(save);
            }
        }
    }

    /// Sets the text of the seed field, or draws a seed if it is blank. A valid seed is remembered.
    fn set_grading_seed(&mut self, mut text: String) {
        if text.trim().is_empty() {
            text = (MIN_RANDOM_SEED + self.new_practice_seed()).to_string();
        }
        self.classroom.grading.set_seed(text);
        if let Some(seed) = self.classroom.grading.seed() {
            self.player.storage.set(SEED_KEY, &seed.to_string());
        }
    }

    /// Grades against the task in a file.
    pub(crate) fn open_task_for_grading(&mut self, file: &[u8]) -> Result<(), LocalizedMsg> {
        self.classroom.grading.load_task(task::open(file)?);
        self.restart_grading();
        Ok(())
    }

    fn restart_grading(&mut self) {
        self.player.files.set_error(None);
        self.classroom
            .grading
            .restart(self.player.decode_gbk, &mut self.player.effects);
        self.classroom
            .grading
            .start_jobs(&mut self.player.job_ids, &mut self.player.effects);
    }

    pub(crate) fn on_submission_graded(&mut self, id: JobId, result: JobResult) {
        self.classroom.grading.on_job_ended(id, result);
        self.classroom
            .grading
            .start_jobs(&mut self.player.job_ids, &mut self.player.effects);
        if self.player.modal != dialogs::GRADING
            && let GradingStatus::Ended { gradebook, .. } = self.classroom.grading.status()
        {
            let show = Some((key!("search.show"), Intent::from(GradingIntent::Open)));
            self.player
                .toasts
                .add(ToastKind::Info, gradebook.summary(), show);
        }
    }
}
