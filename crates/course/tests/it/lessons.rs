//! Tests that the lessons are valid and that their runs behave as their texts claim.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::Response;
use quorate_course::exercise::challenge::{ActionCategory, ChallengeStatus};
use quorate_course::lecture::{Lecture, Slide};
use quorate_course::lesson::{self, Lesson, ParameterExercise};
use quorate_protocols::params::ParamValue;
use quorate_run::search::{CounterexampleSearch, SearchJob};
use quorate_run::{Run, open};
use quorate_sim::action::{Action, TimedAction};
use quorate_test_support::list_repo_dir;

/// Reads the lessons from disk, so that editing one needs no rebuild.
fn load_lessons() -> Vec<(String, Lesson)> {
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

fn find_lesson(id: &str) -> Lesson {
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
    let split = find_lesson("split");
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
            "\"ask_at\":1000000",
            "/steps/0/ask_at: ",
        ),
        (
            "\"correct\":true",
            "\"correct\":false",
            "/steps/0/options: ",
        ),
        ("Which side", "**Which** side", "/steps/0/prompt: "),
        ("Node 1 got", "**Node 1 got", "/steps/0/outcome: "),
        ("\"prompt\":", "\"asks\":", "/steps/0/asks: "),
        ("\"vote\"", "\"vote\",\"colour\":1", "/steps/0/run/colour: "),
    ] {
        let error = parse_error(from, to);
        assert!(error.starts_with(expected), "{error}");
    }

    let mut mislabeled = split;
    let options = &mut mislabeled.steps[0].options;
    (options[0].correct, options[2].correct) = (false, true);
    let mismatches = lesson::verify::verify_lesson(&mislabeled);
    let mismatches: Vec<String> = mismatches
        .iter()
        .map(|error| render(error, Lang::En))
        .collect();
    assert_eq!(mismatches.len(), 2, "{mismatches:?}");
    assert!(
        mismatches[0].starts_with("Beat 1: Answer 1 is right"),
        "{mismatches:?}"
    );
    assert!(
        mismatches[1].starts_with("Beat 1: Answer 3 is marked"),
        "{mismatches:?}"
    );
}

#[test]
fn documented_examples_verify() {
    let text = include_str!("../../../../docs/lesson-format.md");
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
    let lecture = quorate_course::lecture::parse(lecture.as_bytes());
    let lecture = lecture.unwrap_or_else(|error| panic!("{}", render(&error, Lang::En)));
    assert_eq!(lecture.verify(lesson::verify::advance_unbounded), []);
}

#[test]
fn challenge_grades_user_actions() {
    let task = find_lesson("majority")
        .challenge
        .expect("the lesson has a challenge");
    let mut run = open(&task.run).expect("the scenario is valid");
    run.advance_to(task.from);
    let mut act_and_grade = |action: Action| {
        run.act(action).expect("the action is valid");
        task.evaluate(&run)
    };
    for node in [6, 5, 4] {
        assert_eq!(
            act_and_grade(Action::Kill(NodeId(node))),
            ChallengeStatus::Unsolved
        );
    }
    let done = ChallengeStatus::Solved { actions: 4 };
    assert_eq!(act_and_grade(Action::Kill(NodeId(3))), done);
    // Exceeding the target number of actions still counts as solved.
    let done = ChallengeStatus::Solved { actions: 5 };
    assert_eq!(act_and_grade(Action::Kill(NodeId(2))), done);
    let foul = ChallengeStatus::ForbiddenAction(ActionCategory::Pause);
    assert_eq!(act_and_grade(Action::Pause(NodeId(1))), foul);
    run.undo().expect("there is an action to undo");
    assert_eq!(task.evaluate(&run), done, "undone actions do not count");
}

/// Sending only the solution's client requests, without its faults, never solves a challenge.
#[test]
fn no_challenge_is_solved_by_waiting() {
    for (name, lesson) in load_lessons() {
        for task in lesson.challenges() {
            let mut scenario = task.run.clone();
            let is_request = |timed: &&TimedAction| matches!(timed.action, Action::Request { .. });
            scenario
                .schedule
                .extend(task.solution.iter().filter(is_request));
            scenario.schedule.sort_by_key(|timed| timed.at);
            let mut run = open(&scenario).expect("the scenario is valid");
            let mut at = task.from;
            while at < task.from.saturating_add(Micros::from_millis(10_000)) {
                run.advance_to(at);
                let result = task.evaluate(&run);
                assert_eq!(result, ChallengeStatus::Unsolved, "{name} at {at:?}");
                at = at.saturating_add(Micros::from_millis(200));
            }
        }
    }
}

