//! Performs the session's effects with browser APIs.

use gloo::utils::{document, document_element, window};
use js_sys::{Function, Promise, Reflect};
use quorate_session::files::FilesIntent;
use quorate_session::jobs::{Job, JobId};
use quorate_session::navigation::HistoryEffect;
use quorate_session::share::ShareIntent;
use quorate_session::{BrowserEffect, Intent};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use yew::prelude::*;

use super::embedded::LastPosted;
use super::presentation::PresentationMode;
use super::{App, Msg, focus, late};
use crate::browser::{clipboard, crash, dom, download, file_io, prefs, url};

impl App {
    pub(super) fn perform(&mut self, effects: Vec<BrowserEffect>) {
        for effect in effects {
            self.perform_one(effect);
        }
    }

    fn perform_one(&mut self, effect: BrowserEffect) {
        match effect {
            BrowserEffect::CopyToClipboard { link, text } => {
                let callback = self.intent_callback(Intent::Share);
                clipboard::copy(&text, move |copied| {
                    callback.emit(ShareIntent::Copied(link, copied));
                });
            }
            BrowserEffect::History(HistoryEffect::Push(entry)) => url::push_entry(&entry),
            BrowserEffect::History(HistoryEffect::Replace(entry)) => url::replace_entry(&entry),
            BrowserEffect::History(HistoryEffect::Back(entry)) => {
                if !url::go_back_to(&entry) {
                    self.scope.send_message(Msg::HistoryChanged(entry));
                }
            }
            BrowserEffect::SaveFile { name, text } => {
                let saved = file_io::save_text(&name, file_io::mime_type(&name), &text).is_ok();
                self.intent_callback(Intent::Files)
                    .emit(FilesIntent::Saved(name, saved));
            }
            BrowserEffect::OpenFilePicker => {
                let other_types = self.plugin().map_or("", |plugin| plugin.file_types);
                self.file_picker =
                    file_io::pick_file(other_types, self.intent_callback(Intent::Files)).ok();
            }
            BrowserEffect::Fetch(name) => {
                file_io::fetch(&name, self.intent_callback(Intent::Files));
            }
            BrowserEffect::Download(part) => {
                let scope = self.scope.clone();
                wasm_bindgen_futures::spawn_local(async move {
                    let result = download::install(part).await;
                    scope.send_message(Msg::DownloadEnded(part, result));
                });
            }
            BrowserEffect::Announce(announcement) => self.announce(announcement),
            BrowserEffect::BlurButton => focus::blur_control(),
            BrowserEffect::FullScreen(enabled) => set_fullscreen(enabled),
            BrowserEffect::ApplyPreferences => {
                prefs::apply(self.session.lang(), self.session.theme());
                self.reload_colors();
            }
            BrowserEffect::RunReplaced => {
                self.timeline.invalidate();
                if let Some(parent) = &mut self.parent {
                    parent.last_posted = LastPosted::default();
                }
            }
            BrowserEffect::ViewChanged => self.presentation = PresentationMode::new(),
            BrowserEffect::OpenWindow(query) => url::open_window(query),
            BrowserEffect::InstallUpdate => dom::notify_boot_script("quorate-take-update"),
            BrowserEffect::StartJob(id, job) => {
                let tools = late::tools().expect("only late code starts a job");
                (tools.start_job)(self, id, job);
            }
            BrowserEffect::ResumeJob(id) => {
                if let Some(job) = self.jobs.get(&id) {
                    job.resume();
                }
            }
            BrowserEffect::CancelJob(id) => _ = self.jobs.remove(&id),
            BrowserEffect::ForwardKey(key) => self.forward_key(&key),
        }
    }

    pub(super) fn start_job(&mut self, id: JobId, job: Box<Job>) {
        let on_result = move |result| Msg::JobEnded(id, Box::new(result));
        let handle = self.workers.start(job, self.scope.callback(on_result));
        self.jobs.insert(id, handle);
    }

    /// Returns a callback that wraps the result of an asynchronous operation in an intent and
    /// dispatches it.
    pub(super) fn intent_callback<T: 'static>(&self, intent: fn(T) -> Intent) -> Callback<T> {
        let scope = self.scope.clone();
        Callback::from(move |value| {
            if !crash::has_panicked() {
                scope.send_message(Msg::Intent(intent(value)));
            }
        })
    }
}

/// Enters or leaves full screen. If the browser refuses, or has no such mode, the page stays as it is.
fn set_fullscreen(enabled: bool) {
    let (target, method): (JsValue, _) = match (enabled, document().fullscreen_element()) {
        (true, None) if has_user_activation() => (document_element().into(), "requestFullscreen"),
        (false, Some(_)) => (document().into(), "exitFullscreen"),
        _ => return,
    };
    // The web-sys bindings discard the promise, which would leave its rejection unhandled.
    let request = Reflect::get(&target, &method.into())
        .and_then(JsCast::dyn_into::<Function>)
        .and_then(|method| method.call0(&target));
    if let Ok(promise) = request.and_then(JsCast::dyn_into::<Promise>) {
        let outcome = JsFuture::from(promise);
        wasm_bindgen_futures::spawn_local(async { _ = outcome.await });
    }
}

/// Returns `false` if the browser reports that no recent click or key press permits full screen.
fn has_user_activation() -> bool {
    let is_active = Reflect::get(&window().navigator(), &"userActivation".into())
        .and_then(|activation| Reflect::get(&activation, &"isActive".into()));
    is_active.ok().and_then(|value| value.as_bool()) != Some(false)
}
