//! Draws the run's branches as lanes under the timeline, on the same time axis. Clicking a lane
//! switches to its branch.

use quorate_core::i18n::render;
use quorate_core::key;
use quorate_render::diagram::Sheet;
use quorate_render::text_metrics::{shorten, width};
use quorate_run::Run;
use quorate_run::view_model::{BranchId, Lane, Moment};
use quorate_session::Intent;
use yew::prelude::*;

use crate::context::{Page, use_page};
use crate::stage::num;

#[derive(Clone, PartialEq, Default)]
pub struct LanesShown {
    lanes: Vec<Lane>,
    current: BranchId,
    /// The geometry of the diagram above.
    sheet: Sheet,
    /// CSS pixels per diagram unit.
    unit: f64,
}

impl LanesShown {
    pub fn of(player: &Run, sheet: Sheet, unit: f64) -> LanesShown {
        let lanes = player.lanes();
        // A run with one branch shows no lanes.
        if lanes.len() < 2 {
            return LanesShown::default();
        }
        LanesShown {
            lanes,
            current: player.lane(),
            sheet,
            unit,
        }
    }
}

#[derive(PartialEq, Properties)]
pub struct LanesProps {
    pub shown: LanesShown,
}

const PITCH: f64 = 16.0;
const TEXT: f64 = 12.0;

#[component]
pub fn Lanes(props: &LanesProps) -> Html {
    let page = use_page();
    let shown = &props.shown;
    if shown.lanes.is_empty() {
        return html! { <div class="lanes" hidden=true /> };
    }
    let (width, _) = shown.sheet.room;
    let height = PITCH * shown.lanes.len() as f64 + 4.0;
    let lanes = shown.lanes.iter().enumerate();
    html! {
        <div class="lanes" data-testid="lane-tree">
            <svg width={num(width * shown.unit)} height={num(height * shown.unit)}
                viewBox={format!("0 0 {width:.1} {height:.1}")} role="group"
                aria-label={page.t(key!("stage.lanes"))}>
                { for lanes.map(|(row, lane)| one(&page, shown, row, lane)) }
            </svg>
        </div>
    }
}

fn one(page: &Page, shown: &LanesShown, row: usize, lane: &Lane) -> Html {
    let (total, _) = shown.sheet.room;
    let lines = shown.sheet.lines();
    let here = lane.id == shown.current;
    let x = |at| {
        let x = lines.x(shown.sheet.window, at);
        x.clamp(lines.left, lines.right.max(lines.left))
    };
    let y = |row: usize| PITCH * (row as f64 + 0.5) + 2.0;
    let from = lane.parent.map_or(lines.left, |(_, parted)| x(parted.at));
    // A branch loaded from a link may not have been simulated up to its fork yet.
    let to = x(lane.end.at).max(from);
    let parent_row = lane
        .parent
        .and_then(|(parent, parted)| row_of(shown, owner(shown, parent, parted)));
    // Down from the parent's lane, then to the right.
    let path = match parent_row {
        Some(parent) => format!(
            "M{} {}V{}H{}",
            num(from),
            num(y(parent)),
            num(y(row)),
            num(to.max(from + 10.0))
        ),
        None => format!(
            "M{} {}H{}",
            num(from),
            num(y(row)),
            num(to.max(from + 10.0))
        ),
    };
    let name = lane.name.as_ref().map_or_else(
        || page.t(key!("stage.first_lane")).to_owned(),
        |name| render(name, page.lang),
    );
    // Place the label after the end of the lane, or over it if there is no space.
    let room = total * 0.45;
    let words = shorten(&name, TEXT, room);
    let wide = width(&words, TEXT) + 8.0;
    let text_x = if to + 8.0 + wide < total {
        to + 8.0
    } else {
        total - wide
    };
    let go = page.wants::<()>(Intent::Lane(lane.id));
    let onclick = go.reform(|_: MouseEvent| ());
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            event.stop_propagation();
            go.emit(());
        }
    };
    html! {
        <g key={lane.id.0} class={classes!("lane", here.then_some("here"))} role="button" tabindex="0"
            data-testid={format!("lane-{}", lane.id.0)} aria-label={name}
            aria-current={here.then_some("true")} {onclick} {onkeydown}>
            <rect class="lane-hit" x="0" y={num(y(row) - PITCH / 2.0)} width={num(total)}
                height={num(PITCH)} />
            <path class="lane-line" d={path} />
            <circle class="lane-end" cx={num(to)} cy={num(y(row))} r={if here { "4.5" } else { "3" }} />
            <text class="lane-name" x={num(text_x)} y={num(y(row) + 4.0)}>{ words }</text>
        </g>
    }
}

/// Returns the branch whose lane shows `moment`. Positions before a branch's fork belong to an
/// ancestor.
fn owner(shown: &LanesShown, branch: BranchId, moment: Moment) -> BranchId {
    let mut owner = branch;
    // Parents are older than their children, so this terminates. The bound guards against corrupt
    // data.
    for _ in 0..shown.lanes.len() {
        let lane = shown.lanes.iter().find(|lane| lane.id == owner);
        match lane.and_then(|lane| lane.parent) {
            Some((parent, parted)) if moment.step < parted.step => owner = parent,
            _ => break,
        }
    }
    owner
}

fn row_of(shown: &LanesShown, branch: BranchId) -> Option<usize> {
    shown.lanes.iter().position(|lane| lane.id == branch)
}
