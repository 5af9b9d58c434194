//! Draws a load test: a card with the throughput, and the queue of each node.

use std::f64::consts::TAU;

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_view::stage::load::{LoadView, MAX_QUEUE_LENGTH, NodeLoadView};

use super::cards::{card, card_line};
use super::marks::centered_text;
use super::messages::markers::cross;
use super::{GroupKind, ShapeGroup};
use crate::geometry::outline::{CircularArc, Outline};
use crate::geometry::{Point, Rect, point};
use crate::layout::Disc;
use crate::picture::{ColorToken, Paint};
use crate::text_metrics::first_fitting;

const RATE_FONT_SIZE: f64 = 52.0;
const QUEUE_FONT_SIZE: f64 = 13.0;
const MAX_BAR_WIDTH: f64 = 104.0;
const BAR_CORNER_RADIUS: f64 = 4.0;
const CROSS_RADIUS: f64 = 5.0;

/// Draws the card with the requests per second in large type, and a note such as the capacity below it.
pub(super) fn draw_throughput(load: &LoadView, bounds: Rect, lang: Lang) -> ShapeGroup {
    let title = t(lang, key!("load.title"));
    let (mut group, middle, footer) =
        card(GroupKind::Throughput, bounds, title, ColorToken::Accent);
    let rate = load.rate.map_or("…".to_owned(), |rate| rate.to_string());
    let rate = centered_text(middle.center(), &rate, RATE_FONT_SIZE, ColorToken::Accent);
    group.shapes.push(rate);
    let note = card_line(
        footer,
        &render(&throughput_note(load), lang),
        ColorToken::Muted,
    );
    group.shapes.push(note);
    group
}

pub(super) fn throughput_note(load: &LoadView) -> LocalizedMsg {
    let stalled = load.stalled.total();
    // The capacity describes the whole run, so it would mislead while a fault holds clients up.
    match load.capacity.filter(|_| load.rate.is_some()) {
        _ if stalled > 0 => msg!("load.stalled", count = stalled as u32),
        Some(rate) => msg!("load.capacity", rate = rate),
        None => msg!("load.measuring"),
    }
}

pub(super) fn queue_label(load: NodeLoadView) -> LocalizedMsg {
    if load.is_overflowing {
        msg!("load.queue_full")
    } else {
        msg!("load.queue", count = load.queued as u32)
    }
}

/// Draws a node's queue as a bar in the place of its note.
pub(super) fn draw_queue_bar(
    node: NodeId,
    load: NodeLoadView,
    center_x: f64,
    place: Rect,
    lang: Lang,
) -> ShapeGroup {
    let w = place.w.min(MAX_BAR_WIDTH);
    let x = (center_x - w / 2.0).min(place.right() - w).max(place.x);
    let bar = Rect { x, w, ..place };
    let (filled, _) = bar.split_left(bar.w * fullness(load));
    let (fill, border) = if load.is_overflowing {
        (ColorToken::Danger, ColorToken::Danger)
    } else {
        (ColorToken::Vote, ColorToken::Inactive)
    };
    let outline = |rect| Outline::Rect(rect, BAR_CORNER_RADIUS);
    let mut group = ShapeGroup::new(node, GroupKind::ServiceQueue)
        .with_shape(outline(bar), Paint::fill(ColorToken::Panel))
        .with_shape(outline(filled), Paint::fill(fill))
        .with_shape(outline(bar), Paint::line(border, 1.4));
    let mut text_area = bar;
    let mut ink = ColorToken::Foreground;
    if load.is_overflowing {
        let end;
        (text_area, end) = bar.split_left(bar.w - bar.h);
        ink = ColorToken::Background;
        draw_cross(&mut group, end.center(), ink);
    }
    let texts = [render(&queue_label(load), lang), load.queued.to_string()];
    if let Some((text, size)) = first_fitting(texts, QUEUE_FONT_SIZE, text_area.w - 4.0) {
        let text = centered_text(text_area.center(), &text, size, ink);
        group.shapes.push(text);
    }
    group
}

/// Draws the queue of a node that is too small for labels as an arc along its edge.
pub(super) fn draw_queue_arc(node: NodeId, load: NodeLoadView, disc: Disc) -> ShapeGroup {
    let arc = CircularArc {
        center: disc.center,
        r: disc.r,
        from: -TAU / 4.0,
        // An SVG arc whose endpoints coincide is not drawn, so stop short of a full turn.
        to: TAU * (fullness(load).min(0.999) - 0.25),
    };
    let color = if load.is_overflowing {
        ColorToken::Danger
    } else {
        ColorToken::Pending
    };
    let mut group = ShapeGroup::new(node, GroupKind::ServiceQueue)
        .with_shape(Outline::CircularArc(arc), Paint::line(color, 0.25 * disc.r));
    if load.is_overflowing {
        draw_cross(&mut group, disc.center + point(disc.r, -disc.r), color);
    }
    group
}

/// Returns how full a queue is, from 0 to 1. An overflowing queue counts as full, although serving a message
/// frees a place for a moment.
fn fullness(load: NodeLoadView) -> f64 {
    if load.is_overflowing {
        1.0
    } else {
        load.queued as f64 / MAX_QUEUE_LENGTH as f64
    }
}

fn draw_cross(group: &mut ShapeGroup, center: Point, color: ColorToken) {
    let lines = cross(center, CROSS_RADIUS).to_vec();
    group.draw(Outline::Lines(lines), Paint::line(color, 2.6).round_caps());
}
