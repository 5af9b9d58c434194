//! Compares Monte Carlo simulations of Nakamoto consensus with the closed-form results.

use std::rc::Rc;

use quorate_classroom::experiments::formulas::chains::{double_spend, selfish_mining};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::Protocol;
use quorate_protocols::nakamoto::{Attack, Block, Nakamoto};
use quorate_run::{catalog, open};
use quorate_sim::action::Action;
use quorate_sim::delay::Delay;
use quorate_sim::observer::NoopObserver;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::parse::scenario_file;
use quorate_sim::world::World;
use quorate_view::stage::cluster_view;

const ATTACKER: NodeId = NodeId(4);

/// Configures five miners. `attacker_share` is a percentage of the total hash rate.
fn chain(attack: Attack, attacker_share: u8, confirmations: u8) -> Nakamoto {
    Nakamoto {
        nodes: 5,
        finality: false,
        inactivity_leak: false,
        confirmations,
        block_interval: Micros::from_millis(600_000),
        attack,
        attacker_share,
        skip_validation: false,
        half_stake_quorum: false,
    }
}

/// Creates a simulation with negligible latency, as the formulas assume.
fn new_world(chain: Nakamoto, seed: u64) -> World<Nakamoto> {
    let mut scenario = Scenario {
        seed,
        ..catalog::default_for_protocol("blockchain")
    };
    scenario.network.delay = Delay::Fixed(Micros::from_millis(1));
    scenario.clients.timeout = Micros::from_millis(60_000_000);
    World::new(Rc::new(chain), &scenario, &mut NoopObserver)
}

/// Returns the last block of the first (honest) node's chain.
fn tip(world: &World<Nakamoto>) -> &Block {
    &world.nodes[0].durable.tip
}

/// Simulates a double-spend attack and returns whether the confirmed payment was reverted.
fn is_payment_reverted(chain: Nakamoto, seed: u64) -> bool {
    let mut world = new_world(chain, seed);
    let client = ClientId(0);
    let key = Key(0);
    let command = Command::Write { key, value: 7 };
    let node = Some(NodeId(0));
    let request = Action::Request {
        client,
        node,
        command,
        replicas: None,
    };
    world
        .apply_action(request, &mut NoopObserver)
        .expect("requests are always valid");
    let is_attacked = |world: &World<Nakamoto>| {
        world.nodes[ATTACKER.index()]
            .volatile
            .private_fork
            .is_some()
    };
    while !is_attacked(&world) {
        world.step(&mut NoopObserver);
    }
    while is_attacked(&world) {
        world.step(&mut NoopObserver);
    }
    // Deliver the blocks that the attacker has just published.
    let delivered_by = world.now().saturating_add(Micros::from_millis(2));
    while world
        .next_event_time()
        .is_some_and(|next| next < delivered_by)
    {
        world.step(&mut NoopObserver);
    }
    assert!(
        world.clients[0].client.pending.is_none(),
        "the payment was confirmed to the client"
    );
    let node = &world.nodes[0];
    world
        .protocol
        .local_value(&node.durable, &node.volatile, key)
        != Some(7)
}

#[test]
fn double_spend_rate_matches_formula() {
    const RUNS: u32 = 4_000;
    for (share, depth) in [(30, 1), (30, 3), (20, 2)] {
        let chain = chain(Attack::DoubleSpend, share, depth);
        let reverted = (0..RUNS).filter(|seed| is_payment_reverted(chain.clone(), (*seed).into()));
        let observed = reverted.count() as f64 / f64::from(RUNS);
        // The attacker starts with no lead, when it receives the payment.
        let expected = double_spend(f64::from(share) / 100.0, depth.into(), 0).value();
        let standard_error = (expected * (1.0 - expected) / f64::from(RUNS)).sqrt();
        println!("{share} %, {depth}: {observed:.4}, expected {expected:.4} ± {standard_error:.4}");
        assert!(
            (observed - expected).abs() < 4.0 * standard_error,
            "{share} %, {depth}"
        );
    }
}

/// An attacker with most of the hash power can revert any payment that is not finalized.
#[test]
fn finalized_payments_cannot_be_reverted() {
    const RUNS: usize = 200;
    for (finality, reverted) in [(false, RUNS), (true, 0)] {
        let chain = Nakamoto {
            finality,
            ..chain(Attack::DoubleSpend, 80, 3)
        };
        let observed = (0..RUNS as u64).filter(|seed| is_payment_reverted(chain.clone(), *seed));
        assert_eq!(observed.count(), reverted, "finality: {finality}");
    }
}

/// Once the forks are exchanged, both sides detect Casper's slashing conditions: double votes and
/// surround votes.
#[test]
fn slashable_votes_are_detected() {
    let double_vote =
        include_bytes!("../../../static/scenarios/ethereum-double-votes.json").as_slice();
    let surround_vote =
        include_bytes!("../../../crates/run/tests/fixtures/scenarios/casper-surround-vote.json")
            .as_slice();
    assert_slashed_between(double_vote, 3_400, 3_500);
    assert_slashed_between(surround_vote, 5_200, 5_300);
}

/// Asserts that nodes 3 and 4 are shown as slashed at the second time but not at the first.
fn assert_slashed_between(file: &[u8], before_ms: u64, after_ms: u64) {
    let file = scenario_file(file).expect("the file is valid");
    let mut run = open(&file.scenario()).expect("the scenario is valid");
    for (until, expected) in [(before_ms, ""), (after_ms, "slashed: 3 and 4")] {
        run.advance_to(Micros::from_millis(until));
        for node in &cluster_view(&run).nodes[..2] {
            let caption = node.view.caption.as_ref().expect("the node has a caption");
            let caption = render(caption, Lang::En);
            assert_eq!(
                caption.contains("slashed"),
                !expected.is_empty(),
                "{caption}"
            );
            assert!(caption.contains(expected), "{caption}");
        }
    }
}

#[test]
fn selfish_mining_revenue_matches_formula() {
    const BLOCKS: u32 = 20_000;
    const TOLERANCE: f64 = 0.015;
    for share in [20, 40] {
        let mut world = new_world(chain(Attack::SelfishMining, share, 6), 1);
        while tip(&world).height < BLOCKS {
            world.step(&mut NoopObserver);
        }
        let blocks = tip(&world).ancestors_above(0);
        let observed = blocks.filter(|block| block.miner == ATTACKER).count();
        let observed = observed as f64 / f64::from(tip(&world).height);
        // Gamma is 0: honest nodes receive the honest block first and keep mining on it.
        let expected = selfish_mining(f64::from(share) / 100.0, 0.0);
        println!("{share} %: {observed:.4}, expected {expected:.4}");
        assert!((observed - expected).abs() < TOLERANCE, "{share} %");
    }
}
