//! Shows the client history recorded from real servers under the diagram of the same scenario, on
//! the same time axis.

use quorate_core::i18n::{Lang, format_command, render};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_course::real_systems::{RecordedHistory, RecordedOp, RecordedOutcome};
use quorate_render::diagram::DiagramConfig;
use quorate_render::text_metrics::text_width;
use quorate_run::Run;
use yew::prelude::*;

use crate::context::use_app_context;
use crate::stage::format_coord;

const ROW_HEIGHT: f64 = 20.0;
const FONT_SIZE: f64 = 12.0;

#[derive(Clone, PartialEq, Default)]
pub(crate) struct RecordedLanesData {
    recorded: Option<&'static RecordedHistory>,
    /// The geometry of the diagram above.
    config: DiagramConfig,
    /// CSS pixels per diagram unit.
    scale: f64,
}

impl RecordedLanesData {
    pub(crate) fn new(run: &Run, config: DiagramConfig, scale: f64) -> RecordedLanesData {
        RecordedLanesData {
            recorded: RecordedHistory::for_scenario(&run.scenario()),
            config,
            scale,
        }
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct RecordedLanesProps {
    pub data: RecordedLanesData,
}

/// Renders one muted lane per client.
#[component]
pub(crate) fn RecordedLanes(props: &RecordedLanesProps) -> Html {
    let lang = use_app_context().lang;
    let RecordedLanesData {
        recorded,
        config,
        scale,
    } = &props.data;
    let Some(recorded) = recorded else {
        return html! {};
    };
    let caption = msg!(
        "diagram.recorded",
        setup = recorded.setup.as_str(),
        date = recorded.date.as_str()
    );
    let lines = config.lifelines();
    let mut clients: Vec<_> = recorded.operations.iter().map(|op| op.client).collect();
    clients.sort();
    clients.dedup();
    let (total_width, total_height) =
        (config.dimensions.0, ROW_HEIGHT * clients.len() as f64 + 2.0);
    let lane = |(row, client)| {
        let y = ROW_HEIGHT * (row as f64 + 0.5);
        // A label is omitted if it would reach the client's next operation.
        let operations = recorded.operations.iter().filter(|op| op.client == client);
        let operations: Vec<&RecordedOp> = operations.collect();
        let x = |at| lines.x(config.window, at).clamp(lines.left, lines.right);
        let next_starts = operations.iter().skip(1).map(|next| x(next.called_at));
        let next_starts = next_starts.chain([lines.right]);
        let is_visible = |op: &RecordedOp| {
            lines.x(config.window, op.returned_at) > lines.left
                && lines.x(config.window, op.called_at) < lines.right
        };
        let visible = operations
            .iter()
            .zip(next_starts)
            .filter(|(op, _)| is_visible(op));
        let bars = visible.map(|(op, next)| {
            let (from, to) = (x(op.called_at), x(op.returned_at).max(x(op.called_at) + 4.0));
            let label = operation_label(op, lang);
            let fits = to + 6.0 + text_width(&label, FONT_SIZE) < next;
            let class = match op.outcome {
                RecordedOutcome::Done => "done",
                RecordedOutcome::Failed => "failed",
            };
            html! {
                <g {class}>
                    <title>{ label.clone() }</title>
                    <rect x={format_coord(from)} y={format_coord(y - 4.0)} width={format_coord(to - from)} height="8" rx="3" />
                    if fits { <text x={format_coord(to + 5.0)} y={format_coord(y + 4.0)}>{ label }</text> }
                </g>
            }
        });
        html! {
            <g>
                <line x1={format_coord(lines.left)} x2={format_coord(lines.right)} y1={format_coord(y)} y2={format_coord(y)} />
                <text class="client-letter" x={format_coord(lines.left - 12.0)} y={format_coord(y + 4.0)} text-anchor="end">{ client.letter() }</text>
                { for bars }
            </g>
        }
    };
    html! {
        <figure class="recorded-history" data-testid="recorded-history">
            <figcaption title={time_scale_note(recorded, lang)}>{ render(&caption, lang) }</figcaption>
            <svg width={format_coord(total_width * scale)} height={format_coord(total_height * scale)} viewBox={format!("0 0 {total_width:.1} {total_height:.1}")}
                role="img" aria-label={render(&caption, lang)}>
                { for clients.iter().copied().enumerate().map(lane) }
            </svg>
        </figure>
    }
}

fn time_scale_note(recorded: &RecordedHistory, lang: Lang) -> String {
    let time_scale = format!("{}", recorded.time_scale);
    render(
        &msg!(
            "diagram.recorded.time_scale",
            duration = time_scale.as_str()
        ),
        lang,
    )
}

/// Formats an operation and its result, such as `x = 7 ✓`, `x → 4` or `x = 7 ✕`.
fn operation_label(operation: &RecordedOp, lang: Lang) -> String {
    let request = format_command(operation.command, lang);
    match (operation.outcome, operation.command, operation.value) {
        (RecordedOutcome::Failed, ..) => format!("{request} ✕"),
        (_, Command::Read { .. }, Some(value)) => format!("{request} → {value}"),
        (_, Command::Read { .. }, None) => format!("{request} → –"),
        _ => format!("{request} ✓"),
    }
}
