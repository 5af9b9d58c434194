//! Paints a space-time diagram on its canvas, throttling redraws during playback.
//!
//! Background messages are periodic ones, such as heartbeats. A step is the index of an event.

use quorate_core::i18n::{Lang, TextKey, format_duration, render};
use quorate_core::msg;
use quorate_render::diagram::spacetime::DiagramSize;
use quorate_render::diagram::timescale::TimeWindow;
use quorate_render::diagram::{Diagram, DiagramHit, DiagramOptions};
use quorate_render::geometry::Point;
use quorate_render::interaction::hit::HitTarget;
use quorate_run::{Run, endpoint_label};
use quorate_view::spacetime::{CausalCone, Spacetime, causal_cone, spacetime};
use quorate_view::{EventSummary, message_detail, retained_event, timeline};
use web_sys::{Element, HtmlElement};

use super::axis::TimeAxis;
use super::horizontal_mover::HorizontalMover;
use super::recorded_history::RecordedLanesData;
use crate::browser::canvas::{Palette, Surface};

/// Minimum interval between redraws during playback. Only the cursor moves on every frame.
const REDRAW_INTERVAL_MS: f64 = 90.0;
/// The interval between redraws is also at least this many times the duration of the last redraw.
const REDRAW_COST_FACTOR: f64 = 20.0;
/// Until the cursor has moved this far, little is new and the redraw waits [`SMALL_MOVE_DELAY_MS`] longer.
const SMALL_MOVE_PX: f64 = 8.0;
const SMALL_MOVE_DELAY_MS: f64 = 600.0;
/// During playback the cursor moves in steps of this size, which halves the work imperceptibly.
const CURSOR_STEP_PX: f64 = 1.5;
/// Hit tolerance for the mouse, in diagram units.
pub(crate) const MOUSE_TOLERANCE: f64 = 8.0;

/// The selected event and the sizes of its causal past and future.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct SelectedEvent {
    pub event: EventSummary,
    /// The number of events that happened before the selected one.
    pub past_count: usize,
    /// The number of events that happened after the selected one.
    pub future_count: usize,
}

/// Diagram state that the surrounding Yew components display.
#[derive(Clone, PartialEq, Default)]
pub(crate) struct DiagramInfo {
    pub selected: Option<SelectedEvent>,
    /// Every non-background message kind seen so far, in order of appearance.
    pub kinds: Vec<TextKey>,
    pub has_background: bool,
    /// Message kinds that the user has filtered out.
    pub hidden: Vec<TextKey>,
    /// Background messages are drawn individually instead of as counts.
    pub expand_background: bool,
    pub recorded: RecordedLanesData,
}

/// The DOM elements of a mounted diagram.
pub(crate) struct DiagramElements {
    pub root: Element,
    pub surface: Surface,
    /// A separate layer for highlights, which change with every pointer move.
    pub highlight: Option<Surface>,
    /// The cursor and the shading over the future.
    pub cursor: Option<HorizontalMover>,
    pub tooltip: HtmlElement,
}

/// The inputs of the last redraw.
#[derive(Clone, Copy, PartialEq)]
struct PaintKey {
    /// The run's change counter.
    revision: u64,
    window: TimeWindow,
    /// The change counter for everything other than the run.
    generation: u64,
}

#[derive(Default)]
pub(crate) struct DiagramPainter {
    pub elements: Option<DiagramElements>,
    pub axis: TimeAxis,
    pub palette: Palette,
    pub lang: Lang,
    pub info: DiagramInfo,
    /// The step number of the selected event.
    pub selected: Option<u64>,
    causal_cone: Option<CausalCone>,
    pub diagram: Diagram,
    /// The element hovered in the diagram.
    pub hover: Option<DiagramHit>,
    pub pointer: Option<Point>,
    /// The element hovered on the stage.
    pub stage_hover: Option<HitTarget>,
    /// Incremented whenever something other than the run changes.
    generation: u64,
    /// The inputs of the last redraw.
    painted: Option<PaintKey>,
    highlight_is_stale: bool,
    /// The earliest time of the next redraw during playback.
    due_ms: f64,
    /// The cursor's x position at the last redraw, in pixels.
    drawn_cursor_px: f64,
    /// The cursor's last x position and visibility.
    cursor_state: Option<(f64, bool)>,
}

impl DiagramPainter {
    /// Forces a redraw after a change to something other than the run.
    pub(crate) fn invalidate(&mut self) {
        self.generation += 1;
        self.cursor_state = None;
    }

    pub(crate) fn invalidate_highlight(&mut self) {
        self.highlight_is_stale = true;
    }

    /// Paints the run at its cursor. `clock` returns wall-clock milliseconds.
    pub(crate) fn paint(&mut self, run: &Run, clock: impl Fn() -> f64) {
        let cursor_moved = self.axis.follow(run);
        if self.elements.is_none() || self.axis.size_px.0 == 0.0 {
            return;
        }
        let key = PaintKey {
            revision: run.revision(),
            window: self.axis.window,
            generation: self.generation,
        };
        let only_run_changed = self.painted.is_some_and(|painted| {
            (painted.window, painted.generation) == (key.window, key.generation)
        });
        let start_ms = clock();
        let cursor = self.axis.lines().x(self.axis.window, self.axis.now) * self.axis.scale;
        let is_near = (cursor - self.drawn_cursor_px).abs() < SMALL_MOVE_PX;
        let due_ms = self.due_ms + if is_near { SMALL_MOVE_DELAY_MS } else { 0.0 };
        let is_throttled = cursor_moved && only_run_changed && start_ms < due_ms;
        if self.painted != Some(key) && !is_throttled {
            self.painted = Some(key);
            self.draw(run);
            let cost = clock() - start_ms;
            self.due_ms = start_ms + REDRAW_INTERVAL_MS.max(cost * REDRAW_COST_FACTOR);
            self.drawn_cursor_px = cursor;
            self.highlight_is_stale = true;
        }
        if std::mem::take(&mut self.highlight_is_stale) {
            self.paint_highlight(run);
        }
        self.place_cursor(cursor_moved);
    }

