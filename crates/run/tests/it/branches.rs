//! Tests that a run's branches survive a round trip through a permalink, and of branch deletion.

use proptest::prelude::*;
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::host::NodeStatus;
use quorate_run::{BranchId, MAX_BLOCKING_EVENTS, Run, catalog, restore_run};
use quorate_run::{Deadline, RunPosition};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::tree::{BranchAction, BranchTree, ForkCause, ForkPoint, MAX_BRANCHES};
use quorate_sim::scenario::{Scenario, permalink};
use quorate_test_support::Undo as _;
use quorate_test_support::random_actions::{ALL_ACTIONS, RandomActions};
use quorate_test_support::{all_scenarios, millis, open_scenario, tier};
use quorate_view::stage::{NodeDetail, cluster_view};

/// Encodes the run as a permalink and opens that link.
fn reopen_via_link(run: &Run) -> Run {
    let tree = run.to_tree();
    let decoded = permalink::decode_tree(&permalink::encode_tree(&tree)).expect("the link decodes");
    assert_eq!(decoded, tree, "the tree round-trips");
    let opened = restore_run(&decoded, MAX_BLOCKING_EVENTS).expect("the tree is valid");
    assert!(!opened.truncated);
    opened.run
}

/// Describes each branch by its name, fork point, end and final hash.
fn describe_branches(run: &mut Run) -> Vec<String> {
    let current_branch = run.current_branch_id();
    let position = run.position();
    let descriptions = run.branch_summaries().into_iter().map(|branch| {
        run.switch_branch(branch.id);
        run.seek_to_time(branch.end.at);
        let name = branch.name.map(|name| render(&name, Lang::En));
        let hash = run.hash();
        format!("{name:?} {:?} {:?} {hash:x}", branch.parent, branch.end)
    });
    let descriptions = descriptions.collect();
    run.switch_branch(current_branch);
    run.seek_to_time(position.at);
    descriptions
}

fn is_up(node: &NodeDetail) -> bool {
    node.status == NodeStatus::Up
}

fn kill(node: u8) -> Action {
    Action::Kill(NodeId(node))
}

/// Returns a run with four branches: the root, two forked by acting in the past, and one that omits
/// an action, as undo created them before version 1.6.
fn branched_run() -> Run {
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(2_000));
    run.seek_to_time(millis(100));
    run.act(kill(0)).expect("node 1 is up");
    run.advance_to(millis(3_000));
    run.act(kill(4)).expect("node 5 is up");
    run.advance_to(millis(3_500));
    run.seek_to_time(millis(70));
    run.act(kill(1)).expect("node 2 is up");
    run.advance_to(millis(1_000));
    run.switch_branch(BranchId(1));
    run.advance_to(millis(4_000));
    run.seek_to_time(millis(3_000));
    let mut tree = run.to_tree();
    let mut without_crash = tree.branches[1].clone();
    without_crash.schedule.pop();
    without_crash.end = RunPosition {
        step: run.position().step - 1,
        at: millis(3_000),
    };
    without_crash.fork = Some(ForkPoint {
        parent: 1,
        position: without_crash.end,
        shared_action_count: without_crash.schedule.len(),
        cause: ForkCause::Omitted,
    });
    tree.active = tree.branches.len();
    tree.branches.push(without_crash);
    run.restore(&tree, None).resume(&mut run, Deadline::NEVER);
    run.advance_to(millis(3_200));
    run
}

#[test]
fn link_restores_all_branches() {
    let mut run = branched_run();
    let before = describe_branches(&mut run);
    assert_eq!(before.len(), 4, "{before:#?}");
    let mut reopened = reopen_via_link(&run);
    assert_eq!(describe_branches(&mut reopened), before);
    assert_eq!(reopened.current_branch_id(), run.current_branch_id());
    assert_eq!(reopened.to_tree(), run.to_tree());
    let link = permalink::encode_tree(&run.to_tree());
    assert!(
        link.len() < 230,
        "the link is too long: {} characters",
        link.len()
    );
}

