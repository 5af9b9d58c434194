//! The status badge at a node's upper right.

use quorate_protocols::view_model::{Condition, Tone};
use quorate_run::view_model::NodeDetail;

use super::{Group, Kind};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect};
use crate::layout::Disc;
use crate::picture::{Ink, Paint};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Badge {
    Dead,
    Paused,
    Crown,
    /// The node's clock is skewed.
    Clock,
    Tick,
    Cross,
    Waits,
    Mask,
}

impl Badge {
    /// Returns the node's most important badge. `leads` is whether the node that collects votes
    /// acts as a leader.
    pub fn of(node: &NodeDetail, leads: bool) -> Option<Badge> {
        match (node.condition, node.face.tone) {
            (Condition::Down, _) => Some(Badge::Dead),
            (Condition::Paused, _) => Some(Badge::Paused),
            _ if !node.stories.is_empty() => Some(Badge::Mask),
            // A candidate does not get the leader's badge.
            (_, Tone::Accent) if leads => Some(Badge::Crown),
            _ if node.skew_permille != 0 => Some(Badge::Clock),
            (_, Tone::Yes) => Some(Badge::Tick),
            (_, Tone::No) => Some(Badge::Cross),
            (_, Tone::Wait) => Some(Badge::Waits),
            _ => None,
        }
    }

    /// Returns the badge's color and its icon on a 16×16 grid. The crown and mask icons are filled,
    /// and the others are stroked.
    fn look(self) -> (Ink, &'static str) {
        match self {
            Badge::Dead => (Ink::Soft, "M 4.5 4.5 L 11.5 11.5 M 11.5 4.5 L 4.5 11.5"),
            Badge::Paused => (Ink::Wait, "M 6 4.5 L 6 11.5 M 10 4.5 L 10 11.5"),
            Badge::Crown => (
                Ink::Accent,
                "M 3.6 11.4 L 3.2 5.6 L 6 7.8 L 8 4.2 L 10 7.8 L 12.8 5.6 L 12.4 11.4 Z",
            ),
            Badge::Clock => (Ink::Wait, "M 8 4.4 L 8 8 L 10.8 9.8"),
            Badge::Tick => (Ink::Wait, "M 4.4 8.4 L 7 11 L 11.6 5.4"),
            Badge::Cross => (Ink::No, "M 5 5 L 11 11 M 11 5 L 5 11"),
            Badge::Waits => (Ink::Wait, "M 4.6 8 L 4.7 8 M 8 8 L 8.1 8 M 11.3 8 L 11.4 8"),
            Badge::Mask => (
                Ink::No,
                "M 2.4 6 C 4.8 4.4 6.6 5.2 8 6 C 9.4 5.2 11.2 4.4 13.6 6 C 13.6 9.6 11.8 11.2 10 10.9 \
                 C 8.9 10.7 8.5 9.7 8 9.7 C 7.5 9.7 7.1 10.7 6 10.9 C 4.2 11.2 2.4 9.6 2.4 6 Z \
                 M 6.7 7.8 C 6.7 6.3 4.5 6.3 4.5 7.8 C 4.5 9.3 6.7 9.3 6.7 7.8 Z \
                 M 11.5 7.8 C 11.5 6.3 9.3 6.3 9.3 7.8 C 9.3 9.3 11.5 9.3 11.5 7.8 Z",
            ),
        }
    }

    pub(super) fn draw(self, node: &NodeDetail, disc: Disc) -> Group {
        // Scale with the node, so that the badge does not hide a small node's number.
        let size = (disc.r * 0.62).clamp(7.0, 19.0);
        let line = size / 8.0;
        let middle = Point::polar(disc.at, -std::f64::consts::FRAC_PI_4, disc.r * 1.02);
        let (ink, icon) = self.look();
        let sign = match self {
            Badge::Crown | Badge::Mask => Paint::fill(Ink::Paper),
            _ => Paint::line(Ink::Paper, line).round(),
        };
        let ground = Paint::fill(ink).rim(Ink::Paper, line);
        Group::new(node.id, Kind::Badge(self))
            .with(Outline::Circle(middle, size / 2.0), ground)
            .with(Outline::Icon(icon, Rect::around(middle, size, size)), sign)
    }
}
