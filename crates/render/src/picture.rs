//! A backend-independent display list that can be rendered as SVG or on a canvas.

use std::f64::consts::TAU;

use quorate_protocols::view_model::SemanticColor;

use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::text_metrics;

/// A semantic color, resolved to RGB by a [`Theme`] or by the style sheet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ColorToken {
    None,
    /// The page background.
    Background,
    /// The fill of surfaces on top of the background.
    Panel,
    Foreground,
    Muted,
    Border,
    Accent,
    Success,
    SuccessSoft,
    Danger,
    DangerSoft,
    Pending,
    PendingSoft,
    AccentSoft,
    Inactive,
    InactiveSoft,
    Client,
    Term1,
    Term2,
    Term3,
    Term4,
}

/// Opacity of the tint behind one side of a partition, low enough to keep text on it legible.
pub(crate) const TINT_OPACITY: f64 = 0.07;

/// The color scheme of an exported picture.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Theme {
    #[default]
    Light,
    Dark,
}

impl ColorToken {
    /// Every token except `None`, in declaration order, with its CSS variable and its light and
    /// dark values.
    pub const ALL: [(ColorToken, &'static str, [&'static str; 2]); 20] = [
        (
            ColorToken::Background,
            "var(--paper)",
            ["#ffffff", "#151a23"],
        ),
        (ColorToken::Panel, "var(--panel)", ["#ffffff", "#1a1f29"]),
        (ColorToken::Foreground, "var(--ink)", ["#1d2330", "#e8eaf0"]),
        (ColorToken::Muted, "var(--soft)", ["#5b6475", "#9aa4b5"]),
        (ColorToken::Border, "var(--line)", ["#dcd9d0", "#3a4252"]),
        (ColorToken::Accent, "var(--accent)", ["#2f5bd7", "#86a6ff"]),
        (ColorToken::Success, "var(--yes)", ["#08704f", "#3ecf9a"]),
        (
            ColorToken::SuccessSoft,
            "var(--yes-soft)",
            ["#d8f0e6", "#12352a"],
        ),
        (ColorToken::Danger, "var(--no)", ["#b03a0a", "#ff8a5c"]),
        (
            ColorToken::DangerSoft,
            "var(--no-soft)",
            ["#fbe3d6", "#40241a"],
        ),
        (ColorToken::Pending, "var(--wait)", ["#7a6000", "#e6c34d"]),
        (
            ColorToken::PendingSoft,
            "var(--wait-soft)",
            ["#f7edc8", "#3a3214"],
        ),
        (
            ColorToken::AccentSoft,
            "var(--accent-soft)",
            ["#e3eafc", "#1f2b4d"],
        ),
        (ColorToken::Inactive, "var(--dead)", ["#858d9b", "#6f7a8d"]),
        (
            ColorToken::InactiveSoft,
            "var(--dead-soft)",
            ["#eceae4", "#232936"],
        ),
        (ColorToken::Client, "var(--client)", ["#6b4bb8", "#b79bff"]),
        (ColorToken::Term1, "var(--term-1)", ["#5f6c84", "#9aa8c0"]),
        (ColorToken::Term2, "var(--term-2)", ["#a3447b", "#ee8fc4"]),
        (ColorToken::Term3, "var(--term-3)", ["#17759f", "#62bfe6"]),
        (ColorToken::Term4, "var(--term-4)", ["#8a5a00", "#e0b060"]),
    ];

    fn table_entry(self) -> Option<&'static (ColorToken, &'static str, [&'static str; 2])> {
        // `None` has discriminant 0 and no entry in the table.
        ColorToken::ALL.get((self as usize).checked_sub(1)?)
    }

    /// Returns the color as `#rrggbb`, or `none`.
    pub fn hex(self, theme: Theme) -> &'static str {
        self.table_entry()
            .map_or("none", |(.., colors)| colors[theme as usize])
    }

    /// Returns the CSS `var()` expression, which follows the page's current theme.
    pub fn css(self) -> &'static str {
        self.table_entry()
            .map_or("none", |(_, variable, _)| variable)
    }

    pub(crate) fn from_semantic(tone: SemanticColor) -> ColorToken {
        match tone {
            SemanticColor::Neutral => ColorToken::Muted,
            SemanticColor::Accent => ColorToken::Accent,
            SemanticColor::Yes => ColorToken::Success,
            SemanticColor::No => ColorToken::Danger,
            SemanticColor::Wait => ColorToken::Pending,
            SemanticColor::Dead => ColorToken::Inactive,
            SemanticColor::Client => ColorToken::Client,
        }
    }

    /// Returns the color of a term. Terms cycle through four colors.
    pub(crate) fn for_term(term: u32) -> ColorToken {
        let colors = [
            ColorToken::Term1,
            ColorToken::Term2,
            ColorToken::Term3,
            ColorToken::Term4,
        ];
        colors[term.saturating_sub(1) as usize % colors.len()]
    }

    /// Returns the color of a Byzantine node's `index`th twin. Twins cycle through three colors.
    pub(crate) fn for_twin(index: usize) -> ColorToken {
        [ColorToken::Term3, ColorToken::Term2, ColorToken::Term4][index % 3]
    }
}

