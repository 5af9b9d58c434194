//! Places the diamonds of a flowchart: in one row per side, or else wrapped inside frames.

use quorate_core::ids::NodeId;

use super::rows::Rows;
use super::{COUNT_WIDTH, ChartLayout, DiamondSize, narrowed, roomy_width};
use crate::geometry::{Rect, point};
use crate::layout::grid::Grid;
use crate::layout::places::NOTE_HEIGHT;
use crate::layout::{Disc, StageLayout};

/// The smallest cell in which a diamond has room for its value, and for a note below that.
const MIN_CELL: (f64, f64) = (50.0, 60.0);
const MAX_CELL_WIDTH: f64 = 136.0;
/// The greatest distance between two diamonds in a row.
const MAX_PITCH: f64 = 256.0;
const MAX_CELL_HEIGHT_IN_FRAME: f64 = 84.0;
const FRAME_PADDING: f64 = 5.0;
const GRID_CELL_WIDTH: f64 = 70.0;
const SUMMARY_HEIGHT: f64 = 21.0;

/// Returns whether `count` diamonds fit side by side into `width`.
pub(super) fn fits_in_row(count: u8, width: f64) -> bool {
    width / f64::from(count) >= MIN_CELL.0
}

impl DiamondSize {
    /// Returns the largest diamond that fits into a cell.
    fn with_labels(w: f64, h: f64) -> DiamondSize {
        // A narrow cell needs its width for the text.
        let gap = (0.25 * (w - 80.0)).min(0.17 * w).max(4.0);
        let width = w - gap;
        DiamondSize {
            width: width.min(1.85 * h),
            height: h.min((1.05 * width).max(80.0)).min(1.35 * width),
            has_labels: true,
        }
    }

    fn without_labels(w: f64, h: f64) -> DiamondSize {
        DiamondSize {
            width: 0.94 * w.min(1.5 * h),
            height: 0.94 * h.min(1.2 * w),
            has_labels: false,
        }
    }
}

impl StageLayout {
    /// Places the nodes of all charts, and returns the size that their diamonds share.
    pub(super) fn place_voters(&mut self, charts: &mut [(ChartLayout, Rows)]) -> DiamondSize {
        let most = charts.iter().map(|(chart, _)| chart.nodes.len()).max();
        let most = most.unwrap_or(1);
        let rows = charts[0].1;
        if let Some(columns) = self.grid_width {
            return self.place_in_grids(charts, columns);
        }
        if !fits_in_row(most, rows.voters.w) {
            return self.place_in_frames(charts, most.into());
        }
        let roomy = roomy_width(rows.voters.w);
        let has_margins = fits_in_row(2 * most, roomy);
        let width = if has_margins { roomy } else { rows.voters.w };
        let pitch = (width / f64::from(most)).min(MAX_PITCH);
        let size = DiamondSize::with_labels(pitch, rows.voters.h);
        for (chart, rows) in charts {
            let count = usize::from(chart.nodes.len());
            for (index, node) in chart.nodes.iter().enumerate() {
                let cell = rows.voters.cell_in_row(index, count, pitch, 0.0);
                self.place_diamond(node, cell, size);
                // The note lies across the edge to the count, so it is only for what must not be left out.
                let center = cell.center() + point(0.0, (size.height + NOTE_HEIGHT) / 2.0 - 4.0);
                let note = Rect::from_center(center, pitch - 2.0, NOTE_HEIGHT);
                self.notes[node.index()] = Some(note);
            }
        }
        size
    }

    /// Wraps every side's diamonds in a frame. If they are too small for values, a summary at the
    /// bottom of the frame gives those.
    fn place_in_frames(&mut self, charts: &mut [(ChartLayout, Rows)], most: usize) -> DiamondSize {
        let inner = charts[0].1.frame().inflate(-FRAME_PADDING);
        let (mut columns, mut w, mut h) = best_grid(most, inner.w, inner.h);
        let has_labels = w >= MIN_CELL.0 && h >= MIN_CELL.1;
        let size = if has_labels {
            DiamondSize::with_labels(w, h - 2.0)
        } else {
            (columns, w, h) = best_grid(most, inner.w, inner.h - SUMMARY_HEIGHT);
            DiamondSize::without_labels(w, h)
        };
        for (chart, rows) in charts {
            let frame = rows.frame();
            chart.frame = Some(frame);
            let mut area = frame.inflate(-FRAME_PADDING);
            if !has_labels {
                let summary;
                (area, summary) = area.split_top(area.h - SUMMARY_HEIGHT);
                self.summaries.push((chart.nodes, summary));
            }
            let nodes: Vec<NodeId> = chart.nodes.iter().collect();
            let top = area.center().y - h * nodes.len().div_ceil(columns) as f64 / 2.0;
            for (row, nodes) in nodes.chunks(columns).enumerate() {
                let y = top + row as f64 * h;
                for (column, node) in nodes.iter().enumerate() {
                    let cell = Rect { y, h, ..area }.cell_in_row(column, nodes.len(), w, 0.0);
                    self.place_diamond(*node, cell, size);
                }
            }
        }
        size
    }

    /// Gives every side the whole grid, in a frame that also has the summary of its values.
    fn place_in_grids(
        &mut self,
        charts: &mut [(ChartLayout, Rows)],
        columns: usize,
    ) -> DiamondSize {
        let max_cell = point(MAX_CELL_WIDTH, MAX_CELL_HEIGHT_IN_FRAME);
        let width = (GRID_CELL_WIDTH * columns as f64).max(COUNT_WIDTH);
        let mut size = DiamondSize::without_labels(0.0, 0.0);
        for (chart, rows) in charts {
            let frame = narrowed(rows.frame(), width);
            let inner = frame.inflate(-FRAME_PADDING);
            let (area, summary) = inner.split_top(inner.h - SUMMARY_HEIGHT);
            let grid = Grid::fit(area, self.nodes.len(), columns, max_cell);
            for node in chart.nodes.iter() {
                let cell = grid.cell(node);
                size = DiamondSize::without_labels(0.9 * cell.w, cell.h);
                self.place_diamond(node, cell, size);
            }
            chart.frame = Some(frame);
            self.summaries.push((chart.nodes, summary));
            self.grids.push(grid);
        }
        size
    }

    fn place_diamond(&mut self, node: NodeId, cell: Rect, size: DiamondSize) {
        self.nodes[node.index()] = Disc {
            center: cell.center(),
            r: size.width.min(size.height) / 2.0,
        };
    }
}

/// Returns the number of columns and the cell size that make `count` diamonds largest.
fn best_grid(count: usize, width: f64, height: f64) -> (usize, f64, f64) {
    let grid = |rows: usize| {
        let columns = count.div_ceil(rows);
        let rows = count.div_ceil(columns);
        let w = (width / columns as f64).min(MAX_CELL_WIDTH);
        (
            columns,
            w,
            (height / rows as f64).min(MAX_CELL_HEIGHT_IN_FRAME),
        )
    };
    let rank = |(_, w, h): &(usize, f64, f64)| {
        let has_labels = *w >= MIN_CELL.0 && *h >= MIN_CELL.1;
        (has_labels, (w.min(1.15 * h) * 100.0) as u32)
    };
    // Of several equal grids, `max_by_key` returns the last, which has the fewest rows.
    let best = (1..=count).rev().map(grid).max_by_key(rank);
    best.expect("a side has a node")
}
