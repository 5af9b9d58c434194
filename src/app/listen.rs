//! Global event listeners, and synchronization of form controls with the session.

use std::pin::pin;
use std::task::{Context, Waker};

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{document, window};
use quorate_session::{Intent, Modal, View};
use wasm_bindgen::JsCast;
use web_sys::{Element, EventTarget, HtmlInputElement, HtmlSelectElement, KeyboardEvent};
use yew::html::Scope;

use super::focus::FocusTracker;
use super::{App, Msg, double_click};
use crate::browser::{crash, dom, prefs, url};
use crate::widgets::dialog;

pub(super) fn global_listeners(scope: &Scope<App>, focus: &FocusTracker) -> Vec<EventListener> {
    let key = {
        let scope = scope.clone();
        let focus = focus.clone();
        EventListener::new_with_options(
            &window(),
            "keydown",
            EventListenerOptions::enable_prevent_default(),
            move |event| {
                let Some(event) = event.dyn_ref::<KeyboardEvent>() else {
                    return;
                };
                let app = scope.get_component();
                if !is_app_shortcut(event) || app.as_deref().is_some_and(has_open_dialog) {
                    return;
                }
                // Ctrl+Z must work even if the shortcuts that are a single character are off.
                let key = if event.ctrl_key() || event.meta_key() {
                    "Undo".to_owned()
                } else {
                    event.key()
                };
                // An embedded page has no switch that turns those off, so they belong to its stage.
                if let Some(app) = app.as_deref().filter(|app| app.parent.is_some())
                    && key.trim().chars().count() == 1
                    && dom::query::<Element>(".stage:focus-within").is_none()
                {
                    return app.forward_key(&key);
                }
                // A clicker must work wherever the presenter has clicked.
                let view = app.as_deref().map(|app| app.session.view());
                if view != Some(View::Present) && focus.scroll_panel(&key) {
                    return;
                }
                let shift = event.shift_key();
                if app.is_some_and(|app| app.session.intent_for_key(&key, shift).is_some()) {
                    event.prevent_default();
                }
                // Resolve the key when the message is handled: an earlier key may still be queued
                // and change the selection.
                scope.send_message(Msg::Key(key, shift));
            },
        )
    };
    let forward = |target: &EventTarget, event: &'static str, message: fn() -> Msg| {
        let scope = scope.clone();
        EventListener::new(target, event, move |_| {
            if !crash::has_panicked() {
                scope.send_message(message());
            }
        })
    };
    let pointer_move = forward(&window(), "pointermove", || Msg::PointerActivity(true));
    // A tap does not move the pointer.
    let pointer_down = forward(&window(), "pointerdown", || Msg::PointerActivity(true));
    let url_change = forward(&window(), "popstate", || {
        // The Back button closes an open dialog, so first commit the text being typed in it.
        dialog::commit_focused_field();
        Msg::HistoryChanged(url::current_entry())
    });
    // Fired by `boot.js` when a new version of the app is cached.
    let update = forward(&window(), "quorate-update", || {
        Msg::Intent(Intent::UpdateAvailable)
    });
    // Save state for a reload synchronously, because nothing runs once the page has unloaded.
    let save_on = |target: &EventTarget, event: &'static str| {
        let scope = scope.clone();
        EventListener::new(target, event, move |_| {
            if crash::has_panicked() {
                return;
            }
            dialog::commit_focused_field();
            handle_queued_messages();
            if let Some(app) = scope.get_component() {
                app.save_state();
            }
        })
    };
    let visibility_change = save_on(&document(), "visibilitychange");
    // Leaving an already hidden page does not fire `visibilitychange`.
    let page_hide = save_on(&window(), "pagehide");
    let media_queries = [
        prefs::DARK_SCHEME_QUERY,
        prefs::REDUCED_MOTION_QUERY,
        prefs::WIDE_SCREEN_QUERY,
    ]
    .into_iter();
    let media_queries = media_queries.filter_map(prefs::media_query);
    let media_queries =
        media_queries.map(|query| forward(&query, "change", || Msg::MediaQueryChanged));
    // In full screen the browser consumes Escape, so this event is the only signal.
    let fullscreen_change = forward(&document(), "fullscreenchange", || Msg::FullscreenChanged);
    let storage_change = forward(&window(), "storage", || Msg::StorageChanged);
    let listeners = [
        storage_change,
        key,
        pointer_move,
        pointer_down,
        url_change,
        update,
        visibility_change,
        page_hide,
        fullscreen_change,
    ];
    let listeners = listeners.into_iter().chain(media_queries);
    listeners
        .chain(focus.listen())
        .chain(double_click::listen())
        .collect()
}

/// Handles the messages of all components before it returns. Yew would handle them in a microtask
/// or, after a slow render, only when a timer fires.
pub(super) fn handle_queued_messages() {
    // The first poll empties the queues. The future then only waits for that microtask or timer.
    let _ = pin!(yew::scheduler::flush()).poll(&mut Context::from_waker(Waker::noop()));
}

/// Resets every `<select>` and switch to the session's value. After user input the browser ignores
/// their attributes, so a rejected or undone change would stay visible.
pub(super) fn sync_form_controls() {
    for switch in dom::query_all::<HtmlInputElement>("input[data-checked]") {
        switch.set_checked(switch.get_attribute("data-checked").as_deref() == Some("true"));
    }
    for select in dom::query_all::<HtmlSelectElement>("select[data-selected-index]") {
        let index = select.get_attribute("data-selected-index");
        if let Some(index) = index.and_then(|index| index.parse().ok())
            && select.selected_index() != index
        {
            select.set_selected_index(index);
        }
    }
}

/// Returns whether a key press should be treated as an app shortcut, rather than left to the
/// focused element, the browser or the OS.
pub fn is_app_shortcut(event: &KeyboardEvent) -> bool {
    let handled = crash::has_panicked() || event.default_prevented();
    // Z undoes with or without Ctrl or Cmd.
    let is_command =
        (event.ctrl_key() || event.meta_key()) && !event.key().eq_ignore_ascii_case("z");
    let has_modifier = is_command || event.alt_key() || event.is_composing();
    let target = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok());
    let is_consumed = target.is_some_and(|target| consumes_key(&target, &event.key()));
    !handled && !has_modifier && !is_consumed
}

/// Returns whether a dialog receives all keys, wherever the focus is. One that the session has
/// closed does not, although its element stays open until the next render.
fn has_open_dialog(app: &App) -> bool {
    *app.session.modal() != Modal::None && dom::query::<Element>("dialog[open]").is_some()
}

fn consumes_key(target: &Element, key: &str) -> bool {
    let within = |selector: &str| target.closest(selector).ok().flatten().is_some();
    // A drop-down list may have given up the focus during this event.
    let text_inputs = "input:not([type=checkbox]), textarea, select:focus, [contenteditable]";
    if within(text_inputs) {
        // Once a number has been applied, undo must revert its effect and not only its text.
        let is_applied = target
            .dyn_ref::<HtmlInputElement>()
            .is_some_and(|field| field.get_attribute("aria-valuenow") == Some(field.value()));
        let is_undo = is_applied && key.eq_ignore_ascii_case("z");
        return key != "Escape" && !is_undo;
    }
    let is_activation_key = matches!(key, " " | "Enter");
    is_activation_key && within("button, summary, a, input, [role=button]")
}
