//! Where the user is looking, and the pair of a document and such a viewpoint.

use std::rc::Rc;

use quorate_core::op::Key;
use quorate_run::{BranchId, RunPosition};
use quorate_sim::scenario::file::LayoutName;
use quorate_sim::scenario::tree::{BranchAction, BranchTree};
use serde::{Deserialize, Serialize};

use super::Document;
use crate::playback::tour::Tour;
use crate::{ComparisonSide, Selection};

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct RestorePoint {
    pub document: Document,
    pub viewpoint: Viewpoint,
}

/// Where the user is looking. Undoing an action restores only the moment.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Viewpoint {
    pub moment: Moment,
    pub playing: bool,
    pub tour: Option<Tour>,
    pub layout: LayoutName,
    pub selection: Selection,
    pub key: Option<Key>,
}

/// A position among the branches of a document.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Moment {
    pub branch: BranchId,
    /// `None` stands for the end of the branch.
    pub cursor: Option<RunPosition>,
    /// The branch that is shown beside the current one.
    pub compared_branch: Option<BranchId>,
    /// The selected side of a comparison.
    pub side: ComparisonSide,
}

impl RestorePoint {
    /// Returns the tree of a run that shows this restore point.
    pub(crate) fn tree(&self) -> BranchTree {
        self.document.tree(self.viewpoint.moment.branch)
    }

    /// Returns the schedule of the current branch.
    pub(crate) fn actions(&self) -> &[BranchAction] {
        &self.document.branches[self.viewpoint.moment.branch.0 as usize].schedule
    }

    /// Returns the restore point from before the user's last action on the current branch.
    pub(super) fn before_last_action(&self) -> Option<Rc<RestorePoint>> {
        let (tree, cursor) = self.tree().before_last_action()?;
        let mut earlier = self.clone();
        let (document, moment) = (&mut earlier.document, &mut earlier.viewpoint.moment);
        // The branches that these refer to may be gone, or have other ids.
        if tree.branches.len() < document.branches.len() {
            (document.counterexample, moment.compared_branch) = (None, None);
        }
        document.branches = tree.branches.into();
        (moment.branch, moment.cursor) = (BranchId(tree.active as u32), Some(cursor));
        let presented = self.document.presented.clone();
        let presented = presented.filter(|presented| presented.actions() == earlier.actions());
        Some(presented.unwrap_or_else(|| Rc::new(earlier)))
    }
}