/// Horizontal alignment of text relative to its position.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Anchor {
    Start,
    Middle,
    End,
}

impl Anchor {
    /// Returns the value of the SVG `text-anchor` attribute.
    pub fn svg_name(self) -> &'static str {
        match self {
            Anchor::Start => "start",
            Anchor::Middle => "middle",
            Anchor::End => "end",
        }
    }
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct TextStyle {
    pub size: f64,
    pub anchor: Anchor,
    pub color: ColorToken,
    pub bold: bool,
    /// Width of a background-colored outline that keeps text legible where lines pass behind it.
    pub halo: f64,
    pub opacity: f64,
}

impl TextStyle {
    pub(crate) fn new(size: f64, anchor: Anchor, color: ColorToken) -> TextStyle {
        TextStyle {
            size,
            anchor,
            color,
            bold: false,
            // Text in these colors is only drawn on filled shapes, where a halo would blur it.
            halo: match color {
                ColorToken::Background | ColorToken::Panel => 0.0,
                _ => DEFAULT_HALO_WIDTH,
            },
            opacity: 1.0,
        }
    }

    pub(crate) fn bold(self) -> TextStyle {
        TextStyle { bold: true, ..self }
    }

    pub(crate) fn halo(self, halo: f64) -> TextStyle {
        TextStyle { halo, ..self }
    }

    pub(crate) fn with_opacity(self, opacity: f64) -> TextStyle {
        TextStyle { opacity, ..self }
    }
}

const DEFAULT_HALO_WIDTH: f64 = 3.0;

/// The fill and stroke of a shape.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Paint {
    pub fill: ColorToken,
    pub stroke: ColorToken,
    pub stroke_width: f64,
    /// Alternating dash and gap lengths. Empty for a solid line.
    pub dashes: &'static [f64],
    pub round_caps: bool,
    pub opacity: f64,
}

impl Paint {
    pub const fn fill(fill: ColorToken) -> Paint {
        Paint {
            fill,
            ..Paint::line(ColorToken::None, 0.0)
        }
    }

    pub const fn line(stroke: ColorToken, stroke_width: f64) -> Paint {
        Paint {
            fill: ColorToken::None,
            stroke,
            stroke_width,
            dashes: &[],
            round_caps: false,
            opacity: 1.0,
        }
    }

    pub const fn with_stroke(self, stroke: ColorToken, stroke_width: f64) -> Paint {
        Paint {
            stroke,
            stroke_width,
            ..self
        }
    }

    pub const fn dashed(self, dashes: &'static [f64]) -> Paint {
        Paint { dashes, ..self }
    }

    pub(crate) const fn round_caps(self) -> Paint {
        Paint {
            round_caps: true,
            ..self
        }
    }

