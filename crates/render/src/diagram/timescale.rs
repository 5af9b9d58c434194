//! The time axis of a diagram: the visible range, panning, zooming and ticks.

use quorate_core::ids::Micros;

/// The visible range of simulated time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Window {
    pub from: Micros,
    pub to: Micros,
}

/// The shortest window, in microseconds.
const SPAN_MIN: u64 = 5_000;
/// The longest window: one year, since a blockchain takes ten minutes per block.
const SPAN_MAX: u64 = 365 * 24 * 3_600_000_000;

/// The span of a fitted window at the start of a run, in microseconds.
const SHORTEST: u64 = 100_000;

/// Returns the part of a span used for the past. The rest is left for upcoming events.
fn filled(span: u64) -> u64 {
    span * 9 / 10
}

impl Window {
    pub fn new(from: Micros, span: u64) -> Window {
        let span = span.clamp(SPAN_MIN, SPAN_MAX);
        Window {
            from,
            to: from.plus(Micros(span)),
        }
    }

    /// Returns a window that covers the run, or its end if the run needs more than `most`
    /// microseconds. The span grows in steps of 20%, so that it does not change with every event.
    pub fn fitting(beginning: Micros, end: Micros, most: u64) -> Window {
        let length = end.minus(beginning).0;
        let mut span = SHORTEST;
        while filled(span) < length && span < most {
            span += span / 5;
        }
        let span = span.min(most).min(SPAN_MAX);
        Window::new(end.minus(Micros(filled(span))).max(beginning), span)
    }

    /// Returns the length in microseconds, at least 1.
    pub fn span(self) -> u64 {
        self.to.minus(self.from).0.max(1)
    }

    /// Converts a time to a fraction of the window, which is outside `0..=1` for times that are not
    /// visible.
    pub fn part(self, at: Micros) -> f64 {
        (at.0 as f64 - self.from.0 as f64) / self.span() as f64
    }

    /// Converts a fraction of the window to a time.
    pub fn time(self, part: f64) -> Micros {
        let at = self.from.0 as f64 + part * self.span() as f64;
        Micros(at.max(0.0).round() as u64)
    }

    /// Returns the window to show for `cursor`.
    ///
    /// The window stays fixed until the cursor leaves its first 90% and then jumps, so that most
    /// frames need no redraw.
    pub fn following(self, cursor: Micros, beginning: Micros) -> Window {
        let part = self.part(cursor);
        if (0.0..=0.9).contains(&part) && self.from >= beginning {
            return self;
        }
        // Moving forward keeps half a window of history, so that it is never almost empty. Moving
        // back keeps more, to show what led to the cursor.
        let keep = if part > 0.9 { 0.5 } else { 0.7 };
        let back = (self.span() as f64 * keep) as u64;
        let from = cursor.minus(Micros(back)).max(beginning);
        Window::new(from, self.span())
    }

    /// Multiplies the span by `factor`, keeping the time `around` at the same position.
    pub fn zoomed(self, around: Micros, factor: f64, beginning: Micros) -> Window {
        let span = ((self.span() as f64 * factor) as u64).clamp(SPAN_MIN, SPAN_MAX);
        let part = self.part(around).clamp(0.0, 1.0);
        let from = around.minus(Micros((span as f64 * part) as u64));
        Window::new(from.max(beginning), span)
    }

    /// Shifts the window by a fraction of its span.
    pub fn panned(self, parts: f64, beginning: Micros) -> Window {
        let from = (self.from.0 as f64 + parts * self.span() as f64).max(0.0);
        Window::new(Micros(from as u64).max(beginning), self.span())
    }

    /// Returns up to `at_most` evenly spaced round times within the window.
    pub fn ticks(self, at_most: usize) -> Vec<Micros> {
        let step = nice_step(self.span(), at_most.max(1) as u64);
        let first = self.from.0.div_ceil(step) * step;
        (0..)
            .map(|i| first + i * step)
            .take_while(|&at| at <= self.to.0)
            .map(Micros)
            .collect()
    }
}

