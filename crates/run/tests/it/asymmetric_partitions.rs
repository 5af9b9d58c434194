//! Liveness and its diagnosis under asymmetric partitions.
//!
//! A leader that can send but not receive makes no progress, yet its heartbeats prevent a new
//! election.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::key;
use quorate_core::op::{Command, Key};
use quorate_protocols::PropertyId;
use quorate_protocols::params::ParamValue;
use quorate_run::probe::{Repair, advice_on};
use quorate_run::view_model::{PromiseState, Standing};
use quorate_run::{Run, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::parse::scenario_file;
use quorate_sim::scenario::{Scenario, catalog};

/// Returns the protocol's first preset, without scheduled actions or background load. An empty
/// `mode` keeps the default.
fn led(protocol: &'static str, mode: &str) -> Scenario {
    let mut scenario = catalog::plain_offers(protocol)
        .into_iter()
        .map(|(_, _, scenario)| scenario)
        .next()
        .expect("every protocol has a preset");
    let params = &mut scenario.params;
    if !mode.is_empty() {
        params.insert("mode".into(), ParamValue::Word(mode.into()));
    }
    scenario.plan = Vec::new();
    scenario.clients.busy_every = None;
    scenario
}

/// Returns the state of the liveness property that every request is answered.
fn answered(player: &Run) -> PromiseState {
    let mut promises = player.promises().into_iter();
    let found = promises.find(|state| state.promise.id == PropertyId::Answered);
    found.expect("every protocol has this property")
}

fn ask(player: &mut Run, value: u32) {
    let command = Command::Write { key: Key(0), value };
    let (client, node) = (ClientId(0), None);
    player
        .act(Action::Request {
            client,
            node,
            command,
        })
        .expect("requests are always valid");
}

fn wait(player: &mut Run, seconds: u64) {
    let until = player
        .moment()
        .at
        .plus(Micros::from_millis(seconds * 1_000));
    player.advance_to(until);
}

/// Runs until a leader is elected and has served a write, and returns that leader.
fn leader(player: &mut Run) -> NodeId {
    wait(player, 10);
    ask(player, 1);
    wait(player, 10);
    assert_eq!(answered(player).standing, Standing::Holds);
    player
        .stage()
        .scene
        .coordinator
        .expect("a leader was elected")
}

fn others(player: &Run, leader: NodeId) -> Vec<NodeId> {
    let nodes = player.stage().nodes.into_iter().map(|node| node.id);
    nodes.filter(|node| *node != leader).collect()
}

fn cut(player: &mut Run, from: NodeId, to: NodeId) {
    let (from, to) = (from.into(), to.into());
    player
        .act(Action::Cut {
            from,
            to,
            both: false,
        })
        .expect("the link is not cut yet");
}

fn protocols() -> Vec<(&'static str, Scenario)> {
    vec![
        ("vote", led("vote", "coordinator")),
        ("paxos", led("paxos", "multi")),
        ("raft", led("raft", "")),
    ]
}

#[test]
fn a_leader_that_all_hear_and_that_hears_nobody_is_waited_for() {
    for (name, scenario) in protocols() {
        let mut player = open(&scenario).expect("the scenario is valid");
        let leader = leader(&mut player);
        for other in others(&player, leader) {
            cut(&mut player, other, leader);
        }
        ask(&mut player, 2);
        for second in 0..90 {
            wait(&mut player, 1);
            let state = answered(&player);
            assert_eq!(state.standing, Standing::Waits, "{name}, {second} s");
            assert_eq!(state.why.key, key!("promise.one_way"), "{name}, {second} s");
        }
        let advice = advice_on(&player);
        let held_up = advice.held_up.expect("the diagnosis names a blocking node");
        assert_eq!((held_up.by, held_up.heard_by.len()), (leader, 4), "{name}");
        let helps = [
            Repair::MendAll,
            Repair::Mend(leader.into()),
            Repair::Kill(leader),
        ];
        assert_eq!(advice.repairs, helps, "{name}");
        player.act(Action::HealAll).expect("some links are cut");
        assert_eq!(answered(&player).standing, Standing::Pending, "{name}");
        wait(&mut player, 20);
        assert_eq!(answered(&player).standing, Standing::Holds, "{name}");
    }
}

#[test]
fn a_leader_that_one_node_cannot_hear_is_replaced() {
    for (name, scenario) in protocols() {
        let mut player = open(&scenario).expect("the scenario is valid");
        let leader = leader(&mut player);
        let others = others(&player, leader);
        for other in &others {
            cut(&mut player, *other, leader);
        }
        cut(&mut player, leader, others[0]);
        ask(&mut player, 2);
        wait(&mut player, 1);
        assert_ne!(answered(&player).standing, Standing::Waits, "{name}");
        wait(&mut player, 25);
        assert_eq!(answered(&player).standing, Standing::Holds, "{name}");
    }
}

/// With PreVote, followers that still receive heartbeats reject the one candidate that does not.
#[test]
fn loyal_voters_wait_with_those_who_hear_the_leader() {
    let mut scenario = led("raft", "");
    let on = ParamValue::switch(true);
    scenario.params.insert("pre_vote".into(), on);
    let mut player = open(&scenario).expect("the scenario is valid");
    let leader = leader(&mut player);
    let others = others(&player, leader);
    for other in &others {
        cut(&mut player, *other, leader);
    }
    cut(&mut player, leader, others[0]);
    ask(&mut player, 2);
    wait(&mut player, 60);
    assert_eq!(answered(&player).why.key, key!("promise.one_way"));
}

/// With CheckQuorum, a leader that receives no replies from a majority steps down.
#[test]
fn a_leader_that_checks_its_quorum_is_not_waited_for() {
    let mut scenario = led("raft", "");
    for name in ["pre_vote", "check_quorum"] {
        let on = ParamValue::switch(true);
        scenario.params.insert(name.into(), on);
    }
    let mut player = open(&scenario).expect("the scenario is valid");
    let leader = leader(&mut player);
    for other in others(&player, leader) {
        cut(&mut player, other, leader);
    }
    ask(&mut player, 2);
    wait(&mut player, 1);
    assert_eq!(answered(&player).standing, Standing::Pending);
    wait(&mut player, 25);
    assert_eq!(answered(&player).standing, Standing::Holds);
}

/// Elects a leader, cuts the given `(from, to)` links and sends a write. In `cuts`, index 0 is
/// swapped with the leader's.
fn with_cuts(scenario: &Scenario, cuts: &[(u8, u8)]) -> (Run, NodeId) {
    let mut player = open(scenario).expect("the scenario is valid");
    let leader = leader(&mut player);
    let at = |place: u8| match NodeId(place) {
        NodeId(0) => leader,
        node if node == leader => NodeId(0),
        node => node,
    };
    for (from, to) in cuts {
        cut(&mut player, at(*from), at(*to));
    }
    ask(&mut player, 2);
    (player, leader)
}

/// The only node that could form a quorum is still connected to the leader in both directions.
#[test]
fn a_hub_that_hears_the_leader_waits_for_it_too() {
    for (name, scenario) in protocols() {
        let hub = [(1, 0), (2, 0), (3, 0), (2, 1), (3, 1), (3, 2)];
        let (mut player, _) = with_cuts(&scenario, &hub);
        for second in 0..60 {
            wait(&mut player, 1);
            let state = answered(&player);
            assert_eq!(state.why.key, key!("promise.one_way"), "{name}, {second} s");
        }
    }
}

/// A candidate that cannot win still deposes the leader, which lets another node take over.
#[test]
fn an_outsider_that_stands_in_vain_ends_the_waiting() {
    for (name, scenario) in protocols() {
        let outsider = [(2, 0), (3, 0), (0, 1), (1, 2), (1, 3)];
        let (mut player, _) = with_cuts(&scenario, &outsider);
        for _ in 0..25 {
            assert_ne!(answered(&player).standing, Standing::Waits, "{name}");
            wait(&mut player, 1);
        }
        assert_eq!(answered(&player).standing, Standing::Holds, "{name}");
    }
}

#[test]
fn before_the_first_election_nobody_is_waited_for() {
    let scenario = led("raft", "");
    let mut player = open(&scenario).expect("the scenario is valid");
    for other in 1..5 {
        cut(&mut player, NodeId(other), NodeId(0));
    }
    ask(&mut player, 2);
    while player.stage().scene.verdict.head.key != key!("verdict.committed") {
        assert_ne!(answered(&player).standing, Standing::Waits);
        wait(&mut player, 1);
        assert!(player.moment().at < Micros::from_millis(60_000));
    }
}

/// With PreVote, symmetric cuts can block progress as well.
#[test]
fn trial_votes_can_be_held_up_by_a_minority() {
    let mut scenario = led("raft", "");
    scenario
        .params
        .insert("pre_vote".into(), ParamValue::switch(true));
    let mut player = open(&scenario).expect("the scenario is valid");
    let leader = leader(&mut player);
    let others = others(&player, leader);
    player.act(Action::Kill(others[0])).expect("the node is up");
    for other in [others[1], others[2]] {
        cut(&mut player, leader, other);
        cut(&mut player, other, leader);
    }
    ask(&mut player, 2);
    wait(&mut player, 60);
    assert_eq!(answered(&player).why.key, key!("promise.one_way"));
    let advice = advice_on(&player);
    assert_eq!(advice.held_up.map(|held_up| held_up.by), Some(leader));
    assert!(advice.repairs.contains(&Repair::Kill(leader)));
}

#[test]
fn a_client_that_is_cut_off_cannot_be_answered() {
    let mut player = open(&led("raft", "")).expect("the scenario is valid");
    leader(&mut player);
    for node in (0..5).map(NodeId) {
        let (from, to) = (ClientId(0).into(), node.into());
        let both = true;
        let cut = player.act(Action::Cut { from, to, both });
        cut.expect("the link is not cut yet");
    }
    ask(&mut player, 2);
    wait(&mut player, 60);
    assert_eq!(answered(&player).why.key, key!("promise.links_cut"));
    let advice = advice_on(&player);
    let mended = Repair::Mend(ClientId(0).into());
    assert!(
        !advice.blocked && advice.stranded,
        "other clients are still served"
    );
    assert!(advice.repairs.contains(&mended));
}

/// All nodes are connected only to a hub that votes but never campaigns. They campaign in turn, so
/// no single node is the cause.
#[test]
fn where_several_stand_in_vain_none_is_blamed() {
    let file = include_bytes!("../../../../tests/fixtures/scenarios/raft-hub-never-stands.json")
        .as_slice();
    let scenario = scenario_file(file).expect("the file is valid").scenario();
    let mut player = open(&scenario).expect("the scenario is valid");
    wait(&mut player, 60);
    let advice = advice_on(&player);
    assert!(advice.blocked && advice.held_up.is_none());
    assert_eq!(answered(&player).why.key, key!("promise.links_cut"));
}
