//! The pictures that a step can put beside the stage.

use quorate_app::app::App;
use quorate_app::inspector::history_chart::HistoryChart;
use quorate_core::key;
use yew::prelude::*;

use crate::experiments;
use crate::extension::ClassroomSession as _;

pub(crate) const HISTORY_PANEL: &str = "history";
pub(crate) const PLOT_PANEL: &str = "plot";

/// Renders the panel with this name, if it is one of a step's.
pub(crate) fn panel(app: &App, name: &str) -> Option<Html> {
    let scene = app.session().scene();
    let context = app.context();
    let (title, picture) = match name {
        HISTORY_PANEL => {
            let history = scene.active.panels().history.to_vec();
            let chart = html! { if !history.is_empty() { <HistoryChart {history} /> } };
            (key!("learn.panel.history"), chart)
        }
        PLOT_PANEL => {
            let index = scene.step()?.experiment()?;
            // The panel is there from the start, so that no node moves when the plot appears.
            let plot = if scene.is_plot_due() {
                experiments::ui::default_plot(app, index)
            } else {
                html! { <p class="muted">{ context.t(key!("learn.panel.plot_later")) }</p> }
            };
            (experiments::EXPERIMENTS[index].question, plot)
        }
        _ => return None,
    };
    Some(html! { <section class="step-panel"><h2>{ context.t(title) }</h2>{ picture }</section> })
}
