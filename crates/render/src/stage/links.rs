//! Draws network links: all healthy links as one faint path, and each faulty link on top of it.
//!
//! A *component* is a set of nodes that can reach each other. A *twin* is one of the honest copies
//! that together simulate a Byzantine node; each talks to different endpoints.

use quorate_core::i18n::TextKey;
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::msg;
use quorate_protocol_api::view_model::RoleKind;
use quorate_run::view_model::{ClusterView, LinkFault};
use quorate_sim::action::LinkOverride;

use super::{GroupKind, GroupOwner, ShapeGroup, partitions, vote_arcs};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::labels::LabelPlacer;
use crate::layout::{Arrangement, StageLayout};
use crate::picture::{Anchor, ColorToken, Paint, TextStyle};
use crate::text_metrics::text_width;

/// A link, with the smaller endpoint first.
type LinkEnds = (Endpoint, Endpoint);

/// The state that determines how links and partitions are drawn.
///
/// It changes less often than node state, so callers compare it to avoid redrawing. A cluster of
/// 100 nodes has about 5,000 links.
#[derive(Clone, PartialEq, Debug)]
pub struct NetworkView {
    /// The faulty links, sorted and without duplicates.
    faulty_links: Vec<(LinkEnds, LinkCondition)>,
    /// The sets of nodes that can reach each other.
    pub(super) components: Vec<NodeSet>,
    pub(super) running: NodeSet,
    /// The links between clients and the nodes that they are waiting for.
    pending_requests: Vec<LinkEnds>,
    /// The links of Byzantine nodes, grouped by the index of the twin that uses them.
    twin_links: Vec<Vec<LinkEnds>>,
    /// The nodes that can still make progress, if that is known and should be shown.
    pub(super) available: Option<NodeSet>,
    /// See [`ClusterView::lone_leader_role`].
    pub(super) lone_leader_role: Option<TextKey>,
    /// The nodes that believe they are the leader.
    pub(super) leaders: NodeSet,
}

/// The combined fault state of both directions of a link.
#[derive(Clone, Copy, PartialEq, Debug)]
enum LinkCondition {
    Cut,
    /// Only messages from the first endpoint to the second are dropped.
    CutOneWay(Endpoint, Endpoint),
    Degraded(LinkOverride),
}

/// In larger clusters, cuts between components are shown only by the components' outlines.
const MAX_NODES_FOR_ALL_CUTS: usize = 15;
/// With more faulty links than this, cut marks are omitted to avoid clutter.
const MAX_CUT_MARKS: usize = 14;
const LABEL_FONT_SIZE: f64 = 12.0;
/// In larger clusters, the mesh is so dense that any click would hit a link.
const MAX_CLICKABLE_MESH_NODES: usize = 12;

impl NetworkView {
    pub fn new(cluster: &ClusterView, available: Option<NodeSet>) -> NetworkView {
        let mut tallies = cluster.tallies.iter();
        let has_decided = tallies.any(|view| view.tally.is_decision());
        let pending_requests = cluster.clients.iter();
        let pending_requests = pending_requests.filter_map(|client| {
            // During a partition, the link also shows which side an idle client is on.
            let side = client.position.filter(|_| cluster.is_partitioned());
            let node = client.pending.map(|(_, node, _)| node).or(side)?;
            Some((client.id.into(), node.into()))
        });
        let mut twin_links: Vec<Vec<LinkEnds>> = Vec::new();
        for node in &cluster.nodes {
            for (twin, (endpoints, _)) in node.twins.iter().enumerate() {
                twin_links.resize(twin_links.len().max(twin + 1), Vec::new());
                let links = endpoints
                    .nodes
                    .iter()
                    .map(|endpoint| (node.id.into(), endpoint.into()));
                twin_links[twin].extend(links);
            }
        }
        let nodes = cluster.nodes.iter();
        let leaders = nodes.filter(|node| node.view.kind == RoleKind::Leader);
        NetworkView {
            faulty_links: merge_faults(&cluster.faults),
            running: cluster.running_nodes(),
            lone_leader_role: cluster.lone_leader_role,
            leaders: leaders.map(|node| node.id).collect(),
            components: cluster.components.clone(),
            pending_requests: pending_requests
                .map(|(a, b): LinkEnds| (a.min(b), a.max(b)))
                .collect(),
            twin_links,
            // Availability is shown only during a partition, and is redundant right after one side
            // has decided.
            available: available.filter(|_| cluster.is_partitioned() && !has_decided),
        }
    }