    pub const fn with_opacity(self, opacity: f64) -> Paint {
        Paint { opacity, ..self }
    }

    /// Returns the value of the SVG `stroke-dasharray` attribute.
    pub fn dash_array(&self) -> String {
        let lengths: Vec<String> = self.dashes.iter().map(f64::to_string).collect();
        lengths.join(" ")
    }
}

#[derive(Clone, PartialEq, Debug)]
pub enum Shape {
    Path(Outline, Paint),
    Text {
        position: Point,
        text: String,
        style: TextStyle,
    },
}

impl Shape {
    /// Returns the estimated bounding box of a text shape, or `None` for other shapes.
    pub fn text_bounds(&self) -> Option<Rect> {
        let Shape::Text {
            position,
            text,
            style,
        } = self
        else {
            return None;
        };
        let w = text_metrics::text_width(text, style.size);
        let x = match style.anchor {
            Anchor::Start => position.x,
            Anchor::Middle => position.x - w / 2.0,
            Anchor::End => position.x - w,
        };
        Some(Rect {
            x,
            y: position.y - style.size + 1.0,
            w,
            h: style.size + 2.0,
        })
    }
}

const DASH_PATTERN: &[f64] = &[3.0, 5.0];
const RECT_STROKE_WIDTH: f64 = 1.2;
const POLYGON_STROKE_WIDTH: f64 = 1.0;

/// A list of shapes in back-to-front order.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Picture {
    pub width: f64,
    pub height: f64,
    /// Alternative text for screen readers.
    pub title: String,
    pub shapes: Vec<Shape>,
}

impl Picture {
    pub(crate) fn new(width: f64, height: f64, title: &str) -> Picture {
        Picture {
            width,
            height,
            title: title.to_owned(),
            shapes: Vec::new(),
        }
    }

    pub fn draw(&mut self, outline: Outline, paint: Paint) {
        self.shapes.push(Shape::Path(outline, paint));
    }

    /// Draws a line. Consecutive lines with the same paint are merged into one shape.
    pub(crate) fn line(
        &mut self,
        from: Point,
        to: Point,
        color: ColorToken,
        width: f64,
        dashed: bool,
    ) {
        let paint = Paint::line(color, width).dashed(if dashed { DASH_PATTERN } else { &[] });
        if let Some(Shape::Path(Outline::Lines(lines), last_paint)) = self.shapes.last_mut()
            && *last_paint == paint
        {
            lines.push((from, to));
            return;
        }
        self.draw(Outline::Lines(vec![(from, to)]), paint);
    }

    pub(crate) fn circle(
        &mut self,
        center: Point,
        r: f64,
        fill: ColorToken,
        stroke: ColorToken,
        width: f64,
    ) {
        self.draw(
            Outline::Circle(center, r),
            Paint::fill(fill).with_stroke(stroke, width),
        );
    }

    pub(crate) fn rect(
        &mut self,
        rect: Rect,
        corner_radius: f64,
        fill: ColorToken,
        stroke: ColorToken,
    ) {
        self.draw(
            Outline::Rect(rect, corner_radius),
            Paint::fill(fill).with_stroke(stroke, RECT_STROKE_WIDTH),
        );
    }

    pub(crate) fn polygon(&mut self, corners: &[Point], fill: ColorToken, stroke: ColorToken) {
        let outline = Outline::Polygon(corners.to_vec());
        self.draw(
            outline,
            Paint::fill(fill).with_stroke(stroke, POLYGON_STROKE_WIDTH),
        );
    }

    /// Draws the head of an arrow that points from `from` to `tip`.
    pub(crate) fn arrowhead(&mut self, from: Point, tip: Point, size: f64, fill: ColorToken) {
        let direction = (tip - from).normalize();
        let base = tip - direction * size;
        let half_width = direction.perp() * (size * 0.45);
        self.polygon(
            &[tip, base + half_width, base - half_width],
            fill,
            ColorToken::None,
        );
    }

