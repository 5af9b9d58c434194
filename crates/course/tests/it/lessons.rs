//! Tests that the lessons are valid and that their runs behave as their texts claim.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::Response;
use quorate_course::exercise::challenge::{Judgement, Tool};
use quorate_course::lecture::{Lecture, Moment};
use quorate_course::lesson::{self, Choose, Lesson};
use quorate_protocols::params::ParamValue;
use quorate_run::search::{Hunt, Job};
use quorate_run::{Run, open};
use quorate_sim::action::{Action, Intervention};
use quorate_test_support::list_repo_dir;

/// Reads the lessons from disk, so that editing one needs no rebuild.
fn files() -> Vec<(String, Lesson)> {
    let paths = list_repo_dir("static/lessons");
    let read = paths.iter().map(|path| {
        let name = path
            .file_stem()
            .expect("the path has a file name")
            .to_string_lossy()
            .into_owned();
        let text = std::fs::read_to_string(path).expect("the file is readable");
        let lesson = lesson::parse(&text);
        let lesson = lesson.unwrap_or_else(|why| panic!("{name}: {}", render(&why, Lang::En)));
        (name, lesson)
    });
    read.collect()
}

fn find(id: &str) -> Lesson {
    let lesson = files().into_iter().find(|(_, lesson)| lesson.id == id);
    lesson.expect("the lesson exists").1
}

#[test]
fn every_beat_comes_out_as_its_texts_say() {
    let mut beats = 0;
    for (name, lesson) in files() {
        let wrong = lesson::verify::unproven(&lesson);
        let wrong: Vec<String> = wrong.iter().map(|why| render(why, Lang::En)).collect();
        assert!(wrong.is_empty(), "{name}:\n{}", wrong.join("\n"));
        beats += lesson.beats.len();
    }
    assert!(beats >= 40, "lesson steps are missing");
}

#[test]
fn a_file_is_called_by_its_number_and_name() {
    for (name, lesson) in files() {
        assert_eq!(name, format!("{:02}-{}", lesson.number, lesson.id));
    }
}

#[test]
fn the_program_has_every_lesson_in_order() {
    let mut built_in: Vec<&Lesson> = lesson::all().iter().chain(lesson::coming()).collect();
    built_in.sort_by_key(|lesson| lesson.number);
    let files = files();
    assert_eq!(
        built_in,
        files.iter().map(|(_, lesson)| lesson).collect::<Vec<_>>()
    );
    assert!(lesson::all().is_sorted_by_key(|lesson| lesson.number));
}

#[test]
fn what_is_wrong_is_named() {
    let split = find("split");
    let text = serde_json::to_string(&split).expect("the lesson serializes");
    let refused = |from: &str, to: &str| {
        let changed = text.replacen(from, to, 1);
        assert_ne!(changed, text, "the lesson does not contain {from}");
        let why = lesson::parse(&changed).expect_err("the modified lesson is invalid");
        render(&why, Lang::En)
    };
    for (from, to, names) in [
        (
            "\"ask_at\":620000",
            "\"ask_at\":1000000",
            "/beats/0/ask_at: ",
        ),
        ("\"right\":true", "\"right\":false", "/beats/0/options: "),
        ("Which side", "**Which** side", "/beats/0/ask: "),
        ("Node 1 got", "**Node 1 got", "/beats/0/happened: "),
        ("\"ask\":", "\"asks\":", "/beats/0/asks: "),
        ("\"vote\"", "\"vote\",\"colour\":1", "/beats/0/run/colour: "),
    ] {
        let why = refused(from, to);
        assert!(why.starts_with(names), "{why}");
    }

    let mut untrue = split;
    let options = &mut untrue.beats[0].options;
    (options[0].right, options[2].right) = (false, true);
    let wrong = lesson::verify::unproven(&untrue);
    let wrong: Vec<String> = wrong.iter().map(|why| render(why, Lang::En)).collect();
    assert_eq!(wrong.len(), 2, "{wrong:?}");
    assert!(
        wrong[0].starts_with("Beat 1: Answer 1 is right"),
        "{wrong:?}"
    );
    assert!(
        wrong[1].starts_with("Beat 1: Answer 3 is marked"),
        "{wrong:?}"
    );
}

#[test]
fn the_documented_example_is_its_own_test() {
    let text = include_str!("../../../../docs/lesson-format.md");
    let mut examples = text.split("```json\n").skip(1);
    let mut with = |words: &str| {
        let example = examples.find(|text| text.contains(words));
        example.and_then(|text| text.split("```").next())
    };
    let example = with("\"beats\"").expect("the document has an example lesson");
    let lesson = lesson::parse(example).unwrap_or_else(|why| panic!("{}", render(&why, Lang::En)));
    assert_eq!(lesson::verify::unproven(&lesson), []);
    let lecture = with("\"moments\"").expect("the document has an example lecture");
    let lecture = quorate_course::lecture::parse(lecture.as_bytes());
    let lecture = lecture.unwrap_or_else(|why| panic!("{}", render(&why, Lang::En)));
    assert_eq!(lecture.unproven(lesson::verify::to_the_end), []);
}

