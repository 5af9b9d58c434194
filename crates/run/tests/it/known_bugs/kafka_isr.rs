//! Known bugs of Kafka's in-sync replica (ISR) protocol.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::{Line, small};

/// The follower is removed from the ISR, the leader commits a write alone, and the follower then
/// takes over.
#[test]
fn a_leader_that_was_not_on_the_list() {
    let right = small("insync", 2, &[])
        .writes(0, 0, 4)
        .about(&["survival"])
        .spending(Cost::Timeout, 4);
    let broken = right.clone().breaking("unclean");
    broken.is_found("survival", 9, &right);
}

/// With four replicas, node 3 has just become leader and does not know that x = 7 is committed.
/// Node 1 lacks that write.
#[test]
fn a_replica_that_is_back_too_early() {
    let broken = Line::of_catalogue("insync-rejoin", 2_200)
        .about(&["agreement"])
        .spending(Cost::Timeout, 3);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("agreement", 15, &right);
}

/// Two replicas have a write but do not know yet that it is committed. After the leader fails, one
/// of them truncates the write on following the new leader, and then becomes leader itself.
#[test]
fn a_log_cut_off_at_the_last_known_commit() {
    let right = small("insync", 3, &[])
        .writes(0, 0, 4)
        .writes(1, 2, 9)
        .from(99)
        .about(&["agreement"])
        .spending(Cost::Timeout, 2);
    let broken = right.clone().breaking("cut_at_commit");
    broken.is_found("agreement", 10, &right);
}
