//! The simplified introductory scene: a ring of large nodes that show their stored values, with the
//! committed value in the center.

use quorate_core::i18n::{Lang, t};
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::key;
use quorate_core::op::Command;
use quorate_protocols::view_model::{Condition, LogFace};
use quorate_run::view_model::{NodeDetail, Outcome, Stage};

use super::{Group, Kind, Owner};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, at};
use crate::layout::{Arrangement, Disc, Plan};
use crate::picture::{Anchor, Ink, Paint, TextStyle};
use crate::viewport::Frame;

/// Top margin, as a fraction of the stage's height.
const ABOVE: f64 = 0.08;
const BELOW: f64 = 0.15;
/// Limits on the ring's radius, as fractions of the usable height and of the width.
const RING: (f64, f64) = (0.372, 0.3);
/// Limits on a node's radius, as fractions of the usable height and of the width.
const NODE: (f64, f64) = (0.105, 0.09);
/// The ring's width relative to its height.
const WIDE: f64 = 1.12;
/// How far the committed value moves towards the majority side of a partition, in ring radii.
const ASIDE: f64 = 0.22;

pub fn plan(frame: Frame, nodes: usize) -> Plan {
    let Frame { width, height, .. } = frame;
    let (top, room) = (height * ABOVE, height * (1.0 - ABOVE - BELOW));
    let ring = (room * RING.0).min(width * RING.1);
    let r = (room * NODE.0).min(width * NODE.1);
    let centre = at(width / 2.0, top + room * 0.53);
    let place = |node: usize| {
        let turn = std::f64::consts::TAU * (node as f64 / nodes as f64 - 0.25);
        let way = Point::polar(at(0.0, 0.0), turn, ring);
        let at = centre.plus(at(way.x * WIDE, way.y));
        Disc { at, r }
    };
    Plan {
        frame,
        arrangement: Arrangement::Number,
        nodes: (0..nodes).map(place).collect(),
        captions: vec![None; nodes],
        clients: Vec::new(),
        centre,
        chart: None,
        slots: None,
        tree: None,
    }
}

pub fn draw(stage: &Stage, plan: &Plan, lang: Lang) -> Vec<Group> {
    let gatherings = stage.gatherings.iter();
    let decided = gatherings.filter(|it| it.outcome == Outcome::Decided);
    let decided = decided.fold(NodeSet::EMPTY, |all, it| all.union(it.members));
    let counted = stage.gatherings.iter();
    let counted = counted.fold(NodeSet::EMPTY, |all, it| all.union(it.members));
    let bodies = stage.nodes.iter().filter_map(|node| {
        let ink = match () {
            () if decided.contains(node.id) => Ink::Yes,
            () if counted.contains(node.id) => Ink::Wait,
            () => Ink::Dead,
        };
        Some(body(node, plan.node(node.id)?, ink, lang))
    });
    total(stage, plan).into_iter().chain(bodies).collect()
}

fn body(node: &NodeDetail, disc: Disc, ink: Ink, lang: Lang) -> Group {
    let Disc { at: middle, r } = disc;
    let rim = (r * 0.1).max(2.0);
    let mut group = Group::new(node.id, Kind::Body);
    let is_on = node.condition != Condition::Down;
    let paint = match ink {
        _ if !is_on => {
            let paper = Paint::fill(Ink::Paper);
            paper.rim(Ink::Dead, rim).dashed(&[9.0, 8.0])
        }
        Ink::Yes => Paint::fill(Ink::Yes).rim(Ink::Yes, rim),
        ink => Paint::fill(Ink::Panel).rim(ink, rim),
    };
    group.draw(Outline::Circle(middle, r), paint);
    let ink = match ink {
        _ if !is_on => Ink::Dead,
        Ink::Yes => Ink::Paper,
        _ => Ink::Ink,
    };
    let number = kept(node).map_or_else(String::new, |number| number.to_string());
    let style = TextStyle::new(r * 0.76, Anchor::Middle, ink).halo(0.0);
    group.write(middle.plus(at(0.0, r * 0.26)), number, style.bold());
    if !is_on {
        let style = TextStyle::new((r * 0.4).max(13.0), Anchor::Middle, Ink::No).halo(0.0);
        let foot = middle.plus(at(0.0, r * 0.74));
        group.write(foot, t(lang, key!("welcome.off")), style.bold());
    }
    group
}

/// Draws the committed value in the center, shifted towards the majority during a partition.
fn total(stage: &Stage, plan: &Plan) -> Option<Group> {
    let number = decided(stage)?;
    let most = usize::from(stage.up().len()) * 2 > stage.nodes.len();
    let mut sides = stage.islands.iter();
    let side =
        sides.find(|side| usize::from(side.intersection(stage.up()).len()) * 2 > stage.nodes.len());
    let (place, goes_on) = match (stage.is_split(), side) {
        (false, _) => (plan.centre, most),
        (true, Some(side)) => {
            let ways = side.iter().filter_map(|node| plan.node(node));
            let sum = ways.fold(at(0.0, 0.0), |sum, disc| {
                sum.plus(disc.at.minus(plan.centre))
            });
            let ring = plan.node(NodeId(0))?.at.distance(plan.centre);
            (plan.centre.plus(sum.unit().times(ring * ASIDE)), true)
        }
        // With no majority side, the partition line runs through the center.
        (true, None) => return None,
    };
    let is_news = stage
        .gatherings
        .iter()
        .any(|it| it.outcome == Outcome::Decided);
    let ink = match (goes_on, is_news) {
        (false, _) => Ink::Wait,
        (true, true) => Ink::Yes,
        (true, false) => Ink::Ink,
    };
    let size = plan.radius() * 1.75;
    let mut group = Group::new(Owner::Nobody, Kind::Total);
    let style = TextStyle::new(size, Anchor::Middle, ink).halo(size * 0.14);
    group.write(
        place.plus(at(0.0, size * 0.35)),
        number.to_string(),
        style.bold(),
    );
    Some(group)
}

/// Returns the last value in the node's log, whether or not it is committed.
fn kept(node: &NodeDetail) -> Option<u32> {
    last_written(node.face.log.as_ref()?, u32::MAX)
}

/// Returns the last value that any node knows to be committed.
pub fn decided(stage: &Stage) -> Option<u32> {
    let logs = stage.nodes.iter().filter_map(|node| node.face.log.as_ref());
    let furthest = logs.max_by_key(|log| log.commit)?;
    last_written(furthest, furthest.commit)
}

fn last_written(log: &LogFace, before: u32) -> Option<u32> {
    let slots = (log.first..).zip(&log.entries);
    let known = slots.take_while(|(slot, _)| *slot < before);
    known.fold(None, |last, (_, entry)| match entry.command {
        Command::Write { value, .. } => Some(value),
        _ => last,
    })
}
