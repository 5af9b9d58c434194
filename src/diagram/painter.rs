//! Shows a diagram of the run on the page, and draws it anew when it has changed.

use quorate_core::i18n::{Lang, TextKey, render, span};
use quorate_core::say;
use quorate_render::diagram::spacetime::Size;
use quorate_render::diagram::timescale::Window;
use quorate_render::diagram::{Diagram, Found, Wanted};
use quorate_render::geometry::Point;
use quorate_render::interaction::hit::Target;
use quorate_run::Run;
use quorate_run::view_model::EventLine;
use quorate_run::view_model::spacetime::{Causes, Spacetime, peer_words};
use web_sys::{Element, HtmlElement};

use super::axis::TimeAxis;
use super::glide::Glide;
use super::lanes::LanesShown;
use super::recorded_history::RealShown;
use crate::browser::canvas::{Palette, Surface};

/// While playing, what happened is drawn anew this often, and the longer drawing takes, the less
/// often; only the cursor moves every frame.
const PERIOD_MS: f64 = 90.0;
const TIMES_ITS_COST: f64 = 20.0;
/// Until the cursor has come on by so many pixels, hardly anything is new, and it can wait for longer.
const NEAR: f64 = 8.0;
const NEAR_MS: f64 = 600.0;
/// While playing, the cursor goes in steps of so many pixels: half the work, and nobody sees it.
const STEP: f64 = 1.5;
/// How near to something a mouse has to be, in units.
pub const MOUSE: f64 = 8.0;

/// What is said about the event that was chosen.
#[derive(Clone, PartialEq, Debug)]
pub struct Chosen {
    pub event: EventLine,
    pub led: usize,
    pub followed: usize,
}

/// What the page around the diagram is about.
#[derive(Clone, PartialEq, Default)]
pub struct Told {
    pub chosen: Option<Chosen>,
    /// Every kind of message that was seen, in the order in which they came.
    pub kinds: Vec<TextKey>,
    pub any_background: bool,
    /// Kinds of messages that are not shown.
    pub hidden: Vec<TextKey>,
    /// Messages in the background are shown one by one, not counted.
    pub unfolded: bool,
    pub lanes: LanesShown,
    pub real: RealShown,
}

/// What a diagram consists of on the page.
pub struct Parts {
    pub root: Element,
    pub surface: Surface,
    /// For what is pointed at: it changes with every move of the pointer, and the rest does not.
    pub under: Option<Surface>,
    /// The cursor, with what lies over the time ahead of it.
    pub cursor: Option<Glide>,
    /// For words on what is pointed at.
    pub tip: HtmlElement,
}

/// What is painted now; anything else means painting anew.
#[derive(Clone, Copy, PartialEq)]
struct Painted {
    revision: u64,
    window: Window,
    look: u64,
}

#[derive(Default)]
pub struct Painter {
    pub parts: Option<Parts>,
    pub axis: TimeAxis,
    pub palette: Palette,
    pub lang: Lang,
    pub told: Told,
    pub chosen: Option<u64>,
    causes: Option<Causes>,
    pub diagram: Diagram,
    /// Pointed at here, and where the pointer is.
    pub hover: Option<Found>,
    pub pointer: Option<Point>,
    /// Pointed at on the stage.
    pub lit: Option<Target>,
    look: u64,
    painted: Option<Painted>,
    /// What is painted as pointed at no longer is.
    pointed_is_stale: bool,
    /// When it may be drawn again, and where the cursor was then.
    due_ms: f64,
    drawn_at: f64,
    /// Where the cursor is and whether it can be seen.
    placed: Option<(f64, bool)>,
}

impl Painter {
    /// Something other than the run has changed.
    pub fn soil(&mut self) {
        self.look += 1;
        self.placed = None;
    }

    pub fn soil_pointed(&mut self) {
        self.pointed_is_stale = true;
    }

    /// Paints the moment that the player shows.
    pub fn paint(&mut self, player: &Run, clock: impl Fn() -> f64) {
        let moves = self.axis.turn_to(player);
        if self.parts.is_none() || self.axis.pixels.0 == 0.0 {
            return;
        }
        let wanted = Painted {
            revision: player.revision(),
            window: self.axis.window,
            look: self.look,
        };
        let only_more = self
            .painted
            .is_some_and(|painted| (painted.window, painted.look) == (wanted.window, wanted.look));
        let began = clock();
        let cursor = self.axis.lines().x(self.axis.window, self.axis.now) * self.axis.unit;
        let is_near = (cursor - self.drawn_at).abs() < NEAR;
        let due_ms = self.due_ms + if is_near { NEAR_MS } else { 0.0 };
        let soon_enough = moves && only_more && began < due_ms;
        if self.painted != Some(wanted) && !soon_enough {
            self.painted = Some(wanted);
            self.draw(player);
            let cost = clock() - began;
            self.due_ms = began + PERIOD_MS.max(cost * TIMES_ITS_COST);
            self.drawn_at = cursor;
            self.pointed_is_stale = true;
        }
        if std::mem::take(&mut self.pointed_is_stale) {
            self.point_out(player);
        }
        self.place_cursor(moves);
    }

