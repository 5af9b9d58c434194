//! Generates the questions of a round, one at a time.
//!
//! The seed fixes the plan of the round: in which questions the node must say no, and which drill
//! each question uses. A question is found by playing its drill with new roles and message
//! delays until the rule fails (or holds) and, for a refusal, until saying yes leads to harm.

use std::ops::RangeInclusive;

use quorate_core::ids::Micros;
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::rules::Rule;
use quorate_run::{catalog, registry};
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::consequence::{Consequence, HarmSearch, SIMPLE_CONTINUATIONS};
use super::drills::Drill;
use super::question::{Decision, YES};
use super::script::{RoleAssignment, random_index, shuffle};
use super::simulation::{Delivery, Simulation};
use super::topic::Topic;

/// The number of questions in a round.
pub const ROUND_LENGTH: u8 = 6;

/// The number of questions in a round whose answer is no. It varies, so that counting earlier
/// answers rarely reveals the next one.
const REFUSALS_PER_ROUND: RangeInclusive<usize> = 2..=4;

/// The first this many refusals of a round must be harmful to get wrong.
const MIN_HARMFUL_REFUSALS: usize = 2;

const DEFAULT_NODES: u8 = 3;
const MAX_NODES: u8 = 5;

/// The number of runs to try with one drill before moving on to the next.
const MAX_RUNS_PER_DRILL: u32 = 200;

/// The time of a script's first action.
const SCRIPT_START: Micros = Micros::from_millis(50);

/// Identifies one question of a round. Equal requests yield equal questions.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct QuestionRequest {
    pub topic: Topic,
    pub seed: u32,
    /// The zero-based position in the round.
    pub index: u8,
    /// The size of the cluster, from three to five.
    pub nodes: u8,
    /// The rules that the student last got wrong, most recent first. Up to two questions of the
    /// round repeat them. Rules that the topic does not ask about are ignored.
    #[serde(deserialize_with = "registry::deserialize_rules")]
    pub missed: Vec<Rule>,
}

/// A generated question.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct PreparedQuestion {
    pub decision: Decision,
    /// The harmful consequences found while generating, each with the index of its choice.
    pub consequences: Vec<(usize, Consequence)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Answer {
    Yes,
    No,
}

/// Generates a question. Returns `None` if the index is not in the round, or if no drill yields a
/// question within its limit.
pub fn generate(request: &QuestionRequest) -> Option<PreparedQuestion> {
    let (answer, drills) = request.plan()?;
    let mut rng = request.rng(1 + u64::from(request.index));
    drills.into_iter().find_map(|drill| {
        (0..MAX_RUNS_PER_DRILL).find_map(|_| match answer {
            Answer::Yes => find_yes_question(request, drill, &mut rng),
            Answer::No => find_no_question(request, drill, &mut rng),
        })
    })
}

impl QuestionRequest {
    /// Creates a request for a three-node cluster and a student who has made no mistakes.
    pub fn new(topic: Topic, seed: u32, index: u8) -> QuestionRequest {
        QuestionRequest {
            topic,
            seed,
            index,
            nodes: DEFAULT_NODES,
            missed: Vec::new(),
        }
    }

    /// Returns one of the round's random streams: 0 for the plan, and one more for each question.
    fn rng(&self, stream: u64) -> KeyedRng {
        let subject = 1 + self.topic as u64;
        KeyedRng::new(self.seed.into(), RngPurpose::Practice, subject, stream)
    }

