//! Tests of searches that start during a partition, after a write, or before the plan has added a
//! client.

use quorate_check::cluster::budgets::Budgets;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::params::ParamValue;
use quorate_run::search::{Counterexample, SearchJob, StopReason, Workload};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_test_support::search::{assert_replays, run_search};
use quorate_test_support::{fixture_scenario, millis};

use super::{from_catalog, job, two_writers};

/// Searches without faults or extra requests, and checks that the counterexample replays.
fn find(scenario: &Scenario, from: Micros, property: PropertyId) -> Counterexample {
    let (counterexamples, coverage) = run_search(&SearchJob {
        budgets: Budgets::NONE,
        workload: Workload::Planned { extra_requests: 0 },
        check_liveness: false,
        ..job(scenario, from)
    });
    let mut counterexamples = counterexamples.into_iter();
    let found = counterexamples.find(|found| found.property == property);
    let found = found.unwrap_or_else(|| panic!("no counterexample: {coverage:?}"));
    assert_replays(scenario, from, &found);
    found
}

fn heals(found: &Counterexample) -> bool {
    let mut actions = found.schedule.iter().flat_map(|schedule| &schedule.actions);
    actions.any(|entry| entry.action == Action::HealAll)
}

#[test]
fn search_heals_the_cuts_at_its_start() {
    let mut scenario = from_catalog("register-no-version-comparison");
    let found = find(&scenario, millis(800), PropertyId::Linearizable);
    assert!(heals(&found));
    // The search does not depend on the plan's own heal.
    let schedule = &mut scenario.schedule;
    schedule.retain(|entry| entry.action != Action::HealAll);
    find(&scenario, millis(800), PropertyId::Linearizable);
}

#[test]
fn counterexample_keeps_a_partition_that_it_does_not_cross() {
    let scenario = from_catalog("vote-half-quorum");
    let found = find(&scenario, millis(30), PropertyId::Agreement);
    assert!(!heals(&found), "{:?}", found.steps);
}

/// The counterexample takes 14 steps. With healed links, a million states reach only 12.
#[test]
#[ignore = "soak"]
fn healed_cluster_does_not_crowd_out_a_bug_of_the_partitioned_one() {
    let scenario = from_catalog("raft-early-membership-change");
    let from = millis(490);
    let (counterexamples, _) = run_search(&SearchJob {
        budgets: Budgets::NONE
            .with(BudgetKind::Timeout, 2)
            .with(BudgetKind::Admin, 1),
        workload: Workload::Planned { extra_requests: 0 },
        check_liveness: false,
        max_states: 150_000,
        ..job(&scenario, from)
    });
    let mut properties = counterexamples.iter().map(|found| found.property);
    assert!(properties.any(|id| id == PropertyId::DecisionDurability));
}

#[test]
fn pass_that_keeps_the_cuts_does_not_make_a_search_complete() {
    let mut scenario = two_writers("vote", 3, &[], &[]);
    let at = millis(100);
    let isolate = |node| TimedAction {
        at,
        action: Action::Isolate(NodeId(node)),
    };
    scenario.schedule.splice(..0, [isolate(0), isolate(1)]);
    let (_, coverage) = run_search(&SearchJob {
        budgets: Budgets::NONE,
        check_liveness: false,
        max_states: 200,
        ..job(&scenario, at)
    });
    let with_cuts = coverage.passes[1];
    assert_eq!(
        (with_cuts.case, with_cuts.stop_reason),
        (None, StopReason::AllStatesVisited)
    );
    assert!(!coverage.is_complete(), "{coverage:?}");
}

#[test]
fn counterexample_heals_the_links_that_its_clients_need() {
    let params = [
        ("mode", "leaderless"),
        ("threshold", "number"),
        ("votes", "1"),
    ];
    let mut scenario = two_writers("vote", 2, &[], &[]);
    for (name, value) in params {
        scenario.set_param(name, ParamValue::from_input(value));
    }
    let client = ClientId(1);
    let node = NodeId(0);
    let faults = [Action::Isolate(node), Action::PlaceClient { client, node }];
    let at = millis(100);
    let faults = faults.map(|action| TimedAction { at, action });
    scenario.schedule.splice(..0, faults);
    assert!(heals(&find(&scenario, at, PropertyId::Agreement)));
}

#[test]
fn search_includes_the_clients_that_the_plan_adds() {
    let scenario = fixture_scenario("register-added-client");
    for from in [0, 100, 200].map(millis) {
        find(&scenario, from, PropertyId::Linearizable);
    }
}

#[test]
fn added_clients_send_extra_requests_too() {
    let scenario = fixture_scenario("register-added-client");
    let (_, coverage) = run_search(&SearchJob {
        workload: Workload::Planned { extra_requests: 1 },
        max_states: 10,
        ..job(&scenario, millis(1_000))
    });
    let requests = coverage.cases[0].requests.iter();
    let clients: Vec<ClientId> = requests.map(|request| request.0).collect();
    assert_eq!(clients, [ClientId(0), ClientId(1)]);
}

/// The first write is complete by then, so no skew can give the second one a lower timestamp.
#[test]
fn clocks_do_not_go_back_when_a_search_continues_a_run() {
    let scenario = from_catalog("register-textbook-newest-wins");
    let (counterexamples, coverage) = run_search(&SearchJob {
        budgets: Budgets::NONE,
        workload: Workload::Planned { extra_requests: 0 },
        check_liveness: false,
        ..job(&scenario, millis(500))
    });
    assert_eq!(counterexamples, []);
    assert!(coverage.is_complete(), "{coverage:?}");
}

#[test]
fn counterexample_with_timestamps_replays_past_undelivered_writes() {
    let mut scenario = from_catalog("register-textbook-new-then-old");
    scenario.schedule.clear();
    let (counterexamples, _) = run_search(&SearchJob {
        max_states: 10_000,
        check_liveness: false,
        ..SearchJob::with_default_workload(&scenario).expect("the scenario is valid")
    });
    assert_replays(&scenario, Micros::ZERO, &counterexamples[0]);
}
