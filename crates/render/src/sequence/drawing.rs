//! Draws one row of a sequence diagram. The y coordinate is measured from the top of the row.
//!
//! A *group* is a set of messages that share a row, such as a broadcast or the replies to it.

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::ids::Endpoint;
use quorate_core::key;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::view_model::sequence::{
    ArrowState, MAX_NODES_FOR_SEPARATE_ARROWS, MessageGroup, Note, NoteKind, RowContent,
    SequenceArrow,
};

use super::PlacedRow;
use super::columns::{Columns, MARGIN};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::picture::{Anchor, ColorToken, Paint, Picture, Shape, TextStyle};
use crate::text_metrics::{ellipsize, text_width};

const FONT_SIZE: f64 = 12.5;
const LABEL_BASELINE: f64 = 15.0;
const FIRST_ARROW_Y: f64 = 23.0;
/// The distance between the arrows of one group.
const ARROW_SPACING: f64 = 11.0;
const SPACE_BELOW_ARROWS: f64 = 7.0;
const NOTE_ROW_HEIGHT: f64 = 36.0;
const NOTE_HEIGHT: f64 = 26.0;
/// Horizontal space between a note's text and its border.
const NOTE_PADDING: f64 = 9.0;
const CAPTION_ROW_HEIGHT: f64 = 28.0;
const STROKE_WIDTH: f64 = 1.5;
const REPLY_DASHES: &[f64] = &[5.0, 3.0];
const IN_FLIGHT_OPACITY: f64 = 0.35;
/// The width of the loop for a message that a node sends to itself.
const LOOP_WIDTH: f64 = 14.0;

pub(super) fn row_height(content: &RowContent) -> f64 {
    match content {
        RowContent::Messages(group) => arrow_y(group, group.arrows.len() - 1) + SPACE_BELOW_ARROWS,
        RowContent::Note(_) => NOTE_ROW_HEIGHT,
        RowContent::Folded(_) | RowContent::Omitted => CAPTION_ROW_HEIGHT,
    }
}

/// Returns whether a group has so many arrows that they are drawn as one line with several ends.
fn shares_one_line(group: &MessageGroup) -> bool {
    group.arrows.len() >= usize::from(MAX_NODES_FOR_SEPARATE_ARROWS)
}

fn arrow_y(group: &MessageGroup, index: usize) -> f64 {
    let line = if shares_one_line(group) { 0 } else { index };
    FIRST_ARROW_Y + ARROW_SPACING * line as f64
}

impl PlacedRow {
    pub fn shapes(&self, columns: Columns, lang: Lang) -> Vec<Shape> {
        let mut painter = RowPainter {
            picture: Picture::new(columns.width, self.height(), ""),
            columns,
            lang,
        };
        match &self.row.content {
            RowContent::Messages(group) => painter.draw_messages(group, &self.arrow_states),
            RowContent::Note(note) => painter.draw_note(note),
            RowContent::Folded(folded) => {
                let text = render(&folded.text(self.has_leader), lang);
                painter.draw_caption(&text, ColorToken::Muted);
            }
            RowContent::Omitted => {
                painter.draw_caption(t(lang, key!("sequence.omitted")), ColorToken::Accent);
            }
        }
        painter.picture.shapes
    }
}

struct RowPainter {
    picture: Picture,
    columns: Columns,
    lang: Lang,
}

impl RowPainter {
    fn max_width(&self) -> f64 {
        self.columns.width - 2.0 * MARGIN
    }

    /// Moves the center of something `width` wide as little as necessary to keep it in view.
    fn clamp_center(&self, x: f64, width: f64) -> f64 {
        let min = MARGIN + width / 2.0;
        x.min(self.columns.width - min).max(min)
    }

    fn draw_messages(&mut self, group: &MessageGroup, states: &[ArrowState]) {
        let color = match (group.kind, group.arrows[0].to) {
            // As on the stage, votes are amber, since green is reserved for decisions.
            (MessageKind::Ack, Endpoint::Node(_)) if group.is_reply => ColorToken::Pending,
            (kind, _) => ColorToken::from_semantic(kind.color()),
        };
        self.draw_label(group, color);
        let paint = Paint::line(color, STROKE_WIDTH);
        let paint = paint.dashed(if group.is_reply { REPLY_DASHES } else { &[] });
        if shares_one_line(group) {
            self.draw_shared_line(group, paint);
        }
        for (index, (arrow, state)) in group.arrows.iter().zip(states).enumerate() {
            let y = arrow_y(group, index);
            let (from, to) = (self.columns.x(arrow.from), self.columns.x(arrow.to));
            let paint = match state {
                ArrowState::InFlight => paint.with_opacity(IN_FLIGHT_OPACITY),
                ArrowState::Delivered | ArrowState::Lost => paint,
            };
            if shares_one_line(group) {
                self.draw_shared_line_end(group, *arrow, *state, color);
            } else if arrow.from == arrow.to {
                let corners = [
                    (0.0, -5.0),
                    (LOOP_WIDTH, -5.0),
                    (LOOP_WIDTH, 1.0),
                    (0.0, 1.0),
                ];
                let corners = corners.map(|(dx, dy)| point(from + dx, y + dy));
                for side in corners.windows(2) {
                    self.picture.push_line(side[0], side[1], paint);
                }
                self.draw_arrow_end(corners[2], corners[3], *state, color);
            } else {
                self.picture.push_line(point(from, y), point(to, y), paint);
                self.draw_arrow_end(point(from, y), point(to, y), *state, color);
            }
        }
    }

