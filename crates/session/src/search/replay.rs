//! Replays a counterexample as a branch of the run, with a caption for each step of its trace.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::search::{Counterexample, Symptom, TraceStep};
use quorate_run::{BranchId, Run};
use quorate_sim::action::Action;
use quorate_view::diagram::{EventKind, EventSummary, retained_event};
use serde::{Deserialize, Serialize};

/// Playback gives the shortest step of a counterexample as much real time as a typical message
/// normally takes. This is the simulated duration of that step if the speed factor is 1.
const TARGET_STEP_DURATION: Micros = Micros::from_millis(50);
const MIN_SPEED_FACTOR: f64 = 0.004;
const MAX_SPEED_FACTOR: f64 = 2.0;

/// A counterexample that has been added to the run as a branch.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct CounterexampleReplay {
    pub(crate) branch: BranchId,
    /// The length of the branch's schedule when it was added.
    pub(crate) action_count: usize,
    /// The time and description of each step.
    captions: Rc<Vec<(Micros, LocalizedMsg)>>,
    /// The playback speed relative to normal. See [`TARGET_STEP_DURATION`].
    speed_factor: f64,
    symptom: Option<Symptom>,
}

impl CounterexampleReplay {
    /// Builds the captions from the events of the branch that was just added. Returns `None` if the
    /// counterexample has no schedule.
    pub(crate) fn new(run: &Run, counterexample: &Counterexample) -> Option<CounterexampleReplay> {
        let schedule = counterexample.schedule.as_ref()?;
        let first_step = run.position().step;
        let events: Vec<EventSummary> = (first_step..run.end().step)
            .filter_map(|step| retained_event(run, step))
            .collect();
        let timed_steps = schedule.times.iter().zip(&counterexample.steps);
        let captions = timed_steps.map(|(at, trace_step)| {
            let mut simultaneous = events.iter().filter(|event| event.at == *at);
            // Prefer the recorded event for these steps, because it says which message or request
            // was involved.
            let recorded = simultaneous.find(|event| {
                matches!(
                    (trace_step.step, &event.kind),
                    (TraceStep::Delivered(..), EventKind::Delivery)
                        | (
                            TraceStep::Requested(_),
                            EventKind::Action(Action::Request { .. })
                        )
                        | (
                            TraceStep::AdminCommand(_),
                            EventKind::Action(Action::Admin { .. })
                        )
                )
            });
            (
                *at,
                recorded.map_or_else(
                    || trace_step.to_message(),
                    |event| event.description.clone(),
                ),
            )
        });
        let gaps = schedule
            .times
            .windows(2)
            .map(|pair| pair[1].saturating_sub(pair[0]));
        let shortest = gaps
            .filter(|gap| gap.0 > 0)
            .min()
            .unwrap_or(TARGET_STEP_DURATION);
        Some(CounterexampleReplay {
            branch: run.current_branch_id(),
            action_count: run.schedule().len(),
            captions: Rc::new(captions.collect()),
            speed_factor: (shortest.0 as f64 / TARGET_STEP_DURATION.0 as f64)
                .clamp(MIN_SPEED_FACTOR, MAX_SPEED_FACTOR),
            symptom: schedule.symptom.clone(),
        })
    }

    /// Returns the heading and the description of the step at a simulated time.
    pub fn caption(&self, at: Micros) -> (LocalizedMsg, Option<LocalizedMsg>) {
        let count = self.captions.len() as u32;
        let completed_steps = self.captions.partition_point(|(time, _)| *time <= at);
        match completed_steps
            .checked_sub(1)
            .and_then(|last| self.captions.get(last))
        {
            None => (msg!("search.caption.begin", count = count), None),
            Some((_, description)) => (
                msg!("search.caption", n = completed_steps as u32, count = count),
                Some(description.clone()),
            ),
        }
    }

    /// Returns the violation, once playback has reached it at time `at`.
    pub fn symptom(&self, at: Micros) -> Option<&Symptom> {
        self.symptom.as_ref().filter(|symptom| symptom.at <= at)
    }

    /// Returns the simulated time that playback treats as the travel time of one message, so that short steps
    /// can be followed. Returns `None` once `at` has reached the last step.
    pub(crate) fn step_duration(&self, at: Micros) -> Option<Micros> {
        let (last, _) = self.captions.last()?;
        let duration = TARGET_STEP_DURATION.0 as f64 * self.speed_factor;
        (at < *last).then_some(Micros(duration as u64))
    }
}
