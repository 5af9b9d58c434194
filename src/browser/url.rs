//! The browser's address bar.

use gloo::utils::window;
use quorate_session::startup::Query;

/// The fragment, which asks for a run.
pub fn fragment() -> String {
    window().location().hash().unwrap_or_default()
}

/// The page's own address, without its fragment.
pub fn page() -> String {
    let whole = window().location().href().unwrap_or_default();
    whole.split('#').next().unwrap_or_default().to_owned()
}

/// What the query says, by name.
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

/// Opens the page with another query.
pub fn go_to(query: &str) {
    window().location().set_search(query).unwrap_or_default();
}

/// Takes the run out of the address bar.
pub fn clear() {
    let location = window().location();
    if location.hash().is_ok_and(|hash| !hash.is_empty()) {
        show(&location.pathname().unwrap_or_default());
    }
}

/// Puts a link into the address bar without loading anything.
pub fn show(link: &str) {
    if let Ok(history) = window().history() {
        // A page opened from a file may not change its address; the link still works.
        history
            .replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some(link))
            .unwrap_or_default();
    }
}
