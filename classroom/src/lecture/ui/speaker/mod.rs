//! The speaker window: what the room sees, what the next press does, the notes and the elapsed time.
//!
//! It is the same app opened with `?speaker`, and communicates with the presentation window over a
//! `BroadcastChannel`. The channel is named after that window, so that each presentation has its own.

mod room;
mod sender;

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use gloo::utils::window;
use js_sys::Date;
use quorate_app::app::is_app_shortcut;
use quorate_app::browser::{prefs, url};
use quorate_app::context::AppContext;
use quorate_app::widgets::inline_markup;
use quorate_content::Content;
use quorate_core::i18n::{Lang, TextKey, is_available, render, t};
use quorate_core::localized::LocalizedString;
use quorate_core::op::RequestId;
use quorate_core::{key, msg};
use quorate_render::viewport::Viewport;
use quorate_run::{Deadline, Replay, Run, RunPosition};
use quorate_session::Theme;
use quorate_session::navigation::parse_query;
use quorate_sim::scenario::file::LayoutName;
use quorate_sim::scenario::{Scenario, parse};
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::{Layers, cluster_view_showing};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsCast as _;
use web_sys::{BroadcastChannel, Element, KeyboardEvent, MessageEvent};
use yew::prelude::*;

use crate::lecture::picture::draw_stage;
use crate::lecture::state::SPEAKER_QUERY;
use crate::lecture::ui::text_slide::{SlidePicture, picture_svg};
use crate::lecture::ui::title_at;
use crate::lecture::{Lecture, Slide};
use crate::lesson::Lesson;
use crate::lesson::staging::Staging;
use crate::lesson::state::position::{CoursePosition, Cover, SavedPosition};
use crate::overlap::state::Picks;
use room::RoomText;

pub(super) use sender::sender;

const CHANNEL: &str = "quorate-lecture";
const TICK_MS: u32 = 500;

/// A message between the presentation window and the speaker window.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum SpeakerMessage {
    /// Presentation to speaker: the presentation has started. Answered with [`SpeakerMessage::RequestState`].
    PresentationStarted,
    /// Presentation to speaker: the presentation is over.
    PresentationEnded,
    /// Presentation to presentation: the answer to a duplicate of the tab that has started presenting.
    ChannelTaken,
    /// Presentation to speaker: the content has changed.
    Content(Box<PresentationContent>),
    /// Presentation to speaker: the position has changed.
    State(Box<PresentationState>),
    /// Speaker to presentation: a forwarded key press, and whether Shift was held.
    Key(String, bool),
    /// Speaker to presentation: requests the content and the position.
    RequestState,
    /// Speaker to presentation: requests the position, because the stage changes its size without notice.
    Poll,
}

/// The content being presented. Sent only when it changes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct PresentationContent {
    pub lecture: Option<Lecture>,
    /// The current lesson, unless it is built in.
    pub lesson: Option<Lesson>,
    pub run: Scenario,
}

/// The current position and display state of the presentation.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct PresentationState {
    /// `None` unless a lesson or a lecture is being presented.
    pub position: Option<SavedPosition>,
    /// Lines of text for a slide that has no run, such as the closing slide.
    pub replacement_text: Option<Vec<String>>,
    /// The moment that the audience sees.
    pub cursor: RunPosition,
    pub layout: LayoutName,
    /// That of the projector's stage, so that both pictures are arranged alike.
    pub viewport: Option<Viewport>,
    pub hidden_layers: Layers,
    /// The request that has been put on the stage.
    pub request: Option<RequestId>,
    /// Whether the stage conceals the answer to a question.
    pub is_asking: bool,
    /// The picture that covers the stage, if any.
    pub intersection: Option<Picks>,
    pub text: RoomText,
    pub blacked_out: bool,
    pub lang: Lang,
    /// When the presentation started, in milliseconds since the Unix epoch.
    pub start_ms: f64,
}

/// One end of the channel between the two windows.
pub(crate) struct SpeakerChannel {
    channel: BroadcastChannel,
    _listener: EventListener,
}

