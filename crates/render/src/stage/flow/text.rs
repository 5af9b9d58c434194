//! Fits the flowchart's text into its places. A truncated word or value would mislead, so a text of
//! which no wording fits is left out.

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::localized::LocalizedMsg;

use crate::geometry::{Rect, point};
use crate::picture::{Anchor, ColorToken, Shape, TextStyle};
use crate::stage::marks::centered_text;
use crate::text_metrics::first_fitting;

/// The space that text leaves free at each end of a box.
const PADDING: f64 = 5.0;

/// Returns the longest wording that fits, capitalized and centered in `area`.
pub(in crate::stage) fn line(
    wordings: &[LocalizedMsg],
    lang: Lang,
    area: Rect,
    size: f64,
    color: ColorToken,
) -> Option<Shape> {
    let texts = wordings.iter().map(|text| render_capitalized(text, lang));
    let (text, size) = first_fitting(texts, size, area.w - 2.0 * PADDING)?;
    Some(centered_text(area.center(), &text, size, color))
}

/// Returns the first of `wordings` that fits into `bounds`.
pub(super) fn label(
    wordings: &[LocalizedMsg],
    lang: Lang,
    bounds: Rect,
    anchor: Anchor,
    size: f64,
    color: ColorToken,
) -> Option<Shape> {
    let texts = wordings.iter().map(|wording| render(wording, lang));
    let (text, size) = first_fitting(texts, size, bounds.w)?;
    let x = match anchor {
        Anchor::Start => bounds.x,
        Anchor::Middle => bounds.center().x,
        Anchor::End => bounds.right(),
    };
    Some(Shape::Text {
        position: point(x, bounds.center().y + 0.36 * size),
        text,
        style: TextStyle::new(size, anchor, color).bold().halo(0.0),
    })
}

/// Returns a text shape with its bold style removed.
pub(in crate::stage) fn regular(mut line: Shape) -> Shape {
    if let Shape::Text { style, .. } = &mut line {
        style.bold = false;
    }
    line
}
