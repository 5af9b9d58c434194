//! The page's end of the connection to a web worker.

use gloo::events::EventListener;
use gloo::utils::document;
use js_sys::{Reflect, Uint8Array};
use quorate_run::worker_protocol::{from_bytes, to_bytes};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Url, Worker, WorkerOptions, WorkerType};
use yew::Callback;

use super::{Reply, Request};

/// A running worker. Dropping the handle terminates it.
pub(super) struct WorkerHandle {
    worker: Worker,
    _listeners: [EventListener; 3],
}

impl WorkerHandle {
    /// Starts a worker. Later errors are delivered as failed results.
    pub(super) fn spawn(on_message: Callback<Reply>) -> Result<WorkerHandle, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        // The worker's name carries the URLs of the page's own JavaScript and WebAssembly modules.
        let module_urls = ["link[rel=modulepreload]", "link[rel=preload][as=fetch]"];
        let module_urls = module_urls.map(|link| resolve_url(link, "href"));
        options.set_name(&module_urls.join(" "));
        let worker = Worker::new_with_options(&resolve_url("#boot-script", "src"), &options)?;
        let message_listener = {
            let on_message = on_message.clone();
            EventListener::new(&worker, "message", move |event| {
                let data = event.unchecked_ref::<MessageEvent>().data();
                on_message.emit(decode_message(&data));
            })
        };
        let error_listener = |name: &'static str| {
            let on_message = on_message.clone();
            EventListener::new(&worker, name, move |event| {
                let error = Reflect::get(event, &"message".into());
                let error = error.ok().and_then(|error| error.as_string());
                on_message.emit(Reply::failure(error.unwrap_or_default()));
            })
        };
        Ok(WorkerHandle {
            _listeners: [
                message_listener,
                error_listener("error"),
                error_listener("messageerror"),
            ],
            worker,
        })
    }

    pub(super) fn request(&self, request: &Request) {
        let bytes = Uint8Array::from(&*to_bytes(request));
        // A failed send shows up only as a missing reply.
        self.worker.post_message(&bytes).unwrap_or_default();
    }
}

impl Drop for WorkerHandle {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// Returns the absolute URL in an attribute of the element that matches `selector`.
fn resolve_url(selector: &str, attribute: &str) -> String {
    let element = document().query_selector(selector).ok().flatten();
    let file = element.and_then(|element| element.get_attribute(attribute));
    let base = document().base_uri().ok().flatten().unwrap_or_default();
    let url = Url::new_with_base(&file.unwrap_or_default(), &base);
    url.map(|url| url.href()).unwrap_or_default()
}

/// Decodes a message. Anything but valid bytes is a failure, and a string is its description.
fn decode_message(data: &JsValue) -> Reply {
    let bytes = data.dyn_ref::<Uint8Array>().map(Uint8Array::to_vec);
    let message = bytes.and_then(|bytes| from_bytes(&bytes));
    message.unwrap_or_else(|| Reply::failure(data.as_string().unwrap_or_default()))
}
