//! Operations that replace the active run: changing its settings, undoing, comparing it with a
//! second run and replaying a counterexample.
//!
//! A *setup* is the part of a scenario in which two compared runs differ: the protocol, its
//! parameters and its disabled rules.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_run::catalog;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::ScenarioFile;

use super::Session;
use crate::active_run::compare::{with_extra_node_if_valid, with_setup};
use crate::active_run::sandbox;
use crate::files::OpenedScenario;
use crate::jobs::JobResult;
use crate::search::state::SearchTarget;
use crate::search::{CounterexampleReplay, SearchEvent, SearchIntent};
use crate::{
    ActiveRun, Activity, Announcement, BrowserEffect, Intent, Modal, Panel, Selection, Side, View,
};

impl Session {
    /// Replaces the run. Undo returns to the old one.
    pub(super) fn load(&mut self, next: ActiveRun) {
        // Undo can bring back an activity that the current view cannot show.
        match (&next.activity, self.view) {
            (Activity::Intro(_), View::Explore | View::Present) => self.return_to_view(View::Learn),
            (Activity::Practice(_) | Activity::Figure(_), View::Learn) => {
                self.enter_view(View::Explore);
            }
            _ => {}
        }
        if let Some(attempt) = self.active_run.activity.task_mut() {
            attempt.cancel_check(&mut self.effects);
        }
        self.history
            .park(std::mem::replace(&mut self.active_run, next));
        self.active_run.follow_view(self.view);
        self.search.end_verification(&mut self.effects);
        self.select_program_version();
        self.toasts.clear();
        self.effects.push(BrowserEffect::RunReplaced);
        self.resume_replay();
    }

    pub(super) fn restore_previous_run(&mut self) {
        if let Some(previous) = self.history.take_previous() {
            self.load(previous);
            self.history.reverse();
        }
    }

