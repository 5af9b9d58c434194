//! Recognizes the step at which an attempt on the stage succeeds or fails.

use quorate_core::op::RequestId;
use quorate_protocol_api::tally::{Subject, Tally, TallyOutcome};
use quorate_run::Run;

use crate::outcome::{Attempt, AttemptOutcome, Discard};
use crate::spotlight::{UserChoice, spotlight_at_cursor};

#[derive(Clone, Copy)]
pub(super) enum Decision {
    Won,
    /// An attempt can no longer succeed. The payload is its request, or `None` for an election.
    Lost(Option<RequestId>),
}

impl Decision {
    /// Returns whether the last event made an attempt on the stage succeed or fail, or `None` if it did
    /// neither. Where every node counts, the user's `choice` selects the tally that matters.
    pub(super) fn at_cursor(run: &Run, choice: UserChoice) -> Option<Decision> {
        let step = run.last_step().filter(|_| !run.is_manual())?;
        let history = &run.trace().tallies;
        // Few events decide anything, and the spotlight is too expensive for the others.
        let mut changed = history.at_step(step).map(|record| &record.tally);
        if !changed.any(may_be_decided) && history.stalls_at(step).next().is_none() {
            return None;
        }
        let attempts = spotlight_at_cursor(run, choice).attempts;
        attempts
            .iter()
            .find_map(|shown| Decision::of(run, shown, step))
    }

    fn of(run: &Run, shown: &Attempt, step: u64) -> Option<Decision> {
        let tally = &shown.tally;
        // A program does not say how many replies it needs.
        if matches!(tally.subject, Subject::Replies { .. }) {
            return None;
        }
        if tally.outcome.is_success() {
            return (shown.step == step).then_some(Decision::Won);
        }
        let mut stalls = run.trace().tallies.stalls_at(step);
        let has_just_ended = stalls.any(|stalled| stalled.is_same_attempt(tally))
            || shown.step == step && may_be_decided(tally);
        let is_lost = matches!(
            shown.outcome,
            AttemptOutcome::NoQuorum
                | AttemptOutcome::Discarded(Discard::NoQuorum)
                | AttemptOutcome::Rejected
                | AttemptOutcome::Outvoted
                | AttemptOutcome::InDoubt
        );
        (has_just_ended && is_lost).then_some(Decision::Lost(tally.request))
    }
}

/// Returns whether the votes themselves may have settled an attempt, as opposed to a timeout or a crash.
fn may_be_decided(tally: &Tally) -> bool {
    tally.outcome.is_success()
        || tally.outcome == TallyOutcome::Rejected
        || tally.outcome.is_open() && tally.is_outvoted()
}
