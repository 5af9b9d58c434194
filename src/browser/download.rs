//! Downloads the content that a release build does not embed: the Chinese messages and the course.
//! In other builds nothing is missing, and nothing is downloaded.

use gloo::utils::{document, window};
use quorate_core::i18n::{self, Lang};
use quorate_course::bundle;
use quorate_session::download::url_needs_course;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Response, Storage};

use super::{prefs, url};

/// The start of every key that the app uses in browser storage.
const STORAGE_KEY_PREFIX: &str = "quorate-";

pub(crate) fn is_complete() -> bool {
    bundle::is_complete() && i18n::is_available(Lang::Zh)
}

/// Downloads the content that the first screen needs.
///
/// Saved lectures and progress refer to lessons, so a returning visitor waits for everything. For
/// such a visitor the content normally comes from the service worker's cache.
pub async fn for_first_screen() -> Result<(), JsValue> {
    let storages = [window().local_storage(), window().session_storage()];
    let is_returning = storages.iter().flatten().flatten().any(has_saved_data);
    if is_returning || is_needed_by_url() {
        everything().await
    } else if prefs::language() == Lang::Zh {
        install_chinese(request_chinese()).await
    } else {
        Ok(())
    }
}

/// Returns `true` if the current URL may refer to content that is still missing.
pub(crate) fn is_needed_by_url() -> bool {
    let query = window().location().search().unwrap_or_default();
    !is_complete() && url_needs_course(&query, &url::fragment())
}

/// Downloads all missing content.
pub(crate) async fn everything() -> Result<(), JsValue> {
    // Both requests start before either is awaited.
    let chinese = request_chinese();
    let course = (!bundle::is_complete()).then(|| request("quorate-course"));
    install_chinese(chinese).await?;
    if let Some(course) = course {
        bundle::install(read_text(course).await?).map_err(|error| error.to_string())?;
    }
    Ok(())
}

fn request_chinese() -> Option<JsFuture> {
    (!i18n::is_available(Lang::Zh)).then(|| request("quorate-chinese"))
}

async fn install_chinese(request: Option<JsFuture>) -> Result<(), JsValue> {
    if let Some(request) = request {
        i18n::install_chinese(read_text(request).await?).map_err(|error| error.to_string())?;
    }
    Ok(())
}

/// Starts fetching the URL in the `<meta>` tag with this name, which `cargo xtask build` adds.
fn request(meta_name: &str) -> JsFuture {
    let tag = document().query_selector(&format!("meta[name={meta_name}]"));
    let url = tag
        .ok()
        .flatten()
        .and_then(|tag| tag.get_attribute("content"));
    window().fetch_with_str(&url.unwrap_or_default()).into()
}

async fn read_text(request: JsFuture) -> Result<String, JsValue> {
    let response: Response = request.await?.dyn_into()?;
    if !response.ok() {
        return Err(format!("HTTP {} for {}", response.status(), response.url()).into());
    }
    let bytes = JsFuture::from(response.array_buffer()?).await?;
    let text = String::from_utf8(js_sys::Uint8Array::new(&bytes).to_vec());
    text.map_err(|error| error.to_string().into())
}

fn has_saved_data(storage: &Storage) -> bool {
    let mut keys = prefs::storage_keys(storage).into_iter();
    keys.any(|key| key.starts_with(STORAGE_KEY_PREFIX))
}

/// Makes `boot.js` show an error with a retry button. The script has its own text in both
/// languages.
pub fn report_startup_failure(cause: &JsValue) {
    web_sys::console::error_1(cause);
    if let Ok(event) = web_sys::CustomEvent::new("quorate-download-failed") {
        window().dispatch_event(&event).unwrap_or_default();
    }
}
