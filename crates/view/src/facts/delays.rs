//! How long messages take, compared with what is usual in the run.

use quorate_core::ids::Micros;
use quorate_run::Run;
use quorate_run::record::RecordedMessage;
use quorate_sim::delay::{Delay, MAX_DELAY};
use quorate_sim::manual::DELIVERY_TIME;

/// A message that takes more than this many typical message delays is fast-forwarded instead of followed.
const MAX_FOLLOWED_HOPS: u64 = 3;

/// Returns `true` if a message takes so long that playback fast-forwards it instead of showing it at normal
/// speed.
pub(crate) fn is_slow(run: &Run, message: &RecordedMessage) -> bool {
    let step = run.position().step;
    let rescheduled = message.reschedules.iter().rfind(|it| it.step < step);
    let since = rescheduled.map_or(message.sent_at, |change| change.at);
    let limit = since.saturating_add(Micros(typical_hop(run).0 * MAX_FOLLOWED_HOPS));
    message.due_after(step).is_none_or(|due| due > limit)
}

/// Returns the time that a message usually takes, as far as playback is concerned.
pub(crate) fn typical_hop(run: &Run) -> Micros {
    let typical = run.initial_scenario().network.delay.typical();
    if run.is_manual() || awaits_deliveries(run) {
        DELIVERY_TIME
    } else if run.is_under_load() {
        // A run under load shows many requests. On a fast network, one second for each hop would
        // make it far too slow to watch.
        typical.max(Delay::default().typical())
    } else {
        typical.max(Micros(1))
    }
}

/// Returns `true` for the network of a counterexample, on which a message arrives only when an action
/// delivers it.
pub(crate) fn awaits_deliveries(run: &Run) -> bool {
    run.initial_scenario().network.delay == Delay::Fixed(MAX_DELAY)
}
