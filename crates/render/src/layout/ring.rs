//! The ring layout: nodes on an ellipse that fills the stage, with the clients outside it.
//!
//! Large clusters use two or three staggered concentric rows. A single row of 101 nodes would
//! reduce each to a dot, while two rows nearly double their size.

use std::f64::consts::TAU;

use super::{Arrangement, CaptionSlot, Disc, MAX_CAPTIONED_NODES, Side, StageLayout, compact};
use crate::geometry::{Point, Rect, point};
use crate::viewport::Viewport;

const MAX_RADIUS: f64 = 34.0;
const MIN_RADIUS: f64 = 3.0;
/// The smallest radius that fits a three-digit node number.
const LEGIBLE_RADIUS: f64 = 14.0;
/// Minimum distance between neighboring centers, in radii. Leaves space for a coordinator's vote
/// arcs.
const MIN_SPACING: f64 = 2.45;
/// Space around a node for vote arcs and the selection ring.
const NODE_CLEARANCE: f64 = 13.0;
/// Space for a two-line caption above or below a node.
const CAPTION_HEIGHT: f64 = 36.0;
/// The width of a caption such as "voted x = 7".
const TYPICAL_CAPTION_WIDTH: f64 = 68.0;
const LINE_HEIGHT: f64 = 13.0;
pub(crate) const MARGIN: f64 = 8.0;
/// Minimum gap between the ring and the clients when they are on both sides.
pub(crate) const MIN_CLIENT_GAP: f64 = 56.0;
const SIDE_CAPTION_WIDTH: f64 = 92.0;
/// From this many nodes on, captions go around the ring if the stage is wide enough.
pub(crate) const MIN_NODES_FOR_SIDE_CAPTIONS: usize = 7;
/// Stages shorter than this, as in presentation mode, also prefer captions around the ring.
const SHORT_STAGE_HEIGHT: f64 = 340.0;
/// Up to this many nodes, there is space for captions below them.
const MAX_NODES_FOR_CAPTIONS_BELOW: usize = 8;
const MAX_ROWS: usize = 3;
const MIN_NODES_FOR_SEVERAL_ROWS: usize = 12;
const BISECTION_STEPS: usize = 12;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum CaptionMode {
    None,
    Below,
    /// On the side of each node that faces away from the center.
    Around,
}

pub(crate) fn ring_layout(viewport: Viewport, nodes: usize, clients: usize) -> StageLayout {
    if clients == 1
        && let Some(layout) = compact::compact_layout(viewport, nodes)
    {
        return layout;
    }
    let (mut clients, area) = place_clients(viewport, clients);
    let has_captions = nodes <= MAX_CAPTIONED_NODES;
    // With many nodes or a short stage, captions do not fit between the nodes, but a wide stage has
    // space at the sides.
    let is_crowded =
        nodes >= MIN_NODES_FOR_SIDE_CAPTIONS || nodes > 3 && viewport.height < SHORT_STAGE_HEIGHT;
    let use_sides = is_crowded && area.w > area.h * 1.2;
    let caption_mode = match (has_captions, use_sides) {
        (true, true) => CaptionMode::Around,
        (true, false) if nodes <= MAX_NODES_FOR_CAPTIONS_BELOW => CaptionMode::Below,
        _ => CaptionMode::None,
    };
    let (mut discs, mut center) = if nodes == 1 {
        let center = area.center();
        let disc = Disc {
            center,
            r: MAX_RADIUS,
        };
        (vec![disc], center)
    } else {
        place_nodes(area, nodes, caption_mode)
    };
    if caption_mode != CaptionMode::None && !viewport.is_portrait() {
        let shift = center_with_clients(viewport, caption_mode, &discs, &mut clients);
        discs.iter_mut().for_each(|disc| disc.center.x += shift);
        center.x += shift;
    }
    let captions = caption_slots(&discs, center, caption_mode);
    StageLayout {
        viewport,
        arrangement: Arrangement::Ring,
        nodes: discs,
        captions,
        clients,
        center,
        chart: None,
        log_grid: None,
        block_tree: None,
    }
}

