//! Model checks protocols with Byzantine nodes.
//!
//! One Byzantine node is enough to violate the safety of majority quorums. With 3f + 1 nodes and
//! quorums of 2f + 1, there is no counterexample.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_check::cluster::scenario;
use quorate_check::model_checker::search::{Explorer, Limits, Order};
use quorate_check::models::broadcast;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocols::PropertyId;
use quorate_protocols::bracha::Broken;
use quorate_protocols::params::ParamValue;
use quorate_run::protocol_of;
use quorate_run::search::{Finding, Hunt, Job};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::{Scenario, catalog};
use quorate_test_support::tier;

/// Returns a scenario in which two clients send a request at 500 ms, one to the first node and one
/// to the last.
fn two_ask(protocol: &str, nodes: u32, params: &[(&str, &str)], then: [Command; 2]) -> Scenario {
    let mut scenario = catalog::plain(protocol);
    let nodes_of = ParamValue::Number(nodes);
    scenario.params.insert("nodes".to_owned(), nodes_of);
    for (key, word) in params {
        let word = match word.parse() {
            Ok(number) => ParamValue::Number(number),
            Err(_) => ParamValue::Word((*word).to_owned()),
        };
        scenario.params.insert((*key).to_owned(), word);
    }
    scenario.clients.count = 2;
    let ask = |client: u8, node: u8, command| Intervention {
        at: Micros::from_millis(500),
        action: Action::Request {
            client: ClientId(client),
            node: Some(NodeId(node)),
            command,
        },
    };
    scenario.plan = vec![ask(0, 0, then[0]), ask(1, nodes as u8 - 1, then[1])];
    scenario
}

const fn write(value: u32) -> Command {
    Command::Write { key: Key(0), value }
}

/// Searches with up to `liars` Byzantine nodes and one timeout until `property` is violated.
fn search(scenario: &Scenario, liars: u8, property: PropertyId, states: u32) -> Vec<Finding> {
    let from = Micros::from_millis(400);
    let job = Job {
        budgets: Budgets::NONE.with(Cost::Lie, liars).with(Cost::Timeout, 1),
        states,
        ahead: false,
        ..Job::about(scenario, from).expect("the scenario is valid")
    };
    let mut hunt = Hunt::new(job).expect("the job is valid");
    let mut findings: Vec<Finding> = Vec::new();
    while !hunt.is_done() && findings.iter().all(|finding| finding.promise != property) {
        findings.extend(hunt.run_for(1_000));
    }
    findings
}

/// Raft is omitted because its counterexample is longer. The scenario catalog has it.
#[test]
fn one_liar_breaks_every_majority_protocol() {
    let writes = [write(4), write(9)];
    let cases = [
        (
            two_ask("vote", 3, &[("mode", "coordinator")], writes),
            PropertyId::Agreement,
        ),
        (
            two_ask("vote", 3, &[("mode", "peer")], writes),
            PropertyId::Agreement,
        ),
        (
            two_ask("vote", 3, &[("mode", "leaderless")], writes),
            PropertyId::Agreement,
        ),
        (
            two_ask("paxos", 3, &[("mode", "single")], writes),
            PropertyId::Agreement,
        ),
        (
            two_ask("paxos", 3, &[("mode", "multi")], writes),
            PropertyId::Agreement,
        ),
        (
            two_ask(
                "register",
                3,
                &[],
                [write(4), Command::Read { key: Key(0) }],
            ),
            PropertyId::Linearizable,
        ),
    ];
    for (scenario, promise) in cases {
        let name = format!("{} {:?}", scenario.protocol, scenario.params);
        let honest = search(&scenario, 0, promise, tier::scaled(20_000, 400_000));
        assert!(honest.is_empty(), "{name}: {honest:?}");
        let findings = search(&scenario, 1, promise, 400_000);
        let found = findings.iter().find(|finding| finding.promise == promise);
        let found = found.unwrap_or_else(|| panic!("{name}: only {findings:?}"));
        assert!(
            found.schedule.is_some(),
            "{name}: the counterexample does not replay"
        );
    }
}

#[test]
fn four_nodes_bear_a_liar_and_three_do_not() {
    for (nodes, votes, liars, holds) in [(3, "2", 1, false), (4, "3", 1, true)] {
        let params = [("mode", "peer"), ("threshold", "number"), ("votes", votes)];
        let scenario = two_ask("vote", nodes, &params, [write(4), write(7)]);
        let protocol = protocol_of(&scenario).expect("the scenario is valid");
        let budgets = Budgets::NONE.with(Cost::Lie, liars);
        let model = scenario::model_about(protocol, &scenario, budgets, &[PropertyId::Agreement]);
        let limits = Limits {
            first: true,
            states: if holds {
                tier::scaled(50_000, 1_500_000)
            } else {
                1_500_000
            },
            ..Limits::NONE
        };
        let mut explorer = Explorer::new(model, Order::Breadth, limits);
        explorer.run(u64::MAX);
        assert_eq!(
            explorer.findings().is_empty(),
            holds,
            "{nodes} nodes, {votes} votes"
        );
    }
}

/// Explores the full state space of Bracha's broadcast with one node that sends arbitrary messages.
#[test]
#[ignore = "soak"]
fn broadcast_tolerates_one_byzantine_node_of_four() {
    let search = |broken, liar| {
        let model = broadcast::model(broken, NodeId(liar));
        let mut explorer = Explorer::new(model, Order::Breadth, Limits::NONE);
        let progress = explorer.run(u64::MAX);
        assert!(progress.complete, "the search is exhaustive");
        let findings = explorer.findings().iter();
        let findings: Vec<_> = findings.map(|finding| finding.promise).collect();
        (progress.unique, findings)
    };
    let kept = Broken::default();
    assert_eq!(search(kept, 0), (244_337, vec![]), "Byzantine sender");
    assert_eq!(search(kept, 1), (591_906, vec![]), "Byzantine receiver");
    let too_few = Broken {
        too_few: true,
        ..kept
    };
    assert_eq!(
        search(too_few, 0).1,
        [PropertyId::Agreement, PropertyId::Converges]
    );
}
