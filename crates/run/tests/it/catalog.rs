//! Tests that the bundled scenarios meet the expectations in their files, and that those with
//! disabled rules are safe once the rules are enabled.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Endpoint, Micros, NodeId};
use quorate_protocol_api::PropertyId;
use quorate_run::{PropertyStatus, Run, open};
use quorate_sim::scenario::{Scenario, parse};
use quorate_test_support::{all_scenarios, list_repo_dir};
use quorate_view::diagram::{MarkerKind, timeline};
use quorate_view::expect::check_expectations;
use quorate_view::stage::cluster_view;
use quorate_view::status::{StatusKind, diagnosed_status};

/// A time by which every bundled scenario has finished.
const END: Micros = Micros::from_millis(12_000);

fn run_to_end(scenario: &Scenario) -> Run {
    let mut run = open(scenario).expect("the scenario is valid");
    run.advance_to(END);
    run
}

/// Returns the properties that are currently violated.
fn violated_properties(run: &Run) -> Vec<PropertyId> {
    let properties = run.properties().into_iter();
    properties
        .filter(|state| state.status == PropertyStatus::Violated)
        .map(|state| state.property.id)
        .collect()
}

#[test]
fn bundled_scenarios_meet_their_expectations() {
    let mut violations = 0;
    for entry in all_scenarios() {
        let file = entry.file();
        let scenario = file.scenario();
        let mut run = open(&scenario).expect("the scenario is valid");
        let expect = file.expect.expect("the file has expectations");
        let unmet = check_expectations(&mut run, &expect);
        assert!(unmet.is_empty(), "{}: {unmet:?}", entry.id);
        let violated = violated_properties(&run);
        violations += violated.len();
        if scenario.disabled_rules.is_empty() {
            continue;
        }
        let info = run.protocol_info();
        let is_disabled = |id: &str| {
            scenario
                .disabled_rules
                .iter()
                .any(|disabled| disabled == id)
        };
        let rules = info.rules.iter().filter(|rule| is_disabled(rule.id));
        let may_violate: Vec<_> = rules
            .flat_map(|rule| rule.violates.iter().copied())
            .collect();
        assert!(
            !violated.is_empty(),
            "{}: disabling the rule violates nothing",
            entry.id
        );
        assert!(
            violated
                .iter()
                .all(|property| may_violate.contains(property)),
            "{}: {violated:?}",
            entry.id
        );
    }
    assert!(violations >= 4, "too few scenarios violate a property");
}

#[test]
fn regression_scenarios_meet_their_expectations() {
    for path in list_repo_dir("crates/run/tests/fixtures/scenarios") {
        let bytes = std::fs::read(&path).expect("the file is readable");
        let file = parse::scenario_file(&bytes).expect("the file parses");
        let mut run = open(&file.scenario()).expect("the scenario is valid");
        let expect = file.expect.expect("the file has expectations");
        let unmet = check_expectations(&mut run, &expect);
        assert!(unmet.is_empty(), "{}: {unmet:?}", path.display());
    }
}

/// Shows that the disabled rule is the cause of each violation.
#[test]
fn enabling_all_rules_removes_violations() {
    let scenarios = all_scenarios()
        .iter()
        .map(|entry| (entry.id, entry.scenario()));
    for (id, scenario) in scenarios
        .into_iter()
        .filter(|(_, scenario)| !scenario.disabled_rules.is_empty())
    {
        let scenario = Scenario {
            disabled_rules: Vec::new(),
            ..scenario
        };
        let run = run_to_end(&scenario);
        assert_eq!(violated_properties(&run), [], "{id}");
        let answered = run.history(9).iter().any(|op| op.answered.is_some());
        let blocked = diagnosed_status(&run).kind() == StatusKind::Blocked;
        assert!(
            answered || blocked,
            "{id}: neither answered nor reported as blocked"
        );
    }
}

#[test]
fn tied_vote_is_retried_until_both_writes_commit() {
    let entry = all_scenarios()
        .iter()
        .find(|entry| entry.id == "vote-even-split")
        .expect("the scenario exists");
    let mut run = run_to_end(&entry.scenario());
    let markers = timeline(&run, Micros::ZERO, END).markers;
    let gave_up = markers
        .iter()
        .filter(|marker| marker.kind == MarkerKind::GaveUp);
    let first = gave_up
        .clone()
        .next()
        .expect("a proposer abandons the slot")
        .position;
    for proposer in [0, 2] {
        let endpoint = Some(Endpoint::Node(NodeId(proposer)));
        let abandoned = gave_up.clone().any(|marker| marker.endpoint == endpoint);
        assert!(abandoned, "both proposers abandon the slot after a 2-2 tie");
    }
    assert!(run.history(9).iter().all(|op| op.answered.is_some()));
    run.seek_to_step(first.step);
    let view = cluster_view(&run);
    let captions = view.nodes.iter().map(|node| node.view.caption.as_ref());
    let texts: Vec<_> = captions
        .flatten()
        .map(|message| render(message, Lang::En))
        .collect();
    for value in [4, 7] {
        let voted = format!("voted x = {value}");
        let votes = texts.iter().filter(|caption| **caption == voted);
        assert_eq!(votes.count(), 2, "{texts:?}");
    }
}

/// The caption below a node shows both the winning version and the concurrent version that lost.
#[test]
fn caption_shows_concurrent_versions() {
    let entry = all_scenarios()
        .iter()
        .find(|entry| entry.id == "register-sloppy-quorum");
    let run = run_to_end(&entry.expect("the scenario exists").scenario());
    let view = cluster_view(&run);
    let captions = view.nodes.iter().map(|node| node.view.caption.as_ref());
    let texts = captions.map(|caption| caption.map(|message| render(message, Lang::En)));
    let expected = [
        Some("x = 7 (v1, via node 4, sibling 4)"),
        Some("x = 7 (v1, via node 4, sibling 4)"),
        Some("x = 4 (v1, via node 1)"),
        None,
        None,
    ];
    assert_eq!(
        texts.collect::<Vec<_>>(),
        expected.map(|text| text.map(str::to_owned))
    );
}

/// A scenario marked as a known failure violates a property or stalls a request. No other scenario
/// violates a property that the protocol claims to satisfy.
#[test]
fn known_failure_flag_matches_behavior() {
    for entry in all_scenarios() {
        let file = entry.file();
        let mut run = open(&file.scenario()).expect("the scenario is valid");
        let until = file.expect.expect("the file has expectations").until;
        run.advance_to(until);
        let stall_threshold = Micros::from_millis(1_000);
        let stalls = run.history(100).iter().any(|op| match op.answered {
            Some((at, _)) => at > op.invoked_at.saturating_add(stall_threshold),
            None => true,
        });
        // Includes violations of properties that the protocol does not guarantee.
        let has_violation = run
            .properties()
            .iter()
            .any(|state| state.violated_at.is_some());
        if file.known_failure {
            assert!(has_violation || stalls, "{} does not fail", entry.id);
        } else {
            assert_eq!(violated_properties(&run), [], "{} fails", entry.id);
        }
    }
}

#[test]
fn bundled_scenarios_have_no_warnings() {
    for entry in all_scenarios() {
        let file = serde_json::to_vec(&entry.file()).expect("a scenario file is serializable");
        assert_eq!(
            quorate_sim::scenario::parse::lint(&file),
            [],
            "{}",
            entry.id
        );
    }
}
