//! Tests of determinism, seeking, branching and undo.
//!
//! The state at a position must not depend on how the cursor got there, and a branch must never
//! change its parent.

use proptest::prelude::*;
use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_core::key;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::params::ParamValue;
use quorate_run::Deadline;
use quorate_run::{BranchId, PropertyStatus, Run, catalog, first_new_violation, open};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::{Scenario, permalink};
use quorate_test_support::Undo as _;
use quorate_test_support::random_actions::{ALL_ACTIONS, RandomActions};
use quorate_test_support::{millis, open_scenario, scenario_with, tier};
use quorate_view::diagram::message_detail;
use quorate_view::stage::{cluster_view, in_flight_messages};

/// Formats all observable state at the cursor, for comparison.
fn snapshot(run: &Run) -> String {
    let mut cluster = cluster_view(run);
    // A client's place on the stage follows the scenario's requests, but not the user's.
    for client in &mut cluster.clients {
        client.default_node = NodeId(0);
    }
    let mut in_flight = Vec::new();
    in_flight_messages(run, &mut in_flight);
    in_flight.sort_by_key(|message| message.message);
    let in_flight: Vec<_> = in_flight
        .iter()
        .map(|message| {
            (
                message.message,
                message.from,
                message.to,
                message.progress,
                message.lost,
                message.queued,
            )
        })
        .collect();
    format!(
        "{:?}\n{:?}\n{:?}\n{:?}\n{in_flight:?}\n{:x}",
        run.position(),
        cluster,
        run.properties(),
        run.history(20),
        run.hash()
    )
}

fn busy_scenario(mode: &str) -> Scenario {
    let mut scenario = catalog::vote(mode, 5);
    scenario.clients.count = 2;
    scenario.clients.request_interval = Some(millis(40));
    scenario.network.loss_permille = 30;
    scenario
}

#[test]
fn time_step_size_does_not_affect_result() {
    let scenario = busy_scenario("coordinator");
    let mut at_once = open_scenario(&scenario);
    at_once.advance_to(millis(5_000));
    for frame_micros in [1, 7, 16_667, 250_000] {
        let mut in_frames = open_scenario(&scenario);
        let mut at = 0;
        while at < 5_000_000 {
            at = (at + frame_micros.max(997)).min(5_000_000);
            in_frames.advance_to(Micros(at));
        }
        assert_eq!(snapshot(&in_frames), snapshot(&at_once));
    }
}

#[test]
fn seeking_is_path_independent() {
    for mode in ["coordinator", "peer", "leaderless"] {
        let mut run = open_scenario(&busy_scenario(mode));
        run.advance_to(millis(4_000));
        run.act(Action::Kill(NodeId(1))).expect("node 2 is up");
        run.advance_to(millis(8_000));
        let end = snapshot(&run);
        let last = run.end();
        let mut snapshots = Vec::new();
        for step in (1..last.step).step_by(97) {
            run.seek_to_step(step);
            assert_eq!(run.position().step, step);
            snapshots.push((step, snapshot(&run)));
        }
        for (step, expected) in snapshots.iter().rev() {
            run.seek_to_step(*step);
            assert_eq!(&snapshot(&run), expected, "{mode}, event {step}");
        }
        run.seek_to_time(last.at);
        assert_eq!(snapshot(&run), end);
        run.step_back();
        run.step_back();
        run.step_forward();
        run.step_forward();
        run.seek_to_time(last.at);
        assert_eq!(snapshot(&run), end);
    }
}

#[test]
fn branching_does_not_change_parent() {
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(2_000));
    let trunk = snapshot(&run);
    run.seek_to_time(millis(100));
    run.act(Action::Kill(NodeId(0))).expect("node 1 is up");
    run.advance_to(millis(3_000));
    assert_eq!(run.current_branch_id(), BranchId(1));
    let branch = snapshot(&run);
    run.switch_branch(BranchId(0));
    run.seek_to_time(millis(2_000));
    assert_eq!(snapshot(&run), trunk);
    run.switch_branch(BranchId(1));
    run.seek_to_time(millis(3_000));
    assert_eq!(snapshot(&run), branch);
    assert_eq!(run.branch_summaries().len(), 2);
}

