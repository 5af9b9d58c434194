//! Serializes a picture as a standalone SVG file. All styles are inline, so it looks the same in
//! any viewer.

use std::fmt::Write;

use crate::geometry::Point;
use crate::geometry::outline::Outline;
use crate::picture::{ColorToken, Paint, Picture, Shape, TextStyle, Theme};

/// The `font-family` list, including fonts with Chinese glyphs.
pub const FONTS: &str = "Inter, 'Segoe UI', Roboto, 'Noto Sans', 'PingFang SC', 'Microsoft YaHei', 'Noto Sans CJK SC', sans-serif";

pub fn to_svg(picture: &Picture, theme: Theme) -> String {
    let mut out = String::new();
    let (width, height) = (format_length(picture.width), format_length(picture.height));
    let _ = write!(
        out,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" \
         height=\"{height}\" role=\"img\" font-family=\"{FONTS}\" stroke-linejoin=\"round\">\n\
         <title>{}</title>\n<rect width=\"{width}\" height=\"{height}\" fill=\"{}\"/>\n",
        escape(&picture.title),
        ColorToken::Background.hex(theme)
    );
    for shape in &picture.shapes {
        // Writing to a `String` cannot fail.
        let _ = match shape {
            Shape::Path(outline, paint) => write_path(&mut out, outline, *paint, theme),
            Shape::Text {
                position,
                text,
                style,
            } => write_text(&mut out, *position, text, *style, theme),
        };
    }
    out.push_str("</svg>\n");
    out
}

fn write_path(out: &mut String, outline: &Outline, paint: Paint, theme: Theme) -> std::fmt::Result {
    let fill = paint.fill.hex(theme);
    write!(out, "<path d=\"{}\" fill=\"{fill}\"", outline.svg_path())?;
    if paint.stroke != ColorToken::None {
        let color = paint.stroke.hex(theme);
        let width = format_length(paint.stroke_width);
        write!(out, " stroke=\"{color}\" stroke-width=\"{width}\"")?;
    }
    if !paint.dashes.is_empty() {
        write!(out, " stroke-dasharray=\"{}\"", paint.dash_array())?;
    }
    if paint.round_caps {
        out.push_str(" stroke-linecap=\"round\"");
    }
    if paint.opacity < 1.0 {
        write!(out, " opacity=\"{:.2}\"", paint.opacity)?;
    }
    out.write_str("/>\n")
}

fn write_text(
    out: &mut String,
    position: Point,
    text: &str,
    style: TextStyle,
    theme: Theme,
) -> std::fmt::Result {
    let x = format_length(position.x);
    let y = format_length(position.y);
    let size = format_length(style.size);
    let anchor = style.anchor.svg_name();
    let color = style.color.hex(theme);
    write!(
        out,
        "<text x=\"{x}\" y=\"{y}\" font-size=\"{size}\" text-anchor=\"{anchor}\" fill=\"{color}\""
    )?;
    if style.bold {
        out.push_str(" font-weight=\"600\"");
    }
    if style.halo > 0.0 {
        let background = ColorToken::Background.hex(theme);
        let width = format_length(style.halo);
        write!(
            out,
            " paint-order=\"stroke\" stroke=\"{background}\" stroke-width=\"{width}\""
        )?;
    }
    writeln!(out, ">{}</text>", escape(text))
}

/// Formats a length with at most one decimal place.
fn format_length(value: f64) -> String {
    let tenths = (value * 10.0).round() as i64;
    let integer = tenths / 10;
    let decimal = (tenths % 10).abs();
    let sign = if tenths < 0 && integer == 0 { "-" } else { "" };
    match decimal {
        0 => format!("{sign}{integer}"),
        decimal => format!("{sign}{integer}.{decimal}"),
    }
}

/// Escapes text for use as XML element content.
fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for ch in text.chars() {
        match ch {
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '&' => out.push_str("&amp;"),
            // XML 1.0 cannot represent most control characters.
            control if control < ' ' => out.push(' '),
            _ => out.push(ch),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lengths_have_at_most_one_decimal() {
        for (value, text) in [(1.0, "1"), (-0.26, "-0.3"), (12.34, "12.3"), (-3.0, "-3")] {
            assert_eq!(format_length(value), text);
        }
    }

    #[test]
    fn text_cannot_become_markup() {
        assert_eq!(escape("<b>&\u{7}"), "&lt;b&gt;&amp; ");
    }
}
