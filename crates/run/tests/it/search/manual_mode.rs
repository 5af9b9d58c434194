//! Searches that start in manual mode.

use quorate_check::cluster::budgets::Budgets;
use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::PropertyId;
use quorate_run::search::{Counterexample, CounterexampleSearch, SearchJob, Workload};
use quorate_sim::action::{Action, LinkOverride, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_test_support::search::assert_replays;
use quorate_test_support::{fixture_scenario, millis};

use super::{from_catalog, job, two_writers};

fn in_manual_mode(mut scenario: Scenario) -> Scenario {
    let at = Micros::ZERO;
    let action = Action::Manual(true);
    scenario.schedule.insert(0, TimedAction { at, action });
    scenario
}

fn find(job: SearchJob, property: PropertyId) -> Counterexample {
    let mut search = CounterexampleSearch::new(job).expect("the job is valid");
    while !search.is_done() {
        let mut found = search.run_for(1_000).into_iter();
        if let Some(found) = found.find(|found| found.property == property) {
            return found;
        }
    }
    panic!("no counterexample to {property}");
}

/// Asserts that a counterexample can be played without changing the network, and returns its actions.
fn play(scenario: &Scenario, from: Micros, property: PropertyId) -> Vec<Action> {
    play_job(job(scenario, from), scenario, property)
}

fn play_job(job: SearchJob, scenario: &Scenario, property: PropertyId) -> Vec<Action> {
    let from = job.start_time;
    let found = find(job, property);
    assert_replays(scenario, from, &found);
    let schedule = found.schedule.expect("it was replayed").actions.into_iter();
    let actions: Vec<Action> = schedule.map(|entry| entry.action).collect();
    let changes_network = |it: &Action| matches!(it, Action::Delay { .. } | Action::Degrade { .. });
    assert!(!actions.iter().any(changes_network), "{actions:?}");
    actions
}

#[track_caller]
fn assert_performed_by_hand(actions: &[Action]) {
    let is_forced = |it: &Action| matches!(it, Action::Manual(_) | Action::DeliverNow(_));
    assert!(!actions.iter().any(is_forced), "{actions:?}");
}

#[test]
fn counterexample_delivers_message_that_was_waiting() {
    let mut scenario = fixture_scenario("raft-manual-forgotten-vote");
    let from = millis(6_500);
    let rest = scenario.schedule.extract_if(.., |entry| entry.at > from);
    let rest: Vec<Action> = rest.map(|entry| entry.action).collect();
    assert_eq!(play(&scenario, from, PropertyId::ElectionSafety), rest);
}

#[test]
fn counterexample_may_start_while_delivered_message_travels() {
    let scenario = fixture_scenario("raft-manual-forgotten-vote");
    assert_performed_by_hand(&play(&scenario, millis(7_010), PropertyId::ElectionSafety));
}

#[test]
fn counterexample_with_requests_is_performed_by_hand() {
    let rule = &["count_replies_only"];
    let scenario = in_manual_mode(two_writers("vote", 4, &[("mode", "leaderless")], rule));
    let property = PropertyId::DecisionDurability;
    assert_performed_by_hand(&play(&scenario, Micros::ZERO, property));
    let scenario = in_manual_mode(from_catalog("register-no-version-comparison"));
    assert_performed_by_hand(&play(&scenario, Micros::ZERO, PropertyId::Linearizable));
}

#[test]
fn counterexample_that_overtakes_on_ordered_link_is_played() {
    let mut scenario = in_manual_mode(from_catalog("register-no-version-comparison"));
    scenario.network.reorder = false;
    play(&scenario, Micros::ZERO, PropertyId::Linearizable);
}

fn job_without_faults(scenario: &Scenario) -> SearchJob {
    SearchJob {
        budgets: Budgets::NONE,
        workload: Workload::Planned { extra_requests: 0 },
        max_states: 400_000,
        ..job(scenario, millis(10))
    }
}

#[test]
fn counterexample_to_liveness_ends_manual_mode() {
    let scenario = in_manual_mode(from_catalog("broadcast-skip-ready"));
    let job = job_without_faults(&scenario);
    let actions = play_job(job, &scenario, PropertyId::ReplicasConverge);
    assert_eq!(actions.last(), Some(&Action::Manual(false)));
}

#[test]
fn counterexample_to_liveness_is_played_on_a_lossy_link_in_either_mode() {
    let mut scenario = from_catalog("broadcast-skip-ready");
    let action = Action::Degrade {
        a: NodeId(1).into(),
        b: NodeId(3).into(),
        settings: LinkOverride {
            slow_percent: None,
            loss_permille: Some(10),
        },
    };
    let at = Micros::ZERO;
    scenario.schedule.insert(0, TimedAction { at, action });
    for scenario in [in_manual_mode(scenario.clone()), scenario] {
        let found = find(job_without_faults(&scenario), PropertyId::ReplicasConverge);
        assert_replays(&scenario, millis(10), &found);
    }
}
