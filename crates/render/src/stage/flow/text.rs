//! Fits the flowchart's text into its places. A truncated word or value would mislead, so a text of
//! which no wording fits is left out.

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::localized::LocalizedMsg;

use crate::geometry::{Rect, point};
use crate::picture::{Anchor, ColorToken, Shape, TextStyle};
use crate::stage::marks::centered_text;
use crate::text_metrics::{MIN_FONT_SIZE, first_fitting, shortenings};

/// The space that text leaves free at each end of a box.
const PADDING: f64 = 5.0;

pub(super) fn phrases(wordings: &[LocalizedMsg], lang: Lang) -> impl Iterator<Item = String> {
    wordings.iter().map(move |wording| render(wording, lang))
}

/// Returns the name with which the label of a message starts. That of a field keeps its value, as in
/// "success = true".
pub(in crate::stage) fn message_name(label: &str) -> &str {
    let end = label.find([' ', ',', '，', '(', '（', ':', '：']);
    match end.map(|end| label.split_at(end)) {
        Some((name, rest)) if !rest.starts_with(" = ") => name,
        _ => label,
    }
}

/// Returns the label of a message with fewer and fewer details, down to its name.
pub(super) fn message_labels(label: &str) -> Vec<String> {
    let mut labels = shortenings(label);
    labels.push(message_name(label).to_owned());
    labels
}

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

/// Returns a small remark, centered in `area`.
pub(super) fn phrase(
    wordings: &[LocalizedMsg],
    lang: Lang,
    area: Rect,
    color: ColorToken,
) -> Option<Shape> {
    let size = MIN_FONT_SIZE + 1.0;
    label(phrases(wordings, lang), area, Anchor::Middle, size, color)
}

/// Returns the first of `texts` that fits into `bounds`.
pub(super) fn label(
    texts: impl IntoIterator<Item = String>,
    bounds: Rect,
    anchor: Anchor,
    size: f64,
    color: ColorToken,
) -> Option<Shape> {
    let (text, size) = first_fitting(texts, size, bounds.w)?;
    let x = match anchor {
        Anchor::Start => bounds.x,
        Anchor::Middle => bounds.center().x,
        Anchor::End => bounds.right(),
    };
    Some(Shape::Text {
        position: point(x, bounds.center().y + 0.36 * size),
        text,
        style: TextStyle::new(size, anchor, color).halo(0.0),
    })
}

/// Sets a line in the regular weight.
pub(super) fn regular(mut line: Shape) -> Shape {
    if let Shape::Text { style, .. } = &mut line {
        style.bold = false;
    }
    line
}
