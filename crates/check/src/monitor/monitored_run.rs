//! Simulates a whole scenario under both monitors.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_protocol_api::Protocol;
use quorate_sim::scenario::Scenario;
use quorate_sim::stepper::Stepper;
use quorate_sim::world::World;

use super::{Monitor, MonitorEvents};
use crate::consistency::ConsistencyMonitor;

/// The final state of a simulation, and the monitors that observed it.
#[derive(Clone, Debug)]
pub struct MonitoredRun<P: Protocol> {
    pub world: World<P>,
    pub monitor: Monitor,
    pub consistency: ConsistencyMonitor,
}

impl<P: Protocol> MonitoredRun<P> {
    /// Simulates `scenario` up to and including the time `until`.
    pub fn simulate(protocol: P, scenario: &Scenario, until: Micros) -> MonitoredRun<P> {
        let mut events = MonitorEvents::default();
        let mut world = World::new(Rc::new(protocol), scenario, &mut events);
        let mut stepper = Stepper::new(&scenario.schedule);
        let mut monitor = Monitor::default();
        let mut consistency = ConsistencyMonitor::default();
        loop {
            monitor.observe(&world, &events);
            consistency.observe(&world, &events);
            events.clear();
            if !stepper.step_if_due(&mut world, until, &mut events) {
                break;
            }
        }
        world.advance_to(until);
        MonitoredRun {
            world,
            monitor,
            consistency,
        }
    }
}
