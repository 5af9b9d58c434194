//! Opens other runs, in place of the active one or beside it.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::params::ParamValue;
use quorate_run::BranchId;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::cluster_sizes::ClusterSizes;

use super::Player;
use crate::active_run::sandbox;
use crate::active_run::setup::SetupChange;
use crate::files::OpenedScenario;
use crate::playback::tour::Tour;
use crate::{BrowserEffect, Document, Edit, Pane, Panel, Simulation, View};

impl Player {
    /// Opens a document that is built in or has been validated, as one undo step. Panics if it is invalid.
    pub fn load(&mut self, document: Document) {
        self.edit(Edit::Open(Box::new(document)))
            .expect("the scenario is valid");
    }

    /// Replaces the run with a new run of `scenario`, unless the scenario is invalid. A comparison
    /// stays open, unless the old run's file had opened it.
    pub fn open_scenario(&mut self, scenario: Rc<Scenario>) {
        let old = &self.active_run;
        let came_with_file = old.file().is_some_and(|file| file.compare_with.is_some());
        let document = Document {
            second: old.document().second.clone().filter(|_| !came_with_file),
            ..Document::new(scenario)
        };
        if let Err(error) = self.start_over(Edit::Open(Box::new(document)), true) {
            self.toasts.error(error);
        }
    }

    /// Makes an edit that replaces the run, and keeps the layout and the selection where possible.
    /// With `skips_election`, a new sandbox opens just after its first election.
    pub(crate) fn start_over(
        &mut self,
        edit: Edit,
        skips_election: bool,
    ) -> Result<Option<LocalizedMsg>, LocalizedMsg> {
        let old = &self.active_run;
        let viewpoint = old.viewpoint();
        let needed_ring = old.panels().cluster.needs_ring();
        let had_actions = old.is_modified();
        let was_untouched = self.is_untouched_sandbox();
        if self.view == View::Present {
            // A focused drop-down list would consume the clicker's key presses.
            self.effects.push(BrowserEffect::BlurButton);
        }
        let notice = self.edit(edit)?;
        self.active_run.keep_looking(&viewpoint, needed_ring);
        self.active_run.resume_manual_mode();
        self.start_new_run();
        if skips_election && !self.active_run.run().is_manual() {
            self.skip_first_election();
        }
        // There is no need to offer a way back from one empty sandbox to another.
        let has_restarted = !sandbox::is_given_state(self.active_run.initial_scenario());
        if has_restarted && !(was_untouched && self.is_untouched_sandbox()) {
            self.toasts.offer_previous_run(msg!("toast.restarted"));
        } else if had_actions {
            self.toasts
                .offer_previous_run(msg!("toast.previous_run_kept"));
        }
        Ok(notice)
    }

    /// Changes the setup, as one undo step. In a comparison, a change that is not shared applies to the
    /// selected pane.
    pub(crate) fn change_setup(&mut self, change: SetupChange) -> Result<(), LocalizedMsg> {
        let old = &self.active_run;
        let notice;
        if change.target(old.document(), old.selected_pane()) == Pane::First {
            let replays_actions = change.replays_actions(old.document());
            let tour = old.tour().filter(|_| matches!(change, SetupChange::Reset));
            // Someone who chooses a protocol wants to see how it starts. After other changes, they have.
            let shows_election =
                matches!(change, SetupChange::Protocol(_)) && !self.reduced_motion();
            notice = self.start_over(Edit::Setup(change), !replays_actions && !shows_election)?;
            self.active_run
                .set_tour(tour.map(|tour| Tour::new(tour.end)));
        } else {
            notice = self.edit(Edit::Setup(change))?;

            self.toasts.clear();
        }
        if let Some(notice) = notice {
            self.toasts.offer_previous_run(notice);
        }
        Ok(())
    }

    /// Disables or enables a rule. On a presented run, that is a what-if, which goes on from the moment
    /// on screen.
    pub(crate) fn switch_rule(
        &mut self,
        id: &'static str,
        disabled: bool,
    ) -> Result<(), LocalizedMsg> {
        let change = SetupChange::Rule { id, disabled };
        let old = &self.active_run;
        let is_what_if = self.is_change_a_what_if();
        if !is_what_if || change.target(old.document(), old.selected_pane()) != Pane::First {
            return self.change_setup(change);
        }
        let (viewpoint, now) = (old.viewpoint(), old.now());
        let needed_ring = old.panels().cluster.needs_ring();
        self.edit(Edit::WhatIfSetup(change))?;
        match self.active_run.document().presented.clone() {
            // The presenter has switched the rule back.
            Some(presented) if self.active_run.what_if().is_none() => self.go_to(&presented)?,
            _ => self.replay_to(now),
        }
        self.active_run.keep_looking(&viewpoint, needed_ring);
        self.active_run.pause();
        self.side_panel.reset();
        Ok(())
    }

