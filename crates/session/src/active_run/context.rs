//! Resets UI state that is valid in only one branch or pane when the user switches to another. For
//! example, a selected message may not exist on another branch.
//!
//! Every command that can change the branch or the pane ends by calling
//! [`ActiveRun::sync_context`]. Opening another run needs no reset, because it creates a new
//! [`ActiveRun`].

use std::rc::Rc;

use quorate_core::ids::NodeSet;
use quorate_run::Run;
use quorate_sim::scenario::Scenario;

use super::ActiveRun;
use crate::{Pane, Selection};

/// The current branch and the selected pane, to which the user's commands and some toasts refer.
pub(super) struct CommandContext {
    id: CommandContextId,
    /// Identifies the current branch. The value comes from [`Run::branch_identity`].
    branch: Rc<()>,
    pane: Pane,
    /// The setup of the second pane, if that is selected.
    second_setup: Option<Rc<Scenario>>,
}

/// Identifies a [`CommandContext`] within one run. Every switch gets a new id, even a switch back.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct CommandContextId(u64);

impl CommandContext {
    pub(super) fn of_new_run(run: &Run) -> CommandContext {
        CommandContext {
            id: CommandContextId(0),
            branch: Rc::clone(run.branch_identity()),
            pane: Pane::First,
            second_setup: None,
        }
    }

    fn has_same_branch(&self, other: &CommandContext) -> bool {
        Rc::ptr_eq(&self.branch, &other.branch)
    }

    fn has_same_pane(&self, other: &CommandContext) -> bool {
        let setup = |context: &CommandContext| context.second_setup.as_ref().map(Rc::as_ptr);
        self.pane == other.pane && setup(self) == setup(other)
    }
}

impl ActiveRun {
    pub(crate) fn context_id(&self) -> CommandContextId {
        self.context.id
    }

    /// Resets what belonged to the previous branch or pane, if either has changed.
    pub(super) fn sync_context(&mut self) {
        let Some(old) = self.replace_context() else {
            return;
        };
        // Playback is reset only for another branch. Two compared setups share their time and their
        // actions, so selecting the other pane does not affect it.
        if !self.context.has_same_branch(&old) {
            self.play_state.forget_plans();
            self.clear_request_choice();
        }
        self.transient.param_error = None;
        if self.pointer().draft().is_some() {
            self.cancel_tool();
        }
        if let Some(key) = self.selected_key() {
            self.select_key(key);
        }
        let nodes = NodeSet::all(self.focused().panels().cluster.nodes.len() as u8);
        self.viewpoint.selection = match self.selection() {
            // Each branch and each pane numbers its own messages.
            Selection::Message(_) => Selection::Nothing,
            Selection::Nodes(picked) => Selection::Nodes(picked.intersection(nodes)),
            selection if self.contains(selection) => selection,
            _ => Selection::Nothing,
        };
    }

    /// Records that an action has started a new branch, without resetting anything. The new branch
    /// continues from the state on screen, so the selection and the active tool are still valid.
    pub(super) fn follow_fork(&mut self) {
        self.replace_context();
    }

    /// Updates the stored context. Returns the previous one if the branch or the pane has changed.
    fn replace_context(&mut self) -> Option<CommandContext> {
        let context = CommandContext {
            id: CommandContextId(self.context.id.0 + 1),
            branch: Rc::clone(self.run().branch_identity()),
            pane: self.selected_pane(),
            second_setup: self.document.second.clone().filter(|_| !self.is_focused()),
        };
        let is_same =
            context.has_same_branch(&self.context) && context.has_same_pane(&self.context);
        (!is_same).then(|| std::mem::replace(&mut self.context, context))
    }
}
