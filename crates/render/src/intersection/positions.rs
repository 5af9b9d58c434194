//! Target positions of the nodes before and during the separation.

use quorate_core::ids::{NodeId, NodeSet};

use super::ease::glide;
use super::{FOLLOWS_MS, Motion, PARTS_MS, Room};
use crate::geometry::{Point, at};

/// The time that the shared nodes take to move to the middle.
pub(super) const FOLLOW_MS: f64 = 450.0;

impl Motion {
    pub(super) fn radius(&self) -> f64 {
        let Room { w, h } = self.room;
        let nodes = f64::from(self.pair.nodes);
        let fewer = match self.pair.nodes {
            ..=5 => 1.0,
            6..=7 => 0.86,
            _ => 0.72,
        };
        let usual = (h * 0.086).min(w * 0.082).max(17.0) * fewer;
        // Keep neighbors on the ring from overlapping.
        usual.min(self.ring() * 2.6 / nodes).max(3.0)
    }

    pub(super) fn ring(&self) -> f64 {
        (self.room.h * 0.345).min(self.room.w * 0.36)
    }

    pub(super) fn centre(&self) -> Point {
        at(self.room.w / 2.0, self.room.h / 2.0)
    }

    /// Returns the positions before the separation: a ring, or a grid for grid quorums.
    pub(super) fn homes(&self) -> Vec<Point> {
        let (nodes, centre) = (self.pair.nodes, self.centre());
        if let Some(columns) = self.pair.columns {
            let rows = nodes.div_ceil(columns);
            let far = self.ring() * 2.0 / f64::from(rows.max(columns));
            let place = |node: u8| {
                let (column, row) = (f64::from(node % columns), f64::from(node / columns));
                let middle = |of: u8| f64::from(of - 1) / 2.0;
                centre.plus(at(
                    (column - middle(columns)) * far,
                    (row - middle(rows)) * far,
                ))
            };
            return (0..nodes).map(place).collect();
        }
        let ring = self.ring();
        let down = if nodes.is_multiple_of(2) {
            0.0
        } else {
            ring * 0.07
        };
        let place = |node: u8| {
            let turn = std::f64::consts::TAU * f64::from(node) / f64::from(nodes);
            let (x, y) = (libm::sin(turn), -libm::cos(turn));
            centre.plus(at(x * ring * 1.08, y * ring + down))
        };
        (0..nodes).map(place).collect()
    }

    /// Returns each node's target position at the current time.
    pub(super) fn places(&self) -> Vec<Point> {
        let homes = self.homes();
        let Some(apart_ms) = self.pair.apart_ms.filter(|ms| *ms > 0.0) else {
            return homes;
        };
        let (r, centre, shared) = (self.radius(), self.centre(), self.pair.shared());
        let everybody = self.pair.one.union(self.pair.other);
        let others = NodeSet::all(self.pair.nodes).difference(everybody);
        let middle = if others.is_empty() {
            centre.y
        } else {
            centre.y - r * 0.45
        };
        let side = if self.first_left { -1.0 } else { 1.0 };
        // The groups overshoot, and are pulled back when the shared nodes start to move.
        let slack = match shared.is_empty() {
            true => 1.0,
            false => 1.0 + 0.12 * libm::exp(-(apart_ms - FOLLOWS_MS).max(0.0) / 240.0),
        };
        let far = (self.room.w * 0.27).min(self.room.h * 0.52) * slack;
        let trembles = apart_ms - PARTS_MS - 100.0;
        let shake = match (0.0..700.0).contains(&trembles) && !shared.is_empty() && !self.calm {
            true => libm::sin(trembles / 26.0) * 5.0 * (1.0 - trembles / 700.0),
            false => 0.0,
        };
        let drawn = (self.pull[0] + self.pull[1]) * 0.3;
        let mut goals = homes.clone();
        let blocks = [
            (self.pair.one.difference(shared), side * far + self.pull[0]),
            (
                self.pair.other.difference(shared),
                -side * far + self.pull[1],
            ),
            (shared, shake + drawn),
        ];
        for (group, x) in blocks {
            for (node, place) in self.block(group, at(centre.x + x, middle), &homes) {
                goals[node.index()] = place;
            }
        }
        // Nodes in neither group line up along the bottom.
        let step = (r * 2.1).min(self.room.w * 0.9 / f64::from(others.len().max(1)));
        let gap = if shared.len() > 2 { r * 1.2 } else { 0.0 };
        for (place, node) in others.iter().enumerate() {
            let aside = place as f64 - f64::from(others.len() - 1) / 2.0;
            let gap = if place == 0 { -gap } else { gap };
            goals[node.index()] = at(centre.x + aside * step + gap, self.room.h - r * 0.9);
        }
        let part = |node: u8| match shared.contains(NodeId(node)) {
            _ if self.calm => 1.0,
            true => glide((apart_ms - FOLLOWS_MS) / FOLLOW_MS),
            false => glide(apart_ms / PARTS_MS),
        };
        let ways = homes.iter().zip(&goals).zip(0..);
        ways.map(|((home, goal), node)| home.lerp(*goal, part(node)))
            .collect()
    }

    /// Arranges a group around `middle` in as few columns as fit.
    fn block(&self, group: NodeSet, middle: Point, homes: &[Point]) -> Vec<(NodeId, Point)> {
        let r = self.radius();
        let mut group: Vec<NodeId> = group.iter().collect();
        group.sort_by(|a, b| homes[a.index()].y.total_cmp(&homes[b.index()].y));
        let tall = ((self.room.h * 0.8 / (r * 2.55)) as usize).max(3);
        let columns = group.len().div_ceil(tall).max(1);
        let rows = group.len().div_ceil(columns).max(1);
        let of = group.len();
        let place = |(at_, node): (usize, NodeId)| {
            let (column, row) = (at_ / rows, at_ % rows);
            let here = rows.min(of - column * rows);
            let x = (column as f64 - (columns - 1) as f64 / 2.0) * r * 2.5;
            let y = (row as f64 - (here - 1) as f64 / 2.0) * r * 2.55;
            (node, middle.plus(at(x, y)))
        };
        group.into_iter().enumerate().map(place).collect()
    }
}
