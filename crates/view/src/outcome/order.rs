//! When requests took effect, in which order, and which nodes hold their values.

use std::cmp::Reverse;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_protocol_api::writes::{LocateWrites as _, WriteStorage};
use quorate_protocol_api::{PropertyId, Protocol as _};
use quorate_run::{RequestState, Run, WriteFate, WritePosition};

use super::Answer;

/// Returns the step at which a request's client stopped waiting, if it has.
pub(crate) fn response_step(run: &Run, request: &RequestState) -> Option<u64> {
    request.answered?;
    Some(run.operation(request.id)?.response_step)
}

/// Returns the number of events after which a write was committed, or another request had succeeded.
pub(crate) fn effect_step(run: &Run, request: &RequestState) -> Option<u64> {
    match (request.fate, Answer::of_request(request)) {
        (Some(write), _) if matches!(write.fate, WriteFate::Committed | WriteFate::Lost) => {
            write.commit_step.or(Some(write.since_step))
        }
        (None, Some(answer)) if answer.is_served() => Some(response_step(run, request)? + 1),
        _ => None,
    }
}

/// Returns the step at which a write gets the fate that it has in `later`, its state at a later position of
/// the run. Returns `None` if it already has that fate at the cursor.
pub(crate) fn later_fate_step(run: &Run, later: &RequestState) -> Option<u64> {
    let (write, now) = later.fate.zip(run.fate(later.id))?;
    (write.fate != now.fate).then_some(write.since_step)
}

/// Returns whether the nodes agree on one order of the `recent` writes.
pub(crate) fn has_single_order(run: &Run, info: &ProtocolInfo, recent: &[RequestState]) -> bool {
    let protocol = run.protocol();
    let blockchain = protocol.extensions().blockchain;
    let has_chain = blockchain.is_some_and(|chain| chain.confirmation_depth().is_some());
    let may_fork = info.may_lose_commits() || has_chain;
    info.orders_writes
        && protocol.write_storage() != WriteStorage::Opaque
        && run
            .cursor()
            .monitor
            .violation(PropertyId::Agreement)
            .is_none()
        && !(may_fork && run.components().len() > 1)
        && !(has_chain && are_on_different_forks(recent))
}

/// Returns whether no node has all the confirmed writes, as just after a heal.
fn are_on_different_forks(requests: &[RequestState]) -> bool {
    let writes = requests.iter().filter_map(|request| request.fate);
    let confirmed = writes.filter(|write| write.fate == WriteFate::Committed);
    let holders = confirmed.map(|write| write.holders);
    holders
        .reduce(NodeSet::intersection)
        .is_some_and(NodeSet::is_empty)
}

/// Returns the number of events after which a request had taken effect or ended, or `None` if it
/// is pending.
pub(crate) fn settling_step(run: &Run, request: &RequestState) -> Option<u64> {
    match request.fate {
        Some(write) if write.fate == WriteFate::Pending => None,
        write => effect_step(run, request)
            .or_else(|| Some(response_step(run, request)? + 1))
            .or(write.map(|write| write.since_step)),
    }
}

/// Returns the place of a committed write in the protocol's order.
pub(crate) fn committed_position(request: &RequestState) -> Option<WritePosition> {
    request
        .fate
        .filter(|write| write.fate == WriteFate::Committed)?
        .position
}

/// Returns the committed writes that the protocol orders after a committed write to the same key.
pub(crate) fn successors<'a>(
    request: &'a RequestState,
    all: &'a [RequestState],
) -> impl Iterator<Item = &'a RequestState> {
    let own = committed_position(request);
    all.iter().filter(move |other| {
        own.is_some()
            && committed_position(other) > own
            && other.command.key() == request.command.key()
            && Answer::of_request(other) != Some(Answer::NotSwapped)
    })
}

/// Returns the nodes, running or not, that hold the value of `request`. Empty unless it is a `Command::Write`
/// whose fate is tracked. `all` are the recent requests.
pub(crate) fn holders(run: &Run, request: &RequestState, all: &[RequestState]) -> NodeSet {
    let (Command::Write { key, value }, Some(_)) = (request.command, request.fate) else {
        return NodeSet::EMPTY;
    };
    // Of several writes of one value, the nodes are taken to hold the last that was committed.
    let equal = all.iter().filter(|other| other.command == request.command);
    let source = equal.max_by_key(|other| (committed_position(other), Reverse(other.invoke_step)));
    if source != Some(request) {
        return NodeSet::EMPTY;
    }
    let has_value = |node: &NodeId| {
        !run.cursor().world.nodes[node.index()].disk_lost
            && run.local_value(*node, key) == Some(value)
    };
    NodeSet::all(run.protocol().size())
        .iter()
        .filter(has_value)
        .collect()
}

/// Returns the writes that were answered before `start`, so that a node which still holds one can be called
/// old. A value that was written again later is left out.
pub(crate) fn older_writes(newest_first: &[RequestState], start: Micros) -> Vec<Command> {
    let is_older = |request: &RequestState| request.answered.is_some_and(|(at, _)| at < start);
    let commands = newest_first.iter().map(|request| request.command);
    commands
        .filter(|command| {
            let mut same = newest_first.iter().filter(|it| it.command == *command);
            command.is_write() && same.all(is_older)
        })
        .collect()
}
