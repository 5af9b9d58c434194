//! Two tabs share one storage, and neither may overwrite the other's work.

use quorate_classroom::editor::state::ProgramIntent;
use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::state::store::{LectureEdit, LectureIntent, set_translation};
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::lesson::{self, StepIndex};
use quorate_core::i18n::Lang;
use quorate_core::key;
use quorate_session::Intent;

use super::student::Student as _;
use super::user::{TestUser, open_with_query};

const FIRST_TASK: &[(&str, &str)] = &[("task", "durability")];

#[test]
fn each_tab_keeps_one_version_of_a_program() {
    let mut first = open_with_query(FIRST_TASK);
    first.type_line("# shared");
    let mut second = first.open_tab(FIRST_TASK);
    for _ in 0..3 {
        first.type_line("# first");
        second.type_line("# second");
    }
    assert_eq!(
        first
            .session
            .scene()
            .other_program_versions(&first.session.classroom().programs),
        [second.editor_text()]
    );
    assert_eq!(
        second
            .session
            .scene()
            .other_program_versions(&second.session.classroom().programs),
        [first.editor_text()]
    );

    let mut next_visit = first.open_tab(FIRST_TASK);
    assert_eq!(next_visit.editor_text(), second.editor_text());
    for tab in [&first, &second] {
        next_visit.dispatch(Intent::from(ProgramIntent::SwitchVersion));
        assert_eq!(next_visit.editor_text(), tab.editor_text());
    }
}

#[test]
fn deleting_other_versions_can_be_undone() {
    let mut first = open_with_query(FIRST_TASK);
    let mut second = first.open_tab(FIRST_TASK);
    let kept = first.type_line("# first");
    let deleted = second.type_line("# second");
    first.dispatch(Intent::from(ProgramIntent::KeepVersion));
    assert!(
        first
            .session
            .scene()
            .other_program_versions(&first.session.classroom().programs)
            .is_empty()
    );

    let toast = first.session.toasts().latest().cloned();
    let (_, undo) = toast
        .and_then(|toast| toast.action)
        .expect("undo is offered");
    first.dispatch(undo);
    let next_visit = first.open_tab(FIRST_TASK);
    assert_eq!(next_visit.editor_text(), kept);
    assert_eq!(
        next_visit
            .session
            .scene()
            .other_program_versions(&next_visit.session.classroom().programs),
        [deleted]
    );
}

#[test]
fn lessons_completed_in_two_tabs_add_up() {
    let mut tabs = vec![open_with_query(&[])];
    tabs.push(tabs[0].open_tab(&[]));
    for (lesson, tab) in tabs.iter_mut().enumerate() {
        let step = lesson::all()[lesson].steps.len() - 1;
        tab.dispatch_learn(LearnIntent::GoTo(StepIndex { lesson, step }));
        tab.dispatch_learn(LearnIntent::Next);
    }
    tabs[0].session.on_storage_change();
    assert_eq!(tabs[0].session.classroom().completed_lessons.count(), 2);
    assert_eq!(
        tabs[0]
            .open_tab(&[])
            .session
            .classroom()
            .completed_lessons
            .count(),
        2
    );
}

#[test]
fn course_continues_where_another_tab_or_a_progress_file_has_got_to() {
    let mut user = open_with_query(&[("page", "learn")]);
    let place = |user: &TestUser| {
        user.session
            .classroom()
            .course_place()
            .built_in_step()?
            .name()
    };
    assert_eq!(place(&user).as_deref(), Some("replication/1"));

    let other_tab = user.open_tab(&[("lesson", "partitions"), ("step", "2")]);
    assert_eq!(place(&other_tab).as_deref(), Some("partitions/2"));
    assert_eq!(place(&user).as_deref(), Some("partitions/2"));

    let file = r#"{"format": "quorate-progress", "version": 2, "resume_at": "paxos/2"}"#;
    user.open_file("progress.json", file);
    assert_eq!(place(&user.reload()).as_deref(), Some("paxos/2"));
}

fn edit_lecture(user: &mut TestUser, edit: LectureEdit) {
    user.dispatch(Intent::from(LectureIntent::Edit(edit)));
}

/// Edits the notes of a slide as this tab shows it.
fn write_notes(user: &mut TestUser, index: usize, notes: &str) {
    let lecture = user.session.classroom().lectures.selected();
    let mut slide = lecture.expect("there is a lecture").slides[index].clone();
    set_translation(slide.notes.get_or_insert_default(), Lang::En, notes.into());
    edit_lecture(user, LectureEdit::ReplaceSlide(index, Box::new(slide)));
}