    /// Returns all visible links, sorted and without duplicates.
    pub fn visible_links(&self, layout: &StageLayout) -> Vec<LinkEnds> {
        let faulty = self.faulty_links.iter().map(|(link, _)| *link);
        let mut links: Vec<LinkEnds> = mesh(layout)
            .chain(self.pending_requests.clone())
            .chain(faulty)
            .collect();
        links.sort();
        links.dedup();
        links
    }

    /// Returns the links that respond to clicks. In a dense mesh, these are only faulty links and
    /// those of the selected node.
    pub fn clickable_links(
        &self,
        links: &[LinkEnds],
        layout: &StageLayout,
        selected: Option<NodeId>,
    ) -> Vec<LinkEnds> {
        let touches_selection =
            |(a, b): &LinkEnds| selected.is_some_and(|node| [*a, *b].contains(&node.into()));
        let is_sparse =
            layout.block_tree.is_none() && layout.nodes.len() <= MAX_CLICKABLE_MESH_NODES;
        let mut links = links.to_vec();
        links.retain(|link| is_sparse || self.is_faulty(*link) || touches_selection(link));
        links
    }

    fn is_faulty(&self, link: LinkEnds) -> bool {
        search_link(&self.faulty_links, link).is_ok()
    }

    fn crosses_partition(&self, (a, b): LinkEnds) -> bool {
        let (Endpoint::Node(a), Endpoint::Node(b)) = (a, b) else {
            return false;
        };
        let contains_both = |component: &NodeSet| component.contains(a) && component.contains(b);
        !self.components.iter().any(contains_both)
    }

    pub fn draw(&self, layout: &StageLayout, lang: Lang) -> Vec<ShapeGroup> {
        let mut groups = partitions::draw_regions(layout, self);
        let node_count = layout.nodes.len();
        let path =
            |links: &mut dyn Iterator<Item = LinkEnds>| Outline::Path(layout.links_path(links));
        let healthy_paint = match node_count {
            0..=8 => Paint::line(ColorToken::Border, 1.6),
            9..=20 => Paint::line(ColorToken::Border, 1.1),
            21..=40 => Paint::line(ColorToken::Border, 0.5).with_opacity(0.6),
            _ => Paint::line(ColorToken::Border, 0.5).with_opacity(0.18),
        };
        let is_healthy = |link: &LinkEnds| !self.is_faulty(*link);
        // In the block tree layout, nodes are too close together to draw the mesh.
        let is_block_tree = layout.block_tree.is_some();
        if !is_block_tree {
            let links = path(&mut mesh(layout).filter(is_healthy));
            groups.push(
                ShapeGroup::new(GroupOwner::Stage, GroupKind::Links)
                    .with_shape(links, healthy_paint),
            );
        }
        for (twin, links) in self.twin_links.iter().enumerate() {
            let paint = Paint::line(ColorToken::for_twin(twin), 5.0).with_opacity(0.35);
            let links = path(&mut links.iter().copied());
            groups.push(
                ShapeGroup::new(GroupOwner::Stage, GroupKind::TwinLinks).with_shape(links, paint),
            );
        }
        for link in self.pending_requests.iter().copied().filter(is_healthy) {
            let paint = Paint::line(ColorToken::Client, 1.6).dashed(&[2.0, 4.0]);
            let outline = path(&mut [link].into_iter());
            let owner = GroupOwner::Link(link.0, link.1);
            groups.push(
                ShapeGroup::new(owner, GroupKind::PendingRequest)
                    .with_shape(outline, paint.with_opacity(0.5)),
            );
        }
        // In a crowded layout, omit cuts that the component outlines already imply.
        let is_crowded = is_block_tree || node_count > MAX_NODES_FOR_ALL_CUTS;
        let faulty = self.faulty_links.iter().filter(|(link, condition)| {
            !is_crowded
                || !self.crosses_partition(*link)
                || matches!(condition, LinkCondition::Degraded(_))
        });
        // Draw all lines before any marks, so that no line crosses out a label.
        groups.extend(faulty.clone().map(|fault| draw_faulty_link(layout, *fault)));
        let mut labels = LabelPlacer::default();
        groups.extend(
            faulty.filter_map(|fault| self.draw_fault_mark(layout, *fault, &mut labels, lang)),
        );
        groups.extend(draw_own_vote_link(layout));
        groups.extend(partitions::draw_overlay(layout, self, lang));
        groups
    }

