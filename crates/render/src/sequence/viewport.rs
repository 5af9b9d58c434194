//! The scroll position and keyboard focus of a sequence diagram, and which rows are visible as a
//! result.

use quorate_run::Run;

use super::{PlacedRow, SequenceDiagram};

/// Rows this far outside the viewport are rendered too, so that scrolling shows no gap.
const OVERSCAN: f64 = 120.0;
/// Scrolling to within this distance of the end makes the view follow new rows again.
const END_TOLERANCE: f64 = 4.0;
/// The number of rows that Page Up and Page Down move the focus by.
const ROWS_PER_PAGE: usize = 10;

/// A scrollable view of a [`SequenceDiagram`]. It follows the newest row until the user's input
/// stops it.
///
/// A change of the scroll position alone never stops it. Browsers report such changes late, when
/// the rows or the viewport may have changed again, and do not say what caused them.
#[derive(Default)]
pub struct SequenceViewport {
    diagram: SequenceDiagram,
    height: f64,
    /// The scroll offset.
    top: f64,
    /// The offset of the end in the last frame.
    last_max_top: f64,
    is_scrolled_away: bool,
    /// The index of the row with the keyboard focus.
    focused_row: Option<usize>,
    /// Whether `top` was set to reveal the focused row, so that the next frame must scroll there.
    must_scroll: bool,
}

/// The visible part of the diagram. The page needs to render again only if this value has changed.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct SequenceFrame {
    /// The rows in or near the viewport.
    pub rows: Vec<PlacedRow>,
    /// The height of all rows.
    pub content_height: f64,
    /// The offset that the page must scroll to, or `None` to leave the scroll position to the user.
    pub scroll_to: Option<f64>,
    /// Whether the user has scrolled away from the newest row.
    pub is_scrolled_away: bool,
    pub focused_row: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FocusMove {
    Up,
    Down,
    PageUp,
    PageDown,
    First,
    Last,
}

impl SequenceViewport {
    pub fn diagram(&self) -> &SequenceDiagram {
        &self.diagram
    }

    pub fn set_height(&mut self, height: f64) {
        self.height = height;
    }

    /// Records that the page has scrolled to `top`, for whatever reason. Scrolling down to the end
    /// makes the view follow again.
    pub fn on_scroll(&mut self, top: f64) {
        if self.must_scroll {
            return;
        }
        if top > self.top && top >= self.max_top() - END_TOLERANCE {
            self.is_scrolled_away = false;
        }
        self.top = top;
    }

    /// Records that the user has begun to scroll toward older rows.
    pub fn stop_following(&mut self) {
        self.is_scrolled_away = self.max_top() > 0.0;
    }

    /// Returns to the newest row and follows it.
    pub fn follow(&mut self) {
        self.is_scrolled_away = false;
        self.top = self.max_top();
        self.focused_row = None;
    }

    /// Moves the keyboard focus, which starts at the newest row, and scrolls it into view.
    pub fn move_focus(&mut self, movement: FocusMove) {
        let Some(last) = self.diagram.rows().len().checked_sub(1) else {
            return;
        };
        let index = match (movement, self.focused_row) {
            (FocusMove::First, _) => 0,
            (FocusMove::Last, _) | (_, None) => last,
            (FocusMove::Up, Some(index)) => index.saturating_sub(1),
            (FocusMove::Down, Some(index)) => index + 1,
            (FocusMove::PageUp, Some(index)) => index.saturating_sub(ROWS_PER_PAGE),
            (FocusMove::PageDown, Some(index)) => index + ROWS_PER_PAGE,
        };
        let index = index.min(last);
        let top = self.top.min(self.diagram.top_of(index));
        self.top = top.max(self.diagram.top_of(index + 1) - self.height);
        self.is_scrolled_away = index < last && self.top < self.max_top() - END_TOLERANCE;
        self.focused_row = Some(index);
        self.must_scroll = true;
    }

    /// Returns the position in the run, as a number of events, that the focused row jumps to.
    pub fn focused_step(&self) -> Option<u64> {
        let row = self.diagram.rows().get(self.focused_row?)?;
        Some(row.position.step)
    }

    fn max_top(&self) -> f64 {
        (self.diagram.height() - self.height).max(0.0).ceil()
    }

    /// Brings the diagram up to the run's cursor and returns what to render.
    pub fn frame(&mut self, run: &Run) -> SequenceFrame {
        if !self.diagram.is_for(run) {
            self.follow();
        }
        self.diagram.update(run);
        let max_top = self.max_top();
        // A rewind may have removed the rows that the user was looking at.
        if max_top < self.last_max_top && max_top <= self.top {
            self.is_scrolled_away = false;
        }
        if max_top != self.last_max_top && !self.is_scrolled_away {
            self.top = max_top;
        }
        self.last_max_top = max_top;
        let row_count = self.diagram.rows().len();
        self.focused_row = self.focused_row.filter(|index| *index < row_count);
        let must_scroll = std::mem::take(&mut self.must_scroll);
        let (top, bottom) = (self.top, self.top + self.height);
        SequenceFrame {
            rows: self
                .diagram
                .rows_between(run, top - OVERSCAN, bottom + OVERSCAN),
            content_height: self.diagram.height(),
            scroll_to: if self.is_scrolled_away {
                must_scroll.then_some(top)
            } else {
                Some(max_top)
            },
            is_scrolled_away: self.is_scrolled_away,
            focused_row: self.focused_row,
        }
    }
}
