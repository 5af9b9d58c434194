//! Chooses and positions the captions next to nodes.

use std::iter;

use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::ids::NodeId;
use quorate_core::{key, msg};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::RoleKind;
use quorate_run::view_model::{ClusterView, NodeDetail};

use super::labels::LabelPlacer;
use super::{CaptionSlot, Disc, Side, StageLayout};
use crate::geometry::{Point, Rect, point};
use crate::text_metrics::text_width;

pub(crate) const CAPTION_FONT_SIZE: f64 = 13.0;
/// The factor by which a caption may exceed its slot's width if it then overlaps nothing.
const MAX_OVERFLOW: f64 = 1.3;
const LINE_HEIGHT: f64 = CAPTION_FONT_SIZE + 3.0;

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct CaptionLine {
    pub text: String,
    /// Whether the line names the node's role or status, as opposed to its protocol state.
    pub is_role: bool,
    /// The anchor on the baseline: the center of the text, or its end nearest the node.
    pub baseline: Point,
    pub side: Side,
}

impl CaptionLine {
    /// Returns the estimated bounding box.
    pub(crate) fn bounds(&self) -> Rect {
        let w = text_width(&self.text, CAPTION_FONT_SIZE);
        let x = match self.side {
            Side::Above | Side::Below => self.baseline.x - w / 2.0,
            Side::Left => self.baseline.x - w,
            Side::Right => self.baseline.x,
        };
        Rect {
            x,
            y: self.baseline.y - CAPTION_FONT_SIZE + 1.0,
            w,
            h: CAPTION_FONT_SIZE + 2.0,
        }
    }
}

/// Returns each node's caption lines. They are moved, shortened or omitted so that they overlap no
/// node, client or other caption, and no other node's ring in `vote_rings`.
pub(crate) fn captions(
    cluster: &ClusterView,
    layout: &StageLayout,
    vote_rings: &[(NodeId, Disc)],
    lang: Lang,
) -> Vec<Vec<CaptionLine>> {
    let mut placer = LabelPlacer::default();
    for disc in &layout.nodes {
        placer.reserve(Rect::from_center(disc.center, disc.r * 1.5, disc.r * 1.5));
    }
    for client in &layout.clients {
        placer.reserve(*client);
    }
    let mut captions = vec![Vec::new(); cluster.nodes.len()];
    // The coordinator's caption is placed first, so it has priority.
    let is_coordinator = |node: &&NodeDetail| cluster.coordinator == Some(node.id);
    let coordinator = cluster.nodes.iter().filter(is_coordinator);
    let other_nodes = cluster.nodes.iter().filter(|node| !is_coordinator(node));
    for node in coordinator.chain(other_nodes) {
        let Some(slot) = layout.captions.get(node.id.index()).copied().flatten() else {
            continue;
        };
        let texts = caption_texts(node, is_coordinator(&node), lang);
        let is_free = |line: &CaptionLine| {
            let bounds = line.bounds();
            let mut other_rings = vote_rings.iter().filter(|(owner, _)| *owner != node.id);
            placer.is_free(bounds)
                && other_rings.all(|(_, ring)| bounds.distance(ring.center) >= ring.r)
                && (bounds.w <= slot.max_width || layout.viewport.bounds().contains_rect(bounds))
        };
        let lines = placements(&texts, slot, layout)
            .find(|lines| lines.iter().all(is_free))
            .unwrap_or_default();
        for line in &lines {
            placer.reserve(line.bounds());
        }
        captions[node.id.index()] = lines;
    }
    captions
}