/// Returns the smallest step in 1, 2, 5, 10, 20, ... that divides `span` into fewer than `at_most`
/// whole steps.
fn nice_step(span: u64, at_most: u64) -> u64 {
    let mut ten = 1;
    loop {
        for digit in [1, 2, 5] {
            if span / (digit * ten) < at_most {
                return digit * ten;
            }
        }
        ten *= 10;
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const MS: u64 = 1_000;

    #[test]
    fn ticks_are_round() {
        let window = Window::new(Micros(130 * MS), 1_000 * MS);
        let ticks: Vec<u64> = window.ticks(8).iter().map(|t| t.0 / MS).collect();
        assert_eq!(ticks, [200, 400, 600, 800, 1000]);
    }

    #[test]
    fn what_happened_fills_the_window() {
        for end in [100, 205, 900, 3_600] {
            let window = Window::fitting(Micros::ZERO, Micros(end * MS), 4_000 * MS);
            let part = window.part(Micros(end * MS));
            assert!((0.74..=0.9).contains(&part), "{end} ms end at {part}");
        }
        let long = Window::fitting(Micros(MS), Micros(90_000 * MS), 4_000 * MS);
        let shown = (long.from.0 / MS, long.span() / MS);
        assert_eq!(shown, (86_400, 4_000), "a long run shows only its end");
    }

    #[test]
    fn all_of_a_long_run_is_shown_and_stands_still_while_it_grows() {
        let hours =
            |hours: u64| Window::fitting(Micros::ZERO, Micros(hours * 3_600_000 * MS), u64::MAX);
        assert_eq!(hours(50).from, Micros::ZERO);
        assert_eq!(hours(50), hours(51));
    }

    #[test]
    fn the_window_stands_still_then_turns_like_a_page() {
        let window = Window::new(Micros::ZERO, 1_000 * MS);
        assert_eq!(window.following(Micros(800 * MS), Micros::ZERO), window);
        let next = window.following(Micros(950 * MS), Micros::ZERO);
        assert_eq!(next.from, Micros(450 * MS));
        let back = next.following(Micros(100 * MS), Micros::ZERO);
        assert_eq!(back.from, Micros::ZERO);
    }

    proptest! {
        #![proptest_config(quorate_test_support::tier::proptest_config(256, 256))]
        #[test]
        fn there_are_a_few_ticks_and_all_are_inside(from in 0u64..1 << 40, span in 0u64..1 << 31, most in 2usize..20) {
            let window = Window::new(Micros(from), span);
            let ticks = window.ticks(most);
            prop_assert!(ticks.len() <= most);
            prop_assert!(ticks.iter().all(|t| (0.0..=1.0).contains(&window.part(*t))));
        }

        #[test]
        fn the_cursor_is_always_in_the_window_that_follows_it(
            from in 0u64..1 << 30, span in 0u64..1 << 28, cursor in 0u64..1 << 31,
        ) {
            let window = Window::new(Micros(from), span).following(Micros(cursor), Micros::ZERO);
            prop_assert!((0.0..=1.0).contains(&window.part(Micros(cursor))));
        }

        #[test]
        fn a_place_and_its_time_agree(from in 0u64..1 << 30, span in 0u64..1 << 28, part in 0.0..1.0f64) {
            let window = Window::new(Micros(from), span);
            prop_assert!((window.part(window.time(part)) - part).abs() < 1e-3);
        }

        #[test]
        fn zooming_keeps_the_time_under_the_pointer(part in 0.0..1.0f64, factor in 0.3..3.0f64) {
            let window = Window::new(Micros(50_000_000), 1_000 * MS);
            let time = window.time(part);
            let zoomed = window.zoomed(time, factor, Micros::ZERO);
            prop_assert!((zoomed.part(time) - part).abs() < 0.01);
        }
    }
}
