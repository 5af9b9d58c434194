//! Wrong answers at decision points have an effect, can do harm and never cause a panic.

use quorate_check::cluster::scenario::{build_model, default_budgets};
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_core::ids::NodeId;
use quorate_protocol_api::rules::{DecisionRecord, Rule, RuleOverride};
use quorate_protocols::paxos::rules as paxos;
use quorate_protocols::raft::rules as raft;
use quorate_protocols::register::rules as register;
use quorate_protocols::vote::rules as vote;
use quorate_run::{build_protocol, registry};
use quorate_sim::rng::KeyedRng;
use quorate_test_support::{open_scenario, par_map, tier};
use quorate_view::facts::details::node_state;
use quorate_view::stage::cluster_view;

use super::sequence::{Sequence, Variant};

const RAFT: Variant = ("raft", &[("nodes", "3")]);
const SINGLE_PAXOS: Variant = ("paxos", &[("nodes", "3")]);
const MULTI_PAXOS: Variant = ("paxos", &[("nodes", "3"), ("mode", "multi")]);
const COORDINATOR: Variant = ("vote", &[("nodes", "3"), ("mode", "coordinator")]);
const LARGE_COORDINATOR: Variant = ("vote", &[("nodes", "5"), ("mode", "coordinator")]);
const LEADERLESS: Variant = ("vote", &[("nodes", "3"), ("mode", "leaderless")]);
const REGISTER: Variant = ("register", &[]);

#[rustfmt::skip]
const VARIANTS: &[Variant] = &[
    RAFT, SINGLE_PAXOS, MULTI_PAXOS, COORDINATOR, LARGE_COORDINATOR, LEADERLESS, REGISTER,
    ("raft", &[("snapshot_threshold", "4"), ("reads", "index"), ("membership_change", "joint")]),
    ("raft", &[("nodes", "4"), ("learners", "1"), ("pre_vote", "yes"), ("reads", "lease"), ("snapshot_threshold", "4")]),
    ("paxos", &[("nodes", "5"), ("back_off", "no")]),
    ("paxos", &[("nodes", "5"), ("mode", "multi"), ("back_off", "no")]),
    ("vote", &[("nodes", "4"), ("mode", "peer")]),
    ("register", &[("nodes", "5"), ("replicas", "3"), ("sloppy", "yes"), ("read_repair", "yes"), ("replica_selection", "nearest"), ("speculative_retry", "yes")]),
];

/// The number of states that the model checker explores from the end of a sequence.
const CHECKED_STATES: u32 = 300;

/// Returns overrides for the opposite answer. A wrong no gives a random reason.
fn opposite_answer(decision: &DecisionRecord, rng: &mut KeyedRng) -> Vec<RuleOverride> {
    if decision.answer() == Some(false) {
        return decision.overrides_for_yes();
    }
    let index = rng.between(0, decision.checks.len() as u64 - 1) as usize;
    vec![RuleOverride {
        rule: decision.checks[index].rule,
        holds: false,
    }]
}

/// Sometimes returns overrides for the opposite answer.
fn random_mistake(decision: &DecisionRecord, rng: &mut KeyedRng) -> Vec<RuleOverride> {
    // Refusals are rare, and a wrong yes does the most damage.
    let permille = if decision.answer() == Some(false) {
        400
    } else {
        50
    };
    if rng.bernoulli_permille(permille) {
        opposite_answer(decision, rng)
    } else {
        Vec::new()
    }
}

/// Runs one sequence of wrong choices, shows its run and model checks its last state. Returns the
/// number of overrides that had an effect.
fn exercise_wrong_choices(variant: Variant, seed: u64) -> usize {
    let sequence = Sequence::run(variant, seed, random_mistake);
    let scenario = &sequence.scenario;
    let end = sequence.harness.world.now();

    let mut run = open_scenario(scenario);
    for timed_action in scenario.schedule.iter().step_by(8) {
        run.advance_to(timed_action.at);
        cluster_view(&run);
        run.properties();
        node_state(&run, NodeId(0));
    }

    let protocol = build_protocol(scenario).expect("the scenario is valid");
    let model = build_model(protocol, scenario, default_budgets(), &[], Some(end))
        .expect("no property is requested");
    let limits = Limits {
        states: CHECKED_STATES,
        ..Limits::NONE
    };
    ModelChecker::new(model, SearchStrategy::BreadthFirst, limits).run(u64::MAX);
    sequence.effective.len()
}

#[test]
fn wrong_choices_cause_no_panic_in_simulator_views_or_model_checker() {
    const SOAK_SEQUENCES: u64 = 10_000;
    let seeds = tier::seed_range(4, SOAK_SEQUENCES.div_ceil(VARIANTS.len() as u64));
    par_map(VARIANTS, |&variant| {
        let seeds = tier::Seeds::from(seeds.clone());
        let wrong_answers: usize = seeds
            .map(|seed| exercise_wrong_choices(variant, seed))
            .sum();
        assert!(wrong_answers > 0, "{variant:?}");
    });
}

#[test]
fn every_override_has_an_effect_in_both_directions() {
    const MAX_SEEDS: u64 = 3_000;
    let rules = registry::decision_points().flat_map(|point| point.rules);
    let rules = rules.filter(|rule| rule.can_override());
    let mut missing: Vec<_> = rules
        .flat_map(|&rule| [wrong_yes(rule), wrong_no(rule)])
        .collect();
    // A new leader sends its no-op along with the earlier entries, so this rule fails only if they
    // do not fit in one message.
    missing.retain(|mistake| *mistake != wrong_yes(raft::ENTRY_FROM_CURRENT_TERM));
    if !tier::is_soak() {
        // It takes many seeds until a coordinator gets an old vote for a slot that it proposes again.
        missing.retain(|mistake| *mistake != wrong_yes(vote::REPLY_TERM_CURRENT));
    }
    for seed in 0..MAX_SEEDS {
        for &variant in VARIANTS {
            let (protocol_id, _) = variant;
            if missing
                .iter()
                .any(|mistake| mistake.rule.name.starts_with(protocol_id))
            {
                let effective = Sequence::run(variant, seed, random_mistake).effective;
                missing.retain(|mistake| !effective.contains(mistake));
            }
        }
    }
    assert_eq!(missing, []);
}

