//! Manual mode: the switch, playback, the selection, and what survives a change of the setup.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::key;
use quorate_protocol_api::PropertyId;
use quorate_render::export::mermaid;
use quorate_run::{BranchId, PropertyStatus};
use quorate_session::active_run::setup::Environment;
use quorate_session::playback::speed::Speed;
use quorate_session::{
    BranchIntent, Intent, Panel, RequestDraft, RequestKind, Selection, Tool, View,
};
use quorate_sim::action::{Action, MessageKey, TimedAction};
use quorate_view::diagram::sequence::{Detail, sequence};
use quorate_view::stage::manual::ManualView;

use super::setup::{open_example, open_explore, schedule};
use crate::flows::user::{Launch, TestUser};

const WRITE: Intent = Intent::Write(ClientId(0));
const WIDE_SCREEN: bool = true;

fn act(user: &mut TestUser, action: Action) {
    user.dispatch(Intent::ApplyAction(action));
    user.wait_until_settled("the action");
}

fn is_manual(user: &TestUser) -> bool {
    user.session.active_run().panels().cluster.manual.is_some()
}

/// Returns the messages in the list, newest first.
fn waiting(user: &TestUser) -> Vec<MessageKey> {
    let manual = user.session.active_run().panels().cluster.manual.iter();
    let rows = manual.flat_map(|manual| &manual.waiting);
    let messages = rows.flat_map(|row| &row.messages);
    messages.map(|message| message.key).collect()
}

fn open_manual(protocol: &'static str) -> TestUser {
    let mut user = open_explore();
    user.press_keys(&["⇧a"]);
    user.dispatch(Intent::OpenSandbox(protocol));
    user
}

/// Opens Raft, where node 1 has timed out and node 2 has got its RequestVote.
fn open_election() -> TestUser {
    let mut user = open_manual("raft");
    let node = NodeId(0);
    act(&mut user, Action::FireTimer { node, timer: 0 });
    user.deliver(0, 1);
    user.wait_until_settled("the delivery");
    user
}

#[test]
fn new_run_starts_in_manual_mode_without_a_leader() {
    let start = TimedAction {
        at: Micros::ZERO,
        action: Action::Manual(true),
    };
    for change in [
        Intent::ResetRun,
        Intent::SetParam("nodes", 3),
        Intent::SetChoice("no_op", "no"),
        Intent::DisableRule("forget_vote", true),
        Intent::OpenSandbox("zab"),
    ] {
        let mut user = open_explore();
        user.choose_protocol(Intent::OpenSandbox("raft"));
        act(&mut user, Action::Manual(true));
        assert!(user.session.active_run().run().newest_leader().is_some());
        user.dispatch(change.clone());
        assert!(is_manual(&user), "{change:?}");
        user.wait_ms(2_000.0);
        assert_eq!(schedule(&user), [start], "{change:?}");
        assert_eq!(user.session.active_run().run().newest_leader(), None);
        assert!(user.session.is_idle_sandbox());
    }
}

#[test]
fn changed_rule_replays_the_clicks() {
    let mut user = open_election();
    let clicks = schedule(&user);
    user.dispatch(Intent::DisableRule("forget_vote", true));
    assert_eq!(schedule(&user), clicks);
}

#[test]
fn reset_keeps_the_plan_and_the_position_of_the_switch() {
    let mut user = open_example("raft-basic");
    let plan = schedule(&user);
    act(&mut user, Action::Manual(true));
    for _ in 0..2 {
        user.dispatch(Intent::ResetRun);
        assert!(is_manual(&user));
        assert_eq!(schedule(&user)[1..], plan);
    }

    let mut user = open_election();
    user.press_keys(&["⇧a"]);
    user.dispatch(Intent::ResetRun);
    assert_eq!(schedule(&user), []);
}

#[test]
fn rewinding_a_run_that_starts_in_manual_mode_keeps_that_mode() {
    let mut user = open_manual("vote");
    user.dispatch(Intent::ResetRun);
    let start = user.hash();
    user.dispatch(WRITE);
    user.wait_until_settled("the request");
    user.press_keys(&["Home"]);
    assert!(is_manual(&user));
    assert_eq!(user.hash(), start);
}

