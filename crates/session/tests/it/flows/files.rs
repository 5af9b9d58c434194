//! Opening user-written scenario and lesson files, and the warnings shown to their authors.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_session::files::FilesIntent;
use quorate_session::{Effect, Intent, LearnIntent, View};
use quorate_sim::scenario::catalog;

use crate::flows::user::{Visitor, Way, asked};

/// Students, who load the lesson through a URL, see no warnings.
#[test]
fn whoever_opens_a_lesson_of_their_own_hears_of_slips() {
    let file = include_str!("../../../../../static/lessons/02-majority.json");
    let at = file
        .find("\"ask_at\": ")
        .expect("the lesson has a question")
        + "\"ask_at\": ".len();
    let end = at + file[at..].find(',').expect("another field follows");
    let file = format!("{}420{}", &file[..at], &file[end..]);
    for (query, notice) in [
        (&[][..], Some(key!("file.micros"))),
        (&[("lesson", "course/week-2.json")], None),
    ] {
        let mut visitor = asked(query);
        visitor.wants(Intent::Files(FilesIntent::Read(file.as_bytes().into())));
        assert_eq!(
            visitor.notice().filter(|it| it.name().starts_with("file.")),
            notice
        );
    }
}

/// Also checks that an out-of-range step in the URL is clamped.
#[test]
fn a_course_goes_on_from_file_to_file_and_tells_what_is_wrong_in_it() {
    let file = include_str!("../../../../../static/lessons/02-majority.json");
    let file = file.replacen("\"number\"", "\"next\": \"week-3.json\", \"number\"", 1);
    let wrong = file.replacen("\"committed\"", "\"blocked\"", 1);
    assert_ne!(file, wrong);
    for (file, is_true) in [(file, true), (wrong, false)] {
        let mut visitor = asked(&[("lesson", "course/week-2.json"), ("beat", "99")]);
        visitor.wants(Intent::Files(FilesIntent::Read(file.as_bytes().into())));
        let lesson = &visitor.session.stage().learning.lesson;
        assert_eq!(visitor.beat(), lesson.beats.len() - 1);
        assert_eq!(lesson.next.as_deref(), Some("course/week-3.json"));
        assert_eq!(
            visitor.session.stage().learning.unproven().is_empty(),
            is_true
        );
    }
}

#[test]
fn a_lesson_of_ones_own_comes_whole_by_a_link() {
    let file = include_str!("../../../../../static/lessons/02-majority.json");
    let file = file.replacen("majority", "week-2", 1);
    let reads = |visitor: &mut Visitor| {
        let fetch = Effect::Fetch("course/week-2.json".to_owned());
        assert!(visitor.effects.contains(&fetch));
        visitor.wants(Intent::Files(FilesIntent::Read(file.as_bytes().into())));
    };
    let lesson = ("lesson", "course/week-2.json");
    let mut student = asked(&[lesson]);
    reads(&mut student);
    student.learns(LearnIntent::Moment(1));
    let link = student.session.link();
    assert!(
        link.contains("?lesson=course/week-2.json&beat=2#"),
        "{link}"
    );

    let mut other = Way {
        query: &[lesson, ("beat", "2")],
        link: Some(&link),
        ..Way::default()
    }
    .comes();
    reads(&mut other);
    assert_eq!(other.session.stage().learning.beat_index, 1);

    // After switching to another run, links no longer refer to the lesson file.
    other.wants(Intent::Reopen(Rc::new(catalog::opening())));
    assert!(!other.session.link().contains("lesson="));
}

#[test]
fn a_file_is_opened_and_what_it_says_is_shared() {
    let file = r#"{"version": 2, "protocol": "register", "title": {"en": "Mine"},
        "captions": [{"at": "200ms", "en": "Look"}, {"at": "400ms", "en": "There"}]}"#;
    let mut visitor = asked(&[("view", "explore")]);
    let read = FilesIntent::Read(file.as_bytes().into());
    visitor.wants(Intent::Files(read));
    assert_eq!(visitor.session.run_name(), "Mine");
    // Each click advances by one caption.
    visitor.wants(Intent::View(View::Present));
    for at in [200, 400] {
        visitor.wants(Intent::Learn(LearnIntent::Forward));
        visitor.waits("the caption", |session| !session.stage().playing);
        assert!(visitor.at() >= Micros::from_millis(at));
    }
    let link = visitor.link();
    let there = Way {
        link: Some(&link),
        ..Way::default()
    };
    assert_eq!(there.comes().session.run_name(), "Mine");
    // An invalid file shows an error and changes nothing.
    let before = visitor.hash();
    let broken = FilesIntent::Read(
        b"{\"version\": 2, \"protocol\": \"rafft\"}"
            .as_slice()
            .into(),
    );
    visitor.wants(Intent::Files(broken));
    assert_eq!(visitor.notice(), Some(key!("file.refused")));
    assert_eq!(visitor.hash(), before);
}

#[test]
fn reload_keeps_a_review_question_when_the_url_names_a_built_in_lesson() {
    let query = &[("lesson", "split")];
    let mut user = asked(query);
    user.learns(LearnIntent::Again);
    let left = user.session.leave(0.0).unwrap();
    let link = left.link.clone();
    let reloaded = Way {
        query,
        link: Some(&link),
        left: Some(left),
        ..Way::default()
    }
    .comes();
    let question = |user: &Visitor| user.session.stage().learning.beat().unwrap().ask.clone();
    assert_eq!(question(&reloaded), question(&user));
    assert_eq!(reloaded.hash(), user.hash());
}
