//! Draws a quorum gauge: its seats, the threshold line and the vote count.

use super::{GaugeSeat, QuorumGauge, SeatShape, VoteState};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, point};
use crate::picture::{Anchor, ColorToken, Paint, Shape, TextStyle};

/// The gap between adjacent wedges, in units.
const GAP: f64 = 3.0;

impl QuorumGauge {
    pub fn shapes(&self) -> Vec<Shape> {
        let seats = self.seats.iter().flat_map(|seat| self.seat_shapes(seat));
        // Omit the threshold line if all seats are required.
        let has_threshold = usize::from(self.required) < self.seats.len();
        let corners = self.threshold_line.windows(2).filter(|_| has_threshold);
        let threshold = Outline::Lines(corners.map(|pair| (pair[0], pair[1])).collect());
        let line = Paint::line(ColorToken::Foreground, 2.4).round_caps();
        seats
            .chain([Shape::Path(threshold, line), self.count_label()])
            .collect()
    }

    /// Returns the label with the yes votes and the total, such as "2/5".
    fn count_label(&self) -> Shape {
        let seats = self.seats.len();
        let text = if self.is_unbounded {
            format!("{}/∞", self.yes_votes)
        } else {
            format!("{}/{seats}", self.yes_votes)
        };
        // Two-digit counts need a smaller font to fit inside the semicircle.
        let is_long = seats > 9 && !self.is_unbounded;
        let color = match (self.yes_votes >= self.required, self.is_achievable) {
            (true, _) => ColorToken::Success,
            (false, true) => ColorToken::Foreground,
            (false, false) => ColorToken::Danger,
        };
        let style = TextStyle::new(if is_long { 14.5 } else { 20.0 }, Anchor::Middle, color);
        Shape::Text {
            position: self.center + point(0.0, 1.0),
            text,
            style: style.bold().halo(0.0),
        }
    }

    /// Returns the shapes of a seat and its symbol.
    fn seat_shapes(&self, seat: &GaugeSeat) -> impl Iterator<Item = Shape> {
        let (outline, is_round) = match seat.shape {
            SeatShape::Wedge { from, to } => (Outline::Path(self.wedge_path(from, to)), false),
            // Round seats differ in size and fill as well as color: a disc, a ring or a dot.
            SeatShape::Round { r } if seat.vote == VoteState::Unavailable => {
                (Outline::Circle(seat.center, r * 0.5), true)
            }
            SeatShape::Round { r } => (Outline::Circle(seat.center, r), true),
        };
        let (paint, color) = match seat.vote {
            VoteState::Yes if self.yes_votes >= self.required => (
                Paint::fill(ColorToken::Success).with_stroke(ColorToken::Success, 1.4),
                ColorToken::Panel,
            ),
            VoteState::Yes => (
                Paint::fill(ColorToken::Pending).with_stroke(ColorToken::Pending, 1.4),
                ColorToken::Panel,
            ),
            VoteState::No => (
                Paint::fill(ColorToken::Danger).with_stroke(ColorToken::Danger, 1.4),
                ColorToken::Panel,
            ),
            VoteState::Pending => (
                Paint::fill(ColorToken::PendingSoft).with_stroke(ColorToken::Pending, 1.4),
                ColorToken::Pending,
            ),
            VoteState::Unavailable if is_round => (
                Paint::fill(ColorToken::Inactive).with_stroke(ColorToken::Inactive, 1.4),
                ColorToken::Inactive,
            ),
            VoteState::Unavailable => (
                Paint::fill(ColorToken::Inactive).with_opacity(0.2),
                ColorToken::Inactive,
            ),
        };
        let symbol = self.symbol(seat).map(|(path, width)| {
            let paint = Paint::line(color, width).round_caps();
            Shape::Path(Outline::Path(path), paint)
        });
        [Shape::Path(outline, paint)].into_iter().chain(symbol)
    }

    /// Returns the SVG path data and stroke width of a seat's symbol: a check mark, cross, dot or
    /// dash. Round seats have one only for yes and no votes.
    fn symbol(&self, seat: &GaugeSeat) -> Option<(String, f64)> {
        let has_voted = matches!(seat.vote, VoteState::Yes | VoteState::No);
        let r = match seat.shape {
            SeatShape::Wedge { from, to } => {
                let arc_length = (to - from) * (self.outer_radius + self.inner_radius) / 2.0;
                (arc_length * 0.3).min((self.outer_radius - self.inner_radius) * 0.26)
            }
            SeatShape::Round { r } if has_voted => r * 0.5,
            SeatShape::Round { .. } => return None,
        };
        let strokes: &[&[(f64, f64)]] = match seat.vote {
            VoteState::Yes => &[&[(-0.9, 0.05), (-0.2, 0.75), (0.95, -0.7)]],
            VoteState::No => &[
                &[(-0.75, -0.75), (0.75, 0.75)],
                &[(0.75, -0.75), (-0.75, 0.75)],
            ],
            VoteState::Unavailable => &[&[(-0.8, 0.0), (0.8, 0.0)]],
            VoteState::Pending => {
                // A circle whose diameter equals the stroke width renders as a solid dot.
                let (x, y, r) = (seat.center.x - r * 0.2, seat.center.y, r * 0.2);
                let half_circle = format!("a{r:.2} {r:.2} 0 0 1");
                let path = format!(
                    "M{x:.2} {y:.2}{half_circle} {0:.2} 0{half_circle} -{0:.2} 0",
                    2.0 * r
                );
                return Some((path, 2.0 * r));
            }
        };
        let corner = |(x, y): &(f64, f64)| {
            let corner = seat.center + point(x * r, y * r);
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
            Point::polar(self.center, angle + sign * GAP / 2.0 / radius, radius)
        };
        let (outer_start, outer_end) = (
            corner(from, self.outer_radius, 1.0),
            corner(to, self.outer_radius, -1.0),
        );
        let (inner_end, inner_start) = (
            corner(to, self.inner_radius, -1.0),
            corner(from, self.inner_radius, 1.0),
        );
        let (outer, inner) = (self.outer_radius, self.inner_radius);
        let arcs = [
            format!(
                "M{:.2} {:.2}A{:.2} {:.2} 0 0 1 {:.2} {:.2}",
                outer_start.x, outer_start.y, outer, outer, outer_end.x, outer_end.y
            ),
            format!(
                "L{:.2} {:.2}A{:.2} {:.2} 0 0 0 {:.2} {:.2}Z",
                inner_end.x, inner_end.y, inner, inner, inner_start.x, inner_start.y
            ),
        ];
        arcs.concat()
    }
}
