//! Paints a space-time diagram on its canvas, throttling redraws during playback.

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

/// Minimum interval between redraws during playback. Only the cursor moves on every frame.
const PERIOD_MS: f64 = 90.0;
/// The interval is also at least this multiple of the last redraw's duration.
const TIMES_ITS_COST: f64 = 20.0;
/// Until the cursor has moved this far, little is new and the redraw waits [`NEAR_MS`] longer.
const NEAR: f64 = 8.0;
const NEAR_MS: f64 = 600.0;
/// During playback the cursor moves in steps of this size, which halves the work imperceptibly.
const STEP: f64 = 1.5;
/// Hit tolerance for the mouse, in diagram units.
pub const MOUSE: f64 = 8.0;

/// The selected event and the sizes of its causal past and future.
#[derive(Clone, PartialEq, Debug)]
pub struct Chosen {
    pub event: EventLine,
    pub led: usize,
    pub followed: usize,
}

/// Diagram state that the surrounding Yew components display.
#[derive(Clone, PartialEq, Default)]
pub struct Told {
    pub chosen: Option<Chosen>,
    /// Every non-background message kind seen so far, in order of appearance.
    pub kinds: Vec<TextKey>,
    pub any_background: bool,
    /// Message kinds that the user has filtered out.
    pub hidden: Vec<TextKey>,
    /// Background messages are drawn individually instead of as counts.
    pub unfolded: bool,
    pub lanes: LanesShown,
    pub real: RealShown,
}

/// The DOM elements of a mounted diagram.
pub struct Parts {
    pub root: Element,
    pub surface: Surface,
    /// A separate layer for highlights, which change with every pointer move.
    pub under: Option<Surface>,
    /// The cursor and the shading over the future.
    pub cursor: Option<Glide>,
    pub tip: HtmlElement,
}

/// The inputs of the last redraw.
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
    /// The step number of the selected event.
    pub chosen: Option<u64>,
    causes: Option<Causes>,
    pub diagram: Diagram,
    /// The element hovered in the diagram.
    pub hover: Option<Found>,
    pub pointer: Option<Point>,
    /// The element hovered on the stage.
    pub lit: Option<Target>,
    /// Incremented whenever something other than the run changes.
    look: u64,
    painted: Option<Painted>,
    pointed_is_stale: bool,
    /// The earliest time of the next redraw during playback.
    due_ms: f64,
    /// The cursor's x position at the last redraw, in pixels.
    drawn_at: f64,
    /// The cursor's last x position and visibility.
    placed: Option<(f64, bool)>,
}

impl Painter {
    /// Forces a redraw after a change to something other than the run.
    pub fn soil(&mut self) {
        self.look += 1;
        self.placed = None;
    }

    pub fn soil_pointed(&mut self) {
        self.pointed_is_stale = true;
    }

    /// Paints the run at its cursor. `clock` returns wall-clock milliseconds.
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
        // Markers are identified by index, which the redraw has invalidated.
        if let Some(Found::Mark(_)) = self.hover {
            let mark = self.pointer.and_then(|p| self.diagram.mark_at(p, MOUSE));
            self.hover = mark.map(Found::Mark);
        }
        if let Some(parts) = &mut self.parts {
            let picture = &self.diagram.picture;
            parts.surface.show(picture, &self.palette, self.axis.unit);
            // Exposed for tests and benchmarks.
            let count = self.diagram.ways.len().to_string();
            parts.root.set_attribute("data-shown", &count).ok();
        }
    }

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

    /// Paints the hover highlight and updates the tooltip.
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
