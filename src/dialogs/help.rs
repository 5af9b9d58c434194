//! The modal dialog component, and the keyboard shortcuts dialog.

use gloo::utils::document;
use quorate_core::i18n::t;
use quorate_core::key;
use quorate_session::Intent;
use quorate_session::input::keys::SHORTCUTS;
use wasm_bindgen::JsCast as _;
use web_sys::{HtmlDialogElement, HtmlElement};
use yew::prelude::*;

use crate::context::{Button, use_app_context};
use crate::widgets::{filled_icons, inline_markup};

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
    let page = use_app_context();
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
    let label = page.t(key!("dialog.close"));
    // Escape fires `cancel` immediately, which updates the session before the next key. A browser
    // may also close the dialog with only a `close` event. If the app closed it, `open` is already
    // false.
    let onclose = {
        let (open, close_intent) = (props.open, props.close_intent.clone());
        move |_: Event| {
            if open {
                commit_focused_field();
                page.dispatch(close_intent.clone());
            }
        }
    };
    html! {
        <dialog aria-labelledby={title_id.clone()} data-testid={props.id} ref={node}
            oncancel={onclose.clone()} {onclose}>
            <div class="dialog-head">
                <h2 id={title_id}>{ &props.title }</h2>
                <Button id="close-dialog" intent={props.close_intent.clone()} icon={filled_icons::CLOSE} {label}
                    class="quiet square" />
            </div>
            { props.children.clone() }
        </dialog>
    }
}

/// Blurs the focused field, so that its `change` event fires before it is removed.
fn commit_focused_field() {
    let active = document().active_element();
    if let Some(field) = active.and_then(|active| active.dyn_into::<HtmlElement>().ok()) {
        field.blur().unwrap_or_default();
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct HelpDialogProps {
    pub open: bool,
}

#[component]
pub(crate) fn HelpDialog(props: &HelpDialogProps) -> Html {
    let (open, lang) = (props.open, use_app_context().lang);
    html! {
        <Dialog id="help-dialog" {open} title={t(lang, key!("help.title"))} close_intent={Intent::CloseHelp}>
          if open {
            <p>{ inline_markup(t(lang, key!("help.mouse"))) }</p>
            <dl class="keys">
                for (keys, text) in SHORTCUTS {
                    <div key={text.name()} class="field">
                        <dt>
                            for key in *keys {
                                <kbd key={*key}>{ *key }</kbd>
                            }
                        </dt>
                        <dd>{ t(lang, *text) }</dd>
                    </div>
                }
            </dl>
          }
        </Dialog>
    }
}
