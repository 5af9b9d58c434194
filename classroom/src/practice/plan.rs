//! Plans a round: the drill and the correct answer of each of its questions.
//!
//! The *kind* of a question is its decision point. No kind is repeated while another remains.

use std::ops::RangeInclusive;

use quorate_protocol_api::rules::{DecisionPoint, Rule};
use quorate_sim::rng::KeyedRng;

use super::drills::Drill;
use super::script::{random_index, shuffle};

/// The number of questions in a round.
pub const ROUND_LENGTH: u8 = 6;

/// The number of questions in a round whose answer is no. It varies, so that counting earlier
/// answers rarely reveals the next one.
const REFUSALS_PER_ROUND: RangeInclusive<u64> = 2..=4;

/// At least this many refusals of a round must be harmful to get wrong.
const MIN_HARMFUL_REFUSALS: usize = 2;

/// The number of missed rules that a round tries to repeat.
const MAX_REPEATED_RULES: usize = 2;

/// The number of random plans of which the best is used.
const CANDIDATE_PLANS: usize = 300;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Answer {
    Yes,
    No,
}

pub(super) type Plan = Vec<(&'static Drill, Answer)>;

/// Plans a round of `drills`. `missed` lists the rules to ask about again, most important first.
pub(super) fn plan(drills: &[&'static Drill], missed: &[Rule], rng: &mut KeyedRng) -> Plan {
    let kinds = group_by_kind(drills);
    let refusals = rng.between(*REFUSALS_PER_ROUND.start(), *REFUSALS_PER_ROUND.end());
    let has_drill = |rule: &Rule| drills.iter().any(|drill| drill.rule == *rule);
    let missed = missed.iter().copied().filter(has_drill);
    let missed: Vec<Rule> = missed.take(MAX_REPEATED_RULES).collect();
    let candidates = (0..CANDIDATE_PLANS).map(|_| random_plan(&kinds, refusals as usize, rng));
    candidates
        .max_by_key(|plan| merit(plan, &missed))
        .expect("there are candidates")
}

fn group_by_kind(drills: &[&'static Drill]) -> Vec<Vec<&'static Drill>> {
    let mut kinds: Vec<(DecisionPoint, Vec<&Drill>)> = Vec::new();
    for drill in drills {
        let point = drill.point();
        match kinds.iter_mut().find(|(other, _)| *other == point) {
            Some((_, members)) => members.push(drill),
            None => kinds.push((point, vec![drill])),
        }
    }
    kinds.into_iter().map(|(_, members)| members).collect()
}

fn random_plan(kinds: &[Vec<&'static Drill>], refusals: usize, rng: &mut KeyedRng) -> Plan {
    let mut answers = [Answer::Yes; ROUND_LENGTH as usize];
    answers[..refusals].fill(Answer::No);
    shuffle(&mut answers, rng);
    let mut drills: Vec<&Drill> = Vec::new();
    while drills.len() < answers.len() {
        let pick = |kind: &Vec<&'static Drill>| kind[random_index(kind.len(), rng)];
        let mut one_of_each: Vec<&Drill> = kinds.iter().map(pick).collect();
        shuffle(&mut one_of_each, rng);
        drills.extend(one_of_each);
    }
    drills.into_iter().zip(answers).collect()
}

/// Ranks a plan by its refusals. In order of importance, they should be harmful to get wrong, repeat
/// the missed rules, and include a hard case.
fn merit(plan: &Plan, missed: &[Rule]) -> (bool, Vec<bool>, bool) {
    let refusals = || {
        let refusals = plan.iter().filter(|(_, answer)| *answer == Answer::No);
        refusals.map(|(drill, _)| *drill)
    };
    let is_repeated = |rule: &Rule| refusals().any(|drill| drill.rule == *rule);
    (
        refusals().filter(|drill| drill.is_harmful).count() >= MIN_HARMFUL_REFUSALS,
        missed.iter().map(is_repeated).collect(),
        refusals().any(|drill| drill.is_hard),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::practice::{PracticeTopic, QuestionRequest};

    const SEEDS: u32 = 100;

    fn plans(topic: PracticeTopic, lesson_count: Option<u8>) -> impl Iterator<Item = Plan> {
        (0..SEEDS).map(move |seed| {
            let request = QuestionRequest {
                lesson_count,
                ..QuestionRequest::new(topic, seed, 0)
            };
            request.plan()
        })
    }

    fn refusals(plan: &Plan) -> impl Iterator<Item = &'static Drill> {
        let refusals = plan.iter().filter(|(_, answer)| *answer == Answer::No);
        refusals.map(|(drill, _)| *drill)
    }

    #[test]
    fn number_of_refusals_varies_and_no_fixed_answer_scores_above_60_percent() {
        for topic in PracticeTopic::ALL {
            let counts: Vec<usize> = plans(topic, None)
                .map(|plan| refusals(&plan).count())
                .collect();
            assert!((2..=4).all(|count| counts.contains(&count)), "{topic:?}");
            let questions = counts.len() * usize::from(ROUND_LENGTH);
            let no_percent = 100 * counts.iter().sum::<usize>() / questions;
            assert!((40..60).contains(&no_percent), "{topic:?}: {no_percent}%");
        }
    }

    #[test]
    fn rounds_that_the_browser_tests_play_have_every_drill() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../tests/e2e/support/screens.mjs"
        );
        let script = std::fs::read_to_string(path).unwrap();
        let (_, rest) = script.split_once("const ROUNDS = ").unwrap();
        let rounds: Vec<u32> = serde_json::from_str(rest.split(';').next().unwrap()).unwrap();
        let mut missing = Vec::new();
        for topic in PracticeTopic::ALL {
            for drill in topic.drills() {
                let has_drill = |seed: &u32| {
                    let plan = QuestionRequest::new(topic, *seed, 0).plan();
                    let key = |drill: &Drill| (drill.rule, drill.lesson, drill.is_hard);
                    plan.iter().any(|(other, _)| key(other) == key(drill))
                };
                if !rounds.iter().any(has_drill) {
                    let seeds: Vec<u32> = (0..20).filter(has_drill).collect();
                    missing.push(format!("{}: add one of {seeds:?}", drill.rule.name));
                }
            }
        }
        assert!(missing.is_empty(), "{missing:#?}");
    }

    #[test]
    fn no_kind_repeats_while_another_remains() {
        let whole_topics = PracticeTopic::ALL.map(|topic| (topic, None));
        let lessons = PracticeTopic::ALL.into_iter().flat_map(|topic| {
            (1..)
                .zip(topic.lesson_ids())
                .map(move |(count, _)| (topic, Some(count)))
        });
        for (topic, lesson) in lessons.chain(whole_topics) {
            let kind_count = group_by_kind(&topic.taught_drills(lesson)).len();
            for plan in plans(topic, lesson) {
                let drills: Vec<&Drill> = plan.iter().map(|(drill, _)| *drill).collect();
                for pass in drills.chunks(kind_count) {
                    assert_eq!(group_by_kind(pass).len(), pass.len(), "{topic:?}");
                }
            }
        }
    }

    #[test]
    fn every_raft_round_has_a_hard_case_and_every_rule_is_a_reason_in_some_round() {
        for plan in plans(PracticeTopic::Raft, None) {
            assert!(refusals(&plan).any(|drill| drill.is_hard));
        }
        for topic in PracticeTopic::ALL {
            let plans: Vec<Plan> = plans(topic, None).collect();
            for rule in topic.rules() {
                let mut reasons = plans.iter().flat_map(refusals);
                assert!(reasons.any(|drill| drill.rule == rule), "{rule:?}");
            }
        }
    }
}