impl SpeakerChannel {
    /// Returns `None` if `BroadcastChannel` is unavailable or forbidden.
    pub(crate) fn open(
        presentation_window: &str,
        on_message: impl Fn(SpeakerMessage) + 'static,
    ) -> Option<SpeakerChannel> {
        let channel = BroadcastChannel::new(&format!("{CHANNEL} {presentation_window}")).ok()?;
        let listener = EventListener::new(&channel, "message", move |event| {
            let event = event.dyn_ref::<MessageEvent>();
            let text = event.and_then(|event| event.data().as_string());
            // The sender may be another version of the app, so ignore messages that do not parse.
            if let Some(message) = text.and_then(|text| parse::deserialize(text.as_bytes()).ok()) {
                on_message(message);
            }
        });
        Some(SpeakerChannel {
            channel,
            _listener: listener,
        })
    }

    pub(crate) fn send(&self, message: &SpeakerMessage) {
        if let Ok(text) = serde_json::to_string(message) {
            self.channel.post_message(&text.into()).unwrap_or_default();
        }
    }
}

/// Mounts the speaker window if the URL asks for it. Returns `true` if it does.
pub(crate) fn mount_window(root: &Element) -> bool {
    let query = window().location().search().unwrap_or_default();
    let is_requested = query.split(['?', '&']).any(|part| part == SPEAKER_QUERY);
    if is_requested {
        yew::Renderer::<SpeakerView>::with_root(root.clone()).render();
    }
    is_requested
}

enum Msg {
    Received(SpeakerMessage),
    Tick,
}

/// The root component of the speaker window.
struct SpeakerView {
    lang: Lang,
    channel: Option<Rc<SpeakerChannel>>,
    state: Option<PresentationState>,
    /// The content from the last [`SpeakerMessage::Content`].
    lesson: Option<Content<Lesson>>,
    lecture: Option<Rc<Lecture>>,
    run: Option<Run>,
    /// The picture on the projector.
    picture: Option<Html>,
    _listeners: (EventListener, Interval),
}

impl Component for SpeakerView {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let lang = prefs::language();
        prefs::apply(lang, Theme::Dark);
        let on_message = ctx.link().callback(Msg::Received);
        let opener = parse_query(&url::page())
            .remove(url::OPENER_PARAM)
            .unwrap_or_default();
        let channel =
            SpeakerChannel::open(&opener, move |message| on_message.emit(message)).map(Rc::new);
        if let Some(channel) = &channel {
            channel.send(&SpeakerMessage::RequestState);
        }
        let keys = channel.clone();
        let keys = EventListener::new(&gloo::utils::document(), "keydown", move |event| {
            if let (Some(event), Some(channel)) = (event.dyn_ref::<KeyboardEvent>(), &keys)
                && is_app_shortcut(event)
            {
                channel.send(&SpeakerMessage::Key(event.key(), event.shift_key()));
            }
        });
        let tick = ctx.link().callback(|()| Msg::Tick);
        SpeakerView {
            lang,
            channel,
            state: None,
            lesson: None,
            lecture: None,
            run: None,
            picture: None,
            _listeners: (keys, Interval::new(TICK_MS, move || tick.emit(()))),
        }
    }

    fn update(&mut self, _: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Received(SpeakerMessage::PresentationStarted) => {
                if let Some(channel) = &self.channel {
                    channel.send(&SpeakerMessage::RequestState);
                }
                false
            }
            Msg::Received(SpeakerMessage::Content(content)) => {
                self.load_content(*content);
                false
            }
            Msg::Received(SpeakerMessage::State(state)) => {
                self.sync_to(*state);
                true
            }
            Msg::Received(SpeakerMessage::PresentationEnded) => {
                self.state = None;
                true
            }
            Msg::Received(_) => false,
            Msg::Tick => {
                if let Some(channel) = &self.channel {
                    channel.send(&SpeakerMessage::Poll);
                }
                true
            }
        }
    }

    fn view(&self, _: &Context<Self>) -> Html {
        html! {
            <ContextProvider<AppContext> context={self.context()}>{ self.render_window() }</ContextProvider<AppContext>>
        }
    }
}

impl SpeakerView {
    fn context(&self) -> AppContext {
        AppContext {
            lang: self.lang,
            on_intent: Callback::noop(),
        }
    }

    fn load_content(&mut self, content: PresentationContent) {
        self.lecture = content.lecture.map(Rc::new);
        self.lesson = content.lesson.map(Rc::new).map(Content::Loaded);
        self.run = quorate_run::open(&content.run).ok();
        self.picture = None;
    }

