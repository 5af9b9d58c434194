//! Exercises on the lesson card: choosing parameters, which simulated trials then check, and
//! classifying items.

use quorate_core::i18n::render;
use quorate_core::localized::LocalizedString;
use quorate_core::{key, msg};
use quorate_course::exercise::parameters::{ParamRange, Trial, TrialResult};
use quorate_course::lesson::{ClassifyExercise, ParameterExercise};
use quorate_session::Intent;
use yew::prelude::*;

use crate::context::{Button, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct ParameterExerciseProps {
    pub choose: ParameterExercise,
}

#[component]
pub(crate) fn ParameterExerciseView(props: &ParameterExerciseProps) -> Html {
    let page = use_app_context();
    let lang = page.lang;
    let choose = &props.choose;
    let values = use_state(|| vec![None; choose.settings.len()]);
    let results = use_state(Vec::<TrialResult>::new);
    let setting = |(index, setting): (usize, &ParamRange)| {
        let value = |value: u32| {
            let (values, results) = (values.clone(), results.clone());
            let pressed = values[index] == Some(value);
            let onclick = move |_: MouseEvent| {
                let mut changed = (*values).clone();
                changed[index] = Some(value);
                values.set(changed);
                results.set(Vec::new());
            };
            html! {
                <button type="button" key={value} data-testid={format!("{}-{value}", setting.param)}
                    aria-pressed={pressed.to_string()} {onclick}>{ value }</button>
            }
        };
        html! {
            <fieldset key={index} class="values">
                <legend>{ setting.name.in_lang(lang) }</legend>
                { for (setting.min..=setting.max).map(value) }
            </fieldset>
        }
    };
    let chosen: Option<Vec<u32>> = values.iter().copied().collect();
    let ready = chosen.is_some();
    let onclick = {
        let (choose, chosen, results) = (choose.clone(), chosen.clone(), results.clone());
        move |_: MouseEvent| {
            if let Some(chosen) = &chosen {
                results.set(choose.run_trials(chosen));
            }
        }
    };
    let result = |(trial, results): (&Trial, &TrialResult)| {
        let availability = results.availability.map(|availability| {
            let percent = format!("{}.{:02}", availability / 100, availability % 100);
            render(
                &msg!("exercise.availability", share = percent.as_str()),
                lang,
            )
        });
        let (class, icon) = if results.passed {
            ("success", Icon::Check)
        } else {
            ("danger", Icon::Close)
        };
        html! {
            <li {class}>
                { outline_icon(icon) }
                <span>{ trial.text.in_lang(lang) }{ " " }{ availability }</span>
                <Button id="trial-watch" class="link" intent={Intent::OpenScenario(results.scenario.clone())}>{ page.t(key!("exercise.watch")) }</Button>
            </li>
        }
    };
    let passed = !results.is_empty() && results.iter().all(|results| results.passed);
    let feedback = match (passed, chosen.as_ref() == Some(&choose.best)) {
        _ if results.is_empty() => "",
        (false, _) => page.t(key!("exercise.fails")),
        (true, false) => page.t(key!("exercise.works")),
        (true, true) => page.t(key!("exercise.best")),
    };
    html! {
        <div class="exercise" data-testid="exercise">
            <p>{ choose.text.in_lang(lang) }</p>
            { for choose.settings.iter().enumerate().map(setting) }
            <button type="button" class="outline" data-testid="exercise-check" aria-disabled={(!ready).then_some("true")} {onclick}>
                { page.t(key!("exercise.begin")) }
            </button>
            <div role="status">
                <ul class="trials">{ for choose.trials.iter().zip(results.iter()).map(result) }</ul>
                <p data-testid="exercise-feedback" class={passed.then_some("success")}>{ feedback }</p>
            </div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ClassifyExerciseProps {
    pub sort: ClassifyExercise,
}

/// Asks for the category of each item in turn, with feedback on the previous answer and a final
/// score.
#[component]
pub(crate) fn ClassifyExerciseView(props: &ClassifyExerciseProps) -> Html {
    let page = use_app_context();
    let lang = page.lang;
    let sort = &props.sort;
    // The 1-based category chosen for each item so far.
    let answers = use_state(Vec::<usize>::new);
    let correct = answers.iter().zip(&sort.items);
    let correct = correct.filter(|(answer, item)| **answer == item.kind);
    let correct = correct.count() as u32;
    let total = sort.items.len() as u32;
    let previous = answers
        .last()
        .zip(sort.items.get(answers.len().wrapping_sub(1)));
    let previous = previous.map(|(answer, item)| {
        let (class, icon) = if *answer == item.kind {
            ("success", Icon::Check)
        } else {
            ("danger", Icon::Close)
        };
        let category = sort.kinds[item.kind - 1].in_lang(lang);
        html! { <p class={classes!("previous-answer", class)}>{ outline_icon(icon) }<b>{ item.name.in_lang(lang) }</b><span>{ category }</span></p> }
    });
    let current = match sort.items.get(answers.len()) {
        Some(item) => {
            let category = |(index, category): (usize, &LocalizedString)| {
                let answers = answers.clone();
                let onclick = move |_: MouseEvent| {
                    let mut updated = (*answers).clone();
                    updated.push(index + 1);
                    answers.set(updated);
                };
                html! { <button type="button" key={index} class="option" data-testid={format!("category-{}", index + 1)} {onclick}>{ category.in_lang(lang) }</button> }
            };
            html! {
                <>
                    <h2 class="question" data-testid="classify-item">{ item.name.in_lang(lang) }</h2>
                    <div class="options">{ for sort.kinds.iter().enumerate().map(category) }</div>
                </>
            }
        }
        None => {
            let answers = answers.clone();
            let onclick = move |_: MouseEvent| answers.set(Vec::new());
            let feedback = render(
                &msg!("exercise.score", count = correct, total = total),
                lang,
            );
            html! {
                <>
                    <p data-testid="exercise-feedback">{ feedback }</p>
                    <button type="button" class="outline" data-testid="classify-again" {onclick}>{ page.t(key!("exercise.again")) }</button>
                </>
            }
        }
    };
    html! {
        <div class="exercise classify" data-testid="exercise">
            <p>{ sort.text.in_lang(lang) }</p>
            <div role="status">{ previous }</div>
            { current }
        </div>
    }
}
