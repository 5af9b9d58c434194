//! The rows and columns of a cluster whose quorums are the lines of a grid.
//!
//! Each side of a partition has the whole grid, with gaps for the nodes of the other sides. So a
//! complete row or column can be seen at a glance.

use quorate_core::ids::{NodeId, NodeSet};

use super::places::{MIN_NOTE_WIDTH, NOTE_OVERHANG, note_place};
use super::{Disc, MIN_VALUE_RADIUS, StageLayout};
use crate::geometry::{Point, Rect, point};

/// The space left of the rows and above the columns, for their names.
pub(crate) const HEADER_SIZE: Point = point(42.0, 17.0);
const MAX_CELL: Point = point(150.0, 124.0);
const MAX_RADIUS: f64 = 46.0;
/// The space between a node's labels and the edge of its cell.
const CELL_PADDING: f64 = 2.0;
const SUMMARY_HEIGHT: f64 = 24.0;

/// The cells that the nodes fill row by row.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Grid {
    /// The area of the cells, without their headers.
    pub bounds: Rect,
    pub rows: usize,
    pub columns: usize,
}

impl Grid {
    /// Centers the largest grid in `area` whose cells do not exceed `max_cell`.
    pub fn fit(area: Rect, nodes: usize, columns: usize, max_cell: Point) -> Grid {
        let rows = nodes.div_ceil(columns);
        let w = (area.w - HEADER_SIZE.x).min(max_cell.x * columns as f64);
        let h = (area.h - HEADER_SIZE.y).min(max_cell.y * rows as f64);
        Grid {
            bounds: Rect::from_center(area.center() + HEADER_SIZE * 0.5, w.max(1.0), h.max(1.0)),
            rows,
            columns,
        }
    }

    pub(super) fn bounds_with_headers(self) -> Rect {
        let corner = point(self.bounds.x, self.bounds.y) - HEADER_SIZE;
        self.bounds.union(Rect::from_center(corner, 0.0, 0.0))
    }

    pub(crate) fn row(self, index: usize) -> Rect {
        let h = self.bounds.h / self.rows as f64;
        let y = self.bounds.y + index as f64 * h;
        Rect {
            y,
            h,
            ..self.bounds
        }
    }

    pub(crate) fn column(self, index: usize) -> Rect {
        let w = self.bounds.w / self.columns as f64;
        self.bounds.cell_in_row(index, self.columns, w, 0.0)
    }

    pub fn cell(self, node: NodeId) -> Rect {
        let Rect { y, h, .. } = self.row(node.index() / self.columns);
        let Rect { x, w, .. } = self.column(node.index() % self.columns);
        Rect { x, y, w, h }
    }

    /// Returns the radius of a node that has labels, if the cells have room for those.
    fn labeled_radius(self) -> Option<f64> {
        let cell = self.cell(NodeId(0));
        let r = ((cell.h - NOTE_OVERHANG) / 2.0 - CELL_PADDING).min(0.4 * cell.w);
        (r >= MIN_VALUE_RADIUS && cell.w >= MIN_NOTE_WIDTH).then_some(r.min(MAX_RADIUS))
    }
}

impl StageLayout {
    /// Places the nodes of one side in a grid that takes the place of their ring.
    pub(super) fn place_in_grid(&mut self, area: Rect, nodes: NodeSet, columns: usize) {
        let mut grid = Grid::fit(area, self.nodes.len(), columns, MAX_CELL);
        let labeled_radius = grid.labeled_radius();
        if labeled_radius.is_none() {
            let (rest, summary) = area.split_top(area.h - SUMMARY_HEIGHT);
            grid = Grid::fit(rest, self.nodes.len(), columns, MAX_CELL);
            self.summaries.push((nodes, summary));
        }
        for node in nodes.iter() {
            let cell = grid.cell(node);
            let lift = labeled_radius.map_or(0.0, |_| NOTE_OVERHANG / 2.0 - 1.0);
            let disc = Disc {
                center: cell.center() - point(0.0, lift),
                r: labeled_radius.unwrap_or((0.38 * cell.w.min(cell.h)).min(MAX_RADIUS)),
            };
            self.nodes[node.index()] = disc;
            if labeled_radius.is_some() {
                self.notes[node.index()] = note_place(disc, &[], cell.inflate(-1.0));
            }
        }
        self.grids.push(grid);
    }
}
