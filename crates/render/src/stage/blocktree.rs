//! Draws a block tree: the blocks, the edges between them and the groups of nodes at each tip.

use std::collections::BTreeSet;

use quorate_core::i18n::{Lang, t};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_core::op::RequestId;
use quorate_protocols::view_model::blocktree::{BlockFace, BlockName};
use quorate_run::view_model::Stage;
use quorate_run::view_model::blocktree::Blocktree;

use super::{Group, Kind, Owner};
use crate::blocktree::lanes::{Branch, Crowd};
use crate::blocktree::{BlockPlace, TreePlan};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, at};
use crate::layout::Plan;
use crate::partition::hull::Outline as Hull;
use crate::picture::{Anchor, Ink, Paint, TextStyle};

const WORDS: f64 = 13.0;
/// Padding around a group of nodes.
const AIR: f64 = 8.0;

/// Returns a branch's color. Competing branches get neutral colors, so that none looks decided.
pub fn ink(branch: Branch) -> Ink {
    match branch {
        Branch::Trunk => Ink::Term1,
        Branch::Open(number) => [Ink::Term3, Ink::Term2, Ink::Term4][number % 3],
        Branch::Dead => Ink::Dead,
    }
}

/// Returns a node's border color: that of its branch, or gray while it lags behind the branch's
/// tip. Returns `None` if the stage shows no block tree.
pub fn rim(plan: &Plan, stage: &Stage, node: NodeId) -> Option<Ink> {
    let (places, tree) = (plan.tree.as_ref()?, stage.blocktree.as_ref()?);
    let crowd = places
        .crowds
        .iter()
        .find(|crowd| crowd.nodes.contains(node))?;
    let knows_it = tree.sites.get(node.index())?.end == crowd.end;
    Some(if knows_it {
        ink(crowd.lane.branch)
    } else {
        Ink::Line
    })
}

/// Draws the layer behind the nodes.
pub fn draw(plan: &Plan, tree: Option<&Blocktree>, lang: Lang) -> Vec<Group> {
    let (Some(places), Some(tree)) = (&plan.tree, tree) else {
        return Vec::new();
    };
    let drawing = Drawing::new(plan, places, tree, lang);
    let mut groups: Vec<Group> = drawing.hidden().into_iter().collect();
    groups.push(drawing.ribbons());
    groups.extend(places.crowds.iter().map(|crowd| drawing.crowd(crowd)));
    groups.extend(
        drawing
            .blocks()
            .map(|(place, block)| drawing.block(place, block)),
    );
    groups.extend(drawing.said());
    groups
}

pub(super) struct Drawing<'a> {
    pub plan: &'a Plan,
    pub places: &'a TreePlan,
    pub tree: &'a Blocktree,
    pub lang: Lang,
    /// The ancestors of all public tips, including the tips themselves.
    public: BTreeSet<BlockName>,
    public_ends: BTreeSet<BlockName>,
    /// The payments included in at least one public chain.
    pub paid: BTreeSet<RequestId>,
}

impl<'a> Drawing<'a> {
    fn new(plan: &'a Plan, places: &'a TreePlan, tree: &'a Blocktree, lang: Lang) -> Self {
        let sites = tree.sites.iter().filter(|site| !site.is_secret);
        let ends: BTreeSet<BlockName> = sites.map(|site| site.end).collect();
        let blocks = || ends.iter().flat_map(|end| tree.back_from(*end));
        Drawing {
            plan,
            places,
            tree,
            lang,
            public: blocks().map(|block| block.name).collect(),
            paid: blocks()
                .filter_map(|block| Some(block.payment?.0))
                .collect(),
            public_ends: ends.clone(),
        }
    }

    pub fn blocks(&self) -> impl Iterator<Item = (&'a BlockPlace, &'a BlockFace)> {
        let (places, tree) = (self.places, self.tree);
        let blocks = places.blocks.iter();
        blocks.filter_map(move |place| Some((place, tree.block(place.name)?)))
    }

    pub fn is_secret(&self, place: &BlockPlace) -> bool {
        place.branch != Branch::Dead && !self.public.contains(&place.name)
    }

