//! The client history as bars. The Check tab also lists the same operations and actions, for
//! keyboards and screen readers.

use quorate_core::key;
use quorate_render::history::{Bar, FONT_SIZE, HistoryLayout};
use quorate_run::ClientOp;
use quorate_session::Intent;
use yew::prelude::*;

use super::properties::{outcome_class, timing_text};
use crate::context::{AppContext, use_app_context};

/// The width of the column of client names.
const NAMES_WIDTH: f64 = 20.0;

#[derive(PartialEq, Properties)]
pub struct HistoryChartProps {
    pub history: Vec<ClientOp>,
}

#[component]
pub fn HistoryChart(HistoryChartProps { history }: &HistoryChartProps) -> Html {
    let context = use_app_context();
    let layout = HistoryLayout::new(history, context.lang);
    let height = layout.height.to_string();
    let bars = history.iter().zip(&layout.bars);
    html! {
        <>
            <p class="history-legend muted small-text">{ context.t(key!("history.timeline")) }</p>
            <div class="history-chart" data-testid="history-chart">
                <svg class="history-clients" width={NAMES_WIDTH.to_string()} height={height.clone()} aria-hidden="true">
                    for lane in &layout.lanes {
                        <text y={lane.center_y.to_string()}>{ lane.client.letter() }</text>
                    }
                </svg>
                <div class="history-lanes" tabindex="0" role="group" aria-label={context.t(key!("history.title"))}>
                    <svg width={layout.width.ceil().to_string()} {height} font-size={FONT_SIZE.to_string()}
                        aria-hidden="true">
                        for lane in &layout.lanes {
                            <line class="lane" x2="100%" y1={lane.center_y.to_string()}
                                y2={lane.center_y.to_string()} />
                        }
                        <>{ for bars.map(|(op, bar)| bar_view(op, bar, layout.width, &context)) }</>
                    </svg>
                </div>
            </div>
        </>
    }
}

/// Renders a bar. Its x coordinates are percentages, so that the chart stretches to fill the panel.
fn bar_view(op: &ClientOp, bar: &Bar, chart_width: f64, context: &AppContext) -> Html {
    let percent = |x: f64| format!("{:.2}%", 100.0 * x / chart_width);
    let bounds = bar.bounds;
    let class = outcome_class(op);
    let class = classes!(
        "history-bar",
        class,
        op.in_conflict.then_some("in-conflict"),
        op.answered.map(|_| "answered")
    );
    let onclick = op
        .answered
        .map(|_| context.callback(Intent::ShowResponse(op.client, op.number)));
    let (top, bottom) = (bounds.y.to_string(), bounds.bottom().to_string());
    html! {
        <g key={format!("{}-{}", op.client.0, op.number)} {class} data-testid="history-bar" {onclick}>
            <title>{ timing_text(op, context.lang) }</title>
            if bar.is_open_ended {
                <line class="tail" x1={percent(bounds.right())} x2="100%" y1={bottom.clone()} y2={bottom.clone()} />
            }
            <rect x={percent(bounds.x)} y={top.clone()} width={percent(bounds.w)} height={bounds.h.to_string()} />
            <line x1={percent(bounds.x)} x2={percent(bounds.x)} y1={top.clone()} y2={bottom.clone()} />
            if !bar.is_open_ended {
                <line x1={percent(bounds.right())} x2={percent(bounds.right())} y1={top} y2={bottom} />
            }
            <text x={percent(bounds.center().x)} y={bounds.center().y.to_string()}>{ &bar.label }</text>
        </g>
    }
}
