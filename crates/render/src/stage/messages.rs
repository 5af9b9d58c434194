//! Draws the objects that move between events: in-flight messages and election timers.
//!
//! Positions depend only on the run's cursor. State is kept between frames only as a cache.

use std::f64::consts::TAU;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Peer;
use quorate_core::localized::Say;
use quorate_protocols::view_model::Tone;
use quorate_run::Run;
use quorate_run::view_model::{Dot, MessageNo};

use crate::geometry::outline::{Arc, Form, Outline};
use crate::geometry::{Curve, Point, Rect, at};
use crate::layout::labels::{LABELLED_MAX, Room};
use crate::layout::{Arrangement, Disc, Plan};
use crate::picture::{Anchor, Ink, Paint, Picture, Shape, TextStyle};
use crate::text_metrics::width;

/// The radius of a message marker, in units.
pub const RADIUS: f64 = 7.5;
/// The relative size of background and queued messages.
const BACKGROUND: f64 = 0.5;
const LABEL_SIZE: f64 = 13.0;
/// Spacing of messages queued at a paused node.
const QUEUE_PITCH: f64 = 9.0;
const QUEUE_SHOWN: usize = 8;
/// With more messages than this, markers are drawn smaller.
const SMALL_FROM: usize = 400;
/// With more messages than this, all markers are squares, which render about three times as fast as
/// circles.
const SHAPED_MAX: usize = 1_500;

/// Every semantic color, in discriminant order.
const TONES: [Tone; 7] = [
    Tone::Plain,
    Tone::Accent,
    Tone::Yes,
    Tone::No,
    Tone::Wait,
    Tone::Dead,
    Tone::Client,
];

/// The context in which moving objects are drawn.
#[derive(Clone, Copy)]
pub struct Backdrop<'a> {
    pub plan: &'a Plan,
    /// Areas that labels must avoid.
    pub words: &'a [Rect],
    pub lang: Lang,
    /// Omits trails and ripples for users who prefer reduced motion.
    pub calm: bool,
    /// The selected message, which is labeled even if it normally would not be.
    pub selected: Option<MessageNo>,
}

impl Backdrop<'_> {
    pub fn over<'a>(&'a self, words: &'a [Rect]) -> Backdrop<'a> {
        Backdrop { words, ..*self }
    }
}

/// The layer of moving objects. Reuse it between frames to keep its buffers and label cache.
#[derive(Default)]
pub struct Flight {
    pub picture: Picture,
    /// The position of each message that has not been lost, for hit testing.
    pub places: Vec<(MessageNo, Point)>,
    dots: Vec<Dot>,
    /// Lazily rendered labels, indexed like the run's label table.
    labels: Vec<Label>,
    lang: Lang,
    room: Room,
    /// The `(sender, label index)` pairs already labeled in this frame.
    said: Vec<(Peer, u16)>,
}

#[derive(Default)]
struct Label {
    say: Option<Say>,
    text: String,
    width: f64,
}

/// A message with its path and current position.
struct Flying {
    dot: Dot,
    way: Curve,
    place: Point,
}

impl Flight {
    /// Redraws the layer for the run's current cursor.
    pub fn draw(&mut self, run: &Run, backdrop: Backdrop) {
        let frame = backdrop.plan.frame;
        (self.picture.width, self.picture.height) = (frame.width, frame.height);
        self.picture.shapes.clear();
        self.places.clear();
        run.dots(&mut self.dots);
        let is_plain = backdrop.plan.arrangement == Arrangement::Number;
        if is_plain {
            self.dots
                .retain(|dot| !dot.background && dot.lost.is_none());
        }
        for (node, left) in run.countdowns() {
            if let Some(disc) = backdrop.plan.node(node).filter(|_| !is_plain) {
                self.countdown(disc, left);
            }
        }
        let mut queues = Queues::default();
        let flying: Vec<Flying> = self
            .dots
            .iter()
            .filter_map(|dot| {
                let way = backdrop.plan.way(dot.from, dot.to)?;
                let place = place(backdrop.plan, dot, way, &mut queues);
                Some(Flying {
                    dot: *dot,
                    way,
                    place,
                })
            })
            .collect();
        let arriving = flying.iter().filter(|one| one.dot.lost.is_none());
        self.places
            .extend(arriving.map(|one| (one.dot.message, one.place)));
        if self.dots.len() > LABELLED_MAX {
            self.draw_swarm(&flying);
        } else {
            self.draw_each(&flying, backdrop);
            if !is_plain {
                self.refresh_labels(&run.labels(), backdrop.lang);
                self.write(&flying, backdrop);
            }
        }
    }