    /// Returns the correct response to this question and its drills, in order of preference.
    fn plan(&self) -> Option<(Answer, Vec<&'static Drill>)> {
        let mut rng = self.rng(0);
        let answers = random_answers(&mut rng);
        let answer = *answers.get(usize::from(self.index))?;
        let earlier = answers.iter().take(self.index.into());
        let ordinal = earlier.filter(|other| **other == answer).count();

        let mut for_yes = self.shuffled_drills(&mut rng);
        let mut for_no = self.shuffled_drills(&mut rng);
        if answer == Answer::Yes {
            for_yes.rotate_left(ordinal);
            return Some((answer, for_yes));
        }
        // Move harmless drills behind those of the refusals that must be harmful.
        let is_harmless = |drill: &&Drill| !drill.is_harmful;
        while let Some(index) = for_no[..MIN_HARMFUL_REFUSALS].iter().position(is_harmless) {
            for_no[index..].rotate_left(1);
        }
        for_no.rotate_left(ordinal);
        for_no.retain(|drill| drill.is_harmful || ordinal >= MIN_HARMFUL_REFUSALS);
        let position = |rule: &Rule| for_no.iter().position(|drill| drill.rule == *rule);
        let mut missed = self.missed.iter().filter_map(position);
        // The last refusal repeats the latest mistake, and the second repeats the oldest.
        let repeated = match ordinal {
            _ if ordinal + 1 == count_refusals(&answers) => missed.next(),
            1 => missed.next_back(),
            _ => None,
        };
        for_no.swap(0, repeated.unwrap_or(0));
        Some((answer, for_no))
    }

    /// Returns one drill for each rule of the topic, in random order.
    fn shuffled_drills(&self, rng: &mut KeyedRng) -> Vec<&'static Drill> {
        let mut all: Vec<&Drill> = self.topic.drills().iter().collect();
        shuffle(&mut all, rng);
        let mut distinct: Vec<&Drill> = Vec::new();
        for drill in all {
            if distinct.iter().all(|other| other.rule != drill.rule) {
                distinct.push(drill);
            }
        }
        distinct
    }
}

/// Returns the correct responses of a round. Every permitted sequence is equally likely.
fn random_answers(rng: &mut KeyedRng) -> [Answer; ROUND_LENGTH as usize] {
    let options = [Answer::Yes, Answer::No];
    loop {
        let answers: [Answer; ROUND_LENGTH as usize] =
            std::array::from_fn(|_| options[random_index(options.len(), rng)]);
        if REFUSALS_PER_ROUND.contains(&count_refusals(&answers)) {
            return answers;
        }
    }
}

fn count_refusals(answers: &[Answer]) -> usize {
    answers
        .iter()
        .filter(|answer| **answer == Answer::No)
        .count()
}

/// One run of a drill.
struct DrillRun {
    /// The scenario, without the actions of the drill's main script.
    scenario: Scenario,
    /// The state after the drill's setup.
    start: Simulation,
    /// The state after its main script. Its schedule has only the actions of that script.
    end: Simulation,
}

impl DrillRun {
    fn simulate(request: &QuestionRequest, drill: &Drill, rng: &mut KeyedRng) -> DrillRun {
        let nodes = request.nodes.clamp(DEFAULT_NODES, MAX_NODES);
        let mut scenario = catalog::default_for_protocol(request.topic.id());
        scenario.schedule.clear();
        scenario.seed = rng.between(0, u32::MAX.into());
        scenario.set_param("nodes", ParamValue::Number(nodes.into()));
        if let Some(mode) = drill.mode {
            scenario.set_param("mode", ParamValue::Text(mode.to_owned()));
        }
        scenario.clients.count = 2;

        let roles = RoleAssignment::random(nodes, rng);
        let mut start = Simulation::new(&scenario).expect("a drill's scenario is valid");
        start.run_until(SCRIPT_START);
        start.play(drill.setup, &roles, rng);
        scenario.schedule.clone_from(&start.schedule);
        let mut end = start.trial(&[]);
        end.play(drill.script, &roles, rng);
        DrillRun {
            scenario,
            start,
            end,
        }
    }

    /// Returns the deliveries during the main script.
    fn deliveries(&self) -> impl Iterator<Item = Delivery> {
        let mut simulation = self.start.trial(&self.end.schedule);
        std::iter::from_fn(move || simulation.next_delivery(self.end.now()))
    }

    /// Returns the decision in a scenario that has no actions after it.
    fn decision(&self, delivery: &Delivery, drill: &Drill) -> Decision {
        let mut scenario = self.scenario.clone();
        let actions = self.end.schedule.iter();
        scenario
            .schedule
            .extend(actions.filter(|entry| entry.at <= delivery.ask_at));
        Decision::new(&scenario, delivery, drill.point())
    }
}

