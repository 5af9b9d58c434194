//! The branches dialog: renaming, deleting and restoring branches.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::{BranchId, Run};

use super::compare::Comparison;
use crate::BranchIntent;

/// State of the branches dialog.
#[derive(Clone, Copy, PartialEq, Default)]
pub struct BranchDialogState {
    /// The branch whose name is being edited.
    pub renaming: Option<BranchId>,
    /// Whether a branch has been deleted and can be restored.
    pub can_restore: bool,
}

impl BranchDialogState {
    /// Applies an edit to the branches of `run`. Deleting and restoring renumber the branches, so
    /// they also close any side-by-side comparison of two branches.
    pub(crate) fn edit(
        &mut self,
        intent: BranchIntent,
        run: &mut Run,
        comparison: &mut Comparison,
    ) -> Result<(), LocalizedMsg> {
        match intent {
            BranchIntent::EditName(branch) => self.renaming = branch,
            BranchIntent::Rename(branch, name) => {
                self.renaming = None;
                run.rename_branch(branch, &name)?;
            }
            BranchIntent::Remove(branch) => {
                run.delete_branch(branch)?;
                self.can_restore = true;
                comparison.close_if_branch();
            }
            BranchIntent::Restore => {
                self.can_restore = false;
                if !run.restore_branch() {
                    return Err(msg!("branches.restore_failed"));
                }
                comparison.close_if_branch();
            }
            BranchIntent::Close | BranchIntent::Compare(_) => {}
        }
        Ok(())
    }
}
