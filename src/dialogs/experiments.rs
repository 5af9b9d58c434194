//! The experiments panel. It plots closed-form results for adjustable parameters and checks them
//! against Monte Carlo runs, any of which can be opened on the stage.

use std::rc::Rc;

use gloo::utils::window;
use quorate_core::i18n::{TextKey, render, t};
use quorate_core::{key, say};
use quorate_course::experiments::{Knob, QUESTIONS, Question};
use quorate_render::export::svg;
use quorate_render::picture::Theme;
use quorate_render::plot::{Answers, NARROW, WIDE, format_measured, words};
use quorate_run::sweep::{Summary, Sweep};
use quorate_run::worker_protocol::{FromWorker, ToWorker};
use quorate_session::Intent;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::browser::file_io::save_text;
use crate::context::Page;
use crate::search::worker_handle::Line;
use crate::widgets::chosen_option;

/// Runs per x value.
const SEEDS: u32 = 1_000;

/// Renders the panel, starting with the experiment at index `about`.
pub fn numbers(about: usize, dark: bool, page: Page) -> Html {
    html! { <Desk key={about} {page} {about} {dark} /> }
}

#[derive(Clone, PartialEq, Properties)]
struct DeskProps {
    page: Page,
    about: usize,
    dark: bool,
}

enum Msg {
    Ask(usize),
    /// Sets the parameter at the given index.
    Turn(usize, u32),
    Look(u32),
    /// The pointer's x position in client coordinates.
    Point(i32),
    /// Opens the run with this seed on the stage.
    Watch(u64),
    Begin,
    Pause,
    Stop,
    Word(FromWorker),
}

struct Desk {
    question: usize,
    /// The value of each of the experiment's parameters.
    set: Vec<u32>,
    here: u32,
    summaries: Vec<Summary>,
    runs: u32,
    /// Present while a sweep is running. The job is sent once the worker reports that it is ready.
    line: Option<Line>,
    paused: bool,
    failed: Option<String>,
    figure: NodeRef,
}

impl Component for Desk {
    type Message = Msg;
    type Properties = DeskProps;

    fn create(ctx: &Context<Desk>) -> Desk {
        Desk::about(ctx.props().about)
    }

    fn update(&mut self, ctx: &Context<Desk>, msg: Msg) -> bool {
        match msg {
            Msg::Ask(question) => *self = Desk::about(question),
            Msg::Turn(knob, value) => {
                self.set[knob] = value;
                let range = (self.question().range)(&self.set);
                self.here = self.here.min(range[range.len() - 1]);
                (self.summaries, self.runs, self.failed) = (Vec::new(), 0, None);
                // Restart a running sweep with the new parameters.
                if self.line.take().is_some() {
                    self.begin(ctx);
                }
            }
            Msg::Look(here) => self.here = here,
            Msg::Point(x) => {
                let Some(figure) = self.figure.cast::<Element>() else {
                    return false;
                };
                let frame = figure.get_bounding_client_rect();
                let part = (f64::from(x) - frame.left()) / frame.width();
                let here = self.answers(ctx, width()).nearest(part);
                return std::mem::replace(&mut self.here, here) != here;
            }
            Msg::Watch(seed) => {
                if let Ok(run) = self.sweep(self.here).scenario(seed) {
                    ctx.props().page.want(Intent::Reopen(Rc::new(run)));
                }
                return false;
            }
            Msg::Begin => self.begin(ctx),
            Msg::Pause => {
                self.paused = !self.paused;
                let word = match self.paused {
                    true => ToWorker::Pause,
                    false => ToWorker::GoOn,
                };
                if let Some(line) = &self.line {
                    line.say(&word);
                }
            }
            Msg::Stop => self.line = None,
            Msg::Word(word) => self.hear(word),
        }
        true
    }

    fn view(&self, ctx: &Context<Desk>) -> Html {
        let lang = ctx.props().page.lang;
        let theme = match ctx.props().dark {
            true => Theme::Dark,
            false => Theme::Light,
        };
        let picture = svg::write(&self.answers(ctx, width()).picture(), theme);
        let link = ctx.link();
        let knobs = self.question().knobs.iter().enumerate();
        html! {
            <div class="numbers">
                <select data-testid="numbers-question" aria-label={t(lang, key!("numbers.title"))}
                    onchange={link.callback(|event: Event| Msg::Ask(chosen_option(&event)))}>
                    { for QUESTIONS.iter().enumerate().map(|(at, one)| html! {
                        <option key={one.id} selected={at == self.question}>{ t(lang, one.asks) }</option>
                    }) }
                </select>
                <figure ref={self.figure.clone()} data-testid="numbers-picture" title={t(lang, key!("numbers.point"))}
                    onpointermove={link.callback(|event: PointerEvent| Msg::Point(event.client_x()))}
                    onclick={link.callback(|_| Msg::Watch(1))}>
                    { Html::from_html_unchecked(picture.into()) }
                </figure>
                <div class="sliders">
                    { for knobs.map(|(at, knob)| self.slider(ctx, at, knob)) }
                    { self.across(ctx) }
                </div>
                <div class="runs">{ self.running(ctx) }{ self.to_watch(ctx) }</div>
                <details class="fold">
                    <summary>{ t(lang, key!("numbers.table")) }</summary>
                    { table(&self.answers(ctx, WIDE)) }
                    { self.to_save(ctx) }
                </details>
            </div>
        }
    }
}

