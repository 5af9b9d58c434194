//! Shape geometry and its conversion to SVG path data.

use std::f64::consts::TAU;
use std::fmt::Write;

use super::{Curve, Point, Rect, arc_path, at, lines_path};

#[derive(Clone, PartialEq, Debug)]
pub enum Outline {
    /// Independent line segments.
    Lines(Vec<(Point, Point)>),
    Curve(Curve),
    Arc(Arc),
    /// A center and a radius.
    Circle(Point, f64),
    /// A rectangle and its corner radius.
    Rect(Rect, f64),
    /// A closed polygon.
    Polygon(Vec<Point>),
    /// A marker shape and size, repeated at several positions.
    Marks(Form, f64, Vec<Point>),
    /// Path data on a 16×16 grid, scaled to the rectangle.
    Icon(&'static str, Rect),
    /// Raw SVG path data, which a canvas also accepts.
    Path(String),
}

/// A circular arc, clockwise from angle `from` to angle `to`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Arc {
    pub centre: Point,
    pub r: f64,
    pub from: f64,
    pub to: f64,
}

/// The shape of a marker, which distinguishes markers without relying on color.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Form {
    Circle,
    Square,
    Diamond,
    Triangle,
}

impl Form {
    /// Returns the size at which every edge lies `by` farther out.
    pub fn grown(self, size: f64, by: f64) -> f64 {
        // The size of a diamond or triangle is measured to its corners, which move faster than its
        // edges.
        size + by
            * match self {
                Form::Circle | Form::Square => 1.0,
                Form::Diamond => std::f64::consts::SQRT_2,
                Form::Triangle => 2.0,
            }
    }

    /// Returns the shape's corners. A circle has none.
    pub fn corners(self, middle: Point, size: f64) -> impl Iterator<Item = Point> {
        let (count, turn, reach) = match self {
            Form::Circle => (0, 0.0, size),
            Form::Square => (4, 0.125, size * std::f64::consts::SQRT_2),
            Form::Diamond => (4, 0.0, size),
            Form::Triangle => (3, -0.25, size),
        };
        let part = move |corner: u8| turn + f64::from(corner) / f64::from(count);
        (0..count).map(move |corner| Point::polar(middle, TAU * part(corner), reach))
    }
}

impl Outline {
    pub fn line(from: Point, to: Point) -> Outline {
        Outline::Lines(vec![(from, to)])
    }

    /// Returns the outline as SVG path data.
    pub fn path(&self) -> String {
        match self {
            Outline::Lines(lines) => lines_path(lines.iter().copied()),
            Outline::Curve(curve) => curve.path(),
            Outline::Arc(arc) => arc_path(arc.centre, arc.r, arc.from, arc.to),
            Outline::Circle(middle, r) => circle_path(*middle, *r),
            Outline::Rect(rect, round) => rect_path(*rect, *round),
            Outline::Polygon(corners) => closed_path(corners.iter().copied()),
            Outline::Marks(Form::Circle, r, places) => {
                places.iter().map(|place| circle_path(*place, *r)).collect()
            }
            Outline::Marks(form, size, places) => {
                let marks = places.iter();
                marks
                    .map(|p| closed_path(form.corners(*p, *size)))
                    .collect()
            }
            Outline::Icon(icon, room) => icon_path(icon, *room),
            Outline::Path(path) => path.clone(),
        }
    }
}

fn circle_path(middle: Point, r: f64) -> String {
    let (left, wide) = (middle.x - r, 2.0 * r);
    format!(
        "M{left:.1} {:.1}a{r:.1} {r:.1} 0 1 1 {wide:.1} 0a{r:.1} {r:.1} 0 1 1 {:.1} 0Z",
        middle.y, -wide
    )
}

fn rect_path(rect: Rect, round: f64) -> String {
    let Rect { x, y, w, h } = rect;
    if round == 0.0 {
        return format!("M{x:.1} {y:.1}h{w:.1}v{h:.1}h{:.1}Z", -w);
    }
    let r = round.min(w / 2.0).min(h / 2.0);
    let (across, down) = (w - 2.0 * r, h - 2.0 * r);
    let corner = |x: f64, y: f64| format!("a{r:.1} {r:.1} 0 0 1 {x:.1} {y:.1}");
    format!(
        "M{:.1} {y:.1}h{across:.1}{}v{down:.1}{}h{:.1}{}v{:.1}{}Z",
        x + r,
        corner(r, r),
        corner(-r, r),
        -across,
        corner(-r, -r),
        -down,
        corner(r, -r)
    )
}

fn closed_path(corners: impl Iterator<Item = Point>) -> String {
    let mut path = String::new();
    for (number, corner) in corners.enumerate() {
        let letter = if number == 0 { 'M' } else { 'L' };
        // Writing to a `String` cannot fail.
        let _ = write!(path, "{letter}{:.1} {:.1}", corner.x, corner.y);
    }
    path.push('Z');
    path
}

/// Scales an icon's path data from a 16×16 grid to `room`. The data must consist of absolute
/// commands and coordinate pairs, with all tokens separated by spaces.
fn icon_path(icon: &str, room: Rect) -> String {
    let mut path = String::new();
    let mut across = None;
    for word in icon.split(' ') {
        match (word.parse::<f64>(), across.take()) {
            (Err(_), _) => path.push_str(word),
            (Ok(x), None) => across = Some(x),
            (Ok(y), Some(x)) => {
                let p = at(room.x + x * room.w / 16.0, room.y + y * room.h / 16.0);
                let _ = write!(path, "{:.2} {:.2} ", p.x, p.y);
            }
        }
    }
    path
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_icon_fills_the_room_that_it_gets() {
        let room = Rect::around(at(50.0, 20.0), 32.0, 32.0);
        let icon = Outline::Icon("M 0 8 L 16 16 Z", room);
        assert_eq!(icon.path(), "M34.00 20.00 L66.00 36.00 Z");
    }

    #[test]
    fn a_form_grows_by_as_much_on_every_side() {
        for form in [Form::Square, Form::Diamond, Form::Triangle] {
            let side = |size| {
                let corners: Vec<Point> = form.corners(at(0.0, 0.0), size).collect();
                crate::geometry::to_segment(at(0.0, 0.0), corners[0], corners[1])
            };
            let grown = side(form.grown(6.0, 1.5));
            assert!((grown - side(6.0) - 1.5).abs() < 1e-9, "{form:?}: {grown}");
        }
    }
}
