//! Liveness and its diagnosis under asymmetric partitions.
//!
//! A leader that can send but not receive makes no progress, yet its heartbeats prevent a new
//! election.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::key;
use quorate_core::localized::{LocalizedMsg, MsgArg};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::params::ParamValue;
use quorate_run::probe::{Repair, diagnose};
use quorate_run::{PropertyState, PropertyStatus, Run, catalog, open, registry};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::parse::scenario_file;
use quorate_view::stage::cluster_view;
use quorate_view::status::{StatusKind, status};

/// Returns the protocol's first preset, without scheduled actions or background load. An empty
/// `mode` keeps the default.
fn idle_scenario(protocol: &'static str, mode: &str) -> Scenario {
    let protocol = registry::definition(protocol).expect("the protocol exists");
    let mut scenario = catalog::default_presets(protocol)
        .into_iter()
        .map(|(_, scenario)| scenario)
        .next()
        .expect("every protocol has a preset");
    let params = &mut scenario.params;
    if !mode.is_empty() {
        params.insert("mode".into(), ParamValue::Text(mode.into()));
    }
    scenario.schedule = Vec::new();
    scenario.clients.request_interval = None;
    scenario
}

/// Returns the state of the liveness property that every request is answered.
fn liveness(run: &Run) -> PropertyState {
    let mut properties = run.properties().into_iter();
    let found = properties.find(|state| state.property.id == PropertyId::RequestsAnswered);
    found.expect("every protocol has this property")
}

/// Returns whether `reason` is the message `key`, possibly followed by what is not guaranteed.
fn has_part(reason: &LocalizedMsg, key: TextKey) -> bool {
    let mut parts = reason.args.iter();
    reason.key == key
        || parts.any(|(_, part)| matches!(part, MsgArg::Message(part) if has_part(part, key)))
}

fn blames_node(reason: &LocalizedMsg) -> bool {
    has_part(reason, key!("property.blocked_by_node"))
}

fn submit_write(run: &mut Run, value: u32) {
    let command = Command::Write { key: Key(0), value };
    let client = ClientId(0);
    let node = None;
    run.act(Action::Request {
        client,
        node,
        command,
        replicas: None,
    })
    .expect("requests are always valid");
}

fn advance_secs(run: &mut Run, seconds: u64) {
    let until = run
        .position()
        .at
        .saturating_add(Micros::from_millis(seconds * 1_000));
    run.advance_to(until);
}

/// Runs until a leader is elected and has served a write, and returns that leader.
fn elect_leader(run: &mut Run) -> NodeId {
    advance_secs(run, 10);
    submit_write(run, 1);
    advance_secs(run, 10);
    assert_eq!(liveness(run).status, PropertyStatus::Holds);
    cluster_view(run).coordinator.expect("a leader was elected")
}

fn followers(run: &Run, leader: NodeId) -> Vec<NodeId> {
    let nodes = cluster_view(run).nodes.into_iter().map(|node| node.id);
    nodes.filter(|node| *node != leader).collect()
}

fn cut(run: &mut Run, from: NodeId, to: NodeId) {
    let (from, to) = (from.into(), to.into());
    run.act(Action::Cut {
        from,
        to,
        both: false,
    })
    .expect("the link is not cut yet");
}

fn protocols() -> Vec<(&'static str, Scenario)> {
    vec![
        ("vote", idle_scenario("vote", "coordinator")),
        ("paxos", idle_scenario("paxos", "multi")),
        ("raft", idle_scenario("raft", "")),
    ]
}

