//! Exercises on the lesson card: choosing parameters, which simulated trials then check, and
//! classifying items.

use quorate_app::context::{AppContext, Button, use_app_context};
use quorate_app::widgets::icons::{Icon, outline_icon};
use quorate_app::widgets::{inline_markup, passage};
use quorate_core::i18n::{TextKey, render};
use quorate_core::localized::LocalizedString;
use quorate_core::{key, msg};
use quorate_render::plot::format_share;
use quorate_session::Intent;
use yew::prelude::*;

use crate::lesson::exercise::parameters::{ParamRange, ParameterTrial, ParameterTrialResult};
use crate::lesson::state::LearnIntent;
use crate::lesson::state::exercise::{ExerciseAnswers, ExerciseIntent};
use crate::lesson::{ClassifyExercise, ParameterExercise};

pub(super) fn on_click(context: &AppContext, intent: ExerciseIntent) -> Callback<MouseEvent> {
    context.callback(Intent::from(LearnIntent::Exercise(intent)))
}

/// Returns the class of a result, and its icon with the word that screen readers say in its place.
fn mark(is_good: bool, [good, bad]: [TextKey; 2], context: &AppContext) -> (&'static str, Html) {
    let (class, icon, label) = if is_good {
        ("success", Icon::Check, good)
    } else {
        ("danger", Icon::Close, bad)
    };
    let mark =
        html! { <>{ outline_icon(icon) }<i class="sr-only">{ context.t(label) }{ ": " }</i></> };
    (class, mark)
}

#[derive(Properties, PartialEq)]
pub(crate) struct ParameterExerciseProps {
    pub exercise: ParameterExercise,
    pub answers: ExerciseAnswers,
}

#[component]
pub(crate) fn ParameterExerciseView(props: &ParameterExerciseProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let exercise = &props.exercise;
    let selected_values = props.answers.complete_values();
    let checked_values = selected_values.clone().filter(|_| props.answers.is_checked);
    let results = use_memo((exercise.clone(), checked_values), |(exercise, values)| {
        values
            .as_ref()
            .map_or_default(|values| exercise.run_trials(values))
    });
    let setting = |(index, setting): (usize, &ParamRange)| {
        let value = |value: u32| {
            let pressed = props.answers.values.get(index) == Some(&Some(value));
            let onclick = on_click(
                &context,
                ExerciseIntent::SetValue {
                    setting: index,
                    value,
                },
            );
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
    let ready = selected_values.is_some();
    let onclick = on_click(&context, ExerciseIntent::Check);
    let trial_row = |(trial, result): (&ParameterTrial, &ParameterTrialResult)| {
        let availability = result.availability.map(|cases| {
            let share = format_share(cases.up as f64, cases.down as f64);
            render(&msg!("exercise.availability", share = share), lang)
        });
        let labels = [
            key!("task_check.status.passed"),
            key!("task_check.status.failed"),
        ];
        let (class, mark) = mark(result.passed, labels, &context);
        html! {
            <li {class}>
                { mark }
                <span>{ trial.text.in_lang(lang) }{ " " }{ availability }</span>
                <Button id="trial-watch" class="link"
                    intent={Intent::from(LearnIntent::WatchTrial(result.scenario.clone(), trial.until))}>
                    { context.t(key!("exercise.watch")) }
                </Button>
            </li>
        }
    };
    let passed = !results.is_empty() && results.iter().all(|result| result.passed);
    let is_solved = passed && selected_values.as_ref() == Some(&exercise.best);
    let chosen = selected_values.iter().flatten();
    let mut settings = exercise.settings.iter().zip(chosen.zip(&exercise.best));
    let feedback = match settings.find(|(_, (value, best))| value != best) {
        _ if !passed => msg!("exercise.fails"),
        Some((setting, _)) => msg!("exercise.works", setting = setting.name.in_lang(lang)),
        None => msg!("exercise.best"),
    };
    let feedback = render(&feedback, lang);
    let report = html! {
        <>
            <ul class="trials">{ for exercise.trials.iter().zip(results.iter()).map(trial_row) }</ul>
            <p data-testid="exercise-feedback" class={passed.then_some("success")}>{ feedback }</p>
            if is_solved { <p>{ inline_markup(exercise.explanation.in_lang(lang)) }</p> }
        </>
    };
    html! {
        <div class="exercise" data-testid="exercise">
            { passage(html! { <p>{ inline_markup(exercise.text.in_lang(lang)) }</p> }) }
            { for exercise.settings.iter().enumerate().map(setting) }
            <button type="button" class="primary" data-testid="exercise-check" hidden={is_solved}
                aria-disabled={(!ready).then_some("true")} {onclick}>
                { context.t(key!("figure.check")) }
            </button>
            if !results.is_empty() { { passage(report) } }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ClassifyExerciseProps {
    pub exercise: ClassifyExercise,
    pub answers: ExerciseAnswers,
}

/// Asks for the category of each item in turn, with feedback on the previous answer and a final
/// score.
#[component]
pub(crate) fn ClassifyExerciseView(props: &ClassifyExerciseProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let exercise = &props.exercise;
    let answers = &props.answers.categories;
    let correct = answers.iter().zip(&exercise.items);
    let correct = correct.filter(|(answer, item)| **answer == item.kind);
    let correct = correct.count() as u32;
    let total = exercise.items.len() as u32;
    let previous = answers
        .last()
        .zip(exercise.items.get(answers.len().wrapping_sub(1)));
    let previous = previous.map(|(answer, item)| {
        let labels = [key!("learn.correct"), key!("learn.incorrect")];
        let (class, mark) = mark(*answer == item.kind, labels, &context);
        let [chosen, right] =
            [*answer, item.kind].map(|kind| exercise.kinds[kind - 1].in_lang(lang));
        let category = if *answer == item.kind {
            right.to_owned()
        } else {
            let correction = msg!("exercise.correction", chosen = chosen, right = right);
            render(&correction, lang)
        };
        html! {
            <p class={classes!("previous-answer", class)}>
                { mark }<b>{ item.name.in_lang(lang) }</b><span>{ category }</span>
            </p>
        }
    });
    let (prompt, buttons) = match exercise.items.get(answers.len()) {
        Some(item) => {
            let category = |(index, category): (usize, &LocalizedString)| {
                let onclick = on_click(&context, ExerciseIntent::Classify(index + 1));
                html! {
                    <button type="button" key={index} class="option" data-testid={format!("category-{}", index + 1)}
                        {onclick}>
                        { category.in_lang(lang) }
                    </button>
                }
            };
            (
                html! { <h2 class="question" data-testid="classify-item">{ item.name.in_lang(lang) }</h2> },
                html! { <div class="options">{ for exercise.kinds.iter().enumerate().map(category) }</div> },
            )
        }
        None => {
            let onclick = on_click(&context, ExerciseIntent::ClassifyAgain);
            let feedback = render(
                &msg!("exercise.score", count = correct, total = total),
                lang,
            );
            (
                html! { <p data-testid="exercise-feedback">{ feedback }</p> },
                html! {
                    <button type="button" class="outline" data-testid="classify-again" {onclick}>
                        { context.t(key!("exercise.again")) }
                    </button>
                },
            )
        }
    };
    html! {
        <div class="exercise classify" data-testid="exercise">
            { passage(html! { <p>{ inline_markup(exercise.text.in_lang(lang)) }</p> }) }
            // With the key, a verdict is announced even if it is the same as the last.
            <div key={answers.len()}>{ passage(html! { <>{ previous }{ prompt }</> }) }</div>
            { buttons }
        </div>
    }
}
