//! The buttons below the sequence diagram.

use gloo::timers::callback::Timeout;
use quorate_core::{key, msg};
use quorate_session::{Intent, Tool};
use quorate_view::sequence::Detail;
use yew::prelude::*;

use super::SequenceHandle;
use crate::context::{Button, use_app_context};

/// How long the copy button confirms its success.
const CONFIRMATION_MS: u32 = 2_000;

#[derive(PartialEq, Properties)]
pub(super) struct FooterProps {
    pub handle: SequenceHandle,
    pub detail: Detail,
    /// Copies the diagram, and calls its argument with whether that succeeded.
    pub on_copy: Callback<Callback<bool>>,
}

#[component]
pub(super) fn Footer(props: &FooterProps) -> Html {
    let context = use_app_context();
    let is_copied = use_state_eq(|| false);
    use_effect_with(is_copied.clone(), |is_copied| {
        let set_copied = is_copied.setter();
        let reset = is_copied.then(|| Timeout::new(CONFIRMATION_MS, move || set_copied.set(false)));
        move || drop(reset)
    });
    let on_done = {
        let (context, set_copied) = (context.clone(), is_copied.setter());
        Callback::from(move |succeeded: bool| {
            set_copied.set(succeeded);
            if !succeeded {
                context.dispatch(Intent::ShowError(msg!("sequence.copy_failed")));
            }
        })
    };
    let onclick = props.on_copy.reform(move |_: MouseEvent| on_done.clone());
    let (handle, shows_all) = (props.handle.clone(), props.detail == Detail::EveryMessage);
    let toggle_detail = move |_: MouseEvent| {
        let detail = if shows_all {
            Detail::Summary
        } else {
            Detail::EveryMessage
        };
        handle.update_viewport(|viewport| viewport.set_detail(detail));
    };
    html! {
        <div class="sequence-footer">
            <button type="button" class="small" data-testid="sequence-every-message"
                aria-pressed={shows_all.to_string()} onclick={toggle_detail}>
                { context.t(key!("sequence.every_message")) }
            </button>
            <button type="button" class="small" data-testid="sequence-copy" {onclick}>
                <span aria-live="polite">
                    { context.t(if *is_copied { key!("export.copied") } else { key!("sequence.copy") }) }
                </span>
            </button>
            <Button id="sequence-spacetime" class="small" intent={Intent::OpenTool(Tool::SpacetimeDiagram)}>
                { context.t(key!("sequence.spacetime")) }
            </Button>
        </div>
    }
}
