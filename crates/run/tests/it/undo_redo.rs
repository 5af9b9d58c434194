//! Tests of taking back actions, and of returning to an earlier or later tree of branches.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::key;
use quorate_run::{BranchId, Deadline, Run, RunPosition, catalog, open, start_restore};
use quorate_sim::action::Action;
use quorate_sim::delay::Delay;
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::tree::{BranchTree, MAX_BRANCHES};
use quorate_test_support::Undo as _;
use quorate_test_support::{all_scenarios, millis, open_link};
use quorate_view::stage::cluster_view;

fn kill(node: u8) -> Action {
    Action::Kill(NodeId(node))
}

fn default_run() -> Run {
    open(&catalog::default_scenario()).expect("the scenario is valid")
}

/// Returns the cursor position and the hash of the trace up to it.
fn checkpoint(run: &Run) -> (RunPosition, u64) {
    (run.position(), run.hash())
}

/// Asserts that the run's tree is valid and round-trips through a permalink.
fn assert_valid_tree(run: &Run) {
    let tree = run.to_tree();
    tree.validate().expect("the tree is valid");
    let decoded = permalink::decode_tree(&permalink::encode_tree(&tree));
    assert_eq!(decoded, Ok(tree));
}

fn cut(to: u8) -> Action {
    Action::Cut {
        from: NodeId(0).into(),
        to: NodeId(to).into(),
        both: true,
    }
}

fn fault_count(run: &Run) -> usize {
    cluster_view(run).faults.len()
}

#[test]
fn link_preserves_action_groups() {
    let mut run = default_run();
    run.advance_to(millis(200));
    run.act(kill(4)).expect("node 5 is up");
    run.advance_to(millis(300));
    let before = checkpoint(&run);
    run.act_as_group(&[cut(1), cut(2), cut(3)])
        .expect("the links are not cut yet");
    run.act_as_group(&[kill(1), kill(2)]).expect("both are up");
    run.advance_to(millis(900));
    let link = permalink::encode_run(&run.to_tree());
    let mut reopened = open_link(&link);
    assert_eq!(reopened.to_tree(), run.to_tree());
    reopened.undo().expect("two nodes were killed");
    assert_eq!(fault_count(&reopened), 6);
    reopened.undo().expect("three links were cut");
    assert_eq!(fault_count(&reopened), 0);
    assert_eq!(checkpoint(&reopened), before);
    reopened.undo().expect("node 5 was killed");
    assert!(reopened.undo().is_err());
    // Undo groups do not make a permalink longer.
    let mut ungrouped = run.to_tree();
    for action in &mut ungrouped.branches[0].schedule {
        action.grouped_with_previous = false;
    }
    assert_eq!(link.len(), permalink::encode_run(&ungrouped).len());
}

#[test]
fn fork_inside_group_inherits_its_prefix() {
    let mut run = default_run();
    run.advance_to(millis(300));
    run.act_as_group(&[cut(1), cut(2), cut(3)])
        .expect("the links are not cut yet");
    run.advance_to(millis(900));
    run.seek_to_time(millis(300));
    run.step_back();
    assert_eq!(fault_count(&run), 4);
    run.act(kill(4)).expect("node 5 is up");
    run.advance_to(millis(900));
    assert_valid_tree(&run);
    let mut reopened = open_link(&permalink::encode_run(&run.to_tree()));
    assert_eq!(reopened.branch_summaries().len(), 2);
    // The action that forked the branch and the group are separate undo steps.
    reopened.undo().expect("node 5 was killed");
    assert_eq!(reopened.current_branch_id(), BranchId(0));
    assert_eq!(fault_count(&reopened), 4);
    reopened.undo().expect("the links were cut as a group");
    assert_eq!(fault_count(&reopened), 0);
}

#[test]
fn no_op_actions_are_rejected() {
    let mut run = default_run();
    run.advance_to(millis(900));
    let assert_rejected = |run: &mut Run, action, key| {
        let before = checkpoint(run);
        let schedule = run.scenario().schedule;
        let error = run.act(action).expect_err("the action is a no-op");
        assert_eq!(error.key, key);
        assert_eq!(checkpoint(run), before);
        assert_eq!(run.scenario().schedule, schedule);
        assert_eq!(run.branch_summaries().len(), 1, "no branch was created");
    };
    assert_rejected(&mut run, Action::HealAll, key!("rejected.healthy"));
    run.seek_to_time(millis(300));
    assert_rejected(&mut run, Action::HealAll, key!("rejected.healthy"));
    run.seek_to_time(millis(900));
    run.act(Action::Isolate(NodeId(2)))
        .expect("the node is connected");
    assert_rejected(
        &mut run,
        Action::Isolate(NodeId(2)),
        key!("rejected.already_cut"),
    );
    let group = NodeSet::EMPTY.with(NodeId(2));
    assert_rejected(
        &mut run,
        Action::Partition(group),
        key!("rejected.already_cut"),
    );
    // Once one direction of a link is healed, isolating the node has an effect again.
    let (from, to) = (NodeId(2).into(), NodeId(0).into());
    let heal = |both| Action::Heal { from, to, both };
    run.act(heal(false)).expect("the link is cut");
    run.act(Action::Isolate(NodeId(2)))
        .expect("one direction is still connected");
    run.act(Action::HealAll).expect("links are cut");
    run.undo().expect("all links were healed");
    assert_eq!(fault_count(&run), 8);
}

