//! Checks the questions of generated rounds.

use std::collections::{BTreeMap, BTreeSet};

use quorate_classroom::lesson;
use quorate_classroom::practice::{
    AnswerVerdict, Consequence, DecisionSite, Harm, PracticeTopic, PreparedQuestion, Question,
    QuestionRequest, ROUND_LENGTH, find_consequence, generate,
};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_core::op::{Command, Response};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::rules::Operand;
use quorate_protocol_api::tally::Subject;
use quorate_protocols::paxos::rules as paxos;
use quorate_protocols::raft::rules as raft;
use quorate_run::worker_protocol::{from_bytes, to_bytes};
use quorate_test_support::tier;
use quorate_view::diagram::{MarkerKind, timeline};
use quorate_view::facts::rules::step_rules;
use quorate_view::stage::cluster_view;

use super::{assert_replays, open_at_question, violated_properties};

/// How long a run continues after the correct choice.
const CORRECT_PLAY: Micros = Micros::from_millis(1_000);

fn ask(request: &QuestionRequest) -> (PreparedQuestion, Question) {
    let prepared = generate(request).unwrap_or_else(|| panic!("no question for {request:?}"));
    let question = Question::new(&prepared.decision).expect("the decision is in its run");
    (prepared, question)
}

fn round(request: &QuestionRequest) -> Vec<(PreparedQuestion, Question)> {
    let at_index = |index| QuestionRequest {
        index,
        ..request.clone()
    };
    (0..ROUND_LENGTH).map(|i| ask(&at_index(i))).collect()
}

/// Returns the prompt, the choices and the values that the student sees. The message's title is
/// left out, so that more questions look alike.
fn shown_text(question: &Question) -> String {
    let column = |operands: &[Operand]| -> String {
        let rows = operands.iter().map(|operand| {
            let values = operand.values.iter().map(|value| render(value, Lang::En));
            format!("{}: {:?}\n", operand.name, values.collect::<Vec<_>>())
        });
        rows.collect()
    };
    let choices = question.choices.iter();
    let choices: Vec<_> = choices
        .map(|choice| render(&choice.text, Lang::En))
        .collect();
    format!(
        "{} {choices:?}\nstate:\n{}message:\n{}",
        render(&question.prompt, Lang::En),
        column(&question.state),
        column(&question.message)
    )
}

fn verdicts(question: &Question) -> Vec<AnswerVerdict> {
    question
        .choices
        .iter()
        .map(|choice| choice.verdict)
        .collect()
}

/// Lets the node take its real step, and compares the answer key with that step's rules.
fn assert_key_matches_real_step(question: &Question) {
    let mut run = open_at_question(&question.decision);
    let is_in_flight = |run: &quorate_run::Run| {
        let mut messages = run.cursor().world.in_flight();
        messages.any(|message| message.id == question.message_id)
    };
    assert!(is_in_flight(&run));
    while is_in_flight(&run) {
        run.step_forward();
    }
    assert_eq!(run.position().at, question.arrives_at);
    let step = step_rules(&run, run.position().step - 1);
    let step = step.expect("the node took a step");
    assert_eq!(step.node, question.node);
    let mut records = step.decisions.iter();
    let record = records.find(|record| record.point == question.decision.point);
    let record = record.expect("the step has the decision point");

    let is_yes = record.answer() == Some(true);
    let checks = record.checks.iter();
    let (untaught, taught): (Vec<_>, Vec<_>) =
        checks.partition(|check| question.decision.untaught.contains(&check.rule));
    assert!(untaught.iter().all(|check| check.holds));
    let reasons = taught.iter().map(|check| !check.holds);
    let mut expected: Vec<bool> = std::iter::once(is_yes).chain(reasons).collect();
    if record.point == paxos::ADOPT_VALUE {
        // The third choice is the proposer's own value.
        expected.push(false);
    }
    let accepted = question
        .choices
        .iter()
        .map(|c| c.verdict == AnswerVerdict::Correct);
    assert_eq!(accepted.collect::<Vec<_>>(), expected);
    for choice in &question.choices {
        assert_eq!(
            choice.overrides.is_empty(),
            choice.verdict != AnswerVerdict::Wrong
        );
    }

    run.advance_to(question.arrives_at.saturating_add(CORRECT_PLAY));
    assert_eq!(violated_properties(&run), []);
    assert!(
        run.cursor()
            .monitor
            .violation(PropertyId::ElectionSafety)
            .is_none()
    );
}

/// Checks that the timeline marks the wrong choice, and that a client still shows a lost write.
fn assert_last_frame_explains_harm(decision: &DecisionSite, consequence: &Consequence) {
    let mut run = open_at_question(decision);
    consequence
        .add_as_branch(&mut run, "wrong choice".to_owned())
        .expect("there is room for a branch");
    run.advance_to(consequence.until);
    let markers = timeline(&run, decision.at, consequence.until).markers;
    assert!(
        markers
            .iter()
            .any(|marker| marker.kind == MarkerKind::RuleOverridden)
    );
    if let Some(Harm::LostWrite { client, write, .. }) = consequence.harm() {
        let client = &cluster_view(&run).clients[client.index()];
        let acknowledged = (write, Response::Done { value: None });
        assert_eq!(
            (client.pending, client.last_result),
            (None, Some(acknowledged))
        );
    }
}

