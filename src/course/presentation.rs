//! The audience's view of a lesson or lecture: header, answer options, closing slide and slide
//! list.

use quorate_core::i18n::{Lang, render};
use quorate_core::{key, say};
use quorate_course::lecture::{Lecture, Shows};
use quorate_course::lesson::{Beat, Choice};
use quorate_render::qr;
use quorate_render::text_metrics::width;
use quorate_session::course::lecture_store::LectureIntent;
use quorate_session::course::position::Learning;
use quorate_session::share::is_for_phones;
use quorate_session::{Intent, LearnIntent, Session, Tool, View};
use yew::prelude::*;

use super::{called, name_of};
use crate::context::{Button, Page, use_page};
use crate::dialogs::help::Dialog;
use crate::dialogs::share::picture;
use crate::widgets::icons::{Sign, sign};
use crate::widgets::{rich, unbroken};

/// Renders the question or the run's name, and the presenter's controls.
pub fn head(session: &Session, page: &Page) -> Html {
    let learning = session
        .lesson()
        .is_on_lesson()
        .then_some(&session.stage().learning);
    let beat = learning.and_then(Learning::beat);
    let words = learning.and_then(|learning| question(learning, page.lang));
    // A step without a question already uses its card text as the title. Otherwise the subtitle is
    // the card text, and later the outcome.
    let card = beat.filter(|beat| !beat.ask.is_empty()).map(|beat| {
        let is_over = learning.is_some_and(|learning| learning.seen);
        match is_over && !beat.happened.is_empty() {
            true => &beat.happened,
            false => &beat.card,
        }
    });
    let place = learning.map(|learning| {
        let of = learning.moments().len();
        format!("{} / {of}", (learning.moment() + 1).min(of))
    });
    html! {
        <header class="present-head">
            <h1 data-testid="wall-ask">{ unbroken(&words.unwrap_or_else(|| session.run_name())) }</h1>
            { card.map(|words| html! { <p data-testid="wall-card">{ rich(words.in_lang(page.lang)) }</p> }) }
            { session.stage().mode.detour().map(|detour| html! {
                <p class="detour" data-testid="detour">
                    { render(&say!("wall.detour", what = detour.what.clone()), page.lang) }
                    <Button id="detour-back" class="primary" wants={Intent::Learn(LearnIntent::Return)}>{ page.t(key!("wall.back")) }</Button>
                </p>
            }) }
            <div class="present-tools">
                { place.map(|place| html! {
                    <Button id="moments" wants={Intent::Learn(LearnIntent::List(true))} hint={page.t(key!("keys.moments"))}>{ place }</Button>
                }) }
                <Button id="keep-here" wants={Intent::Lecture(LectureIntent::Keep)} hint={page.t(key!("lecture.keep_hint"))}>{ page.t(key!("lecture.keep")) }</Button>
                <Button id="speaker-open" wants={Intent::Learn(LearnIntent::Speaker)}>{ page.t(key!("keys.speaker")) }</Button>
                <Button id="present-end" wants={Intent::View(View::Learn)} hint={page.t(key!("keys.end"))}>
                    { sign(Sign::Close) }{ page.t(key!("wall.end")) }
                </Button>
            </div>
            { session.presentation().typed_slide().map(|wanted| html! { <p class="wanted">{ wanted }<kbd>{ "Enter" }</kbd></p> }) }
        </header>
    }
}

/// Returns the step's question, prefixed with the lesson title if both fit on one line.
fn question(learning: &Learning, lang: Lang) -> Option<String> {
    let beat = learning.beat()?;
    if let Some(Shows::Own(_)) = learning.of_lecture().map(|moment| &moment.beat) {
        return Some(name_of(beat, lang));
    }
    let ask = beat.ask.in_lang(lang);
    let title = learning.lesson.title.in_lang(lang);
    let stop = if lang == Lang::Zh { "。" } else { ". " };
    let both = width(ask, 1.0) + width(title, 1.0) < 30.0;
    // Show the title only on the first step, and not if it is itself a question.
    Some(
        match both && learning.beat_index == 0 && !title.ends_with(['?', '？']) {
            true => format!("{title}{stop}{ask}"),
            false => ask.to_owned(),
        },
    )
}

/// Renders the closing slide: the takeaways and a QR code for the app.
pub fn closing(lecture: &Lecture, address: &str, page: &Page) -> Html {
    let lang = page.lang;
    // Drop the query, so that the audience gets the app rather than the lecture.
    let address = address.split('?').next().unwrap_or_default();
    let code = is_for_phones(address).then(|| qr::code(address)).flatten();
    html! {
        <section class="closing" data-testid="closing">
            if lecture.closing.is_empty() {
                <h2>{ lecture.title.in_lang(lang) }</h2>
            }
            <ol>{ for lecture.closing.iter().map(|words| html! { <li>{ words.in_lang(lang) }</li> }) }</ol>
            { code.map(|code| html! {
                <figure>{ picture(&code, address, lang) }<figcaption>{ address }</figcaption></figure>
            }) }
            if !is_for_phones(address) {
                <Button id="closing-phones" class="while-awake" wants={Intent::Use(Tool::Share)}>{ page.t(key!("wall.phones")) }</Button>
            }
        </section>
    }
}

/// Renders the answer options, labeled A, B, C and so on.
pub fn letters(learning: &Learning, lang: Lang) -> Html {
    let Some(beat) = learning.beat() else {
        return Html::default();
    };
    let option = |(at, choice): (usize, &Choice)| {
        let class = match (learning.seen, choice.right) {
            (false, _) => None,
            (true, true) => Some("right"),
            (true, false) => Some("wrong"),
        };
        let letter = char::from(b'A' + at as u8);
        html! { <li key={at} {class}><i>{ letter }</i><span>{ unbroken(choice.text.in_lang(lang)) }</span></li> }
    };
    html! { <ol class="present-options">{ for beat.options.iter().enumerate().map(option) }</ol> }
}

#[derive(Properties, PartialEq)]
pub struct MomentListProps {
    pub open: bool,
    pub learning: Learning,
}

/// The dialog for jumping to any moment of the lecture or lesson.
#[component]
pub fn MomentList(props: &MomentListProps) -> Html {
    let (open, learning, page) = (props.open, &props.learning, use_page());
    let moment = |(at, beat): (usize, &Beat)| {
        let planned = learning
            .lecture()
            .and_then(|lecture| lecture.moments.get(at));
        let name = planned.map_or_else(
            || name_of(beat, page.lang),
            |moment| called(moment, page.lang),
        );
        let minutes = planned.and_then(|moment| moment.minutes);
        let minutes = minutes.map(|n| render(&say!("wall.minutes", n = n), page.lang));
        html! {
            <li key={at}>
                <Button id={format!("moment-{}", at + 1)} class="lesson" wants={Intent::Learn(LearnIntent::Moment(at))}
                    pressed={at == learning.moment()}>
                    <i>{ at + 1 }</i><span>{ name }</span><small>{ minutes }</small>
                </Button>
            </li>
        }
    };
    let moments = learning.moments().into_iter().enumerate();
    let moments = moments.filter(|_| open).map(moment);
    html! {
        <Dialog id="moments-sheet" {open} title={page.t(key!("wall.moments"))} closes={Intent::Learn(LearnIntent::List(false))}>
            <ol class="moments">{ for moments }</ol>
        </Dialog>
    }
}
