//! Records what each frame of the course says, so that a change to the visualizer shows its effect on
//! the lessons, the lectures and the examples. A *frame* is a screen at which playback rests.
//!
//! `UPDATE_EXPECT=1 cargo test -p quorate-classroom frames` rewrites the files in `tests/transcripts`.

use std::path::PathBuf;

use expect_test::expect_file;
use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::built_in::{self, BuiltInLecture};
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::lesson::state::step::CardContent;
use quorate_classroom::lesson::{self, Lesson, LessonStep};
use quorate_core::i18n::{Lang, format_duration, render};
use quorate_session::files::FilesIntent;
use quorate_session::{Intent, PresentIntent, Session};
use quorate_session_harness::screen::ScreenReader;
use quorate_test_support::{all_scenarios, list_repo_dir, par_map, read_repo_file};

use crate::flows::student::Student as _;
use crate::flows::user::{TestUser, open_with_query};

/// Calls `on_frame` at each frame of the step on screen, with the text of its card, and stops at the last.
pub fn visit_step(user: &mut TestUser, mut on_frame: impl FnMut(&Session, &str)) {
    let step: LessonStep = user.session.scene().step().expect("a step is open").clone();
    loop {
        // The run is only ever at rest after a skip or a second press.
        let content = user.session.scene().card_content();
        let (text, intent) = match content.expect("the run is unchanged") {
            _ if user.session.active_run().requested_stop().is_some() => {
                (None, LearnIntent::Continue)
            }
            CardContent::LeadIn => (None, LearnIntent::Skip),
            CardContent::Question if user.session.scene().answer().is_some() => {
                (None, LearnIntent::Skip)
            }
            CardContent::Caption(index) => {
                (Some(step.captions[index].en.clone()), LearnIntent::Continue)
            }
            CardContent::Question => {
                let text = format!("{} {}", step.card.en, step.question.prompt.en);
                (Some(text), LearnIntent::Reveal)
            }
            CardContent::Explanation => {
                settle(user);
                return on_frame(&user.session, &step.question.outcome.en);
            }
        };
        if let Some(text) = text {
            settle(user);
            on_frame(&user.session, &text);
        }
        user.dispatch_learn(intent);
        user.wait_for("the replay", |session| !session.active_run().is_replaying());
    }
}

fn settle(user: &mut TestUser) {
    user.wait_for("the screen to settle", |session| {
        let active = session.active_run();
        !active.is_replaying() && !active.is_probing() && session.stage_fade().is_none()
    });
}

fn heading(session: &Session, text: &str) -> String {
    let time = format_duration(session.active_run().now(), Lang::En);
    format!("{time}: {text}\n").replace('\u{a0}', " ")
}

fn record_lesson(lesson: &Lesson) -> String {
    let mut user = open_with_query(&[("lesson", &lesson.id)]);
    let mut transcript = String::new();
    for number in 1..=lesson.steps.len() {
        transcript += &format!("# Step {number}\n");
        let mut reader = ScreenReader::default();
        visit_step(&mut user, |session, text| {
            transcript += &heading(session, text);
            transcript += &reader.read_frame(session);
        });
        user.dispatch_learn(LearnIntent::Next);
    }
    transcript
}

/// Returns the text below the stage of a slide, followed by its question if that is shown.
fn slide_text(user: &TestUser) -> String {
    let scene = user.session.scene();
    let step = scene.step().expect("a slide is open");
    let text = match user.caption() {
        Some(caption) => caption.en,
        None if scene.is_answer_shown() => step.question.outcome.en.clone(),
        None => step.card.en.clone(),
    };
    match scene.presented_question() {
        Some(step) => format!("{text} [{}]", step.question.prompt.en),
        None => text,
    }
}

/// Calls `on_frame` at each frame of the slide with this number in a built-in lecture.
pub fn visit_slide(built_in: &BuiltInLecture, number: usize, mut on_frame: impl FnMut(&TestUser)) {
    let slide = &built_in.lecture.slides[number - 1];
    // Text has no run. Neither has the picture of the overlap, which has tests of its own.
    if slide.content.step().is_none() || slide.shows_intersection {
        return;
    }
    let mut user = open_with_query(&[("lecture", built_in.id), ("step", &number.to_string())]);
    loop {
        user.wait_for("the stop", |session| !session.active_run().is_playing());
        settle(&mut user);
        on_frame(&user);
        if !user.session.active_run().constraints().has_stop_ahead {
            break;
        }
        user.present(PresentIntent::Forward);
    }
}

