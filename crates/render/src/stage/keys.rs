//! Draws the keys of a sharded store as letters: inside their replicas, on a card that counts the reachable
//! replicas, and in transit to a joining node. A key without a quorum is struck through.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Key;
use quorate_core::{key, msg};
use quorate_view::stage::shards::{HeldKey, KeyReach, describe_lost_keys};

use super::cards::{card, card_line};
use super::marks::{Fill, centered_text};
use super::{GroupKind, ShapeGroup};
use crate::geometry::cubic::CubicBezier;
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::Disc;
use crate::picture::{ColorToken, Paint, Picture, Shape};
use crate::text_metrics::MIN_FONT_SIZE;

/// The width of a letter's place, relative to its font size.
const LETTER_WIDTH: f64 = 0.86;
const CARD_FONT_SIZE: f64 = 28.0;
const COUNT_FONT_SIZE: f64 = 14.0;
const MOVING_FONT_SIZE: f64 = 24.0;
const SELECTION_PAINT: Paint = Paint::line(ColorToken::Accent, 3.0);

/// Draws a node's keys below its number. Returns `None` if it has none, or no room for them.
pub(super) fn draw_on_node(
    node: NodeId,
    keys: &[HeldKey],
    disc: Disc,
    fill: Fill,
) -> Option<ShapeGroup> {
    let size = (0.74 * disc.r).min(1.7 * disc.r / (LETTER_WIDTH * keys.len() as f64));
    if keys.is_empty() || size < MIN_FONT_SIZE {
        return None;
    }
    let row = Rect::from_center(disc.center + point(0.0, 0.32 * disc.r), 2.0 * disc.r, size);
    let mut group = ShapeGroup::new(node, GroupKind::Keys);
    for (index, held) in keys.iter().enumerate() {
        let cell = row.cell_in_row(index, keys.len(), LETTER_WIDTH * size, 0.0);
        let color = match fill {
            Fill::Solid(_) => fill.ink(),
            _ if !held.is_available => ColorToken::Danger,
            _ if held.is_awaited => ColorToken::Inactive,
            _ => fill.ink(),
        };
        if held.is_awaited {
            let paint = Paint::line(color, 1.3).dashed(&[3.0, 2.0]);
            group.draw(Outline::Rect(cell.inflate(-0.7), 3.0), paint);
        }
        draw_letter(&mut group, held.key, cell.center(), size, color);
        if !held.is_available {
            strike(&mut group, cell.center(), size, color);
        }
    }
    Some(group)
}

/// Outlines a replica of the selected key.
pub(super) fn draw_selection(node: NodeId, disc: Disc) -> ShapeGroup {
    let outline = Outline::Circle(disc.center, disc.r + (0.15 * disc.r).min(5.0));
    ShapeGroup::new(node, GroupKind::KeyOutline).with_shape(outline, SELECTION_PAINT)
}

/// Draws every key above the number of its replicas that one side can reach.
pub(super) fn draw_card(
    reaches: &[KeyReach],
    selected: Option<Key>,
    bounds: Rect,
    lang: Lang,
) -> ShapeGroup {
    let (color, border) = if reaches.iter().all(|reach| reach.is_available()) {
        (ColorToken::Success, ColorToken::Inactive)
    } else {
        (ColorToken::Danger, ColorToken::Danger)
    };
    let title = t(lang, key!("keys.title"));
    let (mut group, middle, footer) = card(GroupKind::KeyCard, bounds, title, border);
    let width = (middle.w - 8.0) / reaches.len() as f64;
    for (index, reach) in reaches.iter().enumerate() {
        let cell = middle.cell_in_row(index, reaches.len(), width, 0.0);
        let (letter, count) = cell.split_top(0.6 * cell.h);
        let reachable = reach.reachable.len();
        let total = reach.placement.replicas.len();
        let (ink, count_ink) = if !reach.is_available() {
            (ColorToken::Danger, ColorToken::Danger)
        } else if reachable < total {
            (ColorToken::Foreground, ColorToken::Pending)
        } else {
            (ColorToken::Foreground, ColorToken::Muted)
        };
        if selected == Some(reach.key) {
            group.draw(Outline::Rect(cell.inflate(-1.0), 6.0), SELECTION_PAINT);
        }
        draw_letter(&mut group, reach.key, letter.center(), CARD_FONT_SIZE, ink);
        if !reach.is_available() {
            strike(&mut group, letter.center(), CARD_FONT_SIZE, ink);
        }
        // Substitutes can outnumber the replicas, and long counts need not show the total.
        let label = match total {
            ..10 if reachable <= total => render(
                &msg!("keys.reachable", count = reachable, total = total),
                lang,
            ),
            _ => reachable.to_string(),
        };
        let label = centered_text(count.center(), &label, COUNT_FONT_SIZE, count_ink);
        group.shapes.push(label);
    }
    let verdict = card_line(footer, &render(&verdict(reaches), lang), color);
    group.shapes.push(verdict);
    group
}

pub(super) fn verdict(reaches: &[KeyReach]) -> LocalizedMsg {
    describe_lost_keys(reaches).unwrap_or(msg!("keys.all_available"))
}

/// Draws the keys that a message hands over, in place of its marker. The whole `path` is drawn, since a handover
/// is slow and would otherwise seem to come from the nearest node.
pub(super) fn draw_in_transit(
    picture: &mut Picture,
    keys: &[Key],
    path: CubicBezier,
    position: Point,
) {
    picture.draw(Outline::Cubic(path), Paint::line(ColorToken::Accent, 2.0));
    let width = LETTER_WIDTH * MOVING_FONT_SIZE;
    let bounds = Rect::from_center(
        position,
        width * keys.len() as f64 + 10.0,
        1.3 * MOVING_FONT_SIZE,
    );
    picture.rect(bounds, 8.0, ColorToken::Accent, ColorToken::Background);
    for (index, key) in keys.iter().enumerate() {
        let center = bounds.cell_in_row(index, keys.len(), width, 0.0).center();
        let letter = letter_shape(*key, center, MOVING_FONT_SIZE, ColorToken::Background);
        picture.shapes.push(letter);
    }
}

fn draw_letter(group: &mut ShapeGroup, key: Key, center: Point, size: f64, color: ColorToken) {
    group.shapes.push(letter_shape(key, center, size, color));
}

/// Returns a key's letter. It is raised slightly to look centered, because the letters have no ascenders.
fn letter_shape(key: Key, center: Point, size: f64, color: ColorToken) -> Shape {
    let center = center - point(0.0, 0.12 * size);
    centered_text(center, &key.letter().to_string(), size, color)
}

/// Strikes through a letter. The line is horizontal, because a slanted one would make any letter look like x.
fn strike(group: &mut ShapeGroup, center: Point, size: f64, color: ColorToken) {
    let half = point(0.46 * LETTER_WIDTH * size, 0.0);
    let paint = Paint::line(color, 0.09 * size).round_caps();
    group.draw(Outline::line(center - half, center + half), paint);
}
