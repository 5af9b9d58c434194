//! Draws network partitions.
//!
//! Two sides are separated by a zigzag line and, once their availability is known, tinted green or
//! red. Where no line can be drawn, the isolated components are outlined instead.
//!
//! A *component*, or side, is a set of nodes that can reach each other. It is *available* if it can
//! still commit writes.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::NodeSet;
use quorate_core::{key, msg};
use quorate_run::view_model::cut_off_components;

use super::{GroupKind, GroupOwner, NetworkView, ShapeGroup};
use crate::blocktree::BlockTreeLayout;
use crate::blocktree::lanes::MinerGroup;
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::labels::LabelPlacer;
use crate::layout::{Arrangement, CaptionSlot, Side, StageLayout};
use crate::partition::hull::{RegionOutline, component_region};
use crate::partition::line::partition_line;
use crate::picture::{Anchor, ColorToken, Paint, Shape, TINT_OPACITY, TextStyle};
use crate::text_metrics::text_width;

const MAX_COMPONENT_LABELS: usize = 4;

/// Returns the partition line, if there are exactly two components and the layout allows one.
fn two_way_partition_line(layout: &StageLayout, network: &NetworkView) -> Option<Vec<Point>> {
    match network.components[..] {
        [first, second] if layout.chart.is_none() && layout.log_grid.is_none() => {
            partition_line(layout, first, second)
        }
        _ => None,
    }
}

/// Returns the components to outline, each with whether it can make progress, if known. These are
/// both sides of a partition line, or otherwise the isolated components.
fn outlined_components(
    layout: &StageLayout,
    network: &NetworkView,
) -> Vec<(NodeSet, Option<bool>)> {
    // The log layout has no space for outlines, and node groups in a block tree already have them.
    if layout.log_grid.is_some() || layout.block_tree.is_some() {
        return Vec::new();
    }
    let has_line = two_way_partition_line(layout, network).is_some();
    match network.available.filter(|_| has_line) {
        Some(available) => {
            let is_available = |side: &NodeSet| !side.intersection(available).is_empty();
            let sides = network.components.iter();
            sides
                .map(|side| (*side, Some(is_available(side))))
                .collect()
        }
        None if has_line => Vec::new(),
        None => {
            let sides = cut_off_components(&network.components).iter();
            sides.map(|side| (*side, None)).collect()
        }
    }
}

/// Draws the component regions, which go behind the links.
pub(crate) fn draw_regions(layout: &StageLayout, network: &NetworkView) -> Vec<ShapeGroup> {
    // The intro shows only quorum highlights.
    if layout.arrangement == Arrangement::Intro {
        return Vec::new();
    }
    let sides = outlined_components(layout, network).into_iter();
    let regions = sides.filter_map(|(side, is_available)| draw_region(layout, side, is_available));
    regions.collect()
}

fn draw_region(
    layout: &StageLayout,
    side: NodeSet,
    is_available: Option<bool>,
) -> Option<ShapeGroup> {
    let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Component);
    let (color, soft_color) = match is_available {
        Some(true) => (ColorToken::Success, ColorToken::SuccessSoft),
        _ => (ColorToken::Danger, ColorToken::DangerSoft),
    };
    match component_region(layout, side)?.outline {
        hull @ RegionOutline::Hull { .. } => {
            let path = Outline::Path(hull.hull_path()?);
            let fill = match is_available {
                Some(_) => Paint::fill(color).with_opacity(TINT_OPACITY),
                None => Paint::fill(soft_color).with_opacity(0.6),
            };
            group.draw(path.clone(), fill);
            let border = Paint::line(color, 2.0).dashed(&[1.0, 7.0]).round_caps();
            group.draw(path, border);
        }
        // Draw all shapes in the border color, then slightly smaller in the fill color. What
        // remains of the first pass is the outline of their union.
        RegionOutline::Bridged {
            discs,
            corridors,
            width,
        } => {
            for (color, inset) in [(color, 0.0), (soft_color, 1.5)] {
                for corridor in &corridors {
                    let paint = Paint::line(color, width - 2.0 * inset).round_caps();
                    group.draw(Outline::Curve(*corridor), paint);
                }
                for disc in &discs {
                    group.draw(
                        Outline::Circle(disc.center, disc.r - inset),
                        Paint::fill(color),
                    );
                }
            }
        }
    }
    Some(group)
}

/// Draws the partition lines and component labels, which go in front of the links.
pub(crate) fn draw_overlay(
    layout: &StageLayout,
    network: &NetworkView,
    lang: Lang,
) -> Vec<ShapeGroup> {
    let lines = match &layout.block_tree {
        Some(tree) => lines_between_groups(layout, tree, network),
        None => two_way_partition_line(layout, network)
            .into_iter()
            .collect(),
    };
    let lines = lines.into_iter().map(|corners| {
        let paint = Paint::fill(ColorToken::DangerSoft).with_stroke(ColorToken::Danger, 1.5);
        ShapeGroup::new(GroupOwner::Stage, GroupKind::PartitionLine)
            .with_shape(Outline::Polygon(corners), paint)
    });
    let sides = outlined_components(layout, network)
        .into_iter()
        .take(MAX_COMPONENT_LABELS);
    let labels = sides.filter_map(|(side, is_available)| match is_available {
        Some(is_available) => draw_availability_label(layout, network, side, is_available, lang),
        None => draw_cut_off_label(layout, side, lang),
    });
    // If labels collide on a small stage, the larger component's label wins.
    let mut placer = LabelPlacer::default();
    for disc in &layout.nodes {
        placer.reserve(Rect::from_center(disc.center, disc.r * 1.9, disc.r * 1.9));
    }
    // Avoid captions beside nodes, which compete for the same space.
    let is_beside_node = |caption: &&CaptionSlot| matches!(caption.side, Side::Left | Side::Right);
    for caption in layout.captions.iter().flatten().filter(is_beside_node) {
        placer.reserve(caption.typical_bounds());
    }
    if let Some(chart) = layout.chart {
        placer.reserve(chart.coordinator_bounds());
    }
    let is_free = |group: &ShapeGroup| {
        let text_bounds = group.shapes.iter().filter_map(Shape::text_bounds);
        let text_bounds: Vec<Rect> = text_bounds.collect();
        let is_free = text_bounds.iter().all(|rect| placer.is_free(*rect));
        text_bounds
            .into_iter()
            .for_each(|rect| placer.reserve(rect));
        is_free
    };
    lines.chain(labels.filter(is_free)).collect()
}

