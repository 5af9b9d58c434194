//! A place in a run, as a value: the world, the promises, how much of the plan has been done, and
//! the clock. A clone is a snapshot, and going on from one repeats what was, bit for bit.

use std::rc::Rc;

use quorate_check::monitor::{Fact, Monitor};
use quorate_core::ids::Micros;
use quorate_protocols::any::AnyProtocol;
use quorate_sim::action::Intervention;
use quorate_sim::scenario::Scenario;
use quorate_sim::world::World;

use crate::record::{Record, Tap};
use crate::view_model::Moment;

/// A place in a run.
#[derive(Clone, Debug)]
pub struct Cursor {
    pub world: World<AnyProtocol>,
    pub monitor: Monitor,
    /// How many interventions of the plan are done.
    pub planned: usize,
    /// What the clock shows; events until then have happened.
    pub at: Micros,
}

impl Cursor {
    /// The very beginning.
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

    /// When the next thing happens, by itself or by the plan.
    pub fn next_at(&self, plan: &[Intervention]) -> Option<Micros> {
        let planned = plan
            .get(self.planned)
            .map(|next| next.at.max(self.world.now()));
        match (self.world.next_at(), planned) {
            (Some(due), Some(planned)) => Some(due.min(planned)),
            (due, planned) => due.or(planned),
        }
    }

    /// Whether something is still due by itself at the time that the clock shows.
    pub fn settles(&self) -> bool {
        self.world.next_at().is_some_and(|due| due <= self.at)
    }

    /// Lets everything happen that is due by itself by now, with nobody taking it down.
    pub fn settle(&mut self, facts: &mut Vec<Fact>) {
        while self.settles() {
            let record = None;
            self.world.step(&mut Tap { record, facts });
        }
        facts.clear();
    }

    /// One thing happens. Something planned comes after all else that happens at its time.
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
                // What is not possible (any more) is passed over: the plan of a scenario may have
                // been made for other parameters.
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
