//! Clipboard access.

use gloo::utils::window;
use wasm_bindgen_futures::{JsFuture, spawn_local};

/// Copies `text` and calls `on_done` with whether it succeeded.
pub(crate) fn copy(text: &str, on_done: impl FnOnce(bool) + 'static) {
    // `navigator.clipboard` is undefined outside secure contexts.
    if !window().is_secure_context() {
        return on_done(false);
    }
    let copied = JsFuture::from(window().navigator().clipboard().write_text(text));
    spawn_local(async move { on_done(copied.await.is_ok()) });
}
