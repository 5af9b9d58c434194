//! Draws network partitions.
//!
//! Two sides are separated by a zigzag line and, once their availability is known, tinted green or
//! red. Where no line can be drawn, the isolated components are outlined instead.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::NodeSet;
use quorate_core::{key, say};
use quorate_run::view_model::cut_off;

use super::{Group, Kind, Net, Owner};
use crate::blocktree::TreePlan;
use crate::blocktree::lanes::Crowd;
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, at};
use crate::layout::labels::Room;
use crate::layout::{Arrangement, CaptionPlace, Plan, Side};
use crate::partition::hull::{Outline as Area, island};
use crate::partition::line::tear;
use crate::picture::{Anchor, Ink, PALE, Paint, Shape, TextStyle};
use crate::text_metrics::width;

const NAMED_MAX: usize = 4;

/// Returns the partition line, if there are exactly two components and the layout allows one.
fn torn(plan: &Plan, net: &Net) -> Option<Vec<Point>> {
    match net.islands[..] {
        [one, other] if plan.chart.is_none() && plan.slots.is_none() => tear(plan, one, other),
        _ => None,
    }
}

/// Returns the components to outline, each with whether it can make progress, if known. These are
/// both sides of a partition line, or otherwise the isolated components.
fn outlined(plan: &Plan, net: &Net) -> Vec<(NodeSet, Option<bool>)> {
    // The log layout has no space for outlines, and node groups in a block tree already have them.
    if plan.slots.is_some() || plan.tree.is_some() {
        return Vec::new();
    }
    let is_torn = torn(plan, net).is_some();
    match net.able.filter(|_| is_torn) {
        Some(able) => {
            let can = |side: &NodeSet| !side.intersection(able).is_empty();
            let sides = net.islands.iter();
            sides.map(|side| (*side, Some(can(side)))).collect()
        }
        None if is_torn => Vec::new(),
        None => {
            let sides = cut_off(&net.islands).iter();
            sides.map(|side| (*side, None)).collect()
        }
    }
}

/// Draws the component regions, which go behind the links.
pub fn areas(plan: &Plan, net: &Net) -> Vec<Group> {
    // The introductory scene shows only quorum highlights.
    if plan.arrangement == Arrangement::Number {
        return Vec::new();
    }
    let sides = outlined(plan, net).into_iter();
    let areas = sides.filter_map(|(side, can)| area(plan, side, can));
    areas.collect()
}

fn area(plan: &Plan, side: NodeSet, can: Option<bool>) -> Option<Group> {
    let mut group = Group::new(Owner::Nobody, Kind::Side);
    let (ink, soft) = match can {
        Some(true) => (Ink::Yes, Ink::YesSoft),
        _ => (Ink::No, Ink::NoSoft),
    };
    match island(plan, side)?.outline {
        hull @ Area::Hull { .. } => {
            let path = Outline::Path(hull.hull_path()?);
            let ground = match can {
                Some(_) => Paint::fill(ink).faint(PALE),
                None => Paint::fill(soft).faint(0.6),
            };
            group.draw(path.clone(), ground);
            let rim = Paint::line(ink, 2.0).dashed(&[1.0, 7.0]).round();
            group.draw(path, rim);
        }
        // Draw all shapes in the border color, then slightly smaller in the fill color. What
        // remains of the first pass is the outline of their union.
        Area::Bridged {
            discs,
            corridors,
            width,
        } => {
            for (ink, less) in [(ink, 0.0), (soft, 1.5)] {
                for way in &corridors {
                    let paint = Paint::line(ink, width - 2.0 * less).round();
                    group.draw(Outline::Curve(*way), paint);
                }
                for disc in &discs {
                    group.draw(Outline::Circle(disc.at, disc.r - less), Paint::fill(ink));
                }
            }
        }
    }
    Some(group)
}

/// Draws the partition lines and component labels, which go in front of the links.
pub fn words(plan: &Plan, net: &Net, lang: Lang) -> Vec<Group> {
    let tears = match &plan.tree {
        Some(tree) => between_crowds(plan, tree, net),
        None => torn(plan, net).into_iter().collect(),
    };
    let tears = tears.into_iter().map(|corners| {
        let paint = Paint::fill(Ink::NoSoft).rim(Ink::No, 1.5);
        Group::new(Owner::Nobody, Kind::Tear).with(Outline::Polygon(corners), paint)
    });
    let sides = outlined(plan, net).into_iter().take(NAMED_MAX);
    let words = sides.filter_map(|(side, can)| match can {
        Some(can) => verdict(plan, net, side, can, lang),
        None => name(plan, side, lang),
    });
    // If labels collide on a small stage, the larger component's label wins.
    let mut room = Room::default();
    for disc in &plan.nodes {
        room.keep_free(Rect::around(disc.at, disc.r * 1.9, disc.r * 1.9));
    }
    // Avoid captions beside nodes, which compete for the same space.
    let beside = |place: &&CaptionPlace| matches!(place.side, Side::Left | Side::Right);
    for place in plan.captions.iter().flatten().filter(beside) {
        room.keep_free(place.usual());
    }
    let is_free = |group: &Group| {
        let blocks = group.shapes.iter().filter_map(Shape::words);
        let blocks: Vec<Rect> = blocks.collect();
        let is_free = blocks.iter().all(|block| room.is_free(*block));
        blocks.into_iter().for_each(|block| room.keep_free(block));
        is_free
    };
    tears.chain(words.filter(is_free)).collect()
}

