//! A tally as a card: its title, one seat per voter with a mark at the threshold, and a verdict.

use std::iter::repeat_n;

use super::{Fill, HATCH_PAINT, centered_text, hatch_rect, pale};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::{MAX_SEAT_WIDTH, seat_places};
use crate::picture::{ColorToken, Paint, Shape};
use crate::text_metrics::{MIN_FONT_SIZE, ellipsize, first_fitting, shortenings, text_width};

const CORNER_RADIUS: f64 = 11.0;
const PADDING: f64 = 8.0;
const TITLE_HEIGHT: f64 = 28.0;
const TITLE_SIZE: f64 = 15.0;
const VERDICT_HEIGHT: f64 = 31.0;
const VERDICT_SIZE: f64 = 20.0;
/// The height of the threshold's label below a single row of seats.
const THRESHOLD_HEIGHT: f64 = 22.0;

/// The place of one voter in a tally.
#[derive(Clone, PartialEq, Debug)]
pub struct Seat {
    /// Shown where there is room for it. Empty until the voter has voted.
    pub name: String,
    /// The number of votes that the voter has. The seat is drawn once for each.
    pub weight: u8,
    pub fill: Fill,
    /// The voter said no, or has lost its copy.
    pub is_struck: bool,
    /// The seat is one of those that must still be filled to reach the threshold.
    pub is_missing: bool,
}

/// The seats that count toward one threshold.
#[derive(Clone, PartialEq, Debug)]
pub struct SeatRow {
    /// Tells the row apart from a second one.
    pub name: String,
    pub seats: Vec<Seat>,
    /// The number of votes before the mark.
    pub threshold: Option<u8>,
    /// Such as "needs 4".
    pub threshold_label: String,
    /// Arranges the seats in a grid with this many columns.
    pub grid_columns: Option<usize>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct TallyMark {
    pub title: String,
    /// One row or two.
    pub rows: Vec<SeatRow>,
    pub verdict: String,
    /// Solid for a quorum, pale for any other result, and empty while the votes are counted.
    pub verdict_fill: Fill,
}

impl Seat {
    pub(in crate::stage) fn named(name: impl Into<String>, fill: Fill) -> Seat {
        Seat {
            name: name.into(),
            weight: 1,
            fill,
            is_struck: false,
            is_missing: false,
        }
    }
}

impl SeatRow {
    pub(in crate::stage) fn new(seats: Vec<Seat>, threshold: Option<u8>) -> SeatRow {
        SeatRow {
            name: String::new(),
            seats,
            threshold,
            threshold_label: String::new(),
            grid_columns: None,
        }
    }

    pub(in crate::stage) fn empty(required: u8, total: u8) -> SeatRow {
        let seats = vec![Seat::named("", Fill::Empty); total.into()];
        SeatRow::new(seats, Some(required))
    }
}

impl TallyMark {
    /// Returns the card's shapes. Its first text is the title, and its last the verdict.
    pub fn shapes(&self, bounds: Rect) -> Vec<Shape> {
        self.shapes_with(bounds, None)
    }

