//! Puts the requests and tallies in focus into the order of their outcomes.

use std::cmp::Ordering;

use quorate_core::op::{Command, Response};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::tally::{Outcome, Subject};
use quorate_run::{Fate, RequestState, Run, WriteFate, WritePosition};

use super::{Commit, Progress, RequestAccount, ShownTally};

/// The place of a write among two that took effect one after the other.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Succession {
    First {
        /// The second write, if it has overwritten this one.
        replaced_by: Option<Command>,
    },
    Second {
        /// The first write, if this one has overwritten it.
        replaces: Option<Command>,
        /// An earlier attempt of this write has failed.
        was_retried: bool,
    },
    /// It was committed second, but the protocol orders it before the first, whose value stays.
    Overtaken { by: Command },
}

/// The order in which requests are listed: by when they took effect, and then the larger side first.
pub(crate) fn compare_outcomes(run: &Run, a: &RequestAccount, b: &RequestAccount) -> Ordering {
    let place = |account: &RequestAccount| (account.component, account.state.id);
    compare_effects(run, &a.state, &b.state).then(place(a).cmp(&place(b)))
}

/// Sorts the requests, and marks two writes that have succeeded one another.
pub(super) fn arrange_requests(run: &Run, requests: &mut [RequestAccount]) {
    requests.sort_by(|a, b| compare_outcomes(run, a, b));
    if let [first, second] = requests
        && are_successive(run, first, second)
    {
        let (earlier, later) = (first.state.command, second.state.command);
        if is_overtaken(run, &second.state, &first.state) {
            first.succession = Some(Succession::First { replaced_by: None });
            second.succession = Some(Succession::Overtaken { by: earlier });
            return;
        }
        let is_replaced = overwrites(run, later, earlier);
        first.succession = Some(Succession::First {
            replaced_by: is_replaced.then_some(later),
        });
        second.succession = Some(Succession::Second {
            replaces: is_replaced.then_some(earlier),
            was_retried: was_retried(run, &second.state),
        });
    }
}

/// Sorts the tallies of each side.
pub(super) fn arrange_tallies(run: &Run, requests: &[RequestAccount], tallies: &mut [ShownTally]) {
    for side in tallies.chunk_by_mut(|a, b| a.side == b.side) {
        let [a, b] = side else {
            continue;
        };
        let place = |shown: &ShownTally| {
            let mut ids = requests.iter().map(|account| account.state.id);
            ids.position(|id| Some(id) == shown.tally.request)
        };
        let request = |shown: &ShownTally| run.request(shown.tally.request?);
        let order = match (place(a).zip(place(b)), request(a), request(b)) {
            // A proposer can adopt a value that has been decided already.
            (Some((first, second)), ..) => first.cmp(&second).then(a.step.cmp(&b.step)),
            (None, Some(a), Some(b)) => compare_effects(run, &a, &b).then(a.id.cmp(&b.id)),
            (None, a, b) => a.is_none().cmp(&b.is_none()),
        };
        if order.is_gt() {
            std::mem::swap(a, b);
        }
    }
}

/// Orders requests by when they took effect. Those that have not, come last.
fn compare_effects(run: &Run, a: &RequestState, b: &RequestState) -> Ordering {
    let step = |request: &RequestState| effect_step(run, request).unwrap_or(u64::MAX);
    compare_positions(a, b)
        .filter(|_| !is_overtaken(run, a, b) && !is_overtaken(run, b, a))
        .unwrap_or(Ordering::Equal)
        .then(step(a).cmp(&step(b)))
}

/// Compares the slots or versions of two committed writes to one key.
pub(super) fn compare_positions(a: &RequestState, b: &RequestState) -> Option<Ordering> {
    let position = |request: &RequestState| {
        let write = request.fate.filter(|write| write.fate == Fate::Committed)?;
        write.position
    };
    let order = position(a)?.cmp(&position(b)?);
    (a.command.key() == b.command.key()).then_some(order)
}

/// Returns whether `write` has the lower slot, although `other` was acknowledged before that slot was
/// decided. This happens where nodes apply slots in any order, and keep the value of the highest.
fn is_overtaken(run: &Run, write: &RequestState, other: &RequestState) -> bool {
    let has_slot = |write: &WriteFate| matches!(write.position, Some(WritePosition::Slot(_)));
    let commit_step = write
        .fate
        .filter(has_slot)
        .and_then(|write| write.commit_step);
    compare_positions(write, other) == Some(Ordering::Less)
        && acknowledgment_step(run, other)
            .zip(commit_step)
            .is_some_and(|(acknowledged, committed)| acknowledged < committed)
}

/// Returns the step at which a write was committed, or another request was answered with success.
pub(super) fn effect_step(run: &Run, request: &RequestState) -> Option<u64> {
    let Some(write) = request.fate else {
        return acknowledgment_step(run, request);
    };
    match write.fate {
        Fate::Committed | Fate::Lost => write.commit_step.or(Some(write.since_step)),
        Fate::Pending | Fate::Discarded => None,
    }
}

/// Returns the number of events that had been simulated when a request was answered with success.
fn acknowledgment_step(run: &Run, request: &RequestState) -> Option<u64> {
    let (_, Response::Done { .. } | Response::Swapped { .. }) = request.answered? else {
        return None;
    };
    Some(run.operation(request.id)?.response_step + 1)
}

/// Returns whether two writes belong to one history. In a split brain, neither follows the other.
fn are_successive(run: &Run, first: &RequestAccount, second: &RequestAccount) -> bool {
    let is_safe = |account: &RequestAccount| {
        matches!(
            account.progress,
            Progress::Committed(Commit::Quorum(_) | Commit::Stored(_) | Commit::AfterTimeout)
        )
    };
    is_safe(first)
        && is_safe(second)
        && first.component == second.component
        && compare_positions(&first.state, &second.state) != Some(Ordering::Equal)
        && run
            .cursor()
            .monitor
            .violation(PropertyId::Agreement)
            .is_none()
}

/// Returns whether a node has the value of `later` where `earlier` wrote another one.
fn overwrites(run: &Run, later: Command, earlier: Command) -> bool {
    let (Command::Write { key, value }, Command::Write { .. }) = (later, earlier) else {
        return false;
    };
    let mut nodes = run.running_nodes().iter();
    earlier.key() == Some(key)
        && earlier != later
        && nodes.any(|node| run.local_value(node, key) == Some(value))
}

/// Returns whether an attempt for a committed write has failed, other than the one that decided it.
fn was_retried(run: &Run, request: &RequestState) -> bool {
    let decided = run.tally_for(request.id).map(|view| view.tally.subject);
    let (history, steps) = (&run.trace().tallies, run.position().step);
    let attempts = history.attempts_since(request.invoke_step, steps);
    attempts.map(|record| &record.tally).any(|tally| {
        let has_failed = matches!(
            tally.outcome,
            Outcome::Rejected | Outcome::Abandoned | Outcome::Superseded
        );
        tally.request == Some(request.id)
            && has_failed
            && decided.is_some_and(|decided| is_other_round(decided, tally.subject))
    })
}

/// Returns whether two votes are for different terms or slots, rather than phases of one round.
fn is_other_round(a: Subject, b: Subject) -> bool {
    (a.term(), a.slot()) != (b.term(), b.slot())
}