    /// Draws one line across all senders and recipients of a group.
    fn draw_shared_line(&mut self, group: &MessageGroup, paint: Paint) {
        let ends = group.arrows.iter().flat_map(|arrow| [arrow.from, arrow.to]);
        let ends = ends.map(|participant| self.columns.x(participant));
        let left = ends.clone().fold(f64::INFINITY, f64::min);
        let right = ends.fold(0.0, f64::max);
        let (left, right) = (point(left, FIRST_ARROW_Y), point(right, FIRST_ARROW_Y));
        self.picture.push_line(left, right, paint);
    }

    /// Marks one message on a shared line, with a dot at its sender. The cross for a lost reply
    /// replaces that dot, since all replies have the same recipient.
    fn draw_shared_line_end(
        &mut self,
        group: &MessageGroup,
        arrow: SequenceArrow,
        state: ArrowState,
        color: ColorToken,
    ) {
        let position = |participant| point(self.columns.x(participant), FIRST_ARROW_Y);
        let (from, to) = (position(arrow.from), position(arrow.to));
        if group.is_reply && state == ArrowState::Lost {
            return self.draw_arrow_end(to, from, state, color);
        }
        if group.is_reply || arrow == group.arrows[0] {
            let radius = self.arrowhead_size() * 0.4;
            self.picture
                .draw(Outline::Circle(from, radius), Paint::fill(color));
        }
        self.draw_arrow_end(from, to, state, color);
    }

    fn arrowhead_size(&self) -> f64 {
        (self.columns.spacing() * 0.55).clamp(4.0, 8.0)
    }

    /// Draws an arrowhead for a delivered message, or a cross for a lost one.
    fn draw_arrow_end(&mut self, from: Point, to: Point, state: ArrowState, color: ColorToken) {
        let size = self.arrowhead_size();
        match state {
            ArrowState::InFlight => {}
            ArrowState::Delivered => self.picture.arrowhead(from, to, size, color),
            ArrowState::Lost => self.picture.cross(to, size * 0.5, ColorToken::Danger),
        }
    }

    /// Draws a group's label above its first arrow. The tally is kept if the label is truncated.
    fn draw_label(&mut self, group: &MessageGroup, color: ColorToken) {
        let tally = group
            .votes
            .as_ref()
            .map_or_else(String::new, |votes| format!(" ({})", votes.fractions()));
        let max_width = self.max_width() - text_width(&tally, FONT_SIZE);
        let text = ellipsize(&render(&group.label, self.lang), FONT_SIZE, max_width) + &tally;
        let first = group.arrows[0];
        let (from, to) = (self.columns.x(first.from), self.columns.x(first.to));
        let width = text_width(&text, FONT_SIZE);
        let center_x = if width < (to - from).abs() {
            f64::midpoint(from, to)
        } else {
            // A label longer than its arrow starts at the arrow's left end.
            from.min(to) + 2.0 + width / 2.0
        };
        let style = TextStyle::new(FONT_SIZE, Anchor::Middle, color).bold();
        self.draw_text_over_lifelines(point(center_x, LABEL_BASELINE), &text, style);
    }

    fn draw_caption(&mut self, text: &str, color: ColorToken) {
        let center = point(self.columns.width / 2.0, CAPTION_ROW_HEIGHT / 2.0);
        let half_line = point(self.max_width() / 2.0, 0.0);
        self.picture.dashed_line(
            center - half_line,
            center + half_line,
            ColorToken::Inactive,
            1.0,
        );
        let text = ellipsize(text, FONT_SIZE, self.max_width());
        let style = TextStyle::new(FONT_SIZE, Anchor::Middle, color);
        self.draw_text_over_lifelines(center + point(0.0, 4.0), &text, style);
    }

    /// Draws centered text on a patch of background, so that no lifeline shows between its words.
    fn draw_text_over_lifelines(&mut self, baseline: Point, text: &str, style: TextStyle) {
        let width = text_width(text, style.size);
        let baseline = point(self.clamp_center(baseline.x, width), baseline.y);
        let patch = Rect::from_center(baseline - point(0.0, 4.0), width, style.size + 2.0);
        self.picture
            .draw(Outline::Rect(patch, 3.0), Paint::fill(ColorToken::Panel));
        self.picture.text(baseline, text, style.halo(0.0));
    }

    fn draw_note(&mut self, note: &Note) {
        let (fill, color) = match note.kind {
            NoteKind::Decision => (ColorToken::SuccessSoft, ColorToken::Success),
            NoteKind::Election | NoteKind::Quorum => (ColorToken::AccentSoft, ColorToken::Accent),
            NoteKind::Fault => (ColorToken::DangerSoft, ColorToken::Danger),
            NoteKind::Timeout => (ColorToken::PendingSoft, ColorToken::Pending),
            NoteKind::Crash | NoteKind::Restart | NoteKind::Heal | NoteKind::Other => {
                (ColorToken::InactiveSoft, ColorToken::Foreground)
            }
        };
        let text = render_capitalized(&note.text, self.lang);
        let text = ellipsize(&text, FONT_SIZE, self.max_width() - 2.0 * NOTE_PADDING);
        let (first, last) = note.anchor.ends();
        let (left, right) = (self.columns.x(first), self.columns.x(last));
        let width = text_width(&text, FONT_SIZE).max(right - left) + 2.0 * NOTE_PADDING;
        let width = width.min(self.max_width());
        let center_x = self.clamp_center(f64::midpoint(left, right), width);
        let center = point(center_x, NOTE_ROW_HEIGHT / 2.0);
        let style = TextStyle::new(FONT_SIZE, Anchor::Middle, color).halo(0.0);
        let (border, style) = match note.kind {
            NoteKind::Decision | NoteKind::Election => (color, style.bold()),
            _ => (ColorToken::None, style),
        };
        let bounds = Rect::from_center(center, width, NOTE_HEIGHT);
        self.picture.rect(bounds, 6.0, fill, border);
        self.picture.text(center + point(0.0, 4.5), &text, style);
    }
}
