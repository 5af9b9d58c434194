//! The branches dialog: renaming, deleting and restoring branches.

use quorate_core::localized::Say;
use quorate_core::say;
use quorate_run::Run;
use quorate_run::view_model::BranchId;

use super::compare::Comparison;
use crate::LaneIntent;

/// State of the branches dialog.
#[derive(Clone, Copy, PartialEq, Default)]
pub struct BranchSheet {
    renaming: Option<BranchId>,
    deleted: bool,
}

impl BranchSheet {
    /// The branch whose name is being edited.
    pub fn renaming(self) -> Option<BranchId> {
        self.renaming
    }

    /// Returns `true` if a deleted branch can be restored.
    pub fn can_restore(self) -> bool {
        self.deleted
    }

    /// Applies an edit to the branches of `run`. Deleting and restoring renumber the branches, which ends
    /// a comparison between two of them.
    pub(crate) fn edit(
        &mut self,
        intent: LaneIntent,
        run: &mut Run,
        comparison: &mut Comparison,
    ) -> Result<(), Say> {
        match intent {
            LaneIntent::Naming(branch) => self.renaming = branch,
            LaneIntent::Rename(branch, name) => {
                self.renaming = None;
                run.call_lane(branch, &name)?;
            }
            LaneIntent::Remove(branch) => {
                run.remove_lane(branch)?;
                self.deleted = true;
                comparison.close_if_branch();
            }
            LaneIntent::BringBack => {
                self.deleted = false;
                if !run.bring_back_lane() {
                    return Err(say!("branches.not_back"));
                }
                comparison.close_if_branch();
            }
            LaneIntent::Close | LaneIntent::Compare(_) => {}
        }
        Ok(())
    }
}
