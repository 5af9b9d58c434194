//! Draws the time that is left of election timers and leases, as gauges around their nodes.

use std::f64::consts::{PI, TAU};

use quorate_core::i18n::render;
use quorate_core::ids::NodeId;
use quorate_protocol_api::Protocol as _;
use quorate_run::Run;
use quorate_run::countdowns::LeaseCountdown;
use quorate_view::stage::{Layer, describe_lease};

use super::DrawContext;
use super::node::Label;
use crate::geometry::outline::{CircularArc, Outline};
use crate::geometry::route::Route;
use crate::geometry::{Point, Rect};
use crate::layout::flow::DiamondSize;
use crate::layout::{Disc, NOTE_HEIGHT, StageLayout};
use crate::picture::{ColorToken, Paint, Picture};
use crate::text_metrics::MIN_FONT_SIZE;

/// An election timer is about to expire once this fraction of the longest timeout is left. It must
/// be less than what the shortest timeout has left when a heartbeat is due.
const TIMER_WARNING: f64 = 0.2;
/// A round gauge begins and ends at the top of its node. It empties clockwise.
const GAUGE_END: f64 = 1.48 * PI;
const GAUGE_SWEEP: f64 = 0.98 * TAU;
/// The gauge of a square node is this much larger, so that it clears the corners.
const SQUARE_GAUGE_SCALE: f64 = 1.14;
const DIAMOND_GAUGE_WIDTH: f64 = 3.0;

pub(super) fn draw(picture: &mut Picture, run: &Run, context: DrawContext) {
    let layout = context.layout;
    let timers = run.election_countdowns().into_iter();
    for (node, remaining) in timers.filter(|_| layout.shows(Layer::Timers)) {
        if remaining < TIMER_WARNING {
            draw_gauge(picture, run, layout, node, remaining, ColorToken::Pending);
        } else if layout.shows_timer(node) || context.selected_node == Some(node) {
            // Along the border of a diamond, gray would be taken for a second border.
            let color = match layout.diamond(node) {
                Some(_) => ColorToken::Pending,
                None => ColorToken::Muted,
            };
            draw_gauge(picture, run, layout, node, remaining, color);
        }
    }
    for lease in run.lease_countdowns() {
        let remaining = (lease.left.0 as f64 / lease.duration.0 as f64).min(1.0);
        draw_gauge(
            picture,
            run,
            layout,
            lease.holder,
            remaining,
            ColorToken::Accent,
        );
        draw_lease_label(picture, lease, context);
    }
}

/// Writes a lease's remaining time below its holder, unless a note already occupies that place.
fn draw_lease_label(
    picture: &mut Picture,
    lease: LeaseCountdown,
    context: DrawContext,
) -> Option<()> {
    let layout = context.layout;
    let place = (*layout.notes.get(lease.holder.index())?)?;
    let place = Rect::from_center(place.center(), place.w, NOTE_HEIGHT);
    if context
        .foreground
        .overlaps(Rect::from_center(place.center(), 2.0, 2.0))
    {
        return None;
    }
    let texts = describe_lease(lease).map(|text| render(&text, context.lang));
    let x = layout.node(lease.holder)?.center.x;
    let label = Label::fit(texts.into(), MIN_FONT_SIZE, place, x)?;
    let paint = Paint::fill(ColorToken::AccentSoft).with_stroke(ColorToken::Accent, 1.2);
    picture
        .shapes
        .extend(label.shapes(paint, ColorToken::Accent));
    Some(())
}

/// Draws the `remaining` fraction of a period along the outline of a node.
fn draw_gauge(
    picture: &mut Picture,
    run: &Run,
    layout: &StageLayout,
    node: NodeId,
    remaining: f64,
    color: ColorToken,
) {
    let Some(disc) = layout.node(node) else {
        return;
    };
    match layout.diamond(node) {
        Some(size) => draw_diamond_gauge(picture, disc.center, size, remaining, color),
        None if run.protocol().is_external_service(node) => {
            let r = disc.r * SQUARE_GAUGE_SCALE;
            draw_round_gauge(picture, Disc { r, ..disc }, remaining, color);
        }
        None => draw_round_gauge(picture, disc, remaining, color),
    }
}

pub(super) fn draw_diamond_gauge(
    picture: &mut Picture,
    center: Point,
    size: DiamondSize,
    remaining: f64,
    color: ColorToken,
) {
    let [top, right, bottom, left] = size.corners(center, DIAMOND_GAUGE_WIDTH);
    let outline = Route::new([top, left, bottom, right, top]);
    let lines = outline
        .prefix(remaining * outline.length())
        .segments()
        .collect();
    let paint = Paint::line(color, DIAMOND_GAUGE_WIDTH).round_caps();
    picture.draw(Outline::Lines(lines), paint);
}

pub(super) fn draw_round_gauge(
    picture: &mut Picture,
    disc: Disc,
    remaining: f64,
    color: ColorToken,
) {
    let Disc { center, r } = disc;
    let width = (r * 0.11).clamp(1.5, 4.5);
    for (fraction, color) in [(1.0, ColorToken::Border), (remaining, color)] {
        let arc = CircularArc {
            center,
            r: r + 1.2 * width,
            from: GAUGE_END - fraction * GAUGE_SWEEP,
            to: GAUGE_END,
        };
        picture.draw(Outline::CircularArc(arc), Paint::line(color, width));
    }
}
