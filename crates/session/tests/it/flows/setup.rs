//! Changing the setup: what survives, what is reported, and the way back.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_protocol_api::params::ParamValue;
use quorate_session::{Intent, ToastKind, View};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::tree::BranchTree;

use crate::flows::user::{TestUser, open_with_query};

const RULE: &str = "count_replies_only";

pub(super) fn open_explore() -> TestUser {
    open_with_query(&[("view", "explore")])
}

pub(super) fn open_example(id: &'static str) -> TestUser {
    let mut user = open_explore();
    user.dispatch(Intent::OpenPreset(id));
    user
}

/// Kills the node with this index.
pub(super) fn kill(node: u8) -> Intent {
    Intent::ApplyAction(Action::Kill(NodeId(node)))
}

pub(super) fn tree(user: &TestUser) -> BranchTree {
    user.session.active_run().run().to_tree()
}

pub(super) fn schedule(user: &TestUser) -> Vec<TimedAction> {
    user.session.active_run().run().schedule().to_vec()
}

/// Returns the text of the notice on screen, which is empty if there is none.
pub(super) fn notice(user: &TestUser) -> String {
    let toast = user.session.toasts().latest();
    toast.map_or_default(|toast| render(&toast.text, Lang::En))
}

fn setup(user: &TestUser) -> Rc<Scenario> {
    user.session.active_run().initial_scenario().clone()
}

/// Opens a sandbox with a write and two crashes, one of them on a second branch.
fn open_branched_run() -> TestUser {
    let mut user = open_explore();
    user.dispatch(Intent::Write(ClientId(0)));
    user.wait_until_settled("the write");
    user.dispatch(kill(3));
    user.dispatch(Intent::GoToTime(Micros::from_millis(30)));
    user.dispatch(kill(4));
    assert_eq!(tree(&user).branches.len(), 2);
    user
}

#[test]
fn reset_removes_the_actions_that_a_broken_rule_has_replayed() {
    type Detour = fn(TestUser) -> TestUser;
    let detours: [Detour; 3] = [
        |user| user,
        TestUser::reload,
        |mut user| {
            user.dispatch(Intent::SetParam("nodes", 6));
            user
        },
    ];
    for example in [None, Some("vote-three-nodes")] {
        for detour in detours {
            let mut user = example.map_or_else(open_explore, open_example);
            let plan = schedule(&user);
            user.dispatch(kill(1));
            user.dispatch(kill(2));
            let with_crashes = schedule(&user);
            user.dispatch(Intent::DisableRule(RULE, true));
            assert_eq!(schedule(&user), with_crashes);

            let mut user = detour(user);
            user.dispatch(Intent::ResetRun);
            assert_eq!(schedule(&user), plan);
            assert_eq!(setup(&user).disabled_rules, [RULE]);
        }
    }
}

#[test]
fn undo_and_redo_pass_through_ten_changes() {
    let mut user = open_branched_run();
    let mut runs = Vec::new();
    for change in [
        Intent::DisableRule(RULE, true),
        Intent::DisableRule(RULE, false),
        Intent::SetParam("nodes", 6),
        Intent::SetParam("nodes", 7),
        Intent::OpenSandbox("raft"),
        Intent::ResetRun,
        Intent::OpenSandbox("register"),
        Intent::SetParam("read", 1),
        Intent::SetParam("write", 7),
        Intent::SetParam("nodes", 3),
    ] {
        runs.push((tree(&user), user.hash()));
        user.dispatch(change);
    }
    runs.push((tree(&user), user.hash()));
    for run in runs.iter().rev().skip(1) {
        user.dispatch(Intent::Undo);
        assert_eq!((tree(&user), user.hash()), *run);
    }
    for run in &runs[1..] {
        user.dispatch(Intent::Redo);
        assert_eq!((tree(&user), user.hash()), *run);
    }
}

#[test]
fn actions_and_changes_are_undone_in_the_order_in_which_they_were_made() {
    let mut user = open_explore();
    let state = |user: &TestUser| (setup(user), schedule(user));
    let mut states = vec![state(&user)];
    for step in [
        kill(0),
        Intent::DisableRule(RULE, true),
        kill(1),
        Intent::SetParam("nodes", 7),
        kill(6),
    ] {
        user.dispatch(step);
        user.wait_ms(200.0);
        states.push(state(&user));
    }
    for expected in states.iter().rev().skip(1) {
        user.dispatch(Intent::Undo);
        assert_eq!(state(&user), *expected);
    }
    for expected in &states[1..] {
        user.dispatch(Intent::Redo);
        assert_eq!(state(&user), *expected);
    }
}

#[test]
fn undo_after_the_back_button_takes_the_actions_of_that_run_first() {
    let mut user = open_explore();
    user.dispatch(kill(0));
    let with_crash = schedule(&user);
    user.dispatch(Intent::View(View::Present));
    user.dispatch(Intent::SetParam("nodes", 7));
    user.go_back();
    assert_eq!(schedule(&user), with_crash);
    let id = user.session.active_run().id();
    user.dispatch(Intent::Undo);
    assert_eq!(
        (user.session.active_run().id(), schedule(&user)),
        (id, vec![])
    );
}