#[test]
fn manual_actions_can_be_undone_after_reopening() {
    let mut run = branched_run();
    run.switch_branch(BranchId(1));
    let mut reopened = reopen_via_link(&run);
    for run in [&mut run, &mut reopened] {
        let mut branch_count = run.to_tree().branches.len();
        while run.undo().is_ok() {
            let before = std::mem::replace(&mut branch_count, run.to_tree().branches.len());
            assert!(
                before - branch_count <= 1,
                "one undo removes several branches"
            );
        }
        assert!(cluster_view(run).nodes.iter().all(is_up));
    }
    assert_eq!(reopened.position(), run.position());
    assert_eq!(reopened.hash(), run.hash());
}

#[test]
fn undo_after_undo_reverts_latest_action() {
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(300));
    run.act(kill(2)).expect("node 3 is up");
    run.advance_to(millis(900));
    assert!(run.undo().is_ok());
    let hash_without_crashes = run.hash();
    run.act(kill(3)).expect("node 4 is up");
    run.advance_to(millis(900));
    assert!(run.undo().is_ok());
    assert_eq!(run.hash(), hash_without_crashes, "both crashes are undone");
    run.advance_to(millis(2_000));
    assert!(cluster_view(&run).nodes.iter().all(is_up));
}

#[test]
fn link_preserves_branch_names() {
    let mut run = branched_run();
    run.rename_branch(BranchId(2), "  第二次 <b>try</b> ")
        .expect("the name is valid");
    assert!(run.rename_branch(BranchId(1), "two\nlines").is_err());
    assert!(run.rename_branch(BranchId(1), &"x".repeat(61)).is_err());
    let reopened = reopen_via_link(&run);
    let name = reopened.branch_summaries()[2]
        .name
        .clone()
        .expect("the branch has a name");
    assert_eq!(render(&name, Lang::Zh), "第二次 <b>try</b>");
    run.rename_branch(BranchId(2), " ")
        .expect("a blank name restores the default");
    let name = run.branch_summaries()[2]
        .name
        .clone()
        .expect("the branch has a default name");
    assert!(render(&name, Lang::En).contains("node 2"));
}

/// Grafting attaches a computed schedule, such as a counterexample, to a run as a new branch.
#[test]
fn link_restores_grafted_branch() {
    let mut run = branched_run();
    let schedule = [(900, kill(2)), (1_300, kill(3))].map(|(at, action)| TimedAction {
        at: millis(at),
        action,
    });
    run.graft(
        (millis(800), millis(2_500)),
        &schedule,
        "找到的 one".to_owned(),
    )
    .expect("the branch limit is not reached");
    run.advance_to(millis(2_500));
    let before = describe_branches(&mut run);
    let mut reopened = reopen_via_link(&run);
    assert_eq!(describe_branches(&mut reopened), before);
    assert!(before[4].contains("找到的 one"), "{before:#?}");
}

#[test]
fn scenario_link_decodes_as_single_branch_tree() {
    for entry in all_scenarios() {
        let scenario = entry.scenario();
        let tree = permalink::decode_tree(&permalink::encode(&scenario)).expect("the link decodes");
        assert_eq!(tree, BranchTree::from_scenario(scenario), "{}", entry.id);
    }
}

/// Events beyond the replay budget are simulated later, as time advances.
#[test]
fn partially_replayed_tree_can_be_completed() {
    let mut run = branched_run();
    let before = describe_branches(&mut run);
    let tree = run.to_tree();
    let opened = restore_run(&tree, 40).expect("the tree is valid");
    assert!(opened.truncated);
    let mut reopened = opened.run;
    assert!(reopened.end().step < 50, "{:?}", reopened.end());
    for (branch, saved) in reopened.branch_summaries().iter().zip(&tree.branches) {
        reopened.switch_branch(branch.id);
        reopened.advance_to(saved.end.at);
    }
    reopened.switch_branch(run.current_branch_id());
    assert_eq!(describe_branches(&mut reopened), before);
}

