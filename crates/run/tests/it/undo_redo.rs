//! Tests of undo and redo, and of the eviction of undone branches at the branch limit.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::key;
use quorate_run::view_model::{BranchId, Moment};
use quorate_run::{Run, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::tree::BRANCHES_MAX;
use quorate_sim::scenario::{catalog, permalink};
use quorate_test_support::{millis, open_link};

fn kill(node: u8) -> Action {
    Action::Kill(NodeId(node))
}

fn opening() -> Run {
    open(&catalog::opening()).expect("the scenario is valid")
}

/// Returns the cursor position and the hash of the trace up to it.
fn place(player: &Run) -> (Moment, u64) {
    (player.moment(), player.hash())
}

/// Asserts that the run's tree is valid and round-trips through a permalink.
fn is_sound(player: &Run) {
    let tree = player.tree();
    tree.check().expect("the tree is valid");
    let again = permalink::decode_tree(&permalink::encode_tree(&tree));
    assert_eq!(again, Ok(tree));
}

fn cut(to: u8) -> Action {
    Action::Cut {
        from: NodeId(0).into(),
        to: NodeId(to).into(),
        both: true,
    }
}

fn faults(player: &Run) -> usize {
    player.stage().faults.len()
}

#[test]
fn what_was_done_together_is_taken_back_together_out_of_a_link() {
    let mut player = opening();
    player.advance_to(millis(200));
    player.act(kill(4)).expect("node 5 is up");
    player.advance_to(millis(300));
    let before = place(&player);
    player
        .act_together(&[cut(1), cut(2), cut(3)])
        .expect("the links are not cut yet");
    player
        .act_together(&[kill(1), kill(2)])
        .expect("both are up");
    player.advance_to(millis(900));
    let text = permalink::encode_run(&player.tree());
    let mut again = open_link(&text);
    assert_eq!(again.tree(), player.tree());
    again.undo().expect("two nodes were killed");
    assert_eq!(faults(&again), 6);
    again.undo().expect("three links were cut");
    assert_eq!(faults(&again), 0);
    assert_eq!(place(&again), before);
    again.undo().expect("node 5 was killed");
    assert!(again.undo().is_err());
    // Grouping costs two bytes per group and one per branch.
    let mut single = player.tree();
    for deed in &mut single.branches[0].plan {
        deed.with_last = false;
    }
    assert!(text.len() <= permalink::encode_run(&single).len() + 9);
}

#[test]
fn a_branch_that_parts_between_things_done_together_keeps_the_first_of_them() {
    let mut player = opening();
    player.advance_to(millis(300));
    player
        .act_together(&[cut(1), cut(2), cut(3)])
        .expect("the links are not cut yet");
    player.advance_to(millis(900));
    player.go_to_time(millis(300));
    player.step_back();
    assert_eq!(faults(&player), 4);
    player.act(kill(4)).expect("node 5 is up");
    player.advance_to(millis(900));
    is_sound(&player);
    let mut again = open_link(&permalink::encode_run(&player.tree()));
    assert_eq!(again.lanes().len(), 2);
    again.undo().expect("node 5 was killed");
    assert_eq!(again.lane(), BranchId(0));
    again.switch_lane(BranchId(1));
    again.go_to_time(millis(900));
    // The action that forked the branch and the inherited part of the group are separate undo
    // steps.
    again.undo().expect("node 5 was killed");
    assert_eq!(faults(&again), 4);
    again.undo().expect("the links were cut as a group");
    assert_eq!(faults(&again), 0);
}

#[test]
fn what_changes_nothing_is_refused_and_leaves_no_trace() {
    let mut player = opening();
    player.advance_to(millis(900));
    let refuses = |player: &mut Run, action, key| {
        let (before, plan) = (place(player), player.scenario().plan);
        let why = player.act(action).expect_err("the action is a no-op");
        assert_eq!(why.key, key);
        assert_eq!(place(player), before);
        assert_eq!(player.scenario().plan, plan);
        assert_eq!(player.lanes().len(), 1, "no branch was created");
    };
    refuses(&mut player, Action::HealAll, key!("refused.healthy"));
    player.go_to_time(millis(300));
    refuses(&mut player, Action::HealAll, key!("refused.healthy"));
    player.go_to_time(millis(900));
    player
        .act(Action::Isolate(NodeId(2)))
        .expect("the node is connected");
    refuses(
        &mut player,
        Action::Isolate(NodeId(2)),
        key!("refused.apart"),
    );
    let group = NodeSet::EMPTY.with(NodeId(2));
    refuses(&mut player, Action::Split(group), key!("refused.apart"));
    // Once one direction of a link is healed, isolating the node has an effect again.
    let (from, to) = (NodeId(2).into(), NodeId(0).into());
    let mend = |both| Action::Mend { from, to, both };
    player.act(mend(false)).expect("the link is cut");
    player
        .act(Action::Isolate(NodeId(2)))
        .expect("one direction is still connected");
    player.act(Action::HealAll).expect("links are cut");
    player.undo().expect("all links were healed");
    assert_eq!(faults(&player), 8);
}

#[test]
fn what_undo_leaves_behind_makes_room_for_more() {
    let mut player = opening();
    player.advance_to(millis(300));
    for turn in 0..40 {
        let before = place(&player);
        player.act(kill(turn % 5)).expect("the node is up");
        player.advance_to(millis(320));
        let after = place(&player);
        for _ in 0..2 {
            assert_eq!(player.undo(), Ok(()), "turn {turn}");
            assert_eq!(place(&player), before);
            assert!(player.redo(), "turn {turn}");
            assert_eq!(place(&player), after);
        }
        assert_eq!(player.undo(), Ok(()), "turn {turn}");
        is_sound(&player);
    }
    assert!(player.lanes().len() <= BRANCHES_MAX);
}

#[test]
fn what_was_done_before_stays_when_room_is_made() {
    let mut player = opening();
    player.advance_to(millis(200));
    player.act(kill(4)).expect("node 5 is up");
    player.advance_to(millis(300));
    for turn in 0..40 {
        player.act(kill(turn % 4)).expect("the node is up");
        player.advance_to(player.moment().at.plus(millis(10)));
        player.undo().expect("there is an action to undo");
        if turn % 3 == 0 {
            // Fork from the branch that undo created.
            let at = player.moment().at;
            player.advance_to(at.plus(millis(30)));
            player.act(kill((turn + 1) % 4)).expect("the node is up");
            player.undo().expect("there is an action to undo");
        }
        is_sound(&player);
    }
    player.undo().expect("node 5 was killed");
    assert_eq!(player.moment().at, millis(200));
    assert!(player.undo().is_err());
    assert!(player.redo(), "redoes the crash of node 5");
}

#[test]
fn what_has_a_name_or_was_gone_back_to_stays() {
    let mut player = opening();
    player.advance_to(millis(300));
    player.act(kill(0)).expect("node 1 is up");
    player.undo().expect("node 1 was killed");
    player.act(kill(1)).expect("node 2 is up");
    player.undo().expect("node 2 was killed");
    player.act(kill(2)).expect("node 3 is up");
    player.undo().expect("node 3 was killed");
    player
        .call_lane(BranchId(1), "mine")
        .expect("the name is valid");
    player.switch_lane(BranchId(2));
    player.switch_lane(BranchId(3));
    let plans = |player: &Run| {
        let branches = player.tree().branches.into_iter();
        branches.map(|branch| branch.plan).collect::<Vec<_>>()
    };
    let [first, second] = [1, 2].map(|place| plans(&player)[place].clone());
    for turn in 0..40 {
        player.act(kill(turn % 5)).expect("the node is up");
        player.undo().expect("the node was killed");
    }
    assert_eq!(plans(&player)[1], first);
    assert_eq!(plans(&player)[2], second);
}

/// Returns a run at the branch limit, in which no branch can be evicted.
fn full() -> Run {
    let mut player = opening();
    player.advance_to(millis(400));
    player.act(kill(4)).expect("node 5 is up");
    player.advance_to(millis(500));
    while player.lanes().len() < BRANCHES_MAX {
        player.switch_lane(BranchId(0));
        player.go_to_time(millis(300));
        player.act(kill(0)).expect("node 1 is up");
    }
    player.switch_lane(BranchId(0));
    player.go_to_time(millis(450));
    player
}

#[test]
fn at_the_limit_nothing_moves_and_the_limit_is_named() {
    let mut player = full();
    let before = place(&player);
    let why = player.undo().expect_err("the branch limit is reached");
    assert_eq!(why.key, key!("refused.branches"));
    assert_eq!(place(&player), before);
    let why = player
        .act(kill(1))
        .expect_err("the branch limit is reached");
    assert_eq!(why.key, key!("refused.branches"));
    assert_eq!(place(&player), before);
    assert_eq!(player.lane(), BranchId(0));
    // Undo still works if it needs no new branch.
    player.switch_lane(BranchId(1));
    player.undo().expect("undo switches to the parent branch");
    assert!(player.redo());
    assert_eq!(player.lane(), BranchId(1));
}

#[test]
fn redo_keeps_what_it_leads_to() {
    let mut player = opening();
    player.advance_to(millis(300));
    let mut places = Vec::new();
    for turn in 0..30 {
        player.act(kill(turn % 5)).expect("the node is up");
        player
            .act(Action::Restart(NodeId(turn % 5)))
            .expect("the node is down");
        player.advance_to(player.moment().at.plus(millis(10)));
        places.push(place(&player));
    }
    let mut taken_back = 0;
    while player.undo().is_ok() {
        taken_back += 1;
    }
    assert_eq!(
        taken_back,
        BRANCHES_MAX - 1,
        "undo stops before evicting a redo target"
    );
    for _ in 0..taken_back {
        assert!(player.redo());
    }
    assert_eq!(Some(&place(&player)), places.last());
}

#[test]
fn at_the_limit_what_redo_leads_to_gives_way_to_what_is_done() {
    let mut player = opening();
    player.advance_to(millis(300));
    for turn in 0..30 {
        player.act(kill(turn % 5)).expect("the node is up");
        let node = NodeId(turn % 5);
        player.act(Action::Restart(node)).expect("the node is down");
        player.advance_to(player.moment().at.plus(millis(10)));
    }
    while player.undo().is_ok() {}
    assert_eq!(player.lanes().len(), BRANCHES_MAX);
    let before = Micros(player.moment().at.0 - 5_000);
    player.go_to_time(before);
    player.act(kill(3)).expect("a redo branch can be evicted");
    is_sound(&player);
    assert!(!player.redo(), "a new action clears the redo stack");
}

#[test]
fn what_was_brought_back_stays() {
    let mut player = opening();
    player.advance_to(millis(900));
    player.go_to_time(millis(300));
    player.act(kill(0)).expect("node 1 is up");
    player.advance_to(millis(700));
    player.undo().expect("node 1 was killed");
    player
        .remove_lane(BranchId(1))
        .expect("the branch is a leaf");
    assert!(player.bring_back_lane());
    let plan = player.tree().branches[1].plan.clone();
    for _ in 0..BRANCHES_MAX {
        player.switch_lane(BranchId(0));
        player.go_to_time(millis(310));
        let _ = player.act(kill(1));
    }
    assert_eq!(player.lanes().len(), BRANCHES_MAX);
    assert_eq!(player.tree().branches[1].plan, plan);
}

/// Among events with the same timestamp, the view at one must not include the effects of the next.
#[test]
fn a_moment_shows_the_same_whatever_was_run_beyond_it() {
    for entry in catalog::ENTRIES.iter() {
        let scenario = entry.scenario();
        let mut far = open(&scenario).expect("the scenario is valid");
        far.advance_to(millis(3_000));
        let mut fresh = open(&scenario).expect("the scenario is valid");
        for step in 0..far.end().step.min(300) {
            fresh.go_to_step(step);
            far.go_to_step(step);
            assert_eq!(far.history(30), fresh.history(30), "{} at {step}", entry.id);
            let answers = |player: &Run| {
                let promises = player.promises().into_iter();
                let of = promises.filter(|state| state.why.key == key!("promise.answers_fit"));
                of.map(|state| state.why).collect::<Vec<_>>()
            };
            let (one, other) = (answers(&far), answers(&fresh));
            assert_eq!(one, other, "{} at {step}", entry.id);
            fresh.step_on();
        }
    }
}
