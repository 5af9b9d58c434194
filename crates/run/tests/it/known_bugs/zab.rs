//! Known bugs of Zab, ZooKeeper's atomic broadcast protocol.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::Line;

/// Server 3 is down, and server 2 leads without a proposal that servers 1 and 3 have committed.
#[test]
fn a_leader_that_has_missed_something() {
    let broken = Line::of_catalogue("zab-ignore-zxid", 1_260)
        .about(&["survival"])
        .spending(Cost::Timeout, 2);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("survival", 7, &right);
}

/// Only server 3 has x = 7, in the slot where servers 1 and 2 have the start of the next epoch.
#[test]
fn a_proposal_after_another_history() {
    let broken = Line::of_catalogue("zab-skip-sync", 3_100).about(&["agreement"]);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("agreement", 7, &right);
}

/// Only reads through the log are linearizable, because a deposed leader may not know that it was
/// replaced.
#[test]
fn reads_through_the_log() {
    let line = Line::of_catalogue("zab-sync", 900);
    let line = line.set("reads", "log").set("sessions", "yes");
    let line = line.about(&["linearizable"]);
    line.spending(Cost::Timeout, 2).holds(14);
}
