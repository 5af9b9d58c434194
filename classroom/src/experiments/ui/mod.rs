//! The experiments panel. It plots closed-form results for adjustable parameters and checks them
//! against Monte Carlo runs, any of which can be opened on the stage.
//!
//! A sweep simulates many seeds for each value on the x axis.

mod controls;

use std::rc::Rc;

use quorate_app::app::App;
use quorate_app::browser::prefs;
use quorate_app::context::AppContext;
use quorate_app::widgets::{open_list, selected_index};
use quorate_app::worker::pool::{JobHandle, WorkerPool};
use quorate_core::i18n::t;
use quorate_core::key;
use quorate_render::export::svg;
use quorate_render::picture::Theme;
use quorate_render::plot::{DESKTOP_WIDTH, ExperimentPlot, PHONE_WIDTH};
use quorate_run::sweep::experiment::{Accuracy, Experiment, MonteCarlo};
use quorate_run::sweep::{Sweep, SweepSummary};
use quorate_session::jobs::{Job, JobError, JobOutput, JobResult};
use quorate_session::{Intent, Panel};
use web_sys::Element;
use yew::prelude::*;

use super::state::{ExperimentStart, SAMPLE_SEED};
use crate::experiments::EXPERIMENTS;
use crate::extension::ClassroomSession as _;

pub(crate) fn panel(app: &App) -> Option<Html> {
    let Some(Panel::Extension(_, index)) = app.session().panel() else {
        return None;
    };
    let start = app.session().classroom().experiment_start.clone();
    let start = start.filter(|start| start.index == index);
    // In a narrower panel, the labels of the wide plot would be too small.
    let is_wide = prefs::media_matches(prefs::WIDE_SCREEN_QUERY);
    let plot_width = if is_wide { DESKTOP_WIDTH } else { PHONE_WIDTH };
    Some(html! {
        <ExperimentPanel key={format!("{index} {start:?}")} start={start.clone()} initial_experiment={index}
            context={app.context()} theme={app.picture_theme()} workers={app.workers().clone()} {plot_width} />
    })
}

/// Renders an experiment's exact curve at the default values of its sliders, and marks the cluster's size.
pub(crate) fn default_plot(app: &App, index: usize) -> Html {
    let start = ExperimentStart::default_of(index);
    let experiment = Experiment {
        curves: &EXPERIMENTS[index].curves[..1],
        simulation: MonteCarlo {
            estimate: None,
            ..EXPERIMENTS[index].simulation
        },
        ..EXPERIMENTS[index]
    };
    let nodes = app.session().active_run().panels().cluster.nodes.len() as u32;
    let is_on_axis = experiment.is_x_cluster_size
        && (experiment.x_values)(&start.slider_values).contains(&nodes);
    let plot = ExperimentPlot {
        experiment: &experiment,
        slider_values: &start.slider_values,
        summaries: &[],
        selected_x: if is_on_axis { nodes } else { start.x },
        width: PHONE_WIDTH,
        lang: app.session().lang(),
    };
    let picture = svg::to_svg(&plot.picture(), app.picture_theme());
    html! {
        <figure>
            { Html::from_html_unchecked(picture.into()) }
            <div class="sr-only">{ controls::table(&plot) }</div>
        </figure>
    }
}

/// Runs per x value.
const RUNS_PER_POINT: u32 = 1_000;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ExperimentPanelProps {
    pub context: AppContext,
    /// The index of the experiment to start with.
    pub initial_experiment: usize,
    /// The point that the guide to an article has chosen, in place of the defaults.
    pub start: Option<ExperimentStart>,
    pub theme: Theme,
    pub plot_width: f64,
    pub workers: WorkerPool,
}

pub(crate) enum Msg {
    SelectExperiment(usize),
    /// Sets the parameter at the given index.
    SetParameter(usize, u32),
    SelectX(u32),
    /// The pointer's x position in client coordinates.
    PointerMoved(i32),
    /// Opens the run with this seed on the stage.
    OpenRun(u64),
    /// Starts a sweep, or stops the one that is running.
    ToggleSweep,
    SliceEnded(Box<JobResult>),
}

pub(crate) struct ExperimentPanel {
    /// It has the curves that articles claim only if it was opened from the guide to one.
    experiment: Experiment,
    /// The value of each of the experiment's parameters.
    parameters: Vec<u32>,
    selected_x: u32,
    /// The simulation results for each x value.
    summaries: Vec<SweepSummary>,
    /// The number of simulation runs completed so far for each x value.
    runs: u32,
    /// Present while a sweep is running.
    job: Option<JobHandle>,
    error: Option<String>,
    /// The element that contains the plot.
    figure: NodeRef,
}

impl Component for ExperimentPanel {
    type Message = Msg;
    type Properties = ExperimentPanelProps;

