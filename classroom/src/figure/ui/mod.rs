//! A figure of logs or acceptors: its picture on the stage, the inputs that edit it, and the
//! questions about it.
//!
//! See [`super::state`] for the terms.

mod inputs;
mod questions;
mod stage;

use quorate_app::app::App;
use quorate_app::context::Button;
use quorate_app::shell::SentenceView;
use quorate_core::i18n::{render, render_capitalized};
use quorate_core::key;
use quorate_session::{Intent, PointerMode, View};
use quorate_view::outcome::Severity;
use quorate_view::status::{LineText, StatusText};
use yew::prelude::*;

use crate::extension::ClassroomSession as _;
use crate::figure::GridKind;
use crate::figure::state::FigureIntent;
use inputs::LogInputs;
use stage::FigureStage;

pub(crate) fn stage(app: &App) -> Option<Html> {
    let figure = app.session().scene().figure()?;
    Some(html! { <FigureStage figure={figure.clone()} /> })
}

/// Renders inputs over the logs of a live run. Typing into them starts a figure.
pub(crate) fn log_inputs(app: &App) -> Option<Html> {
    let session = app.session();
    let active = app.session().active_run();
    if session.view() != View::Explore
        || session.embedded().is_some()
        || active.pointer() != PointerMode::Select
    {
        return None;
    }
    let grid = session.scene().editable_logs()?;
    Some(html! { <LogInputs {grid} /> })
}

/// Renders a figure's questions in place of the guarantees, of which none is tested until its run starts.
pub(crate) fn check_tab(app: &App, guarantees: Html) -> Html {
    let session = app.session();
    html! {
        <>
            if session.scene().figure().is_none() { { guarantees } }
            { questions::questions(session, &app.context()) }
        </>
    }
}

/// Renders the open question or its answer in place of the run's sentence.
pub(crate) fn status(app: &App) -> Option<Html> {
    let session = app.session();
    let figure = session.scene().figure()?;
    let lang = session.lang();
    let text = StatusText {
        lines: vec![LineText {
            severity: Severity::Neutral,
            headline: render_capitalized(&figure.headline(), lang),
            body: String::new(),
        }],
        remarks: Some(render(&figure.hint(), lang)),
        advice: None,
    };
    let class = classes!(
        "sentence-row",
        "passage",
        figure.error.as_ref().map(|_| "with-error")
    );
    Some(html! { <div {class} tabindex="-1"><SentenceView {text} /></div> })
}

/// Renders the way back from a run to the figure that it was started from.
pub(crate) fn origin_bar(app: &App) -> Option<Html> {
    let session = app.session();
    let context = app.context();
    let origin = session
        .scene()
        .origin
        .filter(|_| session.embedded().is_none())?;
    let label = match origin.grid().kind() {
        GridKind::Logs => key!("figure.back_to_logs"),
        GridKind::Acceptors => key!("figure.back_to_acceptors"),
    };
    Some(html! {
        <p class="figure-origin">
            <Button id="figure-back" class="small" intent={Intent::from(FigureIntent::Back)}>
                { context.t(label) }
            </Button>
            if let Some(warning) = origin.run_warning() {
                <span class="figure-error" data-testid="figure-warning">{ render(&warning, context.lang) }</span>
            }
        </p>
    })
}
