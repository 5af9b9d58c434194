//! The shapes of the quorum intersection animation: group regions, the partition line and client
//! messages.

use quorate_core::ids::NodeId;

use super::ease::ease;
use super::{Motion, Room, Shown, TORN_MS};
use crate::geometry::{Point, at};
use crate::partition::hull::Outline;

/// The time at which the client sends its first request.
const ASKS_MS: f64 = 900.0;
/// The interval between requests.
const NEXT_MS: f64 = 130.0;
/// How long a shared node's reply, which decides the read, pauses at that node.
const STAYS_MS: f64 = 1_500.0;
/// The duration of the ripple emitted when a group becomes a quorum.
pub(super) const WAVE_MS: f64 = 850.0;
/// How far a group's region extends from its nodes' centers, in node radii.
const AREA: f64 = 1.42;

/// A request or reply between the client and a node.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Letter {
    pub at: Point,
    pub node: NodeId,
    pub is_reply: bool,
    /// Normally 1, and larger while a shared node's reply pauses at that node.
    pub scale: f64,
}

/// Everything drawn apart from nodes and messages. Strings are SVG path data.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Shapes {
    pub areas: [Option<String>; 2],
    /// Each group's ripple and its opacity.
    pub waves: [Option<(String, f64)>; 2],
    pub tear: Option<String>,
    /// Positions of the labels that give each group's size.
    pub sides: [Point; 2],
    /// Positions of the labels that give each group's decision.
    pub over: [Point; 2],
}

impl Motion {
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, Shown)> {
        let r = self.radius();
        let nodes = (0..).map(NodeId).zip(&self.bodies);
        nodes.map(move |(id, body)| {
            let member = self.member(id);
            let at = body.at;
            let r = r * body.scale;
            (id, Shown { at, r, member })
        })
    }

    pub fn shapes(&self) -> Shapes {
        let (r, groups) = (self.radius(), self.pair.groups());
        let area = |which: usize, more: f64| {
            let own = groups[which]
                .iter()
                .filter_map(|node| self.bodies.get(node.index()));
            // Round so that floating-point noise does not change the hull of collinear nodes.
            let round = |x: f64| (x * 10.0).round() / 10.0;
            let points = own.map(|body| at(round(body.at.x), round(body.at.y)));
            let air = if self.pair.closed[which] {
                AREA
            } else {
                AREA * 0.93
            };
            // The second region is slightly larger, so that both outlines show where they coincide.
            let wider = if which == 1 { 0.14 } else { 0.0 };
            Outline::around(points.collect(), r * (air + wider + more)).hull_path()
        };
        let wave = |which: usize| {
            let part = self.closed_ms[which] / WAVE_MS;
            let runs = self.pair.closed[which] && part < 1.0 && !self.calm;
            let path = runs.then(|| area(which, ease(part) * 1.5)).flatten();
            path.map(|path| (path, 0.7 * (1.0 - part)))
        };
        Shapes {
            areas: [area(0, 0.0), area(1, 0.0)],
            waves: [wave(0), wave(1)],
            tear: self.tear(),
            sides: self.sides(),
            over: self.over(),
        }
    }

    /// Returns the client's position, in an upper corner.
    pub fn client(&self) -> Point {
        let Room { w, h } = self.room;
        match w > h * 1.3 {
            true => at(w - 130.0, 46.0),
            false => at(60.0, 32.0),
        }
    }

    /// Returns the messages in flight between the client and the second group.
    pub fn letters(&self) -> Vec<Letter> {
        let asks = self.pair.asks && self.pair.closed[1] && !self.calm;
        let Some(apart_ms) = self.pair.apart_ms.filter(|_| asks) else {
            return Vec::new();
        };
        let (client, r) = (self.client(), self.radius());
        let letter = |(place, node): (usize, NodeId)| {
            let since = apart_ms - ASKS_MS - NEXT_MS * place as f64;
            let decides = self.pair.shared().contains(node);
            let stays = if decides { STAYS_MS } else { 0.0 };
            let body = self.bodies.get(node.index())?;
            let is_reply = since > 800.0;
            let part = match is_reply {
                true => 1.0 - ease((since - 900.0 - stays) / 750.0),
                false => ease(since / 650.0),
            };
            let grown = match since < 800.0 + stays {
                true => ease((since - 800.0) / 220.0),
                false => 1.0 - ease((since - 800.0 - stays) / 500.0),
            };
            // Stop at the node's edge.
            let reach = 1.0 - r * 1.35 / client.distance(body.at).max(r * 1.35);
            (0.0..1_650.0 + stays).contains(&since).then(|| Letter {
                at: client.lerp(body.at, part * reach),
                node,
                is_reply,
                scale: 1.0 + if decides { grown } else { 0.0 },
            })
        };
        let asked = self.pair.other.iter().enumerate();
        asked.filter_map(letter).collect()
    }

    /// Returns the zigzag line between two disjoint groups, which grows from the top down.
    fn tear(&self) -> Option<String> {
        const TEETH: usize = 12;
        let apart_ms = self.pair.apart_ms.filter(|_| self.pair.closed[1])?;
        let torn = match self.calm {
            true => f64::from(u8::from(apart_ms > 0.0)),
            false => ease((apart_ms - TORN_MS) / 300.0),
        };
        if !self.pair.shared().is_empty() || torn <= 0.0 {
            return None;
        }
        let r = self.radius();
        let everybody = self.pair.one.union(self.pair.other).len() == self.pair.nodes;
        let below = if everybody { 0.2 } else { 2.1 } * r;
        let (x, top, wide) = (self.room.w / 2.0, 8.0, (r * 0.26).max(7.0));
        let bottom = top + (self.room.h - below - top).max(0.0) * torn;
        let corner = |tooth: usize, side: f64| {
            let y = top + (bottom - top) * tooth as f64 / TEETH as f64;
            let lean = if tooth.is_multiple_of(2) { -0.9 } else { 0.9 };
            let open = if tooth.is_multiple_of(TEETH) {
                0.0
            } else {
                0.55
            };
            format!("{:.1} {y:.1}", x + wide * (lean + side * open))
        };
        let there = (0..=TEETH).map(|tooth| corner(tooth, -1.0));
        let back = (0..=TEETH).rev().map(|tooth| corner(tooth, 1.0));
        let corners: Vec<String> = there.chain(back).collect();
        Some(format!("M{}Z", corners.join("L")))
    }

    fn sides(&self) -> [Point; 2] {
        let (r, Room { w, h }) = (self.radius(), self.room);
        let far = match self.is_apart() {
            true => (w * 0.27).min(h * 0.52) + r * 2.1,
            false => self.ring() * 1.08 + r * 2.3,
        };
        let far = (far + 20.0).min(w / 2.0 - 20.0);
        let first = if self.first_left { -far } else { far };
        let place = |which: usize, x: f64| at(w / 2.0 + x + self.pull[which], h / 2.0);
        [place(0, first), place(1, -first)]
    }

    fn over(&self) -> [Point; 2] {
        let Room { w, h } = self.room;
        let far = (w * 0.27).min(h * 0.52);
        let y = (h / 2.0 - self.radius() * 3.4 - 24.0).max(24.0);
        let first = if self.first_left { -far } else { far };
        [at(w / 2.0 + first, y), at(w / 2.0 - first, y)]
    }
}
