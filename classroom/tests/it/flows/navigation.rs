//! URLs, the browser's Back and Forward buttons, and switching between views.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::homework::state::task::TaskIntent;
use quorate_classroom::landing::state::Page;
use quorate_classroom::lecture::state::SlideIntent;
use quorate_classroom::lecture::state::store::LectureIntent;
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::lesson::{self, StepIndex};
use quorate_classroom::library::state::LibraryIntent;
use quorate_classroom::overlap::state::IntersectionIntent;
use quorate_core::ids::{ClientId, NodeId};
use quorate_grader::task;
use quorate_protocol_api::host::NodeStatus;
use quorate_session::files::FilesIntent;
use quorate_session::share::ShareTab;
use quorate_session::share::embed::EmbedConfig;
use quorate_session::{BrowserEffect, Intent, Modal, Panel, PendingTool, PointerMode, Tool, View};
use quorate_sim::action::Action;

use super::student::Student as _;
use super::user::{Launch, PAGE, TestUser, launch, open_url, open_with_query};

/// Returns the URL relative to the page.
fn address(user: &TestUser) -> &str {
    user.url()
        .strip_prefix(PAGE)
        .expect("the path never changes")
}

fn go_to_step(name: &str) -> Intent {
    Intent::from(LearnIntent::GoTo(
        StepIndex::from_name(name).expect("the step is built in"),
    ))
}

/// Opens the home screen and kills the second node.
fn explore_and_kill_node() -> TestUser {
    let mut user = open_url(PAGE);
    user.dispatch(Intent::View(View::Explore));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(1))));
    user
}

#[track_caller]
fn assert_shows_killed_node(user: &TestUser, hash: u64) {
    assert_eq!(user.session.view(), View::Explore);
    assert_eq!((user.hash(), user.node_status(1)), (hash, NodeStatus::Down));
    assert_eq!(address(user), "?view=explore");
}

#[test]
fn every_location_has_a_url_that_opens_it_in_a_fresh_profile() {
    let task_query = format!("?task={}", task::all()[0].id);
    let mut user = open_url(PAGE);
    for (intent, expected) in [
        (Intent::View(View::Explore), "?view=explore"),
        (Intent::View(View::Present), "?view=present&sandbox=1"),
        (Intent::View(View::Explore), "?view=explore"),
        (go_to_step("partitions/1"), "?lesson=partitions"),
        (Intent::from(LearnIntent::Next), "?lesson=partitions&step=2"),
        (
            Intent::View(View::Present),
            "?lesson=partitions&view=present&step=2",
        ),
        (
            Intent::from(LearnIntent::StartChallenge(0)),
            "?lesson=partitions&challenge=1",
        ),
        (Intent::from(TaskIntent::Start(0)), &task_query),
        (
            Intent::from(SlideIntent::StartLecture("quorums", Some(10))),
            "?lecture=quorums&minutes=10",
        ),
        (
            Intent::from(SlideIntent::GoToSlide(2)),
            "?lecture=quorums&minutes=10&step=3",
        ),
        (Intent::GoHome, "?view=explore"),
    ] {
        user.dispatch(intent);
        assert_eq!(address(&user), expected);
        let recipient = open_url(user.url());
        assert_eq!(
            (address(&recipient), recipient.history.back_count()),
            (expected, 0)
        );
        assert_eq!(recipient.session.view(), user.session.view(), "{expected}");
        assert_eq!(
            recipient.session.document_title(),
            user.session.document_title()
        );
    }
}

#[test]
fn plain_url_resumes_the_course_once_it_has_been_started() {
    let mut user = open_url(PAGE);
    assert!(user.session.active_run().is_playing());
    user.dispatch(go_to_step("partitions/2"));
    assert_eq!(address(&user.open_tab(&[])), "?lesson=partitions&step=2");
}

#[test]
fn old_step_parameter_is_rewritten_and_unknown_parameters_are_kept() {
    let user = open_url("file:///course/quorate.html?from=moodle&lesson=partitions&step=3");
    assert_eq!(user.step_index(), 2);
    assert_eq!(
        user.url(),
        "file:///course/quorate.html?from=moodle&lesson=partitions&step=3"
    );
}

#[test]
fn learn_opens_a_lesson_and_back_returns_to_the_run() {
    let mut user = explore_and_kill_node();
    let hash = user.hash();
    user.dispatch(Intent::View(View::Guided));
    assert!(user.session.scene().is_step_unchanged());
    assert_eq!(address(&user), format!("?lesson={}", lesson::all()[0].id));
    user.go_to_question();
    user.dispatch_learn(LearnIntent::Guess(0));

    user.go_back();
    assert_shows_killed_node(&user, hash);
    user.go_forward();
    assert_eq!(user.session.view(), View::Guided);
    assert!(user.session.scene().answer().is_some());
}