/// Returns a partition line between each pair of adjacent node groups in different components.
fn between_crowds(plan: &Plan, tree: &TreePlan, net: &Net) -> Vec<Vec<Point>> {
    let island = |crowd: &Crowd| {
        let mut islands = net.islands.iter();
        islands.position(|island| !island.intersection(crowd.nodes).is_empty())
    };
    let pairs = tree.crowds.windows(2);
    let apart = pairs.filter(|pair| island(&pair[0]) != island(&pair[1]));
    let tears = apart.filter_map(|pair| tear(plan, pair[0].nodes, pair[1].nodes));
    tears.collect()
}

/// Draws a label such as "3 of 5 can decide" beside a component. Crashed nodes are not counted.
fn verdict(plan: &Plan, net: &Net, side: NodeSet, can: bool, lang: Lang) -> Option<Group> {
    let up = side.intersection(net.up).len();
    let discs: Vec<_> = side.iter().filter_map(|node| plan.node(node)).collect();
    let sum = discs
        .iter()
        .fold(at(0.0, 0.0), |sum, disc| sum.plus(disc.at));
    let middle = sum.times(1.0 / (discs.len() as f64).max(1.0));
    let (count, of) = (u32::from(up), plan.nodes.len() as u32);
    let count = render(&say!("stage.side", count = count, of = of), lang);
    let ink = if can { Ink::Yes } else { Ink::No };
    let leads = !side.intersection(net.leaders).is_empty();
    let word = match (can, net.leads_alone) {
        (true, true) if leads => key!("stage.side.confirms"),
        (true, false) => key!("stage.side.can"),
        (false, false) => key!("stage.side.cannot"),
        (true, true) => key!("stage.side.can_choose"),
        (false, true) => key!("stage.side.cannot_choose"),
    };
    let word = t(lang, word);
    let long = width(&count, 20.0).max(width(word, 14.0));
    let is_left = middle.x < plan.centre.x;
    let rims = discs.iter().map(|disc| match is_left {
        true => disc.at.x - disc.r - 34.0,
        false => disc.at.x + disc.r + 34.0,
    });
    let x = match is_left {
        true => rims.fold(f64::INFINITY, f64::min),
        false => rims.fold(0.0, f64::max),
    };
    // Move outwards if the partition line curves around this side.
    let torn = torn(plan, net).unwrap_or_default().into_iter();
    let near =
        torn.filter(|corner| (corner.y - middle.y).abs() < 36.0 && (corner.x - x).abs() < 40.0);
    let x = near.fold(x, |x, corner| match is_left {
        true => x.min(corner.x - 8.0),
        false => x.max(corner.x + 8.0),
    });
    // Without space for the label, the tint and the status line still convey the result.
    let room = if is_left { x } else { plan.frame.width - x };
    if room < long + 4.0 {
        return None;
    }
    // Move below any client box that is in the way.
    let block = Rect {
        x: if is_left { x - long } else { x },
        y: middle.y - 20.0,
        w: long,
        h: 44.0,
    };
    let in_the_way = plan.clients.iter().filter(|client| client.overlaps(block));
    let y = in_the_way.fold(middle.y, |y, client| y.max(client.bottom() + 24.0));
    let anchor = if is_left { Anchor::End } else { Anchor::Start };
    let style = |size| TextStyle::new(size, anchor, ink).bold().halo(5.0);
    let mut group = Group::new(Owner::Nobody, Kind::Verdict);
    group.write(at(x, y), count, style(20.0));
    group.write(at(x, y + 18.0), word, style(14.0));
    Some(group)
}

/// Draws the "cut off" label of an isolated component.
fn name(plan: &Plan, side: NodeSet, lang: Lang) -> Option<Group> {
    let text = t(lang, key!("stage.cut_off"));
    let label = island(plan, side)?.label;
    // Keep the label inside the viewport.
    let half = width(text, 13.0) / 2.0 + 4.0;
    let x = label.x.clamp(half, (plan.frame.width - half).max(half));
    let y = label.y.clamp(14.0, (plan.frame.height - 5.0).max(14.0));
    let mut group = Group::new(Owner::Nobody, Kind::Verdict);
    let style = TextStyle::new(13.0, Anchor::Middle, Ink::No)
        .bold()
        .halo(7.0);
    group.write(at(x, y + 4.0), text, style);
    Some(group)
}