/// Simulates one run and looks for a decision in which the drill's rule fails.
fn find_no_question(
    request: &QuestionRequest,
    drill: &Drill,
    rng: &mut KeyedRng,
) -> Option<PreparedQuestion> {
    let run = DrillRun::simulate(request, drill, rng);
    let point = drill.point();
    let fails = |delivery: &Delivery| {
        let record = delivery.record(point);
        record.is_some_and(|record| record.failed_rules().contains(&drill.rule))
    };
    let mut refusals: Vec<Delivery> = run.deliveries().filter(fails).collect();
    // Ask when a situation arises, not when a heartbeat or a retransmission repeats it.
    refusals.dedup_by(|later, earlier| later.record(point) == earlier.record(point));
    let delivery = pick(refusals, rng)?;
    let mut consequences = Vec::new();
    if drill.is_harmful {
        let mut start = run.start.trial(&run.end.schedule);
        start.run_until(delivery.ask_at);
        let overrides = delivery.record(point)?.overrides_for_yes();
        let overrides = delivery.step.override_actions(&overrides);
        let mut search = HarmSearch::new(&start, &overrides, delivery.step.at);
        let consequence = search.run(SIMPLE_CONTINUATIONS);
        consequences.push((YES, consequence.filter(|found| !found.hides_lost_write())?));
    }
    Some(PreparedQuestion {
        decision: run.decision(&delivery, drill),
        consequences,
    })
}

/// Simulates one run and looks for a decision in which the drill's rule is checked and the node says
/// yes. The run may come from any drill of the topic, so its faults do not give the answer away.
fn find_yes_question(
    request: &QuestionRequest,
    drill: &Drill,
    rng: &mut KeyedRng,
) -> Option<PreparedQuestion> {
    let drills = request.topic.drills();
    let run = DrillRun::simulate(request, &drills[random_index(drills.len(), rng)], rng);
    let says_yes = |delivery: &Delivery| {
        let record = delivery.record(drill.point());
        record.is_some_and(|record| record.answer() == Some(true))
            && !delivery.is_background(&run.start.world.protocol)
    };
    let delivery = pick(run.deliveries().filter(says_yes).collect(), rng)?;
    Some(PreparedQuestion {
        decision: run.decision(&delivery, drill),
        consequences: Vec::new(),
    })
}

fn pick(mut deliveries: Vec<Delivery>, rng: &mut KeyedRng) -> Option<Delivery> {
    (!deliveries.is_empty()).then(|| deliveries.swap_remove(random_index(deliveries.len(), rng)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn number_of_refusals_varies_and_no_fixed_answer_scores_above_60_percent() {
        for topic in Topic::ALL {
            let refusals = |seed| {
                let plans = (0..ROUND_LENGTH)
                    .filter_map(|index| QuestionRequest::new(topic, seed, index).plan());
                plans.filter(|(answer, _)| *answer == Answer::No).count()
            };
            let counts: Vec<usize> = (0..200).map(refusals).collect();
            assert!((2..=4).all(|count| counts.contains(&count)), "{topic:?}");
            let questions = counts.len() * usize::from(ROUND_LENGTH);
            let no_percent = 100 * counts.iter().sum::<usize>() / questions;
            assert!((40..60).contains(&no_percent), "{topic:?}: {no_percent}%");
        }
    }

    /// `generate` hides a drill that has stopped working, by moving on to the next.
    #[test]
    fn every_drill_yields_both_answers() {
        for topic in Topic::ALL {
            let request = QuestionRequest::new(topic, 0, 0);
            for drill in topic.drills() {
                for attempt in [find_yes_question, find_no_question] {
                    let mut rng = request.rng(1);
                    let mut runs = 0..MAX_RUNS_PER_DRILL;
                    let succeeds = runs.any(|_| attempt(&request, drill, &mut rng).is_some());
                    assert!(succeeds, "{:?}", drill.rule);
                }
            }
        }
    }
}
