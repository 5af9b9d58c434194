//! Known bugs of PBFT. Each search starts after the Byzantine node has equivocated.

use crate::known_bugs::harness::CheckCase;

#[test]
fn quorums_sharing_only_a_byzantine_node_violate_agreement() {
    let buggy = CheckCase::from_catalog_at_ms("pbft-too-few-nodes", 150).properties(&["agreement"]);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("agreement", 4, &correct);
}

#[test]
fn skipping_commit_phase_violates_agreement() {
    let buggy = CheckCase::from_catalog_at_ms("pbft-skip-commit", 350).properties(&["agreement"]);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("agreement", 5, &correct);
}

#[test]
fn view_change_without_certificates_violates_agreement() {
    let buggy =
        CheckCase::from_catalog_at_ms("pbft-no-view-change-proof", 350).properties(&["agreement"]);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("agreement", 8, &correct);
}

#[test]
fn trusting_first_reply_violates_linearizability() {
    let buggy =
        CheckCase::from_catalog_at_ms("pbft-first-reply", 300).properties(&["linearizable"]);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("linearizable", 3, &correct);
}
