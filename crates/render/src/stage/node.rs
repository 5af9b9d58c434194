//! Draws a node: its numbered disc, vote arcs, badge and caption.

use quorate_core::i18n::Lang;
use quorate_core::ids::NodeSet;
use quorate_protocols::view_model::{Condition, Tally, Tone};
use quorate_run::view_model::{NodeDetail, Outcome, Stage};

use super::{Badge, Group, Kind, blocktree};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, at};
use crate::layout::caption::{Line, WORDS_SIZE, captions};
use crate::layout::{Disc, Plan, Side};
use crate::picture::{Anchor, Ink, Paint, TextStyle};
use crate::quorum_gauge::Vote;
use crate::quorum_gauge::arcs::Arcs;

pub fn draw_all(stage: &Stage, plan: &Plan, lang: Lang) -> Vec<Group> {
    let gatherings = stage.gatherings.iter();
    let decided = gatherings.filter(|it| it.outcome == Outcome::Decided);
    let decided = decided.fold(NodeSet::EMPTY, |all, it| all.union(it.members));
    let nodes = stage.nodes.iter().zip(captions(stage, plan, lang));
    let mut groups = Vec::with_capacity(4 * stage.nodes.len());
    for (node, lines) in nodes {
        let Some(disc) = plan.node(node.id) else {
            continue;
        };
        let has_decided = decided.contains(node.id);
        let branch = blocktree::rim(plan, stage, node.id);
        groups.push(body(node, disc, branch, has_decided));
        let is_up = node.condition != Condition::Down;
        // The block tree layout shows votes through blocks and quorum highlights instead.
        let tally = node.face.tally.as_ref();
        let tally = tally.filter(|_| is_up && branch.is_none());
        groups.extend(tally.map(|tally| votes(node, disc, tally)));
        // The check mark is redundant once the vote is part of a decision or the node is drawn at a
        // block.
        let badge = Badge::of(node, stage.is_led)
            .filter(|badge| *badge != Badge::Tick || !(has_decided || branch.is_some()));
        groups.extend(badge.map(|badge| badge.draw(node, disc)));
        if !lines.is_empty() {
            // Many lines pass behind captions in the chart layout, so use a wider halo.
            let halo = if plan.chart.is_some() { 9.0 } else { 7.0 };
            groups.push(words(node, &lines, halo));
        }
    }
    groups
}

/// Draws the disc and number. Green marks a decision, and amber a vote towards one.
fn body(node: &NodeDetail, disc: Disc, branch: Option<Ink>, has_decided: bool) -> Group {
    let Disc { at: middle, r } = disc;
    let mut group = Group::new(node.id, Kind::Body);
    let rim = (r * 0.105).clamp(1.4, 3.5);
    let ink = branch.unwrap_or(match node.face.tone {
        Tone::Plain => Ink::Dead,
        Tone::Yes => Ink::Wait,
        tone => Ink::of(tone),
    });
    let panel = Paint::fill(Ink::Panel);
    let paint = match node.condition {
        Condition::Up if has_decided => Paint::fill(Ink::Yes).rim(Ink::Yes, rim),
        Condition::Up => panel.rim(ink, rim),
        Condition::Paused => panel.rim(Ink::Wait, rim).dashed(&[9.0, 4.0]),
        Condition::Down => {
            let paper = Paint::fill(Ink::Paper);
            paper.rim(Ink::Dead, rim).dashed(&[5.0, 4.0])
        }
    };
    // External services are squares.
    let outline = match node.is_service {
        true => Outline::Rect(Rect::around(middle, 1.8 * r, 1.8 * r), r * 0.25),
        false => Outline::Circle(middle, r),
    };
    group.draw(outline, paint);
    let size = if r >= 20.0 {
        (r * 0.62).max(15.0)
    } else {
        r * 0.82
    };
    let mut number = TextStyle::new(size, Anchor::Middle, Ink::Ink)
        .bold()
        .halo(0.0);
    if has_decided && node.condition == Condition::Up {
        number.ink = Ink::Paper;
    }
    if node.condition == Condition::Down {
        let hatch = Outline::Lines(hatch(middle, r - rim / 2.0));
        group.draw(hatch, Paint::line(Ink::Dead, 1.6).faint(0.55));
        number.ink = Ink::Soft;
        number.halo = 4.0;
    }
    let foot = middle.plus(at(0.0, size * 0.36));
    group.write(foot, node.id.label().to_string(), number);
    group
}

/// Returns diagonal hatching lines clipped to a circle.
fn hatch(middle: Point, r: f64) -> Vec<(Point, Point)> {
    const PITCH: f64 = 6.0;
    let along = at(1.0, -1.0).unit();
    let most = (r / PITCH) as i32;
    let line = |number: i32| {
        let aside = f64::from(number) * PITCH;
        let half = along.times((r * r - aside * aside).sqrt());
        let middle = middle.plus(along.left().times(aside));
        (middle.minus(half), middle.plus(half))
    };
    (-most..=most).map(line).collect()
}

/// Draws the votes that the node has collected as arcs around it.
fn votes(node: &NodeDetail, disc: Disc, tally: &Tally) -> Group {
    let arcs = Arcs::around(disc, tally);
    let mut group = Group::new(node.id, Kind::Votes);
    for (vote, arc) in arcs.arcs {
        let paint = match vote {
            Vote::Yes if tally.met() => Paint::line(Ink::Yes, arcs.width),
            Vote::Yes => Paint::line(Ink::Wait, arcs.width),
            Vote::No => Paint::line(Ink::No, arcs.width).dashed(&[1.5, 5.0]),
            Vote::Possible => Paint::line(Ink::Wait, 2.0),
            Vote::Gone => Paint::line(Ink::Dead, 2.0).dashed(&[0.5, 4.0]),
        };
        group.draw(Outline::Arc(arc), paint.round());
    }
    let (from, to) = arcs.notch;
    let notch = Paint::line(Ink::Ink, 2.2).round();
    group.with(Outline::line(from, to), notch)
}

fn words(node: &NodeDetail, lines: &[Line], halo: f64) -> Group {
    let mut group = Group::new(node.id, Kind::Words);
    for line in lines {
        let anchor = match line.side {
            Side::Above | Side::Below => Anchor::Middle,
            Side::Left => Anchor::End,
            Side::Right => Anchor::Start,
        };
        let style = match (line.is_role, node.condition) {
            (true, Condition::Down) => TextStyle::new(WORDS_SIZE, anchor, Ink::Soft).bold(),
            (true, _) => TextStyle::new(WORDS_SIZE, anchor, Ink::Ink).bold(),
            (false, _) => TextStyle::new(WORDS_SIZE, anchor, Ink::Soft),
        };
        group.write(line.foot, line.text.as_str(), style.halo(halo));
    }
    group
}
