//! Known bugs of Kafka's in-sync replica (ISR) protocol.

use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::budget::BudgetKind;

use crate::known_bugs::harness::{CheckCase, small_cluster};

/// The follower is removed from the ISR, the leader commits a write alone, and the follower then
/// takes over.
#[test]
fn unclean_election_loses_committed_write() {
    let correct = small_cluster("kafka_isr", 2, &[])
        .write(ClientId(0), NodeId(0), 4)
        .properties(&["durability"])
        .budget(BudgetKind::Timeout, 4);
    let buggy = correct.clone().inject_defect("unclean_election");
    buggy.assert_counterexample_length("durability", 9, &correct);
}

/// With four replicas, node 3 has just become leader and does not know that x = 7 is committed.
/// Node 1 lacks that write.
#[test]
fn rejoining_isr_too_early_violates_agreement() {
    let buggy = CheckCase::from_catalog_at_ms("kafka-early-isr-rejoin", 2_200)
        .properties(&["agreement"])
        .budget(BudgetKind::Timeout, 3);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("agreement", 15, &correct);
}

/// Two replicas have a write but do not know yet that it is committed. After the leader fails, one
/// replica starts following the new leader and truncates the write. That replica then becomes
/// leader itself.
#[test]
fn truncating_to_high_watermark_violates_agreement() {
    let correct = small_cluster("kafka_isr", 3, &[])
        .write(ClientId(0), NodeId(0), 4)
        .write(ClientId(1), NodeId(2), 9)
        .start_at_ms(99)
        .properties(&["agreement"])
        .budget(BudgetKind::Timeout, 2);
    let buggy = correct.clone().inject_defect("truncate_to_high_watermark");
    buggy.assert_counterexample_length("agreement", 10, &correct);
}
