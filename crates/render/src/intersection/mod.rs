//! An animation that demonstrates quorum intersection.
//!
//! Two groups of nodes are pulled to opposite sides. Nodes that belong to both stay in the middle
//! and hold the groups together. If the groups are disjoint, a partition line opens between them.
//!
//! Lengths in this module are in pixels, and times are in wall-clock milliseconds. Unless stated
//! otherwise, a time is measured from the start of the separation.

pub mod ease;
pub mod positions;
pub mod shapes;

use quorate_core::ids::{NodeId, NodeSet};

use crate::geometry::Point;
use positions::FOLLOW_MS;
pub use shapes::Letter;
use shapes::WAVE_MS;

/// The pause before the groups start to separate.
pub const STANDS_MS: f64 = 800.0;
/// The duration of the separation.
pub const PARTS_MS: f64 = 800.0;
/// The time at which the shared nodes start moving to the middle.
pub const FOLLOWS_MS: f64 = 550.0;
/// The time at which the partition line appears between disjoint groups.
pub const TORN_MS: f64 = PARTS_MS * 0.6;
/// The time by which all nodes have come to rest.
pub const SETTLED_MS: f64 = 2_000.0;
/// The time by which all replies have arrived, if a client reads from the second group.
pub const HEARD_MS: f64 = 4_500.0;

/// The two groups to show, and the state of the animation.
#[derive(Clone, PartialEq, Debug)]
pub struct Pair {
    pub nodes: u8,
    /// The number of columns, for a grid quorum system.
    pub columns: Option<u8>,
    /// The number of votes of the first node.
    pub weight: u8,
    pub one: NodeSet,
    pub other: NodeSet,
    /// Whether each group is a quorum.
    pub closed: [bool; 2],
    /// Time since the separation started. Negative during the preceding pause, and `None` if none
    /// is scheduled.
    pub apart_ms: Option<f64>,
    /// Whether the first group always goes to the left, wherever its nodes started.
    pub in_order: bool,
    /// Whether a client reads from the second group.
    pub asks: bool,
}

impl Pair {
    fn shared(&self) -> NodeSet {
        self.one.intersection(self.other)
    }

    /// Returns the time at which the animation ends.
    fn settles_at(&self) -> f64 {
        if self.asks { HEARD_MS } else { SETTLED_MS }
    }

    fn groups(&self) -> [NodeSet; 2] {
        [self.one, self.other]
    }
}

/// The size of the drawing area, in pixels.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Room {
    pub w: f64,
    pub h: f64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Member {
    Nobody,
    One,
    Other,
    Both,
}

/// A node's current appearance.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Shown {
    pub at: Point,
    pub r: f64,
    pub member: Member,
}

#[derive(Clone, Copy, Default)]
struct Body {
    at: Point,
    speed: Point,
    scale: f64,
}

/// Moves nodes towards their target positions on damped springs.
pub struct Motion {
    pair: Pair,
    room: Room,
    bodies: Vec<Body>,
    /// Time since each group became a quorum.
    closed_ms: [f64; 2],
    first_left: bool,
    /// Each group's horizontal displacement from dragging.
    pull: [f64; 2],
    /// The index of the group being dragged.
    held: Option<usize>,
    /// Whether nodes jump to their targets without animation.
    calm: bool,
}

impl Motion {
    pub fn new(pair: Pair, calm: bool) -> Motion {
        Motion {
            room: Room::default(),
            bodies: Vec::new(),
            closed_ms: [f64::INFINITY; 2],
            first_left: pair.in_order,
            pull: [0.0; 2],
            held: None,
            calm,
            pair,
        }
    }

    pub fn room(&self) -> Room {
        self.room
    }

    /// Resizes the drawing area. Nodes jump to their new positions on the next step.
    pub fn fit(&mut self, room: Room) {
        // Sides depend on node positions, which are unknown until the area has a size.
        let had_none = self.room.w == 0.0;
        self.room = room;
        self.bodies.clear();
        if had_none {
            self.face();
        }
    }

