//! Paints a [`Picture`] on a 2D canvas, at device resolution and in the style sheet's colors.

use std::ops::Index;

use gloo::utils::{document_element, window};
use quorate_render::export::svg::FONTS;
use quorate_render::geometry::cubic::CubicBezier;
use quorate_render::geometry::outline::{MarkerShape, Outline};
use quorate_render::geometry::{Point, Rect, point};
use quorate_render::picture::{Anchor, ColorToken, Crop, Paint, Picture, Shape, TextStyle, Theme};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

/// Resolved colors and font family. A canvas cannot use CSS variables directly.
#[derive(Clone, Debug, Default)]
pub(crate) struct Palette {
    /// The CSS color of each `ColorToken`, in declaration order.
    colors: Vec<String>,
    pub font: String,
}

impl Palette {
    /// Reads the current theme from the style sheet. `background` names the CSS variable of the
    /// background behind the canvas.
    pub(crate) fn read(background: &str) -> Palette {
        // A page that is not displayed has no computed style.
        let Ok(Some(style)) = window().get_computed_style(&document_element()) else {
            return Palette::default();
        };
        let read = |name: &str| style.get_property_value(name).unwrap_or_default();
        let color = |&(token, variable, _): &(ColorToken, &str, _)| {
            let name = variable.trim_start_matches("var(").trim_end_matches(')');
            let name = if token == ColorToken::Background {
                background
            } else {
                name
            };
            read(name).trim().to_owned()
        };
        let font = gloo::utils::document()
            .body()
            .and_then(|body| window().get_computed_style(&body).ok().flatten())
            .and_then(|style| style.get_property_value("font-family").ok())
            .filter(|font| !font.is_empty())
            .unwrap_or_else(|| "sans-serif".to_owned());
        Palette {
            colors: ColorToken::ALL.iter().map(color).collect(),
            font,
        }
    }

    /// Returns the fixed palette used for exported images.
    pub(crate) fn for_export(theme: Theme) -> Palette {
        let colors = ColorToken::ALL
            .iter()
            .map(|(token, ..)| token.hex(theme).to_owned());
        Palette {
            colors: colors.collect(),
            font: FONTS.to_owned(),
        }
    }
}

impl Index<ColorToken> for Palette {
    type Output = str;

    fn index(&self, token: ColorToken) -> &str {
        // Discriminant 0 is `ColorToken::None`, which has no entry.
        let index = (token as usize).checked_sub(1);
        let color = index.and_then(|index| self.colors.get(index));
        color.map_or("transparent", String::as_str)
    }
}

/// An on-screen canvas that resizes to fit its picture.
pub(crate) struct Surface {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    settings: Option<Settings>,
    crop: Crop,
    /// The part that the canvas covers and the size of the whole picture, in device pixels.
    placement: Option<(Rect, Point)>,
}

/// The maximum number of device pixels per CSS pixel. Higher ratios cost time with no visible
/// benefit.
const MAX_PIXEL_RATIO: f64 = 2.5;

impl Surface {
    pub(crate) fn new(canvas: HtmlCanvasElement) -> Option<Surface> {
        let context = canvas.get_context("2d").ok()??;
        let context = context.dyn_into::<CanvasRenderingContext2d>().ok()?;
        Some(Surface {
            canvas,
            context,
            settings: None,
            crop: Crop::default(),
            placement: None,
        })
    }

    /// Replaces the contents with `picture`, at `scale` CSS pixels per unit.
    pub(crate) fn show(&mut self, picture: &Picture, palette: &Palette, scale: f64) {
        let whole = Rect {
            w: picture.width,
            h: picture.height,
            ..Rect::default()
        };
        self.show_part(picture, whole, palette, scale);
    }

    /// Like [`Surface::show`], but covers only the part of the parent element that has shapes.
    pub(crate) fn show_cropped(&mut self, picture: &Picture, palette: &Palette, scale: f64) {
        let part = self.crop.update(picture);
        self.show_part(picture, part, palette, scale);
    }

    fn show_part(&mut self, picture: &Picture, part: Rect, palette: &Palette, scale: f64) {
        let scale = scale * window().device_pixel_ratio().clamp(1.0, MAX_PIXEL_RATIO);
        let to_pixels = |units: f64| (units * scale).round();
        let (x, y) = (to_pixels(part.x), to_pixels(part.y));
        let (w, h) = (to_pixels(part.right()) - x, to_pixels(part.bottom()) - y);
        let whole = point(picture.width, picture.height) * scale;
        self.place(Rect { x, y, w, h }, whole);
        let context = &self.context;
        // Canvas calls fail only on invalid numbers, which pictures do not contain.
        context.set_transform(scale, 0.0, 0.0, scale, -x, -y).ok();
        context.clear_rect(-1.0, -1.0, picture.width + 2.0, picture.height + 2.0);
        paint(context, picture, palette, &mut self.settings).ok();
    }

