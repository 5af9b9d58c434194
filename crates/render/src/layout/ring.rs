//! Places nodes on a ring that fills an area, and reserves the places of their labels.
//!
//! Large rings have several staggered rows. A single row of 101 nodes would reduce each to a dot.

use std::f64::consts::TAU;
use std::iter::successors;

use super::{Disc, LabelPlaces, MIN_VALUE_RADIUS};
use crate::geometry::{Point, Rect, point};

const MAX_RADIUS: f64 = 40.0;
const MIN_RADIUS: f64 = 3.0;
/// The smallest radius at which a single row is preferred, because its numbers are still legible.
const MIN_SINGLE_ROW_RADIUS: f64 = 13.0;
const MAX_ROWS: usize = 4;
/// Larger rings have no labels.
const MAX_LABELED_NODES: usize = 16;
/// The minimum distance between centers, in radii, without and with labels.
const SPACING: f64 = 2.3;
const LABELED_SPACING: f64 = 3.2;
/// The space beside a node for its badge and the selection ring.
const CLEARANCE: f64 = 5.0;
/// The height of the line that summarizes a ring without labels.
const SUMMARY_HEIGHT: f64 = 26.0;

/// The dimensions of a ring of nodes.
#[derive(Clone, Copy)]
pub(super) struct Ring {
    area: Rect,
    nodes: usize,
    rows: usize,
    pub r: f64,
    pub has_labels: bool,
}

impl Ring {
    /// Returns the ring with the largest nodes that fits into `area`, with labels if possible.
    pub(super) fn fit(area: Rect, nodes: usize) -> Ring {
        let ring = |r, rows, has_labels| Ring {
            area,
            nodes,
            rows,
            r,
            has_labels,
        };
        let radii = |max: f64, min: f64| {
            successors(Some(max), |r| Some(r * 0.95)).take_while(move |r| *r >= min)
        };
        let labeled = radii(MAX_RADIUS, MIN_VALUE_RADIUS).filter(|_| nodes <= MAX_LABELED_NODES);
        let labeled = labeled.map(|r| ring(r, 1, true));
        let single = radii(0.75 * MAX_RADIUS, MIN_SINGLE_ROW_RADIUS).map(|r| ring(r, 1, false));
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

    /// Returns the nodes, clockwise from the top, with the places of their labels.
    pub(super) fn places(&self) -> impl Iterator<Item = (Disc, LabelPlaces)> {
        let discs = self.discs();
        let ring = *self;
        (0..discs.len()).map(move |index| {
            if ring.has_labels {
                (
                    discs[index],
                    LabelPlaces::among(discs[index], &discs, ring.area),
                )
            } else {
                (discs[index], LabelPlaces::default())
            }
        })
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
            && (!self.has_labels || self.places().all(|(_, labels)| labels.are_usable()))
    }

    /// Returns the rectangle in which the centers must lie.
    pub(super) fn center_bounds(&self) -> Rect {
        let (above, below) = if self.has_labels {
            (LabelPlaces::OVERHANG, LabelPlaces::OVERHANG)
        } else {
            (CLEARANCE, CLEARANCE + SUMMARY_HEIGHT)
        };
        let side = self.r + CLEARANCE;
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
        let longest = (w.min(h) * 1.3).max(45.0 * self.nodes as f64 + 120.0);
        let half = point(w.min(longest), h.min(longest)) * 0.5;
        let offsets = match self.nodes {
            1 => vec![Point::default()],
            2 if w > h => vec![point(-0.8 * half.x, 0.0), point(0.8 * half.x, 0.0)],
            2 => vec![point(0.0, -half.y), point(0.0, half.y)],
            _ => self.ellipse(half),
        };
        let disc = |offset| Disc {
            center: bounds.center() + offset,
            r: self.r,
        };
        offsets.into_iter().map(disc).collect()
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
