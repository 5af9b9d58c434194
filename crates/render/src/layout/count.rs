//! The inner geometry of a count, which is the same in every layout. Both the count's mark and the votes
//! that fly into its seats use it.

use crate::geometry::{Point, Rect, point};

const HEADING_HEIGHT: f64 = 19.0;
/// The height of the seats, indexed by their number of rows. This and the two heights below are scaled down
/// together if the count is too short for them.
const SEATS_HEIGHTS: [f64; 3] = [0.0, 40.0, 54.0];
const DETAIL_HEIGHT: f64 = 23.0;
const RESULT_HEIGHT: f64 = 30.0;
/// The least room for the words on either side of the seats, and their share of the width if that is more.
const MIN_INLINE_MARGIN: f64 = 88.0;
const INLINE_MARGIN_SHARE: f64 = 0.2;
/// The room for a label on either side of two rows of seats, if the detail is on a line of its own.
const WRAPPED_MARGIN: f64 = 56.0;
/// More seats than this do not make a count wider.
const MAX_ROOMY_SEATS: usize = 12;
/// Words stand beside the seats only if that leaves each seat this much room.
const MIN_INLINE_PITCH: f64 = 27.0;
/// The preferred room for the words on either side of the seats.
const PREFERRED_MARGIN: f64 = 116.0;
/// The padding of the *plate*, the opaque background behind a row of seats.
const PLATE_PADDING: f64 = 3.0;
const SEAT_GAP: f64 = 5.0;
/// The largest distance between two seats.
const MAX_PITCH: f64 = 38.0;
/// Seats that would be closer than this become the cells of a bar.
const MIN_ROUND_PITCH: f64 = 13.0;
const MAX_BAR_HEIGHT: f64 = 20.0;

/// The areas of a count's heading, seats, *detail* ("3 of 5 votes"), *threshold* ("needs 4") and result. The
/// seats are between the detail and the threshold, with the result below. If that is too wide, the count is
/// *wrapped*: the detail and the threshold move to a line below the seats.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct CountAreas {
    pub heading: Option<Rect>,
    body: Rect,
    is_wrapped: bool,
    /// How far the seats are to the right of the center.
    seat_offset: f64,
}

/// The parts below the heading, from top to bottom.
#[derive(Clone, Copy)]
pub(crate) struct CountLines {
    seats: Rect,
    /// `None` if the detail stands beside the seats.
    pub detail: Option<Rect>,
    pub result: Rect,
}

/// The places of the seats in one row.
#[derive(Clone, Copy)]
pub struct SeatPlaces {
    center: Point,
    count: usize,
    pitch: f64,
    height: f64,
}

impl CountAreas {
    /// Returns the areas of a count with a heading, as in the ring and log layouts. It is always wrapped, so
    /// that the line from the collector can reach the seats without crossing text.
    pub fn with_heading(bounds: Rect) -> CountAreas {
        let (heading, body) = bounds.split_top(HEADING_HEIGHT);
        CountAreas {
            heading: Some(heading),
            body,
            is_wrapped: true,
            seat_offset: 0.0,
        }
    }

    /// Returns the areas of a count without a heading, for this number of `voters`.
    pub(crate) fn new(body: Rect, voters: usize) -> CountAreas {
        let seats = MIN_INLINE_PITCH * voters.min(MAX_ROOMY_SEATS) as f64;
        CountAreas {
            heading: None,
            body,
            is_wrapped: body.w < seats + 2.0 * MIN_INLINE_MARGIN,
            seat_offset: 0.0,
        }
    }

    /// Returns the width at which the seats of the `voters` and the words beside them have their full size.
    pub(crate) fn preferred_width(voters: usize) -> f64 {
        MAX_PITCH * voters.min(MAX_ROOMY_SEATS) as f64 + 2.0 * PREFERRED_MARGIN
    }

