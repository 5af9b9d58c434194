//! The modal dialog component, and the keyboard shortcuts dialog.

use gloo::utils::document;
use quorate_core::i18n::t;
use quorate_core::key;
use quorate_session::Intent;
use quorate_session::input::keys::SHEET;
use wasm_bindgen::JsCast as _;
use web_sys::{HtmlDialogElement, HtmlElement};
use yew::prelude::*;

use crate::context::{Button, use_page};
use crate::widgets::{filled_icons, rich};

#[derive(PartialEq, Properties)]
pub struct DialogProps {
    pub id: &'static str,
    pub open: bool,
    pub title: AttrValue,
    /// Dispatched to close the dialog.
    pub closes: Intent,
    pub children: Html,
}

/// A native modal `<dialog>`. The browser traps the focus and closes it on Escape.
#[component]
pub fn Dialog(props: &DialogProps) -> Html {
    let page = use_page();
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
        let (open, closes) = (props.open, props.closes.clone());
        move |_: Event| {
            if open {
                leave_field();
                page.want(closes.clone());
            }
        }
    };
    html! {
        <dialog aria-labelledby={title_id.clone()} data-testid={props.id} ref={node}
            oncancel={onclose.clone()} {onclose}>
            <div class="dialog-head">
                <h2 id={title_id}>{ &props.title }</h2>
                <Button id="close-dialog" wants={props.closes.clone()} icon={filled_icons::CLOSE} {label}
                    class="quiet square" />
            </div>
            { props.children.clone() }
        </dialog>
    }
}

/// Blurs the focused field, so that its `change` event fires before it is removed.
fn leave_field() {
    let active = document().active_element();
    if let Some(field) = active.and_then(|active| active.dyn_into::<HtmlElement>().ok()) {
        field.blur().unwrap_or_default();
    }
}

#[derive(Properties, PartialEq)]
pub struct HelpSheetProps {
    pub open: bool,
}

#[component]
pub fn HelpSheet(props: &HelpSheetProps) -> Html {
    let (open, lang) = (props.open, use_page().lang);
    html! {
        <Dialog id="help-sheet" {open} title={t(lang, key!("help.title"))} closes={Intent::CloseHelp}>
          if open {
            <p>{ rich(t(lang, key!("help.mouse"))) }</p>
            <dl class="keys">
                for (keys, text) in SHEET {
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
