//! Finds the repairs that reach a goal, such as committing a write.

use quorate_sim::action::Action;

use super::candidates::{SMALL_CLUSTER_SIZE, cyclic_windows};
use super::{CombinedRepair, OutOfBudget, Probe, Remedy};

impl Probe {
    /// Finds every single repair that `helps` or, failing that, one combination that does.
    pub(super) fn find_remedy(
        &mut self,
        helps: impl Fn(&mut Probe, &[Action]) -> Result<bool, OutOfBudget>,
    ) -> Result<Option<Remedy>, OutOfBudget> {
        let mut repairs = Vec::new();
        for (repair, actions) in self.single_repairs() {
            if helps(self, &actions)? {
                repairs.push(repair);
            }
        }
        if !repairs.is_empty() {
            return Ok(Some(Remedy::AnyOf(repairs)));
        }
        for (combined, actions) in self.combined_repairs() {
            if helps(self, &actions)?
                && let Some(repair) = self.narrow(combined, &helps)?
            {
                return Ok(Some(Remedy::Combined(repair)));
            }
        }
        Ok(None)
    }

    /// Checks that it does not matter which of a repair's candidates are revived, as it does if one
    /// has the only copy of a write or is the last in-sync replica. Otherwise, tries all of them.
    fn narrow(
        &mut self,
        repair: CombinedRepair,
        helps: impl Fn(&mut Probe, &[Action]) -> Result<bool, OutOfBudget>,
    ) -> Result<Option<CombinedRepair>, OutOfBudget> {
        let heal = repair.heal;
        let count = repair.count;
        let candidates = repair.candidates;
        let stride = if candidates.len() <= SMALL_CLUSTER_SIZE {
            1
        } else {
            count.max(1)
        };
        let choices = cyclic_windows(candidates, count).into_iter();
        for nodes in choices.step_by(stride.into()) {
            let (_, actions) = self.combined_repair(heal, nodes, candidates);
            if !helps(self, &actions)? {
                let (all, actions) = self.combined_repair(heal, candidates, candidates);
                return Ok(helps(self, &actions)?.then_some(all));
            }
        }
        Ok(Some(repair))
    }
}
