//! A button that states whether the run's quorums intersect and opens the intersection view.

use quorate_core::i18n::{Lang, t};
use quorate_core::key;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_session::Intent;
use quorate_session::intersection::IntersectionIntent;
use yew::prelude::*;

use crate::context::Button;

/// Renders the button, or nothing if the protocol has no quorums.
pub(crate) fn intersection_summary(protocol: &ProtocolInfo, lang: Lang) -> Html {
    if protocol.intersections.is_empty() {
        return Html::default();
    }
    let first_disjoint = protocol
        .intersections
        .iter()
        .position(|rule| !rule.is_guaranteed());
    let (class, text) = match first_disjoint {
        None => ("guaranteed", key!("intersection.guaranteed")),
        Some(_) => ("not-guaranteed", key!("intersection.not_guaranteed")),
    };
    let intent = Intent::Intersection(IntersectionIntent::OpenForRun(
        first_disjoint.unwrap_or_default(),
    ));
    html! {
        <Button id="intersection-summary" class={classes!("intersection-summary", class)} {intent} hint={t(lang, key!("intersection.tool_hint"))}>{ t(lang, text) }</Button>
    }
}
