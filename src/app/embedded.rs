//! Embedded (iframe) mode: the `postMessage` API and the reduced layout.
//!
//! Commands are accepted only from the parent window, and only from the origin named in the query
//! string.

use gloo::events::EventListener;
use gloo::utils::window;
use js_sys::{Object, Reflect};
use quorate_core::i18n::{headline, render, t};
use quorate_core::{key, say};
use quorate_run::view_model::Moment;
use quorate_session::share::embed::{self, Frame, Told, VERSION};
use quorate_session::share::url::Address;
use quorate_session::{LearnIntent, View};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Window};
use yew::html::Scope;
use yew::prelude::*;

use super::{App, Msg, web_now};
use crate::browser::crash;
use crate::course::framed;
use crate::widgets::kind_word;

/// Minimum interval between `moment` events during playback.
const MOMENT_MS: f64 = 100.0;

/// Further commands in the same animation frame are dropped.
const WISHES_MAX: u32 = 200;

/// The connection to the embedding page.
pub(super) struct Around {
    /// The origin that the parent must have to send commands or receive events.
    origin: String,
    window: Option<Window>,
    /// Presentation remote keys control the run rather than the parent page.
    takes_keys: bool,
    pub(super) told: Told,
    /// Commands received since the last animation frame.
    pub(super) wishes: u32,
    _listener: Option<EventListener>,
}

impl Around {
    /// Returns `None` unless the URL requests embedded mode.
    pub fn here(scope: &Scope<App>) -> Option<Around> {
        let location = window().location();
        let (query, own) = (location.search().ok()?, location.origin().ok()?);
        let origin = embed::origin(&query, &own, |value| {
            let value = js_sys::decode_uri_component(value).ok()?;
            Some(web_sys::Url::new(&String::from(value)).ok()?.origin())
        })?;
        let around = window().parent().ok().flatten();
        // A top-level window is its own parent.
        let around = around.filter(|around| *around != window());
        let alone = around.is_none();
        let listener = around.clone().map(|around| {
            let (scope, origin) = (scope.clone(), origin.clone());
            EventListener::new(&window(), "message", move |event| {
                let Some(event) = event.dyn_ref::<MessageEvent>() else {
                    return;
                };
                let source = event.source().map(JsValue::from);
                let theirs = source == Some(around.clone().into()) && event.origin() == origin;
                if theirs && !crash::is_dead() && field(&event.data(), "quorate").is_some() {
                    scope.send_message(Msg::Wished(event.data()));
                }
            })
        });
        Some(Around {
            origin,
            window: around,
            takes_keys: alone || query.split(['?', '&']).any(|part| part == "keys"),
            told: Told::default(),
            wishes: 0,
            _listener: listener,
        })
    }

    pub fn frame(&self) -> Frame {
        Frame {
            takes_keys: self.takes_keys,
        }
    }

