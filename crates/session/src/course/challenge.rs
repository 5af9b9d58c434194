//! Challenges: the user takes over a lesson's run and must reach a goal.

use std::rc::Rc;

use quorate_course::exercise::challenge::ChallengeStatus;
use quorate_course::lesson::Challenge;
use quorate_run::{Replay, Run};

use super::position::CoursePosition;
use crate::ActiveRun;

/// The minimum real time between two gradings. Grading simulates ahead, which is too slow to do in
/// every frame.
const GRADE_INTERVAL_MS: f64 = 300.0;

/// Opens the run of the current lesson's challenge with this index.
pub(crate) fn open(position: &CoursePosition, index: usize) -> Option<ActiveRun> {
    let position = CoursePosition {
        challenge: Some(index),
        ..position.clone()
    };
    let challenge = position.challenge()?;
    let run = quorate_run::open(&challenge.scenario).expect("lessons are validated when loaded");
    let replay = Replay::to_time(challenge.start_time);
    let mut active = ActiveRun::new(Rc::new(challenge.scenario.clone()), run, position);
    active.start_replay(replay, None);
    Some(active)
}

/// Grades the user's attempt at a challenge repeatedly, until the attempt has succeeded or failed.
#[derive(Default)]
pub struct Grader {
    status: ChallengeStatus,
    /// The run's change counter at the last grading.
    revision: u64,
    /// The clock time of the last grading.
    graded_at_ms: f64,
}

impl Grader {
    pub fn status(&self) -> ChallengeStatus {
        self.status
    }

    pub(crate) fn is_undecided(&self) -> bool {
        self.status == ChallengeStatus::Unsolved
    }

    pub(crate) fn is_stale(&self, revision: u64) -> bool {
        self.is_undecided() && self.revision != revision
    }

    /// Grades `run` if a grading is due. Returns `true` if the attempt has just succeeded or
    /// failed.
    pub(crate) fn grade(
        &mut self,
        challenge: &Challenge,
        run: &Run,
        revision: u64,
        now_ms: f64,
    ) -> bool {
        if !self.is_stale(revision) || now_ms - self.graded_at_ms < GRADE_INTERVAL_MS {
            return false;
        }
        *self = Grader {
            status: challenge.evaluate(run),
            revision,
            graded_at_ms: now_ms,
        };
        !self.is_undecided()
    }
}