#[test]
fn a_task_judges_what_the_learner_did() {
    let task = find("majority").task.expect("the lesson has a challenge");
    let mut player = open(&task.run).expect("the scenario is valid");
    player.advance_to(task.from);
    let mut does = |action: Action| {
        player.act(action).expect("the action is valid");
        task.judge(&player)
    };
    for node in [6, 5, 4] {
        assert_eq!(does(Action::Kill(NodeId(node))), Judgement::NotYet);
    }
    let done = Judgement::Done { actions: 4 };
    assert_eq!(does(Action::Kill(NodeId(3))), done);
    // Exceeding the target number of actions still counts as solved.
    let done = Judgement::Done { actions: 5 };
    assert_eq!(does(Action::Kill(NodeId(2))), done);
    let foul = Judgement::Foul(Tool::Pause);
    assert_eq!(does(Action::Pause(NodeId(1))), foul);
    player.undo().expect("there is an action to undo");
    assert_eq!(task.judge(&player), done, "undone actions do not count");
}

/// Sending only the solution's client requests, without its faults, never solves a challenge.
#[test]
fn no_task_is_done_by_waiting() {
    for (name, lesson) in files() {
        for task in lesson.tasks() {
            let mut run = task.run.clone();
            let asks = |planned: &&Intervention| matches!(planned.action, Action::Request { .. });
            run.plan.extend(task.solution.iter().filter(asks));
            run.plan.sort_by_key(|planned| planned.at);
            let mut player = open(&run).expect("the scenario is valid");
            let mut at = task.from;
            while at < task.from.plus(Micros::from_millis(10_000)) {
                player.advance_to(at);
                let judged = task.judge(&player);
                assert_eq!(judged, Judgement::NotYet, "{name} at {at:?}");
                at = at.plus(Micros::from_millis(200));
            }
        }
    }
}

/// For an impossible challenge the app offers a counterexample search, which must find nothing.
#[test]
fn what_cannot_be_done_is_not_found_by_the_search_either() {
    let mut tried = 0;
    for (name, lesson) in files() {
        for task in lesson.tasks().filter(|task| task.is_in_vain()) {
            let job = Job {
                states: 60_000,
                ..Job::about(&task.run, task.from).expect("the scenario is valid")
            };
            let mut hunt = Hunt::new(job).expect("the job is valid");
            while !hunt.is_done() {
                assert_eq!(hunt.run_for(10_000), [], "{name}");
            }
            assert_eq!(
                hunt.coverage().decided,
                Some(true),
                "{name}: the search never reached a decision"
            );
            tried += 1;
        }
    }
    assert!(tried >= 2, "impossible challenges are missing");
}

fn passed(choose: &Choose, values: &[u32]) -> Vec<bool> {
    let tried = choose.tried(values);
    tried.iter().map(|tried| tried.passed).collect()
}

/// Each wrong choice fails the trial that is meant to expose it.
#[test]
fn choices_are_tried_by_runs() {
    let choose = |id| {
        find(id)
            .choose
            .expect("the lesson has a parameter exercise")
    };
    for (votes, result) in [
        (1, [true, false]),
        (2, [true, false]),
        (3, [true, true]),
        (4, [false, true]),
    ] {
        assert_eq!(passed(&choose("copies"), &[votes]), result, "{votes} votes");
    }
    for (read, write) in (1..=5).flat_map(|read| (1..=5).map(move |write| (read, write))) {
        let result = [read + write > 5, write < 5];
        assert_eq!(
            passed(&choose("rwn"), &[read, write]),
            result,
            "R = {read}, W = {write}"
        );
    }
    for (min, result) in [(1, [true, false]), (2, [true, true]), (3, [false, true])] {
        assert_eq!(passed(&choose("insync"), &[min]), result, "{min} in sync");
    }
}

/// Checks the figures that the lesson on costs quotes for nodes with 90% uptime.
#[test]
fn how_much_of_the_time_a_majority_is_up() {
    let mut choose = find("price")
        .choose
        .expect("the lesson has a parameter exercise");
    let up = choose.trials[0]
        .up
        .as_mut()
        .expect("the trial measures availability");
    up.node = 900;
    let share = |nodes| {
        let tried = choose.tried(&[nodes]);
        tried[0].up.expect("the trial measures availability")
    };
    assert_eq!([1, 2, 3, 4].map(share), [9_000, 8_100, 9_720, 9_477]);
}

