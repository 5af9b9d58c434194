//! The speaker window: notes, the next slide, elapsed time and a preview of the presentation.
//!
//! It is the same app opened with `?speaker`, and communicates with the presentation window over a
//! `BroadcastChannel`.

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use gloo::utils::window;
use js_sys::Date;
use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::ids::Micros;
use quorate_core::localized::Words;
use quorate_core::{key, say};
use quorate_course::Content;
use quorate_course::lecture::Lecture;
use quorate_course::lesson::{Beat, Lesson};
use quorate_run::Run;
use quorate_session::course::position::{Learning, SavedLearning};
use quorate_session::{Intent, LearnIntent, Selection, Shown, Theme};
use quorate_sim::scenario::{Scenario, parse};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsCast as _;
use web_sys::{BroadcastChannel, KeyboardEvent, MessageEvent};
use yew::prelude::*;

use crate::app::is_for_the_page;
use crate::browser::prefs;
use crate::context::Page;
use crate::course::{called, name_of};
use crate::stage::{StageHandle, StageView};
use crate::widgets::rich;

const CHANNEL: &str = "quorate-lecture";

/// A message between the presentation window and the speaker window.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Word {
    /// Presentation to speaker: the presentation has started. Answered with [`Word::Where`].
    Begins,
    /// Presentation to speaker: the content has changed.
    Script(Box<Script>),
    /// Presentation to speaker: the position has changed.
    Here(Here),
    /// Speaker to presentation: a forwarded key press, and whether Shift was held.
    Key(String, bool),
    /// Speaker to presentation: requests the content and the position.
    Where,
}

/// The content being presented. Sent only when it changes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Script {
    pub lecture: Option<Lecture>,
    /// The current lesson, unless it is built in.
    pub lesson: Option<Lesson>,
    pub run: Scenario,
}

/// The current position and display state of the presentation.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Here {
    pub learning: SavedLearning,
    /// Lines of text for a slide that has no run: the quorum intersection or the closing slide.
    pub instead: Option<Vec<String>>,
    pub at: Micros,
    pub black: bool,
    pub lang: Lang,
    /// When the presentation started, in milliseconds since the Unix epoch.
    pub began_ms: f64,
}

/// Returns whether the speaker window may trigger `intent`. Opening dialogs and editing the run are
/// excluded, because the audience would see them.
pub fn moves_the_lecture(intent: &Intent) -> bool {
    match intent {
        Intent::Learn(intent) => !matches!(intent, LearnIntent::List(_) | LearnIntent::Speaker),
        Intent::Black(_) | Intent::TogglePlay => true,
        _ => false,
    }
}

/// One end of the channel between the two windows.
pub struct Line {
    channel: BroadcastChannel,
    _listener: EventListener,
}

impl Line {
    /// Returns `None` if `BroadcastChannel` is unavailable or forbidden.
    pub fn open(heard: impl Fn(Word) + 'static) -> Option<Line> {
        let channel = BroadcastChannel::new(CHANNEL).ok()?;
        let listener = EventListener::new(&channel, "message", move |event| {
            let event = event.dyn_ref::<MessageEvent>();
            let text = event.and_then(|event| event.data().as_string());
            // The sender may be another version of the app, so ignore messages that do not parse.
            if let Some(word) = text.and_then(|text| parse::fields_of(text.as_bytes()).ok()) {
                heard(word);
            }
        });
        Some(Line {
            channel,
            _listener: listener,
        })
    }

    pub fn say(&self, word: &Word) {
        if let Ok(text) = serde_json::to_string(word) {
            self.channel.post_message(&text.into()).unwrap_or_default();
        }
    }
}

pub fn is_here() -> bool {
    let query = window().location().search().unwrap_or_default();
    query
        .trim_start_matches('?')
        .split('&')
        .any(|part| part == "speaker")
}

/// Opens the speaker window as a popup.
pub fn open() {
    let here = window().location();
    let path = here.pathname().unwrap_or_default();
    window()
        .open_with_url_and_target_and_features(
            &format!("{path}?speaker"),
            "quorate-speaker",
            "popup,width=1280,height=720",
        )
        .ok();
}

pub enum Msg {
    Heard(Word),
    Tick,
}

