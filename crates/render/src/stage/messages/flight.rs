//! Computes where each message in flight is on its path. A vote continues from there to its
//! seat in the count.

use std::collections::BTreeMap;
use std::f64::consts::{PI, TAU};

use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::{MessageId, Run};
use quorate_view::stage::InFlightMessage;

use super::MAX_TOKENS;
use super::part::{Part, Site, classify};
use super::path::PathFinder;
use crate::geometry::cubic::CubicBezier;
use crate::geometry::route::Route;
use crate::geometry::{Point, QuadBezier, Rect, point};
use crate::layout::{Arrangement, StageLayout};
use crate::stage::edges::CROSS_DISTANCE;

/// The spacing of messages queued at a paused node: the distance of the first from the end of its path, and
/// the distance between the following ones.
const QUEUE_DISTANCES: (f64, f64) = (12.0, 9.0);
const MAX_QUEUE_POSITION: usize = 5;
/// A vote in flight stops this far above its seat's center, because one in the seat would look counted.
const HOVER_HEIGHT: f64 = 14.0;
/// The largest fraction of a vote's flight time spent between the end of its path and its seat. It is small
/// because the votes of one count share that stretch, and would cover each other there.
const MAX_SEATING_SHARE: f64 = 0.25;
/// How high a vote rises above the seats that it passes.
const MAX_LIFT: f64 = 22.0;
/// The distance that a vote keeps from the rim of the collector while it goes around it.
const RIM_CLEARANCE: f64 = 15.0;
/// How far above the border of a hexagon a vote passes.
const BORDER_CLEARANCE: f64 = 3.0;
const ARC_STEPS: u8 = 10;

/// A message with its path and its position.
#[derive(Clone, Copy)]
pub(super) struct Flight<'a> {
    pub message: InFlightMessage,
    pub part: Part,
    /// The count to which the message belongs.
    pub site: Option<Site<'a>>,
    pub path: CubicBezier,
    /// The path is an edge of a flowchart, which is drawn with or without the message.
    pub is_on_edge: bool,
    /// The length of the path that lies behind the message.
    pub covered: f64,
    pub position: Point,
    /// The message has been moved into full view, and has its full size.
    pub is_resting: bool,
}

/// Returns the path and position of each message that the layout can show. Unless `is_detailed` is set, votes
/// do not continue to their seats, and `covered` stays 0.
pub(super) fn flights<'a>(
    run: &Run,
    messages: &[InFlightMessage],
    layout: &'a StageLayout,
    is_detailed: bool,
) -> Vec<Flight<'a>> {
    let sites: Vec<Site> = layout.sites().filter(|_| is_detailed).collect();
    let prominent = messages.iter().filter(|it| !it.background).count();
    let has_lane = is_detailed && prominent <= MAX_TOKENS && !run.is_load_test();
    let mut finder = PathFinder::new(run, layout, has_lane);
    let flight = |message: &InFlightMessage| {
        let (part, site) = classify(run, layout, &sites, message);
        let usual = finder.path(message, part);
        let (part, path) = match usual {
            Some(path) => (part, path),
            None => (
                Part::News,
                message
                    .effect
                    .and_then(|_| finder.temporary_path(message))?,
            ),
        };
        Some(Flight {
            message: *message,
            part,
            site,
            path,
            is_on_edge: layout.flow.is_some() && usual.is_some(),
            covered: 0.0,
            is_resting: false,
            position: path.point_at(progress(message, layout)),
        })
    };
    let mut flights: Vec<Flight> = messages.iter().filter_map(flight).collect();
    if is_detailed {
        let seats: Vec<_> = flights.iter().map(|it| seat(run, it, &flights)).collect();
        let mut queues = BTreeMap::new();
        for (flight, seat) in flights.iter_mut().zip(seats) {
            let queue: &mut usize = queues
                .entry((flight.message.from, flight.message.to))
                .or_default();
            flight.advance(layout, seat, *queue);
            *queue += usize::from(flight.message.queued);
        }
    }
    flights
}

/// Returns the share of its way that a message has covered.
fn progress(message: &InFlightMessage, layout: &StageLayout) -> f64 {
    let progress = f64::from(message.progress.clamp(0.0, 1.0));
    if message.queued {
        1.0
    } else if layout.are_separated(message.from, message.to) {
        // A message on a cut link is lost halfway, which is where its path ends.
        message.lost.map_or((2.0 * progress).min(1.0), |_| 1.0)
    } else {
        progress
    }
}

