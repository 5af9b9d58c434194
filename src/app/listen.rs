//! What the page hears from the window: keys, and links that are followed.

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
                // What it means is found out when its turn comes: a key before it may be on its
                // way still, and change what is chosen.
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
    // A new version of the page is there, kept and ready; see `boot.js`.
    let update = hear(&window(), "quorate-update", || {
        Msg::Do(Intent::TellOfUpdate)
    });
    // The page is hidden or left, and may be brought back; see `reload`.
    // What is to be kept is written while the browser waits: a message to oneself may come too late.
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
    // A page that nobody sees is not hidden once more when it is left.
    let left = note(&window(), "pagehide");
    let system = [prefs::DARK, prefs::LESS_MOTION].into_iter();
    let system = system.filter_map(prefs::asked);
    let system = system.map(|asked| hear(&asked, "change", || Msg::System));
    // In full screen a browser keeps Escape for itself, and leaves it.
    let shrunk = hear(&document(), "fullscreenchange", || Msg::Shrunk);
    let all = [key, stirred, address, update, leave, left, shrunk];
    let all = all.into_iter().chain(system);
    all.chain(focus.listen()).collect()
}

/// Asks `boot.js` for something.
pub(super) fn ask_boot(event: &str) {
    if let Ok(event) = web_sys::CustomEvent::new(event) {
        window().dispatch_event(&event).unwrap_or_default();
    }
}

/// Makes every select element and every switch show what is in force. Once somebody has used one,
/// the browser no longer looks at its attributes, and a refused or undone choice would stay on show.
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

/// Whether a key press is not for some element, the browser or the system.
pub fn is_for_the_page(event: &KeyboardEvent) -> bool {
    let taken = crash::is_dead() || event.default_prevented();
    let shortcut = event.ctrl_key() || event.alt_key() || event.meta_key() || event.is_composing();
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    // With a dialog open all keys are for it, wherever the focus is.
    let dialog = document().query_selector("dialog[open]").ok().flatten();
    let theirs =
        dialog.is_some() || target.is_some_and(|target| has_own_use(&target, &event.key()));
    !taken && !shortcut && !theirs
}

/// Whether the focused element needs this key for itself.
fn has_own_use(target: &Element, key: &str) -> bool {
    let within = |selector: &str| target.closest(selector).ok().flatten().is_some();
    let typing = "input:not([type=checkbox]), textarea, select, [contenteditable]";
    if within(typing) {
        return key != "Escape";
    }
    let pressing = matches!(key, " " | "Enter");
    pressing && within("button, summary, a, input, [role=button]")
}
