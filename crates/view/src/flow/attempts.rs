//! Pairs the tallies and requests of the spotlight into the attempts of one side.

use quorate_core::i18n::TextKey;
use quorate_core::op::{RequestId, Response};
use quorate_protocol_api::tally::{Outcome, Subject, Tally};
use quorate_protocol_api::view_model::Counting;
use quorate_run::prospect::{Obstacle, Prospect};
use quorate_run::{RequestState, Run};

use super::AttemptId;
use super::traffic::{ClientTraffic, VoteTraffic};
use crate::spotlight::{Caveat, DiscardCause, Progress, ShownTally, Spotlight, Topic};

/// A vote, a request, or both.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Attempt {
    pub id: AttemptId,
    /// `None` if no node has counted anything for the request.
    pub vote: Option<(ShownTally, VoteTraffic)>,
    /// The request that the vote is for, or that waits for it.
    pub request: Option<Request>,
    /// It is an election that follows an earlier one, or a request that its client has sent again.
    pub is_recovery: bool,
}

#[derive(Clone, PartialEq, Debug)]
pub(super) struct Request {
    pub state: RequestState,
    pub traffic: ClientTraffic,
    /// It gets no further without a repair, and is no longer on its way to a node.
    pub is_stuck: bool,
    pub lacks_leader: bool,
    pub is_stale_read: bool,
    /// An election was won between the request and the start of its count.
    pub has_outlasted_election: bool,
    /// The protocol's reason for telling the client that the request has failed.
    pub refusal: Option<TextKey>,
}

/// The attempts of one side, in the order of their outcomes.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct SideAttempts {
    pub all: Vec<Attempt>,
    /// The index of the one that is shown, unless the user chooses another.
    main: Option<usize>,
}

impl SideAttempts {
    pub(super) fn new(
        run: &Run,
        spotlight: &Spotlight,
        side: usize,
        counting: Counting,
    ) -> SideAttempts {
        let topic = spotlight.scenes[side].topic;
        let mut uncounted = match topic {
            Topic::Request {
                id,
                is_counted: false,
            } => run.request(id),
            _ => None,
        };
        let mut all: Vec<Attempt> = Vec::new();
        for shown in spotlight.tallies.iter().filter(|shown| shown.side == side) {
            let traffic = VoteTraffic::new(run, shown, counting);
            let state = match shown.tally.request {
                Some(id) => run.request(id),
                None => uncounted.take_if(|request| waits_for(run, request, shown, &traffic)),
            };
            // What happens to a request is independent of the election that it waits for.
            let counted =
                (!shown.tally.subject.is_election()).then_some((traffic.first_step, shown.step));
            let request = state.map(|state| Request::new(run, spotlight, state, counted));
            all.push(Attempt::new(run, Some((shown.clone(), traffic)), request));
        }
        let request = uncounted.map(|state| Request::new(run, spotlight, state, None));
        all.extend(request.map(|request| Attempt::new(run, None, Some(request))));
        let main = all.iter().position(|attempt| match topic {
            Topic::Cluster => false,
            Topic::Request {
                id,
                is_counted: false,
            } => attempt
                .request
                .as_ref()
                .is_some_and(|request| request.state.id == id),
            Topic::Request { .. } | Topic::Vote => {
                attempt.tally().is_some_and(|shown| shown.priority == 0)
            }
        });
        SideAttempts { all, main }
    }

    pub(super) fn main(&self) -> Option<&Attempt> {
        self.all.get(self.main?)
    }

    pub(super) fn get(&self, id: AttemptId) -> Option<&Attempt> {
        self.all.iter().find(|attempt| attempt.id == id)
    }
}

