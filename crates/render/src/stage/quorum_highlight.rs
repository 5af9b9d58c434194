//! Draws the region that grows around the voters as a quorum forms.
//!
//! Each vote extends the region to its node. When the quorum is reached, the region emits one
//! ripple and turns green for a decision, or blue for any other quorum. The drawing depends only on
//! the simulated time, so exports match the page.

use std::f64::consts::TAU;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId};
use quorate_core::say;
use quorate_run::view_model::{Gathering, Outcome};

use super::Backdrop;
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, at};
use crate::layout::{Arrangement, Disc, Plan};
use crate::partition::hull::{Outline as Hull, convex_hull};
use crate::picture::{Anchor, Ink, Paint, Picture, Shape, TextStyle};
use crate::text_metrics::width;

/// The simulated time that the region takes to extend to a new voter.
const PULL: Micros = Micros::from_millis(12);
/// The same for the deciding vote. It is shorter because playback slows down for this vote and the
/// ripple.
const SHUT: Micros = Micros::from_millis(5);
const WAVE: Micros = Micros::from_millis(16);
/// The duration of the animation in which a failed quorum stretches towards another node and
/// retracts.
const REACH: Micros = Micros::from_millis(26);

/// The highlights at one point in time.
#[derive(Default, PartialEq)]
pub struct Areas {
    /// The regions, drawn behind the links.
    pub ground: Picture,
    /// The vote counts, drawn in front of the links.
    pub counts: Vec<Shape>,
}

impl Areas {
    pub fn words(&self) -> impl Iterator<Item = Rect> {
        self.counts.iter().filter_map(Shape::words)
    }
}

pub fn draw(gatherings: &[Gathering], now: Micros, backdrop: Backdrop) -> Areas {
    let Backdrop {
        plan,
        words,
        lang,
        calm,
        ..
    } = backdrop;
    let mut areas = Areas::default();
    (areas.ground.width, areas.ground.height) = (plan.frame.width, plan.frame.height);
    let mut words = words.to_vec();
    for gathering in gatherings {
        let area = Area {
            gathering,
            plan,
            words: &words,
            now,
            calm,
        };
        let count = area.draw(&mut areas, lang);
        words.extend(count);
    }
    areas
}

struct Area<'a> {
    gathering: &'a Gathering,
    plan: &'a Plan,
    words: &'a [Rect],
    now: Micros,
    calm: bool,
}

