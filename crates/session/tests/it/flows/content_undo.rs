//! Undoing a run switch restores the lesson, task or lecture that belonged to the run.

use quorate_session::files::FilesIntent;
use quorate_session::{Intent, LearnIntent};
use serde_json::json;

use super::user::{Visitor, asked};

fn open(visitor: &mut Visitor, file: &str) {
    visitor.wants(Intent::Files(FilesIntent::Read(file.as_bytes().into())));
    assert_eq!(visitor.session.files().error(), None);
}

fn scenario_with_question(name: &str, protocol: &str) -> String {
    let file = json!({
        "version": 2,
        "protocol": protocol,
        "title": {"en": name},
        "question": {
            "ask_at": "500ms",
            "until": "900ms",
            "ask": {"en": format!("Question {name}?")},
            "options": [{"text": {"en": "Yes"}, "right": true}, {"text": {"en": "No"}}],
            "happened": {"en": "Something."},
            "why": {"en": "Because."},
        },
    });
    file.to_string()
}

#[track_caller]
fn assert_shows_question(visitor: &mut Visitor, name: &str, protocol: &str) {
    visitor.learns(LearnIntent::Skip);
    let session = &visitor.session;
    assert_eq!(session.stage().base.protocol, protocol);
    assert_eq!(session.run_name(), name);
    assert_eq!(session.stage().learning.lesson.title.en, name);
    let beat = session
        .stage()
        .learning
        .beat()
        .expect("the file has a question");
    assert_eq!(beat.ask.en, format!("Question {name}?"));
    assert!(session.lesson().is_asking());
}

#[test]
fn undo_after_second_file_restores_run_title_and_question() {
    let mut visitor = asked(&[("view", "explore")]);
    open(&mut visitor, &scenario_with_question("A", "register"));
    open(&mut visitor, &scenario_with_question("B", "raft"));
    assert_shows_question(&mut visitor, "B", "raft");
    visitor.wants(Intent::Undo);
    assert_shows_question(&mut visitor, "A", "register");
    visitor.wants(Intent::Redo);
    assert_shows_question(&mut visitor, "B", "raft");
}

#[test]
fn undo_after_second_task_file_restores_first_task() {
    let file = include_str!("../../../../../static/tasks/02-three-towers.json");
    let mut visitor = asked(&[]);
    open(&mut visitor, &file.replacen("three-towers", "first", 1));
    open(&mut visitor, &file.replacen("three-towers", "second", 1));
    visitor.wants(Intent::Undo);
    assert_eq!(
        visitor.session.stage().mode.exercise().unwrap().task.id,
        "first"
    );
}

#[test]
fn undo_after_second_lecture_restores_first_lecture() {
    let mut visitor = asked(&[("lecture", "quorums"), ("beat", "3")]);
    let first = visitor.session.stage().learning.clone();
    visitor.learns(LearnIntent::Lecture(Some(10)));
    assert_ne!(visitor.session.stage().learning.lecture(), first.lecture());
    visitor.wants(Intent::Undo);
    assert_eq!(visitor.session.stage().learning, first);
}
