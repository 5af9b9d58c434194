//! A presenter's what-ifs at the questions of the built-in lectures.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::built_in;
use quorate_classroom::lecture::plain_pages::QuestionPage;
use quorate_classroom::lecture::state::SlideIntent;
use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::host::NodeStatus;
use quorate_session::{Announcement, BrowserEffect, Intent, Pane, Session};
use quorate_sim::action::Action;
use quorate_test_support::{millis, par_map, tier};
use serde_json::{Value, json};

use super::student::Student as _;
use super::user::{TestUser, open_url, open_with_query};

fn kill(node: u8) -> Intent {
    Intent::ApplyAction(Action::Kill(NodeId(node)))
}

fn is_at_rest(session: &Session) -> bool {
    let active = session.active_run();
    !active.is_playing() && !active.is_replaying() && !active.is_probing()
}

/// Presses the clicker, skips the animation, and waits until the screen is at rest.
fn click(user: &mut TestUser) {
    user.press_keys(&["PageDown"]);
    if user.session.active_run().requested_stop().is_some() {
        user.press_keys(&["PageDown"]);
    }
    user.wait_for("the screen to rest", is_at_rest);
}

fn go_to_question(user: &mut TestUser) {
    while !user.session.scene().is_asking() {
        click(user);
    }
}

fn moment(user: &TestUser) -> (Micros, u64, bool) {
    (user.now(), user.hash(), user.session.scene().is_asking())
}

/// Presents one slide with three nodes, whose question is asked at 200 ms and answered at 600 ms.
fn present(protocol: &str, plan: &[(u32, Value)]) -> TestUser {
    let timed = |(at, action): &(u32, Value)| json!({"at": format!("{at}ms"), "action": action});
    let plan: Vec<Value> = plan.iter().map(timed).collect();
    let run = json!({"protocol": protocol, "params": {"nodes": 3}, "plan": plan});
    let options = json!([{"text": {"en": "Yes"}, "correct": true}, {"text": {"en": "No"}}]);
    let question =
        json!({"ask_at": "200ms", "until": "600ms", "prompt": {"en": "Well?"}, "options": options});
    let slide = json!({"content": {"run": run, "question": question}});
    let file = json!({"version": 2, "title": {"en": "Mine"}, "slides": [slide]});
    let mut user = open_with_query(&[("lecture", "mine.json")]);
    user.open_file("mine.json", &file.to_string());
    go_to_question(&mut user);
    user
}

fn write() -> Value {
    json!({"request": {"client": "A", "node": 1, "command": {"write": {"key": "x", "value": 4}}}})
}

fn present_manual_run() -> TestUser {
    let deliver = json!({"deliver": {"from": {"node": 1}, "to": {"node": 2}, "number": 0}});
    present(
        "vote",
        &[(0, json!({"manual": true})), (100, write()), (300, deliver)],
    )
}

fn actions(user: &TestUser) -> Vec<Action> {
    let schedule = user.session.active_run().run().schedule();
    schedule.iter().map(|entry| entry.action).collect()
}

#[test]
fn crash_of_any_node_at_any_question_rests_on_an_outcome_or_a_reason() {
    let questions = built_in::all().iter().flat_map(QuestionPage::all_of);
    let questions: Vec<_> = questions.step_by(tier::quick_or_soak(7, 1)).collect();
    par_map(&questions, |question| {
        let number = question.number.to_string();
        let mut user = open_with_query(&[("lecture", question.lecture.id), ("step", &number)]);
        go_to_question(&mut user);
        let before = moment(&user);
        for node in user.session.active_run().run().running_nodes().iter() {
            let case = format!("{} without node {}", question.name(), node.0 + 1);
            user.dispatch(kill(node.0));
            click(&mut user);
            let active = user.session.active_run();
            let sentence = user
                .session
                .sentence(Pane::First)
                .expect("the status is shown");
            let notice = active.undecided_notice();
            let lines = sentence.text.lines.iter();
            let lines: Vec<_> = lines
                .map(|it| format!("{} {}", it.headline, it.body))
                .collect();
            println!("{case}, at {} ms: {lines:?}", user.now().0 / 1_000);
            assert!(sentence.status.is_settled() || notice.is_some(), "{case}");
            assert!(
                active.what_if().is_some() && user.now() > before.0,
                "{case}"
            );
            assert!(
                active.run().cursor().world.waiting_messages().is_empty(),
                "{case}"
            );
            assert_eq!(user.node_status(node.0), NodeStatus::Down, "{case}");
            click(&mut user);
            assert_eq!(moment(&user), before, "{case}");
        }
    });
}

