//! The geometry of network links, which are straight unless they would pass through other nodes.

use quorate_core::ids::Peer;

use super::Plan;
use crate::geometry::{Curve, Point, lines_path, to_segment};

/// The number of segments that approximate a curved link.
const PIECES: u8 = 8;

impl Plan {
    /// Returns the endpoints of the straight link between the edges of two peers.
    pub fn link(&self, a: Peer, b: Peer) -> Option<(Point, Point)> {
        let (from, to) = (self.place(a)?, self.place(b)?);
        let way = to.minus(from);
        Some((self.rim(a, from, way), self.rim(b, to, way.times(-1.0))))
    }

    /// Returns the curve of a link in the log layout, or of one that would pass through a node in
    /// the chart layout. Returns `None` for straight links.
    pub fn bent(&self, a: Peer, b: Peer) -> Option<Curve> {
        let (a, b) = (a.min(b), a.max(b));
        if let (Some(_), Peer::Node(_), Peer::Node(_)) = (self.slots, a, b) {
            return self.way(a, b);
        }
        let (from, to) = (self.place(a)?, self.place(b)?);
        let mut between = self.nodes.iter().filter(|disc| {
            let is_end = disc.at == from || disc.at == to;
            !is_end && to_segment(disc.at, from, to) < disc.r
        });
        self.chart?;
        between.next()?;
        self.way(a, b)
    }

    /// Returns the midpoint of a link as drawn, and its unit tangent there.
    pub fn middle_of_link(&self, a: Peer, b: Peer) -> Option<(Point, Point)> {
        if let Some(curve) = self.bent(a, b) {
            return Some((curve.at(0.5), curve.heading(0.5)));
        }
        let (from, to) = self.link(a, b)?;
        Some((from.lerp(to, 0.5), to.minus(from).unit()))
    }

    /// Approximates a link by line segments, for distance and intersection tests.
    pub fn pieces(&self, a: Peer, b: Peer) -> Vec<(Point, Point)> {
        let Some(curve) = self.bent(a, b) else {
            return self.link(a, b).into_iter().collect();
        };
        let at = |piece: u8| curve.at(f64::from(piece) / f64::from(PIECES));
        (0..PIECES).map(|i| (at(i), at(i + 1))).collect()
    }

    /// Returns SVG path data for the given links.
    pub fn links_path(&self, links: impl IntoIterator<Item = (Peer, Peer)>) -> String {
        let drawn = links.into_iter().map(|(a, b)| match self.bent(a, b) {
            Some(curve) => curve.path(),
            None => lines_path(self.link(a, b)),
        });
        drawn.collect()
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{ClientId, NodeId};

    use super::*;
    use crate::layout::Arrangement;
    use crate::viewport::Frame;

    fn node(id: u8) -> Peer {
        Peer::Node(NodeId(id))
    }

    #[test]
    fn a_link_ends_at_the_rims() {
        let plan = Plan::new(Frame::of_pixels(812., 520.), Arrangement::Ring, 5, 1);
        let (a, b) = plan
            .link(node(0), Peer::Client(ClientId(0)))
            .expect("both are on the stage");
        assert!((a.distance(plan.nodes[0].at) - plan.nodes[0].r - 1.0).abs() < 1e-6);
        assert!(plan.clients[0].distance(b) < 1e-6);
        assert!(to_segment(plan.nodes[0].at, a, b) > plan.nodes[0].r);
        assert_eq!(plan.link(node(0), node(9)), None);
    }

    #[test]
    fn in_the_chart_no_link_runs_through_a_seat_between() {
        let arrangement = Arrangement::Chart {
            coordinator: Some(NodeId(0)),
        };
        for (width, height) in [(1290., 700.), (812., 520.), (390., 420.), (360., 300.)] {
            let plan = Plan::new(Frame::of_pixels(width, height), arrangement, 5, 1);
            for (a, b) in [(1, 3), (1, 4), (2, 4), (3, 1)] {
                let pieces = plan.pieces(node(a), node(b));
                for between in (a.min(b) + 1)..a.max(b) {
                    let disc = plan.nodes[usize::from(between)];
                    for &(from, to) in &pieces {
                        let far = to_segment(disc.at, from, to);
                        assert!(far > disc.r, "{a} to {b} past {between} at {width}: {far}");
                    }
                }
                assert!(pieces.len() > 1 && pieces == plan.pieces(node(b), node(a)));
            }
            assert_eq!(plan.pieces(node(1), node(2)).len(), 1, "neighbours");
        }
    }
}
