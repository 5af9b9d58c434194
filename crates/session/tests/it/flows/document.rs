//! What the document records, and what undo, Back, a reload and a link bring back.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_run::{BranchId, catalog};
use quorate_session::files::FilesIntent;
use quorate_session::navigation::HistoryEntry;
use quorate_session::share::embed::EmbedCommand;
use quorate_session::{BranchIntent, Intent, Pane, View};
use quorate_test_support::read_repo_file;
use serde_json::{Value, json};

use super::setup::{kill, open_explore, schedule, tree};
use crate::flows::user::{Launch, MS_PER_CLOCK_READING, TestUser, open_with_query};

fn example_file(id: &str) -> Value {
    let text = read_repo_file(format!("static/scenarios/{id}.json"));
    serde_json::from_str(&text).expect("the file is JSON")
}

fn open_file(user: &mut TestUser, file: &Value) {
    let bytes = file.to_string().into_bytes().into();
    user.dispatch(Intent::Files(FilesIntent::Read("a.json".into(), bytes)));
}

fn open_link(link: &str) -> TestUser {
    let link = Some(link);
    Launch {
        link,
        ..Launch::default()
    }
    .open()
}

#[test]
fn copy_of_an_example_keeps_its_own_title() {
    let mut file = example_file("vote-in-doubt");
    file["title"] = json!({"en": "Mine"});
    let mut user = open_explore();
    open_file(&mut user, &file);
    user.dispatch(Intent::ResetRun);
    assert_eq!(user.session.run_name(), "Mine");
    assert_eq!(open_link(&user.link()).session.run_name(), "Mine");
    assert_eq!(user.reload().session.run_name(), "Mine");
}

#[test]
fn results_of_assertions_are_shown_only_for_the_unchanged_run() {
    let mut user = open_explore();
    open_file(&mut user, &example_file("register-three-nodes"));
    let is_shown = |user: &TestUser| user.session.active_run().failed_assertions().is_some();
    assert!(is_shown(&user));
    user.dispatch(kill(0));
    assert!(!is_shown(&user));
    user.dispatch(Intent::Undo);
    assert!(is_shown(&user.reload()));
}

#[test]
fn file_that_opens_in_a_presentation_waits_for_the_presenter() {
    let mut user = open_with_query(&[("open", "a.json"), ("view", "present")]);
    open_file(&mut user, &example_file("register-three-nodes"));
    assert_eq!(user.session.view(), View::Present);
    assert!(!user.session.active_run().is_playing());
}

#[test]
fn reload_keeps_a_comparison_of_branches() {
    let mut user = open_explore();
    let compare = Intent::Branches(BranchIntent::Compare(BranchId(0)));
    for intent in [kill(0), Intent::GoToStart, kill(1), compare] {
        user.dispatch(intent);
    }
    user.dispatch(Intent::InPane(Pane::Second, Box::new(Intent::Play(false))));
    let user = user.reload();
    let active = user.session.active_run();
    assert_eq!(
        (active.compared_branch(), active.selected_pane()),
        (Some(BranchId(1)), Pane::Second)
    );
}

#[test]
fn saved_state_does_not_belong_to_a_link_that_is_still_loading() {
    let user = open_explore();
    let saved = user.session.save_state(0.0);
    assert!(saved.belongs_to(user.history.current()));
    let url = format!("{}#s=A", user.url());
    assert!(!saved.belongs_to(&HistoryEntry { index: None, url }));
}

#[test]
fn state_saved_by_another_version_keeps_its_run() {
    let mut user = open_explore();
    user.dispatch(kill(0));
    let saved =
        json!({"link": user.link(), "presentation_start_ms": 0.0, "view": "Learn", "history": {}});
    let hash = user.hash();
    let reloaded = Launch {
        saved_state: Some(serde_json::from_value(saved).unwrap()),
        ..Launch::default()
    }
    .load(user.history);
    assert_eq!(reloaded.hash(), hash);
}

#[test]
fn actions_of_a_link_can_be_undone_and_redone() {
    let mut author = open_explore();
    for intent in [kill(0), kill(1), Intent::GoToStart, kill(2), kill(3)] {
        author.dispatch(intent);
    }
    let mut user = open_link(&author.link());
    for _ in 0..4 {
        author.dispatch(Intent::Undo);
        user.dispatch(Intent::Undo);
        assert_eq!(schedule(&user), schedule(&author));
    }
    assert_eq!(schedule(&user), []);
    for _ in 0..4 {
        user.dispatch(Intent::Redo);
    }
    assert_eq!((schedule(&user).len(), tree(&user).branches.len()), (2, 2));
}

#[test]
fn undo_after_a_reload_takes_back_one_step_at_a_time() {
    let trunk = || Intent::SwitchBranch(BranchId(0));
    // Both branches fork after the first crash.
    let forks = vec![
        kill(0),
        kill(1),
        Intent::StepBack,
        kill(2),
        trunk(),
        Intent::StepBack,
        kill(3),
        kill(4),
        trunk(),
    ];
    let own_continuation = vec![Intent::OpenPreset("raft-basic"), Intent::LeaveTour, kill(0)];
    for (intents, branch_counts) in [(forks, &[3, 3, 2, 1, 1][..]), (own_continuation, &[1])] {
        let mut user = open_explore();
        for intent in &intents {
            user.dispatch(intent.clone());
        }
        let mut user = user.reload();
        for count in branch_counts {
            assert!(user.session.active_run().is_modified(), "{intents:?}");
            user.dispatch(Intent::Undo);
            assert_eq!(tree(&user).branches.len(), *count, "{intents:?}");
        }
        assert!(!user.session.active_run().is_modified(), "{intents:?}");
    }
}

/// Each reading of the clock counts as a millisecond, so one slice has time for some hundred events.
#[test]
fn undo_and_back_do_not_simulate_a_long_run_again() {
    let mut scenario = catalog::default_scenario();
    scenario.clients.request_interval = Some(Micros::from_millis(1));
    let mut user = open_explore();
    user.dispatch(Intent::OpenScenario(Rc::new(scenario)));
    while user.session.active_run().run().position().step < 100_000 {
        let later = EmbedCommand::GoToTime(user.now().saturating_add(Micros::from_millis(100_000)));
        user.session.handle_command(later).unwrap();
    }
    user.dispatch(Intent::Play(false));
    let hash = user.hash();
    MS_PER_CLOCK_READING.set(1.0);
    for edit in [kill(4), Intent::ResetRun] {
        user.dispatch(edit);
        user.dispatch(Intent::Undo);
        assert_eq!(user.hash(), hash);
    }
    user.dispatch(Intent::View(View::Present));
    user.dispatch(Intent::ResetRun);
    user.go_back();
    assert_eq!(user.hash(), hash);

    // A run that has been freed is replayed in slices.
    for intent in [Intent::ResetRun, Intent::Undo] {
        (0..20).for_each(|_| user.dispatch(intent.clone()));
    }
    assert!(user.session.active_run().is_replaying());
    assert!(user.session.active_run().run().position().step < 1_000);
}
