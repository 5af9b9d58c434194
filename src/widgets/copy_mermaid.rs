//! The button that copies a diagram as Mermaid text.

use gloo::timers::callback::Timeout;
use quorate_core::{key, msg};
use quorate_session::Intent;
use yew::prelude::*;

use crate::context::use_app_context;

/// How long the button confirms its success.
const CONFIRMATION_MS: u32 = 2_000;

#[derive(PartialEq, Properties)]
pub(crate) struct CopyMermaidProps {
    /// The test id.
    pub id: &'static str,
    /// Copies the diagram, and calls its argument with whether that succeeded.
    pub on_copy: Callback<Callback<bool>>,
}

#[component]
pub(crate) fn CopyMermaid(props: &CopyMermaidProps) -> Html {
    let context = use_app_context();
    let is_copied = use_state_eq(|| false);
    use_effect_with(is_copied.clone(), |is_copied| {
        let set_copied = is_copied.setter();
        let reset = is_copied.then(|| Timeout::new(CONFIRMATION_MS, move || set_copied.set(false)));
        move || drop(reset)
    });
    let on_done = {
        let context = context.clone();
        let set_copied = is_copied.setter();
        Callback::from(move |succeeded: bool| {
            set_copied.set(succeeded);
            if !succeeded {
                context.dispatch(Intent::ShowError(msg!("sequence.copy_failed")));
            }
        })
    };
    let onclick = props.on_copy.reform(move |_: MouseEvent| on_done.clone());
    html! {
        <button type="button" class="small" data-testid={props.id} {onclick}>
            <span aria-live="polite">
                { context.t(if *is_copied { key!("export.copied") } else { key!("sequence.copy") }) }
            </span>
        </button>
    }
}
