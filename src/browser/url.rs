//! Reads and updates the page URL.

use gloo::utils::window;
use quorate_session::startup::Query;

/// Returns the fragment, which encodes a run.
pub fn fragment() -> String {
    window().location().hash().unwrap_or_default()
}

/// Returns the page URL without its fragment.
pub fn page() -> String {
    let whole = window().location().href().unwrap_or_default();
    whole.split('#').next().unwrap_or_default().to_owned()
}

/// Returns the decoded `name=value` pairs of the query string.
pub fn query() -> Query {
    let query = window().location().search().unwrap_or_default();
    let parts = query.trim_start_matches('?').split('&');
    let named = parts.filter_map(|part| part.split_once('='));
    let read = named.filter_map(|(name, word)| {
        let word = js_sys::decode_uri_component(word).ok()?;
        Some((name.to_owned(), String::from(word)))
    });
    read.collect()
}

/// Reloads the page with a new query string.
pub fn go_to(query: &str) {
    window().location().set_search(query).unwrap_or_default();
}

/// Resets the URL to its path if it has a fragment.
pub fn clear() {
    let location = window().location();
    if location.hash().is_ok_and(|hash| !hash.is_empty()) {
        show(&location.pathname().unwrap_or_default());
    }
}

/// Replaces the URL without navigating.
pub fn show(link: &str) {
    if let Ok(history) = window().history() {
        // This can fail for `file:` pages. The link itself is still valid.
        history
            .replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some(link))
            .unwrap_or_default();
    }
}
