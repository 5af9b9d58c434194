//! A backend-independent display list that can be rendered as SVG or on a canvas.

use std::f64::consts::TAU;

use quorate_protocols::view_model::Tone;

use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, at};
use crate::text_metrics;

/// A semantic color, resolved to RGB by a [`Theme`] or by the style sheet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Ink {
    None,
    /// The page background.
    Paper,
    /// The fill of surfaces on top of the background.
    Panel,
    Ink,
    Soft,
    Line,
    Accent,
    Yes,
    YesSoft,
    No,
    NoSoft,
    Wait,
    WaitSoft,
    AccentSoft,
    Dead,
    DeadSoft,
    Client,
    Term1,
    Term2,
    Term3,
    Term4,
}

/// Opacity of the tint behind one side of a partition, low enough to keep text on it legible.
pub const PALE: f64 = 0.07;

/// The color scheme of an exported picture.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Theme {
    #[default]
    Light,
    Dark,
}

impl Ink {
    /// Every token except `None`, in declaration order, with its CSS variable and its light and
    /// dark values.
    pub const ALL: [(Ink, &'static str, [&'static str; 2]); 20] = [
        (Ink::Paper, "var(--paper)", ["#ffffff", "#151a23"]),
        (Ink::Panel, "var(--panel)", ["#ffffff", "#1a1f29"]),
        (Ink::Ink, "var(--ink)", ["#1d2330", "#e8eaf0"]),
        (Ink::Soft, "var(--soft)", ["#5b6475", "#9aa4b5"]),
        (Ink::Line, "var(--line)", ["#dcd9d0", "#3a4252"]),
        (Ink::Accent, "var(--accent)", ["#2f5bd7", "#86a6ff"]),
        (Ink::Yes, "var(--yes)", ["#08704f", "#3ecf9a"]),
        (Ink::YesSoft, "var(--yes-soft)", ["#d8f0e6", "#12352a"]),
        (Ink::No, "var(--no)", ["#b03a0a", "#ff8a5c"]),
        (Ink::NoSoft, "var(--no-soft)", ["#fbe3d6", "#40241a"]),
        (Ink::Wait, "var(--wait)", ["#7a6000", "#e6c34d"]),
        (Ink::WaitSoft, "var(--wait-soft)", ["#f7edc8", "#3a3214"]),
        (
            Ink::AccentSoft,
            "var(--accent-soft)",
            ["#e3eafc", "#1f2b4d"],
        ),
        (Ink::Dead, "var(--dead)", ["#858d9b", "#6f7a8d"]),
        (Ink::DeadSoft, "var(--dead-soft)", ["#eceae4", "#232936"]),
        (Ink::Client, "var(--client)", ["#6b4bb8", "#b79bff"]),
        (Ink::Term1, "var(--term-1)", ["#5f6c84", "#9aa8c0"]),
        (Ink::Term2, "var(--term-2)", ["#a3447b", "#ee8fc4"]),
        (Ink::Term3, "var(--term-3)", ["#17759f", "#62bfe6"]),
        (Ink::Term4, "var(--term-4)", ["#8a5a00", "#e0b060"]),
    ];

    fn known(self) -> Option<&'static (Ink, &'static str, [&'static str; 2])> {
        // `None` has discriminant 0 and no entry in the table.
        Ink::ALL.get((self as usize).checked_sub(1)?)
    }

    /// Returns the color as `#rrggbb`, or `none`.
    pub fn hex(self, theme: Theme) -> &'static str {
        self.known()
            .map_or("none", |(.., colours)| colours[theme as usize])
    }

    /// Returns the CSS `var()` expression, which follows the page's current theme.
    pub fn css(self) -> &'static str {
        self.known().map_or("none", |(_, variable, _)| variable)
    }

    pub fn of(tone: Tone) -> Ink {
        match tone {
            Tone::Plain => Ink::Soft,
            Tone::Accent => Ink::Accent,
            Tone::Yes => Ink::Yes,
            Tone::No => Ink::No,
            Tone::Wait => Ink::Wait,
            Tone::Dead => Ink::Dead,
            Tone::Client => Ink::Client,
        }
    }

    /// Returns the color of a term. Terms cycle through four colors.
    pub fn term(term: u32) -> Ink {
        let inks = [Ink::Term1, Ink::Term2, Ink::Term3, Ink::Term4];
        inks[term.saturating_sub(1) as usize % inks.len()]
    }

    /// Returns the color of a Byzantine node's `number`th twin. Twins cycle through three colors.
    pub fn story(number: usize) -> Ink {
        [Ink::Term3, Ink::Term2, Ink::Term4][number % 3]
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
    pub fn name(self) -> &'static str {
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
    pub ink: Ink,
    pub bold: bool,
    /// Width of a background-colored outline that keeps text legible where lines pass behind it.
    pub halo: f64,
    pub opacity: f64,
}

