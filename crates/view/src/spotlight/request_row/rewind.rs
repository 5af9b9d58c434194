//! Finds the moment that shows the outcome of a request.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::ProtocolEvent;
use quorate_run::record::MarkerEvent;
use quorate_run::{RequestState, Run};
use quorate_sim::observer::SimEvent;

use crate::facts::messages::message_kind;
use crate::outcome::order::{later_fate_step, response_step, settling_step};

/// Rewinds to the moment at which the outcome of a request had reached its client and the reachable nodes,
/// but not past the next action. Does nothing if the request is pending.
///
/// Fails without moving the cursor if that part of the run has been discarded.
pub fn rewind_to_outcome(run: &mut Run, request: &RequestState) -> Result<(), LocalizedMsg> {
    let Some(mut settled) = settling_step(run, request) else {
        return Ok(());
    };
    if settled < run.earliest_position().step {
        return Err(msg!("rejected.history_evicted"));
    }
    let present = run.position();
    run.seek_to_step(settled);
    // A write can be discarded or lost long after its client was answered.
    settled = settled.max(later_fate_step(run, request).unwrap_or(0));
    let is_action = |step: &u64| {
        let event = run.trace().event(*step);
        event.is_some_and(|event| matches!(event.kind, SimEvent::Action(_)))
    };
    let limit = (settled..present.step)
        .find(is_action)
        .unwrap_or(present.step);
    match last_consequence(run, request, limit) {
        Some(step) if step < limit => run.seek_to_step(settled.max(step + 1)),
        _ => run.seek_to_step(limit),
    }
    if run.position().step == present.step {
        run.seek_to_position(present);
    }
    Ok(())
}

/// Returns the step by which the client had its answer, every node that learns of the decision before
/// `limit` had done so, and the messages then in flight had arrived. Returns `None` if that is still to come.
fn last_consequence(run: &Run, request: &RequestState, limit: u64) -> Option<u64> {
    let trace = run.trace();
    let last_decision = trace.markers.iter().rfind(|marker| {
        marker.step < limit
            && matches!(marker.event, MarkerEvent::Protocol(_, ProtocolEvent::Decided { log_command, .. })
                if log_command.request == Some(request.id))
    });
    let known = response_step(run, request)?.max(last_decision.map_or(0, |marker| marker.step));
    trace
        .messages_between(request.invoked_at, trace.event(known)?.at)
        .map(|(_, message)| message)
        .filter(|message| {
            let (_, is_background) = message_kind(run, message);
            message.send_step <= known && !is_background
        })
        .try_fold(known, |last, message| Some(last.max(message.end_step()?)))
}
