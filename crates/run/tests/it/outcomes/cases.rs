//! Runs whose verdicts are easy to get wrong.

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scenario::build_model;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::PropertyId;
use quorate_run::search::{Exclusion, SearchOutcome};
use quorate_run::sweep::{Sweep, SweepSummary};
use quorate_run::{PropertyState, PropertyStatus, Run, WriteFate, build_protocol, catalog};
use quorate_sim::action::{Action, LinkOverride, TimedAction};
use quorate_sim::byzantine::default_twin_peers;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::{Scenario, parse};
use quorate_test_support::{
    fixture_scenario, millis, open_scenario, read_repo_file, scenario_with,
};
use quorate_view::expect::check_expectations;

fn case(name: &str) -> ScenarioFile {
    let text = read_repo_file(format!("crates/run/tests/fixtures/verdicts/{name}.json"));
    parse::scenario_file(text.as_bytes()).expect("the file is valid")
}

/// Checks the expectations of a case, and returns its run at their end.
fn check(name: &str) -> Run {
    let file = case(name);
    let mut run = open_scenario(&file.scenario());
    let expect = file.expect.expect("the file has expectations");
    let unmet = check_expectations(&mut run, &expect);
    let unmet: Vec<String> = unmet.iter().map(|it| render(it, Lang::En)).collect();
    assert!(unmet.is_empty(), "{name}: {unmet:#?}");
    run
}

fn run_until(scenario: &Scenario, ms: u64) -> Run {
    let mut run = open_scenario(scenario);
    run.advance_to(millis(ms));
    run
}

pub(super) fn property(run: &Run, id: PropertyId) -> PropertyState {
    let mut states = run.properties().into_iter();
    let state = states.find(|state| state.property.id == id);
    state.expect("the protocol lists the property")
}

fn reason(run: &Run, id: PropertyId) -> String {
    render(&property(run, id).reason, Lang::En).replace('\u{a0}', " ")
}

fn fates(run: &Run) -> Vec<WriteFate> {
    run.requests().filter_map(|it| it.write_fate()).collect()
}

/// Returns a case with one more action, at time zero.
fn case_with(name: &str, action: Action) -> Scenario {
    let mut scenario = case(name).scenario();
    let at = Micros::ZERO;
    scenario.schedule.insert(0, TimedAction { at, action });
    scenario
}

fn degrade(a: u8, b: u8, slow_percent: Option<u32>, loss_permille: Option<u16>) -> Action {
    Action::Degrade {
        a: NodeId(a).into(),
        b: NodeId(b).into(),
        settings: LinkOverride {
            slow_percent,
            loss_permille,
        },
    }
}

#[test]
fn later_broadcast_does_not_hide_a_violation_of_totality() {
    assert_eq!(
        reason(&check("totality-masked"), PropertyId::ReplicasConverge),
        "Nodes 2 and 4 have delivered x = 4 in broadcast 1 of node 1, but node 3 has not."
    );
}

#[test]
fn crashed_sender_does_not_excuse_a_violation_of_totality() {
    check("totality-sender-crash");
}

#[test]
fn slow_link_postpones_the_deadline_of_totality() {
    let scenario = case_with("totality-sender-crash", degrade(1, 3, Some(200), None));
    let status = |ms| property(&run_until(&scenario, ms), PropertyId::ReplicasConverge).status;
    assert_eq!(status(60_000), PropertyStatus::Pending);
    assert_eq!(status(61_000), PropertyStatus::Violated);
}

#[test]
fn slow_network_postpones_the_deadline_of_totality() {
    check("totality-slow-network");
}

#[test]
fn violation_of_totality_names_the_lost_disks() {
    let reason = reason(&check("totality-lost-disks"), PropertyId::ReplicasConverge);
    assert!(reason.contains("1, 3 and 4 lost their disks"), "{reason}");
}

#[test]
fn model_checker_judges_totality_like_the_run() {
    for (name, from_ms) in [("totality-masked", 40_000), ("totality-sender-crash", 400)] {
        for has_all_rules in [false, true] {
            let mut scenario = case(name).scenario();
            if has_all_rules {
                scenario.disabled_rules.clear();
            }
            let protocol = build_protocol(&scenario).expect("the scenario is valid");
            let properties = [PropertyId::ReplicasConverge];
            let from = Some(millis(from_ms));
            let model = build_model(protocol, &scenario, Budgets::NONE, &properties, from);
            let limits = Limits {
                states: 2_000,
                ..Limits::NONE
            };
            let model = model.expect("totality can be checked");
            let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, limits);
            checker.run(u64::MAX);
            assert_eq!(checker.violations().is_empty(), has_all_rules, "{name}");
        }
    }
}

#[test]
fn write_that_only_a_crashed_leader_has_violates_durability() {
    let run = check("kafka-lost");
    assert_eq!(fates(&run), [WriteFate::Committed, WriteFate::Lost]);
    let state = property(&run, PropertyId::DecisionDurability);
    assert_eq!(state.status, PropertyStatus::Violated);
    let lost = run.last_lost_write().and_then(|id| run.fate(id));
    assert_eq!(
        state.violated_at.map(|position| position.at),
        lost.map(|write| write.since)
    );
}

