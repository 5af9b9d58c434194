//! Draws a node: its numbered disc, the arcs that show its collected votes, its badge and its
//! caption.

use quorate_core::i18n::{Lang, t};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::{RoleKind, TallyView};
use quorate_run::view_model::{ClusterView, NodeDetail};

use super::vote_arcs::{self, VoteArcs, VoteState};
use super::{Badge, GroupKind, ShapeGroup, blocktree};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::caption::{CAPTION_FONT_SIZE, CaptionLine, captions};
use crate::layout::{Disc, Side, StageLayout};
use crate::picture::{Anchor, ColorToken, Paint, TextStyle};
use crate::text_metrics::text_width;

pub(crate) fn draw_all(cluster: &ClusterView, layout: &StageLayout, lang: Lang) -> Vec<ShapeGroup> {
    let deciding_nodes = cluster.counted_voters(Tally::is_decision);
    // The block tree layout shows votes through blocks instead of rings.
    let ring_tally = |id| {
        cluster
            .open_tally(id)
            .filter(|_| layout.block_tree.is_none())
    };
    let vote_ring = |id| ring_tally(id).and(layout.node(id)).map(vote_arcs::extent);
    let vote_rings: Vec<_> = cluster
        .nodes
        .iter()
        .filter_map(|node| Some((node.id, vote_ring(node.id)?)))
        .collect();
    let nodes = cluster
        .nodes
        .iter()
        .zip(captions(cluster, layout, &vote_rings, lang));
    let mut groups = Vec::with_capacity(4 * cluster.nodes.len());
    for (node, lines) in nodes {
        let Some(disc) = layout.node(node.id) else {
            continue;
        };
        let has_decided = deciding_nodes.contains(node.id);
        let branch_color = blocktree::node_border_color(layout, cluster, node.id);
        groups.push(draw_body(node, disc, branch_color, has_decided));
        groups.extend(ring_tally(node.id).map(|tally| draw_votes(node, disc, tally)));
        // Hide the check marks of late voters after a decision, because they would contradict the
        // decision's vote count. Nodes in the block tree layout have no check marks either.
        let is_decided = cluster
            .tally_near(node.id)
            .is_some_and(|view| view.tally.is_decision());
        let badge = Badge::for_node(node)
            .filter(|badge| *badge != Badge::Accepted || !(is_decided || branch_color.is_some()));
        groups.extend(badge.map(|badge| badge.draw(node, disc)));
        if !lines.is_empty() {
            // Many lines pass behind captions in the chart layout, so use a wider halo.
            let halo = if layout.chart.is_some() { 9.0 } else { 7.0 };
            groups.push(draw_caption(node, &lines, halo));
        }
    }
    groups
}

/// Draws the label "You" at the upper left of the node whose decisions the user makes.
pub fn draw_player_label(node: NodeId, layout: &StageLayout, lang: Lang) -> Option<ShapeGroup> {
    const PADDING: f64 = 7.0;
    let disc = layout.node(node)?;
    let text = t(lang, key!("play.you"));
    let center = disc.center + point(-0.6, -1.0) * disc.r;
    let width = text_width(text, CAPTION_FONT_SIZE) + 2.0 * PADDING;
    let bounds = Rect::from_center(center, width, CAPTION_FONT_SIZE + PADDING);
    let mut group = ShapeGroup::new(node, GroupKind::PlayerLabel).with_shape(
        Outline::Rect(bounds, bounds.h / 2.0),
        Paint::fill(ColorToken::Accent),
    );
    let style = TextStyle::new(CAPTION_FONT_SIZE, Anchor::Middle, ColorToken::Background);
    let baseline = center + point(0.0, CAPTION_FONT_SIZE * 0.36);
    group.text(baseline, text, style.bold().halo(0.0));
    Some(group)
}

