//! The two *panes* of a [comparison](super::compare), and which of them a command applies to.
//!
//! One pane is selected, and its run is the *focused* run. The panels describe the focused run, and
//! selections, steps, changes of the setup, searches, files and slides apply to it.
//!
//! Both panes always show the same simulated time. When two setups are compared, an action is
//! applied to both. When two branches are compared, each keeps its own actions.

use std::rc::Rc;

use quorate_core::i18n::TextKey;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_run::{Omission, Run};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_view::status::Status;

use crate::input::commands::heal_all;
use crate::{ActiveRun, Pane, Seek, Simulation};

impl Pane {
    pub fn other(self) -> Pane {
        match self {
            Pane::First => Pane::Second,
            Pane::Second => Pane::First,
        }
    }

    fn name(self) -> TextKey {
        match self {
            Pane::First => key!("compare.first"),
            Pane::Second => key!("compare.second"),
        }
    }
}

impl ActiveRun {
    /// Returns the selected pane, which the panels describe and commands apply to.
    pub fn selected_pane(&self) -> Pane {
        self.viewpoint.pane
    }

    /// Returns the pane that shows the first run, which is the one that owns the branches.
    ///
    /// When two setups are compared, that is always [`Pane::First`]. When two branches are
    /// compared, it is the selected pane, because selecting a pane switches the first run to that
    /// pane's branch.
    pub fn own_pane(&self) -> Pane {
        match self.compared_branch() {
            Some(_) => self.selected_pane(),
            None => Pane::First,
        }
    }

    /// Returns the run that is shown in `pane`. Without a comparison, that is the first run.
    pub fn in_pane(&self, pane: Pane) -> &Simulation {
        let second = self.second().filter(|_| pane != self.own_pane());
        second.unwrap_or(&self.simulation)
    }

    /// Returns the status of the run in `pane`, without the parts that the extension hides.
    pub fn status_in(&self, pane: Pane) -> Status {
        match self.second().filter(|_| pane != self.own_pane()) {
            Some(second) => self.hidden().conceal(&second.panels().status, second.now()),
            None => self.status(),
        }
    }

    /// Returns the status of the run in `pane` without the layers that the extension hides, or `None` if
    /// nothing of it is left to show.
    pub fn visible_status(&self, pane: Pane) -> Option<Status> {
        self.status_in(pane)
            .without(self.constraints().hidden_layers)
    }

    /// Returns the first run and the one that it is compared with.
    pub(crate) fn simulations(&self) -> impl Iterator<Item = &Simulation> {
        std::iter::once(&self.simulation).chain(self.second())
    }

    /// Returns the run in the selected pane.
    pub fn focused(&self) -> &Simulation {
        self.in_pane(self.selected_pane())
    }

    /// Returns `true` if the first run is in the selected pane. That is always so unless two setups are
    /// compared and the second pane is selected.
    pub fn is_focused(&self) -> bool {
        self.second().is_none() || self.selected_pane() == self.own_pane()
    }

    /// Returns the scenario file of the focused run. The second run of a comparison has none.
    pub fn focused_file(&self) -> Option<&Rc<ScenarioFile>> {
        self.file().filter(|_| self.is_focused())
    }

    /// Moves the cursor of the second run if that is focused, and returns its new time.
    pub(crate) fn seek_focused_second(&mut self, seek: Seek) -> Option<Micros> {
        if self.is_focused() {
            return None;
        }
        let second = self.comparison.second_mut()?;
        seek.apply(second.run_mut());
        Some(second.now())
    }

    /// Selects a pane. Does nothing without a comparison.
    ///
    /// When two branches are compared, the first run switches to the branch in `pane`, and the
    /// branch that it leaves becomes the compared one. On screen, both branches stay where they
    /// are.
    pub(crate) fn select_pane(&mut self, pane: Pane) {
        if self.second().is_none() || pane == self.selected_pane() {
            return;
        }
        self.viewpoint.pane = pane;
        if let Some(branch) = &mut self.viewpoint.compared_branch {
            let first = self.simulation.run_mut();
            let now = first.position().at;
            first.switch_branch(std::mem::replace(branch, first.current_branch_id()));
            first.advance_bounded(now);
            self.rebuild_panels();
        }
        self.sync_context();
    }

    /// Returns a notice that a file or slide keeps only the selected pane, or `None` without a
    /// comparison.
    pub fn one_pane_notice(&self) -> Option<LocalizedMsg> {
        self.second()?;
        Some(msg!("compare.one_side", side = self.selected_pane().name()))
    }

    /// Returns the actions that repair all faults. When two setups are compared, actions apply to
    /// both clusters, so this includes the repairs that only the second one needs.
    pub fn repairs(&self) -> Vec<Action> {
        let mut repairs = heal_all(&self.panels().cluster);
        if self.document.second.is_some() {
            let mut others = heal_all(&self.in_pane(Pane::Second).panels().cluster);
            others.retain(|action| !repairs.contains(action));
            repairs.extend(others);
        }
        repairs
    }

    /// Performs `actions` as one group.
    ///
    /// Returns `Ok(Some(notice))` if they were performed only in part: the run rejected a later
    /// action of the group, or one of two compared setups skipped an action. For example, a cluster
    /// of three nodes skips killing node 5. Fails if nothing was performed, which includes the case
    /// that both setups reject the same action.
    pub(super) fn act(
        &mut self,
        actions: &[Action],
        is_omitted: Omission<'_>,
    ) -> Result<Option<LocalizedMsg>, LocalizedMsg> {
        if self.document.second.is_none() {
            let run = self.simulation.run_mut();
            let extent = |run: &Run| (run.current_branch_id(), run.schedule().len());
            let extent_before = extent(run);
            let result = run.act_omitting(actions, is_omitted);
            // The group ends at the first action that is rejected.
            let has_acted = extent(run) != extent_before;
            return if has_acted {
                Ok(result.err())
            } else {
                result.map(|()| None)
            };
        }
        if actions.contains(&Action::Manual(true)) {
            return Err(msg!("manual.not_while_compared"));
        }
        let mut trials =
            [Pane::First, Pane::Second].map(|pane| self.in_pane(pane).run().copy_to_cursor());
        let mut notice = None;
        for &action in actions {
            let (pane, reason) = match trials.each_mut().map(|run| run.act(action)) {
                [Ok(()), Ok(())] => continue,
                [Err(reason), Ok(())] => (Pane::First, reason),
                [Ok(()), Err(reason)] => (Pane::Second, reason),
                [Err(first), Err(second)] => {
                    return Err(if self.is_focused() { first } else { second });
                }
            };
            match (action, pane) {
                // These would make that pane's scenario invalid.
                (Action::OverrideRule { .. }, Pane::First) => return Err(reason),
                _ if action.chosen_replicas().is_some() => return Err(reason),
                // That pane has nothing to repair.
                (Action::Restart(_) | Action::Resume(_) | Action::HealAll, _) => {}
                _ => {
                    let skipped = msg!("compare.skipped", side = pane.name(), reason = reason);
                    notice.get_or_insert(skipped);
                }
            }
        }
        self.simulation.run_mut().act_or_skip(actions, is_omitted)?;
        Ok(notice)
    }
}