    /// Draws a large number of messages cheaply, batched by color and without labels.
    fn draw_swarm(&mut self, flying: &[Flying]) {
        let (lost, sound): (Vec<&Flying>, Vec<&Flying>) =
            flying.iter().partition(|one| one.dot.lost.is_some());
        let r = if sound.len() > SMALL_FROM { 2.6 } else { 4.0 };
        let mut by_tone = TONES.map(|_| Vec::new());
        for one in &sound {
            by_tone[one.dot.tone as usize].push(one.place);
        }
        for (tone, places) in TONES.into_iter().zip(by_tone) {
            let (form, size) = match sound.len() > SHAPED_MAX {
                true => (Form::Square, r),
                false => form(tone, r),
            };
            if !places.is_empty() {
                let marks = Outline::Marks(form, size, places);
                self.picture.draw(marks, Paint::fill(Ink::of(tone)));
            }
        }
        if !lost.is_empty() {
            let crosses = lost.iter().flat_map(|one| cross(one.place, r)).collect();
            self.picture
                .draw(Outline::Lines(crosses), Paint::line(Ink::No, 1.6));
        }
    }

    fn draw_each(&mut self, flying: &[Flying], backdrop: Backdrop) {
        if !backdrop.calm {
            for Flying { dot, way, .. } in flying {
                self.tail(dot, *way);
            }
        }
        // Keep messages smaller than nodes, especially in the tightly packed block tree layout.
        let part = if backdrop.plan.tree.is_some() {
            0.18
        } else {
            0.4
        };
        let r = RADIUS.min(backdrop.plan.radius() * part).max(3.2);
        for Flying { dot, place, .. } in flying {
            match dot.lost {
                Some(fresh) => self.lost(*place, fresh.into()),
                None => self.body(dot, *place, r),
            }
        }
    }

    /// Draws the remaining fraction of a node's election timeout as an arc inside its border.
    fn countdown(&mut self, disc: Disc, left: f64) {
        let r = disc.r * 0.82;
        if r < 8.0 || left <= 0.0 {
            return;
        }
        let arc = Arc {
            centre: disc.at,
            r,
            from: -TAU / 4.0,
            // An SVG arc whose endpoints coincide is not drawn, so stop short of a full turn.
            to: TAU * (left.min(0.999) - 0.25),
        };
        let paint = Paint::line(Ink::Wait, (disc.r * 0.07).max(1.5));
        self.picture.draw(Outline::Arc(arc), paint.faint(0.55));
    }

    /// Draws the part of the path that a message has covered.
    fn tail(&mut self, dot: &Dot, way: Curve) {
        if dot.background || dot.waiting {
            return;
        }
        let part = f64::from(dot.progress.clamp(0.0, 1.0));
        // A prefix of a quadratic Bézier curve is also quadratic (de Casteljau subdivision).
        let come = Curve {
            a: way.a,
            c: way.a.lerp(way.c, part),
            b: way.at(part),
        };
        let paint = Paint::line(ink(dot), 2.5).round();
        let fading = dot.lost.map_or(1.0, f64::from);
        self.picture
            .draw(Outline::Curve(come), paint.faint(0.34 * fading));
    }

    fn body(&mut self, dot: &Dot, place: Point, usual: f64) {
        let small = dot.background || dot.waiting;
        let r = if small { usual * BACKGROUND } else { usual };
        let opacity = if dot.background { 0.75 } else { 1.0 };
        let (form, size) = form(dot.tone, r);
        // A background-colored border separates the message from whatever it passes. Filling a
        // larger shape is much cheaper for the browser than stroking an outline.
        let rim = if small { 1.0 } else { r * 0.3 };
        let marks = [(form.grown(size, rim), Ink::Paper), (size, ink(dot))];
        for (size, ink) in marks {
            let mark = Outline::Marks(form, size, vec![place]);
            self.picture.draw(mark, Paint::fill(ink).faint(opacity));
        }
        let sign = if small {
            None
        } else {
            sign(dot.tone, place, r)
        };
        if let Some(sign) = sign {
            self.picture
                .draw(sign, Paint::line(Ink::Paper, r * 0.26).round());
        }
    }

    /// Draws the cross for a lost message. `fresh` falls from 1 to 0 as it fades out.
    fn lost(&mut self, place: Point, fresh: f64) {
        let fresh = fresh.clamp(0.0, 1.0);
        let cross = cross(place, 5.0 + 3.0 * (1.0 - fresh));
        for (ink, width) in [(Ink::Paper, 7.0), (Ink::No, 3.0)] {
            let paint = Paint::line(ink, width).round();
            self.picture
                .draw(Outline::Lines(cross.to_vec()), paint.faint(fresh.max(0.15)));
        }
    }

    /// Renders the labels of the current messages, unless they are already cached.
    fn refresh_labels(&mut self, says: &[Say], lang: Lang) {
        if self.lang != lang {
            self.lang = lang;
            self.labels.clear();
        }
        self.labels.resize_with(says.len(), Label::default);
        for dot in &self.dots {
            let place = usize::from(dot.label);
            let (Some(say), Some(label)) = (says.get(place), self.labels.get_mut(place)) else {
                continue;
            };
            if label.say.as_ref() != Some(say) {
                let text = render(say, lang);
                *label = Label {
                    say: Some(say.clone()),
                    width: width(&text, LABEL_SIZE) + 4.0,
                    text,
                };
            }
        }
    }

