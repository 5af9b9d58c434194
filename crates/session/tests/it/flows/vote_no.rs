//! The Vote no tool.

use quorate_core::ids::NodeId;
use quorate_session::{Intent, PointerMode, View};
use quorate_sim::scenario::permalink;
use quorate_test_support::{millis, open_link};

use super::user::{TestUser, open_with_query};

fn refusers(user: &TestUser) -> Vec<NodeId> {
    let nodes = user.session.active_run().panels().cluster.nodes.iter();
    nodes
        .filter(|node| node.is_refusing)
        .map(|node| node.id)
        .collect()
}

fn press_shift_k(user: &mut TestUser) {
    let intent = user.session.intent_for_key("K", true);
    user.dispatch(intent.expect("the key is bound"));
}

#[test]
fn refusal_is_toggled_undone_and_healed_by_keyboard() {
    for view in [View::Explore, View::Present] {
        let mut user = open_with_query(&[("view", "explore")]);
        user.dispatch(Intent::View(view));
        press_shift_k(&mut user);
        user.press_keys(&["4", "5", "4"]);
        assert_eq!(refusers(&user), [NodeId(4)], "{view:?}");
        user.press_keys(&["z"]);
        assert_eq!(refusers(&user), [NodeId(3), NodeId(4)], "{view:?}");
        user.press_keys(&["k", "5", "h"]);
        assert_eq!(refusers(&user), [], "{view:?}");
    }
}

#[test]
fn link_keeps_a_refusal() {
    let mut user = open_with_query(&[("view", "explore")]);
    press_shift_k(&mut user);
    user.press_keys(&["2"]);
    let mut run = open_link(&permalink::encode(
        &user.session.active_run().run().scenario(),
    ));
    run.advance_to(millis(10_000));
    assert!(run.cursor().world.refusing_nodes().contains(NodeId(1)));
}

#[test]
fn tool_cannot_be_armed_in_another_protocol() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenSandbox("raft"));
    press_shift_k(&mut user);
    assert_eq!(user.session.active_run().pointer(), PointerMode::Select);
}