/// A link with the maximum number of branches, each a day of a busy cluster, opens within the event
/// budget.
#[test]
fn opening_a_link_replays_bounded_events() {
    let mut scenario = catalog::default_for_protocol("raft");
    scenario.clients.request_interval = Some(millis(1));
    let mut run = open_scenario(&scenario);
    let request = Action::Request {
        client: ClientId(0),
        node: None,
        command: Command::Read { key: Key(0) },
        replicas: None,
    };
    for at in 1..MAX_BRANCHES as u64 {
        run.advance_to(millis(100));
        run.seek_to_time(millis(at));
        run.act(request).expect("requests are always valid");
    }
    let mut tree = run.to_tree();
    assert_eq!(tree.branches.len(), MAX_BRANCHES);
    for branch in &mut tree.branches {
        branch.end.at = millis(24 * 3_600_000);
        branch.end.step = 1_000_000_000;
    }
    let tree = permalink::decode_tree(&permalink::encode_tree(&tree))
        .expect("the link is within the limits");
    let opened = restore_run(&tree, MAX_BLOCKING_EVENTS).expect("the tree is valid");
    assert!(opened.truncated);
    let startup_events = 5 * MAX_BRANCHES as u64;
    let steps = opened
        .run
        .branch_summaries()
        .iter()
        .map(|branch| branch.end.step)
        .sum::<u64>();
    assert!(steps <= MAX_BLOCKING_EVENTS + startup_events, "{steps}");
}

/// Acting on a partially replayed branch forks it and preserves its remaining actions.
#[test]
fn acting_before_unreplayed_actions_forks() {
    let mut run = branched_run();
    for (branch, events) in [(BranchId(0), 1), (BranchId(1), 6)] {
        run.switch_branch(branch);
        run.seek_to_time(millis(2_000));
        let partial = restore_run(&run.to_tree(), events).expect("the tree is valid");
        let mut reopened = partial.run;
        reopened.act(kill(3)).expect("node 4 is up");
        assert_eq!(
            reopened.current_branch_id(),
            BranchId(4),
            "the action forks {branch:?}"
        );
        reopened.switch_branch(branch);
        reopened.advance_to(millis(2_000));
        assert_eq!(reopened.hash(), run.hash());
    }
}

#[test]
fn invalid_tree_errors_name_the_field() {
    type Mutation = fn(&mut BranchTree);
    let mutations: [(&str, Mutation); 12] = [
        ("/branches", |tree| tree.branches.clear()),
        ("/branches", |tree| {
            let last = tree.branches[1].clone();
            tree.branches.resize(MAX_BRANCHES + 1, last);
        }),
        ("/active", |tree| tree.active = 9),
        ("/branches/parent", |tree| tree.branches[1].fork = None),
        ("/branches/parent", |tree| fork_point(tree).parent = 1),
        ("/branches/fork", |tree| {
            fork_point(tree).position.at.0 = u64::MAX;
        }),
        ("/branches/fork", |tree| {
            fork_point(tree).position.step = u64::MAX;
        }),
        ("/branches/shared", |tree| {
            fork_point(tree).shared_action_count = 77;
        }),
        ("/branches/fork", |tree| {
            fork_point(tree).position.at = millis(5_000);
        }),
        ("/branches/fork", |tree| {
            let branch = &mut tree.branches[3];
            let fork = branch.fork.expect("the branch omits an action");
            let at = Micros(fork.position.at.0 - 1);
            let action = Action::HealAll;
            let early = BranchAction {
                timed_action: TimedAction { at, action },
                manual: true,
                grouped_with_previous: false,
            };
            branch.schedule.insert(fork.shared_action_count, early);
        }),
        ("/branches/end", |tree| tree.branches[1].end.step = 1),
        ("/branches/name", |tree| {
            tree.branches[1].name = Some("\u{7}".to_owned());
        }),
    ];
    fn fork_point(tree: &mut BranchTree) -> &mut ForkPoint {
        let fork = tree.branches[1].fork.as_mut();
        fork.expect("the second branch has a fork point")
    }
    let valid = branched_run().to_tree();
    assert_eq!(
        valid.branches[3].fork.map(|fork| fork.cause),
        Some(ForkCause::Omitted)
    );
    for (name, mutate) in mutations {
        let mut tree = valid.clone();
        mutate(&mut tree);
        let error = restore_run(&tree, 1_000).map(|_| ()).expect_err(name);
        assert!(
            render(&error, Lang::En).starts_with(&format!("{name}:")),
            "{error:?}"
        );
    }
}

