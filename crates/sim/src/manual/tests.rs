use quorate_core::ids::{ClientId, NodeId};
use quorate_core::msg;
use quorate_core::op::{Command, Key, Response};

use super::DELIVERY_TIME;
use super::test_cluster::{DELAY, PERIOD, SERVICE_TIME, TestCluster, message, ms, node};
use crate::action::{Action, MessageKey, TimedAction};
use crate::delay::Delay;
use crate::observer::LossReason;
use crate::scenario::{Scenario, parse, permalink};

const DELIVERY: u64 = DELIVERY_TIME.0 / 1_000;
const HOUR: u64 = 3_600_000;

fn duplicate_of(key: MessageKey) -> MessageKey {
    MessageKey { copy: 1, ..key }
}

#[test]
fn messages_between_nodes_wait_including_those_in_flight() {
    let mut cluster = TestCluster::new(|_| {});
    cluster.write(0);
    cluster.run_until(DELAY + 1);
    cluster.act(Action::Manual(true));
    cluster.write(1);
    cluster.run_until(HOUR);
    let sent = [message(1, 0), message(2, 0), message(1, 1), message(2, 1)];
    assert_eq!(cluster.waiting(), sent);
    assert_eq!(cluster.received(1), []);
    assert_eq!(cluster.world.next_event_time(), None);
}

#[test]
fn messages_of_clients_travel_as_usual() {
    let mut cluster = TestCluster::new(|_| {});
    cluster.act(Action::Request {
        client: ClientId(0),
        node: None,
        command: Command::Read { key: Key(0) },
        replicas: None,
    });
    cluster.act(Action::Manual(true));
    cluster.run_until(HOUR);
    let done = Response::Done { value: None };
    assert_eq!(cluster.log.responses, [(done, 2 * DELAY)]);
}

#[test]
fn delivered_messages_arrive_after_fixed_time_in_order_of_actions() {
    // The messages were due at the very time at which they arrive after all.
    let mut cluster = TestCluster::new(|it| it.network.delay = Delay::Fixed(DELIVERY_TIME));
    cluster.write(0);
    cluster.write(1);
    cluster.run_until(DELIVERY);
    cluster.act(Action::Manual(true));
    cluster.act(Action::Deliver(message(1, 1)));
    cluster.act(Action::Deliver(message(1, 0)));
    cluster.run_until(HOUR);
    assert_eq!(cluster.received(1), [(2, 2 * DELIVERY), (1, 2 * DELIVERY)]);
}

#[test]
fn clocks_keep_running() {
    let mut cluster = TestCluster::with_two_writes(|_| {});
    cluster.run_until(HOUR);
    cluster.act(Action::Deliver(message(1, 0)));
    cluster.run_until(2 * HOUR);
    assert_eq!(cluster.received(1), [(1, HOUR + DELIVERY)]);
}

#[test]
fn timers_continue_with_time_that_they_had_left() {
    let mut cluster = TestCluster::new(|_| {});
    cluster.run_until(300);
    cluster.act(Action::Manual(true));
    cluster.run_until(5_000);
    // A timer that is set in manual mode has all of its time left, and a twin inherits the node's.
    let node = NodeId(1);
    let timer = 0;
    cluster.act(Action::FireTimer { node, timer });
    let node = NodeId(2);
    let to = self::node(0).into();
    cluster.act(Action::Equivocate { node, to });
    cluster.run_until(HOUR);
    assert_eq!(cluster.log.node_timeouts, []);
    cluster.act(Action::Manual(false));
    cluster.run_until(HOUR + PERIOD);
    let due = HOUR + PERIOD - 300;
    let expected = [(0, due), (2, due), (2, due), (1, HOUR + PERIOD)];
    assert_eq!(cluster.log.node_timeouts, expected);
}

#[test]
fn overdue_timer_of_resumed_node_waits() {
    let mut cluster = TestCluster::new(|_| {});
    cluster.act(Action::Pause(NodeId(0)));
    cluster.run_until(PERIOD + 100);
    cluster.log.node_timeouts.clear();
    cluster.act(Action::Manual(true));
    cluster.run_until(5_000);
    cluster.act(Action::Resume(NodeId(0)));
    cluster.run_until(HOUR);
    cluster.act(Action::Manual(false));
    cluster.run_until(HOUR);
    assert_eq!(cluster.log.node_timeouts, [(0, HOUR)]);
}

#[test]
fn client_timer_continues_with_time_that_it_had_left() {
    let timeout_after = |actions: &[(u64, bool)], write_at| {
        let mut cluster = TestCluster::new(|_| {});
        let mut actions = actions.iter().peekable();
        for now in (0..20_000).step_by(100) {
            cluster.run_until(now);
            if let Some((_, is_on)) = actions.next_if(|(at, _)| *at == now) {
                cluster.act(Action::Manual(*is_on));
            }
            if now == write_at {
                cluster.write(0);
            }
        }
        cluster.log.client_timeouts[0]
    };
    let timeout = timeout_after(&[], 0);
    let phase = [(500, true), (9_000, false)];
    assert_eq!(timeout_after(&phase, 0), timeout + 8_500);
    assert_eq!(timeout_after(&phase, 4_000), timeout + 9_000);
}

