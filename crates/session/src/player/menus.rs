//! Opens and closes the menus, and lists the commands in a node's menu.

use quorate_core::ids::NodeId;
use quorate_protocol_api::host::NodeStatus;
use quorate_sim::action::Action;

use super::Player;
use crate::extension::{Controls, PanelDefault};
use crate::input::commands::toggle_pause;
use crate::{Intent, MenuId, Panel, PointerMode, Selection, View};

/// An item in the menu of a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeCommand {
    /// Injects a fault, or repairs one.
    Apply(Action),
    /// Sends the next request through the node.
    Receive(NodeId),
    Inspect,
}

impl From<NodeCommand> for Intent {
    fn from(command: NodeCommand) -> Intent {
        match command {
            NodeCommand::Apply(action) => Intent::ApplyAction(action),
            NodeCommand::Receive(node) => Intent::ChooseRecipient(Some(node)),
            NodeCommand::Inspect => Intent::InspectSelection,
        }
    }
}

impl Player {
    /// Returns the node whose menu is open, and the menu's items.
    pub fn node_menu(&self) -> Option<(NodeId, Vec<NodeCommand>)> {
        let active = &self.active_run;
        let node = active
            .selected_node()
            .filter(|_| self.open_menu == Some(MenuId::Node))?;
        let cluster = &active.focused().panels().cluster;
        let is_down = cluster.nodes.get(node.index())?.status == NodeStatus::Down;
        let tools = active.offered_tools().into_iter();
        let faults = tools
            .filter_map(|(_, action)| action)
            .chain(toggle_pause(cluster, node))
            .chain([Action::Isolate(node)])
            .filter(|action| !is_down || matches!(action, Action::Restart(_)));
        let mut commands: Vec<_> = faults.map(NodeCommand::Apply).collect();
        if self.has_client_buttons() && !is_down {
            commands.push(NodeCommand::Receive(node));
        }
        // An embedded page has no side panel, and an extension's panel does not give way.
        let is_taken = matches!(self.panel(), Some(Panel::Extension(..)))
            || matches!(active.constraints().chrome.panel, PanelDefault::Pinned(_));
        if self.embedded().is_none() && !is_taken {
            commands.push(NodeCommand::Inspect);
        }
        Some((node, commands))
    }

    /// Returns `true` if the clients have Write and Read buttons.
    pub fn has_client_buttons(&self) -> bool {
        let chrome = self.active_run.constraints().chrome;
        self.view != View::Guided && self.embedded().is_none() && chrome.offers(Controls::Requests)
    }

    pub(crate) fn click_node(&mut self, node: NodeId) {
        let active = &self.active_run;
        // In manual mode, a click shows the node's waiting messages, which a menu would cover.
        let shows_messages = active.offers_deliveries() && self.has_toolbar();
        let opens_menu = active.pointer() == PointerMode::Select && !shows_messages;
        let was_inspecting = self.side_panel.shows(active.selection());
        self.select(Selection::Node(node));
        // Opening the side panel would move the node away from the pointer.
        if !was_inspecting {
            self.side_panel.inspect(Selection::Nothing);
        }
        self.open_menu = opens_menu.then_some(MenuId::Node);
    }

    /// Closes the open menu before `intent` is applied, unless the user is still using the menu.
    ///
    /// Returns `true` if the caller must clear the selection after applying `intent`, because the node was
    /// selected only to open its menu. Otherwise the tools and keys would go on acting on that node.
    pub(crate) fn close_menu_for(&mut self, intent: &Intent) -> bool {
        // A phone has the buttons for single steps in this menu.
        let is_stepping = self.open_menu == Some(MenuId::Toolbar)
            && matches!(intent, Intent::StepForward | Intent::StepBack);
        if intent.is_incidental() || is_stepping {
            return false;
        }
        self.open_menu.take() == Some(MenuId::Node)
            && matches!(intent, Intent::ApplyAction(_) | Intent::ChooseRecipient(_))
            && self.shown_panel(false) != Some(Panel::Inspect)
    }
}
