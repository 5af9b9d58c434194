//! Which side of a [comparison](super::compare) a command applies to.
//!
//! One side is selected, and its run is the *focused* one. The panels describe it, and selections,
//! steps, changes of the setup, searches, files and slides apply to it. Time is shared. So are actions
//! if two setups are compared, while each of two branches has its own.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_sim::action::Action;

use crate::input::commands::heal_all;
use crate::{ActiveRun, ComparisonSide, Selection};

impl ComparisonSide {
    pub fn other(self) -> ComparisonSide {
        match self {
            ComparisonSide::First => ComparisonSide::Second,
            ComparisonSide::Second => ComparisonSide::First,
        }
    }

    fn name(self) -> TextKey {
        match self {
            ComparisonSide::First => key!("compare.first"),
            ComparisonSide::Second => key!("compare.second"),
        }
    }
}

impl ActiveRun {
    /// Returns the run that is shown on `side`. Without a comparison, that is this run.
    pub fn on_side(&self, side: ComparisonSide) -> &ActiveRun {
        match self.comparison.second() {
            Some(second) if side != self.comparison.own_side() => second,
            _ => self,
        }
    }

    /// Returns this run and the one that it is compared with.
    pub(crate) fn shown_runs(&self) -> impl Iterator<Item = &ActiveRun> {
        std::iter::once(self).chain(self.comparison.second())
    }

    /// Returns the run on the selected side.
    pub fn focused(&self) -> &ActiveRun {
        self.on_side(self.comparison.side)
    }

    /// Returns `true` unless the focused run is the second run of a comparison.
    pub fn is_focused(&self) -> bool {
        std::ptr::eq(self, self.focused())
    }

    /// Selects a side, if there are two.
    pub(crate) fn select_side(&mut self, side: ComparisonSide) {
        if self.comparison.second().is_none() || side == self.comparison.side {
            return;
        }
        self.comparison.switch_side(&mut self.run);
        if self.comparison.branch().is_some() {
            self.rebuild_panels(None);
        }
        self.on_focus_changed();
    }

    /// Forgets what referred to the run that was focused before.
    pub(crate) fn on_focus_changed(&mut self) {
        self.param_error = None;
        let is_valid = match self.selection {
            // Each run numbers its own messages.
            Selection::Message(_) => false,
            Selection::Nodes(_) => true,
            selection => self.contains(selection),
        };
        if !is_valid {
            self.selection = Selection::Nothing;
        }
    }

    /// Returns the notice for a file or slide, which has only the focused run of a comparison.
    pub fn one_side_notice(&self) -> Option<LocalizedMsg> {
        self.comparison.second()?;
        Some(msg!("compare.one_side", side = self.comparison.side.name()))
    }

    /// Returns the actions that repair every cluster which they reach.
    pub fn repairs(&self) -> Vec<Action> {
        let mut repairs = heal_all(&self.panels.cluster);
        if self.document.second.is_some() {
            let mut others = heal_all(&self.on_side(ComparisonSide::Second).panels.cluster);
            others.retain(|action| !repairs.contains(action));
            repairs.extend(others);
        }
        repairs
    }

    /// Performs actions as a group. The result says why one of them was left out or, if two setups are
    /// compared, why one side has skipped it. Each action must apply to at least one side.
    pub(super) fn act(&mut self, actions: &[Action]) -> Result<Option<LocalizedMsg>, LocalizedMsg> {
        if self.document.second.is_none() {
            let (branch, count) = (self.run.current_branch_id(), self.run.schedule().len());
            let result = self.run.act_as_group(actions);
            // The group ends at the first action that is rejected.
            let has_acted =
                (branch, count) != (self.run.current_branch_id(), self.run.schedule().len());
            return if has_acted {
                Ok(result.err())
            } else {
                result.map(|()| None)
            };
        }
        if actions.contains(&Action::Manual(true)) {
            return Err(msg!("manual.not_while_compared"));
        }
        let mut trials = [ComparisonSide::First, ComparisonSide::Second]
            .map(|side| self.on_side(side).run.copy_to_cursor());
        let mut notice = None;
        for &action in actions {
            let (side, reason) = match trials.each_mut().map(|run| run.act(action)) {
                [Ok(()), Ok(())] => continue,
                [Err(reason), Ok(())] => (ComparisonSide::First, reason),
                [Ok(()), Err(reason)] => (ComparisonSide::Second, reason),
                [Err(first), Err(second)] => {
                    return Err(if self.is_focused() { first } else { second });
                }
            };
            match (action, side) {
                // These would make that side's scenario invalid.
                (Action::OverrideRule { .. }, ComparisonSide::First) => return Err(reason),
                _ if action.chosen_replicas().is_some() => return Err(reason),
                // That side has nothing to repair.
                (Action::Restart(_) | Action::Resume(_) | Action::HealAll, _) => {}
                _ => {
                    let skipped = msg!("compare.skipped", side = side.name(), reason = reason);
                    notice.get_or_insert(skipped);
                }
            }
        }
        self.run.act_or_skip(actions)?;
        Ok(notice)
    }
}
