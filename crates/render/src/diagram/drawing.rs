//! Draws the layers of a space-time diagram: lifelines, shaded bands for faults, message arrows,
//! symbols for notable events (*markers*) and labels.
//!
//! *Background* messages are periodic ones, such as heartbeats.

use quorate_core::i18n::{format_duration, render, render_capitalized};
use quorate_core::ids::Endpoint;
use quorate_core::localized::LocalizedMsg;
use quorate_run::{LeaderTerm, endpoint_label};
use quorate_view::diagram::FaultInterval;
use quorate_view::diagram::spacetime::{DiagramEvent, MessageEdge};

use super::{DiagramConfig, DiagramOptions, MessageArrow};
use crate::diagram::spacetime::{BAND_HEIGHT, BAND_TOP, FOOTER_HEIGHT, Lifelines};
use crate::geometry::{Point, Rect, point};
use crate::picture::{Anchor, ColorToken, Picture, TextStyle};
use crate::text_metrics::text_width;

/// With more arrows than this, they are drawn thin and without heads.
const MAX_ARROWHEADS: usize = 400;
/// If there are more events than this, their dots and ticks are all omitted.
const MAX_EVENT_DOTS: usize = 1_500;
const MAX_LABELS: usize = 120;
/// The lifeline spacing needed to fit labels between the lines.
pub(crate) const MIN_PITCH_FOR_LABELS: f64 = 24.0;
const FONT_SIZE: f64 = 12.0;
/// Background messages from one sender are counted together while the gaps between them are at most
/// this many units.
const MAX_COLLAPSE_GAP: f64 = 30.0;

/// How prominently an arrow is drawn, in back-to-front order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Emphasis {
    Faint,
    Normal,
}

pub(crate) struct DiagramPainter<'a> {
    pub picture: &'a mut Picture,
    /// The areas that further text must not cover.
    pub occupied: Vec<Rect>,
    pub lifelines: Lifelines,
    pub config: &'a DiagramConfig,
    pub options: DiagramOptions,
}

