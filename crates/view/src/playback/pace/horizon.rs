//! How much time the timeline shows.

use quorate_core::ids::Micros;
use quorate_run::Run;
use quorate_sim::manual::DELIVERY_TIME;

use crate::facts::delays::awaits_deliveries;

/// The room on the timeline that is reserved for a request, in typical message delays. Two rounds of votes
/// and the reply take six.
const HOPS_PER_REQUEST: u64 = 10;

/// Returns the time at the right end of the timeline.
///
/// When a request is sent, room for several message delays is reserved at once, so that the scale
/// does not change while the request is in progress. Each time the request outlasts that room, the
/// room doubles.
///
/// The result does not depend on the cursor, so the scale stays fixed while the user drags it.
pub fn horizon(run: &Run) -> Micros {
    let end = run.end().at;
    let (sent_at, answered_at) = match run.trace().operations.back() {
        Some(last) => (last.invoked_at, last.answered.map_or(end, |(at, _)| at)),
        None => (Micros::ZERO, Micros::ZERO),
    };
    let hop = if awaits_deliveries(run) {
        DELIVERY_TIME
    } else {
        run.initial_scenario().network.delay.typical()
    };
    let room = hop.0.max(1) * HOPS_PER_REQUEST;
    let rooms = answered_at.saturating_sub(sent_at).0.div_ceil(room);
    let reserved = Micros(room.saturating_mul(rooms.next_power_of_two()));
    sent_at.saturating_add(reserved).max(end)
}
