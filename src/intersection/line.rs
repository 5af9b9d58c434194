//! A button that states whether the run's quorums intersect and opens the intersection view.

use quorate_core::i18n::{Lang, t};
use quorate_core::key;
use quorate_protocols::view_model::Spec;
use quorate_session::Intent;
use quorate_session::intersection::OverlapIntent;
use yew::prelude::*;

use crate::context::Button;

/// Renders the button, or nothing if the protocol has no quorums.
pub fn overlap_line(spec: &Spec, lang: Lang) -> Html {
    if spec.overlaps.is_empty() {
        return Html::default();
    }
    let missed = spec.overlaps.iter().position(|overlap| !overlap.is_given());
    let (class, text) = match missed {
        None => ("given", key!("overlap.given")),
        Some(_) => ("not-given", key!("overlap.not_given")),
    };
    let wants = Intent::Overlap(OverlapIntent::OfRun(missed.unwrap_or_default()));
    html! {
        <Button id="overlap-line" class={classes!("overlap-line", class)} {wants} hint={t(lang, key!("overlap.tool_hint"))}>{ t(lang, text) }</Button>
    }
}