    fn create(ctx: &Context<ExperimentPanel>) -> ExperimentPanel {
        let mut panel = ExperimentPanel::new(ctx.props().initial_experiment);
        if let Some(start) = &ctx.props().start {
            (panel.parameters, panel.selected_x) = (start.slider_values.clone(), start.x);
            panel.experiment.curves = EXPERIMENTS[start.index].curves;
        }
        panel
    }

    fn update(&mut self, ctx: &Context<ExperimentPanel>, msg: Msg) -> bool {
        match msg {
            Msg::SelectExperiment(experiment) => {
                *self = ExperimentPanel::new(experiment);
                ctx.link().send_message(Msg::OpenRun(SAMPLE_SEED));
            }
            Msg::SetParameter(parameter, value) => {
                self.parameters[parameter] = value;
                for index in 0..self.parameters.len() {
                    let max = self.experiment.slider_max(index, &self.parameters);
                    self.parameters[index] = self.parameters[index].min(max);
                }
                let range = (self.experiment.x_values)(&self.parameters);
                self.selected_x = self.selected_x.min(range[range.len() - 1]);
                (self.summaries, self.runs, self.error) = (Vec::new(), 0, None);
                // Restart a running sweep with the new parameters.
                if self.job.take().is_some() {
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
                let selected_x = self
                    .plot_data(ctx, ctx.props().plot_width)
                    .nearest_x(fraction);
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
            Msg::ToggleSweep if self.job.is_some() => self.job = None,
            Msg::ToggleSweep => self.start_sweep(ctx),
            Msg::SliceEnded(result) => self.on_slice_ended(*result),
        }
        true
    }

    fn view(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let lang = ctx.props().context.lang;
        let theme = ctx.props().theme;
        let picture = svg::to_svg(
            &self.plot_data(ctx, ctx.props().plot_width).picture(),
            theme,
        );
        let link = ctx.link();
        let sliders = self.experiment.sliders.iter().enumerate();
        html! {
            <div class="experiments">
                <select data-testid="experiment-picker" aria-label={t(lang, key!("experiment.title"))} onkeydown={open_list}
                    onchange={link.callback(|event: Event| Msg::SelectExperiment(selected_index(&event)))}>
                    { for EXPERIMENTS.iter().map(|experiment| html! {
                        <option key={experiment.id} selected={experiment.id == self.experiment.id}>
                            { t(lang, experiment.question) }
                        </option>
                    }) }
                </select>
                <figure ref={self.figure.clone()} data-testid="experiment-plot"
                    title={t(lang, key!("experiment.chart_hint"))}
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
                    { controls::table(&self.plot_data(ctx, DESKTOP_WIDTH)) }
                    { self.download_buttons(ctx) }
                </details>
            </div>
        }
    }
}

impl ExperimentPanel {
    fn new(index: usize) -> ExperimentPanel {
        let start = ExperimentStart::default_of(index.min(EXPERIMENTS.len() - 1));
        let curves = EXPERIMENTS[start.index].curves;
        let unclaimed = curves.partition_point(|curve| curve.accuracy != Accuracy::Claimed);
        ExperimentPanel {
            experiment: Experiment {
                curves: &curves[..unclaimed],
                ..EXPERIMENTS[start.index]
            },
            selected_x: start.x,
            parameters: start.slider_values,
            summaries: Vec::new(),
            runs: 0,
            job: None,
            error: None,
            figure: NodeRef::default(),
        }
    }

    fn plot_data(&self, ctx: &Context<ExperimentPanel>, width: f64) -> ExperimentPlot<'_> {
        ExperimentPlot {
            experiment: &self.experiment,
            slider_values: &self.parameters,
            summaries: &self.summaries,
            selected_x: self.selected_x,
            width,
            lang: ctx.props().context.lang,
        }
    }

    fn sweep(&self, x: u32) -> Sweep {
        (self.experiment.simulation.sweep)(&self.parameters, x)
    }

    fn start_sweep(&mut self, ctx: &Context<ExperimentPanel>) {
        (self.summaries, self.runs, self.error) = (Vec::new(), 0, None);
        let x_values = (self.experiment.x_values)(&self.parameters).into_iter();
        let sweeps = x_values.map(|x| self.sweep(x).encode()).collect();
        let job = Box::new(Job::Sweep(sweeps, RUNS_PER_POINT));
        let on_result = ctx
            .link()
            .callback(|result| Msg::SliceEnded(Box::new(result)));
        self.job = Some(ctx.props().workers.start(job, on_result));
    }

    fn on_slice_ended(&mut self, result: JobResult) {
        match result {
            Ok(JobOutput::Sweep(report)) => {
                (self.summaries, self.runs) = (report.summaries, report.runs);
                if report.is_done {
                    self.job = None;
                }
                self.job.iter().for_each(JobHandle::resume);
            }
            Ok(_) => unreachable!("the panel starts only sweeps"),
            Err(JobError { cause, .. }) => (self.job, self.error) = (None, Some(cause)),
        }
    }
}
