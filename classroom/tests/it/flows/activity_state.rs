//! State belongs to one activity: leaving the activity ends it, and a reload returns to it.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::homework::state::task::TaskIntent;
use quorate_classroom::lecture::state::store::LectureIntent;
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::lesson::{self, StepIndex};
use quorate_core::ids::{Micros, NodeId};
use quorate_core::{key, msg};
use quorate_session::files::FilesIntent;
use quorate_session::share::{ShareIntent, ShareTab};
use quorate_session::{BranchIntent, BrowserEffect, Intent, Tool, View};
use quorate_sim::action::Action;

use super::student::Student as _;
use super::user::{Launch, PAGE, TestUser, launch, open_example_run, open_url, open_with_query};

const FIRST_TASK: &[(&str, &str)] = &[("task", "durability")];
const HOSTED_FILE: &str = "course/file.json";
const LESSON: &str = include_str!("../../../../static/lessons/02-majority.json");

/// A file for each query parameter that can name one.
const HOSTED_FILES: [(&str, &str); 4] = [
    (
        "open",
        include_str!("../../../../static/scenarios/vote-even-split.json"),
    ),
    ("lesson", LESSON),
    (
        "lecture",
        include_str!("../../../../static/lectures/quorums.json"),
    ),
    (
        "task",
        include_str!("../../../../static/tasks/01-durability.json"),
    ),
];

#[track_caller]
fn serve(user: &mut TestUser, file: &str) {
    let fetch = BrowserEffect::Fetch(HOSTED_FILE.to_owned());
    assert!(std::mem::take(&mut user.effects).contains(&fetch));
    user.open_file(HOSTED_FILE, file);
}

fn retitled(file: &str) -> String {
    let mut file: serde_json::Value = serde_json::from_str(file).expect("the file is JSON");
    file["title"]["en"] = "Changed".into();
    file.to_string()
}

fn finish_first_lesson() -> TestUser {
    let mut user = open_with_query(&[]);
    let step = lesson::all()[0].steps.len() - 1;
    user.dispatch_learn(LearnIntent::GoTo(StepIndex { lesson: 0, step }));
    user.dispatch_learn(LearnIntent::Next);
    user
}

#[test]
fn finished_lesson_does_not_take_over_a_later_demo() {
    let mut user = finish_first_lesson();
    user.dispatch(Intent::View(View::Explore));
    user.dispatch(Intent::OpenSandbox("raft"));
    user.press_keys(&["f", "PageDown"]);
    assert_eq!(user.toast_key(), None);
    let mut user = user.reload();
    user.press_keys(&["Home"]);
    assert_eq!(
        user.session.active_run().initial_scenario().protocol,
        "raft"
    );
}

#[test]
fn end_of_a_lesson_can_be_presented_and_reloaded() {
    let mut user = finish_first_lesson();
    user.press_keys(&["f"]);
    assert!(user.reload().session.scene().activity.is_lesson());
}

#[test]
fn lecture_that_was_left_for_a_task_does_not_take_over_a_later_demo() {
    let mut user = open_with_query(&[("lecture", "quorums")]);
    user.dispatch(TaskIntent::Start(0).into());
    user.dispatch(Intent::OpenSandbox("raft"));
    user.press_keys(&["f", "Home"]);
    assert_eq!(
        user.session.active_run().initial_scenario().protocol,
        "raft"
    );
}

#[test]
fn task_continues_after_a_change_of_the_cluster() {
    let mut user = open_with_query(FIRST_TASK);
    let starter = user.editor_text().to_owned();
    let unfinished = user.type_line("def (");
    user.dispatch(Intent::SetParam("nodes", 6));
    assert_eq!(user.editor_text(), unfinished);
    assert!(user.url().ends_with("?task=durability"), "{}", user.url());

    let mut user = user.reload();
    let edited = starter + "# edited\n";
    user.run_program(&edited);
    assert_eq!(user.session.active_run().panels().cluster.nodes.len(), 6);
    assert_eq!(user.open_tab(FIRST_TASK).editor_text(), edited);
}

#[test]
fn task_continues_in_a_what_if_run_and_ends_with_another_protocol() {
    let mut user = open_with_query(FIRST_TASK);
    user.dispatch(Intent::View(View::Present));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(0))));
    assert!(user.session.scene().activity.task().is_some());
    user.dispatch(Intent::OpenSandbox("raft"));
    assert!(user.session.scene().activity.task().is_none());
}

