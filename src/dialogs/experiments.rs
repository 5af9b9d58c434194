//! The experiments panel. It plots closed-form results for adjustable parameters and checks them
//! against Monte Carlo runs, any of which can be opened on the stage.
//!
//! A sweep simulates many seeds for each value on the x axis.

use std::rc::Rc;

use gloo::utils::window;
use quorate_core::i18n::{TextKey, render, t};
use quorate_core::{key, msg};
use quorate_course::experiments::{EXPERIMENTS, Experiment, Slider};
use quorate_render::export::svg;
use quorate_render::picture::Theme;
use quorate_render::plot::{
    DESKTOP_WIDTH, ExperimentPlot, PHONE_WIDTH, format_measured, format_value,
};
use quorate_run::sweep::{Sweep, SweepSummary};
use quorate_run::worker_protocol::{FromWorker, ToWorker};
use quorate_session::Intent;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::browser::file_io::save_text;
use crate::context::AppContext;
use crate::search::worker_handle::WorkerHandle;
use crate::widgets::selected_index;

/// Runs per x value.
const RUNS_PER_POINT: u32 = 1_000;

/// The seed of the run that is opened on the stage as an example.
const SAMPLE_SEED: u64 = 1;

/// The index of the x value that is selected at first.
const INITIAL_X_INDEX: usize = 2;

/// Renders the panel, starting with the experiment at index `initial_experiment`.
pub(crate) fn experiments_panel(
    initial_experiment: usize,
    dark: bool,
    context: AppContext,
) -> Html {
    html! { <ExperimentPanel key={initial_experiment} {context} {initial_experiment} {dark} /> }
}

#[derive(Clone, PartialEq, Properties)]
struct ExperimentPanelProps {
    context: AppContext,
    initial_experiment: usize,
    dark: bool,
}

enum Msg {
    SelectExperiment(usize),
    /// Sets the parameter at the given index.
    SetParameter(usize, u32),
    SelectX(u32),
    /// The pointer's x position in client coordinates.
    PointerMoved(i32),
    /// Opens the run with this seed on the stage.
    OpenRun(u64),
    Start,
    TogglePause,
    Stop,
    Worker(FromWorker),
}

struct ExperimentPanel {
    experiment: usize,
    /// The value of each of the experiment's parameters.
    parameters: Vec<u32>,
    selected_x: u32,
    summaries: Vec<SweepSummary>,
    runs: u32,
    /// Present while a sweep is running. The job is sent once the worker reports that it is ready.
    worker: Option<WorkerHandle>,
    paused: bool,
    error: Option<String>,
    figure: NodeRef,
}

impl Component for ExperimentPanel {
    type Message = Msg;
    type Properties = ExperimentPanelProps;

    fn create(ctx: &Context<ExperimentPanel>) -> ExperimentPanel {
        ExperimentPanel::new(ctx.props().initial_experiment)
    }

    fn update(&mut self, ctx: &Context<ExperimentPanel>, msg: Msg) -> bool {
        match msg {
            Msg::SelectExperiment(experiment) => *self = ExperimentPanel::new(experiment),
            Msg::SetParameter(parameter, value) => {
                self.parameters[parameter] = value;
                let range = (self.experiment().x_values)(&self.parameters);
                self.selected_x = self.selected_x.min(range[range.len() - 1]);
                (self.summaries, self.runs, self.error) = (Vec::new(), 0, None);
                // Restart a running sweep with the new parameters.
                if self.worker.take().is_some() {
                    self.start_sweep(ctx);
                }
            }
            Msg::SelectX(selected_x) => self.selected_x = selected_x,
            Msg::PointerMoved(x) => {
                let Some(figure) = self.figure.cast::<Element>() else {
                    return false;
                };
                let bounds = figure.get_bounding_client_rect();
                let fraction = (f64::from(x) - bounds.left()) / bounds.width();
                let selected_x = self.plot_data(ctx, plot_width()).nearest_x(fraction);
                return std::mem::replace(&mut self.selected_x, selected_x) != selected_x;
            }
            Msg::OpenRun(seed) => {
                if let Ok(run) = self.sweep(self.selected_x).scenario(seed) {
                    ctx.props()
                        .context
                        .dispatch(Intent::OpenScenario(Rc::new(run)));
                }
                return false;
            }
            Msg::Start => self.start_sweep(ctx),
            Msg::TogglePause => {
                self.paused = !self.paused;
                let message = if self.paused {
                    ToWorker::Pause
                } else {
                    ToWorker::Resume
                };
                if let Some(worker) = &self.worker {
                    worker.send(&message);
                }
            }
            Msg::Stop => self.worker = None,
            Msg::Worker(message) => self.on_worker_message(message),
        }
        true
    }

