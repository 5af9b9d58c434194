//! The student's place in the course moves only when they work on the course.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::landing::state::Page;
use quorate_classroom::lecture::{self, state::SlideIntent};
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::lesson::{self, StepIndex};
use quorate_grader::progress::StudentProgress;
use quorate_session::{Intent, View};

use super::browser_history::BrowserHistory;
use super::shared_content::shared_link;
use super::student::Student as _;
use super::user::{Launch, TestUser, launch, open_with_query};

const PLACE: &str = "paxos/2";

fn student_at_place() -> TestUser {
    open_with_query(&[("lesson", "paxos"), ("step", "2")])
}

fn open_in_tab_of(user: &TestUser, url: &str) -> TestUser {
    let storage = user.storage.clone();
    Launch {
        storage,
        ..launch()
    }
    .load(BrowserHistory::new(url.to_owned()))
}

fn shown_step(user: &TestUser) -> Option<String> {
    user.session
        .scene()
        .shown_position()?
        .built_in_step()?
        .name()
}

/// Checks that nothing has been completed, and that the Learn page continues at [`PLACE`].
#[track_caller]
fn assert_keeps_place(user: &mut TestUser) {
    let StudentProgress {
        resume_at, lessons, ..
    } = user.session.classroom().progress();
    assert_eq!(resume_at.as_deref(), Some(PLACE));
    assert!(lessons.is_empty(), "{lessons:?}");
    user.dispatch(Page::Learn.into());
    user.dispatch_learn(LearnIntent::Resume);
    assert_eq!(shown_step(user).as_deref(), Some(PLACE));
}

fn answer(user: &mut TestUser) {
    user.dispatch_learn(LearnIntent::Guess(0));
    user.dispatch_learn(LearnIntent::Skip);
    user.wait_for("the answer", |session| session.scene().is_answer_shown());
}

#[test]
fn question_of_a_slide_leaves_the_place_alone() {
    let student = student_at_place();
    let mut lecturer = open_with_query(&[("lecture", "quorums")]);
    for (index, slide) in lecture::built_in::quorums().slides.iter().enumerate() {
        if !slide.content.step().unwrap().has_question() {
            continue;
        }
        lecturer.dispatch(SlideIntent::GoToSlide(index).into());
        let mut tab = open_in_tab_of(&student, &shared_link(&mut lecturer));
        answer(&mut tab);
        if tab
            .session
            .scene()
            .position
            .unwrap()
            .next()
            .unwrap()
            .step()
            .is_none()
        {
            tab.dispatch_learn(LearnIntent::Next);
            tab.dispatch_learn(LearnIntent::Next);
            assert_eq!(tab.session.classroom().page, Some(Page::Learn.into()));
        }
        assert_keeps_place(&mut tab.reload());
    }
}

#[test]
fn linked_step_counts_only_once_the_student_goes_on() {
    let student = student_at_place();
    let link = shared_link(&mut open_with_query(&[("lesson", "partitions")]));
    let mut tab = open_in_tab_of(&student, &link);
    answer(&mut tab);
    assert_keeps_place(&mut tab);

    let mut tab = open_in_tab_of(&student, &link);
    tab.dispatch_learn(LearnIntent::Next);
    let resume_at = tab.session.classroom().progress().resume_at;
    assert_eq!(resume_at.as_deref(), Some("partitions/2"));
}

#[test]
fn presenting_leaves_the_place_alone() {
    let student = student_at_place();
    for query in [
        &[("lecture", "quorums")][..],
        &[("lesson", "majority"), ("view", "present")],
    ] {
        let mut tab = student.open_tab(query);
        tab.press_keys(&["PageDown"; 12]);
        tab.press_keys(&["⇧Escape"]);
        assert_keeps_place(&mut tab);
    }
}

#[test]
fn presented_sandbox_has_no_lesson_for_the_speaker_window() {
    let mut user = student_at_place();
    let tab = user.open_tab(&[("view", "present"), ("sandbox", "1")]);
    assert_eq!(tab.session.scene().position, None);

    user.dispatch(Intent::View(View::Present));
    assert!(user.session.scene().followed_position().is_some());
    user.dispatch(Intent::OpenPreset("vote-three-nodes"));
    assert_eq!(user.session.scene().followed_position(), None);
}

#[test]
fn leaving_a_linked_challenge_completes_nothing() {
    let mut tab = student_at_place().open_tab(&[("lesson", "partitions"), ("challenge", "1")]);
    tab.dispatch_learn(LearnIntent::Return);
    assert_eq!(tab.session.view(), View::Guided);
    assert_keeps_place(&mut tab);
}

#[test]
fn back_and_undo_show_an_earlier_step_without_moving_the_place() {
    for go_back in [TestUser::go_back, |user: &mut TestUser| {
        user.dispatch(Intent::Undo);
    }] {
        let mut user = open_with_query(&[("lesson", "paxos")]);
        user.dispatch_learn(LearnIntent::Next);
        go_back(&mut user);
        assert_eq!(shown_step(&user).as_deref(), Some("paxos/1"));
        assert_keeps_place(&mut user);
    }
}

#[test]
fn course_continues_with_the_answer_that_is_still_on_screen() {
    let mut user = student_at_place();
    answer(&mut user);
    assert_keeps_place(&mut user);
    assert!(user.session.scene().is_answer_shown());
}

#[test]
fn last_lesson_has_no_next_one() {
    let mut user = open_with_query(&[]);
    let last = lesson::all().len() - 1;
    let step = lesson::all()[last].steps.len() - 1;
    user.dispatch_learn(LearnIntent::GoTo(StepIndex { lesson: last, step }));
    user.dispatch_learn(LearnIntent::Next);
    assert_eq!(user.session.scene().position.unwrap().next(), None);
}

#[test]
fn course_continues_with_the_next_lesson_once_one_is_finished() {
    let mut user = open_with_query(&[]);
    let step = lesson::all()[2].steps.len() - 1;
    user.dispatch_learn(LearnIntent::GoTo(StepIndex { lesson: 2, step }));
    user.dispatch_learn(LearnIntent::Next);
    for tab in [user.open_tab(&[("page", "learn")]), user] {
        let place = tab.session.classroom().course_place().built_in_step();
        assert_eq!(place, Some(StepIndex { lesson: 3, step: 0 }));
    }
}