    /// Switches to a new pair of groups. Nodes move on from their current positions.
    pub fn follow(&mut self, pair: Pair, calm: bool) {
        let before = std::mem::replace(&mut self.pair, pair);
        self.calm = calm;
        for (at, ms) in self.closed_ms.iter_mut().enumerate() {
            let anew = before.groups()[at] != self.pair.groups()[at];
            if self.pair.closed[at] && (anew || !before.closed[at]) {
                *ms = 0.0;
            }
        }
        if self.pair.in_order || before.apart_ms.is_none() {
            self.face();
        }
        if before.nodes != self.pair.nodes {
            self.bodies.truncate(self.pair.nodes.into());
        }
    }

    /// Sends each group to the side that it is already closer to, so that the groups do not cross.
    fn face(&mut self) {
        let home = self.homes();
        let shared = self.pair.shared();
        let middle = |group: NodeSet| {
            let own: Vec<f64> = group
                .difference(shared)
                .iter()
                .filter_map(|node| Some(home.get(node.index())?.x))
                .collect();
            own.iter().sum::<f64>() / own.len().max(1) as f64
        };
        self.first_left = self.pair.in_order || middle(self.pair.one) <= middle(self.pair.other);
    }

    /// Advances the animation by `ms` milliseconds. Returns `false` once it has come to rest.
    pub fn pass(&mut self, ms: f64) -> bool {
        if let Some(apart_ms) = &mut self.pair.apart_ms {
            *apart_ms += ms;
        }
        for closed_ms in &mut self.closed_ms {
            *closed_ms += ms;
        }
        if self.held.is_none() {
            let left = libm::exp(-ms * 0.009);
            self.pull = self
                .pull
                .map(|pull| if pull.abs() < 0.3 { 0.0 } else { pull * left });
        }
        let (goals, is_apart) = (self.places(), self.is_apart());
        let (force, drag) = if is_apart {
            (420.0, 36.0)
        } else {
            (190.0, 17.0)
        };
        // Cap the time step so that a late frame cannot make the spring integration diverge.
        let seconds = ms.min(32.0) / 1_000.0;
        let mut moves = self.held.is_some() || self.pull != [0.0; 2];
        for (id, goal) in (0..).map(NodeId).zip(&goals) {
            let scale = match self.member(id) {
                Member::Nobody if is_apart => 0.62,
                Member::Both if self.pair.closed[1] => 1.14 + self.pulse(),
                _ if self.pair.weight > 1 && id == NodeId(0) => 1.25,
                _ => 1.0,
            };
            let is_new = id.index() >= self.bodies.len();
            if is_new {
                self.bodies.push(Body {
                    at: *goal,
                    speed: Point::default(),
                    scale,
                });
            }
            let body = &mut self.bodies[id.index()];
            if self.calm {
                (body.at, body.speed, body.scale) = (*goal, Point::default(), scale);
                continue;
            }
            let pushed = goal
                .minus(body.at)
                .times(force)
                .minus(body.speed.times(drag));
            body.speed = body.speed.plus(pushed.times(seconds));
            body.at = body.at.plus(body.speed.times(seconds));
            body.scale += (scale - body.scale) * (seconds * 14.0).min(1.0);
            let rests = body.at.distance(*goal) < 0.1 && body.speed.length() < 1.0;
            moves |= !rests || (scale - body.scale).abs() > 0.004;
        }
        let waves = self.closed_ms.iter().any(|ms| *ms < WAVE_MS);
        let parts = self
            .pair
            .apart_ms
            .is_some_and(|ms| ms < self.pair.settles_at());
        moves || waves || parts
    }

    /// Returns the extra scale of the shared nodes, which pulse once on arrival.
    fn pulse(&self) -> f64 {
        let since = self.pair.apart_ms.unwrap_or_default() - FOLLOWS_MS - FOLLOW_MS;
        match self.calm {
            true => 0.0,
            false => 0.13 * (1.0 - (since / 260.0).abs()).max(0.0),
        }
    }

    fn is_apart(&self) -> bool {
        self.pair.apart_ms.is_some_and(|ms| ms > 0.0)
    }

