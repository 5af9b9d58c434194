//! Tests that the model checker finds shortest counterexamples when a rule of the vote protocol is
//! disabled, and none otherwise.

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scenario::{self, default_budgets};
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::params::ParamValue;
use quorate_run::{build_protocol, catalog};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;

/// Returns a scenario in which each client sends a write to a different node.
pub fn vote_scenario(mode: &str, nodes: u32, clients: u8, disabled_rules: &[&str]) -> Scenario {
    let mut scenario = catalog::vote(mode, nodes);
    scenario.disabled_rules = disabled_rules.iter().map(|&rule| rule.to_owned()).collect();
    scenario.clients.count = clients;
    scenario.schedule = (0..clients)
        .map(|client| TimedAction {
            at: Micros::from_millis(10),
            action: Action::Request {
                client: ClientId(client),
                node: Some(NodeId(client * nodes as u8 / clients)),
                command: Command::Write {
                    key: Key(0),
                    value: u32::from(client) + 1,
                },
                replicas: None,
            },
        })
        .collect();
    scenario
}

/// Searches to `depth`. Returns each violated property with the length of its counterexample, and
/// whether the search was exhaustive.
fn find_violations(
    scenario: &Scenario,
    budgets: Budgets,
    depth: u32,
) -> (Vec<(PropertyId, usize)>, bool) {
    let protocol = build_protocol(scenario).expect("the scenario is valid");
    let model = scenario::model(protocol, scenario, budgets);
    let limits = Limits {
        depth,
        ..Limits::NONE
    };
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, limits);
    let complete = checker.run(u64::MAX).complete;
    let counterexamples = checker.violations().to_vec();
    let steps = counterexamples.into_iter().map(|counterexample| {
        let trace = counterexample.state.map(|state| checker.trace_to(state));
        (
            counterexample.property,
            trace.map_or(0, |trace| trace.len()),
        )
    });
    (steps.collect(), complete)
}

/// Where linearizability is checked, a client's invocation is a step of its own.
fn check(mode: &str, nodes: u32, rule: &str, expected: &[(PropertyId, usize)]) {
    let deepest = expected.iter().map(|(_, steps)| *steps).max();
    let depth = deepest.expect("`expected` is not empty") as u32 + 1;
    let buggy = vote_scenario(mode, nodes, 2, &[rule]);
    assert_eq!(
        find_violations(&buggy, default_budgets(), depth).0,
        expected
    );
    let correct = vote_scenario(mode, nodes, 2, &[]);
    assert_eq!(find_violations(&correct, default_budgets(), depth).0, []);
}

#[test]
fn count_replies_only_has_counterexamples() {
    let expected = [
        (PropertyId::DecisionDurability, 2),
        (PropertyId::Agreement, 4),
    ];
    check("leaderless", 4, "count_replies_only", &expected);
}

#[test]
fn forget_on_restart_has_counterexample() {
    check(
        "coordinator",
        3,
        "forget_on_restart",
        &[(PropertyId::DecisionDurability, 6)],
    );
}

#[test]
fn believe_leaders_has_counterexample() {
    check(
        "coordinator",
        3,
        "unelected_leader",
        &[(PropertyId::DecisionDurability, 6)],
    );
}

/// The bug needs a restart. Without one in the budget, the search finds nothing and reports that
/// budget as exhausted.
#[test]
fn insufficient_budget_is_reported() {
    let scenario = vote_scenario("leaderless", 3, 1, &["forget_on_restart"]);
    let no_restart = Budgets::NONE.with(BudgetKind::Kill, 1);
    let protocol = build_protocol(&scenario).expect("the scenario is valid");
    let model = scenario::model(protocol, &scenario, no_restart);
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, Limits::NONE);
    let stats = checker.run(u64::MAX);
    assert!(stats.complete && checker.violations().is_empty());
    let exhausted: Vec<BudgetKind> = checker.model().exhausted_budgets().collect();
    assert!(exhausted.contains(&BudgetKind::Restart), "{exhausted:?}");
    let (counterexamples, _) =
        find_violations(&scenario, no_restart.with(BudgetKind::Restart, 1), u32::MAX);
    assert_eq!(counterexamples, [(PropertyId::DecisionDurability, 5)]);
}

/// A unanimous vote stalls when one node crashes. That is not a liveness violation, because no
/// quorum is left.
#[test]
fn stalling_without_quorum_is_not_a_violation() {
    let budgets = Budgets::NONE.with(BudgetKind::Kill, 1);
    let mut scenario = vote_scenario("leaderless", 3, 1, &[]);
    assert_eq!(
        find_violations(&scenario, budgets, u32::MAX),
        (vec![], true)
    );
    let unanimous = ParamValue::Text("all".to_owned());
    scenario.params.insert("threshold".to_owned(), unanimous);
    assert_eq!(
        find_violations(&scenario, budgets, u32::MAX),
        (vec![], true)
    );
}
