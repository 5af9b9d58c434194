//! Draws the layers of a space-time diagram: lifelines, fault bands, arrows, markers and labels.

use quorate_core::i18n::{headline, render, span};
use quorate_core::ids::{Micros, Peer};
use quorate_core::localized::Say;
use quorate_run::view_model::spacetime::{Relation, Sort, Spot, Way, peer_words};
use quorate_run::view_model::{Band, Mark, MarkKind, Reign};

use super::{Drawn, Sheet, Wanted};
use crate::diagram::spacetime::{BAND_HEIGHT, BAND_TOP, FOOT, Lines, Size};
use crate::geometry::{Point, Rect, at};
use crate::layout::labels::Room;
use crate::picture::{Anchor, Ink, Picture, TextStyle};
use crate::text_metrics::width;

/// With more arrows than this, they are drawn thin and without heads.
const HEADS_MAX: usize = 400;
/// With more events than this, only those related to the selection are drawn.
const DOTS_MAX: usize = 1_500;
const WORDED_MAX: usize = 120;
/// The lifeline spacing needed to fit labels between the lines.
pub const WORDY_PITCH: f64 = 24.0;
const WORDS: f64 = 12.0;
/// A sender's background messages share one count while they are at most this many units apart.
const FOLD_GAP: f64 = 30.0;

pub struct Drawing<'a> {
    pub pen: &'a mut Picture,
    pub room: Room,
    pub lines: Lines,
    pub sheet: &'a Sheet,
    pub wanted: Wanted<'a>,
}

