//! Decides what each side of the network shows. There is one rule: **answer the last action.**
//!
//! After a request, a side shows that request. After a fault or repair, it shows a request that this
//! has blocked or unblocked, or the election that it has caused, and otherwise its present condition.
//! No fault or repair displaces a lost write, a conflict or a violated guarantee.

use std::cmp::Ordering;

use quorate_core::op::{Command, RequestId};
use quorate_protocol_api::tally::Subject;
use quorate_run::record::TallyRecord;
use quorate_run::{Fate, RequestState, Run};

use super::choice::SideTallies;
use super::order::{compare_positions, effect_step};
use super::{Caveat, Condition, ShownTally, Standing, caveat};

/// The number of tallies that one side can show.
const MAX_TALLIES_PER_SIDE: usize = 2;

/// What one side of the network shows.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Scene {
    pub topic: Topic,
    /// Present once there has been a fault, if the protocol's quorums are known.
    pub condition: Option<Condition>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Topic {
    /// The side's condition, or a cluster at rest.
    #[default]
    Cluster,
    /// A request, whose tally is the side's most important one if it `is_counted`.
    Request { id: RequestId, is_counted: bool },
    /// The side's most important tally, which no client asked for.
    Vote,
}

impl Scene {
    /// Returns the condition, if that is the topic.
    pub fn shown_condition(&self) -> Option<&Condition> {
        self.condition
            .as_ref()
            .filter(|_| self.topic == Topic::Cluster)
    }

    pub fn request(&self) -> Option<RequestId> {
        match self.topic {
            Topic::Request { id, .. } => Some(id),
            Topic::Cluster | Topic::Vote => None,
        }
    }
}

/// Applies the rule to one side.
pub(super) struct SceneBuilder<'a> {
    pub run: &'a Run,
    pub tallies: SideTallies<'a>,
    pub condition: Option<Condition>,
    /// The side's recent requests, newest first, after one that has just been lost.
    pub requests: Vec<RequestState>,
    /// The requests in focus, on any side.
    pub in_focus: &'a [RequestState],
}

impl<'a> SceneBuilder<'a> {
    /// Returns the scene and its tallies, the most important first.
    pub(super) fn build(&self) -> (Scene, Vec<ShownTally>) {
        let (request, vote) = (self.current_request(), self.tallies.internal_vote());
        let count = request.and_then(|request| self.tallies.of_request(request.id));
        let leading_vote = vote.filter(|vote| {
            self.is_current_vote(vote) && request.is_none_or(|it| self.gives_way(it, vote))
        });
        let (topic, main) = match (leading_vote, request) {
            (Some(vote), _) => (Topic::Vote, Some(vote)),
            (None, Some(request)) => {
                let (id, is_counted) = (request.id, count.is_some());
                (Topic::Request { id, is_counted }, count)
            }
            (None, None) => (Topic::Cluster, None),
        };
        let mut chosen: Vec<&TallyRecord> = Vec::new();
        for record in main.into_iter().chain(self.companions(main, vote)) {
            let record = self.tallies.last_phase(record);
            if !chosen.iter().any(|other| std::ptr::eq(*other, record)) {
                chosen.push(record);
            }
        }
        chosen.truncate(MAX_TALLIES_PER_SIDE);
        let shown = chosen
            .into_iter()
            .enumerate()
            .map(|(priority, record)| ShownTally {
                priority,
                is_past: (priority > 0 || main.is_none()) && self.is_past(record),
                ..self.tallies.show(record)
            });
        let condition = self.condition;
        (Scene { topic, condition }, shown.collect())
    }