#[test]
fn playback_rests_without_a_hold_at_every_speed() {
    for setting in [
        Intent::AutoSpeed(true),
        Intent::AutoSpeed(false),
        Intent::Speed(Speed::Max),
    ] {
        let mut user = open_manual("vote");
        user.dispatch(setting.clone());
        user.dispatch(WRITE);
        user.wait_until_settled("the request");
        let first = waiting(&user)[0];
        act(&mut user, Action::Drop(first));
        user.wait_for("the last frame", |session| !session.is_busy());
        let now = user.now();
        let active = user.session.active_run();
        assert!(
            active.is_playing() && active.hold().is_none(),
            "{setting:?}"
        );
        assert_eq!(active.in_flight(), [], "{setting:?}");
        user.wait_ms(5_000.0);
        assert_eq!(user.now(), now, "{setting:?}");
    }
}

#[test]
fn undo_takes_back_one_click() {
    let mut user = open_election();
    let before = waiting(&user);
    let all = before.iter().copied().map(Action::Deliver).collect();
    user.dispatch(Intent::ApplyActions(all));
    user.wait_until_settled("the deliveries");
    assert_ne!(waiting(&user), before);
    user.dispatch(Intent::Undo);
    user.wait_ms(2_000.0);
    assert_eq!(waiting(&user), before);
}

#[test]
fn reload_and_link_keep_the_waiting_messages_and_the_switch() {
    let user = open_election();
    let link = user.link();
    let before = waiting(&user);
    let linked = Launch {
        link: Some(&link),
        ..Launch::default()
    };
    for mut user in [linked.open(), user.reload()] {
        assert_eq!(waiting(&user), before);
        act(&mut user, Action::Deliver(before[0]));
        assert!(!waiting(&user).contains(&before[0]));
        user.dispatch(Intent::ResetRun);
        assert!(is_manual(&user));
    }
}

#[test]
fn manual_mode_and_a_second_cluster_exclude_each_other() {
    let mut user = open_manual("raft");
    user.dispatch(Intent::OpenTool(Tool::Compare));
    assert_eq!(user.toast_key(), Some(key!("manual.not_comparable")));
    assert!(user.session.active_run().second().is_none());

    let mut user = open_explore();
    user.dispatch(Intent::OpenTool(Tool::Compare));
    user.press_keys(&["⇧a"]);
    assert_eq!(user.toast_key(), Some(key!("manual.not_while_compared")));
    assert_eq!(schedule(&user), []);
}

#[test]
fn compared_branches_differ_in_a_vote_that_only_the_disk_has() {
    let mut user = open_election();
    // The start, the switch and the timeout remain.
    user.dispatch(Intent::GoToStep(3));
    user.deliver(0, 2);
    user.wait_until_settled("the delivery");
    user.dispatch(Intent::OpenTool(Tool::Branches));
    user.dispatch(Intent::Branches(BranchIntent::Compare(BranchId(0))));
    user.wait_ms(1_000.0);
    let (nodes, _) = user.session.active_run().differences();
    assert_eq!(nodes.iter().collect::<Vec<_>>(), [NodeId(1), NodeId(2)]);
}

#[test]
fn impossible_delivery_is_rejected_with_its_reason() {
    let mut user = open_election();
    let deliver = Intent::ApplyAction(Action::Deliver(waiting(&user)[0]));
    user.dispatch(deliver.clone());
    user.dispatch(deliver);
    assert_eq!(user.toast_key(), Some(key!("rejected.not_waiting")));
}

#[test]
fn selection_follows_timers_and_requests_and_keeps_the_sequence_diagram() {
    for view in [View::Explore, View::Present] {
        let mut user = open_manual("raft");
        user.dispatch(Intent::View(view));
        user.dispatch(Intent::Panel(Some(Panel::Sequence)));
        user.select_node(0);
        let node = NodeId(2);
        act(&mut user, Action::FireTimer { node, timer: 0 });
        assert_eq!(user.session.active_run().selection(), Selection::Node(node));
        let panel = user.session.shown_panel(WIDE_SCREEN);
        assert_eq!(panel, Some(Panel::Sequence));
    }
    let mut user = open_manual("vote");
    user.dispatch(Intent::Select(Selection::Nothing));
    user.dispatch(WRITE);
    user.wait_until_settled("the request");
    let proposer = waiting(&user)[0].from.node();
    let selection = user.session.active_run().selection();
    assert_eq!(Some(selection), proposer.map(Selection::Node));
    assert_eq!(user.session.shown_panel(!WIDE_SCREEN), None);
}

