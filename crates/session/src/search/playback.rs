//! Replays a counterexample as a branch of the run, with a caption for each step of its trace.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_run::Run;
use quorate_run::search::{Finding, Schedule, StepNote};
use quorate_run::view_model::{EventKind, EventLine, Lane, Moment};
use quorate_sim::action::Action;

use super::labels;
use super::state::Subject;

/// Playback is scaled so that the shortest step lasts as long as this much simulated time does at
/// normal speed.
const STEP: Micros = Micros::from_millis(50);

/// A counterexample that has been added to the run as a branch.
#[derive(Clone, PartialEq)]
pub struct Watching {
    /// The branch is identified by its name and fork point, because branch ids change when others
    /// are deleted.
    name: Option<Say>,
    parted: Option<Moment>,
    /// The time and description of each step.
    captions: Rc<Vec<(Micros, Say)>>,
    /// The playback speed relative to normal. See [`STEP`].
    pace: f64,
}

impl Watching {
    /// Adds a counterexample to `run` as a new branch.
    pub(crate) fn graft(
        run: &mut Run,
        subject: &Subject,
        finding: &Finding,
        schedule: &Schedule,
        lang: Lang,
    ) -> Result<Watching, Say> {
        let promise = labels::promise(&subject.spec, finding.promise);
        let name = render(&say!("hunt.branch", promise = promise), lang);
        run.graft((subject.job.from, schedule.until), &schedule.plan, name)?;
        Ok(Watching::read(run, finding, schedule))
    }

    /// Builds the captions from the events of the branch that was just added.
    fn read(player: &Run, finding: &Finding, schedule: &Schedule) -> Watching {
        let first = player.moment().step;
        let events: Vec<EventLine> = (first..player.end().step)
            .filter_map(|step| player.event(step))
            .collect();
        let notes = schedule.times.iter().zip(&finding.steps);
        let captions = notes.map(|(at, note)| {
            let mut then = events.iter().filter(|event| event.at == *at);
            // For these steps the recorded event has more detail: which message, which request.
            let told = then.find(|event| {
                matches!(
                    (note, event.kind),
                    (StepNote::Heard(..), EventKind::Delivery)
                        | (
                            StepNote::Asked(_),
                            EventKind::Intervention(Action::Request { .. })
                        )
                        | (
                            StepNote::Ordered(_),
                            EventKind::Intervention(Action::Order { .. })
                        )
                )
            });
            (
                *at,
                told.map_or_else(|| note.say(), |event| event.what.clone()),
            )
        });
        let gaps = schedule.times.windows(2).map(|pair| pair[1].minus(pair[0]));
        let shortest = gaps.filter(|gap| gap.0 > 0).min().unwrap_or(STEP);
        let lanes = player.lanes();
        let lane = lanes.into_iter().find(|lane| lane.id == player.lane());
        Watching {
            name: lane.as_ref().and_then(|lane| lane.name.clone()),
            parted: lane.and_then(|lane| Some(lane.parent?.1)),
            captions: Rc::new(captions.collect()),
            pace: (shortest.0 as f64 / STEP.0 as f64).clamp(0.004, 2.0),
        }
    }

    /// Returns `true` if this counterexample is replayed on the given branch.
    pub fn is_on(&self, lane: &Lane) -> bool {
        lane.name == self.name && lane.parent.map(|(_, moment)| moment) == self.parted
    }

    /// Returns the heading and the description of the step at a simulated time.
    pub fn caption(&self, at: Micros) -> (Say, Option<Say>) {
        let count = self.captions.len() as u32;
        let done = self.captions.partition_point(|(when, _)| *when <= at);
        match done.checked_sub(1).and_then(|last| self.captions.get(last)) {
            None => (say!("hunt.caption.begin", count = count), None),
            Some((_, what)) => (
                say!("hunt.caption", n = done as u32, count = count),
                Some(what.clone()),
            ),
        }
    }

    /// Returns the factor for the playback speed, which is 1 after the last step.
    pub fn pace(&self, at: Micros) -> f64 {
        match self.captions.last() {
            Some((last, _)) if at < *last => self.pace,
            _ => 1.0,
        }
    }
}
