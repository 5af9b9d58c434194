//! The modal dialog component.

use quorate_core::key;
use quorate_session::Intent;
use web_sys::{HtmlDialogElement, HtmlElement};
use yew::prelude::*;

use super::icons::{Icon, outline_icon};
use crate::browser::dom;
use crate::context::{Button, use_app_context};

#[derive(PartialEq, Properties)]
pub(crate) struct DialogProps {
    pub id: &'static str,
    pub open: bool,
    pub title: AttrValue,
    /// Dispatched to close the dialog.
    pub close_intent: Intent,
    pub children: Html,
}

/// A native modal `<dialog>`. The browser traps the focus and closes it on Escape.
#[component]
pub(crate) fn Dialog(props: &DialogProps) -> Html {
    let context = use_app_context();
    let node = use_node_ref();
    use_effect_with((props.open, node.clone()), |(open, node)| {
        if let Some(dialog) = node.cast::<HtmlDialogElement>() {
            // Fails only if the element is detached, which is harmless.
            match (*open, dialog.open()) {
                (true, false) => dialog.show_modal().unwrap_or_default(),
                (false, true) => dialog.close(),
                _ => {}
            }
        }
    });
    let title_id = format!("{}-title", props.id);
    let label = context.t(key!("dialog.close"));
    // Escape fires `cancel` immediately, which updates the session before the next key. A browser
    // may also close the dialog with only a `close` event. If the app closed it, `open` is already
    // false.
    let onclose = {
        let (open, close_intent) = (props.open, props.close_intent.clone());
        move |_: Event| {
            if open {
                commit_focused_field();
                context.dispatch(close_intent.clone());
            }
        }
    };
    html! {
        <dialog aria-labelledby={title_id.clone()} data-testid={props.id} ref={node}
            oncancel={onclose.clone()} {onclose}>
            <div class="dialog-head">
                <h2 id={title_id}>{ &props.title }</h2>
                <Button id="close-dialog" intent={props.close_intent.clone()} {label} class="quiet square">
                    { outline_icon(Icon::Close) }
                </Button>
            </div>
            { props.children.clone() }
        </dialog>
    }
}

/// Blurs the focused field of the open dialog, so that its `change` event fires before it is removed.
pub(crate) fn commit_focused_field() {
    if let Some(field) = dom::query::<HtmlElement>("dialog :focus") {
        field.blur().unwrap_or_default();
    }
}
