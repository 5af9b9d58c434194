//! Downloading, picking, fetching and reading files.

use gloo::events::EventListener;
use gloo::file::futures::read_as_bytes;
use gloo::timers::callback::Timeout;
use gloo::utils::{body, document, window};
use quorate_core::say;
use quorate_session::files::FilesIntent;
use quorate_sim::scenario::parse::FILE_MAX;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{
    Blob, BlobPropertyBag, File, HtmlAnchorElement, HtmlCanvasElement, HtmlInputElement,
    RequestCache, RequestInit, Response, Url,
};
use yew::Callback;

/// How long an object URL stays valid for the browser to start the download.
const KEPT_MS: u32 = 60_000;

/// Downloads `text` as a file.
pub fn save_text(name: &str, kind: &str, text: &str) -> Result<(), JsValue> {
    save_piece(name, kind, &text.into())
}

/// Downloads `bytes` as a file.
pub fn save_bytes(name: &str, kind: &str, bytes: &[u8]) -> Result<(), JsValue> {
    save_piece(name, kind, &js_sys::Uint8Array::from(bytes))
}

fn save_piece(name: &str, kind: &str, piece: &JsValue) -> Result<(), JsValue> {
    let pieces = js_sys::Array::of1(piece);
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    let blob = Blob::new_with_str_sequence_and_options(&pieces, &options)?;
    save(name, &blob)
}

/// Downloads the canvas as a PNG. Encoding is asynchronous and reports errors through `failed`.
pub fn save_canvas(
    name: String,
    canvas: &HtmlCanvasElement,
    failed: Callback<()>,
) -> Result<(), JsValue> {
    let done = Closure::once_into_js(move |blob: JsValue| {
        let saved = blob.dyn_into::<Blob>().map(|blob| save(&name, &blob));
        if !matches!(saved, Ok(Ok(()))) {
            failed.emit(());
        }
    });
    canvas.to_blob(done.unchecked_ref())
}

fn save(name: &str, blob: &Blob) -> Result<(), JsValue> {
    let address = Url::create_object_url_with_blob(blob)?;
    let link: HtmlAnchorElement = document().create_element("a")?.dyn_into()?;
    link.set_href(&address);
    link.set_download(name);
    // Some browsers follow only links that are attached to the document.
    body().append_child(&link)?;
    link.click();
    link.remove();
    let forget = move || Url::revoke_object_url(&address).unwrap_or_default();
    Timeout::new(KEPT_MS, forget).forget();
    Ok(())
}

/// An open file picker. Dropping it removes the listener.
pub struct Chooser {
    _input: HtmlInputElement,
    _chosen: EventListener,
}

/// Opens the file picker. Browsers allow this only right after a user gesture.
pub fn choose(on_files: Callback<FilesIntent>) -> Result<Chooser, JsValue> {
    let input: HtmlInputElement = document().create_element("input")?.dyn_into()?;
    input.set_type("file");
    input.set_accept(".json,application/json");
    let chosen = {
        let input = input.clone();
        EventListener::new(&input.clone(), "change", move |_| {
            if let Some(file) = input.files().and_then(|files| files.get(0)) {
                take(file, on_files.clone());
            }
        })
    };
    input.click();
    Ok(Chooser {
        _input: input,
        _chosen: chosen,
    })
}

/// Fetches a same-origin file. `name` is relative to the page's base URL.
pub fn fetch(name: &str, on_files: Callback<FilesIntent>) {
    let base = document().base_uri().ok().flatten().unwrap_or_default();
    let url = Url::new_with_base(name, &base).ok();
    let url = url.filter(|url| Url::new(&base).is_ok_and(|base| base.origin() == url.origin()));
    let Some(url) = url else {
        return on_files.emit(FilesIntent::Refused(say!("file.elsewhere")));
    };
    spawn_local(async move {
        let got = async {
            // Revalidate, so that authors see their latest edits.
            let anew = RequestInit::new();
            anew.set_cache(RequestCache::NoCache);
            let asked = window().fetch_with_str_and_init(&url.href(), &anew);
            let response = JsFuture::from(asked).await.ok()?;
            let response: Response = response.dyn_into().ok().filter(Response::ok)?;
            let bytes = JsFuture::from(response.array_buffer().ok()?).await.ok()?;
            Some(js_sys::Uint8Array::new(&bytes).to_vec())
        };
        on_files.emit(match got.await {
            Some(bytes) => FilesIntent::Read(bytes.into()),
            None => FilesIntent::Refused(say!("file.not_there", name = url.pathname().as_str())),
        });
    });
}

/// Reads `file`, rejecting it if it exceeds [`FILE_MAX`].
pub fn take(file: File, on_files: Callback<FilesIntent>) {
    if file.size() > FILE_MAX as f64 {
        let why = say!("file.large", most = (FILE_MAX >> 20) as u32);
        return on_files.emit(FilesIntent::Refused(why));
    }
    spawn_local(async move {
        let intent = match read_as_bytes(&gloo::file::File::from(file)).await {
            Ok(bytes) => FilesIntent::Read(bytes.into()),
            Err(_) => FilesIntent::Refused(say!("file.unreadable")),
        };
        on_files.emit(intent);
    });
}
