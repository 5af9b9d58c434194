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
    /// The scenario with everything that was done on the branch shown: as it must be shared.
    pub fn scenario(&self) -> Scenario {
        Scenario {
            plan: self.branch().plan.clone(),
            ..self.scenario.clone()
        }
    }

    /// What was planned and done on the branch shown.
    pub fn plan(&self) -> &[Intervention] {
        &self.branch().plan
    }

    pub fn spec(&self) -> Spec {
        let spec = || spec_of(&self.scenario).expect("the scenario is sound");
        self.spec.get_or_init(spec).clone()
    }

    /// Grows with everything that changes what is shown, except the mere passing of time.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    pub fn moment(&self) -> Moment {
        self.here.moment()
    }

    /// Shows a time, whether it has been run or not.
    pub fn come_to(&mut self, at: Micros) {
        match at < self.end().at {
            true => self.go_to_time(at),
            false => self.advance_to(at),
        }
    }

    /// Shows a moment of this run, which is played first where it has not been yet.
    pub fn reach(&mut self, moment: Moment) {
        if moment.at < self.moment().at {
            self.go_to_time(moment.at);
        }
        self.run_on(moment.at);
        // Several events may happen at one time; the step says after which of them.
        if self.moment().step > moment.step {
            self.go_to_step(moment.step);
        }
    }

    /// Goes to where a promise broke.
    pub fn go_to_break(&mut self, moment: Moment) {
        match moment.step {
            0 => self.go_to_time(moment.at),
            step => self.go_to_step(step),
        }
    }

    /// As far as the branch shown has been run.
    pub fn end(&self) -> Moment {
        self.branch().end.moment()
    }

    /// What is older was thinned out; `Micros::ZERO` when nothing was.
    pub fn beginning(&self) -> Moment {
        self.branch().beginning()
    }

    /// The time of the event that comes next, if any will.
    pub fn next_event_at(&self) -> Option<Micros> {
        self.here.next_at(&self.branch().plan)
    }

    /// The event of this number on the branch shown, if it is kept; the first is 0.
    pub fn event(&self, step: u64) -> Option<EventLine> {
        let known = self.branch().record.event(step).is_some();
        known.then(|| self.event_line(step))
    }

    /// The oldest event that is kept.
    pub fn first_step(&self) -> u64 {
        self.branch().record.first_step()
    }

    /// The event that led to the moment shown.
    pub fn last_event(&self) -> Option<EventLine> {
        Some(self.event_line(self.here.world.steps().checked_sub(1)?))
    }

    pub fn step_back(&mut self) {
        // Between two events, the first step back goes to the event that was last.
        let between = self.here.at > self.here.world.now();
        let steps = self.here.world.steps();
        self.go_to_step(if between {
            steps
        } else {
            steps.saturating_sub(1)
        });
    }

    /// The labels that dots point at.
    pub fn labels(&self) -> Ref<'_, [Say]> {
        Ref::map(self.labels.borrow(), |(_, table)| table.as_slice())
    }

    /// Nodes that will try to lead, and how much is left of the longest time until then, from 1 to 0.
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

    pub fn promises(&self) -> Vec<PromiseState> {
        let promises = self.protocol.spec().promises;
        promises
            .into_iter()
            .map(|promise| self.promise(promise))
            .collect()
    }

    /// The message that brought a client the answer to its request of this number, when it has
    /// come by the moment shown.
    pub fn answer_to(&self, client: ClientId, number: u32) -> Option<MessageNo> {
        self.answer_of(RequestId { client, number })
    }

    /// Begins to find out what can still become of the cluster as it is at the moment shown.
    pub fn probe(&self) -> Probe {
        let Cursor { world, monitor, .. } = &self.here;
        Probe::new(world.clone(), monitor.clone(), self.oldest())
    }

    /// Changes with whatever may make a probe find something else.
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

    /// Messages sent so far.
    pub fn messages_sent(&self) -> u32 {
        self.here.world.messages_sent()
    }

    /// The same for equal runs on any machine.
    pub fn hash(&self) -> u64 {
        self.here.world.hash()
    }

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
