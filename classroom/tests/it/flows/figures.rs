//! Editing a figure, asking about it, playing the evidence and solving exercises.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::figure::state::{Figure, FigureIntent, Mode};
use quorate_classroom::figure::{Cell, Evidence, Grid, GridKind, MAX_EDITED_ENTRIES, Question};
use quorate_core::i18n::Lang;
use quorate_core::ids::{Micros, NodeId};
use quorate_render::picture::Shape;
use quorate_session::{Intent, Panel, PresentIntent, Storage, View};
use quorate_sim::scenario::{parse, permalink};

use crate::flows::user::{PAGE, TestUser, open_url, open_with_query};

const FIGURE_8: &str = "124,12,12,1,13";

fn open_figure(id: &'static str) -> TestUser {
    let mut user = open_with_query(&[]);
    user.dispatch(Intent::OpenPreset(id));
    user
}

fn figure(user: &TestUser) -> &Figure {
    user.session.scene().figure().expect("a figure is shown")
}

fn send(user: &mut TestUser, intent: FigureIntent) {
    user.dispatch(Intent::from(intent));
}

fn enter(user: &mut TestUser, node: u8, column: usize, text: &str) {
    let node = NodeId(node);
    send(
        user,
        FigureIntent::Enter(Cell { node, column }, text.to_owned()),
    );
}

fn logs(text: &str) -> Grid {
    Grid::parse(GridKind::Logs, text, MAX_EDITED_ENTRIES).expect("the grid is valid")
}

#[test]
fn figure_waits_with_its_questions_and_survives_links_and_reloads() {
    let mut user = open_figure("raft-logs-figure-8c");
    user.wait_ms(500.0);
    assert_eq!(
        (figure(&user).grid(), user.now()),
        (&logs(FIGURE_8), Micros::ZERO)
    );
    let is_wide_screen = false;
    assert_eq!(
        user.session.shown_panel(is_wide_screen).unwrap(),
        Panel::Check
    );
    enter(&mut user, 3, 0, "?");
    let edited = logs("124,12,12,?,13");
    assert_eq!(figure(&open_url(&user.link())).grid(), &edited);
    assert_eq!(figure(&user.reload()).grid(), &edited);
}

/// Opens a link to an idle cluster of five nodes, whose file also has these fields.
fn open_cluster(protocol: &str, fields: &str) -> TestUser {
    let state = match protocol {
        "raft" => r#""logs": [[1, 1], [1], [1], [1, 1], [1, 1]]"#,
        _ => r#""acceptors": [{"promised": 1, "accepted": {"number": 1, "value": 7}}]"#,
    };
    let json = format!(
        r#"{{"version": 2, "protocol": "{protocol}", "initial_state": {{{state}}}, {fields}}}"#
    );
    let file = parse::scenario_file(json.as_bytes()).expect("the file is valid");
    open_url(&format!("{PAGE}#s={}", permalink::encode(&file.scenario())))
}

