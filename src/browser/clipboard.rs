//! Clipboard access.

use gloo::utils::window;
use wasm_bindgen_futures::{JsFuture, spawn_local};

/// Copies `text` and calls `told` with whether it succeeded.
pub fn copy(text: &str, told: impl FnOnce(bool) + 'static) {
    // `navigator.clipboard` is undefined outside secure contexts.
    if !window().is_secure_context() {
        return told(false);
    }
    let copied = JsFuture::from(window().navigator().clipboard().write_text(text));
    spawn_local(async move { told(copied.await.is_ok()) });
}
