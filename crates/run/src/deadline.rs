//! Real-time limits for simulation that must not block a user interface.

/// A point in real time after which work should stop. It never affects which events occur, only how
/// many are simulated in one call.
#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    /// A monotonic clock, in milliseconds.
    clock: fn() -> f64,
    /// The reading of `clock` at which the deadline passes.
    end_ms: f64,
}

impl Deadline {
    pub const NEVER: Deadline = Deadline {
        clock: || 0.0,
        end_ms: f64::INFINITY,
    };

    /// Returns the deadline `duration_ms` from now on a monotonic clock.
    pub fn after(duration_ms: f64, clock: fn() -> f64) -> Deadline {
        Deadline {
            clock,
            end_ms: clock() + duration_ms,
        }
    }

    pub fn has_passed(self) -> bool {
        (self.clock)() > self.end_ms
    }
}
