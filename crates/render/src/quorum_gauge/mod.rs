//! The quorum gauge, which is also the logo: a semicircle with one seat per vote.
//!
//! Yes votes fill it from the left, and a threshold line marks the quorum size. The quorum is
//! reached when the yes votes reach the line, and becomes impossible when yes and pending votes
//! together fall short of it.

pub(crate) mod arcs;
mod shapes;

use std::f64::consts::PI;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocols::view_model::Tally;

use crate::geometry::{Point, Rect, point};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VoteState {
    Yes,
    /// The node has not answered yet, but still can.
    Pending,
    /// The node has not answered and is unable to.
    Unavailable,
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
pub struct GaugeSeat {
    pub node: NodeId,
    /// The index among this node's seats. A weighted node has several.
    pub index: u8,
    pub vote: VoteState,
    pub center: Point,
    pub shape: SeatShape,
}

/// The computed geometry of a quorum gauge.
#[derive(Clone, PartialEq, Debug)]
pub struct QuorumGauge {
    pub bounds: Rect,
    pub center: Point,
    pub inner_radius: f64,
    pub outer_radius: f64,
    pub seats: Vec<GaugeSeat>,
    /// The threshold polyline, from the inside out. With several rows, it steps sideways between
    /// them.
    pub threshold_line: Vec<Point>,
    pub yes_votes: u8,
    pub required: u8,
    /// Whether the pending votes can still complete the quorum.
    pub is_achievable: bool,
    /// Whether the gauge counts block confirmations, which have no upper limit.
    pub is_unbounded: bool,
}

/// Larger gauges use several rows of round seats.
const MAX_WEDGES: usize = 15;
/// All gauges have the same size, so that the page can reserve space for one.
const WIDTH: f64 = 150.0;
const HEIGHT: f64 = 86.0;
const OUTER_RADIUS: f64 = 64.0;
const INNER_RADIUS: f64 = 38.0;
/// The inner radius when there are several rows, which need more depth.
const MULTI_ROW_INNER_RADIUS: f64 = 29.0;

/// Returns the votes in seat order: yes, pending, unavailable, no. A weighted node appears once per
/// vote.
pub(crate) fn ordered_votes(tally: &Tally) -> Vec<(NodeId, VoteState)> {
    let yes = tally.yes.intersection(tally.members);
    let no = tally.no.intersection(tally.members).difference(yes);
    let unanswered = tally.members.difference(yes).difference(no);
    let pending = unanswered.intersection(tally.possible);
    let weighted = tally.weighted_voter;
    let seats_for = |set: NodeSet, vote| {
        set.iter().flat_map(move |node| {
            let seats = weighted.filter(|(weighted_node, _)| *weighted_node == node);
            let seats = seats.map_or(1, |(_, seats)| seats.max(1));
            std::iter::repeat_n((node, vote), seats.into())
        })
    };
    seats_for(yes, VoteState::Yes)
        .chain(seats_for(pending, VoteState::Pending))
        .chain(seats_for(
            unanswered.difference(pending),
            VoteState::Unavailable,
        ))
        .chain(seats_for(no, VoteState::No))
        .collect()
}

impl QuorumGauge {
    pub fn new(tally: &Tally) -> QuorumGauge {
        let votes = ordered_votes(tally);
        let count = votes.len();
        let center = point(WIDTH / 2.0, HEIGHT - 10.0);
        let is_multi_row = count > MAX_WEDGES && !tally.counts_blocks;
        let inner_radius = if is_multi_row {
            MULTI_ROW_INNER_RADIUS
        } else {
            INNER_RADIUS
        };
        let positions = if tally.counts_blocks {
            narrowing_seats(count)
        } else if is_multi_row {
            row_seats(count)
        } else {
            wedge_seats(count)
        };
        let required = usize::from(tally.quorum_size).min(count);
        let first_seat = |node: NodeId| votes.iter().position(|(other, _)| *other == node);
        let seats = votes
            .iter()
            .zip(&positions)
            .enumerate()
            .map(|(index, (&(node, vote), position))| GaugeSeat {
                node,
                index: first_seat(node).map_or(0, |first_seat| (index - first_seat) as u8),
                vote,
                center: Point::polar(center, position.angle, position.distance),
                shape: position.shape,
            })
            .collect::<Vec<_>>();
        let yes_votes = seats
            .iter()
            .filter(|seat| seat.vote == VoteState::Yes)
            .count() as u8;
        QuorumGauge {
            bounds: Rect {
                x: 0.0,
                y: 0.0,
                w: WIDTH,
                h: HEIGHT,
            },
            center,
            inner_radius,
            outer_radius: OUTER_RADIUS,
            threshold_line: threshold_line(center, inner_radius, &positions, required),
            seats,
            yes_votes,
            required: tally.quorum_size,
            is_achievable: tally.is_reachable(),
            is_unbounded: tally.counts_blocks,
        }
    }

    pub(crate) fn translate(mut self, offset: Point) -> QuorumGauge {
        self.center = self.center + offset;
        for seat in &mut self.seats {
            seat.center = seat.center + offset;
        }
        for vertex in &mut self.threshold_line {
            *vertex = *vertex + offset;
        }
        self
    }
}

/// Returns the polyline that separates the first `required` seats from the rest.
fn threshold_line(
    center: Point,
    inner_radius: f64,
    positions: &[SeatPosition],
    required: usize,
) -> Vec<Point> {
    let mut rows: Vec<f64> = positions.iter().map(|position| position.distance).collect();
    rows.sort_by(f64::total_cmp);
    rows.dedup();
    let last_row = rows.len().saturating_sub(1);
    let mut line = Vec::new();
    for (i, &row_radius) in rows.iter().enumerate() {
        let is_in_row = |position: &&SeatPosition| position.distance == row_radius;
        let last_required = positions[..required].iter().rfind(is_in_row);
        let first_surplus = positions[required..].iter().find(is_in_row);
        // Midway between the last required seat and the next, or at an end if the row has all or
        // none of them.
        let angle = match (last_required, first_surplus) {
            (Some(last), Some(next)) => (last.angle + next.angle) / 2.0,
            (Some(_), None) => 2.0 * PI,
            (None, _) => PI,
        };
        let from = if i == 0 {
            inner_radius - 5.0
        } else {
            (rows[i - 1] + row_radius) / 2.0
        };
        let to = if i == last_row {
            OUTER_RADIUS + 8.0
        } else {
            (rows[i + 1] + row_radius) / 2.0
        };
        line.push(Point::polar(center, angle, from));
        line.push(Point::polar(center, angle, to));
    }
    line
}

struct SeatPosition {
    angle: f64,
    distance: f64,
    shape: SeatShape,
}

fn wedge_seats(count: usize) -> Vec<SeatPosition> {
    let step = PI / count.max(1) as f64;
    let wedge = |i: usize| wedge(PI + step * i as f64, step);
    (0..count).map(wedge).collect()
}

/// Gives each seat a fixed fraction of the remaining angle, so that the gauge never fills up.
fn narrowing_seats(count: usize) -> Vec<SeatPosition> {
    const FRACTION: f64 = 0.2;
    let seats = (0..count).scan(PI, |remaining, _| {
        let step = *remaining * FRACTION;
        let seat = wedge(2.0 * PI - *remaining, step);
        *remaining -= step;
        Some(seat)
    });
    seats.collect()
}

fn wedge(from: f64, step: f64) -> SeatPosition {
    SeatPosition {
        angle: from + step / 2.0,
        distance: (INNER_RADIUS + OUTER_RADIUS) / 2.0,
        shape: SeatShape::Wedge {
            from,
            to: from + step,
        },
    }
}

/// Arranges seats in concentric rows, like a parliament chart, ordered from left to right.
fn row_seats(count: usize) -> Vec<SeatPosition> {
    let (rows, r) =
        (2..=7)
            .map(|rows| (rows, seat_radius(rows, count)))
            .fold((2, 0.0), |best, candidate| {
                if candidate.1 > best.1 {
                    candidate
                } else {
                    best
                }
            });
    let mut positions: Vec<SeatPosition> = seats_by_row(rows, count)
        .into_iter()
        .flat_map(|(distance, seat_count)| {
            // A margin of half a seat at both ends keeps the seats above the baseline.
            let margin = r / distance;
            (0..seat_count).map(move |i| {
                let fraction = if seat_count == 1 {
                    0.5
                } else {
                    i as f64 / (seat_count - 1) as f64
                };
                SeatPosition {
                    angle: PI + margin + (PI - 2.0 * margin) * fraction,
                    distance,
                    shape: SeatShape::Round { r },
                }
            })
        })
        .collect();
    // Sort by angle, with outer seats first on a tie.
    positions.sort_by(|a, b| {
        let outer_first = b.distance.total_cmp(&a.distance);
        a.angle.total_cmp(&b.angle).then(outer_first)
    });
    positions
}

/// Returns each row's radius and seat count. Seats are distributed in proportion to row length.
fn seats_by_row(rows: usize, count: usize) -> Vec<(f64, usize)> {
    let depth = (OUTER_RADIUS - MULTI_ROW_INNER_RADIUS) / rows as f64;
    let radii: Vec<f64> = (0..rows)
        .map(|row| MULTI_ROW_INNER_RADIUS + depth * (row as f64 + 0.5))
        .collect();
    let length: f64 = radii.iter().sum();
    let (mut seated, mut cumulative_length) = (0, 0.0);
    radii
        .into_iter()
        .map(|radius| {
            cumulative_length += radius;
            // Rounding the running total ensures that the counts add up exactly.
            let cumulative_seats = (count as f64 * cumulative_length / length).round() as usize;
            let seat_count = cumulative_seats - seated;
            seated = cumulative_seats;
            (radius, seat_count)
        })
        .collect()
}

fn seat_radius(rows: usize, count: usize) -> f64 {
    let depth = (OUTER_RADIUS - MULTI_ROW_INNER_RADIUS) / rows as f64;
    seats_by_row(rows, count)
        .into_iter()
        .map(|(radius, seats)| PI * radius / (seats as f64 + 0.2) / 2.0)
        .fold(depth / 2.0, f64::min)
        * 0.88
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use quorate_core::ids::MAX_NODES;

    use super::*;

    /// Node counts by vote. The remaining nodes are unavailable.
    struct Votes {
        yes: u8,
        no: u8,
        pending: u8,
    }

    fn tally(nodes: u8, required: u8, Votes { yes, no, pending }: Votes) -> Tally {
        let range = |from: u8, to: u8| (from..to).map(NodeId).collect::<NodeSet>();
        Tally {
            title: quorate_core::msg!("common.none"),
            members: NodeSet::all(nodes),
            yes: range(0, yes),
            no: range(yes, yes + no),
            possible: range(yes + no, yes + no + pending),
            quorum_size: required,
            weighted_voter: None,
            counts_blocks: false,
        }
    }

    fn angle(gauge: &QuorumGauge, p: Point) -> f64 {
        let direction = p - gauge.center;
        let angle = libm::atan2(direction.y, direction.x);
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
    fn is_left(gauge: &QuorumGauge, seat: &GaugeSeat) -> bool {
        let row_radius = seat.center.distance(gauge.center);
        let crosses_row = |pair: &&[Point]| {
            let (from, to) = (
                pair[0].distance(gauge.center),
                pair[1].distance(gauge.center),
            );
            from < row_radius && row_radius < to
        };
        let segment = gauge
            .threshold_line
            .chunks(2)
            .find(crosses_row)
            .expect("the line passes every row");
        angle(gauge, seat.center) < angle(gauge, segment[0].lerp(segment[1], 0.5))
    }

    #[test]
    fn threshold_follows_third_of_five_seats() {
        let gauge = QuorumGauge::new(&tally(
            5,
            3,
            Votes {
                yes: 2,
                no: 0,
                pending: 1,
            },
        ));
        let votes: Vec<_> = gauge.seats.iter().map(|seat| seat.vote).collect();
        assert_eq!(
            votes,
            [
                VoteState::Yes,
                VoteState::Yes,
                VoteState::Pending,
                VoteState::Unavailable,
                VoteState::Unavailable
            ]
        );
        assert_eq!((gauge.yes_votes, gauge.required), (2, 3));
        let line = angle(&gauge, gauge.threshold_line[1]);
        assert!(
            (line - (PI + PI * 3.0 / 5.0)).abs() < 1e-6,
            "after the third seat"
        );
    }

    proptest! {
        #![proptest_config(quorate_test_support::tier::proptest_config(256, 256))]
        #[test]
        fn seats_match_members_and_threshold_matches_quorum(
            nodes in 1..=MAX_NODES, yes in 0..=MAX_NODES, no in 0..=MAX_NODES,
            pending in 0..=MAX_NODES, required in 0..=MAX_NODES,
        ) {
            let yes = yes % (nodes + 1);
            let no = no % (nodes - yes + 1);
            let pending = pending % (nodes - yes - no + 1);
            let required = required % (nodes + 1);
            let gauge = QuorumGauge::new(&tally(nodes, required, Votes { yes, no, pending }));
            prop_assert_eq!(gauge.seats.len(), usize::from(nodes));
            prop_assert_eq!(gauge.yes_votes, yes);
            let left = gauge.seats.iter().filter(|seat| is_left(&gauge, seat)).count();
            prop_assert_eq!(left, usize::from(required), "seats to the left of the line");
            for (i, seat) in gauge.seats.iter().enumerate() {
                let SeatShape::Round { r } = seat.shape else { continue };
                prop_assert!(r > 1.5, "seat {} is too small: {}", i, r);
                prop_assert!(gauge.bounds.inflate(-r).contains(seat.center));
                for other in &gauge.seats[i + 1..] {
                    prop_assert!(seat.center.distance(other.center) > 1.9 * r);
                }
            }
        }
    }

    #[test]
    fn weighted_node_has_one_seat_per_vote() {
        let mut tally = tally(
            5,
            4,
            Votes {
                yes: 1,
                no: 0,
                pending: 1,
            },
        );
        tally.weighted_voter = Some((NodeId(0), 3));
        let gauge = QuorumGauge::new(&tally);
        let seat_ids: Vec<_> = gauge
            .seats
            .iter()
            .map(|seat| (seat.node.0, seat.index))
            .collect();
        assert_eq!(seat_ids[..4], [(0, 0), (0, 1), (0, 2), (1, 0)]);
        assert_eq!(
            (gauge.seats.len(), gauge.yes_votes, gauge.is_achievable),
            (7, 3, true)
        );
        tally.possible = NodeSet::EMPTY;
        assert!(!tally.is_reachable() && !tally.is_reached());
    }

    #[test]
    fn non_member_votes_are_ignored() {
        let mut tally = tally(
            3,
            2,
            Votes {
                yes: 2,
                no: 0,
                pending: 0,
            },
        );
        tally.yes.insert(NodeId(7));
        assert_eq!(QuorumGauge::new(&tally).yes_votes, 2);
    }
}