#[test]
fn reload_returns_to_the_challenge_of_a_hosted_lesson() {
    let mut earlier_visit = open_with_query(&[("lesson", "paxos")]);
    earlier_visit.dispatch_learn(LearnIntent::Reveal);
    let mut user = earlier_visit.open_tab(&[("lesson", HOSTED_FILE)]);
    serve(&mut user, LESSON);
    user.dispatch_learn(LearnIntent::StartChallenge(0));
    let challenge = |user: &TestUser| {
        let attempt = user.session.scene().activity.challenge();
        attempt.map(|attempt| attempt.challenge().text.en.clone())
    };
    let before = challenge(&user).expect("the lesson has a challenge");
    let mut user = user.reload();
    assert_eq!(challenge(&user), Some(before));
    user.dispatch(Intent::View(View::Guided));
    assert!(user.url().contains(HOSTED_FILE), "{}", user.url());
}

#[test]
fn reload_that_cannot_restore_a_challenge_says_so() {
    let mut user = open_with_query(&[]);
    user.open_file("lesson.json", LESSON);
    user.dispatch_learn(LearnIntent::StartChallenge(0));
    // Another version may not be able to read the lesson.
    let mut saved = serde_json::json!(user.session.save_state(0.0));
    let session = saved["session"].as_str().unwrap();
    saved["session"] = session.replace("Loaded", "Hosted").into();
    let saved_state = Some(serde_json::from_value(saved).unwrap());
    let user = Launch {
        saved_state,
        ..launch()
    }
    .load(user.history);
    assert!(user.session.scene().activity.challenge().is_none());
    assert_eq!(user.toast_key(), Some(key!("toast.not_restored")));
}

#[test]
fn reload_opens_a_hosted_file_again_only_if_it_has_changed() {
    for (param, file) in HOSTED_FILES {
        let mut user = open_with_query(&[(param, HOSTED_FILE)]);
        serve(&mut user, file);
        user.dispatch(Intent::GoToStep(3));
        let before = (user.hash(), user.url().to_owned());

        let mut user = user.reload();
        serve(&mut user, file);
        assert_eq!((user.hash(), user.url().to_owned()), before, "{param}");

        let mut user = user.reload();
        user.dispatch(Intent::Files(FilesIntent::Failed(msg!("file.unreadable"))));
        assert!(user.toast_key().is_some(), "{param}");
        assert_eq!((user.hash(), user.url().to_owned()), before, "{param}");

        let mut user = user.reload();
        serve(&mut user, &retitled(file));
        let title = user.session.document_title();
        assert!(title.starts_with("Changed"), "{param}: {title}");
    }
}

#[test]
fn reload_opens_a_hosted_file_that_has_been_repaired() {
    for (param, file) in HOSTED_FILES {
        let mut user = open_with_query(&[(param, HOSTED_FILE)]);
        serve(&mut user, "{");
        let mut user = user.reload();
        serve(&mut user, &retitled(file));
        let title = user.session.document_title();
        assert!(title.starts_with("Changed"), "{param}: {title}");
    }
}

#[test]
fn slide_of_a_new_branch_does_not_get_the_captions_of_a_deleted_one() {
    let mut user = open_example_run();
    user.wait_for("the write", |session| {
        session.active_run().now() > Micros::from_millis(100)
    });
    for node in [1, 2] {
        user.dispatch(Intent::GoToTime(Micros::from_millis(20)));
        user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(node))));
        user.dispatch(LectureIntent::AddSlide.into());
        assert_eq!(user.toast_key(), Some(key!("lecture.added")));
        let lecture = user.session.classroom().lectures.selected().unwrap();
        let captions = format!("{:?}", lecture.slides.last().unwrap().captions);
        assert!(
            captions.contains(&format!("ode {} crashes", node + 1)),
            "{captions}"
        );
        let branch = user.session.active_run().panels().branch;
        user.dispatch(Intent::Branches(BranchIntent::Remove(branch)));
    }
}

#[test]
fn round_after_a_lesson_without_a_round_of_its_own_leaves_out_later_lessons() {
    let first_question = |query: &str| {
        let mut user = open_url(&format!("{PAGE}?practice=vote&round=2{query}"));
        assert_eq!(user.toast_key(), None);
        user.run_jobs();
        user.session.active_run().run().scenario()
    };
    assert_eq!(first_question("&after=4"), first_question("&after=3"));
    assert_ne!(first_question("&after=4"), first_question(""));
}

#[test]
fn lesson_before_the_first_one_on_a_protocol_is_reported() {
    let user = open_with_query(&[("practice", "raft"), ("after", "4")]);
    assert_eq!(user.toast_key(), Some(key!("url.ignored")));
}

#[test]
fn link_at_a_public_url_names_the_hosted_lesson() {
    let mut user = open_with_query(&[("lesson", HOSTED_FILE)]);
    serve(&mut user, LESSON);
    user.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Link)));
    let public = "https://course.example/".to_owned();
    user.dispatch(Intent::Share(ShareIntent::SetPublicUrl(public)));
    let dialog = user.session.modal().share_state();
    let link = dialog.expect("the dialog is open").link();
    assert!(
        link.starts_with("https://course.example/?lesson="),
        "{link}"
    );
}
