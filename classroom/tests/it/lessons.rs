//! Tests that the lessons are valid and that their runs behave as their texts state.

use quorate_classroom::lesson::exercise::challenge::{ActionCategory, ChallengeStatus};
use quorate_classroom::lesson::units::UNITS;
use quorate_classroom::lesson::{self, Lesson, ParameterExercise, StepIndex};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::Response;
use quorate_protocol_api::params::ParamValue;
use quorate_run::search::{CounterexampleSearch, SearchJob};
use quorate_run::{Run, open};
use quorate_sim::action::{Action, TimedAction};
use quorate_test_support::Undo as _;
use quorate_test_support::list_repo_dir;

/// Reads the lessons from disk, so that editing one needs no rebuild.
fn load_lessons() -> Vec<(String, Lesson)> {
    quorate_test_support::install_python();
    let paths = list_repo_dir("static/lessons");
    let lessons = paths.iter().map(|path| {
        let name = path
            .file_stem()
            .expect("the path has a file name")
            .to_string_lossy()
            .into_owned();
        let text = std::fs::read_to_string(path).expect("the file is readable");
        let lesson = lesson::parse(&text);
        let lesson = lesson.unwrap_or_else(|error| panic!("{name}: {}", render(&error, Lang::En)));
        (name, lesson)
    });
    lessons.collect()
}

pub(crate) fn find_lesson(id: &str) -> Lesson {
    let lesson = load_lessons()
        .into_iter()
        .find(|(_, lesson)| lesson.id == id);
    lesson.expect("the lesson exists").1
}

#[test]
fn every_step_matches_its_text() {
    let mut steps = 0;
    for (name, lesson) in load_lessons() {
        let mismatches = lesson::verify::verify_lesson(&lesson);
        let mismatches: Vec<String> = mismatches
            .iter()
            .map(|error| render(error, Lang::En))
            .collect();
        assert!(mismatches.is_empty(), "{name}:\n{}", mismatches.join("\n"));
        steps += lesson.steps.len();
    }
    assert!(steps >= 40, "lesson steps are missing");
}

#[test]
fn file_names_match_number_and_id() {
    for (name, lesson) in load_lessons() {
        assert_eq!(name, format!("{:02}-{}", lesson.number, lesson.id));
    }
}

#[test]
fn units_list_the_lessons_in_order_and_have_a_picture_of_their_own() {
    let ids = lesson::all().iter().map(|lesson| &lesson.id);
    assert!(ids.eq(UNITS.iter().flat_map(|unit| &unit.lessons)));
    assert!(
        (1..)
            .zip(lesson::all())
            .all(|(n, lesson)| lesson.number == n)
    );
    for unit in &*UNITS {
        let step = StepIndex::from_name(&unit.picture).expect("the step exists");
        assert!(unit.lessons.contains(&lesson::all()[step.lesson].id));
    }
}

#[test]
fn every_lesson_ends_with_an_exercise() {
    for (name, lesson) in load_lessons() {
        let has_exercise = lesson.challenge.is_some()
            || lesson.parameter_exercise.is_some()
            || lesson.classify_exercise.is_some();
        assert!(has_exercise, "{name}");
    }
}

/// A number in a text would become wrong when a lesson is added.
#[test]
fn no_text_refers_to_a_lesson_by_its_number() {
    let folders = ["static/lessons", "static/lectures", "static/library"];
    for path in folders.into_iter().flat_map(list_repo_dir) {
        let text = std::fs::read_to_string(&path).expect("the file is readable");
        let mut after_word = text.split("esson ").skip(1);
        let has_english = after_word.any(|rest| rest.starts_with(|c: char| c.is_ascii_digit()));
        let mut before_word = text.split(" 课");
        let has_chinese = before_word.any(|start| start.ends_with(|c: char| c.is_ascii_digit()));
        assert!(!has_english && !has_chinese, "{}", path.display());
    }
}

