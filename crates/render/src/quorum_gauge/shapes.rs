//! Draws a quorum gauge: its seats, the threshold line and the vote count.

use super::{Seat, SeatShape, Seating, Vote};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, at};
use crate::picture::{Anchor, Ink, Paint, Shape, TextStyle};

/// The gap between adjacent wedges, in units.
const GAP: f64 = 3.0;

impl Seating {
    pub fn shapes(&self) -> Vec<Shape> {
        let seats = self.seats.iter().flat_map(|seat| self.seat(seat));
        // Omit the threshold line if all seats are required.
        let separates = usize::from(self.need) < self.seats.len();
        let corners = self.threshold.windows(2).filter(|_| separates);
        let threshold = Outline::Lines(corners.map(|pair| (pair[0], pair[1])).collect());
        let line = Paint::line(Ink::Ink, 2.4).round();
        seats
            .chain([Shape::Drawn(threshold, line), self.count()])
            .collect()
    }

    /// Returns the label with the yes votes and the total, such as "2/5".
    fn count(&self) -> Shape {
        let seats = self.seats.len();
        let text = match self.endless {
            true => format!("{}/∞", self.have),
            false => format!("{}/{seats}", self.have),
        };
        // Two-digit counts need a smaller font to fit inside the semicircle.
        let is_long = seats > 9 && !self.endless;
        let ink = match (self.have >= self.need, self.can) {
            (true, _) => Ink::Yes,
            (false, true) => Ink::Ink,
            (false, false) => Ink::No,
        };
        let style = TextStyle::new(if is_long { 14.5 } else { 20.0 }, Anchor::Middle, ink);
        Shape::Text {
            at: self.centre.plus(at(0.0, 1.0)),
            text,
            style: style.bold().halo(0.0),
        }
    }

    /// Returns the shapes of a seat and its symbol.
    fn seat(&self, seat: &Seat) -> impl Iterator<Item = Shape> {
        let (outline, is_round) = match seat.shape {
            SeatShape::Wedge { from, to } => (Outline::Path(self.wedge_path(from, to)), false),
            // Round seats differ in size and fill as well as color: a disc, a ring or a dot.
            SeatShape::Round { r } if seat.vote == Vote::Gone => {
                (Outline::Circle(seat.at, r * 0.5), true)
            }
            SeatShape::Round { r } => (Outline::Circle(seat.at, r), true),
        };
        let (paint, ink) = match seat.vote {
            Vote::Yes if self.have >= self.need => {
                (Paint::fill(Ink::Yes).rim(Ink::Yes, 1.4), Ink::Panel)
            }
            Vote::Yes => (Paint::fill(Ink::Wait).rim(Ink::Wait, 1.4), Ink::Panel),
            Vote::No => (Paint::fill(Ink::No).rim(Ink::No, 1.4), Ink::Panel),
            Vote::Possible => (Paint::fill(Ink::WaitSoft).rim(Ink::Wait, 1.4), Ink::Wait),
            Vote::Gone if is_round => (Paint::fill(Ink::Dead).rim(Ink::Dead, 1.4), Ink::Dead),
            Vote::Gone => (Paint::fill(Ink::Dead).faint(0.2), Ink::Dead),
        };
        let sign = self.sign(seat).map(|(path, width)| {
            let paint = Paint::line(ink, width).round();
            Shape::Drawn(Outline::Path(path), paint)
        });
        [Shape::Drawn(outline, paint)].into_iter().chain(sign)
    }

    /// Returns the SVG path data and stroke width of a seat's symbol: a check mark, cross, dot or
    /// dash. Round seats have one only for yes and no votes.
    fn sign(&self, seat: &Seat) -> Option<(String, f64)> {
        let said = matches!(seat.vote, Vote::Yes | Vote::No);
        let r = match seat.shape {
            SeatShape::Wedge { from, to } => {
                let across = (to - from) * (self.outer + self.inner) / 2.0;
                (across * 0.3).min((self.outer - self.inner) * 0.26)
            }
            SeatShape::Round { r } if said => r * 0.5,
            SeatShape::Round { .. } => return None,
        };
        let strokes: &[&[(f64, f64)]] = match seat.vote {
            Vote::Yes => &[&[(-0.9, 0.05), (-0.2, 0.75), (0.95, -0.7)]],
            Vote::No => &[
                &[(-0.75, -0.75), (0.75, 0.75)],
                &[(0.75, -0.75), (-0.75, 0.75)],
            ],
            Vote::Gone => &[&[(-0.8, 0.0), (0.8, 0.0)]],
            Vote::Possible => {
                // A circle whose diameter equals the stroke width renders as a solid dot.
                let (x, y, r) = (seat.at.x - r * 0.2, seat.at.y, r * 0.2);
                let half = format!("a{r:.2} {r:.2} 0 0 1");
                let path = format!("M{x:.2} {y:.2}{half} {0:.2} 0{half} -{0:.2} 0", 2.0 * r);
                return Some((path, 2.0 * r));
            }
        };
        let corner = |(x, y): &(f64, f64)| {
            let corner = seat.at.plus(at(x * r, y * r));
            format!("{:.2} {:.2}", corner.x, corner.y)
        };
        let path = strokes.iter().map(|stroke| {
            let corners: Vec<String> = stroke.iter().map(corner).collect();
            format!("M{}", corners.join("L"))
        });
        Some((path.collect(), (r * 0.42).min(2.4)))
    }

    /// Returns SVG path data for a wedge.
    fn wedge_path(&self, from: f64, to: f64) -> String {
        // Inset both arcs by the same length, not the same angle, so that the sides of a gap are
        // parallel.
        let corner = |angle: f64, radius: f64, sign: f64| {
            Point::polar(self.centre, angle + sign * GAP / 2.0 / radius, radius)
        };
        let (a, b) = (corner(from, self.outer, 1.0), corner(to, self.outer, -1.0));
        let (c, d) = (corner(to, self.inner, -1.0), corner(from, self.inner, 1.0));
        let (outer, inner) = (self.outer, self.inner);
        let rims = [
            format!(
                "M{:.2} {:.2}A{:.2} {:.2} 0 0 1 {:.2} {:.2}",
                a.x, a.y, outer, outer, b.x, b.y
            ),
            format!(
                "L{:.2} {:.2}A{:.2} {:.2} 0 0 0 {:.2} {:.2}Z",
                c.x, c.y, inner, inner, d.x, d.y
            ),
        ];
        rims.concat()
    }
}
