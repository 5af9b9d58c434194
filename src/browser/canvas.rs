//! Canvases: as sharp as the screen allows, in the colours of the style sheet, and how a picture is
//! painted on one.

use std::ops::Index;

use gloo::utils::{document_element, window};
use quorate_render::export::svg::FONTS;
use quorate_render::geometry::outline::{Form, Outline};
use quorate_render::geometry::{Point, Rect};
use quorate_render::picture::{Anchor, Ink, Paint, Picture, Shape, TextStyle, Theme};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

/// A colour for every ink, and the font. Canvases cannot use the style sheet's variables.
#[derive(Clone, Debug, Default)]
pub struct Palette {
    colours: Vec<String>,
    pub font: String,
}

impl Palette {
    /// The page's colours, read once per theme; `paper` is the variable of what the canvas lies on.
    pub fn read(paper: &str) -> Palette {
        // Without a style (a page that is not shown) canvases keep their own defaults.
        let Ok(Some(style)) = window().get_computed_style(&document_element()) else {
            return Palette::default();
        };
        let read = |name: &str| style.get_property_value(name).unwrap_or_default();
        let colour = |&(ink, variable, _): &(Ink, &str, _)| {
            let name = variable.trim_start_matches("var(").trim_end_matches(')');
            let name = if ink == Ink::Paper { paper } else { name };
            read(name).trim().to_owned()
        };
        let font = gloo::utils::document()
            .body()
            .and_then(|body| window().get_computed_style(&body).ok().flatten())
            .and_then(|style| style.get_property_value("font-family").ok())
            .filter(|font| !font.is_empty())
            .unwrap_or_else(|| "sans-serif".to_owned());
        Palette {
            colours: Ink::ALL.iter().map(colour).collect(),
            font,
        }
    }

    /// The colours of a picture that is saved.
    pub fn of(theme: Theme) -> Palette {
        let colours = Ink::ALL.iter().map(|(ink, ..)| ink.hex(theme).to_owned());
        Palette {
            colours: colours.collect(),
            font: FONTS.to_owned(),
        }
    }
}

impl Index<Ink> for Palette {
    type Output = str;

    fn index(&self, ink: Ink) -> &str {
        // The first ink is none.
        let place = (ink as usize).checked_sub(1);
        let colour = place.and_then(|place| self.colours.get(place));
        colour.map_or("transparent", String::as_str)
    }
}

/// A canvas on the page.
pub struct Surface {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    font: Font,
    width: f64,
    height: f64,
    ratio: f64,
}

/// More than this costs time and shows nothing.
const RATIO_MAX: f64 = 2.5;

impl Surface {
    pub fn new(canvas: HtmlCanvasElement) -> Option<Surface> {
        let context = canvas.get_context("2d").ok()??;
        let context = context.dyn_into::<CanvasRenderingContext2d>().ok()?;
        Some(Surface {
            canvas,
            context,
            font: None,
            width: 0.0,
            height: 0.0,
            ratio: 0.0,
        })
    }

    /// Takes a size in CSS pixels; a new one empties the canvas.
    fn fit(&mut self, width: f64, height: f64) {
        let ratio = window().device_pixel_ratio().clamp(1.0, RATIO_MAX);
        if (width, height, ratio) == (self.width, self.height, self.ratio) {
            return;
        }
        (self.width, self.height, self.ratio) = (width, height, ratio);
        self.canvas.set_width((width * ratio).round() as u32);
        self.canvas.set_height((height * ratio).round() as u32);
        // With its size it has forgotten all that was set.
        self.font = None;
    }

    /// Shows a picture, and nothing else; a unit is so many CSS pixels.
    pub fn show(&mut self, picture: &Picture, palette: &Palette, scale: f64) {
        let (w, h) = (picture.width, picture.height);
        self.fit(w * scale, h * scale);
        let context = &self.context;
        let scale = scale * self.ratio;
        // These fail on no finite numbers, and there are none here.
        context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0).ok();
        context.clear_rect(0.0, 0.0, w + 1.0, h + 1.0);
        // Numbers that a canvas refuses are in no picture.
        paint(context, picture, palette, &mut self.font).ok();
    }
}

/// Gives a canvas the size of a picture, so many pixels for each unit, and draws it on paper.
pub fn draw(
    canvas: &HtmlCanvasElement,
    picture: &Picture,
    theme: Theme,
    scale: f64,
) -> Result<CanvasRenderingContext2d, JsValue> {
    // What is saved is read, and of a film many times.
    let options = js_sys::Object::new();
    js_sys::Reflect::set(&options, &"willReadFrequently".into(), &true.into())?;
    let context = canvas
        .get_context_with_context_options("2d", &options)?
        .ok_or("no canvas")?;
    let context: CanvasRenderingContext2d = context.dyn_into()?;
    // This empties it, too.
    canvas.set_width((picture.width * scale).round() as u32);
    canvas.set_height((picture.height * scale).round() as u32);
    context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0)?;
    let palette = Palette::of(theme);
    context.set_fill_style_str(&palette[Ink::Paper]);
    context.fill_rect(0.0, 0.0, picture.width, picture.height);
    paint(&context, picture, &palette, &mut None)?;
    Ok(context)
}

