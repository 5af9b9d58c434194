//! Generated review questions for spaced repetition: majority questions from earlier lessons, with
//! different cluster sizes. Each question comes with a run that demonstrates the answer.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_course::lesson::{Lesson, LessonStep, QuizOption};
use quorate_protocols::common::quorum::majority;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{VERSION, catalog};

const FAULT_TIME: Micros = Micros::from_millis(200);
const REQUEST_TIME: Micros = Micros::from_millis(300);

/// Generates a two-question quiz to follow the lesson with this number. `seed` determines the
/// cluster sizes and faults.
pub fn generate(number: u8, seed: u32) -> Lesson {
    // Four to nine nodes, of which at least one stays up. Each choice divides the seed by a
    // different number, so that the choices vary independently.
    let nodes = 4 + (seed % 6) as u8;
    let crashed_count = 1 + (seed / 6) as u8 % (nodes - 1);
    // The second question has its own cluster size, and both sides of its partition are non-empty.
    let partition_nodes = 4 + (seed / 7 + 1) as u8 % 5;
    let split_count = 1 + (seed / 11) as u8 % (partition_nodes - 1);
    let title = localize(&msg!("review.title"));
    Lesson {
        version: VERSION,
        id: "again".to_owned(),
        number,
        objective: title.clone(),
        title,
        steps: vec![
            crash_question(nodes, crashed_count),
            partition_question(partition_nodes, split_count),
        ],
        challenge: None,
        parameter_exercise: None,
        classify_exercise: None,
        real_world_uses: None,
        layout: None,
        next: None,
        planned: None,
    }
}

fn localize(message: &LocalizedMsg) -> LocalizedString {
    LocalizedString {
        en: render(message, Lang::En),
        zh: render(message, Lang::Zh),
    }
}

/// Returns a write of `value` that `client` sends to `node`.
fn write_request(client: u8, node: u8, value: u32) -> TimedAction {
    let (client, node) = (ClientId(client), Some(NodeId(node)));
    let command = Command::Write { key: Key(0), value };
    TimedAction {
        at: REQUEST_TIME,
        action: Action::Request {
            client,
            node,
            command,
        },
    }
}

/// Builds a lesson step that runs a leaderless majority vote with these faults and requests.
/// Each option is its text and whether it is correct.
fn question_step(
    nodes: u8,
    faults: Vec<Action>,
    requests: Vec<TimedAction>,
    options: &[(LocalizedMsg, bool)],
) -> LessonStep {
    let faults = faults.into_iter().map(|action| TimedAction {
        at: FAULT_TIME,
        action,
    });
    let mut scenario = catalog::vote("leaderless", u32::from(nodes));
    scenario.clients.count = requests.len() as u8;
    scenario.clients.timeout = Micros::from_millis(9_000);
    scenario.network.delay = Delay::Fixed(Micros::from_millis(40));
    scenario.schedule = faults.chain(requests).collect();
    let to_option = |(text, correct): &(LocalizedMsg, bool)| QuizOption {
        text: localize(text),
        correct: *correct,
        asserts: None,
    };
    let quorum_size = u32::from(majority(nodes));
    LessonStep {
        scenario,
        ask_at: REQUEST_TIME.saturating_add(Micros::from_millis(20)),
        until: Micros::from_millis(900),
        card: LocalizedString::default(),
        prompt: LocalizedString::default(),
        options: options.iter().map(to_option).collect(),
        outcome: LocalizedString::default(),
        explanation: localize(&msg!(
            "review.explanation",
            nodes = u32::from(nodes),
            need = quorum_size
        )),
        notes: None,
        experiment: None,
        assertions: Vec::new(),
    }
}

/// Asks whether the cluster makes progress with `crashed_count` of its nodes crashed.
fn crash_question(nodes: u8, crashed_count: u8) -> LessonStep {
    let has_quorum = nodes - crashed_count >= majority(nodes);
    let crashes = (nodes - crashed_count..nodes).map(|node| Action::Kill(NodeId(node)));
    let options = [
        (msg!("review.yes"), has_quorum),
        (msg!("review.no"), !has_quorum),
    ];
    let outcome = if has_quorum {
        msg!("review.answered")
    } else {
        msg!("review.blocked")
    };
    LessonStep {
        card: localize(&msg!(
            "review.kills",
            nodes = u32::from(nodes),
            down = u32::from(crashed_count)
        )),
        prompt: localize(&msg!("review.kills.question")),
        outcome: localize(&outcome),
        ..question_step(
            nodes,
            crashes.collect(),
            vec![write_request(0, 0, 7)],
            &options,
        )
    }
}

/// Asks which side can decide when the last `split_count` nodes are partitioned from the rest.
fn partition_question(nodes: u8, split_count: u8) -> LessonStep {
    let (rest_count, quorum_size) = (nodes - split_count, majority(nodes));
    let split_off_nodes: NodeSet = (rest_count..nodes).map(NodeId).collect();
    let side = |size: u8| msg!("review.side", size = u32::from(size));
    let mut options = vec![(side(rest_count), rest_count >= quorum_size)];
    if split_count != rest_count {
        options.push((side(split_count), split_count >= quorum_size));
    }
    options.push((
        msg!("review.neither"),
        rest_count < quorum_size && split_count < quorum_size,
    ));
    let outcome = match rest_count.max(split_count) {
        larger_side if larger_side >= quorum_size => {
            msg!("review.decided", size = u32::from(larger_side))
        }
        _ => msg!("review.undecided"),
    };
    let requests = vec![write_request(0, 0, 7), write_request(1, nodes - 1, 9)];
    LessonStep {
        card: localize(&msg!(
            "review.split",
            nodes = u32::from(nodes),
            first = u32::from(rest_count),
            second = u32::from(split_count)
        )),
        prompt: localize(&msg!("review.split.question")),
        outcome: localize(&outcome),
        ..question_step(
            nodes,
            vec![Action::Partition(split_off_nodes)],
            requests,
            &options,
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns, for each client, whether it has a response by the end of the step.
    fn clients_answered(step: &LessonStep) -> Vec<bool> {
        let mut run = quorate_run::open(&step.scenario).expect("generated scenarios are valid");
        run.advance_to(step.until);
        let operations = run.history(usize::MAX);
        let is_answered = |client| {
            operations
                .iter()
                .any(|op| op.client == ClientId(client) && op.answered.is_some())
        };
        (0..step.scenario.clients.count).map(is_answered).collect()
    }

    #[test]
    fn correct_options_match_simulated_outcomes() {
        for seed in 0..400 {
            let lesson = generate(5, seed);
            let [crash, partition] = &lesson.steps[..] else {
                panic!("expected exactly two questions");
            };
            assert_eq!(
                clients_answered(crash),
                [crash.options[0].correct],
                "{:?}",
                crash.card.en
            );
            let has_response = clients_answered(partition);
            assert_eq!(
                has_response[0], partition.options[0].correct,
                "{:?}",
                partition.card.en
            );
            let neither = partition
                .options
                .last()
                .expect("the question has options")
                .correct;
            assert_eq!(
                has_response == [false, false],
                neither,
                "{:?}",
                partition.card.en
            );
            let correct = partition.options.iter().filter(|option| option.correct);
            assert_eq!(correct.count(), 1, "{:?}", partition.card.en);
        }
    }
}
