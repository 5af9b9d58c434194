//! A path of straight segments, such as an edge of a flowchart.

use std::fmt::Write;

use super::{Point, QuadBezier, distance_to_segment};

const CORNER_RADIUS: f64 = 9.0;
/// Points that are closer than this are merged.
const MIN_SEGMENT_LENGTH: f64 = 0.01;

/// A polyline with at least one point.
#[derive(Clone, PartialEq, Debug)]
pub struct Route(Vec<Point>);

impl Route {
    pub(crate) fn new(points: impl Into<Vec<Point>>) -> Route {
        let mut points = points.into();
        points.dedup_by(|a, b| a.distance(*b) < MIN_SEGMENT_LENGTH);
        assert!(!points.is_empty(), "a route has a start");
        Route(points)
    }

    pub fn end(&self) -> Point {
        self.0[self.0.len() - 1]
    }

    pub fn segments(&self) -> impl DoubleEndedIterator<Item = (Point, Point)> {
        self.0.windows(2).map(|pair| (pair[0], pair[1]))
    }

    pub(crate) fn length(&self) -> f64 {
        self.segments().map(|(from, to)| from.distance(to)).sum()
    }

    pub(crate) fn distance(&self, p: Point) -> f64 {
        let distances = self.segments().map(|(a, b)| distance_to_segment(p, a, b));
        distances.fold(f64::INFINITY, f64::min)
    }

    /// Returns the unit vector in which the route arrives.
    pub(crate) fn heading(&self) -> Point {
        let last = self.segments().next_back();
        last.map_or_else(Point::default, |(from, to)| (to - from).normalize())
    }

    pub(crate) fn reversed(mut self) -> Route {
        self.0.reverse();
        self
    }

    pub(crate) fn followed_by(mut self, next: &Route) -> Route {
        self.0.extend(&next.0);
        Route::new(self.0)
    }

    /// Returns the first `length` units of the route.
    pub(crate) fn prefix(&self, mut length: f64) -> Route {
        let mut points = vec![self.0[0]];
        for (from, to) in self.segments() {
            let step = from.distance(to);
            points.push(from.lerp(to, (length / step).clamp(0.0, 1.0)));
            length -= step;
            if length <= 0.0 {
                break;
            }
        }
        Route::new(points)
    }

    /// Returns SVG path data, with rounded corners.
    pub(crate) fn svg_path(&self) -> String {
        let mut path = format!("M{:.1} {:.1}", self.0[0].x, self.0[0].y);
        for points in self.0.windows(3) {
            let before = points[0];
            let corner = points[1];
            let after = points[2];
            let shorter = corner.distance(before).min(corner.distance(after));
            let radius = CORNER_RADIUS.min(shorter / 2.0);
            let [from, to] = [before, after].map(|p| corner + (p - corner).normalize() * radius);
            // Writing to a `String` cannot fail.
            let _ = write!(path, "L{:.1} {:.1}", from.x, from.y);
            let _ = write!(
                path,
                "Q{:.1} {:.1} {:.1} {:.1}",
                corner.x, corner.y, to.x, to.y
            );
        }
        let _ = write!(path, "L{:.1} {:.1}", self.end().x, self.end().y);
        path
    }
}

impl From<QuadBezier> for Route {
    fn from(curve: QuadBezier) -> Route {
        let starts = curve.segments().map(|(start, _)| start);
        Route::new(starts.chain([curve.end]).collect::<Vec<_>>())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::point;

    #[test]
    fn prefix_turns_corners_and_stops_at_the_end() {
        let route = Route::new([point(0.0, 0.0), point(0.0, 10.0), point(20.0, 10.0)]);
        assert_eq!(route.prefix(0.0).end(), point(0.0, 0.0));
        assert_eq!(route.prefix(15.0).end(), point(5.0, 10.0));
        assert_eq!(route.prefix(15.0).heading(), point(1.0, 0.0));
        assert_eq!(route.prefix(99.0), route);
    }
}