const fn wrong_yes(rule: Rule) -> RuleOverride {
    RuleOverride { rule, holds: true }
}

const fn wrong_no(rule: Rule) -> RuleOverride {
    RuleOverride { rule, holds: false }
}

/// Each row has a mistake, and a seed for which making only that mistake violates a safety
/// property. Most mistakes about stale messages are missing, because their harm needs interleavings
/// that random faults rarely reach.
#[rustfmt::skip]
const HARMFUL_MISTAKES: &[(Variant, RuleOverride, u64)] = &[
    (RAFT, wrong_yes(raft::NOT_VOTED_YET), 12),
    (RAFT, wrong_yes(raft::LOG_UP_TO_DATE), 1),
    (RAFT, wrong_yes(raft::VOTE_TERM_CURRENT), 449),
    (RAFT, wrong_yes(raft::VOTE_GRANTED), 3),
    (RAFT, wrong_yes(raft::VOTE_QUORUM), 3),
    (RAFT, wrong_yes(raft::LEADER_TERM_CURRENT), 15),
    (RAFT, wrong_yes(raft::PREV_LOG_MATCHES), 2),
    (RAFT, wrong_yes(raft::ENTRY_CONFLICTS), 2),
    (RAFT, wrong_no(raft::ENTRY_CONFLICTS), 5),
    (RAFT, wrong_yes(raft::ACK_COVERS_LOG), 1),
    (RAFT, wrong_yes(raft::STORED_ON_QUORUM), 0),
    (SINGLE_PAXOS, wrong_no(paxos::REPORTED_BALLOT_HIGHEST), 599),
    (SINGLE_PAXOS, wrong_yes(paxos::PROMISE_QUORUM), 8),
    (SINGLE_PAXOS, wrong_yes(paxos::NO_VALUE_REPORTED), 22),
    (SINGLE_PAXOS, wrong_yes(paxos::ACCEPT_NOT_OUTDATED), 111),
    (SINGLE_PAXOS, wrong_yes(paxos::ACCEPT_QUORUM), 0),
    (MULTI_PAXOS, wrong_yes(paxos::REPORTED_BALLOT_HIGHEST), 9_816),
    (MULTI_PAXOS, wrong_no(paxos::REPORTED_BALLOT_HIGHEST), 41),
    (MULTI_PAXOS, wrong_yes(paxos::NO_VALUE_REPORTED), 26),
    (MULTI_PAXOS, wrong_yes(paxos::ACCEPT_NOT_OUTDATED), 131),
    (MULTI_PAXOS, wrong_yes(paxos::ACCEPT_QUORUM), 0),
    (COORDINATOR, wrong_yes(vote::PROPOSAL_TERM_CURRENT), 211),
    (COORDINATOR, wrong_yes(vote::COMMIT_QUORUM), 0),
    (COORDINATOR, wrong_yes(vote::NOT_VOTED_YET), 530),
    (COORDINATOR, wrong_yes(vote::NO_VALUE_REPORTED), 8),
    (LARGE_COORDINATOR, wrong_yes(vote::ELECTION_QUORUM), 75),
    (LEADERLESS, wrong_yes(vote::SLOT_UNUSED), 157),
    (LEADERLESS, wrong_yes(vote::COMMIT_QUORUM), 0),
    (REGISTER, wrong_yes(register::VERSION_NEWER), 238),
    (REGISTER, wrong_no(register::VERSION_NEWER), 0),
    (REGISTER, wrong_yes(register::READ_QUORUM), 7),
    (REGISTER, wrong_yes(register::OWN_VALUE_NEWEST), 3),
    (REGISTER, wrong_no(register::OWN_VALUE_NEWEST), 0),
    (REGISTER, wrong_yes(register::VALUE_ON_WRITE_QUORUM), 634),
    (REGISTER, wrong_yes(register::WRITE_QUORUM), 83),
];

/// The number of seeds that are tried if a pinned seed no longer does harm.
const REPLACEMENT_SEEDS: u64 = 20_000;

#[test]
fn pinned_seeds_show_the_harm_of_each_mistake() {
    let failures = par_map(HARMFUL_MISTAKES.to_vec(), |(variant, mistake, pinned)| {
        let RuleOverride { rule, holds } = mistake;
        let does_harm = |&seed: &u64| {
            let sequence = Sequence::run(variant, seed, |decision, _| {
                let is_decisive = match decision.failed_rules()[..] {
                    [] => !holds && decision.has_checked(rule),
                    [only] => holds && only == rule,
                    _ => false,
                };
                Vec::from_iter(is_decisive.then_some(mistake))
            });
            sequence.has_violation()
        };
        if does_harm(&pinned) {
            let correct = Sequence::run(variant, pinned, |_, _| Vec::new());
            assert!(!correct.has_violation(), "{variant:?}, seed {pinned}");
            return None;
        }
        let replacement = (0..REPLACEMENT_SEEDS).find(does_harm);
        Some(format!(
            "{variant:?}, {mistake:?}: pin the seed {replacement:?}"
        ))
    });
    let failures: Vec<String> = failures.into_iter().flatten().collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
