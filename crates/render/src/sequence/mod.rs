//! Layout of the live sequence diagram: one vertical lifeline per participant, with time running
//! downwards. Lengths are in pixels.
//!
//! The rows come from [`SequenceLog`]. Their heights depend on neither the language nor the width,
//! so the rows in view can be found without measuring the others.

mod columns;
mod description;
mod drawing;
mod viewport;

use std::rc::Rc;

use quorate_run::Run;
use quorate_run::view_model::sequence::{
    ArrowState, RowContent, SequenceLog, SequenceRow, SequenceUpdate,
};

pub use columns::{Columns, HEADER_HEIGHT};
pub use viewport::{FocusMove, SequenceFrame, SequenceViewport};

/// Space above the first row and below the last.
const PADDING: f64 = 8.0;

/// The rows of a run's sequence diagram, up to its cursor, and their vertical positions.
#[derive(Default)]
pub struct SequenceDiagram {
    log: SequenceLog,
    /// The y coordinate of each row's lower edge.
    bottoms: Vec<f64>,
    has_leader: bool,
}

/// A row with everything needed to draw it. Equal values are drawn the same way.
#[derive(Clone, PartialEq, Debug)]
pub struct PlacedRow {
    pub index: usize,
    /// The y coordinate of the row's upper edge.
    pub top: f64,
    pub row: Rc<SequenceRow>,
    /// The state of each of the row's arrows.
    pub arrow_states: Vec<ArrowState>,
    /// Whether the protocol has a leader, which determines what background messages are called.
    pub has_leader: bool,
}

impl PlacedRow {
    pub fn height(&self) -> f64 {
        drawing::row_height(&self.row.content)
    }
}

impl SequenceDiagram {
    /// Returns whether the diagram shows the current branch of `run`.
    pub fn is_for(&self, run: &Run) -> bool {
        self.log.is_for(run)
    }

    /// Brings the diagram up to the run's cursor.
    pub fn update(&mut self, run: &Run) -> SequenceUpdate {
        if !self.is_for(run) {
            self.has_leader = run.protocol_info().has_leader;
        }
        let update = self.log.update(run);
        self.bottoms.truncate(update.unchanged_rows);
        let mut bottom = self.top_of(update.unchanged_rows);
        for row in &self.log.rows()[update.unchanged_rows..] {
            bottom += drawing::row_height(&row.content);
            self.bottoms.push(bottom);
        }
        update
    }

    pub fn rows(&self) -> &[Rc<SequenceRow>] {
        self.log.rows()
    }

    pub fn height(&self) -> f64 {
        self.top_of(self.bottoms.len()) + PADDING
    }

    /// Returns the y coordinate of a row's upper edge. `index` may be one past the last row.
    pub fn top_of(&self, index: usize) -> f64 {
        let previous = index.checked_sub(1);
        previous.map_or(PADDING, |previous| self.bottoms[previous])
    }

    /// Returns the rows that overlap the y range from `top` to `bottom`, as of the run's cursor.
    pub fn rows_between(&self, run: &Run, top: f64, bottom: f64) -> Vec<PlacedRow> {
        let first = self.bottoms.partition_point(|edge| *edge <= top);
        let indices = (first..self.bottoms.len()).take_while(|index| self.top_of(*index) < bottom);
        indices.map(|index| self.place(run, index)).collect()
    }

    fn place(&self, run: &Run, index: usize) -> PlacedRow {
        let row = Rc::clone(&self.rows()[index]);
        let arrows = match &row.content {
            RowContent::Messages(group) => &group.arrows[..],
            _ => &[],
        };
        let now = run.position().at;
        let arrow_states = arrows
            .iter()
            .map(|arrow| run.arrow_state(arrow.message, now));
        PlacedRow {
            index,
            top: self.top_of(index),
            arrow_states: arrow_states.collect(),
            has_leader: self.has_leader,
            row,
        }
    }
}
