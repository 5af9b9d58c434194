//! Geometry of a space-time diagram: one horizontal lifeline per client and node, with time running
//! to the right.

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId};
use quorate_view::diagram::Arrow;

use super::timescale::TimeWindow;
use crate::geometry::{Point, point};

/// The positions of the timeline's horizontal lines, one for each client and node.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lifelines {
    pub nodes: usize,
    /// The number of clients.
    pub clients: usize,
    /// The y coordinate of the first lifeline.
    top: f64,
    /// Vertical distance between lifelines.
    pitch: f64,
    /// The x coordinate at which the lifelines start.
    pub left: f64,
    /// The x coordinate at which the lifelines end.
    pub right: f64,
}

/// Top of the strip above the lifelines that shows cluster-wide faults.
pub(crate) const BAND_TOP: f64 = 15.0;
pub(crate) const BAND_HEIGHT: f64 = 7.0;
const HEADER_HEIGHT: f64 = 32.0;
/// Space below the lifelines for the time axis.
pub(crate) const FOOTER_HEIGHT: f64 = 23.0;
/// The largest distance between two lifelines. Lines that are farther apart are hard to follow.
const MAX_PITCH: f64 = 96.0;
/// Space to the left of the lifelines for their names.
const NAME_WIDTH: f64 = 86.0;
const MIN_NAME_PITCH: f64 = 11.5;

impl Lifelines {
    /// Returns the geometry of the timeline: a single lifeline, centered vertically.
    pub fn single((width, height): (f64, f64)) -> Lifelines {
        Lifelines {
            nodes: 1,
            clients: 0,
            top: height / 2.0,
            pitch: 0.0,
            left: 8.0,
            right: (width - 8.0).max(60.0),
        }
    }

    pub(crate) fn new((width, height): (f64, f64), nodes: usize, clients: usize) -> Lifelines {
        let count = (nodes + clients).max(1);
        let available = (height - HEADER_HEIGHT - FOOTER_HEIGHT).max(10.0);
        let pitch = (available / (count as f64 - 1.0).max(1.0)).min(MAX_PITCH);
        // Center the lifelines if they do not fill the height.
        let spare = (available - pitch * (count as f64 - 1.0)).max(0.0);
        Lifelines {
            nodes,
            clients,
            top: HEADER_HEIGHT + spare / 2.0,
            pitch,
            left: NAME_WIDTH.min(width * 0.2),
            right: (width - 14.0).max(60.0),
        }
    }

    /// Returns the participants from top to bottom: clients, then nodes.
    pub(crate) fn endpoints(&self) -> impl Iterator<Item = Endpoint> {
        let clients = (0..self.clients as u8).map(|i| Endpoint::Client(ClientId(i)));
        clients.chain((0..self.nodes as u8).map(|i| Endpoint::Node(NodeId(i))))
    }

    pub(crate) fn y(&self, endpoint: Endpoint) -> f64 {
        let row = match endpoint {
            Endpoint::Client(client) => client.index(),
            Endpoint::Node(node) => self.clients + node.index(),
        };
        self.top + self.pitch * row as f64
    }

    pub(crate) fn pitch(&self) -> f64 {
        self.pitch
    }

    /// Returns the participants whose names fit, from top to bottom. In large clusters these are
    /// node 1 and round numbers such as 5, 10 and 15.
    pub(crate) fn labeled_endpoints(&self) -> Vec<Endpoint> {
        let stride = [1, 5, 10, 20, 50]
            .into_iter()
            .find(|stride| self.pitch * f64::from(*stride) >= MIN_NAME_PITCH)
            .unwrap_or(100);
        let mut next_free_y = f64::NEG_INFINITY;
        let mut labeled = Vec::new();
        for endpoint in self.endpoints() {
            let is_candidate = match endpoint {
                Endpoint::Client(_) => true,
                Endpoint::Node(node) => {
                    node.display_number() == 1 || node.display_number() % stride == 0
                }
            };
            if is_candidate && self.y(endpoint) >= next_free_y {
                next_free_y = self.y(endpoint) + MIN_NAME_PITCH;
                labeled.push(endpoint);
            }
        }
        labeled
    }

    /// Returns whether adjacent lifelines are far enough apart to be distinguished.
    pub(crate) fn are_distinguishable(&self) -> bool {
        self.pitch >= 4.0
    }

