//! Challenges: the user takes over a lesson's run and must reach a goal.

use quorate_content::Content;
use quorate_core::ids::Micros;
use quorate_run::{Deadline, Run, RunPosition};
use quorate_session::Seek;
use serde::{Deserialize, Serialize};

use super::position::saved_lesson;
use crate::activity::{Activity, RunState};
use crate::extension::Controller;
use crate::lesson::exercise::challenge::ChallengeStatus;
use crate::lesson::exercise::grader::ChallengeGrader;
use crate::lesson::{Challenge, Lesson};

/// The real time that grading may take in one frame.
const GRADING_SLICE_MS: f64 = 3.0;
/// Playback does not pause for a response that takes longer.
const MAX_RESPONSE_TIME: Micros = Micros::from_millis(2_000);

/// The user's attempt at a challenge.
#[derive(Clone, Serialize, Deserialize)]
pub struct ChallengeAttempt {
    #[serde(with = "saved_lesson")]
    lesson: Content<Lesson>,
    /// The index into the lesson's challenges.
    index: usize,
    /// The verdict on the current branch, as of the last complete grading.
    status: ChallengeStatus,
    /// The end of the branch at that time, or `None` while a grading is under way.
    #[serde(skip)]
    graded_to: Option<RunPosition>,
    /// When the requests that playback is showing have been answered.
    #[serde(skip)]
    pub(crate) pause_at: Option<Micros>,
}

impl ChallengeAttempt {
    /// Returns `None` if the lesson has no challenge with this index.
    pub(crate) fn new(lesson: &Content<Lesson>, index: usize) -> Option<ChallengeAttempt> {
        (index < lesson.challenges().count()).then(|| ChallengeAttempt {
            lesson: lesson.clone(),
            index,
            status: ChallengeStatus::Unsolved,
            graded_to: None,
            pause_at: None,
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

    pub(crate) fn is_stale(&self, run: &Run) -> bool {
        self.graded_to != Some(run.end())
    }
}

impl Controller<'_> {
    /// Continues to grade the challenge on screen, if there is one. Returns `true` if its status has changed.
    pub(crate) fn grade_challenge(&mut self) -> bool {
        let active = &mut self.player.active_run;
        let (id, is_replaying) = (active.id(), active.is_replaying());
        let (state, run) = RunState::of_mut(active);
        let cache = &mut self.classroom.challenge_grader;
        let attempt = match &mut state.activity {
            Activity::Challenge(attempt) if !is_replaying => attempt,
            _ => {
                *cache = None;
                return false;
            }
        };
        cache.take_if(|(graded, _)| *graded != id);
        let (_, grader) =
            cache.get_or_insert_with(|| (id, ChallengeGrader::new(attempt.challenge(), run)));
        let status = grader.grade(run, Deadline::after(GRADING_SLICE_MS, self.player.clock));
        attempt.graded_to = status.map(|_| run.end());
        status.is_some_and(|status| std::mem::replace(&mut attempt.status, status) != status)
    }

    /// Brings a cursor that was moved to before a challenge back to its start, where no move has been made yet. An
    /// earlier move would fail the challenge.
    pub(crate) fn stay_within_challenge(&mut self) {
        let Some(attempt) = self.state().activity.challenge() else {
            return;
        };
        let challenge = attempt.challenge();
        let start = challenge.start_time;
        let planned = challenge.scenario.schedule.iter();
        let planned_at_start = planned.filter(|entry| entry.at == start).count();
        let active = &mut self.player.active_run;
        // These include a move that has interrupted the replay to the start.
        let earlier = active
            .run()
            .schedule()
            .iter()
            .filter(|entry| entry.at < start);
        let first_move = earlier.count() + planned_at_start;
        if active.now() < start && !active.is_replaying() {
            active.seek(Seek::BeforeAction(first_move, start));
        }
    }

    /// Plays the paused run of a challenge after the student's action, if that leaves nothing else to do first.
    /// A request plays until its response, and so does one that is sent on the way there. Faults wait until there
    /// are as many as the solution has steps, so that no message arrives and no timer expires between two clicks.
    pub(crate) fn start_waiting_challenge(&mut self) {
        let is_playing = self.player.active_run.is_playing();
        let (state, run) = RunState::of_mut(&mut self.player.active_run);
        let Activity::Challenge(attempt) = &mut state.activity else {
            return;
        };
        if is_playing && attempt.pause_at.is_none() {
            return;
        }
        let challenge = attempt.challenge();
        let taken = &run.schedule()[..run.cursor().next_action_index];
        let Ok(count) = challenge.count_actions(taken) else {
            return;
        };
        if let Some(last) = taken
            .last()
            .filter(|last| last.action.as_request().is_some())
        {
            let earlier = attempt.pause_at.filter(|_| is_playing);
            attempt.pause_at = response_time(run, last.at).map(|at| at.max(earlier.unwrap_or(at)));
        } else if count < challenge.solution.len() || run.position().at > challenge.start_time {
            return;
        }
        self.player.active_run.play();
    }
}

/// Returns when the requests from the time `sent` have been answered, if that happens soon.
fn response_time(run: &Run, sent: Micros) -> Option<Micros> {
    let mut future = run.copy_to_cursor();
    future.advance_bounded(sent.saturating_add(MAX_RESPONSE_TIME));
    let mut requests = future.requests().filter(|it| it.invoked_at >= sent);
    // A request starts late if its client is still waiting for another.
    let first = requests.next()?;
    requests
        .take_while(|request| request.invoked_at == first.invoked_at)
        .try_fold(first.answered?.0, |latest, request| {
            Some(latest.max(request.answered?.0))
        })
}
