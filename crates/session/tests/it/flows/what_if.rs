//! A presenter's changes to a prepared run, and the ways back to it.

use quorate_core::ids::NodeId;
use quorate_session::{Intent, MenuId, Selection, View};
use quorate_sim::action::Action;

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

fn what_if(user: &TestUser) -> Option<Action> {
    Some(user.session.active_run().what_if()?.action)
}

#[test]
fn rejected_action_starts_no_what_if_run() {
    let mut user = present_prepared_run();
    let id = user.session.active_run().id;
    user.dispatch(kill(0));
    assert_eq!(user.session.active_run().id, id);
}

#[test]
fn undo_of_the_first_action_returns_to_the_prepared_run() {
    let mut user = present_prepared_run();
    let prepared = tree(&user);
    user.dispatch(kill(1));
    user.dispatch(kill(2));
    user.dispatch(Intent::Undo);
    assert_eq!(what_if(&user), Some(Action::Kill(NodeId(1))));
    user.dispatch(Intent::Undo);
    assert_eq!((what_if(&user), tree(&user)), (None, prepared));
    user.dispatch(kill(2));
    assert_eq!(what_if(&user), Some(Action::Kill(NodeId(2))));
}

#[test]
fn escape_closes_the_menu_and_the_selection_before_it_discards_anything() {
    let mut user = present_prepared_run();
    user.dispatch(kill(1));
    user.select_node(2);
    user.dispatch(Intent::Menu(Some(MenuId::Main)));
    user.press_keys(&["Escape", "Escape"]);
    assert_eq!(user.session.open_menu(), None);
    assert_eq!(user.session.active_run().selection, Selection::Nothing);
    assert!(what_if(&user).is_some());
}