/// Returns the plot width. It is narrower on phones, to keep the labels legible.
fn width() -> f64 {
    const PHONE: f64 = 700.0;
    let inner = window().inner_width().ok().and_then(|width| width.as_f64());
    match inner {
        Some(inner) if inner < PHONE => NARROW,
        _ => WIDE,
    }
}

impl Desk {
    fn about(question: usize) -> Desk {
        let question = question.min(QUESTIONS.len() - 1);
        let knobs = QUESTIONS[question].knobs.iter();
        let set: Vec<u32> = knobs.map(|knob| knob.usual).collect();
        let range = (QUESTIONS[question].range)(&set);
        Desk {
            question,
            here: range[range.len().min(3) - 1],
            set,
            summaries: Vec::new(),
            runs: 0,
            line: None,
            paused: false,
            failed: None,
            figure: NodeRef::default(),
        }
    }

    fn question(&self) -> &'static Question {
        &QUESTIONS[self.question]
    }

    fn answers(&self, ctx: &Context<Desk>, width: f64) -> Answers<'_> {
        Answers {
            question: self.question(),
            set: &self.set,
            summaries: &self.summaries,
            here: self.here,
            width,
            lang: ctx.props().page.lang,
        }
    }

    fn sweep(&self, across: u32) -> Sweep {
        (self.question().runs.sweep)(&self.set, across)
    }

    /// Starts the sweep in a dedicated worker, so that rendering is not blocked.
    fn begin(&mut self, ctx: &Context<Desk>) {
        (self.summaries, self.runs, self.paused, self.failed) = (Vec::new(), 0, false, None);
        match Line::open(ctx.link().callback(Msg::Word)) {
            Ok(line) => self.line = Some(line),
            Err(why) => self.fail(format!("{why:?}")),
        }
    }

    fn hear(&mut self, word: FromWorker) {
        match (word, &self.line) {
            (FromWorker::Ready, Some(line)) => {
                let all = (self.question().range)(&self.set).into_iter();
                let all = all.map(|across| self.sweep(across).sent()).collect();
                line.say(&ToWorker::Sweep(all, SEEDS));
            }
            (FromWorker::Swept(summaries, runs), Some(_)) => {
                (self.summaries, self.runs) = (summaries, runs);
                if runs >= SEEDS {
                    self.line = None;
                }
            }
            (FromWorker::Failed(why), _) => self.fail(why),
            _ => {}
        }
    }

    fn fail(&mut self, why: String) {
        (self.line, self.failed) = (None, Some(why));
    }

    fn slider(&self, ctx: &Context<Desk>, at: usize, knob: &Knob) -> Html {
        let name = t(ctx.props().page.lang, knob.name);
        let of = Slider {
            id: knob.id,
            name,
            range: &[knob.from, knob.from + 1, knob.to],
            value: self.set[at],
        };
        of.draw(ctx, move |value| Msg::Turn(at, value))
    }

    /// Renders the slider for the x value, and the values at that point for screen readers.
    fn across(&self, ctx: &Context<Desk>) -> Html {
        let (lang, question) = (ctx.props().page.lang, self.question());
        let range = (question.range)(&self.set);
        let rows = self.answers(ctx, WIDE).rows();
        let row = rows.into_iter().find(|row| row.at == self.here);
        let slider = Slider {
            id: "across",
            name: t(lang, question.across),
            range: &range,
            value: self.here,
        };
        let field =
            |name, value: String| html! { <div><dt>{ t(lang, name) }</dt><dd>{ value }</dd></div> };
        let curves = |values: Vec<f64>| {
            let curves = question.curves.iter().zip(values);
            curves.map(|(curve, value)| field(curve.name, words(value, question.unit)))
        };
        html! {
            <>
                { slider.draw(ctx, Msg::Look) }
                { row.map(|row| html! {
                    <dl class="sr-only" data-testid="numbers-here">
                        { row.measured.map(|it| field(key!("numbers.measured"), format_measured(it, question.unit))) }
                        { for curves(row.curves) }
                    </dl>
                }) }
            </>
        }
    }

    fn running(&self, ctx: &Context<Desk>) -> Html {
        let lang = ctx.props().page.lang;
        let link = ctx.link();
        if self.line.is_none() {
            let why = self.failed.as_ref().map(|why| {
                let why = say!("numbers.failed", why = why.as_str());
                html! { <p role="alert" class="refused">{ render(&why, lang) }</p> }
            });
            return html! {
                <>
                    { why }
                    <button type="button" class="primary" data-testid="numbers-begin" hidden={self.runs >= SEEDS}
                        onclick={link.callback(|_| Msg::Begin)}>{ t(lang, key!("numbers.begin")) }</button>
                </>
            };
        }
        let going = say!("numbers.going", count = self.runs, of = SEEDS);
        let pause = if self.paused {
            key!("hunt.go_on")
        } else {
            key!("hunt.pause")
        };
        html! {
            <div class="actions" data-testid="numbers-going">
                <progress max={SEEDS.to_string()} value={self.runs.to_string()} aria-label={render(&going, lang)} />
                <span role="status">{ render(&going, lang) }</span>
                <button type="button" onclick={link.callback(|_| Msg::Pause)}>{ t(lang, pause) }</button>
                <button type="button" onclick={link.callback(|_| Msg::Stop)}>{ t(lang, key!("hunt.stop")) }</button>
            </div>
        }
    }

    /// Renders links to sample runs for the selected x value.
    fn to_watch(&self, ctx: &Context<Desk>) -> Html {
        let range = (self.question().range)(&self.set);
        let place = range.iter().position(|across| *across == self.here);
        let summary = place.and_then(|place| self.summaries.get(place));
        let slow = summary.and_then(|summary| summary.slowest_seed);
        let odd = summary.and_then(|summary| summary.odd_seed);
        let seeds = [
            ("watch-one", key!("numbers.watch"), Some(1)),
            ("watch-slow", key!("numbers.watch_slow"), slow),
            ("watch-odd", key!("numbers.watch_odd"), odd),
        ];
        let watch = |(id, name, seed): (&'static str, TextKey, Option<u64>)| {
            let seed = seed?;
            let onclick = ctx.link().callback(move |_| Msg::Watch(seed));
            let name = t(ctx.props().page.lang, name);
            Some(
                html! { <button type="button" key={id} class="link" data-testid={id} {onclick}>{ name }</button> },
            )
        };
        html! { <p class="watch">{ for seeds.into_iter().filter_map(watch) }</p> }
    }

    fn to_save(&self, ctx: &Context<Desk>) -> Html {
        let lang = ctx.props().page.lang;
        let answers = self.answers(ctx, WIDE);
        let name = |end| format!("quorate-{}.{end}", self.question().id);
        let picture = svg::write(&answers.picture(), Theme::Light);
        let save_picture = save(name("svg"), "image/svg+xml", picture);
        let save_table = save(name("csv"), "text/csv", answers.csv());
        html! {
            <div class="actions">
                <button type="button" data-testid="numbers-svg" onclick={save_picture}>{ t(lang, key!("numbers.save_svg")) }</button>
                <button type="button" data-testid="numbers-csv" onclick={save_table}>{ t(lang, key!("numbers.save_csv")) }</button>
            </div>
        }
    }
}

