//! Executes a schedule of actions, interleaved with a world's own events.
//!
//! A scenario must replay identically wherever it is simulated, so the order is defined only here:
//!
//! - An action runs after all events that are due at or before its time.
//! - An action that does not apply is skipped, because the schedule may have been written for other
//!   parameters.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_protocol_api::Protocol;

use crate::action::TimedAction;
use crate::observer::Observer;
use crate::scenario::Scenario;
use crate::world::World;

/// Simulates `scenario` up to and including the time `until`, and returns the final state.
///
/// The scenario provides the seed, the schedule, and the network and client settings.
pub fn simulate<P: Protocol>(
    protocol: P,
    scenario: &Scenario,
    until: Micros,
    observer: &mut impl Observer<P>,
) -> World<P> {
    let mut world = World::new(Rc::new(protocol), scenario, observer);
    let mut stepper = Stepper::new(&scenario.schedule);
    while stepper.step_if_due(&mut world, until, observer) {}
    world.advance_to(until);
    world
}

/// A position in a schedule, from which a [`World`] advances by one event or action at a time.
#[derive(Clone, Copy, Debug)]
pub struct Stepper<'a> {
    /// Sorted by time.
    schedule: &'a [TimedAction],
    next_action_index: usize,
}

impl<'a> Stepper<'a> {
    /// Starts at the first action of `schedule`, which must be sorted by time.
    pub fn new(schedule: &'a [TimedAction]) -> Stepper<'a> {
        Stepper::resume(schedule, 0)
    }

    /// Continues a schedule whose actions before `next_action_index` have been executed.
    pub fn resume(schedule: &'a [TimedAction], next_action_index: usize) -> Stepper<'a> {
        Stepper {
            schedule,
            next_action_index,
        }
    }

    /// Returns the number of actions executed or skipped so far.
    pub fn next_action_index(&self) -> usize {
        self.next_action_index
    }

    /// Returns the action that the next step executes, or `None` if an event comes first or no
    /// action is left.
    pub fn next_action<P: Protocol>(&self, world: &World<P>) -> Option<&'a TimedAction> {
        let action = self.schedule.get(self.next_action_index)?;
        let is_first = world.next_event_time().is_none_or(|due| action.at < due);
        (is_first && !world.has_message_storm()).then_some(action)
    }

    /// Returns the time of the next step, or `None` if no event or action is left.
    pub fn next_time<P: Protocol>(&self, world: &World<P>) -> Option<Micros> {
        match self.next_action(world) {
            Some(action) => Some(action.at.max(world.now())),
            None => world.next_event_time(),
        }
    }

    /// Executes the next event or action. Returns `false` if there is none.
    pub fn step<P: Protocol>(
        &mut self,
        world: &mut World<P>,
        observer: &mut impl Observer<P>,
    ) -> bool {
        let Some(next) = self.next_action(world) else {
            return world.step(observer);
        };
        self.next_action_index += 1;
        world.advance_to(next.at);
        let _ = world.apply_action(next.action, observer);
        true
    }

    /// Executes the next event or action if it is due at or before `until`. Returns whether it did.
    pub fn step_if_due<P: Protocol>(
        &mut self,
        world: &mut World<P>,
        until: Micros,
        observer: &mut impl Observer<P>,
    ) -> bool {
        self.next_time(world).is_some_and(|next| next <= until) && self.step(world, observer)
    }
}
