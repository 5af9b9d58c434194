//! Known bugs of Bracha's reliable broadcast. Each search starts when the Byzantine sender
//! equivocates, by sending node 3 a different value.

use crate::known_bugs::harness::CheckCase;

fn equivocating_sender() -> CheckCase {
    CheckCase::from_catalog_at_ms("broadcast-equivocation", 20)
}

#[test]
fn quorums_sharing_only_a_byzantine_node_violate_agreement() {
    let correct = equivocating_sender().properties(&["agreement"]);
    let buggy = correct.clone().inject_defect("too_few_nodes");
    buggy.assert_counterexample_length("agreement", 6, &correct);
}

#[test]
fn delivering_on_f_plus_one_messages_violates_agreement() {
    let buggy =
        CheckCase::from_catalog_at_ms("broadcast-small-quorum", 20).properties(&["agreement"]);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("agreement", 6, &correct);
}

/// No two nodes deliver different values, but some deliver nothing.
#[test]
fn skipping_ready_phase_violates_totality() {
    let correct = equivocating_sender()
        .properties(&["convergence"])
        .check_liveness();
    let buggy = correct.clone().inject_defect("skip_ready");
    buggy.assert_liveness_violation("convergence", 3, &correct);
}