    /// Labels the messages where there is space.
    fn write(&mut self, flying: &[Flying], backdrop: Backdrop) {
        let plan = backdrop.plan;
        self.room.clear();
        for disc in &plan.nodes {
            let side = disc.r * 1.9;
            self.room.keep_free(Rect::around(disc.at, side, side));
        }
        for block in plan.clients.iter().chain(backdrop.words) {
            self.room.keep_free(*block);
        }
        for one in flying {
            self.room.keep_free(Rect::around(one.place, 12.0, 12.0));
        }
        self.said.clear();
        for Flying { dot, place, .. } in flying {
            let is_selected = backdrop.selected == Some(dot.message);
            let alike = (dot.from, dot.label);
            // Label a broadcast only once. Background and queued messages, and those in the block
            // tree layout, are labeled only when selected.
            let is_quiet =
                plan.tree.is_some() || dot.background || dot.waiting || self.said.contains(&alike);
            let label = self.labels.get(usize::from(dot.label));
            let Some(label) = label.filter(|_| is_selected || !is_quiet) else {
                continue;
            };
            let (room, bounds) = (&mut self.room, plan.frame.bounds());
            let Some(block) = room.place(*place, label.width, LABEL_SIZE + 3.0, bounds) else {
                continue;
            };
            self.said.push(alike);
            let style = TextStyle::new(LABEL_SIZE, Anchor::Start, ink(dot)).bold();
            let fresh = dot.lost.map_or(1.0, |fresh| f64::from(fresh).max(0.25));
            self.picture.shapes.push(Shape::Text {
                at: at(block.x + 2.0, block.y + LABEL_SIZE - 1.0),
                text: label.text.clone(),
                style: style.halo(4.0).faint(fresh),
            });
        }
    }
}

fn ink(dot: &Dot) -> Ink {
    match (dot.lost, dot.tone, dot.to) {
        (Some(_), ..) => Ink::No,
        // Votes are amber, since green is reserved for decisions.
        (None, Tone::Yes, Peer::Node(_)) => Ink::Wait,
        _ => Ink::of(dot.tone),
    }
}

/// Returns the marker shape and size for a semantic color.
fn form(tone: Tone, r: f64) -> (Form, f64) {
    match tone {
        Tone::No => (Form::Diamond, r * 1.25),
        Tone::Wait => (Form::Triangle, r * 1.25),
        Tone::Client => (Form::Square, r * 0.85),
        Tone::Plain => (Form::Circle, r * 0.8),
        Tone::Accent | Tone::Yes | Tone::Dead => (Form::Circle, r),
    }
}

/// Returns the symbol drawn inside a marker, if any.
fn sign(tone: Tone, place: Point, r: f64) -> Option<Outline> {
    let lines: &[[f64; 4]] = match tone {
        Tone::Yes => &[[-0.45, 0.02, -0.1, 0.38], [-0.1, 0.38, 0.48, -0.34]],
        Tone::No => &[[-0.34, -0.34, 0.34, 0.34], [0.34, -0.34, -0.34, 0.34]],
        Tone::Dead => &[[-0.45, 0.0, 0.45, 0.0]],
        Tone::Plain | Tone::Accent | Tone::Wait | Tone::Client => return None,
    };
    let end = |x: f64, y: f64| place.plus(at(x * r, y * r));
    let lines = lines.iter();
    let lines = lines.map(|[x, y, to_x, to_y]| (end(*x, *y), end(*to_x, *to_y)));
    Some(Outline::Lines(lines.collect()))
}

fn cross(p: Point, r: f64) -> [(Point, Point); 2] {
    let corner = |x: f64, y: f64| p.plus(at(x, y));
    [
        (corner(-r, -r), corner(r, r)),
        (corner(r, -r), corner(-r, r)),
    ]
}

/// Counts the queued messages placed so far at each peer. Nodes use indices below 128, and clients
/// the rest.
struct Queues([u8; 256]);

impl Default for Queues {
    fn default() -> Queues {
        Queues([0; 256])
    }
}

impl Queues {
    /// Returns the next free position in the peer's queue.
    fn take(&mut self, peer: Peer) -> usize {
        let slot = match peer {
            Peer::Node(node) => node.index(),
            Peer::Client(client) => 128 + client.index() % 128,
        };
        let place = self.0[slot];
        self.0[slot] = place.saturating_add(1);
        usize::from(place)
    }
}

/// Returns a message's position on its path, or in the queue of a paused node.
fn place(plan: &Plan, dot: &Dot, way: Curve, queues: &mut Queues) -> Point {
    if !dot.waiting {
        return way.at(f64::from(dot.progress.clamp(0.0, 1.0)));
    }
    let in_queue = queues.take(dot.to).min(QUEUE_SHOWN);
    let door = plan.place(dot.to).unwrap_or(way.b);
    let outwards = door.minus(plan.centre);
    // Extend the queue along the ring's tangent, where it covers nothing.
    let side = if outwards.length() < 1.0 {
        outwards.unit()
    } else {
        outwards.unit().left()
    };
    let first = door.plus(side.times(plan.radius() + 12.0));
    first.plus(side.times(QUEUE_PITCH * in_queue as f64))
}
