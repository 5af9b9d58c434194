//! Embedded (iframe) mode: the `postMessage` API and the reduced layout.
//!
//! Commands are accepted only from the parent window, and only from the origin named in the query
//! string. Event and field names are part of the public API, which `docs/embedding.md` describes.

use std::cell::Cell;

use gloo::events::EventListener;
use gloo::utils::{document_element, window};
use js_sys::{Object, Reflect};
use quorate_core::i18n::{render, t};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_run::RunPosition;
use quorate_session::download::{DownloadIntent, Part};
use quorate_session::navigation::parse_query;
use quorate_session::share::embed::{self, EmbedConfig, VERSION};
use quorate_session::share::url::UrlFragment;
use quorate_session::{Intent, PresentIntent};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Window};
use yew::html::Scope;
use yew::prelude::*;

use super::{App, Msg, late, performance_now};
use crate::browser::crash;
use crate::plugin::Outlet;

/// Minimum interval between `position` events during playback.
const POSITION_INTERVAL_MS: f64 = 100.0;

/// The maximum number of commands per animation frame. Further commands are dropped.
const MAX_COMMANDS_PER_FRAME: u32 = 200;

/// What reveal.js posts to a frame when it leaves its slide.
const SLIDE_HIDDEN: &str = "slide:stop";

/// The connection to the embedding page.
pub(super) struct ParentWindow {
    /// The origin that the parent must have to send commands or receive events.
    origin: String,
    window: Option<Window>,
    /// Presentation remote keys control the run rather than the parent page.
    captures_keys: bool,
    /// The frame has blanked a reveal.js deck, which does not report its state.
    is_deck_blank: Cell<bool>,
    /// The `ready` event has been posted.
    is_ready: bool,
    pub(super) last_posted: LastPosted,
    /// Commands received since the last animation frame.
    pub(super) commands_this_frame: u32,
    /// An `open` command that waits for the late code, and the commands that have followed it.
    waiting_commands: Vec<JsValue>,
    _listener: Option<EventListener>,
}

/// The contents of a `position` event.
#[derive(Clone, Copy, PartialEq, Default)]
struct PlaybackPosition {
    position: RunPosition,
    /// The furthest position simulated so far.
    end: RunPosition,
    branch: u32,
    branch_count: u32,
    playing: bool,
    /// A caption or a question lies ahead.
    has_next: bool,
}

/// What was last posted about the current run, used to post only changes.
#[derive(Default)]
pub(super) struct LastPosted {
    progress: PlaybackPosition,
    /// When `progress` was posted.
    at_ms: f64,
    ended: bool,
    status: String,
    /// The run's change counter when the status was posted.
    revision: Option<u64>,
}

impl ParentWindow {
    /// Returns `None` unless the URL requests embedded mode.
    pub(crate) fn connect(scope: &Scope<App>) -> Option<ParentWindow> {
        let location = window().location();
        let query = location.search().ok()?;
        let own_origin = location.origin().ok()?;
        let origin = embed::parent_origin(&query, &own_origin, |value| {
            let value = js_sys::decode_uri_component(value).ok()?;
            Some(web_sys::Url::new(&String::from(value)).ok()?.origin())
        })?;
        let parent = window().parent().ok().flatten();
        // A top-level window is its own parent.
        let parent = parent.filter(|parent| *parent != window());
        let is_top_level = parent.is_none();
        let listener = parent.clone().map(|parent| {
            let scope = scope.clone();
            let origin = origin.clone();
            EventListener::new(&window(), "message", move |event| {
                let Some(event) = event.dyn_ref::<MessageEvent>() else {
                    return;
                };
                let source = event.source().map(JsValue::from);
                if source != Some(parent.clone().into()) || crash::has_panicked() {
                    return;
                }
                if event.data() == SLIDE_HIDDEN {
                    scope.send_message(Msg::SlideHidden);
                } else if event.origin() == origin && field(&event.data(), "quorate").is_some() {
                    scope.send_message(Msg::EmbedCommand(event.data()));
                }
            })
        });
        Some(ParentWindow {
            origin,
            window: parent,
            captures_keys: is_top_level || query.split(['?', '&']).any(|part| part == "keys"),
            is_deck_blank: Cell::new(false),
            is_ready: false,
            last_posted: LastPosted::default(),
            commands_this_frame: 0,
            waiting_commands: Vec::new(),
            _listener: listener,
        })
    }

    /// Returns `true` if the URL names a parent whose origin is invalid.
    pub(crate) fn has_invalid_origin(&self) -> bool {
        let query = window().location().search().unwrap_or_default();
        let names_origin = parse_query(&query)
            .get("embed")
            .is_some_and(|it| !it.is_empty());
        names_origin && self.origin.is_empty()
    }

