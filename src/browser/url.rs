//! Reads and updates the page URL and the browser's history.

use gloo::utils::window;
use quorate_session::navigation::HistoryEntry;
use wasm_bindgen::JsValue;

/// Returns the fragment, which encodes a run.
pub(crate) fn fragment() -> String {
    window().location().hash().unwrap_or_default()
}

/// Returns the page URL without its fragment.
pub fn page() -> String {
    let href = window().location().href().unwrap_or_default();
    href.split('#').next().unwrap_or_default().to_owned()
}

/// Reloads the page with a new query string.
pub fn navigate(query: &str) {
    window().location().set_search(query).unwrap_or_default();
}

/// Removes the query and the fragment from the URL.
pub(crate) fn clear() {
    replace(&window().location().pathname().unwrap_or_default());
}

/// Replaces the URL of the current history entry without navigating.
pub(crate) fn replace(url: &str) {
    replace_entry(&HistoryEntry {
        url: url.to_owned(),
        ..current_entry()
    });
}

/// Returns `true` if the page is in a frame, which shares its history with the page around it.
pub(crate) fn is_framed() -> bool {
    window()
        .parent()
        .ok()
        .flatten()
        .is_some_and(|parent| !js_sys::Object::is(&parent, &window()))
}

pub(crate) fn current_entry() -> HistoryEntry {
    let state = window().history().and_then(|history| history.state());
    HistoryEntry {
        index: state
            .ok()
            .and_then(|state| state.as_f64())
            .map(|index| index as u32),
        url: window().location().href().unwrap_or_default(),
    }
}

/// Adds a history entry. Browsers may refuse, for example after too many calls, which is ignored.
pub(crate) fn push_entry(entry: &HistoryEntry) {
    if let Ok(history) = window().history() {
        let _ = history.push_state_with_url(&state_of(entry), "", Some(&entry.url));
    }
}

/// Replaces the current history entry. A refusal by the browser is ignored.
pub(crate) fn replace_entry(entry: &HistoryEntry) {
    if let Ok(history) = window().history() {
        let _ = history.replace_state_with_url(&state_of(entry), "", Some(&entry.url));
    }
}

/// Starts going back to `entry`. Returns `false` if that is not the previous entry, which happens after
/// the browser has refused to add one.
pub(crate) fn go_back_to(entry: &HistoryEntry) -> bool {
    let is_previous = current_entry().index == entry.index.map(|index| index + 1);
    is_previous
        && window()
            .history()
            .and_then(|history| history.back())
            .is_ok()
}

fn state_of(entry: &HistoryEntry) -> JsValue {
    entry.index.map_or(JsValue::NULL, JsValue::from)
}

/// The query parameter that holds the [`window_name`] of a popup's opener.
pub const OPENER_PARAM: &str = "opener";

/// Returns the name that tells this window from the app's other windows. It survives a reload, but
/// a duplicate of the tab may have the same one.
pub fn window_name() -> String {
    if window().name().unwrap_or_default().is_empty() {
        rename_window();
    }
    window().name().unwrap_or_default()
}

pub fn rename_window() {
    _ = window().set_name(&format!("quorate-{}", js_sys::Date::now() as u64));
}

/// Opens this page in a popup, with `query` and this window's name as its query. Opening it again
/// reuses that window.
pub(crate) fn open_window(query: &str) {
    let path = window().location().pathname().unwrap_or_default();
    let opener = String::from(js_sys::encode_uri_component(&window_name()));
    let url = format!("{path}?{query}&{OPENER_PARAM}={opener}");
    let name = format!("{opener}-{query}");
    let features = "popup,width=1280,height=720";
    _ = window().open_with_url_and_target_and_features(&url, &name, features);
}