    fn view(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let lang = ctx.props().context.lang;
        let theme = if ctx.props().dark {
            Theme::Dark
        } else {
            Theme::Light
        };
        let picture = svg::to_svg(&self.plot_data(ctx, plot_width()).picture(), theme);
        let link = ctx.link();
        let sliders = self.experiment().sliders.iter().enumerate();
        html! {
            <div class="experiments">
                <select data-testid="experiment-picker" aria-label={t(lang, key!("experiment.title"))}
                    onchange={link.callback(|event: Event| Msg::SelectExperiment(selected_index(&event)))}>
                    { for EXPERIMENTS.iter().enumerate().map(|(index, experiment)| html! {
                        <option key={experiment.id} selected={index == self.experiment}>{ t(lang, experiment.question) }</option>
                    }) }
                </select>
                <figure ref={self.figure.clone()} data-testid="experiment-plot" title={t(lang, key!("experiment.chart_hint"))}
                    onpointermove={link.callback(|event: PointerEvent| Msg::PointerMoved(event.client_x()))}
                    onclick={link.callback(|_| Msg::OpenRun(SAMPLE_SEED))}>
                    { Html::from_html_unchecked(picture.into()) }
                </figure>
                <div class="sliders">
                    { for sliders.map(|(index, parameter)| self.slider(ctx, index, parameter)) }
                    { self.x_slider(ctx) }
                </div>
                <div class="runs">{ self.sweep_controls(ctx) }{ self.sample_run_links(ctx) }</div>
                <details class="collapsible">
                    <summary>{ t(lang, key!("experiment.table")) }</summary>
                    { table(&self.plot_data(ctx, DESKTOP_WIDTH)) }
                    { self.download_buttons(ctx) }
                </details>
            </div>
        }
    }
}

/// Returns the plot width. It is narrower on phones, to keep the labels legible.
fn plot_width() -> f64 {
    const PHONE_WIDTH_PX: f64 = 700.0;
    let inner = window().inner_width().ok().and_then(|width| width.as_f64());
    match inner {
        Some(inner) if inner < PHONE_WIDTH_PX => PHONE_WIDTH,
        _ => DESKTOP_WIDTH,
    }
}

impl ExperimentPanel {
    fn new(index: usize) -> ExperimentPanel {
        let experiment = index.min(EXPERIMENTS.len() - 1);
        let sliders = EXPERIMENTS[experiment].sliders.iter();
        let parameters: Vec<u32> = sliders.map(|parameter| parameter.default).collect();
        let range = (EXPERIMENTS[experiment].x_values)(&parameters);
        ExperimentPanel {
            experiment,
            selected_x: range[INITIAL_X_INDEX.min(range.len() - 1)],
            parameters,
            summaries: Vec::new(),
            runs: 0,
            worker: None,
            paused: false,
            error: None,
            figure: NodeRef::default(),
        }
    }

