//! An animation that demonstrates quorum intersection.
//!
//! Two groups of nodes are pulled to opposite sides. Nodes that belong to both stay in the middle
//! and hold the groups together. If the groups are disjoint, a partition line opens between them.
//!
//! Lengths in this module are in pixels, and times are in wall-clock milliseconds. Unless stated
//! otherwise, a time is measured from the start of the separation.

mod ease;
mod positions;
pub mod shapes;

use quorate_core::ids::{NodeId, NodeSet};

use crate::geometry::Point;
use positions::SHARED_MOVE_MS;
pub use shapes::MessageSprite;
use shapes::RIPPLE_MS;

/// The pause before the groups start to separate.
pub const INITIAL_PAUSE_MS: f64 = 800.0;
/// The duration of the separation.
pub(crate) const SEPARATION_MS: f64 = 800.0;
/// The time at which the shared nodes start moving to the middle.
pub const SHARED_MOVE_START_MS: f64 = 550.0;
/// The time at which the partition line appears between disjoint groups.
pub const PARTITION_START_MS: f64 = SEPARATION_MS * 0.6;
/// The time by which all nodes have come to rest.
pub const SETTLED_MS: f64 = 2_000.0;
/// The time by which all replies have arrived, if a client reads from the second group.
pub const READ_DONE_MS: f64 = 4_500.0;

/// The two groups to show, and the state of the animation.
#[derive(Clone, PartialEq, Debug)]
pub struct GroupPair {
    pub node_count: u8,
    /// The number of columns, for a grid quorum system.
    pub grid_columns: Option<u8>,
    /// The number of votes of the first node.
    pub first_node_votes: u8,
    /// The nodes of the first group.
    pub first: NodeSet,
    /// The nodes of the second group.
    pub second: NodeSet,
    /// Whether each group is a quorum.
    pub is_quorum: [bool; 2],
    /// Time since the separation started. Negative during the preceding pause, and `None` if none
    /// is scheduled.
    pub separation_ms: Option<f64>,
    /// Whether the first group always goes to the left, wherever its nodes started.
    pub fixed_sides: bool,
    /// Whether a client reads from the second group.
    pub client_reads: bool,
}

impl GroupPair {
    fn shared(&self) -> NodeSet {
        self.first.intersection(self.second)
    }

    /// Returns the time at which the animation ends.
    fn end_ms(&self) -> f64 {
        if self.client_reads {
            READ_DONE_MS
        } else {
            SETTLED_MS
        }
    }

    fn groups(&self) -> [NodeSet; 2] {
        [self.first, self.second]
    }
}

/// The size of the drawing area, in pixels.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct CanvasSize {
    pub w: f64,
    pub h: f64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Membership {
    Neither,
    First,
    Second,
    Both,
}

/// A node's current appearance.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct NodeSprite {
    pub position: Point,
    /// The radius.
    pub r: f64,
    pub membership: Membership,
}

#[derive(Clone, Copy, Default)]
struct SpringBody {
    position: Point,
    velocity: Point,
    scale: f64,
}

/// Moves nodes towards their target positions on damped springs.
pub struct IntersectionAnimation {
    pair: GroupPair,
    size: CanvasSize,
    /// The physical state of each node.
    bodies: Vec<SpringBody>,
    /// Time since each group became a quorum.
    quorum_age_ms: [f64; 2],
    /// Whether the first group moves to the left.
    first_left: bool,
    /// Each group's horizontal displacement from dragging.
    drag_offsets: [f64; 2],
    /// The index of the group being dragged.
    dragged: Option<usize>,
    /// Whether nodes jump to their targets without animation.
    reduced_motion: bool,
}

impl IntersectionAnimation {
    pub fn new(pair: GroupPair, reduced_motion: bool) -> IntersectionAnimation {
        IntersectionAnimation {
            size: CanvasSize::default(),
            bodies: Vec::new(),
            quorum_age_ms: [f64::INFINITY; 2],
            first_left: pair.fixed_sides,
            drag_offsets: [0.0; 2],
            dragged: None,
            reduced_motion,
            pair,
        }
    }

    pub fn size(&self) -> CanvasSize {
        self.size
    }

    /// Resizes the drawing area. Nodes jump to their new positions on the next step.
    pub fn resize(&mut self, size: CanvasSize) {
        // Sides depend on node positions, which are unknown until the area has a size.
        let was_unsized = self.size.w == 0.0;
        self.size = size;
        self.bodies.clear();
        if was_unsized {
            self.choose_sides();
        }
    }

