//! Finds the write in doubt that affects the shown reads or the key of the latest request.
//!
//! A write is *in doubt* if only an unreachable node knows its outcome. For example, its coordinator has
//! crashed after the others voted. A read of that key then has to wait.

use std::collections::BTreeSet;

use quorate_core::op::Key;
use quorate_run::outlook::{Doubt, Obstacle};
use quorate_run::{RequestState, Run};

use super::order::settling_step;
use super::{RequestOutcome, RequestProgress};

/// Returns the write in doubt that one of the `shown` reads is waiting for.
pub(crate) fn blocking_doubt(shown: &[RequestOutcome]) -> Option<&Doubt> {
    shown.iter().find_map(|request| match &request.progress {
        RequestProgress::Blocked(Some(Obstacle::InDoubt(doubt))) => Some(doubt),
        _ => None,
    })
}

/// Returns the write in doubt that keeps the nodes from reading the key of the latest request.
pub(crate) fn current_doubt(run: &Run, shown: &[RequestOutcome]) -> Option<Doubt> {
    let blocking = blocking_doubt(shown).cloned();
    blocking.or_else(|| run.write_in_doubt(latest_key(run)?))
}

/// Returns the writes in doubt for the keys of the `recent` requests.
pub(crate) fn recent_doubts(run: &Run, recent: &[RequestState]) -> Vec<Doubt> {
    let keys: BTreeSet<Key> = recent.iter().filter_map(|it| it.command.key()).collect();
    keys.into_iter()
        .filter_map(|key| run.write_in_doubt(key))
        .collect()
}

/// Returns whether a request has taken effect or ended, and is not in doubt.
pub fn is_settled(run: &Run, request: &RequestState) -> bool {
    settling_step(run, request).is_some() && run.doubt_about(request).is_none()
}

pub(crate) fn latest_key(run: &Run) -> Option<Key> {
    run.requests().next_back()?.command.key()
}
