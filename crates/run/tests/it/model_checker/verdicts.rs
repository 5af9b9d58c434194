//! The model checker gives each property the meaning that it has in the simulator.

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scenario::build_model;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_core::ids::Micros;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::budget::BudgetKind;
use quorate_run::build_protocol;
use quorate_sim::scenario::parse::scenario_file;

const WRITE: &str = r#"{"at": "9s", "action": {"request": {"client": "A", "command": {"write": {"key": "x", "value": 1}}}}}"#;

/// Searches 300 states of a scenario, given as the fields of a file after `version`.
fn is_violated(property: PropertyId, fields: &str, from_ms: u64, budgets: Budgets) -> bool {
    let json = format!(r#"{{"version": 2, {fields}}}"#);
    let file = scenario_file(json.as_bytes()).expect("the file is valid");
    let scenario = file.scenario();
    let protocol = build_protocol(&scenario).expect("the scenario is valid");
    let from = Some(Micros::from_millis(from_ms));
    let model = build_model(protocol, &scenario, budgets, &[property], from)
        .expect("the property can be checked");
    let limits = Limits {
        states: 300,
        ..Limits::NONE
    };
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, limits);
    checker.run(u64::MAX);
    !checker.violations().is_empty()
}

/// Each client has completed more requests than a byte can count.
#[test]
fn long_history_stays_linearizable() {
    let fields = r#""protocol": "raft", "params": {"nodes": 3}, "network": {"delay": {"fixed": "1ms"}},
        "clients": {"count": 2, "request_interval": "1ms", "read_percent": 50}"#;
    assert!(!is_violated(
        PropertyId::Linearizable,
        fields,
        4_000,
        Budgets::NONE
    ));
}

#[test]
fn swap_after_append_is_linearizable() {
    let fields = r#""protocol": "raft", "params": {"nodes": 1}, "plan": [
        {"at": "4s", "action": {"request": {"client": "A", "command": {"append": {"key": "x", "digit": 1}}}}},
        {"at": "5s", "action": {"request": {"client": "A", "command": {"swap": {"key": "x", "from": 1, "to": 7}}}}},
        {"at": "6s", "action": {"request": {"client": "A", "command": {"read": {"key": "x"}}}}}]"#;
    assert!(!is_violated(
        PropertyId::Linearizable,
        fields,
        3_000,
        Budgets::NONE
    ));
}

/// Returns the fields of a Raft scenario with these actions, followed by a write at 9 s.
fn raft_with(nodes: u8, actions: &[(u32, String)]) -> String {
    let plan: Vec<String> = actions
        .iter()
        .map(|(seconds, action)| format!(r#"{{"at": "{seconds}s", "action": {action}}}"#))
        .chain([WRITE.to_owned()])
        .collect();
    let plan = plan.join(", ");
    format!(r#""protocol": "raft", "params": {{"nodes": {nodes}}}, "plan": [{plan}]"#)
}

/// Asks each of the nodes, and so the leader, to remove one.
fn removal(seconds: u32, removed: u8, nodes: u8) -> Vec<(u32, String)> {
    let action =
        |node| format!(r#"{{"admin": {{"node": {node}, "command": {{"remove": {removed}}}}}}}"#);
    (1..=nodes).map(|node| (seconds, action(node))).collect()
}

#[test]
fn isolated_or_removed_node_need_not_converge() {
    let isolation = vec![(3, r#"{"isolate": 3}"#.to_owned())];
    for actions in [isolation, removal(3, 2, 3)] {
        let fields = raft_with(3, &actions);
        let property = PropertyId::ReplicasConverge;
        assert!(
            !is_violated(property, &fields, 8_500, Budgets::NONE),
            "{fields}"
        );
    }
}

/// Three of the five nodes are up, but only one of them still has a vote.
#[test]
fn termination_needs_a_quorum_of_the_current_members() {
    let crashes = [1, 2].map(|node| (8, format!(r#"{{"kill": {node}}}"#)));
    let actions = [removal(3, 5, 5), removal(5, 4, 5), crashes.to_vec()].concat();
    let fields = raft_with(5, &actions);
    assert!(!is_violated(
        PropertyId::RequestsAnswered,
        &fields,
        8_500,
        Budgets::NONE
    ));
}

/// The election after the coordinator's crash takes more than a minute.
#[test]
fn long_timeouts_do_not_violate_termination() {
    let fields = format!(
        r#""protocol": "vote", "params": {{"nodes": 3, "timeout_ms": 10000}}, "plan": [{WRITE}]"#
    );
    let budgets = Budgets::NONE.with(BudgetKind::Kill, 1);
    assert!(!is_violated(
        PropertyId::RequestsAnswered,
        &fields,
        0,
        budgets
    ));
}

/// Identical timeouts split the vote forever. Two crashes leave no quorum, which must not hide that.
#[test]
fn larger_budget_keeps_a_liveness_violation() {
    let fields = format!(
        r#""protocol": "raft", "params": {{"nodes": 3, "timers": "aligned"}}, "plan": [{WRITE}]"#
    );
    for kills in 0..=3 {
        let budgets = Budgets::NONE.with(BudgetKind::Kill, kills);
        assert!(
            is_violated(PropertyId::RequestsAnswered, &fields, 0, budgets),
            "{kills} kills"
        );
    }
}
