//! The space-time (Lamport) diagram of a run.
//!
//! The timeline below the stage, the full-size diagram and the SVG export all use this module.
//!
//! A *step* is the index of an event in the run. A *marker* is a symbol for a notable event, such
//! as a crash or an election.

mod drawing;
mod markers;
pub mod spacetime;
pub mod timescale;

use quorate_core::i18n::{Lang, TextKey};
use quorate_core::ids::Endpoint;
use quorate_core::localized::LocalizedMsg;
use quorate_view::spacetime::{CausalCone, CausalRelation, DiagramEvent, MessageEdge, Spacetime};
use quorate_view::{MarkerKind, Timeline, TimelineMarker};

use crate::geometry::{Point, Rect, distance_to_segment, point};
use crate::interaction::hit::HitTarget;
use crate::picture::{ColorToken, Picture};
use drawing::{DiagramPainter, MIN_PITCH_FOR_LABELS};
use spacetime::{DiagramSize, Lifelines};
use timescale::TimeWindow;

/// The size, participants and time range of a diagram.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct DiagramConfig {
    pub size: DiagramSize,
    /// Width and height, in logical units.
    pub dimensions: (f64, f64),
    pub nodes: usize,
    /// The number of clients.
    pub clients: usize,
    pub window: TimeWindow,
}

impl DiagramConfig {
    pub fn lifelines(&self) -> Lifelines {
        Lifelines::new(self.size, self.dimensions, self.nodes, self.clients)
    }
}

/// Display options for a diagram.
#[derive(Clone, Copy, Default)]
pub struct DiagramOptions<'a> {
    pub lang: Lang,
    /// Whether background messages, such as heartbeats, are shown as counts instead of arrows.
    pub collapse_background: bool,
    /// Message kinds to omit.
    pub hidden_kinds: &'a [TextKey],
    /// The happens-before relation to the selected event, if any.
    pub causality: Option<&'a CausalCone>,
}

impl DiagramOptions<'_> {
    fn is_shown(&self, message: &MessageEdge) -> bool {
        // Messages that the selected event sent or received are never collapsed.
        let touches_selection = |causality: &CausalCone| {
            message.send_step == causality.step || message.receive_step == Some(causality.step)
        };
        (!self.collapse_background
            || !message.arrow.background
            || self.causality.is_some_and(touches_selection))
            && !self.hidden_kinds.contains(&message.kind)
    }

    fn event_relation(&self, endpoint: Endpoint, step: u64) -> Option<CausalRelation> {
        self.causality
            .map(|causality| causality.relation(endpoint, step))
    }

    /// Classifies a message as happening before, after or concurrently with the selected event.
    fn message_relation(&self, message: &MessageEdge) -> Option<CausalRelation> {
        let sent = self.event_relation(message.arrow.from, message.send_step)?;
        let received = message
            .receive_step
            .and_then(|step| self.event_relation(message.arrow.to, step));
        Some(match (sent, received) {
            (_, Some(CausalRelation::Before | CausalRelation::Selected)) => CausalRelation::Before,
            (CausalRelation::After | CausalRelation::Selected, _) => CausalRelation::After,
            _ => CausalRelation::Concurrent,
        })
    }
}

/// The result of hit testing a diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum DiagramHit {
    Event(DiagramEvent),
    Message(MessageEdge),
    /// An index into [`Diagram::markers`].
    Marker(usize),
    /// The name at the start of a lifeline.
    Lifeline(Endpoint),
}

/// A message arrow, clipped to the visible time range.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct MessageArrow {
    pub from: Point,
    pub to: Point,
    pub message: MessageEdge,
    /// Whether the arrow ends within the visible range.
    end_visible: bool,
}

/// A drawn diagram, with the positions needed for hit testing.
#[derive(Clone, Debug, Default)]
pub struct Diagram {
    pub picture: Picture,
    pub arrows: Vec<MessageArrow>,
    pub events: Vec<(Point, DiagramEvent)>,
    /// The position of each timeline event, such as a crash or an election.
    pub markers: Vec<(Point, TimelineMarker)>,
}

