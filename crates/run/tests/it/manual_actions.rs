//! Tests that permalinks preserve which actions were manual, so that they can still be undone.
//! Scenario files turn them into ordinary scheduled actions.

use quorate_core::ids::NodeId;
use quorate_protocol_api::host::NodeStatus;
use quorate_run::{Run, catalog, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::tree::BranchTree;
use quorate_test_support::Undo as _;
use quorate_test_support::{millis, open_link};
use quorate_view::stage::cluster_view;

/// Returns the default scenario with manual crashes of node 3 and then node 4.
fn run_with_manual_crashes() -> Run {
    let mut run = open(&catalog::default_scenario()).expect("the scenario is valid");
    for (at, node) in [(300, 2), (900, 3)] {
        run.advance_to(millis(at));
        run.act(Action::Kill(NodeId(node))).expect("the node is up");
    }
    run.advance_to(millis(1_500));
    run
}

/// Like [`run_with_manual_crashes`], with a second branch on which node 1 crashes at 600 ms.
fn branched_run() -> Run {
    let mut run = run_with_manual_crashes();
    run.seek_to_time(millis(600));
    run.act(Action::Kill(NodeId(0))).expect("the node is up");
    run.advance_to(millis(1_500));
    run
}

fn manual_flags(tree: &BranchTree) -> Vec<Vec<bool>> {
    let branches = tree.branches.iter();
    let flags = branches.map(|branch| branch.schedule.iter().map(|action| action.manual));
    flags.map(Iterator::collect).collect()
}

fn crashed_count(run: &Run) -> usize {
    let nodes = cluster_view(run).nodes.into_iter();
    nodes.filter(|node| node.status == NodeStatus::Down).count()
}

#[test]
fn run_without_manual_actions_encodes_as_scenario() {
    let run = open(&catalog::default_scenario()).expect("the scenario is valid");
    let scenario = run.scenario();
    assert_eq!(
        permalink::encode_run(&run.to_tree()),
        permalink::encode(&scenario)
    );
}

#[test]
fn single_branch_link_preserves_manual_flags() {
    let run = run_with_manual_crashes();
    let scheduled = catalog::default_scenario().schedule.len();
    let expected = vec![[vec![false; scheduled], vec![true, true]].concat()];
    assert_eq!(manual_flags(&run.to_tree()), expected);
    let mut reopened = open_link(&permalink::encode_run(&run.to_tree()));
    assert_eq!(manual_flags(&reopened.to_tree()), expected);
    assert_eq!(reopened.hash(), run.hash());
    assert!(reopened.undo().is_ok(), "undoes the crash of node 4");
    assert!(reopened.undo().is_ok(), "undoes the crash of node 3");
    assert!(reopened.undo().is_err(), "nothing is left to undo");
    assert_eq!(crashed_count(&reopened), 0);
}

#[test]
fn current_branch_link_preserves_manual_flags() {
    let run = branched_run();
    let tree = run.to_tree();
    assert_eq!(tree.branches.len(), 2);
    let link = permalink::encode_run(&tree.active_branch_only());
    assert!(link.len() < permalink::encode_run(&tree).len());
    let mut reopened = open_link(&link);
    assert_eq!(reopened.branch_summaries().len(), 1);
    assert_eq!(
        manual_flags(&reopened.to_tree())[0],
        manual_flags(&tree)[tree.active]
    );
    assert_eq!(reopened.hash(), run.hash());
    assert_eq!(crashed_count(&reopened), 2, "nodes 3 and 1");
    assert!(reopened.undo().is_ok(), "undoes the crash of node 1");
    assert_eq!(crashed_count(&reopened), 1);
}

#[test]
fn tree_link_preserves_manual_flags() {
    let tree = branched_run().to_tree();
    let reopened = permalink::decode_tree(&permalink::encode_run(&tree)).expect("the link decodes");
    assert_eq!(manual_flags(&reopened), manual_flags(&tree));
}

#[test]
fn scenario_file_turns_manual_actions_into_schedule() {
    let run = run_with_manual_crashes();
    let file = ScenarioFile::from_scenario(run.scenario());
    let mut reopened = open(&file.scenario()).expect("the scenario is valid");
    reopened.advance_to(run.position().at);
    assert_eq!(reopened.hash(), run.hash());
    assert!(reopened.to_tree().is_plain());
    assert!(reopened.undo().is_err());
}