fn assert_undo_and_redo(run: &mut Run, before: &str, after: &str) {
    let tree = run.to_tree();
    let position = run.position();
    assert!(run.undo().is_ok());
    assert_eq!(snapshot(run), before);
    run.restore(&tree, Some(position))
        .resume(run, Deadline::NEVER);
    assert_eq!(snapshot(run), after);
}

#[test]
fn undo_and_redo_restore_state() {
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(300));
    let before = snapshot(&run);
    run.act(Action::Kill(NodeId(2))).expect("node 3 is up");
    run.advance_to(millis(900));
    let after = snapshot(&run);
    assert_undo_and_redo(&mut run, &before, &after);
    assert!(
        run.undo().is_ok() && run.undo().is_err(),
        "only one action can be undone"
    );
}

/// Undo returns to the timestamp of the action, but must show none of its effects.
#[test]
fn undo_leaves_no_trace() {
    for at in [millis(90), millis(110), millis(300)] {
        let mut run = open_scenario(&catalog::default_scenario());
        run.advance_to(at);
        let before = snapshot(&run);
        let mut in_flight = Vec::new();
        in_flight_messages(&run, &mut in_flight);
        let message_id = in_flight
            .iter()
            .find(|message| message.lost.is_none() && message.progress < 1.0);
        let message_id = message_id.expect("a message is in flight").message;
        let key = message_detail(&run, message_id)
            .expect("the message is recorded")
            .key;
        for action in [
            Action::Kill(NodeId(1)),
            Action::Partition(NodeSet::from_iter([NodeId(0)])),
            Action::Drop(key),
            Action::DeliverNow(key),
            Action::Delay {
                message: key,
                by: millis(500),
            },
            Action::Request {
                client: ClientId(0),
                node: None,
                command: Command::Write {
                    key: Key(0),
                    value: 9,
                },
                replicas: None,
            },
        ] {
            run.act(action).expect("the action is valid");
            run.advance_to(Micros(at.0 + 50_000));
            assert!(run.undo().is_ok());
            assert_eq!(snapshot(&run), before, "{action:?} at {at:?}");
            let recorded = message_detail(&run, message_id).expect("the message is recorded");
            assert_eq!(recorded.key, key);
            run.seek_to_time(at);
        }
    }
}

/// The UI uses a group when one gesture cuts several links.
#[test]
fn action_group_is_undone_as_one() {
    let cut = |to| Action::Cut {
        from: Endpoint::Node(NodeId(0)),
        to: Endpoint::Node(NodeId(to)),
        both: true,
    };
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(200));
    run.act(Action::Kill(NodeId(4))).expect("node 5 is up");
    run.advance_to(millis(300));
    let before = snapshot(&run);
    let cuts = [cut(1), cut(2), cut(3)];
    run.act_as_group(&cuts).expect("the links are not cut yet");
    assert_eq!(cluster_view(&run).faults.len(), 6);
    run.advance_to(millis(900));
    let after = snapshot(&run);

    assert_undo_and_redo(&mut run, &before, &after);

    // The group stays intact on a branch that inherits it.
    run.act(Action::Kill(NodeId(3))).expect("node 4 is up");
    run.seek_to_time(millis(600));
    run.act(Action::Kill(NodeId(1))).expect("node 2 is up");
    run.act(Action::Kill(NodeId(2))).expect("node 3 is up");
    assert!(run.undo().is_ok() && run.undo().is_ok(), "both were killed");
    assert_eq!(cluster_view(&run).faults.len(), 6);
    assert!(run.undo().is_ok(), "node 4 was killed");
    assert!(run.undo().is_ok(), "three links were cut");
    assert_eq!(cluster_view(&run).faults.len(), 0);
    assert!(run.undo().is_ok(), "node 5 was killed");
    assert!(run.undo().is_err());
}

