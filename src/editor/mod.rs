//! The editor panel for scripted protocols, which users write in a subset of Python.

pub mod exercise;
pub mod highlight;
pub mod indent;
pub mod text_area;

use std::rc::Rc;

use quorate_core::i18n::{TextKey, render};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_core::localized::Say;
use quorate_course::exercise::coding;
use quorate_session::Intent;
use quorate_session::active_run::presets::{Offer, said};
use quorate_session::course::coding::{Exercise, ExerciseIntent};
use quorate_session::course::progress::Progress;
use quorate_session::program::lacks;
use quorate_session::search::HuntIntent;
use yew::prelude::*;

use crate::context::{Button, Page, use_page};
use crate::widgets::{chosen_option, rich};
use text_area::{Editor, go_to_line};

#[derive(Properties, PartialEq)]
pub struct ProgramProps {
    pub text: AttrValue,
    /// The program's error and its line.
    pub wrong: Option<(u32, Say)>,
    /// Each node's current line, and whether the node is blocked there.
    pub at: Vec<(NodeId, u32, bool)>,
    pub examples: Vec<Offer>,
    pub exercise: Option<Exercise>,
    /// The completed exercises.
    pub solved: Progress,
    /// The description of a built-in example.
    pub about: Option<AttrValue>,
    /// The status of the counterexample searches on this program.
    pub attack: Option<Say>,
    pub attacking: bool,
    /// A counterexample is being replayed on the stage.
    pub watching: bool,
    /// The line that the counterexample is attributed to.
    pub mend: Option<u32>,
}

/// Names with a special meaning in scripted protocols, and their help texts.
const WORDS: [(&str, TextKey); 15] = [
    ("ask", key!("own.word.ask")),
    ("nodes", key!("own.word.nodes")),
    ("others", key!("own.word.others")),
    ("majority", key!("own.word.majority")),
    ("disk", key!("own.word.disk")),
    ("self", key!("own.word.self")),
    ("write", key!("own.word.write")),
    ("read", key!("own.word.read")),
    ("start", key!("own.word.start")),
    ("sleep", key!("own.word.sleep")),
    ("random", key!("own.word.random")),
    ("decide", key!("own.word.decide")),
    ("lead", key!("own.word.lead")),
    ("assert", key!("own.word.assert")),
    ("within", key!("own.word.within")),
];