    /// Like [`Self::shapes`], but a `border` replaces the one in the color of the verdict.
    pub(in crate::stage) fn shapes_with(&self, bounds: Rect, border: Option<Paint>) -> Vec<Shape> {
        let (color, band, ink) = match self.verdict_fill {
            Fill::Solid(color) => (color, color, ColorToken::Background),
            Fill::Pale(ColorToken::Pending) => (
                ColorToken::Pending,
                ColorToken::PendingSoft,
                ColorToken::Pending,
            ),
            Fill::Pale(color) => (color, pale(color), color),
            Fill::Empty | Fill::Hatched | Fill::Absent => (
                ColorToken::Inactive,
                ColorToken::InactiveSoft,
                ColorToken::Foreground,
            ),
        };
        let (title, rest) = bounds.split_top(TITLE_HEIGHT);
        let (seats, verdict) = rest.split_top(rest.h - VERDICT_HEIGHT);
        let card = Outline::Rect(bounds, CORNER_RADIUS);
        let mut shapes = vec![
            Shape::Path(card.clone(), Paint::fill(ColorToken::Panel)),
            Shape::Path(Outline::Rect(verdict, CORNER_RADIUS), Paint::fill(band)),
            Shape::Path(
                Outline::Rect(verdict.split_top(CORNER_RADIUS).0, 0.0),
                Paint::fill(band),
            ),
            Shape::Path(card, border.unwrap_or(Paint::line(color, 2.0))),
            fitted_text(
                title,
                shortenings(&self.title),
                TITLE_SIZE,
                ColorToken::Foreground,
            ),
        ];
        let seats = Rect::from_center(seats.center(), seats.w - 2.0 * PADDING, seats.h);
        let missing_color = match color {
            ColorToken::Danger => color,
            _ => ColorToken::Pending,
        };
        let mut painter = SeatPainter {
            shapes: &mut shapes,
            missing_color,
        };
        match &self.rows[..] {
            [row] if row.grid_columns.is_none() => painter.draw_single_row(row, seats),
            rows => painter.draw_labeled_rows(rows, seats),
        }
        shapes.push(fitted_text(
            verdict,
            vec![self.verdict.clone()],
            VERDICT_SIZE,
            ink,
        ));
        shapes
    }
}

/// Returns a row of seats without a card or the label of its threshold.
pub(in crate::stage) fn seat_shapes(
    row: &SeatRow,
    area: Rect,
    missing_color: ColorToken,
) -> Vec<Shape> {
    let mut shapes = Vec::new();
    let mut painter = SeatPainter {
        shapes: &mut shapes,
        missing_color,
    };
    painter.draw_row(row, area);
    shapes
}

fn fitted_text(area: Rect, texts: Vec<String>, size: f64, color: ColorToken) -> Shape {
    let width = area.w - 1.5 * PADDING;
    let text = texts.last().cloned().unwrap_or_default();
    let (text, size) = first_fitting(texts, size, width)
        .unwrap_or_else(|| (ellipsize(&text, MIN_FONT_SIZE, width), MIN_FONT_SIZE));
    centered_text(area.center(), &text, size, color)
}

struct SeatPainter<'a> {
    shapes: &'a mut Vec<Shape>,
    missing_color: ColorToken,
}

