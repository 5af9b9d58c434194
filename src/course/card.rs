//! The lesson card. Each step shows a situation and a question, then the outcome and its
//! explanation.

use quorate_core::i18n::{Lang, render};
use quorate_core::localized::Words;
use quorate_core::{key, say};
use quorate_course::lesson::{self, Beat, Lesson};
use quorate_session::course::position::{Answer, Learning};
use quorate_session::intersection::OverlapIntent;
use quorate_session::{Intent, LearnIntent, Panel, Tool, View};
use yew::prelude::*;

use super::exercise::{Settings, Sorting};
use crate::browser::url;
use crate::context::{Button, Page, use_page};
use crate::widgets::icons::{Sign, sign};
use crate::widgets::{rich, unbroken};

#[derive(Properties, PartialEq)]
pub struct CardProps {
    pub learning: Learning,
    /// The current run is the lesson's own, unmodified.
    pub on_lesson: bool,
    /// The run has stopped at the question.
    pub asking: bool,
}

#[component]
pub fn Card(props: &CardProps) -> Html {
    let page = &use_page();
    let learning = &props.learning;
    let lesson = &learning.lesson;
    let inside = match learning.beat() {
        _ if !props.on_lesson => astray(page),
        Some(beat) if learning.seen => told(beat, lesson, learning, page),
        Some(beat) => asked(beat, learning.answer, props.asking, page),
        None => html! { <End key={lesson.id.clone()} learning={learning.clone()} /> },
    };
    html! {
        <article data-testid="card" data-lesson={lesson.id.clone()} data-beat={(learning.beat_index + 1).to_string()}>
            // A quiz from a link is not part of the course.
            if lesson.number > 0 {
                <div class="where">
                    // User-defined lessons have no course number.
                    if lesson.built_in_index().is_some() {
                        <span class="eyebrow">{ render(&say!("learn.where", n = u32::from(lesson.number), of = super::of_all()), page.lang) }</span>
                    }
                    { steps(lesson, learning.beat_index) }
                </div>
            }
            <h1 data-testid="lesson-title">{ lesson.title.in_lang(page.lang) }</h1>
            { inside }
        </article>
    }
}

fn steps(lesson: &Lesson, here: usize) -> Html {
    let step = |at: usize| {
        let class = match at {
            _ if at < here => "done",
            _ if at == here => "here",
            _ => "",
        };
        html! { <i key={at} {class} /> }
    };
    html! { <span class="steps" aria-hidden="true">{ for (0..lesson.beats.len()).map(step) }</span> }
}

fn asked(beat: &Beat, answer: Option<Answer>, asking: bool, page: &Page) -> Html {
    let lang = page.lang;
    let aside = match answer {
        None if asking => {
            html! { <>{ page.t(key!("learn.waits")) }{ " " }{ link("learn-tell", LearnIntent::Tell, page.t(key!("learn.tell"))) }</> }
        }
        None => {
            html! { <>{ page.t(key!("learn.watch")) }{ " " }{ link("learn-skip", LearnIntent::Skip, page.t(key!("learn.skip"))) }</> }
        }
        Some(_) => {
            html! { <>{ page.t(key!("learn.see")) }{ " " }{ link("learn-skip", LearnIntent::Skip, page.t(key!("learn.skip"))) }</> }
        }
    };
    html! {
        <>
            <p data-testid="lesson-card">{ rich(beat.card.in_lang(lang)) }</p>
            <h2 class="ask" data-testid="lesson-ask">{ unbroken(beat.ask.in_lang(lang)) }</h2>
            { options(beat, answer, lang) }
            <p class="aside">{ aside }</p>
        </>
    }
}

/// Renders the answer buttons, marking the chosen one.
pub fn options(beat: &Beat, answer: Option<Answer>, lang: Lang) -> Html {
    let option = |(at, choice): (usize, &lesson::Choice)| {
        let guessed = answer == Some(Answer::Guessed(at));
        html! {
            <Button key={at} id={format!("option-{}", at + 1)} class="option" wants={Intent::Learn(LearnIntent::Guess(at))}
                disabled={answer.is_some()} pressed={guessed}>
                <kbd>{ at + 1 }</kbd><span>{ unbroken(choice.text.in_lang(lang)) }</span>
            </Button>
        }
    };
    html! { <div class="options">{ for beat.options.iter().enumerate().map(option) }</div> }
}

fn link(id: &'static str, wants: LearnIntent, words: &'static str) -> Html {
    html! { <Button {id} class="link" wants={Intent::Learn(wants)}>{ words }</Button> }
}

fn told(beat: &Beat, lesson: &Lesson, learning: &Learning, page: &Page) -> Html {
    let lang = page.lang;
    let next = match lesson.beats.get(learning.beat_index + 1) {
        None => key!("learn.finish"),
        Some(next) if next.asks() => key!("learn.next_question"),
        Some(_) => key!("learn.next"),
    };
    html! {
        <>
            <h2 class="ask">{ unbroken(beat.ask.in_lang(lang)) }</h2>
            { outcome(beat, learning.answer, page) }
            <div class="happened">
                <h3>{ page.t(key!("learn.happened")) }</h3>
                <p data-testid="lesson-happened">{ rich(beat.happened.in_lang(lang)) }</p>
            </div>
            <div>
                <h3>{ page.t(key!("learn.why")) }</h3>
                <p>{ rich(beat.why.in_lang(lang)) }</p>
                { beat.numbers().map(|about| html! {
                    <Button id="learn-numbers" class="link" wants={Intent::Panel(Some(Panel::Numbers(about)))}>{ page.t(key!("learn.numbers")) }</Button>
                }) }
            </div>
            <Button id="learn-next" class="primary large" wants={Intent::Learn(LearnIntent::Next)}>{ page.t(next) }</Button>
            <p class="aside middle">
                { page.t(key!("learn.or")) }{ " " }
                <Button id="learn-explore" class="link" wants={Intent::View(View::Explore)}>{ page.t(key!("learn.own_way")) }</Button>
            </p>
        </>
    }
}

