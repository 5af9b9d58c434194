//! The stops of a slide: the states at which a presenter's clicker rests.
//!
//! The stops depend only on the slide, so the clicker's two buttons are inverses of each other.

use quorate_core::ids::Micros;
use quorate_sim::scenario::file::Caption;

use crate::lesson::LessonStep;

/// A state of a slide. States are ordered as they are presented.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct SlideStop {
    pub at: Micros,
    /// The slide has a question, and the audience's turn to answer it is over.
    pub is_answered: bool,
}

impl LessonStep {
    /// Returns the stops in order: the question, its answer and each caption. A step without
    /// captions also stops between the faults that follow its question.
    pub fn stops(&self, captions: &[Caption]) -> Vec<SlideStop> {
        let ask_at = self.question.ask_at;
        let until = self.question.until;
        let mut times: Vec<Micros> = match captions {
            [] => self.times_between_faults(),
            _ => captions.iter().map(|caption| caption.at).collect(),
        };
        times.push(ask_at);
        let stop = |at| SlideStop {
            at,
            is_answered: self.has_question() && at > ask_at,
        };
        let mut stops: Vec<SlideStop> = times.into_iter().map(stop).collect();
        stops.push(SlideStop {
            at: until,
            is_answered: self.has_question(),
        });
        stops.sort();
        stops.dedup();
        stops
    }

    /// Returns the last moment before each fault or repair after the question, except the first.
    /// Simultaneous ones count as one.
    fn times_between_faults(&self) -> Vec<Micros> {
        let schedule = self.scenario.schedule.iter();
        let faults = schedule.filter(|entry| entry.action.as_request().is_none());
        let mut times: Vec<Micros> = faults
            .map(|entry| entry.at)
            .filter(|at| self.question.ask_at < *at && *at <= self.question.until)
            .collect();
        times.dedup();
        let later = times.into_iter().skip(1);
        later.map(|at| at.saturating_sub(Micros(1))).collect()
    }
}
