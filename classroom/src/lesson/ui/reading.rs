//! The controls that bring the rest of a card into view, so that no student leaves an answer without its reason.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use quorate_app::browser::dom;
use quorate_app::context::AppContext;
use quorate_app::widgets::use_document_flag;
use quorate_core::i18n::TextKey;
use quorate_core::key;
use web_sys::Element;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::lesson::state::LearnIntent;

const EXPLANATION: &str = "[data-question]:not([data-awaiting-answer]) .lesson-card .passage";
/// How far the next button's shadow hides the text above it, in pixels.
const SHADOW_HEIGHT: f64 = 6.0;
/// How far a tap on the arrow scrolls, in pixels.
const SCROLL_STEP: f64 = 140.0;

/// Returns whether the end of the explanation has been in view since the card turned to this `page`. It measures
/// the card, and so must follow the hooks that style and scroll it.
#[hook]
pub(super) fn use_is_read<P: PartialEq + 'static>(page: P) -> UseStateHandle<bool> {
    let is_read = use_state_eq(|| false);
    use_document_flag("data-explanation-read", *is_read);
    let setter = is_read.setter();
    use_effect_with(page, move |_| {
        let first = setter.clone();
        spawn_local(async move { first.set(unread_height() == Some(0.0)) });
        let options = EventListenerOptions::run_in_capture_phase();
        let listener = EventListener::new_with_options(&document(), "scroll", options, move |_| {
            if unread_height() == Some(0.0) {
                setter.set(true);
            }
        });
        move || drop(listener)
    });
    is_read
}

/// Renders the button that leads on from an answer. Until the explanation `is_read`, it asks **Why?** instead,
/// and scrolls there.
pub(super) fn next_button(
    label: TextKey,
    is_read: UseStateHandle<bool>,
    context: &AppContext,
) -> Html {
    let (label, onclick): (TextKey, Callback<MouseEvent>) = if *is_read {
        (label, context.callback(LearnIntent::Next.into()))
    } else {
        let show_explanation = move |_| {
            dom::query::<Element>(EXPLANATION).inspect(|it| it.scroll_into_view_with_bool(false));
            is_read.set(true);
        };
        (key!("learn.why"), show_explanation.into())
    };
    // A Tab at the moment when the verdict appears interrupts its speech, and lands here.
    html! {
        <button type="button" class="primary large" data-testid="learn-next" {onclick}
            aria-describedby="lesson-wrong-guess lesson-answer">{ context.t(label) }</button>
    }
}

/// Renders the arrow that says, on a phone, that the card goes on. It scrolls no farther than to the end of an
/// explanation, since the next button would then rise to where the finger is.
pub(super) fn scroll_arrow() -> Html {
    let onclick = |_: MouseEvent| {
        let distance = unread_height().unwrap_or(SCROLL_STEP).min(SCROLL_STEP);
        dom::query::<Element>(".app").inspect(|page| page.scroll_by_with_x_and_y(0.0, distance));
    };
    html! {
        <button type="button" class="scroll-arrow" data-testid="learn-scroll" tabindex="-1" aria-hidden="true"
            {onclick} />
    }
}

/// Returns how far the explanation reaches below the top of the next button, or `None` if there is none.
fn unread_height() -> Option<f64> {
    let bounds = |selector| Some(dom::query::<Element>(selector)?.get_bounding_client_rect());
    let hidden = bounds(EXPLANATION)?.bottom() - bounds(".lesson-card button.large")?.top();
    Some((hidden + SHADOW_HEIGHT).ceil().max(0.0))
}
