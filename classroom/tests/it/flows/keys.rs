//! Key bindings, which depend on the view and the activity.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::state::SlideIntent;
use quorate_classroom::lecture::state::store::LectureIntent;
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::library::state::LibraryIntent;
use quorate_classroom::overlap::state::IntersectionIntent;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_session::share::ShareTab;
use quorate_session::share::embed::EmbedConfig;
use quorate_session::{
    BrowserEffect, Intent, Panel, PendingTool, PointerMode, PresentIntent, Selection, Tool, View,
};
use quorate_sim::action::Action;

use super::student::Student as _;
use super::user::{Launch, TestUser, launch, open_with_query};

#[track_caller]
fn assert_bindings(user: &TestUser, bindings: &[(&str, Intent)]) {
    for (key, intent) in bindings {
        let bound = user
            .session
            .intent_for_key(key.trim_start_matches('⇧'), key.starts_with('⇧'));
        assert_eq!(bound.as_ref(), Some(intent), "{key}");
    }
}

#[test]
fn keys_reach_the_tools_of_a_sandbox() {
    let mut user = open_with_query(&[("view", "explore")]);
    assert_bindings(
        &user,
        &[
            (" ", Intent::TogglePlay),
            ("ArrowRight", Intent::StepForward),
            ("z", Intent::Undo),
            ("⇧Z", Intent::Redo),
            ("1", Intent::Select(Selection::Node(NodeId(0)))),
            ("k", Intent::ArmTool(PendingTool::Kill)),
            ("s", Intent::PartitionMode(true)),
            ("r", Intent::WriteNextValue),
            ("/", Intent::from(LibraryIntent::Open)),
            ("c", Intent::OpenTool(Tool::Compare)),
            ("d", Intent::Panel(Some(Panel::Sequence))),
            ("q", Intent::OpenTool(Tool::Share(ShareTab::Link))),
            ("o", Intent::from(IntersectionIntent::OpenForRun(0))),
            ("w", Intent::from(LectureIntent::AddSlide)),
            ("f", Intent::View(View::Present)),
        ],
    );
    user.select_node(3);
    assert_bindings(
        &user,
        &[("k", Intent::ApplyAction(Action::Kill(NodeId(3))))],
    );
    user.dispatch(Intent::View(View::Present));
    assert_bindings(
        &user,
        &[
            ("Home", Intent::GoToStart),
            ("PageDown", Intent::Present(PresentIntent::Forward)),
            ("PageUp", Intent::Present(PresentIntent::Back)),
            ("⇧Escape", Intent::View(View::Guided)),
        ],
    );
}

#[test]
fn letter_means_the_same_while_exploring_and_presenting() {
    let mut explorer = open_with_query(&[("lecture", "quorums")]);
    explorer.dispatch(Intent::View(View::Explore));
    let presenter = open_with_query(&[("lecture", "quorums"), ("step", "1")]);
    // F starts the presentation.
    for letter in ('a'..='z').filter(|letter| *letter != 'f') {
        let meaning = |user: &TestUser| user.session.intent_for_key(&letter.to_string(), false);
        if let Some(intent) = meaning(&explorer) {
            assert_eq!(meaning(&presenter), Some(intent), "{letter}");
        }
    }
}

#[test]
fn escape_clears_the_selection_and_leaves_the_panel_open() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::Panel(Some(Panel::Check)));
    user.select_node(3);
    user.press_keys(&["Escape", "Escape"]);
    assert_eq!(user.session.active_run().selection(), Selection::Nothing);
    assert_eq!(user.session.panel(), Some(Panel::Check));
}

#[test]
fn digit_answers_the_question_of_a_lesson() {
    let mut user = open_with_query(&[]);
    user.dispatch(Intent::View(View::Guided));
    user.go_to_question();
    assert_bindings(&user, &[("1", Intent::from(LearnIntent::Guess(0)))]);
}

#[test]
fn d_opens_the_sequence_diagram_and_closes_it_where_there_are_no_tabs() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::Panel(None));
    for _ in 0..2 {
        user.press_keys(&["d"]);
        assert_eq!(user.session.panel(), Some(Panel::Sequence));
    }

    let mut user = open_with_query(&[("lesson", "partitions")]);
    user.press_keys(&["d"]);
    assert_eq!(user.session.panel(), Some(Panel::Sequence));
    user.press_keys(&["d"]);
    assert_eq!(user.session.panel(), None);
}

#[test]
fn f_enters_full_screen_and_stays_in_a_lecture_that_a_url_opened() {
    let mut user = open_with_query(&[("lecture", "quorums"), ("step", "3")]);
    let before = (user.url().to_owned(), user.hash());
    let effects = user.session.on_key("f", false);
    assert!(effects.contains(&BrowserEffect::FullScreen(true)));
    user.perform(effects);
    assert_eq!(user.session.view(), View::Present);
    assert_eq!((user.url().to_owned(), user.hash()), before);
}

#[test]
fn keys_that_end_a_presentation_do_not_enter_full_screen() {
    let mut user = open_with_query(&[("lecture", "quorums")]);
    for key in ["Shift", "Escape"] {
        let effects = user.session.on_key(key, true);
        assert!(!effects.contains(&BrowserEffect::FullScreen(true)), "{key}");
    }
}

#[test]
fn any_other_command_cancels_a_slide_number() {
    for is_speaker in [false, true] {
        for (keys, slide) in [
            (["1", "Escape", "2", "Enter"], 2),
            (["1", "PageDown", "2", "Enter"], 2),
            (["Escape", "1", "2", "Enter"], 12),
        ] {
            let mut user = open_with_query(&[("lecture", "quorums")]);
            for key in keys {
                if is_speaker {
                    user.dispatch(SlideIntent::SpeakerKey(key.to_owned(), false).into());
                } else {
                    user.press_keys(&[key]);
                }
            }
            let index = user.session.scene().position.unwrap().slide_index();
            assert_eq!(index + 1, slide, "{keys:?}");
        }
    }
}

#[test]
fn speaker_window_follows_the_switch_for_single_keys() {
    for is_on in [true, false] {
        let mut user = open_with_query(&[("lecture", "quorums"), ("step", "2")]);
        user.dispatch(Intent::CharacterShortcuts(is_on));
        user.dispatch(SlideIntent::SpeakerKey("b".to_owned(), false).into());
        assert_eq!(user.session.presentation().blacked_out, is_on);
    }
}

#[test]
fn page_without_a_toolbar_refuses_every_pointer_mode() {
    let open_lesson = || open_with_query(&[("lesson", "partitions")]);
    let open_embedded = || {
        let captures_keys = false;
        let embedded = Some(EmbedConfig { captures_keys });
        Launch {
            embedded,
            ..launch()
        }
        .open()
    };
    let lasso = Intent::Select(Selection::Nodes(NodeSet::all(2)));
    for open in [open_lesson, open_embedded] {
        for intents in [
            vec![Intent::ArmTool(PendingTool::Kill)],
            vec![Intent::ArmTool(PendingTool::Cut)],
            vec![Intent::PartitionMode(true)],
            vec![Intent::PartitionMode(true), lasso.clone()],
        ] {
            let mut user = open();
            user.dispatch(intents[0].clone());
            assert!(user.toast_key().is_some(), "{intents:?}");
            for intent in &intents[1..] {
                user.dispatch(intent.clone());
            }
            let active = user.session.active_run();
            assert_eq!(active.pointer(), PointerMode::Select, "{intents:?}");
            assert_eq!(active.selection(), Selection::Nothing, "{intents:?}");
        }
    }
}
