//! Draws the cells of the log layout.

use quorate_core::i18n::{Lang, format_command, t};
use quorate_core::key;
use quorate_core::op::Command;
use quorate_view::ClusterView;

use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::layout::StageLayout;
use crate::layout::logs::{LogCell, SlotState, log_table};
use crate::picture::{Anchor, ColorToken, Paint, TextStyle};
use crate::text_metrics::{ellipsize, text_width};

const FONT_SIZE: f64 = 13.0;
/// Room for a short command such as "x = 7".
const MIN_COMMAND_WIDTH: f64 = 36.0;

/// Draws each node's log as a row of cells, colored by term.
pub(crate) fn draw_logs(
    layout: &StageLayout,
    cluster: &ClusterView,
    lang: Lang,
) -> Vec<ShapeGroup> {
    let Some(grid) = layout.log_grid.map(|grid| grid.fitted_to(cluster)) else {
        return Vec::new();
    };
    let table = log_table(cluster, grid.columns);
    let mut grid_group = ShapeGroup::new(GroupOwner::Stage, GroupKind::LogGrid);
    let style = |anchor, color| TextStyle::new(FONT_SIZE, anchor, color).halo(0.0);
    // Shade the committed columns.
    if let Some(rect) = table.committed_area(grid) {
        grid_group.draw(
            Outline::Rect(rect, 10.0),
            Paint::fill(ColorToken::Success).with_opacity(0.08),
        );
        let baseline = point(rect.x + 6.0, rect.y + 12.0);
        let committed = t(lang, key!("decided_name.committed"));
        grid_group.text(
            baseline,
            committed,
            style(Anchor::Start, ColorToken::Success).bold(),
        );
    }
    for column in 0..grid.columns {
        let number = (table.first_slot as usize + column + 1).to_string();
        grid_group.text(
            grid.header_position(column),
            number,
            style(Anchor::Middle, ColorToken::Muted),
        );
    }
    for entry in table.legend(grid, layout.viewport.width, lang) {
        let rect = Rect {
            x: entry.position.x,
            y: entry.position.y - 9.0,
            w: 16.0,
            h: 11.0,
        };
        let color = entry.term.map_or(ColorToken::Muted, ColorToken::for_term);
        grid_group.draw(Outline::Rect(rect, 3.0), cell_style(entry.state, color).0);
        let baseline = entry.position + point(21.0, 1.0);
        grid_group.text(
            baseline,
            entry.text,
            style(Anchor::Start, ColorToken::Muted),
        );
    }
    let mut groups = vec![grid_group];
    for node in &cluster.nodes {
        let Some(row) = layout.node(node.id) else {
            continue;
        };
        let mut group = ShapeGroup::new(node.id, GroupKind::Log);
        for log_cell in table
            .cells
            .iter()
            .filter(|log_cell| log_cell.node == node.id)
        {
            let rect = grid.cell((log_cell.slot - table.first_slot) as usize, row);
            let (paint, color) = cell_style(log_cell.state, ColorToken::for_term(log_cell.term));
            group.draw(Outline::Rect(rect, 7.0), paint);
            let style = style(Anchor::Middle, color).with_opacity(paint.opacity);
            draw_cell_text(&mut group, log_cell, rect, style, lang);
        }
        groups.push(group);
    }
    groups
}

/// Writes an entry's term, and its command below or beside it if there is room.
fn draw_cell_text(
    group: &mut ShapeGroup,
    cell: &LogCell,
    rect: Rect,
    style: TextStyle,
    lang: Lang,
) {
    let (term, center) = (cell.term.to_string(), rect.center());
    let command = format_command(cell.command, lang);
    // An opaque command says nothing but its term.
    let shows_command = !matches!(cell.command, Command::Opaque { .. });
    let is_stacked = rect.h >= 2.0 * FONT_SIZE + 6.0;
    let room = rect.w
        - 6.0
        - if is_stacked {
            0.0
        } else {
            text_width(&term, FONT_SIZE) + 6.0
        };
    if shows_command && room >= MIN_COMMAND_WIDTH {
        let command = ellipsize(&command, FONT_SIZE, room);
        let (term_offset, command_offset) = if is_stacked {
            (point(0.0, -2.5), point(0.0, FONT_SIZE - 0.5))
        } else {
            (
                point(-room / 2.0 - 1.0, 4.5),
                point((rect.w - room) / 2.0 - 3.0, 4.5),
            )
        };
        let size = if is_stacked {
            FONT_SIZE + 2.0
        } else {
            FONT_SIZE
        };
        group.text(
            center + term_offset,
            term,
            TextStyle { size, ..style }.bold(),
        );
        group.text(center + command_offset, command, style);
    } else {
        let size = (0.55 * rect.h).min(0.8 * rect.w).max(FONT_SIZE);
        group.text(
            center + point(0.0, 0.35 * size),
            term,
            TextStyle { size, ..style }.bold(),
        );
    }
}

/// Returns the paint of a log cell and the color of its text.
fn cell_style(state: SlotState, color: ColorToken) -> (Paint, ColorToken) {
    let filled_with = |fill| Paint::fill(fill).with_stroke(color, 2.0);
    match state {
        SlotState::Committed => (filled_with(color), ColorToken::Panel),
        SlotState::Uncommitted => (filled_with(ColorToken::Panel), color),
        SlotState::Conflicting => (
            Paint::fill(ColorToken::DangerSoft).with_stroke(ColorToken::Danger, 2.0),
            color,
        ),
        SlotState::Missing => (
            filled_with(ColorToken::None)
                .dashed(&[5.0, 4.0])
                .with_opacity(0.6),
            color,
        ),
    }
}
