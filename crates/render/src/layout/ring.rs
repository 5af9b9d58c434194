//! Places nodes on a ring that fills an area, and reserves the places of their outer notes.
//!
//! A small ring is a regular polygon, which may be stretched a little. Large rings have several staggered
//! rows, since a single row of 101 nodes would reduce each to a dot.

use std::f64::consts::TAU;
use std::iter::successors;

use super::places::{MIN_NOTE_WIDTH, NOTE_OVERHANG, note_place};
use super::{Disc, MAX_MESH_NODES, MIN_VALUE_RADIUS};
use crate::geometry::{Point, Rect, point};

const MAX_RADIUS: f64 = 56.0;
/// The largest node radius as a fraction of the ring's width. That limit is never below `MIN_LARGEST_RADIUS`.
const MAX_RADIUS_SHARE: f64 = 0.115;
const MIN_LARGEST_RADIUS: f64 = 46.0;
const MAX_UNLABELED_RADIUS: f64 = 30.0;
const MIN_RADIUS: f64 = 3.0;
/// The smallest radius at which a single row is preferred, because its numbers are still legible.
const MIN_SINGLE_ROW_RADIUS: f64 = 13.0;
const MAX_ROWS: usize = 4;
/// Larger rings have no labels.
const MAX_LABELED_NODES: usize = 16;
/// The minimum distance between centers, in radii, without and with labels.
const SPACING: f64 = 2.3;
const LABELED_SPACING: f64 = 3.25;
/// The least and the greatest width of a small ring, relative to its height.
const MIN_ASPECT: f64 = 0.87;
const MAX_ASPECT: f64 = 1.3;
/// The width of the area at which a ring with its first node on top is round. In a narrower area, it is
/// taller than it is wide.
const ROUND_WIDTH: f64 = 270.0;
const MIN_UPRIGHT_ASPECT: f64 = 0.6;
/// The space beside a node for its badge and the selection ring.
const CLEARANCE: f64 = 5.0;
/// The same for a node with labels, which may also have a band around it.
const BAND_CLEARANCE: f64 = 10.0;
/// The height of the line that summarizes a ring without labels.
const SUMMARY_HEIGHT: f64 = 26.0;

/// Where a ring has its first node, which collects the votes more often than any other.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Start {
    Top,
    Left,
    Right,
}

/// The dimensions of a ring of nodes.
#[derive(Clone, Copy)]
pub(super) struct Ring {
    area: Rect,
    start: Start,
    nodes: usize,
    rows: usize,
    pub r: f64,
    pub has_labels: bool,
}

impl Ring {
    /// Returns the ring with the largest nodes that fits into `area`, with labels if possible.
    pub(super) fn fit(area: Rect, start: Start, nodes: usize) -> Ring {
        let ring = |r, rows, has_labels| Ring {
            area,
            start,
            nodes,
            rows,
            r,
            has_labels,
        };
        let radii = |max: f64, min: f64| {
            successors(Some(max), |r| Some(r * 0.95)).take_while(move |r| *r >= min)
        };
        // In a narrow ring, larger nodes would leave too little of the links between them.
        let largest = match nodes {
            ..=3 => MAX_RADIUS,
            _ => (MAX_RADIUS_SHARE * area.w).clamp(MIN_LARGEST_RADIUS, MAX_RADIUS),
        };
        let labeled = radii(largest, MIN_VALUE_RADIUS).filter(|_| nodes <= MAX_LABELED_NODES);
        let labeled = labeled.map(|r| ring(r, 1, true));
        let single = radii(MAX_UNLABELED_RADIUS, MIN_SINGLE_ROW_RADIUS).map(|r| ring(r, 1, false));
        let staggered = radii(1.3 * MIN_SINGLE_ROW_RADIUS, MIN_RADIUS)
            .flat_map(|r| (1..=MAX_ROWS).map(move |rows| ring(r, rows, false)));
        let mut candidates = labeled.chain(single).chain(staggered);
        candidates
            .find(Ring::fits)
            .unwrap_or(ring(MIN_RADIUS, MAX_ROWS, false))
    }

