//! Grades a challenge by the events of a run's current branch.
//!
//! The verdict is the first one that the branch reaches. It does not depend on the cursor, on other
//! branches, or on how fast the run was played.

use quorate_core::ids::Micros;
use quorate_run::probe::ProbeCacheKey;
use quorate_run::{Deadline, Run, RunPosition};
use quorate_sim::scenario::assertions::Assertions;
use quorate_view::expect::check_assertions;

use super::challenge::{Challenge, ChallengeStatus};

/// Follows a branch in a simulation of its own, and checks the goal after each event.
pub(crate) struct ChallengeGrader {
    challenge: Challenge,
    /// The part of the goal that needs no probe.
    recorded_goal: Assertions,
    copy: Run,
    /// The goal does not count, or is known not to hold, before this time.
    checks_from: Micros,
    /// The state of the cluster for which the goal's `status` was last found not to hold.
    last_probe: Option<ProbeCacheKey>,
    status: ChallengeStatus,
}

impl ChallengeGrader {
    pub(crate) fn new(challenge: &Challenge, run: &Run) -> ChallengeGrader {
        let copy = quorate_run::open(&run.scenario());
        ChallengeGrader {
            challenge: challenge.clone(),
            recorded_goal: Assertions {
                status: None,
                ..challenge.goal.clone()
            },
            copy: copy.expect("the scenario of an open run is valid"),
            checks_from: challenge
                .goal
                .at
                .unwrap_or_default()
                .max(challenge.start_time),
            last_probe: None,
            status: ChallengeStatus::Unsolved,
        }
    }

    /// Grades the branch up to its end. Returns `None` if the deadline passes first.
    pub(crate) fn grade(&mut self, run: &Run, deadline: Deadline) -> Option<ChallengeStatus> {
        let end = run.end();
        self.follow_changes(run, end);
        while self.status == ChallengeStatus::Unsolved && self.advance_toward(end) {
            self.status = self.judge();
            if deadline.has_passed() {
                return None;
            }
        }
        Some(self.status)
    }

    /// Starts over if the branch is no longer the one that was graded.
    fn follow_changes(&mut self, run: &Run, end: RunPosition) {
        let graded = self.copy.position();
        let (old, new) = (self.copy.schedule(), run.schedule());
        if old == new && graded.step <= end.step && graded.at <= end.at {
            return;
        }
        let shared = old.iter().zip(new).take_while(|(a, b)| a == b).count();
        let changes = [old.get(shared), new.get(shared)].into_iter().flatten();
        let unchanged_until = changes.fold(graded.at, |time, change| time.min(change.at));
        *self = ChallengeGrader::new(&self.challenge, run);
        self.checks_from = self.checks_from.max(unchanged_until);
    }

    /// Moves to the next event, or to the time from which the goal counts. Returns `false` if the branch
    /// has neither.
    fn advance_toward(&mut self, end: RunPosition) -> bool {
        let before = self.copy.position();
        let start = self.checks_from;
        let is_start_next = self.copy.next_event_at().is_none_or(|next| next > start);
        if before.at < start && start <= end.at && is_start_next {
            self.copy.advance_to(start);
        } else if before.step < end.step {
            self.copy.step_forward();
        }
        self.copy.position() != before
    }

    fn judge(&mut self) -> ChallengeStatus {
        let taken = &self.copy.schedule()[..self.copy.cursor().next_action_index];
        match self.challenge.count_actions(taken) {
            Err(status) => status,
            Ok(actions) if self.holds_goal() => ChallengeStatus::Solved { actions },
            Ok(_) => ChallengeStatus::Unsolved,
        }
    }

    fn holds_goal(&mut self) -> bool {
        let run = &self.copy;
        if run.position().at < self.checks_from
            || !check_assertions(run, &self.recorded_goal).is_empty()
        {
            return false;
        }
        // A probe simulates ahead, which is too slow to do after every heartbeat.
        let key = Some(run.probe_cache_key());
        if self.last_probe == key {
            return false;
        }
        self.last_probe = key;
        check_assertions(run, &self.challenge.goal).is_empty()
    }
}