/// For an impossible challenge the app offers a counterexample search, which must find nothing.
#[test]
fn impossible_challenges_have_no_counterexample() {
    let mut searched = 0;
    for (name, lesson) in load_lessons() {
        for task in lesson.challenges().filter(|task| task.is_impossible()) {
            let job = SearchJob {
                max_states: 60_000,
                ..SearchJob::for_scenario(&task.run, task.from).expect("the scenario is valid")
            };
            let mut search = CounterexampleSearch::new(job).expect("the job is valid");
            while !search.is_done() {
                assert_eq!(search.run_for(10_000), [], "{name}");
            }
            assert_eq!(
                search.coverage().decided,
                Some(true),
                "{name}: the search never reached a decision"
            );
            searched += 1;
        }
    }
    assert!(searched >= 2, "impossible challenges are missing");
}

fn passed(exercise: &ParameterExercise, values: &[u32]) -> Vec<bool> {
    let results = exercise.run_trials(values);
    results.iter().map(|results| results.passed).collect()
}

/// Each wrong choice fails the trial that is meant to expose it.
#[test]
fn parameter_choices_pass_the_expected_trials() {
    let exercise = |id| {
        find_lesson(id)
            .parameter_exercise
            .expect("the lesson has a parameter exercise")
    };
    for (votes, result) in [
        (1, [true, false]),
        (2, [true, false]),
        (3, [true, true]),
        (4, [false, true]),
    ] {
        assert_eq!(
            passed(&exercise("copies"), &[votes]),
            result,
            "{votes} votes"
        );
    }
    for (read, write) in (1..=5).flat_map(|read| (1..=5).map(move |write| (read, write))) {
        let result = [read + write > 5, write < 5];
        assert_eq!(
            passed(&exercise("rwn"), &[read, write]),
            result,
            "R = {read}, W = {write}"
        );
    }
    for (min, result) in [(1, [true, false]), (2, [true, true]), (3, [false, true])] {
        assert_eq!(passed(&exercise("insync"), &[min]), result, "{min} in sync");
    }
}

/// Checks the figures that the lesson on costs quotes for nodes with 90% uptime.
#[test]
fn majority_availability_matches_lesson() {
    let mut exercise = find_lesson("price")
        .parameter_exercise
        .expect("the lesson has a parameter exercise");
    let uptime = exercise.trials[0]
        .availability
        .as_mut()
        .expect("the trial measures availability");
    uptime.node = 900;
    let availability = |nodes| {
        let results = exercise.run_trials(&[nodes]);
        results[0]
            .availability
            .expect("the trial measures availability")
    };
    assert_eq!([1, 2, 3, 4].map(availability), [9_000, 8_100, 9_720, 9_477]);
}

/// The lesson's last step runs Raft, but claims the same result for other protocols.
#[test]
fn minority_is_blocked_in_paxos_and_register() {
    let lesson = find_lesson("yours");
    let raft = &lesson.steps.last().expect("the lesson has steps").run;
    let done = |run: &Run, client| {
        let mut newest_first = run.history(9).into_iter().rev();
        let last_op = newest_first.find(|op| op.client == ClientId(client));
        let response = last_op
            .and_then(|op| op.answered)
            .map(|(_, response)| response);
        response == Some(Response::Done { value: None })
    };
    for protocol in ["paxos", "register"] {
        let mut scenario = raft.clone();
        scenario.change_protocol(protocol);
        if protocol == "paxos" {
            let single = ParamValue::Text("single".to_owned());
            scenario.params.insert("mode".to_owned(), single);
        }
        // Drop the write of x that precedes the partition, because single-decree Paxos decides a
        // key only once.
        let split = Micros::from_millis(500);
        scenario.schedule.retain(|timed| timed.at >= split);
        let mut run = open(&scenario).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(3_000));
        assert!(
            done(&run, 0),
            "{protocol}: the majority side makes progress"
        );
        assert!(!done(&run, 1), "{protocol}: the minority side is blocked");
    }
}

