//! Finds the moment at which a what-if stops, and says what has become of its requests by then.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{RequestId, Response};
use quorate_protocol_api::{PropertyId, Protocol as _};
use quorate_run::probe::{Diagnosis, diagnose};
use quorate_run::tallies::Tallies;
use quorate_run::{PropertyState, PropertyStatus, RequestState, Run, describe_action};
use quorate_sim::action::{Action, TimedAction};

use super::MAX_EVENTS;
use super::leadership::Leadership;
use crate::outcome::{Judge, Livelock, Reason, RequestOutcome, Severity};
use crate::spotlight::UserChoice;
use crate::stage::{ClusterView, cluster_view, cluster_view_showing, in_flight_messages};
use crate::status::{Status, StatusLine, status};

/// How long an outcome is awaited. That is enough for a client to try other nodes.
const MAX_WAIT: Micros = Micros::from_millis(30_000);
/// How long a cluster without election timers gets to react to a fault or a repair.
const DEFAULT_REACTION_TIME: Micros = Micros::from_millis(2_000);
/// A longer election timeout is there to prevent elections, and is awaited only if the status calls for one.
const MAX_REACTION_TIME: Micros = Micros::from_millis(3_000);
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

/// Returns the first moment after `start` at which the cluster has had time to react to the last fault or repair,
/// and the status is [settled](Status::is_settled). So are the requests of the audience's question and those
/// among the presenter's actions, which are `performed`. There are no such actions if only a rule was switched.
pub fn find_ending(run: &Run, performed: &[TimedAction], start: Micros) -> Ending {
    let mut run = run.copy_to_cursor();
    let leadership = performed.first().map(|first| {
        run.seek_to_time(first.at);
        run.advance_bounded(first.at);
        Leadership::at_cursor(&run)
    });
    run.seek_to_time(start);
    run.advance_bounded(start);
    let (at, no_outcome) = play_out(&mut run, performed, start);
    run.seek_to_time(at);
    run.advance_bounded(at);
    let state = State::new(&run, performed, Some(&diagnose(&run)));
    let has_ended = |request: &&RequestOutcome| has_ended_before(&run, request, performed.first());
    let (earlier, later): (Vec<_>, Vec<_>) = state.requests.iter().partition(has_ended);
    let reports = earlier
        .into_iter()
        .filter_map(|it| state.status.report_on(it));
    let mut lines = Vec::from_iter(reports.map(|line| msg!("what_if.earlier", line = line)));
    lines.extend(describe_script(&run, performed));
    lines.extend(leadership.and_then(|before| before.describe_change(&run, &state.status)));
    let mut is_undecided = no_outcome.is_some();
    for request in later {
        if request.reason == Some(Reason::Overwritten) {
            let (client, command) = (request.id.client, request.command);
            lines.push(msg!(
                "what_if.overwritten",
                client = client,
                command = command
            ));
            // This line says all there is to say about a status that waits for the request.
            is_undecided &= state
                .status
                .lines
                .iter()
                .all(|line| line.request().is_none_or(|it| it.id != request.id));
        } else {
            lines.extend(state.status.report_on(request));
        }
    }
    lines.extend(describe_guarantees(&run, performed.last()));
    lines.extend(no_outcome.filter(|_| is_undecided));
    Ending {
        at,
        request: state.shown,
        lines,
    }
}

/// Returns a line about the script's crashes, partitions and repairs that have followed the presenter's first action.
/// It omits those that have changed nothing.
fn describe_script(run: &Run, performed: &[TimedAction]) -> Option<LocalizedMsg> {
    use Action::{HealAll, Isolate, Kill, Partition, Restart};
    let acted_at = performed.first()?.at;
    let effects = run.trace().faults.during(0..run.position().step);
    let scripted = effects.iter().filter(|it| {
        let is_visible = matches!(
            it.action,
            Kill(_) | Restart(_) | Partition(_) | Isolate(_) | HealAll
        );
        is_visible && it.at > acted_at && performed.iter().all(|own| own.at != it.at)
    });
    let names = scripted.map(|it| describe_action(&it.action));
    let changes =
        names.reduce(|first, second| msg!("what_if.list", first = first, second = second))?;
    Some(msg!("what_if.scripted", changes = changes))
}

/// Returns whether a request already had its present result before `action`.
fn has_ended_before(run: &Run, request: &RequestOutcome, action: Option<&TimedAction>) -> bool {
    let answer = run.request(request.id).and_then(|it| it.answered);
    request.progress.severity() != Severity::Violation
        && answer.zip(action).is_some_and(|((at, response), action)| {
            at <= action.at && response != Response::Indeterminate
        })
}