/// A way of moving through the run before taking an action.
#[derive(Clone, Debug)]
enum Navigation {
    Advance(u64),
    NextEvent,
    Seek(u64),
    Undo,
    SwitchBranch(u32),
}

fn any_navigation() -> impl Strategy<Value = Navigation> {
    prop_oneof![
        (0u64..900).prop_map(Navigation::Advance),
        Just(Navigation::NextEvent),
        (0u64..1_200).prop_map(Navigation::Seek),
        Just(Navigation::Undo),
        (0u32..8).prop_map(Navigation::SwitchBranch),
    ]
}

fn any_scenario() -> impl Strategy<Value = Scenario> {
    let bundled = (0..all_scenarios().len()).prop_map(|i| all_scenarios()[i].scenario());
    let busy = prop_oneof![Just("vote"), Just("register"), Just("paxos"), Just("raft")];
    let busy = busy.prop_map(|protocol| {
        let mut scenario = catalog::default_for_protocol(protocol);
        scenario.clients.count = 2;
        scenario.clients.request_interval = Some(millis(40));
        scenario.network.loss_permille = 30;
        scenario
    });
    prop_oneof![bundled, busy]
}

proptest! {
    #![proptest_config(tier::proptest_config(100, 1_000))]

    #[test]
    fn any_tree_round_trips_through_link(
        scenario in any_scenario(),
        seed: u64,
        navigations in proptest::collection::vec(any_navigation(), 1..14),
    ) {
        let mut run = open_scenario(&scenario);
        let mut actions = RandomActions::new(seed, ALL_ACTIONS);
        for navigation in navigations {
            match navigation {
                Navigation::Advance(ms) => run.advance_to(run.position().at.saturating_add(millis(ms))),
                Navigation::NextEvent => run.step_forward(),
                Navigation::Seek(ms) => run.seek_to_time(millis(ms)),
                Navigation::Undo => {
                    let _ = run.undo();
                }
                Navigation::SwitchBranch(branch) => run.switch_branch(BranchId(branch)),
            }
            let action = actions.sample_valid(&run);
            let _ = run.act_as_group(&[action, Action::Pause(NodeId(0)), Action::HealAll]);
        }
        let mut reopened = reopen_via_link(&run);
        prop_assert_eq!(reopened.to_tree(), run.to_tree());
        prop_assert_eq!(describe_branches(&mut reopened), describe_branches(&mut run));
    }
}

#[test]
fn deleted_branch_is_restored_unchanged() {
    let mut run = branched_run();
    let before = describe_branches(&mut run);
    assert!(before.len() >= 4);
    // The root and branches with children cannot be deleted.
    assert!(run.delete_branch(BranchId(0)).is_err());
    let has_children = |run: &Run, branch| {
        let branches = run.branch_summaries().into_iter();
        branches
            .filter_map(|branch| branch.parent)
            .any(|(parent, _)| parent == branch)
    };
    for branch in (1..before.len() as u32).map(BranchId) {
        let is_parent = has_children(&run, branch);
        run.switch_branch(branch);
        let tree = run.to_tree();
        assert_eq!(run.delete_branch(branch).is_err(), is_parent, "{branch:?}");
        if is_parent {
            continue;
        }
        let remaining = describe_branches(&mut run);
        assert_eq!(remaining.len(), before.len() - 1);
        assert_ne!(run.branch_summaries().len(), before.len());
        // The remaining branches are unchanged, and the link omits the deleted one.
        let reopened = &mut reopen_via_link(&run);
        assert_eq!(describe_branches(reopened), remaining);
        run.restore(&tree, None).resume(&mut run, Deadline::NEVER);
        assert_eq!(describe_branches(&mut run), before, "{branch:?}");
    }
}

#[test]
fn link_preserves_request_target() {
    let mut run = open_scenario(&Scenario {
        schedule: Vec::new(),
        ..catalog::default_for_protocol("register")
    });
    run.advance_to(millis(100));
    let request = Action::Request {
        client: ClientId(0),
        node: Some(NodeId(2)),
        command: Command::Read { key: Key(0) },
        replicas: None,
    };
    run.act(request).expect("requests are always valid");
    assert_eq!(
        cluster_view(&reopen_via_link(&run)).default_nodes(),
        cluster_view(&run).default_nodes()
    );
}
