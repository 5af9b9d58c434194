//! The marks for nodes and tallies. They do not depend on a run, so that other pictures can use the
//! same visual language as the stage.
//!
//! Green is committed, amber is waiting or unknown, red is refused, short of a quorum or lost, and
//! blue is leadership.

mod tally;

use std::f64::consts::TAU;

use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::{Disc, MIN_VALUE_RADIUS};
use crate::picture::{Anchor, ColorToken, Paint, Shape, TextStyle};
use crate::text_metrics::{MIN_FONT_SIZE, first_fitting, text_width};
pub(super) use tally::seat_shapes;
pub use tally::{Seat, SeatRow, TallyMark};

const HATCH_SPACING: f64 = 6.0;
pub(super) const HATCH_PAINT: Paint = Paint::line(ColorToken::Inactive, 1.4).with_opacity(0.45);

/// The fill of a node or a seat.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fill {
    Empty,
    /// Has voted in the tally shown.
    Pale(ColorToken),
    /// Belongs to the quorum that was reached.
    Solid(ColorToken),
    /// A crashed node, or its seat.
    Hatched,
    /// A node that is not a member of the cluster.
    Absent,
}

impl Fill {
    pub(crate) fn paint(self, border: ColorToken, border_width: f64) -> Paint {
        let (fill, stroke) = match self {
            Fill::Absent => {
                return Paint::fill(ColorToken::Background)
                    .with_stroke(ColorToken::Inactive, 1.4)
                    .dashed(&[3.0, 4.0]);
            }
            Fill::Empty | Fill::Hatched => (ColorToken::Panel, border),
            Fill::Pale(color) => (pale(color), color),
            Fill::Solid(color) => (color, color),
        };
        Paint::fill(fill).with_stroke(stroke, border_width)
    }

    /// Returns the color of text on this fill.
    pub(crate) fn ink(self) -> ColorToken {
        match self {
            Fill::Empty | Fill::Pale(_) => ColorToken::Foreground,
            Fill::Solid(_) => ColorToken::Background,
            Fill::Hatched | Fill::Absent => ColorToken::Muted,
        }
    }
}

pub(super) fn pale(color: ColorToken) -> ColorToken {
    match color {
        ColorToken::Pending => ColorToken::Vote,
        ColorToken::Accent => ColorToken::AccentSoft,
        ColorToken::Success => ColorToken::SuccessSoft,
        ColorToken::Danger => ColorToken::DangerSoft,
        _ => ColorToken::InactiveSoft,
    }
}

/// A node with its name and value inside.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeMark {
    pub disc: Disc,
    pub name: String,
    /// Omitted if the node is too small.
    pub value: Option<String>,
    pub fill: Fill,
    /// The color of the border, unless the fill has a color.
    pub border: ColorToken,
    pub form: NodeForm,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeForm {
    Circle,
    /// An external service.
    Square,
    /// A witness, which votes but stores no data.
    Hexagon,
}

impl NodeMark {
    pub fn new(disc: Disc, name: String, value: Option<String>, fill: Fill) -> NodeMark {
        NodeMark {
            disc,
            name,
            value,
            fill,
            border: ColorToken::Inactive,
            form: NodeForm::Circle,
        }
    }

    pub fn shapes(&self) -> Vec<Shape> {
        let mut shapes = self.body();
        shapes.extend(self.value_text());
        shapes
    }

    /// Returns the outline, which comes first, and the name.
    pub(super) fn body(&self) -> Vec<Shape> {
        self.body_with(self.value_text().is_some())
    }

    /// Like [`Self::body`], with or without room for a line below the name.
    pub(super) fn body_with(&self, has_second_line: bool) -> Vec<Shape> {
        let Disc { center, r } = self.disc;
        let border_width = (r * 0.08).clamp(1.2, 3.5);
        let (outline, inner_radius) = match self.form {
            NodeForm::Circle => (Outline::Circle(center, r), r),
            NodeForm::Square => {
                let bounds = Rect::from_center(center, 1.85 * r, 1.85 * r);
                (Outline::Rect(bounds, r * 0.3), bounds.w / 2.0)
            }
            NodeForm::Hexagon => {
                let corner = |index: u8| Point::polar(center, f64::from(index) * TAU / 6.0, r);
                (Outline::Polygon((0..6).map(corner).collect()), 0.87 * r)
            }
        };
        let mut shapes = vec![Shape::Path(
            outline,
            self.fill.paint(self.border, border_width),
        )];
        if self.fill == Fill::Hatched {
            let lines = hatch_circle(center, inner_radius - border_width / 2.0);
            shapes.push(Shape::Path(Outline::Lines(lines), HATCH_PAINT));
        }
        let (offset, size) = if has_second_line {
            (-0.3 * r, 0.62 * r)
        } else {
            (0.0, (r * 0.95).min(8.0 + 0.5 * r))
        };
        shapes.push(centered_text(
            center + point(0.0, offset),
            &self.name,
            size,
            self.fill.ink(),
        ));
        shapes
    }

