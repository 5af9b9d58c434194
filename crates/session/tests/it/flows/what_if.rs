//! A presenter's changes to a prepared run, and the ways back to it.

use quorate_core::i18n::{Lang, render};
use quorate_core::key;
use quorate_run::BranchId;
use quorate_session::{BranchIntent, Intent, MenuId, PresentIntent, Selection, View};

use super::setup::{kill, open_example, tree};
use crate::flows::user::TestUser;

/// Presents an example to which the presenter has added a second branch.
fn present_prepared_run() -> TestUser {
    let mut user = open_example("vote-three-nodes");
    user.press_keys(&["ArrowRight", "ArrowRight", "ArrowRight", "Home"]);
    user.dispatch(kill(0));
    assert_eq!(tree(&user).branches.len(), 2);
    user.dispatch(Intent::View(View::Present));
    user
}

fn what_if(user: &TestUser) -> Option<String> {
    Some(render(
        &user.session.active_run().what_if()?.title,
        Lang::En,
    ))
}

fn crash_of(node: u8) -> Option<String> {
    Some(format!("What if: node {node} crashed"))
}

fn break_rule(disabled: bool) -> Intent {
    Intent::DisableRule("count_replies_only", disabled)
}

#[test]
fn clicker_plays_a_what_if_to_its_outcome_and_then_returns() {
    for changes in [
        vec![kill(1)],
        vec![break_rule(true)],
        vec![kill(1), break_rule(true)],
        vec![break_rule(true), kill(1)],
    ] {
        let mut user = present_prepared_run();
        user.press_keys(&["PageDown", "PageDown", "PageUp"]);
        let before = (tree(&user).setup, user.now(), user.hash());
        for change in &changes {
            user.dispatch(change.clone());
        }
        let mut user = user.reload();
        assert_eq!(user.now(), before.1, "{changes:?}");
        // The second press only skips the animation.
        user.press_keys(&["PageDown", "PageDown"]);
        user.wait_for("the outcome", |session| {
            !session.active_run().is_replaying()
        });
        assert!(user.now() > before.1, "{changes:?}");
        assert!(user.session.active_run().what_if().is_some());
        user.press_keys(&["PageDown"]);
        assert_eq!((tree(&user).setup, user.now(), user.hash()), before);
        assert_eq!(user.session.active_run().what_if(), None);
    }
}

#[test]
fn switching_a_rule_back_ends_its_what_if() {
    let mut user = present_prepared_run();
    let prepared = tree(&user);
    user.dispatch(break_rule(true));
    user.dispatch(break_rule(false));
    assert_eq!((what_if(&user), tree(&user)), (None, prepared));
}

#[test]
fn reset_repairs_the_rule_that_a_what_if_has_broken() {
    let mut user = present_prepared_run();
    let prepared = tree(&user).setup;
    user.dispatch(break_rule(true));
    user.dispatch(Intent::ResetRun);
    assert_eq!((what_if(&user), tree(&user).setup), (None, prepared));
}

#[test]
fn undo_returns_to_a_what_if_that_a_change_of_the_setup_has_ended() {
    for (start, end) in [
        (kill(1), Intent::ResetRun),
        (break_rule(true), Intent::ResetRun),
        (break_rule(true), break_rule(false)),
    ] {
        let mut user = present_prepared_run();
        user.dispatch(start);
        let before = (user.session.active_run().what_if(), tree(&user));
        user.dispatch(end);
        user.dispatch(Intent::Undo);
        assert_eq!((user.session.active_run().what_if(), tree(&user)), before);
    }
}

#[test]
fn rejected_action_starts_no_what_if_run() {
    let mut user = present_prepared_run();
    user.dispatch(kill(0));
    user.dispatch(Intent::View(View::Explore));
    assert_ne!(user.toast_key(), Some(key!("toast.previous_run_kept")));
}

#[test]
fn undo_of_the_first_action_returns_to_the_prepared_run() {
    let mut user = present_prepared_run();
    let prepared = tree(&user);
    user.dispatch(kill(1));
    user.dispatch(kill(2));
    user.dispatch(Intent::Undo);
    assert_eq!(what_if(&user), crash_of(2));
    user.dispatch(Intent::Undo);
    assert_eq!((what_if(&user), tree(&user)), (None, prepared));
    user.dispatch(kill(2));
    assert_eq!(what_if(&user), crash_of(3));
}