impl DiagramPainter<'_> {
    /// Draws text unless it would overlap something already placed. Returns whether it was drawn.
    fn try_draw_text(&mut self, baseline: Point, text: &str, style: TextStyle) -> bool {
        let width = text_width(text, style.size) + 6.0;
        let x = match style.anchor {
            Anchor::Start => baseline.x - 3.0,
            Anchor::Middle => baseline.x - width / 2.0,
            Anchor::End => baseline.x - width + 3.0,
        };
        let rect = Rect {
            x,
            y: baseline.y - style.size * 0.85,
            w: width,
            h: style.size,
        };
        let is_free = !self.occupied.iter().any(|other| other.overlaps(rect));
        if is_free {
            self.occupied.push(rect);
            self.picture.text(baseline, text, style);
        }
        is_free
    }

    /// Draws the lifelines, their names and the time axis.
    pub(crate) fn draw_grid(&mut self, services: &[(Endpoint, LocalizedMsg)]) {
        let lifelines = self.lifelines;
        let lang = self.options.lang;
        let labeled_endpoints = lifelines.labeled_endpoints();
        // Skip unnamed lines when they are so dense that they would merge into a gray block.
        for endpoint in lifelines.endpoints() {
            if lifelines.are_distinguishable() || labeled_endpoints.contains(&endpoint) {
                let y = lifelines.y(endpoint);
                self.picture.line(
                    point(lifelines.left, y),
                    point(lifelines.right, y),
                    ColorToken::Inactive,
                    1.0,
                );
            }
        }
        for endpoint in labeled_endpoints {
            let color = match endpoint {
                Endpoint::Node(_) => ColorToken::Muted,
                Endpoint::Client(_) => ColorToken::Client,
            };
            let name = if lifelines.left > 70.0 {
                let service = services.iter().find(|(service, _)| *service == endpoint);
                let name = service.map_or(endpoint_label(endpoint), |(_, name)| name.clone());
                render_capitalized(&name, lang)
            } else {
                endpoint.short_label()
            };
            let name_position = point(lifelines.left - 12.0, lifelines.y(endpoint) + 4.0);
            self.picture.text(
                name_position,
                &name,
                TextStyle::new(FONT_SIZE, Anchor::End, color),
            );
        }
        let (width, height) = self.config.dimensions;
        let max_ticks = ((lifelines.right - lifelines.left) / 80.0).max(2.0) as usize;
        for tick in self.config.window.ticks(max_ticks) {
            let x = lifelines.x(self.config.window, tick);
            let top = height - FOOTER_HEIGHT + 1.0;
            self.picture
                .line(point(x, top), point(x, top + 4.0), ColorToken::Border, 1.0);
        }
        for tick in self.config.window.ticks(max_ticks) {
            let name = format_duration(tick, lang);
            // Keep the first and last tick labels inside the picture.
            let half = text_width(&name, FONT_SIZE) / 2.0 + 5.0;
            let x = lifelines.x(self.config.window, tick);
            let baseline = point(x.clamp(half, (width - half).max(half)), height - 5.0);
            self.try_draw_text(
                baseline,
                &name,
                TextStyle::new(FONT_SIZE, Anchor::Middle, ColorToken::Muted),
            );
        }
    }

    /// Draws the intervals during which a fault was active.
    pub(crate) fn draw_fault_bands(&mut self, bands: &[FaultInterval]) {
        for band in bands {
            let Some((from, to)) = self
                .lifelines
                .x_range(self.config.window, band.from, band.to)
            else {
                continue;
            };
            let (y, h) = match band.endpoint {
                Some(endpoint) => (
                    self.lifelines.y(endpoint),
                    2.0 * self.lifelines.marker_radius(),
                ),
                None => (BAND_TOP + BAND_HEIGHT / 2.0, BAND_HEIGHT),
            };
            let rect = Rect::from_center(point(f64::midpoint(from, to), y), to - from, h);
            self.picture
                .rect(rect, 0.0, ColorToken::DangerSoft, ColorToken::None);
            if band.endpoint.is_some() {
                self.picture
                    .dashed_line(point(from, y), point(to, y), ColorToken::Danger, 1.0);
            } else {
                let text = render_capitalized(&band.description, self.options.lang);
                let style = TextStyle::new(FONT_SIZE, Anchor::Start, ColorToken::Danger);
                self.try_draw_text(point(from + 12.0, BAND_TOP - 3.5), &text, style);
            }
        }
    }

    /// Colors a node's lifeline by term while it is the leader.
    pub(crate) fn draw_leader_terms(&mut self, leader_terms: &[LeaderTerm]) {
        for leader_term in leader_terms {
            if let Some((from, to)) =
                self.lifelines
                    .x_range(self.config.window, leader_term.from, leader_term.to)
            {
                let y = self.lifelines.y(Endpoint::Node(leader_term.leader));
                let width = (self.lifelines.marker_radius() * 0.6).min(2.5);
                self.picture.line(
                    point(from, y),
                    point(to, y),
                    ColorToken::for_term(leader_term.term),
                    width,
                );
            }
        }
    }

    /// Draws collapsed background messages as counts on their senders' lifelines.
    pub(crate) fn draw_background_counts(&mut self, messages: &[MessageEdge]) {
        let background = messages.iter().filter(|message| message.arrow.background);
        let sent = background.map(|message| {
            let x = self.lifelines.x(self.config.window, message.arrow.sent_at);
            (message.arrow.from, x)
        });
        for burst in group_into_bursts(sent.filter(|(_, x)| *x >= self.lifelines.left)) {
            let y = self.lifelines.y(burst.endpoint) + 5.0;
            let to = burst.to.max(burst.from + 2.0);
            self.picture.line(
                point(burst.from, y),
                point(to, y),
                ColorToken::Inactive,
                2.0,
            );
            if self.lifelines.pitch() >= MIN_PITCH_FOR_LABELS {
                let text = format!("×{}", burst.count);
                let style = TextStyle::new(FONT_SIZE, Anchor::Start, ColorToken::Muted);
                self.try_draw_text(point(to + 4.0, y + 8.0), &text, style);
            }
        }
    }

    pub(crate) fn draw_arrows(&mut self, arrows: &[MessageArrow]) {
        let is_crowded = arrows.len() > MAX_ARROWHEADS;
        // Sorting by emphasis and color puts thin lines at the back and lets equal lines merge into
        // one shape.
        let mut strokes: Vec<(Emphasis, ColorToken, &MessageArrow)> = arrows
            .iter()
            .map(|arrow| {
                let emphasis = if is_crowded || arrow.message.arrow.background {
                    Emphasis::Faint
                } else {
                    Emphasis::Normal
                };
                (emphasis, arrow.color(), arrow)
            })
            .collect();
        strokes.sort_by_key(|(emphasis, color, _)| (*emphasis, *color));
        for (emphasis, color, arrow) in &strokes {
            match emphasis {
                Emphasis::Faint => self.picture.line(arrow.from, arrow.to, *color, 0.9),
                Emphasis::Normal => self.picture.line(arrow.from, arrow.to, *color, 1.6),
            }
        }
        for (_, _, arrow) in strokes
            .iter()
            .filter(|(_, _, arrow)| arrow.end_visible && arrow.message.arrow.lost)
        {
            self.picture.cross(arrow.to, 4.0, ColorToken::Danger);
            self.occupied.push(Rect::from_center(arrow.to, 9.0, 9.0));
        }
        for (emphasis, color, arrow) in strokes {
            if emphasis != Emphasis::Faint && arrow.end_visible && !arrow.message.arrow.lost {
                self.picture.arrowhead(arrow.from, arrow.to, 7.0, color);
            }
        }
    }

    /// Draws a timer as a tick across its lifeline, and any other event as a dot.
    pub(crate) fn draw_events(&mut self, events: &[DiagramEvent]) {
        if events.len() > MAX_EVENT_DOTS || self.lifelines.marker_radius() <= 3.0 {
            return;
        }
        for event in events {
            let x = self.lifelines.x(self.config.window, event.at);
            let position = point(x, self.lifelines.y(event.endpoint));
            if event.is_timer {
                let half = point(0.0, 5.0);
                self.picture
                    .line(position - half, position + half, ColorToken::Muted, 1.6);
            } else {
                self.picture
                    .circle(position, 2.2, ColorToken::Muted, ColorToken::None, 0.0);
            }
        }
    }

    /// Labels each arrow at the upper right of its middle, unless other text is already there.
    pub(crate) fn draw_labels(&mut self, arrows: &[MessageArrow], labels: &[LocalizedMsg]) {
        let candidates = arrows
            .iter()
            .filter(|arrow| !arrow.message.arrow.background);
        let mut labeled = Vec::new();
        for arrow in candidates {
            // A broadcast is labeled only once.
            let message = &arrow.message;
            let broadcast_key = (message.arrow.from, message.arrow.sent_at, message.label);
            if labeled.len() >= MAX_LABELS || labeled.contains(&broadcast_key) {
                continue;
            }
            let Some(label) = labels.get(usize::from(message.label)) else {
                continue;
            };
            let text = render(label, self.options.lang);
            let baseline = arrow.from.lerp(arrow.to, 0.5) + point(7.0, -6.0);
            let span = self.lifelines.left..self.lifelines.right - text_width(&text, FONT_SIZE);
            let style = TextStyle::new(FONT_SIZE, Anchor::Start, arrow.color());
            if span.contains(&baseline.x) && self.try_draw_text(baseline, &text, style) {
                labeled.push(broadcast_key);
            }
        }
    }
}

/// Background messages sent in quick succession by one sender, with their x range.
#[derive(Clone, Copy, PartialEq, Debug)]
struct MessageBurst {
    endpoint: Endpoint,
    from: f64,
    to: f64,
    count: usize,
}

/// Groups `(sender, x)` pairs, given in sending order, into bursts.
fn group_into_bursts(sent: impl Iterator<Item = (Endpoint, f64)>) -> Vec<MessageBurst> {
    let mut bursts: Vec<MessageBurst> = Vec::new();
    for (endpoint, x) in sent {
        let last = bursts
            .iter_mut()
            .rev()
            .find(|burst| burst.endpoint == endpoint);
        match last {
            Some(burst) if x - burst.to <= MAX_COLLAPSE_GAP => {
                burst.to = x;
                burst.count += 1;
            }
            _ => bursts.push(MessageBurst {
                endpoint,
                from: x,
                to: x,
                count: 1,
            }),
        }
    }
    bursts
}
