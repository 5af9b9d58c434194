//! Queues, throughput and the delay between data centers, compared with what theory predicts.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::quorum::majority;
use quorate_run::{Run, build_protocol, protocol_info};
use quorate_sim::action::{Action, MessageKey};
use quorate_sim::delay::Delay;
use quorate_sim::load::{Load, NodeLoad};
use quorate_sim::observer::NoopObserver;
use quorate_sim::scenario::{Scenario, permalink};
use quorate_sim::service::MAX_QUEUE_LENGTH;
use quorate_sim::stepper::simulate;
use quorate_test_support::{load_test, millis, open_link, open_scenario, scenario_with, tier};

/// The messages per second that a node of a [`load_test`] can serve.
const NODE_RATE: f64 = 100.0;
const RANDOM: (&str, &str) = ("replica_selection", "random");
const SHARDED: [(&str, &str); 3] = [("nodes", "9"), ("replicas", "3"), ("placement", "ring")];
const SLOW_NODE: NodeId = NodeId(2);

fn measure(scenario: &Scenario) -> Load {
    let scenario = Scenario {
        seed: tier::base_seed(),
        ..scenario.clone()
    };
    let protocol = build_protocol(&scenario).expect("the scenario is valid");
    simulate(protocol, &scenario, millis(60_000), &mut NoopObserver).load()
}

#[track_caller]
fn assert_near(actual: Option<f64>, expected: f64, percent: f64) {
    let actual = actual.expect("the ratio is defined");
    let is_near = (actual - expected).abs() <= expected * percent / 100.0;
    assert!(is_near, "{actual} is not within {percent}% of {expected}");
}

#[test]
fn more_full_replicas_add_no_throughput_if_all_are_contacted() {
    for nodes in ["1", "3", "9"] {
        let load = measure(&load_test(&[("nodes", nodes)]));
        assert_near(load.throughput(), NODE_RATE, 1.0);
    }
}

/// Each node is in the same share of the random majorities, which is always more than half.
#[test]
fn capacity_of_random_majorities_stays_below_twice_that_of_a_node() {
    for nodes in [3, 4, 5, 9] {
        let load = measure(&load_test(&[("nodes", &nodes.to_string()), RANDOM]));
        let share = f64::from(majority(nodes)) / f64::from(nodes);
        assert_near(load.capacity(), NODE_RATE / share, 5.0);
    }
}

#[test]
fn shards_add_capacity_unless_one_key_is_hot() {
    assert_near(measure(&load_test(&SHARDED)).capacity(), 300.0, 5.0);
    let mut random = load_test(&[&SHARDED[..], &[RANDOM]].concat());
    assert_near(measure(&random).capacity(), 450.0, 5.0);
    random.clients.keys = 1;
    let hot = measure(&random);
    assert_near(hot.capacity(), 150.0, 4.0);
    assert_eq!(hot.nodes.iter().filter(|node| node.served == 0).count(), 6);
}

#[test]
fn selection_decides_how_much_a_slow_replica_costs() {
    for (selection, throughput) in [("all", 100.0), ("random", 37.5), ("least_loaded", 112.5)] {
        let params = [("slow_factor", "4"), ("replica_selection", selection)];
        let load = measure(&load_test(&params));
        assert_near(load.throughput(), throughput, 7.0);
        let overflows = load.nodes[SLOW_NODE.index()].dropped > 0;
        assert_eq!(overflows, selection == "all", "{selection}");
    }
}

/// Little's law: each client is always either waiting for a response or pausing.
#[test]
fn clients_equal_throughput_times_cycle_time() {
    let mut scenario = load_test(&[&SHARDED[..], &[RANDOM]].concat());
    (scenario.clients.count, scenario.clients.read_percent) = (7, 50);
    let load = measure(&scenario);
    let cycle_seconds = load
        .mean_latency_us()
        .map(|micros| (micros + 1_000.0) / 1e6);
    let clients = load.throughput().zip(cycle_seconds).map(|(x, t)| x * t);
    assert_near(clients, 7.0, 1.0);
}

#[test]
fn ratios_are_undefined_before_any_work() {
    let load = open_scenario(&load_test(&[]))
        .load()
        .expect("work takes time");
    let ratios = [load.throughput(), load.capacity(), load.mean_latency_us()];
    assert_eq!(ratios, [None; 3]);
}

/// Returns a run in which the queue of the slow node has filled up.
fn overloaded() -> Run {
    let mut run = open_scenario(&load_test(&[("slow_factor", "10")]));
    run.advance_to(millis(1_050));
    assert_eq!(slow_node(&run).queued, MAX_QUEUE_LENGTH);
    run
}

fn slow_node(run: &Run) -> NodeLoad {
    run.load().expect("work takes time").nodes[SLOW_NODE.index()]
}

fn act(run: &mut Run, action: Action, then_wait_ms: u64) {
    run.act(action).expect("the action applies");
    run.advance_to(run.position().at.saturating_add(millis(then_wait_ms)));
}