/// A question with a negation cannot be answered with a plain yes or no.
fn assert_is_positive(question: &Question) {
    for (lang, negations) in [
        (Lang::En, &["without", " not ", "n't", "never"][..]),
        (Lang::Zh, &["不", "没", "无需"]),
    ] {
        let prompt = render(&question.prompt, lang);
        assert!(
            !negations.iter().any(|word| prompt.contains(word)),
            "{prompt}"
        );
    }
}

/// Checks a round, and records the answer key of everything shown in `keys`. Returns its
/// questions.
fn check_round(
    request: &QuestionRequest,
    keys: &mut BTreeMap<String, Vec<AnswerVerdict>>,
) -> Vec<Question> {
    let round = round(request);
    let mut harmful = 0;
    for (prepared, question) in &round {
        assert_key_matches_real_step(question);
        assert_is_positive(question);
        assert!(question.state.iter().all(|operand| operand.name != "N"));
        let shown = shown_text(question);
        let key = verdicts(question);
        let earlier = keys.entry(shown.clone()).or_insert_with(|| key.clone());
        assert_eq!(*earlier, key, "two answer keys for:\n{shown}");
        for (choice, consequence) in &prepared.consequences {
            assert_eq!(key[*choice], AnswerVerdict::Wrong);
            assert!(consequence.harm().is_some());
            assert_replays(&prepared.decision, consequence);
            assert_last_frame_explains_harm(&prepared.decision, consequence);
        }
        harmful += usize::from(!prepared.consequences.is_empty());
    }
    assert!(harmful >= 2, "only {harmful} harmful decisions");
    let refusals = count_refusals(&round);
    assert!((2..=4).contains(&refusals), "{refusals} answers are no");
    round.into_iter().map(|(_, question)| question).collect()
}

fn count_refusals(round: &[(PreparedQuestion, Question)]) -> usize {
    let questions = round.iter().map(|(_, question)| question);
    questions
        .filter(|question| question.choices[0].verdict != AnswerVerdict::Correct)
        .count()
}

fn check_rounds(topic: PracticeTopic) {
    let mut keys = BTreeMap::new();
    for seed in tier::seeds(8, 1_000) {
        let round = check_round(&QuestionRequest::new(topic, seed as u32, 0), &mut keys);
        let kinds = round.iter().map(|question| question.decision.point.name);
        assert_eq!(kinds.collect::<BTreeSet<_>>().len(), round.len(), "{seed}");
    }
    for seed in tier::seeds(1, 20) {
        let request = QuestionRequest {
            nodes: 5,
            ..QuestionRequest::new(topic, seed as u32, 0)
        };
        check_round(&request, &mut keys);
    }
}

#[test]
fn vote_rounds_are_fair_and_show_harm() {
    check_rounds(PracticeTopic::Vote);
}

#[test]
fn register_rounds_are_fair_and_show_harm() {
    check_rounds(PracticeTopic::Register);
}

#[test]
fn paxos_rounds_are_fair_and_show_harm() {
    check_rounds(PracticeTopic::Paxos);
}

#[test]
fn raft_rounds_are_fair_and_show_harm() {
    check_rounds(PracticeTopic::Raft);
}

#[test]
fn every_missed_rule_is_asked_again() {
    for topic in PracticeTopic::ALL {
        // A round with only two refusals has no room for a rule that is harmless to ignore.
        let mut requests = (1..).map(|seed| QuestionRequest::new(topic, seed, 0));
        let base = requests.find(|request| count_refusals(&round(request)) > 2);
        let base = base.expect("the seeds do not run out");
        for rule in topic.rules() {
            let request = QuestionRequest {
                // The first rule is not in any topic.
                missed: vec![raft::NO_LIVE_LEADER, rule],
                ..base.clone()
            };
            let fails = |question: &Question| question.record.failed_rules().contains(&rule);
            let round = round(&request);
            assert!(
                round.iter().any(|(_, question)| fails(question)),
                "{rule:?}"
            );
        }
    }
}

#[test]
fn every_wrong_choice_has_a_consequence_that_replays() {
    for seed in tier::seeds(1, 10) {
        for topic in PracticeTopic::ALL {
            for (prepared, question) in round(&QuestionRequest::new(topic, seed as u32, 0)) {
                for (index, choice) in question.choices.iter().enumerate() {
                    let consequence = find_consequence(&prepared.decision, index);
                    assert_eq!(
                        consequence.is_some(),
                        choice.verdict == AnswerVerdict::Wrong
                    );
                    let Some(consequence) = consequence else {
                        continue;
                    };
                    assert!(consequence.actions.starts_with(&choice.overrides));
                    assert_replays(&prepared.decision, &consequence);
                    if prepared.consequences.iter().any(|(i, _)| *i == index) {
                        assert!(consequence.harm().is_some());
                    }
                }
            }
        }
    }
}

