//! An animation that demonstrates quorum intersection.
//!
//! Two groups of nodes are pulled to opposite sides. Nodes that belong to both stay in the middle
//! and hold the groups together. If the groups are disjoint, a crack opens between them. Nodes and
//! tallies are drawn with the stage's marks.
//!
//! Lengths are in the units of a [`Viewport`], and times are in wall-clock milliseconds. Unless stated
//! otherwise, a time is measured from the start of the separation.

mod positions;
mod shapes;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::quorum::Quorum;
use quorate_render::geometry::{Point, Rect};
use quorate_render::layout::CARD_HEIGHT;
use quorate_render::viewport::Viewport;

use positions::SHARED_MOVE_MS;

/// The pause before the groups start to separate.
pub const INITIAL_PAUSE_MS: f64 = 800.0;
/// The duration of the separation.
pub(crate) const SEPARATION_MS: f64 = 800.0;
/// The time at which the shared nodes start moving to the middle.
pub const SHARED_MOVE_START_MS: f64 = 550.0;
/// The time at which the crack appears between disjoint groups.
pub const PARTITION_START_MS: f64 = SEPARATION_MS * 0.6;
/// The time by which all nodes have come to rest.
pub const SETTLED_MS: f64 = 2_000.0;
/// The space around the tallies, which are below the nodes.
const TALLY_MARGIN: f64 = 10.0;

/// The two groups to show, and the state of the animation.
#[derive(Clone, PartialEq, Debug)]
pub struct GroupPair {
    pub nodes: Vec<NodeText>,
    /// The number of columns, for a grid quorum system.
    pub grid_columns: Option<u8>,
    /// The rows of that grid are zones, and its columns mean nothing.
    pub has_zones: bool,
    /// The first group goes to the left.
    pub groups: [Group; 2],
    /// Time since the separation started. Negative during the preceding pause, and `None` if none
    /// is scheduled.
    pub separation_ms: Option<f64>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct NodeText {
    /// Shown inside the node.
    pub value: Option<LocalizedMsg>,
    /// Shown below it, such as the value's version.
    pub note: Option<LocalizedMsg>,
}

/// A set of nodes that the user has picked, and its tally.
#[derive(Clone, PartialEq, Debug)]
pub struct Group {
    pub members: NodeSet,
    /// The members that count toward the quorum.
    pub yes: NodeSet,
    /// The members that have refused.
    pub no: NodeSet,
    pub quorum: Quorum,
    pub title: LocalizedMsg,
    /// Follows the count, once the outcome is known.
    pub result: Option<LocalizedMsg>,
}

impl Group {
    /// Returns `true` if enough nodes have been picked.
    pub fn is_complete(&self) -> bool {
        self.quorum.is_met(self.members)
    }
}

impl GroupPair {
    fn members(&self) -> [NodeSet; 2] {
        self.groups.each_ref().map(|group| group.members)
    }

    fn shared(&self) -> NodeSet {
        let [first, second] = self.members();
        first.intersection(second)
    }

    /// Returns the nodes that are in neither group.
    fn outsiders(&self) -> NodeSet {
        let [first, second] = self.members();
        NodeSet::all(self.node_count()).difference(first.union(second))
    }

    fn node_count(&self) -> u8 {
        self.nodes.len() as u8
    }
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
    viewport: Viewport,
    /// The physical state of each node.
    bodies: Vec<SpringBody>,
    /// Each group's horizontal displacement from dragging.
    drag_offsets: [f64; 2],
    /// The index of the group being dragged.
    dragged: Option<usize>,
    /// Whether nodes jump to their targets without animation.
    reduced_motion: bool,
}

impl IntersectionAnimation {
    pub fn new(pair: GroupPair, viewport: Viewport, reduced_motion: bool) -> IntersectionAnimation {
        let mut animation = IntersectionAnimation {
            pair,
            viewport,
            bodies: Vec::new(),
            drag_offsets: [0.0; 2],
            dragged: None,
            reduced_motion,
        };
        animation.advance(0.0);
        animation
    }

    /// Switches to a new pair of groups. Nodes move on from their current positions.
    pub fn set_pair(&mut self, pair: GroupPair, reduced_motion: bool) {
        self.bodies.truncate(pair.nodes.len());
        (self.pair, self.reduced_motion) = (pair, reduced_motion);
    }

    /// Returns the areas of the nodes and of the tallies.
    fn areas(&self) -> (Rect, Rect) {
        let bounds = self.viewport.bounds();
        bounds.split_top((bounds.h - CARD_HEIGHT - 2.0 * TALLY_MARGIN).max(bounds.h / 2.0))
    }

    /// Advances the animation by `ms` milliseconds. Returns `false` once it has come to rest.
    pub fn advance(&mut self, ms: f64) -> bool {
        if let Some(separation_ms) = &mut self.pair.separation_ms {
            *separation_ms += ms;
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
        let targets = self.target_positions();
        let is_separating = self.is_separating();
        let (stiffness, damping) = if is_separating {
            (420.0, 36.0)
        } else {
            (190.0, 17.0)
        };
        // Cap the time step so that a late frame cannot make the spring integration diverge.
        let seconds = ms.min(32.0) / 1_000.0;
        let mut is_moving = self.dragged.is_some() || self.drag_offsets != [0.0; 2];
        for (id, target) in (0..).map(NodeId).zip(&targets) {
            let scale = match is_separating {
                true if self.pair.outsiders().contains(id) => 0.62,
                true if self.pair.shared().contains(id) => 1.0 + self.pulse(),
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
        is_moving || self.pair.separation_ms.is_some_and(|ms| ms < SETTLED_MS)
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

    /// Starts dragging the group on the same side of the center as `x`.
    pub fn start_drag(&mut self, x: f64) {
        self.dragged = Some(usize::from(x > self.viewport.width / 2.0));
    }

    /// Drags the grabbed group, with increasing resistance. Groups that share a node move less far.
    pub fn drag(&mut self, dx: f64) {
        let fraction = if self.pair.shared().is_empty() {
            0.16
        } else {
            0.09
        };
        let max_offset = self.viewport.width * fraction;
        if let Some(dragged) = self.dragged.filter(|_| self.is_separating()) {
            self.drag_offsets[dragged] = max_offset * libm::tanh(dx / max_offset / 1.4);
        }
    }

    pub fn end_drag(&mut self) {
        self.dragged = None;
    }
}

#[cfg(test)]
mod tests;
