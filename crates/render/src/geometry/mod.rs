//! 2D geometry primitives. The y axis points down, so angles increase clockwise.

pub(crate) mod belt;
pub mod cubic;
pub mod outline;
pub mod route;

use std::ops::{Add, Mul, Sub};

/// A point or a displacement vector.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

/// Shorthand for constructing a [`Point`].
pub const fn point(x: f64, y: f64) -> Point {
    Point { x, y }
}

impl Add for Point {
    type Output = Point;

    fn add(self, other: Point) -> Point {
        point(self.x + other.x, self.y + other.y)
    }
}

impl Sub for Point {
    type Output = Point;

    fn sub(self, other: Point) -> Point {
        point(self.x - other.x, self.y - other.y)
    }
}

impl Mul<f64> for Point {
    type Output = Point;

    fn mul(self, factor: f64) -> Point {
        point(self.x * factor, self.y * factor)
    }
}

impl Point {
    /// Returns the point at `distance` from `center`, where an angle of 0 points to the right.
    pub fn polar(center: Point, angle: f64, distance: f64) -> Point {
        point(
            center.x + distance * libm::cos(angle),
            center.y + distance * libm::sin(angle),
        )
    }

    pub fn length(self) -> f64 {
        self.dot(self).sqrt()
    }

    pub fn distance(self, other: Point) -> f64 {
        (self - other).length()
    }

    pub(crate) fn cross(self, other: Point) -> f64 {
        self.x * other.y - self.y * other.x
    }

    pub fn dot(self, other: Point) -> f64 {
        self.x * other.x + self.y * other.y
    }

    /// Returns the unit vector in this direction. The zero vector yields one that points down.
    pub(crate) fn normalize(self) -> Point {
        let length = self.length();
        if length < 1e-9 {
            point(0.0, 1.0)
        } else {
            self * (1.0 / length)
        }
    }

    /// Returns the vector rotated by 90° counterclockwise on screen.
    pub(crate) fn perp(self) -> Point {
        point(self.y, -self.x)
    }

    /// Interpolates linearly from `self` (at 0) to `other` (at 1).
    pub fn lerp(self, other: Point, t: f64) -> Point {
        point(
            self.x + (other.x - self.x) * t,
            self.y + (other.y - self.y) * t,
        )
    }
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Rect {
    pub x: f64,
    pub y: f64,
    pub w: f64,
    pub h: f64,
}

impl Rect {
    pub fn from_center(center: Point, w: f64, h: f64) -> Rect {
        Rect {
            x: center.x - w / 2.0,
            y: center.y - h / 2.0,
            w,
            h,
        }
    }

    /// Returns the rectangle with opposite corners `a` and `b`.
    pub(crate) fn from_corners(a: Point, b: Point) -> Rect {
        let (w, h) = ((a.x - b.x).abs(), (a.y - b.y).abs());
        Rect::from_center(a.lerp(b, 0.5), w, h)
    }

    pub fn center(self) -> Point {
        point(self.x + self.w / 2.0, self.y + self.h / 2.0)
    }

    pub fn right(self) -> f64 {
        self.x + self.w
    }

    pub fn bottom(self) -> f64 {
        self.y + self.h
    }

    /// Moves every edge outwards by `amount`, or inwards if it is negative.
    pub fn inflate(self, amount: f64) -> Rect {
        Rect {
            x: self.x - amount,
            y: self.y - amount,
            w: self.w + 2.0 * amount,
            h: self.h + 2.0 * amount,
        }
    }

    /// Returns the smallest rectangle that contains both.
    pub fn union(self, other: Rect) -> Rect {
        Rect::from_corners(
            point(self.x.min(other.x), self.y.min(other.y)),
            point(
                self.right().max(other.right()),
                self.bottom().max(other.bottom()),
            ),
        )
    }

    /// Splits the rectangle into its top `height` and the rest.
    pub fn split_top(self, height: f64) -> (Rect, Rect) {
        let y = self.y + height;
        let h = self.h - height;
        (Rect { h: height, ..self }, Rect { y, h, ..self })
    }

    /// Splits the rectangle into its left `width` and the rest.
    pub(crate) fn split_left(self, width: f64) -> (Rect, Rect) {
        let x = self.x + width;
        let w = self.w - width;
        (Rect { w: width, ..self }, Rect { x, w, ..self })
    }