    /// Switches to a new pair of groups. Nodes move on from their current positions.
    pub fn set_pair(&mut self, pair: GroupPair, reduced_motion: bool) {
        let previous = std::mem::replace(&mut self.pair, pair);
        self.reduced_motion = reduced_motion;
        for (index, age_ms) in self.quorum_age_ms.iter_mut().enumerate() {
            let changed = previous.groups()[index] != self.pair.groups()[index];
            if self.pair.is_quorum[index] && (changed || !previous.is_quorum[index]) {
                *age_ms = 0.0;
            }
        }
        if self.pair.fixed_sides || previous.separation_ms.is_none() {
            self.choose_sides();
        }
        if previous.node_count != self.pair.node_count {
            self.bodies.truncate(self.pair.node_count.into());
        }
    }

    /// Sends each group to the side that it is already closer to, so that the groups do not cross.
    fn choose_sides(&mut self) {
        let initial = self.initial_positions();
        let shared = self.pair.shared();
        let mean_x = |group: NodeSet| {
            let xs: Vec<f64> = group
                .difference(shared)
                .iter()
                .filter_map(|node| Some(initial.get(node.index())?.x))
                .collect();
            xs.iter().sum::<f64>() / xs.len().max(1) as f64
        };
        self.first_left =
            self.pair.fixed_sides || mean_x(self.pair.first) <= mean_x(self.pair.second);
    }

    /// Advances the animation by `ms` milliseconds. Returns `false` once it has come to rest.
    pub fn advance(&mut self, ms: f64) -> bool {
        if let Some(separation_ms) = &mut self.pair.separation_ms {
            *separation_ms += ms;
        }
        for quorum_age_ms in &mut self.quorum_age_ms {
            *quorum_age_ms += ms;
        }
        if self.dragged.is_none() {
            let decay = libm::exp(-ms * 0.009);
            self.drag_offsets = self.drag_offsets.map(|offset| {
                if offset.abs() < 0.3 {
                    0.0
                } else {
                    offset * decay
                }
            });
        }
        let (targets, is_separating) = (self.target_positions(), self.is_separating());
        let (stiffness, damping) = if is_separating {
            (420.0, 36.0)
        } else {
            (190.0, 17.0)
        };
        // Cap the time step so that a late frame cannot make the spring integration diverge.
        let seconds = ms.min(32.0) / 1_000.0;
        let mut is_moving = self.dragged.is_some() || self.drag_offsets != [0.0; 2];
        for (id, target) in (0..).map(NodeId).zip(&targets) {
            let scale = match self.membership(id) {
                Membership::Neither if is_separating => 0.62,
                Membership::Both if self.pair.is_quorum[1] => 1.14 + self.pulse(),
                _ if self.pair.first_node_votes > 1 && id == NodeId(0) => 1.25,
                _ => 1.0,
            };
            let is_new = id.index() >= self.bodies.len();
            if is_new {
                self.bodies.push(SpringBody {
                    position: *target,
                    velocity: Point::default(),
                    scale,
                });
            }
            let body = &mut self.bodies[id.index()];
            if self.reduced_motion {
                (body.position, body.velocity, body.scale) = (*target, Point::default(), scale);
                continue;
            }
            let acceleration = (*target - body.position) * stiffness - body.velocity * damping;
            body.velocity = body.velocity + acceleration * seconds;
            body.position = body.position + body.velocity * seconds;
            body.scale += (scale - body.scale) * (seconds * 14.0).min(1.0);
            let is_at_rest = body.position.distance(*target) < 0.1 && body.velocity.length() < 1.0;
            is_moving |= !is_at_rest || (scale - body.scale).abs() > 0.004;
        }
        let is_rippling = self.quorum_age_ms.iter().any(|ms| *ms < RIPPLE_MS);
        let is_running = self
            .pair
            .separation_ms
            .is_some_and(|ms| ms < self.pair.end_ms());
        is_moving || is_rippling || is_running
    }

    /// Returns the extra scale of the shared nodes, which pulse once on arrival.
    fn pulse(&self) -> f64 {
        let since_arrival =
            self.pair.separation_ms.unwrap_or_default() - SHARED_MOVE_START_MS - SHARED_MOVE_MS;
        if self.reduced_motion {
            0.0
        } else {
            0.13 * (1.0 - (since_arrival / 260.0).abs()).max(0.0)
        }
    }

    fn is_separating(&self) -> bool {
        self.pair.separation_ms.is_some_and(|ms| ms > 0.0)
    }

    fn membership(&self, node: NodeId) -> Membership {
        match self.pair.groups().map(|group| group.contains(node)) {
            [true, true] => Membership::Both,
            [true, false] => Membership::First,
            [false, true] => Membership::Second,
            [false, false] => Membership::Neither,
        }
    }