    /// Undoes the last action. If the run has no action to undo, returns to the previous run.
    pub(super) fn undo(&mut self) -> Result<(), LocalizedMsg> {
        if self.undo_figure_edit() {
            return Ok(());
        }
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

    pub(super) fn redo(&mut self) -> Result<(), LocalizedMsg> {
        if !self.history.redo_switches_run() && self.active_run.run.redo() {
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
    pub(super) fn reopen(&mut self, scenario: Rc<Scenario>) {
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
        // A change of settings can produce a scenario that equals a preset. The settings panel must
        // stay open in that case, so check that the library was open.
        let is_from_library = self.modal == Modal::Library && preset.is_some();
        let mut next = ActiveRun::new(scenario, run, self.active_run.position.clone());
        if is_from_library {
            next.recognize_figure(None);
            self.load(next);
            self.show_description();
        } else {
            next.inherit_view(&self.active_run);
            next.recognize_figure(None);
            // If the old run's file opened a side-by-side comparison, close it when another preset
            // is opened.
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
        }
        if let Some(file) = preset.and_then(|preset| preset.file) {
            self.compare_as_in(&file);
            self.active_run.source_file = Some(OpenedScenario::unchecked((*file).clone()));
        }
        self.active_run.playing = self.figure().is_none();
        self.modal.close(Modal::Library);
        if self.view == View::Learn {
            self.enter_view(View::Explore);
        }
        if !is_from_library && self.figure().is_none() {
            self.toasts.offer_previous_run(msg!("toast.restarted"));
        } else if had_actions {
            self.toasts
                .offer_previous_run(msg!("toast.previous_run_kept"));
        }
    }

    /// Shows the run's description. For a protocol written in Python, it appears under the editor
    /// instead of in the side panel. A figure shows its questions.
    pub(super) fn show_description(&mut self) {
        match self.active_run.program() {
            Some(_) => self.side_panel.reset(),
            None if self.figure().is_some() => self.side_panel.reset(),
            None => self.side_panel.open(Panel::Settings),
        }
        self.active_run.selection = Selection::Nothing;
    }

    /// Disables or enables one protocol rule, and restarts the run with the same actions.
    pub(super) fn disable_rule(&mut self, id: &str, disabled: bool) {
        let mut scenario = self.active_run.run.scenario();
        self.active_run
            .panels
            .protocol
            .remove_hidden_params(&mut scenario.params);
        self.reopen(Rc::new(with_rule(scenario, id, disabled)));
    }

    /// Applies an intent from the settings panel or the top bar to one of two compared runs.
    pub(super) fn change_setup(&mut self, side: Side, intent: Intent) {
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
            (_, intent) => self.apply(intent),
        }
    }

    pub(super) fn toggle_comparison(&mut self) {
        let active = &mut self.active_run;
        if active.comparison.second().is_some() {
            return active.comparison.close();
        }
        let setup =
            with_extra_node_if_valid(active.run.scenario(), active.panels.cluster.nodes.len());
        self.compare_with(&setup);
        self.active_run.comparison.side = Side::Second;
    }

    pub(super) fn compare_with(&mut self, setup: &Scenario) {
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
    pub(super) fn compare_as_in(&mut self, file: &ScenarioFile) {
        if let Some(setup) = file.compare_with.as_deref().and_then(catalog::by_id) {
            self.compare_with(&setup);
        }
    }

    pub(super) fn on_search(&mut self, intent: SearchIntent) -> Result<(), LocalizedMsg> {
        let (run, effects) = (&self.active_run.run, &mut self.effects);
        match intent {
            SearchIntent::Open => {
                let opened = self.search.open(run, effects);
                self.active_run.playing = false;
                let has_target = self.search.state().target.is_some();
                self.modal.set_open(Modal::Search, has_target);
                opened?;
            }
            SearchIntent::Close => self.modal.close(Modal::Search),
            SearchIntent::Configure => self.search.configure(run, effects)?,
            SearchIntent::VerifyProgram => self.verify_program()?,
            SearchIntent::Replay(index) => self.replay_counterexample(index)?,
            SearchIntent::GoToSearchedRun => {
                if let Some(target) = self.search.state().target.clone() {
                    self.modal.close(Modal::Search);
                    self.go_to_searched_run(&target)?;
                }
            }
            _ => self.search.control(intent, &mut self.job_ids, effects),
        }
        Ok(())
    }

    pub(super) fn on_search_slice_ended(&mut self, result: JobResult) {
        let now_ms = (self.clock)();
        match self
            .search
            .on_slice_ended(result, now_ms, &mut self.effects)
        {
            Some(SearchEvent::Notice(kind, text)) if self.modal != Modal::Search => {
                let open = Some((key!("search.show"), Intent::Search(SearchIntent::Open)));
                self.toasts.add(kind, text, open);
            }
            Some(SearchEvent::ProgramRefuted) => {
                self.cancel_replay();
                // Playing the counterexample closes the dialog. If it cannot be played, the dialog
                // lists its steps instead.
                self.modal.set_open(Modal::Search, true);
                if let Err(error) = self.replay_counterexample(0) {
                    self.toasts.error(error);
                }
            }
            Some(SearchEvent::Notice(..)) | None => {}
        }
    }

    fn verify_program(&mut self) -> Result<(), LocalizedMsg> {
        if self.active_run.editor.is_pending() {
            self.run_draft();
        }
        self.active_run.playing = false;
        self.modal.close(Modal::Search);
        let scenario = &self.active_run.initial_scenario;
        self.search
            .verify_program(scenario, &mut self.job_ids, &mut self.effects)
    }

    /// Plays a counterexample as a new branch of the run it was found in.
    fn replay_counterexample(&mut self, index: usize) -> Result<(), LocalizedMsg> {
        let state = self.search.state().clone();
        let (Some(counterexample), Some(target)) =
            (state.counterexamples.get(index), &state.target)
        else {
            return Ok(());
        };
        let Some(schedule) = &counterexample.schedule else {
            return Ok(());
        };
        let target = &target.for_replay(counterexample)?;
        self.go_to_searched_run(target)?;
        let (lang, active) = (self.preferences.lang, &mut self.active_run);
        let replay = CounterexampleReplay::add_as_branch(
            &mut active.run,
            target,
            counterexample,
            schedule,
            lang,
        )?;
        active.counterexample = Some(replay);
        // Rebuild the panels now, so that the next refresh does not announce the new branch with a
        // toast.
        active.rebuild_panels(None);
        active.selection = Selection::Nothing;
        active.playing = true;
        self.toasts.clear();
        self.modal.close(Modal::Search);
        Ok(())
    }

    /// Moves to the position at which the search started. Loads the searched run first, unless it
    /// is a branch of the current run.
    fn go_to_searched_run(&mut self, target: &SearchTarget) -> Result<(), LocalizedMsg> {
        if let Some(branch) = target.find_branch(&self.active_run.run) {
            self.seek(|run| {
                run.switch_branch(branch);
                run.seek_or_simulate(target.job.start_time);
            });
            return Ok(());
        }
        let mut run = quorate_run::open(&target.scenario)?;
        run.advance_bounded(target.job.start_time);
        let base = self.active_run.base_of(&target.scenario);
        let position = self.active_run.position.clone();
        self.load(ActiveRun::new(base, run, position));
        self.toasts.offer_previous_run(msg!("search.at_origin"));
        Ok(())
    }
}

fn with_rule(mut scenario: Scenario, id: &str, disabled: bool) -> Scenario {
    scenario.disabled_rules.retain(|rule| rule != id);
    if disabled {
        scenario.disabled_rules.push(id.to_owned());
    }
    scenario
}
