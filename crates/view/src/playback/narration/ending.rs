//! Finds the moment at which a what-if stops, and says what has become of its requests by then.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::RequestId;
use quorate_protocol_api::Protocol as _;
use quorate_run::probe::{Diagnosis, diagnose};
use quorate_run::tallies::Tallies;
use quorate_run::{RequestState, Run};
use quorate_sim::action::TimedAction;

use super::MAX_EVENTS;
use crate::outcome::{Judge, Livelock, RequestOutcome};
use crate::spotlight::UserChoice;
use crate::stage::{cluster_view_showing, in_flight_messages};
use crate::status::{Status, StatusLine, status};

/// How long an outcome is awaited. That is enough for a client to try other nodes.
const MAX_WAIT: Micros = Micros::from_millis(30_000);
/// How long playback goes on after the status has stopped changing. A limit is needed because retries never
/// end.
const AFTERMATH: Micros = Micros::from_millis(400);
const MIN_POLL_INTERVAL: Micros = Micros::from_millis(20);
/// The interval between two checks of the status is `MIN_POLL_INTERVAL` plus the time waited so far divided
/// by this.
const POLL_SHARE: u64 = 20;
/// The number of the script's requests that an ending awaits and reports.
const MAX_SCRIPTED_REQUESTS: usize = 3;
/// The number of rounds of a livelock that are played.
const SHOWN_ROUNDS: usize = 4;

/// The moment at which playback stops, because the run has an outcome or is not going to have one soon.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Ending {
    pub at: Micros,
    /// The request to put on the stage.
    pub request: Option<RequestId>,
    /// A line for each request, and one that says why there is no outcome, if there is none. They may have
    /// bold text.
    pub lines: Vec<LocalizedMsg>,
}

/// Returns the first moment after `start` at which the status is [settled](Status::is_settled), and so are the
/// requests of the audience's question and those among the presenter's actions, which are `performed`.
pub fn find_ending(run: &Run, performed: &[TimedAction], start: Micros) -> Ending {
    let mut run = run.copy_to_cursor();
    run.seek_to_time(start);
    run.advance_bounded(start);
    let (at, no_outcome) = play_out(&mut run, performed, start);
    run.seek_to_time(at);
    run.advance_bounded(at);
    let state = State::new(&run, performed, Some(&diagnose(&run)));
    let requests = state.requests.iter();
    let lines = requests.filter_map(|request| state.status.report_on(request));
    Ending {
        at,
        request: state.shown,
        lines: lines.chain(no_outcome).collect(),
    }
}

/// Returns the time of the ending, and why there is no outcome, if there is none. Unless that is a livelock,
/// the run then ends when its status has stopped changing.
fn play_out(
    run: &mut Run,
    performed: &[TimedAction],
    start: Micros,
) -> (Micros, Option<LocalizedMsg>) {
    if run.is_manual() {
        let at = start.saturating_add(AFTERMATH);
        return (at, Some(msg!("what_if.manual")));
    }
    let acted_at = performed.last().map_or(start, |last| last.at);
    let last_step = run.position().step + MAX_EVENTS / u64::from(run.protocol().size());
    let (mut waited, mut next_probe) = (Micros::ZERO, AFTERMATH);
    // The lines that are not settled, and the time since which the run has had them.
    let (mut open_lines, mut since) = (Vec::new(), start);
    while waited < MAX_WAIT && run.position().step < last_step {
        waited = MAX_WAIT.min(Micros(
            waited.0 + MIN_POLL_INTERVAL.0 + waited.0 / POLL_SHARE,
        ));
        if !run.advance_bounded(start.saturating_add(waited)) {
            break;
        }
        if let Some(livelock) = Livelock::since(run, acted_at) {
            let notice = msg!("what_if.livelock", nodes = livelock.proposers);
            return (livelock.rounds[SHOWN_ROUNDS - 1], Some(notice));
        }
        let at = run.position().at;
        let mut lines = State::new(run, performed, None).open_lines();
        let is_due =
            is_quiet(run) || open_lines.is_empty() && at >= since.saturating_add(AFTERMATH);
        // The probe is slow. It confirms an ending, and now and then looks for an obstacle that only it can find.
        if lines.is_empty() && is_due || waited >= next_probe {
            next_probe = next_probe.max(waited.saturating_add(waited));
            lines = State::new(run, performed, Some(&diagnose(run))).open_lines();
            if lines.is_empty() && !has_queued_request(run) {
                return (at, None);
            }
        }
        if lines != open_lines {
            (open_lines, since) = (lines, at);
        }
    }
    let time = run.position().at.saturating_sub(start);
    // A request that is not on the stage has a line that says what it waits for.
    let is_undecided = !State::new(run, performed, None).status.is_settled();
    let notice = is_undecided.then(|| msg!("what_if.undecided", time = time));
    (since.saturating_add(AFTERMATH), notice)
}

