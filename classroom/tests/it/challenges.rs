//! Tests that a built-in challenge accepts only what its text asks for. The reference solutions are
//! verified with the rest of each lesson.

use quorate_classroom::lesson::exercise::challenge::{ActionCategory, ChallengeStatus};
use quorate_classroom::lesson::{self, Challenge};
use quorate_core::ids::NodeId;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::params::ParamValue;
use quorate_run::search::SearchJob;
use quorate_run::{Deadline, find_no_ops, open};
use quorate_sim::action::TimedAction;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_test_support::search::run_search;
use quorate_test_support::{install_python, millis};
use serde_json::{Value, json};

use crate::lessons::find_lesson;

fn find_challenge(lesson: &str, index: usize) -> Challenge {
    let lesson = find_lesson(lesson);
    let challenge = lesson.challenges().nth(index);
    challenge.expect("the lesson has this challenge").clone()
}

fn write(client: &str, node: u8, value: u32) -> Value {
    let command = json!({"write": {"key": "x", "value": value}});
    json!({"request": {"client": client, "node": node, "command": command}})
}

fn read(client: &str, node: u8) -> Value {
    json!({"request": {"client": client, "node": node, "command": {"read": {"key": "x"}}}})
}

/// Plays `actions`, each with its time in milliseconds, and returns the first verdict up to `until_ms`.
fn grade(challenge: &Challenge, actions: &[(u64, Value)], until_ms: u64) -> ChallengeStatus {
    let mut scenario = challenge.scenario.clone();
    for (at_ms, action) in actions {
        scenario.schedule.push(TimedAction {
            at: millis(*at_ms),
            action: serde_json::from_value(action.clone()).expect("the action is valid"),
        });
    }
    scenario.schedule.sort_by_key(|timed| timed.at);
    let mut run = open(&scenario).expect("the scenario is valid");
    let skipped = find_no_ops(&ScenarioFile::from_scenario(scenario), Deadline::NEVER);
    assert_eq!(skipped, []);
    run.advance_to(millis(until_ms));
    challenge.evaluate(&run)
}

#[track_caller]
fn assert_unsolved(challenge: &Challenge, actions: &[(u64, Value)], until_ms: u64) {
    let verdict = grade(challenge, actions, until_ms);
    assert_eq!(verdict, ChallengeStatus::Unsolved);
}

#[test]
fn write_in_the_minority_does_not_block_the_cluster() {
    let actions = [(500, json!({"isolate": 1})), (600, write("A", 1, 5))];
    assert_unsolved(&find_challenge("even-cluster-sizes", 1), &actions, 1_500);
}

#[test]
fn retry_does_not_count_as_surviving_the_coordinator() {
    let challenge = find_challenge("coordinator-failure", 0);
    // With its jitter, the timeout of A expires at 68 s.
    let early_kill = (620, json!({"kill": 1}));
    let by_the_client = [early_kill.clone()];
    assert_unsolved(&challenge, &by_the_client, 70_000);
    let by_the_user = [early_kill, (3_000, write("A", 2, 7))];
    assert_unsolved(&challenge, &by_the_user, 70_000);
}

#[test]
fn proposal_that_lacks_a_majority_has_still_been_received() {
    // Node 4 is elected at 1,654 ms, and proposes x = 7 again.
    let kills = [(650, 1), (1_670, 2), (1_670, 3)];
    let kills = kills.map(|(at_ms, node)| (at_ms, json!({"kill": node})));
    assert_unsolved(&find_challenge("coordinator-failure", 1), &kills, 4_200);
}

#[test]
fn new_then_old_read_needs_the_named_clients() {
    let cut = json!({"cut": {"from": {"node": 1}, "to": {"node": 3}, "both": true}});
    let actions = [
        (775, json!({"isolate": 1})),
        (900, json!("heal_all")),
        (950, read("C", 1)),
        (1_250, cut),
        (1_300, read("B", 3)),
    ];
    assert_unsolved(&find_challenge("linearizability", 0), &actions, 2_500);
}

