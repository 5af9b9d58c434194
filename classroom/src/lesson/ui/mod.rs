//! The card of a lesson, and its exercises and challenges.

mod card;
mod challenge;
mod embedded_quiz;
mod exercise;

use quorate_app::app::App;
use quorate_app::app::files::lint_warnings;
use quorate_app::inspector::history_chart::HistoryChart;
use quorate_core::i18n::t;
use quorate_core::key;
use quorate_session::{Session, View};
use yew::prelude::*;

use super::{HISTORY_STEP, StepIndex};
use crate::articles;
use crate::extension::ClassroomSession as _;
use card::LessonCard;

pub(crate) fn card(app: &App) -> Html {
    let session = app.session();
    let scene = app.session().scene();
    let is_visible = session.view() == View::Guided;
    html! {
        <aside class="lesson-card floating left" hidden={!is_visible} aria-label={t(session.lang(), key!("bar.learn"))}>
            if let Some(position) = scene.position.filter(|_| is_visible) {
                <LessonCard position={position.clone()} is_run_unchanged={scene.is_step_unchanged()}
                    awaiting_answer={scene.is_asking()} figure={history_chart(session)}
                    conclusion={articles::ui::conclusion(app)} />
                { lint_warnings(key!("lesson.has_errors"), &position.failed_assertions, session.lang()) }
            }
        </aside>
    }
}

/// Renders the client history so far, in the step that asks about it.
fn history_chart(session: &Session) -> Option<Html> {
    let step = session.scene().position?.built_in_step()?;
    let history = &session.active_run().panels().history;
    (step == StepIndex::from_name(HISTORY_STEP)? && !history.is_empty())
        .then(|| html! { <HistoryChart history={history.to_vec()} /> })
}

/// Renders the goal of a challenge and, in an embedded page, the question.
pub(crate) fn captions(app: &App) -> Html {
    let session = app.session();
    let context = app.context();
    let quiz = session
        .scene()
        .shown_position()
        .filter(|_| session.embedded().is_some());
    let attempt = session.scene().activity.challenge();
    html! {
        <>
            { quiz.map(|position| embedded_quiz::embedded_quiz(position, &context)) }
            { attempt.map(|attempt| challenge::challenge_banner(session, attempt, &context)) }
        </>
    }
}