/// Places the clients on the right, on both sides if one column is not enough, or at the bottom of
/// a portrait stage. Returns their boxes and the area left for the ring.
fn place_clients(viewport: Viewport, count: usize) -> (Vec<Rect>, Rect) {
    let bounds = viewport.bounds().inflate(-MARGIN);
    if count == 0 {
        return (Vec::new(), bounds);
    }
    let (w, h) = viewport.client_size(if count <= 4 {
        (98.0, 46.0)
    } else {
        (86.0, 36.0)
    });
    if viewport.is_portrait() {
        let gap = 8.0;
        let per_row = (((bounds.w + gap) / (w + gap)) as usize).clamp(1, count);
        let rows = count.div_ceil(per_row);
        let top = bounds.bottom() - rows as f64 * (h + gap) + gap;
        let boxes = (0..count)
            .map(|i| {
                let row = i / per_row;
                let row_length = per_row.min(count - row * per_row);
                let from_center = (i % per_row) as f64 - (row_length - 1) as f64 / 2.0;
                let x = bounds.center().x + from_center * (w + gap);
                Rect::from_center(point(x, top + h / 2.0 + row as f64 * (h + gap)), w, h)
            })
            .collect();
        let area = Rect {
            h: top - gap - bounds.y,
            ..bounds
        };
        return (boxes, area);
    }
    let max_per_column = ((bounds.h / (h + 6.0)) as usize).max(1);
    let columns = if count > 8.min(max_per_column) { 2 } else { 1 };
    let per_column = count.div_ceil(columns);
    let spacing = (bounds.h / per_column as f64).min(h + 22.0);
    // Flatten the boxes if the column is too short for them.
    let h = h.min(spacing - 4.0);
    let boxes = (0..count)
        .map(|i| {
            let (column, row) = (i / per_column, i % per_column);
            let column_length = per_column.min(count - column * per_column);
            let y = bounds.center().y + (row as f64 - (column_length - 1) as f64 / 2.0) * spacing;
            // Put one or two clients near node 1, which they contact first.
            let headroom = (bounds.h - column_length as f64 * spacing) / 2.0;
            let y = if count <= 2 {
                y - (bounds.h * 0.24).min(headroom)
            } else {
                y
            };
            let x = if column == 0 {
                bounds.right() - w / 2.0
            } else {
                bounds.x + w / 2.0
            };
            Rect::from_center(point(x, y), w, h)
        })
        .collect();
    let column_width = w + 18.0;
    let left = if columns == 2 { column_width } else { 0.0 };
    let area = Rect {
        x: bounds.x + left,
        w: bounds.w - column_width - left,
        ..bounds
    };
    (boxes, area)
}

/// On a wide stage, moves a single client column next to the ring and centers both, so that
/// requests do not cross empty space. Returns the horizontal shift that the caller must apply to
/// the ring.
fn center_with_clients(
    viewport: Viewport,
    caption_mode: CaptionMode,
    discs: &[Disc],
    clients: &mut [Rect],
) -> f64 {
    let in_one_column = clients.windows(2).all(|pair| pair[0].x == pair[1].x);
    let Some(w) = clients.first().map(|rect| rect.w).filter(|_| in_one_column) else {
        return 0.0;
    };
    let left = discs
        .iter()
        .map(|disc| disc.center.x - disc.r)
        .fold(f64::INFINITY, f64::min);
    let right = discs
        .iter()
        .map(|disc| disc.center.x + disc.r)
        .fold(0.0, f64::max);
    let caption_space = if caption_mode == CaptionMode::Around {
        SIDE_CAPTION_WIDTH
    } else {
        20.0
    };
    let gap = 110.0 + caption_space;
    let x = right + gap;
    if x >= clients[0].x {
        return 0.0;
    }
    let center_x = (left - caption_space + x + w) / 2.0;
    let shift = viewport.width / 2.0 - center_x;
    clients.iter_mut().for_each(|rect| rect.x = x + shift);
    shift
}

