//! Decides what each side of the network shows: the consequence of the last action.
//!
//! After a request, a side shows that request. After a fault or repair, it shows a request that this has
//! blocked or unblocked, or the election that it has caused, and otherwise its present condition. No fault or
//! repair displaces a lost write, a conflict or a violated guarantee. All other requests are left to the
//! [row](crate::spotlight::request_row). In manual mode, every delivery and timeout is an action, so a side shows the
//! tally that has changed last. Otherwise, it shows an attempt at the step that completes its quorum, even if
//! that step also starts the next attempt.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, RequestId};
use quorate_protocol_api::tally::{Subject, TallyOutcome};
use quorate_run::record::TallyRecord;
use quorate_run::{RequestState, Run, WriteFate};

use super::choice::SideAttempts;
use crate::outcome::order::{effect_step, response_step};
use crate::outcome::{Condition, Judge, SideState, missed_command};

/// What one side of the network shows.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Scene {
    pub topic: Topic,
    /// The side's condition. It is `None` before the first fault, or if the protocol's quorums are not known.
    pub condition: Option<Condition>,
    /// Whether the scene shows an attempt that reached its quorum in the last step, and so lasts only until
    /// time moves on.
    pub is_momentary: bool,
    /// The node that has won the election that the side shows, while it still leads.
    pub winner: Option<NodeId>,
}

/// What the stage and the status show for one side of the network.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Topic {
    /// The side's condition, or a cluster at rest.
    #[default]
    Cluster,
    /// A request. `is_counted` says whether it has a tally on this side, which is then the side's first attempt.
    Request { id: RequestId, is_counted: bool },
    /// A vote that no client asked for, such as an election. It is the side's first attempt.
    Vote,
}

impl Scene {
    /// Returns the side's condition if it is the topic, and otherwise `None`.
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

/// A scene with the attempts that it shows.
pub(super) struct ChosenScene<'a> {
    pub scene: Scene,
    /// The latest tally of each attempt, the most important first.
    pub records: Vec<&'a TallyRecord>,
    /// The attempt for the request that is the topic.
    pub request_attempt: Option<&'a TallyRecord>,
    pub attempts: SideAttempts<'a>,
}

/// Builds the scene of one side.
pub(super) struct SceneBuilder<'a> {
    pub run: &'a Run,
    pub judge: Judge<'a>,
    pub attempts: SideAttempts<'a>,
    pub condition: Option<Condition>,
    /// The side's recent requests, newest first, except that a write that has just been lost precedes them all.
    pub requests: Vec<RequestState>,
    /// The side's running nodes.
    pub running: NodeSet,
}

