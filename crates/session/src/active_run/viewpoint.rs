//! Makes a restore point of what is on screen, and returns to one.

use quorate_sim::scenario::file::LayoutName;

use super::ActiveRun;
use super::play_state::PlayState;
use crate::Selection;
use crate::document::{Moment, RestorePoint, Viewpoint};

impl ActiveRun {
    pub fn layout(&self) -> LayoutName {
        self.viewpoint.layout
    }

    pub fn set_layout(&mut self, layout: LayoutName) {
        self.viewpoint.layout = layout;
    }

    pub(crate) fn viewpoint(&self) -> Viewpoint {
        self.viewpoint
    }

    /// Returns a restore point for the current screen. During a replay, it has the replay's target
    /// instead of the position reached so far.
    pub(crate) fn restore_point(&self) -> RestorePoint {
        let run = self.run();
        let replay = self.replay.as_ref();
        let mut branches = run.to_tree().branches;
        let replayed_ends = replay.iter().flat_map(|replay| replay.branch_ends());
        for (branch, end) in branches.iter_mut().zip(replayed_ends) {
            branch.end = *end;
        }
        let mut document = self.document.clone();
        document.branches = branches.into();
        RestorePoint {
            document,
            moment: Moment {
                branch: run.current_branch_id(),
                cursor: replay.map_or(Some(run.position()), |replay| replay.target()),
            },
            viewpoint: self.viewpoint,
            play_state: self.play_state.save(),
        }
    }

    /// Restores the document's branches in the run, and starts a replay towards the position in
    /// `point`.
    ///
    /// Of the viewpoint in `point`, only the compared branch and the selected pane are restored.
    /// Call [`ActiveRun::look_from`] to restore the rest.
    pub(crate) fn go_to(&mut self, point: &RestorePoint) {
        let tree = self.document.tree(point.moment.branch);
        self.replay = Some(
            self.simulation
                .run_mut()
                .restore(&tree, point.moment.cursor),
        );
        self.viewpoint.compared_branch = point.viewpoint.compared_branch;
        self.viewpoint.pane = point.viewpoint.pane;
        self.comparison.invalidate();
        self.clear_request_choice();
        self.play_state.release_hold();
        self.play_state.forget_plans();
    }

    /// Restores the layout, the selection and the play state of `point`. Call this after
    /// [`ActiveRun::go_to`].
    pub(crate) fn look_from(&mut self, point: &RestorePoint) {
        self.cancel_tool();
        self.play_state = PlayState::restore(point.play_state);
        self.viewpoint = Viewpoint {
            // The comparison may have been closed since.
            compared_branch: self.viewpoint.compared_branch,
            pane: self.viewpoint.pane,
            ..point.viewpoint
        };
        // A selected message is kept without checking that it exists, because a replay or the
        // second run may not have simulated that far yet.
        let is_kept = match self.selection() {
            Selection::Message(_) => self.selected_pane() == point.viewpoint.pane,
            selection => self.contains(selection),
        };
        if !is_kept {
            self.clear_selection();
        }
    }

    /// Carries the layout, pane, key and selected node or client over from `old`, the viewpoint of
    /// the run that this one replaces. Each is kept only if it applies to this run.
    ///
    /// `needed_ring` is [`needs_ring`](quorate_view::stage::ClusterView::needs_ring) of the old run. If
    /// only the new run needs the ring, for example because it has shards, the old layout is not
    /// kept.
    pub(crate) fn keep_looking(&mut self, old: &Viewpoint, needed_ring: bool) {
        let cluster = &self.panels().cluster;
        let hides_something_new = cluster.needs_ring() && !needed_ring;
        if (old.layout != LayoutName::Logs || cluster.has_logs()) && !hides_something_new {
            self.viewpoint.layout = old.layout;
        }
        if self.document.second.is_some() {
            self.select_pane(old.pane);
        }
        if let Some(key) = old.key {
            self.select_key(key);
        }
        let is_endpoint = matches!(old.selection, Selection::Node(_) | Selection::Client(_));
        if is_endpoint && self.contains(old.selection) {
            self.viewpoint.selection = old.selection;
        }
    }
}