    /// Draws a regular polygon, rotated by a fraction of a full turn.
    pub(crate) fn regular_polygon(
        &mut self,
        center: Point,
        r: f64,
        corners: u32,
        rotation: f64,
        fill: ColorToken,
    ) {
        let corner = |i| {
            Point::polar(
                center,
                TAU * (rotation + f64::from(i) / f64::from(corners)),
                r,
            )
        };
        let corners: Vec<Point> = (0..corners).map(corner).collect();
        self.polygon(&corners, fill, ColorToken::Background);
    }

    pub(crate) fn star(&mut self, center: Point, r: f64, fill: ColorToken) {
        let corner = |i: u32| {
            let radius = if i.is_multiple_of(2) { r } else { r * 0.45 };
            Point::polar(center, TAU * (f64::from(i) / 10.0 - 0.25), radius)
        };
        let corners: Vec<Point> = (0..10).map(corner).collect();
        self.polygon(&corners, fill, ColorToken::Background);
    }

    pub(crate) fn cross(&mut self, center: Point, r: f64, color: ColorToken) {
        let corner = |x: f64, y: f64| center + point(x, y);
        self.line(corner(-r, -r), corner(r, r), color, 1.6, false);
        self.line(corner(-r, r), corner(r, -r), color, 1.6, false);
    }

    pub(crate) fn text(&mut self, position: Point, text: &str, style: TextStyle) {
        self.shapes.push(Shape::Text {
            position,
            text: text.to_owned(),
            style,
        });
    }

    /// Draws word-wrapped text and returns the position of the line that would follow it.
    pub(crate) fn wrapped_text(
        &mut self,
        top: Point,
        text: &str,
        style: TextStyle,
        max_width: f64,
    ) -> Point {
        let mut position = top;
        for line in wrap_lines(text, style.size, max_width) {
            self.text(position, &line, style);
            position = position + point(0.0, style.size * 1.4);
        }
        position
    }
}

/// Wraps text greedily, breaking at spaces and next to CJK characters.
fn wrap_lines(text: &str, size: f64, max_width: f64) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut word = String::new();
    let is_cjk = |c: char| ('\u{2e80}'..='\u{ffef}').contains(&c);
    // Chinese typography forbids starting a line with closing punctuation.
    let is_closing_punctuation = |c: char| "，。；：！？）”、".contains(c);
    let mut flush_word = |line: &mut String, word: &mut String| {
        let extended = format!("{line}{word}");
        if !line.is_empty() && text_metrics::text_width(extended.trim_end(), size) > max_width {
            lines.push(line.trim_end().to_owned());
            line.clear();
        }
        line.push_str(word);
        word.clear();
    };
    let mut chars = text.chars().peekable();
    while let Some(ch) = chars.next() {
        word.push(ch);
        let next = chars.peek().copied();
        let may_break = next.is_none_or(|next| {
            !is_closing_punctuation(next) && (ch == ' ' || is_cjk(ch) || is_cjk(next))
        });
        if may_break {
            flush_word(&mut line, &mut word);
        }
    }
    if !line.is_empty() {
        lines.push(line);
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_wraps_at_spaces_and_cjk_characters() {
        assert_eq!(
            wrap_lines("two short words", 10.0, 60.0),
            ["two short", "words"]
        );
        assert_eq!(
            wrap_lines("节点停机，三票就够。", 10.0, 45.0),
            ["节点停", "机，三票", "就够。"]
        );
        assert_eq!(wrap_lines("", 10.0, 45.0), [""; 0]);
    }

    #[test]
    fn color_table_is_ordered_and_differs_by_theme() {
        for (index, (color, ..)) in ColorToken::ALL.into_iter().enumerate() {
            assert_eq!(
                color as usize,
                index + 1,
                "the table is in declaration order"
            );
            assert_ne!(color.hex(Theme::Light), color.hex(Theme::Dark));
        }
    }
}