    /// Moves the seats to the right, unless they have a line of their own.
    pub(crate) fn with_seats_shifted(self, offset: f64) -> CountAreas {
        let seat_offset = if self.is_wrapped { 0.0 } else { offset };
        CountAreas {
            seat_offset,
            ..self
        }
    }

    pub(crate) fn body(self) -> Rect {
        self.body
    }

    /// Divides a count that has this number of `rows` of seats.
    pub(crate) fn lines(self, rows: usize) -> CountLines {
        let has_line = self.is_wrapped || rows == 0;
        let seats = SEATS_HEIGHTS[rows.min(2)];
        let detail = if has_line { DETAIL_HEIGHT } else { 0.0 };
        let height = seats + detail + RESULT_HEIGHT;
        let scale = (self.body.h / height).min(1.0);
        let all = Rect::from_center(self.body.center(), self.body.w, scale * height);
        let (seats, words) = all.split_top(scale * seats);
        let (detail, result) = words.split_top(scale * detail);
        CountLines {
            seats,
            detail: has_line.then_some(detail),
            result,
        }
    }

    /// Returns the places of `count` seats in the row at `index`, of `rows` in all.
    pub(crate) fn seats(self, index: usize, rows: usize, count: usize) -> SeatPlaces {
        let area = self.lines(rows).seats;
        let h = area.h / rows as f64;
        let center = point(
            area.center().x + self.seat_offset,
            area.y + (index as f64 + 0.5) * h,
        );
        let w = area.w - 2.0 * self.margin(rows);
        SeatPlaces::new(Rect::from_center(center, w, h), count)
    }

    /// Returns the box of the seats with any labels beside them. `count` seats are in the last of the `rows`.
    pub(crate) fn seats_bounds(self, rows: usize, count: usize) -> Rect {
        let rows = rows.max(1);
        let plate = self.seats(rows - 1, rows, count).plate();
        Rect::from_center(plate.center(), plate.w + 2.0 * self.margin(rows), plate.h)
    }

    /// Returns the room that the seats leave on either side.
    pub(crate) fn margin(self, rows: usize) -> f64 {
        match (self.is_wrapped, rows) {
            (false, _) => (INLINE_MARGIN_SHARE * self.body.w).max(MIN_INLINE_MARGIN),
            (true, 0 | 1) => 0.0,
            (true, _) => WRAPPED_MARGIN,
        }
    }
}

impl SeatPlaces {
    /// Centers `count` seats in `area`.
    pub(crate) fn new(area: Rect, count: usize) -> SeatPlaces {
        let height = area.h - 2.0 * PLATE_PADDING;
        let share = (area.w - 2.0 * PLATE_PADDING) / count.max(1) as f64;
        SeatPlaces {
            center: area.center(),
            count,
            pitch: share.min(height + SEAT_GAP).min(MAX_PITCH),
            height,
        }
    }

    pub(crate) fn is_bar(self) -> bool {
        self.pitch < MIN_ROUND_PITCH
    }

    pub(crate) fn seat(self, index: usize) -> Rect {
        let offset = (index as f64 + 0.5 - self.count as f64 / 2.0) * self.pitch;
        let w = (self.pitch - (0.16 * self.pitch).min(SEAT_GAP)).min(self.height);
        let h = if self.is_bar() {
            self.height.min(MAX_BAR_HEIGHT)
        } else {
            w
        };
        Rect::from_center(self.center + point(offset, 0.0), w, h)
    }

    /// Returns the x coordinate of the gap that follows the first `votes` seats.
    pub(crate) fn gap_after(self, votes: u8) -> f64 {
        self.center.x + (f64::from(votes) - self.count as f64 / 2.0) * self.pitch
    }

    pub(crate) fn plate(self) -> Rect {
        let seats = self.seat(0).union(self.seat(self.count.saturating_sub(1)));
        seats.inflate(PLATE_PADDING)
    }

    pub(crate) fn plate_radius(self) -> f64 {
        if self.is_bar() {
            PLATE_PADDING
        } else {
            self.plate().h / 2.0
        }
    }
}
