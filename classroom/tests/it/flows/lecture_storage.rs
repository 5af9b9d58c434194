//! Every lecture that the editor stores or saves opens again, and stored data is never discarded.

use std::assert_matches;

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::state::addition::Addition;
use quorate_classroom::lecture::state::store::{LectureEdit, LectureIntent};
use quorate_classroom::lecture::{self, Lecture, Slide, SlideContent};
use quorate_classroom::lesson::LessonStep;
use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_run::Deadline;
use quorate_session::{Intent, Storage as _};
use serde_json::json;

use super::student::Student as _;
use super::user::{TestUser, open_with_query};

const STORAGE_KEY: &str = "quorate-lectures";

/// An edit of the slide with this index.
type SlideEdit = (usize, fn(&mut Slide));

/// Edits of the built-in lecture after which version 1.4 could not read it.
const BREAKING_EDITS: [SlideEdit; 3] = [
    (5, |slide| {
        step_of(slide).question.until = Micros::from_millis(4_000);
    }),
    (1, |slide| drop(slide.captions.pop())),
    (0, |slide| step_of(slide).card.en = "pasted\ttab".to_owned()),
];

fn step_of(slide: &mut Slide) -> &mut LessonStep {
    match &mut slide.content {
        SlideContent::Custom(step) => step,
        _ => panic!("the slide has no step of its own"),
    }
}

fn edit(user: &mut TestUser, edit: LectureEdit) {
    user.dispatch(LectureIntent::Edit(edit).into());
}

fn lectures(user: &TestUser) -> Vec<Lecture> {
    let lectures = user.session.classroom().lectures.lectures().iter();
    lectures.map(|lecture| (**lecture).clone()).collect()
}

fn edit_built_in_lecture((index, change): SlideEdit) -> TestUser {
    let mut user = open_with_query(&[("view", "explore")]);
    edit(&mut user, LectureEdit::Append(Addition::Lecture("quorums")));
    let mut slide = lectures(&user)[0].slides[index].clone();
    change(&mut slide);
    edit(&mut user, LectureEdit::ReplaceSlide(index, slide.into()));
    user
}

/// Checks that the only lecture is in storage and in its file, and that its assertions hold.
#[track_caller]
fn assert_reopens(user: &mut TestUser) {
    let shown = lectures(user);
    assert_eq!(shown.len(), 1);
    assert!(lectures(&user.open_tab(&[])) == shown, "it was not stored");
    let (_, file) = user.download(LectureIntent::Save.into());
    let parsed = lecture::parse(file.as_bytes()).expect("the file is valid");
    assert!(parsed == shown[0], "the file differs");
    assert_eq!(parsed.verify(Deadline::NEVER), []);
}

#[test]
fn edited_lecture_reopens_and_its_assertions_hold() {
    let later_end: SlideEdit = (1, |slide| {
        step_of(slide).question.until = Micros::from_millis(9_000);
    });
    let earlier_end: SlideEdit = (1, |slide| {
        step_of(slide).question.until = Micros::from_millis(1_400);
    });
    for slide_edit in BREAKING_EDITS.into_iter().chain([later_end, earlier_end]) {
        let mut user = edit_built_in_lecture(slide_edit);
        assert!(lectures(&user)[0].slides != lecture::built_in::quorums().slides);
        assert_reopens(&mut user);
    }
}

#[test]
fn edit_that_no_file_can_hold_is_refused() {
    let mut user = edit_built_in_lecture((0, |slide| slide.captions[0].en = "x".repeat(601)));
    assert!(user.toast_key().is_some());
    edit(&mut user, LectureEdit::SetTitle(Lang::En, "x".repeat(121)));
    assert!(lectures(&user)[0].slides == lecture::built_in::quorums().slides);
    assert_reopens(&mut user);
}

#[test]
fn changing_the_correct_answer_drops_its_assertions() {
    let mut user = open_with_query(&[("view", "explore")]);
    let file = include_str!("../../../../static/lessons/03-partitions.json");
    user.open_file("lesson.json", file);
    user.dispatch(LectureIntent::AddSlide.into());
    let mut slide = lectures(&user)[0].slides[0].clone();
    let options = &mut step_of(&mut slide).question.options;
    assert!(options.iter().all(|option| option.asserts.is_some()));
    let wrong = options.iter().position(|option| !option.correct);
    for (index, option) in options.iter_mut().enumerate() {
        option.correct = Some(index) == wrong;
    }
    edit(&mut user, LectureEdit::ReplaceSlide(0, slide.into()));
    assert_reopens(&mut user);
}