/// Draws the disc and number. Green marks a decision, and amber a vote towards one.
/// `branch_color` is set in the block tree layout, to the color of the chain that the node follows.
fn draw_body(
    node: &NodeDetail,
    disc: Disc,
    branch_color: Option<ColorToken>,
    has_decided: bool,
) -> ShapeGroup {
    let Disc { center, r } = disc;
    let mut group = ShapeGroup::new(node.id, GroupKind::Body);
    let border_width = (r * 0.105).clamp(1.4, 3.5);
    let color = branch_color.unwrap_or(match node.view.kind {
        RoleKind::Follower => ColorToken::Inactive,
        RoleKind::Voted => ColorToken::Pending,
        other => ColorToken::from_semantic(other.color()),
    });
    let panel = Paint::fill(ColorToken::Panel);
    let paint = match node.status {
        NodeStatus::Up if has_decided => {
            Paint::fill(ColorToken::Success).with_stroke(ColorToken::Success, border_width)
        }
        NodeStatus::Up => panel.with_stroke(color, border_width),
        NodeStatus::Paused => panel
            .with_stroke(ColorToken::Pending, border_width)
            .dashed(&[9.0, 4.0]),
        NodeStatus::Down => {
            let background = Paint::fill(ColorToken::Background);
            background
                .with_stroke(ColorToken::Inactive, border_width)
                .dashed(&[5.0, 4.0])
        }
    };
    // External services are squares.
    let outline = if node.is_service {
        Outline::Rect(Rect::from_center(center, 1.8 * r, 1.8 * r), r * 0.25)
    } else {
        Outline::Circle(center, r)
    };
    group.draw(outline, paint);
    let font_size = if r >= 20.0 {
        (r * 0.62).max(15.0)
    } else {
        r * 0.82
    };
    let mut number_style = TextStyle::new(font_size, Anchor::Middle, ColorToken::Foreground)
        .bold()
        .halo(0.0);
    if has_decided && node.status == NodeStatus::Up {
        number_style.color = ColorToken::Background;
    }
    if node.status == NodeStatus::Down {
        let hatch = Outline::Lines(hatch(center, r - border_width / 2.0));
        group.draw(
            hatch,
            Paint::line(ColorToken::Inactive, 1.6).with_opacity(0.55),
        );
        number_style.color = ColorToken::Muted;
        number_style.halo = 4.0;
    }
    let baseline = center + point(0.0, font_size * 0.36);
    group.text(baseline, node.id.display_number().to_string(), number_style);
    group
}

/// Returns diagonal hatching lines clipped to a circle.
fn hatch(center: Point, r: f64) -> Vec<(Point, Point)> {
    const LINE_SPACING: f64 = 6.0;
    let direction = point(1.0, -1.0).normalize();
    let max_index = (r / LINE_SPACING) as i32;
    let line = |index: i32| {
        let offset = f64::from(index) * LINE_SPACING;
        let half_chord = direction * (r * r - offset * offset).sqrt();
        let center = center + direction.perp() * offset;
        (center - half_chord, center + half_chord)
    };
    (-max_index..=max_index).map(line).collect()
}

/// Draws the votes that the node has collected as arcs around it.
fn draw_votes(node: &NodeDetail, disc: Disc, tally: &TallyView) -> ShapeGroup {
    let arcs = VoteArcs::around(disc, tally);
    let mut group = ShapeGroup::new(node.id, GroupKind::Votes);
    for (vote, arc) in arcs.arcs {
        let paint = match vote {
            VoteState::Yes => Paint::line(ColorToken::Pending, arcs.width),
            VoteState::No => Paint::line(ColorToken::Danger, arcs.width).dashed(&[1.5, 5.0]),
            VoteState::Pending => Paint::line(ColorToken::Pending, 2.0),
            VoteState::Unavailable => Paint::line(ColorToken::Inactive, 2.0).dashed(&[0.5, 4.0]),
        };
        group.draw(Outline::CircularArc(arc), paint.round_caps());
    }
    if let Some((from, to)) = arcs.notch {
        let notch = Paint::line(ColorToken::Foreground, 2.2).round_caps();
        group.draw(Outline::line(from, to), notch);
    }
    group
}

fn draw_caption(node: &NodeDetail, lines: &[CaptionLine], halo: f64) -> ShapeGroup {
    let mut group = ShapeGroup::new(node.id, GroupKind::Caption);
    for line in lines {
        let anchor = match line.side {
            Side::Above | Side::Below => Anchor::Middle,
            Side::Left => Anchor::End,
            Side::Right => Anchor::Start,
        };
        let style = match (line.is_role, node.status) {
            (true, NodeStatus::Down) => {
                TextStyle::new(CAPTION_FONT_SIZE, anchor, ColorToken::Muted).bold()
            }
            (true, _) => TextStyle::new(CAPTION_FONT_SIZE, anchor, ColorToken::Foreground).bold(),
            (false, _) => TextStyle::new(CAPTION_FONT_SIZE, anchor, ColorToken::Muted),
        };
        group.text(line.baseline, line.text.as_str(), style.halo(halo));
    }
    group
}