#[test]
fn generated_load_stops_and_continues() {
    let mut cluster = TestCluster::new(|scenario| {
        scenario.clients.count = 1;
        scenario.clients.read_percent = 100;
        scenario.clients.request_interval = Some(ms(100));
    });
    cluster.run_until(10);
    cluster.act(Action::Manual(true));
    cluster.run_until(HOUR);
    cluster.act(Action::Manual(false));
    cluster.run_until(HOUR + 150);
    assert_eq!(cluster.log.client_timeouts, [0, HOUR + 100]);
}

#[test]
fn time_out_makes_client_retry_or_give_up() {
    let mut cluster = TestCluster::with_two_writes(|_| {});
    let client = ClientId(2);
    let key = Key(0);
    cluster.act(Action::Request {
        client,
        node: None,
        command: Command::Write { key, value: 3 },
        replicas: None,
    });
    cluster.act(Action::TimeOut(client));
    cluster.act(Action::TimeOut(ClientId(0)));
    let pending = cluster.world.clients[2].client.pending;
    let attempt = pending.map(|pending| (pending.attempts, pending.node));
    assert_eq!(attempt, Some((2, NodeId(1))));
    assert_eq!(cluster.log.responses, [(Response::Indeterminate, 100)]);

    // The timers that have fired are gone. Those of client B and of the retry are left.
    cluster.act(Action::Manual(false));
    cluster.run_until(2_100);
    assert_eq!(cluster.log.client_timeouts.len(), 2);
}

#[test]
fn released_messages_get_their_ordinary_delays() {
    let (min, max) = (ms(1), ms(40));
    let configure = |it: &mut Scenario| it.network.delay = Delay::Uniform { min, max };
    let delays = |is_manual: bool| {
        let mut cluster = TestCluster::new(configure);
        cluster.write(0);
        cluster.world.step(&mut cluster.log);
        if is_manual {
            cluster.act(Action::Manual(true));
            cluster.run_until(HOUR);
            cluster.act(Action::Manual(false));
        }
        let now = cluster.world.now();
        let messages = cluster.world.in_flight();
        let delays = messages.map(|message| (message.key, message.due.saturating_sub(now)));
        delays.collect::<Vec<_>>()
    };
    assert_eq!(delays(true).len(), 2);
    assert_eq!(delays(true), delays(false));
}

#[test]
fn ordered_link_allows_no_overtaking() {
    let mut cluster = TestCluster::with_two_writes(|it| it.network.reorder = false);
    let overtaking = Action::Deliver(message(1, 1));
    assert_eq!(cluster.rejection(overtaking), msg!("rejected.overtakes"));
    cluster.act(Action::Drop(message(2, 0)));
    cluster.act(Action::Deliver(message(2, 1)));

    // The second message has the shorter delay once it is released.
    cluster.act(Action::Deliver(message(1, 0)));
    cluster.act(Action::Manual(false));
    cluster.run_until(500);
    let arrival = 100 + DELIVERY;
    assert_eq!(cluster.received(1), [(1, arrival), (2, arrival)]);
}

#[test]
fn duplicate_waits_too_and_may_overtake() {
    let mut cluster = TestCluster::with_two_writes(|it| it.network.reorder = false);
    cluster.act(Action::Duplicate(message(1, 1)));
    cluster.run_until(HOUR);
    assert_eq!(cluster.received(1), []);
    cluster.act(Action::Deliver(duplicate_of(message(1, 1))));
    cluster.run_until(2 * HOUR);
    assert_eq!(cluster.received(1), [(2, HOUR + DELIVERY)]);
}

#[test]
fn random_loss_and_duplication_spare_messages_sent_in_manual_mode() {
    let lossy: fn(&mut Scenario) = |it| it.network.loss_permille = 1_000;
    for configure in [lossy, |it| it.network.duplicate_permille = 1_000] {
        let mut cluster = TestCluster::with_two_writes(configure);
        assert_eq!(cluster.waiting().len(), 4);
        assert!(cluster.world.network.is_connected(node(0), node(1)));
        cluster.act(Action::Manual(false));
        cluster.run_until(500);
        assert_eq!(cluster.received(1).len(), 2);
        cluster.write(2);
        assert_ne!(cluster.world.in_flight_count(), 1, "the faults are back");
    }
}

