//! The client history as bars, and as a list for screen readers.

use quorate_core::i18n::{Lang, render};
use quorate_core::{key, msg};
use quorate_render::history::{Bar, FONT_SIZE, HistoryLayout};
use quorate_run::ClientOp;
use quorate_view::outcome::Answer;
use yew::prelude::*;

use super::properties::{outcome_class, timing_text};
use crate::context::use_app_context;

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
                        <>{ for bars.map(|(op, bar)| bar_view(op, bar, layout.width, context.lang)) }</>
                    </svg>
                </div>
                <ul class="sr-only">
                    for (op, bar) in history.iter().zip(&layout.bars) {
                        <li>{ describe(op, bar, context.lang) }</li>
                    }
                </ul>
            </div>
        </>
    }
}

fn describe(op: &ClientOp, bar: &Bar, lang: Lang) -> String {
    let state = match Answer::of_operation(op) {
        _ if op.in_conflict => msg!("history.conflict"),
        answer => answer.map_or(msg!("history.waiting"), Answer::name),
    };
    let (request, timing) = (bar.label.as_str(), timing_text(op, lang));
    render(
        &msg!(
            "history.spoken",
            client = op.client,
            request = request,
            state = state,
            timing = timing
        ),
        lang,
    )
}

/// Renders a bar. Its x coordinates are percentages, so that the chart stretches to fill the panel.
fn bar_view(op: &ClientOp, bar: &Bar, chart_width: f64, lang: Lang) -> Html {
    let percent = |x: f64| format!("{:.2}%", 100.0 * x / chart_width);
    let bounds = bar.bounds;
    let class = outcome_class(op);
    let class = classes!(
        "history-bar",
        class,
        op.in_conflict.then_some("in-conflict")
    );
    let (top, bottom) = (bounds.y.to_string(), bounds.bottom().to_string());
    html! {
        <g key={format!("{}-{}", op.client.0, op.number)} {class} data-testid="history-bar">
            <title>{ timing_text(op, lang) }</title>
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
