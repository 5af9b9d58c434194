//! Known linearizability violations of the leaderless quorum register.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::budget::BudgetKind;

use crate::known_bugs::harness::{CheckCase, small_cluster};

const LINEARIZABLE: &[&str] = &["linearizable"];

/// One client writes at node 1 and another reads at node 2.
fn write_then_read(nodes: u32, params: &[(&str, &str)]) -> CheckCase {
    small_cluster("register", nodes, params)
        .write(ClientId(0), NodeId(0), 4)
        .read(ClientId(1), NodeId(1))
        .properties(LINEARIZABLE)
}

#[test]
fn disjoint_quorums_allow_stale_read() {
    let buggy = write_then_read(2, &[("read", "1"), ("write", "1")]);
    let correct = buggy.clone().with_param("write", "2");
    buggy.assert_counterexample_length("linearizable", 6, &correct);
}

#[test]
fn missing_write_back_allows_new_old_inversion() {
    let buggy = write_then_read(3, &[("read", "2"), ("write", "2"), ("write_back", "no")])
        .read(ClientId(1), NodeId(2));
    let correct = buggy.clone().with_param("write_back", "yes");
    buggy.assert_counterexample_length("linearizable", 14, &correct);
}

#[test]
fn partial_write_reported_as_failed_becomes_visible() {
    let correct = small_cluster("register", 2, &[])
        .write(ClientId(0), NodeId(0), 4)
        .read(ClientId(0), NodeId(1))
        .budget(BudgetKind::Timeout, 4)
        .properties(LINEARIZABLE);
    let buggy = correct.clone().inject_defect("partial_write_fails");
    buggy.assert_counterexample_length("linearizable", 14, &correct);
}

#[test]
fn last_write_wins_loses_update() {
    let buggy = small_cluster(
        "register",
        2,
        &[("versions", "clock"), ("read_before_write", "no")],
    )
    .write(ClientId(0), NodeId(1), 4)
    .write(ClientId(1), NodeId(0), 7)
    .read(ClientId(1), NodeId(0))
    .properties(LINEARIZABLE);
    let correct = buggy.clone().with_param("read_before_write", "yes");
    buggy.assert_counterexample_length("linearizable", 15, &correct);
}

#[test]
fn sloppy_quorum_allows_stale_read() {
    let buggy = small_cluster("register", 2, &[("replicas", "1"), ("sloppy", "yes")])
        .write(ClientId(0), NodeId(1), 4)
        .read(ClientId(1), NodeId(0))
        .budget(BudgetKind::Timeout, 2)
        .properties(LINEARIZABLE);
    let correct = buggy.clone().with_param("sloppy", "no");
    buggy.assert_counterexample_length("linearizable", 8, &correct);
}

#[test]
fn acknowledging_write_early_allows_stale_read() {
    let correct = write_then_read(3, &[]);
    let buggy = correct.clone().inject_defect("write_quorum_minus_one");
    buggy.assert_counterexample_length("linearizable", 10, &correct);
}

#[test]
fn returning_first_reply_allows_stale_read() {
    let correct = write_then_read(3, &[]).max_states(1_000_000);
    let buggy = correct.clone().inject_defect("first_reply");
    buggy.assert_counterexample_length("linearizable", 10, &correct);
}

#[test]
fn ignoring_versions_on_read_allows_stale_read() {
    let correct = write_then_read(3, &[]);
    let buggy = correct.clone().inject_defect("no_version_comparison");
    buggy.assert_counterexample_length("linearizable", 12, &correct);
}

#[test]
fn missing_version_check_lets_old_write_win() {
    let correct = small_cluster(
        "register",
        2,
        &[("read", "1"), ("write", "2"), ("read_before_write", "no")],
    )
    .write(ClientId(0), NodeId(0), 4)
    .write(ClientId(0), NodeId(0), 7)
    .read(ClientId(0), NodeId(1))
    .budget(BudgetKind::Duplicate, 1)
    .properties(LINEARIZABLE);
    let buggy = correct.clone().inject_defect("no_version_check");
    buggy.assert_counterexample_length("linearizable", 17, &correct);
}

/// Node 4 joins and takes y over from node 1, while a client writes y and reads it back.
fn join_during_write() -> CheckCase {
    let params = [("replicas", "3"), ("placement", "ring"), ("spare", "yes")];
    let key = Key(1);
    let client = ClientId(0);
    let spare = NodeId(3);
    small_cluster("register", 4, &params)
        .request(client, NodeId(1), Command::Write { key, value: 4 })
        .request(client, spare, Command::Read { key })
        .join(spare)
        .properties(LINEARIZABLE)
}

#[test]
fn serving_before_the_handover_allows_stale_read() {
    let correct = join_during_write();
    let buggy = correct.clone().inject_defect("serve_before_handover");
    buggy.assert_counterexample_length("linearizable", 13, &correct);
}

#[test]
fn serving_after_the_handover_allows_stale_read() {
    let correct = join_during_write();
    let buggy = correct.clone().inject_defect("serve_after_handover");
    buggy.assert_counterexample_length("linearizable", 15, &correct);
}

/// The spare has the acknowledgment of node 1 when it adopts the new ring. If it still counted it, the
/// two owners of one copy would make a quorum.
#[test]
fn coordinator_that_changes_rings_counts_each_copy_once() {
    let params = [
        ("replicas", "3"),
        ("placement", "ring"),
        ("spare", "yes"),
        ("read_before_write", "no"),
    ];
    let key = Key(1);
    let client = ClientId(0);
    // The spare is no replica in the old ring, so it has no acknowledgment of its own.
    small_cluster("register", 4, &params)
        .request(client, NodeId(3), Command::Write { key, value: 4 })
        .request(client, NodeId(1), Command::Read { key })
        .join(NodeId(3))
        .budget(BudgetKind::Timeout, 1)
        .properties(LINEARIZABLE)
        .assert_holds_to_depth(16);
}
