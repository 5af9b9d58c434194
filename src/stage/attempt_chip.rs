//! A chip below the flowchart, as an SVG button that shows its attempt.

use quorate_render::stage::ShapeGroup;
use quorate_session::Intent;
use quorate_view::flow::AttemptId;
use yew::prelude::*;

use super::svg::draw_group;
use crate::context::use_app_context;

#[derive(PartialEq, Properties)]
pub(super) struct AttemptChipProps {
    pub attempt: AttemptId,
    pub group: ShapeGroup,
}

#[component]
pub(super) fn AttemptChip(props: &AttemptChipProps) -> Html {
    let (context, attempt) = (use_app_context(), props.attempt);
    let show = context
        .on_intent
        .reform(move |()| Intent::ShowAttempt(attempt));
    // The stage suppresses the click after a touch, whereas a screen reader sends only a click.
    let onpointerup = show.filter_reform(|event: PointerEvent| (event.button() == 0).then_some(()));
    let onclick = show.filter_reform(|event: MouseEvent| (event.detail() == 0).then_some(()));
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            // Keep the global key handler from also starting playback.
            event.prevent_default();
            event.stop_propagation();
            show.emit(());
        }
    };
    html! {
        <g class="attempt-chip" role="button" tabindex="0" data-testid="attempt-chip"
            onpointerup={move |event| _ = onpointerup.emit(event)} onclick={move |event| _ = onclick.emit(event)} {onkeydown}>
            { draw_group(&props.group) }
        </g>
    }
}
