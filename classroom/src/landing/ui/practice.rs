//! The Practice page: "Be a node", exam questions, the lessons' exercises, programming tasks and
//! the user's own protocol.

use quorate_app::context::{AppContext, Button};
use quorate_core::key;
use quorate_grader::task;
use quorate_session::{Intent, Session};
use yew::prelude::*;

use super::{ListRow, heading, progress_heading};
use crate::editor::state::ProgramIntent;
use crate::extension::ClassroomSession as _;
use crate::figure::state::{ACCEPTORS, FIGURE_7, FIGURE_8, FigureIntent};
use crate::figure::{GridKind, Question};
use crate::homework::state::progress::ProgressIntent;
use crate::homework::state::task::TaskIntent;
use crate::landing::state::OpenPage;
use crate::lesson;
use crate::lesson::state::LearnIntent;
use crate::practice::PracticeTopic;
use crate::practice::state::PracticeIntent;

/// Up to this lesson, the vote is that of the home screen.
const LAST_LESSON_WITHOUT_ELECTIONS: &str = "partitions";

pub(super) fn page(session: &Session, context: &AppContext) -> Html {
    html! {
        <>
            { heading(key!("bar.practice"), key!("landing.practice.lead"), context) }
            <div class="landing-columns">
                <div>
                    { be_a_node(context) }
                    { exam_questions(context) }
                    { exercises(session, context) }
                </div>
                <div>
                    { tasks(session, context) }
                    <section class="landing-card">
                        <h3>{ context.t(key!("editor.begin")) }</h3>
                        <p class="lead">{ context.t(key!("landing.practice.editor")) }</p>
                        { context.button(
                            "editor-open",
                            "",
                            key!("landing.practice.open_editor"),
                            ProgramIntent::Open.into(),
                        ) }
                    </section>
                </div>
            </div>
        </>
    }
}

fn be_a_node(context: &AppContext) -> Html {
    let first_vote = PracticeIntent::ReviewLesson(LAST_LESSON_WITHOUT_ELECTIONS);
    let round = |topic: PracticeTopic| {
        let label = match topic {
            PracticeTopic::Vote => key!("play.elected_coordinator"),
            _ => topic.name(),
        };
        html! {
            <Button id={format!("practice-{}", topic.id())} intent={Intent::from(PracticeIntent::StartRound(topic))}>
                { context.t(label) }
            </Button>
        }
    };
    html! {
        <section class="landing-card">
            <h3>{ context.t(key!("play.title")) }</h3>
            <p class="lead">{ context.t(key!("play.description")) }</p>
            <p class="landing-buttons">
                { context.button("practice-majority", "", PracticeTopic::Vote.name(), first_vote.into()) }
                { for PracticeTopic::ALL.map(round) }
            </p>
        </section>
    }
}

fn exam_questions(context: &AppContext) -> Html {
    let pose = |id, label, preset, question| {
        context.button(id, "", label, FigureIntent::Pose(preset, question).into())
    };
    let generated = FigureIntent::NewExercise(GridKind::Logs);
    html! {
        <section class="landing-card">
            <h3>{ context.t(key!("figure.library")) }</h3>
            <p class="lead">{ context.t(key!("landing.practice.figures")) }</p>
            <p class="landing-buttons">
                { pose("figures-7", key!("figure.library.7"), FIGURE_7, Question::Electable) }
                { pose("figures-8", key!("figure.library.8"), FIGURE_8, Question::Safe) }
                { pose("figures-paxos", key!("paxos.name"), ACCEPTORS, Question::Chosen) }
                { context.button("figures-exercise", "", key!("figure.library.exercise"), generated.into()) }
            </p>
        </section>
    }
}

fn exercises(session: &Session, context: &AppContext) -> Html {
    let solved = &session.classroom().solved_exercises;
    let lessons = lesson::all().iter().enumerate();
    let rows = lessons
        .filter(|(_, lesson)| lesson.has_exercise())
        .map(|(index, lesson)| {
            let row = ListRow {
                number: lesson.number.into(),
                title: lesson.title.in_lang(context.lang),
                is_done: solved.contains(&lesson.id),
                ..ListRow::default()
            };
            let start = LearnIntent::StartExercise(index);
            row.render(format!("exercise-{}", lesson.id), start.into())
        });
    let title = context.t(key!("landing.practice.exercises"));
    html! {
        <details class="landing-card list-row" id={OpenPage::EXERCISES.target} data-testid="exercises">
            <summary>{ progress_heading(title, solved.count(), rows.clone().count(), context) }</summary>
            <ol>{ for rows }</ol>
        </details>
    }
}

fn tasks(session: &Session, context: &AppContext) -> Html {
    let solved = &session.classroom().solved_tasks;
    let rows = task::all().iter().enumerate().map(|(index, task)| {
        let row = ListRow {
            number: index + 1,
            title: task.title.in_lang(context.lang),
            is_done: solved.contains(&task.id),
            ..ListRow::default()
        };
        row.render(format!("task-{}", task.id), TaskIntent::Start(index).into())
    });
    let done = task::all()
        .iter()
        .filter(|task| solved.contains(&task.id))
        .count();
    html! {
        <section class="landing-card" data-testid="tasks">
            { progress_heading(context.t(key!("library.feature.tasks")), done, task::all().len(), context) }
            <ol>{ for rows }</ol>
            <p class="landing-buttons">
                { context.button("progress-open", "", key!("progress.title"), ProgressIntent::Open.into()) }
            </p>
        </section>
    }
}