    /// Returns the tips of all public chains that contain `block`.
    pub fn ends_of(&self, block: &BlockFace) -> Vec<&'a BlockFace> {
        let ends = self.public_ends.iter();
        let ends = ends.filter(|end| {
            let mut chain = self.tree.back_from(**end);
            chain.any(|own| own.name == block.name)
        });
        ends.filter_map(|end| self.tree.block(*end)).collect()
    }

    fn hidden(&self) -> Option<Group> {
        let room = self.places.hidden?;
        let ground = Paint::fill(Ink::Ink).faint(0.08);
        let mut group =
            Group::new(Owner::Nobody, Kind::Hidden).with(Outline::Rect(room, 0.0), ground);
        let style = TextStyle::new(WORDS, Anchor::Start, Ink::Soft)
            .bold()
            .halo(0.0);
        let foot = at(room.x + 12.0, room.bottom() - 12.0);
        group.write(foot, t(self.lang, key!("blocks.hidden")), style);
        Some(group)
    }

    /// Draws the edges from blocks to their parents, and from tips to their node groups.
    fn ribbons(&self) -> Group {
        let mut group = Group::new(Owner::Nobody, Kind::Ribbons);
        let wide = (self.places.size * 0.1).max(2.5);
        for crowd in &self.places.crowds {
            let Some(end) = self.places.block(crowd.end) else {
                continue;
            };
            let discs = crowd.nodes.iter().filter_map(|node| self.plan.node(node));
            let count = f64::from(crowd.nodes.len());
            let middle = discs.fold(at(0.0, 0.0), |sum, disc| sum.plus(disc.at));
            let paint = Paint::line(ink(crowd.lane.branch), wide * 0.6).faint(0.5);
            let way = self.bow(end.at, middle.times(1.0 / count));
            group.draw(way, paint.dashed(&[2.0, 6.0]).round());
        }
        // Draw abandoned branches first, so that they are at the back.
        let dead = |place: &BlockPlace| place.branch == Branch::Dead;
        let (dead, alive): (Vec<_>, Vec<_>) = self.blocks().partition(|(place, _)| dead(place));
        for (place, block) in dead.into_iter().chain(alive) {
            let Some(before) = block.before else { continue };
            let paint = match place.branch {
                Branch::Dead => Paint::line(Ink::Line, wide),
                branch if self.is_secret(place) => {
                    Paint::line(ink(branch), wide).dashed(&[6.0, 6.0])
                }
                branch => Paint::line(ink(branch), wide),
            };
            let from = match self.places.block(before) {
                Some(before) => before.at,
                // The parent has scrolled out of view, so continue to the edge.
                None if self.places.is_tall => at(place.at.x, 0.0),
                None => at(0.0, place.at.y),
            };
            group.draw(self.bow(from, place.at), paint);
        }
        group
    }

    /// Returns an S-shaped cubic curve whose ends are parallel to the chain's axis.
    fn bow(&self, from: Point, to: Point) -> Outline {
        let half = from.lerp(to, 0.5);
        let (one, other) = match self.places.is_tall {
            true => (at(from.x, half.y), at(to.x, half.y)),
            false => (at(half.x, from.y), at(half.x, to.y)),
        };
        let path = [from, one, other, to].map(|p| format!("{:.1} {:.1}", p.x, p.y));
        Outline::Path(format!("M{}C{} {} {}", path[0], path[1], path[2], path[3]))
    }

    fn crowd(&self, crowd: &Crowd) -> Group {
        let discs = crowd.nodes.iter().filter_map(|node| self.plan.node(node));
        let discs: Vec<_> = discs.collect();
        let r = discs.iter().map(|disc| disc.r).fold(0.0, f64::max);
        let points = discs.iter().map(|disc| disc.at).collect();
        let mut group = Group::new(Owner::Nobody, Kind::Crowd);
        if let Some(path) = Hull::around(points, r + AIR).hull_path() {
            let ink = ink(crowd.lane.branch);
            let path = Outline::Path(path);
            group.draw(path.clone(), Paint::fill(Ink::Paper));
            group.draw(path.clone(), Paint::fill(ink).faint(0.13));
            group.draw(path, Paint::line(ink, 1.8).faint(0.5));
        }
        group
    }

    fn block(&self, place: &BlockPlace, block: &BlockFace) -> Group {
        let ink = ink(place.branch);
        let (paint, number) = match place.branch {
            Branch::Dead => {
                let rim = Paint::fill(Ink::DeadSoft).rim(ink, 2.0);
                (rim.dashed(&[5.0, 4.0]), Ink::Dead)
            }
            _ if self.is_secret(place) => {
                let rim = Paint::fill(Ink::Paper).rim(ink, 2.4);
                (rim.dashed(&[6.0, 5.0]), ink)
            }
            _ => (Paint::fill(ink), Ink::Paper),
        };
        let mut group = Group::new(Owner::Nobody, Kind::Block);
        group.draw(tipped(place), paint);
        let size = place.size * 0.4;
        let style = TextStyle::new(size, Anchor::Middle, number)
            .bold()
            .halo(0.0);
        let foot = place.at.plus(at(0.0, size * 0.36));
        group.write(foot, block.height.to_string(), style);
        group
    }
}

/// Returns the block's rounded square, with its rotation applied.
fn tipped(place: &BlockPlace) -> Outline {
    let (half, round) = (place.size / 2.0, place.size * 0.2);
    if place.turn == 0.0 {
        return Outline::Rect(Rect::around(place.at, place.size, place.size), round);
    }
    let (sin, cos) = (libm::sin(place.turn), libm::cos(place.turn));
    let corner = |x: f64, y: f64| {
        let turned = at(x * cos - y * sin, x * sin + y * cos).plus(place.at);
        format!("{:.1} {:.1}", turned.x, turned.y)
    };
    let arc = format!("A{round:.1} {round:.1} 0 0 1 ");
    let (near, far) = (half - round, half);
    let sides = [
        (corner(-near, -far), corner(near, -far)),
        (corner(far, -near), corner(far, near)),
        (corner(near, far), corner(-near, far)),
        (corner(-far, near), corner(-far, -near)),
    ];
    let sides = sides.map(|(from, to)| format!("{from}L{to}"));
    let start = corner(-near, -far);
    Outline::Path(format!("M{}{arc}{start}Z", sides.join(&arc)))
}
