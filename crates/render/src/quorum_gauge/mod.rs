//! The quorum gauge, which is also the logo: a semicircle with one seat per vote.
//!
//! Yes votes fill it from the left, and a threshold line marks the quorum size. The quorum is
//! reached when the yes votes reach the line, and becomes impossible when yes and pending votes
//! together fall short of it.

pub mod arcs;
pub mod shapes;

use std::f64::consts::PI;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocols::view_model::Tally;

use crate::geometry::{Point, Rect, at};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Vote {
    Yes,
    /// The node has not answered yet, but still can.
    Possible,
    /// The node has not answered and is unable to.
    Gone,
    No,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum SeatShape {
    /// An annular sector between two angles.
    Wedge { from: f64, to: f64 },
    /// A circle, used when there are several rows.
    Round { r: f64 },
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Seat {
    pub node: NodeId,
    /// The index among this node's seats. A weighted node has several.
    pub part: u8,
    pub vote: Vote,
    pub at: Point,
    pub shape: SeatShape,
}

/// The computed geometry of a quorum gauge.
#[derive(Clone, PartialEq, Debug)]
pub struct Seating {
    pub size: Rect,
    pub centre: Point,
    pub inner: f64,
    pub outer: f64,
    pub seats: Vec<Seat>,
    /// The threshold polyline, from the inside out. With several rows, it steps sideways between
    /// them.
    pub threshold: Vec<Point>,
    pub have: u8,
    pub need: u8,
    /// Whether the pending votes can still complete the quorum.
    pub can: bool,
    /// Whether the gauge counts block confirmations, which have no upper limit.
    pub endless: bool,
}

/// Larger gauges use several rows of round seats.
const WEDGES_MAX: usize = 15;
/// All gauges have the same size, so that the page can reserve space for one.
const WIDTH: f64 = 150.0;
const HEIGHT: f64 = 86.0;
const OUTER: f64 = 64.0;
const INNER: f64 = 38.0;
/// The inner radius when there are several rows, which need more depth.
const INNER_OF_ROWS: f64 = 29.0;

/// Returns the votes in seat order: yes, pending, unavailable, no. A weighted node appears once per
/// vote.
pub fn votes(tally: &Tally) -> Vec<(NodeId, Vote)> {
    let yes = tally.yes.intersection(tally.members);
    let no = tally.no.intersection(tally.members).difference(yes);
    let open = tally.members.difference(yes).difference(no);
    let possible = open.intersection(tally.possible);
    let heavy = tally.heavy;
    let with = |set: NodeSet, vote| {
        set.iter().flat_map(move |node| {
            let seats = heavy.filter(|(who, _)| *who == node);
            let seats = seats.map_or(1, |(_, seats)| seats.max(1));
            std::iter::repeat_n((node, vote), seats.into())
        })
    };
    with(yes, Vote::Yes)
        .chain(with(possible, Vote::Possible))
        .chain(with(open.difference(possible), Vote::Gone))
        .chain(with(no, Vote::No))
        .collect()
}

impl Seating {
    pub fn new(tally: &Tally) -> Seating {
        let votes = votes(tally);
        let count = votes.len();
        let centre = at(WIDTH / 2.0, HEIGHT - 10.0);
        let rows = count > WEDGES_MAX && !tally.blocks;
        let inner = if rows { INNER_OF_ROWS } else { INNER };
        let angles = if tally.blocks {
            narrowing_seats(count)
        } else if rows {
            row_seats(count)
        } else {
            wedge_seats(count)
        };
        let need = usize::from(tally.need).min(count);
        let first = |node: NodeId| votes.iter().position(|(other, _)| *other == node);
        let seats = votes
            .iter()
            .zip(&angles)
            .enumerate()
            .map(|(at, (&(node, vote), place))| Seat {
                node,
                part: first(node).map_or(0, |first| (at - first) as u8),
                vote,
                at: Point::polar(centre, place.angle, place.distance),
                shape: place.shape,
            })
            .collect::<Vec<_>>();
        let have = seats.iter().filter(|seat| seat.vote == Vote::Yes).count() as u8;
        Seating {
            size: Rect {
                x: 0.0,
                y: 0.0,
                w: WIDTH,
                h: HEIGHT,
            },
            centre,
            inner,
            outer: OUTER,
            threshold: threshold(centre, inner, &angles, need),
            seats,
            have,
            need: tally.need,
            can: tally.can(),
            endless: tally.blocks,
        }
    }

    pub fn moved(mut self, by: Point) -> Seating {
        self.centre = self.centre.plus(by);
        for seat in &mut self.seats {
            seat.at = seat.at.plus(by);
        }
        for point in &mut self.threshold {
            *point = point.plus(by);
        }
        self
    }
}

/// Returns the polyline that separates the first `need` seats from the rest.
fn threshold(centre: Point, inner: f64, places: &[Place], need: usize) -> Vec<Point> {
    let mut rows: Vec<f64> = places.iter().map(|place| place.distance).collect();
    rows.sort_by(f64::total_cmp);
    rows.dedup();
    let last_row = rows.len().saturating_sub(1);
    let mut line = Vec::new();
    for (i, &row) in rows.iter().enumerate() {
        let in_row = |places: &[Place], first: bool| {
            let mut angles = places.iter().filter(|p| p.distance == row).map(|p| p.angle);
            if first {
                angles.next()
            } else {
                angles.next_back()
            }
        };
        // Midway between the last required seat and the next, or at an end if the row has all or
        // none of them.
        let angle = match (
            in_row(&places[..need], false),
            in_row(&places[need..], true),
        ) {
            (Some(last), Some(next)) => (last + next) / 2.0,
            (Some(_), None) => 2.0 * PI,
            (None, _) => PI,
        };
        let from = if i == 0 {
            inner - 5.0
        } else {
            (rows[i - 1] + row) / 2.0
        };
        let to = if i == last_row {
            OUTER + 8.0
        } else {
            (rows[i + 1] + row) / 2.0
        };
        line.push(Point::polar(centre, angle, from));
        line.push(Point::polar(centre, angle, to));
    }
    line
}

struct Place {
    angle: f64,
    distance: f64,
    shape: SeatShape,
}

fn wedge_seats(count: usize) -> Vec<Place> {
    let step = PI / count.max(1) as f64;
    let wedge = |i: usize| wedge(PI + step * i as f64, step);
    (0..count).map(wedge).collect()
}

/// Gives each seat a fixed fraction of the remaining angle, so that the gauge never fills up.
fn narrowing_seats(count: usize) -> Vec<Place> {
    const PART: f64 = 0.2;
    let seats = (0..count).scan(PI, |left, _| {
        let step = *left * PART;
        let seat = wedge(2.0 * PI - *left, step);
        *left -= step;
        Some(seat)
    });
    seats.collect()
}

fn wedge(from: f64, step: f64) -> Place {
    Place {
        angle: from + step / 2.0,
        distance: (INNER + OUTER) / 2.0,
        shape: SeatShape::Wedge {
            from,
            to: from + step,
        },
    }
}

/// Arranges seats in concentric rows, like a parliament chart, ordered from left to right.
fn row_seats(count: usize) -> Vec<Place> {
    let (rows, r) =
        (2..=7)
            .map(|rows| (rows, seat_radius(rows, count)))
            .fold(
                (2, 0.0),
                |best, this| if this.1 > best.1 { this } else { best },
            );
    let mut places: Vec<Place> = seats_by_row(rows, count)
        .into_iter()
        .flat_map(|(distance, in_row)| {
            // A margin of half a seat at both ends keeps the seats above the baseline.
            let margin = r / distance;
            (0..in_row).map(move |i| {
                let part = if in_row == 1 {
                    0.5
                } else {
                    i as f64 / (in_row - 1) as f64
                };
                Place {
                    angle: PI + margin + (PI - 2.0 * margin) * part,
                    distance,
                    shape: SeatShape::Round { r },
                }
            })
        })
        .collect();
    // Sort by angle, with outer seats first on a tie.
    places.sort_by(|a, b| {
        let outer_first = b.distance.total_cmp(&a.distance);
        a.angle.total_cmp(&b.angle).then(outer_first)
    });
    places
}

/// Returns each row's radius and seat count. Seats are distributed in proportion to row length.
fn seats_by_row(rows: usize, count: usize) -> Vec<(f64, usize)> {
    let depth = (OUTER - INNER_OF_ROWS) / rows as f64;
    let radii: Vec<f64> = (0..rows)
        .map(|row| INNER_OF_ROWS + depth * (row as f64 + 0.5))
        .collect();
    let length: f64 = radii.iter().sum();
    let (mut seated, mut along) = (0, 0.0);
    radii
        .into_iter()
        .map(|radius| {
            along += radius;
            // Rounding the running total ensures that the counts add up exactly.
            let upto = (count as f64 * along / length).round() as usize;
            let here = upto - seated;
            seated = upto;
            (radius, here)
        })
        .collect()
}

fn seat_radius(rows: usize, count: usize) -> f64 {
    let depth = (OUTER - INNER_OF_ROWS) / rows as f64;
    seats_by_row(rows, count)
        .into_iter()
        .map(|(radius, seats)| PI * radius / (seats as f64 + 0.2) / 2.0)
        .fold(depth / 2.0, f64::min)
        * 0.88
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use quorate_core::ids::NODES_MAX;

    use super::*;

    fn tally(n: u8, yes: u8, no: u8, possible: u8, need: u8) -> Tally {
        let range = |from: u8, to: u8| (from..to).map(NodeId).collect::<NodeSet>();
        Tally {
            title: quorate_core::say!("say.none"),
            members: NodeSet::all(n),
            yes: range(0, yes),
            no: range(yes, yes + no),
            possible: range(yes + no, yes + no + possible),
            need,
            heavy: None,
            blocks: false,
        }
    }

    fn angle(seating: &Seating, p: Point) -> f64 {
        let way = p.minus(seating.centre);
        let angle = libm::atan2(way.y, way.x);
        // Map the semicircle from left to right onto π..=2π.
        if angle < -1e-9 {
            angle + 2.0 * PI
        } else if angle < 0.5 {
            2.0 * PI
        } else {
            PI
        }
    }

    /// Returns whether a seat is left of the threshold line in its row.
    fn is_left(seating: &Seating, seat: &Seat) -> bool {
        let row = seat.at.distance(seating.centre);
        let passes = |pair: &&[Point]| {
            let (from, to) = (
                pair[0].distance(seating.centre),
                pair[1].distance(seating.centre),
            );
            from < row && row < to
        };
        let piece = seating
            .threshold
            .chunks(2)
            .find(passes)
            .expect("the line passes every row");
        angle(seating, seat.at) < angle(seating, piece[0].lerp(piece[1], 0.5))
    }

    #[test]
    fn five_seats_of_which_two_said_yes() {
        let seating = Seating::new(&tally(5, 2, 0, 1, 3));
        let votes: Vec<_> = seating.seats.iter().map(|seat| seat.vote).collect();
        assert_eq!(
            votes,
            [Vote::Yes, Vote::Yes, Vote::Possible, Vote::Gone, Vote::Gone]
        );
        assert_eq!((seating.have, seating.need), (2, 3));
        let line = angle(&seating, seating.threshold[1]);
        assert!(
            (line - (PI + PI * 3.0 / 5.0)).abs() < 1e-6,
            "after the third seat"
        );
    }

    proptest! {
        #![proptest_config(quorate_test_support::tier::proptest_config(256, 256))]
        #[test]
        fn every_member_has_one_seat_and_the_line_parts_them(
            n in 1..=NODES_MAX, a in 0u8..=101, b in 0u8..=101, c in 0u8..=101, need in 0u8..=101,
        ) {
            let yes = a % (n + 1);
            let no = b % (n - yes + 1);
            let possible = c % (n - yes - no + 1);
            let need = need % (n + 1);
            let seating = Seating::new(&tally(n, yes, no, possible, need));
            prop_assert_eq!(seating.seats.len(), usize::from(n));
            prop_assert_eq!(seating.have, yes);
            let left = seating.seats.iter().filter(|seat| is_left(&seating, seat)).count();
            prop_assert_eq!(left, usize::from(need), "seats to the left of the line");
            for (i, seat) in seating.seats.iter().enumerate() {
                let SeatShape::Round { r } = seat.shape else { continue };
                prop_assert!(r > 1.5, "seat {} is too small: {}", i, r);
                prop_assert!(seating.size.grown(-r).contains(seat.at));
                for other in &seating.seats[i + 1..] {
                    prop_assert!(seat.at.distance(other.at) > 1.9 * r);
                }
            }
        }
    }

    #[test]
    fn a_node_with_three_votes_has_three_seats() {
        let mut tally = tally(5, 1, 0, 1, 4);
        tally.heavy = Some((NodeId(0), 3));
        let seating = Seating::new(&tally);
        let parts: Vec<_> = seating
            .seats
            .iter()
            .map(|seat| (seat.node.0, seat.part))
            .collect();
        assert_eq!(parts[..4], [(0, 0), (0, 1), (0, 2), (1, 0)]);
        assert_eq!(
            (seating.seats.len(), seating.have, seating.can),
            (7, 3, true)
        );
        tally.possible = NodeSet::EMPTY;
        assert!(!tally.can() && !tally.met());
    }

    #[test]
    fn who_answers_without_a_seat_is_not_counted() {
        let mut tally = tally(3, 2, 0, 0, 2);
        tally.yes.insert(NodeId(7));
        assert_eq!(Seating::new(&tally).have, 2);
    }
}
