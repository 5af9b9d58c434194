//! Presenting lectures and narrated runs with a clicker, a remote control that sends Page Down and Page Up.
//!
//! Each press plays to the next *stop*, where the caption changes. An action during a presentation starts
//! a *what-if run*, a scratch copy of the run.

use std::rc::Rc;

use quorate_classroom::extension::{ClassroomSession as _, dialogs};
use quorate_classroom::lecture::state::addition::Addition;
use quorate_classroom::lecture::state::store::{LectureEdit, LectureIntent};
use quorate_classroom::lecture::{MAX_SLIDES, SlideContent};
use quorate_classroom::lesson::QuizOption;
use quorate_classroom::library::state::LibraryIntent;
use quorate_classroom::systems::SYSTEMS;
use quorate_core::i18n::Lang;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::key;
use quorate_core::localized::LocalizedString;
use quorate_protocol_api::host::NodeStatus;
use quorate_session::files::FilesIntent;
use quorate_session::share::{ShareIntent, ShareTab};
use quorate_session::{
    BrowserEffect, Intent, PendingTool, PresentIntent, Selection, Session, Tool, View,
};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;

use super::student::Student as _;
use super::user::{Launch, MemoryStorage, TestUser, launch, open_example_run, open_with_query};
use crate::sample;

/// Opens a scenario from the library, enters the projector view and rewinds.
fn present(id: &'static str) -> TestUser {
    present_with(Intent::OpenPreset(id))
}

fn present_with(open: Intent) -> TestUser {
    let mut user = open_example_run();
    user.dispatch(Intent::from(LibraryIntent::Open));
    user.dispatch(open);
    user.wait_for("playback to start", |session| {
        session.active_run().panels().position.step > 3
    });
    user.dispatch(Intent::View(View::Present));
    user.dispatch(Intent::GoToStart);
    user
}

/// Clicks through to the end and returns the caption at each stop.
fn click_through(user: &mut TestUser) -> Vec<String> {
    let caption = |session: &Session| session.caption().map(|caption| caption.en);
    let mut captions: Vec<_> = caption(&user.session).into_iter().collect();
    while user.session.narrator().can_go_forward() {
        user.present(PresentIntent::Forward);
        user.wait_for("the next stop", |session| {
            !session.active_run().is_playing()
        });
        captions.extend(caption(&user.session));
    }
    captions
}

fn step_counter(user: &TestUser) -> String {
    let counter = user.session.scene().slide_counter();
    counter
        .unwrap_or_else(|| user.session.narrator().step_counter())
        .to_string()
}

#[test]
fn caption_of_a_slide_is_outdated_when_playback_moves_on() {
    let mut user = open_with_query(&[("lecture", "quorums"), ("step", "3")]);
    let is_outdated = |session: &Session| session.scene().is_between_stops(session.presets());
    let mut frames_in_motion = 0;
    while user.session.active_run().constraints().has_stop_ahead {
        assert!(!is_outdated(&user.session));
        user.present(PresentIntent::Forward);
        user.wait_for("the next stop", |session| {
            let is_playing = session.active_run().is_playing();
            assert_eq!(is_outdated(session), is_playing);
            frames_in_motion += usize::from(is_playing);
            !is_playing
        });
    }
    assert!(frames_in_motion > 0);
}

#[test]
fn generated_stops_are_counted_and_end_with_the_description() {
    let mut user = present("vote-even-split");
    assert!(step_counter(&user).starts_with("1 / "));
    user.present(PresentIntent::Forward);
    user.wait_for("the next stop", |session| {
        !session.active_run().is_playing()
    });
    assert!(step_counter(&user).starts_with("2 / "));
    let captions = click_through(&mut user);
    let preset = user.session.presets().of(user.session.active_run());
    let description = &preset.expect("the scenario is a preset").description;
    assert_eq!(captions.last(), Some(&description.en));
}

#[test]
fn only_a_run_without_prepared_words_is_a_live_demo() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::View(View::Present));
    assert!(user.session.is_live_demo());
    user.press_keys(&["PageDown"; 8]);
    assert!(user.session.toasts().latest().is_none());

    for mut user in [
        present("vote-partition"),
        open_with_query(&[("lecture", "quorums")]),
    ] {
        assert!(!user.session.is_live_demo());
        user.dispatch(Intent::WriteNextValue);
        assert!(user.session.is_live_demo());
    }
}

#[test]
fn lesson_on_log_replication_shows_the_logs() {
    let user = open_with_query(&[("lesson", "log-replication")]);
    assert_eq!(user.session.active_run().layout(), LayoutName::Logs);
}

