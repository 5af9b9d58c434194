//! Target positions of the nodes before and during the separation.
//!
//! Two groups of nodes move apart (the *separation*), while the nodes that they share move to the
//! middle.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_render::geometry::{Point, Rect, point};
use quorate_render::layout::grid::Grid;

use super::{IntersectionAnimation, SEPARATION_MS, SHARED_MOVE_START_MS};

/// The time that the shared nodes take to move to the middle.
pub(super) const SHARED_MOVE_MS: f64 = 450.0;
/// The distance between two nodes in a column, in node radii.
const ROW_SPACING: f64 = 2.55;
const MAX_CELL: Point = point(130.0, 110.0);

impl IntersectionAnimation {
    pub(super) fn node_radius(&self) -> f64 {
        let Rect { w, h, .. } = self.areas().0;
        let nodes = f64::from(self.pair.node_count());
        let count_factor = match self.pair.node_count() {
            ..=5 => 1.0,
            6..=7 => 0.86,
            _ => 0.72,
        };
        let preferred = (h * 0.105).min(w * 0.082).max(17.0) * count_factor;
        // Keep neighbors on the ring from overlapping.
        preferred.min(self.ring_radius() * 2.6 / nodes).max(3.0)
    }

    fn ring_radius(&self) -> f64 {
        (self.areas().0.h * 0.345).min(self.areas().0.w * 0.36)
    }

    /// Returns how far each group moves from the middle.
    pub(super) fn group_distance(&self) -> f64 {
        let Rect { w, h, .. } = self.areas().0;
        (w * 0.26).min(h * 0.6)
    }

    pub(super) fn center(&self) -> Point {
        point(self.areas().0.w / 2.0, self.areas().0.h / 2.0)
    }

    pub(super) fn grid(&self) -> Option<Grid> {
        let columns = self.pair.grid_columns?.into();
        let area = self.areas().0.inflate(-self.node_radius() / 2.0);
        Some(Grid::fit(area, self.pair.nodes.len(), columns, MAX_CELL))
    }

    /// Returns the positions before the separation: a ring, or a grid for grid quorums.
    fn initial_positions(&self) -> Vec<Point> {
        let nodes = self.pair.node_count();
        let center = self.center();
        if let Some(grid) = self.grid() {
            return (0..nodes)
                .map(|node| grid.cell(NodeId(node)).center())
                .collect();
        }
        let radius = self.ring_radius();
        let y_offset = if nodes.is_multiple_of(2) {
            0.0
        } else {
            radius * 0.07
        };
        let position = |node: u8| {
            let angle = std::f64::consts::TAU * f64::from(node) / f64::from(nodes);
            let (x, y) = (libm::sin(angle), -libm::cos(angle));
            center + point(x * radius * 1.08, y * radius + y_offset)
        };
        (0..nodes).map(position).collect()
    }

    /// Returns each node's target position at the current time.
    pub(super) fn target_positions(&self) -> Vec<Point> {
        let initial = self.initial_positions();
        let Some(separation_ms) = self.pair.separation_ms.filter(|ms| *ms > 0.0) else {
            return initial;
        };
        let r = self.node_radius();
        let center = self.center();
        let shared = self.pair.shared();
        let [first, second] = self.pair.members();
        let other_nodes = self.pair.outsiders();
        let center_y = if other_nodes.is_empty() {
            center.y
        } else {
            center.y - r * 0.6
        };
        // The groups overshoot, and are pulled back when the shared nodes start to move.
        let overshoot = if shared.is_empty() {
            1.0
        } else {
            1.0 + 0.12 * libm::exp(-(separation_ms - SHARED_MOVE_START_MS).max(0.0) / 240.0)
        };
        let distance = self.group_distance() * overshoot;
        let shake_ms = separation_ms - SEPARATION_MS - 100.0;
        let shake =
            if (0.0..700.0).contains(&shake_ms) && !shared.is_empty() && !self.reduced_motion {
                libm::sin(shake_ms / 26.0) * 5.0 * (1.0 - shake_ms / 700.0)
            } else {
                0.0
            };
        let shared_drag = (self.drag_offsets[0] + self.drag_offsets[1]) * 0.3;
        let mut targets = initial.clone();
        let group_offsets = [
            (first.difference(shared), -distance + self.drag_offsets[0]),
            (second.difference(shared), distance + self.drag_offsets[1]),
            (shared, shake + shared_drag),
        ];
        for (group, x) in group_offsets {
            for (node, position) in
                self.arrange_group(group, point(center.x + x, center_y), &initial)
            {
                targets[node.index()] = position;
            }
        }
        // Nodes in neither group line up along the bottom.
        let step = (r * 2.1).min(self.areas().0.w * 0.9 / f64::from(other_nodes.len().max(1)));
        for (index, node) in other_nodes.iter().enumerate() {
            let offset = index as f64 - f64::from(other_nodes.len() - 1) / 2.0;
            targets[node.index()] = point(center.x + offset * step, self.areas().0.h - r * 0.65);
        }
        let fraction = |node: u8| match shared.contains(NodeId(node)) {
            _ if self.reduced_motion => 1.0,
            true => smoothstep((separation_ms - SHARED_MOVE_START_MS) / SHARED_MOVE_MS),
            false => smoothstep(separation_ms / SEPARATION_MS),
        };
        let paths = initial.iter().zip(&targets).zip(0..);
        paths
            .map(|((start, target), node)| start.lerp(*target, fraction(node)))
            .collect()
    }

    /// Arranges a group around `center` in as few columns as fit.
    fn arrange_group(
        &self,
        group: NodeSet,
        center: Point,
        initial: &[Point],
    ) -> Vec<(NodeId, Point)> {
        let r = self.node_radius();
        let mut group: Vec<NodeId> = group.iter().collect();
        group.sort_by(|a, b| initial[a.index()].y.total_cmp(&initial[b.index()].y));
        let max_rows = ((self.areas().0.h * 0.8 / (r * ROW_SPACING)) as usize).max(3);
        let columns = group.len().div_ceil(max_rows).max(1);
        let rows = group.len().div_ceil(columns).max(1);
        let count = group.len();
        let position = |(index, node): (usize, NodeId)| {
            let (column, row) = (index / rows, index % rows);
            let in_column = rows.min(count - column * rows);
            let x = (column as f64 - (columns - 1) as f64 / 2.0) * r * 2.5;
            let y = (row as f64 - (in_column - 1) as f64 / 2.0) * r * ROW_SPACING;
            (node, center + point(x, y))
        };
        group.into_iter().enumerate().map(position).collect()
    }
}

/// Eases from 0 to 1, starting and ending slowly.
fn smoothstep(t: f64) -> f64 {
    let t = t.clamp(0.0, 1.0);
    t * t * (3.0 - 2.0 * t)
}