struct Slider<'a> {
    id: &'static str,
    name: &'a str,
    /// Only the first two values, which give the step, and the last are used.
    range: &'a [u32],
    value: u32,
}

impl Slider<'_> {
    /// Renders the slider. The plot updates while it is dragged, and the stage when it is released.
    fn draw(&self, ctx: &Context<Desk>, turn: impl Fn(u32) -> Msg + 'static) -> Html {
        let (first, last) = (self.range[0], self.range[self.range.len() - 1]);
        let step = self.range.get(1).map_or(1, |second| second - first);
        let value = |event: InputEvent| {
            let field: HtmlInputElement = event.target_unchecked_into();
            field.value().parse().unwrap_or_default()
        };
        html! {
            <label class="slider">
                <span>{ self.name }</span><b>{ self.value }</b>
                <input type="range" data-testid={format!("numbers-{}", self.id)} min={first.to_string()} max={last.to_string()}
                    step={step.to_string()} value={self.value.to_string()}
                    oninput={ctx.link().callback(move |event| turn(value(event)))}
                    onchange={ctx.link().callback(|_| Msg::Watch(1))} />
            </label>
        }
    }
}

fn table(answers: &Answers<'_>) -> Html {
    let (question, lang) = (answers.question, answers.lang);
    html! {
        <table>
            <thead><tr>
                <th>{ t(lang, question.across) }</th>
                { for question.curves.iter().map(|curve| html! { <th>{ t(lang, curve.name) }</th> }) }
                <th>{ t(lang, key!("numbers.measured")) }</th>
            </tr></thead>
            <tbody>{ for answers.rows().into_iter().map(|row| html! {
                <tr key={row.at}>
                    <th>{ row.at }</th>
                    { for row.curves.iter().map(|value| html! { <td>{ words(*value, question.unit) }</td> }) }
                    <td>{ row.measured.map(|it| words(it.value, question.unit)) }</td>
                </tr>
            }) }</tbody>
        </table>
    }
}

fn save(name: String, kind: &'static str, text: String) -> Callback<MouseEvent> {
    Callback::from(move |_| {
        // The browser reports failed downloads itself.
        save_text(&name, kind, &text).ok();
    })
}
