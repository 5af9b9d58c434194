//! Solving the lessons' exercises as a student does, in real time.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::landing::state::{OpenPage, Page, SiteSection};
use quorate_classroom::lesson::exercise::challenge::{ActionCategory, ChallengeStatus};
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::lesson::state::exercise::ExerciseIntent;
use quorate_classroom::lesson::{self, Challenge};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_protocol_api::host::NodeStatus;
use quorate_session::playback::speed::Speed;
use quorate_session::{Intent, Session, View};
use quorate_sim::action::{Action, TimedAction};
use quorate_test_support::{millis, par_map};

use crate::flows::student::Student as _;
use crate::flows::user::{TestUser, open_with_query};

/// The real time from one of the student's actions to the next.
const REACTION_MS: f64 = 1_500.0;
/// An action that a solution plans this long after the previous one depends on what happens in between.
const DELIBERATE_WAIT: Micros = Micros::from_millis(200);
/// The lesson whose exercises tell the student to step to the right moment.
const STEPPING_LESSON: &str = "coordinator-failure";

fn open_challenge(lesson: &str, number: usize) -> (TestUser, Challenge) {
    let user = open_with_query(&[("lesson", lesson), ("challenge", &number.to_string())]);
    let attempt = user.session.scene().activity.challenge();
    let challenge = attempt.expect("a challenge is open").challenge().clone();
    (user, challenge)
}

fn status(session: &Session) -> ChallengeStatus {
    let attempt = session.scene().activity.challenge();
    attempt.expect("a challenge is open").status()
}

/// Plays past `time`, pauses, and goes back to it on the timeline.
fn watch_until(user: &mut TestUser, time: Micros) {
    while user.now() < time {
        user.dispatch(Intent::Play(true));
        user.wait_for("the moment to act", |session| {
            let active = session.active_run();
            active.now() >= time || !active.is_playing()
        });
    }
    user.dispatch(Intent::Play(false));
    user.dispatch(Intent::GoToTime(time));
}

/// Performs the solution with pauses for thought, during which the app plays or waits as it chooses.
fn perform_solution(user: &mut TestUser, challenge: &Challenge, steps_first: bool) {
    let mut previous = challenge.solution[0].at;
    let is_due = |user: &TestUser| {
        let next = user.session.active_run().run().next_event_at();
        next.is_some_and(|next| next <= previous)
    };
    while steps_first && is_due(user) {
        user.dispatch(Intent::StepForward);
    }
    let mut acted_at = user.now();
    for planned in &challenge.solution {
        user.wait_ms(REACTION_MS);
        let wait = planned.at.saturating_sub(previous);
        if challenge.is_manual() {
            user.wait_for("the last click's effect", |session| !session.is_advancing());
        } else if wait >= DELIBERATE_WAIT {
            watch_until(user, acted_at.saturating_add(wait));
        }
        (previous, acted_at) = (planned.at, user.now());
        user.dispatch(Intent::ApplyAction(planned.action));
    }
}

/// Lets the run play for up to a minute, and returns the verdict.
fn await_verdict(user: &mut TestUser) -> ChallengeStatus {
    for _ in 0..120 {
        user.wait_ms(500.0);
        if status(&user.session) != ChallengeStatus::Unsolved {
            break;
        }
        user.dispatch(Intent::Play(true));
    }
    status(&user.session)
}

