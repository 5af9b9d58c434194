//! Draws the logs. A row says what its node knows, and the header what is committed in fact.

mod cells;
mod header;
mod key;
pub(super) mod messages;

use std::ops::Range;

use quorate_core::i18n::{Lang, render};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::Slot;
use quorate_protocol_api::view_model::LogViewModel;
use quorate_view::logs::{EntryState, SlotView};
use quorate_view::{ClusterView, NodeDetail};

use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, point};
use crate::layout::logs::LogGrid;
use crate::layout::{Disc, StageLayout};
use crate::picture::{Anchor, ColorToken, Paint, Shape, TextStyle};
use crate::text_metrics::{MIN_FONT_SIZE, text_width};
use cells::Cell;
pub(super) use key::legend_entries;

const COMMIT_MARK_PAINT: Paint = Paint::line(ColorToken::Foreground, 2.6).round_caps();

pub(crate) fn draw_logs(
    layout: &StageLayout,
    cluster: &ClusterView,
    lang: Lang,
) -> Vec<ShapeGroup> {
    let Some(grid) = &layout.log_grid else {
        return Vec::new();
    };
    let last_slots = grid.columns.iter().map(|slots| slots.end - 1);
    let painter = LogPainter {
        cluster,
        grid,
        slots: last_slots.map(|slot| cluster.log_slot(slot)).collect(),
        lang,
    };
    let mut frame = ShapeGroup::new(GroupOwner::Stage, GroupKind::LogGrid);
    painter.draw_header(&mut frame);
    let mut states = Vec::new();
    let mut rows = Vec::new();
    for (node, row) in cluster.nodes.iter().zip(&layout.nodes) {
        if let Some(log) = node.view.log.as_ref().filter(|_| !grid.columns.is_empty()) {
            let cells = painter.cells(node, log);
            states.extend(cells.iter().map(|(_, cell)| cell.state));
            rows.push(painter.draw_row(node, log, &cells, *row));
        }
    }
    painter.draw_key(&mut frame, states);
    [frame].into_iter().chain(rows).collect()
}

struct LogPainter<'a> {
    cluster: &'a ClusterView,
    grid: &'a LogGrid,
    /// The last slot of each column.
    slots: Vec<SlotView<'a>>,
    lang: Lang,
}

impl LogPainter<'_> {
    /// Returns the cells of a node, each with its column.
    fn cells(&self, node: &NodeDetail, log: &LogViewModel) -> Vec<(usize, Cell)> {
        let columns = self.grid.columns.iter().enumerate();
        let cells = columns.filter_map(|(column, slots)| {
            let held = slots.start.max(log.snapshot_end)..slots.end.min(log.end());
            let cell = if slots.len() == 1 && log.get(slots.start).is_some() {
                let mut entries = self.slots[column].entries.iter();
                let (_, entry, state) = entries.find(|(owner, ..)| *owner == node.id)?;
                let retry = self.cluster.log_facts.retry_in(node.id, slots.start);
                Cell::entry(entry, *state, retry, self.lang)
            } else if held.is_empty() {
                let ends_here = slots.contains(&log.snapshot_end.checked_sub(1)?);
                ends_here.then(|| Cell::snapshot(log.snapshot_end, self.lang))?
            } else if slots.len() == 1 && slots.start >= log.first_slot {
                // The log has a gap.
                return None;
            } else if held.end <= log.commit_index {
                Cell::several(held, EntryState::Committed, self.lang)
            } else {
                Cell::several(held, EntryState::Stored, self.lang)
            };
            Some((column, cell))
        });
        cells.collect()
    }

    fn draw_row(
        &self,
        node: &NodeDetail,
        log: &LogViewModel,
        cells: &[(usize, Cell)],
        row: Disc,
    ) -> ShapeGroup {
        let mut group = ShapeGroup::new(node.id, GroupKind::Log);
        // The row must not seem to lack the slots that its snapshot covers.
        if let Some((column @ 1.., _)) = cells.first().filter(|_| log.snapshot_end > 0) {
            let y = self.grid.cell(0, row).center().y;
            let [from, to] = [0, *column].map(|column| point(self.grid.left_of(column), y));
            let tick = point(0.0, (0.2 * self.grid.cell_height).min(7.0));
            let lines = Outline::Lines(vec![(from, to), (from - tick, from + tick)]);
            group.draw(lines, Paint::line(ColorToken::Success, 3.0));
        }
        for (column, cell) in cells {
            group
                .shapes
                .extend(cell.shapes(self.grid.cell(*column, row)));
        }
        self.draw_commit_index(&mut group, log.commit_index, row);
        group
    }

    fn draw_commit_index(&self, group: &mut ShapeGroup, index: Slot, row: Disc) {
        let cell = self.grid.cell(0, row);
        let x = self.grid.gap_after(index);
        // Among the slots of one column, the index has no place.
        let is_placed = index == 0 || self.grid.columns.iter().any(|slots| slots.end == index);
        let has_label = self.grid.has_mark_labels();
        let bottom = cell.bottom() + if has_label { 11.0 } else { 0.0 };
        if is_placed {
            group
                .shapes
                .push(commit_mark(point(x, cell.y), point(x, bottom)));
        }
        if has_label {
            let name = self
                .cluster
                .commit_mark
                .unwrap_or(key!("logs.commit_index"));
            let text = render(&msg!("logs.mark", name = name, index = index), self.lang);
            let fits_before = x - text_width(&text, MIN_FONT_SIZE) >= self.grid.bounds.x;
            let (anchor, x) = if fits_before {
                (Anchor::End, x - 5.0)
            } else {
                (Anchor::Start, x + 5.0)
            };
            let style = TextStyle::new(MIN_FONT_SIZE, anchor, ColorToken::Foreground);
            group.text(point(x, bottom + 2.0), text, style.halo(0.0));
        }
    }
}

fn commit_mark(top: Point, bottom: Point) -> Shape {
    Shape::Path(Outline::line(top, bottom), COMMIT_MARK_PAINT)
}

/// Returns the indices of some slots, such as "3" or "1–6".
fn indices(slots: Range<Slot>) -> LocalizedMsg {
    match slots.len() {
        1 => msg!("value.text", text = slots.end.to_string()),
        _ => msg!("logs.indices", first = slots.start + 1, last = slots.end),
    }
}
