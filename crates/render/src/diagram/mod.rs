//! The space-time (Lamport) diagram of a run.
//!
//! The timeline below the stage, the full-size diagram and the SVG export all use this module.

pub mod drawing;
pub mod spacetime;
pub mod timescale;

use quorate_core::i18n::{Lang, TextKey};
use quorate_core::ids::Peer;
use quorate_core::localized::Say;
use quorate_run::view_model::spacetime::{Causes, Relation, Spacetime, Spot, Way};
use quorate_run::view_model::{Mark, MarkKind, Timeline};

use crate::geometry::{Point, Rect, at, to_segment};
use crate::interaction::hit::Target;
use crate::layout::labels::Room;
use crate::picture::{Ink, Picture};
use drawing::{Drawing, WORDY_PITCH};
use spacetime::{Lines, Size};
use timescale::Window;

/// The size, participants and time range of a diagram.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Sheet {
    pub size: Size,
    /// Width and height, in units.
    pub room: (f64, f64),
    pub nodes: usize,
    pub clients: usize,
    pub window: Window,
}

impl Sheet {
    pub fn lines(&self) -> Lines {
        Lines::new(self.size, self.room, self.nodes, self.clients)
    }
}

/// Display options for a diagram.
#[derive(Clone, Copy, Default)]
pub struct Wanted<'a> {
    pub lang: Lang,
    /// Whether background messages, such as heartbeats, are shown as counts instead of arrows.
    pub folded: bool,
    /// Message kinds to omit.
    pub hidden: &'a [TextKey],
    /// The happens-before relation to the selected event, if any.
    pub causes: Option<&'a Causes>,
}

impl Wanted<'_> {
    fn is_shown(&self, way: &Way) -> bool {
        // Messages that the selected event sent or received are never collapsed.
        let own = |causes: &Causes| way.sent_in == causes.step || way.taken_in == Some(causes.step);
        (!self.folded || !way.arrow.background || self.causes.is_some_and(own))
            && !self.hidden.contains(&way.kind)
    }

    fn of(&self, peer: Peer, step: u64) -> Option<Relation> {
        self.causes.map(|causes| causes.of(peer, step))
    }

    /// Classifies a message as happening before, after or concurrently with the selected event.
    fn of_way(&self, way: &Way) -> Option<Relation> {
        let sent = self.of(way.arrow.from, way.sent_in)?;
        let taken = way.taken_in.and_then(|step| self.of(way.arrow.to, step));
        Some(match (sent, taken) {
            (_, Some(Relation::Before | Relation::Chosen)) => Relation::Before,
            (Relation::After | Relation::Chosen, _) => Relation::After,
            _ => Relation::Apart,
        })
    }
}

/// The result of hit testing a diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Found {
    Event(Spot),
    Way(Way),
    /// An index into [`Diagram::marks`].
    Mark(usize),
    /// The name at the start of a lifeline.
    Line(Peer),
}

/// A message arrow, clipped to the visible time range.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Drawn {
    pub from: Point,
    pub to: Point,
    pub way: Way,
    /// Whether the arrow ends within the visible range.
    ends: bool,
}

/// A drawn diagram, with the positions needed for hit testing.
#[derive(Clone, Debug, Default)]
pub struct Diagram {
    pub picture: Picture,
    pub ways: Vec<Drawn>,
    pub events: Vec<(Point, Spot)>,
    pub marks: Vec<(Point, Mark)>,
}

impl Diagram {
    /// Draws a diagram. `labels` is the table that the messages' label indices refer to.
    pub fn new(content: Spacetime, sheet: &Sheet, wanted: Wanted<'_>, labels: &[Say]) -> Diagram {
        let lines = sheet.lines();
        let x = |when| lines.x(sheet.window, when);
        let place = |mark: &Mark| match mark.peer {
            _ if sheet.size == Size::Thin => lines.middle(x(mark.moment.at)),
            Some(peer) => at(x(mark.moment.at), lines.y(peer)),
            // Cluster-wide markers go above the lifelines, in front of their band's label.
            None => at(x(mark.moment.at), 7.0),
        };
        let Timeline {
            marks,
            bands,
            reigns,
        } = content.timeline;
        let marks = marks.into_iter();
        let marks = marks.filter(|mark| sheet.size != Size::Thin || is_news(mark.kind));
        let events = content.spots.into_iter();
        let events = events.filter(|_| sheet.size == Size::Large);
        let ways = content.ways.iter().filter(|way| wanted.is_shown(way));
        let mut diagram = Diagram {
            picture: Picture::new(sheet.room.0, sheet.room.1, ""),
            ways: ways
                .filter_map(|way| Drawn::new(*way, &lines, sheet.window))
                .collect(),
            events: events
                .map(|spot| (at(x(spot.at), lines.y(spot.peer)), spot))
                .collect(),
            marks: marks.map(|mark| (place(&mark), mark)).collect(),
        };
        let mut drawing = Drawing {
            pen: &mut diagram.picture,
            room: Room::default(),
            lines,
            sheet,
            wanted,
        };
        if sheet.size == Size::Thin {
            drawing.thin(&bands);
        } else {
            // Reserve space for the markers first. Labels use what is left.
            for (place, _) in &diagram.marks {
                drawing.room.keep_free(Rect::around(*place, 13.0, 13.0));
            }
            drawing.grid();
            drawing.bands(&bands);
            drawing.reigns(&reigns);
            if wanted.folded {
                drawing.folds(&content.ways);
            }
            drawing.ways(&diagram.ways);
            drawing.events(&diagram.events);
        }
        for (place, mark) in &diagram.marks {
            drawing.mark(*place, mark);
        }
        if lines.pitch() >= WORDY_PITCH {
            drawing.words(&diagram.ways, labels);
        }
        diagram
    }