/// Returns the ways to place a caption, best first: with long lines, with lines that fit the slot,
/// and with fewer lines. A caption beside its node can also move vertically, away from the center
/// of the stage, as long as it stays visible.
fn placements(
    texts: &[(String, bool)],
    slot: CaptionSlot,
    layout: &StageLayout,
) -> impl Iterator<Item = Vec<CaptionLine>> {
    let shifts: &[f64] = match slot.side {
        Side::Left | Side::Right => &[0.0, 0.5, 1.0],
        Side::Above | Side::Below => &[0.0],
    };
    let outward = point(0.0, LINE_HEIGHT.copysign(slot.anchor.y - layout.center.y));
    let viewport = layout.viewport.bounds();
    let long = fit(texts, slot, slot.max_width * MAX_OVERFLOW);
    let short = fit(texts, slot, slot.max_width);
    let prefixes = (1..=short.len())
        .rev()
        .map(move |count| short[..count].to_vec());
    iter::once(long).chain(prefixes).flat_map(move |texts| {
        shifts.iter().filter_map(move |&shift| {
            let anchor = slot.anchor + outward * shift;
            let lines = position_lines(&texts, CaptionSlot { anchor, ..slot });
            let is_visible = |line: &CaptionLine| viewport.contains_rect(line.bounds());
            (shift == 0.0 || lines.iter().all(is_visible)).then_some(lines)
        })
    })
}

/// Returns `(text, is_role)` pairs: the node's role or status if notable, then the protocol's own
/// caption.
fn caption_texts(node: &NodeDetail, is_coordinator: bool, lang: Lang) -> Vec<(String, bool)> {
    let role = || render(&node.view.role, lang);
    let kind = node.view.kind;
    let is_notable =
        kind.drives_requests() || matches!(kind, RoleKind::Candidate | RoleKind::Waiting);
    let role = match node.status {
        NodeStatus::Down => Some(t(lang, down_label(node)).to_owned()),
        NodeStatus::Paused => Some(t(lang, key!("stage.paused")).to_owned()),
        NodeStatus::Up if !node.twins.is_empty() => Some(render(
            &msg!("stage.byzantine", role = node.view.role.clone()),
            lang,
        )),
        NodeStatus::Up => (is_coordinator || is_notable || node.is_service).then(role),
    };
    let state_text = node
        .view
        .caption
        .as_ref()
        .map(|message| render(message, lang));
    let texts = role.map(|text| (text, true)).into_iter();
    let texts = texts.chain(state_text.map(|text| (text, false)));
    texts.filter(|(text, _)| !text.is_empty()).collect()
}

/// Returns the status label of a crashed node.
pub fn down_label(node: &NodeDetail) -> TextKey {
    if node.disk_lost {
        key!("stage.disk_lost")
    } else {
        key!("stage.down")
    }
}

/// Returns the lines that fit into `slot`. A line that is too wide loses the detail after its first
/// comma or parenthesis, or else is omitted, because a truncated word or value would mislead.
fn fit(texts: &[(String, bool)], slot: CaptionSlot, max_width: f64) -> Vec<(String, bool)> {
    let fitting = texts.iter().filter_map(|(text, is_role)| {
        let summary = text.split([',', '，', '(', '（']).next()?.trim_end();
        let text = [text.as_str(), summary]
            .into_iter()
            .find(|text| text_width(text, CAPTION_FONT_SIZE) <= max_width)?;
        Some((text.to_owned(), *is_role)).filter(|_| !text.is_empty())
    });
    fitting.take(slot.max_lines.into()).collect()
}

fn position_lines(texts: &[(String, bool)], slot: CaptionSlot) -> Vec<CaptionLine> {
    let count = texts.len() as f64;
    let line = |(index, (text, is_role)): (usize, &(String, bool))| {
        let index = index as f64;
        let dy = match slot.side {
            Side::Below => 11.0 + index * LINE_HEIGHT,
            Side::Above => -5.0 - (count - 1.0 - index) * LINE_HEIGHT,
            Side::Right | Side::Left => 4.5 + (index - (count - 1.0) / 2.0) * LINE_HEIGHT,
        };
        CaptionLine {
            text: text.clone(),
            is_role: *is_role,
            baseline: slot.anchor + point(0.0, dy),
            side: slot.side,
        }
    };
    texts.iter().enumerate().map(line).collect()
}
