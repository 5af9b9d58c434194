//! Tests that a run's branches survive a round trip through a permalink, and of branch deletion.

use proptest::prelude::*;
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocols::view_model::Condition;
use quorate_run::view_model::{BranchId, NodeDetail};
use quorate_run::{EVENTS_AT_ONCE, Run, open_tree};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::tree::{BRANCHES_MAX, Made, Parting, Tree};
use quorate_sim::scenario::{Scenario, catalog, permalink};
use quorate_test_support::any_action::any_action;
use quorate_test_support::{millis, open_scenario, tier};

/// Encodes the run as a permalink and opens that link.
fn reopened(player: &Run) -> Run {
    let tree = player.tree();
    let again = permalink::decode_tree(&permalink::encode_tree(&tree)).expect("the link decodes");
    assert_eq!(again, tree, "the tree round-trips");
    let grown = open_tree(&again, EVENTS_AT_ONCE).expect("the tree is valid");
    assert!(!grown.cut_short);
    grown.run
}

/// Describes each branch by its name, fork point, end and final hash.
fn lanes(player: &mut Run) -> Vec<String> {
    let (here, at) = (player.lane(), player.moment());
    let lanes = player.lanes().into_iter().map(|lane| {
        player.switch_lane(lane.id);
        player.go_to_time(lane.end.at);
        let name = lane.name.map(|name| render(&name, Lang::En));
        let hash = player.hash();
        format!("{name:?} {:?} {:?} {hash:x}", lane.parent, lane.end)
    });
    let lanes = lanes.collect();
    player.switch_lane(here);
    player.go_to_time(at.at);
    lanes
}

fn is_up(node: &NodeDetail) -> bool {
    node.condition == Condition::Up
}

fn kill(node: u8) -> Action {
    Action::Kill(NodeId(node))
}

/// Returns a run with four branches: the root, two forked by acting in the past, and one forked by
/// undo.
fn branched() -> Run {
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(2_000));
    player.go_to_time(millis(100));
    player.act(kill(0)).expect("node 1 is up");
    player.advance_to(millis(3_000));
    player.act(kill(4)).expect("node 5 is up");
    player.advance_to(millis(3_500));
    player.go_to_time(millis(70));
    player.act(kill(1)).expect("node 2 is up");
    player.advance_to(millis(1_000));
    player.switch_lane(BranchId(1));
    player.advance_to(millis(4_000));
    assert!(player.undo().is_ok());
    player.advance_to(millis(3_200));
    player
}

#[test]
fn a_link_brings_all_branches_back() {
    let mut player = branched();
    let before = lanes(&mut player);
    assert_eq!(before.len(), 4, "{before:#?}");
    let mut again = reopened(&player);
    assert_eq!(lanes(&mut again), before);
    assert_eq!(again.lane(), player.lane());
    assert_eq!(again.tree(), player.tree());
    let link = permalink::encode_tree(&player.tree());
    assert!(
        link.len() < 230,
        "the link is too long: {} characters",
        link.len()
    );
}

#[test]
fn what_was_done_by_hand_can_still_be_taken_back() {
    let mut player = branched();
    player.switch_lane(BranchId(1));
    let mut again = reopened(&player);
    for player in [&mut player, &mut again] {
        assert!(player.undo().is_ok(), "undoes the crash of node 5");
        assert!(player.undo().is_ok(), "undoes the crash of node 1");
        assert!(player.undo().is_err(), "nothing is left to undo");
        assert!(player.stage().nodes.iter().all(is_up));
    }
    assert_eq!(again.moment(), player.moment());
    assert_eq!(again.hash(), player.hash());
}

/// Creating a branch by undo and acting on that branch are separate undo steps.
#[test]
fn undo_after_undo_takes_the_newer_deed_back() {
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(300));
    player.act(kill(2)).expect("node 3 is up");
    player.advance_to(millis(900));
    assert!(player.undo().is_ok());
    let without = player.hash();
    player.act(kill(3)).expect("node 4 is up");
    player.advance_to(millis(900));
    assert!(player.undo().is_ok());
    assert_eq!(player.hash(), without, "both crashes are undone");
    player.advance_to(millis(2_000));
    assert!(player.stage().nodes.iter().all(is_up));
}

#[test]
fn a_name_that_a_person_gave_is_kept() {
    let mut player = branched();
    player
        .call_lane(BranchId(2), "  第二次 <b>try</b> ")
        .expect("the name is valid");
    assert!(player.call_lane(BranchId(1), "two\nlines").is_err());
    assert!(player.call_lane(BranchId(1), &"x".repeat(61)).is_err());
    let again = reopened(&player);
    let name = again.lanes()[2]
        .name
        .clone()
        .expect("the branch has a name");
    assert_eq!(render(&name, Lang::Zh), "第二次 <b>try</b>");
    player
        .call_lane(BranchId(2), " ")
        .expect("a blank name restores the default");
    let name = player.lanes()[2]
        .name
        .clone()
        .expect("the branch has a default name");
    assert!(render(&name, Lang::En).contains("node 2"));
}

