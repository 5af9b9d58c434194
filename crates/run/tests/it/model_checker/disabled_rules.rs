//! Tests that the model checker finds shortest counterexamples when a rule of the vote protocol is
//! disabled, and none otherwise.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_check::cluster::scenario::{self, usual_budgets};
use quorate_check::model_checker::search::{Explorer, Limits, Order};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocols::PropertyId;
use quorate_protocols::params::ParamValue;
use quorate_run::protocol_of;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::{Scenario, catalog};

/// Returns a scenario in which each client sends a write to a different node.
pub fn vote(mode: &str, nodes: u32, clients: u8, broken_rules: &[&str]) -> Scenario {
    let mut scenario = catalog::vote(mode, nodes);
    scenario.broken_rules = broken_rules.iter().map(|&rule| rule.to_owned()).collect();
    scenario.clients.count = clients;
    scenario.plan = (0..clients)
        .map(|client| Intervention {
            at: Micros::from_millis(10),
            action: Action::Request {
                client: ClientId(client),
                node: Some(NodeId(client * nodes as u8 / clients)),
                command: Command::Write {
                    key: Key(0),
                    value: u32::from(client) + 1,
                },
            },
        })
        .collect();
    scenario
}

/// Searches to `depth`. Returns each violated property with the length of its counterexample, and
/// whether the search was exhaustive.
fn found(scenario: &Scenario, budgets: Budgets, depth: u32) -> (Vec<(PropertyId, usize)>, bool) {
    let protocol = protocol_of(scenario).expect("the scenario is valid");
    let model = scenario::model(protocol, scenario, budgets);
    let limits = Limits {
        depth,
        ..Limits::NONE
    };
    let mut explorer = Explorer::new(model, Order::Breadth, limits);
    let complete = explorer.run(u64::MAX).complete;
    let findings = explorer.findings().to_vec();
    let steps = findings.into_iter().map(|finding| {
        let way = finding.state.map(|state| explorer.way_to(state));
        (finding.promise, way.map_or(0, |way| way.len()))
    });
    (steps.collect(), complete)
}

fn check(mode: &str, nodes: u32, rule: &str, expected: &[(PropertyId, usize)]) {
    let deepest = expected.iter().map(|(_, steps)| *steps).max();
    let depth = deepest.expect("`expected` is not empty") as u32 + 1;
    let broken = vote(mode, nodes, 2, &[rule]);
    assert_eq!(found(&broken, usual_budgets(), depth).0, expected);
    let sound = vote(mode, nodes, 2, &[]);
    assert_eq!(found(&sound, usual_budgets(), depth).0, []);
}

#[test]
fn counting_only_those_who_replied_is_found_out() {
    let expected = [(PropertyId::Survival, 2), (PropertyId::Agreement, 4)];
    check("leaderless", 4, "count_replies_only", &expected);
}

#[test]
fn forgetting_votes_is_found_out() {
    check(
        "coordinator",
        3,
        "forget_on_restart",
        &[(PropertyId::Survival, 5)],
    );
}

#[test]
fn believing_leaders_is_found_out() {
    check(
        "coordinator",
        3,
        "believe_leaders",
        &[(PropertyId::Survival, 5)],
    );
}

/// The bug needs a restart. Without one in the budget, the search finds nothing and reports that
/// budget as exhausted.
#[test]
fn too_small_a_budget_is_said_to_be_too_small() {
    let scenario = vote("leaderless", 3, 1, &["forget_on_restart"]);
    let none = Budgets::NONE.with(Cost::Kill, 1);
    let protocol = protocol_of(&scenario).expect("the scenario is valid");
    let model = scenario::model(protocol, &scenario, none);
    let mut explorer = Explorer::new(model, Order::Breadth, Limits::NONE);
    let progress = explorer.run(u64::MAX);
    assert!(progress.complete && explorer.findings().is_empty());
    let ran_out: Vec<Cost> = explorer.model().ran_out().collect();
    assert!(ran_out.contains(&Cost::Restart), "{ran_out:?}");
    let (findings, _) = found(&scenario, none.with(Cost::Restart, 1), u32::MAX);
    assert_eq!(findings, [(PropertyId::Survival, 5)]);
}

/// A unanimous vote stalls when one node crashes. That is not a liveness violation, because no
/// quorum is left.
#[test]
fn what_too_few_cannot_answer_breaks_nothing() {
    let budgets = Budgets::NONE.with(Cost::Kill, 1);
    let mut scenario = vote("leaderless", 3, 1, &[]);
    assert_eq!(found(&scenario, budgets, u32::MAX), (vec![], true));
    let all = ParamValue::Word("all".to_owned());
    scenario.params.insert("threshold".to_owned(), all);
    assert_eq!(found(&scenario, budgets, u32::MAX), (vec![], true));
}