#[test]
fn changes_to_a_lesson_run_stay_in_explore() {
    let mut user = open_with_query(&[("lesson", "partitions")]);
    user.dispatch_learn(LearnIntent::TryRun);
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(1))));
    let hash = user.hash();
    user.go_back();
    assert!(user.session.view() == View::Guided && user.session.scene().is_step_unchanged());
    user.go_forward();
    assert_shows_killed_node(&user, hash);
}

#[test]
fn run_survives_a_reload_at_another_entry() {
    let mut user = explore_and_kill_node();
    let hash = user.hash();
    user.dispatch(go_to_step("partitions/2"));
    let mut user = user.reload();
    assert_eq!(
        (address(&user), user.history.back_count()),
        ("?lesson=partitions&step=2", 1)
    );
    user.go_back();
    assert_shows_killed_node(&user, hash);
    user.go_forward();
    assert_eq!((user.session.view(), user.step_index()), (View::Guided, 1));
}

#[test]
fn run_survives_more_visits_than_runs_fit_in_memory() {
    const VISIT_COUNT: usize = 12;
    let mut user = explore_and_kill_node();
    let hash = user.hash();
    for name in ["partitions/1", "partitions/2"]
        .iter()
        .cycle()
        .take(VISIT_COUNT)
    {
        user.dispatch(go_to_step(name));
    }
    for _ in 0..VISIT_COUNT {
        user.go_back();
    }
    assert_shows_killed_node(&user, hash);
}

#[test]
fn back_closes_a_dialog_and_forward_opens_it_again() {
    let has_dialog = |user: &TestUser| {
        *user.session.modal() != Modal::None || user.session.scene().intersection.is_some()
    };
    let mut user = explore_and_kill_node();
    let hash = user.hash();
    let tools = [
        Tool::Share(ShareTab::Link),
        Tool::Share(ShareTab::Files),
        Tool::Branches,
        Tool::Search,
        Tool::Help,
    ];
    let others = [
        Intent::from(LibraryIntent::Open),
        Intent::from(LectureIntent::Open(true)),
        Intent::from(IntersectionIntent::OpenTutorial),
    ];
    for intent in tools.map(Intent::OpenTool).into_iter().chain(others) {
        user.dispatch(intent.clone());
        user.go_back();
        assert!(!has_dialog(&user), "{intent:?}");
        assert_shows_killed_node(&user, hash);
        user.go_forward();
        assert!(has_dialog(&user), "{intent:?}");
        user.go_back();
    }
}

#[test]
fn closed_dialog_leaves_no_entry_to_go_back_to() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::from(LibraryIntent::Open));
    user.dispatch(Intent::from(LibraryIntent::Close));
    assert_eq!(user.history.back_count(), 0);

    user.dispatch(Intent::from(LibraryIntent::Open));
    let mut user = user.reload();
    assert_eq!(user.history.back_count(), 0);

    user.dispatch(Intent::from(LibraryIntent::Open));
    user.dispatch(go_to_step("partitions/1"));
    user.go_back();
    assert!(user.session.view() == View::Explore && *user.session.modal() == Modal::None);
}

#[test]
fn navigation_waits_until_the_browser_has_gone_back() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenTool(Tool::Help));
    let intents = [Intent::CloseHelp, go_to_step("partitions/1")];
    let effects = intents.map(|intent| user.session.update(intent)).concat();
    user.perform(effects);
    assert_eq!(
        (address(&user), user.history.back_count()),
        ("?lesson=partitions", 1)
    );
}

#[test]
fn actions_playback_and_slides_add_no_entries() {
    let mut user = explore_and_kill_node();
    for intent in [
        Intent::WriteNextValue,
        Intent::StepForward,
        Intent::Undo,
        Intent::ResetRun,
    ] {
        user.dispatch(intent);
    }
    assert_eq!(user.history.back_count(), 0);

    user.dispatch(SlideIntent::StartLecture("quorums", None).into());
    user.press_keys(&["PageDown"; 20]);
    user.dispatch(SlideIntent::SlideList(true).into());
    user.dispatch(SlideIntent::GoToSlide(1).into());
    assert_eq!(
        (address(&user), user.history.back_count()),
        ("?lecture=quorums&step=2", 1)
    );

    user.go_back();
    assert_eq!(user.session.view(), View::Explore);
    user.effects.clear();
    user.go_forward();
    assert_eq!(user.session.view(), View::Present);
    assert_eq!(user.session.scene().position.unwrap().slide_index(), 1);
    assert!(!user.effects.contains(&BrowserEffect::FullScreen(true)));
}