/// The counterexample search adds its results to a run by grafting.
#[test]
fn a_grafted_branch_comes_back() {
    let mut player = branched();
    let plan = [(900, kill(2)), (1_300, kill(3))].map(|(at, action)| Intervention {
        at: millis(at),
        action,
    });
    player
        .graft((millis(800), millis(2_500)), &plan, "找到的 one".to_owned())
        .expect("the branch limit is not reached");
    player.advance_to(millis(2_500));
    let before = lanes(&mut player);
    let mut again = reopened(&player);
    assert_eq!(lanes(&mut again), before);
    assert!(before[4].contains("找到的 one"), "{before:#?}");
}

#[test]
fn older_links_are_trees_of_one_branch() {
    for entry in catalog::ENTRIES {
        let scenario = entry.scenario();
        let tree = permalink::decode_tree(&permalink::encode(&scenario)).expect("the link decodes");
        assert_eq!(tree, Tree::of(scenario), "{}", entry.id);
    }
}

/// Events beyond the replay budget are simulated later, as time advances.
#[test]
fn a_long_run_is_opened_in_part_and_loses_nothing() {
    let mut player = branched();
    let before = lanes(&mut player);
    let tree = player.tree();
    let grown = open_tree(&tree, 40).expect("the tree is valid");
    assert!(grown.cut_short);
    let mut again = grown.run;
    assert!(again.end().step < 50, "{:?}", again.end());
    for (lane, planned) in again.lanes().iter().zip(&tree.branches) {
        again.switch_lane(lane.id);
        again.advance_to(planned.end.at);
    }
    again.switch_lane(player.lane());
    assert_eq!(lanes(&mut again), before);
}

/// A link with the maximum number of branches, each a day of a busy cluster, opens within the event
/// budget.
#[test]
fn a_link_cannot_keep_the_page_busy() {
    let mut scenario = catalog::plain("raft");
    scenario.clients.busy_every = Some(millis(1));
    let mut player = open_scenario(&scenario);
    let ask = Action::Request {
        client: ClientId(0),
        node: None,
        command: Command::Read { key: Key(0) },
    };
    for at in 1..BRANCHES_MAX as u64 {
        player.advance_to(millis(100));
        player.go_to_time(millis(at));
        player.act(ask).expect("requests are always valid");
    }
    let mut tree = player.tree();
    assert_eq!(tree.branches.len(), BRANCHES_MAX);
    for branch in &mut tree.branches {
        branch.end.at = millis(24 * 3_600_000);
        branch.end.step = 1_000_000_000;
    }
    let tree = permalink::decode_tree(&permalink::encode_tree(&tree))
        .expect("the link is within the limits");
    let grown = open_tree(&tree, EVENTS_AT_ONCE).expect("the tree is valid");
    assert!(grown.cut_short);
    let begun = 5 * BRANCHES_MAX as u64;
    let steps = grown
        .run
        .lanes()
        .iter()
        .map(|lane| lane.end.step)
        .sum::<u64>();
    assert!(steps <= EVENTS_AT_ONCE + begun, "{steps}");
}

/// Acting on a partially replayed branch forks it and preserves its remaining actions.
#[test]
fn acting_before_what_was_done_makes_a_branch() {
    let mut player = branched();
    for (lane, events) in [(BranchId(0), 1), (BranchId(1), 6)] {
        player.switch_lane(lane);
        player.go_to_time(millis(2_000));
        let few = open_tree(&player.tree(), events).expect("the tree is valid");
        let mut again = few.run;
        again.act(kill(3)).expect("node 4 is up");
        assert_eq!(again.lane(), BranchId(4), "the action forks {lane:?}");
        again.switch_lane(lane);
        again.advance_to(millis(2_000));
        assert_eq!(again.hash(), player.hash());
    }
}

#[test]
fn what_is_wrong_with_a_tree_is_named() {
    type Change = fn(&mut Tree);
    let changes: [(&str, Change); 11] = [
        ("/branches", |tree| tree.branches.clear()),
        ("/branches", |tree| {
            let last = tree.branches[1].clone();
            tree.branches.resize(BRANCHES_MAX + 1, last);
        }),
        ("/shown", |tree| tree.shown = 9),
        ("/branches/parent", |tree| tree.branches[1].parting = None),
        ("/branches/parent", |tree| parting(tree).parent = 1),
        ("/branches/moment", |tree| {
            parting(tree).moment.at.0 = u64::MAX;
        }),
        ("/branches/moment", |tree| {
            parting(tree).moment.step = u64::MAX;
        }),
        ("/branches/shared", |tree| parting(tree).shared = 77),
        ("/branches/made", |tree| {
            parting(tree).moment.at = millis(5_000);
        }),
        ("/branches/end", |tree| tree.branches[1].end.step = 1),
        ("/branches/name", |tree| {
            tree.branches[1].words = Some("\u{7}".to_owned());
        }),
    ];
    fn parting(tree: &mut Tree) -> &mut Parting {
        let parting = tree.branches[1].parting.as_mut();
        parting.expect("the second branch has a fork point")
    }
    let sound = branched().tree();
    assert_eq!(
        sound.branches[3].parting.map(|it| it.made),
        Some(Made::Without)
    );
    for (name, change) in changes {
        let mut tree = sound.clone();
        change(&mut tree);
        let why = open_tree(&tree, 1_000).map(|_| ()).expect_err(name);
        assert!(
            render(&why, Lang::En).starts_with(&format!("{name}:")),
            "{why:?}"
        );
    }
}

