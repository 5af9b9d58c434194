//! Operations that replace the active run: changing its settings, undoing, and comparing it with a
//! second run.
//!
//! A *setup* is the part of a scenario in which two compared runs differ: the protocol, its
//! parameters and its disabled rules.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_run::catalog;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::{LayoutName, ScenarioFile};

use super::Player;
use crate::active_run::compare::{with_extra_node_if_valid, with_setup};
use crate::active_run::presets::Preset;
use crate::active_run::sandbox;
use crate::files::OpenedScenario;
use crate::{ActiveRun, Announcement, BrowserEffect, Intent, Panel, Selection, Side, View};

impl Player {
    /// Replaces the run. Undo returns to the old one.
    pub fn load(&mut self, mut next: ActiveRun) {
        next.recognize_example(&self.presets);
        self.history
            .park(std::mem::replace(&mut self.active_run, next));
        self.search.end_verification(&mut self.effects);
        self.toasts.clear();
        self.effects.push(BrowserEffect::RunReplaced);
        self.resume_replay();
    }

    pub fn restore_previous_run(&mut self) {
        if let Some(previous) = self.history.take_previous() {
            self.load(previous);
            self.history.reverse();
        }
    }

    /// Undoes the last action. If the run has no action to undo, returns to the previous run.
    pub fn undo(&mut self) -> Result<(), LocalizedMsg> {
        if !self.active_run.run.has_action_to_undo() && self.history.previous.is_some() {
            self.restore_previous_run();
            return Ok(());
        }
        self.active_run.undo()?;
        self.history.record_undo();
        self.toasts.dismiss_undo_offers();
        let announcement = Announcement::Text(key!("playback.undo"));
        self.effects.push(BrowserEffect::Announce(announcement));
        Ok(())
    }

    pub fn redo(&mut self) -> Result<(), LocalizedMsg> {
        if !self.history.redo_switches_run() && self.active_run.run.redo() {
            self.active_run.clear_request_choice();
            self.active_run.reset_hold();
            self.history.record_redo();
            let announcement = Announcement::Text(key!("playback.redo"));
            self.effects.push(BrowserEffect::Announce(announcement));
        } else {
            let next = self.history.take_next();
            self.load(next.ok_or_else(|| msg!("toast.nothing_to_redo"))?);
        }
        Ok(())
    }

    /// Replaces the run with a new run of `scenario`, unless the scenario's parameters are invalid.
    pub fn reopen(&mut self, scenario: Rc<Scenario>) {
        let had_actions = self.active_run.run.has_action_to_undo();
        if let Err(error) = quorate_run::protocol_info(&scenario) {
            self.active_run.param_error = Some(
                error.after_change(&self.active_run.initial_scenario.params, &scenario.params),
            );
            return;
        }
        let run = match quorate_run::open(&scenario) {
            Ok(run) => run,
            Err(error) => return self.toasts.error(error),
        };
        let preset = self.presets.find_by_scenario(&scenario).cloned();
        let mut next = ActiveRun::new(scenario, run);
        next.inherit_view(&self.active_run);
        // If the old run's file opened a side-by-side comparison, close it when another preset is
        // opened.
        let came_with_preset = self
            .active_run
            .file()
            .is_some_and(|file| file.compare_with.is_some());
        let setup = self.active_run.comparison.setup();
        let side = self.active_run.comparison.side;
        self.load(next);
        if let Some(setup) = setup.filter(|_| !came_with_preset || preset.is_none()) {
            self.compare_with(&setup);
            self.active_run.comparison.side = side;
        }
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

    /// Plays the run that was just loaded, with the captions and the comparison of its preset.
    fn start_new_run(&mut self, preset: Option<&Preset>) {
        if let Some(file) = preset.and_then(|preset| preset.file.as_deref()) {
            self.compare_as_in(file);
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

    /// Disables or enables one protocol rule, and restarts the run with the same actions.
    pub fn disable_rule(&mut self, id: &str, disabled: bool) {
        let mut scenario = self.active_run.run.scenario();
        self.active_run
            .panels
            .protocol
            .remove_hidden_params(&mut scenario.params);
        self.reopen(Rc::new(with_rule(scenario, id, disabled)));
    }

    /// Applies an intent from the settings panel or the top bar to one of two compared runs. Returns
    /// the intent if it is an ordinary one for the first run.
    pub fn change_setup(&mut self, side: Side, intent: Intent) -> Option<Intent> {
        match (side, intent) {
            (Side::Second, Intent::OpenScenario(scenario)) => {
                let first = self.active_run.run.scenario();
                let shared = with_setup(&first, &scenario);
                // Both runs share the seed, the network and the clients, so a change to those also
                // restarts the first run.
                if (shared.seed, shared.network, shared.clients)
                    != (first.seed, first.network, first.clients)
                {
                    self.reopen(Rc::new(shared));
                }
                self.compare_with(&scenario);
                self.active_run.comparison.side = Side::Second;
            }
            (Side::Second, Intent::DisableRule(id, disabled)) => {
                let scenario = (*self.active_run.focused().initial_scenario).clone();
                self.compare_with(&with_rule(scenario, id, disabled));
            }
            (Side::Second, Intent::SetParam(id, value)) => {
                let scenario = (*self.active_run.focused().initial_scenario).clone();
                self.compare_with(&sandbox::with_param(scenario, id, value));
            }
            (Side::Second, Intent::OpenSandbox(protocol)) => {
                let scenario = sandbox::scenario_like(protocol, self.active_run.focused());
                self.compare_with(&scenario);
            }
            (_, intent) => return Some(intent),
        }
        None
    }

    pub fn toggle_comparison(&mut self) {
        let active = &mut self.active_run;
        if active.comparison.second().is_some() {
            return active.comparison.close();
        }
        let setup =
            with_extra_node_if_valid(active.run.scenario(), active.panels.cluster.nodes.len());
        self.compare_with(&setup);
        self.active_run.comparison.side = Side::Second;
    }

    pub fn compare_with(&mut self, setup: &Scenario) {
        let active = &mut self.active_run;
        if let Err(error) = quorate_run::protocol_info(setup) {
            active.param_error =
                Some(error.after_change(&active.focused().initial_scenario.params, &setup.params));
            return;
        }
        match active.comparison.open_setup(setup, &active.run, self.clock) {
            Ok(()) => active.param_error = None,
            Err(error) => self.toasts.error(error),
        }
    }

    /// Opens the second run that a scenario file specifies for side-by-side comparison, if any.
    pub fn compare_as_in(&mut self, file: &ScenarioFile) {
        if let Some(setup) = file.compare_with.as_deref().and_then(catalog::by_id) {
            self.compare_with(&setup);
        }
    }
}

fn with_rule(mut scenario: Scenario, id: &str, disabled: bool) -> Scenario {
    scenario.disabled_rules.retain(|rule| rule != id);
    if disabled {
        scenario.disabled_rules.push(id.to_owned());
    }
    scenario
}
