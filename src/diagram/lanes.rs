//! Draws the run's branches as lanes under the timeline, on the same time axis. Clicking a lane
//! switches to its branch.

use quorate_core::i18n::render;
use quorate_core::key;
use quorate_render::diagram::DiagramConfig;
use quorate_render::text_metrics::{ellipsize, text_width};
use quorate_run::Run;
use quorate_run::view_model::{BranchId, BranchSummary, RunPosition};
use quorate_session::Intent;
use yew::prelude::*;

use crate::context::{AppContext, use_app_context};
use crate::stage::format_coord;

#[derive(Clone, PartialEq, Default)]
pub(crate) struct BranchLanesData {
    branches: Vec<BranchSummary>,
    current: BranchId,
    /// The geometry of the diagram above.
    config: DiagramConfig,
    /// CSS pixels per diagram unit.
    scale: f64,
}

impl BranchLanesData {
    pub(crate) fn new(run: &Run, config: DiagramConfig, scale: f64) -> BranchLanesData {
        let branches = run.branch_summaries();
        // A run with one branch shows no lanes.
        if branches.len() < 2 {
            return BranchLanesData::default();
        }
        BranchLanesData {
            branches,
            current: run.current_branch_id(),
            config,
            scale,
        }
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct BranchLanesProps {
    pub data: BranchLanesData,
}

const ROW_HEIGHT: f64 = 16.0;
const MIN_LANE_LENGTH: f64 = 10.0;
const FONT_SIZE: f64 = 12.0;

#[component]
pub(crate) fn BranchLanes(props: &BranchLanesProps) -> Html {
    let context = use_app_context();
    let data = &props.data;
    if data.branches.is_empty() {
        return html! { <div class="lanes" hidden=true /> };
    }
    let (width, _) = data.config.dimensions;
    let height = ROW_HEIGHT * data.branches.len() as f64 + 4.0;
    let lanes = data.branches.iter().enumerate();
    html! {
        <div class="lanes" data-testid="branch-lanes">
            <svg width={format_coord(width * data.scale)} height={format_coord(height * data.scale)}
                viewBox={format!("0 0 {width:.1} {height:.1}")} role="group"
                aria-label={context.t(key!("stage.branches"))}>
                { for lanes.map(|(row, branch)| branch_lane(&context, data, row, branch)) }
            </svg>
        </div>
    }
}

fn branch_lane(
    context: &AppContext,
    data: &BranchLanesData,
    row: usize,
    branch: &BranchSummary,
) -> Html {
    let (total_width, _) = data.config.dimensions;
    let lines = data.config.lifelines();
    let is_current = branch.id == data.current;
    let x = |at| {
        let x = lines.x(data.config.window, at);
        x.clamp(lines.left, lines.right.max(lines.left))
    };
    let y = |row: usize| ROW_HEIGHT * (row as f64 + 0.5) + 2.0;
    let from = branch.parent.map_or(lines.left, |(_, fork)| x(fork.at));
    // A branch loaded from a link may not have been simulated up to its fork yet.
    let to = x(branch.end.at).max(from);
    let parent_row = branch
        .parent
        .and_then(|(parent, fork)| row_of(data, owner(data, parent, fork)));
    // The line runs down from the parent's lane, then to the right.
    let path = match parent_row {
        Some(parent) => format!(
            "M{} {}V{}H{}",
            format_coord(from),
            format_coord(y(parent)),
            format_coord(y(row)),
            format_coord(to.max(from + MIN_LANE_LENGTH))
        ),
        None => format!(
            "M{} {}H{}",
            format_coord(from),
            format_coord(y(row)),
            format_coord(to.max(from + MIN_LANE_LENGTH))
        ),
    };
    let name = branch.name.as_ref().map_or_else(
        || context.t(key!("stage.first_branch")).to_owned(),
        |name| render(name, context.lang),
    );
    // Place the label after the end of the lane, or over it if there is no space.
    let max_width = total_width * 0.45;
    let label = ellipsize(&name, FONT_SIZE, max_width);
    let label_width = text_width(&label, FONT_SIZE) + 8.0;
    let text_x = if to + 8.0 + label_width < total_width {
        to + 8.0
    } else {
        total_width - label_width
    };
    let switch_branch = context.callback::<()>(Intent::SwitchBranch(branch.id));
    let onclick = switch_branch.reform(|_: MouseEvent| ());
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            event.stop_propagation();
            switch_branch.emit(());
        }
    };
    html! {
        <g key={branch.id.0} class={classes!("lane", is_current.then_some("current"))} role="button" tabindex="0"
            data-testid={format!("lane-{}", branch.id.0)} aria-label={name}
            aria-current={is_current.then_some("true")} {onclick} {onkeydown}>
            <rect class="lane-hit" x="0" y={format_coord(y(row) - ROW_HEIGHT / 2.0)} width={format_coord(total_width)}
                height={format_coord(ROW_HEIGHT)} />
            <path class="lane-line" d={path} />
            <circle class="lane-end" cx={format_coord(to)} cy={format_coord(y(row))} r={if is_current { "4.5" } else { "3" }} />
            <text class="lane-name" x={format_coord(text_x)} y={format_coord(y(row) + 4.0)}>{ label }</text>
        </g>
    }
}

/// Returns the branch whose lane shows `position`. Positions before a branch's fork belong to an
/// ancestor.
fn owner(data: &BranchLanesData, branch: BranchId, position: RunPosition) -> BranchId {
    let mut owner = branch;
    // Parents are older than their children, so this terminates. The bound guards against corrupt
    // data.
    for _ in 0..data.branches.len() {
        let summary = data.branches.iter().find(|summary| summary.id == owner);
        match summary.and_then(|summary| summary.parent) {
            Some((parent, fork)) if position.step < fork.step => owner = parent,
            _ => break,
        }
    }
    owner
}

fn row_of(data: &BranchLanesData, branch: BranchId) -> Option<usize> {
    data.branches
        .iter()
        .position(|summary| summary.id == branch)
}
