//! Carries out [changes of the setup](crate::active_run::setup).

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_sim::action::TimedAction;
use quorate_sim::scenario::Scenario;

use super::Player;
use crate::active_run::compare::with_setup;
use crate::active_run::history::Checkpoint;
use crate::active_run::setup::{Environment, NewSetup, SetupChange};
use crate::{ActiveRun, BrowserEffect, View};

impl Player {
    /// Changes the setup, as one undo step. In a comparison, a change that is not shared applies to the
    /// selected side. A rejected change leaves the run as it is.
    pub(crate) fn change_setup(&mut self, change: &SetupChange) -> Result<(), LocalizedMsg> {
        if self.view == View::Present {
            // A focused list of protocols would take the clicker's keys.
            self.effects.push(BrowserEffect::BlurButton);
        }
        let active = &self.active_run;
        let is_compared = active.comparison.setup().is_some();
        let is_own = change.is_shared() || active.is_focused();
        let current = if is_own { active } else { active.focused() };
        let setup = match change.apply(current, is_compared) {
            Ok(setup) => setup,
            Err(error) => {
                let reason = change.explain(&error, &current.panels.protocol);
                self.active_run.param_error = Some(error);
                return Err(reason);
            }
        };
        let replays_actions = change.replays_actions(is_compared);
        let schedule: &[TimedAction] = if replays_actions {
            active.run.schedule()
        } else {
            &setup.scenario.schedule
        };
        check_chosen_replicas(&setup.scenario, schedule)?;
        let skipped_before = current.count_actions_without_target();
        let changed = if is_own {
            self.restart_with(&setup, replays_actions)?
        } else {
            self.replace_second_setup(&setup)?
        };
        let notice = setup.notice(changed, skipped_before);
        changed.displaced_params = setup.displaced_params;
        if let Some(notice) = notice {
            self.toasts.offer_previous_run(notice);
        }
        Ok(())
    }

    /// Replaces the run with one that has `setup`, and returns the new run.
    fn restart_with(
        &mut self,
        setup: &NewSetup,
        replays_actions: bool,
    ) -> Result<&mut ActiveRun, LocalizedMsg> {
        self.active_run.param_error = None;
        let old = &self.active_run;
        let was_untouched = self.is_untouched_sandbox();
        let run = if replays_actions {
            let mut scenario = with_setup(&setup.scenario, &old.run.scenario());
            Environment::of(&setup.scenario).apply_to(&mut scenario);
            let mut run = quorate_run::open(&scenario)?;
            run.inherit_user_actions(&old.run);
            run
        } else {
            quorate_run::open(&setup.scenario)?
        };
        let mut next = ActiveRun::new(Rc::new(setup.scenario.clone()), run);
        next.inherit_comparison(old, self.clock)?;
        next.inherit_view(old);
        self.start_over(next);
        if !replays_actions {
            self.skip_first_election();
        }
        // There is no need to offer a way back from one empty sandbox to another.
        if was_untouched && self.is_untouched_sandbox() {
            self.toasts.clear();
        }
        Ok(&mut self.active_run)
    }

    /// Gives the second side of a comparison `setup`, and returns its new run.
    fn replace_second_setup(&mut self, setup: &NewSetup) -> Result<&mut ActiveRun, LocalizedMsg> {
        let active = &mut self.active_run;
        let before = Checkpoint::of(active);
        active
            .comparison
            .open_setup(&setup.scenario, &active.run, self.clock)?;
        active.on_focus_changed();
        self.history.record_change(before, active);
        self.toasts.clear();
        let second = active.comparison.focused_second();
        Ok(second.expect("the second side is selected"))
    }
}

/// Checks that the requests of `schedule` can have their chosen replicas with this setup.
fn check_chosen_replicas(setup: &Scenario, schedule: &[TimedAction]) -> Result<(), LocalizedMsg> {
    let mut actions = schedule.iter().map(|entry| entry.action);
    if actions.all(|action| action.chosen_replicas().is_none()) {
        return Ok(());
    }
    let protocol = quorate_run::build_protocol(&Scenario {
        schedule: Vec::new(),
        ..setup.clone()
    })?;
    for entry in schedule {
        let result = entry.action.validate_replicas(&protocol);
        result.map_err(|reason| msg!("replicas.conflict", reason = reason))?;
    }
    Ok(())
}
