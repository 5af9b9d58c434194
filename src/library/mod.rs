//! The searchable library of lessons, real systems, protocols, known failures and the source
//! articles' claims.

pub mod systems;

use std::rc::Rc;

use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, say};
use quorate_course::lecture::{self, Lecture};
use quorate_course::lesson::{self, Lesson, Place};
use quorate_course::real_systems::{SYSTEMS, USES};
use quorate_session::active_run::presets::{Offer, Offers, found, said};
use quorate_session::course::lecture_store::{Change, LectureIntent};
use quorate_session::course::progress::Progress;
use quorate_session::{Intent, LearnIntent};
use wasm_bindgen::JsCast as _;
use yew::prelude::*;

use crate::context::{Button, Page, use_page};
use crate::course::of_all;
use crate::dialogs::help::Dialog;
use crate::widgets::icons::{Sign, sign};

#[derive(Properties, PartialEq)]
pub struct LibraryProps {
    pub open: bool,
    pub progress: Progress,
    /// Index of the current lesson.
    pub here: Option<usize>,
    pub offers: Rc<Offers>,
    /// User-defined lectures.
    pub own: Vec<Rc<Lecture>>,
}

/// The tab that is shown when the search field is empty.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shelf {
    Systems,
    Runs,
    Articles,
}

#[component]
pub fn Library(props: &LibraryProps) -> Html {
    let page = use_page();
    let wanted = use_state(String::new);
    let shelf = use_state(|| Shelf::Systems);
    // The content is large, so skip it while closed.
    if !props.open {
        return html! {
            <Dialog id="library-sheet" open=false title={page.t(key!("bar.library"))} closes={Intent::CloseLibrary}>
                { Html::default() }
            </Dialog>
        };
    }
    let oninput = {
        let wanted = wanted.clone();
        Callback::from(move |event: InputEvent| {
            let field: web_sys::HtmlInputElement = event.target_unchecked_into();
            wanted.set(field.value());
        })
    };
    let onkeydown = |event: KeyboardEvent| {
        // Enter also confirms an IME candidate. Safari signals that only with key code 229.
        let is_composing = event.is_composing() || event.key_code() == 229;
        if event.key() == "Enter" && !is_composing {
            open_first();
        }
    };
    let word = |word: &'static str| {
        let wanted = wanted.clone();
        let onclick = Callback::from(move |_: MouseEvent| wanted.set(word.to_owned()));
        html! { <button type="button" key={word} {onclick}>{ word }</button> }
    };
    let shelves = props.offers.shelves.iter();
    let plain = shelves
        .clone()
        .flat_map(|shelf| shelf.plain.iter().map(|offer| (page.t(shelf.name), offer)));
    let runs = |fails: bool| {
        let shelves = props.offers.shelves.iter();
        let all = shelves.flat_map(|shelf| {
            shelf
                .stories
                .iter()
                .map(|offer| (page.t(shelf.name), offer))
        });
        let all = all.filter(move |(_, offer)| offer.fails == fails);
        list(all, &wanted, &page)
    };
    let groups = [
        (
            Shelf::Systems,
            key!("library.systems"),
            "systems",
            systems::systems(&SYSTEMS, &wanted, &page),
        ),
        (
            Shelf::Systems,
            key!("library.uses"),
            "uses",
            systems::systems(&USES, &wanted, &page),
        ),
        (
            Shelf::Runs,
            key!("library.protocols"),
            "plain-runs",
            list(plain, &wanted, &page),
        ),
        (
            Shelf::Runs,
            key!("library.failures"),
            "known-failures",
            runs(true),
        ),
        (Shelf::Runs, key!("library.runs"), "other-runs", runs(false)),
        (
            Shelf::Articles,
            key!("library.claims"),
            "claims",
            systems::claims(&wanted, &page),
        ),
    ];
    let is_searched = !wanted.trim().is_empty();
    let tab = |to: Shelf, key: TextKey, id: &'static str| {
        let shelf = shelf.clone();
        let pressed = (*shelf == to).to_string();
        let onclick = Callback::from(move |_: MouseEvent| shelf.set(to));
        html! { <button type="button" data-testid={id} aria-pressed={pressed} {onclick}>{ page.t(key) }</button> }
    };
    let lessons: Vec<Html> = lessons(props, &wanted, &page);
    let nothing = lessons.is_empty() && groups.iter().all(|(.., offers)| offers.is_empty());
    html! {
        <Dialog id="library-sheet" open={props.open} title={page.t(key!("bar.library"))} closes={Intent::CloseLibrary}>
            <div class="library">
                <div class="library-search">
                    { sign(Sign::Search) }
                    <input type="search" autofocus={true} {onkeydown} value={(*wanted).clone()} {oninput} data-testid="library-search"
                        placeholder={page.t(key!("library.find"))} aria-label={page.t(key!("library.find"))} />
                    <span class="library-words">{ for ["split brain", "PreVote", "脑裂", "宕机"].map(word) }</span>
                </div>
                <section class="library-lessons" aria-label={page.t(key!("library.lessons"))}>
                    <Button id="lecture" class="lesson lecture" wants={Intent::Learn(LearnIntent::Lecture(None))} hint={page.t(key!("library.lecture"))}>
                        { sign(Sign::Present) }<span>{ lecture::ready_made().title.in_lang(page.lang) }</span>
                    </Button>
                    <p class="lengths">{ for [10, 25, 45].map(|minutes| html! {
                        <Button id={format!("lecture-{minutes}")} class="small" wants={Intent::Learn(LearnIntent::Lecture(Some(minutes).filter(|n| *n < 45)))}>
                            { render(&say!("wall.minutes", n = minutes), page.lang) }
                        </Button>
                    }) }</p>
                    { for props.own.iter().enumerate().map(|(at, lecture)| html! {
                        <Button key={at} id={format!("lecture-{}", at + 1)} class="lesson lecture" wants={Intent::Lecture(LectureIntent::Change(Change::Choose(at)))}>
                            { sign(Sign::Keep) }<span>{ lecture.title.in_lang(page.lang) }</span><small>{ lecture.moments.len() }</small>
                        </Button>
                    }) }
                    <Button id="own-begin" class="lesson lecture" wants={Intent::BeginProgram}>
                        { sign(Sign::Write) }<span>{ page.t(key!("own.begin")) }</span>
                    </Button>
                    if props.own.is_empty() {
                        <Button id="lecture-make" class="lesson lecture" wants={Intent::Lecture(LectureIntent::Open(true))}>
                            { sign(Sign::Keep) }<span>{ page.t(key!("lecture.make")) }</span>
                        </Button>
                    }
                    <div class="head">
                        <h3>{ page.t(key!("library.lessons")) }</h3>
                        <span>{ render(&say!("library.done", count = props.progress.count() as u32, of = of_all()), page.lang) }</span>
                    </div>
                    <ol>{ for lessons }</ol>
                </section>
                <div class="library-shelf">
                    <div class="views shelves" role="group" aria-label={page.t(key!("library.shelves"))} hidden={is_searched}>
                        { tab(Shelf::Systems, key!("library.shelf.systems"), "shelf-systems") }
                        { tab(Shelf::Runs, key!("library.shelf.runs"), "shelf-runs") }
                        { tab(Shelf::Articles, key!("library.shelf.articles"), "shelf-articles") }
                    </div>
                    { for groups.into_iter().map(|(on, title, id, offers)| html! {
                        <section key={id} data-testid={id} hidden={offers.is_empty() || !is_searched && on != *shelf}>
                            <h3>{ page.t(title) }</h3>
                            <ul class={id}>{ for offers }</ul>
                        </section>
                    }) }
                    <p class="soft" data-testid="library-nothing" hidden={!nothing}>{ page.t(key!("library.nothing")) }</p>
                </div>
            </div>
        </Dialog>
    }
}

