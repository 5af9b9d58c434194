//! Performs the session's effects with browser APIs.

use gloo::utils::{document, document_element};
use quorate_run::worker_protocol::FromWorker;
use quorate_session::files::FilesIntent;
use quorate_session::search::HuntIntent;
use quorate_session::share::ShareIntent;
use quorate_session::{Effect, Intent};
use yew::prelude::*;

use super::{App, Msg, focus, listen};
use crate::browser::{clipboard, crash, file_io, prefs, url};
use crate::search::worker_handle::Line;
use crate::speaker;

impl App {
    pub(super) fn perform(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            self.perform_one(effect);
        }
    }

    fn perform_one(&mut self, effect: Effect) {
        match effect {
            Effect::Copy { link, text } => {
                let said = self.hears(Intent::Share);
                clipboard::copy(&text, move |done| {
                    said.emit(ShareIntent::Copied(link, done));
                });
            }
            Effect::ShowLink(link) => url::show(&link),
            Effect::Save { name, text } => {
                let saved = file_io::save_text(&name, "application/json", &text).is_ok();
                self.hears(Intent::Files)
                    .emit(FilesIntent::Saved(name, saved));
            }
            Effect::ChooseFile => {
                self.chooser = file_io::choose(self.hears(Intent::Files)).ok();
            }
            Effect::Fetch(name) => file_io::fetch(&name, self.hears(Intent::Files)),
            Effect::Announce(news) => self.told = self.words_on(news),
            Effect::LeaveButton => focus::leave_for_the_page(),
            Effect::FullScreen(on) => full_screen(on),
            Effect::Restyle => {
                prefs::apply(self.session.lang(), self.session.theme());
                self.recolour();
            }
            Effect::NewRun => {
                self.timeline.forget();
                self.diagram.forget();
                if let Some(around) = &mut self.around {
                    around.told.forget_run();
                }
            }
            Effect::Entered => self.enter(),
            Effect::OpenSpeaker => speaker::open(),
            Effect::TakeUpdate => listen::ask_boot("quorate-take-update"),
            Effect::StartWorker(number) => {
                let said = self.hears(Intent::Hunt);
                let said = said.reform(move |word| HuntIntent::Heard(number, word));
                match Line::open(said.clone()) {
                    Ok(line) => self.workers.push((number, line)),
                    Err(why) => said.emit(FromWorker::Failed(format!("{why:?}"))),
                }
            }
            Effect::TellWorker(number, message) => {
                let mut workers = self.workers.iter();
                if let Some((_, worker)) = workers.find(|(known, _)| *known == number) {
                    worker.say(&message);
                }
            }
            Effect::EndWorker(number) => self.workers.retain(|(known, _)| *known != number),
            Effect::EndWorkers => self.workers.clear(),
            Effect::PassOn(key) => self.pass_on(&key),
        }
    }

    /// Returns a callback that wraps the result of an asynchronous operation in an intent and
    /// dispatches it.
    pub(super) fn hears<T: 'static>(&self, intent: fn(T) -> Intent) -> Callback<T> {
        let scope = self.scope.clone();
        Callback::from(move |said| {
            if !crash::is_dead() {
                scope.send_message(Msg::Do(intent(said)));
            }
        })
    }
}

/// Enters or leaves full screen. A refusal by the browser is ignored.
fn full_screen(on: bool) {
    let is_full = document().fullscreen_element().is_some();
    if on && !is_full {
        document_element().request_fullscreen().unwrap_or_default();
    } else if !on && is_full {
        document().exit_fullscreen();
    }
}
