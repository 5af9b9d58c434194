//! Decides which of the steps listed beside a chart are active, done or halted.

use quorate_protocol_api::tally::Subject;
use quorate_protocol_api::view_model::Phase;

use super::builder::ChartBuilder;
use super::content::Request;
use super::{StepState, Tone};
use crate::outcome::{Attempt, AttemptOutcome, Severity};
use crate::stage::count::Transit;
use crate::stage::count::traffic::VoteTraffic;

impl ChartBuilder<'_> {
    pub(super) fn steps(&self) -> Vec<StepState> {
        let mut steps = vec![StepState::NotReached; self.flow.steps.len()];
        let phase_count = steps.len() - usize::from(self.flow.has_recovery_step);
        let (phases, recovery) = steps.split_at_mut(phase_count);
        recovery.fill(self.recovery_state());
        let start = self.flow.step_of(Phase::REQUEST).unwrap_or(0);
        let answer = self.flow.step_of(Phase::ANSWER).unwrap_or(phases.len() - 1);
        match (self.vote(), self.request()) {
            // Some protocols have no step for an election.
            (Some((shown, _)), _) if shown.tally.subject.is_election() => {
                if shown.tally.phase < start {
                    light_vote(phases, shown);
                }
            }
            (Some((shown, traffic)), request) => {
                light_vote(phases, shown);
                // The leader may have been there from the start, and a write may skip its read.
                if !request.is_some_and(|request| request.has_outlasted_election) {
                    phases[..start].fill(StepState::NotReached);
                }
                if matches!(shown.tally.subject, Subject::Store { .. })
                    && traffic.earlier_rounds.is_empty()
                {
                    phases[start + 1..shown.tally.phase].fill(StepState::NotReached);
                }
                match request {
                    Some(request) => self.light_conclusion(phases, answer, shown, traffic, request),
                    None => phases[start] = StepState::NotReached,
                }
            }
            (None, Some(request)) => {
                phases[start] = match request.traffic.response {
                    Some(_) => StepState::Done,
                    None if request.is_stuck || !request.outcome.is_awaited => StepState::Halted,
                    None => StepState::Active,
                };
                phases[answer] = reply_state(request);
            }
            (None, None) => {}
        }
        steps
    }

    /// Returns the state of the recovery step. It is active after a repair, a failover or a retry, and done
    /// once the count has succeeded.
    fn recovery_state(&self) -> StepState {
        let is_repaired = self.scene().condition.is_some_and(|condition| {
            let is_older = |request: &Request| request.outcome.invoke_step < condition.cause.step;
            condition.cause.is_repair()
                && condition.severity() < Severity::Failure
                && self
                    .tally()
                    .is_none_or(|shown| !matches!(shown.tone(), Tone::Failed | Tone::Conflict))
                && self.request().is_none_or(is_older)
        });
        let is_recovering = self.content.as_ref().is_some_and(|attempt| {
            let has_succeeded = self.tally().is_some_and(|it| it.is_won());
            (is_repaired || attempt.is_recovery) && !has_succeeded
        });
        if is_recovering {
            StepState::Active
        } else if is_repaired
            || self
                .vote()
                .is_some_and(|(shown, traffic)| has_recovered(shown, traffic))
        {
            StepState::Done
        } else {
            StepState::NotReached
        }
    }

    /// Sets the states of the steps that follow the vote, such as the reply. `answer` is the index of the
    /// reply's step.
    fn light_conclusion(
        &self,
        phases: &mut [StepState],
        answer: usize,
        shown: &Attempt,
        traffic: &VoteTraffic,
        request: &Request,
    ) {
        let phase = shown.tally.phase;
        // A quorum that decides, where it should only begin the next round, has skipped that round.
        if shown.has_decided() && !shown.tally.subject.has_next_round() {
            for (index, state) in phases.iter_mut().enumerate().take(answer).skip(phase + 1) {
                *state = if self.cluster.progress.is_active(index) {
                    StepState::Active
                } else {
                    StepState::Done
                };
            }
        }
        phases[answer] = reply_state(request);
        // Asynchronous replication comes after the reply, and no count waits for it.
        if phase > answer {
            let asks = || {
                traffic
                    .asked()
                    .iter()
                    .map(|node| traffic.exchange(node).ask)
            };
            if !asks().any(|ask| ask == Transit::Delivered) {
                let running = self.cluster.running_nodes();
                let can_go_on = running.contains(shown.tally.collector)
                    || asks().any(|ask| ask == Transit::InFlight);
                phases[phase] = if shown.outcome.is_destroyed() || !can_go_on {
                    StepState::Halted
                } else {
                    StepState::Active
                };
            }
        }
    }
}

/// Sets the state of the vote's step, and marks all earlier steps as done.
fn light_vote(phases: &mut [StepState], shown: &Attempt) {
    let tally = &shown.tally;
    phases[..tally.phase].fill(StepState::Done);
    phases[tally.phase] = match shown.tone() {
        _ if shown.is_won() => StepState::Done,
        _ if shown.outcome == AttemptOutcome::Paused => StepState::Halted,
        Tone::Open | Tone::Pending if shown.is_open() => StepState::Active,
        _ => StepState::Halted,
    };
}

/// Returns whether a vote has succeeded as a failover, or only after it was called again.
fn has_recovered(shown: &Attempt, traffic: &VoteTraffic) -> bool {
    let tally = &shown.tally;
    let is_failover = tally.subject.is_election() && tally.subject.term() > 1;
    let was_asked_again = |node| {
        let exchange = traffic.exchange(node);
        exchange.loss.is_some() && exchange.ask == Transit::Delivered
    };
    shown.is_won() && (is_failover || tally.yes.iter().any(was_asked_again))
}

fn reply_state(request: &Request) -> StepState {
    match request.traffic.reply {
        Transit::Unused | Transit::Moot => StepState::NotReached,
        Transit::InFlight => StepState::Active,
        Transit::Delivered => StepState::Done,
        Transit::Lost => StepState::Halted,
    }
}