    fn member(&self, node: NodeId) -> Member {
        match self.pair.groups().map(|group| group.contains(node)) {
            [true, true] => Member::Both,
            [true, false] => Member::One,
            [false, true] => Member::Other,
            [false, false] => Member::Nobody,
        }
    }

    /// Starts dragging the group on the same side of the center as `x`.
    pub fn hold(&mut self, x: f64) {
        let left = x < self.room.w / 2.0;
        self.held = Some(usize::from(left != self.first_left));
    }

    /// Drags the grabbed group, with increasing resistance. Groups that share a node move less far.
    pub fn drag(&mut self, by: f64) {
        let part = if self.pair.shared().is_empty() {
            0.16
        } else {
            0.09
        };
        let most = self.room.w * part;
        if let Some(held) = self.held.filter(|_| self.is_apart()) {
            self.pull[held] = most * libm::tanh(by / most / 1.4);
        }
    }

    pub fn let_go(&mut self) {
        self.held = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: Room = Room {
        w: 1_000.0,
        h: 540.0,
    };

    fn set(nodes: &[u8]) -> NodeSet {
        nodes.iter().copied().map(NodeId).collect()
    }

    fn pair(nodes: u8, one: NodeSet, other: NodeSet) -> Pair {
        Pair {
            nodes,
            columns: None,
            weight: 1,
            one,
            other,
            closed: [true; 2],
            apart_ms: Some(-STANDS_MS),
            in_order: false,
            asks: false,
        }
    }

    /// Runs the animation until it comes to rest.
    fn settled(pair: Pair, calm: bool) -> Motion {
        let mut motion = Motion::new(pair, calm);
        motion.fit(ROOM);
        let frames = (0..1_000).take_while(|_| motion.pass(16.0)).count();
        assert!(frames < 400, "the animation comes to rest");
        motion
    }

    #[test]
    fn the_shared_node_stands_between_the_groups_and_else_the_network_tears() {
        for calm in [false, true] {
            let motion = settled(pair(5, set(&[0, 1, 2]), set(&[2, 3, 4])), calm);
            let place: Vec<Point> = motion.nodes().map(|(_, node)| node.at).collect();
            assert!((place[2].x - ROOM.w / 2.0).abs() < 1.0, "{place:?}");
            // The first group started on the right.
            assert!(place[0].x > place[2].x + 100.0 && place[4].x < place[2].x - 100.0);
            assert_eq!(motion.shapes().tear, None);
            let motion = settled(pair(5, set(&[0, 1]), set(&[3, 4])), calm);
            assert!(motion.shapes().tear.is_some());
        }
    }

    #[test]
    fn nobody_stands_on_anybody_or_leaves_the_picture() {
        for room in [ROOM, Room { w: 390.0, h: 354.0 }] {
            for nodes in 3..=101u8 {
                let most = nodes / 2 + 1;
                let groups =
                    [0..most, nodes - most..nodes].map(|group| group.map(NodeId).collect());
                let mut motion = Motion::new(pair(nodes, groups[0], groups[1]), true);
                motion.fit(room);
                for apart in [false, true] {
                    motion.pass(if apart { 10_000.0 } else { 0.0 });
                    let discs: Vec<Shown> = motion.nodes().map(|(_, node)| node).collect();
                    for (at, disc) in discs.iter().enumerate() {
                        let inside = disc.at.x > 0.0 && disc.at.x < room.w;
                        assert!(
                            inside && disc.at.y > 0.0 && disc.at.y < room.h,
                            "{nodes} {disc:?}"
                        );
                        let free =
                            |other: &Shown| disc.at.distance(other.at) > (disc.r + other.r) * 0.9;
                        assert!(discs[..at].iter().all(free), "{nodes} {apart} {disc:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn an_area_has_all_its_nodes_in_it() {
        let motion = settled(pair(7, set(&[0, 1, 2, 3]), set(&[3, 4, 5, 6])), false);
        let shapes = motion.shapes();
        assert!(shapes.areas.iter().all(Option::is_some));
        assert_eq!(shapes.waves, [None, None]);
    }
}