impl Diagram {
    /// Draws a diagram. `labels` is the table that the messages' label indices refer to.
    pub fn new(
        content: Spacetime,
        config: &DiagramConfig,
        options: DiagramOptions<'_>,
        labels: &[LocalizedMsg],
    ) -> Diagram {
        let lifelines = config.lifelines();
        let x = |time| lifelines.x(config.window, time);
        let marker_position = |marker: &TimelineMarker| match marker.endpoint {
            _ if config.size == DiagramSize::SingleLine => {
                lifelines.on_single_line(x(marker.position.at))
            }
            Some(endpoint) => point(x(marker.position.at), lifelines.y(endpoint)),
            // Markers that concern the whole cluster go above the lifelines, before the label of
            // their fault.
            None => point(x(marker.position.at), 7.0),
        };
        let Timeline {
            markers,
            faults,
            leader_terms,
        } = content.timeline;
        let markers = markers.into_iter();
        let markers = markers
            .filter(|marker| config.size != DiagramSize::SingleLine || is_key_marker(marker.kind));
        let events = content.events.into_iter();
        let events = events.filter(|_| config.size == DiagramSize::Large);
        let arrows = content
            .edges
            .iter()
            .filter(|message| options.is_shown(message));
        let mut diagram = Diagram {
            picture: Picture::new(config.dimensions.0, config.dimensions.1, ""),
            arrows: arrows
                .filter_map(|message| MessageArrow::new(*message, &lifelines, config.window))
                .collect(),
            events: events
                .map(|event| (point(x(event.at), lifelines.y(event.endpoint)), event))
                .collect(),
            markers: markers
                .map(|marker| (marker_position(&marker), marker))
                .collect(),
        };
        markers::remove_hidden(&mut diagram.markers);
        let mut painter = DiagramPainter {
            picture: &mut diagram.picture,
            occupied: Vec::new(),
            lifelines,
            config,
            options,
        };
        if config.size == DiagramSize::SingleLine {
            painter.draw_single_line(&faults);
        } else {
            // Reserve space for the markers first. Labels use what is left.
            for (marker_position, _) in &diagram.markers {
                painter
                    .occupied
                    .push(Rect::from_center(*marker_position, 13.0, 13.0));
            }
            painter.draw_grid(&content.services);
            painter.draw_fault_bands(&faults);
            painter.draw_leader_terms(&leader_terms);
            if options.collapse_background && !content.is_sampled {
                painter.draw_background_counts(&content.edges);
            }
            painter.draw_arrows(&diagram.arrows);
            painter.draw_events(&diagram.events);
        }
        for (marker_position, marker) in &diagram.markers {
            painter.draw_marker(*marker_position, marker);
        }
        if lifelines.pitch() >= MIN_PITCH_FOR_LABELS {
            painter.draw_labels(&diagram.arrows, labels);
        }
        diagram
    }

    /// Returns the index of the nearest marker within `tolerance` of `p`.
    pub fn marker_at(&self, p: Point, tolerance: f64) -> Option<usize> {
        nearest(
            self.markers
                .iter()
                .map(|(position, _)| position.distance(p)),
            tolerance,
        )
    }

    /// Returns the object at `p`. Events take priority over markers, and markers over messages.
    pub fn hit_test(&self, lifelines: &Lifelines, p: Point, tolerance: f64) -> Option<DiagramHit> {
        if p.x < lifelines.left - tolerance {
            let mut endpoints = lifelines.endpoints();
            let line = endpoints.find(|endpoint| (lifelines.y(*endpoint) - p.y).abs() <= 9.0);
            return line.map(DiagramHit::Lifeline);
        }
        let events = self.events.iter().map(|(position, _)| position.distance(p));
        let arrows = self
            .arrows
            .iter()
            .map(|arrow| distance_to_segment(p, arrow.from, arrow.to));
        nearest(events, tolerance)
            .map(|index| DiagramHit::Event(self.events[index].1))
            .or_else(|| self.marker_at(p, tolerance).map(DiagramHit::Marker))
            .or_else(|| {
                nearest(arrows, tolerance * 0.8)
                    .map(|index| DiagramHit::Message(self.arrows[index].message))
            })
    }

