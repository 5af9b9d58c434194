//! Draws one row of a sequence diagram. The y coordinate is measured from the top of the row.
//!
//! The messages of a row share one line. It has a dot at each sender, and an arrowhead or a cross at
//! each recipient.

use quorate_core::i18n::{render, render_capitalized};
use quorate_core::ids::Endpoint;
use quorate_core::msg;
use quorate_protocol_api::view_model::MessageKind;
use quorate_view::diagram::sequence::{
    ArrowState, Fold, MessageGroup, Note, NoteKind, RowContent, SequenceArrow, ShownRow,
};

use super::columns::{Column, Columns, MARGIN};
use super::{FONT_SIZE, ROW_HEIGHT};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::picture::{Anchor, ColorToken, Paint, Picture, Shape, TextStyle};
use crate::text_metrics::{ellipsize, text_width};

const LABEL_BASELINE: f64 = 14.0;
const LINE_Y: f64 = 22.0;
const STROKE_WIDTH: f64 = 1.6;
const REPLY_DASHES: &[f64] = &[5.0, 3.0];
const IN_FLIGHT_STROKE_WIDTH: f64 = 0.8;
const ARROWHEAD_SIZE: f64 = 8.0;
const CROSS_RADIUS: f64 = 3.8;
const DOT_RADIUS: f64 = 2.8;
/// The size of the dots on a note's upper border.
const PIN_RADIUS: f64 = 3.5;
/// The length of the line for messages that stay within one lifeline.
const STUB_LENGTH: f64 = 18.0;
const NOTE_HEIGHT: f64 = 24.0;
const NOTE_FONT_SIZE: f64 = 14.0;
/// Horizontal space between a note's text and its border.
const NOTE_PADDING: f64 = 4.0;
/// The width that the triangle of a folded row takes up.
const TRIANGLE_WIDTH: f64 = 12.0;

/// What is drawn where the line meets a lifeline.
#[derive(Clone, Copy, PartialEq)]
enum Mark {
    Sent,
    /// A hollow dot for a sender whose reply was not needed.
    Surplus,
    /// An arrowhead, which points away from this x coordinate.
    Delivered(f64),
    Lost,
}

impl Columns {
    pub fn draw(&self, shown: &ShownRow) -> Vec<Shape> {
        let mut picture = Picture::new(self.width, ROW_HEIGHT, "");
        match &shown.row.content {
            RowContent::Messages(group) => self.draw_messages(&mut picture, shown, group),
            RowContent::Note(note) => self.draw_note(&mut picture, note, shown.fold),
        }
        picture.shapes
    }

    fn max_width(&self) -> f64 {
        (self.width - 2.0 * MARGIN).max(0.0)
    }

    /// Moves the center of something `width` wide as little as necessary to keep it in view.
    fn clamp_center(&self, x: f64, width: f64) -> f64 {
        let min = MARGIN + width / 2.0;
        x.min(self.width - min).max(min)
    }

    /// Returns the x coordinates of an arrow's ends.
    fn ends(&self, arrow: &SequenceArrow) -> (f64, f64) {
        let x = |end: Endpoint| self.of(end.into()).next().map_or(MARGIN, Column::center);
        let (from, to) = (x(arrow.from), x(arrow.to));
        if (from - to).abs() < 1.0 {
            (to - STUB_LENGTH, to)
        } else {
            (from, to)
        }
    }