    /// Makes the canvas cover `part` of its parent, whose size is `whole`. Both are in device pixels.
    fn place(&mut self, part: Rect, whole: Point) {
        if self.placement.replace((part, whole)) == Some((part, whole)) {
            return;
        }
        self.canvas.set_width(part.w as u32);
        self.canvas.set_height(part.h as u32);
        // Resizing resets the context's state.
        self.settings = None;
        // Percentages keep the canvas on the other layers while the parent is being resized.
        let style = self.canvas.style();
        for (name, share) in [
            ("left", part.x / whole.x),
            ("top", part.y / whole.y),
            ("width", part.w / whole.x),
            ("height", part.h / whole.y),
        ] {
            style
                .set_property(name, &format!("{}%", 100.0 * share))
                .ok();
        }
    }
}

/// Resizes `canvas` to `picture` at `scale` pixels per unit and paints it on an opaque background,
/// for export.
pub(crate) fn draw_for_export(
    canvas: &HtmlCanvasElement,
    picture: &Picture,
    theme: Theme,
    scale: f64,
) -> Result<CanvasRenderingContext2d, JsValue> {
    // Exports read the pixels back, once per frame for animations.
    let options = js_sys::Object::new();
    js_sys::Reflect::set(&options, &"willReadFrequently".into(), &true.into())?;
    let context = canvas
        .get_context_with_context_options("2d", &options)?
        .ok_or("no canvas")?;
    let context: CanvasRenderingContext2d = context.dyn_into()?;
    // Resizing also clears the canvas.
    canvas.set_width((picture.width * scale).round() as u32);
    canvas.set_height((picture.height * scale).round() as u32);
    context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0)?;
    let palette = Palette::for_export(theme);
    context.set_fill_style_str(&palette[ColorToken::Background]);
    context.fill_rect(0.0, 0.0, picture.width, picture.height);
    paint(&context, picture, &palette, &mut None)?;
    Ok(context)
}

/// What was last set on a context. Setting a font costs more than drawing text, and every other setting is a
/// call into JavaScript.
struct Settings {
    /// The size, the boldness and the anchor.
    font: Option<(f64, bool, Anchor)>,
    paint: Paint,
}

/// Paints `picture`. There are no `settings` if the context is new or has just been resized.
fn paint(
    context: &CanvasRenderingContext2d,
    picture: &Picture,
    palette: &Palette,
    settings: &mut Option<Settings>,
) -> Result<(), JsValue> {
    let Settings { font, paint } = settings.get_or_insert_with(|| {
        context.set_line_join("round");
        Settings {
            font: None,
            paint: Paint::line(ColorToken::None, 0.0),
        }
    });
    // The theme may have changed since the last frame.
    (paint.fill, paint.stroke) = (ColorToken::None, ColorToken::None);
    let mut brush = Brush {
        context,
        palette,
        font,
        current: paint,
    };
    for shape in &picture.shapes {
        match shape {
            Shape::Path(outline, paint) => brush.draw_outline(outline, *paint)?,
            Shape::Text {
                position,
                text,
                style,
            } => brush.draw_text(*position, text, *style)?,
        }
    }
    Ok(())
}

struct Brush<'a> {
    context: &'a CanvasRenderingContext2d,
    palette: &'a Palette,
    font: &'a mut Option<(f64, bool, Anchor)>,
    current: &'a mut Paint,
}

