//! The card of a lesson, and its exercises and challenges.

mod card;
mod challenge;
mod embedded_quiz;
mod exercise;
pub(crate) mod panels;
mod reading;

use quorate_app::app::App;
use quorate_app::app::files::lint_warnings;
use quorate_core::i18n::render_capitalized;
use quorate_core::i18n::t;
use quorate_core::key;
use quorate_session::{Intent, View};
use yew::prelude::*;

use crate::articles;
use crate::extension::ClassroomSession as _;
use card::LessonCard;

/// Describes the last event while playback rests between two captions, neither of which describes the stage.
fn stepped_event(app: &App) -> Option<String> {
    let session = app.session();
    let active = session.active_run();
    if active.is_playing() || !session.scene().is_between_stops(session.presets()) {
        return None;
    }
    let event = quorate_view::diagram::last_event(active.run())?;
    Some(render_capitalized(&event.description, session.lang()))
}

pub(crate) fn card(app: &App) -> Html {
    let session = app.session();
    let scene = app.session().scene();
    let is_visible = session.view() == View::Guided;
    html! {
        <aside class="lesson-card floating left" hidden={!is_visible} aria-label={t(session.lang(), key!("bar.learn"))}>
            if let Some(position) = scene.position.filter(|_| is_visible) {
                <LessonCard position={position.clone()}
                    content={scene.card_content()} can_go_back={scene.previous_card_stop(session.presets()).is_some()}
                    is_resting={scene.has_card_captions() && !session.active_run().is_playing()}
                    is_between_stops={scene.is_between_stops(session.presets())} stepped_event={stepped_event(app)}
                    conclusion={articles::ui::conclusion(app)} />
                { lint_warnings(key!("lesson.has_errors"), &position.failed_assertions, session.lang()) }
                { reading::scroll_arrow() }
            }
        </aside>
    }
}

/// Renders the way back from a trial, the goal of a challenge and, in an embedded page, the question.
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
            if session.scene().is_trial() && session.view() == View::Explore {
                <p class="way-back">
                    { context.button("trial-leave", "link", key!("exercise.back"), Intent::View(View::Guided)) }
                </p>
            }
            { quiz.map(|position| embedded_quiz::embedded_quiz(position, &context)) }
            { attempt.map(|attempt| challenge::challenge_banner(session, attempt, &context)) }
        </>
    }
}
