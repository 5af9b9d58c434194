//! The speaker's window: what to say, what comes next and the time gone, beside the run on the wall. It
//! is the same page with `?speaker`; the two talk through a channel of the browser, without a network.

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

/// What the two windows say to each other.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Word {
    /// The wall has come, and whoever listens may say so.
    Begins,
    /// The wall: this is the lecture, and what runs.
    Script(Box<Script>),
    /// The wall: this is on the screen.
    Here(Here),
    /// The speaker: a key, as if pressed on the wall.
    Key(String, bool),
    /// The speaker's window has come.
    Where,
}

/// What the speaker's window needs to follow, told anew only when it changes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Script {
    pub lecture: Option<Lecture>,
    /// The lesson that one is in, where it does not come with the page.
    pub lesson: Option<Lesson>,
    pub run: Scenario,
}

/// What is on the wall.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Here {
    pub learning: SavedLearning,
    /// What stands there in place of the run: the two groups of nodes, or the end.
    pub instead: Option<Vec<String>>,
    pub at: Micros,
    pub black: bool,
    pub lang: Lang,
    /// When the wall was entered.
    pub began_ms: f64,
}

/// Whether a key that is pressed beside the wall is heard there. What opens a sheet or changes the run is not:
/// nobody meant it for all to see.
pub fn moves_the_lecture(intent: &Intent) -> bool {
    match intent {
        Intent::Learn(intent) => !matches!(intent, LearnIntent::List(_) | LearnIntent::Speaker),
        Intent::Black(_) | Intent::TogglePlay => true,
        _ => false,
    }
}

/// One end of the channel.
pub struct Line {
    channel: BroadcastChannel,
    _listener: EventListener,
}

impl Line {
    /// `None` where the browser has none, or forbids it.
    pub fn open(heard: impl Fn(Word) + 'static) -> Option<Line> {
        let channel = BroadcastChannel::new(CHANNEL).ok()?;
        let listener = EventListener::new(&channel, "message", move |event| {
            let event = event.dyn_ref::<MessageEvent>();
            let text = event.and_then(|event| event.data().as_string());
            // Another version of the page may speak otherwise.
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

/// Whether this window is the speaker's.
pub fn is_here() -> bool {
    let query = window().location().search().unwrap_or_default();
    query
        .trim_start_matches('?')
        .split('&')
        .any(|part| part == "speaker")
}

/// Opens it beside the one on the wall.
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

    /// Shows what is on the wall: the same run at the same time.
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

    /// Does on the wall what this key does there.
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

/// How that fits the minutes that the lecture gives to each moment.
fn plan(learning: &Learning, here: &Here) -> Option<String> {
    let moment = learning.moment();
    let moments = learning
        .lecture()?
        .moments
        .iter()
        .map(|moment| moment.minutes);
    // Where one has no minutes there is no plan.
    let minutes: Vec<u32> = moments.collect::<Option<_>>()?;
    let gone = seconds_gone(here) / 60;
    let late = gone.saturating_sub(minutes.iter().take(moment + 1).sum());
    let plan = match late {
        0 => say!("speaker.plan", all = minutes.iter().sum::<u32>()),
        late => say!("speaker.late", n = late),
    };
    Some(render(&plan, here.lang))
}

/// What to say, and what happened as soon as it has.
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
        // At the end all has been said.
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