impl<'a> SceneBuilder<'a> {
    /// Builds the scene. If the user has `chosen` a request, that request is the topic.
    pub(super) fn build(self, chosen: Option<RequestState>) -> ChosenScene<'a> {
        let request = self.current_request();
        if let Some(record) = self.just_won(request).filter(|_| chosen.is_none()) {
            let topic = record
                .tally
                .request
                .map_or(Topic::Vote, |id| Topic::Request {
                    id,
                    is_counted: true,
                });
            let rival = self.attempts.rival(self.judge, record);
            let records = [record].into_iter().chain(rival).collect();
            return self.finish(topic, records, Some(record), true);
        }
        let vote = self.attempts.internal_vote();
        let (request, leading_vote) = match self.clicked_tally() {
            Some(record) => match record.tally.request {
                Some(id) => (
                    self.requests.iter().find(|it| it.id == id).or(request),
                    None,
                ),
                None => (request, Some(record)),
            },
            None => {
                let is_leading = |vote: &&TallyRecord| {
                    self.is_current_vote(vote, request)
                        && request.is_none_or(|it| self.gives_way(it, vote))
                };
                (request, vote.filter(is_leading))
            }
        };
        let (topic, main) = match (&chosen, leading_vote, request) {
            (Some(chosen), ..) => self.request_topic(chosen, None),
            (None, Some(vote), _) => (Topic::Vote, Some(vote)),
            (None, None, Some(request)) => self.request_topic(request, vote),
            (None, None, None) => (Topic::Cluster, None),
        };
        let rival = main.and_then(|main| self.attempts.rival(self.judge, main));
        let second = rival.or(vote.filter(|vote| self.attempts.is_under_way(vote)));
        let mut records: Vec<&TallyRecord> = main.into_iter().chain(second).collect();
        records.dedup_by(|a, b| std::ptr::eq(*a, *b));
        let deciding = records
            .into_iter()
            .map(|record| self.attempts.deciding_tally(record));
        let records = deciding.collect();
        self.finish(topic, records, main, false)
    }

    /// Assembles the scene. `main` is the attempt of the topic.
    fn finish(
        self,
        topic: Topic,
        records: Vec<&'a TallyRecord>,
        main: Option<&'a TallyRecord>,
        is_momentary: bool,
    ) -> ChosenScene<'a> {
        let election = records
            .first()
            .filter(|record| topic == Topic::Vote && record.tally.outcome == TallyOutcome::Elected);
        let winner = election.map(|record| record.tally.collector);
        let scene = Scene {
            topic,
            condition: self.condition,
            is_momentary,
            winner: winner.filter(|node| self.run.newest_leader_among(self.running) == Some(*node)),
        };
        ChosenScene {
            scene,
            records,
            request_attempt: main.filter(|record| record.tally.request == scene.request()),
            attempts: self.attempts,
        }
    }

    /// Returns the tally that reached its quorum in the last step, so that the stage can show it for a moment.
    ///
    /// For example, the promise that completes a quorum also starts the count of acceptances, which would hide the
    /// promises at once. Returns `None` for the commit of a request, which nothing follows, or if `request` has
    /// gone wrong.
    fn just_won(&self, request: Option<&RequestState>) -> Option<&'a TallyRecord> {
        let record = self.attempts.just_won(request.map(|request| request.id))?;
        let is_final =
            record.tally.request.is_some() && record.tally.outcome == TallyOutcome::Committed;
        let has_gone_wrong = request.is_some_and(|request| self.is_anomaly(request));
        (!is_final && !has_gone_wrong).then_some(record)
    }

    /// In manual mode, returns the tally that has changed last, unless there has been a request, a
    /// fault or a repair since, or the latest request has gone wrong.
    fn clicked_tally(&self) -> Option<&'a TallyRecord> {
        let record = self.attempts.latest().filter(|_| self.run.is_manual())?;
        let last_change = self.run.cursor().faults.last_change;
        let is_latest = last_change.is_none_or(|change| change.step < record.step)
            && self.requests.first().is_none_or(|request| {
                request.invoke_step < record.step && !self.is_anomaly(request)
            });
        is_latest.then_some(record)
    }

    /// Returns the topic for `request`, and the tally to show with it: its own, a program's call, or else
    /// `vote`, such as an election that it may be waiting for.
    fn request_topic(
        &self,
        request: &RequestState,
        vote: Option<&'a TallyRecord>,
    ) -> (Topic, Option<&'a TallyRecord>) {
        let count = self.attempts.of_request(request.id);
        let vote =
            vote.filter(|vote| vote.step > request.invoke_step || vote.tally.outcome.is_open());
        let id = request.id;
        let is_counted = count.is_some();
        let shown = count.or_else(|| self.program_call(request, vote)).or(vote);
        (Topic::Request { id, is_counted }, shown)
    }

    /// Returns the last call that a program has made for `request`, or else for one whose client is still waiting.
    /// A finished call that has led to no answer gives way to a later one, `latest`.
    fn program_call(
        &self,
        request: &RequestState,
        latest: Option<&TallyRecord>,
    ) -> Option<&'a TallyRecord> {
        let waiting = self.requests.iter().filter(|it| it.answered.is_none());
        [request].into_iter().chain(waiting).find_map(|request| {
            let call = self.attempts.last_call(request.id)?;
            let is_replaced = request.answered.is_none()
                && !call.tally.outcome.is_open()
                && latest.is_some_and(|latest| latest.opened_at > call.opened_at);
            (!is_replaced).then_some(call)
        })
    }

    /// Returns the request that shows the consequence of the last action, or `None` if no single request does.
    fn current_request(&self) -> Option<&RequestState> {
        let mut current = self.requests.iter().filter(|it| self.is_current(it));
        let latest = current.clone().next()?;
        let is_released = self.condition.is_some_and(|condition| {
            condition.cause.is_repair() && latest.invoke_step < condition.cause.step
        });
        if self.is_anomaly(latest) {
            Some(latest)
        } else if is_released && current.clone().count() > 1 {
            current.find(|it| is_unsettled(it) && !self.is_overwritten(it))
        } else if self.is_overwritten(latest) {
            current.find(|it| {
                it.write_fate() == Some(WriteFate::Committed) && !self.is_overwritten(it)
            })
        } else {
            Some(latest)
        }
    }

    /// Returns whether a write is committed, and a node on this side has a later one to its key.
    fn is_overwritten(&self, request: &RequestState) -> bool {
        let Some(own) = request
            .fate
            .filter(|write| write.fate == WriteFate::Committed)
        else {
            return false;
        };
        let is_on = |write: &RequestState, node| {
            // The store of a queue applies a write without keeping its entry.
            let is_applied = match write.command {
                Command::Write { key, value } => self.run.local_value(node, key) == Some(value),
                _ => false,
            };
            is_applied || write.fate.is_some_and(|fate| fate.holders.contains(node))
        };
        let mut others = self.run.recent_requests();
        others.any(|other| {
            other.command.key() == request.command.key()
                && other
                    .fate
                    .is_some_and(|write| write.position > own.position)
                && self.running.iter().any(|node| is_on(&other, node))
        })
    }

    /// Returns whether a request still shows the consequence of the last action.
    ///
    /// For example, a blocked write that a restart has released does, but a write that had committed before a crash
    /// does not.
    fn is_current(&self, request: &RequestState) -> bool {
        let Some(condition) = &self.condition else {
            // Without a condition to take its place, the last request outlasts a fault or repair,
            // unless an earlier one was still open then.
            let last_change = self.run.cursor().faults.last_change;
            let since = last_change.map(|change| change.step);
            let was_open = |request: &RequestState| {
                response_step(self.run, request).is_none_or(|step| Some(step) > since)
            };
            let is_last = self.run.requests().next_back().as_ref() == Some(request);
            return was_open(request)
                || is_last && !self.requests.iter().any(was_open)
                || self.is_anomaly(request);
        };
        let since = condition.cause.step;
        if request.invoke_step > since || self.is_anomaly(request) {
            return true;
        }
        let was_waiting = response_step(self.run, request).is_none_or(|step| step > since);
        if let Some(step) = effect_step(self.run, request) {
            // Votes that were cast before a fault can still commit a write, and its answer can still arrive.
            return step > since || was_waiting && !condition.cause.is_repair();
        }
        let is_discarded = request.write_fate() == Some(WriteFate::Discarded);
        let count = self.attempts.of_request(request.id);
        let had_ended = |count: &TallyRecord| count.step < since && !count.tally.outcome.is_open();
        if is_discarded && count.is_some_and(had_ended) {
            return false;
        }
        let is_active = request.answered.is_none()
            || count.is_some_and(|count| self.attempts.is_under_way(count));
        // A failure says nothing about a side that has been repaired since the request was made.
        let is_still_broken = condition.is_blocked() || !condition.cause.is_repair();
        (is_active && !is_discarded) || (was_waiting && is_still_broken)
    }

    /// Returns whether the side's latest request has gone wrong in a way that no repair undoes, as a lost write
    /// has. Such a request stays on the stage after a fault or repair.
    fn is_anomaly(&self, request: &RequestState) -> bool {
        if self.requests.first() != Some(request) {
            return false;
        }
        let count = self.attempts.of_request(request.id);
        let is_stale = || {
            let read = self
                .run
                .operation(request.id)
                .filter(|_| request.answered.is_some());
            read.is_some_and(|read| missed_command(self.run, read).is_some())
        };
        // The replicas of a stale read may have caught up since, so it gives way to a repair or to the violation.
        let is_outdated = self.condition.is_some_and(|condition| {
            let cause = condition.cause;
            if matches!(condition.state, SideState::Violated(_)) {
                cause.step > request.invoke_step
            } else {
                cause.is_repair()
                    && response_step(self.run, request).is_some_and(|step| step < cause.step)
            }
        });
        let has_conflict = count.is_some_and(|count| {
            let nearby = self.attempts.for_requests();
            self.judge.conflict(&count.tally, nearby).is_some()
        });
        request.write_fate() == Some(WriteFate::Lost)
            || has_conflict && !self.is_overwritten(request)
            || !is_outdated && is_stale()
    }

    fn is_current_vote(&self, vote: &TallyRecord, request: Option<&RequestState>) -> bool {
        let Some(condition) = &self.condition else {
            return true;
        };
        let tally = &vote.tally;
        let is_pre_vote = matches!(tally.subject, Subject::PreVote { .. });
        let is_harmless = self.judge.unchallenged_leader(tally).is_some()
            || condition.outlook.leader.is_some()
                && (is_pre_vote || self.attempts.has_failed(vote));
        // An election that cannot succeed is the point only if crashes have caused it, and have blocked no request.
        let is_point = vote.step > condition.cause.step
            && request.is_none()
            && self.run.cursor().world.network.is_healthy();
        let is_futile = condition.is_blocked() && !is_point;
        if tally.subject.is_election() && (is_futile || is_harmless) {
            return false;
        }
        // Once every fault is repaired, an election was only a step of the recovery.
        let is_outcome = !matches!(condition.state, SideState::Recovered(_))
            || matches!(tally.subject.command(), Some(Command::Reconfigure { .. }));
        self.attempts.is_under_way(vote) || (vote.step > condition.cause.step && is_outcome)
    }

    /// Returns whether a side should stop showing `request`, and show `vote`, which no client asked for,
    /// instead.
    ///
    /// For example, a write has committed, and an election begins afterward. A pre-vote is too routine for that.
    fn gives_way(&self, request: &RequestState, vote: &TallyRecord) -> bool {
        let end = match self.attempts.of_request(request.id) {
            Some(count) => (!count.tally.outcome.is_open()).then_some(count.step),
            None => response_step(self.run, request),
        };
        let is_routine = matches!(
            vote.tally.subject,
            Subject::PreVote { .. } | Subject::Replies { .. }
        );
        end.is_some_and(|end| end < vote.step) && !is_routine && !self.is_anomaly(request)
    }
}

fn is_unsettled(request: &RequestState) -> bool {
    request.answered.is_none() || request.write_fate() == Some(WriteFate::Pending)
}
