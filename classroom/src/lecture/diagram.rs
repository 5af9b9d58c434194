//! The built-in diagrams that a text slide can stand beside.
//!
//! They are data, in `static/library/diagrams.json`. Each is a list of marks on a sheet of [`WIDTH`] × [`HEIGHT`]
//! units, and names its colors by their meaning, so that it follows the language and the theme.

use std::sync::LazyLock;

use quorate_content::bundle;
use quorate_core::i18n::Lang;
use quorate_core::localized::LocalizedString;
use quorate_render::geometry::outline::Outline;
use quorate_render::geometry::{Point, QuadBezier, Rect, point};
use quorate_render::picture::{Anchor, ColorToken, Paint, Picture, TextStyle};
use serde::Deserialize;

const WIDTH: f64 = 600.0;
const HEIGHT: f64 = 560.0;
const FONT_SIZE: f64 = 22.0;
const LINE_HEIGHT: f64 = 27.0;
/// The distance from the middle of a line of text to its baseline.
const BASELINE_OFFSET: f64 = 7.5;
const STROKE_WIDTH: f64 = 2.5;
const ARROWHEAD_SIZE: f64 = 14.0;
const AREA_OPACITY: f64 = 0.12;
const DASHES: &[f64] = &[7.0, 6.0];

pub static DIAGRAMS: LazyLock<Vec<Diagram>> =
    LazyLock::new(|| bundle::parse_list("library/diagrams"));

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Diagram {
    /// The name in lecture files.
    pub id: String,
    /// The name in the editor.
    pub title: LocalizedString,
    /// What the diagram shows, for screen readers.
    description: LocalizedString,
    /// From back to front.
    marks: Vec<Mark>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Mark {
    shape: Shape,
    #[serde(default)]
    tone: Tone,
    /// The words, in lines. They stand in the middle of a box.
    #[serde(default)]
    text: LocalizedString,
    /// Takes the place of `text` if it is the same in every language.
    #[serde(default)]
    symbol: String,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Shape {
    /// The left and top edges, the width, the height and the radius of the corners.
    Box([i16; 5]),
    /// Like a box, but translucent, so that two can overlap.
    Area([i16; 5]),
    /// The coordinates of the start and the end, and how far the control point lies to the right of the way.
    Arrow([i16; 5]),
    /// A dashed line between two points.
    Guide([i16; 4]),
    /// Text that is centered on a point.
    Label([i16; 2]),
}

#[derive(Clone, Copy, Default, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Tone {
    #[default]
    Plain,
    Muted,
    Accent,
    Rival,
    Pending,
    Success,
    Danger,
    Client,
}

pub fn by_id(id: &str) -> Option<&'static Diagram> {
    DIAGRAMS.iter().find(|diagram| diagram.id == id)
}

impl Diagram {
    pub fn draw(&self, lang: Lang) -> Picture {
        let mut picture = Picture::new(WIDTH, HEIGHT, self.description.in_lang(lang));
        for mark in &self.marks {
            mark.draw(&mut picture, lang);
        }
        picture
    }
}

impl Mark {
    fn draw(&self, picture: &mut Picture, lang: Lang) {
        let (ink, fill) = self.tone.colors();
        let line = Paint::line(ink, STROKE_WIDTH);
        let style = |color| TextStyle::new(FONT_SIZE, Anchor::Middle, color).halo(0.0);
        match self.shape {
            Shape::Box(bounds) => {
                let (outline, center) = rounded_box(bounds);
                picture.draw(outline, Paint::fill(fill).with_stroke(ink, STROKE_WIDTH));
                self.write(picture, center, style(ColorToken::Foreground).bold(), lang);
            }
            Shape::Area(bounds) => {
                let (outline, _) = rounded_box(bounds);
                picture.draw(outline.clone(), Paint::fill(ink).with_opacity(AREA_OPACITY));
                picture.draw(outline, line);
            }
            Shape::Arrow([x1, y1, x2, y2, bend]) => {
                let (start, tip) = (position(x1, y1), position(x2, y2));
                let way = tip - start;
                let aside = point(-way.y, way.x) * (f64::from(bend) / way.length());
                let control = start.lerp(tip, 0.5) + aside;
                // The line stops inside the head, whose tip it would blunt.
                let end = tip.lerp(control, ARROWHEAD_SIZE / 2.0 / tip.distance(control));
                let curve = QuadBezier {
                    start,
                    control,
                    end,
                };
                picture.draw(Outline::Curve(curve), line);
                picture.arrowhead(control, tip, ARROWHEAD_SIZE, ink);
            }
            Shape::Guide([x1, y1, x2, y2]) => {
                let ends = (position(x1, y1), position(x2, y2));
                picture.draw(Outline::Lines(vec![ends]), line.dashed(DASHES));
            }
            Shape::Label([x, y]) => {
                let style = match self.tone {
                    Tone::Plain | Tone::Muted => style(ink),
                    _ => style(ink).bold(),
                };
                self.write(picture, position(x, y), style, lang);
            }
        }
    }

    fn write(&self, picture: &mut Picture, center: Point, style: TextStyle, lang: Lang) {
        let text = match self.text.in_lang(lang) {
            "" => &self.symbol,
            text => text,
        };
        let height = LINE_HEIGHT * text.lines().count() as f64;
        let mut y = center.y - (height - LINE_HEIGHT) / 2.0 + BASELINE_OFFSET;
        for line in text.lines() {
            picture.text(point(center.x, y), line, style);
            y += LINE_HEIGHT;
        }
    }
}

impl Tone {
    /// Returns the colors of lines and of fills.
    fn colors(self) -> (ColorToken, ColorToken) {
        match self {
            Tone::Plain => (ColorToken::Foreground, ColorToken::Panel),
            Tone::Muted => (ColorToken::Muted, ColorToken::InactiveSoft),
            Tone::Accent => (ColorToken::Accent, ColorToken::AccentSoft),
            Tone::Rival => (ColorToken::Rival, ColorToken::RivalSoft),
            Tone::Pending => (ColorToken::Pending, ColorToken::Vote),
            Tone::Success => (ColorToken::Success, ColorToken::SuccessSoft),
            Tone::Danger => (ColorToken::Danger, ColorToken::DangerSoft),
            Tone::Client => (ColorToken::Client, ColorToken::Panel),
        }
    }
}

fn position(x: i16, y: i16) -> Point {
    point(x.into(), y.into())
}

/// Returns the outline of a box, and its center.
fn rounded_box(bounds: [i16; 5]) -> (Outline, Point) {
    let [x, y, w, h, radius] = bounds.map(f64::from);
    let rect = Rect { x, y, w, h };
    (Outline::Rect(rect, radius), rect.center())
}