impl TextStyle {
    pub fn new(size: f64, anchor: Anchor, ink: Ink) -> TextStyle {
        TextStyle {
            size,
            anchor,
            ink,
            bold: false,
            // Text in these colors is only drawn on filled shapes, where a halo would blur it.
            halo: match ink {
                Ink::Paper | Ink::Panel => 0.0,
                _ => HALO,
            },
            opacity: 1.0,
        }
    }

    pub fn bold(self) -> TextStyle {
        TextStyle { bold: true, ..self }
    }

    pub fn halo(self, halo: f64) -> TextStyle {
        TextStyle { halo, ..self }
    }

    pub fn faint(self, opacity: f64) -> TextStyle {
        TextStyle { opacity, ..self }
    }
}

const HALO: f64 = 3.0;

/// The fill and stroke of a shape.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Paint {
    pub fill: Ink,
    pub stroke: Ink,
    pub width: f64,
    /// Alternating dash and gap lengths. Empty for a solid line.
    pub dashes: &'static [f64],
    pub round: bool,
    pub opacity: f64,
}

impl Paint {
    pub const fn fill(fill: Ink) -> Paint {
        Paint {
            fill,
            ..Paint::line(Ink::None, 0.0)
        }
    }

    pub const fn line(stroke: Ink, width: f64) -> Paint {
        Paint {
            fill: Ink::None,
            stroke,
            width,
            dashes: &[],
            round: false,
            opacity: 1.0,
        }
    }

    pub const fn rim(self, stroke: Ink, width: f64) -> Paint {
        Paint {
            stroke,
            width,
            ..self
        }
    }

    pub const fn dashed(self, dashes: &'static [f64]) -> Paint {
        Paint { dashes, ..self }
    }

    pub const fn round(self) -> Paint {
        Paint {
            round: true,
            ..self
        }
    }

    pub const fn faint(self, opacity: f64) -> Paint {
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
    Drawn(Outline, Paint),
    Text {
        at: Point,
        text: String,
        style: TextStyle,
    },
}

impl Shape {
    /// Returns the estimated bounding box of a text shape, or `None` for other shapes.
    pub fn words(&self) -> Option<Rect> {
        let Shape::Text { at, text, style } = self else {
            return None;
        };
        let w = text_metrics::width(text, style.size);
        let x = match style.anchor {
            Anchor::Start => at.x,
            Anchor::Middle => at.x - w / 2.0,
            Anchor::End => at.x - w,
        };
        Some(Rect {
            x,
            y: at.y - style.size + 1.0,
            w,
            h: style.size + 2.0,
        })
    }
}

const DASHES: &[f64] = &[3.0, 5.0];
const BOX_RIM: f64 = 1.2;
const RIM: f64 = 1.0;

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
    pub fn new(width: f64, height: f64, title: &str) -> Picture {
        Picture {
            width,
            height,
            title: title.to_owned(),
            shapes: Vec::new(),
        }
    }

    pub fn draw(&mut self, outline: Outline, paint: Paint) {
        self.shapes.push(Shape::Drawn(outline, paint));
    }

    /// Draws a line. Consecutive lines with the same paint are merged into one shape.
    pub fn line(&mut self, from: Point, to: Point, ink: Ink, width: f64, dashed: bool) {
        let paint = Paint::line(ink, width).dashed(if dashed { DASHES } else { &[] });
        if let Some(Shape::Drawn(Outline::Lines(lines), known)) = self.shapes.last_mut()
            && *known == paint
        {
            lines.push((from, to));
            return;
        }
        self.draw(Outline::Lines(vec![(from, to)]), paint);
    }

    pub fn circle(&mut self, at: Point, r: f64, fill: Ink, stroke: Ink, width: f64) {
        self.draw(Outline::Circle(at, r), Paint::fill(fill).rim(stroke, width));
    }

