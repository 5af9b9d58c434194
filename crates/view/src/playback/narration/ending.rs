//! Finds the moment at which playback should stop to show the outcome of a run, if no author has chosen one.

use quorate_core::ids::Micros;
use quorate_core::op::RequestId;
use quorate_protocol_api::Protocol as _;
use quorate_run::probe::{Diagnosis, diagnose};
use quorate_run::{Run, open};
use quorate_sim::scenario::Scenario;

use super::MAX_EVENTS;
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

/// The moment at which playback stops, because the run has an outcome or is not going to have one soon.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Ending {
    pub at: Micros,
    /// The request to show, if the status would otherwise describe only the cluster.
    pub request: Option<RequestId>,
    /// If there is no outcome, the time for which one was awaited.
    pub waited_in_vain: Option<Micros>,
}

/// Returns the first moment after `start` at which the status is [settled](Status::is_settled). If there is none,
/// the run ends when its status has stopped changing.
///
/// `changed_at` selects the request that the ending may show: the last one that had no answer by that time.
pub fn find_ending(scenario: &Scenario, changed_at: Micros, start: Micros) -> Option<Ending> {
    let mut run = open(scenario).ok()?;
    let max_events = MAX_EVENTS / u64::from(run.protocol().size());
    let (mut waited, mut next_probe) = (Micros::ZERO, AFTERMATH);
    // The lines that are not settled, and the time since which the status has had them.
    let (mut open_lines, mut since) = (Vec::new(), start);
    while waited < MAX_WAIT && run.position().step < max_events {
        waited = MAX_WAIT.min(Micros(
            waited.0 + MIN_POLL_INTERVAL.0 + waited.0 / POLL_SHARE,
        ));
        if !run.advance_bounded(start.saturating_add(waited)) {
            break;
        }
        let at = run.position().at;
        let (_, mut status) = look(&run, changed_at, None);
        let is_due =
            is_quiet(&run) || open_lines.is_empty() && at >= since.saturating_add(AFTERMATH);
        // The probe is slow. It confirms an ending, and now and then looks for an obstacle that only it can find.
        if status.is_settled() && is_due || waited >= next_probe {
            next_probe = next_probe.max(waited.saturating_add(waited));
            let (request, probed) = look(&run, changed_at, Some(&diagnose(&run)));
            if probed.is_settled() {
                return Some(Ending {
                    at,
                    request,
                    waited_in_vain: None,
                });
            }
            status = probed;
        }
        if status.is_settled() {
            status.lines.clear();
        }
        if status.lines != open_lines {
            (open_lines, since) = (status.lines, at);
        }
    }
    Some(Ending {
        at: since.saturating_add(AFTERMATH),
        request: look(&run, changed_at, None).0,
        waited_in_vain: Some(run.position().at.saturating_sub(start)),
    })
}

/// Returns the status. If it is settled and describes only the cluster, returns instead the last request that
/// had no answer by `changed_at`, with the status that shows that request.
fn look(
    run: &Run,
    changed_at: Micros,
    diagnosis: Option<&Diagnosis>,
) -> (Option<RequestId>, Status) {
    let showing = |request| {
        let choice = UserChoice {
            request,
            ..UserChoice::default()
        };
        status(
            run,
            &cluster_view_showing(run, diagnosis, choice),
            &run.properties(),
        )
    };
    let usual = showing(None);
    let is_about_cluster = |line: &StatusLine| matches!(line, StatusLine::Condition(_));
    let in_question = run
        .requests()
        .rfind(|request| request.answered.is_none_or(|(at, _)| at > changed_at));
    match in_question.filter(|_| usual.is_settled() && usual.lines.iter().all(is_about_cluster)) {
        Some(request) => (Some(request.id), showing(Some(request.id))),
        None => (None, usual),
    }
}

fn is_quiet(run: &Run) -> bool {
    let mut in_flight = Vec::new();
    in_flight_messages(run, &mut in_flight);
    in_flight.iter().all(|message| message.background)
}
