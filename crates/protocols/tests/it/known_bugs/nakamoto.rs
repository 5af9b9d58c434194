//! Known bugs of Nakamoto consensus and of its finality gadget.

use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::budget::BudgetKind;

use crate::known_bugs::harness::{CheckCase, small_cluster};

/// The same payment is included in two consecutive blocks.
#[test]
fn unvalidated_payment_is_spent_twice() {
    let correct = small_cluster("blockchain", 2, &[])
        .write(ClientId(0), NodeId(0), 4)
        .properties(&["no_double_spend"])
        .budget(BudgetKind::Timeout, 3);
    let buggy = correct.clone().inject_defect("skip_validation");
    buggy.assert_counterexample_length("no_double_spend", 3, &correct);
}

/// In a 2-2 partition each side mines one more block, and then has half of the votes in its chain.
#[test]
fn finalizing_with_half_of_the_votes_violates_agreement() {
    let buggy = CheckCase::from_catalog_at_ms("blockchain-half-stake-quorum", 2_150)
        .properties(&["agreement"])
        .budget(BudgetKind::Timeout, 2);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("agreement", 2, &correct);
}
