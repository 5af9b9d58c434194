//! Describes the nodes and the clients.

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::placement::keys_label;
use quorate_protocol_api::view_model::RoleKind;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::{ClientDetail, Layer, NodeDetail, UnappliedWrite, describe_lease};

use super::{MAX_SEPARATE_NODES, Writer, group_nodes};
use crate::stage::{client, node_text};

impl Writer<'_> {
    pub(super) fn client(&self, client: &ClientDetail) -> String {
        let mut phrases = vec![client::name(client)];
        phrases.extend(client.result().text.into_iter().next());
        if let Some((_, node, _)) = client.pending {
            phrases.push(msg!("flow.request.sent_to.short", node = node));
        }
        if client.queued > 0 {
            phrases.push(msg!("stage.queued", count = client.queued as u64));
        }
        phrases.extend(self.side_name(client.id.into()));
        self.list(phrases)
    }

    /// Returns a node's name, followed by the phrases of its state.
    pub(super) fn node(&self, node: &NodeDetail) -> Vec<String> {
        let mut phrases = Vec::from_iter(node_text::status(node));
        phrases.extend(self.role(node));
        phrases.extend(node.standing.label());
        if self.cluster.load.is_some() {
            self.add_load(&mut phrases, node);
        } else if node_text::has_state(node) {
            self.add_state(&mut phrases, node);
        }
        self.add_keys(&mut phrases, node);
        self.add_place(&mut phrases, node);
        phrases.extend((node.skew_permille != 0).then(|| msg!("stage.skewed")));
        if self.is_paused {
            self.add_countdowns(&mut phrases, node);
        }
        // A protocol's own role and caption may repeat the name, the status or the value.
        let mut said = vec![self.say(&msg!("stage.node", node = node.id))];
        for phrase in phrases.iter().map(|it| self.say(it)) {
            if !said[0].starts_with(&phrase) && !said.contains(&phrase) {
                said.push(phrase);
            }
        }
        said
    }

    /// Returns one statement for each group of nodes in the same state, so that a listener need
    /// not hear every node. `nodes` holds each node's name and phrases. The result is empty for
    /// a small or too varied cluster.
    pub(super) fn summary(&self, nodes: &[Vec<String>]) -> Vec<String> {
        if nodes.len() <= MAX_SEPARATE_NODES {
            return Vec::new();
        }
        let state = |index: usize| &nodes[index][1..];
        let mut groups = group_nodes(NodeSet::all(nodes.len() as u8), &|a, b| {
            state(a) == state(b)
        });
        if groups.len() > MAX_SEPARATE_NODES {
            return Vec::new();
        }
        groups.retain(|(first, _)| !state(*first).is_empty());
        let describe = |(first, members): (usize, NodeSet)| {
            let state = LocalizedMsg::plain(state(first).join(&self.comma));
            self.titled(msg!("flow.side", nodes = members), vec![state])
        };
        groups.into_iter().map(describe).collect()
    }

    fn role(&self, node: &NodeDetail) -> Option<LocalizedMsg> {
        let role = node.labels.role.clone();
        match node.view.kind {
            _ if node.status == NodeStatus::Down || !self.cluster.shows(Layer::Roles) => None,
            // In a load test, every node coordinates some request.
            RoleKind::Coordinator | RoleKind::Follower if self.cluster.load.is_some() => None,
            _ if !node_text::has_state(node) => None,
            // Without a count, the stage says only what the node believes.
            _ if node.is_stale_leader && !self.counts.is_empty() => {
                Some(msg!("flow.role.stale", role = role))
            }
            _ => Some(role),
        }
    }

    fn add_state(&self, phrases: &mut Vec<LocalizedMsg>, node: &NodeDetail) {
        let (cluster, labels) = (self.cluster, &node.labels);
        let look = cluster.node_look(node, &self.counts);
        if node_text::is_two_faced(cluster, node, &look) {
            return;
        }
        phrases.extend(node_text::term(cluster, node).cloned());
        let caption =
            node_text::caption(cluster, node).filter(|it| Some(*it) != labels.value.as_ref());
        // The caption of a register's replica is its value with the version.
        let is_in_caption = |value: &LocalizedMsg| {
            caption.is_some_and(|it| self.say(it).starts_with(&format!("{} ", self.say(value))))
        };
        match &labels.value {
            Some(value) if is_in_caption(value) => {}
            Some(value) if labels.is_undecided() => phrases.push(msg!(
                "stage.last_decided",
                value = value.clone(),
                decided = cluster.vocabulary.decided
            )),
            Some(value) => phrases.push(value.clone()),
            None if labels.is_undecided() || self.layout == LayoutName::Logs => {}
            None if node_text::could_have_value(cluster, node) => phrases.push(msg!("flow.empty")),
            None => {}
        }
        phrases.extend(caption.cloned());
        if let Some(UnappliedWrite::Undecided(value)) = &labels.write {
            phrases.push(msg!("text_form.pending", value = value.clone()));
        }
        if node.status != NodeStatus::Down {
            phrases.extend(
                labels
                    .acceptor_notes()
                    .filter_map(|it| it.into_iter().next()),
            );
        }
        if cluster.shows(Layer::Votes) {
            phrases.extend(labels.vote.first().cloned());
        }
        // A row of the logs shows what its node lacks.
        if !(look.is_behind && self.layout == LayoutName::Logs) {
            phrases.extend(look.remark.into_iter().next());
        }
        // This comes last, since the notes above are about the node's other value.
        if let Some(UnappliedWrite::Lost(command)) = labels.write {
            phrases.push(match super::logs::erased(node) {
                Some(_) => msg!("text_form.erased", command = command),
                None => msg!("text_form.discarded", command = command),
            });
        }
    }

    fn add_load(&self, phrases: &mut Vec<LocalizedMsg>, node: &NodeDetail) {
        let Some(load) = self.cluster.load.as_ref() else {
            return;
        };
        let load = load.nodes[node.id.index()];
        let time = load.service_time;
        phrases.extend(time.map(|time| msg!("text_form.service_time", time = time)));
        if node.status != NodeStatus::Down {
            phrases.extend(load.busy_percent.map(|it| msg!("load.busy", percent = it)));
            phrases.push(crate::stage::load::queue_label(load));
        }
    }

    fn add_keys(&self, phrases: &mut Vec<LocalizedMsg>, node: &NodeDetail) {
        let Some(shards) = &self.cluster.shards else {
            return;
        };
        let keys = |is_awaited| {
            let held = shards.nodes[node.id.index()].iter();
            let keys = held.filter(|it| it.is_awaited == is_awaited);
            let keys = Vec::from_iter(keys.map(|it| it.key));
            (!keys.is_empty()).then(|| keys_label(keys))
        };
        phrases.extend(keys(false).map(|keys| msg!("text_form.keys", keys = keys)));
        phrases.extend(keys(true).map(|keys| msg!("text_form.keys.awaited", keys = keys)));
    }

    /// Adds what the drawing conveys by position: the node's place in a membership change, its row and column
    /// in a grid, its data center and its side.
    fn add_place(&self, phrases: &mut Vec<LocalizedMsg>, node: &NodeDetail) {
        let (cluster, id) = (self.cluster, node.id);
        if self.layout == LayoutName::Logs {
            let place = cluster.log_facts.place_in_change(id);
            phrases.extend(place.and_then(|it| it.into_iter().next()));
        }
        if let Some(width) = cluster.grid_width {
            phrases.push(msg!("stage.row", number = id.0 / width + 1));
            phrases.push(msg!("stage.column", number = id.0 % width + 1));
        }
        if let Some(index) = cluster.datacenters.iter().position(|it| it.contains(id)) {
            phrases.push(msg!("stage.datacenter", number = index as u32 + 1));
        }
        phrases.extend(self.side_name(id.into()));
    }

    fn add_countdowns(&self, phrases: &mut Vec<LocalizedMsg>, node: &NodeDetail) {
        let cluster = self.cluster;
        if cluster.shows_election_timers && cluster.shows(Layer::Timers) {
            for (timer, due) in &node.timers {
                phrases.push(msg!("stage.timer_due", timer = timer.clone(), time = *due));
            }
        }
        for lease in cluster.leases.iter().filter(|it| it.holder == node.id) {
            let [long, _] = describe_lease(*lease);
            phrases.push(long);
        }
    }
}
