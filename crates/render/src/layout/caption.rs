//! Chooses and positions the captions next to nodes.

use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::{key, say};
use quorate_protocols::view_model::{Condition, Tone};
use quorate_run::view_model::{NodeDetail, Stage};

use super::labels::Room;
use super::{CaptionPlace, Plan, Side};
use crate::geometry::{Point, Rect, at};
use crate::text_metrics::{shorten, width};

pub const WORDS_SIZE: f64 = 13.0;

#[derive(Clone, PartialEq, Debug)]
pub struct Line {
    pub text: String,
    /// Whether the line names the node's role or status, as opposed to its protocol state.
    pub is_role: bool,
    /// The anchor on the baseline: the center of the text, or its end nearest the node.
    pub foot: Point,
    pub side: Side,
}

impl Line {
    /// Returns the estimated bounding box.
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

/// Returns each node's caption lines, omitting those that would overlap a node, a client or another
/// caption.
pub fn captions(stage: &Stage, plan: &Plan, lang: Lang) -> Vec<Vec<Line>> {
    let mut room = Room::default();
    for disc in &plan.nodes {
        room.keep_free(Rect::around(disc.at, disc.r * 1.5, disc.r * 1.5));
    }
    for client in &plan.clients {
        room.keep_free(*client);
    }
    let mut captions = vec![Vec::new(); stage.nodes.len()];
    // The coordinator's caption is placed first, so it has priority.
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

/// Returns `(text, is_role)` pairs: the node's role or status if notable, then the protocol's own
/// caption.
fn words(node: &NodeDetail, coordinates: bool, lang: Lang) -> Vec<(String, bool)> {
    let role = || render(&node.face.role, lang);
    // Leaders and candidates, which collect votes.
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

/// Returns the status label of a crashed node.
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
