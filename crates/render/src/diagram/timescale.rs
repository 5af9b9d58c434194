//! The time axis of a diagram: the visible range and its ticks.

use quorate_core::ids::Micros;

/// The visible range of simulated time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct TimeWindow {
    pub from: Micros,
    pub to: Micros,
}

/// The shortest window, in microseconds.
const MIN_SPAN: u64 = 5_000;
/// The longest window: one year, since a blockchain takes ten minutes per block.
const MAX_SPAN: u64 = 365 * 24 * 3_600_000_000;

/// The length of the window at the start of a run when it is fitted to the run, in microseconds.
const INITIAL_SPAN: u64 = 100_000;

/// Returns how much of a window of length `span` shows the past. The rest is left for upcoming
/// events.
fn past_span(span: u64) -> u64 {
    span * 9 / 10
}

impl TimeWindow {
    pub fn new(from: Micros, span: u64) -> TimeWindow {
        let span = span.clamp(MIN_SPAN, MAX_SPAN);
        TimeWindow {
            from,
            to: from.saturating_add(Micros(span)),
        }
    }

    /// Returns a window that covers the run. The span grows in steps of 20%, so that it does not
    /// change with every event.
    pub fn fit(run_start: Micros, end: Micros) -> TimeWindow {
        let length = end.saturating_sub(run_start).0;
        let mut span = INITIAL_SPAN;
        while past_span(span) < length && span < MAX_SPAN {
            span += span / 5;
        }
        let span = span.min(MAX_SPAN);
        TimeWindow::new(
            end.saturating_sub(Micros(past_span(span))).max(run_start),
            span,
        )
    }

    /// Returns the length in microseconds, at least 1.
    pub fn span(self) -> u64 {
        self.to.saturating_sub(self.from).0.max(1)
    }

    /// Converts a time to a fraction of the window, which is outside `0..=1` for times that are not
    /// visible.
    pub(crate) fn fraction_of(self, time: Micros) -> f64 {
        (time.0 as f64 - self.from.0 as f64) / self.span() as f64
    }

    /// Converts a fraction of the window to a time.
    pub fn time_at(self, fraction: f64) -> Micros {
        let time = self.from.0 as f64 + fraction * self.span() as f64;
        Micros(time.max(0.0).round() as u64)
    }

    /// Returns up to `max_ticks` evenly spaced round times within the window.
    pub(crate) fn ticks(self, max_ticks: usize) -> Vec<Micros> {
        let step = nice_step(self.span(), max_ticks.max(1) as u64);
        let first = self.from.0.div_ceil(step) * step;
        (0..)
            .map(|i| first + i * step)
            .take_while(|&time| time <= self.to.0)
            .map(Micros)
            .collect()
    }
}

/// Returns the smallest step in 1, 2, 5, 10, 20, ... that divides `span` into fewer than `max_ticks`
/// whole steps.
fn nice_step(span: u64, max_ticks: u64) -> u64 {
    let mut magnitude = 1;
    loop {
        for digit in [1, 2, 5] {
            if span / (digit * magnitude) < max_ticks {
                return digit * magnitude;
            }
        }
        magnitude *= 10;
    }
}

#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const MS: u64 = 1_000;

    #[test]
    fn ticks_are_round() {
        let window = TimeWindow::new(Micros(130 * MS), 1_000 * MS);
        let ticks: Vec<u64> = window.ticks(8).iter().map(|t| t.0 / MS).collect();
        assert_eq!(ticks, [200, 400, 600, 800, 1000]);
    }

    #[test]
    fn fitted_window_is_mostly_filled() {
        for end in [100, 205, 900, 3_600] {
            let window = TimeWindow::fit(Micros::ZERO, Micros(end * MS));
            let fraction = window.fraction_of(Micros(end * MS));
            assert!(
                (0.74..=0.9).contains(&fraction),
                "{end} ms end at {fraction}"
            );
        }
    }

    #[test]
    fn fitted_window_is_stable_as_long_run_grows() {
        let hours = |hours: u64| TimeWindow::fit(Micros::ZERO, Micros(hours * 3_600_000 * MS));
        assert_eq!(hours(50).from, Micros::ZERO);
        assert_eq!(hours(50), hours(51));
    }

    proptest! {
        #![proptest_config(quorate_test_support::tier::proptest_config(256, 256))]
        #[test]
        fn ticks_are_bounded_and_inside_window(from in 0u64..1 << 40, span in 0u64..1 << 31, max in 2usize..20) {
            let window = TimeWindow::new(Micros(from), span);
            let ticks = window.ticks(max);
            prop_assert!(ticks.len() <= max);
            prop_assert!(ticks.iter().all(|t| (0.0..=1.0).contains(&window.fraction_of(*t))));
        }

        #[test]
        fn fraction_and_time_round_trip(from in 0u64..1 << 30, span in 0u64..1 << 28, fraction in 0.0..1.0f64) {
            let window = TimeWindow::new(Micros(from), span);
            prop_assert!((window.fraction_of(window.time_at(fraction)) - fraction).abs() < 1e-3);
        }
    }
}