    pub(crate) fn marker_radius(&self) -> f64 {
        (self.pitch * 0.42).clamp(2.2, 5.5)
    }

    pub fn x(&self, window: TimeWindow, time: Micros) -> f64 {
        self.left + (self.right - self.left) * window.fraction_of(time)
    }

    /// Returns the visible x range of a time interval, which is open-ended if `to` is `None`.
    pub(crate) fn x_range(
        &self,
        window: TimeWindow,
        from: Micros,
        to: Option<Micros>,
    ) -> Option<(f64, f64)> {
        let x = |time| self.x(window, time);
        let from = x(from).max(self.left);
        let to = to.map_or(self.right, x).min(self.right);
        (to > from).then_some((from, to))
    }

    /// Converts an x coordinate to a fraction of the time window.
    pub fn fraction_at(&self, x: f64) -> f64 {
        (x - self.left) / (self.right - self.left)
    }

    /// Returns the endpoints of a message's arrow.
    ///
    /// A lost message follows the same line but stops midway between two lifelines, so that it does
    /// not appear to reach a node that it only passes.
    pub(crate) fn arrow_endpoints(&self, window: TimeWindow, arrow: &Arrow) -> (Point, Point) {
        let (from, to) = (self.y(arrow.from), self.y(arrow.to));
        let start = point(self.x(window, arrow.sent_at), from);
        let end = point(self.x(window, arrow.end), to);
        let progress = f64::from(arrow.progress.clamp(0.0, 1.0));
        if progress >= 1.0 {
            return (start, end);
        }
        let rows = ((to - from).abs() / self.pitch.max(1.0)).round().max(1.0);
        let fraction = ((progress * rows).floor().min(rows - 1.0) + 0.5) / rows;
        // Extrapolate the arrival time. The lower bound covers messages that were lost immediately.
        let full_dx = (end.x - start.x) / progress.max(0.1);
        (start, start.lerp(point(start.x + full_dx, to), fraction))
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{MAX_CLIENTS, MAX_NODES, Micros};
    use quorate_protocol_api::view_model::SemanticColor;
    use quorate_run::MessageId;

    use super::*;
    use crate::geometry::distance_to_segment;

    #[test]
    fn lifelines_fit_and_names_do_not_overlap() {
        for height in [90.0, 130.0, 300.0] {
            for nodes in 1..=usize::from(MAX_NODES) {
                for clients in [0, 1, usize::from(MAX_CLIENTS)] {
                    let lifelines = Lifelines::new((1400.0, height), nodes, clients);
                    for endpoint in lifelines.endpoints() {
                        let y = lifelines.y(endpoint);
                        assert!(
                            y >= HEADER_HEIGHT && y <= height - FOOTER_HEIGHT + 1e-6,
                            "{endpoint:?} of {nodes} at {y}"
                        );
                    }
                    let labeled = lifelines.labeled_endpoints();
                    assert!(!labeled.is_empty());
                    for pair in labeled.windows(2) {
                        assert!(lifelines.y(pair[1]) - lifelines.y(pair[0]) >= MIN_NAME_PITCH);
                    }
                }
            }
        }
    }

    #[test]
    fn lost_message_ends_between_lifelines() {
        let lifelines = Lifelines::new((1000.0, 140.0), 5, 1);
        let window = TimeWindow::new(Micros::ZERO, 1_000_000);
        let delivered = Arrow {
            message: MessageId(0),
            from: Endpoint::Node(NodeId(0)),
            to: Endpoint::Node(NodeId(4)),
            sent_at: Micros(100_000),
            end: Micros(200_000),
            progress: 1.0,
            lost: false,
            color: SemanticColor::Neutral,
            background: false,
        };
        let lost = Arrow {
            end: Micros(150_000),
            progress: 0.5,
            lost: true,
            ..delivered
        };
        let (start, end) = lifelines.arrow_endpoints(window, &delivered);
        let (from, cross) = lifelines.arrow_endpoints(window, &lost);
        assert_eq!(from, start);
        assert!(distance_to_segment(cross, start, end) < 1e-6, "{cross:?}");
        let neighbors = [2, 3].map(|node| lifelines.y(Endpoint::Node(NodeId(node))));
        assert!((cross.y - (neighbors[0] + neighbors[1]) / 2.0).abs() < 1e-9);
    }
}