fn record_lecture(built_in: &BuiltInLecture) -> String {
    let mut transcript = String::new();
    for number in 1..=built_in.lecture.slides.len() {
        transcript += &format!("# Slide {number}\n");
        let mut reader = ScreenReader::default();
        visit_slide(built_in, number, |user| {
            // The reason appears beside the picture of the answer.
            if let Some(reason) = user.session.scene().shown_reason(Lang::En) {
                transcript += &format!("Why: {reason}\n");
            } else {
                transcript += &heading(&user.session, &slide_text(user));
                transcript += &reader.read_frame(&user.session);
            }
        });
    }
    transcript
}

/// Records the picture of each caption, unless the example has none.
fn record_example(id: &str) -> String {
    let json = read_repo_file(format!("static/scenarios/{id}.json"));
    let mut user = open_with_query(&[]);
    let open = FilesIntent::Read("example.json".into(), json.as_bytes().into());
    user.dispatch(Intent::Files(open));
    let captions = user.session.active_run().file_captions().to_vec();
    if captions.is_empty() {
        return String::new();
    }
    user.dispatch(Intent::Panel(None));
    let mut transcript = format!("# {id}\n");
    for caption in captions {
        // Playback pauses at a violation.
        while user.now() < caption.at {
            user.dispatch(Intent::Play(true));
            user.wait_for("the caption", |session| {
                session.active_run().now() >= caption.at || !session.active_run().is_playing()
            });
        }
        user.dispatch(Intent::Play(false));
        user.dispatch(Intent::GoToTime(caption.at));
        settle(&mut user);
        transcript += &heading(&user.session, &caption.en);
        transcript += &ScreenReader::default().read_frame(&user.session);
    }
    transcript
}

fn transcript_path(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(format!("tests/transcripts/{name}.txt"))
}

#[test]
fn lessons_match_their_transcripts() {
    let ids: Vec<&str> = lesson::all().iter().map(|lesson| &*lesson.id).collect();
    let transcripts = par_map(ids.clone(), |id| {
        let lesson = lesson::all().iter().find(|lesson| lesson.id == id);
        record_lesson(lesson.expect("the lesson is built in"))
    });
    for (id, transcript) in ids.iter().zip(transcripts) {
        expect_file![transcript_path(id)].assert_eq(&transcript);
    }
    let files = list_repo_dir("classroom/tests/transcripts");
    assert!(
        files.len() <= ids.len() + built_in::all().len() + 1,
        "a transcript is not that of a lesson, a lecture or the examples"
    );
}

#[test]
fn examples_match_their_transcript() {
    let transcripts = par_map(all_scenarios(), |entry| record_example(entry.id));
    expect_file![transcript_path("examples")].assert_eq(&transcripts.concat());
}

#[test]
fn lectures_match_their_transcripts() {
    let transcripts = par_map(built_in::all().iter().collect::<Vec<_>>(), record_lecture);
    for (BuiltInLecture { id, .. }, transcript) in built_in::all().iter().zip(transcripts) {
        let name = match *id {
            built_in::QUORUMS => "lecture".to_owned(),
            id => format!("lecture-{id}"),
        };
        expect_file![transcript_path(&name)].assert_eq(&transcript);
    }
}

/// A program's own words are English, unless it translates them.
#[test]
fn programs_of_lessons_show_no_english_on_the_chinese_stage() {
    let is_word = |word: &str| word.len() > 1 && word != "ms";
    for lesson in lesson::all() {
        let steps = (1..).zip(&lesson.steps);
        for (number, _) in steps.filter(|(_, step)| step.scenario.protocol == "python") {
            let mut user =
                open_with_query(&[("lesson", &lesson.id), ("step", &number.to_string())]);
            visit_step(&mut user, |session, _| {
                for node in &session.active_run().panels().cluster.nodes {
                    for label in [&node.view.role].into_iter().chain(&node.view.caption) {
                        let text = render(label, Lang::Zh);
                        let mut words = text.split(|c: char| !c.is_ascii_alphabetic());
                        assert!(!words.any(is_word), "{}/{number}: {text}", lesson.id);
                    }
                }
            });
        }
    }
}
