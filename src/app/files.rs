//! File features of the root component: the export dialog, file captions, drag and drop, and
//! shortcuts.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document_element;
use quorate_core::i18n::{Lang, TextKey, either, render, t};
use quorate_core::key;
use quorate_core::localized::Say;
use quorate_render::export::options::Setting;
use quorate_render::picture;
use quorate_session::Modal;
use quorate_session::files::{FilesIntent, Opened};
use quorate_session::{Intent, Theme};
use wasm_bindgen::JsCast;
use web_sys::{DragEvent, KeyboardEvent};
use yew::html::Scope;
use yew::prelude::*;

use super::{App, Msg};
use crate::browser::{crash, file_io, prefs};
use crate::files::dialog::FilesSheet;

impl App {
    /// Brings the export preview up to date. Called before every render.
    pub(super) fn refresh_export(&mut self) {
        let session = &self.session;
        if *session.modal() != Modal::Files {
            return self.exporter.clear();
        }
        let setting = Setting {
            lang: session.lang(),
            theme: if self.is_dark() {
                picture::Theme::Dark
            } else {
                picture::Theme::Light
            },
            layout: session.stage().layout,
            window: self.timeline.window(),
            asks: session.lesson().asks_at(),
        };
        self.exporter.refresh(session, setting);
    }

    pub(super) fn files_sheet(&self) -> Html {
        let session = &self.session;
        let (_, request) = session.files().export_request();
        html! {
            <>
                <FilesSheet key={request} export={self.exporter.current()} on_choice={self.on_export_choice.clone()}
                    refused={session.files().error().cloned()} />
                <div class="files-held" data-testid="drop-here" hidden={!session.files().is_dragging()}>
                    <p>{ t(session.lang(), key!("export.drop_here")) }</p>
                </div>
            </>
        }
    }

    /// Renders the file's current caption. Its space is reserved from the start, so that the stage
    /// does not shift when the first caption appears.
    pub(super) fn file_caption(&self) -> Html {
        let session = &self.session;
        let Some(caption) = session.narration().caption() else {
            return Html::default();
        };
        let (words, lang) = either(session.lang(), &caption.en, &caption.zh);
        html! {
            <p class="files-caption" dir="auto" aria-live="polite" data-testid="caption" lang={lang.tag()}>{ words }</p>
        }
    }

    /// Renders the title and description of the run, from its file or preset.
    pub(super) fn about(&self) -> Html {
        let session = &self.session;
        let opened = session.stage().opened.as_ref();
        let offer = session.offers().of(&session.stage().base);
        let (title, about) = match (opened, offer) {
            (Some(Opened { file, .. }), _) => (file.title.as_ref(), file.about.as_ref()),
            (None, Some(offer)) => (Some(&offer.name), Some(&offer.about)),
            (None, None) => (None, None),
        };
        let own = (t(session.lang(), key!("file.own")), session.lang());
        let (title, lang) = title.map_or(own, |title| either(session.lang(), &title.en, &title.zh));
        let about = about.map(|about| either(session.lang(), &about.en, &about.zh));
        let unmet = opened.and_then(|opened| opened.unmet.as_ref());
        html! {
            <section class="about" data-testid="about">
                <p class="eyebrow">
                    { session.stage().system.map(|system| html! { <>{ system.in_lang(session.lang()) }{ " · " }</> }) }
                    { t(session.lang(), session.stage().shown.spec.name) }
                </p>
                <h2 data-testid="about-title" dir="auto" lang={lang.tag()}>{ title }</h2>
                { about.map(|(words, lang)| html! { <p dir="auto" lang={lang.tag()}>{ words }</p> }) }
                { unmet.map(|unmet| verdict_on(unmet, session.lang())) }
                { slips(key!("file.idle_head"), opened.map_or(&[][..], |opened| &opened.idle), session.lang()) }
            </section>
        }
    }

    pub(super) fn is_dark(&self) -> bool {
        match self.session.theme() {
            Theme::Light => false,
            Theme::Dark => true,
            Theme::Auto => prefs::is_asked(prefs::DARK),
        }
    }
}

fn tell(scope: &Scope<App>, intent: FilesIntent) {
    if !crash::is_dead() {
        scope.send_message(Msg::Do(Intent::Files(intent)));
    }
}

/// Renders warnings for the file's author in a collapsed section.
pub(super) fn slips(head: TextKey, told: &[Say], lang: Lang) -> Html {
    if told.is_empty() {
        return Html::default();
    }
    html! {
        <details class="fold" data-testid="idle">
            <summary>{ t(lang, head) }</summary>
            { lines(told, lang) }
        </details>
    }
}

fn lines(told: &[Say], lang: Lang) -> Html {
    let line = |(key, line)| html! { <li {key}>{ render(line, lang) }</li> };
    html! { <ul>{ for told.iter().enumerate().map(line) }</ul> }
}

/// Reports whether the file's assertions hold, and lists those that fail.
fn verdict_on(unmet: &[Say], lang: Lang) -> Html {
    let (word, head) = match unmet {
        [] => ("yes", key!("file.as_expected")),
        _ => ("no", key!("file.not_as_expected")),
    };
    html! {
        <div class="files-held-against" data-testid="as-expected" data-met={word}>
            <p>{ t(lang, head) }</p>
            { lines(unmet, lang) }
        </div>
    }
}

/// Listens for dropped files and for the save (Ctrl+S) and open (Ctrl+O) shortcuts.
pub(super) fn listeners(link: &Scope<App>) -> Vec<EventListener> {
    let mut all: Vec<EventListener> = ["dragenter", "dragover", "dragleave", "drop"]
        .into_iter()
        .map(|name| drag_listener(name, link.clone()))
        .collect();
    let link = link.clone();
    all.push(listen("keydown", move |event: &KeyboardEvent| {
        let pressed =
            (event.ctrl_key() || event.meta_key()) && !event.alt_key() && !event.shift_key();
        let intent = match event.key().to_ascii_lowercase().as_str() {
            "s" if pressed => FilesIntent::Save,
            "o" if pressed => FilesIntent::Choose,
            _ => return,
        };
        event.prevent_default();
        tell(&link, intent);
    }));
    all
}

fn drag_listener(name: &'static str, link: Scope<App>) -> EventListener {
    listen(name, move |event: &DragEvent| {
        let Some(held) = event.data_transfer() else {
            return;
        };
        // Ignore dragged text and links.
        if !held.types().includes(&"Files".into(), 0) {
            return;
        }
        event.prevent_default();
        match name {
            "drop" => {
                tell(&link, FilesIntent::HeldOver(false));
                if let Some(file) = held.files().and_then(|files| files.get(0)) {
                    let link = link.clone();
                    file_io::take(file, Callback::from(move |intent| tell(&link, intent)));
                }
            }
            // Moving between elements also fires `dragleave`.
            "dragleave" if event.related_target().is_some() => {}
            "dragleave" => tell(&link, FilesIntent::HeldOver(false)),
            "dragenter" => tell(&link, FilesIntent::HeldOver(true)),
            _ => {}
        }
    })
}

fn listen<E: JsCast>(name: &'static str, heard: impl Fn(&E) + 'static) -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&document_element(), name, options, move |event| {
        if let Some(event) = event.dyn_ref::<E>() {
            heard(event);
        }
    })
}
