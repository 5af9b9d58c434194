//! The scroll position and keyboard focus of a sequence diagram, and which rows are visible as a
//! result.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_run::Run;
use quorate_view::diagram::sequence::{Detail, Lifeline, SequenceLog, ShownRow};

use super::{ROW_HEIGHT, row_top};

/// Rows this far outside the viewport are rendered too, so that scrolling shows no gap.
const OVERSCAN: f64 = 120.0;
/// Scrolling to within this distance of the end makes the view follow new rows again.
const END_TOLERANCE: f64 = 4.0;
/// How far the dots on a note's upper border reach above its row.
const PIN_OVERHANG: f64 = 1.0;
/// The number of rows that Page Up and Page Down move the focus by.
const ROWS_PER_PAGE: usize = 10;

/// A scrollable view of a [`SequenceLog`]. It follows the newest row until the user's input
/// stops it.
///
/// A change of the scroll position alone never stops it. Browsers report such changes late, when
/// the rows or the viewport may have changed again, and do not say what caused them.
#[derive(Default)]
pub struct SequenceViewport {
    log: SequenceLog,
    height: f64,
    /// The scroll offset.
    top: f64,
    /// The largest scroll offset as of the previous frame.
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
    pub rows: Vec<ShownRow>,
    /// The index of the first of `rows`.
    pub first_row: usize,
    pub lifelines: Rc<[Lifeline]>,
    pub detail: Detail,
    /// The height of all rows, plus the blank space below them that lets scrolling end on a row boundary.
    pub content_height: f64,
    /// The offset that the page must scroll to, or `None` to leave the scroll position to the user.
    pub scroll_to: Option<f64>,
    /// Whether the user has scrolled away from the newest row.
    pub is_scrolled_away: bool,
    pub focused_row: Option<usize>,
}

impl SequenceFrame {
    /// Returns the row with the keyboard focus and its index, unless it is out of view.
    pub fn focused(&self) -> Option<(usize, &ShownRow)> {
        let index = self.focused_row?;
        Some((index, self.rows.get(index.checked_sub(self.first_row)?)?))
    }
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

/// Returns the scroll offset at which a row is at the top of the viewport, including any dots on its border.
fn offset_of(index: usize) -> f64 {
    row_top(index) - PIN_OVERHANG
}

impl SequenceViewport {
    pub fn log(&self) -> &SequenceLog {
        &self.log
    }

    pub fn set_detail(&mut self, detail: Detail) {
        self.log.set_detail(detail);
    }

    /// See [`SequenceLog::set_start`].
    pub fn set_start(&mut self, start: Micros) {
        self.log.set_start(start);
    }

    pub fn set_height(&mut self, height: f64) {
        self.height = height;
        self.log
            .set_capacity(((height - row_top(0)) / ROW_HEIGHT) as usize);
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

    /// Moves to the nearest offset between two rows, after the user has finished scrolling.
    pub fn on_scroll_end(&mut self) {
        let nearest = match ((self.top - offset_of(0)) / ROW_HEIGHT).round() as usize {
            0 => 0.0,
            index => offset_of(index).min(self.max_top()),
        };
        // The page scrolls by whole pixels, so it can miss the offset that it was given.
        if self.is_scrolled_away && (nearest - self.top).abs() > PIN_OVERHANG {
            self.top = nearest;
            self.must_scroll = true;
        }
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
        let Some(last) = self.log.row_count().checked_sub(1) else {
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
        let top = self.top.min(offset_of(index));
        self.top = top.max(self.top_revealing(index + 1));
        self.is_scrolled_away = index < last && self.top < self.max_top() - END_TOLERANCE;
        self.focused_row = Some(index);
        self.must_scroll = true;
    }

    /// Folds or unfolds the story that the row at `index` stands for. The view scrolls to the new
    /// rows as far as it can without losing that one.
    pub fn toggle_fold(&mut self, index: usize) {
        let old_count = self.log.row_count();
        self.log.toggle_fold(index);
        let end = index + 1 + self.log.row_count().saturating_sub(old_count);
        self.top = self
            .top
            .max(self.top_revealing(end))
            .min(offset_of(index))
            .min(self.max_top());
        self.must_scroll = true;
        self.is_scrolled_away = self.top < self.max_top() - END_TOLERANCE;
        self.focused_row = Some(index);
    }

    /// Returns the offset at which the newest row is in view.
    fn max_top(&self) -> f64 {
        self.top_revealing(self.log.row_count())
    }

    /// Returns the smallest offset at which the rows before `end` fit. It lies between two rows, so that
    /// the header does not slice one.
    fn top_revealing(&self, end: usize) -> f64 {
        let overflow = row_top(end) - self.height;
        if overflow <= 0.0 {
            return 0.0;
        }
        offset_of(((overflow - offset_of(0)) / ROW_HEIGHT).ceil().max(1.0) as usize)
    }

    /// Moves the diagram toward the run's cursor and returns what to render.
    pub fn frame(&mut self, run: &Run) -> SequenceFrame {
        if !self.log.is_for(run) {
            self.follow();
        }
        self.log.update(run);
        let max_top = self.max_top();
        // A rewind may have removed the rows that the user was looking at.
        if max_top < self.last_max_top && max_top <= self.top {
            self.is_scrolled_away = false;
        }
        if max_top != self.last_max_top && !self.is_scrolled_away {
            self.top = max_top;
        }
        self.last_max_top = max_top;
        let row_count = self.log.row_count();
        self.focused_row = self.focused_row.filter(|index| *index < row_count);
        let must_scroll = std::mem::take(&mut self.must_scroll);
        let top = self.top;
        let row_at = |y: f64| (y / ROW_HEIGHT) as usize;
        let (first_row, last_row) = (row_at(top - OVERSCAN), row_at(top + self.height + OVERSCAN));
        let rows = (first_row..=last_row).map_while(|index| self.log.row(run, index));
        SequenceFrame {
            rows: rows.collect(),
            first_row,
            lifelines: Rc::clone(self.log.lifelines()),
            detail: self.log.detail(),
            content_height: if max_top > 0.0 {
                max_top + self.height
            } else {
                row_top(row_count)
            },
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
