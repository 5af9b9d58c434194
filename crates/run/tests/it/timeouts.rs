//! Tests what Liveness says after a request has timed out without being retried.

use std::assert_matches;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::{PropertyId, Protocol as _};
use quorate_run::{PropertyState, PropertyStatus, Run};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Expectations;
use quorate_test_support::{millis, open_scenario, scenario_with};
use quorate_view::expect::check_expectations;

const PROTOCOLS: [&str; 6] = ["vote", "register", "paxos", "raft", "zab", "pbft"];
const CLIENT: ClientId = ClientId(0);
const WRITE: Command = Command::Write {
    key: Key(0),
    value: 1,
};

fn idle_cluster(protocol: &str) -> Scenario {
    let mut scenario = scenario_with(protocol, &[]);
    scenario.schedule.clear();
    scenario.clients.timeout = millis(1_500);
    scenario
}

/// Applies the faults, and sends a write that must time out.
fn time_out(scenario: &Scenario, faults: impl Fn(NodeSet) -> Vec<Action>) -> Run {
    let mut run = open_scenario(scenario);
    let write = Action::RequestOnce {
        client: CLIENT,
        node: None,
        command: WRITE,
        replicas: None,
    };
    let nodes = NodeSet::all(run.cursor().world.protocol.size());
    for action in faults(nodes).into_iter().chain([write]) {
        run.act(action).expect("the action applies");
    }
    run.advance_to(millis(20_000));
    let response = run.history(1)[0].answered.map(|(_, response)| response);
    assert_matches!(
        response,
        Some(Response::Indeterminate | Response::Failed),
        "{}: {response:?}",
        scenario.protocol
    );
    run
}

fn liveness(run: &Run) -> PropertyState {
    let mut properties = run.properties().into_iter();
    let state = properties.find(|state| state.property.id == PropertyId::RequestsAnswered);
    state.expect("the protocol has the property")
}

fn slow_cluster(protocol: &str) -> Scenario {
    let mut scenario = idle_cluster(protocol);
    scenario.network.delay = Delay::Fixed(millis(2_000));
    scenario
}

/// Returns a cluster without requests that violates liveness although its timeouts suit the network. A slow
/// clock makes the election timeouts of its two nodes equal, so they split the vote forever.
pub(crate) fn split_vote_cluster() -> Scenario {
    let mut scenario = scenario_with("raft", &[("nodes", "2"), ("timers", "staggered")]);
    scenario.network.delay = Delay::Fixed(millis(200));
    let action = Action::Skew {
        node: NodeId(0),
        permille: 100,
    };
    let at = millis(0);
    scenario.schedule = vec![TimedAction { at, action }];
    scenario
}

#[test]
fn timeout_with_a_quorum_in_reach_is_not_guaranteed_from_then_on() {
    for protocol in PROTOCOLS {
        let mut run = time_out(&slow_cluster(protocol), |_| Vec::new());
        let (timed_out_at, _) = run.history(1)[0].answered.expect("the write has ended");
        let state = liveness(&run);
        assert!(state.property.guaranteed, "{protocol}");
        assert_eq!(state.status, PropertyStatus::NotGuaranteed, "{protocol}");
        assert_eq!(state.violated_at.map(|it| it.at), Some(timed_out_at));

        run.seek_to_time(millis(1_000));
        assert_eq!(liveness(&run).status, PropertyStatus::Pending, "{protocol}");
        run.seek_to_time(timed_out_at);
        assert_eq!(liveness(&run), state, "{protocol}");
    }
}

#[test]
fn timeout_without_a_quorum_in_reach_does_not_count_even_after_a_heal() {
    let node = NodeId(0);
    let faults: [&dyn Fn(NodeSet) -> Vec<Action>; 4] = [
        &|nodes| nodes.iter().map(Action::Kill).collect(),
        &|nodes| nodes.without(node).iter().map(Action::Pause).collect(),
        &|nodes| nodes.without(node).iter().map(Action::Isolate).collect(),
        &|_| {
            let client = CLIENT;
            vec![Action::Isolate(node), Action::PlaceClient { client, node }]
        },
    ];
    for protocol in PROTOCOLS {
        for (index, faults) in faults.iter().enumerate() {
            let mut run = time_out(&idle_cluster(protocol), faults);
            if !run.cursor().world.network.is_healthy() {
                run.act(Action::HealAll).expect("links are cut");
            }
            let status = liveness(&run).status;
            assert_eq!(status, PropertyStatus::Holds, "{protocol}, faults {index}");
        }
    }
}

#[test]
fn timeout_counts_even_if_the_client_takes_it_for_a_failure() {
    let mut scenario = slow_cluster("register");
    scenario.disabled_rules = vec!["partial_write_fails".to_owned()];
    let run = time_out(&scenario, |_| Vec::new());
    assert_eq!(liveness(&run).status, PropertyStatus::NotGuaranteed);
}

#[test]
fn retried_request_still_violates_liveness_after_a_timeout() {
    let mut run = time_out(&split_vote_cluster(), |_| Vec::new());
    let retried = Action::Request {
        client: CLIENT,
        node: None,
        command: WRITE,
        replicas: None,
    };
    run.act(retried).expect("requests always apply");
    run.advance_to(millis(80_000));
    assert_eq!(liveness(&run).status, PropertyStatus::Violated);
}

#[test]
fn file_that_expects_liveness_to_hold_fails_after_a_timeout() {
    let mut run = time_out(&slow_cluster("raft"), |_| Vec::new());
    let mut failures = |status| {
        let expect = Expectations {
            until: millis(20_000),
            properties: [("termination".to_owned(), status)].into(),
            ..Expectations::default()
        };
        check_expectations(&mut run, &expect).len()
    };
    assert_eq!(failures(PropertyStatus::Holds), 1);
    assert_eq!(failures(PropertyStatus::NotGuaranteed), 0);
}