    pub fn rect(&mut self, rect: Rect, round: f64, fill: Ink, stroke: Ink) {
        self.draw(
            Outline::Rect(rect, round),
            Paint::fill(fill).rim(stroke, BOX_RIM),
        );
    }

    pub fn polygon(&mut self, corners: &[Point], fill: Ink, stroke: Ink) {
        let outline = Outline::Polygon(corners.to_vec());
        self.draw(outline, Paint::fill(fill).rim(stroke, RIM));
    }

    /// Draws the head of an arrow that points from `from` to `tip`.
    pub fn head(&mut self, from: Point, tip: Point, size: f64, fill: Ink) {
        let way = tip.minus(from).unit();
        let back = tip.minus(way.times(size));
        let side = way.left().times(size * 0.45);
        self.polygon(&[tip, back.plus(side), back.minus(side)], fill, Ink::None);
    }

    /// Draws a regular polygon, rotated by a fraction of a full turn.
    pub fn regular(&mut self, middle: Point, r: f64, corners: u32, turn: f64, fill: Ink) {
        let corner = |i| Point::polar(middle, TAU * (turn + f64::from(i) / f64::from(corners)), r);
        let corners: Vec<Point> = (0..corners).map(corner).collect();
        self.polygon(&corners, fill, Ink::Paper);
    }

    pub fn star(&mut self, middle: Point, r: f64, fill: Ink) {
        let corner = |i: u32| {
            let reach = if i.is_multiple_of(2) { r } else { r * 0.45 };
            Point::polar(middle, TAU * (f64::from(i) / 10.0 - 0.25), reach)
        };
        let corners: Vec<Point> = (0..10).map(corner).collect();
        self.polygon(&corners, fill, Ink::Paper);
    }

    pub fn cross(&mut self, middle: Point, r: f64, ink: Ink) {
        let corner = |x: f64, y: f64| middle.plus(at(x, y));
        self.line(corner(-r, -r), corner(r, r), ink, 1.6, false);
        self.line(corner(-r, r), corner(r, -r), ink, 1.6, false);
    }

    pub fn text(&mut self, at: Point, text: &str, style: TextStyle) {
        self.shapes.push(Shape::Text {
            at,
            text: text.to_owned(),
            style,
        });
    }

    /// Draws word-wrapped text and returns the position of the line that would follow it.
    pub fn lines(&mut self, top: Point, text: &str, style: TextStyle, room: f64) -> Point {
        let mut place = top;
        for line in broken(text, style.size, room) {
            self.text(place, &line, style);
            place = place.plus(at(0.0, style.size * 1.4));
        }
        place
    }
}

/// Wraps text greedily, breaking at spaces and next to CJK characters.
fn broken(text: &str, size: f64, room: f64) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    let mut word = String::new();
    let wide = |c: char| ('\u{2e80}'..='\u{ffef}').contains(&c);
    // Chinese typography forbids starting a line with closing punctuation.
    let closes = |c: char| "，。；：！？）”、".contains(c);
    let mut put = |line: &mut String, word: &mut String| {
        let both = format!("{line}{word}");
        if !line.is_empty() && text_metrics::width(both.trim_end(), size) > room {
            lines.push(line.trim_end().to_owned());
            line.clear();
        }
        line.push_str(word);
        word.clear();
    };
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        word.push(letter);
        let next = letters.peek().copied();
        let may_break =
            next.is_none_or(|next| !closes(next) && (letter == ' ' || wide(letter) || wide(next)));
        if may_break {
            put(&mut line, &mut word);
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
    fn words_are_broken_where_they_may_be() {
        assert_eq!(
            broken("two short words", 10.0, 60.0),
            ["two short", "words"]
        );
        assert_eq!(
            broken("节点停机，三票就够。", 10.0, 45.0),
            ["节点停", "机，三票", "就够。"]
        );
        assert_eq!(broken("", 10.0, 45.0), [""; 0]);
    }

    #[test]
    fn both_themes_have_every_ink() {
        for (place, (ink, ..)) in Ink::ALL.into_iter().enumerate() {
            assert_eq!(ink as usize, place + 1, "the table is in declaration order");
            assert_ne!(ink.hex(Theme::Light), ink.hex(Theme::Dark));
        }
    }
}
