//! The ring layout: nodes on an ellipse that fills the stage, with the clients outside it.
//!
//! Large clusters use two or three staggered concentric rows. A single row of 101 nodes would
//! reduce each to a dot, while two rows nearly double their size.

use std::f64::consts::TAU;

use super::{Arrangement, CAPTIONED_MAX, CaptionPlace, Disc, Plan, Side, compact};
use crate::geometry::{Point, Rect, at};
use crate::viewport::Frame;

const RADIUS_MAX: f64 = 34.0;
const RADIUS_MIN: f64 = 3.0;
/// The smallest radius that fits a three-digit node number.
const READABLE: f64 = 14.0;
/// Minimum distance between neighboring centers, in radii. Leaves space for a coordinator's vote
/// arcs.
const PITCH: f64 = 2.45;
/// Space around a node for vote arcs and the selection ring.
const HALO: f64 = 13.0;
/// Space for a two-line caption above or below a node.
const WORDS: f64 = 36.0;
/// The width of a caption such as "voted x = 7".
const SHORT_WORDS: f64 = 68.0;
const LINE: f64 = 13.0;
pub(crate) const MARGIN: f64 = 8.0;
/// Minimum gap between the ring and the clients when they are on both sides.
pub(crate) const BESIDE: f64 = 56.0;
const SIDE_WORDS: f64 = 92.0;
/// From this many nodes on, captions go around the ring if the stage is wide enough.
pub(crate) const BESIDE_MIN: usize = 7;
/// Stages shorter than this, as in presentation mode, also prefer captions around the ring.
const LOW: f64 = 340.0;
/// Up to this many nodes, there is space for captions below them.
const BELOW_MAX: usize = 8;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Words {
    None,
    Below,
    /// On the side of each node that faces away from the center.
    Around,
}

pub(crate) fn plan(frame: Frame, nodes: usize, clients: usize) -> Plan {
    if clients == 1
        && let Some(plan) = compact::plan(frame, nodes)
    {
        return plan;
    }
    let (mut clients, room) = seat_clients(frame, clients);
    let captioned = nodes <= CAPTIONED_MAX;
    // With many nodes or a short stage, captions do not fit between the nodes, but a wide stage has
    // space at the sides.
    let close = nodes >= BESIDE_MIN || nodes > 3 && frame.height < LOW;
    let beside = close && room.w > room.h * 1.2;
    let words = match (captioned, beside) {
        (true, true) => Words::Around,
        (true, false) if nodes <= BELOW_MAX => Words::Below,
        _ => Words::None,
    };
    let (mut discs, mut centre) = if nodes == 1 {
        let centre = room.centre();
        let disc = Disc {
            at: centre,
            r: RADIUS_MAX,
        };
        (vec![disc], centre)
    } else {
        seat_nodes(room, nodes, words)
    };
    if words != Words::None && !frame.is_portrait() {
        let shift = gather(frame, words, &discs, &mut clients);
        discs.iter_mut().for_each(|disc| disc.at.x += shift);
        centre.x += shift;
    }
    let captions = captions(&discs, centre, words);
    Plan {
        frame,
        arrangement: Arrangement::Ring,
        nodes: discs,
        captions,
        clients,
        centre,
        chart: None,
        slots: None,
        tree: None,
    }
}

/// Places the clients on the right, on both sides if one column is not enough, or at the bottom of
/// a portrait stage. Returns their boxes and the area left for the ring.
fn seat_clients(frame: Frame, count: usize) -> (Vec<Rect>, Rect) {
    let bounds = frame.bounds().grown(-MARGIN);
    if count == 0 {
        return (Vec::new(), bounds);
    }
    let (w, h) = if count <= 4 {
        (98.0, 46.0)
    } else {
        (86.0, 36.0)
    };
    if frame.is_portrait() {
        let gap = 8.0;
        let per_row = (((bounds.w + gap) / (w + gap)) as usize).clamp(1, count);
        let rows = count.div_ceil(per_row);
        let top = bounds.bottom() - rows as f64 * (h + gap) + gap;
        let boxes = (0..count)
            .map(|i| {
                let row = i / per_row;
                let in_row = per_row.min(count - row * per_row);
                let from_middle = (i % per_row) as f64 - (in_row - 1) as f64 / 2.0;
                let x = bounds.centre().x + from_middle * (w + gap);
                Rect::around(at(x, top + h / 2.0 + row as f64 * (h + gap)), w, h)
            })
            .collect();
        let room = Rect {
            h: top - gap - bounds.y,
            ..bounds
        };
        return (boxes, room);
    }
    let fits = ((bounds.h / (h + 6.0)) as usize).max(1);
    let columns = if count > 8.min(fits) { 2 } else { 1 };
    let per_column = count.div_ceil(columns);
    let pitch = (bounds.h / per_column as f64).min(h + 22.0);
    // Flatten the boxes if the column is too short for them.
    let h = h.min(pitch - 4.0);
    let boxes = (0..count)
        .map(|i| {
            let (column, row) = (i / per_column, i % per_column);
            let in_column = per_column.min(count - column * per_column);
            let y = bounds.centre().y + (row as f64 - (in_column - 1) as f64 / 2.0) * pitch;
            // Put one or two clients near node 1, which they contact first.
            let y = if count <= 2 { y - bounds.h * 0.24 } else { y };
            let x = if column == 0 {
                bounds.right() - w / 2.0
            } else {
                bounds.x + w / 2.0
            };
            Rect::around(at(x, y), w, h)
        })
        .collect();
    let taken = w + 18.0;
    let left = if columns == 2 { taken } else { 0.0 };
    let room = Rect {
        x: bounds.x + left,
        w: bounds.w - taken - left,
        ..bounds
    };
    (boxes, room)
}

