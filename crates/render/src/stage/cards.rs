//! Draws the cards about a whole side: its condition, a refused write, the replicas of its sharded keys, or
//! the throughput of a load test.

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::msg;
use quorate_core::op::Key;
use quorate_view::stage::ClusterView;

use super::counts::{result_fill, seat_row};
use super::marks::{Fill, centered_text, seat_shapes};
use super::{GroupKind, GroupOwner, ShapeGroup, flow, keys, load};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::layout::StageLayout;
use crate::layout::cards::Card;
use crate::layout::count::SeatPlaces;
use crate::picture::{ColorToken, Paint, Shape, wrap_lines};
use crate::text_metrics::{MIN_FONT_SIZE, ellipsize, first_fitting};

const CORNER_RADIUS: f64 = 11.0;
const LINE_HEIGHT: f64 = 27.0;
const LINE_FONT_SIZE: f64 = 16.0;
const VERDICT_FONT_SIZE: f64 = 22.0;
const SEATS_HEIGHT: f64 = 36.0;
const PADDING: f64 = 6.0;
const REASON_LINE_HEIGHT: f64 = 20.0;

pub(super) fn draw(
    cluster: &ClusterView,
    layout: &StageLayout,
    selected: Option<Key>,
    lang: Lang,
) -> Vec<ShapeGroup> {
    let draw = |&(card, bounds): &(Card, Rect)| match card {
        Card::Condition(side) => draw_condition(cluster, side, bounds, lang)
            .or_else(|| draw_refusal(cluster, side, bounds, lang)),
        Card::Throughput => Some(load::draw_throughput(cluster.load.as_ref()?, bounds, lang)),
        Card::Keys(side) => {
            let keys = cluster.shards.as_ref()?.sides.get(side)?;
            Some(keys::draw_card(keys, selected, bounds, lang))
        }
    };
    layout.cards.iter().filter_map(draw).collect()
}

fn draw_condition(
    cluster: &ClusterView,
    side: usize,
    bounds: Rect,
    lang: Lang,
) -> Option<ShapeGroup> {
    let condition = cluster.spotlight.scenes[side].shown_condition()?;
    let fill = match result_fill(condition.severity().into(), None) {
        Fill::Outlined(color) => Fill::Pale(color),
        fill => fill,
    };
    let color = fill.color();
    let (title, verdict) = match condition.verdict(cluster.vocabulary.leader) {
        Some(verdict) => (condition.title(), verdict),
        None => (msg!("status.degraded"), condition.title()),
    };
    let title = render_capitalized(&title, lang);
    let (mut group, middle, footer) = card(GroupKind::Condition, bounds, &title, color);
    let band = band(middle, footer);
    let band = match cluster
        .seats_in_reach(side)
        .filter(|_| band.h >= 2.0 * SEATS_HEIGHT)
    {
        Some(row) => {
            let (area, rest) = band.split_top(SEATS_HEIGHT);
            let votes = row.seats.iter().map(|seat| usize::from(seat.weight)).sum();
            group.shapes.extend(seat_shapes(
                &seat_row(row, lang),
                SeatPlaces::new(area, votes),
            ));
            rest.split_top(PADDING).1
        }
        None => band,
    };
    group.draw(Outline::Rect(band, PADDING), fill.paint(color, 1.0));
    let verdict = flow::text::line(
        &[verdict, condition.title()],
        lang,
        band,
        VERDICT_FONT_SIZE,
        fill.ink(),
    );
    group.shapes.extend(verdict);
    Some(group)
}

fn draw_refusal(
    cluster: &ClusterView,
    side: usize,
    bounds: Rect,
    lang: Lang,
) -> Option<ShapeGroup> {
    let (command, reason) = cluster.spotlight.refusal(side)?;
    let color = ColorToken::Danger;
    let title = render(&msg!("stage.refused", command = command), lang);
    let (mut group, middle, footer) = card(GroupKind::Condition, bounds, &title, color);
    let band = band(middle, footer);
    group.draw(
        Outline::Rect(band, PADDING),
        Paint::fill(ColorToken::DangerSoft),
    );
    let reason = render_capitalized(&reason.into(), lang);
    let lines = wrap_lines(&reason, LINE_FONT_SIZE, band.w - 2.0 * PADDING);
    for (index, line) in lines.iter().enumerate() {
        let from_center = index as f64 - (lines.len() - 1) as f64 / 2.0;
        let center = band.center() + point(0.0, from_center * REASON_LINE_HEIGHT);
        group
            .shapes
            .push(centered_text(center, line, LINE_FONT_SIZE, color));
    }
    Some(group)
}

/// Returns the area that fills a card below its title.
fn band(middle: Rect, footer: Rect) -> Rect {
    Rect {
        x: middle.x + PADDING,
        w: middle.w - 2.0 * PADDING,
        h: middle.h + footer.h - PADDING,
        ..middle
    }
}

/// Returns a card with a title, and the areas of its middle and its last line.
pub(super) fn card(
    kind: GroupKind,
    bounds: Rect,
    title: &str,
    border: ColorToken,
) -> (ShapeGroup, Rect, Rect) {
    let (header, rest) = bounds.split_top(LINE_HEIGHT);
    let (middle, footer) = rest.split_top(rest.h - LINE_HEIGHT);
    let paint = Paint::fill(ColorToken::Panel).with_stroke(border, 2.0);
    let mut group = ShapeGroup::new(GroupOwner::Stage, kind)
        .with_shape(Outline::Rect(bounds, CORNER_RADIUS), paint);
    let title = card_line(header, title, ColorToken::Foreground);
    group.shapes.push(title);
    (group, middle, footer)
}

pub(super) fn card_line(area: Rect, text: &str, color: ColorToken) -> Shape {
    let width = area.w - 2.0 * PADDING;
    let (text, size) = first_fitting([text.to_owned()], LINE_FONT_SIZE, width)
        .unwrap_or_else(|| (ellipsize(text, MIN_FONT_SIZE, width), MIN_FONT_SIZE));
    centered_text(area.center(), &text, size, color)
}