    /// Returns the cell at `index` in a row of `count` cells of the given width, centered in the
    /// rectangle and `gap` apart.
    pub fn cell_in_row(self, index: usize, count: usize, width: f64, gap: f64) -> Rect {
        let from_center = index as f64 - (count as f64 - 1.0) / 2.0;
        let center = self.center() + point(from_center * (width + gap), 0.0);
        Rect::from_center(center, width, self.h)
    }

    pub fn contains(self, p: Point) -> bool {
        p.x >= self.x && p.x <= self.right() && p.y >= self.y && p.y <= self.bottom()
    }

    pub fn contains_rect(self, other: Rect) -> bool {
        other.x >= self.x
            && other.y >= self.y
            && other.right() <= self.right()
            && other.bottom() <= self.bottom()
    }

    pub fn overlaps(self, other: Rect) -> bool {
        self.x < other.right()
            && other.x < self.right()
            && self.y < other.bottom()
            && other.y < self.bottom()
    }

    /// Returns the distance to `p`, which is 0 if `p` is inside.
    pub fn distance(self, p: Point) -> f64 {
        self.clamp(p).distance(p)
    }

    /// Returns the point of the rectangle that is nearest to `p`.
    pub(crate) fn clamp(self, p: Point) -> Point {
        point(
            p.x.min(self.right()).max(self.x),
            p.y.min(self.bottom()).max(self.y),
        )
    }

    /// Returns the multiple of `step` at which a line through `origin` leaves the rectangle. It is
    /// negative if the rectangle is behind `origin`.
    pub(crate) fn exit(self, origin: Point, step: Point) -> f64 {
        let along = |origin: f64, step: f64, low: f64, high: f64| match step {
            ..-1e-9 => (low - origin) / step,
            1e-9.. => (high - origin) / step,
            _ => f64::INFINITY,
        };
        let horizontal = along(origin.x, step.x, self.x, self.right());
        horizontal.min(along(origin.y, step.y, self.y, self.bottom()))
    }
}

/// A quadratic Bézier curve.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct QuadBezier {
    pub start: Point,
    pub control: Point,
    pub end: Point,
}

impl QuadBezier {
    /// Returns the curve whose middle is `bend` to the left of the line from `start` to `end`.
    pub(crate) fn bent(start: Point, end: Point, bend: f64) -> QuadBezier {
        // The apex of a quadratic curve is halfway to its control point.
        let control = start.lerp(end, 0.5) + (end - start).normalize().perp() * (2.0 * bend);
        QuadBezier {
            start,
            control,
            end,
        }
    }

    /// Returns the unit vector across the curve's chord that points away from `center`.
    pub(crate) fn outward(self, center: Point) -> Point {
        let left = (self.end - self.start).normalize().perp();
        left * left.dot(self.start - center).signum()
    }

    /// Approximates the curve by line segments, for distance and intersection tests.
    pub(crate) fn segments(self) -> impl Iterator<Item = (Point, Point)> {
        const COUNT: u8 = 8;
        let corner = move |index: u8| self.point_at(f64::from(index) / f64::from(COUNT));
        (0..COUNT).map(move |index| (corner(index), corner(index + 1)))
    }

    pub fn distance(self, p: Point) -> f64 {
        let distances = self.segments().map(|(a, b)| distance_to_segment(p, a, b));
        distances.fold(f64::INFINITY, f64::min)
    }

    pub(crate) fn point_at(self, t: f64) -> Point {
        let rest = 1.0 - t;
        self.start * (rest * rest) + self.control * (2.0 * rest * t) + self.end * (t * t)
    }

    /// Returns the unit tangent at parameter `t`.
    pub(crate) fn tangent_at(self, t: f64) -> Point {
        let rest = 1.0 - t;
        let direction = (self.control - self.start) * rest;
        (direction + (self.end - self.control) * t).normalize()
    }

    /// Returns SVG path data for the curve.
    pub(crate) fn svg_path(self) -> String {
        let QuadBezier {
            start,
            control,
            end,
        } = self;
        format!(
            "M{:.1} {:.1}Q{:.1} {:.1} {:.1} {:.1}",
            start.x, start.y, control.x, control.y, end.x, end.y
        )
    }
}

/// Returns the distance from `p` to the segment `a`–`b`.
pub(crate) fn distance_to_segment(p: Point, a: Point, b: Point) -> f64 {
    let direction = b - a;
    let length_squared = direction.dot(direction);
    if length_squared < 1e-12 {
        return p.distance(a);
    }
    let t = ((p - a).dot(direction) / length_squared).clamp(0.0, 1.0);
    p.distance(a.lerp(b, t))
}