#[test]
fn bundled_lessons_match_files_in_order() {
    let mut built_in: Vec<&Lesson> = lesson::all().iter().chain(lesson::planned()).collect();
    built_in.sort_by_key(|lesson| lesson.number);
    let loaded = load_lessons();
    assert_eq!(
        built_in,
        loaded.iter().map(|(_, lesson)| lesson).collect::<Vec<_>>()
    );
    assert!(lesson::all().is_sorted_by_key(|lesson| lesson.number));
}

#[test]
fn errors_identify_the_field_or_answer() {
    let split = find_lesson("partitions");
    let text = serde_json::to_string(&split).expect("the lesson serializes");
    let parse_error = |from: &str, to: &str| {
        let changed = text.replacen(from, to, 1);
        assert_ne!(changed, text, "the lesson does not contain {from}");
        let error = lesson::parse(&changed).expect_err("the modified lesson is invalid");
        render(&error, Lang::En)
    };
    for (from, to, expected) in [
        (
            "\"ask_at\":620000",
            "\"ask_at\":1200000",
            "/steps/0/question/ask_at: ",
        ),
        (
            "\"correct\":true",
            "\"correct\":false",
            "/steps/0/question/options: ",
        ),
        ("Which side", "**Which** side", "/steps/0/question/prompt: "),
        ("Node 1 got", "**Node 1 got", "/steps/0/question/outcome: "),
        ("\"prompt\":", "\"asks\":", "/steps/0/question/asks: "),
        ("\"vote\"", "\"vote\",\"colour\":1", "/steps/0/run/colour: "),
    ] {
        let error = parse_error(from, to);
        assert!(error.starts_with(expected), "{error}");
    }

    let mut mislabeled = split;
    let options = &mut mislabeled.steps[0].question.options;
    (options[0].correct, options[2].correct) = (false, true);
    let mismatches = lesson::verify::verify_lesson(&mislabeled);
    let mismatches: Vec<String> = mismatches
        .iter()
        .map(|error| render(error, Lang::En))
        .collect();
    assert_eq!(mismatches.len(), 2, "{mismatches:?}");
    assert!(
        mismatches[0].starts_with("Step 1: Answer 1 is correct"),
        "{mismatches:?}"
    );
    assert!(
        mismatches[1].starts_with("Step 1: Answer 3 is marked"),
        "{mismatches:?}"
    );
}

#[test]
fn documented_examples_verify() {
    let text = include_str!("../../../docs/lesson-format.md");
    let mut examples = text.split("```json\n").skip(1);
    let mut next_example = |needle: &str| {
        let example = examples.find(|text| text.contains(needle));
        example.and_then(|text| text.split("```").next())
    };
    let example = next_example("\"steps\"").expect("the document has an example lesson");
    let lesson =
        lesson::parse(example).unwrap_or_else(|error| panic!("{}", render(&error, Lang::En)));
    assert_eq!(lesson::verify::verify_lesson(&lesson), []);
    let lecture = next_example("\"slides\"").expect("the document has an example lecture");
    let lecture = quorate_classroom::lecture::parse(lecture.as_bytes());
    let lecture = lecture.unwrap_or_else(|error| panic!("{}", render(&error, Lang::En)));
    assert_eq!(lecture.verify(quorate_run::Deadline::NEVER), []);
}

#[test]
fn challenge_grades_user_actions() {
    let challenge = find_lesson("majority")
        .challenge
        .expect("the lesson has a challenge");
    let mut run = open(&challenge.scenario).expect("the scenario is valid");
    run.advance_to(challenge.start_time);
    let mut act_and_grade = |action: Action| {
        run.act(action).expect("the action is valid");
        challenge.evaluate(&run)
    };
    for node in [6, 5, 4] {
        assert_eq!(
            act_and_grade(Action::Kill(NodeId(node))),
            ChallengeStatus::Unsolved
        );
    }
    let forbidden = ChallengeStatus::ForbiddenAction(ActionCategory::Pause);
    assert_eq!(act_and_grade(Action::Pause(NodeId(1))), forbidden);
    run.undo().expect("there is an action to undo");
    // Exceeding the target number of actions still counts as solved, and later actions do not count.
    let [revived, last, later] = [6, 3, 2].map(NodeId);
    for action in [
        Action::Restart(revived),
        Action::Kill(revived),
        Action::Kill(last),
        Action::Pause(later),
    ] {
        run.act(action).expect("the action is valid");
    }
    assert_eq!(
        challenge.evaluate(&run),
        ChallengeStatus::Solved { actions: 6 }
    );
}

