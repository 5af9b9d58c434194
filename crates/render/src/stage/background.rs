//! Draws the backgrounds of the chart and log layouts.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, say};
use quorate_protocols::view_model::{Scene, Tally, VerdictKind};
use quorate_run::view_model::Stage;

use super::{Group, Kind, Owner};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, at};
use crate::layout::caption::WORDS_SIZE;
use crate::layout::flows::flows;
use crate::layout::logs::{SlotState, logs as shown};
use crate::layout::{Arrangement, CAPTIONED_MAX, Plan};
use crate::picture::{Anchor, Ink, Paint, TextStyle};
use crate::text_metrics::width;

/// Draws the vote lines, the commit box, and the placeholders for a missing coordinator or for the
/// coordinator's own vote.
pub fn chart(plan: &Plan, scene: &Scene, lang: Lang) -> Vec<Group> {
    let (Some(chart), Arrangement::Chart { coordinator }) = (plan.chart, plan.arrangement) else {
        return Vec::new();
    };
    let mut back = Group::new(Owner::Nobody, Kind::Chart);
    let flows = flows(plan, scene.tally.as_ref());
    // The lines of yes votes are highlighted.
    let looks = [
        Paint::line(Ink::Line, 1.4).dashed(&[2.0, 5.0]),
        Paint::line(Ink::Yes, 2.2),
    ];
    for (is_lit, paint) in [false, true].into_iter().zip(looks) {
        let flows = flows.iter().filter(|flow| flow.lit == is_lit);
        let lines: Vec<(Point, Point)> = flows.map(|flow| (flow.from, flow.to)).collect();
        let many = Paint {
            width: 0.8,
            opacity: 0.45,
            ..paint
        };
        let is_many = plan.nodes.len() > CAPTIONED_MAX;
        back.draw(Outline::Lines(lines), if is_many { many } else { paint });
    }
    let soft = Paint::line(Ink::Soft, 1.6);
    if coordinator.is_none() {
        let desk = chart.desk;
        back.draw(Outline::Circle(desk.at, desk.r), soft.dashed(&[4.0, 5.0]));
        let beside = desk.at.plus(at(desk.r + 10.0, 4.5));
        let style = TextStyle::new(WORDS_SIZE, Anchor::Start, Ink::Soft).halo(7.0);
        back.write(beside, t(lang, key!("stage.no_coordinator")), style);
    }
    // The placeholder has no node number, which would make it look like a second node.
    if let Some(ghost) = chart.ghost {
        back.draw(Outline::Circle(ghost.at, ghost.r), soft.dashed(&[3.0, 4.0]));
        if ghost.r >= 20.0 {
            let style = TextStyle::new(WORDS_SIZE, Anchor::Middle, Ink::Soft).halo(5.0);
            let foot = ghost.at.plus(at(0.0, 4.5));
            back.write(foot, t(lang, key!("stage.own_vote")), style);
        }
    }
    vec![back, commit(chart.commit, scene, lang)]
}

fn commit(block: Rect, scene: &Scene, lang: Lang) -> Group {
    let is_reached = scene.verdict.kind == VerdictKind::Committed
        || scene.tally.as_ref().is_some_and(Tally::met);
    let (paint, ink) = match is_reached {
        true => (Paint::fill(Ink::YesSoft).rim(Ink::Yes, 3.0), Ink::Yes),
        false => {
            let rim = Paint::fill(Ink::Panel).rim(Ink::Line, 2.0);
            (rim.dashed(&[6.0, 4.0]), Ink::Soft)
        }
    };
    let mut words = t(lang, key!("stage.commit")).to_owned();
    if let Some(tally) = &scene.tally {
        words.push_str(" · ");
        words.push_str(&tally_words(tally, lang));
    }
    let sign = if is_reached { "✓ " } else { "" };
    let style = TextStyle::new(14.0, Anchor::Middle, ink).bold().halo(0.0);
    let foot = block.centre().plus(at(0.0, 5.0));
    let mut group = Group::new(Owner::Nobody, Kind::Commit).with(Outline::Rect(block, 10.0), paint);
    group.write(foot, format!("{sign}{words}"), style);
    group
}

/// Formats the votes received and required, such as "2 of 3 votes".
pub fn tally_words(tally: &Tally, lang: Lang) -> String {
    let words = say!("stage.tally", have = tally.have(), need = tally.need);
    render(&words, lang)
}

/// Draws each node's log as a row of cells, colored by term.
pub fn logs(plan: &Plan, stage: &Stage, lang: Lang) -> Vec<Group> {
    let Some(room) = plan.slots else {
        return Vec::new();
    };
    let logs = shown(stage, room.count);
    let mut slots = Group::new(Owner::Nobody, Kind::Slots);
    let style = |anchor, ink| TextStyle::new(WORDS_SIZE, anchor, ink).halo(0.0);
    // Shade the committed columns.
    if let Some(block) = logs.committed(room) {
        slots.draw(
            Outline::Rect(block, 10.0),
            Paint::fill(Ink::Yes).faint(0.08),
        );
        let foot = at(block.x + 6.0, block.y + 12.0);
        let committed = t(lang, key!("verdict.committed"));
        slots.write(foot, committed, style(Anchor::Start, Ink::Yes).bold());
    }
    for place in 0..room.count {
        let number = (logs.first as usize + place + 1).to_string();
        slots.write(room.number(place), number, style(Anchor::Middle, Ink::Soft));
    }
    for sign in logs.legend(room, plan.frame.width, lang) {
        let block = Rect {
            x: sign.at.x,
            y: sign.at.y - 9.0,
            w: 16.0,
            h: 11.0,
        };
        let ink = sign.attempt.map_or(Ink::Soft, Ink::term);
        slots.draw(Outline::Rect(block, 3.0), cell(sign.state, ink).0);
        let foot = sign.at.plus(at(21.0, 1.0));
        slots.write(foot, sign.words, style(Anchor::Start, Ink::Soft));
    }
    let mut groups = vec![slots];
    for node in &stage.nodes {
        let Some(row) = plan.node(node.id) else {
            continue;
        };
        let mut group = Group::new(node.id, Kind::Log);
        for slot in logs.slots.iter().filter(|slot| slot.node == node.id) {
            let block = room.slot((slot.slot - logs.first) as usize, row);
            let (paint, ink) = cell(slot.state, Ink::term(slot.attempt));
            group.draw(Outline::Rect(block, 7.0), paint);
            let Some(words) = slot.words(room, lang) else {
                continue;
            };
            let middle = block.centre();
            if slot.state == SlotState::Doomed {
                let half = at(width(&words, WORDS_SIZE) / 2.0, 0.0);
                let strike = Outline::line(middle.minus(half), middle.plus(half));
                group.draw(strike, Paint::line(ink, 1.4));
            }
            let style = style(Anchor::Middle, ink).bold().faint(paint.opacity);
            group.write(middle.plus(at(0.0, 4.5)), words, style);
        }
        groups.push(group);
    }
    groups
}

/// Returns the paint of a log cell and the color of its text.
fn cell(state: SlotState, ink: Ink) -> (Paint, Ink) {
    let on = |ground| Paint::fill(ground).rim(ink, 2.0);
    match state {
        SlotState::Committed => (on(ink), Ink::Panel),
        SlotState::Open | SlotState::Doomed => (on(Ink::Panel), ink),
        SlotState::Coming => (on(Ink::None).dashed(&[5.0, 4.0]).faint(0.6), ink),
    }
}
