//! Editing, running, saving and opening the user's Python programs.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_grader::program_file::{self, Header};
use quorate_grader::task;
use quorate_python::protocol as scripted;
use quorate_run::{Run, catalog};
use quorate_session::files::OpenedScenario;
use quorate_session::{BrowserEffect, Intent, Modal, ToastKind, View};
use quorate_sim::scenario::Scenario;

use crate::activity::Activity;
use crate::editor::state::{ProgramIntent, ProgramSlot};
use crate::extension::Controller;
use crate::homework::state::progress;
use crate::homework::state::task::TaskAttempt;

impl Controller<'_> {
    fn open_program_editor(&mut self) {
        match self.classroom.programs.current(&ProgramSlot::Own) {
            Some(text) => self.open_program(None, &text),
            None => self.player.reopen(Rc::new(default_scenario())),
        }
        self.follow_run();
        self.classroom.run.is_own_program = true;
    }

    /// Opens the editor with `text`, as a solution to a task or else as the user's own program.
    pub(crate) fn open_program(&mut self, attempt: Option<TaskAttempt>, text: &str) {
        let (active, state) = (&self.player.active_run, self.new_state(Activity::Sandbox));
        let is_own_program = active.program().is_some() && self.scene().activity.task().is_none();
        self.load(match attempt {
            Some(attempt) => attempt.open(text, state.position),
            None if is_own_program => super::open((*active.initial_scenario).clone(), text, state),
            None => super::open(default_scenario(), text, state),
        });
        self.classroom.run.is_own_program = self.scene().activity.task().is_none();
        self.player.side_panel.reset();
        if self.player.view() != View::Explore {
            self.player.return_to_view(View::Explore);
            self.classroom.run.position.end_lecture();
            self.follow_view();
        }
    }

    /// Opens a `.py` file in the task that its header names, or else in the current task.
    pub(crate) fn open_program_file(&mut self, bytes: &[u8]) -> Result<(), LocalizedMsg> {
        let file = program_file::decode(bytes, &self.player.decode_gbk)?;
        let (header, text) = Header::split(&file);
        let scene = self.classroom.run.with(&self.player.active_run);
        let current_task = scene.activity.task().map(|attempt| &attempt.task);
        let task = match &header.task {
            Some(id) if current_task.is_none_or(|task| task.id != *id) => task::built_in_by_id(id),
            _ => current_task.cloned(),
        };
        let notice = match header.task.filter(|_| task.is_none()) {
            Some(id) => msg!("editor.task_not_open", task = id),
            None => msg!("file.opened"),
        };
        let attempt = task.map(TaskAttempt::new);
        let slot = attempt.as_ref().map_or(ProgramSlot::Own, TaskAttempt::slot);
        // Someone who works in another editor opens the same file many times. Those copies need not
        // all be kept.
        let is_copy = scene.editor.is_from_file && scene.program_slot() == slot;
        match scene.editor_text().filter(|_| is_copy) {
            Some(copy) => self.classroom.programs.replace(&slot, copy, text),
            None => self.classroom.programs.add(&slot, text),
        }
        self.open_program(attempt, text);
        self.classroom.run.editor.is_from_file = true;
        self.player.modal = Modal::None;
        self.player.toasts.offer_previous_run(notice);
        Ok(())
    }

    /// Makes the text in the editor the current version of its program, if it is the user's.
    pub(crate) fn select_program_version(&mut self) {
        let scene = self.classroom.run.with(&self.player.active_run);
        let Some(text) = scene.editor_text() else {
            return;
        };
        let slot = scene.program_slot();
        let versions = self.classroom.programs.versions(&slot);
        if scene.editor.is_from_file || versions.iter().skip(1).any(|version| version == text) {
            self.classroom.programs.add(&slot, text);
        }
    }

    pub(crate) fn on_program(&mut self, intent: ProgramIntent) {
        let scene = self.classroom.run.with(&self.player.active_run);
        let (text, slot) = (
            scene.editor_text().unwrap_or_default(),
            scene.program_slot(),
        );
        match intent {
            ProgramIntent::Open => self.open_program_editor(),
            _ if scene.editor_text().is_none() => {}
            ProgramIntent::Edit(text) => self.edit_program(text),
            ProgramIntent::Download => {
                let header = Header {
                    task: slot.task_id().map(str::to_owned),
                    student: progress::student(&*self.classroom.storage),
                };
                self.player.effects.push(BrowserEffect::SaveFile {
                    name: program_file::file_name(slot.task_id()),
                    text: header.prepend_to(text),
                });
            }
            ProgramIntent::SwitchVersion => {
                if let Some(next) = self.classroom.programs.rotate(&slot, text) {
                    self.reopen_program(&next);
                }
            }
            ProgramIntent::KeepVersion => {
                let deleted = scene.other_program_versions(&self.classroom.programs);
                if deleted.is_empty() {
                    return;
                }
                self.classroom.programs.write(&slot, text, Vec::new());
                let notice = msg!("editor.versions.deleted", count = deleted.len() as u32);
                let undo = Intent::from(ProgramIntent::RestoreVersions(slot, deleted));
                self.player
                    .toasts
                    .add(ToastKind::Info, notice, Some((key!("toast.undo"), undo)));
            }
            ProgramIntent::RestoreVersions(slot, versions) => {
                for version in versions {
                    self.classroom.programs.add(&slot, &version);
                }
                self.select_program_version();
                self.player.toasts.dismiss(key!("editor.versions.deleted"));
            }
        }
    }

    /// Replaces the text in the editor, staying in the current task. Undo returns to the old text.
    pub(crate) fn reopen_program(&mut self, text: &str) {
        let attempt = self.classroom.run.activity.task();
        let attempt = attempt.map(|attempt| TaskAttempt {
            hints: attempt.hints,
            ..TaskAttempt::new(attempt.task.clone())
        });
        self.open_program(attempt, text);
    }

    /// Saves the text in the editor, whether or not it compiles.
    fn edit_program(&mut self, text: Rc<str>) {
        let (player, classroom) = (&mut *self.player, &mut *self.classroom);
        let scene = classroom.run.with(&player.active_run);
        let Some(old) = scene.editor_text().filter(|old| **old != *text) else {
            return;
        };
        classroom
            .programs
            .replace(&scene.program_slot(), old, &text);
        let state = &mut classroom.run;
        state.editor.is_from_file = false;
        if let Some(attempt) = state.activity.task_mut() {
            attempt.discard_check(&mut player.effects);
        }
        if player.active_run.program() == Some(&text) {
            state.editor.discard();
        } else {
            state.editor.edit(text);
        }
        player.search.end_verification(&mut player.effects);
    }

    /// Restarts the run with the program in the editor, if that is waiting to run.
    pub(crate) fn run_pending_draft(&mut self) {
        let (active, state) = (&self.player.active_run, &mut self.classroom.run);
        let scenario = match state.activity.task() {
            Some(attempt) if attempt.has_user_setup => (*active.initial_scenario).clone(),
            Some(attempt) => attempt.task.scenario.clone(),
            // Drop the actions of a counterexample to the old program, since the user did not
            // schedule them.
            None if active.counterexample().is_some() => (*active.initial_scenario).clone(),
            None => active.run.scenario(),
        };
        if let Some((_, mut run)) = state.editor.commit(scenario) {
            run.inherit_user_actions(&active.run);
            self.replace_program_run(run.initial_scenario().clone(), run);
        }
    }

    /// Replaces the run with another run of the program in the editor, keeping the layout and
    /// selection. This adds no undo step.
    pub(crate) fn replace_program_run(&mut self, scenario: Scenario, run: Run) {
        let is_from_file = self.classroom.run.editor.is_from_file;
        let old = self.continue_with(scenario, run);
        self.follow_view();
        self.classroom.run.editor.is_from_file = is_from_file;
        let file = old.file().map(|file| file.without_claims());
        self.player
            .active_run
            .set_source_file(file.map(OpenedScenario::unchecked));
        self.player.active_run.playing = true;
        self.player.active_run.inherit_selection(old.selection);
        if let Some(setup) = old.comparison.setup() {
            self.player.compare_with(&setup);
        }
        self.player.toasts.clear();
    }
}

fn default_scenario() -> Scenario {
    catalog::default_for_protocol(scripted::PROTOCOL_ID)
}
