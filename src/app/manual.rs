//! Where the page offers manual mode.

use quorate_session::{Selection, View};
use quorate_view::stage::manual::ManualView;
use yew::prelude::*;

use super::App;
use crate::waiting_list::waiting_list;

impl App {
    /// Returns `false` in a lesson and in an embedded page, which have no tools, and on a slide that was
    /// prepared in manual mode.
    pub(super) fn offers_manual_mode(&self) -> bool {
        let chrome = &self.session.active_run().constraints().chrome;
        self.session.view() != View::Guided && self.parent.is_none() && !chrome.hides_manual_mode
    }

    /// Returns what waits for the user, if manual mode is offered and on.
    pub(super) fn manual_view(&self) -> Option<&ManualView> {
        let cluster = &self.session.active_run().focused().panels().cluster;
        let manual = cluster.manual.as_ref();
        manual.filter(|_| self.offers_manual_mode())
    }

    pub(super) fn waiting_list(&self) -> Option<Html> {
        let active = self.session.active_run();
        let selected = match active.selection() {
            Selection::Node(node) => active.focused().panels().cluster.nodes.get(node.index()),
            _ => None,
        };
        Some(waiting_list(self.manual_view()?, selected, &self.context()))
    }
}
