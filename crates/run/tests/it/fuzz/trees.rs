//! Corrupted links with branches are either rejected or open as a fully usable run.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId};
use quorate_run::view_model::BranchId;
use quorate_run::{open, open_tree};
use quorate_sim::action::Action;
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::catalog::ENTRIES;
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::tree::Tree;
use quorate_test_support::tier;

use super::spoil;

/// Returns the seed corpus: the encoded trees of runs with several branches.
fn trees() -> Vec<Vec<u8>> {
    let kill = |node| Action::Kill(NodeId(node));
    let trees = ["majority-survives", "raft-returns", "register-sloppy"].map(|id| {
        let entry = ENTRIES.iter().find(|entry| entry.id == id);
        let mut player =
            open(&entry.expect("the scenario exists").scenario()).expect("the scenario is valid");
        player.advance_to(Micros::from_millis(900));
        for (at, node) in [(300, 0), (420, 1), (100, 2)] {
            player.go_to_time(Micros::from_millis(at));
            // If the node is already down, the tree just has one branch fewer.
            let _ = player.act(kill(node));
            player.advance_to(Micros::from_millis(at + 200));
        }
        let _ = player.undo();
        player
            .call_lane(BranchId(1), "二号")
            .expect("the name is valid");
        permalink::encode_tree(&player.tree())
    });
    let sound = |link| URL_SAFE_NO_PAD.decode(link).expect("the link is base64");
    trees.map(sound).to_vec()
}

/// Asserts that an accepted tree round-trips, both before and after using each of its branches.
/// Returns `false` if it does not open.
fn grows(tree: &Tree) -> bool {
    let again = permalink::decode_tree(&permalink::encode_tree(tree));
    assert_eq!(again.as_ref(), Ok(tree), "the tree round-trips");
    let Ok(grown) = open_tree(tree, 2_000) else {
        return false;
    };
    let mut player = grown.run;
    for lane in player.lanes() {
        player.switch_lane(lane.id);
        let soon = player.moment().at.plus(Micros::from_millis(20));
        player.advance_to(soon);
        let _ = player.undo();
        let _ = player.act(Action::HealAll);
    }
    let again = permalink::decode_tree(&permalink::encode_tree(&player.tree()));
    assert_eq!(again, Ok(player.tree()), "the modified tree round-trips");
    true
}

#[test]
fn corrupted_trees_are_rejected_or_run() {
    let seeds = trees();
    let (mut refused, mut opened, mut grew) = (0u64, 0u64, 0u64);
    for number in tier::seeds(30_000, 1_000_000) {
        let mut draw = Draw::new(number, For::Command, 9, 0);
        let mut bytes = seeds[(number % seeds.len() as u64) as usize].clone();
        spoil(&mut bytes, &mut draw);
        match permalink::decode_tree(&URL_SAFE_NO_PAD.encode(&bytes)) {
            Err(why) => {
                assert!(!render(&why, Lang::En).is_empty());
                refused += 1;
            }
            Ok(tree) if opened.is_multiple_of(32) => {
                opened += 1;
                grew += u64::from(grows(&tree));
            }
            Ok(_) => opened += 1,
        }
    }
    assert!(
        refused > 0 && grew > 0,
        "expected both outcomes: {refused} rejected, {opened} accepted, {grew} run"
    );
}
