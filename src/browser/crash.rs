//! The panic hook and the crash dialog.
//!
//! A panic leaves the WebAssembly instance unusable, so the hook builds the dialog from plain DOM
//! nodes, without Yew. The dialog shows the panic message, a recovery link that restores the run,
//! and a reset button.

use std::cell::{Cell, RefCell};
use std::panic::PanicHookInfo;

use gloo::events::EventListener;
use gloo::utils::{document, window};
use quorate_core::i18n::{Lang, t};
use quorate_core::key;
use wasm_bindgen::JsValue;
use web_sys::{Element, HtmlElement};

thread_local! {
    static DEAD: Cell<bool> = const { Cell::new(false) };
    static LINK: RefCell<String> = const { RefCell::new(String::new()) };
    static LANG: Cell<Lang> = const { Cell::new(Lang::En) };
}

pub fn install() {
    // Yew would overwrite a hook installed with `std::panic::set_hook`.
    yew::set_custom_panic_hook(Box::new(|info| {
        // Later panics are consequences of the first.
        if !DEAD.replace(true) {
            show(info).unwrap_or_default();
        }
    }));
}

/// Returns whether the app has panicked. If so, listeners must not touch its state.
pub fn is_dead() -> bool {
    DEAD.get()
}

/// Stores the dialog's data in advance, because the app's state may be borrowed during a panic.
pub fn remember(link: String, lang: Lang) {
    LANG.set(lang);
    LINK.with(|kept| {
        if let Ok(mut kept) = kept.try_borrow_mut() {
            *kept = link;
        }
    });
}

pub fn kept_link() -> String {
    LINK.with(|kept| {
        kept.try_borrow()
            .map(|link| link.clone())
            .unwrap_or_default()
    })
}

fn show(info: &PanicHookInfo<'_>) -> Result<(), JsValue> {
    web_sys::console::error_1(&JsValue::from_str(&info.to_string()));
    let lang = LANG.get();
    let link = kept_link();
    let body = document().body().ok_or("no body")?;

    let card = element("div", "crash")?;
    card.set_attribute("role", "alertdialog")?;
    card.set_attribute("aria-modal", "true")?;
    card.set_attribute("aria-labelledby", "crash-title")?;
    card.set_attribute("data-testid", "crash")?;
    let inside = element("div", "crash-card")?;
    let title = add(&inside, "h1", t(lang, key!("crash.title")))?;
    title.set_attribute("id", "crash-title")?;
    add(&inside, "p", t(lang, key!("crash.what")))?;
    // Focusable, so that a long message can be scrolled with the keyboard.
    let message = add(&inside, "pre", &info.to_string())?;
    message.set_attribute("tabindex", "0")?;
    if !link.is_empty() {
        let anchor = with_text("a", "", t(lang, key!("crash.link")))?;
        anchor.set_attribute("href", &link)?;
        // Following the link changes only the fragment, which a crashed app cannot react to.
        begin_anew(&anchor, move || crate::browser::url::show(&link));
        let line = element("p", "")?;
        line.append_child(&anchor)?;
        inside.append_child(&line)?;
    }
    let reset = with_text("button", "primary", t(lang, key!("crash.reset")))?;
    reset.set_attribute("type", "button")?;
    reset.set_attribute("data-testid", "crash-reset")?;
    inside.append_child(&reset)?;
    card.append_child(&inside)?;
    body.append_child(&card)?;
    let page = document().get_element_by_id("page");
    if let Some(page) = &page {
        page.set_attribute("inert", "")?;
    }

    // The run may have caused the panic, so restart without it.
    begin_anew(&reset, crate::browser::url::clear);
    if let Ok(button) = wasm_bindgen::JsCast::dyn_into::<HtmlElement>(reset) {
        button.focus()?;
    }
    Ok(())
}

/// Makes a click on `from` call `go_to`, discard the saved state and reload the page.
fn begin_anew(from: &Element, go_to: impl Fn() + 'static) {
    let listener = EventListener::new(from, "click", move |_| {
        go_to();
        crate::app::forget();
        window().location().reload().unwrap_or_default();
    });
    // Leaked: the listener must stay active until the reload.
    listener.forget();
}

fn add(to: &Element, name: &str, text: &str) -> Result<Element, JsValue> {
    let child = with_text(name, "", text)?;
    to.append_child(&child)?;
    Ok(child)
}

fn element(name: &str, class: &str) -> Result<Element, JsValue> {
    let element = document().create_element(name)?;
    if !class.is_empty() {
        element.set_attribute("class", class)?;
    }
    Ok(element)
}

/// Creates an element with text content, so that a message cannot inject markup.
fn with_text(name: &str, class: &str, text: &str) -> Result<Element, JsValue> {
    let element = element(name, class)?;
    element.set_text_content(Some(text));
    Ok(element)
}
