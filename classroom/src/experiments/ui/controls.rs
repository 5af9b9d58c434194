//! The sliders, simulation controls, table and download buttons of the experiments panel.

use quorate_app::browser::dom;
use quorate_app::browser::file_io::save_text;
use quorate_app::widgets::field_value;
use quorate_core::i18n::{TextKey, render, t};
use quorate_core::{key, msg};
use quorate_render::export::svg;
use quorate_render::picture::Theme;
use quorate_render::plot::{DESKTOP_WIDTH, ExperimentPlot, format_measured, format_value};
use quorate_run::sweep::experiment::Slider;
use web_sys::Element;
use yew::prelude::*;

use super::{ExperimentPanel, Msg, RUNS_PER_POINT, SAMPLE_SEED};

impl ExperimentPanel {
    pub(super) fn slider(
        &self,
        ctx: &Context<ExperimentPanel>,
        index: usize,
        parameter: &Slider,
    ) -> Html {
        let name = t(ctx.props().context.lang, parameter.name);
        let max = self.experiment.slider_max(index, &self.parameters);
        let slider = SliderView {
            id: parameter.id,
            name,
            range: &[parameter.min, parameter.min + 1, max],
            value: self.parameters[index],
        };
        slider.draw(ctx, move |value| Msg::SetParameter(index, value))
    }

    /// Renders the slider for the x value, and the values at that point for screen readers.
    pub(super) fn x_slider(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let lang = ctx.props().context.lang;
        let experiment = &self.experiment;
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
                        { row.measured.map(|measured| field(
                            key!("experiment.measured"),
                            format_measured(measured, experiment.unit),
                        )) }
                        { for curves(row.curves) }
                    </dl>
                }) }
            </>
        }
    }

    pub(super) fn sweep_controls(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let lang = ctx.props().context.lang;
        let link = ctx.link();
        if self.experiment.simulation.estimate.is_none() {
            return html! { <span class="muted">{ t(lang, key!("experiment.not_simulated")) }</span> };
        }
        let is_running = self.job.is_some();
        let (class, label) = if is_running {
            ("", key!("search.stop"))
        } else {
            ("primary", key!("experiment.begin"))
        };
        let result = match &self.error {
            Some(error) => Some(msg!("experiment.failed", reason = error.as_str())),
            None if is_running || self.runs == 0 => None,
            None => Some(msg!("experiment.done", count = self.runs)),
        };
        // One button starts and stops, so that it keeps the focus. Only the end is announced.
        html! {
            <>
                <button type="button" {class} data-testid="experiment-start"
                    onclick={link.callback(|_| Msg::ToggleSweep)}>{ t(lang, label) }</button>
                <progress data-testid="experiment-progress" hidden={!is_running} max={RUNS_PER_POINT.to_string()}
                    value={self.runs.to_string()} aria-label={t(lang, key!("experiment.begin"))} />
                <span role="status" class="muted">{ result.map(|result| render(&result, lang)) }</span>
            </>
        }
    }

    /// Renders links to sample runs for the selected x value.
    pub(super) fn sample_run_links(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let range = (self.experiment.x_values)(&self.parameters);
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
            let onclick = ctx.link().callback(move |_| {
                // On a phone, the stage is below the panel.
                dom::query::<Element>(".stage").inspect(|it| it.scroll_into_view_with_bool(false));
                Msg::OpenRun(seed)
            });
            let name = t(ctx.props().context.lang, name);
            Some(
                html! { <button type="button" key={id} class="link" data-testid={id} {onclick}>{ name }</button> },
            )
        };
        html! { <p class="sample-runs">{ for seeds.into_iter().filter_map(watch) }</p> }
    }

    pub(super) fn download_buttons(&self, ctx: &Context<ExperimentPanel>) -> Html {
        let lang = ctx.props().context.lang;
        let plot = self.plot_data(ctx, DESKTOP_WIDTH);
        let name = |extension| format!("quorate-{}.{extension}", self.experiment.id);
        let picture = svg::to_svg(&plot.picture(), Theme::Light);
        let save_picture = save(name("svg"), "image/svg+xml", picture);
        let save_table = save(name("csv"), "text/csv", plot.csv());
        html! {
            <div class="actions">
                <button type="button" data-testid="experiment-svg" onclick={save_picture}>
                    { t(lang, key!("experiment.save_svg")) }
                </button>
                <button type="button" data-testid="experiment-csv" onclick={save_table}>
                    { t(lang, key!("experiment.save_csv")) }
                </button>
            </div>
        }
    }
}

struct SliderView<'a> {
    id: &'static str,
    name: &'a str,
    /// The slider's evenly spaced values. Only the first two, which give the step, and the last are
    /// read.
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
        let value = |event: InputEvent| field_value(&event).parse().unwrap_or_default();
        html! {
            <label class="slider">
                <span>{ self.name }</span><b>{ self.value }</b>
                <input type="range" data-testid={format!("experiment-{}", self.id)} min={first.to_string()}
                    max={last.to_string()} step={step.to_string()} value={self.value.to_string()}
                    oninput={ctx.link().callback(move |event| on_input(value(event)))}
                    onchange={ctx.link().callback(|_| Msg::OpenRun(SAMPLE_SEED))} />
            </label>
        }
    }
}

pub(super) fn table(plot: &ExperimentPlot<'_>) -> Html {
    let experiment = plot.experiment;
    let lang = plot.lang;
    let is_simulated = experiment.simulation.estimate.is_some();
    html! {
        <table>
            <thead><tr>
                <th>{ t(lang, experiment.x_label) }</th>
                { for experiment.curves.iter().map(|curve| html! { <th>{ t(lang, curve.name) }</th> }) }
                if is_simulated {
                    <th>{ t(lang, key!("experiment.measured")) }</th>
                }
            </tr></thead>
            <tbody>{ for plot.rows().into_iter().map(|row| html! {
                <tr key={row.x}>
                    <th>{ row.x }</th>
                    { for row.curves.iter().map(|value| html! { <td>{ format_value(*value, experiment.unit) }</td> }) }
                    if is_simulated {
                        <td>{ row.measured.map(|measured| format_measured(measured, experiment.unit)) }</td>
                    }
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