#[test]
fn rejected_action_ends_its_group() {
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(300));
    let before = snapshot(&run);
    let [valid, invalid] = [NodeId(1), NodeId(9)].map(Action::Kill);
    assert!(run.act_as_group(&[invalid, valid]).is_err());
    assert_eq!(snapshot(&run), before);
    assert!(run.act_as_group(&[valid, invalid]).is_err());
    assert!(run.undo().is_ok(), "node 2 was killed");
    assert_eq!(snapshot(&run), before);
}

#[test]
fn rejected_actions_change_nothing() {
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(500));
    let before = snapshot(&run);
    assert!(run.act(Action::Restart(NodeId(2))).is_err());
    assert!(run.act(Action::Kill(NodeId(77))).is_err());
    assert!(run.act(Action::Partition(NodeSet::EMPTY)).is_err());
    assert_eq!(snapshot(&run), before);
}

/// Returns a run whose cursor is between two crashes with the same timestamp.
fn between_two_kills() -> Run {
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(300));
    for node in [1, 2] {
        run.act(Action::Kill(NodeId(node))).expect("the node is up");
    }
    run.advance_to(millis(900));
    run.seek_to_time(millis(300));
    run.step_back();
    assert_eq!(run.position().at, millis(300), "the timestamp is unchanged");
    run
}

#[test]
fn redo_restores_cursor_between_simultaneous_events() {
    let mut run = between_two_kills();
    let before = snapshot(&run);
    let tree = run.to_tree();
    let position = run.position();
    assert!(run.undo().is_ok(), "node 3 was killed");
    run.restore(&tree, Some(position))
        .resume(&mut run, Deadline::NEVER);
    assert_eq!(snapshot(&run), before);
}

#[test]
fn undo_restores_cursor_between_simultaneous_events() {
    let mut run = between_two_kills();
    let before = snapshot(&run);
    run.act(Action::Kill(NodeId(3))).expect("node 4 is up");
    run.advance_to(millis(900));
    assert!(run.undo().is_ok(), "node 4 was killed");
    assert_eq!(run.current_branch_id(), BranchId(0));
    assert_eq!(snapshot(&run), before);
}

#[test]
fn acting_between_simultaneous_actions_drops_later_ones() {
    let mut run = between_two_kills();
    run.act(Action::Kill(NodeId(3))).expect("node 4 is up");
    let down = |run: &Run| {
        let nodes = cluster_view(run).nodes.into_iter();
        let down = nodes.filter(|node| node.status == NodeStatus::Down);
        down.map(|node| node.id.0).collect::<Vec<_>>()
    };
    assert_eq!(down(&run), [1, 3]);
    let schedule = run.scenario().schedule;
    let killed = schedule
        .iter()
        .map(|timed| timed.action)
        .filter_map(|action| match action {
            Action::Kill(node) => Some(node.0),
            _ => None,
        });
    assert_eq!(killed.collect::<Vec<_>>(), [1, 3]);
    run.advance_to(millis(900));
    let mut fresh = open_scenario(&run.scenario());
    fresh.advance_to(millis(900));
    assert_eq!(fresh.hash(), run.hash());
    run.switch_branch(BranchId(0));
    assert_eq!(down(&run), [1, 2], "the parent branch is unchanged");
}

#[test]
fn rejected_action_does_not_move_cursor() {
    let mut run = between_two_kills();
    let before = snapshot(&run);
    assert!(
        run.act(Action::Kill(NodeId(1))).is_err(),
        "node 2 is already down"
    );
    assert_eq!(snapshot(&run), before);
    // A rejected action must not move the cursor from between two simultaneous simulator events
    // either.
    run.advance_to(millis(900));
    run.seek_to_time(millis(200));
    run.step_back();
    let before = snapshot(&run);
    assert!(run.act(Action::Kill(NodeId(77))).is_err());
    assert_eq!(snapshot(&run), before);
}