#[test]
fn write_that_was_never_committed_does_not_count_as_lost() {
    let mut lesson = find_lesson("async-replication");
    lesson.steps.clear();
    let challenge = lesson
        .challenge
        .as_mut()
        .expect("the lesson has a challenge");
    challenge.solution[0].action = Action::Kill(NodeId(0));
    assert_eq!(lesson::verify::verify_lesson(&lesson).len(), 1);
}

#[test]
fn goal_that_the_search_does_not_look_for_needs_a_solution() {
    let mut lesson = find_lesson("majority");
    lesson.steps.clear();
    let challenge = lesson
        .challenge
        .as_mut()
        .expect("the lesson has a challenge");
    challenge.solution.clear();
    assert!(!challenge.is_impossible());
    assert_eq!(lesson::verify::verify_lesson(&lesson).len(), 1);
}

/// Sending only the solution's client requests, without its faults, never solves a challenge.
#[test]
fn no_challenge_is_solved_by_waiting() {
    for (name, lesson) in load_lessons() {
        for challenge in lesson.challenges() {
            let mut scenario = challenge.scenario.clone();
            let is_request = |timed: &&TimedAction| matches!(timed.action, Action::Request { .. });
            scenario
                .schedule
                .extend(challenge.solution.iter().filter(is_request));
            scenario.schedule.sort_by_key(|timed| timed.at);
            let mut run = open(&scenario).expect("the scenario is valid");
            run.advance_to(
                challenge
                    .start_time
                    .saturating_add(Micros::from_millis(10_000)),
            );
            assert_eq!(
                challenge.evaluate(&run),
                ChallengeStatus::Unsolved,
                "{name}"
            );
        }
    }
}

/// For an impossible challenge the app offers a counterexample search, which must find nothing.
#[test]
fn impossible_challenges_have_no_counterexample() {
    let mut searched = 0;
    for (name, lesson) in load_lessons() {
        for challenge in lesson
            .challenges()
            .filter(|challenge| challenge.is_impossible())
        {
            let job = SearchJob {
                max_states: 60_000,
                ..SearchJob::automatic(&challenge.scenario, challenge.start_time)
                    .expect("the scenario is valid")
            };
            let mut search = CounterexampleSearch::new(job).expect("the job is valid");
            while !search.is_done() {
                assert_eq!(search.run_for(10_000), [], "{name}");
            }
            assert_eq!(search.coverage().unexercised, [], "{name}");
            searched += 1;
        }
    }
    assert!(searched >= 2, "impossible challenges are missing");
}

/// Returns whether each trial passes with the given parameter values.
fn passed(exercise: &ParameterExercise, values: &[u32]) -> Vec<bool> {
    let results = exercise.run_trials(values);
    results.iter().map(|result| result.passed).collect()
}

/// Each wrong choice fails the trial that is meant to expose it.
#[test]
fn parameter_choices_pass_the_expected_trials() {
    let exercise = |id| {
        find_lesson(id)
            .parameter_exercise
            .expect("the lesson has a parameter exercise")
    };
    for (votes, expected) in [
        (1, [true, false]),
        (2, [true, false]),
        (3, [true, true]),
        (4, [false, true]),
    ] {
        assert_eq!(
            passed(&exercise("replication"), &[votes]),
            expected,
            "{votes} votes"
        );
    }
    for (read, write) in (1..=5).flat_map(|read| (1..=5).map(move |write| (read, write))) {
        let expected = [read + write > 5, write < 5];
        assert_eq!(
            passed(&exercise("read-write-quorums"), &[read, write]),
            expected,
            "R = {read}, W = {write}"
        );
    }
    for (min_in_sync, expected) in [(1, [true, false]), (2, [true, true]), (3, [false, true])] {
        assert_eq!(
            passed(&exercise("in-sync-replicas"), &[min_in_sync]),
            expected,
            "{min_in_sync} in sync"
        );
    }
}

