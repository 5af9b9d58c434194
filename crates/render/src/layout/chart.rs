//! The flowchart layout: clients on top, then the coordinator, the voting nodes and a commit box.
//!
//! The coordinator also votes, so the rows of voters contain a placeholder for its own vote.

use quorate_core::ids::NodeId;

use super::{
    Arrangement, CAPTION_LINE_HEIGHT, CaptionSlot, ChartLayout, Disc, MAX_CAPTIONED_NODES, Side,
    StageLayout,
};
use crate::geometry::{Rect, point};
use crate::viewport::Viewport;

const MAX_RADIUS: f64 = 28.0;
const MIN_RADIUS: f64 = 3.0;
const MARGIN: f64 = 10.0;
/// Space around the coordinator for the arcs that show the votes it has collected.
const ARC_CLEARANCE: f64 = 12.0;
/// Space for a caption below a node.
const CAPTION_HEIGHT: f64 = 34.0;
const MAX_CAPTION_WIDTH: f64 = 150.0;
/// The distance from the coordinator's edge to the caption on its right.
const COORDINATOR_CAPTION_GAP: f64 = ARC_CLEARANCE + 4.0;
const COMMIT_HEIGHT: f64 = 40.0;
/// Wide enough for "51 of 101 · quorum reached".
const COMMIT_WIDTH: f64 = 260.0;

impl ChartLayout {
    /// Returns the area of the coordinator's position and the caption to its right.
    pub(crate) fn coordinator_bounds(&self) -> Rect {
        let Disc { center, r } = self.coordinator;
        let half_height = r.max(CAPTION_LINE_HEIGHT);
        Rect::from_corners(
            center - point(r, half_height),
            center + point(r + COORDINATOR_CAPTION_GAP + MAX_CAPTION_WIDTH, half_height),
        )
    }
}

/// The grid of voters and their radius.
struct VoterGrid {
    columns: usize,
    rows: usize,
    /// The radius of each voter.
    r: f64,
}

pub(crate) fn chart_layout(
    viewport: Viewport,
    coordinator: Option<NodeId>,
    nodes: usize,
    clients: usize,
) -> StageLayout {
    let bounds = viewport.bounds().inflate(-MARGIN);
    let center_x = bounds.center().x;
    let (clients, clients_bottom) = place_clients(viewport, bounds, clients);

    // On a short stage, the coordinator shrinks before the voters do.
    let coordinator_radius = (bounds.h * 0.055).clamp(14.0, MAX_RADIUS);
    let has_captions = nodes <= MAX_CAPTIONED_NODES;
    let level_gap = (bounds.h * 0.05).clamp(6.0, 34.0);
    // Leave enough distance for a client request to be visible in flight.
    let client_gap = (bounds.h * 0.1).clamp(6.0, 64.0);
    let coordinator_disc = Disc {
        center: point(
            center_x,
            clients_bottom + client_gap + ARC_CLEARANCE + coordinator_radius,
        ),
        r: coordinator_radius,
    };
    let commit_box = Rect::from_center(
        point(center_x, bounds.bottom() - COMMIT_HEIGHT / 2.0),
        COMMIT_WIDTH.min(bounds.w),
        COMMIT_HEIGHT,
    );
    let caption_height = if has_captions { CAPTION_HEIGHT } else { 4.0 };
    let top = coordinator_disc.center.y + coordinator_disc.r + ARC_CLEARANCE + level_gap;
    let area = Rect {
        y: top,
        h: commit_box.y - level_gap * 0.7 - top,
        ..bounds
    };
    let grid = choose_grid(area, nodes, caption_height);

    let row_spacing = area.h / grid.rows as f64;
    let column_spacing = (area.w / grid.columns as f64).min(grid.r * 2.0 + 110.0);
    let voter_disc = |i: usize| {
        let row = i / grid.columns;
        let row_length = grid.columns.min(nodes - row * grid.columns);
        let from_center = (i % grid.columns) as f64 - (row_length - 1) as f64 / 2.0;
        Disc {
            center: point(
                center_x + from_center * column_spacing,
                area.y + row as f64 * row_spacing + (row_spacing - caption_height) / 2.0,
            ),
            r: grid.r,
        }
    };
    let is_coordinator = |i: usize| coordinator.is_some_and(|node| node.index() == i);
    let discs: Vec<Disc> = (0..nodes)
        .map(|i| {
            if is_coordinator(i) {
                coordinator_disc
            } else {
                voter_disc(i)
            }
        })
        .collect();
    let captions = (0..nodes)
        .map(|i| {
            let disc = discs[i];
            let caption = if is_coordinator(i) {
                // Put the coordinator's caption beside it, above its link to the outermost voter.
                CaptionSlot {
                    anchor: point(
                        disc.center.x + disc.r + COORDINATOR_CAPTION_GAP,
                        disc.center.y - 9.0,
                    ),
                    side: Side::Right,
                    max_width: MAX_CAPTION_WIDTH,
                    max_lines: 2,
                }
            } else {
                CaptionSlot {
                    anchor: point(disc.center.x, disc.center.y + disc.r + ARC_CLEARANCE - 3.0),
                    side: Side::Below,
                    max_width: (column_spacing * 0.95).clamp(50.0, MAX_CAPTION_WIDTH),
                    max_lines: if has_captions { 2 } else { 1 },
                }
            };
            (has_captions || is_coordinator(i)).then_some(caption)
        })
        .collect();
    StageLayout {
        viewport,
        arrangement: Arrangement::Chart { coordinator },
        nodes: discs,
        captions,
        clients,
        center: area.center(),
        chart: Some(ChartLayout {
            coordinator: coordinator_disc,
            own_vote: coordinator.map(|node| voter_disc(node.index())),
            commit_box,
        }),
        log_grid: None,
        block_tree: None,
    }
}