#[test]
fn another_client_writes_while_the_first_is_waiting() {
    let mut user = open_manual("vote");
    for node in 0..3 {
        user.select_node(node);
        user.dispatch(WRITE);
        user.wait_ms(100.0);
    }
    assert_eq!(user.toast_key(), Some(key!("manual.other_client")));
    let contacted = |user: &TestUser| {
        let clients = user.session.active_run().panels().cluster.clients.iter();
        let nodes = clients.map(|client| client.pending.map(|(_, node, _)| node.0));
        nodes.collect::<Vec<_>>()
    };
    assert_eq!(contacted(&user), [Some(0), Some(1), Some(2)]);
    user.dispatch(Intent::Undo);
    assert_eq!(contacted(&user), [Some(0), Some(1)]);
}

#[test]
fn example_can_be_continued_by_hand() {
    let mut user = open_example("paxos-majority-not-chosen");
    user.wait_for("the end of the plan", |session| !session.is_advancing());
    let newest = waiting(&user)[0];
    act(&mut user, Action::Deliver(newest));
    assert_eq!(waiting(&user)[0].from, newest.to);
}

#[test]
fn click_in_the_middle_of_an_example_does_not_play_its_remaining_actions() {
    let mut user = open_example("paxos-majority-not-chosen");
    user.wait_for("the first Accept", |session| {
        session.active_run().now() > Micros::from_millis(3_050)
    });
    user.dispatch(Intent::Play(false));
    let newest = waiting(&user)[0];
    user.dispatch(Intent::ApplyAction(Action::Deliver(newest)));
    user.select_node(1);
    user.wait_ms(10_000.0);
    assert!(!user.session.active_run().is_playing());
    assert_eq!(waiting(&user)[0].from, newest.to);
    assert!(user.now() < Micros::from_millis(4_000), "{:?}", user.now());

    user.dispatch(Intent::Play(true));
    user.wait_for("the end of the plan", |session| !session.is_advancing());
    assert!(user.now() > Micros::from_millis(10_000));
}

#[test]
fn time_in_manual_mode_does_not_violate_totality() {
    let totality = |user: &TestUser| {
        let mut properties = user.session.active_run().panels().properties.iter();
        let property = properties.find(|it| it.property.id == PropertyId::ReplicasConverge);
        property.expect("a broadcast has totality").status
    };
    let mut user = open_manual("broadcast");
    user.dispatch(WRITE);
    user.wait_until_settled("the request");
    while totality(&user) == PropertyStatus::Holds {
        let oldest = *waiting(&user).last().expect("no node has delivered yet");
        act(&mut user, Action::Deliver(oldest));
    }
    let mut run = user.session.active_run().run().copy_to_cursor();
    let status = |run: &quorate_run::Run| {
        let mut properties = run.properties().into_iter();
        let property = properties.find(|it| it.property.id == PropertyId::ReplicasConverge);
        property.map(|property| property.status)
    };
    run.advance_to(Micros::from_millis(3_600_000));
    assert_eq!(status(&run), Some(PropertyStatus::Pending));
    run.act(Action::Manual(false)).expect("the mode is on");
    assert_eq!(status(&run), Some(PropertyStatus::Pending));
    run.advance_to(Micros::from_millis(3_602_000));
    assert_eq!(status(&run), Some(PropertyStatus::Holds));
}

#[test]
fn another_protocol_stays_in_the_manual_mode_of_an_example() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenPreset("paxos-majority-not-chosen"));
    user.wait_for("manual mode", |session| {
        session.active_run().run().is_manual()
    });
    user.dispatch(Intent::OpenSandbox("raft"));
    assert!(is_manual(&user));
}

fn manual_view(user: &TestUser) -> ManualView {
    let manual = user.session.active_run().panels().cluster.manual.clone();
    manual.expect("manual mode is on")
}

#[test]
fn waiting_reply_names_its_term() {
    let newest = manual_view(&open_election()).waiting.remove(0);
    assert_eq!(
        render(&newest.view.label, Lang::En),
        "voteGranted = true, term 1"
    );
}

