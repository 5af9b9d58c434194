//! Whether a protocol's timeouts suit the network. If they do not, every attempt can be restarted before it
//! ends, so progress is a matter of luck.

use quorate_check::progress::Exemption;
use quorate_core::ids::{Endpoint, Micros};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::{AttemptTimeout, Protocol as _};

use crate::Run;

/// The delay of the fast network on which a simulation shows whether slowness is the cause of a failure.
pub(crate) const FAST_DELAY: Micros = Micros::from_millis(1);

impl Run {
    /// Returns [`Exemption::SlowNetwork`] if the timeouts are too short for a link that is in use.
    pub(crate) fn timing_exemption(&self) -> Option<Exemption> {
        let world = &self.cursor.world;
        let attempt = self.protocol.capabilities().attempt?;
        let is_involved = |peer: Endpoint| match peer {
            Endpoint::Node(node) => world.nodes[node.index()].status == NodeStatus::Up,
            Endpoint::Client(_) => attempt.timeout == AttemptTimeout::Client,
        };
        self.timing_exemption_at(world.network.longest_delay(is_involved))
    }

    /// Returns whether the timeouts would be too short even if no link were degraded.
    pub(crate) fn is_slow_everywhere(&self) -> bool {
        let delay = self.scenario.network.delay.longest();
        self.timing_exemption_at(delay).is_some()
    }

    /// Returns [`Exemption::SlowNetwork`] if the timeouts are too short for messages that take `delay`.
    pub(crate) fn timing_exemption_at(&self, delay: Micros) -> Option<Exemption> {
        let attempt = self.protocol.capabilities().attempt?;
        let duration = Micros(2 * u64::from(attempt.round_trips) * delay.0);
        let timeout = match attempt.timeout {
            AttemptTimeout::Node(timeout) => self.on_fastest_clock(timeout),
            AttemptTimeout::Client => self.scenario.clients.timeout,
        };
        // A timer can fire before a message that arrives at the same time.
        (duration >= timeout).then_some(Exemption::SlowNetwork { duration, timeout })
    }

    /// Returns how long a timer of `duration` lasts on the running node with the fastest clock.
    fn on_fastest_clock(&self, duration: Micros) -> Micros {
        let nodes = self.cursor.world.nodes.iter();
        let running = nodes.filter(|node| node.status == NodeStatus::Up);
        let skew = running.map(|node| node.skew_permille).min().unwrap_or(0);
        let permille = 1_000u64.saturating_add_signed(skew.into());
        Micros(duration.0 * permille / 1_000)
    }
}
