//! The Teach page: the lectures and their editor, and assigning and grading homework.

use quorate_app::context::{AppContext, Button};
use quorate_core::i18n::render;
use quorate_core::{key, msg};
use quorate_grader::task;
use quorate_session::{Intent, Session};
use yew::prelude::*;

use super::learn::companion;
use super::thumbnail::outcome_picture;
use super::{ListRow, heading};
use crate::extension::ClassroomSession as _;
use crate::homework::state::grading::GradingIntent;
use crate::lecture;
use crate::lecture::built_in::{self, BuiltInLecture};
use crate::lecture::state::SlideIntent;
use crate::lecture::state::store::{LectureEdit, LectureIntent};

/// The length of a full lecture is rounded up to a multiple of this.
const SLOT_MINUTES: u32 = 5;

pub(super) fn page(session: &Session, context: &AppContext) -> Html {
    html! {
        <>
            { heading(key!("bar.teach"), key!("landing.teach.lead"), context) }
            <div class="lecture-cards">
                { for built_in::all().iter().map(|lecture| lecture_card(lecture, session, context)) }
            </div>
            <div class="landing-columns">
                <div>{ own_lectures(session, context) }{ tools(context) }</div>
                <div>{ assign(session, context) }{ grade(context) }</div>
            </div>
        </>
    }
}

fn lecture_card(built_in: &BuiltInLecture, session: &Session, context: &AppContext) -> Html {
    let BuiltInLecture { id, lecture } = built_in;
    let version = |abridged: Option<u32>| {
        let minutes = abridged.unwrap_or_else(|| lecture.minutes().next_multiple_of(SLOT_MINUTES));
        html! {
            <Button id={format!("lecture-{id}-{minutes}")} class="primary"
                intent={Intent::from(SlideIntent::StartLecture(id, abridged))}>
                { render(&msg!("presentation.minutes", n = minutes), context.lang) }
            </Button>
        }
    };
    let lengths = built_in.abridged_lengths().into_iter().map(Some);
    html! {
        <section key={*id} id={*id} class="landing-card">
            { lecture.pictured_slide().map(outcome_picture) }
            <h3>{ lecture.title.in_lang(context.lang) }</h3>
            <p class="landing-buttons">
                { for lengths.chain([None]).map(version) }
                if let Some(url) = session.plain_page(id) {
                    <a class="handout-link" href={url} target="_blank" data-testid={format!("handout-{id}")}>
                        { context.t(key!("plain.handout")) }
                    </a>
                }
            </p>
        </section>
    }
}

fn own_lectures(session: &Session, context: &AppContext) -> Html {
    let lectures = session.classroom().lectures.lectures();
    let rows = lectures.iter().enumerate().map(|(index, lecture)| {
        let row = ListRow {
            number: index + 1,
            title: lecture.title.in_lang(context.lang),
            ..ListRow::default()
        };
        let edit = LectureIntent::Edit(LectureEdit::SelectLecture(index));
        row.render(format!("user-lecture-{}", index + 1), edit.into())
    });
    let create = LectureIntent::Edit(LectureEdit::New);
    html! {
        <section class="landing-card">
            <h3>{ context.t(key!("landing.teach.own")) }</h3>
            <ol>{ for rows }</ol>
            { lecture::ui::unreadable_notices(&session.classroom().lectures.unreadable(), context) }
            <p class="landing-buttons">
                { context.button("lecture-create", "", key!("lecture.create"), create.into()) }
            </p>
        </section>
    }
}

/// Renders the tools that **Learn** lists beside their lessons.
fn tools(context: &AppContext) -> Html {
    let rows =
        ["majority", "quorum-systems", "performance"].map(|lesson| companion(lesson, context));
    html! {
        <section class="landing-card">
            <h3>{ context.t(key!("landing.teach.tools")) }</h3>
            <ol>{ for rows.into_iter().flatten() }</ol>
        </section>
    }
}

fn assign(session: &Session, context: &AppContext) -> Html {
    let page = session.public_page().split('?').next().unwrap_or_default();
    let link = |task: &task::Task| {
        let url = format!("{page}?task={}", task.id);
        html! { <li key={task.id.clone()}>{ task.title.in_lang(context.lang) }<a href={url.clone()}>{ url }</a></li> }
    };
    html! {
        <section class="landing-card">
            <h3>{ context.t(key!("landing.teach.assign")) }</h3>
            <p class="lead">{ context.t(key!("landing.teach.assign_hint")) }</p>
            <details data-testid="task-links">
                <summary>{ context.t(key!("landing.teach.links")) }</summary>
                <ul class="task-links">{ for task::all().iter().map(link) }</ul>
            </details>
        </section>
    }
}

fn grade(context: &AppContext) -> Html {
    html! {
        <section class="landing-card">
            <h3>{ context.t(key!("grading.title")) }</h3>
            <p class="lead">{ context.t(key!("landing.teach.grade_hint")) }</p>
            { context.button("grading", "", key!("grading.title"), GradingIntent::Open.into()) }
        </section>
    }
}
