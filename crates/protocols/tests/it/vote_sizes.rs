//! Tests of the vote protocol with different cluster sizes and vote thresholds.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::quorum::majority;
use quorate_run::{PropertyStatus, Run, catalog, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_view::facts::details::node_state;
use quorate_view::stage::cluster_view;
use quorate_view::status::{StatusKind, status};

const MODES: [&str; 3] = ["coordinator", "peer", "leaderless"];

/// A threshold, its parameters, and the number of votes that it requires among seven nodes.
type ThresholdCase<'a> = (&'a str, &'a [(&'a str, ParamValue)], u8);

fn one_write_scenario(mode: &str, nodes: u32) -> Scenario {
    Scenario {
        schedule: vec![catalog::write_at(100, 7)],
        ..catalog::vote(mode, nodes)
    }
}

fn with_params(mut scenario: Scenario, params: &[(&str, ParamValue)]) -> Scenario {
    let overrides = params
        .iter()
        .map(|(id, value)| ((*id).to_owned(), value.clone()));
    scenario.params.extend(overrides);
    scenario
}

fn property_status(run: &Run, property: PropertyId) -> PropertyStatus {
    let found = run
        .properties()
        .into_iter()
        .find(|state| state.property.id == property);
    found.expect("the vote protocol has this property").status
}

/// Crashes the last `crashed` nodes before the first request, and runs for 1.5 seconds.
fn run_with_crashes(scenario: &Scenario, crashed: u32) -> Run {
    let mut run = open(scenario).expect("the scenario is valid");
    let nodes = cluster_view(&run).nodes.len() as u32;
    run.advance_to(Micros::from_millis(50));
    for node in nodes - crashed..nodes {
        run.act(Action::Kill(NodeId(node as u8)))
            .expect("the node is up");
    }
    run.advance_to(Micros::from_millis(1_500));
    run
}

#[test]
fn every_size_commits_iff_majority_is_up() {
    let sizes = (1..=16).chain([30, 31, 64, 100, 101]);
    for nodes in sizes {
        let tolerated = nodes - u32::from(majority(nodes as u8));
        for mode in MODES {
            let scenario = one_write_scenario(mode, nodes);
            let name = format!("{mode}, {nodes} nodes");
            let run = run_with_crashes(&scenario, tolerated);
            assert_eq!(
                property_status(&run, PropertyId::SomeValueCommitted),
                PropertyStatus::Reached,
                "{name}"
            );
            assert_eq!(
                property_status(&run, PropertyId::Agreement),
                PropertyStatus::Holds,
                "{name}"
            );
            assert_eq!(
                property_status(&run, PropertyId::DecisionDurability),
                PropertyStatus::Holds,
                "{name}"
            );
            assert!(run.history(1)[0].answered.is_some(), "{name}");
            if tolerated + 1 < nodes {
                let run = run_with_crashes(&scenario, tolerated + 1);
                assert_eq!(
                    property_status(&run, PropertyId::SomeValueCommitted),
                    PropertyStatus::Pending,
                    "{name}"
                );
                assert_eq!(
                    property_status(&run, PropertyId::RequestsAnswered),
                    PropertyStatus::Blocked,
                    "{name}"
                );
                let status = status(&run, &cluster_view(&run), &[]);
                assert_eq!(status.kind(), StatusKind::Blocked, "{name}");
            }
        }
    }
}

#[test]
fn each_threshold_requires_its_vote_count() {
    let text = |text: &str| ParamValue::Text(text.to_owned());
    let number = ParamValue::Number;
    let table: [ThresholdCase; 7] = [
        ("majority", &[], 4),
        ("ceil_half_plus_one", &[], 5),
        ("all", &[], 7),
        ("one", &[], 1),
        ("t_plus_one", &[("t", number(2))], 3),
        ("two_t_plus_one", &[("t", number(2))], 5),
        ("number", &[("votes", number(6))], 6),
    ];
    for (threshold, params, quorum_size) in table {
        for mode in MODES {
            let scenario = with_params(
                with_params(
                    one_write_scenario(mode, 7),
                    &[("threshold", text(threshold))],
                ),
                params,
            );
            let name = format!("{mode}, {threshold}");
            let crashed = 7 - u32::from(quorum_size);
            let run = run_with_crashes(&scenario, crashed);
            assert_eq!(
                property_status(&run, PropertyId::SomeValueCommitted),
                PropertyStatus::Reached,
                "{name}"
            );
            // One vote below the threshold commits nothing.
            if quorum_size > 1 {
                let run = run_with_crashes(&scenario, crashed + 1);
                assert_eq!(
                    property_status(&run, PropertyId::SomeValueCommitted),
                    PropertyStatus::Pending,
                    "{name}"
                );
            }
            // Below a majority, a committed value can be lost with a minority of the nodes.
            let safe = quorum_size >= majority(7);
            let durability = property_status(
                &run_with_crashes(&scenario, crashed),
                PropertyId::DecisionDurability,
            );
            assert_eq!(
                durability == PropertyStatus::Holds,
                safe,
                "{name}: {durability:?}"
            );
        }
    }
}

#[test]
fn invalid_parameters_are_rejected_with_explanation() {
    let number = ParamValue::Number;
    let cases: [(&str, ParamValue, &str); 6] = [
        ("nodes", number(0), "1 to 101"),
        ("nodes", number(102), "1 to 101"),
        ("timeout_ms", number(5), "20 to "),
        ("votes", number(9), "1 to 7"),
        (
            "mode",
            ParamValue::Text("dictator".to_owned()),
            "Expected one of",
        ),
        ("nods", number(5), "Unknown setting"),
    ];
    for (id, value, expected) in cases {
        let scenario = with_params(one_write_scenario("peer", 7), &[(id, value)]);
        let error = quorate_run::protocol_info(&scenario).expect_err("the value is invalid");
        assert_eq!(error.id, id);
        let message = render(&error.reason, Lang::En);
        assert!(message.contains(expected), "{id}: {message}");
        assert!(open(&scenario).is_err());
    }
}

/// With a coordinator, a restarted node catches up without a new request. In the other modes it
/// does so at the next vote.
#[test]
fn restarted_node_catches_up() {
    for mode in MODES {
        let mut run = open(&one_write_scenario(mode, 5)).expect("the scenario is valid");
        run.act(Action::Kill(NodeId(4))).expect("the node is up");
        run.advance_to(Micros::from_millis(2_000));
        let caption = |run: &Run, node: usize| {
            let view = cluster_view(run);
            view.nodes[node].view.caption.clone()
        };
        let value = caption(&run, 0).expect("the write was committed");
        assert_ne!(caption(&run, 4).as_ref(), Some(&value), "{mode}");
        run.act(Action::Restart(NodeId(4)))
            .expect("the node is down");
        if mode != "coordinator" {
            let second_write = catalog::write_at(0, 9).action;
            run.act(second_write).expect("requests are always valid");
        }
        run.advance_to(Micros::from_millis(4_000));
        let latest = caption(&run, 0).expect("the write was committed");
        assert_eq!(latest == value, mode == "coordinator");
        assert_eq!(caption(&run, 4), Some(latest), "{mode}");
        let decided = |node: u8| {
            let state = node_state(&run, NodeId(node)).expect("the node exists");
            let mut fields = state.durable.into_iter();
            let field = fields.find(|field| field.name == "committed");
            field.expect("every node reports its decisions").values
        };
        assert_eq!(decided(4), decided(0), "{mode}");
    }
}
