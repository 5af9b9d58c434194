//! Tests with specific fault patterns that the random fault injection in `driver` does not
//! generate.

use quorate_check::consistency::Consistency;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::params::ParamKind;
use quorate_run::{build_protocol, protocol_info};
use quorate_sim::action::Action;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_test_support::fault_harness::{self, FaultHarness};
use quorate_test_support::{all_protocols, par_map, scenario_with, tier};

use super::driver::message_subject;

/// No protocol guarantees anything once a disk is lost. However, no protocol may panic, even when
/// it observes something that should be impossible, such as a node that has forgotten what it
/// acknowledged.
#[test]
fn disk_loss_violates_properties_without_panicking() {
    // The fixed seeds guarantee that a violation is seen.
    let mut seeds: Vec<u64> = (0..3).collect();
    seeds.extend(tier::seed_range(0, 60));
    par_map(all_protocols(), |protocol| {
        let id = protocol.id;
        let default = scenario_with(id, &[]);
        let info = protocol_info(&default).expect("the scenario is valid");
        let mut scenarios = vec![default];
        for param in &info.params {
            if let ParamKind::Choice(choices) = &param.kind {
                let values = choices.iter().map(|(value, _)| *value);
                scenarios.extend(values.map(|value| scenario_with(id, &[(param.id, value)])));
            }
        }
        let mut violated = false;
        for protocol in scenarios.iter().flat_map(build_protocol) {
            for &seed in &seeds {
                let mut harness =
                    FaultHarness::new(protocol.clone(), &fault_harness::scenario(seed));
                (harness.reads, harness.swaps) = (info.supports_read, info.supports_swap);
                for round in 0..40 {
                    for _ in 0..8 {
                        harness.inject_random_action();
                    }
                    harness.act(Action::LoseDisk(NodeId(((seed + round) % 5) as u8)));
                }
                violated |= harness.consistency.verdict() == Consistency::Violated
                    || harness
                        .monitor
                        .violation(PropertyId::DecisionDurability)
                        .is_some();
            }
        }
        // Other protocols, such as the lock, keep their data in a service that never fails.
        let stores_data = info.properties.iter().any(|property| {
            matches!(
                property.id,
                PropertyId::DecisionDurability
                    | PropertyId::Linearizable
                    | PropertyId::PaymentFinality
            )
        });
        assert_eq!(violated, stores_data, "{id}");
    });
}

/// The next primary has missed requests that the others have already checkpointed. It must send
/// only one NEW-VIEW message, even if more VIEW-CHANGE messages arrive later.
#[test]
fn lagging_pbft_primary_starts_its_view_once() {
    let scenario = scenario_with("pbft", &[("retained_slots", "1")]);
    let protocol = build_protocol(&scenario).expect("the scenario is valid");
    let [old_primary, next_primary, backup] = [0, 1, 2].map(NodeId);
    let write = |client, node| Action::Request {
        client: ClientId(client),
        node: Some(node),
        command: Command::Write {
            key: Key(0),
            value: 7,
        },
        replicas: None,
    };
    let mut view_changes = 0;
    for seed in tier::seeds(300, 300) {
        let mut rng = KeyedRng::new(seed, RngPurpose::NodeAvailability, 0, 0);
        let mut harness = FaultHarness::new(protocol.clone(), &fault_harness::scenario(seed));
        harness.subject_of = message_subject;
        harness.act(Action::Isolate(next_primary));
        for _ in 0..4 {
            harness.act(write(0, old_primary));
        }
        harness.run_until_answered(Micros::from_millis(60_000));
        harness.act(Action::Pause(old_primary));
        harness.act(write(1, backup));
        for (max_wait_ms, action) in [
            (1_500, Action::HealAll),
            (800, Action::Resume(old_primary)),
            (3_000, Action::HealAll),
        ] {
            let wait = Micros::from_millis(rng.between(0, max_wait_ms));
            let until = harness.world.now().saturating_add(wait);
            while harness
                .world
                .next_event_time()
                .is_some_and(|at| at <= until)
            {
                harness.step();
            }
            harness.act(action);
        }
        view_changes += u32::from(harness.monitor.terms_with_leader > 1);
        assert_eq!(harness.equivocation, None);
    }
    println!("{view_changes} view changes");
    assert!(view_changes > 30);
}
