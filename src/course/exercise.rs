//! Exercises on the lesson card: choosing parameters, which simulated trials then check, and
//! classifying items.

use quorate_core::i18n::render;
use quorate_core::localized::Words;
use quorate_core::{key, say};
use quorate_course::exercise::parameters::{Setting, Trial, Tried};
use quorate_course::lesson::{Choose, Sort};
use quorate_session::Intent;
use yew::prelude::*;

use crate::context::{Button, use_page};
use crate::widgets::icons::{Sign, sign};

#[derive(Properties, PartialEq)]
pub struct SettingsProps {
    pub choose: Choose,
}

#[component]
pub fn Settings(props: &SettingsProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let choose = &props.choose;
    let values = use_state(|| vec![None; choose.settings.len()]);
    let tried = use_state(Vec::<Tried>::new);
    let setting = |(at, setting): (usize, &Setting)| {
        let value = |value: u32| {
            let (values, tried) = (values.clone(), tried.clone());
            let pressed = values[at] == Some(value);
            let onclick = move |_: MouseEvent| {
                let mut changed = (*values).clone();
                changed[at] = Some(value);
                values.set(changed);
                tried.set(Vec::new());
            };
            html! {
                <button type="button" key={value} data-testid={format!("{}-{value}", setting.param)}
                    aria-pressed={pressed.to_string()} {onclick}>{ value }</button>
            }
        };
        html! {
            <fieldset key={at} class="values">
                <legend>{ setting.name.in_lang(lang) }</legend>
                { for (setting.min..=setting.max).map(value) }
            </fieldset>
        }
    };
    let chosen: Option<Vec<u32>> = values.iter().copied().collect();
    let ready = chosen.is_some();
    let onclick = {
        let (choose, chosen, tried) = (choose.clone(), chosen.clone(), tried.clone());
        move |_: MouseEvent| {
            if let Some(chosen) = &chosen {
                tried.set(choose.tried(chosen));
            }
        }
    };
    let result = |(trial, tried): (&Trial, &Tried)| {
        let up = tried.up.map(|up| {
            let share = format!("{}.{:02}", up / 100, up % 100);
            render(&say!("task.up", share = share.as_str()), lang)
        });
        let (class, mark) = match tried.passed {
            true => ("yes", Sign::Tick),
            false => ("no", Sign::Close),
        };
        html! {
            <li {class}>
                { sign(mark) }
                <span>{ trial.text.in_lang(lang) }{ " " }{ up }</span>
                <Button id="trial-watch" class="link" wants={Intent::Reopen(tried.run.clone())}>{ page.t(key!("task.watch")) }</Button>
            </li>
        }
    };
    let passed = !tried.is_empty() && tried.iter().all(|tried| tried.passed);
    let said = match (passed, chosen.as_ref() == Some(&choose.best)) {
        _ if tried.is_empty() => "",
        (false, _) => page.t(key!("task.fails")),
        (true, false) => page.t(key!("task.works")),
        (true, true) => page.t(key!("task.best")),
    };
    html! {
        <div class="exercise" data-testid="exercise">
            <p>{ choose.text.in_lang(lang) }</p>
            { for choose.settings.iter().enumerate().map(setting) }
            <button type="button" class="outline" data-testid="exercise-try" aria-disabled={(!ready).then_some("true")} {onclick}>
                { page.t(key!("task.begin")) }
            </button>
            <div role="status">
                <ul class="trials">{ for choose.trials.iter().zip(tried.iter()).map(result) }</ul>
                <p data-testid="exercise-said" class={passed.then_some("yes")}>{ said }</p>
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub struct SortingProps {
    pub sort: Sort,
}

/// Asks for the category of each item in turn, with feedback on the previous answer and a final
/// score.
#[component]
pub fn Sorting(props: &SortingProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let sort = &props.sort;
    // The 1-based category chosen for each item so far.
    let answers = use_state(Vec::<usize>::new);
    let right = answers.iter().zip(&sort.things);
    let right = right.filter(|(answer, thing)| **answer == thing.kind);
    let right = right.count() as u32;
    let of = sort.things.len() as u32;
    let before = answers
        .last()
        .zip(sort.things.get(answers.len().wrapping_sub(1)));
    let before = before.map(|(answer, thing)| {
        let (class, mark) = match *answer == thing.kind {
            true => ("yes", Sign::Tick),
            false => ("no", Sign::Close),
        };
        let kind = sort.kinds[thing.kind - 1].in_lang(lang);
        html! { <p class={classes!("before", class)}>{ sign(mark) }<b>{ thing.name.in_lang(lang) }</b><span>{ kind }</span></p> }
    });
    let now = match sort.things.get(answers.len()) {
        Some(thing) => {
            let kind = |(at, kind): (usize, &Words)| {
                let answers = answers.clone();
                let onclick = move |_: MouseEvent| {
                    let mut all = (*answers).clone();
                    all.push(at + 1);
                    answers.set(all);
                };
                html! { <button type="button" key={at} class="option" data-testid={format!("kind-{}", at + 1)} {onclick}>{ kind.in_lang(lang) }</button> }
            };
            html! {
                <>
                    <h2 class="ask" data-testid="sort-thing">{ thing.name.in_lang(lang) }</h2>
                    <div class="options">{ for sort.kinds.iter().enumerate().map(kind) }</div>
                </>
            }
        }
        None => {
            let answers = answers.clone();
            let onclick = move |_: MouseEvent| answers.set(Vec::new());
            let said = render(&say!("task.sorted", count = right, of = of), lang);
            html! {
                <>
                    <p data-testid="exercise-said">{ said }</p>
                    <button type="button" class="outline" data-testid="sort-again" {onclick}>{ page.t(key!("task.again")) }</button>
                </>
            }
        }
    };
    html! {
        <div class="exercise sorting" data-testid="exercise">
            <p>{ sort.text.in_lang(lang) }</p>
            <div role="status">{ before }</div>
            { now }
        </div>
    }
}