#[test]
fn slide_of_a_file_with_a_long_description_reopens() {
    let mut user = open_with_query(&[("view", "explore")]);
    let description = "x".repeat(600);
    let file = json!({
        "version": 2, "protocol": "vote", "title": {"en": "Long"}, "description": {"en": description},
        "question": {
            "ask_at": "1s", "until": "2s", "prompt": {"en": "Why?"},
            "options": [{"text": {"en": "Yes"}, "correct": true}, {"text": {"en": "No"}}],
            "outcome": {"en": "Something."}, "explanation": {"en": "Because."},
        },
    });
    user.open_file("long.json", &file.to_string());
    user.dispatch(LectureIntent::AddSlide.into());
    assert_reopens(&mut user);
    assert!(
        user.storage
            .get(STORAGE_KEY)
            .unwrap()
            .contains(&description)
    );
}

#[test]
fn lectures_that_version_1_4_could_not_read_come_back() {
    for (index, change) in BREAKING_EDITS {
        let mut stored = lecture::built_in::quorums().clone();
        change(&mut stored.slides[index]);
        assert!(lecture::parse(json!(stored).to_string().as_bytes()).is_err());
        let earlier_visit = open_with_query(&[]);
        let text = json!([stored]).to_string();
        earlier_visit.storage.set(STORAGE_KEY, &text);

        let mut user = earlier_visit.open_tab(&[]);
        assert_reopens(&mut user);
        let mut recovered = lectures(&user).remove(0);
        assert_eq!(recovered.slides.len(), stored.slides.len());
        let recovered = &mut recovered.slides[index];
        let stored = &mut stored.slides[index];
        assert_eq!(recovered.captions, stored.captions);
        assert_eq!(step_of(recovered).question, step_of(stored).question);
    }
}

#[test]
fn unreadable_data_is_kept_reported_and_offered_as_a_file() {
    let from_later_version = r#"[{"version": 3, "slides": "my notes"}]"#;
    for stored in ["[{my notes", from_later_version] {
        let earlier_visit = open_with_query(&[]);
        earlier_visit.storage.set(STORAGE_KEY, stored);
        let mut user = earlier_visit.open_tab(&[]);
        user.dispatch(LectureIntent::AddSlide.into());

        let mut user = user.open_tab(&[]);
        assert_eq!(lectures(&user).len(), 1);
        assert_eq!(user.session.classroom().lectures.unreadable().len(), 1);
        let (_, file) = user.download(LectureIntent::SaveUnreadable(0).into());
        assert!(file.contains("my notes"), "{file}");
    }
}

#[test]
fn closing_lines_that_do_not_fit_are_reported() {
    let mut user = edit_built_in_lecture((0, |_| {}));
    edit(
        &mut user,
        LectureEdit::SetClosing(Lang::En, "1\n2\n3\n4".into()),
    );
    assert!(user.session.classroom().lectures.error().is_some());
    assert_eq!(lectures(&user)[0].closing[2].en, "3");
}

#[test]
fn closing_lines_keep_their_translations() {
    let old = &lecture::built_in::quorums().closing;
    let [first, second, third] = [0, 1, 2].map(|index| old[index].en.as_str());
    // Each new line, and the index of the old line whose translation it has.
    let cases: [&[(&str, Option<usize>)]; 4] = [
        &[(second, Some(1)), (third, Some(2))],
        &[(third, Some(2)), (first, Some(0)), (second, Some(1))],
        &[(first, Some(0)), ("Reworded", Some(1)), (third, Some(2))],
        &[("New", None), (first, Some(0)), (second, Some(1))],
    ];
    for case in cases {
        let mut user = edit_built_in_lecture((0, |_| {}));
        let lines: Vec<&str> = case.iter().map(|(line, _)| *line).collect();
        edit(
            &mut user,
            LectureEdit::SetClosing(Lang::En, lines.join("\n")),
        );
        let closing = lectures(&user).remove(0).closing;
        assert_eq!(closing.len(), case.len());
        for (takeaway, (line, source)) in closing.iter().zip(case) {
            let translation = source.map_or("", |index| old[index].zh.as_str());
            assert_eq!(takeaway.zh, translation, "{line}");
        }
    }
}