#[test]
fn ordered_link_offers_its_oldest_message() {
    let mut user = open_manual("raft");
    let mut environment = Environment::of(user.session.active_run().initial_scenario());
    environment.network.reorder = false;
    user.dispatch(Intent::SetEnvironment(environment));
    for _ in 0..2 {
        act(
            &mut user,
            Action::FireTimer {
                node: NodeId(0),
                timer: 0,
            },
        );
    }
    let manual = manual_view(&user);
    let offered = manual.conversation(NodeId(0));
    assert_eq!(offered.len(), 4);
    assert!(offered.iter().all(|(key, _)| key.number == 0));
}

#[test]
fn timer_of_paxos_says_what_it_would_do() {
    let mut user = open_manual("vote");
    user.dispatch(Intent::OpenMode("paxos", "single-decree"));
    user.dispatch(WRITE);
    user.wait_until_settled("the request");
    let label = |user: &TestUser| render(&manual_view(user).timers[0].label, Lang::En);
    assert_eq!(label(&user), "Timeout: resend Prepare");
    for (from, to) in [(0, 1), (1, 0), (0, 2), (2, 0)] {
        user.deliver(from, to);
        user.wait_until_settled("the delivery");
    }
    assert_eq!(label(&user), "Timeout: resend Accept");
}

#[test]
fn request_to_chosen_replicas_does_not_queue_behind_a_write() {
    let mut user = open_manual("register");
    user.dispatch(WRITE);
    user.wait_ms(100.0);
    let draft = RequestDraft {
        client: ClientId(0),
        kind: RequestKind::Read,
    };
    user.dispatch(Intent::ChooseReplicas(Some(draft)));
    (0..3).for_each(|node| user.select_node(node));
    user.dispatch(Intent::SendToSelection);
    assert_eq!(user.toast_key(), Some(key!("manual.other_client")));
}

#[test]
fn first_delivery_of_a_presenter_keeps_the_selection() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenPreset("paxos-majority-not-chosen"));
    user.wait_for("a waiting message", |session| {
        let manual = &session.active_run().panels().cluster.manual;
        manual
            .as_ref()
            .is_some_and(|manual| !manual.waiting.is_empty())
    });
    user.dispatch(Intent::View(View::Present));
    user.select_node(0);
    user.dispatch(Intent::ApplyAction(Action::Deliver(waiting(&user)[0])));
    assert!(user.session.active_run().what_if().is_some());
    assert_eq!(
        user.session.active_run().selection(),
        Selection::Node(NodeId(0))
    );
}

#[test]
fn message_of_start_up_gets_its_arrow_when_it_is_delivered() {
    for protocol in ["paxos", "zab", "kafka_isr"] {
        let mut user = open_manual(protocol);
        user.wait_until_settled("start-up");
        let arrows = |user: &TestUser| {
            let run = user.session.active_run().run();
            let rows = sequence(run, Micros::ZERO, user.now(), Detail::Summary);
            mermaid::sequence_diagram(&rows, Lang::En)
                .matches(">>")
                .count()
        };
        assert_eq!(arrows(&user), 0, "{protocol}");
        let key = waiting(&user)[0];
        act(&mut user, Action::Deliver(key));
        assert_eq!(arrows(&user), 1, "{protocol}");
    }
}

#[test]
fn second_proposer_of_a_round_is_shown_with_its_own_promises() {
    let mut user = open_manual("paxos");
    user.dispatch(Intent::OpenMode("paxos", "single-decree"));
    user.dispatch(Intent::SetParam("nodes", 3));
    // Node 1 completes both phases, and node 3 only the first.
    for (proposer, phases) in [(0, 2), (2, 1)] {
        user.dispatch(Intent::Select(Selection::Node(NodeId(proposer))));
        user.dispatch(WRITE);
        user.wait_until_settled("the request");
        for (from, to) in [(proposer, 1), (1, proposer)].repeat(phases) {
            user.deliver(from, to);
            user.wait_until_settled("the delivery");
        }
    }
    for (proposer, expected) in [(0, [0, 1]), (2, [2, 1])] {
        user.select_node(proposer);
        user.wait_until_settled("the selection");
        let shown = &user
            .session
            .active_run()
            .panels()
            .cluster
            .spotlight
            .attempts[0];
        let promises = shown.promises.as_ref().expect("phase 1 is over");
        assert_eq!(promises.arrivals, expected.map(NodeId));
    }
}
