//! Where playback pauses.

use quorate_core::ids::Micros;

/// A time that playback must not pass.
#[derive(Clone, Copy)]
pub struct Stop {
    pub at: Micros,
    /// The simulated time that the user waits through. Playback speeds up if it is long.
    pub wait: Micros,
    /// Playback also pauses at a property violation on the way.
    pub pauses_at_violation: bool,
}

impl Stop {
    /// Returns a stop that is approached at the normal speed.
    pub fn at(at: Micros) -> Stop {
        Stop::between(at, at)
    }

    /// Returns a stop at `to` that is reached from `from` within a few seconds.
    pub fn between(from: Micros, to: Micros) -> Stop {
        Stop {
            at: to,
            wait: to.saturating_sub(from),
            pauses_at_violation: false,
        }
    }
}
