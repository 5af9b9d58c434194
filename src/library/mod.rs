//! The searchable library of lessons, real systems, protocols, known failures and the source
//! articles' claims.

mod systems;

use std::rc::Rc;

use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, msg};
use quorate_course::lecture::{self, Lecture};
use quorate_course::lesson::{self, Lesson, StepIndex};
use quorate_course::real_systems::{SYSTEMS, USE_CASES};
use quorate_session::active_run::presets::{Preset, Presets, localized_text, matches_query};
use quorate_session::course::lecture_store::{LectureEdit, LectureIntent};
use quorate_session::course::progress::CompletedSet;
use quorate_session::{Intent, LearnIntent};
use wasm_bindgen::JsCast as _;
use yew::prelude::*;

use crate::context::{AppContext, Button, use_app_context};
use crate::course::lesson_count;
use crate::widgets::dialog::Dialog;
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct LibraryProps {
    pub open: bool,
    pub progress: CompletedSet,
    /// Index of the current lesson.
    pub current_lesson: Option<usize>,
    pub presets: Rc<Presets>,
    /// User-defined lectures.
    pub user_lectures: Vec<Rc<Lecture>>,
}

const FULL_LECTURE_MINUTES: u32 = 45;

/// The lengths in which the built-in lecture is offered.
const LECTURE_MINUTES: [u32; 3] = [10, 25, FULL_LECTURE_MINUTES];

/// The tab that is shown when the search field is empty.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LibraryTab {
    Systems,
    Runs,
    Articles,
}

#[component]
pub(crate) fn Library(props: &LibraryProps) -> Html {
    let context = use_app_context();
    let query = use_state(String::new);
    let tab_state = use_state(|| LibraryTab::Systems);
    // The content is large, so skip it while closed.
    if !props.open {
        return html! {
            <Dialog id="library-dialog" open=false title={context.t(key!("bar.library"))} close_intent={Intent::CloseLibrary}>
                { Html::default() }
            </Dialog>
        };
    }
    let oninput = {
        let query = query.clone();
        Callback::from(move |event: InputEvent| {
            let field: web_sys::HtmlInputElement = event.target_unchecked_into();
            query.set(field.value());
        })
    };
    let onkeydown = |event: KeyboardEvent| {
        // Enter also confirms an IME candidate. Safari signals that only with key code 229.
        let is_composing = event.is_composing() || event.key_code() == 229;
        if event.key() == "Enter" && !is_composing {
            open_first();
        }
    };
    let suggestion = |suggestion: &'static str| {
        let query = query.clone();
        let onclick = Callback::from(move |_: MouseEvent| query.set(suggestion.to_owned()));
        html! { <button type="button" key={suggestion} {onclick}>{ suggestion }</button> }
    };
    let groups = props.presets.groups.iter();
    let default_presets = groups.clone().flat_map(|group| {
        group
            .defaults
            .iter()
            .map(|preset| (context.t(group.name), preset))
    });
    let scenario_items = |is_known_failure: bool| {
        let groups = props.presets.groups.iter();
        let entries = groups.flat_map(|group| {
            group
                .scenarios
                .iter()
                .map(|preset| (context.t(group.name), preset))
        });
        let entries =
            entries.filter(move |(_, preset)| preset.is_known_failure == is_known_failure);
        preset_items(entries, &query, &context)
    };
    let (known_failures, other_runs) = (scenario_items(true), scenario_items(false));
    let groups = [
        (
            LibraryTab::Systems,
            key!("library.systems"),
            "systems",
            systems::system_cards(&SYSTEMS, &query, &context),
        ),
        (
            LibraryTab::Systems,
            key!("library.uses"),
            "uses",
            systems::system_cards(&USE_CASES, &query, &context),
        ),
        (
            LibraryTab::Runs,
            key!("library.protocols"),
            "default-runs",
            preset_items(default_presets, &query, &context),
        ),
        (
            LibraryTab::Runs,
            key!("library.failures"),
            "known-failures",
            known_failures,
        ),
        (
            LibraryTab::Runs,
            key!("library.runs"),
            "other-runs",
            other_runs,
        ),
        (
            LibraryTab::Articles,
            key!("library.claims"),
            "claims",
            systems::claim_items(&query, &context),
        ),
    ];
    let is_searching = !query.trim().is_empty();
    let tab = |target: LibraryTab, key: TextKey, id: &'static str| {
        let tab_state = tab_state.clone();
        let pressed = (*tab_state == target).to_string();
        let onclick = Callback::from(move |_: MouseEvent| tab_state.set(target));
        html! { <button type="button" data-testid={id} aria-pressed={pressed} {onclick}>{ context.t(key) }</button> }
    };
    let lessons: Vec<Html> = lessons(props, &query, &context);
    let no_results = lessons.is_empty() && groups.iter().all(|(.., presets)| presets.is_empty());
    html! {
        <Dialog id="library-dialog" open={props.open} title={context.t(key!("bar.library"))} close_intent={Intent::CloseLibrary}>
            <div class="library">
                <div class="library-search">
                    { outline_icon(Icon::Search) }
                    <input type="search" autofocus={true} {onkeydown} value={(*query).clone()} {oninput} data-testid="library-search"
                        placeholder={context.t(key!("library.find"))} aria-label={context.t(key!("library.find"))} />
                    <span class="library-suggestions">{ for ["split brain", "PreVote", "脑裂", "宕机"].map(suggestion) }</span>
                </div>
                <section class="library-lessons" aria-label={context.t(key!("library.lessons"))}>
                    <Button id="lecture" class="lesson lecture" intent={Intent::Learn(LearnIntent::StartLecture(None))} hint={context.t(key!("library.lecture"))}>
                        { outline_icon(Icon::Present) }<span>{ lecture::built_in().title.in_lang(context.lang) }</span>
                    </Button>
                    <p class="lengths">{ for LECTURE_MINUTES.map(|minutes| html! {
                        <Button id={format!("lecture-{minutes}")} class="small" intent={Intent::Learn(LearnIntent::StartLecture(Some(minutes).filter(|minutes| *minutes < FULL_LECTURE_MINUTES)))}>
                            { render(&msg!("presentation.minutes", n = minutes), context.lang) }
                        </Button>
                    }) }</p>
                    { for props.user_lectures.iter().enumerate().map(|(index, lecture)| html! {
                        <Button key={index} id={format!("user-lecture-{}", index + 1)} class="lesson lecture" intent={Intent::Lecture(LectureIntent::Edit(LectureEdit::SelectLecture(index)))}>
                            { outline_icon(Icon::Bookmark) }<span>{ lecture.title.in_lang(context.lang) }</span><small>{ lecture.slides.len() }</small>
                        </Button>
                    }) }
                    <Button id="editor-open" class="lesson lecture" intent={Intent::OpenProgramEditor}>
                        { outline_icon(Icon::Edit) }<span>{ context.t(key!("editor.begin")) }</span>
                    </Button>
                    if props.user_lectures.is_empty() {
                        <Button id="lecture-create" class="lesson lecture" intent={Intent::Lecture(LectureIntent::Open(true))}>
                            { outline_icon(Icon::Bookmark) }<span>{ context.t(key!("lecture.create")) }</span>
                        </Button>
                    }
                    <div class="head">
                        <h3>{ context.t(key!("library.lessons")) }</h3>
                        <span>{ render(&msg!("library.done", count = props.progress.count() as u32, total = lesson_count()), context.lang) }</span>
                    </div>
                    <ol>{ for lessons }</ol>
                </section>
                <div class="library-results">
                    <div class="views library-tabs" role="group" aria-label={context.t(key!("library.sections"))} hidden={is_searching}>
                        { tab(LibraryTab::Systems, key!("library.section.systems"), "library-tab-systems") }
                        { tab(LibraryTab::Runs, key!("library.section.runs"), "library-tab-runs") }
                        { tab(LibraryTab::Articles, key!("library.section.articles"), "library-tab-articles") }
                    </div>
                    { for groups.into_iter().map(|(group_tab, title, id, presets)| html! {
                        <section key={id} data-testid={id} hidden={presets.is_empty() || !is_searching && group_tab != *tab_state}>
                            <h3>{ context.t(title) }</h3>
                            <ul class={id}>{ for presets }</ul>
                        </section>
                    }) }
                    <p class="muted" data-testid="library-no-results" hidden={!no_results}>{ context.t(key!("library.no_results")) }</p>
                </div>
            </div>
        </Dialog>
    }
}