/// On a wide stage, moves a single client column next to the ring and centers both, so that
/// requests do not cross empty space. Returns the horizontal shift that the caller must apply to
/// the ring.
fn gather(frame: Frame, words: Words, discs: &[Disc], clients: &mut [Rect]) -> f64 {
    let in_one_column = clients.windows(2).all(|pair| pair[0].x == pair[1].x);
    let Some(w) = clients
        .first()
        .map(|block| block.w)
        .filter(|_| in_one_column)
    else {
        return 0.0;
    };
    let left = discs
        .iter()
        .map(|d| d.at.x - d.r)
        .fold(f64::INFINITY, f64::min);
    let right = discs.iter().map(|d| d.at.x + d.r).fold(0.0, f64::max);
    let beside = if words == Words::Around {
        SIDE_WORDS
    } else {
        20.0
    };
    let gap = 110.0 + beside;
    let x = right + gap;
    if x >= clients[0].x {
        return 0.0;
    }
    let middle = (left - beside + x + w) / 2.0;
    let shift = frame.width / 2.0 - middle;
    clients.iter_mut().for_each(|block| block.x = x + shift);
    shift
}

/// Finds the largest node radius that fits by bisection, adding rows only if that gains enough
/// size. Returns the nodes and the ring's center.
pub(crate) fn seat_nodes(room: Rect, nodes: usize, words: Words) -> (Vec<Disc>, Point) {
    let mut best: Option<(f64, Vec<Point>, Point)> = None;
    for rows in 1..=3 {
        if rows > 1 && nodes < 12 {
            break;
        }
        let (mut low, mut high) = (RADIUS_MIN, RADIUS_MAX);
        for _ in 0..12 {
            let middle = (low + high) / 2.0;
            if fits(&teeth(room, nodes, rows, middle, words).0, middle, words) {
                low = middle;
            } else {
                high = middle;
            }
        }
        // A single row is easier to follow, so prefer it strongly while its numbers are legible.
        let gain = |r: f64| if r < READABLE { 1.08 } else { 1.45 };
        let better = best.as_ref().is_none_or(|(r, ..)| low > r * gain(*r));
        if better {
            let (places, centre) = teeth(room, nodes, rows, low, words);
            best = Some((low, places, centre));
        }
    }
    let (r, places, centre) = best.expect("one row is always tried");
    let discs = places.into_iter().map(|at| Disc { at, r }).collect();
    (discs, centre)
}

fn fits(places: &[Point], r: f64, words: Words) -> bool {
    // Leave space for captions between neighbors.
    let least = match words {
        Words::Below => (r * PITCH).max(2.0 * r + 26.0),
        Words::Around => (r * PITCH).max(2.0 * r + 22.0),
        Words::None => r * PITCH,
    };
    let apart = places
        .iter()
        .enumerate()
        .all(|(i, a)| places[i + 1..].iter().all(|b| a.distance(*b) >= least));
    // On a flat ring, a caption can also reach a node that is not a direct neighbor.
    let clear = |words: Rect| places.iter().all(|b| words.distance(*b) >= r);
    let below = |a: &Point| Rect::around(at(a.x, a.y + r + HALO + LINE / 2.0), SHORT_WORDS, LINE);
    apart && (words != Words::Below || places.iter().all(|a| clear(below(a))))
}