#[test]
fn real_system_examples_are_narrated_by_clicker() {
    for system in sample(SYSTEMS.iter(), 4) {
        let id = &system.id;
        let mut user = present_with(Intent::from(LibraryIntent::OpenSystem(system)));
        assert_eq!(user.now(), Micros::ZERO, "{id}");
        let title = user.session.run_name();
        assert!(title.contains(system.name.in_lang(Lang::En)), "{title}");
        let file = system
            .presentation_file()
            .expect("every system is presented");
        let expected: Vec<_> = file
            .captions
            .into_iter()
            .map(|caption| caption.en)
            .collect();
        let total = expected.len();
        assert_eq!(step_counter(&user), format!("1 / {total}"), "{id}");
        assert_eq!(click_through(&mut user), expected, "{id}");
        assert_eq!(step_counter(&user), format!("{total} / {total}"), "{id}");
        user.press_keys(&["PageUp", "PageUp", "Home"]);
        assert_eq!(user.session.view(), View::Present);
        user.dispatch(Intent::View(View::Guided));
        assert_eq!(
            user.session.view(),
            View::Explore,
            "a run outside a lesson should exit to the Explore view"
        );
        assert_eq!(user.now(), Micros::ZERO, "{id}");
    }
}

#[test]
fn action_during_presentation_starts_reversible_what_if_run() {
    let mut user = present("vote-even-split");
    for _ in 0..2 {
        user.present(PresentIntent::Forward);
        user.wait_for("the next stop", |session| {
            !session.active_run().is_playing()
        });
    }
    let start_time = user.now();
    let start_hash = user.hash();
    // The audience asks what happens if node 3 also fails.
    for back_keys in [&["Backspace"][..], &["Escape"], &["PageUp"]] {
        user.dispatch(Intent::ArmTool(PendingTool::Kill));
        user.select_node(2);
        assert_eq!(user.node_status(2), NodeStatus::Down);
        let caption = user
            .caption()
            .expect("the crash is captioned immediately")
            .en;
        assert!(caption.contains("Node 3 crashes"), "{caption}");
        user.present(PresentIntent::Forward);
        user.wait_for("the next stop", |session| {
            !session.active_run().is_playing()
        });
        assert!(user.now() > start_time);
        user.press_keys(back_keys);
        assert_eq!((user.now(), user.hash()), (start_time, start_hash));
        assert_eq!(user.node_status(2), NodeStatus::Up);
        assert!(user.session.active_run().what_if().is_none());
    }
}

#[test]
fn slide_keeps_captions_of_its_run() {
    let mut user = present("vote-partition");
    let captions = click_through(&mut user);
    user.dispatch(Intent::GoToStart);
    user.dispatch(Intent::from(LectureIntent::AddSlide));
    user.dispatch(Intent::from(LectureIntent::Present(0)));
    assert_eq!(click_through(&mut user), captions);
    // Adding a question and closing takeaways does not change the stops.
    let edit = |edit| Intent::from(LectureIntent::Edit(edit));
    let lecture = user
        .session
        .classroom()
        .lectures
        .selected()
        .expect("the lecture was created");
    let mut slide = lecture.slides[0].clone();
    let SlideContent::Custom(step) = &mut slide.content else {
        panic!("expected a custom slide");
    };
    let english = |text: &str| LocalizedString {
        en: text.to_owned(),
        zh: String::new(),
    };
    step.question.prompt = english("Can they still write?");
    step.question.options = ["Yes", "No"]
        .map(|text| QuizOption {
            text: english(text),
            correct: text == "Yes",
            asserts: None,
        })
        .into();
    user.dispatch(edit(LectureEdit::ReplaceSlide(0, Box::new(slide))));
    user.dispatch(edit(LectureEdit::SetClosing(
        Lang::En,
        "Three of five\n\nare enough.".into(),
    )));
    user.dispatch(Intent::from(LectureIntent::Present(0)));
    assert!(user.session.active_run().is_asking());
    assert_eq!(click_through(&mut user), captions);
    assert!(user.session.scene().is_answer_shown());
    user.present(PresentIntent::Forward);
    assert!(user.session.scene().closing_lecture().is_some());
    assert_eq!(
        user.session
            .scene()
            .closing_lecture()
            .unwrap()
            .closing
            .len(),
        2
    );
}

#[test]
fn shared_link_uses_public_url() {
    let mut user = open_example_run();
    user.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Link)));
    let typed = "https://course.example/q/?lesson=partitions#at".to_owned();
    user.dispatch(Intent::Share(ShareIntent::SetPublicUrl(typed)));
    let share_state = user
        .session
        .modal()
        .share_state()
        .expect("the share dialog is open");
    assert!(
        share_state
            .link()
            .starts_with("https://course.example/q/#s=")
    );
    assert!(user.link().starts_with("https://quorate.example/#s="));
}

