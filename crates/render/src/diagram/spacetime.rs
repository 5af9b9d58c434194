//! Geometry of a space-time diagram: one horizontal lifeline per client and node, with time running
//! to the right.

use quorate_core::ids::{ClientId, NodeId, Peer};
use quorate_run::view_model::Arrow;

use super::timescale::Window;
use crate::geometry::{Point, at};

/// The size of a diagram, which determines its level of detail.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Size {
    /// A single line shared by all participants.
    Thin,
    #[default]
    Small,
    /// Full names, event dots and more space for labels.
    Large,
}

/// The positions of the lifelines.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lines {
    pub nodes: usize,
    pub clients: usize,
    /// The y coordinate of the first lifeline.
    top: f64,
    /// Vertical distance between lifelines.
    pitch: f64,
    pub left: f64,
    pub right: f64,
}

/// Top of the strip above the lifelines that shows cluster-wide faults.
pub const BAND_TOP: f64 = 15.0;
pub const BAND_HEIGHT: f64 = 7.0;
const HEAD: f64 = 32.0;
/// Space below the lifelines for the time axis.
pub const FOOT: f64 = 23.0;
/// Lifelines farther apart than this are hard to follow.
const PITCH_MAX: f64 = 34.0;
const LARGE_PITCH_MAX: f64 = 96.0;
const NAME_PITCH_MIN: f64 = 11.5;

impl Lines {
    pub fn new(size: Size, (width, height): (f64, f64), nodes: usize, clients: usize) -> Lines {
        let (left, pitch_max) = match size {
            Size::Thin => {
                return Lines {
                    nodes: 1,
                    clients: 0,
                    top: height / 2.0,
                    pitch: 0.0,
                    left: 8.0,
                    right: (width - 8.0).max(60.0),
                };
            }
            Size::Small => (46.0_f64, PITCH_MAX),
            Size::Large => (86.0, LARGE_PITCH_MAX),
        };
        let count = (nodes + clients).max(1);
        let room = (height - HEAD - FOOT).max(10.0);
        let pitch = (room / (count as f64 - 1.0).max(1.0)).min(pitch_max);
        // Center the lifelines if they do not fill the height.
        let spare = (room - pitch * (count as f64 - 1.0)).max(0.0);
        Lines {
            nodes,
            clients,
            top: HEAD + spare / 2.0,
            pitch,
            left: left.min(width * 0.2),
            right: (width - 14.0).max(60.0),
        }
    }

    /// Returns the participants from top to bottom: clients, then nodes.
    pub fn peers(&self) -> impl Iterator<Item = Peer> {
        let clients = (0..self.clients as u8).map(|i| Peer::Client(ClientId(i)));
        clients.chain((0..self.nodes as u8).map(|i| Peer::Node(NodeId(i))))
    }

    pub fn y(&self, peer: Peer) -> f64 {
        let row = match peer {
            Peer::Client(client) => client.index(),
            Peer::Node(node) => self.clients + node.index(),
        };
        self.top + self.pitch * row as f64
    }

    /// Returns the point at `x` on the single line of a [`Size::Thin`] diagram.
    pub fn middle(&self, x: f64) -> Point {
        at(x, self.top)
    }

    pub fn pitch(&self) -> f64 {
        self.pitch
    }

    /// Returns the participants whose names fit, from top to bottom. In large clusters these are
    /// node 1 and round numbers such as 5, 10 and 15.
    pub fn named(&self) -> Vec<Peer> {
        let every = [1, 5, 10, 20, 50]
            .into_iter()
            .find(|every| self.pitch * f64::from(*every) >= NAME_PITCH_MIN)
            .unwrap_or(100);
        let mut free_from = f64::NEG_INFINITY;
        let mut named = Vec::new();
        for peer in self.peers() {
            let counts = match peer {
                Peer::Client(_) => true,
                Peer::Node(node) => node.label() == 1 || node.label() % every == 0,
            };
            if counts && self.y(peer) >= free_from {
                free_from = self.y(peer) + NAME_PITCH_MIN;
                named.push(peer);
            }
        }
        named
    }

