//! Read-only queries on a run, and seeking within the current branch.

use std::cell::Ref;

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::op::RequestId;
use quorate_protocols::Protocol;
use quorate_protocols::inspect::Teach;
use quorate_protocols::view_model::{Condition, Spec};
use quorate_sim::action::Intervention;
use quorate_sim::scenario::Scenario;

use crate::branch::retention::EVENTS_OF_ALL;
use crate::cursor::Cursor;
use crate::open::spec_of;
use crate::probe::{Occasion, Probe};
use crate::tree::Run;
use crate::view_model::{EventLine, Kept, MessageNo, Moment, PromiseState};

impl Run {
    /// Returns the scenario that reproduces the current branch, including the user's actions.
    pub fn scenario(&self) -> Scenario {
        Scenario {
            plan: self.branch().plan.clone(),
            ..self.scenario.clone()
        }
    }

    /// Returns the scheduled and user actions of the current branch, in time order.
    pub fn plan(&self) -> &[Intervention] {
        &self.branch().plan
    }

    pub fn spec(&self) -> Spec {
        let spec =
            || spec_of(&self.scenario).expect("the scenario was validated when the run was opened");
        self.spec.get_or_init(spec).clone()
    }

    /// Returns a counter that increases whenever the visible state changes, except when only the
    /// clock advances.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Returns the position of the cursor.
    pub fn moment(&self) -> Moment {
        self.here.moment()
    }

    /// Moves the cursor to `at`, simulating further if the branch has not reached that time.
    pub fn come_to(&mut self, at: Micros) {
        match at < self.end().at {
            true => self.go_to_time(at),
            false => self.advance_to(at),
        }
    }

    /// Moves the cursor to an exact position, simulating further if necessary (see
    /// [`Run::run_on`]).
    pub fn reach(&mut self, moment: Moment) {
        if moment.at < self.moment().at {
            self.go_to_time(moment.at);
        }
        self.run_on(moment.at);
        // Several events can share a timestamp; the step number disambiguates.
        if self.moment().step > moment.step {
            self.go_to_step(moment.step);
        }
    }

    /// Seeks to a property violation. Step 0 means that only its time is known.
    pub fn go_to_break(&mut self, moment: Moment) {
        match moment.step {
            0 => self.go_to_time(moment.at),
            step => self.go_to_step(step),
        }
    }

    /// Returns the furthest position simulated on the current branch.
    pub fn end(&self) -> Moment {
        self.branch().end.moment()
    }

    /// Returns the earliest position that can still be reached. Older history has been discarded.
    pub fn beginning(&self) -> Moment {
        self.branch().beginning()
    }

    /// Returns the time of the next event or scheduled action, if any.
    pub fn next_event_at(&self) -> Option<Micros> {
        self.here.next_at(&self.branch().plan)
    }

    /// Returns the event with this zero-based step number on the current branch, if it is retained.
    pub fn event(&self, step: u64) -> Option<EventLine> {
        let known = self.branch().record.event(step).is_some();
        known.then(|| self.event_line(step))
    }

    /// Returns the step number of the oldest retained event.
    pub fn first_step(&self) -> u64 {
        self.branch().record.first_step()
    }

    /// Returns the last event before the cursor.
    pub fn last_event(&self) -> Option<EventLine> {
        Some(self.event_line(self.here.world.steps().checked_sub(1)?))
    }

    pub fn step_back(&mut self) {
        // From between two events, go back to the earlier one without undoing it.
        let between = self.here.at > self.here.world.now();
        let steps = self.here.world.steps();
        self.go_to_step(if between {
            steps
        } else {
            steps.saturating_sub(1)
        });
    }

    /// Returns the label table that in-flight messages index into.
    pub fn labels(&self) -> Ref<'_, [Say]> {
        Ref::map(self.labels.borrow(), |(_, table)| table.as_slice())
    }

    /// Returns the running nodes that have an election timer, each with its remaining time as a
    /// fraction of the maximum election timeout.
    pub fn countdowns(&self) -> Vec<(NodeId, f64)> {
        let here = &self.here;
        let nodes = here.world.nodes.iter().enumerate();
        let up = nodes.filter(|(_, node)| node.condition == Condition::Up);
        let left = up.filter_map(|(id, node)| {
            let mut timers = node.timers.iter();
            let (due, longest) =
                timers.find_map(|it| Some((it.due, self.protocol.election(it.timer)?)))?;
            let left = due.minus(here.at).0 as f64 / longest.0.max(1) as f64;
            Some((NodeId(id as u8), left.min(1.0)))
        });
        left.collect()
    }

    /// Returns the status of each of the protocol's properties at the cursor.
    pub fn promises(&self) -> Vec<PromiseState> {
        let promises = self.protocol.spec().promises;
        promises
            .into_iter()
            .map(|promise| self.promise(promise))
            .collect()
    }

    /// Returns the message that carried the response to a client's request, if it has arrived by
    /// the cursor.
    pub fn answer_to(&self, client: ClientId, number: u32) -> Option<MessageNo> {
        self.answer_of(RequestId { client, number })
    }

    /// Starts an availability probe from the state at the cursor.
    pub fn probe(&self) -> Probe {
        let Cursor { world, monitor, .. } = &self.here;
        Probe::new(world.clone(), monitor.clone(), self.oldest())
    }

    /// Returns a key that changes whenever a new probe could give a different result.
    pub fn occasion(&self) -> Occasion {
        let calm_since = self.here.monitor.calm_since;
        Occasion {
            branch: self.lane(),
            planned: self.here.planned,
            calm_since,
            waiting: self.oldest(),
            led: self.here.monitor.led,
            looked_again: Occasion::looked_again(self.here.at.minus(calm_since)),
        }
    }

    pub fn messages_sent(&self) -> u32 {
        self.here.world.messages_sent()
    }

    /// Returns a platform-independent hash of the execution up to the cursor.
    pub fn hash(&self) -> u64 {
        self.here.world.hash()
    }

    /// Returns the amount of history retained. The byte count is an estimate.
    pub fn kept(&self) -> Kept {
        let bytes = self.branches.iter().map(|branch| {
            let snapshot = size_of_val(&self.here) + 512 * usize::from(self.protocol.size());
            branch.record.bytes() + branch.snapshots.len() * snapshot
        });
        Kept {
            events: self.kept_events(),
            most: EVENTS_OF_ALL,
            bytes: bytes.sum(),
            gone: self.branch().record.first_step(),
        }
    }
}