/// Returns evenly spaced positions on an ellipse, cycling through `rows` rows from the outside in,
/// and the center.
fn teeth(room: Rect, nodes: usize, rows: usize, r: f64, words: Words) -> (Vec<Point>, Point) {
    let captioned = words != Words::None;
    let over = if captioned { WORDS } else { 0.0 };
    let halo = if captioned { HALO } else { 5.0 };
    let side = match words {
        Words::None => r + halo,
        // Captions below the leftmost and rightmost nodes extend beyond them.
        Words::Below => (r + halo).max(50.0),
        Words::Around => r + halo + SIDE_WORDS,
    };
    let mut a = (room.w / 2.0 - side).max(r);
    let mut b = ((room.h - 2.0 * over) / 2.0 - r - halo).max(r);
    let stretch = match nodes {
        0..=4 => 1.2,
        5..=16 => (room.w / room.h).clamp(1.4, 1.75),
        _ => 2.4,
    };
    a = a.min(b * stretch);
    b = b.min(a * stretch);
    let centre = room.centre();
    // Round up to a multiple of `rows`, so that the first and last node are not adjacent in the
    // same row.
    let slots = nodes.div_ceil(rows) * rows;
    let angles = equal_steps(a, b, slots);
    let depth = r * 2.3;
    let places = (0..nodes)
        .map(|i| {
            let inward = (i % rows) as f64 * depth;
            let (a, b) = ((a - inward).max(r), (b - inward).max(r));
            centre.plus(at(a * libm::cos(angles[i]), b * libm::sin(angles[i])))
        })
        .collect();
    (places, centre)
}

/// Returns the angles that divide an ellipse with semi-axes `a` and `b` into `count` arcs of equal
/// length, clockwise from the top.
fn equal_steps(a: f64, b: f64, count: usize) -> Vec<f64> {
    const SAMPLES: usize = 720;
    let angle = |i: usize| TAU * i as f64 / SAMPLES as f64 - TAU / 4.0;
    let point = |i: usize| at(a * libm::cos(angle(i)), b * libm::sin(angle(i)));
    let mut along = Vec::with_capacity(SAMPLES + 1);
    along.push(0.0);
    for i in 1..=SAMPLES {
        along.push(along[i - 1] + point(i).distance(point(i - 1)));
    }
    let whole = along[SAMPLES];
    let mut sample = 0;
    (0..count)
        .map(|i| {
            let target = whole * i as f64 / count as f64;
            while along[sample + 1] < target {
                sample += 1;
            }
            let part = (target - along[sample]) / (along[sample + 1] - along[sample]);
            TAU * (sample as f64 + part) / SAMPLES as f64 - TAU / 4.0
        })
        .collect()
}

/// Chooses the side and size of each node's caption.
pub(crate) fn captions(discs: &[Disc], centre: Point, words: Words) -> Vec<Option<CaptionPlace>> {
    if words == Words::None {
        return vec![None; discs.len()];
    }
    let neighbour = |disc: &Disc| {
        discs
            .iter()
            .filter(|other| other.at != disc.at)
            .map(|other| other.at.distance(disc.at))
            .fold(f64::INFINITY, f64::min)
    };
    let top = discs.iter().map(|d| d.at.y).fold(f64::INFINITY, f64::min);
    discs
        .iter()
        .map(|disc| {
            let way = disc.at.minus(centre);
            let is_top = discs.len() > 1 && disc.at.y < top + 1.0 && way.y < 0.0;
            let is_aside = way.x.abs() > 0.4 * way.y.abs();
            let side = match words {
                Words::Around if is_aside && way.x > 0.0 => Side::Right,
                Words::Around if is_aside => Side::Left,
                Words::Around if way.y < 0.0 => Side::Above,
                _ if is_top => Side::Above,
                _ => Side::Below,
            };
            let off = disc.r + HALO;
            let (at, width) = match side {
                Side::Right => (at(disc.at.x + off, disc.at.y), SIDE_WORDS),
                Side::Left => (at(disc.at.x - off, disc.at.y), SIDE_WORDS),
                // In this mode, captions above the ring have no neighbors to collide with.
                Side::Above if words == Words::Around => (at(disc.at.x, disc.at.y - off), 150.0),
                Side::Above => (at(disc.at.x, disc.at.y - off), over_words(neighbour(disc))),
                Side::Below => (at(disc.at.x, disc.at.y + off), over_words(neighbour(disc))),
            };
            // Captions outside the ring have space for two lines.
            let is_alone = match side {
                Side::Left | Side::Right => disc.r > 17.0,
                Side::Above => words == Words::Around && at.y > 36.0,
                Side::Below => false,
            };
            let has_room = is_alone || neighbour(disc) > 2.0 * disc.r + 46.0;
            let lines = if has_room { 2 } else { 1 };
            Some(CaptionPlace {
                at,
                side,
                width,
                lines,
            })
        })
        .collect()
}

/// Returns the maximum width of a caption above or below a node, given the distance to its nearest
/// neighbor.
fn over_words(neighbour: f64) -> f64 {
    if neighbour < 110.0 {
        neighbour * 0.96
    } else {
        (neighbour * 0.8).min(154.0)
    }
}