    /// Seeks the local copy of the run to the moment that the audience sees.
    fn sync_to(&mut self, state: PresentationState) {
        if self.lang != state.lang {
            // A window downloads the texts of its language only when it starts.
            if !is_available(state.lang) && prefs::language() == state.lang {
                window().location().reload().unwrap_or_default();
            }
            self.lang = state.lang;
            prefs::apply(self.lang, Theme::Dark);
        }
        if self.picture.is_some() && self.state.as_ref() == Some(&state) {
            return;
        }
        if let Some(run) = &mut self.run {
            Replay::to_position(state.cursor).resume(run, Deadline::NEVER);
        }
        self.state = Some(state);
        self.picture = self.draw_picture();
    }

    fn position(&self) -> Option<CoursePosition> {
        let saved = self.state.as_ref()?.position?;
        saved.restore(self.lesson.clone(), self.lecture.clone())
    }

    fn render_window(&self) -> Html {
        let lang = self.lang;
        let Some(state) = &self.state else {
            return html! { <main class="speaker"><p class="speaker-wait">{ t(lang, key!("speaker.wait")) }</p></main> };
        };
        let position = self.position();
        let position = position.as_ref();
        html! {
            <main class="speaker" data-testid="speaker">
                <header>
                    <b data-testid="elapsed-time">{ elapsed_text(state) }</b>
                    <span>{ position.and_then(|position| schedule_status(position, state)) }</span>
                    <span class="spacer" />
                    <span data-testid="speaker-slide">{ position.filter(|it| is_numbered(it)).map(|it| slide_number(it, lang)) }</span>
                </header>
                <section class="speaker-room">
                    <h2>{ t(lang, if state.blacked_out { key!("speaker.black") } else { key!("speaker.screen") }) }</h2>
                    if let Some(picture) = &self.picture { <div class="speaker-preview" inert=true>{ picture.clone() }</div> }
                    for line in state.replacement_text.iter().flatten() { <p>{ inline_markup(line) }</p> }
                    { state.text.view(position.and_then(CoursePosition::step), lang) }
                </section>
                <section class="speaker-notes">
                    <p class={classes!("speaker-press", state.text.next_press_tells.then_some("tells"))}
                        data-testid="speaker-press">
                        <small>{ t(lang, key!("speaker.press")) }</small>{ inline_markup(&state.text.next_press) }
                    </p>
                    { position.map(|position| notes(position, state)) }
                </section>
                <footer>
                    { self.button("PageUp", key!("speaker.back"), "outline") }
                    { self.button("PageDown", key!("speaker.forward"), "primary") }
                    <span class="spacer">
                        if let Some(title) = position.and_then(|it| title_at(it, next_slide(it), lang)) {
                            { render(&msg!("speaker.next", title = title), lang) }
                        }
                    </span>
                    { self.button("b", key!("speaker.toggle_black"), "quiet") }
                </footer>
            </main>
        }
    }

    fn draw_picture(&self) -> Option<Html> {
        let (state, run) = (self.state.as_ref()?, self.run.as_ref()?);
        if let Some(picks) = state.intersection {
            return room::intersection(picks, self.context());
        }
        if state.replacement_text.is_some() {
            let slide = self
                .position()
                .filter(is_numbered)?
                .lecture_slide()?
                .clone();
            return slide
                .has_picture()
                .then(|| html! { <SlidePicture {slide} /> });
        }
        let choice = UserChoice {
            request: state.request,
            ..UserChoice::default()
        };
        let mut cluster = cluster_view_showing(run, None, choice);
        cluster.hidden_layers = state.hidden_layers;
        if state.is_asking {
            cluster.spotlight.conceal_conditions();
        }
        Some(picture_svg(&draw_stage(
            run,
            &cluster,
            state.layout,
            state.viewport?,
            self.lang,
        )))
    }

    /// Renders a button that forwards `key` to the presentation window.
    fn button(&self, key: &'static str, text: TextKey, class: &'static str) -> Html {
        let channel = self.channel.clone();
        let onclick = move |_: MouseEvent| {
            if let Some(channel) = &channel {
                channel.send(&SpeakerMessage::Key(key.to_owned(), false));
            }
        };
        html! {
            <button type="button" class={classes!("large", class)} data-testid={format!("speaker-{key}")} {onclick}>
                { t(self.lang, text) }
            </button>
        }
    }
}

