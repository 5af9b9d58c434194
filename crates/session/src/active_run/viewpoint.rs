//! Reads the viewpoint from the run on screen, and moves the run to one.

use quorate_sim::scenario::file::LayoutName;

use super::ActiveRun;
use crate::Selection;
use crate::document::{Moment, RestorePoint, Viewpoint};
use crate::playback::pacing::Pacing;

impl ActiveRun {
    pub(crate) fn restore_point(&self) -> RestorePoint {
        let mut branches = self.run.to_tree().branches;
        let replayed_ends = self.replay.iter().flat_map(|replay| replay.branch_ends());
        for (branch, end) in branches.iter_mut().zip(replayed_ends) {
            branch.end = *end;
        }
        let mut document = self.document.clone();
        document.branches = branches.into();
        RestorePoint {
            document,
            viewpoint: self.viewpoint(),
        }
    }

    /// Returns where the user is looking or, during a replay, is about to look.
    pub(crate) fn viewpoint(&self) -> Viewpoint {
        let replay = self.replay.as_ref();
        Viewpoint {
            moment: Moment {
                branch: self.run.current_branch_id(),
                cursor: replay.map_or(Some(self.run.position()), |replay| replay.target()),
                compared_branch: self.comparison.branch(),
                side: self.comparison.side,
            },
            // Without its stop, the playback that a clicker has started would never end.
            playing: self.playing && self.requested_stop.is_none() && !self.pauses_at_rest,
            tour: self.tour,
            layout: self.layout,
            selection: self.selection,
            key: self.selected_key,
        }
    }

    /// Gives the run the branches of the document, and starts the replay towards `moment`.
    pub(crate) fn go_to(&mut self, moment: &Moment) {
        let tree = self.document.tree(moment.branch);
        self.replay = Some(self.run.restore(&tree, moment.cursor));
        self.comparison.show(moment.compared_branch, moment.side);
        self.clear_request_choice();
        self.reset_hold();
        (self.pacing, self.requested_stop) = (Pacing::default(), None);
    }

    /// Adopts a viewpoint whose moment the run is at.
    pub(crate) fn look_from(&mut self, viewpoint: &Viewpoint) {
        let &Viewpoint {
            moment: _,
            playing,
            tour,
            layout,
            selection,
            key,
        } = viewpoint;
        (self.playing, self.tour, self.layout) = (playing, tour, layout);
        self.selected_key = key;
        self.selection = Some(selection)
            .filter(|selection| self.contains(*selection))
            .unwrap_or_default();
    }

    /// Adopts as much as fits of the viewpoint of a similar run. `needed_ring` says whether that run
    /// had something that only the ring shows.
    pub(crate) fn keep_looking(&mut self, old: &Viewpoint, needed_ring: bool) {
        let cluster = &self.panels.cluster;
        let hides_something_new = cluster.needs_ring() && !needed_ring;
        if (old.layout != LayoutName::Logs || cluster.has_logs()) && !hides_something_new {
            self.layout = old.layout;
        }
        if self.document.second.is_some() {
            self.select_side(old.moment.side);
        }
        if let Some(key) = old.key {
            self.select_key(key);
        }
        let is_endpoint = matches!(old.selection, Selection::Node(_) | Selection::Client(_));
        if is_endpoint && self.contains(old.selection) {
            self.selection = old.selection;
        }
    }
}
