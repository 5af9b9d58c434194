//! Downloads the content that a release build does not embed. In other builds nothing is missing,
//! and nothing is downloaded.

use gloo::utils::{document, window};
use quorate_content::bundle;
use quorate_core::InvalidDownloadError;
use quorate_core::i18n::{self, Lang};
use quorate_run::catalog;
use quorate_session::download::url_needs_download;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Response, Storage};

use super::{dom, prefs, url};

/// The start of every key that the app uses in browser storage.
const STORAGE_KEY_PREFIX: &str = "quorate-";

/// A file that `cargo xtask build` writes next to the app.
#[derive(Clone, Copy)]
enum Part {
    Chinese,
    Scenarios,
    Course,
}

impl Part {
    /// The course comes after the scenarios, because it refers to them.
    const ALL: [Part; 3] = [Part::Chinese, Part::Scenarios, Part::Course];

    fn is_installed(self) -> bool {
        match self {
            Part::Chinese => i18n::is_available(Lang::Zh),
            Part::Scenarios => catalog::is_complete(),
            Part::Course => bundle::is_complete(),
        }
    }

    /// Returns the name of the `<meta>` tag that holds the file's URL.
    fn meta_name(self) -> &'static str {
        match self {
            Part::Chinese => "quorate-chinese",
            Part::Scenarios => "quorate-scenarios",
            Part::Course => "quorate-course",
        }
    }

    fn install(self, text: String) -> Result<(), InvalidDownloadError> {
        match self {
            Part::Chinese => i18n::install_chinese(text),
            Part::Scenarios => catalog::install(&text),
            Part::Course => bundle::install(text),
        }
    }
}

pub(crate) fn is_complete() -> bool {
    Part::ALL.into_iter().all(Part::is_installed)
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
        download(&[Part::Chinese]).await
    } else {
        Ok(())
    }
}

/// Returns `true` if the current URL may refer to content that is still missing.
pub(crate) fn is_needed_by_url() -> bool {
    let query = window().location().search().unwrap_or_default();
    !is_complete() && url_needs_download(&query, &url::fragment())
}

/// Downloads all missing content.
pub(crate) async fn everything() -> Result<(), JsValue> {
    download(&Part::ALL).await
}

/// Requests the missing parts in parallel, and installs them in order.
async fn download(parts: &[Part]) -> Result<(), JsValue> {
    let missing = parts.iter().filter(|part| !part.is_installed());
    let requests: Vec<_> = missing.map(|&part| (part, request(part))).collect();
    for (part, request) in requests {
        let text = read_text(request).await?;
        part.install(text).map_err(|error| error.to_string())?;
    }
    Ok(())
}

fn request(part: Part) -> JsFuture {
    let tag = document().query_selector(&format!("meta[name={}]", part.meta_name()));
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
    dom::notify_boot_script("quorate-download-failed");
}
