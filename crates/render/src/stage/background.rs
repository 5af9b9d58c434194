//! Draws the backgrounds of the chart and log layouts.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::NodeSet;
use quorate_core::{key, msg};
use quorate_run::view_model::{ClusterView, QuorumState, TallyView};

use super::quorum_highlight::outcome_label;
use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::caption::CAPTION_FONT_SIZE;
use crate::layout::logs::{SlotState, log_table};
use crate::layout::vote_lines::vote_lines;
use crate::layout::{Arrangement, MAX_CAPTIONED_NODES, StageLayout};
use crate::picture::{Anchor, ColorToken, Paint, TextStyle};
use crate::text_metrics::ellipsize;

/// The font size of the commit box's first line, which says what is counted.
const BOX_TITLE_SIZE: f64 = 12.0;

/// Draws the vote lines, the commit box, and the placeholders for a missing coordinator or for the
/// coordinator's own vote.
pub(crate) fn draw_chart(
    layout: &StageLayout,
    cluster: &ClusterView,
    lang: Lang,
) -> Vec<ShapeGroup> {
    let (Some(chart), Arrangement::Chart { coordinator }) = (layout.chart, layout.arrangement)
    else {
        return Vec::new();
    };
    let mut background = ShapeGroup::new(GroupOwner::Stage, GroupKind::Chart);
    let quorum = cluster.current_tally();
    let vote_lines = vote_lines(
        layout,
        quorum.map_or(NodeSet::EMPTY, |quorum| quorum.tally.counted_voters()),
    );
    // The lines of yes votes are highlighted.
    let paints = [
        Paint::line(ColorToken::Border, 1.4).dashed(&[2.0, 5.0]),
        Paint::line(ColorToken::Success, 2.2),
    ];
    for (voted_yes, paint) in [false, true].into_iter().zip(paints) {
        let vote_lines = vote_lines.iter().filter(|line| line.voted_yes == voted_yes);
        let lines: Vec<(Point, Point)> = vote_lines.map(|line| (line.from, line.to)).collect();
        let thin = Paint {
            stroke_width: 0.8,
            opacity: 0.45,
            ..paint
        };
        let is_large = layout.nodes.len() > MAX_CAPTIONED_NODES;
        background.draw(Outline::Lines(lines), if is_large { thin } else { paint });
    }
    let muted = Paint::line(ColorToken::Muted, 1.6);
    if coordinator.is_none() {
        let placeholder = chart.coordinator;
        background.draw(
            Outline::Circle(placeholder.center, placeholder.r),
            muted.dashed(&[4.0, 5.0]),
        );
        let label_position = placeholder.center + point(placeholder.r + 10.0, 4.5);
        let style = TextStyle::new(CAPTION_FONT_SIZE, Anchor::Start, ColorToken::Muted).halo(7.0);
        background.text(label_position, t(lang, key!("stage.no_coordinator")), style);
    }
    // The placeholder has no node number, which would make it look like a second node.
    if let Some(own_vote) = chart.own_vote {
        background.draw(
            Outline::Circle(own_vote.center, own_vote.r),
            muted.dashed(&[3.0, 4.0]),
        );
        if own_vote.r >= 20.0 {
            let style =
                TextStyle::new(CAPTION_FONT_SIZE, Anchor::Middle, ColorToken::Muted).halo(5.0);
            let baseline = own_vote.center + point(0.0, 4.5);
            background.text(baseline, t(lang, key!("stage.own_vote")), style);
        }
    }
    vec![background, draw_commit_box(chart.commit_box, quorum, lang)]
}

/// Draws the box that the vote lines lead to. It shows the same count and colors as the quorum
/// highlight in the ring layout.
fn draw_commit_box(rect: Rect, quorum: Option<&TallyView>, lang: Lang) -> ShapeGroup {
    let solid = |color, soft_color| (Paint::fill(soft_color).with_stroke(color, 3.0), color);
    let dashed = Paint::fill(ColorToken::Panel)
        .with_stroke(ColorToken::Border, 2.0)
        .dashed(&[6.0, 4.0]);
    let (paint, color) = match quorum.map(TallyView::state) {
        Some(QuorumState::Decided) => solid(ColorToken::Success, ColorToken::SuccessSoft),
        Some(QuorumState::Reached) => solid(ColorToken::Accent, ColorToken::AccentSoft),
        Some(QuorumState::Unreachable) => (dashed, ColorToken::Danger),
        Some(QuorumState::Collecting) | None => (dashed, ColorToken::Muted),
    };
    let text = quorum.map_or_else(
        || t(lang, key!("stage.commit")).to_owned(),
        |quorum| {
            let required = quorum.tally.count().required;
            let outcome = outcome_label(quorum).or_else(|| match (quorum.state(), required?) {
                (QuorumState::Reached, _) => Some(msg!("area.reached")),
                (_, required) => Some(msg!("area.needed", count = required)),
            });
            let count = render(&quorum.tally.count_label(), lang);
            match outcome {
                Some(outcome) => format!("{count} · {}", render(&outcome, lang)),
                None => count,
            }
        },
    );
    let style = TextStyle::new(14.0, Anchor::Middle, color).bold().halo(0.0);
    let mut baseline = rect.center() + point(0.0, 5.0);
    let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::CommitBox)
        .with_shape(Outline::Rect(rect, 10.0), paint);
    if let Some(quorum) = quorum {
        let title = ellipsize(&render(&quorum.title, lang), BOX_TITLE_SIZE, rect.w - 8.0);
        let title_style = TextStyle::new(BOX_TITLE_SIZE, Anchor::Middle, color).halo(0.0);
        group.text(baseline + point(0.0, -8.0), title, title_style);
        baseline = baseline + point(0.0, 8.0);
    }
    group.text(baseline, text, style);
    group
}

/// Names and counts a tally, such as "Votes for x = 3: 2 of 5".
pub fn tally_text(view: &TallyView, lang: Lang) -> String {
    let (title, count) = (view.title.clone(), view.tally.count_label());
    render(&msg!("stage.tally", title = title, count = count), lang)
}

/// Draws each node's log as a row of cells, colored by term.
pub(crate) fn draw_logs(
    layout: &StageLayout,
    cluster: &ClusterView,
    lang: Lang,
) -> Vec<ShapeGroup> {
    let Some(grid) = layout.log_grid else {
        return Vec::new();
    };
    let table = log_table(cluster, grid.columns);
    let mut grid_group = ShapeGroup::new(GroupOwner::Stage, GroupKind::LogGrid);
    let style = |anchor, color| TextStyle::new(CAPTION_FONT_SIZE, anchor, color).halo(0.0);
    // Shade the committed columns.
    if let Some(rect) = table.committed_area(grid) {
        grid_group.draw(
            Outline::Rect(rect, 10.0),
            Paint::fill(ColorToken::Success).with_opacity(0.08),
        );
        let baseline = point(rect.x + 6.0, rect.y + 12.0);
        let committed = t(lang, key!("status.committed"));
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
            let Some(text) = log_cell.label(grid, lang) else {
                continue;
            };
            let center = rect.center();
            let style = style(Anchor::Middle, color)
                .bold()
                .with_opacity(paint.opacity);
            group.text(center + point(0.0, 4.5), text, style);
        }
        groups.push(group);
    }
    groups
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
