//! Deleting branches and restoring the last deleted one.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_sim::scenario::tree::MAX_BRANCHES;

use crate::tree::Run;
use crate::view_model::BranchId;

impl Run {
    /// Deletes a branch. Fails for the root branch and for a branch that has children.
    pub fn delete_branch(&mut self, branch: BranchId) -> Result<(), LocalizedMsg> {
        let index = branch.0 as usize;
        let Some(fork_point) = self
            .branches
            .get(index)
            .and_then(|branch| branch.fork_point)
        else {
            return Err(msg!("branches.cannot_delete_root"));
        };
        let is_child = |branch: &super::Branch| {
            branch
                .fork_point
                .is_some_and(|fork_point| fork_point.parent == index)
        };
        if self.branches.iter().any(is_child) {
            return Err(msg!("branches.has_children"));
        }
        if self.current == index {
            self.switch_to(fork_point.parent);
        }
        self.last_deleted = Some((index, self.remove_branch_at(index)));
        Ok(())
    }

    /// Restores the most recently deleted branch at its former index. Returns `false` if there is
    /// none or the branch limit is reached.
    pub fn restore_branch(&mut self) -> bool {
        if self.branches.len() >= MAX_BRANCHES {
            return false;
        }
        let Some((index, mut branch)) = self.last_deleted.take() else {
            return false;
        };
        // The user asked for this branch, so protect it from eviction.
        branch.evictable = false;
        let shift_up = |other_index: &mut usize| *other_index += usize::from(*other_index >= index);
        for branch in &mut self.branches {
            if let Some(fork_point) = &mut branch.fork_point {
                shift_up(&mut fork_point.parent);
            }
        }
        shift_up(&mut self.current);
        for (branch, _) in &mut self.redo_stack {
            shift_up(branch);
        }
        self.branches.insert(index, branch);
        self.revision += 1;
        true
    }
}
