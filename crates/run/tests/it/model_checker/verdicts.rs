//! The model checker reports a violation only if the simulator would call it one.

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scenario::build_model;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_core::ids::Micros;
use quorate_protocol_api::PropertyId;
use quorate_run::build_protocol;
use quorate_sim::scenario::parse::scenario_file;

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