    /// Returns the ring with smaller nodes. It loses its labels if they are too small for a value.
    pub(super) fn shrunk_to(self, r: f64) -> Ring {
        Ring {
            r,
            has_labels: self.has_labels && r >= MIN_VALUE_RADIUS,
            ..self
        }
    }

    /// Returns the nodes in clockwise order, with the places of their outer notes.
    pub(super) fn places(&self) -> Vec<(Disc, Option<Rect>)> {
        let discs = self.discs();
        let note = |disc| {
            self.has_labels
                .then(|| note_place(disc, &discs, self.area))
                .flatten()
        };
        discs.iter().map(|disc| (*disc, note(*disc))).collect()
    }

    /// Returns the place of the line that stands in for the labels, if the ring has none.
    pub(super) fn summary(&self) -> Option<Rect> {
        (!self.has_labels).then(|| self.area.split_top(self.area.h - SUMMARY_HEIGHT).1)
    }

    fn fits(&self) -> bool {
        let centers = self.center_bounds();
        let discs = self.discs();
        let spacing = if self.has_labels {
            LABELED_SPACING
        } else {
            SPACING
        };
        let is_apart = |(index, a): (usize, &Disc)| {
            let mut later = discs[index + 1..].iter();
            later.all(|b| a.center.distance(b.center) >= spacing * self.r)
        };
        centers.w.min(centers.h) >= 0.0
            && discs.iter().enumerate().all(is_apart)
            && (!self.has_labels || self.has_room_for_notes())
    }

    fn has_room_for_notes(&self) -> bool {
        let mut notes = self.places().into_iter().map(|(_, note)| note);
        notes.all(|note| note.is_some_and(|place| place.w >= MIN_NOTE_WIDTH))
    }

    /// Returns the rectangle in which the centers must lie.
    pub(super) fn center_bounds(&self) -> Rect {
        let (above, below) = if self.has_labels {
            (BAND_CLEARANCE, NOTE_OVERHANG)
        } else {
            (CLEARANCE, CLEARANCE + SUMMARY_HEIGHT)
        };
        let side = self.r + above;
        Rect {
            x: self.area.x + side,
            y: self.area.y + self.r + above,
            w: self.area.w - 2.0 * side,
            h: self.area.h - 2.0 * self.r - above - below,
        }
    }

    fn discs(&self) -> Vec<Disc> {
        let bounds = self.center_bounds();
        let (w, h) = (bounds.w.max(1.0), bounds.h.max(1.0));
        // Keep a small ring round, unless that would crowd it.
        let longest = (w.min(h) * 1.6).max(45.0 * self.nodes as f64 + 120.0);
        let half = point(w.min(longest), h.min(longest)) * 0.5;
        let offsets = match self.nodes {
            1 => vec![Point::default()],
            2 if self.start == Start::Top && self.area.w < ROUND_WIDTH => {
                vec![point(0.0, -half.y), point(0.0, half.y)]
            }
            2 if self.start == Start::Top => {
                vec![point(-0.8 * half.x, 0.0), point(0.8 * half.x, 0.0)]
            }
            3.. if self.has_labels && self.nodes <= MAX_MESH_NODES.into() => self.polygon(w, h),
            _ if self.start == Start::Top => self.ellipse(half),
            _ => self.turned(self.ellipse(point(half.y, half.x))),
        };
        let disc = |offset| Disc {
            center: bounds.center() + offset,
            r: self.r,
        };
        offsets.into_iter().map(disc).collect()
    }