/// Renders the correct answer, and the learner's guess if it was wrong.
pub fn outcome(beat: &Beat, answer: Option<Answer>, page: &Page) -> Html {
    let lang = page.lang;
    let right = beat.options.iter().position(|choice| choice.right);
    let guess = match answer {
        Some(Answer::Guessed(at)) => Some(at),
        _ => None,
    };
    let missed = guess
        .filter(|at| Some(*at) != right)
        .and_then(|at| beat.options.get(at));
    let right = right.and_then(|at| beat.options.get(at));
    html! {
        <>
            { missed.map(|missed| html! {
                <p class="missed">{ page.t(key!("learn.yours")) }{ " " }{ unbroken(missed.text.in_lang(lang)) }</p>
            }) }
            { right.map(|right| html! {
                <p class="option right" data-testid="lesson-answer">
                    { sign(Sign::Tick) }<span>{ unbroken(right.text.in_lang(lang)) }</span>
                    <small>{ if guess.is_some() && missed.is_none() { page.t(key!("learn.right")) } else { "" } }</small>
                </p>
            }) }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct EndProps {
    learning: Learning,
}

/// The page after the last step: exercises, real-world uses and the next lesson.
#[component]
fn End(props: &EndProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let working = use_state_eq(|| false);
    let lesson = &props.learning.lesson;
    let next = match &lesson.next {
        // A user-defined lesson names its successor explicitly.
        Some(next) => {
            let asks = format!("?lesson={}", js_sys::encode_uri_component(next));
            let onclick = move |_: MouseEvent| url::go_to(&asks);
            html! {
                <button type="button" data-testid="learn-next" class="primary large" {onclick}>{ page.t(key!("learn.next_own")) }</button>
            }
        }
        None => html! {
            <Button id="learn-next" class="primary large" wants={Intent::Learn(LearnIntent::Next)}>
                { render(&say!("learn.next_lesson", title = props.learning.next().lesson.title.in_lang(lang)), lang) }
            </Button>
        },
    };
    if *working {
        return html! {
            <>
                { lesson.choose.as_ref().map(|choose| html! { <Settings choose={choose.clone()} /> }) }
                { lesson.sort.as_ref().map(|sort| html! { <Sorting sort={sort.clone()} /> }) }
                { next }
            </>
        };
    }
    let task = |text: &Words, begin: Html| {
        html! {
            <div class="task">
                <h3>{ page.t(key!("task.title")) }</h3>
                <p>{ text.in_lang(lang) }</p>
                { begin }
            </div>
        }
    };
    let on_the_stage = html! {
        <Button id="task-begin" class="outline" wants={Intent::Learn(LearnIntent::Task(0))}>{ page.t(key!("task.begin")) }</Button>
    };
    let on_the_card = || {
        let working = working.clone();
        let onclick = move |_: MouseEvent| working.set(true);
        html! { <button type="button" class="outline" data-testid="task-begin" {onclick}>{ page.t(key!("task.begin")) }</button> }
    };
    html! {
        <>
            <p>{ page.t(key!("learn.end")) }</p>
            { lesson.task.as_ref().map(|it| task(&it.text, on_the_stage)) }
            { lesson.choose.as_ref().map(|it| task(&it.text, on_the_card())) }
            { lesson.sort.as_ref().map(|it| task(&it.text, on_the_card())) }
            { lesson.seen_in.as_ref().map(|seen| html! {
                <><h3>{ page.t(key!("learn.seen_in")) }</h3><p>{ rich(seen.in_lang(lang)) }</p></>
            }) }
            if lesson.id == "majority" {
                <Button id="learn-overlap" class="outline" wants={Intent::Overlap(OverlapIntent::Why)}>{ page.t(key!("overlap.why_three")) }</Button>
            }
            { next }
            // The review quiz covers majorities and partitions, so it needs the first lessons.
            if lesson.id != "again" && lesson.number >= 3 {
                <p class="aside middle">
                    <Button id="learn-again" class="link" wants={Intent::Learn(LearnIntent::Again)}>{ page.t(key!("again.begin")) }</Button>
                </p>
            }
            <p class="aside middle">
                { page.t(key!("learn.or")) }{ " " }
                <Button id="learn-library" class="link" wants={Intent::Use(Tool::Library)}>{ page.t(key!("learn.all")) }</Button>
            </p>
        </>
    }
}

/// Offers to return to the lesson after the learner has changed the run.
fn astray(page: &Page) -> Html {
    html! {
        <>
            <p>{ page.t(key!("learn.astray")) }</p>
            <Button id="learn-return" class="primary large" wants={Intent::Learn(LearnIntent::Return)}>{ page.t(key!("learn.return")) }</Button>
            <p class="aside middle">
                { page.t(key!("learn.or")) }{ " " }
                <Button id="learn-explore" class="link" wants={Intent::View(View::Explore)}>{ page.t(key!("learn.go_on")) }</Button>
            </p>
        </>
    }
}