#[test]
fn lecture_without_slides_is_stored_and_stays_current() {
    let mut user = edit_built_in_lecture((0, |_| {}));
    edit(&mut user, LectureEdit::New);
    edit(&mut user, LectureEdit::SetTitle(Lang::En, "Week 2".into()));
    let mut user = user.open_tab(&[("view", "explore")]);
    user.dispatch(LectureIntent::AddSlide.into());
    let current = lectures(&user).remove(0);
    assert_eq!(
        (current.title.en.as_str(), current.slides.len()),
        ("Week 2", 1)
    );
}

#[test]
fn slides_that_storage_rejects_survive_a_reload() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.storage.full.set(true);
    user.dispatch(LectureIntent::AddSlide.into());
    let mut user = user.reload();
    assert_eq!(lectures(&user).len(), 1);
    assert!(user.session.classroom().lectures.is_unsaved());

    user.storage.full.set(false);
    user.dispatch(LectureIntent::AddSlide.into());
    assert_eq!(lectures(&user)[0].slides.len(), 2);
    assert_reopens(&mut user);
}

#[test]
fn current_lecture_that_storage_rejects_stays_current_after_a_reload() {
    for change in [LectureEdit::New, LectureEdit::SelectLecture(1)] {
        for stays_full in [false, true] {
            let mut user = edit_built_in_lecture((0, |_| {}));
            edit(&mut user, LectureEdit::New);
            user.dispatch(LectureIntent::AddSlide.into());
            user.storage.full.set(true);
            edit(&mut user, change.clone());
            user.storage.full.set(stays_full);
            let before = lectures(&user);
            assert!(lectures(&user.reload()) == before, "{change:?}");
        }
    }
}

#[test]
fn edits_reach_the_lecture_that_is_being_presented() {
    let mut user = open_with_query(&[("view", "explore")]);
    edit(&mut user, LectureEdit::Append(Addition::Lecture("quorums")));
    user.dispatch(LectureIntent::Present(1).into());
    user.dispatch(LectureIntent::Open(true).into());
    let presented = |user: &TestUser| {
        let position = user.session.scene().position.expect("a slide is shown");
        (position.slide_index(), position.lecture().cloned())
    };
    let mut slide = lectures(&user)[0].slides[1].clone();
    slide.captions[0].en = "Changed.".to_owned();
    edit(&mut user, LectureEdit::ReplaceSlide(1, Box::new(slide)));
    user.wait_until_settled("the slide");
    assert_eq!(
        user.caption().map(|caption| caption.en).as_deref(),
        Some("Changed.")
    );
    edit(&mut user, LectureEdit::RemoveSlide(0));
    assert_eq!(presented(&user), (0, lectures(&user).pop()));
}

#[test]
fn slide_of_a_lesson_starts_where_the_user_has_paused() {
    let mut user = open_with_query(&[("lesson", "partitions")]);
    user.go_to_question();
    let paused_at = user.now().saturating_sub(Micros(1));
    user.dispatch(LectureIntent::AddSlide.into());
    user.dispatch(Intent::GoToTime(paused_at));
    user.dispatch(LectureIntent::AddSlide.into());
    let slides = &lectures(&user)[0].slides;
    assert_matches!(slides[0].content, SlideContent::BuiltIn(_));
    assert_eq!(slides[1].start(), Some(paused_at));
}

#[test]
fn tab_in_an_outcome_or_explanation_becomes_a_space() {
    let user = edit_built_in_lecture((1, |slide| {
        let question = &mut step_of(slide).question;
        question.outcome.en = "pasted\toutcome".to_owned();
        question.explanation.en = "pasted\texplanation".to_owned();
    }));
    let mut slide = lectures(&user)[0].slides[1].clone();
    let question = &step_of(&mut slide).question;
    assert_eq!(question.outcome.en, "pasted outcome");
    assert_eq!(question.explanation.en, "pasted explanation");
}

#[test]
fn undoing_a_change_of_another_lecture_leaves_the_presentation_alone() {
    let mut user = open_with_query(&[("view", "explore")]);
    edit(&mut user, LectureEdit::Append(Addition::Lecture("quorums")));
    edit(&mut user, LectureEdit::New);
    user.dispatch(LectureIntent::AddSlide.into());
    edit(&mut user, LectureEdit::Delete);
    let presented = lectures(&user).remove(0);
    user.dispatch(LectureIntent::Present(1).into());
    edit(&mut user, LectureEdit::Undo);
    assert_eq!(lectures(&user).len(), 2);
    let position = user.session.scene().position.expect("a slide is shown");
    assert!(position.lecture() == Some(&presented));
}