/// Returns the messages in the queue of the slow node, oldest first.
fn queued_messages(run: &Run) -> Vec<MessageKey> {
    let messages = run.cursor().world.in_flight();
    let mut queued: Vec<_> = messages
        .filter(|message| message.deferred && message.key.to == SLOW_NODE.into())
        .collect();
    queued.sort_by_key(|message| (message.due, message.id));
    queued.iter().map(|message| message.key).collect()
}

#[test]
fn queue_survives_a_cut_but_not_a_crash() {
    let mut run = overloaded();
    act(&mut run, Action::Isolate(SLOW_NODE), 0);
    assert_eq!(slow_node(&run).queued, MAX_QUEUE_LENGTH);
    let served = slow_node(&run).served;
    act(&mut run, Action::Kill(SLOW_NODE), 500);
    assert_eq!(
        (slow_node(&run).queued, slow_node(&run).served),
        (0, served)
    );
    assert_eq!(queued_messages(&run), []);
}

#[test]
fn pause_suspends_the_service_in_progress() {
    let mut run = overloaded();
    let served = slow_node(&run).served;
    // The service in progress began just after 1,002 ms, so about 52 of its 100 ms are left.
    act(&mut run, Action::Pause(SLOW_NODE), 1_000);
    act(&mut run, Action::Resume(SLOW_NODE), 51);
    assert_eq!(slow_node(&run).served, served);
    run.advance_to(run.position().at.saturating_add(millis(2)));
    assert_eq!(slow_node(&run).served, served + 1);
}

#[test]
fn dropped_or_forced_message_leaves_the_queue_unserved() {
    for remove in [Action::Drop, Action::DeliverNow] {
        for position in [0, 5] {
            let mut run = overloaded();
            let served = slow_node(&run).served;
            let message = queued_messages(&run)[position];
            act(&mut run, remove(message), 0);
            assert!(
                run.cursor()
                    .world
                    .in_flight()
                    .all(|other| other.key != message)
            );
            assert_eq!(slow_node(&run).served, served);
            run.advance_to(millis(1_150));
            assert_eq!(slow_node(&run).served, served + 1);
        }
    }
}

#[test]
fn link_and_rewind_reproduce_the_queues() {
    let mut run = overloaded();
    act(&mut run, Action::Pause(NodeId(0)), 130);
    act(&mut run, Action::Resume(NodeId(0)), 400);
    let at = run.position().at;
    let expected = (run.hash(), run.load());
    let mut opened = open_link(&permalink::encode(&run.scenario()));
    opened.seek_or_simulate(at);
    assert_eq!((opened.hash(), opened.load()), expected);
    run.seek_to_time(millis(700));
    run.seek_to_time(at);
    assert_eq!((run.hash(), run.load()), expected);
}

#[test]
fn only_a_local_quorum_avoids_the_delay_between_data_centers() {
    for (scope, expected_ms) in [("global", 220), ("each", 220), ("local", 20)] {
        let mut scenario = scenario_with(
            "register",
            &[
                ("nodes", "6"),
                ("datacenters", "2"),
                ("wan_ms", "100"),
                ("quorum_scope", scope),
                ("read_before_write", "false"),
            ],
        );
        scenario.schedule.clear();
        scenario.network.delay = Delay::Fixed(millis(5));
        let mut run = open_scenario(&scenario);
        act(&mut run, Action::Isolate(NodeId(0)), 0);
        act(&mut run, Action::HealAll, 0);
        let write = Action::Request {
            client: ClientId(0),
            node: Some(NodeId(4)),
            command: Command::Write {
                key: Key(0),
                value: 7,
            },
            replicas: None,
        };
        act(&mut run, write, 1_000);
        let answer: Option<(Micros, Response)> = run.requests().last().and_then(|it| it.answered);
        let done = Response::Done { value: None };
        assert_eq!(answer, Some((millis(expected_ms), done)), "{scope}");
    }
}

#[test]
fn senseless_combination_is_rejected_with_its_fix() {
    let spare = ("spare", "true");
    let ring = ("placement", "ring");
    let two = ("datacenters", "2");
    let four = ("nodes", "4");
    let three = ("replicas", "3");
    for (params, fix) in [
        (&[four, three, spare][..], "Set placement to ring"),
        (&[four, ring, spare], "Lower replicas"),
        (
            &[four, three, ring, spare, ("sloppy", "true")],
            "Turn sloppy or spare off",
        ),
        (&[two], "Make nodes even"),
        (&[four, three, two], "Set replicas"),
        (&[four, two, RANDOM], "Set replica_selection to all"),
        (&[("wan_ms", "100")], "Set datacenters to 2"),
        (&[("quorum_scope", "local")], "Set datacenters to 2"),
    ] {
        let error = protocol_info(&scenario_with("register", params)).expect_err("it is invalid");
        assert!(error.to_string().contains(fix), "{error}");
    }
}
