//! The quorum gauge: a semicircle with one seat per voter.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, say};
use quorate_protocols::view_model::Tally;
use quorate_render::quorum_gauge::Seating;
use yew::prelude::*;

use super::svg::{draw, num};
use crate::context::use_page;

#[derive(Properties, PartialEq)]
pub struct HemicycleProps {
    pub tally: Option<Tally>,
    /// The width in CSS pixels. The style sheet may override it.
    pub size: u32,
}

#[component]
pub fn Hemicycle(props: &HemicycleProps) -> Html {
    let (size, lang) = (props.size, use_page().lang);
    let Some(tally) = &props.tally else {
        return empty(size, lang);
    };
    let seating = Seating::new(tally);
    let words = say!(
        "stage.hemicycle",
        title = tally.title.clone(),
        have = seating.have,
        need = seating.need,
        seats = seating.seats.len() as u32
    );
    let height = num(f64::from(size) * seating.size.h / seating.size.w);
    html! {
        <svg class="hemicycle" role="img" aria-label={render(&words, lang)}
            data-testid="hemicycle" data-have={seating.have.to_string()} data-need={seating.need.to_string()}
            width={size.to_string()} {height}
            viewBox={format!("0 0 {:.1} {:.1}", seating.size.w, seating.size.h)}>
            { for seating.shapes().iter().map(draw) }
        </svg>
    }
}

/// Renders an empty gauge, so that the layout does not shift when voting starts.
fn empty(size: u32, lang: Lang) -> Html {
    let height = num(f64::from(size) * 86.0 / 150.0);
    html! {
        <svg class="hemicycle idle" role="img" aria-label={t(lang, key!("stage.no_tally"))}
            data-testid="hemicycle" width={size.to_string()} {height} viewBox="0 0 150 86">
            <path class="floor" d="M24 76A51 51 0 0 1 126 76" />
        </svg>
    }
}