    fn experiment(&self) -> &'static Experiment {
        &EXPERIMENTS[self.experiment]
    }

    fn plot_data(&self, ctx: &Context<ExperimentPanel>, width: f64) -> ExperimentPlot<'_> {
        ExperimentPlot {
            experiment: self.experiment(),
            slider_values: &self.parameters,
            summaries: &self.summaries,
            selected_x: self.selected_x,
            width,
            lang: ctx.props().context.lang,
        }
    }

    fn sweep(&self, x: u32) -> Sweep {
        (self.experiment().simulation.sweep)(&self.parameters, x)
    }

    /// Starts the sweep in a dedicated worker, so that rendering is not blocked.
    fn start_sweep(&mut self, ctx: &Context<ExperimentPanel>) {
        (self.summaries, self.runs, self.paused, self.error) = (Vec::new(), 0, false, None);
        match WorkerHandle::spawn(ctx.link().callback(Msg::Worker)) {
            Ok(worker) => self.worker = Some(worker),
            Err(error) => self.fail(format!("{error:?}")),
        }
    }

    fn on_worker_message(&mut self, message: FromWorker) {
        match (message, &self.worker) {
            (FromWorker::Ready, Some(worker)) => {
                let sweeps = (self.experiment().x_values)(&self.parameters).into_iter();
                let sweeps = sweeps.map(|x| self.sweep(x).encode()).collect();
                worker.send(&ToWorker::Sweep(sweeps, RUNS_PER_POINT));
            }
            (FromWorker::SweepProgress(summaries, runs), Some(_)) => {
                (self.summaries, self.runs) = (summaries, runs);
                if runs >= RUNS_PER_POINT {
                    self.worker = None;
                }
            }
            (FromWorker::Failed(error), _) => self.fail(error),
            _ => {}
        }
    }

    fn fail(&mut self, error: String) {
        (self.worker, self.error) = (None, Some(error));
    }

    fn slider(&self, ctx: &Context<ExperimentPanel>, index: usize, parameter: &Slider) -> Html {
        let name = t(ctx.props().context.lang, parameter.name);
        let slider = SliderView {
            id: parameter.id,
            name,
            range: &[parameter.min, parameter.min + 1, parameter.max],
            value: self.parameters[index],
        };
        slider.draw(ctx, move |value| Msg::SetParameter(index, value))
    }

    /// Renders the slider for the x value, and the values at that point for screen readers.
    fn x_slider(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let (lang, experiment) = (ctx.props().context.lang, self.experiment());
        let range = (experiment.x_values)(&self.parameters);
        let rows = self.plot_data(ctx, DESKTOP_WIDTH).rows();
        let row = rows.into_iter().find(|row| row.x == self.selected_x);
        let slider = SliderView {
            id: "x",
            name: t(lang, experiment.x_label),
            range: &range,
            value: self.selected_x,
        };
        let field =
            |name, value: String| html! { <div><dt>{ t(lang, name) }</dt><dd>{ value }</dd></div> };
        let curves = |values: Vec<f64>| {
            let curves = experiment.curves.iter().zip(values);
            curves.map(|(curve, value)| field(curve.name, format_value(value, experiment.unit)))
        };
        html! {
            <>
                { slider.draw(ctx, Msg::SelectX) }
                { row.map(|row| html! {
                    <dl class="sr-only" data-testid="experiment-values">
                        { row.measured.map(|measured| field(key!("experiment.measured"), format_measured(measured, experiment.unit))) }
                        { for curves(row.curves) }
                    </dl>
                }) }
            </>
        }
    }

    fn sweep_controls(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let lang = ctx.props().context.lang;
        let link = ctx.link();
        if self.worker.is_none() {
            let error = self.error.as_ref().map(|error| {
                let error = msg!("experiment.failed", reason = error.as_str());
                html! { <p role="alert" class="invalid">{ render(&error, lang) }</p> }
            });
            return html! {
                <>
                    { error }
                    <button type="button" class="primary" data-testid="experiment-start" hidden={self.runs >= RUNS_PER_POINT}
                        onclick={link.callback(|_| Msg::Start)}>{ t(lang, key!("experiment.begin")) }</button>
                </>
            };
        }
        let progress = msg!(
            "experiment.progress",
            count = self.runs,
            total = RUNS_PER_POINT
        );
        let pause = if self.paused {
            key!("search.resume")
        } else {
            key!("search.pause")
        };
        html! {
            <div class="actions" data-testid="experiment-progress">
                <progress max={RUNS_PER_POINT.to_string()} value={self.runs.to_string()} aria-label={render(&progress, lang)} />
                <span role="status">{ render(&progress, lang) }</span>
                <button type="button" onclick={link.callback(|_| Msg::TogglePause)}>{ t(lang, pause) }</button>
                <button type="button" onclick={link.callback(|_| Msg::Stop)}>{ t(lang, key!("search.stop")) }</button>
            </div>
        }
    }

    /// Renders links to sample runs for the selected x value.
    fn sample_run_links(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let range = (self.experiment().x_values)(&self.parameters);
        let index = range.iter().position(|x| *x == self.selected_x);
        let summary = index.and_then(|index| self.summaries.get(index));
        let slowest = summary.and_then(|summary| summary.slowest_seed);
        let anomalous = summary.and_then(|summary| summary.anomalous_seed);
        let seeds = [
            ("watch-one", key!("experiment.watch"), Some(SAMPLE_SEED)),
            ("watch-slow", key!("experiment.watch_slow"), slowest),
            ("watch-anomaly", key!("experiment.watch_failure"), anomalous),
        ];
        let watch = |(id, name, seed): (&'static str, TextKey, Option<u64>)| {
            let seed = seed?;
            let onclick = ctx.link().callback(move |_| Msg::OpenRun(seed));
            let name = t(ctx.props().context.lang, name);
            Some(
                html! { <button type="button" key={id} class="link" data-testid={id} {onclick}>{ name }</button> },
            )
        };
        html! { <p class="sample-runs">{ for seeds.into_iter().filter_map(watch) }</p> }
    }

    fn download_buttons(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let lang = ctx.props().context.lang;
        let plot = self.plot_data(ctx, DESKTOP_WIDTH);
        let name = |extension| format!("quorate-{}.{extension}", self.experiment().id);
        let picture = svg::to_svg(&plot.picture(), Theme::Light);
        let save_picture = save(name("svg"), "image/svg+xml", picture);
        let save_table = save(name("csv"), "text/csv", plot.csv());
        html! {
            <div class="actions">
                <button type="button" data-testid="experiment-svg" onclick={save_picture}>{ t(lang, key!("experiment.save_svg")) }</button>
                <button type="button" data-testid="experiment-csv" onclick={save_table}>{ t(lang, key!("experiment.save_csv")) }</button>
            </div>
        }
    }
}

