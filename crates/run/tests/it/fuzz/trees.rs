//! Corrupted links with branches are either rejected or open as a fully usable run.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId};
use quorate_run::{BranchId, open, restore_run};
use quorate_sim::action::Action;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::tree::BranchTree;
use quorate_test_support::Undo as _;
use quorate_test_support::{all_scenarios, tier};

use super::mutate_bytes;

/// Returns the seed corpus: the encoded trees of runs with several branches.
fn tree_corpus() -> Vec<Vec<u8>> {
    let kill = |node| Action::Kill(NodeId(node));
    let links = [
        "vote-partition",
        "raft-disruptive-server",
        "register-sloppy-quorum",
    ]
    .map(|id| {
        let entry = all_scenarios().iter().find(|entry| entry.id == id);
        let mut run =
            open(&entry.expect("the scenario exists").scenario()).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(900));
        for (at, node) in [(300, 0), (420, 1), (100, 2)] {
            run.seek_to_time(Micros::from_millis(at));
            // If the node is already down, the tree just has one branch fewer.
            let _ = run.act(kill(node));
            run.advance_to(Micros::from_millis(at + 200));
        }
        let _ = run.undo();
        run.rename_branch(BranchId(1), "二号")
            .expect("the name is valid");
        permalink::encode_tree(&run.to_tree())
    });
    let decode = |link| URL_SAFE_NO_PAD.decode(link).expect("the link is base64");
    links.map(decode).to_vec()
}

/// Asserts that an accepted tree round-trips, both before and after using each of its branches.
/// Returns `false` if it does not open.
fn try_run_tree(tree: &BranchTree) -> bool {
    let decoded = permalink::decode_tree(&permalink::encode_tree(tree));
    assert_eq!(decoded.as_ref(), Ok(tree), "the tree round-trips");
    let Ok(opened) = restore_run(tree, 2_000) else {
        return false;
    };
    let mut run = opened.run;
    for branch in run.branch_summaries() {
        run.switch_branch(branch.id);
        let soon = run.position().at.saturating_add(Micros::from_millis(20));
        run.advance_to(soon);
        let _ = run.undo();
        let _ = run.act(Action::HealAll);
    }
    let decoded = permalink::decode_tree(&permalink::encode_tree(&run.to_tree()));
    assert_eq!(decoded, Ok(run.to_tree()), "the modified tree round-trips");
    true
}

#[test]
fn corrupted_trees_are_rejected_or_run() {
    let corpus = tree_corpus();
    let mut rejected = 0u64;
    let mut accepted = 0u64;
    let mut ran = 0u64;
    for seed in tier::seeds(30_000, 1_000_000) {
        let mut rng = KeyedRng::new(seed, RngPurpose::Command, 9, 0);
        let mut bytes = corpus[(seed % corpus.len() as u64) as usize].clone();
        mutate_bytes(&mut bytes, &mut rng);
        match permalink::decode_tree(&URL_SAFE_NO_PAD.encode(&bytes)) {
            Err(error) => {
                assert!(!render(&error, Lang::En).is_empty());
                rejected += 1;
            }
            Ok(tree) if accepted.is_multiple_of(32) => {
                accepted += 1;
                ran += u64::from(try_run_tree(&tree));
            }
            Ok(_) => accepted += 1,
        }
    }
    assert!(
        rejected > 0 && ran > 0,
        "expected both outcomes: {rejected} rejected, {accepted} accepted, {ran} run"
    );
}