#[test]
fn what_if_keeps_the_script_of_the_question_except_what_would_undo_it() {
    let mut user = present(
        "vote",
        &[
            (100, json!({"kill": 3})),
            (250, json!({"kill": 2})),
            (300, json!({"restart": 2})),
            (350, json!({"restart": 3})),
            (400, write()),
            (700, json!({"kill": 1})),
        ],
    );
    let script = actions(&user);
    user.dispatch(kill(1));
    let crash = Action::Kill(NodeId(1));
    assert_eq!(
        actions(&user),
        [script[0], crash, crash, script[3], script[4]]
    );
    click(&mut user);
    assert!(
        user.session
            .active_run()
            .run()
            .requests()
            .all(|it| it.answered.is_some())
    );

    // The script stays whole beside the what-if, so the recipient of a link can return to it.
    let mut recipient = open_url(&user.link());
    assert_eq!(recipient.hash(), user.hash());
    recipient.dispatch(Intent::ResetRun);
    assert_eq!(actions(&recipient), script);
}

#[test]
fn slide_in_manual_mode_has_node_menus_and_its_what_if_needs_no_deliveries() {
    let mut user = present_manual_run();
    user.dispatch(Intent::ClickNode(NodeId(1)));
    assert!(user.session.node_menu().is_some());
    user.dispatch(kill(1));
    user.dispatch(SlideIntent::SpeakerKey("PageDown".to_owned(), false).into());
    user.wait_for("the outcome", is_at_rest);
    let active = user.session.active_run();
    assert!(!active.run().is_manual() && active.status().is_settled());
    assert!(active.run().requests().all(|it| it.answered.is_some()));

    user.dispatch(Intent::GoToTime(millis(150)));
    assert!(
        user.session
            .active_run()
            .constraints()
            .chrome
            .hides_manual_mode
    );
}

#[test]
fn undo_reset_and_the_clicker_return_to_the_question_even_after_a_reload() {
    let forward = Intent::Present(quorate_session::PresentIntent::Forward);
    for way_back in [Intent::Undo, Intent::ResetRun, forward] {
        let mut user = present_manual_run();
        let before = (moment(&user), actions(&user));
        user.dispatch(kill(1));
        click(&mut user);
        let ending = moment(&user);
        let mut user = user.reload();
        user.wait_for("the replay", is_at_rest);
        assert_eq!(moment(&user), ending);
        user.dispatch(way_back.clone());
        user.wait_for("the question", is_at_rest);
        assert_eq!((moment(&user), actions(&user)), before, "{way_back:?}");
    }
}

#[test]
fn broken_rule_keeps_the_whole_script_until_the_presenter_acts() {
    let mut user = present_manual_run();
    let script = actions(&user);
    user.dispatch(Intent::DisableRule("count_replies_only", true));
    assert_eq!(actions(&user), script);
    user.dispatch(kill(1));
    click(&mut user);
    let active = user.session.active_run();
    assert!(!active.run().is_manual() && active.status().is_settled());
    click(&mut user);
    assert_eq!(actions(&user), script);
}

#[test]
fn what_if_without_an_outcome_says_so() {
    // The presenter has turned manual mode on, and delivers nothing.
    let mut user = present("vote", &[(190, write())]);
    user.dispatch(Intent::ApplyAction(Action::Manual(true)));
    click(&mut user);
    assert!(user.session.active_run().undecided_notice().is_some());
}

#[test]
fn crash_is_announced_with_the_end_of_manual_mode() {
    let mut user = present_manual_run();
    let before = user.session.active_run().run().position().step;
    user.dispatch(kill(2));
    let events = user.session.active_run().run().position().step - before;
    assert_eq!(events, 2);
    let announcement = BrowserEffect::Announce(Announcement::LastEvents(2));
    assert!(user.effects.contains(&announcement));
}