struct SliderView<'a> {
    id: &'static str,
    name: &'a str,
    /// Only the first two values, which give the step, and the last are used.
    range: &'a [u32],
    value: u32,
}

impl SliderView<'_> {
    /// Renders the slider. The plot updates while it is dragged, and the stage when it is released.
    fn draw(
        &self,
        ctx: &Context<ExperimentPanel>,
        on_input: impl Fn(u32) -> Msg + 'static,
    ) -> Html {
        let (first, last) = (self.range[0], self.range[self.range.len() - 1]);
        let step = self.range.get(1).map_or(1, |second| second - first);
        let value = |event: InputEvent| {
            let field: HtmlInputElement = event.target_unchecked_into();
            field.value().parse().unwrap_or_default()
        };
        html! {
            <label class="slider">
                <span>{ self.name }</span><b>{ self.value }</b>
                <input type="range" data-testid={format!("experiment-{}", self.id)} min={first.to_string()} max={last.to_string()}
                    step={step.to_string()} value={self.value.to_string()}
                    oninput={ctx.link().callback(move |event| on_input(value(event)))}
                    onchange={ctx.link().callback(|_| Msg::OpenRun(SAMPLE_SEED))} />
            </label>
        }
    }
}

fn table(plot: &ExperimentPlot<'_>) -> Html {
    let (experiment, lang) = (plot.experiment, plot.lang);
    html! {
        <table>
            <thead><tr>
                <th>{ t(lang, experiment.x_label) }</th>
                { for experiment.curves.iter().map(|curve| html! { <th>{ t(lang, curve.name) }</th> }) }
                <th>{ t(lang, key!("experiment.measured")) }</th>
            </tr></thead>
            <tbody>{ for plot.rows().into_iter().map(|row| html! {
                <tr key={row.x}>
                    <th>{ row.x }</th>
                    { for row.curves.iter().map(|value| html! { <td>{ format_value(*value, experiment.unit) }</td> }) }
                    <td>{ row.measured.map(|measured| format_value(measured.value, experiment.unit)) }</td>
                </tr>
            }) }</tbody>
        </table>
    }
}

fn save(name: String, mime_type: &'static str, text: String) -> Callback<MouseEvent> {
    Callback::from(move |_| {
        // The browser reports failed downloads itself.
        save_text(&name, mime_type, &text).ok();
    })
}