/// The lesson's last step runs Raft, but claims the same result for other protocols.
#[test]
fn others_stop_on_the_smaller_side_as_well() {
    let lesson = find("yours");
    let raft = &lesson.beats.last().expect("the lesson has steps").run;
    let done = |player: &Run, client| {
        let mut newest_first = player.history(9).into_iter().rev();
        let its_last = newest_first.find(|seen| seen.client == ClientId(client));
        let response = its_last
            .and_then(|seen| seen.answered)
            .map(|(_, response)| response);
        response == Some(Response::Done { value: None })
    };
    for protocol in ["paxos", "register"] {
        let mut run = raft.clone();
        run.change_protocol(protocol);
        if protocol == "paxos" {
            let single = ParamValue::Word("single".to_owned());
            run.params.insert("mode".to_owned(), single);
        }
        // Drop the write of x that precedes the partition, because single-decree Paxos decides a
        // key only once.
        let split = Micros::from_millis(500);
        run.plan.retain(|planned| planned.at >= split);
        let mut player = open(&run).expect("the scenario is valid");
        player.advance_to(Micros::from_millis(3_000));
        assert!(
            done(&player, 0),
            "{protocol}: the majority side makes progress"
        );
        assert!(
            !done(&player, 1),
            "{protocol}: the minority side is blocked"
        );
    }
}

/// A slide captured from a live run restores the exact state and continues identically.
#[test]
fn a_kept_moment_comes_back_from_its_file() {
    let mut run = open(&find("split").beats[0].run).expect("the scenario is valid");
    run.advance_to(Micros::from_millis(620));
    run.act(Action::Kill(NodeId(2))).expect("the node is up");
    run.advance_to(Micros::from_millis(900));
    let end = (run.moment(), run.hash());
    // Step back by events, since a timestamp alone cannot distinguish simultaneous votes.
    for _ in 0..3 {
        run.step_back();
    }
    let begin = (run.moment(), run.hash());

    let title = find("split").title;
    let mut lecture = Lecture::new(title.clone());
    lecture.moments.push(Moment::kept(&run, title, &[]));
    let named = quorate_course::lecture::ready_made().moments[6].clone();
    lecture.moments.push(named);
    let file = serde_json::to_vec_pretty(&lecture).expect("the lecture serializes");
    assert_eq!(lesson::kind_of(&file), lesson::Kind::Lecture);
    let read = quorate_course::lecture::parse(&file)
        .unwrap_or_else(|why| panic!("{}", render(&why, Lang::En)));
    assert_eq!(read, lecture);
    assert_eq!(read.unproven(lesson::verify::to_the_end), []);

    let [kept, named] = &read.moments[..] else {
        panic!("expected two slides");
    };
    assert_eq!(
        named.beat.beat().map(|beat| &beat.ask),
        Some(&find("split").beats[0].ask)
    );
    let beat = kept.beat.beat().expect("the slide embeds its step");
    let mut again = open(&beat.run).expect("the scenario is valid");
    again.advance_to(beat.ask_at);
    again.go_to_step(kept.step.expect("the slide stores its event number"));
    assert_eq!((again.moment(), again.hash()), begin);
    again.advance_to(beat.until);
    assert_eq!((again.moment(), again.hash()), end);
}

#[test]
fn a_lecture_from_anyone_is_refused_by_name() {
    let lecture =
        |moments: &str| format!(r#"{{"version":1,"title":{{"en":"x"}},"moments":[{moments}]}}"#);
    let own = |more: &str| {
        let run = r#""run":{"protocol":"vote"},"ask_at":"1s","until":"2s""#;
        lecture(&format!(r#"{{"beat":{{{run}{more}}}}}"#))
    };
    assert!(quorate_course::lecture::parse(own("").as_bytes()).is_ok());
    let long = "x".repeat(121);
    for (file, names) in [
        (lecture(""), "/moments: "),
        (
            lecture(r#"{"beat":"split/99"}"#),
            "/moments/0/beat: This lesson has fewer beats",
        ),
        (
            lecture(r#"{"beat":"splitt/1"}"#),
            "/moments/0/beat: Needs a beat",
        ),
        (lecture(r#"{"beat":7}"#), "/moments/0/beat: Needs a beat"),
        (
            lecture(r#"{"beat":"split/1","colour":1}"#),
            "/moments/0/colour: ",
        ),
        (
            lecture(&[r#"{"beat":"split/1"}"#; 101].join(",")),
            "/moments: At most 100",
        ),
        (own(r#","colour":1"#), "/moments/0/beat/colour: "),
        (own("").replace("2s", "0.5s"), "/moments/0/beat/ask_at: "),
        (own("").replace("vote", "magic"), "protocol"),
        (
            own(&format!(r#","ask":{{"en":"{long}"}}"#)),
            "/moments/0/beat/ask: ",
        ),
        (
            own(
                r#","options":[{"text":{"en":"a"},"right":true},{"text":{"en":"b"},"right":true}]"#,
            ),
            "/moments/0/beat/options: ",
        ),
        (
            own("").replace(r#""version":1"#, r#""version":9"#),
            "/version: ",
        ),
    ] {
        let why =
            quorate_course::lecture::parse(file.as_bytes()).expect_err("the lecture is invalid");
        let why = render(&why, Lang::En);
        assert!(why.contains(names), "{names}: {why}");
    }
}