    /// Returns the corners of the largest polygon with equal sides that fits into a box, as offsets from its center.
    fn polygon(&self, w: f64, h: f64) -> Vec<Point> {
        let corners = |a: f64, b: f64| {
            let angles = equal_arc_angles(a, b, self.nodes).into_iter();
            Vec::from_iter(angles.map(|it| point(a * libm::cos(it), b * libm::sin(it))))
        };
        let corners = match self.start {
            // On a phone, the height changes with the cards below the stage, and must only scale the ring.
            Start::Top => corners(
                (self.area.w / ROUND_WIDTH).clamp(MIN_UPRIGHT_ASPECT, MAX_ASPECT),
                1.0,
            ),
            Start::Left | Start::Right => {
                self.turned(corners(1.0, (w / h).clamp(MIN_ASPECT, MAX_ASPECT)))
            }
        };
        let boxes = corners.iter().map(|it| Rect::from_center(*it, 0.0, 0.0));
        let unit = boxes.reduce(Rect::union).unwrap_or_default();
        let unit_width = unit.w.min(MAX_ASPECT * unit.h);
        let scale = (w / unit_width).min(h / unit.h);
        let place = |corner: &Point| {
            let offset = (*corner - unit.center()) * scale;
            point(offset.x * unit_width / unit.w, offset.y)
        };
        corners.iter().map(place).collect()
    }

    /// Turns offsets that begin at the top by a quarter, so that they begin at the ring's start.
    fn turned(&self, offsets: Vec<Point>) -> Vec<Point> {
        let sign = if self.start == Start::Left { 1.0 } else { -1.0 };
        offsets.iter().map(|p| point(p.y, -p.x) * sign).collect()
    }

    /// Returns evenly spaced offsets within an ellipse, cycling through the rows from the outside in.
    fn ellipse(&self, half: Point) -> Vec<Point> {
        // Round up, so that the first and the last node are not adjacent in the same row.
        let slots = self.nodes.next_multiple_of(self.rows);
        let angles = equal_arc_angles(half.x, half.y, slots);
        let offset = |index: usize| {
            let inward = (index % self.rows) as f64 * SPACING * self.r;
            let (a, b) = ((half.x - inward).max(0.0), (half.y - inward).max(0.0));
            point(a * libm::cos(angles[index]), b * libm::sin(angles[index]))
        };
        let offsets: Vec<Point> = (0..self.nodes).map(offset).collect();
        // With an odd number of nodes, none is at the bottom. Stretch the ring to make up for it.
        let lowest = offsets.iter().map(|p| p.y).fold(0.0, f64::max);
        let stretch = |p: &Point| {
            point(
                p.x,
                ((p.y + half.y) / (lowest + half.y) * 2.0 - 1.0) * half.y,
            )
        };
        offsets.iter().map(stretch).collect()
    }
}

/// Returns the angles that divide an ellipse with semi-axes `a` and `b` into `count` arcs of equal
/// length, clockwise from the top.
fn equal_arc_angles(a: f64, b: f64, count: usize) -> Vec<f64> {
    const SAMPLES: usize = 240;
    let angle = |i: usize| TAU * i as f64 / SAMPLES as f64 - TAU / 4.0;
    let sample_point = |i: usize| point(a * libm::cos(angle(i)), b * libm::sin(angle(i)));
    let mut arc_lengths = Vec::with_capacity(SAMPLES + 1);
    arc_lengths.push(0.0);
    for i in 1..=SAMPLES {
        arc_lengths.push(arc_lengths[i - 1] + sample_point(i).distance(sample_point(i - 1)));
    }
    let perimeter = arc_lengths[SAMPLES];
    let mut sample = 0;
    (0..count)
        .map(|i| {
            let target = perimeter * i as f64 / count as f64;
            while arc_lengths[sample + 1] < target {
                sample += 1;
            }
            let fraction =
                (target - arc_lengths[sample]) / (arc_lengths[sample + 1] - arc_lengths[sample]);
            TAU * (sample as f64 + fraction) / SAMPLES as f64 - TAU / 4.0
        })
        .collect()
}