#[test]
fn every_exercise_can_be_solved_by_hand_at_normal_and_at_maximum_speed() {
    let mut cases = Vec::new();
    for lesson in lesson::all() {
        let challenges = (1..).zip(lesson.challenges());
        for (number, _) in challenges.filter(|(_, challenge)| !challenge.is_impossible()) {
            cases.extend([Speed::One, Speed::Max].map(|speed| (&*lesson.id, number, speed)));
        }
    }
    let failures = par_map(cases, |(lesson, number, speed)| {
        let (mut user, challenge) = open_challenge(lesson, number);
        user.dispatch(Intent::Speed(speed));
        perform_solution(&mut user, &challenge, lesson == STEPPING_LESSON);
        let verdict = await_verdict(&mut user);
        let actions = challenge.min_actions;
        let is_solved = verdict == ChallengeStatus::Solved { actions };
        (!is_solved).then(|| format!("{lesson}/{number} at {speed:?}: {verdict:?}"))
    });
    assert_eq!(failures.into_iter().flatten().collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn write_buttons_reach_both_sides_of_the_split_brain() {
    for side in [&[4][..], &[3, 4], &[2, 3, 4], &[1, 4]] {
        let (mut user, _) = open_challenge("partitions", 1);
        let side = side.iter().copied().map(NodeId).collect();
        user.dispatch(Intent::ApplyAction(Action::Partition(side)));
        for client in [0, 1].map(ClientId) {
            user.dispatch(Intent::Write(client));
        }
        let solved = ChallengeStatus::Solved { actions: 1 };
        assert_eq!(await_verdict(&mut user), solved, "{side:?}");
    }
}

#[test]
fn slow_student_causes_a_stale_read_without_touching_playback() {
    let (mut user, challenge) = open_challenge("linearizability", 1);
    for planned in &challenge.solution {
        user.dispatch(Intent::ApplyAction(planned.action));
        user.wait_ms(30_000.0);
    }
    assert_eq!(
        status(&user.session),
        ChallengeStatus::Solved { actions: 2 }
    );
}

#[test]
fn run_starts_when_the_student_has_taken_enough_actions() {
    let (mut user, challenge) = open_challenge("joint-consensus", 1);
    for (planned, plays) in challenge.solution.iter().zip([false, true]) {
        user.dispatch(Intent::ApplyAction(planned.action));
        assert_eq!(user.session.active_run().is_playing(), plays);
    }
}

#[test]
fn action_before_the_start_solves_nothing() {
    let (_, challenge) = open_challenge("two-phase-commit", 1);
    let mut scenario = challenge.scenario.clone();
    let (at, action) = (Micros::ZERO, Action::Kill(NodeId(1)));
    scenario.schedule.insert(0, TimedAction { at, action });
    let mut run = quorate_run::open(&scenario).unwrap();
    run.advance_to(challenge.start_time);
    assert_eq!(challenge.evaluate(&run), ChallengeStatus::EarlyAction);
}

#[test]
fn cursor_cannot_go_to_before_the_start() {
    for (lesson, rewind) in [
        ("majority", Intent::StepBack),
        ("majority", Intent::GoToStart),
        ("two-phase-commit", Intent::GoToTime(millis(400))),
    ] {
        let (mut user, challenge) = open_challenge(lesson, 1);
        let first_move = Intent::ApplyAction(Action::Kill(NodeId(1)));
        user.dispatch(first_move.clone());
        for _ in 0..2 {
            user.dispatch(rewind.clone());
        }
        assert_eq!(
            (user.now(), user.node_status(1)),
            (challenge.start_time, NodeStatus::Up)
        );
        user.dispatch(first_move);
        user.wait_ms(100.0);
        assert_eq!(status(&user.session), ChallengeStatus::Unsolved, "{lesson}");
    }
}

#[test]
fn verdict_belongs_to_a_branch_and_not_to_the_cursor() {
    let (mut user, challenge) = open_challenge("even-cluster-sizes", 1);
    watch_until(&mut user, millis(900));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(0))));
    let forbidden = ChallengeStatus::ForbiddenAction(ActionCategory::Crashes);
    let first_branch = user.session.active_run().run().current_branch_id();
    user.dispatch(Intent::GoToTime(challenge.start_time));
    assert_eq!(status(&user.session), forbidden);

    perform_solution(&mut user, &challenge, false);
    let solved = ChallengeStatus::Solved { actions: 1 };
    assert_eq!(await_verdict(&mut user), solved);
    user.dispatch(Intent::GoToStart);
    assert_eq!(status(&user.session), solved);
    user.dispatch(Intent::SwitchBranch(first_branch));
    assert_eq!(status(&user.session), forbidden);
}

#[test]
fn practice_opens_each_exercise_without_moving_the_place_in_the_course() {
    let mut user = open_with_query(&[]);
    let place = user.session.classroom().course_place();
    let lessons = lesson::all().iter().enumerate();
    for (index, lesson) in lessons.filter(|(_, lesson)| lesson.has_exercise()) {
        user.dispatch(Page::Practice.into());
        user.dispatch_learn(LearnIntent::StartExercise(index));
        let scene = user.session.scene();
        let position = scene.position.expect("a lesson is open");
        assert_eq!(position.lesson.id, lesson.id);
        assert!(scene.activity.challenge().is_some() || position.exercise.is_open);
        assert_eq!(user.session.classroom().page, None);
        assert!(user.session.classroom().course_place() == place);
    }
}

