//! Known safety and liveness bugs of Raft.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::{Line, small};

/// Three nodes, and client A writes at node 1.
fn one_writes(params: &[(&str, &str)]) -> Line {
    small("raft", 3, &[("timers", "spread")])
        .writes(0, 0, 4)
        .with_params(params)
}

impl Line {
    fn with_params(self, params: &[(&str, &str)]) -> Line {
        params
            .iter()
            .fold(self, |line, (key, value)| line.set(key, value))
    }
}

#[test]
fn a_vote_forgotten_on_restart() {
    let right = one_writes(&[])
        .about(&["one_leader"])
        .spending(Cost::Timeout, 2)
        .spending(Cost::Kill, 1)
        .spending(Cost::Restart, 1);
    let broken = right.clone().breaking("forget_vote");
    broken.is_found("one_leader", 8, &right);
}

#[test]
fn a_vote_for_a_log_that_lacks_what_is_committed() {
    let right = one_writes(&[])
        .about(&["survival"])
        .spending(Cost::Timeout, 2);
    let broken = right.clone().breaking("no_log_check");
    broken.is_found("survival", 12, &right);
}

/// Starts at panel (c) of figure 8 in the Raft paper. Node 1 has an entry from term 1 and campaigns
/// in term 3, node 2 has an entry from term 2 and is down, and node 3 has an empty log.
#[test]
fn an_entry_of_an_old_term_counted_as_committed() {
    let broken = Line::of_catalogue("raft-figure-8", 1_010)
        .about(&["survival"])
        .spending(Cost::Timeout, 2)
        .spending(Cost::Restart, 1);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("survival", 14, &right);
}

/// Node 1 appended the removal of node 2 but was partitioned before replicating it. Node 2 is now
/// the leader.
#[test]
fn members_changed_before_anything_of_the_term_is_committed() {
    let broken = Line::of_catalogue("raft-early-change", 490)
        .about(&["survival"])
        .spending(Cost::Timeout, 2)
        .spending(Cost::Order, 1);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("survival", 14, &right);
}

#[test]
fn a_node_that_returns_and_disturbs() {
    let broken = one_writes(&[])
        .from(5_000)
        .about(&["undisturbed"])
        .ahead()
        .spending(Cost::Timeout, 1);
    let right = broken.clone().set("pre_vote", "yes");
    broken.goes_on_for_ever("undisturbed", 1, &right);
}

#[test]
fn a_one_way_cut_that_keeps_electing() {
    let broken = one_writes(&[])
        .from(5_000)
        .about(&["steady"])
        .ahead()
        .spending(Cost::Cut, 2);
    let right = broken.clone().set("check_quorum", "yes");
    broken.goes_on_for_ever("steady", 2, &right);
}

/// With identical election timeouts, every node votes for itself in every term.
#[test]
fn a_vote_that_is_split_evenly_for_ever() {
    let broken = one_writes(&[])
        .set("timers", "aligned")
        .about(&["answered"])
        .ahead();
    let right = broken.clone().set("timers", "random");
    let lap = broken.goes_on_for_ever("answered", 0, &right);
    assert!(lap.is_some(), "the execution is a livelock");
}

/// Node 1 is a partitioned former leader whose clock runs at half speed. Node 2 is now the leader.
#[test]
fn a_lease_that_outlives_its_leader() {
    let broken = Line::of_catalogue("raft-slow-clock", 2_040).about(&["linearizable"]);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("linearizable", 8, &right);
}