#[test]
fn hosted_lesson_keeps_its_file_in_the_url() {
    let file = include_str!("../../../../static/lessons/02-majority.json");
    let complete_fetch = |user: &mut TestUser| {
        assert!(
            user.effects
                .contains(&BrowserEffect::Fetch("week 2.json".to_owned()))
        );
        user.dispatch(Intent::Files(FilesIntent::Read(
            "file.json".into(),
            file.as_bytes().into(),
        )));
    };
    let mut user = open_url(&format!("{PAGE}?lesson=week%202.json"));
    complete_fetch(&mut user);
    user.dispatch_learn(LearnIntent::Next);
    let mut user = user.reload();
    complete_fetch(&mut user);
    assert_eq!(
        (address(&user), user.history.back_count()),
        ("?lesson=week%202.json&step=2", 1)
    );
    user.go_back();
    assert_eq!(
        (address(&user), user.step_index()),
        ("?lesson=week%202.json", 0)
    );
}

#[test]
fn pasted_link_gets_an_entry_of_its_own() {
    let author = explore_and_kill_node();
    let link = author.link();
    let (_, fragment) = link.split_once('#').expect("a link has a fragment");
    let mut user = open_with_query(&[("lesson", "partitions")]);
    let effects = user.history.follow_fragment(fragment, &mut user.session);
    user.perform(effects);
    assert_eq!((user.hash(), user.history.back_count()), (author.hash(), 1));
    user.go_back();
    assert_eq!(
        (user.session.view(), address(&user)),
        (View::Guided, "?lesson=partitions")
    );
}

#[test]
fn embedded_page_leaves_the_history_alone() {
    let embedded = Some(EmbedConfig {
        captures_keys: true,
    });
    let mut user = Launch {
        query: &[("lesson", "partitions")],
        embedded,
        ..launch()
    }
    .open();
    let entry = user.history.current().clone();
    user.dispatch_learn(LearnIntent::Next);
    user.dispatch(Intent::from(IntersectionIntent::OpenTutorial));
    assert_eq!((user.history.current(), entry.index), (&entry, None));
}

#[test]
fn present_keeps_the_current_moment() {
    let mut user = open_with_query(&[("task", &task::all()[0].id)]);
    user.wait_for("a few events", |session| {
        session.active_run().panels().position.step > 3
    });
    let moment = (user.now(), user.hash());
    user.dispatch(Intent::View(View::Present));
    assert_eq!((user.now(), user.hash()), moment);
}

#[test]
fn actions_on_a_presented_sandbox_stay_after_going_back() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::View(View::Present));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(1))));
    user.dispatch(Intent::Write(ClientId(0)));
    assert!(user.session.active_run().is_playing());
    let hash = user.hash();
    user.go_back();
    assert_shows_killed_node(&user, hash);
}

#[test]
fn back_restores_the_side_panel_and_playback() {
    const WIDE_SCREEN: bool = true;
    let lesson = StepIndex::from_name("partitions/1").expect("the step is built in");
    for departure in [
        Page::Learn.into(),
        LearnIntent::GoTo(lesson).into(),
        Intent::View(View::Present),
    ] {
        for (panel, is_playing) in [(Some(Panel::Check), true), (None, false)] {
            let mut user = open_with_query(&[("view", "explore")]);
            user.dispatch(Intent::Panel(panel));
            user.dispatch(Intent::Play(is_playing));
            user.dispatch(departure.clone());
            user.go_back();
            let tab = user.session.shown_panel(WIDE_SCREEN);
            assert_eq!(
                (tab, user.session.active_run().is_playing()),
                (panel, is_playing),
                "{departure:?}"
            );
        }
    }
}

#[test]
fn tools_on_a_slide_take_digits_until_the_clicker_is_pressed() {
    let mut user = open_with_query(&[("lesson", "partitions"), ("view", "present")]);
    user.dispatch(Intent::ArmTool(PendingTool::Kill));
    user.press_keys(&["1", "2"]);
    assert_eq!(
        [user.node_status(0), user.node_status(1)],
        [NodeStatus::Down; 2]
    );

    user.press_keys(&["Backspace"]);
    user.dispatch(Intent::PartitionMode(true));
    user.press_keys(&["1"]);
    assert!(
        user.session
            .active_run()
            .selection()
            .nodes()
            .contains(NodeId(0))
    );
    user.press_keys(&["PageDown"]);
    assert_eq!(user.session.active_run().pointer(), PointerMode::Select);
}

#[test]
fn title_names_the_activity() {
    let exercise = [("lesson", "partitions"), ("challenge", "1")];
    for (query, kind) in [
        (&exercise[..], "Your turn"),
        (&[("practice", "raft")], "Practice"),
    ] {
        let title = open_with_query(query).session.document_title();
        assert!(title.ends_with(&format!(" · {kind} · Quorate")), "{title}");
    }
}
