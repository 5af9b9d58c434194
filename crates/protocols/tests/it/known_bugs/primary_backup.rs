//! Known bugs of primary-backup replication.

use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::budget::BudgetKind;
use quorate_test_support::tier;

use crate::known_bugs::harness::small_cluster;

/// Two replicas campaign in the same term, and each gets two votes.
#[test]
fn voting_twice_elects_two_leaders() {
    let correct = small_cluster("primary_backup", 3, &[])
        .properties(&["election_safety"])
        .budget(BudgetKind::Timeout, 4);
    let buggy = correct.clone().inject_defect("vote_twice");
    buggy.assert_counterexample_length("election_safety", 10, &correct);
}

/// Node 2 has an acknowledged write, but votes for node 3, which lacks it.
#[test]
fn voting_for_stale_replica_loses_write() {
    let correct = small_cluster("primary_backup", 3, &[("required_acks", "1")])
        .write(ClientId(0), NodeId(0), 4)
        .properties(&["durability"])
        .start_at_ms(99)
        .budget(BudgetKind::Timeout, 3);
    let buggy = correct.clone().inject_defect("vote_for_anyone");
    buggy.assert_counterexample_length("durability", 12, &correct);
}

/// Every node has x = 4. One loses its disk and restarts before its failure is detected.
#[test]
fn fully_replicated_write_survives_disk_loss() {
    small_cluster("primary_backup", 3, &[("required_acks", "2")])
        .write(ClientId(0), NodeId(0), 4)
        .start_at_ms(400)
        .properties(&["durability"])
        .budget(BudgetKind::LoseDisk, 1)
        .budget(BudgetKind::Restart, 1)
        .budget(BudgetKind::Timeout, 3)
        .assert_holds_to_depth(tier::quick_or_soak(11, 14));
}
