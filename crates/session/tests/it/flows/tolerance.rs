//! Tests what a playing load test says about the failures that it survives, by causing them.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocol_api::Protocol;
use quorate_protocol_api::host::NodeStatus;
use quorate_run::Run;
use quorate_session::Intent;
use quorate_sim::action::Action;
use quorate_sim::observer::Observer;
use quorate_sim::scenario::{Scenario, permalink};
use quorate_test_support::{all_scenarios, load_test, millis, open_scenario};
use quorate_view::status::{Advice, Tolerance};

use super::user::{Launch, TestUser};

fn play(scenario: &Scenario) -> TestUser {
    Launch {
        link: Some(&format!("#s={}&play", permalink::encode(scenario))),
        ..Launch::default()
    }
    .open()
}

/// Plays a few frames and returns the tolerance that the status then states.
fn stated_tolerance(user: &mut TestUser) -> Option<Tolerance> {
    user.wait_ms(100.0);
    match user.session.active_run().status().advice {
        Some(Advice::Available { tolerance, .. }) => tolerance,
        _ => None,
    }
}

fn running_nodes(run: &Run) -> NodeSet {
    let nodes = (0..).map(NodeId).zip(&run.cursor().world.nodes);
    let running = nodes.filter(|(_, node)| node.status == NodeStatus::Up);
    running.map(|(id, _)| id).collect()
}

struct LastResponse(Option<Response>);

impl<P: Protocol> Observer<P> for LastResponse {
    fn on_response(&mut self, _: RequestId, response: Response) {
        self.0 = Some(response);
    }
}

/// Returns whether a new client can write every key after `crashed` crash, while the load goes on.
fn survives(run: &Run, crashed: NodeSet) -> bool {
    let mut world = run.cursor().world.clone();
    let mut last = LastResponse(None);
    for node in crashed.iter() {
        world
            .apply_action(Action::Kill(node), &mut last)
            .expect("the node is running");
    }
    let client = world.add_client();
    let node = running_nodes(run).difference(crashed).iter().next();
    (0..Key::COUNT).map(Key).all(|key| {
        let command = Command::Write { key, value: 1 };
        let request = Action::Request {
            client,
            node,
            command,
            replicas: None,
        };
        world
            .apply_action(request, &mut last)
            .expect("the client exists");
        while world.clients[client.index()].client.pending.is_some() {
            world.step(&mut last);
        }
        matches!(last.0, Some(Response::Done { .. }))
    })
}

/// Returns every set of `count` members of `nodes`.
fn subsets(nodes: NodeSet, count: u8) -> Vec<NodeSet> {
    let mut sets = vec![NodeSet::EMPTY];
    for node in nodes.iter() {
        sets = sets.iter().flat_map(|set| [*set, set.with(node)]).collect();
    }
    sets.retain(|set| set.len() == count);
    sets
}

/// Crashes one node after another until writes stop, and tests the statement before each crash.
fn assert_statements_hold(name: &str, scenario: &Scenario) {
    let mut user = play(scenario);
    for next in (0..).map(NodeId) {
        let tolerance = stated_tolerance(&mut user);
        let run = user.session.active_run().run();
        let running = running_nodes(run);
        let context = format!("{name}: {tolerance:?} with {running:?} running");
        match tolerance {
            Some(Tolerance::Failures { count, .. }) => {
                let survives_any = |count| {
                    subsets(running, count)
                        .into_iter()
                        .all(|set| survives(run, set))
                };
                assert!(survives_any(count), "{context}");
                assert!(!survives_any(count + 1), "{context}");
            }
            Some(Tolerance::Critical(nodes)) => {
                let is_critical = |node: &NodeId| !survives(run, NodeSet::EMPTY.with(*node));
                let critical: NodeSet = running.iter().filter(is_critical).collect();
                assert_eq!(nodes, critical, "{context}");
            }
            None => {
                assert!(!survives(run, NodeSet::EMPTY), "{context}");
                return;
            }
        }
        user.dispatch(Intent::ApplyAction(Action::Kill(next)));
    }
}

#[test]
fn built_in_load_tests_survive_exactly_the_stated_failures() {
    let scenarios = all_scenarios()
        .iter()
        .map(|entry| (entry.id, entry.scenario()));
    let load_tests: Vec<_> = scenarios
        .filter(|(_, scenario)| open_scenario(scenario).is_load_test())
        .collect();
    assert!(!load_tests.is_empty());
    for (id, scenario) in load_tests {
        assert_statements_hold(id, &scenario);
    }
}

#[test]
fn sharded_load_tests_survive_exactly_the_stated_failures() {
    for (nodes, replicas, selection) in [
        ("4", "2", "all"),
        ("7", "5", "nearest"),
        ("12", "3", "least_loaded"),
    ] {
        let params = [
            ("nodes", nodes),
            ("replicas", replicas),
            ("placement", "ring"),
            ("replica_selection", selection),
        ];
        assert_statements_hold(&format!("{params:?}"), &load_test(&params));
    }
}

/// The queues are longer than the timeout allows, and retries keep them full.
#[test]
fn overload_is_not_reported_as_a_lost_quorum() {
    for (service_ms, timeout_ms) in [("100", "250"), ("1000", "3000")] {
        let params = [
            ("nodes", "5"),
            ("service_ms", service_ms),
            ("timeout_ms", timeout_ms),
        ];
        let mut scenario = load_test(&params);
        scenario.clients.timeout = millis(1_500);
        let mut user = play(&scenario);
        user.wait_for("a full queue", |session| {
            let load = session.active_run().run().load().expect("work takes time");
            load.nodes.iter().any(|node| node.dropped > 0)
        });
        user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(0))));
        let expected = Tolerance::Failures {
            count: 1,
            all_up: false,
        };
        assert_eq!(stated_tolerance(&mut user), Some(expected), "{params:?}");
    }
}
