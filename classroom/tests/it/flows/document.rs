//! What the classroom records with a run, and what it must not take from one.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::figure::Cell;
use quorate_classroom::figure::state::FigureIntent;
use quorate_classroom::homework::state::progress::ProgressIntent;
use quorate_classroom::homework::state::task::TaskIntent;
use quorate_classroom::landing::state::Page;
use quorate_classroom::lesson::state::LearnIntent;
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_session::search::SearchIntent;
use quorate_session::{Intent, Pane, Selection, Tool, View};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;

use super::search_worker::SearchWorker;
use super::student::Student as _;
use super::user::{TestUser, open_url, open_with_query};

const KILL: Intent = Intent::ApplyAction(Action::Kill(NodeId(1)));

#[test]
fn returning_to_an_older_program_does_not_change_what_is_handed_in() {
    type Return = fn(&mut TestUser);
    let returns: [Return; 2] = [TestUser::go_back, |user| user.dispatch(Intent::Undo)];
    for go_back in returns {
        let mut user = open_with_query(&[("task", "durability")]);
        user.open_file("wrong.py", "class Node:\n    pass\n");
        user.dispatch(Page::Practice.into());
        user.dispatch(TaskIntent::Start(0).into());
        user.type_line("# solved");
        go_back(&mut user);
        assert!(!user.editor_text().contains("# solved"));
        let (_, file) = user.download(ProgressIntent::Download.into());
        assert!(file.contains("# solved"));
    }
}

#[test]
fn undo_of_an_action_keeps_what_was_typed_since() {
    for line in ["# runs", "def ("] {
        let mut user = open_with_query(&[("view", "explore")]);
        user.dispatch(Intent::OpenSandbox("python"));
        user.dispatch(KILL);
        let typed = user.type_line(line);
        user.wait_ms(600.0);
        user.dispatch(Intent::Undo);
        assert!(!user.session.active_run().is_modified());
        assert_eq!(user.editor_text(), typed);
    }
}

#[test]
fn undo_brings_back_the_branches_that_typing_leaves_behind() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenSandbox("python"));
    user.wait_ms(500.0);
    user.dispatch(KILL);
    user.dispatch(Intent::GoToStart);
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(2))));
    let branches = |user: &TestUser| user.session.active_run().panels().branches.len();
    assert_eq!(branches(&user), 2);

    let typed = format!("{}# edited\n", user.editor_text());
    user.run_program(&typed);
    user.type_line("# and again");
    user.wait_ms(1_000.0);
    let typed = user.editor_text().to_owned();
    assert_eq!(branches(&user), 1);
    while branches(&user) == 1 {
        user.dispatch(Intent::Undo);
        assert_ne!(user.toast_key(), Some(key!("toast.nothing_to_undo")));
    }
    user.dispatch(Intent::Redo);
    assert_eq!(user.editor_text(), typed);
}

#[test]
fn undo_of_an_action_does_not_bring_an_own_program_into_a_task() {
    let mut user = open_with_query(&[("task", "replication")]);
    user.type_line("# solved");
    user.dispatch(KILL);
    user.dispatch(TaskIntent::Leave.into());
    user.type_line("def (");
    user.dispatch(Intent::Undo);
    user.type_line("# own");
    let progress = user.session.classroom().progress();
    assert!(progress.programs["replication"].ends_with("# solved\n"));
}

#[test]
fn example_with_the_scenario_of_a_lesson_step_stays_an_example() {
    let mut user = open_with_query(&[("lesson", "joint-consensus")]);
    user.dispatch(Intent::OpenPreset("raft-joint-consensus"));
    let name = user.session.run_name();
    let mut user = user.reload();
    user.dispatch(Intent::View(View::Present));
    assert!(!user.session.scene().activity.is_lesson());
    assert_eq!(user.session.run_name(), name);
}

#[test]
fn reset_of_a_lesson_run_keeps_its_settings_and_its_plan() {
    let mut user = open_with_query(&[("lesson", "read-write-quorums"), ("step", "3")]);
    let scenario = user.session.active_run().run().scenario();
    for intent in [LearnIntent::TryRun.into(), KILL, Intent::ResetRun] {
        user.dispatch(intent);
    }
    assert_eq!(user.session.active_run().run().scenario(), scenario);
}

#[test]
fn reset_of_a_presented_exercise_can_be_undone() {
    let mut user = open_with_query(&[]);
    user.dispatch(LearnIntent::StartExercise(0).into());
    user.dispatch(Intent::View(View::Present));
    let run = user.session.active_run().id();
    user.dispatch(Intent::ResetRun);
    assert_ne!(user.session.active_run().id(), run);
    user.dispatch(Intent::Undo);
    assert_eq!(user.session.active_run().id(), run);
}

#[test]
fn contradictory_acceptors_survive_a_link_and_a_reload() {
    let mut user = open_with_query(&[]);
    user.dispatch(Intent::OpenPreset("paxos-acceptors"));
    let node = NodeId(1);
    let column = 2;
    user.dispatch(FigureIntent::Enter(Cell { node, column }, "9".to_owned()).into());
    let figure = |user: &TestUser| user.session.scene().figure().unwrap().clone();
    let edited = figure(&user);
    assert!(edited.obstacle().is_some());
    assert_eq!(figure(&open_url(&user.link())).grid(), edited.grid());
    assert_eq!(figure(&user.reload()), edited);
}

#[test]
fn counterexample_does_not_play_behind_a_page() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenPreset("vote-count-replies-only-leaderless"));
    user.dispatch(Intent::GoToStart);
    user.dispatch(Intent::OpenTool(Tool::Search));
    user.dispatch(Intent::Search(SearchIntent::Start));
    SearchWorker::start(&mut user).run(&mut user);
    user.dispatch(Page::Learn.into());
    user.dispatch(Intent::Search(SearchIntent::Replay(0)));
    assert!(user.session.active_run().counterexample().is_some());
    assert_eq!(user.session.classroom().page, None);
}

#[test]
fn search_of_a_challenge_closes_the_page_that_covers_it() {
    let mut user = open_with_query(&[("lesson", "partitions")]);
    user.dispatch_learn(LearnIntent::StartChallenge(0));
    user.dispatch(Page::Learn.into());
    user.dispatch(Intent::OpenTool(Tool::Search));
    assert_eq!(user.session.classroom().page, None);
}

#[test]
fn typing_keeps_the_layout_the_selection_and_the_pane() {
    let mut user = open_with_query(&[("task", "replication")]);
    user.dispatch(Intent::Layout(LayoutName::Chart));
    user.dispatch(Intent::OpenTool(Tool::Compare));
    user.select_node(1);
    let program = format!("{}# edited\n", user.editor_text());
    user.run_program(&program);
    let active = user.session.active_run();
    assert_eq!(
        (active.layout(), active.selection(), active.selected_pane()),
        (LayoutName::Chart, Selection::Node(NodeId(1)), Pane::Second)
    );
}

#[test]
fn question_of_a_raft_round_shows_the_logs() {
    let mut user = open_with_query(&[("practice", "raft"), ("round", "7")]);
    user.run_jobs();
    assert!(user.session.active_run().is_asking());
    assert_eq!(user.session.active_run().layout(), LayoutName::Logs);
}
