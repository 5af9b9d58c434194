//! Reads and updates the page URL.

use gloo::utils::window;
use quorate_session::startup::Query;

/// Returns the fragment, which encodes a run.
pub(crate) fn fragment() -> String {
    window().location().hash().unwrap_or_default()
}

/// Returns the page URL without its fragment.
pub fn page() -> String {
    let href = window().location().href().unwrap_or_default();
    href.split('#').next().unwrap_or_default().to_owned()
}

/// Returns the decoded `name=value` pairs of the query string.
pub(crate) fn query() -> Query {
    let query = window().location().search().unwrap_or_default();
    let parts = query.trim_start_matches('?').split('&');
    let pairs = parts.filter_map(|part| part.split_once('='));
    let decoded = pairs.filter_map(|(name, value)| {
        let value = js_sys::decode_uri_component(value).ok()?;
        Some((name.to_owned(), String::from(value)))
    });
    decoded.collect()
}

/// Reloads the page with a new query string.
pub(crate) fn navigate(query: &str) {
    window().location().set_search(query).unwrap_or_default();
}

/// Resets the URL to its path if it has a fragment.
pub(crate) fn clear() {
    let location = window().location();
    if location.hash().is_ok_and(|hash| !hash.is_empty()) {
        replace(&location.pathname().unwrap_or_default());
    }
}

/// Replaces the URL without navigating.
pub(crate) fn replace(link: &str) {
    if let Ok(history) = window().history() {
        // This can fail for `file:` pages. The link itself is still valid.
        history
            .replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some(link))
            .unwrap_or_default();
    }
}
