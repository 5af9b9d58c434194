//! Opens other runs, in place of the active one or beside it.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::{BranchId, catalog};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::{LayoutName, ScenarioFile};

use super::Player;
use crate::active_run::compare::with_extra_node_if_valid;
use crate::active_run::history::Checkpoint;
use crate::active_run::presets::Preset;
use crate::active_run::sandbox;
use crate::files::OpenedScenario;
use crate::{ActiveRun, BrowserEffect, Panel, Selection, Side, View};

impl Player {
    /// Replaces the run. Undo returns to the old one.
    pub fn load(&mut self, next: ActiveRun) {
        let before = Checkpoint::of(&self.active_run);
        self.switch_to(next);
        self.history.record_change(before, &self.active_run);
    }

    /// Like [`Player::load`], for a parked run that the browser's history has returned to.
    pub(crate) fn revisit(&mut self, parked: ActiveRun) {
        let before = Checkpoint::of(&self.active_run);
        self.history.record_revisit(before, parked.id);
        self.switch_to(parked);
    }

    /// Parks the run and shows `next`.
    pub(super) fn switch_to(&mut self, mut next: ActiveRun) {
        next.recognize_example(&self.presets);
        self.history
            .park(std::mem::replace(&mut self.active_run, next));
        self.search.end_verification(&mut self.effects);
        self.toasts.clear();
        self.effects.push(BrowserEffect::RunReplaced);
        self.resume_replay();
    }

    /// Replaces the run with a new run of `scenario`, unless the scenario is invalid.
    pub fn reopen(&mut self, scenario: Rc<Scenario>) {
        let run = match quorate_run::open(&scenario) {
            Ok(run) => run,
            Err(error) => return self.toasts.error(error),
        };
        let old = &self.active_run;
        let preset = self.presets.find_by_scenario(&scenario);
        // If the old run's file opened a side-by-side comparison, close it when another preset is
        // opened.
        let came_with_preset = old.file().is_some_and(|file| file.compare_with.is_some());
        let setup = old.comparison.setup();
        let setup = setup.filter(|_| !came_with_preset || preset.is_none());
        let file = preset.and_then(|preset| preset.file.clone());
        let mut next = ActiveRun::new(scenario, run);
        next.inherit_view(old);
        self.start_over(next);
        if let Some(setup) = setup {
            self.compare_with(&setup);
        }
        if let Some(file) = file {
            self.compare_as_in(&file);
        }
    }

    /// Loads and plays `next`, and offers the way back.
    pub(super) fn start_over(&mut self, next: ActiveRun) {
        let had_actions = self.active_run.run.has_action_to_undo();
        let preset = self
            .presets
            .find_by_scenario(&next.initial_scenario)
            .cloned();
        self.load(next);
        self.start_new_run(preset.as_ref());
        if self.active_run.playing {
            self.toasts.offer_previous_run(msg!("toast.restarted"));
        } else if had_actions {
            self.toasts
                .offer_previous_run(msg!("toast.previous_run_kept"));
        }
    }

    /// Replaces the run with a preset, which inherits nothing from the old run.
    pub fn open_preset(&mut self, id: &str) {
        let Some(preset) = self.presets.iter().find(|preset| preset.id == id).cloned() else {
            return;
        };
        let had_actions = self.active_run.run.has_action_to_undo();
        let mut next = ActiveRun::open(Scenario::clone(&preset.scenario));
        next.layout = preset.layout.unwrap_or_default();
        self.load(next);
        self.start_new_run(Some(&preset));
        if let Some(file) = &preset.file {
            self.compare_as_in(file);
        }
        match preset.narration_end {
            Some(end) if !sandbox::is_snapshot(&preset.scenario) => self.start_tour(end),
            _ => self.show_description(),
        }
        self.skip_first_election();
        if had_actions {
            self.toasts
                .offer_previous_run(msg!("toast.previous_run_kept"));
        }
    }

    /// Plays the run that was just loaded, with the captions of its preset.
    fn start_new_run(&mut self, preset: Option<&Preset>) {
        if let Some(file) = preset.and_then(|preset| preset.file.as_deref()) {
            self.active_run
                .set_source_file(Some(OpenedScenario::unchecked(file.clone())));
        }
        let active = &mut self.active_run;
        if active.initial_scenario.initial_state.is_some() && active.panels.cluster.has_logs() {
            active.layout = LayoutName::Logs;
        }
        active.playing = !sandbox::is_snapshot(&active.initial_scenario);
        if self.view == View::Guided {
            self.enter_view(View::Explore);
        }
    }

    /// Shows the run's description in the side panel, unless a program's source, a given state
    /// or the captions are the better introduction to the run.
    fn show_description(&mut self) {
        let active = &self.active_run;
        if !active.file_captions().is_empty()
            || active.program().is_some()
            || sandbox::is_snapshot(&active.initial_scenario)
        {
            self.side_panel.reset();
        } else {
            self.side_panel.open(Panel::Settings);
        }
        self.active_run.selection = Selection::Nothing;
    }

    /// Opens a scenario file.
    pub fn open_file(&mut self, opened: OpenedScenario) {
        self.reopen(Rc::new(opened.file.scenario()));
        // Only the file says what its run is compared with.
        self.active_run.comparison.close();
        self.show_description();
        self.attach_file(opened);
    }

    /// Applies the layout and the comparison of the file that the active run was just opened from.
    pub fn attach_file(&mut self, opened: OpenedScenario) {
        if let Some(layout) = opened.file.layout {
            self.active_run.layout = layout;
        }
        self.compare_as_in(&opened.file);
        if opened.has_warnings() {
            self.side_panel.open(Panel::Settings);
        }
        self.active_run.set_source_file(Some(opened));
        // A tour inherited from an equal scenario would not fit this file's captions.
        self.active_run.tour = None;
        self.toasts.clear();
        self.toasts.offer_previous_run(msg!("file.opened"));
    }

    /// Opens or closes a comparison, as one undo step.
    pub(crate) fn toggle_comparison(&mut self) {
        // Such an offer would now undo this step.
        self.toasts.dismiss_previous_run_offers();
        let active = &mut self.active_run;
        let before = Checkpoint::of(active);
        if active.comparison.second().is_some() {
            active.comparison.close();
            active.on_focus_changed();
        } else {
            let nodes = active.panels.cluster.nodes.len();
            let setup = with_extra_node_if_valid(active.run.scenario(), nodes);
            self.compare_with(&setup);
            self.active_run.select_side(Side::Second);
        }
        self.history.record_change(before, &self.active_run);
    }

    /// Compares the current branch with another. Returns `false` if there is no such branch.
    pub(crate) fn compare_with_branch(&mut self, branch: BranchId) -> Result<bool, LocalizedMsg> {
        let active = &mut self.active_run;
        let before = Checkpoint::of(active);
        let comparison = &mut active.comparison;
        let is_open = comparison.open_branch(branch, &active.run, self.clock)?;
        active.on_focus_changed();
        self.history.record_change(before, active);
        Ok(is_open)
    }

    /// Shows a cluster with `setup` beside the run.
    pub fn compare_with(&mut self, setup: &Scenario) {
        let active = &mut self.active_run;
        if let Err(error) = active.comparison.open_setup(setup, &active.run, self.clock) {
            self.toasts.error(error);
        }
    }

    /// Opens the second run that a scenario file specifies for side-by-side comparison, if any.
    pub fn compare_as_in(&mut self, file: &ScenarioFile) {
        if let Some(setup) = file.compare_with.as_deref().and_then(catalog::by_id) {
            self.compare_with(&setup);
        }
    }
}
