//! The complete simulation state at one position in a run.

use std::rc::Rc;

use quorate_check::monitor::{Fact, Monitor};
use quorate_core::ids::Micros;
use quorate_protocols::any::AnyProtocol;
use quorate_sim::action::Intervention;
use quorate_sim::scenario::Scenario;
use quorate_sim::world::World;

use crate::record::{Record, Tap};
use crate::view_model::Moment;

/// The simulator and property monitor at one position in a run.
///
/// A clone is a snapshot: execution is deterministic, so resuming from it reproduces the same
/// events.
#[derive(Clone, Debug)]
pub struct Cursor {
    pub world: World<AnyProtocol>,
    pub monitor: Monitor,
    /// The number of plan entries already executed.
    pub planned: usize,
    /// The displayed time, which may lie between two events.
    pub at: Micros,
}

impl Cursor {
    /// Starts the cluster at time zero, writing its startup events to `record`.
    pub fn new(protocol: Rc<AnyProtocol>, scenario: &Scenario, record: &mut Record) -> Cursor {
        let mut facts = Vec::new();
        let mut tap = Tap {
            record: Some(record),
            facts: &mut facts,
        };
        let world = World::new(protocol, scenario, &mut tap);
        record.work.follow(&world);
        let mut monitor = Monitor::default();
        monitor.take_in(&world, &facts);
        Cursor {
            world,
            monitor,
            planned: 0,
            at: Micros::ZERO,
        }
    }

    pub fn moment(&self) -> Moment {
        Moment {
            step: self.world.steps(),
            at: self.at,
        }
    }

    /// Returns the time of the next simulator event or plan entry, whichever is earlier.
    pub fn next_at(&self, plan: &[Intervention]) -> Option<Micros> {
        let planned = plan
            .get(self.planned)
            .map(|next| next.at.max(self.world.now()));
        match (self.world.next_at(), planned) {
            (Some(due), Some(planned)) => Some(due.min(planned)),
            (due, planned) => due.or(planned),
        }
    }

    /// Returns `true` if a simulator event is still due at the current time.
    pub fn settles(&self) -> bool {
        self.world.next_at().is_some_and(|due| due <= self.at)
    }

    /// Executes all simulator events due at the current time without recording or monitoring them.
    /// `facts` is a scratch buffer.
    pub fn settle(&mut self, facts: &mut Vec<Fact>) {
        while self.settles() {
            let record = None;
            self.world.step(&mut Tap { record, facts });
        }
        facts.clear();
    }

    /// Executes the next event or plan entry. Returns `false` if there is none.
    ///
    /// Plan entries run after simulator events with the same timestamp. Replayed events are not
    /// recorded again. `facts` is a scratch buffer.
    pub fn step(
        &mut self,
        plan: &[Intervention],
        record: &mut Record,
        facts: &mut Vec<Fact>,
    ) -> bool {
        facts.clear();
        let new = self.world.steps() >= record.steps();
        let mut tap = Tap {
            record: new.then_some(record),
            facts,
        };
        let moved = match (plan.get(self.planned), self.world.next_at()) {
            (Some(next), due) if due.is_none_or(|due| next.at < due) => {
                self.planned += 1;
                self.world.wait_until(next.at);
                // Skip inapplicable actions: the plan may have been written for other parameters.
                let _ = self.world.act(next.action, &mut tap);
                true
            }
            _ => self.world.step(&mut tap),
        };
        if new {
            record.work.follow(&self.world);
        }
        if !facts.is_empty() {
            self.monitor.take_in(&self.world, facts);
        }
        self.at = self.at.max(self.world.now());
        moved
    }
}