#[test]
fn title_names_every_change_that_is_still_in_force() {
    let mut user = present_prepared_run();
    for change in [kill(1), break_rule(true), kill(2)] {
        user.dispatch(change);
    }
    let rule = "What if: Count only the replies received";
    let both = Some(format!("{rule}, node 2 crashed, node 3 crashed"));
    assert_eq!(what_if(&user), both);
    let mut user = user.reload();
    assert_eq!(what_if(&user), both);
    user.dispatch(Intent::Undo);
    assert_eq!(what_if(&user), Some(format!("{rule}, node 2 crashed")));
    user.dispatch(Intent::Redo);
    assert_eq!(what_if(&user), both);
}

#[test]
fn escape_closes_the_menu_and_the_selection_before_it_discards_anything() {
    let mut user = present_prepared_run();
    user.dispatch(kill(1));
    user.select_node(2);
    user.dispatch(Intent::Menu(Some(MenuId::Main)));
    user.press_keys(&["Escape", "Escape"]);
    assert_eq!(user.session.open_menu(), None);
    assert_eq!(user.session.active_run().selection(), Selection::Nothing);
    assert!(what_if(&user).is_some());
}

#[test]
fn leaving_a_run_with_actions_offers_the_way_back() {
    let end_during_what_if = [kill(1), Intent::View(View::Explore)];
    let go_home = [Intent::View(View::Explore), Intent::GoHome];
    for intents in [end_during_what_if, go_home] {
        let mut user = present_prepared_run();
        let prepared = tree(&user);
        for intent in intents {
            user.dispatch(intent);
        }
        let toast = user.session.toasts().latest();
        let offer = toast.and_then(|toast| toast.action.clone());
        user.dispatch(offer.expect("a notice offers the way back").1);
        assert_eq!(tree(&user), prepared);
    }
}

#[test]
fn no_notice_offers_to_undo_something_else() {
    let mut user = present_prepared_run();
    user.dispatch(Intent::View(View::Explore));
    user.dispatch(Intent::Branches(BranchIntent::Remove(BranchId(1))));
    assert!(user.session.has_just_deleted_branch());
    user.dispatch(Intent::Undo);
    assert_eq!((tree(&user).branches.len(), user.toast_key()), (2, None));

    user.dispatch(Intent::ResetRun);
    assert!(user.toast_key().is_some());
    user.press_keys(&["c"]);
    assert_eq!(user.toast_key(), None);
}

#[test]
fn prepared_run_survives_reloads_of_its_what_if_run() {
    let mut user = present_prepared_run();
    let prepared = tree(&user);
    user.dispatch(kill(1));
    let mut user = user.reload().reload();
    assert_eq!(what_if(&user), crash_of(2));
    user.press_keys(&["Backspace"]);
    assert_eq!((what_if(&user), tree(&user)), (None, prepared));
}

#[test]
fn reload_pauses_the_playback_that_a_clicker_has_started() {
    let mut user = open_example("vote-three-nodes");
    user.press_keys(&["f", "PageDown"]);
    assert!(user.session.active_run().is_playing());
    assert!(!user.reload().session.active_run().is_playing());
}

#[test]
fn end_of_a_redone_what_if_keeps_the_earlier_undo_steps() {
    let discard = Intent::Present(PresentIntent::DiscardChanges);
    let leave = Intent::View(View::Explore);
    for intents in [
        [Intent::Undo, Intent::Redo, discard.clone(), leave.clone()],
        [Intent::Undo, Intent::Redo, leave.clone(), Intent::Undo],
        [discard, leave, Intent::Redo, Intent::Undo],
    ] {
        let mut user = present_prepared_run();
        user.dispatch(kill(1));
        for intent in intents {
            user.dispatch(intent);
        }
        assert_eq!(tree(&user).branches.len(), 2);
        user.dispatch(Intent::Undo);
        assert_eq!(tree(&user).branches.len(), 1);
    }
}

#[test]
fn undo_that_returns_to_a_what_if_can_be_redone() {
    let mut user = present_prepared_run();
    let leave = Intent::View(View::Explore);
    for intent in [kill(1), Intent::OpenSandbox("raft"), kill(2), leave] {
        user.dispatch(intent);
    }
    let latest = tree(&user);
    for intent in [Intent::Undo, Intent::Undo, Intent::Redo, Intent::Redo] {
        user.dispatch(intent);
    }
    assert_eq!(tree(&user), latest);
}

#[test]
fn presented_example_waits_for_the_clicker_after_any_restart() {
    for change in [
        Intent::ResetRun,
        Intent::SetParam("nodes", 5),
        Intent::DisableRule("count_replies_only", true),
    ] {
        let mut user = present_prepared_run();
        let run = user.session.active_run().id();
        user.dispatch(change.clone());
        let active = user.session.active_run();
        assert_ne!(active.id(), run, "{change:?}");
        assert!(!active.is_playing(), "{change:?}");
    }
}