    fn draw_messages(&self, picture: &mut Picture, shown: &ShownRow, group: &MessageGroup) {
        let color = match group.kind {
            _ if group.lie.is_some() => ColorToken::Danger,
            // As on the stage, votes are amber, since green is reserved for decisions.
            MessageKind::Ack if !group.recipients.nodes.is_empty() => ColorToken::Pending,
            kind => ColorToken::from_semantic(kind.color()),
        };
        let dashes = if group.is_reply { REPLY_DASHES } else { &[] };
        let arrows = || group.arrows.iter().zip(&shown.arrow_states);
        let ended = arrows().filter(|(_, state)| **state != ArrowState::InFlight);
        let whole = self
            .extent(group.arrows.iter())
            .expect("a row has an arrow");
        let solid = self.extent(ended.map(|(arrow, _)| arrow));
        let thin = Some(whole).filter(|whole| Some(*whole) != solid);
        for (extent, width) in [(thin, IN_FLIGHT_STROKE_WIDTH), (solid, STROKE_WIDTH)] {
            if let Some((left, right)) = extent {
                let (left, right) = (point(left, LINE_Y), point(right, LINE_Y));
                picture.push_line(left, right, Paint::line(color, width).dashed(dashes));
            }
        }
        draw_marks(picture, &self.marks(shown, group), color);

        let text = self.label(shown, group);
        let width = text_width(&text, FONT_SIZE);
        let x = self.clamp_center(f64::midpoint(whole.0, whole.1), width);
        let style = TextStyle::new(FONT_SIZE, Anchor::Middle, color).bold();
        picture.text(point(x, LABEL_BASELINE), &text, style);
    }

    /// Returns the label of a row. If arrows run in all directions, it also names the senders.
    fn label(&self, shown: &ShownRow, group: &MessageGroup) -> String {
        let text = shown.row.text();
        let nodes = group.senders.nodes;
        if nodes.len() > 1 && group.recipients.nodes.len() > 1 {
            let long = msg!("sequence.each_sends", nodes = nodes, text = text.clone());
            let long = render(&long, self.lang);
            if text_width(&long, FONT_SIZE) <= self.max_width() {
                return long;
            }
        }
        ellipsize(&render(&text, self.lang), FONT_SIZE, self.max_width())
    }

    /// Returns the leftmost and the rightmost end of `arrows`.
    fn extent<'a>(&self, arrows: impl Iterator<Item = &'a SequenceArrow>) -> Option<(f64, f64)> {
        let ends = arrows.map(|arrow| self.ends(arrow));
        let extents = ends.map(|(from, to)| (from.min(to), from.max(to)));
        extents.reduce(|first, second| (first.0.min(second.0), first.1.max(second.1)))
    }

    /// Returns the distinct marks of a row with their x coordinates.
    fn marks(&self, shown: &ShownRow, group: &MessageGroup) -> Vec<(f64, Mark)> {
        let mut marks = Vec::new();
        let are_all_lost = shown
            .arrow_states
            .iter()
            .all(|state| *state == ArrowState::Lost);
        for (arrow, state) in group.arrows.iter().zip(&shown.arrow_states) {
            let (from, to) = self.ends(arrow);
            let sent = (
                from,
                if group.counts(arrow) {
                    Mark::Sent
                } else {
                    Mark::Surplus
                },
            );
            let tail = to + (from - to).signum();
            let new_marks = match state {
                ArrowState::InFlight => [sent, sent],
                ArrowState::Delivered => [sent, (to, Mark::Delivered(tail))],
                // Replies have the same recipient, so only a cross at the sender says which is lost.
                ArrowState::Lost if group.is_reply && !are_all_lost => [(from, Mark::Lost); 2],
                ArrowState::Lost => [sent, (to, Mark::Lost)],
            };
            for mark in new_marks {
                if !marks.contains(&mark) {
                    marks.push(mark);
                }
            }
        }
        marks
    }

    fn draw_note(&self, picture: &mut Picture, note: &Note, fold: Option<Fold>) {
        let (fill, color) = note_colors(note.kind);
        let indent = if fold.is_some() { TRIANGLE_WIDTH } else { 0.0 };
        let extra = indent + 2.0 * NOTE_PADDING;
        let text = render_capitalized(&note.text, self.lang);
        let mut columns = self.of(note.participants);
        let Some(first) = columns.next() else {
            return;
        };
        let (left, right) = (
            first.left + 2.0,
            columns.next_back().unwrap_or(first).right - 2.0,
        );
        let fits = text_width(&text, NOTE_FONT_SIZE) + extra <= right - left;
        let is_verdict = matches!(note.kind, NoteKind::Decision | NoteKind::Shortfall);
        let size = if fits || is_verdict {
            NOTE_FONT_SIZE
        } else {
            FONT_SIZE
        };
        let text = ellipsize(&text, size, self.max_width() - extra);
        let text_width = text_width(&text, size);
        let width = (text_width + extra).max(right - left);
        // A note that is too long for its participants grows outwards, away from the other side.
        let middle = f64::midpoint(left, right);
        let growth = (width - (right - left)) / 2.0 * (middle - self.width / 2.0).signum();
        let center = point(self.clamp_center(middle + growth, width), ROW_HEIGHT / 2.0);
        let border = if color == ColorToken::Foreground {
            ColorToken::Inactive
        } else {
            color
        };
        let bounds = Rect::from_center(center, width, NOTE_HEIGHT);
        picture.rect(bounds, 6.0, fill, border);
        self.mark_participants(picture, note, bounds, border);
        let style = TextStyle::new(size, Anchor::Middle, color).bold().halo(0.0);
        picture.text(center + point(indent / 2.0, size * 0.35), &text, style);
        if let Some(fold) = fold {
            let direction = match fold {
                Fold::Closed => point(4.0, 0.0),
                Fold::Open => point(0.0, 4.0),
            };
            let middle = center - point(width / 2.0 - NOTE_PADDING - TRIANGLE_WIDTH / 2.0, 0.0);
            picture.arrowhead(middle, middle + direction, ARROWHEAD_SIZE, color);
        }
    }

    /// Puts a dot on a note's upper border for each of its subjects, if it also covers another
    /// node's lifeline.
    fn mark_participants(
        &self,
        picture: &mut Picture,
        note: &Note,
        bounds: Rect,
        color: ColorToken,
    ) {
        let covers_other_node = self.columns.iter().any(|column| {
            let members = column.lifeline.members;
            (bounds.x..bounds.right()).contains(&column.center())
                && !members.nodes.is_empty()
                && !members.intersects(note.subjects)
        });
        if covers_other_node {
            for column in self.of(note.subjects) {
                let pin = Outline::Circle(point(column.center(), bounds.y), PIN_RADIUS);
                picture.draw(pin, Paint::fill(color));
            }
        }
    }
}

