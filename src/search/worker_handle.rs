//! The page's end of the connection to a web worker.

use gloo::events::EventListener;
use gloo::utils::document;
use js_sys::{Reflect, Uint8Array};
use quorate_run::worker_protocol::{FromWorker, ToWorker, from_bytes, to_bytes};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Url, Worker, WorkerOptions, WorkerType};
use yew::Callback;

/// A running worker. Dropping the handle terminates it.
pub struct Line {
    worker: Worker,
    _heard: [EventListener; 3],
}

impl Line {
    /// Starts a worker. Errors are delivered as [`FromWorker::Failed`].
    pub fn open(on_word: Callback<FromWorker>) -> Result<Line, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        // The worker's name carries the URLs of the page's own JavaScript and WebAssembly modules.
        let program = ["link[rel=modulepreload]", "link[rel=preload][as=fetch]"];
        let program = program.map(|link| address(link, "href"));
        options.set_name(&program.join(" "));
        let worker = Worker::new_with_options(&address("#boot-script", "src"), &options)?;
        let heard = {
            let on_word = on_word.clone();
            EventListener::new(&worker, "message", move |event| {
                let data = event.unchecked_ref::<MessageEvent>().data();
                on_word.emit(meaning(&data));
            })
        };
        let died = |name: &'static str| {
            let on_word = on_word.clone();
            EventListener::new(&worker, name, move |event| {
                let said = Reflect::get(event, &"message".into());
                let said = said.ok().and_then(|said| said.as_string());
                on_word.emit(FromWorker::Failed(said.unwrap_or_default()));
            })
        };
        Ok(Line {
            _heard: [heard, died("error"), died("messageerror")],
            worker,
        })
    }

    pub fn say(&self, message: &ToWorker) {
        let bytes = Uint8Array::from(&*to_bytes(message));
        // A failed send shows up only as a missing reply.
        self.worker.post_message(&bytes).unwrap_or_default();
    }
}

impl Drop for Line {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// Returns the absolute URL in an attribute of the element that matches `selector`.
fn address(selector: &str, attribute: &str) -> String {
    let named = document().query_selector(selector).ok().flatten();
    let file = named.and_then(|named| named.get_attribute(attribute));
    let base = document().base_uri().ok().flatten().unwrap_or_default();
    let address = Url::new_with_base(&file.unwrap_or_default(), &base);
    address.map(|address| address.href()).unwrap_or_default()
}

/// Decodes a message. Anything but valid bytes is a failure, and a string is its description.
fn meaning(data: &JsValue) -> FromWorker {
    let bytes = data.dyn_ref::<Uint8Array>().map(Uint8Array::to_vec);
    let message = bytes.and_then(|bytes| from_bytes(&bytes));
    message.unwrap_or_else(|| FromWorker::Failed(data.as_string().unwrap_or_default()))
}
