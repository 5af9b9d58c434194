//! Paces playback after an action, so that its result appears within a few seconds.
//!
//! The messages right after the action and right before each result are played slowly enough to
//! follow. The time in between is spent waiting for timeouts, and is played fast.

use quorate_core::ids::Micros;
use quorate_run::Forecast;

/// The simulated time after an action that is played slowly. It covers a request and a round of
/// votes.
const OPENING: Micros = Micros::from_millis(200);
/// The simulated time before a result that is played slowly.
const LEAD_UP: Micros = Micros::from_millis(300);
/// The real time that each slowly played interval takes at normal speed.
const WATCH_MS: f64 = 2_900.0;
/// The total real time that the intervals in between take at normal speed.
const WAIT_MS: f64 = 1_600.0;

/// Lower bounds on the playback speed, for consecutive intervals of simulated time.
#[derive(Default)]
pub(crate) struct Pacing {
    intervals: Vec<PacedInterval>,
}

struct PacedInterval {
    from: Micros,
    to: Micros,
    /// Simulated microseconds per real millisecond.
    rate: f64,
}

impl Pacing {
    pub(crate) fn new(now: Micros, forecast: &Forecast) -> Pacing {
        let Some(end) = forecast.end else {
            return Pacing::default();
        };
        let mut watched = vec![(now, now.saturating_add(OPENING).min(end))];
        for &result in &forecast.results {
            let from = result.saturating_sub(LEAD_UP);
            match watched.last_mut() {
                Some((_, to)) if from <= *to => *to = result.max(*to),
                _ => watched.push((from, result)),
            }
        }
        let length = |from: Micros, to: Micros| to.saturating_sub(from).0 as f64;
        let watched_length: f64 = watched.iter().map(|&(from, to)| length(from, to)).sum();
        let wait_rate = (length(now, end) - watched_length) / WAIT_MS;
        let mut intervals = Vec::new();
        for (index, &(from, to)) in watched.iter().enumerate() {
            let rate = length(from, to) / WATCH_MS;
            let next = watched.get(index + 1).map_or(end, |(next, _)| *next);
            intervals.push(PacedInterval { from, to, rate });
            intervals.push(PacedInterval {
                from: to,
                to: next,
                rate: wait_rate,
            });
        }
        Pacing { intervals }
    }

    /// Returns the pacing of an interval in which there is nothing to watch.
    pub(crate) fn waiting(from: Micros, to: Micros) -> Pacing {
        let rate = to.saturating_sub(from).0 as f64 / WAIT_MS;
        Pacing {
            intervals: vec![PacedInterval { from, to, rate }],
        }
    }

    /// Returns the time that playback must at least reach after `frame_ms` real milliseconds.
    pub(crate) fn min_time(&self, now: Micros, frame_ms: f64) -> Micros {
        self.interval_at(now).map_or(now, |interval| {
            let step = Micros((interval.rate * frame_ms).ceil() as u64);
            now.saturating_add(step).min(interval.to)
        })
    }

    pub(crate) fn covers(&self, now: Micros) -> bool {
        self.interval_at(now).is_some()
    }

    fn interval_at(&self, now: Micros) -> Option<&PacedInterval> {
        let mut intervals = self.intervals.iter();
        intervals.find(|interval| (interval.from..interval.to).contains(&now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the real milliseconds that the paced playback takes from time zero to `until`.
    fn playback_ms(pacing: &Pacing, until: Micros) -> u32 {
        let mut now = Micros::ZERO;
        let mut elapsed_ms = 0;
        while now < until {
            now = pacing.min_time(now, 1.0);
            elapsed_ms += 1;
        }
        elapsed_ms
    }

    #[test]
    fn waiting_takes_the_same_real_time_however_long_it_is() {
        for timeout in [1_000, 15_000].map(Micros::from_millis) {
            let forecast = Forecast {
                results: Vec::new(),
                end: Some(timeout),
            };
            let elapsed_ms = playback_ms(&Pacing::new(Micros::ZERO, &forecast), timeout);
            assert!((4_400..4_600).contains(&elapsed_ms), "{elapsed_ms}");
        }
    }

    #[test]
    fn playback_slows_down_again_before_a_late_result() {
        let result = Micros::from_millis(3_000);
        let forecast = Forecast {
            results: vec![result],
            end: Some(result),
        };
        let pacing = Pacing::new(Micros::ZERO, &forecast);
        let lead_up_ms =
            playback_ms(&pacing, result) - playback_ms(&pacing, result.saturating_sub(LEAD_UP));
        assert!((2_800..3_000).contains(&lead_up_ms), "{lead_up_ms}");
        assert_eq!(
            pacing.min_time(result, 16.0),
            result,
            "pacing ends at the result"
        );
    }
}
