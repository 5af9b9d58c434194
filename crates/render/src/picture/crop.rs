//! Finds the part of a picture that has shapes. The time that a browser spends on a canvas in each
//! frame grows with its area, however little is drawn on it.

use super::{Picture, Shape};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};

/// The edges of a crop are multiples of this, so that it does not grow with every movement.
const GRID: f64 = 64.0;
/// The number of frames after which a crop shrinks again.
const MAX_AGE: u32 = 900;
/// A margin around a text, relative to its length plus its height, since both are only estimates.
const TEXT_MARGIN: f64 = 0.15;

/// The part of an animated picture that a canvas has to cover.
///
/// Resizing a canvas takes as long as several frames, so a crop grows as needed but seldom shrinks.
#[derive(Default)]
pub struct Crop {
    area: Option<Rect>,
    /// The number of frames since it has last shrunk.
    age: u32,
}

impl Crop {
    /// Advances by one frame, and returns a rectangle that covers all visible shapes of `picture`.
    pub fn update(&mut self, picture: &Picture) -> Rect {
        self.age += 1;
        if self.age > MAX_AGE {
            *self = Crop::default();
        }
        let whole = Rect::from_corners(point(0.0, 0.0), point(picture.width, picture.height));
        let bounds = |shape: &Shape| shape.painted_bounds().unwrap_or(whole);
        let painted = picture.shapes.iter().map(bounds).chain(self.area);
        self.area = painted.reduce(Rect::union);
        let Some(area) = self.area else {
            return Rect::default();
        };
        let snap = |x: f64, y: f64, round: fn(f64) -> f64| {
            whole.clamp(point(round(x / GRID), round(y / GRID)) * GRID)
        };
        Rect::from_corners(
            snap(area.x, area.y, f64::floor),
            snap(area.right(), area.bottom(), f64::ceil),
        )
    }
}

impl Shape {
    /// Returns a rectangle outside of which nothing is painted, or `None` for raw path data.
    fn painted_bounds(&self) -> Option<Rect> {
        match self {
            Shape::Path(outline, paint) => {
                Some(outline.bounds()?.inflate(paint.stroke_width + 1.0))
            }
            Shape::Text { style, .. } => {
                let bounds = self.text_bounds()?;
                Some(bounds.inflate(TEXT_MARGIN * (bounds.w + bounds.h) + style.halo))
            }
        }
    }
}

impl Outline {
    fn bounds(&self) -> Option<Rect> {
        let around = |center, r: f64| Rect::from_center(center, 2.0 * r, 2.0 * r);
        match self {
            Outline::Lines(lines) => enclose(lines.iter().flat_map(|(from, to)| [*from, *to])),
            Outline::Curve(curve) => enclose([curve.start, curve.control, curve.end]),
            Outline::Cubic(curve) => Some(curve.bounds()),
            Outline::CircularArc(arc) => Some(around(arc.center, arc.r)),
            Outline::Circle(center, r) => Some(around(*center, *r)),
            Outline::Rect(bounds, _) | Outline::Icon(_, bounds) => Some(*bounds),
            Outline::Polygon(corners) => enclose(corners.iter().copied()),
            Outline::Markers(_, size, centers) => {
                Some(enclose(centers.iter().copied())?.inflate(*size))
            }
            Outline::Path(_) => None,
        }
    }
}

fn enclose(points: impl IntoIterator<Item = Point>) -> Option<Rect> {
    let dots = points.into_iter().map(|p| Rect::from_center(p, 0.0, 0.0));
    dots.reduce(Rect::union)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::picture::{ColorToken, Paint};

    const PAINT: Paint = Paint::fill(ColorToken::Accent);
    const RADIUS: f64 = 10.0;

    fn dot_at(center: Point) -> Picture {
        let mut picture = Picture::new(1000.0, 500.0, "");
        picture.draw(Outline::Circle(center, RADIUS), PAINT);
        picture
    }

    #[test]
    fn crop_grows_in_steps_with_a_shape_that_goes_to_and_fro() {
        let mut crop = Crop::default();
        let mut areas = Vec::new();
        for x in (300..600).chain((300..600).rev()) {
            let center = point(f64::from(x), 220.0);
            let area = crop.update(&dot_at(center));
            assert!(area.inflate(-RADIUS).contains(center), "{area:?} at {x}");
            areas.push((area.w, area.h));
        }
        areas.dedup();
        assert_eq!(
            areas,
            [1.0, 2.0, 3.0, 4.0, 5.0, 6.0].map(|n| (n * GRID, GRID))
        );
    }

    #[test]
    fn crop_shrinks_after_a_while() {
        let mut crop = Crop::default();
        crop.update(&dot_at(point(900.0, 400.0)));
        let frames = (0..=MAX_AGE).map(|_| crop.update(&dot_at(point(30.0, 30.0))).w);
        let widths: Vec<f64> = frames.collect();
        assert_eq!((widths[0], widths.last()), (960.0, Some(&GRID)));
    }

    #[test]
    fn crop_stays_inside_a_picture_that_has_shrunk() {
        let mut crop = Crop::default();
        let mut picture = dot_at(point(985.0, 485.0));
        crop.update(&picture);
        (picture.width, picture.height) = (990.0, 490.0);
        let area = crop.update(&picture);
        assert_eq!((area.right(), area.bottom()), (990.0, 490.0));
    }

    #[test]
    fn raw_path_data_takes_the_whole_picture() {
        let mut picture = dot_at(point(50.0, 50.0));
        picture.draw(Outline::Path("M0 0h900".to_owned()), PAINT);
        let crop = Crop::default().update(&picture);
        assert_eq!((crop.w, crop.h), (1000.0, 500.0));
    }
}
