//! In-sync replicas.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::{Line, small};

/// A follower is struck off the list, the leader has a write alone, and then the leader is gone.
#[test]
fn a_leader_that_was_not_on_the_list() {
    let right = small("insync", 2, &[])
        .writes(0, 0, 4)
        .about(&["survival"])
        .spending(Cost::Timeout, 4);
    let broken = right.clone().breaking("unclean");
    broken.is_found("survival", 9, &right);
}

/// Four copies. Node 3 has just taken the lead and does not know that x = 7 is done; node 1 lacks it.
#[test]
fn a_replica_that_is_back_too_early() {
    let broken = Line::of_catalogue("insync-rejoin", 2_200)
        .about(&["agreement"])
        .spending(Cost::Timeout, 3);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("agreement", 15, &right);
}

/// Two copies have a write and do not know yet that it is done. The first leader is gone: who follows the
/// second cuts the write off, and leads next.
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
