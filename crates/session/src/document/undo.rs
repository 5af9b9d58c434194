//! The undo stack, and *bookmarks*: the saved states that the browser's Back button and a reload restore.

use std::iter;
use std::rc::Rc;

use serde::{Deserialize, Serialize};

use super::{RestorePoint, RunId};
use crate::side_panel::SidePanel;

/// The number of edits that can be undone.
const MAX_UNDO_STEPS: usize = 200;

#[derive(Clone, Default)]
pub(crate) struct UndoStack {
    /// What was open before each edit, oldest first.
    done: Vec<UndoStep>,
    /// What was open before each undo. The next edit clears it.
    undone: Vec<Rc<RestorePoint>>,
}

#[derive(Clone)]
pub(crate) struct UndoStep {
    pub point: Rc<RestorePoint>,
    /// The user's *own sandbox* (the run that they last explored freely) before the edit, unless it was on
    /// screen. An edit can make another run their own sandbox, and undo must reverse that too.
    pub own_sandbox: Option<Rc<Bookmark>>,
}

/// A restore point together with the undo stack and the side panel. It is saved when the user
/// leaves a history entry or their own sandbox, so that they find it unchanged when they return.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Bookmark {
    pub point: Rc<RestorePoint>,
    /// The undo stack, or `None` after a reload, since a whole stack may not fit in storage.
    #[serde(skip)]
    pub undo_stack: Option<UndoStack>,
    #[serde(skip)]
    pub side_panel: SidePanel,
}

impl Bookmark {
    pub(crate) fn run(&self) -> RunId {
        self.point.document.run
    }
}

impl UndoStack {
    pub(crate) fn record(&mut self, before: UndoStep) {
        self.undone.clear();
        if self.done.len() == MAX_UNDO_STEPS {
            self.done.remove(0);
        }
        self.done.push(before);
    }

    /// Records one undo step for each of the user's actions in `current`. This rebuilds the stack
    /// for a run that was opened without one, such as from a link or after a reload.
    pub(crate) fn record_actions(&mut self, current: &RestorePoint) {
        let last = current.before_last_action();
        let earlier = iter::successors(last, |point| point.before_last_action());
        let earlier: Vec<_> = earlier.take(MAX_UNDO_STEPS).collect();
        for point in earlier.into_iter().rev() {
            let own_sandbox = None;
            self.record(UndoStep { point, own_sandbox });
        }
    }

    /// Forgets the steps since `run` was opened.
    pub(crate) fn forget_edits_of(&mut self, run: RunId) {
        let mut steps = self.done.iter();
        let last_kept = steps.rposition(|step| step.point.document.run != run);
        self.done.truncate(last_kept.map_or(0, |index| index + 1));
        self.undone.clear();
    }

    /// Merges all undo steps of the current what-if into a single step that returns to `presented`.
    pub(crate) fn join_what_if(&mut self, presented: Rc<RestorePoint>) {
        let mut steps = self.done.iter();
        let start = steps.rposition(|step| step.point.document.presented.is_none());
        let first = self.done.drain(start.unwrap_or_default()..).next();
        self.done.push(UndoStep {
            point: presented,
            own_sandbox: first.and_then(|step| step.own_sandbox),
        });
    }

    /// Returns what undo would restore.
    pub(crate) fn last(&self) -> Option<&UndoStep> {
        self.done.last()
    }

    pub(crate) fn undo(&mut self, current: RestorePoint) -> Option<UndoStep> {
        let earlier = self.done.pop()?;
        self.undone.push(Rc::new(current));
        Some(earlier)
    }

    pub(crate) fn redo(&mut self, current: UndoStep) -> Option<Rc<RestorePoint>> {
        let later = self.undone.pop()?;
        self.done.push(current);
        Some(later)
    }
}