/// Returns a partition line between each pair of adjacent node groups in different components.
fn lines_between_groups(
    layout: &StageLayout,
    tree: &BlockTreeLayout,
    network: &NetworkView,
) -> Vec<Vec<Point>> {
    let component = |group: &MinerGroup| {
        let mut components = network.components.iter();
        components.position(|component| !component.intersection(group.nodes).is_empty())
    };
    let pairs = tree.groups.windows(2);
    let separated = pairs.filter(|pair| component(&pair[0]) != component(&pair[1]));
    let lines = separated.filter_map(|pair| partition_line(layout, pair[0].nodes, pair[1].nodes));
    lines.collect()
}

/// Draws a label such as "3 nodes can commit" beside a component. Crashed nodes are not counted.
fn draw_availability_label(
    layout: &StageLayout,
    network: &NetworkView,
    side: NodeSet,
    is_available: bool,
    lang: Lang,
) -> Option<ShapeGroup> {
    let running = side.intersection(network.running).len();
    let discs: Vec<_> = side.iter().filter_map(|node| layout.node(node)).collect();
    let sum = discs
        .iter()
        .fold(point(0.0, 0.0), |sum, disc| sum + disc.center);
    let center = sum * (1.0 / (discs.len() as f64).max(1.0));
    let count = render(&msg!("stage.side.size", count = running), lang);
    let color = if is_available {
        ColorToken::Success
    } else {
        ColorToken::Danger
    };
    let has_leader = !side.intersection(network.leaders).is_empty();
    let status = match (is_available, network.lone_leader_role) {
        (true, Some(_)) if has_leader => msg!("stage.side.accepts_writes"),
        (true, None) => msg!("stage.side.can_commit"),
        (false, None) => msg!("stage.side.cannot_commit"),
        (true, Some(role)) => msg!("stage.side.can_elect", role = role),
        (false, Some(role)) => msg!("stage.side.cannot_elect", role = role),
    };
    let status = &render(&status, lang);
    let label_width = text_width(&count, 20.0).max(text_width(status, 14.0));
    let is_left = center.x < layout.center.x;
    let edges = discs.iter().map(|disc| {
        if is_left {
            disc.center.x - disc.r - 34.0
        } else {
            disc.center.x + disc.r + 34.0
        }
    });
    let x = if is_left {
        edges.fold(f64::INFINITY, f64::min)
    } else {
        edges.fold(0.0, f64::max)
    };
    // Move outwards if the partition line curves around this side.
    let line_corners = two_way_partition_line(layout, network)
        .unwrap_or_default()
        .into_iter();
    let nearby = line_corners
        .filter(|corner| (corner.y - center.y).abs() < 36.0 && (corner.x - x).abs() < 40.0);
    let x = nearby.fold(x, |x, corner| {
        if is_left {
            x.min(corner.x - 8.0)
        } else {
            x.max(corner.x + 8.0)
        }
    });
    // Without space for the label, the tint and the status line still convey the result.
    let space = if is_left {
        x
    } else {
        layout.viewport.width - x
    };
    if space < label_width + 4.0 {
        return None;
    }
    // Move below any client box that is in the way.
    let rect = Rect {
        x: if is_left { x - label_width } else { x },
        y: center.y - 20.0,
        w: label_width,
        h: 44.0,
    };
    let obstacles = layout.clients.iter().filter(|client| client.overlaps(rect));
    let y = obstacles.fold(center.y, |y, client| y.max(client.bottom() + 24.0));
    let anchor = if is_left { Anchor::End } else { Anchor::Start };
    let style = |size| TextStyle::new(size, anchor, color).bold().halo(5.0);
    let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::ComponentLabel);
    group.text(point(x, y), count, style(20.0));
    group.text(point(x, y + 18.0), status, style(14.0));
    Some(group)
}

/// Draws the "cut off" label of an isolated component.
fn draw_cut_off_label(layout: &StageLayout, side: NodeSet, lang: Lang) -> Option<ShapeGroup> {
    let text = t(lang, key!("stage.cut_off"));
    let label = component_region(layout, side)?.label;
    // Keep the label inside the viewport.
    let half = text_width(text, 13.0) / 2.0 + 4.0;
    let x = label
        .x
        .clamp(half, (layout.viewport.width - half).max(half));
    let y = label
        .y
        .clamp(14.0, (layout.viewport.height - 5.0).max(14.0));
    let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::ComponentLabel);
    let style = TextStyle::new(13.0, Anchor::Middle, ColorToken::Danger)
        .bold()
        .halo(7.0);
    group.text(point(x, y + 4.0), text, style);
    Some(group)
}
