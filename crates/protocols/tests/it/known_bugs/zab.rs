//! Known bugs of Zab, ZooKeeper's atomic broadcast protocol.

use quorate_protocol_api::budget::BudgetKind;

use crate::known_bugs::harness::CheckCase;

/// Server 3 is down. Server 2 becomes leader although it lacks a proposal that servers 1 and 3 have
/// committed.
#[test]
fn election_ignoring_zxid_loses_committed_write() {
    let buggy = CheckCase::from_catalog_at_ms("zab-ignore-zxid", 1_260)
        .properties(&["durability"])
        .budget(BudgetKind::Timeout, 2);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("durability", 7, &correct);
}

/// Only server 3 has x = 7. In the same slot, servers 1 and 2 have the no-op that starts the next
/// epoch.
#[test]
fn skipping_synchronization_violates_agreement() {
    let buggy = CheckCase::from_catalog_at_ms("zab-skip-sync", 3_100).properties(&["agreement"]);
    let correct = buggy.clone().enable_all_rules();
    buggy.assert_counterexample_length("agreement", 7, &correct);
}

/// Only reads through the log are linearizable, because a deposed leader may not know that it was
/// replaced.
#[test]
fn log_reads_are_linearizable() {
    let case = CheckCase::from_catalog_at_ms("zab-sync", 900);
    let case = case
        .with_param("reads", "log")
        .with_param("sessions", "yes");
    let case = case.properties(&["linearizable"]);
    case.budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(14);
}