fn draw_marks(picture: &mut Picture, marks: &[(f64, Mark)], color: ColorToken) {
    for &(x, mark) in marks {
        let center = point(x, LINE_Y);
        match mark {
            Mark::Sent => picture.draw(Outline::Circle(center, DOT_RADIUS), Paint::fill(color)),
            Mark::Surplus if marks.contains(&(x, Mark::Sent)) => {}
            Mark::Surplus => picture.circle(center, DOT_RADIUS, ColorToken::Panel, color, 1.2),
            Mark::Delivered(tail) => {
                // An arrowhead stops short of a sender's dot, with which it would form one blot.
                let is_sender = marks.contains(&(x, Mark::Sent));
                let gap = if is_sender { DOT_RADIUS + 1.5 } else { 0.0 };
                let back = point((tail - x).signum() * gap, 0.0);
                let tail = point(tail, LINE_Y);
                picture.arrowhead(tail + back, center + back, ARROWHEAD_SIZE, color);
            }
            Mark::Lost => {}
        }
    }
    // Crosses are drawn last, so that they are on top and form one shape.
    for (x, _) in marks.iter().filter(|(_, mark)| *mark == Mark::Lost) {
        picture.cross(point(*x, LINE_Y), CROSS_RADIUS, ColorToken::Danger);
    }
}

/// Returns the colors of a note's background and text.
fn note_colors(kind: NoteKind) -> (ColorToken, ColorToken) {
    match kind {
        NoteKind::Decision => (ColorToken::SuccessSoft, ColorToken::Success),
        NoteKind::Election | NoteKind::Quorum => (ColorToken::AccentSoft, ColorToken::Accent),
        NoteKind::Fault | NoteKind::Shortfall | NoteKind::Discard | NoteKind::Lost => {
            (ColorToken::DangerSoft, ColorToken::Danger)
        }
        NoteKind::Timeout => (ColorToken::PendingSoft, ColorToken::Pending),
        NoteKind::Crash | NoteKind::Restart | NoteKind::Network | NoteKind::Other => {
            (ColorToken::InactiveSoft, ColorToken::Foreground)
        }
    }
}