impl Area<'_> {
    /// Draws the highlight and returns the bounds of its label, if it has one.
    fn draw(&self, areas: &mut Areas, lang: Lang) -> Option<Rect> {
        let Gathering { outcome, by, .. } = *self.gathering;
        let disc = self.plan.node(by)?;
        let pad = disc.r * 1.4;
        let (ink, soft) = match outcome {
            Outcome::Open => (Ink::Wait, Ink::WaitSoft),
            Outcome::Short => (Ink::Dead, Ink::DeadSoft),
            Outcome::Quorum => (Ink::Accent, Ink::AccentSoft),
            Outcome::Decided => (Ink::Yes, Ink::YesSoft),
        };
        let is_closed = matches!(outcome, Outcome::Quorum | Outcome::Decided);
        let rim = if is_closed { 3.0 } else { 1.8 };
        let picture = &mut areas.ground;
        for outline in self.outlines(pad) {
            let paint = Paint::fill(soft).rim(ink, rim);
            picture.draw(Outline::Path(outline), paint);
        }
        let since = part(self.now, self.gathering.since, WAVE);
        if is_closed && !self.calm && since < 1.0 {
            // Quadratic ease-out.
            let gone = 1.0 - (1.0 - since) * (1.0 - since);
            let far = pad + disc.r * (0.25 + 1.9 * gone);
            for outline in self.outlines(far) {
                let paint = Paint::line(ink, disc.r * (0.3 - 0.2 * gone));
                picture.draw(Outline::Path(outline), paint.faint(0.55 * (1.0 - since)));
            }
        }
        self.count(&mut areas.counts, (ink, soft), lang)
    }

    /// Returns SVG paths at distance `pad` from the nodes' centers: one hull in a ring layout, and
    /// one circle per node in a row layout.
    fn outlines(&self, pad: f64) -> Vec<String> {
        let points = self.points();
        let path = |corners: Vec<Point>| Hull::Hull { corners, pad }.hull_path();
        match self.stands_in_a_ring() {
            true => path(convex_hull(points)).into_iter().collect(),
            false => points.into_iter().filter_map(|p| path(vec![p])).collect(),
        }
    }

    fn stands_in_a_ring(&self) -> bool {
        self.plan.chart.is_none() && self.plan.slots.is_none()
    }

    /// Returns the points that the region must cover: the voters' centers, or points on the way to
    /// the most recent voters.
    fn points(&self) -> Vec<Point> {
        let gathering = self.gathering;
        let place = |node: NodeId| Some(self.plan.node(node)?.at);
        let is_closed = gathering.have >= gathering.need;
        let fresh = |node: NodeId| {
            let mut fresh = gathering.fresh.iter();
            let (_, counted) = fresh.find(|(vote, _)| *vote == node)?;
            let time = if is_closed { SHUT } else { PULL };
            Some(ease(part(self.now, *counted, time))).filter(|come| *come < 1.0 && !self.calm)
        };
        let (old, new): (Vec<_>, Vec<_>) = gathering
            .members
            .iter()
            .partition(|node| fresh(*node).is_none());
        let mut points: Vec<Point> = old.into_iter().filter_map(place).collect();
        if points.is_empty() {
            points.extend(place(gathering.by));
        }
        let nearest = |to: Point, from: &[Point]| {
            let mut from = from.iter().copied();
            let first = from.next()?;
            Some(
                from.fold(first, |a, b| match b.distance(to) < a.distance(to) {
                    true => b,
                    false => a,
                }),
            )
        };
        let pulled = new.into_iter().filter_map(|node| {
            let to = place(node)?;
            Some(nearest(to, &points)?.lerp(to, fresh(node)?))
        });
        let pulled: Vec<Point> = pulled.collect();
        points.extend(pulled);
        if gathering.outcome == Outcome::Short && !self.calm && self.stands_in_a_ring() {
            points.extend(self.reach(&points));
        }
        points
    }

    /// Returns the point to which a failed quorum currently stretches, on the way to the nearest
    /// non-member.
    fn reach(&self, from: &[Point]) -> Option<Point> {
        let come = part(self.now, self.gathering.since, REACH);
        if come >= 1.0 {
            return None;
        }
        let members = self.gathering.members;
        let others = (0..self.plan.nodes.len() as u8).map(NodeId);
        let others = others.filter(|node| !members.contains(*node));
        let others = others.filter_map(|node| Some(self.plan.node(node)?.at));
        let ways = others.flat_map(|to| from.iter().map(move |from| (*from, to)));
        let (near, far) =
            ways.min_by(|(a, b), (c, d)| a.distance(*b).total_cmp(&c.distance(*d)))?;
        // Vibrate at full extension.
        let out = libm::sin(come * std::f64::consts::PI).min(0.85);
        let tremble = 0.03 * libm::sin(come * 60.0) * f64::from(u8::from(out >= 0.85));
        Some(near.lerp(far, 0.45 * out + tremble))
    }

    /// Draws a label such as "3 of 5" inside the region, if there is space.
    fn count(&self, on: &mut Vec<Shape>, (ink, soft): (Ink, Ink), lang: Lang) -> Option<Rect> {
        let Gathering {
            have,
            of,
            outcome,
            since,
            ..
        } = *self.gathering;
        // Show the label only once the region has almost finished moving.
        let settles = match outcome {
            Outcome::Short => REACH,
            Outcome::Quorum | Outcome::Decided => SHUT,
            Outcome::Open => PULL,
        };
        let is_settled = self.calm || part(self.now, since, settles) >= 0.6;
        if !is_settled || !self.stands_in_a_ring() {
            return None;
        }
        let count = say!("stage.side", count = u32::from(have), of = u32::from(of));
        let word = match (outcome, self.gathering.need.saturating_sub(have)) {
            (Outcome::Decided, _) => Some(say!("area.decided")),
            (Outcome::Short, 1) => Some(say!("area.one_short")),
            (Outcome::Short, missing) => Some(say!("area.short", n = u32::from(missing))),
            (Outcome::Open | Outcome::Quorum, _) => None,
        };
        let count = render(&count, lang);
        let word = word.map(|word| render(&word, lang));
        let (block, size) = self.place(&count, word.as_deref().unwrap_or_default())?;
        let middle = at(block.x + block.w / 2.0, block.y + size);
        let ink = match outcome {
            Outcome::Short => Ink::No,
            _ => ink,
        };
        // Hide the links behind the label.
        let behind = Outline::Rect(block.grown(3.0), 6.0);
        on.push(Shape::Drawn(behind, Paint::fill(soft)));
        let mut write = |at, text, size| {
            let style = TextStyle::new(size, Anchor::Middle, ink).bold().halo(0.0);
            on.push(Shape::Text { at, text, style });
        };
        write(middle, count, size);
        if let Some(word) = word {
            let small = small(size);
            write(middle.plus(at(0.0, small * 1.3)), word, small);
        }
        Some(block)
    }

    /// Returns the bounds and font size of the label, as close to the region's center as nodes and
    /// other text allow.
    fn place(&self, count: &str, word: &str) -> Option<(Rect, f64)> {
        let members = self.gathering.members.iter();
        let discs: Vec<_> = members.filter_map(|node| self.plan.node(node)).collect();
        let r = discs.first()?.r;
        let sum = discs.iter().fold(at(0.0, 0.0), |sum, it| sum.plus(it.at));
        let middle = sum.times(1.0 / discs.len() as f64);
        let usual = (r * 0.85).max(17.0);
        // Try the center and slightly below it, then rings of increasing radius.
        let lower = [0.0, 0.3, 0.6].map(|down| at(0.0, down * usual));
        let around = (1..=6).flat_map(|ring| {
            let far = f64::from(ring) * r * 0.4;
            (0..12).map(move |hour| Point::polar(at(0.0, 0.0), f64::from(hour) * TAU / 12.0, far))
        });
        // In the introductory scene, the center is taken by the committed value.
        let is_plain = self.plan.arrangement == Arrangement::Number;
        let is_short = self.gathering.outcome == Outcome::Short;
        if is_plain && (!is_short || middle.distance(self.plan.centre) < r * 1.8) {
            return None;
        }
        let around = around.filter(|_| !is_plain);
        let places: Vec<Point> = lower.into_iter().chain(around).collect();
        let corners = convex_hull(discs.iter().map(|disc| disc.at).collect());
        let hull = Hull::Hull { corners, pad: r };
        for (size, keeps_room) in [(usual, true), (usual, false), (15.0, false)] {
            let (w, small) = (width(count, size), small(size));
            let below = if word.is_empty() { 0.2 } else { 1.5 };
            let words = |middle: Point| {
                let w = w.max(width(word, small));
                Rect {
                    x: middle.x - w / 2.0,
                    y: middle.y - size,
                    w,
                    h: size + small * below,
                }
            };
            let is_free = |block: &Rect| {
                hull.distance(block.centre()) == 0.0 && self.is_free(*block, keeps_room)
            };
            let mut blocks = places.iter().map(|off| words(middle.plus(*off)));
            if let Some(block) = blocks.find(is_free) {
                return Some((block, size));
            }
        }
        None
    }

    /// Returns whether `block` is clear of nodes, clients and text. With `keeps_room`, it must also
    /// avoid the space below nodes, where captions may appear.
    fn is_free(&self, block: Rect, keeps_room: bool) -> bool {
        let under = |disc: &Disc| Rect {
            x: disc.at.x - 46.0,
            y: disc.at.y,
            w: 92.0,
            h: disc.r + 32.0,
        };
        let mut nodes = self.plan.nodes.iter();
        let clear = |disc: &Disc| {
            block.distance(disc.at) > disc.r + 3.0 && !(keeps_room && under(disc).overlaps(block))
        };
        let mut others = self.words.iter().chain(&self.plan.clients);
        nodes.all(clear) && !others.any(|other| other.overlaps(block))
    }
}

/// Returns the font size of the status text below a count.
fn small(size: f64) -> f64 {
    (size * 0.5).max(13.0)
}

/// Returns the elapsed fraction of an animation, from 0 to 1.
fn part(now: Micros, since: Micros, long: Micros) -> f64 {
    (now.minus(since).0 as f64 / long.0 as f64).min(1.0)
}

fn ease(part: f64) -> f64 {
    let left = 1.0 - part;
    1.0 - left * left * left
}
