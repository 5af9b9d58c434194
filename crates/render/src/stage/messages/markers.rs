//! Draws the messages of a crowded stage as small markers, whose shapes tell their kinds, and the cross where
//! a message was lost.

use quorate_core::ids::Endpoint;
use quorate_protocol_api::view_model::{MessageKind, SemanticColor};
use quorate_view::stage::InFlightMessage;

use super::MESSAGE_RADIUS;
use crate::geometry::outline::{MarkerShape, Outline};
use crate::geometry::{Point, point};
use crate::layout::StageLayout;
use crate::picture::{ColorToken, Paint, Picture};

/// The relative size of a queued message.
const QUEUED_SCALE: f64 = 0.6;
/// With more messages than this, markers are drawn smaller.
const MAX_FULL_SIZE_MARKERS: usize = 400;
/// With more messages than this, all markers are squares, which render about three times as fast as
/// circles.
const MAX_SHAPED_MARKERS: usize = 1_500;

/// Returns the radius of a marker. It is smaller than a node's, especially in the tightly packed block tree.
pub(super) fn radius(layout: &StageLayout) -> f64 {
    let relative_size = if layout.block_tree.is_some() {
        0.18
    } else {
        0.4
    };
    (layout.node_radius() * relative_size).clamp(3.2, MESSAGE_RADIUS)
}

/// Draws a large number of messages cheaply, batched by color.
pub(super) fn draw_batched<'a>(
    picture: &mut Picture,
    messages: impl Iterator<Item = (&'a InFlightMessage, Point)>,
) {
    let (lost, moving): (Vec<_>, Vec<_>) =
        messages.partition(|(message, _)| message.lost.is_some());
    let r = if moving.len() > MAX_FULL_SIZE_MARKERS {
        2.6
    } else {
        4.0
    };
    let mut batches: Vec<((SemanticColor, ColorToken), Vec<Point>)> = Vec::new();
    for (message, position) in &moving {
        let look = (message.kind.color(), message_color(message));
        match batches.iter_mut().find(|(known, _)| *known == look) {
            Some((_, positions)) => positions.push(*position),
            None => batches.push((look, vec![*position])),
        }
    }
    for ((meaning, color), positions) in batches {
        let (shape, size) = if moving.len() > MAX_SHAPED_MARKERS {
            (MarkerShape::Square, r)
        } else {
            marker_for(meaning, r)
        };
        picture.draw(Outline::Markers(shape, size, positions), Paint::fill(color));
    }
    if !lost.is_empty() {
        let crosses = lost.iter().flat_map(|(_, position)| cross(*position, r));
        picture.draw(
            Outline::Lines(crosses.collect()),
            Paint::line(ColorToken::Danger, 1.6),
        );
    }
}

pub(super) fn draw_marker(
    picture: &mut Picture,
    message: &InFlightMessage,
    position: Point,
    base_radius: f64,
) {
    let color = message_color(message);
    if !message.queued {
        return draw_major_marker(picture, message.kind, color, position, base_radius);
    }
    let marker = marker_for(message.kind.color(), base_radius * QUEUED_SCALE);
    draw_bordered(picture, marker, position, 1.0, Paint::fill(color));
}

/// Draws a marker at its full size, with its symbol.
pub(in crate::stage) fn draw_major_marker(
    picture: &mut Picture,
    kind: MessageKind,
    color: ColorToken,
    position: Point,
    r: f64,
) {
    draw_bordered(
        picture,
        marker_for(kind.color(), r),
        position,
        r * 0.3,
        Paint::fill(color),
    );
    if let Some(symbol) = marker_symbol(kind.color(), position, r) {
        picture.draw(
            symbol,
            Paint::line(ColorToken::Background, r * 0.26).round_caps(),
        );
    }
}

/// Draws a shape with a background-colored border, which separates it from whatever it passes. Filling a
/// larger shape is much cheaper for the browser than stroking an outline.
fn draw_bordered(
    picture: &mut Picture,
    (shape, size): (MarkerShape, f64),
    position: Point,
    border: f64,
    paint: Paint,
) {
    let background = Paint::fill(ColorToken::Background);
    for (size, paint) in [
        (shape.inflated_size(size, border), background),
        (size, paint),
    ] {
        picture.draw(Outline::Markers(shape, size, vec![position]), paint);
    }
}

/// Draws the cross for a lost message. `visibility` falls from 1 to 0 as it gets thinner.
pub(in crate::stage) fn draw_lost(picture: &mut Picture, position: Point, visibility: f64) {
    let visibility = visibility.clamp(0.0, 1.0);
    let cross = cross(position, 5.0 + 3.0 * (1.0 - visibility));
    for (color, width) in [(ColorToken::Background, 7.0), (ColorToken::Danger, 3.0)] {
        let paint = Paint::line(color, width * visibility.midpoint(1.0)).round_caps();
        picture.draw(Outline::Lines(cross.to_vec()), paint);
    }
}

pub(super) fn message_color(message: &InFlightMessage) -> ColorToken {
    match (message.lost, message.to) {
        (Some(_), _) => ColorToken::Danger,
        (None, Endpoint::Node(_)) => color_between_nodes(message.kind),
        (None, Endpoint::Client(_)) => ColorToken::from_semantic(message.kind.color()),
    }
}

pub(in crate::stage) fn color_between_nodes(kind: MessageKind) -> ColorToken {
    match kind.color() {
        // Votes are amber, since green is reserved for decisions.
        SemanticColor::Success => ColorToken::Pending,
        color => ColorToken::from_semantic(color),
    }
}

/// Returns the marker shape and size for a semantic color.
fn marker_for(color: SemanticColor, r: f64) -> (MarkerShape, f64) {
    match color {
        SemanticColor::Danger => (MarkerShape::Diamond, r * 1.25),
        SemanticColor::Pending => (MarkerShape::Triangle, r * 1.25),
        SemanticColor::Client => (MarkerShape::Square, r * 0.85),
        SemanticColor::Neutral => (MarkerShape::Circle, r * 0.8),
        SemanticColor::Accent | SemanticColor::Success | SemanticColor::Inactive => {
            (MarkerShape::Circle, r)
        }
    }
}

/// Returns the symbol drawn inside a marker, if any.
fn marker_symbol(color: SemanticColor, center: Point, r: f64) -> Option<Outline> {
    let lines: &[[f64; 4]] = match color {
        SemanticColor::Success => &[[-0.45, 0.02, -0.1, 0.38], [-0.1, 0.38, 0.48, -0.34]],
        SemanticColor::Danger => &[[-0.34, -0.34, 0.34, 0.34], [0.34, -0.34, -0.34, 0.34]],
        SemanticColor::Inactive => &[[-0.45, 0.0, 0.45, 0.0]],
        SemanticColor::Neutral
        | SemanticColor::Accent
        | SemanticColor::Pending
        | SemanticColor::Client => return None,
    };
    let end = |x: f64, y: f64| center + point(x * r, y * r);
    let lines = lines.iter();
    let lines = lines.map(|[x, y, to_x, to_y]| (end(*x, *y), end(*to_x, *to_y)));
    Some(Outline::Lines(lines.collect()))
}

pub(in crate::stage) fn cross(center: Point, r: f64) -> [(Point, Point); 2] {
    let corner = |x: f64, y: f64| center + point(x, y);
    [
        (corner(-r, -r), corner(r, r)),
        (corner(r, -r), corner(-r, r)),
    ]
}
