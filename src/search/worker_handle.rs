//! The wire between the page and its worker, from the page's side.

use gloo::events::EventListener;
use gloo::utils::document;
use js_sys::{Reflect, Uint8Array};
use quorate_run::worker_protocol::{FromWorker, ToWorker, from_bytes, to_bytes};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Url, Worker, WorkerOptions, WorkerType};
use yew::Callback;

/// A worker, for as long as this is there.
pub struct Line {
    worker: Worker,
    _heard: [EventListener; 3],
}

impl Line {
    /// Starts a worker. If it dies, that is the last that it says.
    pub fn open(on_word: Callback<FromWorker>) -> Result<Line, JsValue> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        // Which program to run: the one that runs here.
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
        // What cannot be sent is noticed by the answer that does not come.
        self.worker.post_message(&bytes).unwrap_or_default();
    }
}

impl Drop for Line {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// The whole address of a file that the page names.
fn address(selector: &str, attribute: &str) -> String {
    let named = document().query_selector(selector).ok().flatten();
    let file = named.and_then(|named| named.get_attribute(attribute));
    let base = document().base_uri().ok().flatten().unwrap_or_default();
    let address = Url::new_with_base(&file.unwrap_or_default(), &base);
    address.map(|address| address.href()).unwrap_or_default()
}

/// Bytes are a message; a word is the end of it.
fn meaning(data: &JsValue) -> FromWorker {
    let bytes = data.dyn_ref::<Uint8Array>().map(Uint8Array::to_vec);
    let message = bytes.and_then(|bytes| from_bytes(&bytes));
    message.unwrap_or_else(|| FromWorker::Failed(data.as_string().unwrap_or_default()))
}
