//! The quorum gauge: a semicircle with one seat per voter.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, msg};
use quorate_protocols::view_model::Tally;
use quorate_render::quorum_gauge::QuorumGauge;
use yew::prelude::*;

use super::svg::{draw, format_coord};
use crate::context::use_app_context;

#[derive(Properties, PartialEq)]
pub(crate) struct QuorumGaugeProps {
    pub tally: Option<Tally>,
    /// The width in CSS pixels. The style sheet may override it.
    pub size: u32,
}

#[component]
pub(crate) fn QuorumGaugeView(props: &QuorumGaugeProps) -> Html {
    let (size, lang) = (props.size, use_app_context().lang);
    let Some(tally) = &props.tally else {
        return empty(size, lang);
    };
    let gauge = QuorumGauge::new(tally);
    let label = msg!(
        "stage.quorum_gauge",
        title = tally.title.clone(),
        have = gauge.yes_votes,
        need = gauge.required,
        voters = gauge.seats.len() as u32
    );
    let height = format_coord(f64::from(size) * gauge.bounds.h / gauge.bounds.w);
    html! {
        <svg class="quorum-gauge" role="img" aria-label={render(&label, lang)}
            data-testid="quorum-gauge" data-votes={gauge.yes_votes.to_string()} data-required={gauge.required.to_string()}
            width={size.to_string()} {height}
            viewBox={format!("0 0 {:.1} {:.1}", gauge.bounds.w, gauge.bounds.h)}>
            { for gauge.shapes().iter().map(draw) }
        </svg>
    }
}

/// Renders an empty gauge, so that the layout does not shift when voting starts.
fn empty(size: u32, lang: Lang) -> Html {
    let height = format_coord(f64::from(size) * 86.0 / 150.0);
    html! {
        <svg class="quorum-gauge idle" role="img" aria-label={t(lang, key!("stage.no_tally"))}
            data-testid="quorum-gauge" width={size.to_string()} {height} viewBox="0 0 150 86">
            <path class="track" d="M24 76A51 51 0 0 1 126 76" />
        </svg>
    }
}
