//! The status badge at a node's upper right.

use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::RoleKind;
use quorate_view::NodeDetail;

use super::{GroupKind, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect};
use crate::layout::Disc;
use crate::picture::{ColorToken, Paint};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Badge {
    Down,
    Paused,
    /// The node votes no.
    Refusing,
    Leader,
    /// The node's clock is skewed.
    ClockSkew,
    Attacker,
    /// The node is waiting for votes.
    Waiting,
    Byzantine,
}

impl Badge {
    /// The direction from the center of a node, below the tag that covers its top.
    pub(super) const ANGLE: f64 = -0.45;

    /// Returns the node's most important badge.
    pub(crate) fn for_node(node: &NodeDetail) -> Option<Badge> {
        match (node.status, node.view.kind) {
            (NodeStatus::Down, _) => Some(Badge::Down),
            (NodeStatus::Paused, _) => Some(Badge::Paused),
            _ if !node.twins.is_empty() => Some(Badge::Byzantine),
            _ if node.is_refusing => Some(Badge::Refusing),
            _ if node.skew_permille != 0 => Some(Badge::ClockSkew),
            (_, RoleKind::Leader) => Some(Badge::Leader),
            (_, RoleKind::Attacker) => Some(Badge::Attacker),
            (_, RoleKind::Candidate | RoleKind::Waiting) => Some(Badge::Waiting),
            _ => None,
        }
    }

    /// Returns the badge's color and its icon on a 16×16 grid. The crown and mask icons are filled,
    /// and the others are stroked.
    fn color_and_icon(self) -> (ColorToken, &'static str) {
        match self {
            Badge::Down => (
                ColorToken::Muted,
                "M 4.5 4.5 L 11.5 11.5 M 11.5 4.5 L 4.5 11.5",
            ),
            Badge::Paused => (ColorToken::Pending, "M 6 4.5 L 6 11.5 M 10 4.5 L 10 11.5"),
            Badge::Refusing => (ColorToken::Danger, "M 4 8 L 12 8"),
            Badge::Leader => (
                ColorToken::Accent,
                "M 3.6 11.4 L 3.2 5.6 L 6 7.8 L 8 4.2 L 10 7.8 L 12.8 5.6 L 12.4 11.4 Z",
            ),
            Badge::ClockSkew => (ColorToken::Pending, "M 8 4.4 L 8 8 L 10.8 9.8"),
            Badge::Attacker => (ColorToken::Danger, "M 8 4 L 8 8.6 M 8 11.8 L 8 11.9"),
            Badge::Waiting => (
                ColorToken::Pending,
                "M 4.6 8 L 4.7 8 M 8 8 L 8.1 8 M 11.3 8 L 11.4 8",
            ),
            Badge::Byzantine => (
                ColorToken::Danger,
                "M 2.4 6 C 4.8 4.4 6.6 5.2 8 6 C 9.4 5.2 11.2 4.4 13.6 6 C 13.6 9.6 11.8 11.2 10 10.9 \
                 C 8.9 10.7 8.5 9.7 8 9.7 C 7.5 9.7 7.1 10.7 6 10.9 C 4.2 11.2 2.4 9.6 2.4 6 Z \
                 M 6.7 7.8 C 6.7 6.3 4.5 6.3 4.5 7.8 C 4.5 9.3 6.7 9.3 6.7 7.8 Z \
                 M 11.5 7.8 C 11.5 6.3 9.3 6.3 9.3 7.8 C 9.3 9.3 11.5 9.3 11.5 7.8 Z",
            ),
        }
    }

    pub(super) fn draw(self, node: &NodeDetail, disc: Disc) -> ShapeGroup {
        // Scale with the node, so that the badge does not hide a small node's number.
        let size = (disc.r * 0.6).clamp(7.0, 19.0);
        let stroke_width = size / 8.0;
        let center = Point::polar(disc.center, Badge::ANGLE, disc.r);
        let (color, icon) = self.color_and_icon();
        let icon_paint = match self {
            Badge::Leader | Badge::Byzantine => Paint::fill(ColorToken::Background),
            _ => Paint::line(ColorToken::Background, stroke_width).round_caps(),
        };
        let background = Paint::fill(color).with_stroke(ColorToken::Background, stroke_width);
        ShapeGroup::new(node.id, GroupKind::Badge(self))
            .with_shape(Outline::Circle(center, size / 2.0), background)
            .with_shape(
                Outline::Icon(icon, Rect::from_center(center, size, size)),
                icon_paint,
            )
    }
}
