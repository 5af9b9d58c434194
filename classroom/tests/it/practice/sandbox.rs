//! Plays a node of a run that was not generated for practice.

use std::assert_matches;

use quorate_classroom::practice::{
    AnswerVerdict, Harm, MistakeOutcome, Question, find_consequence, is_playable, next_question,
};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::params::ParamValue;
use quorate_protocols::paxos::rules as paxos;
use quorate_protocols::raft::rules as raft;
use quorate_protocols::vote::rules as vote;
use quorate_run::{MessageId, catalog, open};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{Scenario, parse};
use quorate_test_support::{all_scenarios, read_repo_file, tier};
use quorate_view::facts::rules::message_rules;

use super::{assert_replays, open_at_question};

const YES: usize = 0;
const FIRST_NO: usize = 1;

/// Returns a three-node scenario with one write.
fn scenario(protocol: &str, mode: Option<&str>) -> Scenario {
    let mut scenario = catalog::default_for_protocol(protocol);
    scenario.set_param("nodes", ParamValue::Number(3));
    if let Some(mode) = mode {
        scenario.set_param("mode", ParamValue::Text(mode.to_owned()));
    }
    scenario
}

/// Answers all of a node's questions correctly, and returns them.
fn play(scenario: &Scenario, node: NodeId) -> Vec<Question> {
    const MAX_QUESTIONS: usize = 12;
    let mut run = open(scenario).expect("the scenario is valid");
    let mut questions = Vec::new();
    while let Some(question) = next_question(&run, node) {
        assert!(question.decision.at >= run.position().at);
        run.advance_to(question.arrives_at);
        questions.push(question);
        assert!(
            questions.len() <= MAX_QUESTIONS,
            "heartbeats are not skipped"
        );
    }
    questions
}

#[test]
fn every_variant_has_questions_whose_wrong_choices_replay() {
    let variants = [
        ("vote", Some("coordinator")),
        ("vote", Some("peer")),
        ("vote", Some("leaderless")),
        ("register", None),
        ("paxos", Some("single")),
        ("paxos", Some("multi")),
        ("raft", None),
    ];
    for (protocol, mode) in variants {
        let scenario = scenario(protocol, mode);
        assert!(is_playable(
            &open(&scenario).expect("the scenario is valid")
        ));
        let questions = play(&scenario, NodeId(1));
        assert!(!questions.is_empty(), "{protocol} {mode:?}");
        for question in &questions {
            assert_eq!(Question::new(&question.decision).as_ref(), Some(question));
        }
        let first = &questions[0];
        let wrong = first
            .choices
            .iter()
            .position(|c| c.verdict == AnswerVerdict::Wrong);
        let consequence = find_consequence(&first.decision, wrong.expect("a choice is wrong"));
        assert_replays(&first.decision, &consequence.expect("the choice is wrong"));
    }
}

#[test]
fn protocols_without_overrides_are_not_playable() {
    for protocol in ["pbft", "zab"] {
        let run = open(&catalog::default_for_protocol(protocol)).expect("the scenario is valid");
        assert!(!is_playable(&run));
        assert_eq!(next_question(&run, NodeId(1)), None);
    }
}

#[test]
fn simultaneous_arrivals_are_asked_of_every_recipient() {
    let mut scenario = scenario("vote", None);
    scenario.network.delay = Delay::Fixed(Micros::from_millis(50));
    for backup in [NodeId(1), NodeId(2)] {
        let questions = play(&scenario, backup);
        assert_eq!(questions[0].decision.point, vote::ACCEPT_PROPOSAL);
        assert!(questions[0].decision.at < questions[0].arrives_at);
    }
}

#[test]
fn early_commit_loses_the_write_even_if_a_node_must_be_restarted() {
    let mut scenario = scenario("vote", None);
    let at = Micros::from_millis(10);
    let action = Action::Kill(NodeId(2));
    scenario.schedule.insert(0, TimedAction { at, action });
    let question = &play(&scenario, NodeId(0))[0];
    assert_eq!(question.decision.point, vote::COMMIT);
    let consequence = find_consequence(&question.decision, YES).expect("the choice is wrong");
    assert_matches!(
        consequence.harm(),
        Some(Harm::LostWrite { .. }),
        "{consequence:?}"
    );
    assert_replays(&question.decision, &consequence);
}

#[test]
fn vote_during_a_lease_causes_a_stale_read() {
    let mut scenario = scenario("raft", None);
    scenario.set_param("reads", ParamValue::Text("lease".to_owned()));
    // The default lease ends before a successor can acknowledge a write.
    scenario.set_param("timeout_ms", ParamValue::Number(1_500));
    // A leader has been elected by then. Cutting one of its links makes that follower campaign.
    let at = Micros::from_millis(20_000);
    let wrong_vote = (0..3).find_map(|voter| {
        let [from, to] = [1, 2].map(|offset| NodeId((voter + offset) % 3).into());
        let action = Action::Cut {
            from,
            to,
            both: true,
        };
        scenario.schedule = vec![TimedAction { at, action }];
        let mut run = open(&scenario).expect("the scenario is valid");
        run.advance_to(at);
        let question = next_question(&run, NodeId(voter))
            .filter(|question| question.record.failed_rules() == [raft::NO_LIVE_LEADER])?;
        let consequence = find_consequence(&question.decision, YES).expect("the choice is wrong");
        Some((question.decision, consequence))
    });
    let (decision, consequence) = wrong_vote.expect("a follower is asked for its vote");
    assert_matches!(
        consequence.harm(),
        Some(Harm::StaleRead { .. }),
        "{consequence:?}"
    );
    assert_replays(&decision, &consequence);
}