#[test]
fn send_only_leader_blocks_progress() {
    for (name, scenario) in protocols() {
        let mut run = open(&scenario).expect("the scenario is valid");
        let leader = elect_leader(&mut run);
        for follower in followers(&run, leader) {
            cut(&mut run, follower, leader);
        }
        submit_write(&mut run, 2);
        for second in 0..90 {
            advance_secs(&mut run, 1);
            let state = liveness(&run);
            assert_eq!(state.status, PropertyStatus::Blocked, "{name}, {second} s");
            assert!(blames_node(&state.reason), "{name}, {second} s");
        }
        let diagnosis = diagnose(&run);
        let blocker = diagnosis
            .blocker
            .expect("the diagnosis names a blocking node");
        assert_eq!(
            (blocker.node, blocker.recipients.len()),
            (leader, 4),
            "{name}"
        );
        let expected_repairs = [
            Repair::HealAll,
            Repair::Heal(leader.into()),
            Repair::Kill(leader),
        ];
        assert_eq!(diagnosis.repairs, expected_repairs, "{name}");
        run.act(Action::HealAll).expect("some links are cut");
        assert_eq!(liveness(&run).status, PropertyStatus::Pending, "{name}");
        advance_secs(&mut run, 20);
        assert_eq!(liveness(&run).status, PropertyStatus::Holds, "{name}");
    }
}

#[test]
fn send_only_leader_is_replaced_if_one_follower_misses_heartbeats() {
    for (name, scenario) in protocols() {
        let mut run = open(&scenario).expect("the scenario is valid");
        let leader = elect_leader(&mut run);
        let others = followers(&run, leader);
        for follower in &others {
            cut(&mut run, *follower, leader);
        }
        cut(&mut run, leader, others[0]);
        submit_write(&mut run, 2);
        advance_secs(&mut run, 1);
        assert_ne!(liveness(&run).status, PropertyStatus::Blocked, "{name}");
        advance_secs(&mut run, 25);
        assert_eq!(liveness(&run).status, PropertyStatus::Holds, "{name}");
    }
}

/// With PreVote, only a follower that no longer receives heartbeats campaigns. The other followers
/// still receive them, so they reject that candidate.
#[test]
fn pre_vote_keeps_send_only_leader_in_place() {
    let mut scenario = idle_scenario("raft", "");
    let on = ParamValue::switch(true);
    scenario.params.insert("pre_vote".into(), on);
    let mut run = open(&scenario).expect("the scenario is valid");
    let leader = elect_leader(&mut run);
    let others = followers(&run, leader);
    for follower in &others {
        cut(&mut run, *follower, leader);
    }
    cut(&mut run, leader, others[0]);
    submit_write(&mut run, 2);
    advance_secs(&mut run, 60);
    assert!(blames_node(&liveness(&run).reason));
}

/// With CheckQuorum, a leader that receives no replies from a majority steps down.
#[test]
fn check_quorum_deposes_send_only_leader() {
    let mut scenario = idle_scenario("raft", "");
    for name in ["pre_vote", "check_quorum"] {
        let on = ParamValue::switch(true);
        scenario.params.insert(name.into(), on);
    }
    let mut run = open(&scenario).expect("the scenario is valid");
    let leader = elect_leader(&mut run);
    for follower in followers(&run, leader) {
        cut(&mut run, follower, leader);
    }
    submit_write(&mut run, 2);
    advance_secs(&mut run, 1);
    assert_eq!(liveness(&run).status, PropertyStatus::Pending);
    advance_secs(&mut run, 25);
    assert_eq!(liveness(&run).status, PropertyStatus::Holds);
}

/// Elects a leader, cuts the given `(from, to)` links and sends a write. In `cuts`, index 0 means
/// the leader, and the leader's own index means `NodeId(0)`.
fn with_cuts(scenario: &Scenario, cuts: &[(u8, u8)]) -> (Run, NodeId) {
    let mut run = open(scenario).expect("the scenario is valid");
    let leader = elect_leader(&mut run);
    let node_at = |index: u8| match NodeId(index) {
        NodeId(0) => leader,
        node if node == leader => NodeId(0),
        node => node,
    };
    for (from, to) in cuts {
        cut(&mut run, node_at(*from), node_at(*to));
    }
    submit_write(&mut run, 2);
    (run, leader)
}

