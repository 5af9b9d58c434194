//! The request that the user has chosen to look back at.

use quorate_core::op::RequestId;
use quorate_run::BranchId;

use super::ActiveRun;

/// A choice, which lapses with the next action.
#[derive(Clone, Copy)]
pub(super) struct RequestChoice {
    id: RequestId,
    branch: BranchId,
    next_action_index: usize,
}

impl ActiveRun {
    pub(crate) fn show_request(&mut self, id: Option<RequestId>) {
        self.request_choice = id.map(|id| RequestChoice {
            id,
            branch: self.run.current_branch_id(),
            next_action_index: self.run.cursor().next_action_index,
        });
    }

    pub(super) fn chosen_request(&self) -> Option<RequestId> {
        let choice = self.request_choice?;
        let is_valid = choice.branch == self.run.current_branch_id()
            && choice.next_action_index == self.run.cursor().next_action_index
            && self.hidden().question_time().is_none();
        is_valid.then_some(choice.id)
    }
}