pub struct Speaker {
    lang: Lang,
    line: Option<Rc<Line>>,
    here: Option<Here>,
    /// The content from the last [`Script`].
    lesson: Option<Content<Lesson>>,
    lecture: Option<Rc<Lecture>>,
    player: Option<Run>,
    stage: StageHandle,
    _listeners: (EventListener, Interval),
}

impl Component for Speaker {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let lang = prefs::language();
        prefs::apply(lang, Theme::Dark);
        let heard = ctx.link().callback(Msg::Heard);
        let line = Line::open(move |word| heard.emit(word)).map(Rc::new);
        if let Some(line) = &line {
            line.say(&Word::Where);
        }
        let keys = line.clone();
        let keys = EventListener::new(&gloo::utils::document(), "keydown", move |event| {
            if let (Some(event), Some(line)) = (event.dyn_ref::<KeyboardEvent>(), &keys)
                && is_for_the_page(event)
            {
                line.say(&Word::Key(event.key(), event.shift_key()));
            }
        });
        let tick = ctx.link().callback(|()| Msg::Tick);
        Speaker {
            lang,
            line,
            here: None,
            lesson: None,
            lecture: None,
            player: None,
            stage: StageHandle::default(),
            _listeners: (keys, Interval::new(1_000, move || tick.emit(()))),
        }
    }

    fn update(&mut self, _: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Heard(Word::Begins) => {
                if let Some(line) = &self.line {
                    line.say(&Word::Where);
                }
                false
            }
            Msg::Heard(Word::Script(script)) => {
                self.learn(*script);
                false
            }
            Msg::Heard(Word::Here(here)) => {
                self.follow(here);
                true
            }
            Msg::Heard(_) => false,
            Msg::Tick => true,
        }
    }

    fn view(&self, _: &Context<Self>) -> Html {
        let page = Page {
            lang: self.lang,
            on_intent: Callback::noop(),
        };
        html! { <ContextProvider<Page> context={page}>{ self.draw() }</ContextProvider<Page>> }
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        if let Some(player) = &self.player {
            self.stage.paint(player);
        }
    }
}

impl Speaker {
    fn learn(&mut self, script: Script) {
        self.lecture = script.lecture.map(Rc::new);
        self.lesson = script.lesson.map(Rc::new).map(Content::Loaded);
        self.player = quorate_run::open(&script.run).ok();
    }

    /// Seeks the local copy of the run to the time that the audience sees.
    fn follow(&mut self, here: Here) {
        if self.lang != here.lang {
            self.lang = here.lang;
            prefs::apply(self.lang, Theme::Dark);
        }
        if let Some(player) = &mut self.player {
            player.come_to(here.at);
        }
        self.here = Some(here);
    }

    fn learning(&self) -> Option<Learning> {
        let saved = self.here.as_ref()?.learning;
        saved.restore(self.lesson.clone(), self.lecture.clone())
    }

    fn draw(&self) -> Html {
        let lang = self.lang;
        let (Some(here), Some(learning)) = (&self.here, &self.learning()) else {
            return html! { <main class="speaker"><p class="speaker-wait">{ t(lang, key!("speaker.wait")) }</p></main> };
        };
        let of = learning.moments().len();
        let place = say!(
            "speaker.moment",
            n = (learning.moment() + 1) as u32,
            of = of as u32
        );
        let next = learning.next();
        let next = match next.of_lecture() {
            _ if learning.moment() + 1 >= of => None,
            Some(moment) => Some(called(moment, lang)),
            None => next.beat().map(|beat| name_of(beat, lang)),
        };
        html! {
            <main class="speaker" data-testid="speaker">
                <header>
                    <b data-testid="time-gone">{ time_gone(here) }</b><span>{ plan(learning, here) }</span>
                    <span class="push" /><span data-testid="speaker-moment">{ render(&place, lang) }</span>
                </header>
                <section class="speaker-notes">{ learning.beat().map(|beat| notes(beat, learning, here)) }</section>
                <aside>
                    <h2>{ t(lang, if here.black { key!("speaker.black") } else { key!("speaker.screen") }) }</h2>
                    <div class="speaker-wall">{ self.wall(learning) }</div>
                    <h2>{ t(lang, key!("speaker.next")) }</h2>
                    <p>{ next }</p>
                </aside>
                <footer>
                    { self.button("PageUp", key!("speaker.back"), "outline") }
                    { self.button("PageDown", key!("speaker.forward"), "primary") }
                    <span class="push" />
                    { self.button("b", key!("speaker.blacken"), "quiet") }
                </footer>
            </main>
        }
    }

