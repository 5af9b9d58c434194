//! Draws the tag above a node: its status, its role, and details such as its term.
//!
//! A tag is filled if the node stands out, as a leader or a crashed node does, and outlined otherwise.

use quorate_core::i18n::{render, t};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::RoleKind;
use quorate_view::{Layer, NodeDetail, Standing};

use super::node::{Label, NodePainter};
use super::{GroupKind, ShapeGroup, down_label};
use crate::geometry::Rect;
use crate::picture::{ColorToken, Paint};
use crate::text_metrics::{MIN_FONT_SIZE, shortenings};

impl NodePainter<'_> {
    pub(super) fn draw_tag(&self, node: &NodeDetail, place: Rect) -> Option<ShapeGroup> {
        let mut texts = self.tag_texts(node);
        let mut kind = GroupKind::Tag;
        let mut color = self.role_color(node);
        if self.focus.played == Some(node.id) {
            let you = t(self.lang, key!("play.you"));
            texts = texts.iter().map(|role| format!("{you} · {role}")).collect();
            texts.push(you.to_owned());
            kind = GroupKind::PlayerLabel;
            color = ColorToken::Foreground;
        }
        let filled = |fill| Paint::fill(fill).with_stroke(ColorToken::Background, 1.5);
        let (paint, ink) = match color {
            ColorToken::Inactive
                if node.status == NodeStatus::Down && node.standing.is_member() =>
            {
                (filled(ColorToken::Muted), ColorToken::Background)
            }
            ColorToken::Inactive | ColorToken::Muted => (
                Paint::fill(ColorToken::Panel).with_stroke(ColorToken::Inactive, 1.2),
                ColorToken::Foreground,
            ),
            color => (filled(color), ColorToken::Background),
        };
        let x = self.layout.nodes[node.id.index()].center.x;
        let label = Label::fit(texts, MIN_FONT_SIZE, place, x)?;
        Some(label.draw(ShapeGroup::new(node.id, kind), paint, ink))
    }

    /// Returns the wordings of a tag, longest first. The first parts are dropped first, since the
    /// node's badge and color convey them too.
    fn tag_texts(&self, node: &NodeDetail) -> Vec<String> {
        let parts = self.tag_parts(node);
        let join = |first: String, second: String| {
            let joined = msg!(
                "stage.and",
                first = first.as_str(),
                second = second.as_str()
            );
            render(&joined, self.lang)
        };
        let tails =
            (0..parts.len()).filter_map(|start| parts[start..].iter().cloned().reduce(join));
        let shortened = parts.iter().flat_map(|part| shortenings(part));
        tails.chain(shortened).collect()
    }

    pub(super) fn tag_parts(&self, node: &NodeDetail) -> Vec<String> {
        let role = self.notable_role(node);
        let parts = match node.status {
            NodeStatus::Down => [Some(down_label(node).into()), None],
            NodeStatus::Paused => [Some(msg!("stage.paused")), role],
            _ if node.is_byzantine() => [role, Some(msg!("stage.equivocates"))],
            _ if node.is_refusing => [Some(msg!("stage.refusing")), None],
            NodeStatus::Up => [role, None],
        };
        let details = self
            .details(node)
            .filter(|_| node.standing != Standing::Witness);
        // Nothing else matters about a node outside the cluster, unless it disrupts it with elections.
        let is_involved = node.standing.is_member() || node.view.kind == RoleKind::Candidate;
        let parts = parts.into_iter().flatten().chain(details);
        let parts = parts.filter(|_| is_involved);
        let parts = parts.chain(node.standing.label());
        parts.map(|part| render(&part, self.lang)).collect()
    }

    /// Returns what follows a node's role, such as its term.
    pub(super) fn details(&self, node: &NodeDetail) -> impl Iterator<Item = LocalizedMsg> {
        let term = node.labels.term.iter();
        let term = term.filter(|_| self.cluster.shows(Layer::Terms));
        term.chain(&node.labels.promise).cloned()
    }

    /// Returns the node's role, unless it is the one that most nodes have.
    fn notable_role(&self, node: &NodeDetail) -> Option<LocalizedMsg> {
        let role = node.labels.role.clone();
        match node.view.kind {
            RoleKind::Coordinator | RoleKind::Follower if self.cluster.load.is_some() => {
                Some(msg!("load.busy", percent = self.load(node)?.busy_percent?))
            }
            _ if !self.cluster.shows(Layer::Roles) => None,
            RoleKind::Follower | RoleKind::Voted => {
                let is_in_focus = [self.focus.selected, self.focus.played].contains(&Some(node.id));
                // Where services do part of the work, the other nodes are not replicas either.
                let is_specialized = node.is_service
                    || node.standing == Standing::Witness
                    || !self.cluster.unlinked_groups.is_empty();
                (is_in_focus || is_specialized).then_some(role)
            }
            _ => Some(role),
        }
    }
}
