//! Global event listeners, and synchronization of form controls with the session.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{document, window};
use quorate_session::Intent;
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget, HtmlInputElement, HtmlSelectElement, KeyboardEvent};
use yew::html::Scope;

use super::focus::Focus;
use super::{App, Msg};
use crate::browser::{crash, prefs};

pub(super) fn all(link: &Scope<App>, focus: &Focus) -> Vec<EventListener> {
    let key = {
        let link = link.clone();
        EventListener::new_with_options(
            &window(),
            "keydown",
            EventListenerOptions::enable_prevent_default(),
            move |event| {
                let Some(event) = event.dyn_ref::<KeyboardEvent>() else {
                    return;
                };
                if !is_for_the_page(event) {
                    return;
                }
                let (key, shift) = (event.key(), event.shift_key());
                let app = link.get_component();
                if app.is_some_and(|app| app.session.meaning(&key, shift).is_some()) {
                    event.prevent_default();
                }
                // Resolve the key when the message is handled: an earlier key may still be queued
                // and change the selection.
                link.send_message(Msg::Key(key, shift));
            },
        )
    };
    let hear = |target: &EventTarget, event: &'static str, what: fn() -> Msg| {
        let link = link.clone();
        EventListener::new(target, event, move |_| {
            if !crash::is_dead() {
                link.send_message(what());
            }
        })
    };
    let stirred = hear(&window(), "pointermove", || Msg::Stirred(true));
    let address = hear(&window(), "popstate", || Msg::Address);
    // Fired by `boot.js` when a new version of the app is cached.
    let update = hear(&window(), "quorate-update", || {
        Msg::Do(Intent::TellOfUpdate)
    });
    // Save state for a reload synchronously. A queued message might not be handled before the page
    // unloads.
    let note = |target: &EventTarget, event: &'static str| {
        let link = link.clone();
        EventListener::new(target, event, move |_| {
            if let Some(app) = link.get_component()
                && !crash::is_dead()
            {
                app.leave();
            }
        })
    };
    let leave = note(&document(), "visibilitychange");
    // Leaving an already hidden page does not fire `visibilitychange`.
    let left = note(&window(), "pagehide");
    let system = [prefs::DARK, prefs::LESS_MOTION].into_iter();
    let system = system.filter_map(prefs::asked);
    let system = system.map(|asked| hear(&asked, "change", || Msg::System));
    // In full screen the browser consumes Escape, so this event is the only signal.
    let shrunk = hear(&document(), "fullscreenchange", || Msg::Shrunk);
    let all = [key, stirred, address, update, leave, left, shrunk];
    let all = all.into_iter().chain(system);
    all.chain(focus.listen()).collect()
}

/// Dispatches a custom event for `boot.js`.
pub(super) fn ask_boot(event: &str) {
    if let Ok(event) = web_sys::CustomEvent::new(event) {
        window().dispatch_event(&event).unwrap_or_default();
    }
}

/// Resets every `<select>` and switch to the session's value. After user input the browser ignores
/// their attributes, so a rejected or undone change would stay visible.
pub(super) fn settle_choices() {
    settle_switches();
    let Ok(selects) = document().query_selector_all("select[data-at]") else {
        return;
    };
    for at in 0..selects.length() {
        let select = selects
            .get(at)
            .and_then(|node| node.dyn_into::<HtmlSelectElement>().ok());
        if let Some(select) = select
            && let Some(index) = select
                .get_attribute("data-at")
                .and_then(|at| at.parse().ok())
            && select.selected_index() != index
        {
            select.set_selected_index(index);
        }
    }
}

fn settle_switches() {
    let Ok(switches) = document().query_selector_all("input[data-on]") else {
        return;
    };
    for at in 0..switches.length() {
        let switch = switches.get(at);
        if let Some(switch) = switch.and_then(|node| node.dyn_into::<HtmlInputElement>().ok()) {
            switch.set_checked(switch.get_attribute("data-on").as_deref() == Some("true"));
        }
    }
}

/// Returns whether a key press should be treated as an app shortcut, rather than left to the
/// focused element, the browser or the OS.
pub fn is_for_the_page(event: &KeyboardEvent) -> bool {
    let taken = crash::is_dead() || event.default_prevented();
    let shortcut = event.ctrl_key() || event.alt_key() || event.meta_key() || event.is_composing();
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    // An open dialog receives all keys, wherever the focus is.
    let dialog = document().query_selector("dialog[open]").ok().flatten();
    let theirs =
        dialog.is_some() || target.is_some_and(|target| has_own_use(&target, &event.key()));
    !taken && !shortcut && !theirs
}

fn has_own_use(target: &Element, key: &str) -> bool {
    let within = |selector: &str| target.closest(selector).ok().flatten().is_some();
    let typing = "input:not([type=checkbox]), textarea, select, [contenteditable]";
    if within(typing) {
        return key != "Escape";
    }
    let pressing = matches!(key, " " | "Enter");
    pressing && within("button, summary, a, input, [role=button]")
}