    fn wall(&self, learning: &Learning) -> Option<Html> {
        if let Some(lines) = &self.here.as_ref()?.instead {
            return Some(html! { for line in lines { <p>{ rich(line) }</p> } });
        }
        let shown = Shown::of(self.player.as_ref()?, None);
        let moment = learning.of_lecture();
        let layout = moment.and_then(|moment| moment.layout).unwrap_or_default();
        Some(html! {
            <StageView handle={self.stage.clone()} stage={shown.stage} selection={Selection::Nothing}
                {layout} splitting=false reduced_motion=false />
        })
    }

    /// Renders a button that forwards `key` to the presentation window.
    fn button(&self, key: &'static str, text: TextKey, class: &'static str) -> Html {
        let line = self.line.clone();
        let onclick = move |_: MouseEvent| {
            if let Some(line) = &line {
                line.say(&Word::Key(key.to_owned(), false));
            }
        };
        html! { <button type="button" class={classes!("large", class)} data-testid={format!("speaker-{key}")} {onclick}>{ t(self.lang, text) }</button> }
    }
}

fn seconds_gone(here: &Here) -> u32 {
    ((Date::now() - here.began_ms) / 1_000.0) as u32
}

fn time_gone(here: &Here) -> String {
    let seconds = seconds_gone(here);
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

/// Describes the planned duration, or how many minutes the talk is behind schedule.
fn plan(learning: &Learning, here: &Here) -> Option<String> {
    let moment = learning.moment();
    let moments = learning
        .lecture()?
        .moments
        .iter()
        .map(|moment| moment.minutes);
    // There is a schedule only if every slide has a duration.
    let minutes: Vec<u32> = moments.collect::<Option<_>>()?;
    let gone = seconds_gone(here) / 60;
    let late = gone.saturating_sub(minutes.iter().take(moment + 1).sum());
    let plan = match late {
        0 => say!("speaker.plan", all = minutes.iter().sum::<u32>()),
        late => say!("speaker.late", n = late),
    };
    Some(render(&plan, here.lang))
}

/// Renders the speaker notes, the correct answer and its explanation.
fn notes(beat: &Beat, learning: &Learning, here: &Here) -> Html {
    let lang = here.lang;
    let moment = learning.of_lecture();
    let notes = moment.map_or(beat.notes.as_ref(), |moment| moment.notes());
    let if_asked = moment.and_then(|moment| moment.if_asked.as_ref());
    let right = beat.options.iter().position(|choice| choice.right);
    let letter = right.map(|at| char::from(b'A' + at as u8));
    let said =
        |words: &Words| (!words.is_empty()).then(|| html! { <p>{ rich(words.in_lang(lang)) }</p> });
    let asked = if_asked.and_then(said).map(|words| {
        html! {
            <div data-testid="speaker-asked"><h2>{ t(lang, key!("lecture.if_asked")) }</h2>{ words }</div>
        }
    });
    if let Some([head, ..]) = here.instead.as_deref() {
        // The closing slide has no notes.
        let is_moment = moment.is_some_and(|moment| moment.overlap);
        let notes = notes.filter(|_| is_moment);
        return html! {
            <>
                <h1>{ rich(head) }</h1>
                <p class="speaker-say" data-testid="speaker-notes">{ notes.map(|notes| rich(notes.in_lang(lang))) }</p>
                { asked.filter(|_| is_moment) }
            </>
        };
    }
    html! {
        <>
            <h1>{ name_of(beat, lang) }</h1>
            <p class="speaker-say" data-testid="speaker-notes">{ notes.map(|notes| rich(notes.in_lang(lang))) }</p>
            { letter.map(|letter| html! {
                <h2>{ render(&say!("speaker.answer", letter = letter.to_string().as_str()), lang) }</h2>
            }) }
            { said(&beat.happened) }
            { said(&beat.why) }
            if learning.seen && beat.asks() { <p class="soft">{ t(lang, key!("speaker.seen")) }</p> }
            { asked }
        </>
    }
}
