//! Tests of the violations that the monitors report.

use quorate_check::monitor::{Monitor, MonitorEvent, MonitoredRun, ViolationKind};
use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::{PropertyId, ProtocolEvent};
use quorate_run::{build_protocol, catalog, open};
use quorate_sim::observer::NoopObserver;
use quorate_sim::stepper::simulate;
use quorate_test_support::all_scenarios;

#[test]
fn every_violation_is_returned_and_the_first_is_kept() {
    let scenario = catalog::default_for_protocol("raft");
    let protocol = build_protocol(&scenario).expect("the scenario is valid");
    let world = simulate(protocol, &scenario, Micros::ZERO, &mut NoopObserver);
    let mut monitor = Monitor::default();
    let mut elect = |node| {
        let event = ProtocolEvent::BecameLeader { term: 1 };
        monitor.observe(&world, &[MonitorEvent::Protocol(NodeId(node), event)])
    };
    let rivalry = |second| ViolationKind::TwoLeaders {
        term: 1,
        first: NodeId(0),
        second: NodeId(second),
    };
    assert_eq!(elect(0), []);
    assert_eq!(elect(1), [rivalry(1)]);
    assert_eq!(elect(2), [rivalry(2)]);
    let first = monitor.violation(PropertyId::ElectionSafety);
    assert_eq!(first.map(|violation| &violation.kind), Some(&rivalry(1)));
    assert_eq!(monitor.violation(PropertyId::Agreement), None);
}

#[test]
fn monitored_simulation_finds_the_violations_of_the_recorded_run() {
    let mut unsafe_runs = 0;
    let mut inconsistent_runs = 0;
    for entry in all_scenarios() {
        let file = entry.file();
        let scenario = file.scenario();
        let until = file.expect.expect("it has expectations").until;
        let protocol = build_protocol(&scenario).expect("the scenario is valid");
        let monitored = MonitoredRun::simulate(protocol, &scenario, until);
        let mut run = open(&scenario).expect("the scenario is valid");
        run.advance_to(until);
        assert_eq!(monitored.monitor, run.cursor().monitor, "{}", entry.id);
        unsafe_runs += usize::from(!monitored.monitor.violations().is_empty());

        let mut properties = run.properties().into_iter();
        if let Some(state) = properties.find(|state| state.property.id == PropertyId::Linearizable)
        {
            let step = monitored
                .consistency
                .violation()
                .map(|violation| violation.step);
            assert_eq!(
                step,
                state.violated_at.map(|position| position.step),
                "{}",
                entry.id
            );
            inconsistent_runs += usize::from(step.is_some());
        }
    }
    assert!(unsafe_runs > 0 && inconsistent_runs > 0);
}