#[test]
fn cluster_without_the_usual_majorities_and_rules_is_not_a_figure() {
    for (protocol, fields) in [
        ("raft", r#""params": {"learners": 2, "voters": 3}"#),
        ("raft", r#""params": {"voters": 4}"#),
        ("raft", r#""disabled_rules": ["no_log_check"]"#),
        (
            "paxos",
            r#""params": {"quorums": "flexible", "q1": 2, "q2": 4}"#,
        ),
        ("paxos", r#""params": {"quorums": "weighted"}"#),
    ] {
        let user = open_cluster(protocol, fields);
        assert!(user.session.scene().figure().is_none(), "{fields}");
        assert!(user.toast_key().is_some(), "{fields}");
    }
    let with_learners = open_cluster("raft", r#""params": {"learners": 2, "voters": 3}"#);
    assert_eq!(with_learners.session.scene().editable_logs(), None);
}

#[test]
fn nodes_that_are_added_to_a_figure_vote() {
    let mut user = open_cluster("raft", r#""params": {"voters": 5}"#);
    enter(&mut user, 0, 0, "1,1,1,1,1,1,1");
    assert_eq!(figure(&user).grid().rows().len(), 7);
    let run = user.session.active_run().run();
    assert_eq!(run.cursor().monitor.voters(run.protocol()).len(), 7);
}

#[test]
fn invalid_input_keeps_the_grid_and_marks_its_cell() {
    let mut user = open_figure("raft-logs-figure-8c");
    enter(&mut user, 1, 1, "0");
    assert_eq!(figure(&user).grid(), &logs(FIGURE_8));
    assert!(figure(&user).view().rows[1].cells[1].verdict.is_some());
    enter(&mut user, 1, 1, "1");
    assert_eq!(figure(&user).error, None);
}

#[test]
fn undo_reverses_each_edit_and_then_returns_to_the_live_run() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenSandbox("raft"));
    let hash = user.hash();
    let before = user.session.scene().editable_logs();
    enter(&mut user, 0, 1, "7");
    let first = figure(&user).grid().clone();
    assert_ne!(Some(&first), before.as_ref());
    enter(&mut user, 0, 0, FIGURE_8);
    user.dispatch(Intent::Undo);
    assert_eq!(figure(&user).grid(), &first);
    user.dispatch(Intent::Undo);
    assert!(user.session.scene().figure().is_none());
    assert_eq!(user.hash(), hash);
}

#[test]
fn evidence_pauses_at_its_end_and_leads_back() {
    let mut user = open_figure("raft-logs-figure-8c");
    send(&mut user, FigureIntent::Play(Evidence::History));
    // Pausing must not lose the stop.
    user.press_keys(&[" ", " "]);
    user.wait_for("the end", |session| !session.active_run().is_playing());
    assert_eq!(user.session.scene().editable_logs(), Some(logs(FIGURE_8)));
    send(&mut user, FigureIntent::Back);
    assert_eq!(figure(&user).grid(), &logs(FIGURE_8));
}

#[test]
fn impossible_logs_run_with_a_warning_but_contradictory_acceptors_do_not_run() {
    let mut user = open_figure("raft-logs-figure-8c");
    enter(&mut user, 0, 0, "1,2,3");
    assert_eq!(figure(&user).exercise.question, Question::Possible);
    user.dispatch(Intent::Play(true));
    let active = user.session.active_run();
    assert!(active.is_playing() && user.session.scene().origin.unwrap().run_warning().is_some());
    assert_eq!(user.session.scene().editable_logs(), Some(logs("1,2,3")));

    let mut user = open_figure("paxos-acceptors");
    enter(&mut user, 1, 2, "9");
    user.dispatch(Intent::Play(true));
    assert!(figure(&user).obstacle().is_some());
}

#[test]
fn exercise_hides_its_answers_everywhere_until_it_is_checked() {
    let mut user = open_figure("raft-logs-figure-8c");
    send(&mut user, FigureIntent::Ask);
    let mut student = open_url(&user.link());
    student.dispatch(Intent::Play(true));
    let rows = figure(&student).view().rows;
    assert!(
        rows.iter()
            .all(|row| row.label.is_none() && row.cells.iter().all(|cell| cell.verdict.is_none()))
    );

    let node = NodeId(1);
    let column = 1;
    send(&mut student, FigureIntent::Mark(Cell { node, column }));
    let Mode::Asking(guess) = figure(&student).mode.clone() else {
        panic!("the question is open");
    };
    send(&mut student, FigureIntent::Check(Some(guess)));
    assert_eq!(figure(&student).is_correct(), Some(false));
    let progress = student
        .storage
        .get("quorate-practice")
        .expect("the answer is stored");
    assert!(
        progress.contains(r#""rule":"safe_prefix","right":0,"wrong":1"#),
        "{progress}"
    );

    let picture = figure(&student).picture(Lang::En);
    assert_eq!(picture.title, "Which entries are safe to apply?");
    let is_answer = |shape: &Shape| matches!(shape, Shape::Text { text, .. } if text == "✓" || text.contains("elected"));
    assert!(!picture.shapes.iter().any(is_answer));
}

#[test]
fn clicker_reveals_an_exercise_and_then_asks_another_question() {
    let mut user = open_with_query(&[]);
    send(&mut user, FigureIntent::NewExercise(GridKind::Logs));
    user.dispatch(Intent::View(View::Present));
    let question = figure(&user).exercise.question;
    user.present(PresentIntent::Forward);
    assert!(!figure(&user).is_asking());
    user.present(PresentIntent::Forward);
    assert!(figure(&user).is_asking() && figure(&user).exercise.question != question);
}

#[test]
fn leaving_a_log_unknown_twice_brings_it_back() {
    let mut user = open_figure("raft-logs-figure-8c");
    let nodes = (0..5).map(NodeId);
    for (press, node) in nodes.clone().chain(nodes).enumerate() {
        let toggle = figure(&user).toggle_unknown(node);
        send(&mut user, toggle);
        let is_unknown = figure(&user).grid().rows()[node.index()].is_none();
        assert_eq!(is_unknown, press < 5);
    }
    assert_eq!(*figure(&user).grid(), logs(FIGURE_8));
}

#[test]
fn log_that_was_left_unknown_comes_back_after_a_reload() {
    let mut user = open_figure("raft-logs-figure-8c");
    for _ in 0..2 {
        let toggle = figure(&user).toggle_unknown(NodeId(0));
        send(&mut user, toggle);
        user = user.reload();
    }
    assert_eq!(*figure(&user).grid(), logs(FIGURE_8));
}

#[test]
fn exam_question_opens_without_its_answer_and_without_the_controls_of_a_run() {
    for (preset, question) in [
        ("raft-logs-figure-7", Question::Electable),
        ("raft-logs-figure-8c", Question::Safe),
        ("paxos-acceptors", Question::Chosen),
    ] {
        let mut user = open_with_query(&[("page", "practice")]);
        send(&mut user, FigureIntent::Pose(preset, question));
        let mut user = user.reload();
        assert_eq!(figure(&user).headline(), question.text().into());
        assert!(
            user.session
                .active_run()
                .constraints()
                .chrome
                .controls
                .is_some_and(<[_]>::is_empty)
        );
        let key = figure(&user).exercise.key();
        send(&mut user, FigureIntent::Check(key));
        assert_eq!(figure(&user).is_correct(), Some(true), "{preset}");
    }
}