impl Brush<'_> {
    /// Applies the settings that differ from the current ones.
    fn set_paint(&mut self, paint: Paint) -> Result<(), JsValue> {
        let context = self.context;
        let current = &mut *self.current;
        if paint.fill != ColorToken::None && current.fill != paint.fill {
            current.fill = paint.fill;
            context.set_fill_style_str(&self.palette[paint.fill]);
        }
        if paint.opacity != current.opacity {
            current.opacity = paint.opacity;
            context.set_global_alpha(paint.opacity);
        }
        if paint.stroke == ColorToken::None {
            return Ok(());
        }
        if current.stroke != paint.stroke {
            current.stroke = paint.stroke;
            context.set_stroke_style_str(&self.palette[paint.stroke]);
        }
        if current.stroke_width != paint.stroke_width {
            current.stroke_width = paint.stroke_width;
            context.set_line_width(paint.stroke_width);
        }
        if current.round_caps != paint.round_caps {
            current.round_caps = paint.round_caps;
            context.set_line_cap(if paint.round_caps { "round" } else { "butt" });
        }
        if current.dashes != paint.dashes {
            current.dashes = paint.dashes;
            let dashes = paint.dashes.iter().copied().map(JsValue::from);
            context.set_line_dash(&dashes.collect::<js_sys::Array>())?;
        }
        Ok(())
    }

    fn draw_outline(&mut self, outline: &Outline, paint: Paint) -> Result<(), JsValue> {
        self.set_paint(paint)?;
        let context = self.context;
        if let (Outline::Markers(MarkerShape::Square, half, points), ColorToken::None) =
            (outline, paint.stroke)
        {
            for p in points {
                context.fill_rect(p.x - half, p.y - half, 2.0 * half, 2.0 * half);
            }
            return Ok(());
        }
        let path = build_path(context, outline)?;
        if paint.fill != ColorToken::None {
            match &path {
                Some(path) => context.fill_with_path_2d(path),
                None => context.fill(),
            }
        }
        if paint.stroke != ColorToken::None {
            match &path {
                Some(path) => context.stroke_with_path(path),
                None => context.stroke(),
            }
        }
        Ok(())
    }

    fn draw_text(&mut self, at: Point, text: &str, style: TextStyle) -> Result<(), JsValue> {
        let context = self.context;
        let font = Some((style.size, style.bold, style.anchor));
        if *self.font != font {
            *self.font = font;
            let weight = if style.bold { 600 } else { 400 };
            let family = &self.palette.font;
            context.set_font(&format!("{weight} {:.1}px {family}", style.size));
            context.set_text_align(match style.anchor {
                Anchor::Start => "left",
                Anchor::Middle => "center",
                Anchor::End => "right",
            });
        }
        let halo = if style.halo > 0.0 {
            ColorToken::Background
        } else {
            ColorToken::None
        };
        let paint = Paint::fill(style.color).with_stroke(halo, style.halo);
        self.set_paint(paint)?;
        if halo != ColorToken::None {
            context.stroke_text(text, at.x, at.y)?;
        }
        context.fill_text(text, at.x, at.y)
    }
}

/// Sets the context's current path to `outline`, or returns a `Path2d` if the outline is SVG path
/// data.
fn build_path(
    context: &CanvasRenderingContext2d,
    outline: &Outline,
) -> Result<Option<Path2d>, JsValue> {
    const TURN: f64 = std::f64::consts::TAU;
    let add_polygon = |corners: &mut dyn Iterator<Item = Point>| {
        if let Some(first) = corners.next() {
            context.move_to(first.x, first.y);
            corners.for_each(|corner| context.line_to(corner.x, corner.y));
            context.close_path();
        }
    };
    context.begin_path();
    match outline {
        Outline::Lines(lines) => {
            for (from, to) in lines {
                context.move_to(from.x, from.y);
                context.line_to(to.x, to.y);
            }
        }
        Outline::Curve(curve) => {
            context.move_to(curve.start.x, curve.start.y);
            context.quadratic_curve_to(curve.control.x, curve.control.y, curve.end.x, curve.end.y);
        }
        Outline::Cubic(CubicBezier([start, first, second, end])) => {
            context.move_to(start.x, start.y);
            context.bezier_curve_to(first.x, first.y, second.x, second.y, end.x, end.y);
        }
        Outline::CircularArc(arc) => {
            context.arc(arc.center.x, arc.center.y, arc.r, arc.from, arc.to)?;
        }
        Outline::Circle(at, r) => context.arc(at.x, at.y, *r, 0.0, TURN)?,
        Outline::Rect(Rect { x, y, w, h }, radius) => {
            context.round_rect_with_f64(*x, *y, *w, *h, *radius)?;
        }
        Outline::Polygon(corners) => add_polygon(&mut corners.iter().copied()),
        Outline::Markers(MarkerShape::Circle, r, points) => {
            for p in points {
                // Without this, a line would connect consecutive circles.
                context.move_to(p.x + r, p.y);
                context.arc(p.x, p.y, *r, 0.0, TURN)?;
            }
        }
        Outline::Markers(shape, size, points) => {
            for p in points {
                add_polygon(&mut shape.corners(*p, *size));
            }
        }
        Outline::Icon(..) | Outline::Path(_) => {
            return Path2d::new_with_path_string(&outline.svg_path()).map(Some);
        }
    }
    Ok(None)
}
