//! The places for a message's label, which depend only on the message's path and its position on it.

use quorate_core::ids::Endpoint;

use super::{LabelPlaces, StageLayout};
use crate::geometry::{Point, QuadBezier, Rect, point};

const HEIGHT: f64 = 17.0;
/// The space between a marker and its label.
const MARKER_GAP: f64 = 1.0;
/// A steep link is short if a label on it could move less than this.
const MIN_TRAVEL: f64 = 4.5 * HEIGHT;

impl StageLayout {
    /// Returns the boxes for the label of a `marker` on `path`, the better one first. The label rides above the marker, from
    /// just beyond the sender to just before the receiver. On a short link, it rides beside the
    /// marker instead. The second box is on the marker's other side.
    pub(crate) fn message_label_places(
        &self,
        [from, to]: [Endpoint; 2],
        path: QuadBezier,
        marker: Rect,
        width: f64,
    ) -> [Rect; 2] {
        let (marker, taken) = (marker.center(), marker.inflate(MARKER_GAP));
        let label = |center| Rect::from_center(center, width, HEIGHT);
        // The label is clear of a box while its center is outside of the grown box.
        let grown = |rect: Rect, sign: f64| {
            Rect::from_center(rect.center(), rect.w + sign * width, rect.h + sign * HEIGHT)
        };
        let [sender, receiver] = [from, to].map(|end| grown(self.footprint(end), 1.0));
        // A message to another side ends at the crack, so its label must not cross it either.
        let last = if self.are_separated(from, to) {
            from
        } else {
            to
        };
        let region = self.common_region(from, last);
        let forward = (path.end - path.start).normalize();
        let travel = |p: Point| (sender.exit(p, forward), -receiver.exit(p, forward * -1.0));
        let (min, max) = travel(path.start);
        let is_flat = forward.x.abs() > 2.0 * forward.y.abs();
        let min_travel = if is_flat { 0.0 } else { MIN_TRAVEL };
        let center = if max - min >= min_travel {
            let lift = point(0.0, (taken.h + HEIGHT) / 2.0);
            let (min, max) = travel(marker - lift);
            let above = marker - lift + forward * min.max(0.0).min(max);
            // Right below a node, there is no room above the marker.
            let covers_marker = label(above).distance(marker) < taken.h / 4.0;
            if covers_marker {
                point(above.x, marker.y + lift.y)
            } else {
                above
            }
        } else {
            // A card is too wide to pass, so the label stays in front of it.
            let (min, max) = travel(marker);
            let start = marker
                + forward
                    * match (from, to) {
                        (Endpoint::Client(_), _) => min.max(0.0),
                        (_, Endpoint::Client(_)) => max.min(0.0),
                        _ => 0.0,
                    };
            let outward = if is_flat {
                point(0.0, -1.0)
            } else {
                point(path.outward(region.center()).x.signum(), 0.0)
            };
            let own = grown(Rect::from_center(start, taken.w, taken.h), 1.0);
            let beside = start + outward * own.exit(start, outward);
            let covering = [sender, receiver]
                .into_iter()
                .filter(|end| end.inflate(-0.1).contains(beside));
            beside
                + outward
                    * covering
                        .map(|end| end.exit(beside, outward))
                        .fold(0.0, f64::max)
        };
        let mirrored = point(2.0 * marker.x - center.x, center.y);
        [center, mirrored].map(|center| label(grown(region, -1.0).clamp(center)))
    }

    /// Returns the box of a client, or of a node with the middle part of its labels.
    fn footprint(&self, endpoint: Endpoint) -> Rect {
        match endpoint {
            Endpoint::Client(client) => self.clients.get(&client).copied().unwrap_or_default(),
            Endpoint::Node(node) => {
                let disc = self.nodes[node.index()];
                let labels = self.labels[node.index()];
                let size = 2.0 * (disc.r + labels.tag.map_or(0.0, |_| LabelPlaces::OVERHANG));
                Rect::from_center(disc.center, size, size)
            }
        }
    }
}