/// What the screen would show if the what-if ended at the cursor.
struct State {
    /// The presenter's last request or, if the status would describe only the cluster, the last one that had
    /// no answer when they first acted.
    shown: Option<RequestId>,
    status: Status,
    /// The requests of the question, and then those of the presenter.
    requests: Vec<RequestOutcome>,
}

impl State {
    fn new(run: &Run, performed: &[TimedAction], diagnosis: Option<&Diagnosis>) -> State {
        let is_own = |request: &RequestState| {
            let earlier = performed.iter().filter(|it| it.at <= request.invoked_at);
            let mut sent = earlier.filter_map(|it| it.action.as_request());
            sent.any(|(client, _, command)| {
                (client, command) == (request.id.client, request.command)
            })
        };
        let was_open = |request: &RequestState| {
            let changed_at = performed.first().map(|first| first.at);
            request.answered.is_none_or(|(at, _)| Some(at) > changed_at)
        };
        let recent = run.recent_requests().filter(|_| !run.is_under_load());
        let (own, mut scripted): (Vec<_>, Vec<_>) = recent.partition(is_own);
        // A question may be about a request that has been answered, such as a write whose only copy is at risk.
        let last_sent = scripted.first().map(|last| last.invoked_at);
        scripted.retain(|request| was_open(request) || Some(request.invoked_at) == last_sent);
        scripted.truncate(MAX_SCRIPTED_REQUESTS);

        let showing = |request| {
            let choice = UserChoice {
                request,
                ..UserChoice::default()
            };
            let cluster = cluster_view_showing(run, diagnosis, choice);
            (request, status(run, &cluster, &run.properties()))
        };
        let (mut shown, mut status) = showing(own.first().map(|request| request.id));
        let is_about_cluster = |line: &StatusLine| matches!(line, StatusLine::Condition(_));
        if status.is_settled()
            && status.lines.iter().all(is_about_cluster)
            && let Some(request) = scripted.iter().find(|request| was_open(request))
        {
            (shown, status) = showing(Some(request.id));
        }
        let tallies = Tallies::new(run);
        let judge = Judge::new(&tallies, diagnosis);
        let requests = own.into_iter().chain(scripted).rev();
        State {
            shown,
            status,
            requests: requests.map(|it| judge.request(it, None)).collect(),
        }
    }

    /// Returns the lines about what is still in progress.
    fn open_lines(self) -> Vec<StatusLine> {
        let requests = self.requests.into_iter().map(StatusLine::Request);
        let lines = self.status.lines.into_iter().chain(requests);
        lines.filter(|line| !line.is_settled()).collect()
    }
}

/// Returns whether a request has yet to be sent, because its client is waiting for an earlier one.
fn has_queued_request(run: &Run) -> bool {
    let mut clients = run.cursor().world.clients.iter();
    !run.is_under_load() && clients.any(|state| !state.client.queued.is_empty())
}

fn is_quiet(run: &Run) -> bool {
    let mut in_flight = Vec::new();
    in_flight_messages(run, &mut in_flight);
    in_flight.iter().all(|message| message.background)
}