    fn draw(&mut self, run: &Run) {
        self.causal_cone = self.selected.and_then(|step| causal_cone(run, step));
        let config = self.axis.config();
        let TimeWindow { from, to } = config.window;
        let content = match config.size {
            DiagramSize::SingleLine => Spacetime {
                timeline: timeline(run, from, to),
                ..Spacetime::default()
            },
            DiagramSize::Large => spacetime(run, from, to),
        };
        if config.size == DiagramSize::Large {
            self.info.recorded = RecordedLanesData::new(run, config, self.axis.scale);
            for edge in &content.edges {
                self.info.has_background |= edge.arrow.background;
                if !edge.arrow.background && !self.info.kinds.contains(&edge.kind) {
                    self.info.kinds.push(edge.kind);
                }
            }
            self.info.selected = self.causal_cone.as_ref().and_then(|causal_cone| {
                Some(SelectedEvent {
                    event: retained_event(run, causal_cone.step)?,
                    past_count: causal_cone.past_count,
                    future_count: causal_cone.future_count,
                })
            });
        }
        let options = DiagramOptions {
            lang: self.lang,
            collapse_background: config.size == DiagramSize::Large && !self.info.expand_background,
            hidden_kinds: &self.info.hidden,
            causality: self.causal_cone.as_ref(),
        };
        self.diagram = Diagram::new(content, &config, options, &run.labels());
        // Markers (the symbols for notable events) are identified by an index, which the redraw has
        // invalidated.
        if let Some(DiagramHit::Marker(_)) = self.hover {
            let marker = self
                .pointer
                .and_then(|p| self.diagram.marker_at(p, MOUSE_TOLERANCE));
            self.hover = marker.map(DiagramHit::Marker);
        }
        if let Some(elements) = &mut self.elements {
            let picture = &self.diagram.picture;
            elements
                .surface
                .show(picture, &self.palette, self.axis.scale);
            // Exposed for tests and benchmarks.
            let count = self.diagram.arrows.len().to_string();
            elements.root.set_attribute("data-arrows", &count).ok();
        }
    }

    fn place_cursor(&mut self, cursor_moved: bool) {
        let lines = self.axis.lines();
        let x = lines.x(self.axis.window, self.axis.now);
        let visible = (lines.left - 1.0..=lines.right + 1.0).contains(&x);
        let step = if cursor_moved { CURSOR_STEP_PX } else { 0.0 };
        let is_unchanged = |(last_x, was_visible): (f64, bool)| {
            (x - last_x).abs() * self.axis.scale <= step && was_visible == visible
        };
        if self.cursor_state.is_some_and(is_unchanged) {
            return;
        }
        if let Some(cursor) = self
            .elements
            .as_ref()
            .and_then(|elements| elements.cursor.as_ref())
        {
            cursor.move_to(x.clamp(lines.left, lines.right.max(lines.left)) * self.axis.scale);
            if self.cursor_state.map(|(_, was_visible)| was_visible) != Some(visible) {
                cursor.set_visible(visible);
            }
        }
        self.cursor_state = Some((x, visible));
    }

    /// Paints the hover highlight and updates the tooltip.
    fn paint_highlight(&mut self, run: &Run) {
        let text = self.pointer.and_then(|_| self.tooltip_text(run));
        let Some(elements) = &mut self.elements else {
            return;
        };
        if let Some(highlight) = &mut elements.highlight {
            let picture = self
                .diagram
                .highlight(&self.axis.config(), self.hover, self.stage_hover);
            highlight.show(&picture, &self.palette, self.axis.scale);
        }
        elements.tooltip.set_hidden(text.is_none());
        if let (Some(text), Some(pointer)) = (text, self.pointer) {
            elements.tooltip.set_text_content(Some(&text));
            let half = f64::from(elements.tooltip.offset_width()) / 2.0;
            let position = pointer * self.axis.scale;
            let left = position
                .x
                .clamp(half, (self.axis.size_px.0 - half).max(half));
            let style = elements.tooltip.style();
            for (name, pixels) in [("left", left), ("top", position.y)] {
                style.set_property(name, &format!("{pixels:.0}px")).ok();
            }
        }
    }

    fn tooltip_text(&self, run: &Run) -> Option<String> {
        let lang = self.lang;
        let (at, description) = match self.hover? {
            DiagramHit::Event(event) => {
                let event = retained_event(run, event.step)?;
                (event.at, event.description)
            }
            DiagramHit::Marker(marker) => {
                let (_, marker) = self.diagram.markers.get(marker)?;
                (marker.position.at, marker.description.clone())
            }
            DiagramHit::Message(edge) => {
                let message = message_detail(run, edge.arrow.message)?;
                let label = msg!(
                    "diagram.message",
                    message = message.view.label,
                    from = endpoint_label(message.key.from),
                    to = endpoint_label(message.key.to),
                    sent = message.sent_at,
                    due = message.due
                );
                return Some(render(&label, lang));
            }
            DiagramHit::Lifeline(_) => return None,
        };
        Some(format!(
            "{} · {}",
            format_duration(at, lang),
            render(&description, lang)
        ))
    }
}