    /// Returns the tallies that may be shown beside `main`, the most important first.
    fn companions(
        &self,
        main: Option<&'a TallyRecord>,
        vote: Option<&'a TallyRecord>,
    ) -> impl Iterator<Item = &'a TallyRecord> {
        let tally_of = |request: &RequestState| self.tallies.of_request(request.id);
        let latest = self.requests.iter().find_map(tally_of);
        // Elections that cannot be won add nothing to a request that is stuck with them.
        let is_news = |vote: &&TallyRecord| {
            latest.is_none_or(|latest| {
                vote.step > latest.step
                    && (vote.tally.outcome.is_success() || !self.tallies.has_failed(latest))
            })
        };
        let rival = main.and_then(|main| self.tallies.rival(main));
        rival
            .into_iter()
            .chain(vote.filter(|vote| self.tallies.is_under_way(vote)))
            .chain(latest.filter(|it| !self.is_past(it) || self.is_latest_overall(it)))
            .chain(self.in_focus.iter().filter_map(tally_of))
            .chain(vote.filter(is_news))
    }

    /// Returns whether a tally is for the last request on any side.
    fn is_latest_overall(&self, record: &TallyRecord) -> bool {
        record.tally.request == self.run.requests().next_back().map(|request| request.id)
    }

    /// Returns the latest request that answers the last action. Of two such writes that are both
    /// committed, returns the one whose value stays.
    fn current_request(&self) -> Option<&RequestState> {
        let mut current = self.requests.iter().filter(|it| self.is_current(it));
        let latest = current.next()?;
        let prevails = |other: &&RequestState| {
            self.in_focus.contains(other)
                && compare_positions(other, latest) == Some(Ordering::Greater)
        };
        current.find(prevails).or(Some(latest))
    }

    fn is_current(&self, request: &RequestState) -> bool {
        let Some(condition) = &self.condition else {
            return self
                .in_focus
                .iter()
                .any(|other| other.invoke_step <= request.invoke_step);
        };
        let since = condition.cause.step;
        if request.invoke_step > since || self.is_anomaly(request) {
            return true;
        }
        if let Some(step) = effect_step(self.run, request) {
            return step > since && !condition.is_blocked();
        }
        let is_discarded = request.write_fate() == Some(Fate::Discarded);
        let count = self.tallies.of_request(request.id);
        let had_ended = |count: &TallyRecord| count.step < since && !count.tally.outcome.is_open();
        if is_discarded && count.is_some_and(had_ended) {
            return false;
        }
        let is_active = request.answered.is_none()
            || count.is_some_and(|count| self.tallies.is_under_way(count));
        // A failure says nothing about a side that has been repaired since the request was made.
        let is_still_broken = condition.is_blocked() || !condition.cause.is_repair();
        let was_waiting = response_step(self.run, request).is_none_or(|step| step > since);
        (is_active && !is_discarded) || (was_waiting && is_still_broken)
    }

    /// Returns whether the side's latest request has gone wrong in a way that no repair undoes.
    fn is_anomaly(&self, request: &RequestState) -> bool {
        if self.requests.first() != Some(request) {
            return false;
        }
        let count = self.tallies.of_request(request.id);
        let is_stale = || {
            matches!(
                caveat::of_request(self.run, request),
                Some(Caveat::Stale(_))
            )
        };
        // The replicas of a stale read may have been repaired since, so the violation stands for it.
        let shows_violation = self.condition.is_some_and(|condition| {
            matches!(condition.standing, Standing::Violated(_))
                && condition.cause.step > request.invoke_step
        });
        request.write_fate() == Some(Fate::Lost)
            || count.is_some_and(|count| self.tallies.conflict(&count.tally).is_some())
            || !shows_violation && is_stale()
    }

    fn is_current_vote(&self, vote: &TallyRecord) -> bool {
        let Some(condition) = &self.condition else {
            return true;
        };
        let tally = &vote.tally;
        let is_pre_vote = matches!(tally.subject, Subject::PreVote { .. });
        let is_harmless = self.tallies.unchallenged_leader(tally).is_some()
            || condition.leader.is_some() && (is_pre_vote || self.tallies.has_failed(vote));
        if tally.subject.is_election() && (condition.is_blocked() || is_harmless) {
            return false;
        }
        // Once every fault is repaired, an election was only a step of the recovery.
        let is_outcome = !matches!(condition.standing, Standing::Recovered(_))
            || matches!(tally.subject.command(), Some(Command::Reconfigure { .. }));
        self.tallies.is_under_way(vote) || (vote.step > condition.cause.step && is_outcome)
    }

    /// Returns whether the attempt for a request was over before a vote that no client asked for.
    fn gives_way(&self, request: &RequestState, vote: &TallyRecord) -> bool {
        let end = match self.tallies.of_request(request.id) {
            Some(count) => (!count.tally.outcome.is_open()).then_some(count.step),
            None => response_step(self.run, request),
        };
        let is_routine = matches!(
            vote.tally.subject,
            Subject::PreVote { .. } | Subject::Replies { .. }
        );
        end.is_some_and(|end| end < vote.step) && !is_routine && !self.is_anomaly(request)
    }

    /// Returns whether a tally belongs to the time before the last fault or repair.
    fn is_past(&self, record: &TallyRecord) -> bool {
        let Some(condition) = &self.condition else {
            return false;
        };
        let tally = &record.tally;
        match tally.request.and_then(|id| self.run.request(id)) {
            Some(request) => !self.is_current(&request) && self.tallies.conflict(tally).is_none(),
            None => record.step <= condition.cause.step && !tally.outcome.is_open(),
        }
    }
}

/// Returns the step at which a request's client stopped waiting, if it has.
pub(super) fn response_step(run: &Run, request: &RequestState) -> Option<u64> {
    request.answered?;
    Some(run.operation(request.id)?.response_step)
}
