//! The questions about a figure, at the top of the Check tab.

use quorate_app::context::{AppContext, Button};
use quorate_app::shell::sentence_separator;
use quorate_app::widgets::{non_breaking, open_list, passage};
use quorate_core::i18n::{render, render_capitalized};
use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_session::{Intent, Session};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::extension::ClassroomSession as _;
use crate::figure::state::{Figure, FigureIntent, Mode};
use crate::figure::{Evidence, Guess, Question};

/// Renders the questions about the figure or, in a live run, an offer to ask them.
pub(crate) fn questions(session: &Session, context: &AppContext) -> Html {
    let content = match session.scene().figure() {
        Some(figure) => match &figure.mode {
            Mode::Asking(guess) => exercise(figure, guess, context),
            Mode::Editing => {
                html! { <>{ picker(figure, session, context) }{ answers(figure, context) }</> }
            }
            Mode::Answered(_) => {
                html! { <>{ result(figure, context) }{ answers(figure, context) }</> }
            }
        },
        None if session.scene().editable_logs().is_some() => {
            let intent = Intent::from(FigureIntent::FromRun);
            context.button("figure-from-run", "link", key!("figure.from_run"), intent)
        }
        None => return Html::default(),
    };
    html! { <section class="card figure" data-testid="figure">{ content }</section> }
}

/// Renders the name of the figure as a list of the library's figures.
fn picker(figure: &Figure, session: &Session, context: &AppContext) -> Html {
    let presets: Vec<_> = session.presets().given_states().cloned().collect();
    let state = figure.grid().scenario().initial_state;
    let position = presets
        .iter()
        .position(|preset| preset.scenario.initial_state == state);
    let selected = position.map_or(0, |index| index + 1);
    let names = presets
        .iter()
        .map(|preset| preset.name.in_lang(context.lang));
    let names = [context.t(key!("figure.custom"))].into_iter().chain(names);
    let options: Html = names.enumerate().map(|(index, name)| {
        html! { <option selected={index == selected} disabled={index == 0} hidden={index == 0}>{ name }</option> }
    }).collect();
    let onchange = context.on_intent.filter_reform(move |event: Event| {
        let index = event
            .target_unchecked_into::<HtmlSelectElement>()
            .selected_index();
        let preset = presets.get(usize::try_from(index - 1).ok()?)?;
        Some(Intent::OpenPreset(preset.id))
    });
    html! {
        <select data-testid="figure-picker" aria-label={context.t(key!("figure.choose"))} onkeydown={open_list}
            data-selected-index={selected.to_string()} onchange={move |event| { onchange.emit(event); }}>
            { options }
        </select>
    }
}

fn exercise(figure: &Figure, guess: &Guess, context: &AppContext) -> Html {
    let question = figure.exercise.question;
    let check = |id, guess, label| {
        context.button(
            id,
            "primary",
            label,
            Intent::from(FigureIntent::Check(Some(guess))),
        )
    };
    html! {
        <>
            <h2>{ context.t(question.text()) }</h2>
            <p class="muted">
                { render(&figure.legend(), context.lang) }{ sentence_separator(context.lang) }
                { question.assumption().map(|text| context.t(text)) }
            </p>
            <div class="figure-buttons">
                if question == Question::Possible {
                    { check("figure-yes", Guess::Possible(true), key!("figure.guess.yes")) }
                    { check("figure-no", Guess::Possible(false), key!("figure.guess.no")) }
                } else {
                    { check("figure-check", guess.clone(), key!("figure.check")) }
                }
                { context.button(
                    "figure-reveal",
                    "quiet",
                    key!("figure.reveal"),
                    Intent::from(FigureIntent::Check(None)),
                ) }
            </div>
        </>
    }
}

fn result(figure: &Figure, context: &AppContext) -> Option<Html> {
    let is_correct = figure.is_correct()?;
    let text = if is_correct {
        key!("figure.right")
    } else {
        key!("figure.wrong")
    };
    Some(passage(html! {
        <p class="figure-result" data-testid="figure-result" data-correct={is_correct.to_string()}>
            { context.t(text) }
        </p>
    }))
}