    /// Draws the label or symbol at the middle of a faulty link.
    fn draw_fault_mark(
        &self,
        layout: &StageLayout,
        (link, condition): (LinkEnds, LinkCondition),
        labels: &mut LabelPlacer,
        lang: Lang,
    ) -> Option<ShapeGroup> {
        let (midpoint, tangent) = layout.link_midpoint(link.0, link.1)?;
        if let LinkCondition::Degraded(degradation) = condition {
            // The block tree layout has no space for labels between nodes.
            if layout.block_tree.is_some() {
                return None;
            }
            let mut label =
                ShapeGroup::new(GroupOwner::Link(link.0, link.1), GroupKind::DegradedLink);
            let style = TextStyle::new(LABEL_FONT_SIZE, Anchor::Middle, ColorToken::Pending)
                .bold()
                .halo(7.0);
            let text = degradation_label(degradation, lang);
            let position = place_link_label(layout, labels, &text, (midpoint, tangent))?;
            label.text(position, text, style);
            return Some(label);
        }
        // The partition line already marks all links that it crosses.
        let has_partition_line = self.components.len() == 2 && self.crosses_partition(link);
        let is_cluttered =
            self.faulty_links.len() > MAX_CUT_MARKS && condition == LinkCondition::Cut;
        let mark = || draw_cut_mark(layout, link, condition, midpoint, tangent);
        (!has_partition_line && !is_cluttered).then(mark)
    }
}

/// Reserves space for a link's label and returns its baseline position: at the link's midpoint, or
/// else nearby, as clear as possible of the nodes and the rings of votes that they may get. Returns
/// `None` if other labels leave no space.
fn place_link_label(
    layout: &StageLayout,
    labels: &mut LabelPlacer,
    text: &str,
    (midpoint, tangent): (Point, Point),
) -> Option<Point> {
    let step = 0.8 * layout.node_radius();
    let preferred = midpoint + point(0.0, -6.0);
    let candidates = [0.0, 0.5, -0.5, 1.0, -1.0].into_iter().flat_map(|across| {
        [0.0, 0.5, -0.5, 1.0, -1.0, 1.5, -1.5, 2.0, -2.0]
            .map(|along| preferred + (tangent * along + tangent.perp() * across) * step)
    });
    let width = text_width(text, LABEL_FONT_SIZE);
    let bounds = |baseline: Point| {
        Rect::from_center(baseline + point(0.0, -4.0), width, LABEL_FONT_SIZE + 2.0)
    };
    let overlap = |baseline: Point| {
        let rings = layout.nodes.iter().map(|&disc| vote_arcs::extent(disc));
        rings
            .map(|ring| ring.r - bounds(baseline).distance(ring.center))
            .fold(0.0, f64::max)
    };
    let position = candidates
        .filter(|&baseline| labels.is_free(bounds(baseline)))
        // Of several equal candidates, `min_by` returns the first.
        .min_by(|&a, &b| overlap(a).total_cmp(&overlap(b)))?;
    labels.reserve(bounds(position));
    Some(position)
}

fn draw_faulty_link(
    layout: &StageLayout,
    (link, condition): (LinkEnds, LinkCondition),
) -> ShapeGroup {
    let (kind, paint) = match condition {
        LinkCondition::Degraded(_) => {
            // In the block tree layout, a slow link explains a fork but should not dominate the
            // picture.
            let opacity = if layout.block_tree.is_some() {
                0.4
            } else {
                1.0
            };
            let paint = Paint::line(ColorToken::Pending, 2.2).with_opacity(opacity);
            (GroupKind::DegradedLink, paint.dashed(&[8.0, 4.0, 2.0, 4.0]))
        }
        LinkCondition::Cut | LinkCondition::CutOneWay(..) => {
            let paint = match layout.nodes.len() {
                0..=8 => Paint::line(ColorToken::Danger, 1.3).with_opacity(0.6),
                _ => Paint::line(ColorToken::Danger, 0.8).with_opacity(0.4),
            };
            (GroupKind::CutLink, paint.dashed(&[3.0, 7.0]))
        }
    };
    let line = Outline::Path(layout.links_path([link]));
    ShapeGroup::new(GroupOwner::Link(link.0, link.1), kind).with_shape(line, paint)
}

fn mesh(layout: &StageLayout) -> impl Iterator<Item = LinkEnds> {
    let links = layout.links().into_iter();
    links.map(|(a, b)| (a.into(), b.into()))
}

