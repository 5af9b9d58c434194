//! Text styles, fills and strokes.

use super::ColorToken;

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
}

impl TextStyle {
    pub fn new(size: f64, anchor: Anchor, color: ColorToken) -> TextStyle {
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
        }
    }

    pub fn bold(self) -> TextStyle {
        TextStyle { bold: true, ..self }
    }

    pub fn halo(self, halo: f64) -> TextStyle {
        TextStyle { halo, ..self }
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
