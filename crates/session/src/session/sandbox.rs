//! Opens, resizes and resets sandboxes: idle clusters that are ready for the user's first write.

use std::rc::Rc;

use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;

use super::Session;
use crate::active_run::sandbox;
use crate::{Modal, View};

impl Session {
    /// Returns `true` if the run started as an idle cluster, without prepared actions or captions.
    pub(super) fn is_idle_sandbox(&self) -> bool {
        let active = &self.active_run;
        let scenario = &active.initial_scenario;
        let preset = self.presets.find_by_scenario(scenario);
        let is_prepared = preset.is_some_and(|preset| preset.narration_end.is_some())
            || active.source_file.is_some()
            || active.activity.has_fixed_scenario()
            || self.is_lesson_scenario(scenario);
        sandbox::is_idle(scenario) && !is_prepared
    }

    fn is_lesson_scenario(&self, scenario: &Scenario) -> bool {
        let step = self.active_run.position.step();
        step.is_some_and(|step| step.scenario == *scenario)
    }

    /// Starts over with another scenario. If that is a sandbox, skips its first election.
    pub(super) fn open_scenario(&mut self, scenario: Rc<Scenario>) {
        let offers_previous_run = self.modal == Modal::Library
            || self.active_run.is_modified()
            || !self.is_idle_sandbox();
        self.reopen(Rc::clone(&scenario));
        let was_accepted = Rc::ptr_eq(&self.active_run.initial_scenario, &scenario)
            && self.active_run.param_error.is_none();
        if was_accepted && self.is_idle_sandbox() && self.figure().is_none() {
            sandbox::advance_until_ready(&mut self.active_run.run);
            // If the replaced run was an unmodified sandbox, there is no need to offer a way back
            // to it.
            if !offers_previous_run {
                self.toasts.clear();
            }
        }
    }

    pub(super) fn open_sandbox(&mut self, protocol: &str) {
        let scenario = sandbox::scenario_like(protocol, &self.active_run);
        self.open_scenario(Rc::new(scenario));
    }

    pub(super) fn set_param(&mut self, id: &str, value: u32) {
        let scenario = sandbox::with_param((*self.active_run.initial_scenario).clone(), id, value);
        self.open_scenario(Rc::new(scenario));
    }

    pub(super) fn choose_layout(&mut self, layout: LayoutName) {
        self.active_run.layout = layout;
        sandbox::remember_layout(layout, &*self.storage);
    }

    pub(super) fn reset_run(&mut self) {
        let active = &self.active_run;
        if let Some(attempt) = active.activity.challenge() {
            self.start_challenge(attempt.index());
        } else if let (Some(_), Some(text)) = (active.activity.task(), active.editor_text()) {
            // Stay in the task, so that further edits are still saved as its solution.
            let text = text.to_owned();
            self.reopen_program(&text);
        } else if self.is_lesson_scenario(&active.initial_scenario) {
            self.open_sandbox(active.panels.protocol.id);
        } else {
            self.open_scenario(Rc::clone(&active.initial_scenario));
        }
    }

    pub(super) fn leave_intro_for_sandbox(&mut self) {
        let position = self.active_run.position.clone();
        self.load(sandbox::open_default(position, &*self.storage));
        self.history.clear_undo();
        self.switch_view(View::Explore);
        self.active_run.playing = !self.reduced_motion();
    }
}