/// The only node that could form a quorum is still connected to the leader in both directions.
#[test]
fn hub_connected_to_leader_does_not_take_over() {
    for (name, scenario) in protocols() {
        let hub_cuts = [(1, 0), (2, 0), (3, 0), (2, 1), (3, 1), (3, 2)];
        let (mut run, _) = with_cuts(&scenario, &hub_cuts);
        for second in 0..60 {
            advance_secs(&mut run, 1);
            let state = liveness(&run);
            assert!(blames_node(&state.reason), "{name}, {second} s");
        }
    }
}

/// A candidate that cannot win still deposes the leader, which lets another node take over.
#[test]
fn disruptive_candidate_restores_progress() {
    for (name, scenario) in protocols() {
        let candidate_cuts = [(2, 0), (3, 0), (0, 1), (1, 2), (1, 3)];
        let (mut run, _) = with_cuts(&scenario, &candidate_cuts);
        for _ in 0..25 {
            assert_ne!(liveness(&run).status, PropertyStatus::Blocked, "{name}");
            advance_secs(&mut run, 1);
        }
        assert_eq!(liveness(&run).status, PropertyStatus::Holds, "{name}");
    }
}

#[test]
fn cuts_before_first_election_do_not_block() {
    let scenario = idle_scenario("raft", "");
    let mut run = open(&scenario).expect("the scenario is valid");
    for follower in 1..5 {
        cut(&mut run, NodeId(follower), NodeId(0));
    }
    submit_write(&mut run, 2);
    while status(&run, &cluster_view(&run), &[]).kind() != StatusKind::Committed {
        assert_ne!(liveness(&run).status, PropertyStatus::Blocked);
        advance_secs(&mut run, 1);
        assert!(run.position().at < Micros::from_millis(60_000));
    }
}

/// With PreVote, symmetric cuts can block progress as well.
#[test]
fn minority_leader_can_block_pre_vote() {
    let mut scenario = idle_scenario("raft", "");
    scenario
        .params
        .insert("pre_vote".into(), ParamValue::switch(true));
    let mut run = open(&scenario).expect("the scenario is valid");
    let leader = elect_leader(&mut run);
    let others = followers(&run, leader);
    run.act(Action::Kill(others[0])).expect("the node is up");
    for follower in [others[1], others[2]] {
        cut(&mut run, leader, follower);
        cut(&mut run, follower, leader);
    }
    submit_write(&mut run, 2);
    advance_secs(&mut run, 60);
    assert!(blames_node(&liveness(&run).reason));
    let diagnosis = diagnose(&run);
    assert_eq!(diagnosis.blocker.map(|blocker| blocker.node), Some(leader));
    assert!(diagnosis.repairs.contains(&Repair::Kill(leader)));
}

#[test]
fn isolated_client_is_diagnosed() {
    let mut run = open(&idle_scenario("raft", "")).expect("the scenario is valid");
    elect_leader(&mut run);
    for node in (0..5).map(NodeId) {
        let (from, to) = (ClientId(0).into(), node.into());
        let both = true;
        let cut = run.act(Action::Cut { from, to, both });
        cut.expect("the link is not cut yet");
    }
    submit_write(&mut run, 2);
    advance_secs(&mut run, 60);
    assert!(has_part(
        &liveness(&run).reason,
        key!("property.undelivered")
    ));
    let diagnosis = diagnose(&run);
    let heal_client = Repair::Heal(ClientId(0).into());
    assert!(
        !diagnosis.blocked && diagnosis.stranded,
        "other clients are still served"
    );
    assert!(diagnosis.repairs.contains(&heal_client));
}

/// All nodes are connected only to a hub that votes but never campaigns. They campaign in turn, so
/// no single node is the cause.
#[test]
fn dueling_candidates_have_no_single_blocker() {
    let file =
        include_bytes!("../../../run/tests/fixtures/scenarios/raft-hub-never-campaigns.json")
            .as_slice();
    let scenario = scenario_file(file).expect("the file is valid").scenario();
    let mut run = open(&scenario).expect("the scenario is valid");
    advance_secs(&mut run, 60);
    let diagnosis = diagnose(&run);
    assert!(diagnosis.blocked && diagnosis.blocker.is_none());
    assert!(has_part(&liveness(&run).reason, key!("property.no_leader")));
}