/// Returns whether the segments `a`–`b` and `c`–`d` intersect. Touching at an endpoint counts.
pub(crate) fn segments_intersect(a: Point, b: Point, c: Point, d: Point) -> bool {
    let side = |p: Point, q: Point, r: Point| (q - p).cross(r - p);
    let (s1, s2) = (side(a, b, c), side(a, b, d));
    let (s3, s4) = (side(c, d, a), side(c, d, b));
    if s1 == 0.0 && s2 == 0.0 {
        // Collinear segments intersect if either contains an endpoint of the other.
        return [c, d].iter().any(|&p| distance_to_segment(p, a, b) < 1e-9)
            || [a, b].iter().any(|&p| distance_to_segment(p, c, d) < 1e-9);
    }
    s1 * s2 <= 0.0 && s3 * s4 <= 0.0
}

/// Tests whether `p` is inside `polygon` by ray casting (the even-odd rule).
pub fn polygon_contains(polygon: &[Point], p: Point) -> bool {
    let mut inside = false;
    for (i, &a) in polygon.iter().enumerate() {
        let b = polygon[(i + 1) % polygon.len()];
        if (a.y > p.y) != (b.y > p.y) && p.x < a.x + (p.y - a.y) / (b.y - a.y) * (b.x - a.x) {
            inside = !inside;
        }
    }
    inside
}

/// Returns SVG path data for a set of line segments.
pub(crate) fn lines_path(lines: impl IntoIterator<Item = (Point, Point)>) -> String {
    let mut path = String::new();
    for (a, b) in lines {
        path.push_str(&format!("M{:.1} {:.1}L{:.1} {:.1}", a.x, a.y, b.x, b.y));
    }
    path
}

/// Returns SVG path data for a circular arc, clockwise from angle `from` to angle `to`.
pub(crate) fn arc_path(center: Point, radius: f64, from: f64, to: f64) -> String {
    let a = Point::polar(center, from, radius);
    let b = Point::polar(center, to, radius);
    let large_arc_flag = u8::from(to - from > std::f64::consts::PI);
    format!(
        "M{:.2} {:.2}A{radius:.2} {radius:.2} 0 {large_arc_flag} 1 {:.2} {:.2}",
        a.x, a.y, b.x, b.y
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn segment_intersection_cases() {
        // Each segment is (x1, y1, x2, y2).
        let cases = [
            ((0., 0., 10., 10.), (0., 10., 10., 0.), true),
            ((0., 0., 10., 0.), (0., 1., 10., 1.), false),
            ((0., 0., 4., 4.), (5., 5., 9., 9.), false),
            ((0., 0., 5., 5.), (5., 5., 9., 0.), true),
            ((0., 0., 4., 0.), (6., -3., 6., 3.), false),
        ];
        for ((ax, ay, bx, by), (cx, cy, dx, dy), intersect) in cases {
            assert_eq!(
                segments_intersect(point(ax, ay), point(bx, by), point(cx, cy), point(dx, dy)),
                intersect,
                "{ax},{ay}–{bx},{by} and {cx},{cy}–{dx},{dy}"
            );
        }
    }

    #[test]
    fn curve_passes_through_endpoints_and_apex() {
        let curve = QuadBezier {
            start: point(0., 0.),
            control: point(50., 20.),
            end: point(100., 0.),
        };
        assert_eq!(curve.point_at(0.0), curve.start);
        assert_eq!(curve.point_at(1.0), curve.end);
        assert!(
            (curve.point_at(0.5).y - 10.0).abs() < 1e-9,
            "the apex is halfway to the control point"
        );
    }

    #[test]
    fn rect_edge_and_point_distances() {
        let square = Rect::from_center(point(5., 5.), 10., 10.);
        assert_eq!(square.exit(point(4., 5.), point(2., 0.)), 3.0);
        assert_eq!(square.exit(point(5., -2.), point(0., -1.)), -2.0);
        assert_eq!(square.distance(point(5., 13.)), 3.0);
        assert_eq!(square.distance(point(5., 6.)), 0.0);
    }

    #[test]
    fn triangle_contains_only_interior_points() {
        let triangle = [point(0., 0.), point(10., 0.), point(0., 10.)];
        assert!(polygon_contains(&triangle, point(2., 2.)));
        assert!(!polygon_contains(&triangle, point(8., 8.)));
        assert!(!polygon_contains(&[], point(0., 0.)));
    }
}
