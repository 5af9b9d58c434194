//! The register with explicit quorums: its parameters, links, diagnosis and model checking.

use quorate_check::cluster::budgets::Budgets;
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_protocol_api::PropertyId;
use quorate_run::probe::diagnose;
use quorate_run::search::{SearchJob, Workload};
use quorate_run::{build_protocol, open, protocol_info};
use quorate_sim::scenario::parse::scenario_file;
use quorate_sim::scenario::{Scenario, permalink};
use quorate_test_support::millis;
use quorate_test_support::search::{assert_replays, run_search};

const ROWS: &str = r#""write_quorums": "1 and 2 or 3 and 4""#;
const COLUMNS: &str = r#""read_quorums": "1 and 3 or 2 and 4""#;

/// Parses and validates a file of the register. `fields` is empty, or starts with a comma.
fn parse(params: &str, fields: &str) -> Result<Scenario, String> {
    let json =
        format!(r#"{{"version": 2, "protocol": "register", "params": {{{params}}}{fields}}}"#);
    let scenario = scenario_file(json.as_bytes()).map(|file| file.scenario());
    let scenario = scenario.and_then(|scenario| build_protocol(&scenario).map(|_| scenario));
    scenario.map_err(|error| render(&error, Lang::En))
}

#[test]
fn conflicting_parameters_are_rejected_with_a_reason() {
    for (param, field, reason) in [
        (r#""read": 3"#, "read", "take the place of"),
        (r#""write": 3"#, "write", "take the place of"),
        (r#""nodes": 3"#, "nodes", "4"),
        (r#""replicas": 3"#, "replicas", "every key"),
        (r#""datacenters": 2"#, "datacenters", "one data center"),
        (
            r#""replica_selection": "random""#,
            "replica_selection",
            "all replicas",
        ),
        (r#""read_quorums": "1 or""#, "read_quorums", "Column 5"),
    ] {
        let error = parse(&format!("{ROWS}, {param}"), "").unwrap_err();
        assert!(
            error.contains(&format!("/params/{field}")) && error.contains(reason),
            "{error}"
        );
    }
    let error = parse(COLUMNS, "").unwrap_err();
    assert!(error.contains("need write quorums"), "{error}");
    let error = parse(ROWS, r#", "disabled_rules": ["write_quorum_minus_one"]"#).unwrap_err();
    assert!(error.contains("no size W"), "{error}");
}

#[test]
fn expression_is_limited_only_by_its_own_length() {
    let of_length = |length| parse(&format!(r#""write_quorums": "{:>length$}""#, "1 or 2"), "");
    let scenario = of_length(1_000).unwrap();
    assert_eq!(
        permalink::decode(&permalink::encode(&scenario)).unwrap(),
        scenario
    );
    let error = of_length(1_001).unwrap_err();
    assert!(error.contains("Column 1001"), "{error}");
}

#[test]
fn only_reads_that_can_miss_writes_are_unsafe() {
    let unsafe_settings = |params: &str| {
        let scenario = parse(params, "").unwrap();
        assert_eq!(
            permalink::decode(&permalink::encode(&scenario)).unwrap(),
            scenario
        );
        protocol_info(&scenario).unwrap().unsafe_settings.len()
    };
    assert_eq!(unsafe_settings(&format!("{ROWS}, {COLUMNS}")), 0);
    assert_eq!(unsafe_settings(ROWS), 1);
}

#[test]
fn search_finds_a_stale_read_only_if_reads_can_miss_writes() {
    let plan = r#", "clients": {"count": 2}, "plan": [
        {"at": "100ms", "action": {"request_once":
            {"client": "A", "node": 1, "command": {"write": {"key": "x", "value": 7}}}}},
        {"at": "900ms", "action": {"request_once":
            {"client": "B", "node": 3, "command": {"read": {"key": "x"}}}}}]"#;
    let search = |scenario: &Scenario| {
        run_search(&SearchJob {
            budgets: Budgets::NONE,
            workload: Workload::Planned { extra_requests: 0 },
            max_states: 1_000_000,
            ..SearchJob::for_scenario(scenario, Micros::ZERO).unwrap()
        })
    };
    // The two write quorums do not meet each other.
    let writes = r#""write_quorums": "1 or 2 and 3""#;
    let meeting = parse(
        &format!(r#"{writes}, "read_quorums": "1 and (2 or 3)""#),
        plan,
    )
    .unwrap();
    let (counterexamples, coverage) = search(&meeting);
    assert_eq!(counterexamples, []);
    assert!(coverage.is_exhaustive(0), "{coverage:?}");

    let disjoint = parse(writes, plan).unwrap();
    let (counterexamples, _) = search(&disjoint);
    assert_eq!(counterexamples[0].property, PropertyId::Linearizable);
    assert_replays(&disjoint, Micros::ZERO, &counterexamples[0]);
}

#[test]
fn diagnosis_finds_the_fewest_failures_that_block() {
    for (expression, tolerated) in [
        ("(1 or 4) and 3 of (1, 2, 3, 4, 5, 6, 7)", 1),
        ("2 of (2 of (1, 2, 3), 2 of (4, 5, 6), 2 of (7, 8, 9))", 3),
    ] {
        let scenario = parse(&format!(r#""write_quorums": "{expression}""#), "").unwrap();
        let mut run = open(&scenario).unwrap();
        run.advance_to(millis(100));
        assert_eq!(diagnose(&run).tolerated_failures, tolerated, "{expression}");
    }
}