    pub(super) fn value_text(&self) -> Option<Shape> {
        let Disc { center, r } = self.disc;
        let value = self.value.as_ref().filter(|_| r >= MIN_VALUE_RADIUS)?;
        // A long value loses the name of its key. A unit alone would be read with the node's number.
        let last_word = value.rsplit(' ').next();
        let short = last_word.filter(|word| !word.chars().all(char::is_alphabetic));
        let texts = [value.as_str()].into_iter().chain(short).map(str::to_owned);
        let (text, size) = first_fitting(texts, (0.46 * r).max(MIN_FONT_SIZE), 1.6 * r)?;
        Some(centered_text(
            center + point(0.0, 0.34 * r),
            &text,
            size,
            self.fill.ink(),
        ))
    }
}

/// Returns the paint of a chip for a value that a node has stored but not applied.
pub(super) fn chip_paint(color: ColorToken) -> Paint {
    Paint::fill(ColorToken::Panel)
        .with_stroke(color, 1.5)
        .dashed(&[4.0, 2.5])
}

/// Returns a short label on the lower edge of a large node.
pub fn chip(disc: Disc, text: &str, paint: Paint, ink: ColorToken) -> [Shape; 2] {
    let size = (disc.r * 0.42).max(MIN_FONT_SIZE);
    let center = disc.center + point(0.0, disc.r);
    let bounds = Rect::from_center(center, text_width(text, size) + size, size * 1.35);
    [
        Shape::Path(Outline::Rect(bounds, size * 0.6), paint),
        centered_text(center, text, size, ink),
    ]
}

/// Returns bold text without a halo, centered on `center`.
pub(super) fn centered_text(center: Point, text: &str, size: f64, color: ColorToken) -> Shape {
    Shape::Text {
        position: center + point(0.0, size * 0.36),
        text: text.to_owned(),
        style: TextStyle::new(size, Anchor::Middle, color).bold().halo(0.0),
    }
}

fn hatch_circle(center: Point, r: f64) -> Vec<(Point, Point)> {
    let direction = point(1.0, -1.0).normalize();
    let max_index = (r / HATCH_SPACING) as i32;
    let line = |index: i32| {
        let offset = f64::from(index) * HATCH_SPACING;
        let half_chord = direction * (r * r - offset * offset).sqrt();
        let center = center + direction.perp() * offset;
        (center - half_chord, center + half_chord)
    };
    (-max_index..=max_index).map(line).collect()
}

/// Returns diagonal lines that continue from one rectangle into its neighbors.
pub(super) fn hatch_rect(rect: Rect) -> impl Iterator<Item = (Point, Point)> {
    let spacing = HATCH_SPACING * 1.2;
    let first = ((rect.x + rect.y) / spacing).ceil() as i32;
    let last = ((rect.right() + rect.bottom()) / spacing) as i32;
    (first..=last).map(move |index| {
        let sum = f64::from(index) * spacing;
        let left = rect.x.max(sum - rect.bottom());
        let right = rect.right().min(sum - rect.y);
        (point(left, sum - left), point(right, sum - right))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_keeps_its_number_at_every_size() {
        for value in ["10 ms", "10 毫秒", "x = 10"] {
            let text_at = |r: u8| {
                let disc = Disc {
                    center: point(0.0, 0.0),
                    r: r.into(),
                };
                let mark = NodeMark::new(disc, "1".into(), Some(value.into()), Fill::Hatched);
                match mark.value_text()? {
                    Shape::Text { text, .. } => Some(text),
                    _ => None,
                }
            };
            let texts: Vec<String> = (10..60).filter_map(text_at).collect();
            assert_eq!(texts.last().unwrap(), value);
            assert!(texts.iter().all(|text| text.contains("10")), "{texts:?}");
        }
    }
}