/// Returns the notes of each slide of each stored lecture.
fn stored_notes(user: &TestUser) -> Vec<Vec<String>> {
    let tab = user.open_tab(&[]);
    let lectures = tab.session.classroom().lectures.lectures().iter();
    let notes = lectures.map(|lecture| {
        let slides = lecture.slides.iter();
        slides
            .map(|slide| slide.notes.clone().unwrap_or_default().en)
            .collect()
    });
    notes.collect()
}

fn open_lecture_in_two_tabs() -> [TestUser; 2] {
    let mut first = open_with_query(&[("view", "explore")]);
    first.dispatch(Intent::from(LectureIntent::AddSlide));
    first.dispatch(Intent::from(LectureIntent::AddSlide));
    let second = first.open_tab(&[("view", "explore")]);
    [first, second].map(|mut tab| {
        tab.dispatch(Intent::from(LectureIntent::Open(true)));
        tab
    })
}

#[test]
fn notes_on_different_slides_are_merged() {
    let [mut first, mut second] = open_lecture_in_two_tabs();
    write_notes(&mut first, 0, "first");
    write_notes(&mut second, 1, "second");
    assert_eq!(stored_notes(&first), [["first", "second"]]);
    assert_eq!(second.session.classroom().lectures.conflict_notice(), None);
}

#[test]
fn conflicting_notes_are_saved_in_a_copy() {
    let [mut first, mut second] = open_lecture_in_two_tabs();
    write_notes(&mut first, 0, "first");
    second.session.on_storage_change();
    write_notes(&mut second, 0, "second");
    let notice = second.session.classroom().lectures.conflict_notice();
    assert_eq!(notice, Some(key!("lecture.conflict.copied")));

    // From now on, each tab edits its own lecture.
    write_notes(&mut first, 1, "more");
    assert_eq!(stored_notes(&first), [["first", "more"], ["second", ""]]);
}

#[test]
fn notes_that_a_tab_has_not_shown_cannot_be_deleted_from_it() {
    for deletion in [LectureEdit::RemoveSlide(0), LectureEdit::Delete] {
        let [mut first, mut second] = open_lecture_in_two_tabs();
        write_notes(&mut first, 0, "first");
        edit_lecture(&mut second, deletion);
        assert_eq!(stored_notes(&first), [["first", ""]]);
        let notice = second.session.classroom().lectures.conflict_notice();
        assert_eq!(notice, Some(key!("lecture.conflict.rejected")));
    }
}

#[test]
fn file_with_the_same_title_does_not_take_over_another_tab() {
    for title in [r#"{"en": "Week 6"}"#, "{}"] {
        let file = |step: &str| {
            let slide = format!(r#"{{"content": "{step}", "notes": {{"en": "{step}"}}}}"#);
            format!(r#"{{"version": 2, "title": {title}, "slides": [{slide}]}}"#)
        };
        let mut first = open_with_query(&[("view", "explore")]);
        first.open_file("new.json", &file("majority/1"));
        let mut second = first.open_tab(&[("view", "explore")]);
        second.open_file("old.json", &file("paxos/1"));
        first.dispatch(LectureIntent::AddSlide.into());
        assert_eq!(
            stored_notes(&first),
            [&["majority/1", ""][..], &["paxos/1"]]
        );
    }
}

#[test]
fn deleted_lecture_can_be_restored_after_another_tab_has_saved() {
    let [mut first, mut second] = open_lecture_in_two_tabs();
    write_notes(&mut first, 0, "first");
    edit_lecture(&mut first, LectureEdit::Delete);
    second.dispatch(LectureIntent::AddSlide.into());
    edit_lecture(&mut first, LectureEdit::Undo);
    assert_eq!(stored_notes(&first), [&["first", ""][..], &[""]]);
}

#[test]
fn undo_keeps_what_another_tab_has_written_since() {
    let [mut first, mut second] = open_lecture_in_two_tabs();
    edit_lecture(&mut first, LectureEdit::RemoveSlide(1));
    write_notes(&mut second, 0, "second");
    edit_lecture(&mut first, LectureEdit::Undo);
    assert_eq!(stored_notes(&first), [&["", ""][..], &["second"]]);
    let notice = first.session.classroom().lectures.conflict_notice();
    assert_eq!(notice, Some(key!("lecture.conflict.copied")));
}