fn answers(figure: &Figure, context: &AppContext) -> Html {
    let kind = figure.grid().kind();
    // After an exercise, its explanation comes first and the other questions wait.
    let is_shown = |question: &&Question| {
        figure.mode == Mode::Editing || **question == figure.exercise.question
    };
    let next_class = if figure.mode == Mode::Editing {
        ""
    } else {
        "primary"
    };
    html! {
        <>
            { for kind.questions().iter().filter(is_shown).map(|question| answer(figure, *question, context)) }
            <div class="figure-buttons">
                <Button id="figure-run" intent={Intent::Play(true)} disabled={figure.obstacle().is_some()}>
                    { context.t(key!("figure.run")) }
                </Button>
                { context.button(
                    "figure-exercise",
                    next_class,
                    key!("figure.new_exercise"),
                    Intent::from(FigureIntent::NewExercise(kind)),
                ) }
                if figure.mode != Mode::Editing {
                    { context.button(
                        "figure-all",
                        "quiet",
                        key!("figure.all_answers"),
                        Intent::from(FigureIntent::Open(figure.exercise.question)),
                    ) }
                } else if figure.exercise.key().is_some() {
                    { context.button("figure-ask", "quiet", key!("figure.ask"), Intent::from(FigureIntent::Ask)) }
                }
            </div>
        </>
    }
}

fn answer(figure: &Figure, question: Question, context: &AppContext) -> Html {
    let answer = figure.exercise.solution.answer(question);
    let is_open = question == figure.exercise.question;
    let text = |message: &LocalizedMsg| non_breaking(&render_capitalized(message, context.lang));
    let has_elections = matches!(answer.evidence.first(), Some(Evidence::Election(_)));
    html! {
        <div class={classes!("figure-answer", is_open.then_some("open"))}>
            <Button id={format!("question-{}", question.id())} intent={Intent::from(FigureIntent::Open(question))}
                expanded={is_open}>
                <span>{ context.t(question.text()) }</span>{ " " }<b>{ text(&answer.verdict) }</b>
            </Button>
            if is_open {
                { for answer.reasons.iter().map(|reason| html! { <p>{ text(reason) }</p> }) }
                <div class="figure-buttons">
                    if has_elections { <span>{ context.t(key!("figure.play_election")) }</span> }
                    { for answer.evidence.iter().enumerate().map(|(index, evidence)| evidence_button(
                        index,
                        evidence,
                        context,
                    )) }
                </div>
                { question.assumption().map(|text| html! { <p class="muted">{ context.t(text) }</p> }) }
                if question == Question::Possible && figure.mode == Mode::Editing { { unknown_rows(figure, context) } }
            }
        </div>
    }
}

fn evidence_button(index: usize, evidence: &Evidence, context: &AppContext) -> Html {
    let title = render(&msg!("figure.play", title = evidence.title()), context.lang);
    let text = match evidence {
        Evidence::Election(node) => node.display_number().to_string(),
        _ => title.clone(),
    };
    html! {
        <Button id={format!("evidence-{}", index + 1)} class="primary small" label={title}
            intent={Intent::from(FigureIntent::Play(evidence.clone()))}>{ text }</Button>
    }
}

/// Renders a switch for each log that makes it unknown, since a numeric keypad has no `?`.
fn unknown_rows(figure: &Figure, context: &AppContext) -> Html {
    let toggles = (0..).map(NodeId).zip(figure.grid().rows()).map(|(node, row)| {
        let intent = Intent::from(figure.toggle_unknown(node));
        let number = node.display_number();
        html! {
            <Button id={format!("unknown-{number}")} class="small" {intent} pressed={row.is_none()}>{ number }</Button>
        }
    });
    let label = context.t(key!("figure.unknown_rows"));
    html! { <div class="figure-buttons" role="group" aria-label={label}><span>{ label }</span>{ for toggles }</div> }
}
