//! Draws the logs. Each row shows what its node knows, and the header shows what is actually committed.

mod cells;
mod header;
mod key;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use quorate_core::i18n::{Lang, TextKey, render};
use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::Slot;
use quorate_protocol_api::view_model::LogViewModel;
use quorate_view::stage::logs::{EntryState, SlotState, SlotView};
use quorate_view::stage::{ClusterView, Layer, NodeDetail};

use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, point};
use crate::layout::logs::LogGrid;
use crate::layout::{Disc, StageLayout};
use crate::picture::{Anchor, ColorToken, Paint, Shape, TextStyle};
use crate::text_metrics::{MIN_FONT_SIZE, text_width};
use cells::Cell;
pub(super) use cells::takes_question_mark;
pub(super) use key::legend_entries;

const COMMIT_MARK_PAINT: Paint = Paint::line(ColorToken::Foreground, 2.2).round_caps();
/// How far the commit index mark extends above and below the cells.
const MARK_OVERHANG: f64 = 3.0;

pub(crate) fn draw_logs(
    layout: &StageLayout,
    cluster: &ClusterView,
    lang: Lang,
) -> Vec<ShapeGroup> {
    let Some(grid) = &layout.log_grid else {
        return Vec::new();
    };
    let columns = grid.columns.iter().cloned();
    let first = cluster.log_slot(0).state;
    let logs = cluster
        .nodes
        .iter()
        .filter_map(|node| node.view.log.as_ref());
    let entries = logs.flat_map(|log| &log.entries);
    let mut terms: BTreeSet<u32> = entries.map(|entry| entry.term).collect();
    if terms.len() == 1 || !cluster.shows(Layer::Terms) {
        terms.clear();
    }
    let painter = LogPainter {
        term_colors: cells::term_colors(&terms),
        cluster,
        grid,
        slots: columns.map(|it| cluster.worst_log_slot(it)).collect(),
        has_commits: matches!(first, SlotState::Committed | SlotState::Conflict),
        lang,
    };
    let mut frame = ShapeGroup::new(GroupOwner::Stage, GroupKind::LogGrid);
    painter.draw_header(&mut frame);
    let mut states = Vec::new();
    let mut has_tints = false;
    let mut rows = Vec::new();
    for (node, row) in cluster.nodes.iter().zip(&layout.nodes) {
        if let Some(log) = node.view.log.as_ref().filter(|_| !grid.columns.is_empty()) {
            let cells = painter.cells(node, log, *row);
            // The color of its term hides whether a cell has a rival.
            let state = |cell: &Cell| cell.tint.map_or(cell.state, |_| EntryState::Stored);
            states.extend(cells.iter().map(|(_, cell)| state(cell)));
            has_tints |= cells.iter().any(|(_, cell)| cell.tint.is_some());
            rows.push(painter.draw_row(node, log, &cells, *row));
        }
    }
    painter.draw_key(&mut frame, states, has_tints);
    if let Some(slot) = cluster.log_facts.held_back
        && cluster.shows(Layer::Status)
    {
        painter.draw_held_back(&mut frame, slot);
    }
    [frame].into_iter().chain(rows).collect()
}

struct LogPainter<'a> {
    cluster: &'a ClusterView,
    grid: &'a LogGrid,
    /// The slot whose state each column shows. Of several, it is the first with a conflict, or else the last.
    slots: Vec<SlotView<'a>>,
    /// Whether any slot is committed. If not, commit indexes of 0 are not marked.
    has_commits: bool,
    /// The color of each term. Empty if all entries have the same term, or if terms are hidden.
    term_colors: BTreeMap<u32, ColorToken>,
    lang: Lang,
}