fn lessons(props: &LibraryProps, wanted: &str, page: &Page) -> Vec<Html> {
    let lang = page.lang;
    let lesson = |(at, lesson): (usize, &Lesson)| {
        let (done, here) = (props.progress.has(&lesson.id), Some(at) == props.here);
        let wants = Intent::Learn(LearnIntent::GoTo(Place {
            lesson: at,
            beat: 0,
        }));
        html! {
            <li key={lesson.id.clone()}>
                <Button id={format!("lesson-{}", lesson.id)} {wants}
                    class={classes!("lesson", done.then_some("done"), here.then_some("here"))}>
                    <i>{ if done { sign(Sign::Tick) } else { html! { lesson.number } } }</i>
                    <span>{ lesson.title.in_lang(lang) }</span>
                    <small>{ if here { page.t(key!("library.here")) } else { "" } }</small>
                </Button>
            </li>
        }
    };
    let coming = |lesson: &Lesson| {
        html! {
            <li key={lesson.id.clone()} class="lesson coming">
                <i>{ lesson.number }</i><span>{ lesson.title.in_lang(lang) }</span><small>{ page.t(key!("library.coming")) }</small>
            </li>
        }
    };
    let wanted = |lesson: &Lesson| found(wanted, &lesson.words());
    let there = lesson::all().iter().enumerate();
    let there = there
        .filter(|(_, one)| wanted(one))
        .map(|one| (one.1.number, lesson(one)));
    let coming = lesson::coming()
        .iter()
        .filter(|one| wanted(one))
        .map(|one| (one.number, coming(one)));
    let mut all: Vec<(u8, Html)> = there.chain(coming).collect();
    all.sort_by_key(|(number, _)| *number);
    all.into_iter().map(|(_, lesson)| lesson).collect()
}

fn list<'a>(
    offers: impl Iterator<Item = (&'static str, &'a Offer)>,
    wanted: &str,
    page: &Page,
) -> Vec<Html> {
    let offer = |(protocol, offer): (&'static str, &Offer)| {
        html! {
            <li key={offer.id}>
                <Button id={format!("offer-{}", offer.id)} class="offer" wants={Intent::Reopen(offer.scenario.clone())}
                    hint={said(page.lang, &offer.about).to_owned()}>
                    <span>{ said(page.lang, &offer.name) }</span><small>{ protocol }</small>
                </Button>
            </li>
        }
    };
    let found = offers.filter(|(protocol, offer)| offer.has(wanted) || found(wanted, protocol));
    found.map(offer).collect()
}

/// Opens the first search result.
fn open_first() {
    let found = ".library-lessons ol button, .library-shelf button";
    let first = gloo::utils::document().query_selector(found).ok().flatten();
    if let Some(first) = first.and_then(|first| first.dyn_into::<web_sys::HtmlElement>().ok()) {
        first.click();
    }
}