fn lessons(props: &LibraryProps, query: &str, context: &AppContext) -> Vec<Html> {
    let lang = context.lang;
    let lesson = |(index, lesson): (usize, &Lesson)| {
        let (done, is_current) = (
            props.progress.contains(&lesson.id),
            Some(index) == props.current_lesson,
        );
        let intent = Intent::Learn(LearnIntent::GoTo(StepIndex {
            lesson: index,
            step: 0,
        }));
        html! {
            <li key={lesson.id.clone()}>
                <Button id={format!("lesson-{}", lesson.id)} {intent}
                    class={classes!("lesson", done.then_some("done"), is_current.then_some("current"))}>
                    <i>{ if done { outline_icon(Icon::Check) } else { html! { lesson.number } } }</i>
                    <span>{ lesson.title.in_lang(lang) }</span>
                    <small>{ if is_current { context.t(key!("library.continue")) } else { "" } }</small>
                </Button>
            </li>
        }
    };
    let planned = |lesson: &Lesson| {
        html! {
            <li key={lesson.id.clone()} class="lesson planned">
                <i>{ lesson.number }</i><span>{ lesson.title.in_lang(lang) }</span><small>{ context.t(key!("library.coming")) }</small>
            </li>
        }
    };
    let matches = |lesson: &Lesson| matches_query(query, &lesson.search_text());
    let available = lesson::all().iter().enumerate();
    let available = available
        .filter(|(_, entry)| matches(entry))
        .map(|entry| (entry.1.number, lesson(entry)));
    let planned = lesson::planned()
        .iter()
        .filter(|entry| matches(entry))
        .map(|entry| (entry.number, planned(entry)));
    let mut entries: Vec<(u8, Html)> = available.chain(planned).collect();
    entries.sort_by_key(|(number, _)| *number);
    entries.into_iter().map(|(_, lesson)| lesson).collect()
}

fn preset_items<'a>(
    presets: impl Iterator<Item = (&'static str, &'a Preset)>,
    query: &str,
    context: &AppContext,
) -> Vec<Html> {
    let preset = |(protocol, preset): (&'static str, &Preset)| {
        html! {
            <li key={preset.id}>
                <Button id={format!("preset-{}", preset.id)} class="preset" intent={Intent::OpenScenario(preset.scenario.clone())}
                    hint={localized_text(context.lang, &preset.description).to_owned()}>
                    <span>{ localized_text(context.lang, &preset.name) }</span><small>{ protocol }</small>
                </Button>
            </li>
        }
    };
    let matches = presets
        .filter(|(protocol, preset)| preset.matches(query) || matches_query(query, protocol));
    matches.map(preset).collect()
}

/// Opens the first search result.
fn open_first() {
    let selector = ".library-lessons ol button, .library-results button";
    let first = gloo::utils::document()
        .query_selector(selector)
        .ok()
        .flatten();
    if let Some(first) = first.and_then(|first| first.dyn_into::<web_sys::HtmlElement>().ok()) {
        first.click();
    }
}