#[test]
fn drop_cut_and_deliver_now_apply_to_waiting_messages() {
    let mut cluster = TestCluster::with_two_writes(|_| {});
    cluster.act(Action::Drop(message(1, 0)));
    cluster.act(Action::DeliverNow(message(1, 1)));
    cluster.act(Action::Isolate(NodeId(2)));
    cluster.write(2);
    cluster.run_until(HOUR);
    assert_eq!(cluster.received(1), [(2, 100)]);
    let losses = [LossReason::Dropped, LossReason::Cut, LossReason::Cut];
    assert_eq!(cluster.log.losses, losses);
    assert_eq!(cluster.waiting(), [message(1, 2)]);
}

#[test]
fn waiting_message_outlasts_crash_but_delivered_one_does_not() {
    let mut cluster = TestCluster::with_two_writes(|_| {});
    cluster.act(Action::Kill(NodeId(0)));
    cluster.act(Action::Kill(NodeId(1)));
    cluster.act(Action::Deliver(message(1, 0)));
    cluster.run_until(1_000);
    assert_eq!(cluster.log.losses, [LossReason::ReceiverDown]);
    cluster.act(Action::Restart(NodeId(1)));
    cluster.act(Action::Deliver(message(1, 1)));
    cluster.run_until(HOUR);
    assert_eq!(cluster.received(1), [(2, 1_000 + DELIVERY)]);
}

#[test]
fn delivered_message_meets_paused_node_twin_and_queue() {
    let mut cluster = TestCluster::with_two_writes(|_| {});
    cluster.act(Action::Pause(NodeId(1)));
    for key in [message(1, 0), message(2, 0), message(2, 1)] {
        cluster.act(Action::Deliver(key));
    }
    cluster.run_until(1_000);
    let served = 100 + DELIVERY + SERVICE_TIME;
    let expected = [(1, served), (2, served + SERVICE_TIME)];
    assert_eq!(cluster.received(2), expected);
    cluster.act(Action::Resume(NodeId(1)));
    cluster.run_until(2_000);

    let (node, to) = (NodeId(1), node(0).into());
    cluster.act(Action::Equivocate { node, to });
    cluster.act(Action::Deliver(message(1, 1)));
    cluster.run_until(HOUR);
    assert_eq!(cluster.received(1), [(1, 1_000)]);
    assert_eq!(cluster.world.nodes[1].twin(1).volatile.len(), 2);
}

#[test]
fn queued_message_is_served_although_manual_mode_begins() {
    let mut cluster = TestCluster::new(|_| {});
    cluster.write(0);
    cluster.run_until(2 * DELAY + 1);
    cluster.act(Action::Manual(true));
    cluster.run_until(HOUR);
    assert_eq!(cluster.received(2), [(1, 2 * DELAY + SERVICE_TIME)]);
}

#[test]
fn impossible_actions_are_rejected_with_reason() {
    let mut cluster = TestCluster::with_two_writes(|_| {});
    cluster.act(Action::Deliver(message(1, 0)));
    let idle = ClientId(2);
    let by = ms(1);
    let delay = |message| Action::Delay { message, by };
    let cases = [
        (Action::Manual(true), msg!("rejected.manual_on")),
        (Action::Deliver(message(1, 0)), msg!("rejected.not_waiting")),
        (
            Action::Deliver(message(1, 2)),
            msg!("rejected.message_gone"),
        ),
        (
            Action::Deliver(message(3, 0)),
            msg!("rejected.unknown_endpoint"),
        ),
        (delay(message(1, 1)), msg!("rejected.waiting")),
        (
            Action::TimeOut(idle),
            msg!("rejected.client_idle", client = idle),
        ),
        (
            Action::TimeOut(ClientId(3)),
            msg!("rejected.unknown_endpoint"),
        ),
    ];
    for (action, reason) in cases {
        assert_eq!(cluster.rejection(action), reason, "{action:?}");
    }
    cluster.act(delay(message(1, 0)));
    cluster.act(Action::Manual(false));
    let reason = cluster.rejection(Action::Manual(false));
    assert_eq!(reason, msg!("rejected.manual_off"));
    let reason = cluster.rejection(Action::Deliver(message(1, 1)));
    assert_eq!(reason, msg!("rejected.not_waiting"));
}

#[test]
fn actions_survive_files_and_links() {
    let file = br#"{"version": 2, "protocol": "raft", "plan": [
        {"at": 0, "action": {"manual": true}},
        {"at": 0, "action": {"deliver": {"from": {"node": 1}, "to": {"node": 2}, "number": 4}}},
        {"at": 0, "action": {"time_out": "A"}},
        {"at": 0, "action": {"manual": false}}]}"#;
    let file = parse::scenario_file(file).expect("the file is valid");
    let actions = [
        Action::Manual(true),
        Action::Deliver(message(1, 4)),
        Action::TimeOut(ClientId(0)),
        Action::Manual(false),
    ];
    let scenario = file.scenario();
    let schedule = actions.map(|action| TimedAction { at: ms(0), action });
    assert_eq!(scenario.schedule, schedule);
    let link = permalink::encode(&scenario);
    assert_eq!(permalink::decode(&link), Ok(scenario));
}