#[test]
fn unclean_election_violates_durability_before_the_old_leader_returns() {
    let scenario = catalog::by_id("kafka-unclean-election").expect("the scenario exists");
    let state = property(
        &run_until(&scenario, 111_900),
        PropertyId::DecisionDurability,
    );
    assert_eq!(state.status, PropertyStatus::Violated);
}

#[test]
fn sweep_counts_a_lost_write_as_a_violation() {
    let sweep = Sweep::new(case("kafka-lost").scenario(), millis(10_000));
    let result = sweep.run(7).expect("the scenario is valid");
    assert_eq!(SweepSummary::of([&result]).violating_runs, 1);
}

#[test]
fn search_says_that_it_does_not_follow_lost_writes() {
    let outcome = SearchOutcome {
        from: None,
        budgets: Budgets::NONE,
        unchecked: &[],
        refuted: &[],
    };
    // Only node 1 knew that the write had committed, so the four votes for it are of no use.
    let scenario = fixture_scenario("vote-decision-on-erased-disk");
    let missed = outcome.missed_violations(&scenario);
    let mut missed = missed.iter();
    let durability = missed.find(|it| it.property == PropertyId::DecisionDurability);
    let exclusions = &durability.expect("the run loses a write").exclusions;
    assert_eq!(exclusions[..], [Exclusion::LostWrite]);
}

#[test]
fn request_that_becomes_two_jobs_violates_at_most_once() {
    let reason = reason(&check("queue-twice"), PropertyId::AtMostOnceEffect);
    assert!(reason.contains("two jobs"), "{reason}");
}

#[test]
fn job_that_a_consumer_sends_twice_is_not_called_redelivered() {
    assert_eq!(
        reason(&check("queue-resent-effect"), PropertyId::AtMostOnceEffect),
        "The store applied x = 7 twice: the same job reached it twice, and it did not check the id."
    );
}

#[test]
fn write_is_not_lost_while_its_value_is_stored_for_another_request() {
    let mut run = check("paxos-same-value-survives");
    assert_eq!(fates(&run), [WriteFate::Committed; 2]);
    for node in [0, 2, 3].map(NodeId) {
        run.act(Action::LoseDisk(node)).expect("the action applies");
    }
    assert_eq!(fates(&run), [WriteFate::Lost; 2]);
}

#[test]
fn write_is_not_lost_to_one_that_has_timed_out() {
    assert_eq!(fates(&check("abd-lost")), [WriteFate::Committed; 2]);
}

#[test]
fn write_is_not_lost_to_a_later_one_of_a_byzantine_coordinator() {
    let one_round = [("read_before_write", "no"), ("write_back", "no")];
    let mut scenario = scenario_with("register", &[&one_round[..], &[("nodes", "3")]].concat());
    scenario.schedule.clear();
    let mut run = open_scenario(&scenario);
    let node = NodeId(0);
    let write = |value| Action::Request {
        client: ClientId(0),
        node: Some(node),
        command: Command::Write { key: Key(0), value },
        replicas: None,
    };
    let to = default_twin_peers(node, 3, 1);
    for (second, action) in (1..).zip([write(1), Action::Equivocate { node, to }, write(2)]) {
        run.act(action).expect("the action applies");
        run.advance_to(millis(second * 1_000));
    }
    assert_eq!(run.local_value(NodeId(1), Key(0)), Some(2));
    assert_eq!(fates(&run)[0], WriteFate::Committed);
}

#[test]
fn reverted_payment_is_not_lost_while_it_can_be_mined_again() {
    let run = check("payment-reverted");
    assert_eq!(run.cursor().fates.first_loss(), None);
    let payment = run.requests().find_map(|request| request.fate);
    assert!(payment.is_some_and(|payment| payment.was_reverted));
}

#[test]
fn missed_deadline_on_a_lossy_network_is_no_violation() {
    let reason = reason(&check("raft-lossy"), PropertyId::RequestsAnswered);
    assert!(reason.contains("at random"), "{reason}");

    let scenario = case_with("totality-sender-crash", degrade(1, 3, None, Some(10)));
    let state = property(&run_until(&scenario, 60_000), PropertyId::ReplicasConverge);
    assert_eq!(state.status, PropertyStatus::Pending);
}

#[test]
fn timed_out_write_may_follow_its_clients_later_operations() {
    check("sequential-flips");
}

#[test]
fn long_history_is_not_called_concurrent() {
    let id = PropertyId::SequentiallyConsistent;
    let mut run = check("sequential-long");
    assert!(
        reason(&run, id).contains("too long"),
        "{}",
        reason(&run, id)
    );
    run.seek_to_time(millis(10_000));
    assert!(reason(&run, id).starts_with("Not violated so far"));
}

#[test]
fn raft_with_stale_reads_lists_linearizability_as_not_guaranteed() {
    check("raft-stale-reads");
}

#[test]
fn write_that_is_discarded_before_its_retry_is_not_lost() {
    assert_eq!(fates(&check("zab-false-lost")), [WriteFate::Committed]);
}
