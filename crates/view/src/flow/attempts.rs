//! Pairs the tallies and requests of the spotlight into the attempts of one side.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::op::{RequestId, Response};
use quorate_protocol_api::tally::{Subject, Tally};
use quorate_protocol_api::view_model::Counting;
use quorate_run::prospect::{Obstacle, Prospect};
use quorate_run::{RequestState, Run};

use super::AttemptId;
use super::traffic::{ClientTraffic, VoteTraffic, first_proposer};
use crate::Side;
use crate::spotlight::{DiscardCause, Progress, ShownTally, Spotlight, Verdict};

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
    /// Returns the attempts of each side.
    pub(super) fn of_all(
        run: &Run,
        spotlight: &Spotlight,
        sides: &[Side],
        counting: Counting,
    ) -> Vec<SideAttempts> {
        let uncounted = uncounted_requests(run, spotlight);
        let of_side = |(index, side): (usize, &Side)| {
            let here = uncounted.iter().filter(|(_, place)| side.contains(*place));
            let latest = here
                .map(|(request, _)| *request)
                .max_by_key(|request| request.invoke_step);
            SideAttempts::new(run, spotlight, index, side.nodes, latest, counting)
        };
        sides.iter().enumerate().map(of_side).collect()
    }

    /// `uncounted` is the side's latest request that has no tally.
    fn new(
        run: &Run,
        spotlight: &Spotlight,
        index: usize,
        nodes: NodeSet,
        mut uncounted: Option<RequestState>,
        counting: Counting,
    ) -> SideAttempts {
        let tallies = spotlight.tallies.iter().filter(|shown| shown.side == index);
        let mut all: Vec<Attempt> = Vec::new();
        for shown in tallies {
            let at_primary =
                (counting == Counting::EveryNode).then(|| count_at_primary(run, shown, nodes));
            let at_primary = at_primary.flatten();
            let shown = at_primary.as_ref().unwrap_or(shown);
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
        let main = main_attempt(&all);
        // A request without a count is not worth a chip.
        if main.is_some_and(|main| main + 1 < all.len()) {
            all.retain(|attempt| attempt.vote.is_some());
        }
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
        let mut accounts = spotlight.requests.iter();
        let account = accounts.find(|account| account.state.id == state.id);
        let prospect = account.map(|account| &account.prospect);
        Request {
            state,
            traffic: ClientTraffic::new(run, &state, counted),
            is_stuck: prospect.is_some_and(Prospect::is_stuck) && !is_on_first_trip(run, state.id),
            lacks_leader: prospect.and_then(Prospect::obstacle) == Some(&Obstacle::NoLeader),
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

/// Returns a request's count at the leader, or else at the node that first proposed it. Returns
/// `None` if neither is an honest node on this side that has counted.
fn count_at_primary(run: &Run, shown: &ShownTally, side: NodeSet) -> Option<ShownTally> {
    let request = run.request(shown.tally.request?)?;
    let primaries = [run.newest_leader(), first_proposer(run, &request)];
    let primaries = primaries.into_iter().flatten();
    primaries
        .filter(|node| side.contains(*node))
        .find_map(|node| shown.handed_to(run, node))
}

/// Returns whether the first message of a request is in flight. Until it arrives, the chart must not
/// anticipate what becomes of it.
fn is_on_first_trip(run: &Run, id: RequestId) -> bool {
    let pending = run.cursor().world.clients[id.client.index()].client.pending;
    pending.is_some_and(|pending| pending.attempts == 1) && run.is_request_in_flight(id)
}

/// Returns the requests for which no honest node has counted anything, each with the place where it
/// is handled. The spotlight leaves out a successful read, which is shown until the next request.
fn uncounted_requests(run: &Run, spotlight: &Spotlight) -> Vec<(RequestState, Endpoint)> {
    let in_focus = spotlight.requests.iter().map(|account| account.state);
    let is_honest = |node: NodeId| !run.cursor().world.nodes[node.index()].is_byzantine();
    let is_uncounted = |request: &RequestState| {
        let is_shown = |shown: &ShownTally| shown.tally.request == Some(request.id);
        !spotlight.tallies.iter().any(is_shown)
            && run
                .tally_for(request.id)
                .is_none_or(|view| !is_honest(view.tally.collector))
    };
    let with_place = |request: RequestState| {
        let node = run.handling_node(&request);
        (
            request,
            node.map_or(request.id.client.into(), Endpoint::from),
        )
    };
    let candidates = in_focus.chain(run.requests().next_back());
    candidates.filter(is_uncounted).map(with_place).collect()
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

/// Returns the index of the spotlight's most important tally, unless that is over and something has
/// happened since: a request that has no count of its own, or an election.
fn main_attempt(all: &[Attempt]) -> Option<usize> {
    let tallies = all.iter().enumerate();
    let tallies = tallies.filter_map(|(index, attempt)| Some((index, attempt.tally()?)));
    let Some((first, leading)) = tallies.min_by_key(|(_, shown)| shown.priority) else {
        return all.len().checked_sub(1);
    };
    let latest_request = |attempt: &Attempt| {
        attempt
            .request
            .as_ref()
            .map(|request| request.state.invoke_step)
    };
    let replaces_leading = |attempt: &Attempt| match (attempt.tally(), &attempt.request) {
        (Some(shown), _) if shown.tally.request.is_some() => false,
        (_, Some(request)) if all[first].request.is_some() => {
            latest_request(&all[first]) < Some(request.state.invoke_step)
        }
        (_, Some(request)) => request
            .state
            .answered
            .is_none_or(|(at, _)| at >= leading.since),
        (Some(shown), None) => {
            let is_contest = shown.tally.subject.is_election()
                && !matches!(shown.tally.subject, Subject::PreVote { .. })
                && !matches!(shown.verdict, Verdict::Unsupported { .. });
            let is_past = leading.tally.request.is_some()
                && leading.is_finished()
                && leading.verdict != Verdict::Lost;
            is_contest && is_past && shown.step > leading.step
        }
        (None, None) => false,
    };
    all.iter().rposition(replaces_leading).or(Some(first))
}
