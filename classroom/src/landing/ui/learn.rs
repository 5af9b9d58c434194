//! The Learn page: the units with their lessons, the overlap proof, the experiments and the five articles.

use quorate_app::context::{AppContext, Button};
use quorate_app::widgets::icons::{Icon, outline_icon};
use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, msg};
use quorate_session::{Intent, Session};
use yew::prelude::*;

use super::thumbnail::outcome_picture;
use super::{ListRow, heading, progress_heading};
use crate::articles::ARTICLES;
use crate::experiments::state::ExperimentIntent;
use crate::extension::ClassroomSession as _;
use crate::landing::state::{OpenPage, Page};
use crate::lesson::staging::Staging;
use crate::lesson::state::LearnIntent;
use crate::lesson::units::{UNITS, Unit};
use crate::lesson::{self, StepIndex};
use crate::overlap::state::IntersectionIntent;

/// The id of the list of articles, which is below the lessons.
const ARTICLES_ID: &str = "five-articles";

pub(super) fn page(session: &Session, context: &AppContext) -> Html {
    let lang = context.lang;
    let articles = ARTICLES.iter().map(|article| {
        let page = Page::Article(article.number);
        let title = format!("{} · {}", page.title(lang), article.title.in_lang(lang));
        let row = ListRow {
            number: article.number.into(),
            title: &title,
            detail: Some(article.summary.in_lang(lang)),
            ..ListRow::default()
        };
        row.render(page.name(), page.into())
    });
    html! {
        <>
            { heading(key!("bar.learn"), key!("landing.learn.lead"), context) }
            <p class="landing-buttons">
                { continue_button(session, context) }
                <Button id="articles"
                    intent={Intent::from(OpenPage { page: Page::Learn, target: Some(ARTICLES_ID) })}>
                    { context.t(key!("landing.articles")) }
                </Button>
            </p>
            { for UNITS.iter().map(|unit| unit_section(unit, session, context)) }
            <section class="landing-card" id={ARTICLES_ID}>
                <h3>{ context.t(key!("landing.articles")) }</h3>
                <p class="lead">{ context.t(key!("landing.articles.lead")) }</p>
                <ol>{ for articles }</ol>
            </section>
        </>
    }
}

fn continue_button(session: &Session, context: &AppContext) -> Html {
    let position = session.classroom().course_place();
    let n = u32::from(position.lesson.number);
    let title = position.lesson.title.in_lang(context.lang);
    let label = if position.step_index == 0 && position.answer.is_none() {
        msg!("landing.learn.start", n = n, title = title)
    } else {
        msg!("landing.learn.continue", n = n, title = title)
    };
    html! {
        <Button id="learn-continue" class="primary" intent={Intent::from(LearnIntent::Resume)}>
            { render(&label, context.lang) }
        </Button>
    }
}

fn unit_section(unit: &Unit, session: &Session, context: &AppContext) -> Html {
    let completed = &session.classroom().completed_lessons;
    let lang = context.lang;
    let current = session.classroom().course_place().lesson.built_in_index();
    let lessons = lesson::all().iter().enumerate();
    let lessons = lessons.filter(|(_, lesson)| unit.lessons.contains(&lesson.id));
    let rows = lessons.flat_map(|(index, lesson)| {
        let row = ListRow {
            number: lesson.number.into(),
            title: lesson.title.in_lang(lang),
            detail: Some(lesson.objective.in_lang(lang)),
            is_done: completed.contains(&lesson.id),
            is_current: current == Some(index),
        };
        let start = LearnIntent::GoTo(StepIndex {
            lesson: index,
            step: 0,
        });
        let row = row.render(format!("lesson-{}", lesson.id), start.into());
        [row].into_iter().chain(companion(&lesson.id, context))
    });
    let done = unit.lessons.iter().filter(|id| completed.contains(id));
    html! {
        <section class="landing-card unit">
            <div>
                { progress_heading(unit.title.in_lang(lang), done.count(), unit.lessons.len(), context) }
                { unit_picture(unit) }
            </div>
            <ol>{ for rows }</ol>
        </section>
    }
}

fn unit_picture(unit: &Unit) -> Option<Html> {
    let index = StepIndex::from_name(&unit.picture)?;
    let lesson = &lesson::all()[index.lesson];
    Some(outcome_picture(Staging::in_lesson(lesson, index.step()?)))
}

/// Renders the interactive tool that is listed after this lesson, if there is one.
pub(super) fn companion(lesson_id: &str, context: &AppContext) -> Option<Html> {
    let row = |id: &'static str, icon, title: TextKey, detail: TextKey, intent: Intent| {
        html! {
            <li key={id}>
                <Button {id} class="lesson" {intent}>
                    { outline_icon(icon) }<span>{ context.t(title) }<small>{ context.t(detail) }</small></span>
                </Button>
            </li>
        }
    };
    match lesson_id {
        "majority" => Some(row(
            "intersection-open",
            Icon::Intersection,
            key!("intersection.title"),
            key!("landing.learn.overlap"),
            IntersectionIntent::OpenTutorial.into(),
        )),
        "quorum-systems" => Some(row(
            "design-open",
            Icon::Intersection,
            key!("intersection.rules.heading"),
            key!("landing.learn.design"),
            IntersectionIntent::OpenDesign.into(),
        )),
        "performance" => Some(row(
            "experiments-open",
            Icon::Chart,
            key!("experiment.title"),
            key!("experiment.hint"),
            ExperimentIntent::Open.into(),
        )),
        _ => None,
    }
}