    /// Asks a parent reveal.js deck to change slides. Its API accepts messages from any origin.
    fn turn_slide(&self, key: &str) {
        let method = match embed::clicked(key) {
            Some(LearnIntent::Back) => "prev",
            Some(_) => "next",
            None => return,
        };
        if let Some(window) = self.window.as_ref().filter(|_| self.takes_keys) {
            let message = format!(r#"{{"method":"{method}"}}"#);
            window
                .post_message(&message.into(), "*")
                .unwrap_or_default();
        }
    }

    fn tell(&self, event: &str, what: &[(&str, JsValue)]) {
        let Some(window) = &self.window else {
            return;
        };
        let message = Object::new();
        let head = [("quorate", VERSION.into()), ("event", event.into())];
        for (name, value) in head.iter().chain(what) {
            Reflect::set(&message, &(*name).into(), value).unwrap_or_default();
        }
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

impl App {
    /// Executes a command from the parent window, or replies with a `refused` event.
    pub(super) fn wished(&mut self, message: &JsValue) -> bool {
        let Some(around) = &mut self.around else {
            return false;
        };
        around.wishes += 1;
        if around.wishes > WISHES_MAX {
            return false;
        }
        let number = |name: &str| field(message, name)?.as_f64();
        let word = |name: &str| field(message, name)?.as_string();
        let name = word("do").unwrap_or_default();
        let done = match number("quorate") == Some(VERSION.into()) {
            true => embed::wish(&name, number, word).and_then(|wish| self.session.grant(wish)),
            false => Err(say!("embed.version", version = VERSION)),
        };
        match done {
            Ok(effects) => {
                self.done(effects);
                // The footer links to the current state.
                self.keep_link();
            }
            Err(why) => {
                let why = render(&why, self.session.lang());
                let refused = [("do", name.into()), ("why", why.into())];
                if let Some(around) = &self.around {
                    around.tell("refused", &refused);
                }
            }
        }
        true
    }

    /// Forwards an unhandled key to the parent window.
    pub(super) fn pass_on(&self, key: &str) {
        if let Some(around) = &self.around {
            around.tell("key", &[("key", key.into())]);
            around.turn_slide(key);
        }
    }

    /// Posts events to the parent window for any state that changed since the last call.
    pub(super) fn report(&mut self) {
        let Some(mut around) = self.around.take() else {
            return;
        };
        let session = &self.session;
        let now_ms = web_now();
        let (moment, end, next) = {
            let run = session.stage().run();
            (run.moment(), run.end(), run.next_event_at())
        };
        let (shown, playing) = (&session.stage().shown, session.stage().playing);
        let told = &around.told;
        let lanes = shown.lanes.len();
        let more = session.narration().has_more();
        let moved = (moment, end, shown.lane.0, lanes, playing, more)
            != (
                told.moment,
                told.end,
                told.lane,
                told.lanes,
                told.playing,
                told.more,
            );
        let due = !playing || !told.playing || now_ms - told.at_ms >= MOMENT_MS;
        let place = |moment: Moment| {
            let place = Object::new();
            for (name, value) in [
                ("step", moment.step as f64),
                ("ms", moment.at.0 as f64 / 1_000.0),
            ] {
                Reflect::set(&place, &name.into(), &value.into()).unwrap_or_default();
            }
            JsValue::from(place)
        };
        let first = !told.ready;
        if first || (moved && due) {
            let event = if first { "ready" } else { "moment" };
            around.tell(
                event,
                &[
                    ("moment", place(moment)),
                    ("end", place(end)),
                    ("lane", shown.lane.0.into()),
                    ("lanes", (lanes as u32).into()),
                    ("playing", playing.into()),
                    ("more", more.into()),
                ],
            );
            around.told = Told {
                ready: true,
                moment,
                end,
                lane: shown.lane.0,
                lanes,
                playing,
                more,
                at_ms: now_ms,
                ..around.told
            };
        }
        self.report_verdict(&mut around);
        let ended = next.is_none() && moment.step >= end.step;
        if ended && !around.told.ended {
            around.tell("ended", &[("moment", place(moment))]);
        }
        around.told.ended = ended;
        self.around = Some(around);
    }

    /// Posts the status line and the status of each property, if they changed.
    fn report_verdict(&self, around: &mut Around) {
        if around.told.revision == Some(self.session.stage().shown.revision) {
            return;
        }
        around.told.revision = Some(self.session.stage().shown.revision);
        let verdict = &self.session.stage().shown.stage.scene.verdict;
        let promises = self.session.stage().shown.promises.iter();
        let standing = promises
            .clone()
            .map(|state| format!("{} {}", state.promise.id, state.standing.word()));
        let standings: Vec<String> = standing.collect();
        let seen = format!("{} {}", kind_word(verdict.kind), standings.join(" "));
        if around.told.verdict == seen {
            return;
        }
        let of_promise = Object::new();
        for state in promises {
            let word = state.standing.word().into();
            Reflect::set(&of_promise, &state.promise.id.as_str().into(), &word).unwrap_or_default();
        }
        around.tell(
            "verdict",
            &[
                ("kind", kind_word(verdict.kind).into()),
                ("says", headline(&verdict.head, self.session.lang()).into()),
                ("promises", of_promise.into()),
            ],
        );
        around.told.verdict = seen;
    }

    /// Renders the embedded layout: stage, status line and clock.
    pub(super) fn draw_embedded(&self) -> Html {
        let link = Address::without_query(&crash::kept_link());
        let (run, session) = (self.facts(), &self.session);
        let asks = session.view() != View::Explore && session.lesson().is_on_lesson();
        html! {
            <div class="app embedded" data-testid="run" data-hash={run.hash} data-step={run.step} data-at={run.at}
                data-end={run.end} data-in-flight={run.in_flight} data-playing={if session.stage().playing { "yes" } else { "no" }}>
                <header class="sr-only"><h1>{ "Quorate" }</h1></header>
                <main class="ground" id="stage-area" tabindex="-1">
                    <div class="captions">
                        if asks { { framed(&session.stage().learning, &self.page()) } }
                        { self.caption() }
                    </div>
                    { self.stages() }
                </main>
                { self.verdict_line() }
                <footer class="embed-foot">
                    <span class="clock" data-testid="clock" ref={self.clock.clone()} />
                    <span class="embed-title" data-testid="embed-title" dir="auto">{ session.run_name() }</span>
                    <a class="embed-open" href={link} target="_blank" rel="noopener" data-testid="embed-open">
                        { t(session.lang(), key!("embed.open")) }
                    </a>
                </footer>
                <p class="sr-only" aria-live="polite" data-testid="spoken">{ &self.spoken.text }</p>
            </div>
        }
    }
}
