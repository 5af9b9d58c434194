//! Tests that the bundled scenarios meet the expectations in their files, and that those with
//! disabled rules are safe once the rules are enabled.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId, Peer};
use quorate_protocols::PropertyId;
use quorate_protocols::view_model::VerdictKind;
use quorate_run::expect::unmet;
use quorate_run::view_model::{MarkKind, Standing};
use quorate_run::{Run, open};
use quorate_sim::scenario::catalog::ENTRIES;
use quorate_sim::scenario::{Scenario, parse};
use quorate_test_support::list_repo_dir;

/// A time by which every bundled scenario has finished.
const END: Micros = Micros::from_millis(12_000);

fn played(scenario: &Scenario) -> Run {
    let mut player = open(scenario).expect("the scenario is valid");
    player.advance_to(END);
    player
}

/// Returns the properties that are currently violated.
fn broken(player: &Run) -> Vec<PropertyId> {
    let promises = player.promises().into_iter();
    promises
        .filter(|p| p.standing == Standing::Broken)
        .map(|p| p.promise.id)
        .collect()
}

#[test]
fn every_file_is_its_own_test() {
    let mut breaking = 0;
    for entry in ENTRIES {
        let file = entry.file();
        let scenario = file.scenario();
        let mut player = open(&scenario).expect("the scenario is valid");
        let expect = file.expect.expect("the file has expectations");
        let unmet = unmet(&mut player, &expect);
        assert!(unmet.is_empty(), "{}: {unmet:?}", entry.id);
        let broke = broken(&player);
        breaking += broke.len();
        if scenario.broken_rules.is_empty() {
            continue;
        }
        let spec = player.spec();
        let broken_rule = |id: &str| scenario.broken_rules.iter().any(|broken| broken == id);
        let rules = spec.rules.iter().filter(|rule| broken_rule(rule.id));
        let may_break: Vec<_> = rules.flat_map(|rule| rule.breaks.iter().copied()).collect();
        assert!(
            !broke.is_empty(),
            "{}: disabling the rule violates nothing",
            entry.id
        );
        assert!(
            broke.iter().all(|promise| may_break.contains(promise)),
            "{}: {broke:?}",
            entry.id
        );
    }
    assert!(breaking >= 4, "too few scenarios violate a property");
}

#[test]
fn known_faults_stay_repaired() {
    for path in list_repo_dir("tests/fixtures/scenarios") {
        let bytes = std::fs::read(&path).expect("the file is readable");
        let file = parse::scenario_file(&bytes).expect("the file parses");
        let mut player = open(&file.scenario()).expect("the scenario is valid");
        let expect = file.expect.expect("the file has expectations");
        let unmet = unmet(&mut player, &expect);
        assert!(unmet.is_empty(), "{}: {unmet:?}", path.display());
    }
}

/// Shows that the disabled rule is the cause of each violation.
#[test]
fn with_the_rules_kept_the_same_stories_break_nothing() {
    let all = ENTRIES.iter().map(|entry| (entry.id, entry.scenario()));
    for (id, scenario) in all.into_iter().filter(|(_, s)| !s.broken_rules.is_empty()) {
        let scenario = Scenario {
            broken_rules: Vec::new(),
            ..scenario
        };
        let player = played(&scenario);
        assert_eq!(broken(&player), [], "{id}");
        let answered = player.history(9).iter().any(|op| op.answered.is_some());
        let blocked = player.stage().scene.verdict.kind == VerdictKind::Blocked;
        assert!(
            answered || blocked,
            "{id}: neither answered nor reported as blocked"
        );
    }
}

#[test]
fn an_even_split_is_left_and_both_rivals_get_their_slot() {
    let entry = ENTRIES
        .iter()
        .find(|entry| entry.id == "even-split")
        .expect("the scenario exists");
    let mut player = played(&entry.scenario());
    let marks = player.timeline(Micros::ZERO, END).marks;
    let gave_up = marks.iter().filter(|mark| mark.kind == MarkKind::GaveUp);
    let first = gave_up
        .clone()
        .next()
        .expect("a proposer abandons the slot")
        .moment;
    for rival in [0, 2] {
        let who = Some(Peer::Node(NodeId(rival)));
        let by_it = gave_up.clone().any(|mark| mark.peer == who);
        assert!(by_it, "both proposers abandon the slot after a 2-2 tie");
    }
    assert!(player.history(9).iter().all(|op| op.answered.is_some()));
    player.go_to_step(first.step);
    let stage = player.stage();
    let captions = stage.nodes.iter().map(|node| node.face.caption.as_ref());
    let shown: Vec<_> = captions
        .flatten()
        .map(|say| render(say, Lang::En))
        .collect();
    for value in [4, 7] {
        let voted = format!("voted x = {value}");
        let votes = shown.iter().filter(|caption| **caption == voted);
        assert_eq!(votes.count(), 2, "{shown:?}");
    }
}

/// The caption shows the losing version next to the winning one.
#[test]
fn a_node_shows_versions_that_do_not_know_of_each_other() {
    let entry = ENTRIES.iter().find(|entry| entry.id == "register-sloppy");
    let player = played(&entry.expect("the scenario exists").scenario());
    let stage = player.stage();
    let captions = stage.nodes.iter().map(|node| node.face.caption.as_ref());
    let shown = captions.map(|caption| caption.map(|say| render(say, Lang::En)));
    let expected = [
        Some("x = 7 (v1.4) ∥ 4"),
        Some("x = 7 (v1.4) ∥ 4"),
        Some("x = 4 (v1.1)"),
        None,
        None,
    ];
    assert_eq!(
        shown.collect::<Vec<_>>(),
        expected.map(|text| text.map(str::to_owned))
    );
}

/// A scenario marked as a known failure violates a property or stalls a request. No other scenario
/// violates a guaranteed property.
#[test]
fn known_failures_fail() {
    for entry in ENTRIES {
        let file = entry.file();
        let mut player = open(&file.scenario()).expect("the scenario is valid");
        let until = file.expect.expect("the file has expectations").until;
        player.advance_to(until);
        let long = Micros::from_millis(1_000);
        let waits = player.history(100).iter().any(|op| match op.answered {
            Some((at, _)) => at > op.asked.plus(long),
            None => true,
        });
        // Includes violations of properties that the protocol does not guarantee.
        let seen = player.promises().iter().any(|it| it.broken_at.is_some());
        if file.known_failure {
            assert!(seen || waits, "{} does not fail", entry.id);
        } else {
            assert_eq!(broken(&player), [], "{} fails", entry.id);
        }
    }
}