/// Finds the largest node radius that fits by bisection, adding rows only if that gains enough
/// size. Returns the nodes and the ring's center.
pub(crate) fn place_nodes(
    area: Rect,
    nodes: usize,
    caption_mode: CaptionMode,
) -> (Vec<Disc>, Point) {
    let mut best: Option<(f64, Vec<Point>, Point)> = None;
    for rows in 1..=MAX_ROWS {
        if rows > 1 && nodes < MIN_NODES_FOR_SEVERAL_ROWS {
            break;
        }
        let (mut low, mut high) = (MIN_RADIUS, MAX_RADIUS);
        for _ in 0..BISECTION_STEPS {
            let mid = (low + high) / 2.0;
            if fits(
                &staggered_positions(area, nodes, rows, mid, caption_mode).0,
                mid,
                caption_mode,
            ) {
                low = mid;
            } else {
                high = mid;
            }
        }
        // A single row is easier to follow, so prefer it strongly while its numbers are legible.
        let required_gain = |r: f64| if r < LEGIBLE_RADIUS { 1.08 } else { 1.45 };
        let is_better = best
            .as_ref()
            .is_none_or(|(r, ..)| low > r * required_gain(*r));
        if is_better {
            let (positions, center) = staggered_positions(area, nodes, rows, low, caption_mode);
            best = Some((low, positions, center));
        }
    }
    let (r, positions, center) = best.expect("one row is always tried");
    let discs = positions
        .into_iter()
        .map(|position| Disc {
            center: position,
            r,
        })
        .collect();
    (discs, center)
}

fn fits(positions: &[Point], r: f64, caption_mode: CaptionMode) -> bool {
    // Leave space for captions between neighbors.
    let min_distance = match caption_mode {
        CaptionMode::Below => (r * MIN_SPACING).max(2.0 * r + 26.0),
        CaptionMode::Around => (r * MIN_SPACING).max(2.0 * r + 22.0),
        CaptionMode::None => r * MIN_SPACING,
    };
    let are_spaced = positions.iter().enumerate().all(|(i, a)| {
        positions[i + 1..]
            .iter()
            .all(|b| a.distance(*b) >= min_distance)
    });
    // On a flat ring, a caption can also reach a node that is not a direct neighbor.
    let is_clear = |caption: Rect| positions.iter().all(|b| caption.distance(*b) >= r);
    let caption_bounds = |a: &Point| {
        Rect::from_center(
            point(a.x, a.y + r + NODE_CLEARANCE + LINE_HEIGHT / 2.0),
            TYPICAL_CAPTION_WIDTH,
            LINE_HEIGHT,
        )
    };
    are_spaced
        && (caption_mode != CaptionMode::Below
            || positions.iter().all(|a| is_clear(caption_bounds(a))))
}

/// Returns evenly spaced positions on an ellipse, cycling through `rows` rows from the outside in,
/// and the center.
fn staggered_positions(
    area: Rect,
    nodes: usize,
    rows: usize,
    r: f64,
    caption_mode: CaptionMode,
) -> (Vec<Point>, Point) {
    let has_captions = caption_mode != CaptionMode::None;
    let caption_height = if has_captions { CAPTION_HEIGHT } else { 0.0 };
    let clearance = if has_captions { NODE_CLEARANCE } else { 5.0 };
    let side_margin = match caption_mode {
        CaptionMode::None => r + clearance,
        // Captions below the leftmost and rightmost nodes extend beyond them.
        CaptionMode::Below => (r + clearance).max(50.0),
        CaptionMode::Around => r + clearance + SIDE_CAPTION_WIDTH,
    };
    let mut radius_x = (area.w / 2.0 - side_margin).max(r);
    let mut radius_y = ((area.h - 2.0 * caption_height) / 2.0 - r - clearance).max(r);
    let max_aspect = match nodes {
        0..=4 => 1.2,
        5..=16 => (area.w / area.h).clamp(1.4, 1.75),
        _ => 2.4,
    };
    radius_x = radius_x.min(radius_y * max_aspect);
    radius_y = radius_y.min(radius_x * max_aspect);
    let center = area.center();
    // Round up to a multiple of `rows`, so that the first and last node are not adjacent in the
    // same row.
    let slots = nodes.div_ceil(rows) * rows;
    let angles = equal_arc_angles(radius_x, radius_y, slots);
    let depth = r * 2.3;
    let positions = (0..nodes)
        .map(|i| {
            let inward = (i % rows) as f64 * depth;
            let (radius_x, radius_y) = ((radius_x - inward).max(r), (radius_y - inward).max(r));
            center
                + point(
                    radius_x * libm::cos(angles[i]),
                    radius_y * libm::sin(angles[i]),
                )
        })
        .collect();
    (positions, center)
}

