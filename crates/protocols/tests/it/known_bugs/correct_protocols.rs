//! With all rules enabled, the model checker finds no violation within the budgets.
//!
//! `tests/mutants.txt` refers to these tests by name: each must detect the mutants of its protocol.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_protocol_api::budget::BudgetKind;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_test_support::tier;

use crate::known_bugs::harness::{CheckCase, small_cluster};

/// Two clients write, one at the first of three nodes and one at the last.
fn two_writers(protocol: &str, params: &[(&str, &str)]) -> CheckCase {
    small_cluster(protocol, 3, params)
        .write(ClientId(0), NodeId(0), 4)
        .write(ClientId(1), NodeId(2), 9)
}

const SAFETY_PROPERTIES: &[&str] = &["agreement", "durability"];

#[test]
fn coordinator() {
    let case = two_writers("vote", &[("mode", "coordinator")]).properties(SAFETY_PROPERTIES);
    case.budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(10);
}

#[test]
fn leaderless() {
    let case = two_writers("vote", &[("mode", "leaderless")]).properties(SAFETY_PROPERTIES);
    case.budget(BudgetKind::Timeout, 1)
        .assert_holds_to_depth(14);
}

#[test]
fn peers() {
    let case = two_writers("vote", &[("mode", "peer")]).properties(SAFETY_PROPERTIES);
    case.budget(BudgetKind::Timeout, 1)
        .assert_holds_to_depth(10);
}

#[test]
fn register() {
    let case = small_cluster("register", 3, &[])
        .write(ClientId(0), NodeId(0), 4)
        .read(ClientId(1), NodeId(1))
        .read(ClientId(1), NodeId(2));
    case.properties(&["linearizable"]).assert_holds_to_depth(18);
}

/// One client writes twice and then reads. One message may be duplicated.
#[test]
fn register_in_order() {
    let params = [("read", "1"), ("write", "2"), ("read_before_write", "no")];
    let case = small_cluster("register", 2, &params)
        .write(ClientId(0), NodeId(0), 4)
        .write(ClientId(0), NodeId(0), 7)
        .read(ClientId(0), NodeId(1));
    let case = case.properties(&["linearizable"]);
    case.budget(BudgetKind::Duplicate, 1)
        .assert_holds_to_depth(19);
}

#[test]
fn single_paxos() {
    let case = two_writers("paxos", &[("mode", "single")]).properties(SAFETY_PROPERTIES);
    case.assert_holds_to_depth(15);
}

#[test]
fn multi_paxos() {
    let case = two_writers("paxos", &[("mode", "multi")]).properties(SAFETY_PROPERTIES);
    case.budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(tier::quick_or_soak(9, 11));
}

#[test]
fn raft() {
    let case = two_writers("raft", &[("timers", "staggered")]);
    let case = case.properties(&["election_safety", "durability"]);
    case.budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(13);
}

/// The sender equivocates to node 3. The depth covers the whole state space.
#[test]
fn broadcast() {
    let case = CheckCase::from_catalog_at_ms("broadcast-equivocation", 20);
    case.properties(&["agreement", "convergence"])
        .check_liveness()
        .assert_holds_to_depth(30);
}

/// Server 3 is the leader, and a client writes at server 1.
#[test]
fn zab() {
    let case = CheckCase::from_catalog_at_ms("zab-highest-zxid", 900).properties(SAFETY_PROPERTIES);
    case.budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(12);
}

/// Server 3 has proposed the first epoch, and the ACK-E messages can arrive in a later one.
#[test]
fn zab_discovery() {
    let mut case = small_cluster("zab", 3, &[]).start_at_ms(35);
    case.scenario.network.delay = Delay::Fixed(Micros::from_millis(10));
    case.properties(&["election_safety"])
        .budget(BudgetKind::Timeout, 3)
        .assert_holds_to_depth(11);
}

/// Searches from three starting states. In the first, the network is partitioned and neither side
/// has enough votes. In the second, five of seven validators have voted while the other two have a
/// longer chain. The third is like the second, but the five have also finalized a payment.
#[test]
fn finality() {
    let even_split =
        CheckCase::from_catalog_at_ms("blockchain-half-stake-quorum", 2_150).enable_all_rules();
    even_split
        .properties(SAFETY_PROPERTIES)
        .budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(4);
    let voted = CheckCase::from_catalog_at_ms("ethereum-partition", 3_390);
    voted
        .properties(SAFETY_PROPERTIES)
        .budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(5);

    // Node 2 is isolated just before it mines the block that justifies a checkpoint. The other
    // nodes never see that block and can adopt the minority's longer fork.
    let mut justified = CheckCase::from_catalog_at_ms("ethereum-partition", 3_510);
    let at = Micros::from_millis(3_390);
    let schedule = &mut justified.scenario.schedule;
    schedule.push(TimedAction {
        at,
        action: Action::HealAll,
    });
    schedule.push(TimedAction {
        at,
        action: Action::Partition([NodeId(1)].into_iter().collect()),
    });
    schedule.sort_by_key(|entry| entry.at);
    justified
        .properties(SAFETY_PROPERTIES)
        .budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(4);

    // After healing, the finalized chain competes with the minority's longer fork.
    let finalized = CheckCase::from_catalog_at_ms("ethereum-partition", 4_990);
    finalized
        .properties(SAFETY_PROPERTIES)
        .budget(BudgetKind::Timeout, 2)
        .assert_holds_to_depth(5);
}