    pub(crate) fn config(&self) -> EmbedConfig {
        EmbedConfig {
            captures_keys: self.captures_keys,
        }
    }

    /// Passes a key on to a parent reveal.js deck. Its API accepts messages from any origin.
    fn press_in_deck(&self, key: &str) {
        if let Some(message) = embed::deck_message(key) {
            self.post_to_deck(message);
        }
    }

    /// Shows the deck again if it is blank and `key` is a clicker's, which must not move the run unseen.
    /// Returns `true` if it does.
    pub(super) fn unblank_deck(&self, key: &str) -> bool {
        // Any other parent may have ignored the key that blanks the screen.
        let is_in_deck = document_element().has_attribute("data-deck");
        let is_unblanking =
            is_in_deck && embed::clicker_intent(key).is_some() && self.is_deck_blank.take();
        if is_unblanking {
            self.post_to_deck(embed::UNBLANK_DECK);
        }
        is_unblanking
    }

    fn post_to_deck(&self, message: &str) {
        if let Some(window) = self.window.as_ref().filter(|_| self.captures_keys) {
            self.is_deck_blank
                .update(|is_blank| is_blank != (message == embed::TOGGLE_BLANK_DECK));
            window
                .post_message(&message.into(), "*")
                .unwrap_or_default();
        }
    }

    fn post_event(&self, event: &str, fields: &[(&str, JsValue)]) {
        let Some(window) = &self.window else {
            return;
        };
        let header = [("quorate", VERSION.into()), ("event", event.into())];
        let message = object(header.iter().chain(fields).cloned());
        // The browser rejects an invalid origin, and the event is dropped.
        window
            .post_message(&message, &self.origin)
            .unwrap_or_default();
    }
}

/// Returns a property of an untrusted message, or `None` if it is undefined.
fn field(message: &JsValue, name: &str) -> Option<JsValue> {
    let value = Reflect::get(message, &name.into()).ok()?;
    (!value.is_undefined()).then_some(value)
}

fn command_name(message: &JsValue) -> String {
    let name = field(message, "command").and_then(|name| name.as_string());
    name.unwrap_or_default()
}

fn object<'a>(fields: impl IntoIterator<Item = (&'a str, JsValue)>) -> JsValue {
    let object = Object::new();
    for (name, value) in fields {
        Reflect::set(&object, &name.into(), &value).unwrap_or_default();
    }
    object.into()
}

fn position_object(position: RunPosition) -> JsValue {
    let step = position.step as f64;
    let ms = position.at.0 as f64 / 1_000.0;
    object([("step", step.into()), ("ms", ms.into())])
}

impl App {
    /// Handles a command from the parent window. Returns `true` if the page must be rendered again.
    pub(super) fn on_embed_command(&mut self, message: &JsValue) -> bool {
        let Some(parent) = &mut self.parent else {
            return false;
        };
        parent.commands_this_frame += 1;
        if parent.commands_this_frame > MAX_COMMANDS_PER_FRAME {
            return false;
        }
        // The run of an `open` command may have any protocol, or a question. Later commands are meant for it.
        let needs_late_code = command_name(message) == "open" && late::tools().is_none();
        if needs_late_code || !parent.waiting_commands.is_empty() {
            parent.waiting_commands.push(message.clone());
            return self.dispatch(Intent::Download(DownloadIntent::Start(Part::Late)));
        }
        self.execute_command(message);
        true
    }

    /// Executes the commands that have waited for the late code, or rejects them if its download has failed.
    pub(super) fn finish_waiting_commands(&mut self) {
        let waiting = self
            .parent
            .as_mut()
            .map(|parent| std::mem::take(&mut parent.waiting_commands));
        for message in waiting.unwrap_or_default() {
            if self.session.has_download_failed() {
                self.reject_command(&message, &msg!("download.failed"));
            } else {
                self.execute_command(&message);
            }
        }
    }

    /// Executes a command, or replies with an `error` event.
    fn execute_command(&mut self, message: &JsValue) {
        let number = |name: &str| field(message, name)?.as_f64();
        let string = |name: &str| field(message, name)?.as_string();
        let result = if number("quorate") == Some(VERSION.into()) {
            embed::parse_command(&command_name(message), number, string)
                .and_then(|command| self.session.handle_command(command))
        } else {
            Err(msg!("embed.version", version = VERSION))
        };
        match result {
            Ok(effects) => {
                self.finish_update(effects);
                // Update the link in the footer, which opens the current state in the full app.
                self.save_recovery_link();
            }
            Err(reason) => self.reject_command(message, &reason),
        }
    }

    fn reject_command(&self, message: &JsValue, reason: &LocalizedMsg) {
        let fields = [
            ("command", command_name(message).into()),
            ("message", render(reason, self.session.lang()).into()),
        ];
        if let Some(parent) = &self.parent {
            parent.post_event("error", &fields);
        }
    }

