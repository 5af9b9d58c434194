//! The buttons below the sequence diagram.

use quorate_core::key;
use quorate_view::sequence::Detail;
use yew::prelude::*;

use super::SequenceHandle;
use crate::context::use_app_context;
use crate::widgets::CopyMermaid;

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
    let handle = props.handle.clone();
    let shows_all = props.detail == Detail::EveryMessage;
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
            <CopyMermaid id="sequence-copy" on_copy={props.on_copy.clone()} />
        </div>
    }
}