/// A slide captured from a live run restores the exact state and continues identically.
#[test]
fn captured_slide_round_trips_through_file() {
    let mut run = open(&find_lesson("split").steps[0].run).expect("the scenario is valid");
    run.advance_to(Micros::from_millis(620));
    run.act(Action::Kill(NodeId(2))).expect("the node is up");
    run.advance_to(Micros::from_millis(900));
    let end = (run.position(), run.hash());
    // Step back by events, since a timestamp alone cannot distinguish simultaneous votes.
    for _ in 0..3 {
        run.step_back();
    }
    let begin = (run.position(), run.hash());

    let title = find_lesson("split").title;
    let mut lecture = Lecture::new(title.clone());
    lecture.slides.push(Slide::from_run(&run, title, &[]));
    let referenced = quorate_course::lecture::built_in().slides[6].clone();
    lecture.slides.push(referenced);
    let file = serde_json::to_vec_pretty(&lecture).expect("the lecture serializes");
    assert_eq!(lesson::detect_kind(&file), lesson::FileKind::Lecture);
    let parsed = quorate_course::lecture::parse(&file)
        .unwrap_or_else(|error| panic!("{}", render(&error, Lang::En)));
    assert_eq!(parsed, lecture);
    assert_eq!(parsed.verify(lesson::verify::advance_unbounded), []);

    let [captured, referenced] = &parsed.slides[..] else {
        panic!("expected two slides");
    };
    assert_eq!(
        referenced.content.step().map(|step| &step.prompt),
        Some(&find_lesson("split").steps[0].prompt)
    );
    let step = captured.content.step().expect("the slide embeds its step");
    let mut restored = open(&step.run).expect("the scenario is valid");
    restored.advance_to(step.ask_at);
    restored.seek_to_step(
        captured
            .start_event
            .expect("the slide stores its event number"),
    );
    assert_eq!((restored.position(), restored.hash()), begin);
    restored.advance_to(step.until);
    assert_eq!((restored.position(), restored.hash()), end);
}

#[test]
fn invalid_lecture_errors_name_the_field() {
    let lecture =
        |slides: &str| format!(r#"{{"version":1,"title":{{"en":"x"}},"slides":[{slides}]}}"#);
    let with_inline_step = |extra_fields: &str| {
        let run = r#""run":{"protocol":"vote"},"ask_at":"1s","until":"2s""#;
        lecture(&format!(r#"{{"content":{{{run}{extra_fields}}}}}"#))
    };
    assert!(quorate_course::lecture::parse(with_inline_step("").as_bytes()).is_ok());
    let long = "x".repeat(121);
    for (file, expected) in [
        (lecture(""), "/slides: "),
        (
            lecture(r#"{"content":"split/99"}"#),
            "/slides/0/content: This lesson has fewer beats",
        ),
        (
            lecture(r#"{"content":"splitt/1"}"#),
            "/slides/0/content: Needs a beat",
        ),
        (
            lecture(r#"{"content":7}"#),
            "/slides/0/content: Needs a beat",
        ),
        (
            lecture(r#"{"content":"split/1","colour":1}"#),
            "/slides/0/colour: ",
        ),
        (
            lecture(&[r#"{"content":"split/1"}"#; 101].join(",")),
            "/slides: At most 100",
        ),
        (
            with_inline_step(r#","colour":1"#),
            "/slides/0/content/colour: ",
        ),
        (
            with_inline_step("").replace("2s", "0.5s"),
            "/slides/0/content/ask_at: ",
        ),
        (with_inline_step("").replace("vote", "magic"), "protocol"),
        (
            with_inline_step(&format!(r#","prompt":{{"en":"{long}"}}"#)),
            "/slides/0/content/prompt: ",
        ),
        (
            with_inline_step(
                r#","options":[{"text":{"en":"a"},"correct":true},{"text":{"en":"b"},"correct":true}]"#,
            ),
            "/slides/0/content/options: ",
        ),
        (
            with_inline_step("").replace(r#""version":1"#, r#""version":9"#),
            "/version: ",
        ),
    ] {
        let error =
            quorate_course::lecture::parse(file.as_bytes()).expect_err("the lecture is invalid");
        let error = render(&error, Lang::En);
        assert!(error.contains(expected), "{expected}: {error}");
    }
}