#[component]
pub fn Program(props: &ProgramProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let word = use_state_eq(String::new);
    // Narrow windows show either the program or the stage.
    let is_open = use_state_eq(|| true);
    let tab = |open: bool, key: TextKey, id: &'static str| {
        let is_open = is_open.clone();
        let pressed = (*is_open == open).to_string();
        let onclick = Callback::from(move |_: MouseEvent| is_open.set(open));
        html! { <button type="button" data-testid={id} aria-pressed={pressed} {onclick}>{ page.t(key) }</button> }
    };
    let on_write = page
        .on_intent
        .reform(|text: String| Intent::Write(text.into()));
    let on_word = {
        let word = word.clone();
        Callback::from(move |found| word.set(found))
    };
    let (wants, does) = match (props.attacking, &props.exercise) {
        (true, _) => (HuntIntent::Stop, key!("own.stop")),
        (false, Some(_)) => (HuntIntent::Attack, key!("own.check")),
        (false, None) => (HuntIntent::Attack, key!("own.break")),
    };
    // Switch to the stage when there is a counterexample to watch.
    {
        let is_open = is_open.setter();
        use_effect_with(props.watching || props.mend.is_some(), move |watching| {
            if *watching {
                is_open.set(false);
            }
        });
    }
    let means = WORDS.iter().find(|(known, _)| *known == *word);
    let says = match (&props.wrong, means) {
        (Some((line, why)), _) => {
            let line = quorate_core::say!("own.fault", line = *line, why = why.clone());
            html! { <p class="says wrong" data-testid="program-says">{ rich(&render(&line, lang)) }</p> }
        }
        (None, _) if props.attack.is_some() => html! {
            <p class="says" data-testid="program-says">
                { props.attack.as_ref().map(|say| rich(&render(say, lang))) }
                if let Some(line) = props.mend {
                    { " " }
                    <button type="button" class="link" data-testid="program-mend" onclick={move |_: MouseEvent| go_to_line(line)}>
                        { page.t(key!("own.mend")) }
                    </button>
                }
            </p>
        },
        (None, Some((word, key))) => html! {
            <p class="says" data-testid="program-says"><code>{ *word }</code>{ " " }{ rich(page.t(*key)) }</p>
        },
        (None, None) => {
            let about = lacks(&props.text).map(|key| page.t(key));
            let about = about.or(props.about.as_deref());
            html! {
                <div class="says" data-testid="program-says">
                    { rich(about.unwrap_or(page.t(key!("own.type")))) }{ " " }
                    <details class="words">
                        <summary>{ page.t(key!("own.words")) }</summary>
                        <dl>
                            for (word, means) in WORDS {
                                <dt key={word}><code>{ word }</code></dt>
                                <dd>{ rich(page.t(means)) }</dd>
                            }
                        </dl>
                    </details>
                </div>
            }
        }
    };
    html! {
        <aside class={classes!("program", "float", "left", is_open.then_some("open"))} aria-label={page.t(key!("own.param.program"))} data-testid="program-panel">
            <div class="views tabs" role="group">
                { tab(true, key!("own.param.program"), "tab-program") }
                { tab(false, key!("own.stage"), "tab-stage") }
            </div>
            <div class="examples">
                { examples(&props.examples, &page) }
                { tasks(&props.solved, &page) }
                <Button id="program-break" class={classes!((!props.attacking).then_some("primary"))} disabled={props.wrong.is_some()}
                    wants={Intent::Hunt(wants)}>{ page.t(does) }</Button>
            </div>
            { props.exercise.as_ref().map(|exercise| exercise::card(exercise, &page)) }
            <Editor text={props.text.clone()} label={page.t(key!("own.param.program"))}
                wrong={props.wrong.as_ref().map(|(line, _)| *line)} at={props.at.clone()} {on_write} {on_word} />
            <div role="status">{ says }</div>
        </aside>
    }
}

/// Renders the example picker. Each example comes with a run that demonstrates it.
fn examples(examples: &[Offer], page: &Page) -> Html {
    let scenarios: Vec<_> = examples.iter().map(|it| it.scenario.clone()).collect();
    let onchange = page.on_intent.reform(move |event: Event| {
        let chosen = chosen_option(&event).checked_sub(1);
        match chosen.and_then(|at| scenarios.get(at)) {
            Some(scenario) => Intent::Reopen(Rc::clone(scenario)),
            None => Intent::Panel(None),
        }
    });
    html! {
        <select data-testid="program-examples" aria-label={page.t(key!("own.examples"))} data-at="0" {onchange}>
            <option selected={true}>{ page.t(key!("own.examples")) }</option>
            for example in examples {
                <option key={example.id}>{ said(page.lang, &example.name).to_owned() }</option>
            }
        </select>
    }
}

/// Renders the exercise picker, with completed exercises checked.
fn tasks(solved: &Progress, page: &Page) -> Html {
    let onchange =
        page.on_intent
            .reform(|event: Event| match chosen_option(&event).checked_sub(1) {
                Some(number) => Intent::Exercise(ExerciseIntent::Begin(number)),
                None => Intent::Panel(None),
            });
    html! {
        <select data-testid="program-tasks" aria-label={page.t(key!("own.tasks"))} data-at="0" {onchange}>
            <option selected={true}>{ page.t(key!("own.tasks")) }</option>
            for (at, task) in coding::all().iter().enumerate() {
                <option key={at}>
                    { at + 1 }{ if solved.has(&task.id) { " ✓ " } else { "  " } }{ task.title.in_lang(page.lang) }
                </option>
            }
        </select>
    }
}
