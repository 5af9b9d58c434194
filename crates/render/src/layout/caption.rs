//! The words beside the nodes of a stage.

use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::{key, say};
use quorate_protocols::view_model::{Condition, Tone};
use quorate_run::view_model::{NodeDetail, Stage};

use super::labels::Room;
use super::{CaptionPlace, Plan, Side};
use crate::geometry::{Point, Rect, at};
use crate::text_metrics::{shorten, width};

pub const WORDS_SIZE: f64 = 13.0;

/// A line of words at a node.
#[derive(Clone, PartialEq, Debug)]
pub struct Line {
    pub text: String,
    pub is_role: bool,
    /// The middle of its foot, or the end that is near the node.
    pub foot: Point,
    pub side: Side,
}

impl Line {
    /// The room that it takes.
    pub fn block(&self) -> Rect {
        let w = width(&self.text, WORDS_SIZE);
        let x = match self.side {
            Side::Above | Side::Below => self.foot.x - w / 2.0,
            Side::Left => self.foot.x - w,
            Side::Right => self.foot.x,
        };
        Rect {
            x,
            y: self.foot.y - WORDS_SIZE + 1.0,
            w,
            h: WORDS_SIZE + 2.0,
        }
    }
}

/// The lines of every node, but for those that would lie on a node, on a client or on other words.
pub fn captions(stage: &Stage, plan: &Plan, lang: Lang) -> Vec<Vec<Line>> {
    let mut room = Room::default();
    for disc in &plan.nodes {
        room.keep_free(Rect::around(disc.at, disc.r * 1.5, disc.r * 1.5));
    }
    for client in &plan.clients {
        room.keep_free(*client);
    }
    let mut captions = vec![Vec::new(); stage.nodes.len()];
    // Whoever coordinates has the first word.
    let coordinates = |node: &&NodeDetail| stage.scene.coordinator == Some(node.id);
    let first = stage.nodes.iter().filter(coordinates);
    let others = stage.nodes.iter().filter(|node| !coordinates(node));
    for node in first.chain(others) {
        let Some(place) = plan.captions.get(node.id.index()).copied().flatten() else {
            continue;
        };
        let mut words = words(node, coordinates(&node), lang);
        words.truncate(place.lines.into());
        let mut lines = placed(&words, place);
        while !lines.iter().all(|line| room.is_free(line.block())) {
            words.pop();
            lines = placed(&words, place);
        }
        for line in &lines {
            room.keep_free(line.block());
        }
        captions[node.id.index()] = lines;
    }
    captions
}

/// The role where it sets the node apart, then what it says about itself; and which is the role.
fn words(node: &NodeDetail, coordinates: bool, lang: Lang) -> Vec<(String, bool)> {
    let role = || render(&node.face.role, lang);
    // Whoever collects something, as those who lead or want to, and services.
    let collects = matches!(node.face.tone, Tone::Accent | Tone::Wait);
    let role = match node.condition {
        Condition::Down => Some(t(lang, down(node)).to_owned()),
        Condition::Paused => Some(t(lang, key!("stage.paused")).to_owned()),
        Condition::Up if !node.stories.is_empty() => Some(render(
            &say!("stage.liar", role = node.face.role.clone()),
            lang,
        )),
        Condition::Up => (coordinates || collects || node.is_service).then(role),
    };
    let own = node.face.caption.as_ref().map(|say| render(say, lang));
    let both = role.map(|text| (text, true)).into_iter();
    let both = both.chain(own.map(|text| (text, false)));
    both.filter(|(text, _)| !text.is_empty()).collect()
}

/// What is said of a node that is down.
pub fn down(node: &NodeDetail) -> TextKey {
    match node.disk_lost {
        true => key!("stage.disk_lost"),
        false => key!("stage.down"),
    }
}

fn placed(words: &[(String, bool)], place: CaptionPlace) -> Vec<Line> {
    let count = words.len() as f64;
    let height = WORDS_SIZE + 3.0;
    let line = |(number, (text, is_role)): (usize, &(String, bool))| {
        let number = number as f64;
        let down = match place.side {
            Side::Below => 11.0 + number * height,
            Side::Above => -5.0 - (count - 1.0 - number) * height,
            Side::Right | Side::Left => 4.5 + (number - (count - 1.0) / 2.0) * height,
        };
        Line {
            text: shorten(text, WORDS_SIZE, place.width),
            is_role: *is_role,
            foot: place.at.plus(at(0.0, down)),
            side: place.side,
        }
    };
    words.iter().enumerate().map(line).collect()
}