impl Attempt {
    fn new(
        run: &Run,
        vote: Option<(ShownTally, VoteTraffic)>,
        request: Option<Request>,
    ) -> Attempt {
        let tally = vote.as_ref().map(|(shown, _)| &shown.tally);
        let internal = tally.filter(|tally| tally.request.is_none());
        let request_id = request.as_ref().map(|request| request.state.id);
        let is_resent = request_id.is_some_and(|id| {
            let client = &run.cursor().world.clients[id.client.index()].client;
            client
                .pending
                .is_some_and(|pending| pending.id == id && pending.attempts > 1)
        });
        let is_failover = |tally: &Tally| {
            tally.subject.is_election() && tally.subject.term() > 1 && tally.outcome.is_open()
        };
        Attempt {
            id: AttemptId {
                request: request_id.filter(|_| internal.is_none()),
                vote: internal.map(|tally| (tally.collector, tally.subject)),
            },
            is_recovery: is_resent || tally.is_some_and(is_failover),
            vote,
            request,
        }
    }

    pub(super) fn tally(&self) -> Option<&ShownTally> {
        self.vote.as_ref().map(|(shown, _)| shown)
    }
}

impl Request {
    pub(super) fn has_timed_out(&self) -> bool {
        self.traffic.response.is_none() && self.state.answered.is_some()
    }

    /// Returns whether a node has sent its reply, or the client has stopped waiting for one.
    pub(super) fn is_over(&self) -> bool {
        self.traffic.response.is_some() || self.state.answered.is_some()
    }

    /// `counted` are the steps of the first and the last change to the request's tally.
    fn new(
        run: &Run,
        spotlight: &Spotlight,
        state: RequestState,
        counted: Option<(u64, u64)>,
    ) -> Request {
        let account = spotlight.account(state.id);
        let prospect = account.map(|account| &account.prospect);
        Request {
            state,
            traffic: ClientTraffic::new(run, &state, counted),
            is_stuck: prospect.is_some_and(Prospect::is_stuck) && !is_on_first_trip(run, state.id),
            lacks_leader: prospect.and_then(Prospect::obstacle) == Some(&Obstacle::NoLeader),
            has_outlasted_election: counted.is_some_and(|(first_step, _)| {
                let mut attempts = run
                    .trace()
                    .tallies
                    .attempts_since(state.invoke_step, first_step + 1);
                attempts.any(|record| record.tally.outcome == Outcome::Elected)
            }),
            is_stale_read: account
                .is_some_and(|account| matches!(account.caveat, Some(Caveat::Stale(_)))),
            refusal: account.and_then(|account| match account.progress {
                Progress::Discarded {
                    cause: DiscardCause::Refused(reason),
                    ..
                } => Some(reason),
                _ => None,
            }),
        }
    }
}

/// Returns whether the first message of a request is in flight. Until it arrives, the chart must not
/// anticipate what becomes of it.
fn is_on_first_trip(run: &Run, id: RequestId) -> bool {
    let pending = run.cursor().world.clients[id.client.index()].client.pending;
    pending.is_some_and(|pending| pending.attempts == 1) && run.is_request_in_flight(id)
}

/// Returns whether a request depends on a vote that does not name it: an election, or a call that
/// a program has made while handling the request.
fn waits_for(run: &Run, request: &RequestState, shown: &ShownTally, traffic: &VoteTraffic) -> bool {
    let tally = &shown.tally;
    if let Subject::Replies { .. } = tally.subject {
        let counted = Some((traffic.first_step, shown.step));
        let contacted = ClientTraffic::new(run, request, counted).contacted;
        let was_open = request
            .answered
            .is_none_or(|(at, _)| at >= traffic.started_at);
        return traffic.first_step > request.invoke_step
            && was_open
            && contacted == Some(tally.collector);
    }
    let has_succeeded = request.answered.is_some_and(|(_, response)| {
        matches!(response, Response::Done { .. } | Response::Swapped { .. })
    });
    let is_later = request.answered.is_none() && shown.step > request.invoke_step;
    tally.subject.is_election() && !has_succeeded && (is_later || !tally.outcome.is_success())
}
