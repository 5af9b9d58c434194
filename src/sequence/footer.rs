//! The buttons below the sequence diagram.

use gloo::timers::callback::Timeout;
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_view::diagram::sequence::Detail;
use yew::prelude::*;

use super::SequenceHandle;
use crate::context::use_app_context;

/// How long the button confirms that a diagram has been copied.
const CONFIRMATION_MS: u32 = 2_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum MermaidDiagram {
    Sequence,
    Flowchart,
}

/// Copies a diagram as Mermaid text, and then reports whether that succeeded.
pub(crate) type CopyCallback = Callback<(MermaidDiagram, Callback<bool>)>;

#[derive(PartialEq, Properties)]
pub(super) struct FooterProps {
    pub handle: SequenceHandle,
    pub detail: Detail,
    pub has_flowchart: bool,
    pub on_copy: CopyCallback,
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
        <div class="sequence-footer" data-testid="sequence-footer">
            <button type="button" class="small" data-testid="sequence-every-message"
                aria-pressed={shows_all.to_string()} onclick={toggle_detail}>
                { context.t(key!("sequence.every_message")) }
            </button>
            <CopyMermaid has_flowchart={props.has_flowchart} on_copy={props.on_copy.clone()} />
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct CopyMermaidProps {
    has_flowchart: bool,
    on_copy: CopyCallback,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CopyState {
    Idle,
    /// The user is asked which diagram to copy.
    Asking,
    Copied,
}

#[component]
fn CopyMermaid(props: &CopyMermaidProps) -> Html {
    let context = use_app_context();
    let state = use_state_eq(|| CopyState::Idle);
    use_effect_with(state.clone(), |state| {
        let setter = state.setter();
        let reset = (**state == CopyState::Copied)
            .then(|| Timeout::new(CONFIRMATION_MS, move || setter.set(CopyState::Idle)));
        move || drop(reset)
    });
    let on_done = {
        let context = context.clone();
        let setter = state.setter();
        Callback::from(move |succeeded: bool| {
            if succeeded {
                setter.set(CopyState::Copied);
            } else {
                context.dispatch(Intent::ShowError(msg!("sequence.copy_failed")));
            }
        })
    };
    let copy = |diagram| {
        let on_done = on_done.clone();
        props
            .on_copy
            .reform(move |_: MouseEvent| (diagram, on_done.clone()))
    };
    let is_asking = props.has_flowchart && *state == CopyState::Asking;
    let onclick = if props.has_flowchart {
        let setter = state.setter();
        let next = if is_asking {
            CopyState::Idle
        } else {
            CopyState::Asking
        };
        Callback::from(move |_| setter.set(next))
    } else {
        copy(MermaidDiagram::Sequence)
    };
    let label = match *state {
        CopyState::Copied => key!("export.copied"),
        CopyState::Idle | CopyState::Asking => key!("sequence.copy"),
    };
    html! {
        <>
            <button type="button" class="small" data-testid="copy-mermaid" {onclick}
                aria-expanded={props.has_flowchart.then(|| is_asking.to_string())}>
                <span aria-live="polite">{ context.t(label) }</span>
            </button>
            if is_asking {
                <div class="diagram-choice">
                    { context.t(key!("sequence.copy_which")) }
                    <button type="button" class="small" data-testid="sequence-copy"
                        onclick={copy(MermaidDiagram::Sequence)}>
                        { context.t(key!("sequence.copy_sequence")) }
                    </button>
                    <button type="button" class="small" data-testid="flow-copy"
                        onclick={copy(MermaidDiagram::Flowchart)}>
                        { context.t(key!("sequence.copy_flowchart")) }
                    </button>
                </div>
            }
        </>
    }
}