#[test]
fn wrong_refusal_of_a_proposal_does_no_harm() {
    let question = &play(&scenario("vote", None), NodeId(1))[0];
    let consequence = find_consequence(&question.decision, FIRST_NO).expect("the choice is wrong");
    let MistakeOutcome::NoHarmFound {
        continuations,
        is_refusal,
    } = consequence.outcome
    else {
        panic!("{consequence:?}");
    };
    assert!(is_refusal && continuations >= 100, "{consequence:?}");
    assert_eq!(consequence.actions, question.choices[FIRST_NO].overrides);
}

#[test]
fn harm_that_unsafe_settings_cause_anyway_is_not_blamed_on_the_choice() {
    // With a quorum of one, rival writes conflict even if every node follows the rules.
    let mut scenario = scenario("vote", Some("leaderless"));
    scenario.set_param("threshold", ParamValue::Text("one".to_owned()));
    for node in [NodeId(0), NodeId(1)] {
        let decision = &play(&scenario, node)[0].decision;
        let consequence = find_consequence(decision, FIRST_NO).expect("the choice is wrong");
        assert_replays(decision, &consequence);
    }
}

/// The library has crashes, membership changes, disabled rules and clusters of many sizes.
#[test]
fn consequences_can_be_played_in_library_scenarios() {
    let library = all_scenarios().iter();
    let sample = library.step_by(tier::quick_or_soak(10, 1));
    let resized = [1, 2, 4, 31].map(|nodes| catalog::vote("coordinator", nodes));
    let resized = resized.map(|scenario| Scenario {
        schedule: catalog::default_scenario().schedule,
        ..scenario
    });
    let mut played = 0;
    for scenario in sample.map(|entry| entry.scenario()).chain(resized) {
        let mut run = open(&scenario).expect("the scenario is valid");
        let last_action = scenario
            .schedule
            .last()
            .map_or(Micros::ZERO, |last| last.at);
        for (node, at) in [(NodeId(0), Micros::ZERO), (NodeId(1), last_action)] {
            run.advance_to(at);
            let Some(question) = next_question(&run, node) else {
                continue;
            };
            let decision = &question.decision;
            assert_eq!(Question::new(decision).as_ref(), Some(&question));
            let mut choices = 0..question.choices.len();
            let consequence = choices.find_map(|choice| find_consequence(decision, choice));
            let consequence = consequence.expect("a choice is wrong");
            let mut branched = open_at_question(decision);
            consequence
                .add_as_branch(&mut branched, "wrong choice".to_owned())
                .expect("there is room for a branch");
            branched.advance_to(question.arrives_at);
            let message = MessageId(question.message_id);
            let step = message_rules(&branched, message).expect("the message was handled");
            let mut records = step.decisions.iter();
            let record = records.find(|record| record.point == decision.point);
            let answer = record.expect("the step has the decision point").answer();
            assert_ne!(answer, question.record.answer(), "{}", decision.link);
            played += 1;
        }
    }
    assert!(played >= 7, "only {played} questions");
}

/// In the file, two promises report 7 under different ballots to a proposer whose own value is 8.
#[test]
fn no_value_is_both_a_right_and_a_wrong_answer() {
    let text = include_str!("../../fixtures/paxos-same-value.json");
    for own_value in ["8", "7"] {
        let text = text.replace("\"value\": 8", &format!("\"value\": {own_value}"));
        let file = parse::scenario_file(text.as_bytes()).expect("the file is valid");
        let questions = play(&file.scenario(), NodeId(0));
        let last_request = file.schedule.last().expect("the file has a plan").at;
        let mut asks_for_value = false;
        for question in questions.iter().filter(|it| it.arrives_at > last_request) {
            assert_ne!(question.record.point, paxos::ADOPT_VALUE);
            asks_for_value |= question.record.point == paxos::PROPOSE_OWN_VALUE;
        }
        assert_eq!(asks_for_value, own_value == "8");
    }
}

/// Nodes 1 and 2 accept x = 1, and node 1 crashes before it learns that. Node 3 then hears of x = 1.
#[test]
fn ignoring_a_value_that_nobody_has_learned_chooses_two_values() {
    let text = read_repo_file("crates/run/tests/fixtures/verdicts/paxos-unlearned.json");
    let mut scenario = parse::scenario_file(text.as_bytes())
        .expect("the file is valid")
        .scenario();
    scenario.disabled_rules.clear();
    let is_request = |timed: &TimedAction| timed.action.as_request().is_some();
    let rival = scenario.schedule.iter().rposition(is_request);
    scenario
        .schedule
        .truncate(rival.expect("client B writes") + 1);

    let questions = play(&scenario, NodeId(2));
    let question = questions
        .iter()
        .find(|it| it.record.point == paxos::PROPOSE_OWN_VALUE);
    let question = question.expect("node 3 chooses what to propose");
    let wrong = question
        .choices
        .iter()
        .position(|it| it.verdict == AnswerVerdict::Wrong);
    let consequence = find_consequence(&question.decision, wrong.expect("a choice is wrong"));
    let consequence = consequence.expect("the choice is wrong");
    assert_eq!(
        render(&consequence.description(), Lang::En),
        "A quorum (nodes 1 and 2) accepted “x = 1”, and then a quorum (nodes 2 and 3) accepted “x = 2” in its place."
    );
    assert_replays(&question.decision, &consequence);
}