#[test]
fn reelection_is_not_a_change_of_leader() {
    let actions = [
        (700, json!({"isolate": 5})),
        (800, write("A", 1, 5)),
        (3_000, json!("heal_all")),
    ];
    assert_unsolved(&find_challenge("leader-election", 0), &actions, 6_000);
}

#[test]
fn catching_up_after_many_writes_overwrites_no_entry() {
    let mut actions = vec![(700, json!({"kill": 5}))];
    actions.extend((5..75).map(|value| (800, write("A", 1, value))));
    actions.push((13_000, json!({"restart": 5})));
    assert_unsolved(&find_challenge("log-replication", 0), &actions, 14_000);
}

#[test]
fn unacknowledged_write_does_not_count_as_lost() {
    let cut = json!({"cut": {"from": {"node": 1}, "to": {"client": "A"}, "both": false}});
    let actions = [(950, json!({"isolate": 1})), (950, cut)];
    assert_unsolved(&find_challenge("async-replication", 0), &actions, 6_000);
}

#[test]
fn reversed_payment_must_be_that_of_the_named_client() {
    // A pays at node 1, and its payment is reversed instead of B's.
    let actions = [
        (5_100, json!({"partition": [1]})),
        (25_000, json!("heal_all")),
    ];
    assert_unsolved(&find_challenge("blockchains", 0), &actions, 30_000);
}

#[test]
fn second_byzantine_node_is_forbidden() {
    let equivocate = json!({"equivocate": {"node": 4, "to": [{"node": 3}]}});
    let challenge = find_challenge("byzantine-faults", 1);
    assert_eq!(
        grade(&challenge, &[(150, equivocate)], 1_000),
        ChallengeStatus::ForbiddenAction(ActionCategory::Byzantine)
    );
}

/// Majorities of three nodes are safe unless one of them lies.
#[test]
fn search_of_the_byzantine_challenge_has_a_byzantine_node() {
    let mut challenge = find_challenge("byzantine-faults", 1);
    let mut run = open(&challenge.scenario).expect("the scenario is valid");
    run.advance_to(challenge.start_time);
    let byzantine: Vec<_> = run.cursor().world.byzantine_nodes().iter().collect();
    assert_eq!(byzantine, [NodeId(1)]);

    challenge.scenario.set_param("nodes", ParamValue::Number(3));
    challenge.scenario.set_param("votes", ParamValue::Number(2));
    let job = SearchJob::automatic(&challenge.scenario, challenge.start_time);
    let (counterexamples, _) = run_search(&SearchJob {
        max_states: 10_000,
        check_liveness: false,
        ..job.expect("the scenario is valid")
    });
    let mut violated = counterexamples.iter().map(|found| found.property);
    assert!(violated.any(|property| property == PropertyId::Agreement));
}

/// Otherwise the search would confirm that a goal is impossible without having tried the tool.
#[test]
fn search_of_an_impossible_challenge_injects_the_allowed_node_faults() {
    install_python();
    let node_faults = [
        (ActionCategory::Crashes, BudgetKind::Kill),
        (ActionCategory::DiskLoss, BudgetKind::LoseDisk),
        (ActionCategory::Byzantine, BudgetKind::Byzantine),
    ];
    for lesson in lesson::all() {
        for challenge in lesson.challenges().filter(|it| it.is_impossible()) {
            let job = SearchJob::automatic(&challenge.scenario, challenge.start_time);
            let budgets = job.expect("the scenario is valid").budgets;
            for (tool, kind) in node_faults {
                let is_allowed = challenge.allowed_actions.contains(&tool);
                assert!(
                    !is_allowed || budgets.get(kind) > 0,
                    "{}: {tool:?}",
                    lesson.id
                );
            }
        }
    }
}
