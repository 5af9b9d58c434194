//! Every protocol with any settings, under random interventions: no promise breaks and, once all is mended,
//! everybody is answered and all replicas come to hold the same. The seeds can be moved with QUORATE_SEED, and
//! the count scaled with QUORATE_TIMES.

use quorate_core::ids::{NodeId, Peer, Peers};
use quorate_protocols::inspect::Teach;
use quorate_run::{PROTOCOLS, protocol_of, spec_of};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_test_support::any_scenario::any_scenario;
use quorate_test_support::chaos::{self, Chaos, setting};

/// Whether two quorums share a node, and what else a promise rests on, is up to the settings of these. They have
/// storms of their own.
const ELSEWHERE: [&str; 3] = ["vote", "register", "own"];

/// As many lie as the protocol bears, each to every other node.
fn lie<P: Teach>(chaos: &mut Chaos<P>) {
    for liar in 0..chaos.world.protocol.capabilities().max_byzantine {
        let others = (0..chaos.world.protocol.size()).filter(|node| node % 2 != liar % 2);
        let to: Peers = others.map(|node| Peer::from(NodeId(node))).collect();
        chaos.act(Action::Lie {
            node: NodeId(liar),
            to,
        });
    }
}

/// What goes wrong in a run.
fn wrong_with(scenario: &Scenario) -> Vec<&'static str> {
    let spec = spec_of(scenario).expect("it is sound");
    let protocol = protocol_of(scenario).expect("it is sound");
    let mut chaos = Chaos::new(protocol, &chaos::scenario(scenario.seed));
    (chaos.reads, chaos.swaps, chaos.appends) = (spec.reads, spec.swaps, spec.appends);
    chaos.keys = 2;
    lie(&mut chaos);
    while chaos.done.len() < 300 {
        chaos.one_intervention();
    }
    chaos.heal();
    let promised = |id: &str| {
        let mut promises = spec.promises.iter();
        promises.any(|promise| promise.id.as_str() == id && promise.guaranteed)
    };
    let waits = promised("answered");
    let unanswered = waits && chaos.answer_all(spec.answer_within).is_none();
    let differ = !unanswered && !chaos.converges(&spec);
    let monitor = &chaos.monitor;
    let broken = [
        ("one_leader", monitor.one_leader.is_some()),
        ("agreement", monitor.agreement.is_some()),
        ("survival", monitor.survival.is_some()),
        ("spent_once", monitor.unsound.is_some()),
        ("fenced", monitor.unsound.is_some()),
        ("once", monitor.unsound.is_some()),
        ("final", monitor.taken_back.is_some()),
        ("linearizable", chaos.judge.broken.is_some()),
    ];
    let broken = broken.into_iter();
    let broken = broken.filter(|(id, broken)| *broken && promised(id));
    let others = [
        ("answered", unanswered),
        ("converges", differ),
        ("refused and done", chaos.refused_and_done.is_some()),
    ];
    let others = others.into_iter().filter(|(_, wrong)| *wrong);
    broken.chain(others).map(|(id, _)| id).collect()
}

#[test]
fn with_any_settings_no_promise_breaks() {
    let first = setting("QUORATE_SEED", 0);
    for (protocol, ..) in PROTOCOLS {
        if ELSEWHERE.contains(protocol) {
            continue;
        }
        for seed in first..first + 60 * setting("QUORATE_TIMES", 1) {
            let scenario = any_scenario(protocol, seed, &[]);
            let wrong = wrong_with(&scenario);
            let settings = &scenario.params;
            assert!(
                wrong.is_empty(),
                "{protocol}, seed {seed}, {settings:?}: {wrong:?}"
            );
        }
    }
}