/// Places the clients in rows at the top. Returns their boxes and the y coordinate of their bottom
/// edge.
fn place_clients(viewport: Viewport, bounds: Rect, count: usize) -> (Vec<Rect>, f64) {
    if count == 0 {
        return (Vec::new(), bounds.y);
    }
    let gap = 8.0;
    let (buttons_width, buttons_height) = viewport.client_buttons_size();
    // A label beside buttons may be narrower, so that a phone still fits two clients in a row.
    let min_width = (64.0 + buttons_width).max(76.0);
    let max_per_row = (((bounds.w + gap) / (min_width + gap)) as usize).max(1);
    let rows = count.div_ceil(max_per_row);
    let per_row = count.div_ceil(rows);
    let label_width = if count <= 4 { 98.0 } else { 86.0 };
    let w = ((bounds.w + gap) / per_row as f64 - gap).min(label_width + buttons_width);
    let h = buttons_height.max(match rows {
        1 => 42.0,
        2 => 30.0,
        _ => 22.0,
    });
    let boxes = (0..count)
        .map(|i| {
            let row = i / per_row;
            let row_length = per_row.min(count - row * per_row);
            let from_center = (i % per_row) as f64 - (row_length - 1) as f64 / 2.0;
            let x = bounds.center().x + from_center * (w + gap);
            Rect::from_center(point(x, bounds.y + h / 2.0 + row as f64 * (h + 5.0)), w, h)
        })
        .collect();
    (boxes, bounds.y + rows as f64 * (h + 5.0) - 5.0)
}

/// Chooses the grid with the largest nodes. More rows are used only if they increase the radius by
/// over 10%.
fn choose_grid(area: Rect, voters: usize, caption_height: f64) -> VoterGrid {
    let mut best = VoterGrid {
        columns: voters,
        rows: 1,
        r: 0.0,
    };
    for rows in 1..=voters {
        let columns = voters.div_ceil(rows);
        let radius_by_width = area.w / columns as f64 / 2.5;
        let radius_by_height = (area.h / rows as f64 - caption_height) / 2.3;
        let r = radius_by_width
            .min(radius_by_height)
            .clamp(MIN_RADIUS, MAX_RADIUS);
        // Captions need wider columns than the nodes alone do.
        let is_cramped =
            caption_height > 10.0 && area.w / (columns as f64) < 58.0 && radius_by_height > 12.0;
        if r > best.r * 1.1 && !(is_cramped && rows < voters && area.h / (rows as f64 + 1.0) > 80.0)
        {
            best = VoterGrid { columns, rows, r };
        }
    }
    // If every grid was rejected as cramped, fall back to a single row.
    if best.r == 0.0 {
        best.r = (area.w / voters as f64 / 2.5).clamp(MIN_RADIUS, MAX_RADIUS);
    }
    best
}