#[test]
fn request_sent_to_a_worker_yields_the_same_question() {
    for index in 0..ROUND_LENGTH {
        let request = QuestionRequest::new(PracticeTopic::Raft, 3, index);
        let received = from_bytes(&to_bytes(&request)).expect("the request can be decoded");
        let (prepared, _) = ask(&received);
        assert_eq!(from_bytes(&to_bytes(&prepared)), generate(&request));
    }
}

#[test]
fn index_past_the_round_yields_no_question() {
    assert_eq!(
        generate(&QuestionRequest::new(PracticeTopic::Raft, 3, ROUND_LENGTH)),
        None
    );
}

/// The names that a question may show, and the first lesson whose text explains each.
const TAUGHT_TERMS: &[(&str, &str, &str)] = &[
    ("slot", "slot", "majority"),
    ("currentTerm", "term", "coordinator-failure"),
    ("votedFor", "votes once per term", "coordinator-failure"),
    ("reportedVotes", "earlier votes", "coordinator-failure"),
    ("(v", "version", "read-write-quorums"),
    ("write the value back", "write-back", "linearizability"),
    ("requestId", "request id", "linearizability"),
    ("highestAccepted", "reports what it has accepted", "paxos"),
    ("lastLogTerm", "up to date", "log-replication"),
    ("prevLogIndex", "prevLogIndex", "log-replication"),
    ("matchIndex", "matchIndex", "log-replication"),
];

#[test]
fn round_after_a_lesson_uses_only_what_has_been_taught() {
    for (_, explanation, id) in TAUGHT_TERMS {
        let text = crate::lessons::find_lesson(id).search_text();
        assert!(text.contains(explanation), "{id}: {explanation}");
    }
    let mut topics = BTreeSet::new();
    for lesson::Lesson { id, number, .. } in lesson::all() {
        let Some(topic) = PracticeTopic::for_lesson(id) else {
            continue;
        };
        topics.insert(topic);
        for seed in tier::seeds(2, 100) {
            let request = QuestionRequest {
                lesson_count: topic.lessons_up_to(id),
                ..QuestionRequest::new(topic, seed as u32, 0)
            };
            for question in check_round(&request, &mut BTreeMap::new()) {
                let shown = shown_text(&question);
                for (name, _, taught_in) in TAUGHT_TERMS {
                    assert!(
                        lesson::number_of(taught_in) <= Some(*number) || !shown.contains(name),
                        "{number}: {shown}"
                    );
                }
            }
        }
    }
    assert_eq!(topics.len(), PracticeTopic::ALL.len());
}

#[test]
fn hard_raft_cases_are_the_only_correct_answer_in_some_round() {
    let mut unseen = vec![raft::ENTRY_FROM_CURRENT_TERM, raft::PREV_LOG_MATCHES];
    for seed in 0..10 {
        for (_, question) in round(&QuestionRequest::new(PracticeTopic::Raft, seed, 0)) {
            unseen.retain(|rule| question.record.failed_rules() != [*rule]);
        }
    }
    assert_eq!(unseen, []);
}

#[test]
fn every_paxos_round_asks_for_the_value_to_propose() {
    for seed in tier::seeds(4, 200) {
        let round = round(&QuestionRequest::new(PracticeTopic::Paxos, seed as u32, 0));
        let mut questions = round.iter().map(|(_, question)| question);
        let question = questions.find(|question| question.decision.point == paxos::ADOPT_VALUE);
        let question = question.expect("the round has every kind of question");
        let text = |index: usize| render(&question.choices[index].text, Lang::En);
        // Compare the answer key with what the proposer really sends.
        let mut run = open_at_question(&question.decision);
        run.advance_to(question.arrives_at);
        let cluster = cluster_view(&run);
        let tally = cluster.nodes[question.node.index()].tally.as_ref();
        let proposed = tally.map(|view| view.tally.subject);
        let Some(Subject::Value {
            command: Command::Write { value, .. },
            ..
        }) = proposed
        else {
            panic!("nothing is proposed with seed {seed}");
        };
        for (index, choice) in question.choices.iter().enumerate() {
            let is_proposed = text(index).contains(&format!("x = {value}"));
            assert_eq!(
                choice.verdict == AnswerVerdict::Correct,
                is_proposed,
                "{seed}"
            );
        }
    }
}

#[test]
fn lesson_is_named_by_its_id_or_its_number_of_version_1_6() {
    // Figure 8 used to be lesson 19, after leases, and now comes before them.
    assert_eq!(PracticeTopic::Raft.lessons_up_to("figure-8"), Some(2));
    assert_eq!(PracticeTopic::Raft.lessons_up_to("19"), Some(3));
    assert_eq!(PracticeTopic::Raft.lessons_up_to("9"), Some(1));
    assert_eq!(PracticeTopic::Raft.lessons_up_to("two-phase-commit"), None);
    assert_eq!(PracticeTopic::Raft.lessons_up_to("no-such-lesson"), None);
}