    /// Draws the highlight behind the object under the pointer, which is either in the diagram
    /// (`hit`) or on the stage (`stage_hover`).
    pub fn highlight(
        &self,
        config: &DiagramConfig,
        hit: Option<DiagramHit>,
        stage_hover: Option<HitTarget>,
    ) -> Picture {
        let lifelines = config.lifelines();
        let mut picture = Picture::new(config.dimensions.0, config.dimensions.1, "");
        let endpoint = match (hit, stage_hover) {
            (Some(DiagramHit::Lifeline(endpoint)), _) => Some(endpoint),
            (_, Some(HitTarget::Node(node))) => Some(Endpoint::Node(node)),
            (_, Some(HitTarget::Client(client))) => Some(Endpoint::Client(client)),
            _ => None,
        };
        if let Some(endpoint) = endpoint {
            let center = point(config.dimensions.0 / 2.0, lifelines.y(endpoint));
            let line = Rect::from_center(center, config.dimensions.0 - 4.0, 20.0);
            picture.rect(line, 4.0, ColorToken::InactiveSoft, ColorToken::None);
        }
        let message_id = match (hit, stage_hover) {
            (Some(DiagramHit::Message(message)), _) => Some(message.arrow.message),
            (_, Some(HitTarget::Message(id))) => Some(id),
            _ => None,
        };
        let mut arrows = self.arrows.iter();
        if let Some(arrow) = arrows.find(|arrow| Some(arrow.message.arrow.message) == message_id) {
            picture.line(arrow.from, arrow.to, ColorToken::Foreground, 5.0);
        }
        if let Some(DiagramHit::Event(event)) = hit {
            let position = point(
                lifelines.x(config.window, event.at),
                lifelines.y(event.endpoint),
            );
            picture.circle(position, 8.0, ColorToken::None, ColorToken::Foreground, 2.5);
        }
        picture
    }
}

/// Returns the index of the smallest distance that is at most `tolerance`.
fn nearest(distances: impl Iterator<Item = f64>, tolerance: f64) -> Option<usize> {
    let in_range = distances
        .enumerate()
        .filter(|(_, distance)| *distance <= tolerance);
    in_range.min_by(|a, b| a.1.total_cmp(&b.1)).map(|(i, _)| i)
}

/// Returns whether this kind of marker is shown on the single-line timeline.
fn is_key_marker(kind: MarkerKind) -> bool {
    use MarkerKind::{Decided, Elected, Requested, RuleOverridden};
    matches!(kind, Requested | Decided | Elected | RuleOverridden)
}

impl MessageArrow {
    /// Returns `None` if the arrow is entirely outside the window.
    fn new(
        message: MessageEdge,
        lifelines: &Lifelines,
        window: TimeWindow,
    ) -> Option<MessageArrow> {
        let (from, to) = lifelines.arrow_endpoints(window, &message.arrow);
        if to.x < lifelines.left || from.x > lifelines.right {
            return None;
        }
        let clip_at = |x: f64| {
            from.lerp(
                to,
                ((x - from.x) / (to.x - from.x).max(1e-9)).clamp(0.0, 1.0),
            )
        };
        Some(MessageArrow {
            from: if from.x < lifelines.left {
                clip_at(lifelines.left)
            } else {
                from
            },
            to: if to.x > lifelines.right {
                clip_at(lifelines.right)
            } else {
                to
            },
            message,
            end_visible: to.x <= lifelines.right,
        })
    }

    fn color(&self) -> ColorToken {
        let arrow = &self.message.arrow;
        match (arrow.lost, arrow.background) {
            (true, _) => ColorToken::Danger,
            (_, true) => ColorToken::Border,
            _ => ColorToken::from_semantic(arrow.color),
        }
    }
}