/// Returns the angles that divide an ellipse with semi-axes `a` and `b` into `count` arcs of equal
/// length, clockwise from the top.
fn equal_arc_angles(a: f64, b: f64, count: usize) -> Vec<f64> {
    const SAMPLES: usize = 720;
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

/// Chooses the side and size of each node's caption.
pub(crate) fn caption_slots(
    discs: &[Disc],
    center: Point,
    caption_mode: CaptionMode,
) -> Vec<Option<CaptionSlot>> {
    if caption_mode == CaptionMode::None {
        return vec![None; discs.len()];
    }
    let neighbor_distance = |disc: &Disc| {
        discs
            .iter()
            .filter(|other| other.center != disc.center)
            .map(|other| other.center.distance(disc.center))
            .fold(f64::INFINITY, f64::min)
    };
    let top = discs
        .iter()
        .map(|disc| disc.center.y)
        .fold(f64::INFINITY, f64::min);
    discs
        .iter()
        .map(|disc| {
            let direction = disc.center - center;
            let is_top = discs.len() > 1 && disc.center.y < top + 1.0 && direction.y < 0.0;
            let is_sideways = direction.x.abs() > 0.4 * direction.y.abs();
            let side = match caption_mode {
                CaptionMode::Around if is_sideways && direction.x > 0.0 => Side::Right,
                CaptionMode::Around if is_sideways => Side::Left,
                CaptionMode::Around if direction.y < 0.0 => Side::Above,
                _ if is_top => Side::Above,
                _ => Side::Below,
            };
            let offset = disc.r + NODE_CLEARANCE;
            let (anchor, max_width) = match side {
                Side::Right => (
                    point(disc.center.x + offset, disc.center.y),
                    SIDE_CAPTION_WIDTH,
                ),
                Side::Left => (
                    point(disc.center.x - offset, disc.center.y),
                    SIDE_CAPTION_WIDTH,
                ),
                // In this mode, captions above the ring have no neighbors to collide with.
                Side::Above if caption_mode == CaptionMode::Around => {
                    (point(disc.center.x, disc.center.y - offset), 150.0)
                }
                Side::Above => (
                    point(disc.center.x, disc.center.y - offset),
                    max_caption_width(neighbor_distance(disc)),
                ),
                Side::Below => (
                    point(disc.center.x, disc.center.y + offset),
                    max_caption_width(neighbor_distance(disc)),
                ),
            };
            // Captions outside the ring have space for two lines.
            let is_outside = match side {
                Side::Left | Side::Right => disc.r > 17.0,
                Side::Above => caption_mode == CaptionMode::Around && anchor.y > 36.0,
                Side::Below => false,
            };
            let has_room = is_outside || neighbor_distance(disc) > 2.0 * disc.r + 46.0;
            let max_lines = if has_room { 2 } else { 1 };
            Some(CaptionSlot {
                anchor,
                side,
                max_width,
                max_lines,
            })
        })
        .collect()
}

/// Returns the maximum width of a caption above or below a node, given the distance to its nearest
/// neighbor.
fn max_caption_width(neighbor_distance: f64) -> f64 {
    if neighbor_distance < 110.0 {
        neighbor_distance * 0.96
    } else {
        (neighbor_distance * 0.8).min(154.0)
    }
}