#[test]
fn undo_reaches_runs_that_have_been_freed() {
    let mut user = open_explore();
    let first = user.session.active_run().id();
    for _ in 0..40 {
        user.dispatch(Intent::ResetRun);
    }
    for _ in 0..40 {
        user.dispatch(Intent::Undo);
    }
    assert_eq!(user.session.active_run().id(), first);
}

#[test]
fn settings_that_do_not_fit_a_size_are_named_and_return_at_the_next_size() {
    let mut user = open_example("register-datacenters-local");
    let mut expected = setup(&user).params.clone();
    user.dispatch(Intent::SetParam("nodes", 7));
    assert_eq!(setup(&user).params.len(), 1);
    let specs = &user.session.active_run().panels().protocol.params;
    for id in ["datacenters", "wan_ms", "quorum_scope"] {
        let spec = specs.iter().find(|spec| spec.id == id).unwrap();
        let name = render(&spec.name.into(), Lang::En);
        assert!(notice(&user).contains(&name), "{}", notice(&user));
    }

    user.dispatch(Intent::SetParam("nodes", 8));
    expected.insert("nodes".to_owned(), ParamValue::Number(8));
    assert_eq!(setup(&user).params, expected);
}

#[test]
fn planned_actions_on_missing_nodes_are_counted() {
    let mut user = open_example("register-first-reply");
    user.dispatch(Intent::SetParam("nodes", 2));
    assert!(notice(&user).contains("2 actions"), "{}", notice(&user));
}

#[test]
fn another_protocol_names_the_settings_that_it_resets() {
    let mut user = open_example("register-first-reply");
    user.dispatch(Intent::OpenSandbox("raft"));
    assert_eq!(user.session.active_run().panels().cluster.nodes.len(), 3);
    assert_eq!(notice(&user), "The run has restarted.");

    // A changed example is the user's own.
    user.dispatch(Intent::Undo);
    user.dispatch(Intent::SetParam("nodes", 4));
    user.dispatch(Intent::OpenSandbox("raft"));
    let text = notice(&user);
    assert!(text.contains("Network") && !text.contains("Seed"), "{text}");
}

#[test]
fn number_of_nodes_is_called_reset_only_if_it_changes() {
    for (nodes, is_reset) in [(4, false), (6, true)] {
        let mut user = open_explore();
        user.dispatch(Intent::SetParam("nodes", nodes));
        user.dispatch(kill(0));
        user.dispatch(Intent::OpenSandbox("pbft"));
        assert_eq!(notice(&user).contains("Number of nodes"), is_reset);
    }
}

#[test]
fn conflicting_change_is_rejected_with_its_reason() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenSandbox("register"));
    user.dispatch(Intent::SetParam("replicas", 3));
    user.dispatch(Intent::SetChoice("placement", "ring"));
    user.dispatch(Intent::SetChoice("sloppy", "yes"));
    user.dispatch(Intent::SetParam("read", 3));
    user.dispatch(kill(0));
    let before = tree(&user);

    user.dispatch(Intent::SetChoice("spare", "yes"));
    assert!(notice(&user).contains("sloppy quorum"), "{}", notice(&user));
    assert_eq!(tree(&user), before);

    user.dispatch(Intent::SetParam("replicas", 2));
    assert!(notice(&user).contains("Read quorum"), "{}", notice(&user));
    let kind = user.session.toasts().latest().map(|toast| toast.kind);
    assert_eq!((kind, tree(&user)), (Some(ToastKind::Error), before));
}

#[test]
fn reset_of_a_reloaded_what_if_run_removes_earlier_actions() {
    let mut user = open_example("vote-three-nodes");
    let plan = schedule(&user);
    user.dispatch(kill(1));
    user.dispatch(Intent::View(View::Present));
    user.dispatch(kill(2));
    assert!(user.session.active_run().what_if().is_some());
    let mut user = user.reload();
    user.dispatch(Intent::ResetRun);
    assert_eq!(schedule(&user), plan);
}

#[test]
fn notice_omits_a_setting_that_keeps_its_value() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenMode("register", "textbook"));
    user.dispatch(Intent::OpenSandbox("register"));
    let notice = notice(&user);
    assert!(notice.contains("Versions"), "{notice}");
    assert!(!notice.contains("Read repair"), "{notice}");
}

#[test]
fn healing_a_healthy_cluster_keeps_redo() {
    let mut user = open_explore();
    user.dispatch(Intent::SetParam("nodes", 7));
    let before = tree(&user);
    user.press_keys(&["z", "h", "⇧Z"]);
    assert_eq!(tree(&user), before);
}

#[test]
fn every_restart_says_that_it_drops_the_other_branches() {
    for change in [
        Intent::DisableRule(RULE, true),
        Intent::SetParam("nodes", 7),
        Intent::OpenSandbox("raft"),
        Intent::ResetRun,
    ] {
        let mut user = open_branched_run();
        user.dispatch(change.clone());
        assert_eq!(notice(&user), "1 other branch was not kept.", "{change:?}");
        let (_, undo) = user
            .session
            .toasts()
            .latest()
            .unwrap()
            .action
            .clone()
            .unwrap();
        user.dispatch(undo);
        assert_eq!(tree(&user).branches.len(), 2, "{change:?}");
    }
}
