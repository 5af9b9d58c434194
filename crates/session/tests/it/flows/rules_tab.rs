//! The rules in the Inspect tab.

use std::rc::Rc;

use quorate_core::ids::{Endpoint, NodeId};
use quorate_session::{Intent, Panel, Selection};

use super::user::{TestUser, open_example_run};

/// Opens a majority vote and steps to the moment at which node 3 has a proposal on its way.
fn open_before_proposal() -> (TestUser, Selection) {
    let mut user = open_example_run();
    let proposal = |user: &TestUser| {
        let mut in_flight = user.session.active_run().in_flight().iter();
        let is_proposal = |from, to| matches!(from, Endpoint::Node(_)) && to == NodeId(2).into();
        let found = in_flight.find(|message| is_proposal(message.from, message.to));
        found.map(|message| Selection::Message(message.message))
    };
    for _ in 0..20 {
        user.dispatch(Intent::StepForward);
        if let Some(selection) = proposal(&user) {
            return (user, selection);
        }
    }
    panic!("no proposal was sent");
}

#[test]
fn inspect_tab_stays_open_and_follows_selection() {
    let (mut user, proposal) = open_before_proposal();
    user.press_keys(&["u"]);
    let deciding_node = |user: &TestUser| Some(user.session.active_run().step_rules()?.node);
    assert_eq!(deciding_node(&user), Some(NodeId(0)));

    user.dispatch(Intent::Select(proposal));
    assert_eq!(user.session.panel(), Some(Panel::Inspect));
    assert_eq!(deciding_node(&user), Some(NodeId(2)));

    user.press_keys(&["u"]);
    assert_eq!(user.session.panel(), Some(Panel::Sequence));
}

#[test]
fn rules_are_computed_again_only_after_run_changes() {
    let (mut user, _) = open_before_proposal();
    let rules = |user: &TestUser| {
        let rules = user.session.active_run().step_rules();
        rules.expect("a node has taken a step")
    };
    let before = rules(&user);
    assert!(Rc::ptr_eq(&before, &rules(&user)));
    user.dispatch(Intent::StepForward);
    assert_eq!(rules(&user).step, before.step + 1);
}
