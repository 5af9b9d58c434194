//! The effect of each fault and repair on the nodes and links.
//!
//! An effect is read from the simulator's state before and after an action, not from the kind of
//! the action. Its readers therefore need no change when a new action crashes a node or cuts a link.

use std::ops::Range;
use std::rc::Rc;

use quorate_core::ids::{Micros, NodeSet};
use quorate_sim::action::Action;
use quorate_sim::fault_state::FaultState;

/// What one action has done to the nodes and links.
#[derive(Clone, Debug)]
pub struct FaultEffect {
    /// The zero-based step number of the action.
    pub step: u64,
    pub at: Micros,
    pub action: Action,
    pub before: Rc<FaultState>,
    /// Differs from `before`.
    pub after: Rc<FaultState>,
}

impl FaultEffect {
    /// Returns the nodes that the action has crashed.
    pub fn crashed(&self) -> NodeSet {
        self.after.crashed.difference(self.before.crashed)
    }

    /// Returns the nodes that the action has restarted.
    pub fn restarted(&self) -> NodeSet {
        self.before.crashed.difference(self.after.crashed)
    }

    /// Returns the running nodes that the action has crashed or paused.
    pub fn stopped(&self) -> NodeSet {
        self.after.stopped().difference(self.before.stopped())
    }

    /// Returns the nodes that the action has restarted or resumed.
    pub fn revived(&self) -> NodeSet {
        self.before.stopped().difference(self.after.stopped())
    }
}

/// The effects of a branch's actions, oldest first. An action that changes nothing has no entry.
///
/// No entry is discarded, since a fault can outlast the events that the trace retains. The log is
/// never longer than the branch's schedule.
#[derive(Clone, Debug, Default)]
pub struct FaultLog {
    effects: Vec<FaultEffect>,
}

impl FaultLog {
    pub fn effects(&self) -> &[FaultEffect] {
        &self.effects
    }

    /// Returns the effects of the events with these step numbers.
    pub fn during(&self, steps: Range<u64>) -> &[FaultEffect] {
        let earlier = &self.effects[..self.count_before(steps.end)];
        &earlier[earlier.partition_point(|effect| effect.step < steps.start)..]
    }

    /// Returns the effect of the event with this step number, if it has one.
    pub fn at_step(&self, step: u64) -> Option<&FaultEffect> {
        let next = self.effects.get(self.count_before(step));
        next.filter(|effect| effect.step == step)
    }

    pub(super) fn push(&mut self, effect: FaultEffect) {
        self.effects.push(effect);
    }

    /// Keeps only the effects of the first `steps` events.
    pub(super) fn rewind_to(&mut self, steps: u64) {
        self.effects.truncate(self.count_before(steps));
    }

    fn count_before(&self, step: u64) -> usize {
        self.effects.partition_point(|effect| effect.step < step)
    }
}
