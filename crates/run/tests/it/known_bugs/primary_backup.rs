//! Known bugs of primary-backup replication.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::small;

/// Two replicas campaign in the same term, and each gets two votes.
#[test]
fn two_votes_in_one_term() {
    let right = small("primary", 3, &[])
        .about(&["one_leader"])
        .spending(Cost::Timeout, 4);
    let broken = right.clone().breaking("vote_twice");
    broken.is_found("one_leader", 10, &right);
}

/// Node 2 has an acknowledged write, but votes for node 3, which lacks it.
#[test]
fn a_vote_for_who_has_less() {
    let right = small("primary", 3, &[("waits_for", "1")])
        .writes(0, 0, 4)
        .about(&["survival"])
        .from(99)
        .spending(Cost::Timeout, 3);
    let broken = right.clone().breaking("vote_for_anyone");
    broken.is_found("survival", 12, &right);
}

/// Every node has x = 4. One loses its disk and restarts before its failure is detected.
#[test]
fn a_blank_disk() {
    small("primary", 3, &[("waits_for", "2")])
        .writes(0, 0, 4)
        .from(400)
        .about(&["survival"])
        .spending(Cost::LoseDisk, 1)
        .spending(Cost::Restart, 1)
        .spending(Cost::Timeout, 3)
        .holds(14);
}
