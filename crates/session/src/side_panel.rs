//! The state of the tabbed side panel.
//!
//! Inspecting an object shows the Inspect tab for as long as the object stays selected. The panel then
//! returns to the tab that the user had chosen.

use crate::{Panel, Selection};

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
enum Choice {
    /// The view decides whether the panel is open.
    #[default]
    Default,
    Open(Panel),
    Closed,
}

#[derive(Clone, Copy, Debug, Default)]
pub struct SidePanel {
    choice: Choice,
    /// While this is selected, the Inspect tab is shown instead of the chosen tab.
    inspected: Selection,
}

impl SidePanel {
    pub fn open(&mut self, tab: Panel) {
        self.choice = Choice::Open(tab);
        self.inspected = Selection::Nothing;
    }

    pub(crate) fn close(&mut self) {
        self.choice = Choice::Closed;
        self.inspected = Selection::Nothing;
    }

    /// Forgets the user's choice.
    pub fn reset(&mut self) {
        *self = SidePanel::default();
    }

    /// Shows the Inspect tab for as long as `selection` stays selected. An extension's panel is not replaced.
    pub(crate) fn inspect(&mut self, selection: Selection) {
        let keeps_tab = matches!(
            self.choice,
            Choice::Open(Panel::Inspect | Panel::Extension(..))
        );
        self.inspected = if keeps_tab {
            Selection::Nothing
        } else {
            selection
        };
    }

    /// Returns `true` if `selection` causes the Inspect tab to be shown.
    pub(crate) fn shows(self, selection: Selection) -> bool {
        self.inspected == selection
            && !matches!(selection, Selection::Nothing | Selection::Nodes(_))
    }

    /// Returns the tab that the user opened, unless `selection` causes the Inspect tab to be shown
    /// instead.
    pub(crate) fn chosen_tab(self, selection: Selection) -> Option<Panel> {
        match self.choice {
            Choice::Open(tab) if !self.shows(selection) => Some(tab),
            _ => None,
        }
    }

    /// Returns the tab on screen, or `None` if the panel is closed. `default` is the tab that is open
    /// until the user chooses.
    pub(crate) fn shown_tab(self, selection: Selection, default: Option<Panel>) -> Option<Panel> {
        match self.choice {
            _ if self.shows(selection) => Some(Panel::Inspect),
            Choice::Default => default,
            Choice::Open(tab) => Some(tab),
            Choice::Closed => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{NodeId, NodeSet};

    use super::*;

    const NODE: Selection = Selection::Node(NodeId(1));
    const OPEN_BY_DEFAULT: Option<Panel> = Some(Panel::Sequence);
    const CLOSED_BY_DEFAULT: Option<Panel> = None;

    #[test]
    fn default_applies_until_the_user_chooses() {
        let mut panel = SidePanel::default();
        assert_eq!(
            panel.shown_tab(NODE, OPEN_BY_DEFAULT),
            Some(Panel::Sequence)
        );
        assert_eq!(panel.shown_tab(NODE, CLOSED_BY_DEFAULT), None);
        panel.close();
        assert_eq!(panel.shown_tab(NODE, OPEN_BY_DEFAULT), None);
    }

    #[test]
    fn selection_covers_chosen_tab_until_it_is_cleared() {
        let mut panel = SidePanel::default();
        panel.open(Panel::Settings);
        panel.inspect(NODE);
        assert_eq!(panel.shown_tab(NODE, OPEN_BY_DEFAULT), Some(Panel::Inspect));
        for selection in [Selection::Nothing, Selection::Nodes(NodeSet::all(2))] {
            assert_eq!(
                panel.shown_tab(selection, OPEN_BY_DEFAULT),
                Some(Panel::Settings)
            );
        }
        panel.open(Panel::Sequence);
        assert_eq!(
            panel.shown_tab(NODE, OPEN_BY_DEFAULT),
            Some(Panel::Sequence)
        );
    }

    #[test]
    fn selection_opens_closed_panel_until_it_is_cleared() {
        let mut panel = SidePanel::default();
        panel.close();
        panel.inspect(NODE);
        assert_eq!(panel.shown_tab(NODE, OPEN_BY_DEFAULT), Some(Panel::Inspect));
        assert_eq!(panel.shown_tab(Selection::Nothing, OPEN_BY_DEFAULT), None);
    }
}
