//! Deleting branches and restoring the last deleted one.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_sim::scenario::tree::MAX_BRANCHES;

use crate::BranchId;
use crate::tree::Run;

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
        self.renumberings += 1;
        self.revision += 1;
        true
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{Micros, NodeId};
    use quorate_protocol_api::PropertyId;
    use quorate_sim::action::Action;

    use super::*;
    use crate::PropertyStatus;
    use crate::catalog;

    fn liveness(run: &Run) -> PropertyStatus {
        let mut properties = run.properties().into_iter();
        let answered = properties.find(|state| state.property.id == PropertyId::RequestsAnswered);
        answered
            .expect("the vote protocol has this property")
            .status
    }

    #[test]
    fn restored_branch_does_not_inherit_cached_diagnosis() {
        let mut scenario = catalog::vote("coordinator", 2);
        scenario.schedule = vec![catalog::write_at(200, 7)];
        let mut run = crate::open(&scenario).expect("the scenario is valid");
        let while_pending = Micros::from_millis(201);
        run.advance_to(while_pending);
        // The branches differ only in their action, and only the first loses its quorum.
        let node = NodeId(1);
        for action in [Action::Kill(node), Action::Skew { node, permille: 1 }] {
            run.switch_branch(BranchId(0));
            run.seek_to_time(Micros::from_millis(100));
            run.act(action).expect("the node is up");
            run.advance_to(while_pending);
        }
        run.delete_branch(BranchId(1))
            .expect("the branch is a leaf");
        assert_eq!(liveness(&run), PropertyStatus::Pending);

        assert!(run.restore_branch());
        run.switch_branch(BranchId(1));
        assert_eq!(liveness(&run), PropertyStatus::Blocked);
    }
}
