//! With all rules enabled, the model checker finds no violation within the budgets.
//!
//! `tests/mutants.txt` refers to these tests by name: each must detect the mutants of its protocol.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::{Line, small};

/// Two clients write, one at the first of three nodes and one at the last.
fn two_write(protocol: &str, params: &[(&str, &str)]) -> Line {
    small(protocol, 3, params).writes(0, 0, 4).writes(1, 2, 9)
}

const VALUES: &[&str] = &["agreement", "survival"];

#[test]
fn coordinator() {
    let line = two_write("vote", &[("mode", "coordinator")]).about(VALUES);
    line.spending(Cost::Timeout, 2).holds(10);
}

#[test]
fn leaderless() {
    let line = two_write("vote", &[("mode", "leaderless")]).about(VALUES);
    line.spending(Cost::Timeout, 1).holds(14);
}

#[test]
fn peers() {
    let line = two_write("vote", &[("mode", "peer")]).about(VALUES);
    line.spending(Cost::Timeout, 1).holds(10);
}

#[test]
fn register() {
    let line = small("register", 3, &[])
        .writes(0, 0, 4)
        .reads(1, 1)
        .reads(1, 2);
    line.about(&["linearizable"]).holds(18);
}

/// One client writes twice and then reads. One message may be duplicated.
#[test]
fn register_in_order() {
    let params = [("read", "1"), ("write", "2"), ("ask_first", "no")];
    let line = small("register", 2, &params)
        .writes(0, 0, 4)
        .writes(0, 0, 7)
        .reads(0, 1);
    let line = line.about(&["linearizable"]);
    line.spending(Cost::Duplicate, 1).holds(19);
}

#[test]
fn single_paxos() {
    let line = two_write("paxos", &[("mode", "single")]).about(VALUES);
    line.holds(15);
}

#[test]
fn multi_paxos() {
    let line = two_write("paxos", &[("mode", "multi")]).about(VALUES);
    line.spending(Cost::Timeout, 2).holds(11);
}

#[test]
fn raft() {
    let line = two_write("raft", &[("timers", "spread")]);
    let line = line.about(&["one_leader", "survival"]);
    line.spending(Cost::Timeout, 2).holds(13);
}

/// The sender equivocates to node 3. The depth covers the whole state space.
#[test]
fn broadcast() {
    let line = Line::of_catalogue("broadcast-two-stories", 20);
    line.about(&["agreement", "converges"]).ahead().holds(30);
}

/// Server 3 is the leader, and a client writes at server 1.
#[test]
fn zab() {
    let line = Line::of_catalogue("zab-highest-zxid", 900).about(VALUES);
    line.spending(Cost::Timeout, 2).holds(12);
}

/// Starts from three states: a partition in which neither side has enough votes; five of seven
/// validators have voted while the other two have a longer chain; and the same after the five have
/// finalized a payment.
#[test]
fn finality() {
    let halves = Line::of_catalogue("chain-half", 2_150).keeping_all_rules();
    halves.about(VALUES).spending(Cost::Timeout, 2).holds(4);
    let voted = Line::of_catalogue("ethereum-partition", 3_390);
    voted.about(VALUES).spending(Cost::Timeout, 2).holds(5);
    let done = Line::of_catalogue("ethereum-partition", 4_810);
    done.about(VALUES).spending(Cost::Timeout, 1).holds(4);
}