    /// Starts dragging the group on the same side of the center as `x`.
    pub fn start_drag(&mut self, x: f64) {
        let is_left = x < self.size.w / 2.0;
        self.dragged = Some(usize::from(is_left != self.first_left));
    }

    /// Drags the grabbed group, with increasing resistance. Groups that share a node move less far.
    pub fn drag(&mut self, dx: f64) {
        let fraction = if self.pair.shared().is_empty() {
            0.16
        } else {
            0.09
        };
        let max_offset = self.size.w * fraction;
        if let Some(dragged) = self.dragged.filter(|_| self.is_separating()) {
            self.drag_offsets[dragged] = max_offset * libm::tanh(dx / max_offset / 1.4);
        }
    }

    pub fn end_drag(&mut self) {
        self.dragged = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZE: CanvasSize = CanvasSize {
        w: 1_000.0,
        h: 540.0,
    };

    fn node_set(nodes: &[u8]) -> NodeSet {
        nodes.iter().copied().map(NodeId).collect()
    }

    fn pair(node_count: u8, first: NodeSet, second: NodeSet) -> GroupPair {
        GroupPair {
            node_count,
            grid_columns: None,
            first_node_votes: 1,
            first,
            second,
            is_quorum: [true; 2],
            separation_ms: Some(-INITIAL_PAUSE_MS),
            fixed_sides: false,
            client_reads: false,
        }
    }

    /// Runs the animation until it comes to rest.
    fn run_to_rest(pair: GroupPair, reduced_motion: bool) -> IntersectionAnimation {
        let mut animation = IntersectionAnimation::new(pair, reduced_motion);
        animation.resize(SIZE);
        let frames = (0..1_000).take_while(|_| animation.advance(16.0)).count();
        assert!(frames < 400, "the animation comes to rest");
        animation
    }

    #[test]
    fn only_disjoint_groups_get_a_partition_line() {
        for reduced_motion in [false, true] {
            let animation = run_to_rest(
                pair(5, node_set(&[0, 1, 2]), node_set(&[2, 3, 4])),
                reduced_motion,
            );
            let positions: Vec<Point> = animation.nodes().map(|(_, node)| node.position).collect();
            assert!((positions[2].x - SIZE.w / 2.0).abs() < 1.0, "{positions:?}");
            // The first group started on the right.
            assert!(
                positions[0].x > positions[2].x + 100.0 && positions[4].x < positions[2].x - 100.0
            );
            assert_eq!(animation.shapes().partition_line, None);
            let animation = run_to_rest(
                pair(5, node_set(&[0, 1]), node_set(&[3, 4])),
                reduced_motion,
            );
            assert!(animation.shapes().partition_line.is_some());
        }
    }

    #[test]
    fn nodes_never_overlap_or_leave_canvas() {
        for size in [SIZE, CanvasSize { w: 390.0, h: 354.0 }] {
            for nodes in 3..=101u8 {
                let majority = nodes / 2 + 1;
                let groups =
                    [0..majority, nodes - majority..nodes].map(|group| group.map(NodeId).collect());
                let reduced_motion = true;
                let mut animation =
                    IntersectionAnimation::new(pair(nodes, groups[0], groups[1]), reduced_motion);
                animation.resize(size);
                for separated in [false, true] {
                    animation.advance(if separated { 10_000.0 } else { 0.0 });
                    let discs: Vec<NodeSprite> = animation.nodes().map(|(_, node)| node).collect();
                    for (index, disc) in discs.iter().enumerate() {
                        let inside = disc.position.x > 0.0 && disc.position.x < size.w;
                        assert!(
                            inside && disc.position.y > 0.0 && disc.position.y < size.h,
                            "{nodes} {disc:?}"
                        );
                        let is_clear_of = |other_disc: &NodeSprite| {
                            disc.position.distance(other_disc.position)
                                > (disc.r + other_disc.r) * 0.9
                        };
                        assert!(
                            discs[..index].iter().all(is_clear_of),
                            "{nodes} {separated} {disc:?}"
                        );
                    }
                }
            }
        }
    }

    #[test]
    fn settled_groups_have_regions_and_no_ripples() {
        let reduced_motion = false;
        let animation = run_to_rest(
            pair(7, node_set(&[0, 1, 2, 3]), node_set(&[3, 4, 5, 6])),
            reduced_motion,
        );
        let shapes = animation.shapes();
        assert!(shapes.regions.iter().all(Option::is_some));
        assert_eq!(shapes.ripples, [None, None]);
    }
}