#[test]
fn property_is_violated_from_its_violation_time() {
    let mut scenario = crate::timeouts::split_vote_cluster();
    scenario.schedule.push(catalog::write_at(200, 7));
    let mut run = open_scenario(&scenario);
    let liveness = |run: &Run| {
        let mut properties = run.properties().into_iter();
        let liveness = properties.find(|state| state.property.id == PropertyId::RequestsAnswered);
        liveness.expect("Raft has this property")
    };
    run.advance_to(millis(25_000));
    run.act(Action::Request {
        client: ClientId(0),
        node: None,
        command: Command::Write {
            key: Key(0),
            value: 9,
        },
        replicas: None,
    })
    .expect("requests are always valid");
    run.advance_to(millis(29_000));
    let before = run.properties();
    assert!(first_new_violation(&before, &before).is_none());
    run.advance_to(millis(90_000));
    let now = run.properties();
    let violated = first_new_violation(&before, &now).expect("the request was never answered");
    assert_eq!(violated.property.id, PropertyId::RequestsAnswered);
    assert!(
        first_new_violation(&now, &now).is_none(),
        "the violation is reported only once"
    );
    let position = violated.violated_at.expect("the violation has a position");
    assert!(
        position.at > millis(30_000) && position.at < millis(55_000),
        "the deadline is measured from the first request"
    );
    run.seek_to_violation(position);
    assert_eq!(run.position().at, position.at);
    assert_eq!(liveness(&run).status, PropertyStatus::Violated);
    assert_eq!(liveness(&run).violated_at, Some(position));
    run.seek_to_time(Micros(position.at.0 - 1));
    assert_eq!(liveness(&run).status, PropertyStatus::Pending);
}

#[test]
fn link_reproduces_run() {
    let mut run = open_scenario(&busy_scenario("leaderless"));
    run.advance_to(millis(700));
    run.act(Action::Partition(
        NodeSet::EMPTY.with(NodeId(3)).with(NodeId(4)),
    ))
    .expect("the partition is valid");
    run.advance_to(millis(1_500));
    run.act(Action::HealAll).expect("some links are cut");
    run.advance_to(millis(2_500));
    let scenario =
        permalink::decode(&permalink::encode(&run.scenario())).expect("the link decodes");
    let mut reopened = open_scenario(&scenario);
    reopened.advance_to(millis(2_500));
    assert_eq!(reopened.hash(), run.hash());
}

proptest! {
    #![proptest_config(tier::proptest_config(15, 60))]

    /// After any mix of seeking and acting, the state equals that of a fresh run with the same
    /// schedule.
    #[test]
    fn state_depends_only_on_schedule_and_position(
        seed: u64,
        moves in proptest::collection::vec((0u64..900, 0u64..1_200), 1..12),
        seek_permille in 0u64..1_000,
    ) {
        let mut run = open_scenario(&busy_scenario("coordinator"));
        let mut actions = RandomActions::new(seed, ALL_ACTIONS);
        for (forward, at) in moves {
            run.advance_to(run.position().at.saturating_add(millis(forward)));
            if at % 3 == 0 {
                run.seek_to_time(millis(at));
            }
            actions.act(&mut run);
        }
        run.advance_to(run.position().at.saturating_add(millis(500)));
        let end = run.end().at;
        run.seek_to_time(Micros(end.0 * seek_permille / 1_000));
        let mut fresh = open_scenario(&run.scenario());
        fresh.advance_to(end);
        fresh.seek_to_time(run.position().at);
        prop_assert_eq!(snapshot(&run), snapshot(&fresh));
    }
}

#[test]
fn fast_forward_stops_at_event_budget() {
    let hour = Micros::from_millis(3_600_000);
    let mut idle = open(&catalog::default_for_protocol("paxos")).expect("the scenario is valid");
    assert!(idle.advance_bounded(hour));
    assert_eq!(idle.position().at, hour);

    let mut busy = catalog::default_for_protocol("raft");
    busy.clients.request_interval = Some(Micros::from_millis(1));
    let mut busy = open(&busy).expect("the scenario is valid");
    assert!(!busy.advance_bounded(hour));
    let position = busy.position();
    assert!(
        position.step > 100_000 && position.at < hour,
        "{position:?}"
    );
}