/// How the last words were written: naming a font takes the browser longer than writing.
type Font = Option<(f64, bool, Anchor)>;

fn paint(
    context: &CanvasRenderingContext2d,
    picture: &Picture,
    palette: &Palette,
    font: &mut Font,
) -> Result<(), JsValue> {
    context.set_line_join("round");
    context.set_line_cap("butt");
    context.set_global_alpha(1.0);
    context.set_line_dash(&js_sys::Array::new())?;
    let mut brush = Brush {
        context,
        palette,
        font,
        known: Paint::line(Ink::None, 0.0),
    };
    for shape in &picture.shapes {
        match shape {
            Shape::Drawn(outline, paint) => brush.draw(outline, *paint)?,
            Shape::Text { at, text, style } => brush.write(*at, text, *style)?,
        }
    }
    Ok(())
}

struct Brush<'a> {
    context: &'a CanvasRenderingContext2d,
    palette: &'a Palette,
    font: &'a mut Font,
    /// What the canvas is set to: each word to it costs time.
    known: Paint,
}

impl Brush<'_> {
    /// Tells the canvas what it does not know yet.
    fn take(&mut self, paint: Paint) -> Result<(), JsValue> {
        let (context, known) = (self.context, &mut self.known);
        if paint.fill != Ink::None && known.fill != paint.fill {
            known.fill = paint.fill;
            context.set_fill_style_str(&self.palette[paint.fill]);
        }
        if paint.opacity != known.opacity {
            known.opacity = paint.opacity;
            context.set_global_alpha(paint.opacity);
        }
        if paint.stroke == Ink::None {
            return Ok(());
        }
        if known.stroke != paint.stroke {
            known.stroke = paint.stroke;
            context.set_stroke_style_str(&self.palette[paint.stroke]);
        }
        if known.width != paint.width {
            known.width = paint.width;
            context.set_line_width(paint.width);
        }
        if known.round != paint.round {
            known.round = paint.round;
            context.set_line_cap(if paint.round { "round" } else { "butt" });
        }
        if known.dashes != paint.dashes {
            known.dashes = paint.dashes;
            let dashes = paint.dashes.iter().copied().map(JsValue::from);
            context.set_line_dash(&dashes.collect::<js_sys::Array>())?;
        }
        Ok(())
    }

    fn draw(&mut self, outline: &Outline, paint: Paint) -> Result<(), JsValue> {
        self.take(paint)?;
        let context = self.context;
        if let (Outline::Marks(Form::Square, half, places), Ink::None) = (outline, paint.stroke) {
            for p in places {
                context.fill_rect(p.x - half, p.y - half, 2.0 * half, 2.0 * half);
            }
            return Ok(());
        }
        let path = trace(context, outline)?;
        if paint.fill != Ink::None {
            match &path {
                Some(path) => context.fill_with_path_2d(path),
                None => context.fill(),
            }
        }
        if paint.stroke != Ink::None {
            match &path {
                Some(path) => context.stroke_with_path(path),
                None => context.stroke(),
            }
        }
        Ok(())
    }

    fn write(&mut self, at: Point, text: &str, style: TextStyle) -> Result<(), JsValue> {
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
            Ink::Paper
        } else {
            Ink::None
        };
        let paint = Paint::fill(style.ink).rim(halo, style.halo);
        self.take(paint.faint(style.opacity))?;
        if halo != Ink::None {
            context.stroke_text(text, at.x, at.y)?;
        }
        context.fill_text(text, at.x, at.y)
    }
}

/// Makes an outline the canvas's own path, or a path by itself where it is written down as one.
fn trace(context: &CanvasRenderingContext2d, outline: &Outline) -> Result<Option<Path2d>, JsValue> {
    const TURN: f64 = std::f64::consts::TAU;
    let close = |corners: &mut dyn Iterator<Item = Point>| {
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
        Outline::Curve(way) => {
            context.move_to(way.a.x, way.a.y);
            context.quadratic_curve_to(way.c.x, way.c.y, way.b.x, way.b.y);
        }
        Outline::Arc(arc) => {
            context.arc(arc.centre.x, arc.centre.y, arc.r, arc.from, arc.to)?;
        }
        Outline::Circle(at, r) => context.arc(at.x, at.y, *r, 0.0, TURN)?,
        Outline::Rect(Rect { x, y, w, h }, round) => {
            context.round_rect_with_f64(*x, *y, *w, *h, *round)?;
        }
        Outline::Polygon(corners) => close(&mut corners.iter().copied()),
        Outline::Marks(Form::Circle, r, places) => {
            for p in places {
                // Or a line would join one circle to the next.
                context.move_to(p.x + r, p.y);
                context.arc(p.x, p.y, *r, 0.0, TURN)?;
            }
        }
        Outline::Marks(form, size, places) => {
            for p in places {
                close(&mut form.corners(*p, *size));
            }
        }
        Outline::Icon(..) | Outline::Path(_) => {
            return Path2d::new_with_path_string(&outline.path()).map(Some);
        }
    }
    Ok(None)
}
