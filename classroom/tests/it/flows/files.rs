//! Opening user-written scenario and lesson files, and the warnings shown to their authors.

use std::rc::Rc;

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::state::SlideIntent;
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_run::catalog;
use quorate_session::files::FilesIntent;
use quorate_session::{BrowserEffect, Intent, PresentIntent, View};

use crate::flows::student::Student as _;
use crate::flows::user::{Launch, TestUser, launch, open_example_run, open_with_query};

/// Warnings are for the author. Students, who load the lesson through a URL, do not see them.
#[test]
fn lint_warnings_appear_only_for_locally_opened_lessons() {
    let file = include_str!("../../../../static/lessons/02-majority.json");
    let start = file
        .find("\"ask_at\": ")
        .expect("the lesson has a question")
        + "\"ask_at\": ".len();
    let end = start + file[start..].find(',').expect("another field follows");
    let file = format!("{}420{}", &file[..start], &file[end..]);
    for (query, expected_toast) in [
        (&[][..], Some(key!("file.bare_microseconds"))),
        (&[("lesson", "course/week-2.json")], None),
    ] {
        let mut user = open_with_query(query);
        user.dispatch(Intent::Files(FilesIntent::Read(
            "file.json".into(),
            file.as_bytes().into(),
        )));
        assert_eq!(
            user.toast_key()
                .filter(|key| key.name().starts_with("file.")),
            expected_toast
        );
    }
}

/// This test also checks that an out-of-range step in the URL is clamped.
#[test]
fn fetched_lesson_resolves_next_file_and_reports_false_assertions() {
    let file = include_str!("../../../../static/lessons/02-majority.json");
    let file = file.replacen("\"number\"", "\"next\": \"week-3.json\", \"number\"", 1);
    let with_false_assertion = file.replacen("\"committed\"", "\"blocked\"", 1);
    assert_ne!(file, with_false_assertion);
    for (file, assertions_hold) in [(file, true), (with_false_assertion, false)] {
        let mut user = open_with_query(&[("lesson", "course/week-2.json"), ("step", "99")]);
        user.dispatch(Intent::Files(FilesIntent::Read(
            "file.json".into(),
            file.as_bytes().into(),
        )));
        let lesson = &user.session.scene().position.unwrap().lesson;
        assert_eq!(user.step_index(), lesson.steps.len() - 1);
        assert_eq!(lesson.next.as_deref(), Some("course/week-3.json"));
        assert_eq!(
            user.session
                .scene()
                .position
                .unwrap()
                .failed_assertions
                .is_empty(),
            assertions_hold
        );
    }
}

#[test]
fn link_to_step_loads_whole_lesson_file() {
    let file = include_str!("../../../../static/lessons/02-majority.json");
    let file = file.replacen("majority", "week-2", 1);
    let complete_fetch = |user: &mut TestUser| {
        let fetch = BrowserEffect::Fetch("course/week-2.json".to_owned());
        assert!(user.effects.contains(&fetch));
        user.dispatch(Intent::Files(FilesIntent::Read(
            "file.json".into(),
            file.as_bytes().into(),
        )));
    };
    let lesson = ("lesson", "course/week-2.json");
    let mut student = open_with_query(&[lesson]);
    complete_fetch(&mut student);
    student.dispatch(SlideIntent::GoToSlide(1).into());
    let link = student.session.link();
    assert!(
        link.contains("?lesson=course/week-2.json&step=2#"),
        "{link}"
    );

    let mut recipient = Launch {
        query: &[lesson, ("step", "2")],
        link: Some(&link),
        ..launch()
    }
    .open();
    complete_fetch(&mut recipient);
    assert_eq!(recipient.session.scene().position.unwrap().step_index, 1);

    // After switching to another run, links no longer refer to the lesson file.
    recipient.dispatch(Intent::OpenScenario(Rc::new(catalog::default_scenario())));
    assert!(!recipient.session.link().contains("lesson="));
}

#[test]
fn scenario_file_narration_is_played_and_shared() {
    let file = r#"{"version": 2, "protocol": "register", "title": {"en": "Mine"},
        "captions": [{"at": "200ms", "en": "Look"}, {"at": "400ms", "en": "There"}]}"#;
    let mut user = open_example_run();
    let read = FilesIntent::Read("file.json".into(), file.as_bytes().into());
    user.dispatch(Intent::Files(read));
    assert_eq!(user.session.run_name(), "Mine");
    // Each click advances by one caption.
    user.dispatch(Intent::View(View::Present));
    for caption_ms in [200, 400] {
        user.dispatch(Intent::Present(PresentIntent::Forward));
        user.wait_for("the caption", |session| !session.active_run().is_playing());
        assert!(user.now() >= Micros::from_millis(caption_ms));
    }
    let link = user.link();
    let recipient = Launch {
        link: Some(&link),
        ..launch()
    };
    assert_eq!(recipient.open().session.run_name(), "Mine");
    // An invalid file shows an error and changes nothing.
    let before = user.hash();
    let invalid = FilesIntent::Read(
        "file.json".into(),
        b"{\"version\": 2, \"protocol\": \"rafft\"}"
            .as_slice()
            .into(),
    );
    user.dispatch(Intent::Files(invalid));
    assert_eq!(user.toast_key(), Some(key!("file.rejected")));
    assert_eq!(user.hash(), before);
}

#[test]
fn reload_keeps_the_question_of_an_opened_file_when_the_url_names_a_built_in_lesson() {
    let query = &[("lesson", "partitions")];
    let mut user = open_with_query(query);
    let file = include_bytes!("../../../../static/lessons/02-majority.json");
    user.dispatch(Intent::Files(FilesIntent::Read(
        "file.json".into(),
        file.as_slice().into(),
    )));
    let saved = user.session.save_state(0.0);
    let link = saved.link.clone();
    let reloaded = Launch {
        query,
        link: Some(&link),
        saved_state: Some(saved),
        ..launch()
    }
    .open();
    let question = |user: &TestUser| user.session.scene().step().unwrap().question.prompt.clone();
    assert_eq!(question(&reloaded), question(&user));
    assert_eq!(reloaded.hash(), user.hash());
}