impl SeatPainter<'_> {
    /// Draws a row with the threshold's label below its mark.
    fn draw_single_row(&mut self, row: &SeatRow, area: Rect) {
        let (seats, label) = area.split_top(area.h - THRESHOLD_HEIGHT);
        if let Some(x) = self.draw_row(row, seats) {
            let half_width = text_width(&row.threshold_label, MIN_FONT_SIZE) / 2.0;
            let x = x.min(area.right() - half_width).max(area.x + half_width);
            self.draw_label(point(x, label.center().y + 1.0), &row.threshold_label);
        }
    }

    /// Draws rows with their names on the left and the thresholds' labels on the right.
    fn draw_labeled_rows(&mut self, rows: &[SeatRow], area: Rect) {
        let widest = |text: fn(&SeatRow) -> &str| {
            let widths = rows.iter().map(|row| text_width(text(row), MIN_FONT_SIZE));
            widths.fold(0.0, f64::max) + 4.0
        };
        let (left, right) = (widest(|row| &row.name), widest(|row| &row.threshold_label));
        let height = (area.h - 2.0) / rows.len() as f64;
        for (index, row) in rows.iter().enumerate() {
            let y = area.y + index as f64 * height;
            let h = height - 4.0;
            let (name, rest) = Rect { y, h, ..area }.split_left(left);
            let (seats, label) = rest.split_left(rest.w - right);
            self.draw_label(name.center() - point(2.0, 0.0), &row.name);
            match row.grid_columns {
                Some(columns) => self.draw_grid(&row.seats, columns, seats),
                None => _ = self.draw_row(row, seats),
            }
            self.draw_label(label.center() + point(2.0, 0.0), &row.threshold_label);
        }
    }

    fn draw_label(&mut self, center: Point, text: &str) {
        if !text.is_empty() {
            self.shapes.push(centered_text(
                center,
                text,
                MIN_FONT_SIZE,
                ColorToken::Muted,
            ));
        }
    }

    /// Draws seats from left to right, and returns the x coordinate of the threshold's mark.
    fn draw_row(&mut self, row: &SeatRow, area: Rect) -> Option<f64> {
        let votes = row
            .seats
            .iter()
            .flat_map(|seat| repeat_n(seat, seat.weight.into()));
        let votes: Vec<Seat> = votes.cloned().collect();
        let unit = (area.w / votes.len() as f64).min(MAX_SEAT_WIDTH);
        let left = area.center().x - unit * votes.len() as f64 / 2.0;
        let mark = row.threshold.map(|votes| left + unit * f64::from(votes));
        self.draw_seats(&votes, &seat_places(area, votes.len()));
        let x = mark?;
        let line = Outline::line(point(x, area.y - 1.5), point(x, area.bottom() + 2.5));
        let paint = Paint::line(ColorToken::Foreground, (unit * 0.2).clamp(1.6, 2.6));
        self.shapes.push(Shape::Path(line, paint.round_caps()));
        mark
    }

    fn draw_grid(&mut self, seats: &[Seat], columns: usize, area: Rect) {
        let h = (area.h + 4.0) / seats.len().div_ceil(columns) as f64;
        let w = (area.w / columns as f64).min(MAX_SEAT_WIDTH);
        let place = |index: usize| {
            let y = area.y - 2.0 + (index / columns) as f64 * h;
            let cell = Rect { y, h, ..area }.cell_in_row(index % columns, columns, w, 0.0);
            cell.inflate(-h * 0.07)
        };
        self.draw_seats(seats, &(0..seats.len()).map(place).collect::<Vec<_>>());
    }

    /// Draws all seats that look alike as one shape, since there can be a hundred.
    fn draw_seats(&mut self, seats: &[Seat], places: &[Rect]) {
        let mut outlines: Vec<(Paint, String)> = Vec::new();
        let mut hatch = Vec::new();
        let mut strikes = Vec::new();
        let mut names = Vec::new();
        for (seat, &place) in seats.iter().zip(places) {
            let shorter = place.w.min(place.h);
            let mut paint = seat
                .fill
                .paint(ColorToken::Inactive, (shorter * 0.12).min(1.0));
            if seat.is_missing {
                paint = paint.with_stroke(self.missing_color, (shorter * 0.3).min(2.0));
                paint = if shorter > 8.0 {
                    paint.dashed(&[4.0, 2.5])
                } else {
                    paint
                };
            }
            let path = Outline::Rect(place, (shorter * 0.2).min(5.0)).svg_path();
            match outlines.iter_mut().find(|(other, _)| *other == paint) {
                Some((_, paths)) => paths.push_str(&path),
                None => outlines.push((paint, path)),
            }
            let inner = place.inflate(-shorter * 0.07);
            if seat.fill == Fill::Hatched {
                hatch.extend(hatch_rect(inner));
            }
            if seat.is_struck {
                strikes.push((
                    point(inner.x, inner.bottom()),
                    point(inner.right(), inner.y),
                ));
            }
            let has_room = !seat.name.is_empty() && place.h >= MIN_FONT_SIZE + 1.0;
            let size = (place.h * 0.58).max(MIN_FONT_SIZE);
            let name = first_fitting(has_room.then(|| seat.name.clone()), size, place.w - 2.5);
            names.extend(
                name.map(|(name, size)| {
                    centered_text(place.center(), &name, size, seat.fill.ink())
                }),
            );
        }
        let outlines = outlines.into_iter();
        self.shapes
            .extend(outlines.map(|(paint, path)| Shape::Path(Outline::Path(path), paint)));
        for (lines, paint) in [
            (hatch, HATCH_PAINT),
            (strikes, Paint::line(ColorToken::Danger, 1.4)),
        ] {
            if !lines.is_empty() {
                self.shapes.push(Shape::Path(Outline::Lines(lines), paint));
            }
        }
        // Name all voters or none.
        if names.len() == seats.iter().filter(|seat| !seat.name.is_empty()).count() {
            self.shapes.extend(names);
        }
    }
}
