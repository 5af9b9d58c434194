//! Where the user is looking, and the restore points that keep it together with a document.

use std::rc::Rc;

use quorate_core::op::Key;
use quorate_run::{BranchId, RunPosition};
use quorate_sim::scenario::file::LayoutName;
use quorate_sim::scenario::tree::{BranchAction, BranchTree};
use serde::{Deserialize, Serialize};

use super::Document;
use crate::active_run::SavedPlayState;
use crate::{Pane, Selection};

/// Everything that is needed to show the same screen again.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct RestorePoint {
    pub document: Document,
    pub moment: Moment,
    pub viewpoint: Viewpoint,
    #[serde(rename = "transport")]
    pub play_state: SavedPlayState,
}

/// A branch of a document and a cursor position on it. Only restore points store this. For the open
/// document, the run itself has the position.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) struct Moment {
    pub branch: BranchId,
    /// The position on the branch, or `None` for its end.
    pub cursor: Option<RunPosition>,
}

/// The layout, the selection and what is compared.
///
/// Undo within the same run restores only `compared_branch` and `pane`, and leaves the other fields
/// as they are.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct Viewpoint {
    pub layout: LayoutName,
    pub selection: Selection,
    /// The key that the user has chosen, if keys are sharded.
    pub key: Option<Key>,
    /// The branch that is shown beside the current one.
    pub compared_branch: Option<BranchId>,
    /// The selected pane of a comparison.
    #[serde(rename = "side")]
    pub pane: Pane,
}

impl RestorePoint {
    /// Returns the scenario and all its branches, with this restore point's branch as the current one.
    pub(crate) fn tree(&self) -> BranchTree {
        self.document.tree(self.moment.branch)
    }

    /// Returns the schedule of the current branch.
    pub(crate) fn actions(&self) -> &[BranchAction] {
        &self.document.branches[self.moment.branch.0 as usize].schedule
    }

    /// Returns the restore point from [one undo step earlier](BranchTree::before_last_action).
    pub(super) fn before_last_action(&self) -> Option<Rc<RestorePoint>> {
        let (tree, cursor) = self.tree().before_last_action()?;
        let mut earlier = self.clone();
        // The branches that these refer to may be gone, or have other ids.
        if tree.branches.len() < self.document.branches.len() {
            earlier.document.counterexample = None;
            earlier.viewpoint.compared_branch = None;
        }
        earlier.document.branches = tree.branches.into();
        earlier.moment = Moment {
            branch: BranchId(tree.active as u32),
            cursor: Some(cursor),
        };
        let presented = self.document.presented.clone();
        let presented = presented.filter(|presented| presented.actions() == earlier.actions());
        Some(presented.unwrap_or_else(|| Rc::new(earlier)))
    }
}