impl Drawing<'_> {
    /// Draws text unless it would overlap something already placed. Returns whether it was drawn.
    fn write(&mut self, foot: Point, text: &str, style: TextStyle) -> bool {
        let wide = width(text, style.size) + 6.0;
        let x = match style.anchor {
            Anchor::Start => foot.x - 3.0,
            Anchor::Middle => foot.x - wide / 2.0,
            Anchor::End => foot.x - wide + 3.0,
        };
        let block = Rect {
            x,
            y: foot.y - style.size * 0.85,
            w: wide,
            h: style.size,
        };
        let free = self.room.take(block);
        if free {
            self.pen.text(foot, text, style);
        }
        free
    }

    /// Draws the lifelines, their names and the time axis.
    pub fn grid(&mut self) {
        let (lines, lang) = (self.lines, self.wanted.lang);
        let named = lines.named();
        // Skip unnamed lines when they are so dense that they would merge into a gray block.
        for peer in lines.peers() {
            if lines.is_airy() || named.contains(&peer) {
                let y = lines.y(peer);
                self.pen
                    .line(at(lines.left, y), at(lines.right, y), Ink::Line, 1.0, false);
            }
        }
        for peer in named {
            let ink = match peer {
                Peer::Node(_) => Ink::Soft,
                Peer::Client(_) => Ink::Client,
            };
            let name = match self.sheet.size {
                Size::Large if lines.left > 70.0 => headline(&peer_words(peer), lang),
                _ => peer.short(),
            };
            let beside = at(lines.left - 12.0, lines.y(peer) + 4.0);
            self.pen
                .text(beside, &name, TextStyle::new(WORDS, Anchor::End, ink));
        }
        let (wide, high) = self.sheet.room;
        let most = ((lines.right - lines.left) / 80.0).max(2.0) as usize;
        for tick in self.sheet.window.ticks(most) {
            let x = lines.x(self.sheet.window, tick);
            let top = high - FOOT + 1.0;
            self.pen
                .line(at(x, top), at(x, top + 4.0), Ink::Line, 1.0, false);
        }
        for tick in self.sheet.window.ticks(most) {
            let name = span(tick, lang);
            // Keep the first and last tick labels inside the picture.
            let half = width(&name, WORDS) / 2.0 + 5.0;
            let x = lines.x(self.sheet.window, tick);
            let foot = at(x.clamp(half, (wide - half).max(half)), high - 5.0);
            self.write(
                foot,
                &name,
                TextStyle::new(WORDS, Anchor::Middle, Ink::Soft),
            );
        }
    }

    /// Returns the visible x range of a time interval, which is open-ended if `to` is `None`.
    fn stretch(&self, from: Micros, to: Option<Micros>) -> Option<(f64, f64)> {
        let x = |when| self.lines.x(self.sheet.window, when);
        let from = x(from).max(self.lines.left);
        let to = to.map_or(self.lines.right, x).min(self.lines.right);
        (to > from).then_some((from, to))
    }

    /// Draws the intervals during which a fault was active.
    pub fn bands(&mut self, bands: &[Band]) {
        for band in bands {
            let Some((from, to)) = self.stretch(band.from, band.to) else {
                continue;
            };
            let (y, h) = match band.peer {
                Some(peer) => (self.lines.y(peer), 2.0 * self.lines.mark_size()),
                None => (BAND_TOP + BAND_HEIGHT / 2.0, BAND_HEIGHT),
            };
            let block = Rect::around(at(f64::midpoint(from, to), y), to - from, h);
            self.pen.rect(block, 0.0, Ink::NoSoft, Ink::None);
            if band.peer.is_some() {
                self.pen.line(at(from, y), at(to, y), Ink::No, 1.0, true);
            } else {
                let words = headline(&band.what, self.wanted.lang);
                let style = TextStyle::new(WORDS, Anchor::Start, Ink::No);
                self.write(at(from + 12.0, BAND_TOP - 3.5), &words, style);
            }
        }
    }

    /// Colors a node's lifeline by term while it is the leader.
    pub fn reigns(&mut self, reigns: &[Reign]) {
        for reign in reigns {
            if let Some((from, to)) = self.stretch(reign.from, reign.to) {
                let y = self.lines.y(Peer::Node(reign.leader));
                let wide = (self.lines.mark_size() * 0.6).min(2.5);
                self.pen
                    .line(at(from, y), at(to, y), Ink::term(reign.term), wide, false);
            }
        }
    }

    /// Draws collapsed background messages as counts on their senders' lifelines.
    pub fn folds(&mut self, ways: &[Way]) {
        let quiet = ways.iter().filter(|way| way.arrow.background);
        let sent = quiet.map(|way| {
            let x = self.lines.x(self.sheet.window, way.arrow.sent);
            (way.arrow.from, x)
        });
        for fold in folds(sent.filter(|(_, x)| *x >= self.lines.left)) {
            let y = self.lines.y(fold.peer) + 5.0;
            let to = fold.to.max(fold.from + 2.0);
            self.pen
                .line(at(fold.from, y), at(to, y), Ink::Dead, 2.0, false);
            if self.lines.pitch() >= WORDY_PITCH {
                let words = format!("×{}", fold.count);
                let style = TextStyle::new(WORDS, Anchor::Start, Ink::Soft);
                self.write(at(to + 4.0, y + 8.0), &words, style);
            }
        }
    }

    pub fn ways(&mut self, ways: &[Drawn]) {
        let crowd = ways.len() > HEADS_MAX;
        // Sorting by weight and color puts thin lines at the back and lets equal lines merge into
        // one shape.
        let mut strokes: Vec<(u8, Ink, &Drawn)> = ways
            .iter()
            .map(|drawn| match self.wanted.of_way(&drawn.way) {
                Some(Relation::Apart) => (0, Ink::Line, drawn),
                Some(Relation::After) => (3, Ink::Yes, drawn),
                Some(_) => (2, Ink::Accent, drawn),
                None => {
                    let thin = crowd || drawn.way.arrow.background;
                    (u8::from(!thin), drawn.ink(), drawn)
                }
            })
            .collect();
        strokes.sort_by_key(|(weight, ink, _)| (*weight, *ink));
        for (weight, ink, drawn) in &strokes {
            let wide = [0.9, 1.6, 2.2, 2.2][usize::from(*weight)];
            // Messages after the selected event are dashed, so that color is not the only cue.
            self.pen
                .line(drawn.from, drawn.to, *ink, wide, *weight == 3);
        }
        let small = self.sheet.size == Size::Small;
        let bold = |weight: u8| weight > 0;
        for (_, _, drawn) in strokes
            .iter()
            .filter(|(_, _, drawn)| drawn.ends && drawn.way.arrow.lost)
        {
            self.pen
                .cross(drawn.to, if small { 3.2 } else { 4.0 }, Ink::No);
            self.room.keep_free(Rect::around(drawn.to, 9.0, 9.0));
        }
        for (weight, ink, drawn) in strokes {
            if bold(weight) && drawn.ends && !drawn.way.arrow.lost {
                self.pen
                    .head(drawn.from, drawn.to, if small { 6.0 } else { 7.0 }, ink);
            }
        }
    }

    pub fn events(&mut self, events: &[(Point, Spot)]) {
        let crowd = events.len() > DOTS_MAX || self.lines.mark_size() <= 3.0;
        for (place, spot) in events {
            let place = *place;
            match (self.wanted.of(spot.peer, spot.step), spot.sort) {
                (None | Some(Relation::Apart), _) if crowd => {}
                (Some(Relation::Chosen), _) => {
                    self.pen.circle(place, 6.5, Ink::Paper, Ink::Accent, 2.5);
                }
                (Some(Relation::After), _) => {
                    self.pen.circle(place, 3.6, Ink::Paper, Ink::Yes, 1.6);
                }
                (Some(Relation::Before), _) => {
                    self.pen.circle(place, 3.8, Ink::Accent, Ink::None, 0.0);
                }
                // A timer firing is a tick across the lifeline.
                (_, Sort::Rang) => {
                    let half = at(0.0, 5.0);
                    self.pen
                        .line(place.minus(half), place.plus(half), Ink::Soft, 1.6, false);
                }
                _ => self.pen.circle(place, 2.2, Ink::Soft, Ink::None, 0.0),
            }
        }
    }

    /// Draws a marker. Each kind has a distinct shape.
    pub fn mark(&mut self, place: Point, mark: &Mark) {
        let r = match mark.peer {
            Some(_) if self.sheet.size != Size::Thin => self.lines.mark_size(),
            _ => 5.0,
        };
        // Markers concurrent with the selected event are grayed out.
        let event = mark.moment.step.saturating_sub(1);
        let apart = mark.peer.and_then(|peer| self.wanted.of(peer, event)) == Some(Relation::Apart);
        let ink = |ink| if apart { Ink::Line } else { ink };
        let pen = &mut *self.pen;
        let strokes = |pen: &mut Picture, ink, lines: &[[f64; 4]]| {
            for [x, y, to_x, to_y] in lines {
                let corner = |x: f64, y: f64| place.plus(at(x * r * 0.85, y * r * 0.85));
                pen.line(
                    corner(*x, *y),
                    corner(*to_x, *to_y),
                    ink,
                    (r * 0.5).max(1.6),
                    false,
                );
            }
        };
        match mark.kind {
            MarkKind::Killed => pen.cross(place, r * 0.85, ink(Ink::No)),
            MarkKind::GaveUp => {
                pen.circle(place, r * 0.85, Ink::Paper, ink(Ink::No), 1.8);
                strokes(pen, ink(Ink::No), &[[-0.7, 0.7, 0.7, -0.7]]);
            }
            MarkKind::Paused => {
                let bars = [[-0.5, -1.0, -0.5, 1.0], [0.5, -1.0, 0.5, 1.0]];
                strokes(pen, ink(Ink::Wait), &bars);
            }
            // A lightning bolt.
            MarkKind::Fault => {
                let flash = [
                    [0.35, -1.2, -0.55, 0.15],
                    [-0.55, 0.15, 0.5, 0.0],
                    [0.5, 0.0, -0.35, 1.2],
                ];
                strokes(pen, ink(Ink::No), &flash);
            }
            MarkKind::Healed => {
                strokes(
                    pen,
                    ink(Ink::Yes),
                    &[[-1.0, 0.0, 1.0, 0.0], [0.0, -1.0, 0.0, 1.0]],
                );
            }
            MarkKind::Answered => pen.circle(place, r * 0.9, ink(Ink::Client), Ink::Paper, 1.0),
            MarkKind::Resumed => pen.regular(place, r * 1.15, 3, 0.0, ink(Ink::Wait)),
            MarkKind::Restarted => pen.regular(place, r * 1.15, 3, -0.25, ink(Ink::Yes)),
            MarkKind::Asked => pen.regular(place, r * 1.15, 3, 0.25, ink(Ink::Client)),
            MarkKind::Decided => pen.regular(place, r * 1.25, 4, 0.0, ink(Ink::Yes)),
            MarkKind::Ordered => pen.regular(place, r, 5, -0.25, ink(Ink::Accent)),
            MarkKind::Broke => pen.regular(place, r * 1.3, 8, 0.0625, ink(Ink::No)),
            MarkKind::Leads => pen.star(place, r * 1.35, ink(Ink::Accent)),
        }
    }

    /// Labels the arrows where there is space.
    pub fn words(&mut self, ways: &[Drawn], labels: &[Say]) {
        let told = ways.iter().filter(|drawn| {
            !drawn.way.arrow.background && self.wanted.of_way(&drawn.way) != Some(Relation::Apart)
        });
        let bounds = Rect {
            x: self.lines.left,
            y: BAND_TOP + BAND_HEIGHT,
            w: self.lines.right - self.lines.left,
            h: self.sheet.room.1 - FOOT - BAND_TOP - BAND_HEIGHT,
        };
        let mut said = Vec::new();
        for drawn in told {
            // A broadcast is labeled only once.
            let way = &drawn.way;
            let alike = (way.arrow.from, way.arrow.sent, way.label);
            if said.len() >= WORDED_MAX || said.contains(&alike) {
                continue;
            }
            let Some(label) = labels.get(usize::from(way.label)) else {
                continue;
            };
            let words = render(label, self.wanted.lang);
            let wide = width(&words, WORDS) + 4.0;
            // Try the midpoint, then closer to the head, where a sender's arrows are farthest
            // apart.
            let places = [0.5, 0.72, 0.3].map(|part| drawn.from.lerp(drawn.to, part));
            let free = places
                .into_iter()
                .find_map(|place| self.room.place(place, wide, WORDS + 3.0, bounds));
            if let Some(block) = free {
                said.push(alike);
                let style = TextStyle::new(WORDS, Anchor::Start, drawn.ink());
                self.pen
                    .text(at(block.x + 2.0, block.y + WORDS - 1.0), &words, style);
            }
        }
    }

    /// Draws the single-line timeline with its labeled fault bands.
    pub fn thin(&mut self, bands: &[Band]) {
        let middle = self.lines.middle(0.0).y;
        for band in bands {
            let Some((from, to)) = self.stretch(band.from, band.to) else {
                continue;
            };
            let block = Rect::around(at(f64::midpoint(from, to), middle), to - from, 20.0);
            self.pen.rect(block, 0.0, Ink::NoSoft, Ink::None);
            let words = render(&band.what, self.wanted.lang);
            if width(&words, WORDS) + 12.0 < to - from {
                let style = TextStyle::new(WORDS, Anchor::Start, Ink::No);
                self.write(at(from + 6.0, middle + 4.0), &words, style);
            }
        }
        let ends = (self.lines.left, self.lines.right);
        self.pen.line(
            at(ends.0, middle),
            at(ends.1, middle),
            Ink::Soft,
            1.5,
            false,
        );
    }
}

/// A run of background messages from one sender, with its x range.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Fold {
    peer: Peer,
    from: f64,
    to: f64,
    count: usize,
}

/// Groups `(sender, x)` pairs, given in sending order, into runs.
fn folds(sent: impl Iterator<Item = (Peer, f64)>) -> Vec<Fold> {
    let mut folds: Vec<Fold> = Vec::new();
    for (peer, x) in sent {
        let last = folds.iter_mut().rev().find(|fold| fold.peer == peer);
        match last {
            Some(fold) if x - fold.to <= FOLD_GAP => {
                fold.to = x;
                fold.count += 1;
            }
            _ => folds.push(Fold {
                peer,
                from: x,
                to: x,
                count: 1,
            }),
        }
    }
    folds
}