#[test]
fn keys_jump_to_a_slide_blank_the_screen_and_end_the_lecture() {
    let mut user = open_with_query(&[("lecture", "quorums")]);
    assert_eq!(user.session.view(), View::Present);
    // Typing a number jumps to that slide.
    user.dispatch(Intent::Select(Selection::Nothing));
    user.press_keys(&["1", "2", "Enter"]);
    assert_eq!(user.session.scene().position.unwrap().slide_index(), 11);
    user.press_keys(&["b", "PageDown"]);
    assert!(!user.session.presentation().blacked_out);
    assert_eq!(user.session.scene().position.unwrap().slide_index(), 11);
    // Some clickers send Escape, so it must not end the presentation.
    user.press_keys(&["Escape"]);
    assert_eq!(user.toast_key(), Some(key!("presentation.exit_hint")));
    user.press_keys(&["⇧Escape"]);
    assert_eq!(user.session.view(), View::Explore);
    assert_eq!(user.toast_key(), None);
}

#[test]
fn custom_lecture_is_saved_presented_and_exported() {
    let storage = Rc::new(MemoryStorage::default());
    let mut user = Launch {
        query: &[("view", "explore")],
        storage: storage.clone(),
        ..launch()
    }
    .open();
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(3))));
    user.dispatch(Intent::WriteNextValue);
    user.dispatch(Intent::StepForward);
    user.dispatch(Intent::StepForward);
    let slide_hash = user.hash();
    user.dispatch(Intent::from(LectureIntent::AddSlide));
    assert_eq!(user.toast_key(), Some(key!("lecture.added")));
    storage.full.set(true);
    user.dispatch(Intent::from(LectureIntent::AddSlide));
    assert_eq!(user.toast_key(), Some(key!("lecture.not_saved")));
    storage.full.set(false);
    user.dispatch(Intent::from(LectureIntent::Edit(LectureEdit::Undo)));
    user.dispatch(Intent::from(LectureIntent::Edit(LectureEdit::Append(
        Addition::Lecture("quorums"),
    ))));
    user.dispatch(Intent::from(LectureIntent::Edit(LectureEdit::Undo)));
    let mut next_visit = Launch {
        storage,
        ..launch()
    }
    .open();
    assert_eq!(
        next_visit.session.classroom().lectures.lectures()[0]
            .slides
            .len(),
        1
    );
    next_visit.dispatch(Intent::from(LectureIntent::Present(0)));
    assert!(
        next_visit
            .effects
            .contains(&BrowserEffect::FullScreen(true))
    );
    assert_eq!(next_visit.hash(), slide_hash);
    next_visit.dispatch(Intent::from(LectureIntent::Save));
    let saved = next_visit.effects.iter().find_map(|effect| match effect {
        BrowserEffect::SaveFile { name, text } => Some((name.as_str(), text.clone())),
        _ => None,
    });
    let (name, text) = saved.expect("a file is saved");
    assert_eq!(name, "My lecture.json");
    let mut recipient = launch().open();
    recipient.dispatch(Intent::Files(FilesIntent::Read(
        "file.json".into(),
        text.into_bytes().into(),
    )));
    assert!(*recipient.session.modal() == dialogs::LECTURE_EDITOR);
    // A slide created by the user is not part of any lesson, so leaving it opens the Explore view.
    next_visit.dispatch(Intent::View(View::Guided));
    assert_eq!(next_visit.session.view(), View::Explore);
}

#[test]
fn appending_built_in_lecture_respects_slide_limit() {
    let storage = Rc::new(MemoryStorage::default());
    let visit = || {
        Launch {
            storage: storage.clone(),
            ..launch()
        }
        .open()
    };
    let mut user = visit();
    let slide_count = |user: &TestUser| {
        user.session
            .classroom()
            .lectures
            .selected()
            .map_or(0, |lecture| lecture.slides.len())
    };
    while user.toast_key().is_none() {
        user.dispatch(Intent::from(LectureIntent::Edit(LectureEdit::Append(
            Addition::Lecture("quorums"),
        ))));
        assert!(slide_count(&user) <= MAX_SLIDES);
    }
    assert_eq!(slide_count(&visit()), slide_count(&user));
}

#[test]
fn notice_during_playback_does_not_cancel_the_stop_at_the_caption() {
    let stop_after = |intents: &[Intent]| {
        let mut user = present_with(Intent::OpenPreset("vote-partition"));
        user.present(PresentIntent::Forward);
        for intent in intents {
            user.dispatch(intent.clone());
        }
        user.wait_for("the caption", |session| !session.active_run().is_playing());
        user.now()
    };
    assert_eq!(
        stop_after(&[Intent::UpdateAvailable, Intent::CloseToast(1)]),
        stop_after(&[])
    );
}
