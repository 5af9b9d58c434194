//! What the user has selected, and the tool with which they select.

use std::rc::Rc;

use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Key;
use quorate_protocol_api::view_model::FeaturedTool;
use quorate_sim::action::Action;
use quorate_view::diagram::message_detail;
use quorate_view::facts::rules::StepRules;

use super::ActiveRun;
use crate::input::commands::tool_action;
use crate::{PendingTool, PointerMode, Selection};

impl ActiveRun {
    pub fn selection(&self) -> Selection {
        self.viewpoint.selection
    }

    /// Returns the selected node, or `None` unless the selection is a single node.
    pub fn selected_node(&self) -> Option<NodeId> {
        self.selection().endpoint().and_then(Endpoint::node)
    }

    pub fn pointer(&self) -> PointerMode {
        self.transient.pointer
    }

    /// Returns the node that the user has chosen for the next request.
    pub fn recipient(&self) -> Option<NodeId> {
        // The other cluster of a comparison may be smaller.
        let recipient = self.transient.recipient;
        recipient.filter(|node| self.contains(Selection::Node(*node)))
    }

    /// Returns the node that gets the next request if its client can reach it: the chosen one or, in manual mode,
    /// the selected one.
    pub(crate) fn expected_recipient(&self) -> Option<NodeId> {
        let played = self.selected_node().filter(|_| self.offers_deliveries());
        self.recipient().or(played)
    }

    pub(crate) fn choose_recipient(&mut self, node: Option<NodeId>) {
        self.transient.recipient = node;
    }

    /// Returns the key that the user has chosen, if keys are sharded.
    pub fn selected_key(&self) -> Option<Key> {
        self.viewpoint.key
    }

    /// Returns `true` if `selection` names a node, client, link or message of the focused run.
    pub fn contains(&self, selection: Selection) -> bool {
        let run = self.focused().run();
        let world = &run.cursor().world;
        let has_endpoint = |endpoint| match endpoint {
            Endpoint::Node(node) => node.index() < world.nodes.len(),
            Endpoint::Client(client) => client.index() < world.clients.len(),
        };
        match selection {
            Selection::Node(node) => has_endpoint(Endpoint::Node(node)),
            Selection::Client(client) => has_endpoint(Endpoint::Client(client)),
            Selection::Link(from, to) => has_endpoint(from) && has_endpoint(to),
            Selection::Message(id) => message_detail(run, id).is_some(),
            Selection::Nothing => true,
            Selection::Nodes(_) => false,
        }
    }

    /// Returns the rules that a node checked in one step. That is the step that handles the selected message,
    /// the selected node's latest step, or else the latest step of any node.
    pub fn step_rules(&self) -> Option<Rc<StepRules>> {
        self.focused().step_rules(self.selection())
    }

    /// Selects an object, and returns `false` if it cannot be selected now.
    ///
    /// While the user is picking nodes, for example for a partition, selecting a node adds it to
    /// the picked set or removes it. Clients, links and messages cannot be selected then.
    pub(crate) fn select(&mut self, selection: Selection) -> bool {
        let picked = self.selection().nodes();
        self.viewpoint.selection = match selection {
            _ if !self.pointer().picks_nodes() => selection,
            Selection::Nodes(_) => selection,
            Selection::Node(node) if picked.contains(node) => {
                Selection::Nodes(picked.without(node))
            }
            Selection::Node(node) => Selection::Nodes(picked.with(node)),
            _ => return false,
        };
        true
    }

    pub fn clear_selection(&mut self) {
        self.viewpoint.selection = Selection::Nothing;
    }

    /// Selects `key`. Clears the selected key instead if `key` does not exist or the cluster is not
    /// sharded, since only a sharded cluster shows which key is selected.
    pub(crate) fn select_key(&mut self, key: Key) {
        let is_offered = self.focused().panels().cluster.shards.is_some() && key.0 < Key::COUNT;
        self.viewpoint.key = is_offered.then_some(key);
    }

    /// Returns the tools that the protocol has, each with what it would do to the selection.
    pub fn offered_tools(&self) -> Vec<(PendingTool, Option<Action>)> {
        let panels = self.focused().panels();
        let has_liars = panels.protocol.featured_tool == Some(FeaturedTool::Equivocation);
        let tools = [
            Some(PendingTool::Kill),
            Some(PendingTool::Cut),
            panels.cluster.can_vote_no.then_some(PendingTool::VoteNo),
            has_liars.then_some(PendingTool::Equivocate),
        ];
        let with_action = |tool| (tool, tool_action(&panels.cluster, tool, self.selection()));
        tools.into_iter().flatten().map(with_action).collect()
    }

    /// Returns the leader's commands for changing the membership, with their labels, or `None` if
    /// the protocol does not feature them. If two nodes both act as leader, the selected one is
    /// preferred.
    pub fn member_commands(&self) -> Option<Vec<(LocalizedMsg, Action)>> {
        let panels = self.focused().panels();
        if panels.protocol.featured_tool != Some(FeaturedTool::Members) {
            return None;
        }
        let candidates = self
            .selected_node()
            .into_iter()
            .chain(panels.cluster.coordinator);
        let mut candidates = candidates.filter_map(|node| panels.cluster.nodes.get(node.index()));
        let Some(leader) = candidates.find(|node| !node.admin_commands.is_empty()) else {
            return Some(Vec::new());
        };
        let node = leader.id;
        let commands = leader.admin_commands.iter().cloned();
        Some(
            commands
                .map(|(label, command)| (label, Action::Admin { node, command }))
                .collect(),
        )
    }

    pub(crate) fn arm(&mut self, tool: PendingTool) {
        self.transient.pointer = PointerMode::Armed(tool);
        self.transient.has_used_tool = false;
        self.clear_selection();
    }

    pub(crate) fn note_use_of_tool(&mut self) {
        self.transient.has_used_tool = true;
    }

    /// Returns `true` while the user picks nodes, or has activated a tool such as Kill and not used it yet.
    pub(crate) fn is_waiting_for_click(&self) -> bool {
        match self.pointer() {
            PointerMode::Select => false,
            PointerMode::Partition | PointerMode::Replicas(_) => true,
            PointerMode::Armed(_) => !self.transient.has_used_tool,
        }
    }

    pub(crate) fn disarm(&mut self) {
        if self.pointer().armed().is_some() {
            self.transient.pointer = PointerMode::Select;
        }
    }

    /// Deactivates any tool, stops picking nodes, and forgets the recipient of the next request.
    pub fn cancel_tool(&mut self) {
        self.choose_recipient(None);
        if self.pointer().picks_nodes() {
            self.pick_nodes_for(None);
        }
        self.disarm();
    }

    /// Enters `mode`, in which clicks pick a set of nodes, or leaves it and clears the selection with `None`.
    /// On entering, a set that was already picked is kept, and any other selection is cleared.
    pub(crate) fn pick_nodes_for(&mut self, mode: Option<PointerMode>) {
        if let Some(mode) = mode {
            self.transient.pointer = mode;
            if !matches!(self.selection(), Selection::Nodes(_)) {
                self.viewpoint.selection = Selection::Nodes(NodeSet::EMPTY);
            }
        } else {
            if self.pointer().picks_nodes() {
                self.transient.pointer = PointerMode::Select;
            }
            self.clear_selection();
        }
    }
}