    /// Returns whether adjacent lifelines are far enough apart to be distinguished.
    pub fn is_airy(&self) -> bool {
        self.pitch >= 4.0
    }

    pub fn mark_size(&self) -> f64 {
        (self.pitch * 0.42).clamp(2.2, 5.5)
    }

    pub fn x(&self, window: Window, at: quorate_core::ids::Micros) -> f64 {
        self.left + (self.right - self.left) * window.part(at)
    }

    /// Converts an x coordinate to a fraction of the time window.
    pub fn part(&self, x: f64) -> f64 {
        (x - self.left) / (self.right - self.left)
    }

    /// Returns the endpoints of a message's arrow.
    ///
    /// A lost message follows the same line but stops midway between two lifelines, so that it does
    /// not appear to reach a node that it only passes.
    pub fn way(&self, window: Window, arrow: &Arrow) -> (Point, Point) {
        let (from, to) = (self.y(arrow.from), self.y(arrow.to));
        let start = at(self.x(window, arrow.sent), from);
        let end = at(self.x(window, arrow.end), to);
        let reach = f64::from(arrow.reach.clamp(0.0, 1.0));
        if reach >= 1.0 {
            return (start, end);
        }
        let rows = ((to - from).abs() / self.pitch.max(1.0)).round().max(1.0);
        let part = ((reach * rows).floor().min(rows - 1.0) + 0.5) / rows;
        // Extrapolate the arrival time. The lower bound covers messages that were lost immediately.
        let whole = (end.x - start.x) / reach.max(0.1);
        (start, start.lerp(at(start.x + whole, to), part))
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{CLIENTS_MAX, Micros, NODES_MAX};
    use quorate_protocols::view_model::Tone;
    use quorate_run::view_model::MessageNo;

    use super::*;
    use crate::geometry::to_segment;

    #[test]
    fn every_line_is_inside_and_the_named_ones_do_not_touch() {
        for height in [90.0, 130.0, 300.0] {
            for nodes in 1..=usize::from(NODES_MAX) {
                for clients in [0, 1, usize::from(CLIENTS_MAX)] {
                    let lines = Lines::new(Size::Small, (1400.0, height), nodes, clients);
                    for peer in lines.peers() {
                        let y = lines.y(peer);
                        assert!(
                            y >= HEAD && y <= height - FOOT + 1e-6,
                            "{peer:?} of {nodes} at {y}"
                        );
                    }
                    let named = lines.named();
                    assert!(!named.is_empty());
                    for pair in named.windows(2) {
                        assert!(lines.y(pair[1]) - lines.y(pair[0]) >= NAME_PITCH_MIN);
                    }
                }
            }
        }
    }

    #[test]
    fn a_lost_message_ends_on_its_way_between_the_lines() {
        let lines = Lines::new(Size::Small, (1000.0, 140.0), 5, 1);
        let window = Window::new(Micros::ZERO, 1_000_000);
        let whole = Arrow {
            message: MessageNo(0),
            from: Peer::Node(NodeId(0)),
            to: Peer::Node(NodeId(4)),
            sent: Micros(100_000),
            end: Micros(200_000),
            reach: 1.0,
            lost: false,
            tone: Tone::Plain,
            background: false,
        };
        let lost = Arrow {
            end: Micros(150_000),
            reach: 0.5,
            lost: true,
            ..whole
        };
        let (start, end) = lines.way(window, &whole);
        let (from, cross) = lines.way(window, &lost);
        assert_eq!(from, start);
        assert!(to_segment(cross, start, end) < 1e-6, "{cross:?}");
        let next = [2, 3].map(|node| lines.y(Peer::Node(NodeId(node))));
        assert!((cross.y - (next[0] + next[1]) / 2.0).abs() < 1e-9);
    }
}