/// Returns the status in a what-if whose last action so far is `last`. If that is a request, its outcome takes the
/// place of an earlier violation.
pub fn what_if_status(
    run: &Run,
    cluster: &ClusterView,
    properties: &[PropertyState],
    last: Option<&TimedAction>,
) -> Status {
    let request = last.filter(|last| last.action.as_request().is_some());
    let mut properties = properties.to_vec();
    properties.retain(|state| !is_violated_before(state, request));
    let mut status = status(run, cluster, &properties);
    for line in status.lines.iter_mut().filter(|_| last.is_some()) {
        if let StatusLine::Violated { state, is_earlier } = line {
            *is_earlier &= !still_disagree(state, cluster);
        }
    }
    status
}

fn is_violated_before(state: &PropertyState, action: Option<&TimedAction>) -> bool {
    state
        .violated_at
        .zip(action)
        .is_some_and(|(it, action)| it.at <= action.at)
}

/// Returns whether `violated` is agreement, and the running nodes have different values.
fn still_disagree(violated: &PropertyState, cluster: &ClusterView) -> bool {
    let running = cluster.running_nodes().iter();
    let mut values = running.filter_map(|node| cluster.nodes[node.index()].labels.value.as_ref());
    let first = values.next();
    violated.property.id == PropertyId::Agreement && values.any(|value| Some(value) != first)
}

/// Returns a line about a violation from before the presenter's `last` action, or about a broken rule that has done
/// no harm.
fn describe_guarantees(run: &Run, last: Option<&TimedAction>) -> Option<LocalizedMsg> {
    let mut properties = run.properties().into_iter();
    let violated = properties
        .find(|state| state.status == PropertyStatus::Violated && state.property.is_invariant());
    let Some(state) = violated else {
        return last.is_none().then(|| msg!("what_if.no_violation"));
    };
    let property = state.property.name;
    is_violated_before(&state, last).then(|| {
        if still_disagree(&state, &cluster_view(run)) {
            msg!("what_if.still_disagree", property = property)
        } else {
            msg!("what_if.violated_before", property = property)
        }
    })
}

/// Returns how long the cluster may take to notice a fault or a repair.
pub(super) fn reaction_time(run: &Run) -> Micros {
    let timeout = run.max_election_timeout();
    timeout.map_or(DEFAULT_REACTION_TIME, |timeout| {
        timeout.min(MAX_REACTION_TIME)
    })
}

/// Returns the time of the next check of the status, counted like `waited` from the start of the wait.
pub(super) fn next_poll(waited: Micros) -> Micros {
    Micros(waited.0 + MIN_POLL_INTERVAL.0 + waited.0 / POLL_SHARE)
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
        return (at, performed.first().map(|_| msg!("what_if.manual")));
    }
    let last_fault = run.trace().faults.during(0..run.position().step).last();
    let reacted_at = last_fault.map_or(start, |it| it.at.saturating_add(reaction_time(run)));
    let acted_at = performed.last().map_or(start, |last| last.at);
    let last_step = run.position().step + MAX_EVENTS / u64::from(run.protocol().size());
    let (mut waited, mut next_probe) = (Micros::ZERO, AFTERMATH);
    // The lines that are not settled, and the time since which the run has had them.
    let (mut open_lines, mut since) = (Vec::new(), start);
    while waited < MAX_WAIT && run.position().step < last_step {
        waited = MAX_WAIT.min(next_poll(waited));
        if !run.advance_bounded(start.saturating_add(waited)) {
            break;
        }
        if let Some(livelock) = Livelock::since(run, acted_at) {
            let notice = msg!("what_if.livelock", nodes = livelock.proposers);
            return (livelock.rounds[SHOWN_ROUNDS - 1], Some(notice));
        }
        let at = run.position().at;
        if at < reacted_at {
            since = at;
            continue;
        }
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
        let changed_at = performed.first().map(|first| first.at);
        let was_open =
            |request: &RequestState| request.answered.is_none_or(|(at, _)| Some(at) > changed_at);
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
            (
                request,
                what_if_status(run, &cluster, &run.properties(), performed.last()),
            )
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

pub(super) fn is_quiet(run: &Run) -> bool {
    let mut in_flight = Vec::new();
    in_flight_messages(run, &mut in_flight);
    in_flight.iter().all(|message| message.background)
}