    /// Replaces the run with a preset, which inherits nothing from the old run.
    pub fn open_preset(&mut self, id: &str) {
        let Some(preset) = self.presets.by_id(id).cloned() else {
            return;
        };
        let had_actions = self.active_run.is_modified();
        self.load(Document::from_preset(&preset));
        self.active_run
            .set_layout(preset.layout.unwrap_or_default());
        self.start_new_run();

        match preset.narration_end {
            Some(end) if !sandbox::is_given_state(&preset.scenario) => self.start_tour(end),
            _ => self.show_description(!self.active_run.file_captions().is_empty()),
        }
        self.skip_first_election();
        if had_actions {
            self.toasts
                .offer_previous_run(msg!("toast.previous_run_kept"));
        }
    }

    /// Plays the run that was just opened. In a presentation, a prepared run waits for the clicker.
    fn start_new_run(&mut self) {
        let waits_for_presenter = self.view == View::Present && !self.is_idle_sandbox();
        let active = &mut self.active_run;
        if active.initial_scenario().initial_state.is_some() && active.panels().cluster.has_logs() {
            active.set_layout(LayoutName::Logs);
        }
        active.set_playing(
            !waits_for_presenter && !sandbox::is_given_state(active.initial_scenario()),
        );
        self.leave_guided_view();
    }

    /// Shows the run's description in the side panel, unless the run is better introduced by its captions
    /// (`prefers_captions`), its program's source or its initial state.
    fn show_description(&mut self, prefers_captions: bool) {
        let active = &self.active_run;
        if prefers_captions
            || active.program().is_some()
            || sandbox::is_given_state(active.initial_scenario())
        {
            self.side_panel.reset();
        } else {
            self.side_panel.open(Panel::Settings);
        }
        self.active_run.clear_selection();
    }

    pub(crate) fn open_file(&mut self, opened: OpenedScenario) -> Result<(), LocalizedMsg> {
        let document = Document::new(opened.file.scenario()).with_file(opened);
        self.start_over(Edit::Open(Box::new(document)), false)?;

        // The description comes with the results of the file's checks.
        self.show_description(false);
        self.announce_file();
        Ok(())
    }

    /// Records the file that the run on screen has just been opened from.
    pub fn attach_file(&mut self, opened: OpenedScenario) {
        let document = self.active_run.document().clone().with_file(opened);
        self.amend(Edit::Open(Box::new(document)))
            .expect("the run stays the same");
    }

    /// Applies the layout of the file that was just opened, shows its warnings, and offers to undo opening
    /// it.
    pub fn announce_file(&mut self) {
        let active = &mut self.active_run;
        if let Some(layout) = active.file().and_then(|file| file.layout) {
            active.set_layout(layout);
        }
        if active
            .opened_file()
            .is_some_and(OpenedScenario::has_warnings)
        {
            self.side_panel.open(Panel::Settings);
        }
        self.toasts.dismiss_undo_offers();
        self.toasts.offer_previous_run(msg!("file.opened"));
    }

    pub(crate) fn toggle_comparison(&mut self) -> Result<(), LocalizedMsg> {
        let active = &mut self.active_run;
        if active.compared_branch().is_some() {
            active.close_compared_branch();
        } else if active.document().second.is_some() {
            self.edit(Edit::Compare(None))?;
        } else {
            let setup = neighboring_setup(active.simulation());
            self.edit(Edit::Compare(Some(Rc::new(setup))))?;
            self.active_run.select_pane(Pane::Second);
        }

        Ok(())
    }

    /// Compares the current branch with `branch`. Returns `false` if that does not exist or is the current
    /// one.
    pub(crate) fn compare_with_branch(&mut self, branch: BranchId) -> Result<bool, LocalizedMsg> {
        let run = self.active_run.run();
        let document = self.active_run.document();
        if branch == run.current_branch_id() || branch.0 as usize >= document.branches.len() {
            return Ok(false);
        }
        if document.second.is_some() {
            self.edit(Edit::Compare(None))?;
        }
        self.active_run.compare_with_branch(branch);
        self.sync_comparison();

        Ok(true)
    }
}

/// Returns the second setup for a new comparison: the first setup with one size changed by one, so
/// that the two runs differ. It uses the first such change that is valid, which is usually one more
/// node.
fn neighboring_setup(first: &Simulation) -> Scenario {
    let scenario = first.run().scenario();
    let panels = first.panels();
    let steppers = ClusterSizes::new(&panels.protocol, &panels.cluster).steppers;
    let mut neighbors = steppers.iter().flat_map(|stepper| {
        let values = [Some(stepper.value + 1), stepper.value.checked_sub(1)];
        values.into_iter().flatten().map(|value| {
            let mut neighbor = scenario.clone();
            neighbor.set_param(stepper.param, ParamValue::Number(value));
            neighbor
        })
    });
    let valid = neighbors.find(|neighbor| quorate_run::build_protocol(neighbor).is_ok());
    valid.unwrap_or(scenario)
}