/// Returns a run at the branch limit.
fn run_at_branch_limit() -> Run {
    let mut run = default_run();
    run.advance_to(millis(400));
    run.act(kill(4)).expect("node 5 is up");
    run.advance_to(millis(500));
    while run.branch_summaries().len() < MAX_BRANCHES {
        run.switch_branch(BranchId(0));
        run.seek_to_time(millis(300));
        run.act(kill(0)).expect("node 1 is up");
    }
    run.switch_branch(BranchId(0));
    run.seek_to_time(millis(450));
    run
}

#[test]
fn branch_limit_error_does_not_move_cursor() {
    let mut run = run_at_branch_limit();
    let before = checkpoint(&run);
    let error = run.act(kill(1)).expect_err("the branch limit is reached");
    assert_eq!(error.key, key!("rejected.branches"));
    assert_eq!(checkpoint(&run), before);
    assert_eq!(run.current_branch_id(), BranchId(0));
    run.undo().expect("undo needs no new branch");
}

/// Returns the trees that a busy run passes through while actions extend, fork and rename it.
fn trees_of_a_session(run: &mut Run) -> Vec<(BranchTree, RunPosition)> {
    let mut trees = Vec::new();
    for (round, at) in [900, 2_500, 1_200, 1_200, 0, 4_000].into_iter().enumerate() {
        run.seek_or_simulate(millis(at));
        trees.push((run.to_tree(), run.position()));
        run.act_or_skip(&[kill(round as u8 % 5), cut(1)], &|_| false)
            .expect("the actions may be skipped");
        run.advance_to(millis(at + 1_500));
        trees.push((run.to_tree(), run.position()));
    }
    trees
}

#[test]
fn run_that_returns_to_a_tree_equals_a_fresh_replay_of_it() {
    let mut scenario = catalog::default_for_protocol("raft");
    scenario.clients.request_interval = Some(millis(20));
    let mut run = open(&scenario).expect("the scenario is valid");
    let trees = trees_of_a_session(&mut run);
    let jumps = (0..trees.len()).map(|index| index * 5 % trees.len());
    for index in (0..trees.len()).rev().chain(0..trees.len()).chain(jumps) {
        let (tree, position) = &trees[index];
        run.restore(tree, Some(*position))
            .resume(&mut run, Deadline::NEVER);
        let mut fresh = open(&tree.scenario(tree.active)).expect("the scenario is valid");
        fresh.advance_to(position.at);
        assert_eq!(run.to_tree(), *tree, "tree {index}");
        assert_eq!(checkpoint(&run), checkpoint(&fresh), "tree {index}");
        assert_eq!(run.history(40), fresh.history(40), "tree {index}");
        assert_eq!(run.properties(), fresh.properties(), "tree {index}");
    }
}

#[test]
fn taking_back_an_action_of_a_long_run_replays_few_events() {
    let mut scenario = catalog::default_scenario();
    scenario.clients.request_interval = Some(millis(1));
    let mut run = open(&scenario).expect("the scenario is valid");
    while run.position().step < 100_000 {
        run.advance_to(run.position().at.saturating_add(millis(10_000)));
    }
    let tree = run.to_tree();
    let before = checkpoint(&run);
    run.act(kill(4)).expect("node 5 is up");
    let mut replay = run.restore(&tree, Some(before.0)).with_max_events(1_024);
    replay.resume(&mut run, Deadline::NEVER);
    assert_eq!(checkpoint(&run), before);
}

/// When two events have the same timestamp, the view after the first must not show the effects of
/// the second.
#[test]
fn view_does_not_depend_on_later_events() {
    for entry in all_scenarios().iter() {
        let scenario = entry.scenario();
        let mut simulated = open(&scenario).expect("the scenario is valid");
        simulated.advance_to(millis(3_000));
        let mut fresh = open(&scenario).expect("the scenario is valid");
        for step in 0..simulated.end().step.min(300) {
            fresh.seek_to_step(step);
            simulated.seek_to_step(step);
            assert_eq!(
                simulated.history(30),
                fresh.history(30),
                "{} at {step}",
                entry.id
            );
            let consistency_reasons = |run: &Run| {
                let properties = run.properties().into_iter();
                let matching = properties
                    .filter(|state| state.reason.key == key!("property.linearizable_count"));
                matching.map(|state| state.reason).collect::<Vec<_>>()
            };
            let (actual, expected) = (consistency_reasons(&simulated), consistency_reasons(&fresh));
            assert_eq!(actual, expected, "{} at {step}", entry.id);
            fresh.step_forward();
        }
    }
}

/// An action first executes the events that are due at the same instant, which may never have been
/// simulated on the branch that undo returns to.
#[test]
fn undo_between_simultaneous_events_stays_within_branch() {
    let mut scenario = catalog::default_scenario();
    scenario.network.delay = Delay::Fixed(millis(50));
    let mut original = open(&scenario).expect("the scenario is valid");
    original.advance_to(millis(900));
    original.act(kill(2)).expect("node 3 is up");
    for steps in 1..10 {
        // The restored branch contains the crash, but has not been simulated yet.
        let (mut run, _) = start_restore(&original.to_tree(), None).expect("the tree is valid");
        for _ in 0..steps {
            run.step_forward();
        }
        run.act(kill(3)).expect("node 4 is up");
        assert_eq!(run.undo(), Ok(()));
        assert!(run.position().step <= run.end().step, "{steps} steps");
    }
}
