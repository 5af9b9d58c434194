//! The page within another page: its messages, and what is drawn there. It listens to the window
//! around it alone, and only while that has the origin that the query names.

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

/// While time passes, the moment is told so often.
const MOMENT_MS: f64 = 100.0;

/// More in one frame than any page has use for are not heard.
const WISHES_MAX: u32 = 200;

/// The page around this one.
pub(super) struct Around {
    /// Who it must be, to be heard and to be told.
    origin: String,
    window: Option<Window>,
    /// The clicker's keys are for the run, and not for the page around.
    takes_keys: bool,
    pub(super) told: Told,
    /// How many wishes there were since the last frame.
    pub(super) wishes: u32,
    _listener: Option<EventListener>,
}

impl Around {
    /// Whether the address asks for this.
    pub fn here(scope: &Scope<App>) -> Option<Around> {
        let location = window().location();
        let (query, own) = (location.search().ok()?, location.origin().ok()?);
        let origin = embed::origin(&query, &own, |value| {
            let value = js_sys::decode_uri_component(value).ok()?;
            Some(web_sys::Url::new(&String::from(value)).ok()?.origin())
        })?;
        let around = window().parent().ok().flatten();
        // Alone in its window it has nobody to talk to.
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

    /// Slides made with reveal.js do what a frame asks for in these words, from whatever origin.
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
        // An origin that is none is refused by the browser, and nobody is told.
        window
            .post_message(&message, &self.origin)
            .unwrap_or_default();
    }
}

/// A field of a message, whatever that is; `None` where it is not there.
fn field(message: &JsValue, name: &str) -> Option<JsValue> {
    let value = Reflect::get(message, &name.into()).ok()?;
    (!value.is_undefined()).then_some(value)
}

impl App {
    /// Does what the page around this one asks for, or says why not.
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
                // It shows a link to this moment.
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

    /// The page around this one gets the keys that mean nothing here.
    pub(super) fn pass_on(&self, key: &str) {
        if let Some(around) = &self.around {
            around.tell("key", &[("key", key.into())]);
            around.turn_slide(key);
        }
    }

    /// Tells the page around this one what has changed.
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

    /// What can be said of the run now, and how each promise stands, when that has changed.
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

    /// The stage, what can be said of it, and time: nothing else.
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