/// Merges per-direction faults into one entry per link. A cut takes priority over degradation.
fn merge_faults(faults: &[LinkFault]) -> Vec<(LinkEnds, LinkCondition)> {
    let mut faulty: Vec<(LinkEnds, LinkCondition)> = Vec::new();
    for fault in faults {
        let link = (fault.from.min(fault.to), fault.from.max(fault.to));
        let existing = search_link(&faulty, link);
        let condition = match (fault.cut, existing.ok().map(|index| faulty[index].1)) {
            (true, Some(LinkCondition::CutOneWay(..))) => LinkCondition::Cut,
            (true, _) => LinkCondition::CutOneWay(fault.from, fault.to),
            (false, Some(LinkCondition::Cut | LinkCondition::CutOneWay(..))) => continue,
            (false, _) if fault.degradation == LinkOverride::default() => continue,
            (false, _) => LinkCondition::Degraded(fault.degradation),
        };
        match existing {
            Ok(index) => faulty[index].1 = condition,
            Err(index) => faulty.insert(index, (link, condition)),
        }
    }
    faulty
}

fn search_link(faulty: &[(LinkEnds, LinkCondition)], link: LinkEnds) -> Result<usize, usize> {
    faulty.binary_search_by(|(existing, _)| existing.cmp(&link))
}

/// In the chart layout, draws the line from the coordinator to the placeholder for its own vote.
fn draw_own_vote_link(layout: &StageLayout) -> Option<ShapeGroup> {
    let chart = layout.chart?;
    let own_vote = chart.own_vote?;
    let Arrangement::Chart { coordinator } = layout.arrangement else {
        return None;
    };
    let direction = (own_vote.center - chart.coordinator.center).normalize();
    let line = Outline::line(
        chart.coordinator.center + direction * chart.coordinator.r,
        own_vote.center - direction * own_vote.r,
    );
    let paint = Paint::line(ColorToken::Muted, 1.6)
        .dashed(&[1.0, 5.0])
        .round_caps();
    Some(ShapeGroup::new(coordinator?, GroupKind::Chart).with_shape(line, paint))
}

/// Draws a break symbol on a cut link. A one-way cut also gets an arrowhead at the end that no
/// longer receives.
fn draw_cut_mark(
    layout: &StageLayout,
    link: LinkEnds,
    condition: LinkCondition,
    midpoint: Point,
    tangent: Point,
) -> ShapeGroup {
    let mut group = ShapeGroup::new(GroupOwner::Link(link.0, link.1), GroupKind::CutLink);
    let mut break_position = midpoint;
    if let LinkCondition::CutOneWay(from, to) = condition
        && let Some((start, end)) = layout.link_endpoints(from, to)
    {
        let (end, direction) = match layout.link_curve(from, to) {
            Some(curve) if from < to => (curve.end, curve.tangent_at(1.0)),
            Some(curve) => (curve.start, curve.tangent_at(0.0) * -1.0),
            None => (end, (end - start).normalize()),
        };
        let tip = end - direction * 9.0;
        // On a short link, move the break symbol back so that it does not hide the arrowhead.
        let setback = (26.0 - tip.distance(midpoint)).max(0.0);
        break_position = midpoint - direction * setback.min(midpoint.distance(start) * 0.7);
        let base = tip - direction * 11.0;
        let side = direction.perp() * 5.5;
        let arrowhead = vec![tip, base + side, base - side];
        group.draw(Outline::Polygon(arrowhead), Paint::fill(ColorToken::Danger));
    }
    group.with_shape(
        break_symbol(break_position, tangent),
        Paint::line(ColorToken::Danger, 1.8).round_caps(),
    )
}

/// Returns two slanted strokes, like an axis break. A cross is reserved for lost messages.
fn break_symbol(center: Point, tangent: Point) -> Outline {
    let tangent = tangent.normalize();
    let slant = tangent.perp() * 6.0 + tangent * 2.5;
    let strokes = [-2.5, 2.5].map(|offset| {
        let midpoint = center + tangent * offset;
        (midpoint - slant, midpoint + slant)
    });
    Outline::Lines(strokes.to_vec())
}

fn degradation_label(degradation: LinkOverride, lang: Lang) -> String {
    let slow = degradation.slow_percent.map(|percent| {
        let message = match percent % 100 {
            0 => msg!("stage.slow_times", times = percent / 100),
            _ => msg!("stage.slow", percent = percent),
        };
        render(&message, lang)
    });
    let lossy = degradation.loss_permille.map(|loss_permille| {
        let percent = u32::from(loss_permille).div_ceil(10);
        render(&msg!("stage.lossy", percent = percent), lang)
    });
    let parts: Vec<String> = slow.into_iter().chain(lossy).collect();
    parts.join(" · ")
}