impl LogPainter<'_> {
    /// Returns the cells of a node, each with its column.
    fn cells(&self, node: &NodeDetail, log: &LogViewModel, row: Disc) -> Vec<(usize, Cell)> {
        let columns = self.grid.columns.iter().enumerate();
        let cells = columns.filter_map(|(column, slots)| {
            let held = slots.start.max(log.snapshot_end)..slots.end.min(log.end());
            let mut entries = self.slots[column].entries.iter();
            let own = entries.find(|(owner, ..)| *owner == node.id);
            let cell = if let Some((_, entry, state)) = own.filter(|_| slots.len() == 1) {
                let retry = self.cluster.log_facts.retry_in(node.id, slots.start);
                let color = self.term_colors.get(&entry.term).copied();
                let bounds = self.grid.cell(column, row);
                Cell::entry(entry, *state, retry, color, bounds, self.lang)
            } else if held.is_empty() {
                let ends_here = slots.contains(&log.snapshot_end.checked_sub(1)?);
                ends_here.then(|| Cell::snapshot(log.snapshot_end, self.lang))?
            } else if slots.len() == 1 && slots.start >= log.first_slot {
                // The log has a gap.
                return None;
            } else if let Some((.., state @ EntryState::Conflict { .. })) = own {
                Cell::several(held, *state, self.lang)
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
        for (column, cell) in cells {
            let mut bounds = self.grid.cell(*column, row);
            // The row must not seem to lack the slots that its snapshot covers.
            if self.grid.columns[*column].end <= log.snapshot_end {
                bounds = bounds.union(self.grid.cell(0, row));
            }
            group.shapes.extend(cell.shapes(bounds));
        }
        for (column, slots) in self.grid.columns.iter().enumerate() {
            if slots.end > log.snapshot_end && cells.iter().all(|(filled, _)| *filled != column) {
                group
                    .shapes
                    .push(cells::empty_slot(self.grid.cell(column, row)));
            }
        }
        self.draw_commit_index(&mut group, node.id, log.commit_index, row);
        group
    }

    fn draw_commit_index(&self, group: &mut ShapeGroup, node: NodeId, index: Slot, row: Disc) {
        let cell = self.grid.cell(0, row);
        let x = self.grid.gap_after(index);
        // Among the slots of one column, the index has no place.
        let is_placed = match index {
            0 => self.has_commits,
            _ => self.grid.columns.iter().any(|slots| slots.end == index),
        };
        // The key names the mark. Only one that has moved back needs more.
        let has_label = self.has_commits
            && self.grid.has_mark_labels()
            && self.cluster.log_facts.restarted.contains(node);
        let overhang = MARK_OVERHANG.min((self.grid.row_height - cell.h) / 4.0);
        let bottom = cell.bottom() + if has_label { 11.0 } else { overhang };
        if is_placed {
            let mark = commit_mark(point(x, cell.y - overhang), point(x, bottom));
            group.shapes.push(mark);
        }
        if has_label {
            let text = self.restart_label(index);
            let fits_before = x - text_width(&text, MIN_FONT_SIZE) >= self.grid.bounds.x;
            let (anchor, x) = if fits_before {
                (Anchor::End, x - 5.0)
            } else {
                (Anchor::Start, x + 5.0)
            };
            let style = TextStyle::new(MIN_FONT_SIZE, anchor, ColorToken::Foreground);
            group.text(point(x, bottom + 2.0), text, style);
        }
    }

    fn restart_label(&self, index: Slot) -> String {
        let name = commit_mark_name(self.cluster);
        let mark = msg!("logs.mark", name = name, index = index);
        let long = render(&msg!("logs.mark.restarted", mark = mark.clone()), self.lang);
        if text_width(&long, MIN_FONT_SIZE) < self.grid.bounds.w {
            long
        } else {
            render(&mark, self.lang)
        }
    }
}

pub(super) fn commit_mark_name(cluster: &ClusterView) -> TextKey {
    cluster.commit_mark.unwrap_or(key!("logs.commit_index"))
}

fn commit_mark(top: Point, bottom: Point) -> Shape {
    Shape::Path(Outline::line(top, bottom), COMMIT_MARK_PAINT)
}

/// Returns the indices of some slots, such as "3" or "1–6".
pub(super) fn indices(slots: Range<Slot>) -> LocalizedMsg {
    match slots.len() {
        1 => msg!("value.text", text = slots.end.to_string()),
        _ => msg!("logs.indices", first = slots.start + 1, last = slots.end),
    }
}