    fn draw(&mut self, player: &Run) {
        self.causes = self.chosen.and_then(|step| player.causes(step));
        let sheet = self.axis.sheet();
        let Window { from, to } = sheet.window;
        let content = match sheet.size {
            Size::Thin => Spacetime {
                timeline: player.timeline(from, to),
                ..Spacetime::default()
            },
            Size::Small | Size::Large => player.spacetime(from, to),
        };
        if sheet.size == Size::Large {
            self.told.real = RealShown::of(player, sheet, self.axis.unit);
            for way in &content.ways {
                self.told.any_background |= way.arrow.background;
                if !way.arrow.background && !self.told.kinds.contains(&way.kind) {
                    self.told.kinds.push(way.kind);
                }
            }
            self.told.chosen = self.causes.as_ref().and_then(|causes| {
                Some(Chosen {
                    event: player.event(causes.step)?,
                    led: causes.led,
                    followed: causes.followed,
                })
            });
        } else {
            self.told.lanes = LanesShown::of(player, sheet, self.axis.unit);
        }
        let wanted = Wanted {
            lang: self.lang,
            folded: sheet.size == Size::Large && !self.told.unfolded,
            hidden: &self.told.hidden,
            causes: self.causes.as_ref(),
        };
        self.diagram = Diagram::new(content, &sheet, wanted, &player.labels());
        // A mark is known by its place among the marks, and these are others now.
        if let Some(Found::Mark(_)) = self.hover {
            let mark = self.pointer.and_then(|p| self.diagram.mark_at(p, MOUSE));
            self.hover = mark.map(Found::Mark);
        }
        if let Some(parts) = &mut self.parts {
            let picture = &self.diagram.picture;
            parts.surface.show(picture, &self.palette, self.axis.unit);
            // For tests and measurements.
            let count = self.diagram.ways.len().to_string();
            // The name is valid.
            parts.root.set_attribute("data-shown", &count).ok();
        }
    }

    /// Puts the cursor where the moment shown is.
    fn place_cursor(&mut self, moves: bool) {
        let lines = self.axis.lines();
        let x = lines.x(self.axis.window, self.axis.now);
        let shown = (lines.left - 1.0..=lines.right + 1.0).contains(&x);
        let step = if moves { STEP } else { 0.0 };
        let near = |(at, was): (f64, bool)| (x - at).abs() * self.axis.unit <= step && was == shown;
        if self.placed.is_some_and(near) {
            return;
        }
        if let Some(cursor) = self.parts.as_ref().and_then(|parts| parts.cursor.as_ref()) {
            cursor.move_to(x.clamp(lines.left, lines.right.max(lines.left)) * self.axis.unit);
            if self.placed.map(|(_, was)| was) != Some(shown) {
                cursor.show(shown);
            }
        }
        self.placed = Some((x, shown));
    }

    /// Shows what is pointed at, here or on the stage, and says what it is.
    fn point_out(&mut self, player: &Run) {
        let words = self.pointer.and_then(|_| self.words(player));
        let Some(parts) = &mut self.parts else { return };
        if let Some(under) = &mut parts.under {
            let pointed = self
                .diagram
                .pointed(&self.axis.sheet(), self.hover, self.lit);
            under.show(&pointed, &self.palette, self.axis.unit);
        }
        parts.tip.set_hidden(words.is_none());
        if let (Some(words), Some(pointer)) = (words, self.pointer) {
            parts.tip.set_text_content(Some(&words));
            let half = f64::from(parts.tip.offset_width()) / 2.0;
            let place = pointer.times(self.axis.unit);
            let left = place.x.clamp(half, (self.axis.pixels.0 - half).max(half));
            let style = parts.tip.style();
            for (name, pixels) in [("left", left), ("top", place.y)] {
                // The names and values are valid.
                style.set_property(name, &format!("{pixels:.0}px")).ok();
            }
        }
    }

    fn words(&self, player: &Run) -> Option<String> {
        let lang = self.lang;
        let (at, what) = match self.hover? {
            Found::Event(spot) => {
                let event = player.event(spot.step)?;
                (event.at, event.what)
            }
            Found::Mark(mark) => {
                let (_, mark) = self.diagram.marks.get(mark)?;
                (mark.moment.at, mark.what.clone())
            }
            Found::Way(way) => {
                let message = player.message(way.arrow.message)?;
                let say = say!(
                    "diagram.way",
                    what = message.face.label,
                    from = peer_words(message.key.from),
                    to = peer_words(message.key.to),
                    sent = message.sent,
                    due = message.due
                );
                return Some(render(&say, lang));
            }
            Found::Line(_) => return None,
        };
        Some(format!("{} · {}", span(at, lang), render(&what, lang)))
    }
}