/// Checks the figures that the lesson on costs quotes for nodes with 90% uptime.
#[test]
fn majority_availability_matches_lesson() {
    let mut exercise = find_lesson("performance")
        .parameter_exercise
        .expect("the lesson has a parameter exercise");
    let uptime = exercise.trials[0]
        .availability
        .as_mut()
        .expect("the trial measures availability");
    uptime.node_per_thousand = 900;
    let availability = |nodes| {
        let results = exercise.run_trials(&[nodes]);
        let cases = results[0]
            .availability
            .expect("the trial measures availability");
        10_000 * cases.up / (cases.up + cases.down)
    };
    // In hundredths of a percent.
    assert_eq!([1, 2, 3, 4].map(availability), [9_000, 8_100, 9_720, 9_477]);
}

#[test]
fn availability_needs_the_number_of_nodes() {
    let text = include_str!("../../../static/lessons/23-performance.json");
    let text = text.replace(r#""param": "nodes""#, r#""param": "votes""#);
    let error = lesson::parse(&text).expect_err("the trial has no size");
    let error = render(&error, Lang::En);
    assert!(error.contains("/trials/0/run/params/nodes"), "{error}");
}

/// The lesson's last step runs the register, but states the same result for other protocols.
#[test]
fn minority_is_blocked_in_paxos_and_raft() {
    let lesson = find_lesson("real-systems");
    let register = &lesson.steps.last().expect("the lesson has steps").scenario;
    let is_acknowledged = |run: &Run, client| {
        let mut newest_first = run.history(usize::MAX).into_iter().rev();
        let last_op = newest_first.find(|op| op.client == ClientId(client));
        let response = last_op
            .and_then(|op| op.answered)
            .map(|(_, response)| response);
        response == Some(Response::Done { value: None })
    };
    for protocol in ["paxos", "raft"] {
        let mut scenario = register.clone();
        scenario.change_protocol(protocol);
        if protocol == "paxos" {
            let single = ParamValue::Text("single".to_owned());
            scenario.params.insert("mode".to_owned(), single);
        }
        // Drop the write of x that precedes the partition, because single-decree Paxos decides a
        // key only once.
        let partition_time = Micros::from_millis(500);
        scenario.schedule.retain(|timed| timed.at >= partition_time);
        let mut run = open(&scenario).expect("the scenario is valid");
        // Raft has to elect a leader first.
        run.advance_to(Micros::from_millis(5_000));
        assert!(
            is_acknowledged(&run, 0),
            "{protocol}: the majority side makes progress"
        );
        assert!(
            !is_acknowledged(&run, 1),
            "{protocol}: the minority side is blocked"
        );
    }
}

/// The step's run shuts nothing down, so this tries the moment that each option names. The leader
/// then restarts, because it could otherwise finish the change with the acks that it already has.
#[test]
fn only_the_marked_moment_is_safe_for_shutting_down_old_voters() {
    let steps = find_lesson("joint-consensus").steps;
    let mut first_plan = steps[0].scenario.schedule.iter().map(|timed| &timed.action);
    let write = first_plan.find(|action| matches!(action, Action::Request { .. }));
    let write = write.expect("the first step has a write");
    let (plan, question) = (&steps[1].scenario.schedule, &steps[1].question);
    let heal = plan.iter().find(|timed| timed.action == Action::HealAll);
    let heal = heal.expect("the partition heals");

    let commits_after_shutdown = |shutdown: Micros| {
        let mut scenario = steps[1].scenario.clone();
        let actions = [
            (shutdown, Action::Kill(NodeId(1))),
            (shutdown, Action::Kill(NodeId(2))),
            (shutdown, Action::Kill(NodeId(0))),
            (shutdown, Action::Restart(NodeId(0))),
            (Micros::from_millis(5_000), *write),
        ];
        let schedule = &mut scenario.schedule;
        schedule.extend(actions.map(|(at, action)| TimedAction { at, action }));
        schedule.sort_by_key(|timed| timed.at);
        let mut run = open(&scenario).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(15_000));
        let mut responses = run
            .history(usize::MAX)
            .into_iter()
            .filter_map(|op| op.answered);
        responses.any(|(_, response)| response == Response::Done { value: None })
    };
    let commits = [question.ask_at, heal.at, question.until].map(commits_after_shutdown);
    let marked: Vec<bool> = question.options.iter().map(|it| it.correct).collect();
    assert_eq!(marked, commits);
}