    /// Ends any what-if, so that the deck returns to the run as it was embedded.
    pub(super) fn on_slide_hidden(&mut self) -> bool {
        self.session.active_run().what_if().is_some()
            && self.dispatch(Intent::Present(PresentIntent::DiscardChanges))
    }

    /// Forwards an unhandled key to the parent window.
    pub(super) fn forward_key(&self, key: &str) {
        if let Some(parent) = &self.parent {
            parent.post_event("key", &[("key", key.into())]);
            parent.press_in_deck(key);
        }
    }

    /// Posts events to the parent window for any state that changed since the last call.
    pub(super) fn post_state_changes(&mut self) {
        let Some(mut parent) = self.parent.take() else {
            return;
        };
        let active = self.session.active_run();
        let now_ms = performance_now();
        let position = active.run().position();
        let end = active.run().end();
        let progress = PlaybackPosition {
            position,
            end,
            branch: active.panels().branch.0,
            branch_count: active.panels().branches.len() as u32,
            playing: active.is_playing(),
            has_next: self.session.narrator().can_go_forward(),
        };
        let last = &parent.last_posted;
        let is_due = !self.session.is_advancing()
            || !last.progress.playing
            || now_ms - last.at_ms >= POSITION_INTERVAL_MS;
        if !parent.is_ready || (progress != last.progress && is_due) {
            parent.post_event(
                if parent.is_ready { "position" } else { "ready" },
                &[
                    ("position", position_object(position)),
                    ("end", position_object(end)),
                    ("branch", progress.branch.into()),
                    ("branchCount", progress.branch_count.into()),
                    ("playing", progress.playing.into()),
                    ("hasNext", progress.has_next.into()),
                ],
            );
            parent.is_ready = true;
            (parent.last_posted.progress, parent.last_posted.at_ms) = (progress, now_ms);
        }
        self.post_status(&mut parent);
        let ended = active.run().next_event_at().is_none() && position.step >= end.step;
        if ended && !parent.last_posted.ended {
            parent.post_event("ended", &[("position", position_object(position))]);
        }
        parent.last_posted.ended = ended;
        self.parent = Some(parent);
    }

    /// Posts the status line and the status of each property, if they changed.
    fn post_status(&self, parent: &mut ParentWindow) {
        if parent.last_posted.revision == Some(self.session.active_run().panels().revision) {
            return;
        }
        parent.last_posted.revision = Some(self.session.active_run().panels().revision);
        let status = self.session.active_run().status();
        let properties = self.session.active_run().panels().properties.iter();
        let labels = properties
            .clone()
            .map(|state| format!("{} {}", state.property.id, state.status.as_str()));
        let statuses: Vec<String> = labels.collect();
        let signature = format!("{} {}", status.kind().as_str(), statuses.join(" "));
        if parent.last_posted.status == signature {
            return;
        }
        let by_property =
            properties.map(|state| (state.property.id.as_str(), state.status.as_str().into()));
        let headline = &status.text(self.session.lang()).lines[0].headline;
        let fields = [
            ("kind", status.kind().as_str().into()),
            ("text", headline.into()),
            ("properties", object(by_property)),
        ];
        parent.post_event("status", &fields);
        parent.last_posted.status = signature;
    }

    /// Renders the embedded layout: a slide with its text above the stage, and playback controls.
    pub(super) fn render_embedded(&self) -> Html {
        let link = UrlFragment::without_query(&crash::recovery_link());
        let run = self.run_attributes();
        let session = &self.session;
        html! {
            <div class={self.root_classes()} data-testid="run" data-hash={run.hash} data-step={run.step}
                data-time-us={run.time_us} data-end-step={run.end_step} data-in-flight={run.in_flight}
                data-playing={session.active_run().is_playing().to_string()}
                data-has-all-content={session.has_all_content().to_string()}>
                <header class="sr-only"><h1>{ "Quorate" }</h1></header>
                { self.presentation_footer() }
                <main class="workspace" id="stage-area" tabindex="-1">
                    { self.caption_area() }
                    { self.outlet(Outlet::Stage, self.stages()) }
                    { self.late(|tools| tools.cards) }
                </main>
                <footer class="embed-foot">
                    if !session.is_link_locked() { { self.playback_controls() } }
                    <span class="embed-title" data-testid="embed-title" dir="auto">{ session.run_name() }</span>
                    <a class="embed-open" href={link} target="_blank" rel="noopener" data-testid="embed-open">
                        { t(session.lang(), key!("embed.open")) }
                    </a>
                </footer>
                { self.live_status.region.view("live-status") }
                { self.announcer.view("announcement") }
            </div>
        }
    }
}
