//! Undoing a run switch restores the lesson, task or lecture that belonged to the run.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::built_in::{self, BuiltInLecture};
use quorate_classroom::lecture::state::SlideIntent;
use quorate_classroom::lesson::state::LearnIntent;
use quorate_session::files::FilesIntent;
use quorate_session::{Intent, View};
use serde_json::json;

use super::student::Student as _;
use super::user::{TestUser, open_example_run, open_with_query};

fn open(user: &mut TestUser, file: &str) {
    user.dispatch(Intent::Files(FilesIntent::Read(
        "file.json".into(),
        file.as_bytes().into(),
    )));
    assert_eq!(user.session.files().error(), None);
}

fn scenario_with_question(name: &str, protocol: &str) -> String {
    let file = json!({
        "version": 2,
        "protocol": protocol,
        "title": {"en": name},
        "question": {
            "ask_at": "500ms",
            "until": "900ms",
            "prompt": {"en": format!("Question {name}?")},
            "options": [{"text": {"en": "Yes"}, "correct": true}, {"text": {"en": "No"}}],
            "outcome": {"en": "Something."},
            "explanation": {"en": "Because."},
        },
    });
    file.to_string()
}

#[track_caller]
fn assert_shows_question(user: &mut TestUser, name: &str, protocol: &str) {
    user.dispatch_learn(LearnIntent::Skip);
    let session = &user.session;
    assert_eq!(session.active_run().initial_scenario().protocol, protocol);
    assert_eq!(session.run_name(), name);
    assert_eq!(
        session
            .scene()
            .position
            .expect("a lesson is open")
            .lesson
            .title
            .en,
        name
    );
    let step = session.scene().step().expect("the file has a question");
    assert_eq!(step.question.prompt.en, format!("Question {name}?"));
    assert!(session.active_run().is_asking());
}

#[test]
fn undo_after_second_file_restores_run_title_and_question() {
    let mut user = open_example_run();
    open(&mut user, &scenario_with_question("A", "register"));
    open(&mut user, &scenario_with_question("B", "raft"));
    assert_shows_question(&mut user, "B", "raft");
    user.dispatch(Intent::Undo);
    assert_shows_question(&mut user, "A", "register");
    user.dispatch(Intent::Redo);
    assert_shows_question(&mut user, "B", "raft");
}

#[test]
fn undo_after_second_task_file_restores_first_task() {
    let file = include_str!("../../../../static/tasks/02-replication.json");
    let mut user = open_with_query(&[]);
    open(&mut user, &file.replacen("replication", "first", 1));
    open(&mut user, &file.replacen("replication", "second", 1));
    user.dispatch(Intent::Undo);
    assert_eq!(
        user.session.scene().activity.task().unwrap().task.id,
        "first"
    );
}

#[test]
fn undo_after_second_lecture_restores_first_lecture() {
    let mut user = open_with_query(&[("lecture", "quorums"), ("step", "3")]);
    let first = user.session.scene().position.unwrap().clone();
    user.dispatch(SlideIntent::StartLecture("quorums", Some(10)).into());
    assert_ne!(
        user.session.scene().position.unwrap().lecture(),
        first.lecture()
    );
    user.dispatch(Intent::Undo);
    assert_eq!(*user.session.scene().position.unwrap(), first);
}

#[test]
fn undo_to_any_slide_leaves_no_empty_learn_view() {
    for BuiltInLecture { id, lecture } in built_in::all() {
        for slide in 1..=lecture.slides.len() {
            let step = slide.to_string();
            let mut user = open_with_query(&[("lecture", id), ("step", &step)]);
            user.dispatch_learn(LearnIntent::Resume);
            user.dispatch(Intent::View(View::Guided));
            user.dispatch(Intent::Undo);
            let has_lesson = user.session.scene().position.is_some();
            assert_eq!(
                user.session.view() == View::Guided,
                has_lesson,
                "{id}, slide {slide}"
            );
        }
    }
}
