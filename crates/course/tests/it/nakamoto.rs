//! Compares Monte Carlo simulations of Nakamoto consensus with the closed-form results.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_course::formulas::chains::{double_spend, selfish_mining};
use quorate_protocols::Protocol;
use quorate_protocols::nakamoto::{Attack, Block, Chain};
use quorate_run::open;
use quorate_sim::action::Action;
use quorate_sim::delay::Delay;
use quorate_sim::observer::Deaf;
use quorate_sim::scenario::parse::scenario_file;
use quorate_sim::scenario::{Scenario, catalog};
use quorate_sim::world::World;

const ATTACKER: NodeId = NodeId(4);

fn chain(attack: Attack, share: u8, depth: u8) -> Chain {
    Chain {
        nodes: 5,
        finality: false,
        leak: false,
        depth,
        every: Micros::from_millis(600_000),
        attack,
        share,
        unchecked: false,
        half: false,
    }
}

/// Creates a network with negligible latency, as the formulas assume.
fn network(chain: Chain, seed: u64) -> World<Chain> {
    let mut scenario = Scenario {
        seed,
        ..catalog::plain("chain")
    };
    scenario.network.delay = Delay::Fixed(Micros::from_millis(1));
    scenario.clients.patience = Micros::from_millis(60_000_000);
    World::new(Rc::new(chain), &scenario, &mut Deaf)
}

fn tip(world: &World<Chain>) -> &Block {
    &world.nodes[0].durable.tip
}

/// Simulates a double-spend attack and returns whether the confirmed payment was reverted.
fn is_undone(chain: Chain, seed: u64) -> bool {
    let mut world = network(chain, seed);
    let (client, key) = (ClientId(0), Key(0));
    let command = Command::Write { key, value: 7 };
    let node = Some(NodeId(0));
    let request = Action::Request {
        client,
        node,
        command,
    };
    world
        .act(request, &mut Deaf)
        .expect("requests are always valid");
    let is_attacked =
        |world: &World<Chain>| world.nodes[ATTACKER.index()].volatile.secret.is_some();
    while !is_attacked(&world) {
        world.step(&mut Deaf);
    }
    while is_attacked(&world) {
        world.step(&mut Deaf);
    }
    // Deliver the blocks that the attacker has just published.
    let shown = world.now().plus(Micros::from_millis(2));
    while world.next_at().is_some_and(|next| next < shown) {
        world.step(&mut Deaf);
    }
    assert!(
        world.clients[0].client.asking.is_none(),
        "the payment was confirmed to the client"
    );
    let node = &world.nodes[0];
    world.protocol.stored(&node.durable, &node.volatile, key) != Some(7)
}

#[test]
fn payments_are_undone_as_often_as_the_formula_says() {
    const RUNS: u32 = 4_000;
    for (share, depth) in [(30, 1), (30, 3), (20, 2)] {
        let chain = chain(Attack::DoubleSpend, share, depth);
        let undone = (0..RUNS).filter(|seed| is_undone(chain.clone(), (*seed).into()));
        let found = undone.count() as f64 / f64::from(RUNS);
        // The attacker starts with no lead, when it receives the payment.
        let expected = double_spend(f64::from(share) / 100.0, depth.into(), 0);
        let error = (expected * (1.0 - expected) / f64::from(RUNS)).sqrt();
        println!("{share} %, {depth}: {found:.4}, expected {expected:.4} ± {error:.4}");
        assert!((found - expected).abs() < 4.0 * error, "{share} %, {depth}");
    }
}

/// An attacker with most of the hash power can revert any payment that is not finalized.
#[test]
fn no_work_undoes_what_is_final() {
    for (finality, undone) in [(false, 200), (true, 0)] {
        let chain = Chain {
            finality,
            ..chain(Attack::DoubleSpend, 80, 3)
        };
        let found = (0..200).filter(|seed| is_undone(chain.clone(), *seed));
        assert_eq!(found.count(), undone, "finality: {finality}");
    }
}

/// Once the forks are exchanged, both sides detect Casper's slashing conditions: double votes and
/// surround votes.
#[test]
fn who_breaks_a_rule_of_voting_is_seen() {
    let twice =
        include_bytes!("../../../../static/scenarios/ethereum-double-votes.json").as_slice();
    let around =
        include_bytes!("../../../../tests/fixtures/scenarios/casper-surround.json").as_slice();
    is_seen(twice, 3_400, 3_500);
    is_seen(around, 5_200, 5_300);
}

/// Asserts that nodes 3 and 4 are shown as slashed at the second time but not at the first.
fn is_seen(file: &[u8], not_yet: u64, then: u64) {
    let file = scenario_file(file).expect("the file is valid");
    let mut player = open(&file.scenario()).expect("the scenario is valid");
    for (until, seen) in [(not_yet, ""), (then, "slashed: 3 and 4")] {
        player.advance_to(Micros::from_millis(until));
        for node in &player.stage().nodes[..2] {
            let caption = node.face.caption.as_ref().expect("the node has a caption");
            let caption = render(caption, Lang::En);
            assert_eq!(caption.contains("slashed"), !seen.is_empty(), "{caption}");
            assert!(caption.contains(seen), "{caption}");
        }
    }
}

#[test]
fn a_selfish_miner_gets_what_the_formula_says() {
    const BLOCKS: u32 = 20_000;
    for share in [20, 40] {
        let mut world = network(chain(Attack::Withhold, share, 6), 1);
        while tip(&world).height < BLOCKS {
            world.step(&mut Deaf);
        }
        let blocks = tip(&world).back_to(0);
        let found = blocks.filter(|block| block.miner == ATTACKER).count();
        let found = found as f64 / f64::from(tip(&world).height);
        // Gamma is 0: honest nodes receive the honest block first and keep mining on it.
        let expected = selfish_mining(f64::from(share) / 100.0, 0.0);
        println!("{share} %: {found:.4}, expected {expected:.4}");
        assert!((found - expected).abs() < 0.015, "{share} %");
    }
}
