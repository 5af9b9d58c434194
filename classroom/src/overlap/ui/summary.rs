//! A button that states whether the run's quorums intersect and opens the intersection view.

use quorate_app::app::App;
use quorate_app::context::Button;
use quorate_core::i18n::t;
use quorate_core::key;
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_session::Intent;
use yew::prelude::*;

use crate::overlap::state::IntersectionIntent;

/// Renders the button, or nothing if the protocol has no quorums.
pub(crate) fn summary(app: &App) -> Html {
    let session = app.session();
    let protocol = &session.active_run().focused().panels().protocol;
    let lang = session.lang();
    if protocol.intersections.is_empty() {
        return Html::default();
    }
    let first_disjoint = protocol
        .intersections
        .iter()
        .position(|rule| !rule.is_guaranteed());
    let (class, text) = match first_disjoint {
        None if protocol
            .intersections
            .iter()
            .all(QuorumIntersection::holds_within_kinds) =>
        {
            ("guaranteed", key!("intersection.guaranteed"))
        }
        None => ("guaranteed", key!("intersection.guaranteed_as_needed")),
        Some(_) => ("not-guaranteed", key!("intersection.not_guaranteed")),
    };
    let intent = Intent::from(IntersectionIntent::OpenForRun(
        first_disjoint.unwrap_or_default(),
    ));
    html! {
        <Button id="intersection-summary" class={classes!("intersection-summary", class)} {intent}
            hint={t(lang, key!("intersection.tool_hint"))}>
            { t(lang, text) }
        </Button>
    }
}