fn slide_number(position: &CoursePosition, lang: Lang) -> String {
    let n = (position.slide_index() + 1) as u32;
    let total = position.slide_count() as u32;
    render(&msg!("speaker.slide", n = n, total = total), lang)
}

fn is_numbered(position: &CoursePosition) -> bool {
    let presented = position.lecture_position.as_ref();
    presented.is_none_or(|it| it.cover.is_none())
}

/// Returns the index of the next numbered slide.
fn next_slide(position: &CoursePosition) -> usize {
    let cover = position.lecture_position.as_ref().and_then(|it| it.cover);
    position.slide_index() + usize::from(cover != Some(Cover::Opening))
}

fn elapsed_seconds(state: &PresentationState) -> u32 {
    ((Date::now() - state.start_ms) / 1_000.0) as u32
}

fn elapsed_text(state: &PresentationState) -> String {
    let seconds = elapsed_seconds(state);
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

/// Describes the planned duration, or how many minutes the talk is behind schedule.
fn schedule_status(position: &CoursePosition, state: &PresentationState) -> Option<String> {
    let slide = position.slide_index();
    let durations = position.lecture()?.slides.iter().map(|slide| slide.minutes);
    // There is a schedule only if every slide has a duration.
    let minutes: Vec<u32> = durations.collect::<Option<_>>()?;
    let elapsed_minutes = elapsed_seconds(state) / 60;
    let minutes_late = elapsed_minutes.saturating_sub(minutes.iter().take(slide + 1).sum());
    let plan = match minutes_late {
        0 => msg!("speaker.on_time", total = minutes.iter().sum::<u32>()),
        minutes_late => msg!("speaker.late", n = minutes_late),
    };
    Some(render(&plan, state.lang))
}

fn paragraph(text: &LocalizedString, lang: Lang) -> Option<Html> {
    (!text.is_empty()).then(|| html! { <p>{ inline_markup(text.in_lang(lang)) }</p> })
}

/// Renders the speaker notes, the correct answer and its explanation.
fn notes(position: &CoursePosition, state: &PresentationState) -> Html {
    let lang = state.lang;
    // An unnumbered slide has no notes.
    let noted = Some(position).filter(|it| is_numbered(it));
    let slide = noted.and_then(CoursePosition::lecture_slide);
    let step = noted.and_then(CoursePosition::step);
    let notes = slide.map_or_else(|| step?.notes.as_ref(), Slide::notes);
    let if_asked = slide.and_then(|slide| paragraph(slide.if_asked.as_ref()?, lang));
    let title = match &state.replacement_text {
        Some(lines) => lines.first().cloned(),
        None => title_at(position, position.slide_index(), lang),
    };
    let staging = position.staging();
    let asked = staging.filter(|_| step.is_some() && state.replacement_text.is_none());
    let lines = slide.map_or_default(Slide::written_lines);
    let coming_lines = lines.into_iter().skip(position.revealed + 1);
    html! {
        <>
            <h1>{ title.as_deref().map(inline_markup) }</h1>
            <p class="speaker-text" data-testid="speaker-notes">
                { notes.map(|notes| inline_markup(notes.in_lang(lang))) }
            </p>
            <div class="muted">{ for coming_lines.filter_map(|line| paragraph(line, lang)) }</div>
            { asked.map(|staging| answer(staging, state)) }
            if let Some(text) = if_asked {
                <div data-testid="speaker-if-asked"><h2>{ t(lang, key!("lecture.if_asked")) }</h2>{ text }</div>
            }
        </>
    }
}

/// Renders the answer, its outcome and its reason.
fn answer(staging: Staging<'_>, state: &PresentationState) -> Html {
    let (question, lang) = (&staging.step.question, state.lang);
    let mut options = ('a'..).zip(&question.options);
    let correct = options.find(|(_, option)| option.correct);
    html! {
        <>
            if let Some((letter, option)) = correct {
                if !state.text.has_question { <h2>{ question.prompt.in_lang(lang) }</h2> }
                <p class="speaker-answer" data-testid="speaker-answer">
                    { render(&msg!("speaker.answer", letter = letter.to_string(), text = option.text.in_lang(lang)), lang) }
                </p>
            }
            { paragraph(&question.outcome, lang) }
            if let Some(reason) = staging.reason(lang) { <p>{ inline_markup(reason) }</p> }
        </>
    }
}
