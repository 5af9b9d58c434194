//! The simplified stage shown on a first visit: a ring of large nodes that show their stored
//! values, with the committed value in the center.

use quorate_core::i18n::{Lang, t};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_core::op::Command;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::LogViewModel;
use quorate_run::view_model::{ClusterView, NodeDetail};

use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, point};
use crate::layout::{Arrangement, Disc, StageLayout};
use crate::picture::{Anchor, ColorToken, Paint, TextStyle};
use crate::viewport::Viewport;

/// Top margin, as a fraction of the stage's height.
const TOP_MARGIN: f64 = 0.08;
const BOTTOM_MARGIN: f64 = 0.15;
/// Limits on the ring's radius, as fractions of the usable height and of the width.
const RING_RADIUS: (f64, f64) = (0.372, 0.3);
/// Limits on a node's radius, as fractions of the usable height and of the width.
const NODE_RADIUS: (f64, f64) = (0.105, 0.09);
/// The ring's width relative to its height.
const RING_ASPECT: f64 = 1.12;
/// How far the committed value moves towards the majority side of a partition, in ring radii.
const MAJORITY_SHIFT: f64 = 0.22;

pub(crate) fn intro_layout(viewport: Viewport, nodes: usize) -> StageLayout {
    let Viewport { width, height, .. } = viewport;
    let (top, usable_height) = (
        height * TOP_MARGIN,
        height * (1.0 - TOP_MARGIN - BOTTOM_MARGIN),
    );
    let ring_radius = (usable_height * RING_RADIUS.0).min(width * RING_RADIUS.1);
    let r = (usable_height * NODE_RADIUS.0).min(width * NODE_RADIUS.1);
    let center = point(width / 2.0, top + usable_height * 0.53);
    let position = |node: usize| {
        let angle = std::f64::consts::TAU * (node as f64 / nodes as f64 - 0.25);
        let offset = Point::polar(point(0.0, 0.0), angle, ring_radius);
        let position = center + point(offset.x * RING_ASPECT, offset.y);
        Disc {
            center: position,
            r,
        }
    };
    StageLayout {
        viewport,
        arrangement: Arrangement::Intro,
        nodes: (0..nodes).map(position).collect(),
        captions: vec![None; nodes],
        clients: Vec::new(),
        center,
        chart: None,
        log_grid: None,
        block_tree: None,
    }
}

pub(crate) fn draw(cluster: &ClusterView, layout: &StageLayout, lang: Lang) -> Vec<ShapeGroup> {
    let decided = cluster.counted_voters(Tally::is_decision);
    let voters = cluster.counted_voters(|_| true);
    let bodies = cluster.nodes.iter().filter_map(|node| {
        let color = if decided.contains(node.id) {
            ColorToken::Success
        } else if voters.contains(node.id) {
            ColorToken::Pending
        } else {
            ColorToken::Inactive
        };
        Some(draw_node(node, layout.node(node.id)?, color, lang))
    });
    draw_committed_value(cluster, layout)
        .into_iter()
        .chain(bodies)
        .collect()
}

fn draw_node(node: &NodeDetail, disc: Disc, color: ColorToken, lang: Lang) -> ShapeGroup {
    let Disc { center, r } = disc;
    let border_width = (r * 0.1).max(2.0);
    let mut group = ShapeGroup::new(node.id, GroupKind::Body);
    let is_running = node.status != NodeStatus::Down;
    let paint = match color {
        _ if !is_running => {
            let background = Paint::fill(ColorToken::Background);
            background
                .with_stroke(ColorToken::Inactive, border_width)
                .dashed(&[9.0, 8.0])
        }
        ColorToken::Success => {
            Paint::fill(ColorToken::Success).with_stroke(ColorToken::Success, border_width)
        }
        color => Paint::fill(ColorToken::Panel).with_stroke(color, border_width),
    };
    group.draw(Outline::Circle(center, r), paint);
    let color = match color {
        _ if !is_running => ColorToken::Inactive,
        ColorToken::Success => ColorToken::Background,
        _ => ColorToken::Foreground,
    };
    let value = stored_value(node).map_or_else(String::new, |value| value.to_string());
    let style = TextStyle::new(r * 0.76, Anchor::Middle, color).halo(0.0);
    group.text(center + point(0.0, r * 0.26), value, style.bold());
    if !is_running {
        let style =
            TextStyle::new((r * 0.4).max(13.0), Anchor::Middle, ColorToken::Danger).halo(0.0);
        let baseline = center + point(0.0, r * 0.74);
        group.text(baseline, t(lang, key!("intro.off")), style.bold());
    }
    group
}

/// Draws the committed value in the center, shifted towards the majority during a partition.
fn draw_committed_value(cluster: &ClusterView, layout: &StageLayout) -> Option<ShapeGroup> {
    let value = committed_value(cluster)?;
    let has_majority = usize::from(cluster.running_nodes().len()) * 2 > cluster.nodes.len();
    let mut sides = cluster.components.iter();
    let majority_side = sides.find(|side| {
        usize::from(side.intersection(cluster.running_nodes()).len()) * 2 > cluster.nodes.len()
    });
    let (position, is_available) = match (cluster.is_partitioned(), majority_side) {
        (false, _) => (layout.center, has_majority),
        (true, Some(majority_side)) => {
            let discs = majority_side.iter().filter_map(|node| layout.node(node));
            let sum = discs.fold(point(0.0, 0.0), |sum, disc| {
                sum + (disc.center - layout.center)
            });
            let ring_radius = layout.node(NodeId(0))?.center.distance(layout.center);
            (
                layout.center + sum.normalize() * (ring_radius * MAJORITY_SHIFT),
                true,
            )
        }
        // With no majority side, the partition line runs through the center.
        (true, None) => return None,
    };
    let just_committed = cluster.tallies.iter().any(|view| view.tally.is_decision());
    let color = match (is_available, just_committed) {
        (false, _) => ColorToken::Pending,
        (true, true) => ColorToken::Success,
        (true, false) => ColorToken::Foreground,
    };
    let size = layout.node_radius() * 1.75;
    let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::CommittedValue);
    let style = TextStyle::new(size, Anchor::Middle, color).halo(size * 0.14);
    group.text(
        position + point(0.0, size * 0.35),
        value.to_string(),
        style.bold(),
    );
    Some(group)
}

/// Returns the last value in the node's log, whether or not it is committed.
fn stored_value(node: &NodeDetail) -> Option<u32> {
    last_written(node.view.log.as_ref()?, u32::MAX)
}

/// Returns the last value that any node knows to be committed.
pub fn committed_value(cluster: &ClusterView) -> Option<u32> {
    let logs = cluster
        .nodes
        .iter()
        .filter_map(|node| node.view.log.as_ref());
    let most_committed = logs.max_by_key(|log| log.commit_index)?;
    last_written(most_committed, most_committed.commit_index)
}

fn last_written(log: &LogViewModel, end_slot: u32) -> Option<u32> {
    let slots = (log.first_slot..).zip(&log.entries);
    let prefix = slots.take_while(|(slot, _)| *slot < end_slot);
    prefix.fold(None, |last, (_, entry)| match entry.command {
        Command::Write { value, .. } => Some(value),
        _ => last,
    })
}
