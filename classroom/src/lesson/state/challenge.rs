//! Challenges: the user takes over a lesson's run and must reach a goal.

use quorate_content::Content;
use quorate_run::Run;
use serde::{Deserialize, Serialize};

use super::position::saved_lesson;
use crate::lesson::exercise::challenge::ChallengeStatus;
use crate::lesson::{Challenge, Lesson};

/// The minimum real time between two gradings. Grading simulates ahead, which is too slow to do in
/// every frame.
const GRADE_INTERVAL_MS: f64 = 300.0;

/// The user's attempt at a challenge. It is graded repeatedly, until it has succeeded or failed.
#[derive(Clone, Serialize, Deserialize)]
pub struct ChallengeAttempt {
    #[serde(with = "saved_lesson")]
    lesson: Content<Lesson>,
    /// The index into the lesson's challenges.
    index: usize,
    status: ChallengeStatus,
    /// The number of actions in the schedule at the last grading.
    action_count: usize,
    /// The run's change counter at the last grading.
    #[serde(skip)]
    revision: u64,
    /// The clock time of the last grading.
    #[serde(skip)]
    graded_at_ms: f64,
}

impl ChallengeAttempt {
    /// Returns `None` if the lesson has no challenge with this index.
    pub(crate) fn new(lesson: &Content<Lesson>, index: usize) -> Option<ChallengeAttempt> {
        (index < lesson.challenges().count()).then(|| ChallengeAttempt {
            lesson: lesson.clone(),
            index,
            status: ChallengeStatus::Unsolved,
            action_count: 0,
            revision: 0,
            graded_at_ms: 0.0,
        })
    }

    pub fn challenge(&self) -> &Challenge {
        let challenge = self.lesson.challenges().nth(self.index);
        challenge.expect("the index is valid")
    }

    pub fn index(&self) -> usize {
        self.index
    }

    pub fn status(&self) -> ChallengeStatus {
        self.status
    }

    pub(crate) fn is_undecided(&self) -> bool {
        self.status == ChallengeStatus::Unsolved
    }

    pub(crate) fn is_stale(&self, revision: u64) -> bool {
        self.is_undecided() && self.revision != revision
    }

    /// Withdraws the result if undo has taken back an action that led to it. The undo steps from before a
    /// reload are rebuilt from the latest document, so they all have its result.
    pub(crate) fn follow_undo(&mut self, run: &Run) {
        if run.schedule().len() < self.action_count {
            self.status = ChallengeStatus::Unsolved;
        }
    }

    /// Grades `run` if a grading is due. Returns `true` if the attempt has just succeeded or
    /// failed.
    pub(crate) fn grade(&mut self, run: &Run, now_ms: f64) -> bool {
        let revision = run.revision();
        if !self.is_stale(revision) || now_ms - self.graded_at_ms < GRADE_INTERVAL_MS {
            return false;
        }
        self.status = self.challenge().evaluate(run);
        self.action_count = run.schedule().len();
        self.revision = revision;
        self.graded_at_ms = now_ms;
        !self.is_undecided()
    }
}