/// Returns the status of linearizability for a register with R = W = `quorum`, on a branch that
/// starts once the trace has dropped its first request.
fn linearizability_on_late_branch(quorum: u8) -> (PropertyStatus, TextKey) {
    let mut scenario = catalog::default_for_protocol("register");
    for (name, value) in [("nodes", 3), ("read", quorum), ("write", quorum)] {
        scenario.set_param(name, ParamValue::Number(value.into()));
    }
    scenario.set_param("write_back", ParamValue::switch(true));
    scenario.clients.count = 2;
    scenario.clients.read_percent = 50;
    scenario.clients.request_interval = Some(millis(1));
    let mut run = open_scenario(&scenario);
    let wait = |run: &mut Run| run.advance_to(run.position().at.saturating_add(millis(10_000)));
    let first_step = |run: &Run| run.trace().operations[0].invoke_step;
    let client = ClientId(0);
    let node = NodeId(0);
    let isolation = [Action::PlaceClient { client, node }, Action::Isolate(node)];
    run.act_as_group(&isolation).expect("the node exists");
    wait(&mut run);
    run.act(Action::HealAll).expect("a node is isolated");
    let original = first_step(&run);
    while first_step(&run) == original {
        wait(&mut run);
    }
    run.seek_to_step(run.position().step - 100);
    run.act(Action::Kill(NodeId(2)))
        .expect("the node is running");
    wait(&mut run);
    let mut properties = run.properties().into_iter();
    let state = properties.find(|state| state.property.id == PropertyId::Linearizable);
    let state = state.expect("a register checks it");
    (state.status, state.reason.key)
}

#[test]
#[ignore = "soak"]
fn branch_without_its_first_requests_neither_invents_nor_drops_a_violation() {
    assert_eq!(
        linearizability_on_late_branch(2),
        (PropertyStatus::Pending, key!("property.history_incomplete"))
    );
    let (status, _) = linearizability_on_late_branch(1);
    assert_eq!(status, PropertyStatus::Violated);
}

/// Returns the fraction of its path that each in-flight message has covered.
fn message_progress(run: &Run) -> Vec<f32> {
    let mut in_flight = Vec::new();
    in_flight_messages(run, &mut in_flight);
    in_flight.iter().map(|message| message.progress).collect()
}

#[test]
fn delaying_a_message_keeps_its_progress() {
    let mut run = open_scenario(&catalog::default_scenario());
    run.advance_to(millis(90));
    let mut in_flight = Vec::new();
    in_flight_messages(&run, &mut in_flight);
    let message = message_detail(&run, in_flight[0].message)
        .expect("the message is recorded")
        .key;
    let by = millis(200);
    for _ in 0..2 {
        let before = message_progress(&run);
        run.act(Action::Delay { message, by })
            .expect("the message is in flight");
        assert_eq!(message_progress(&run), before);
        run.advance_to(run.position().at.saturating_add(millis(50)));
    }
    let mut fresh = open_scenario(&run.scenario());
    fresh.advance_to(millis(300));
    fresh.seek_to_time(millis(140));
    run.seek_to_time(millis(140));
    assert!(run.undo().is_ok(), "undoes the second delay");
    assert_eq!(message_progress(&run), message_progress(&fresh));
}

#[test]
fn step_over_a_last_action_without_effect_extends_the_branch() {
    let mut scenario = scenario_with("vote", &[("mode", "leaderless")]);
    scenario.schedule = vec![TimedAction {
        at: millis(50),
        action: Action::Restart(NodeId(0)),
    }];
    let mut run = open_scenario(&scenario);
    run.step_forward();
    assert_eq!(run.position().at, millis(50));
    assert_eq!(run.end(), run.position());
}