/// These steps end while their Accepts are on the way, and assertions cannot refer to what a message
/// carries. So this checks their answers by what follows.
#[test]
fn paxos_steps_that_end_on_an_accept_continue_as_they_say() {
    let mut lesson = find_lesson("paxos");
    let steps = std::mem::take(&mut lesson.steps);
    // One round trip and the news of the choice take six messages, and the response is the seventh.
    let without_prepare = r#"{
        "sent": {"since": "520ms", "count": 7},
        "answered": {"A": 2},
        "stored": [
            {"node": 1, "key": "x", "value": 7},
            {"node": 2, "key": "x", "value": 7},
            {"node": 3, "key": "x", "value": 7}
        ]
    }"#;
    let highest_report = r#"{
        "properties": {"agreement": "holds"},
        "happened": [{"decided": {"key": "x", "value": 4, "node": 2}}],
        "never": [{"decided": {"key": "x", "value": 7}}, {"decided": {"key": "x", "value": 9}}]
    }"#;
    for (index, until, answer, assertions) in [
        (3, 700, "Accept,", without_prepare),
        (4, 1_500, "4:", highest_report),
    ] {
        let mut step = steps[index].clone();
        for option in &step.question.options {
            assert_eq!(option.text.en.starts_with(answer), option.correct);
        }
        step.question.until = Micros::from_millis(until);
        step.assertions = vec![serde_json::from_str(assertions).expect("the JSON is valid")];
        lesson.steps = vec![step];
        assert_eq!(lesson::verify::verify_lesson(&lesson), [], "{answer}");
    }
}

/// Assertions cannot refer to rates, so this checks those that the lesson on load quotes against
/// the figure that the stage shows with each answer.
#[test]
fn request_rates_match_lesson() {
    let lesson = find_lesson("load-and-sharding");
    let quoted = [
        (170.0, "About 170"),
        (380.0, "About 380"),
        (145.0, "Just under 150"),
        (112.0, "about 112"),
    ];
    for (step, (expected, text)) in lesson.steps.iter().zip(quoted) {
        assert!(step.question.outcome.en.contains(text), "{text}");
        let mut run = open(&step.scenario).expect("the scenario is valid");
        run.advance_to(step.question.until);
        let load = run.cursor().world.load_at(step.question.until);
        let rate = load.recent_throughput.expect("time has passed");
        assert!((rate / expected - 1.0).abs() < 0.03, "{text}: {rate}");
    }
}

#[test]
fn figure_8_lesson_passes_through_each_panel_of_the_figure() {
    let logs = |run: &Run| -> Vec<Vec<u32>> {
        let cluster = quorate_view::stage::cluster_view(run);
        let logs = cluster
            .nodes
            .iter()
            .filter_map(|node| node.view.log.as_ref());
        logs.map(|log| log.entries.iter().map(|entry| entry.term).collect())
            .collect()
    };
    let steps = find_lesson("figure-8").steps;
    for (panel, step, at) in [
        ('a', 0, steps[0].question.ask_at),
        ('b', 1, steps[1].captions[0].at),
        ('c', 2, steps[2].captions[0].at),
        // The step ends while node 1 is still down, and says what follows its restart.
        ('d', 2, Micros::from_millis(2_470)),
        ('e', 3, steps[3].question.ask_at),
    ] {
        let figure = quorate_run::catalog::by_id(&format!("raft-logs-figure-8{panel}"));
        let figure = open(&figure.expect("the figure is built in")).expect("the figure is valid");
        let mut run = open(&steps[step].scenario).expect("the scenario is valid");
        run.advance_to(at);
        assert_eq!(logs(&run).len(), 5);
        assert_eq!(logs(&run), logs(&figure), "({panel})");
    }
}
