//! The heights of a flowchart's rows, which all sides share.

use crate::geometry::Rect;

/// The smallest and the preferred height of each part below the clients, from top to bottom.
const HEIGHTS: [(f64, f64); 10] = [
    (20.0, 28.0), // the request edge
    (36.0, 44.0), // the collector
    (18.0, 22.0), // its edge down to where it forks
    (18.0, 23.0), // the edges down to the voters
    (60.0, 86.0), // the voters
    (17.0, 20.0), // their edges down to where they join
    (13.0, 17.0), // the joined edge
    (52.0, 68.0), // the count
    (17.0, 21.0), // its edge
    (28.0, 42.0), // the result
];
/// The positions of the voters and the count in `HEIGHTS`, with their heights if the voters form a
/// grid. The count then needs no seats.
const GRID_HEIGHTS: [(usize, (f64, f64)); 2] = [(4, (84.0, 130.0)), (7, (28.0, 36.0))];
/// How far the rows grow on a tall stage. At 1, they have their preferred heights.
const MAX_STRETCH: f64 = 1.7;

/// The rows of one chart. Each has the full width of the chart.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Rows {
    pub collector: Rect,
    /// The y coordinate at which the collector's edges fork.
    pub fork: f64,
    pub voters: Rect,
    /// The y coordinate at which the voters' edges join.
    pub join: f64,
    pub count: Rect,
    pub result: Rect,
}

impl Rows {
    /// Divides the area below the clients, or returns `None` if it is too low.
    pub(super) fn fit(area: Rect, has_grid: bool) -> Option<Rows> {
        let mut heights = HEIGHTS;
        for (index, height) in GRID_HEIGHTS.into_iter().filter(|_| has_grid) {
            heights[index] = height;
        }
        let smallest: f64 = heights.iter().map(|(smallest, _)| smallest).sum();
        let preferred: f64 = heights.iter().map(|(_, preferred)| preferred).sum();
        let stretch = (area.h - smallest) / (preferred - smallest);
        if stretch < 0.0 {
            return None;
        }
        let mut rest = area;
        let [_, collector, trunk, _, voters, votes, _, count, _, result] =
            heights.map(|(smallest, preferred)| {
                let row;
                let extra = (preferred - smallest) * stretch.min(MAX_STRETCH);
                (row, rest) = rest.split_top(smallest + extra);
                row
            });
        Some(Rows {
            collector,
            fork: trunk.bottom(),
            voters,
            join: votes.bottom(),
            count,
            result,
        })
    }
}
