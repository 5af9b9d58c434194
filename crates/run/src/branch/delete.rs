//! Deleting branches and restoring the last deleted one.

use quorate_core::localized::Say;
use quorate_core::say;
use quorate_sim::scenario::tree::BRANCHES_MAX;

use crate::tree::Run;
use crate::view_model::BranchId;

impl Run {
    /// Deletes a branch. Fails for the root branch and for a branch that has children.
    pub fn remove_lane(&mut self, branch: BranchId) -> Result<(), Say> {
        let number = branch.0 as usize;
        let Some(parting) = self.branches.get(number).and_then(|branch| branch.parting) else {
            return Err(say!("branches.first_stays"));
        };
        let left_it = |branch: &super::Branch| {
            branch
                .parting
                .is_some_and(|parting| parting.parent == number)
        };
        if self.branches.iter().any(left_it) {
            return Err(say!("branches.others_left"));
        }
        if self.current == number {
            self.switch_to(parting.parent);
        }
        self.removed = Some((number, self.take_out(number)));
        Ok(())
    }

    /// Restores the most recently deleted branch at its former index. Returns `false` if there is
    /// none or the branch limit is reached.
    pub fn bring_back_lane(&mut self) -> bool {
        if self.branches.len() >= BRANCHES_MAX {
            return false;
        }
        let Some((number, mut branch)) = self.removed.take() else {
            return false;
        };
        // The user asked for this branch, so protect it from eviction.
        branch.left_behind = false;
        let raise = |place: &mut usize| *place += usize::from(*place >= number);
        for branch in &mut self.branches {
            if let Some(parting) = &mut branch.parting {
                raise(&mut parting.parent);
            }
        }
        raise(&mut self.current);
        for (branch, _) in &mut self.undone {
            raise(branch);
        }
        self.branches.insert(number, branch);
        self.revision += 1;
        true
    }
}