    /// Returns the index of the nearest marker within `reach` of `p`.
    pub fn mark_at(&self, p: Point, reach: f64) -> Option<usize> {
        nearest(self.marks.iter().map(|(at, _)| at.distance(p)), reach)
    }

    /// Returns the object at `p`. Events take priority over markers, and markers over messages.
    pub fn found(&self, lines: &Lines, p: Point, reach: f64) -> Option<Found> {
        if p.x < lines.left - reach {
            let mut peers = lines.peers();
            let line = peers.find(|peer| (lines.y(*peer) - p.y).abs() <= 9.0);
            return line.map(Found::Line);
        }
        let events = self.events.iter().map(|(at, _)| at.distance(p));
        let ways = self.ways.iter().map(|way| to_segment(p, way.from, way.to));
        nearest(events, reach)
            .map(|event| Found::Event(self.events[event].1))
            .or_else(|| self.mark_at(p, reach).map(Found::Mark))
            .or_else(|| nearest(ways, reach * 0.8).map(|way| Found::Way(self.ways[way].way)))
    }

    /// Draws the highlight layer behind the diagram for the object hovered in it (`found`) or on
    /// the stage (`lit`).
    pub fn pointed(&self, sheet: &Sheet, found: Option<Found>, lit: Option<Target>) -> Picture {
        let lines = sheet.lines();
        let mut pen = Picture::new(sheet.room.0, sheet.room.1, "");
        let peer = match (found, lit) {
            (Some(Found::Line(peer)), _) => Some(peer),
            (_, Some(Target::Node(node))) => Some(Peer::Node(node)),
            (_, Some(Target::Client(client))) => Some(Peer::Client(client)),
            _ => None,
        };
        if let Some(peer) = peer {
            let middle = at(sheet.room.0 / 2.0, lines.y(peer));
            let line = Rect::around(middle, sheet.room.0 - 4.0, 20.0);
            pen.rect(line, 4.0, Ink::DeadSoft, Ink::None);
        }
        let message = match (found, lit) {
            (Some(Found::Way(way)), _) => Some(way.arrow.message),
            (_, Some(Target::Message(no))) => Some(no),
            _ => None,
        };
        let mut ways = self.ways.iter();
        if let Some(way) = ways.find(|drawn| Some(drawn.way.arrow.message) == message) {
            pen.line(way.from, way.to, Ink::Ink, 5.0, false);
        }
        if let Some(Found::Event(spot)) = found {
            let place = at(lines.x(sheet.window, spot.at), lines.y(spot.peer));
            pen.circle(place, 8.0, Ink::None, Ink::Ink, 2.5);
        }
        pen
    }
}

/// Returns the index of the smallest distance that is at most `reach`.
fn nearest(far: impl Iterator<Item = f64>, reach: f64) -> Option<usize> {
    let near = far.enumerate().filter(|(_, far)| *far <= reach);
    near.min_by(|a, b| a.1.total_cmp(&b.1)).map(|(i, _)| i)
}

/// Returns whether this kind of marker is shown on the single-line timeline.
fn is_news(kind: MarkKind) -> bool {
    use MarkKind::{Asked, Broke, Decided, Leads};
    matches!(kind, Asked | Decided | Broke | Leads)
}

impl Drawn {
    /// Returns `None` if the arrow is entirely outside the window.
    fn new(way: Way, lines: &Lines, window: Window) -> Option<Drawn> {
        let (from, to) = lines.way(window, &way.arrow);
        if to.x < lines.left || from.x > lines.right {
            return None;
        }
        let cut = |x: f64| {
            from.lerp(
                to,
                ((x - from.x) / (to.x - from.x).max(1e-9)).clamp(0.0, 1.0),
            )
        };
        Some(Drawn {
            from: if from.x < lines.left {
                cut(lines.left)
            } else {
                from
            },
            to: if to.x > lines.right {
                cut(lines.right)
            } else {
                to
            },
            way,
            ends: to.x <= lines.right,
        })
    }

    fn ink(&self) -> Ink {
        let arrow = &self.way.arrow;
        match (arrow.lost, arrow.background) {
            (true, _) => Ink::No,
            (_, true) => Ink::Line,
            _ => Ink::of(arrow.tone),
        }
    }
}
