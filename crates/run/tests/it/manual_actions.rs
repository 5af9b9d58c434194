//! Tests that permalinks preserve which actions were manual, so that they can still be undone.
//! Scenario files turn them into ordinary scheduled actions.

use quorate_core::ids::NodeId;
use quorate_protocols::view_model::Condition;
use quorate_run::{Run, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::tree::Tree;
use quorate_sim::scenario::{catalog, permalink};
use quorate_test_support::{millis, open_link};

/// Returns the default scenario with manual crashes of node 3 and then node 4.
fn touched() -> Run {
    let mut player = open(&catalog::opening()).expect("the scenario is valid");
    for (at, node) in [(300, 2), (900, 3)] {
        player.advance_to(millis(at));
        player
            .act(Action::Kill(NodeId(node)))
            .expect("the node is up");
    }
    player.advance_to(millis(1_500));
    player
}

/// Like [`touched`], with a second branch on which node 1 crashes at 600 ms.
fn branched() -> Run {
    let mut player = touched();
    player.go_to_time(millis(600));
    player.act(Action::Kill(NodeId(0))).expect("the node is up");
    player.advance_to(millis(1_500));
    player
}

fn marks(tree: &Tree) -> Vec<Vec<bool>> {
    let branches = tree.branches.iter();
    let marks = branches.map(|branch| branch.plan.iter().map(|deed| deed.by_hand));
    marks.map(Iterator::collect).collect()
}

fn down(player: &Run) -> usize {
    let nodes = player.stage().nodes.into_iter();
    nodes.filter(|it| it.condition == Condition::Down).count()
}

#[test]
fn what_nobody_touched_keeps_the_older_form() {
    let player = open(&catalog::opening()).expect("the scenario is valid");
    let scenario = player.scenario();
    assert_eq!(
        permalink::encode_run(&player.tree()),
        permalink::encode(&scenario)
    );
}

#[test]
fn a_link_of_one_branch_keeps_the_marks() {
    let player = touched();
    let planned = catalog::opening().plan.len();
    let wanted = vec![[vec![false; planned], vec![true, true]].concat()];
    assert_eq!(marks(&player.tree()), wanted);
    let mut again = open_link(&permalink::encode_run(&player.tree()));
    assert_eq!(marks(&again.tree()), wanted);
    assert_eq!(again.hash(), player.hash());
    assert!(again.undo().is_ok(), "undoes the crash of node 4");
    assert!(again.undo().is_ok(), "undoes the crash of node 3");
    assert!(again.undo().is_err(), "nothing is left to undo");
    assert_eq!(down(&again), 0);
}

#[test]
fn the_branch_shown_keeps_its_marks_without_the_others() {
    let player = branched();
    let tree = player.tree();
    assert_eq!(tree.branches.len(), 2);
    let text = permalink::encode_run(&tree.alone());
    assert!(text.len() < permalink::encode_run(&tree).len());
    let mut again = open_link(&text);
    assert_eq!(again.lanes().len(), 1);
    assert_eq!(marks(&again.tree())[0], marks(&tree)[tree.shown]);
    assert_eq!(again.hash(), player.hash());
    assert_eq!(down(&again), 2, "nodes 3 and 1");
    assert!(again.undo().is_ok(), "undoes the crash of node 1");
    assert_eq!(down(&again), 1);
}

#[test]
fn a_link_of_all_branches_keeps_the_marks() {
    let tree = branched().tree();
    let again = permalink::decode_tree(&permalink::encode_run(&tree)).expect("the link decodes");
    assert_eq!(marks(&again), marks(&tree));
}

#[test]
fn a_file_has_them_as_its_plan() {
    let player = touched();
    let file = ScenarioFile::of(player.scenario());
    let mut again = open(&file.scenario()).expect("the scenario is valid");
    again.advance_to(player.moment().at);
    assert_eq!(again.hash(), player.hash());
    assert!(again.tree().is_plain());
    assert!(again.undo().is_err());
}