#[test]
fn two_writes_split_the_brain_without_play_however_quickly_they_follow() {
    for clients in [[0, 1], [1, 0]] {
        for delay_ms in [0.0, 500.0, REACTION_MS, 20_000.0] {
            let (mut user, _) = open_challenge("partitions", 1);
            let side = [3, 4].map(NodeId).into_iter().collect();
            user.dispatch(Intent::ApplyAction(Action::Partition(side)));
            user.dispatch(Intent::Write(ClientId(clients[0])));
            user.wait_ms(delay_ms);
            user.dispatch(Intent::Write(ClientId(clients[1])));
            user.wait_for("a pause", |session| !session.is_busy());
            let solved = ChallengeStatus::Solved { actions: 1 };
            assert_eq!(status(&user.session), solved, "{clients:?}, {delay_ms}");
        }
    }
}

#[test]
fn failed_trial_plays_to_its_end_and_leads_back_to_the_exercise() {
    let mut user = open_with_query(&[]);
    user.dispatch_learn(LearnIntent::StartExercise(0));
    let (setting, value) = (0, 1);
    for intent in [
        ExerciseIntent::SetValue { setting, value },
        ExerciseIntent::Check,
    ] {
        user.dispatch_learn(LearnIntent::Exercise(intent));
    }
    let answers = |user: &TestUser| user.session.scene().position.map(|it| it.exercise.clone());
    let before = answers(&user);
    let exercise = lesson::all()[0].parameter_exercise.as_ref().unwrap();
    for (trial, result) in exercise.trials.iter().zip(exercise.run_trials(&[value])) {
        user.dispatch_learn(LearnIntent::WatchTrial(result.scenario, trial.until));
        user.wait_for("a pause", |session| !session.active_run().is_playing());
        assert_eq!(user.now(), trial.until);
        user = user.reload();
        assert!(user.session.scene().is_trial());
        user.dispatch(Intent::View(View::Guided));
        assert_eq!(
            (user.session.view(), answers(&user)),
            (View::Guided, before.clone())
        );
    }
}

/// Opens a lesson's parameter exercise from the Practice page, and submits these values.
fn submit_values(user: &mut TestUser, lesson: usize, values: &[u32]) {
    user.dispatch_learn(LearnIntent::StartExercise(lesson));
    for (setting, &value) in values.iter().enumerate() {
        user.dispatch_learn(LearnIntent::Exercise(ExerciseIntent::SetValue {
            setting,
            value,
        }));
    }
    user.dispatch_learn(LearnIntent::Exercise(ExerciseIntent::Check));
}

#[test]
fn parameter_exercise_stands_beside_an_idle_cluster_and_leads_back_to_practice() {
    for (index, lesson) in lesson::all().iter().enumerate() {
        let Some(exercise) = &lesson.parameter_exercise else {
            continue;
        };
        let mut user = open_with_query(&[("page", "practice")]);
        submit_values(&mut user, index, &exercise.best);
        let mut user = user.reload();
        let mut idle = exercise.scenario(&exercise.trials[0], &exercise.best);
        idle.schedule.clear();
        assert_eq!(user.session.active_run().run().scenario(), idle);
        let section = user.session.classroom().section(&user.session);
        assert_eq!(section, SiteSection::Practice);
        user.dispatch_learn(LearnIntent::Next);
        assert_eq!(user.session.classroom().page, Some(OpenPage::EXERCISES));
    }
}

#[test]
fn every_built_in_solution_is_explained() {
    for lesson in lesson::all() {
        let challenges = lesson.challenges().map(|it| &it.explanation);
        let parameters = lesson.parameter_exercise.iter().map(|it| &it.explanation);
        assert!(
            challenges.chain(parameters).all(|text| !text.is_empty()),
            "{}",
            lesson.id
        );
    }
}

#[test]
fn solved_exercises_are_recorded_and_an_older_progress_file_keeps_them() {
    let (mut user, challenge) = open_challenge("majority", 1);
    let solved =
        |user: &TestUser| Vec::from_iter(user.session.classroom().progress().solved_exercises);
    assert!(solved(&user).is_empty());
    perform_solution(&mut user, &challenge, false);
    await_verdict(&mut user);
    submit_values(&mut user, 0, &[1]);
    assert_eq!(solved(&user), ["majority"]);
    submit_values(&mut user, 0, &[3]);

    let older = r#"{"format": "quorate-progress", "version": 2, "lessons": ["paxos"]}"#;
    user.open_file("progress.json", older);
    let user = user.reload();
    assert_eq!(solved(&user), ["majority", "replication"]);

    let mut other = open_with_query(&[]);
    other.open_file(
        "progress.json",
        &user.session.classroom().progress().to_json(),
    );
    assert_eq!(other.session.classroom().solved_exercises.count(), 2);
}
