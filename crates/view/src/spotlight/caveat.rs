//! What must be said about a client's result, so that it is not misread.

use quorate_check::history::ClientOperation;
use quorate_core::ids::ClientId;
use quorate_core::op::{Command, Response};
use quorate_run::record::Operation;
use quorate_run::{RequestState, Run};

/// The number of recent requests in which a client's last one, and a write that it missed, are sought.
const MAX_REQUESTS_SEARCHED: usize = 64;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Caveat {
    /// The read has missed this write, or what this read had seen. Either had ended before it began.
    Stale(Command),
    /// The outcome is unknown because no response came.
    TimedOut,
    /// The outcome is unknown because a node has answered that it cannot tell.
    NodeGaveUp,
    /// No response came, because the request has reached no node.
    Undelivered,
}

pub(super) fn of_all_clients(run: &Run) -> Vec<(ClientId, Caveat)> {
    let clients = run.cursor().world.clients.iter();
    let caveats = clients.filter_map(|state| {
        let client = state.client.id;
        let last = recent_operations(run, run.position().step)
            .rfind(|operation| operation.id.client == client)?;
        Some((client, of_request(run, &run.request(last.id)?)?))
    });
    caveats.collect()
}

pub(super) fn of_request(run: &Run, request: &RequestState) -> Option<Caveat> {
    match request.answered? {
        (_, Response::Indeterminate) => Some(uncertainty(run, request)),
        _ => missed_command(run, run.operation(request.id)?).map(Caveat::Stale),
    }
}

/// Returns the acknowledged write, or else the earlier read, that shows an answered read to be stale.
pub(crate) fn missed_command(run: &Run, operation: &Operation) -> Option<Command> {
    if operation.command.is_write() {
        return None;
    }
    let history: Vec<_> = recent_operations(run, operation.response_step + 1).collect();
    let read = ClientOperation::from(operation);
    read.missed_write(&history).or_else(|| {
        // An earlier read that was stale itself is no evidence.
        let mut missed = read.missed_operations(&history);
        let earlier = missed.find(|other| other.missed_operations(&history).next().is_none());
        earlier.map(|other| other.command)
    })
}

fn uncertainty(run: &Run, request: &RequestState) -> Caveat {
    let response = run.response_message(request.id.client, request.id.number);
    if response.is_some() {
        Caveat::NodeGaveUp
    } else if run.unreached_node(request).is_some() {
        Caveat::Undelivered
    } else {
        Caveat::TimedOut
    }
}

/// Returns the recent operations after the first `steps` events, oldest first.
fn recent_operations(run: &Run, steps: u64) -> impl DoubleEndedIterator<Item = ClientOperation> {
    let operations = &run.trace().operations;
    let end = operations.partition_point(|operation| operation.is_invoked_by(steps));
    let recent = operations.range(end.saturating_sub(MAX_REQUESTS_SEARCHED)..end);
    recent.map(move |operation| ClientOperation {
        answered: operation.answered_by(steps),
        ..operation.into()
    })
}