impl Flight<'_> {
    /// Moves the message along its way. If it is queued, `ahead` others wait before it on its path.
    fn advance(&mut self, layout: &StageLayout, seat: Option<Rect>, ahead: usize) {
        let length = self.path.length();
        let progress = progress(&self.message, layout);
        let onward = seat.map(|seat| self.way_to_seat(layout, seat));
        let onward_length = onward.as_ref().map_or(0.0, Route::length);
        let on_path = 1.0 - (onward_length / (length + onward_length + 1.0)).min(MAX_SEATING_SHARE);
        let (first, spacing) = QUEUE_DISTANCES;
        let shortfall = match self.message {
            InFlightMessage { queued: true, .. } => {
                first + spacing * ahead.min(MAX_QUEUE_POSITION) as f64
            }
            // A flowchart's edge keeps its cross in the same place.
            InFlightMessage { lost: Some(_), .. } if layout.flow.is_some() => CROSS_DISTANCE,
            _ => 0.0,
        };
        self.covered = (progress / on_path * length)
            .min(length - shortfall)
            .max(0.0);
        self.position = match onward {
            Some(route) if progress > on_path => {
                let share = (progress - on_path) / (1.0 - on_path);
                route.prefix(ease_out(share) * onward_length).end()
            }
            _ => self.path.prefix(self.covered).end(),
        };
    }

    /// Returns the way from the end of the path to a seat. On a ring, it first goes around the collector, and
    /// beside the logs around the cells. In a flowchart, it follows the border of the count, clear of the words.
    fn way_to_seat(&self, layout: &StageLayout, seat: Rect) -> Route {
        let end = seat.center() - point(0.0, HOVER_HEIGHT);
        let mut points = vec![self.path.end()];
        let chart = layout.flow.as_ref().zip(self.message.to.node());
        if let Some(chart) = chart.and_then(|(flow, node)| flow.chart_of(node)) {
            let [_, left, right, ..] = chart.count_corners();
            let x = self.path.end().x.clamp(left.x, right.x);
            let descent = end.x + (x - end.x).clamp(-HOVER_HEIGHT, HOVER_HEIGHT);
            points.extend([x, descent].map(|x| point(x, left.y - BORDER_CLEARANCE)));
        }
        let collector = self.message.to.node().and_then(|node| layout.node(node));
        if let Some(disc) = collector.filter(|_| layout.arrangement == Arrangement::Ring) {
            let angle = |p: Point| libm::atan2(p.y - disc.center.y, p.x - disc.center.x);
            let first = angle(self.path.end());
            let sweep = (angle(end) - first + PI).rem_euclid(TAU) - PI;
            points.extend((1..=ARC_STEPS).map(|step| {
                let angle = first + sweep * f64::from(step) / f64::from(ARC_STEPS + 1);
                Point::polar(disc.center, angle, disc.r + RIM_CLEARANCE)
            }));
        }
        if let Some(grid) = &layout.log_grid
            && !layout.has_counts_left_of_logs()
        {
            points.push(point(grid.lane().0, points[0].y));
            points.extend(grid.lane_exit(end, RIM_CLEARANCE));
        }
        let start = points[points.len() - 1];
        let lift = (0.6 * (end.x - start.x).abs()).min(MAX_LIFT);
        let control = point(end.x, start.y.min(end.y - lift));
        let hop = QuadBezier {
            start,
            control,
            end,
        };
        points.extend(hop.segments().map(|(_, to)| to));
        Route::new(points)
    }
}

/// Starts at the speed of a linear motion, and comes to rest at the end.
fn ease_out(t: f64) -> f64 {
    t * (1.0 + t - t * t)
}

/// Returns the seat that a vote will take. Yes votes take the first free ones in the order in which they are
/// due, and no votes the last.
fn seat(run: &Run, vote: &Flight, all: &[Flight]) -> Option<Rect> {
    let site = vote.site?;
    let routing = site.routing;
    let is_waiting = |other: &Flight| {
        let message = &other.message;
        other.part == Part::Vote
            && message.lost.is_none()
            && !message.queued
            && message
                .from
                .node()
                .is_some_and(|it| !routing.seated.contains(it))
    };
    let voter = vote.message.from.node().filter(|_| is_waiting(vote))?;
    let row = routing.seats.iter().position(|row| row.contains(&voter))?;
    let voters = &routing.seats[row];
    let is_no = |vote: &Flight| vote.message.kind == MessageKind::Rejection;
    let ahead = all.iter().filter(|other| {
        is_waiting(other)
            && other.message.to == vote.message.to
            && is_no(other) == is_no(vote)
            && arrival(run, other) < arrival(run, vote)
    });
    let senders = ahead.filter_map(|other| other.message.from.node());
    let seats_of = |node: NodeId| voters.iter().filter(|other| **other == node).count();
    let skipped: usize = senders.map(seats_of).sum();
    let mut free = (0..voters.len()).filter(|index| !routing.seated.contains(voters[*index]));
    let index = if routing.has_fixed_seats {
        voters.iter().position(|other| *other == voter)
    } else if is_no(vote) {
        let absent = routing.down.union(routing.cut_off).without(voter);
        free.filter(|index| !absent.contains(voters[*index]))
            .nth_back(skipped)
    } else {
        free.nth(skipped)
    }?;
    Some(site.seat(row, index))
}

fn arrival(run: &Run, flight: &Flight) -> (Option<Micros>, MessageId) {
    let id = flight.message.message;
    let message = run.trace().message(id.0);
    (message.and_then(|it| it.due_after(run.position().step)), id)
}

impl Site<'_> {
    pub(super) fn seat(self, row: usize, index: usize) -> Rect {
        let rows = &self.routing.seats;
        self.areas
            .seats(row, rows.len(), rows[row].len())
            .seat(index)
    }
}