/// A navigation step that precedes an action.
#[derive(Clone, Debug)]
enum Go {
    On(u64),
    Event,
    Back(u64),
    Undo,
    Lane(u32),
}

fn anywhere() -> impl Strategy<Value = Go> {
    prop_oneof![
        (0u64..900).prop_map(Go::On),
        Just(Go::Event),
        (0u64..1_200).prop_map(Go::Back),
        Just(Go::Undo),
        (0u32..8).prop_map(Go::Lane),
    ]
}

fn story() -> impl Strategy<Value = Scenario> {
    let catalogue = (0..catalog::ENTRIES.len()).prop_map(|i| catalog::ENTRIES[i].scenario());
    let busy = prop_oneof![Just("vote"), Just("register"), Just("paxos"), Just("raft")];
    let busy = busy.prop_map(|protocol| {
        let mut scenario = catalog::plain(protocol);
        scenario.clients.count = 2;
        scenario.clients.busy_every = Some(millis(40));
        scenario.network.loss_permille = 30;
        scenario
    });
    prop_oneof![catalogue, busy]
}

proptest! {
    #![proptest_config(tier::proptest_config(100, 1_000))]

    #[test]
    fn any_tree_is_the_same_out_of_its_link(
        scenario in story(),
        moves in proptest::collection::vec((anywhere(), any_action()), 1..14),
    ) {
        let mut player = open_scenario(&scenario);
        for (go, action) in moves {
            match go {
                Go::On(ms) => player.advance_to(player.moment().at.plus(millis(ms))),
                Go::Event => player.step_on(),
                Go::Back(ms) => player.go_to_time(millis(ms)),
                Go::Undo => {
                    let _ = player.undo();
                }
                Go::Lane(lane) => player.switch_lane(BranchId(lane)),
            }
            let _ = player.act_together(&[action, Action::Pause(NodeId(0)), Action::HealAll]);
        }
        let mut again = reopened(&player);
        prop_assert_eq!(again.tree(), player.tree());
        prop_assert_eq!(lanes(&mut again), lanes(&mut player));
    }
}

#[test]
fn a_branch_is_deleted_and_brought_back_as_it_was() {
    let mut player = branched();
    let before = lanes(&mut player);
    assert!(before.len() >= 4);
    // The root and branches with children cannot be deleted.
    assert!(player.remove_lane(BranchId(0)).is_err());
    let is_left = |player: &Run, lane| {
        let lanes = player.lanes().into_iter();
        lanes
            .filter_map(|lane| lane.parent)
            .any(|(parent, _)| parent == lane)
    };
    for lane in (1..before.len() as u32).map(BranchId) {
        let left = is_left(&player, lane);
        player.switch_lane(lane);
        assert_eq!(player.remove_lane(lane).is_err(), left, "{lane:?}");
        if left {
            continue;
        }
        let fewer = lanes(&mut player);
        assert_eq!(fewer.len(), before.len() - 1);
        assert_ne!(player.lanes().len(), before.len());
        // The remaining branches are unchanged, and the link omits the deleted one.
        let again = &mut reopened(&player);
        assert_eq!(lanes(again), fewer);
        assert!(player.bring_back_lane());
        assert!(
            !player.bring_back_lane(),
            "a branch can be restored only once"
        );
        assert_eq!(lanes(&mut player), before, "{lane:?}");
    }
    // A branch created after a deletion does not prevent restoring the deleted one.
    let leaf = (1..before.len() as u32).map(BranchId);
    let leaf = leaf.rev().find(|lane| !is_left(&player, *lane));
    player
        .remove_lane(leaf.expect("some branch is a leaf"))
        .expect("a leaf can be deleted");
    player.go_to_time(millis(40));
    player.act(kill(4)).expect("the node is up");
    assert_eq!(player.lanes().len(), before.len());
    assert!(player.bring_back_lane());
    assert_eq!(player.lanes().len(), before.len() + 1);
    assert!(player.tree().check().is_ok());
}

#[test]
fn clients_are_where_they_were() {
    let mut player = open_scenario(&Scenario {
        plan: Vec::new(),
        ..catalog::plain("register")
    });
    player.advance_to(millis(100));
    let ask = Action::Request {
        client: ClientId(0),
        node: Some(NodeId(2)),
        command: Command::Read { key: Key(0) },
    };
    player.act(ask).expect("requests are always valid");
    assert_eq!(reopened(&player).stage().asked(), player.stage().asked());
}
