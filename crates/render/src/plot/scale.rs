//! The y axis of a plot.

use quorate_core::i18n::{Lang, render};
use quorate_core::msg;
use quorate_run::sweep::experiment::{Accuracy, AxisUnit, Experiment};

use super::{DOWNTIME_LABELS, PlotRow, format_value};

/// From this many nines on, a tick's label gives their number, because the percentage would be too wide.
const MIN_COUNTED_NINES: u32 = 5;

/// The scale of the y axis.
pub(super) enum YScale {
    /// Linear, with the number of steps and the step size.
    Linear(u32, f64),
    /// Logarithmic, up to this number of nines of availability.
    Nines(u32),
}

impl YScale {
    pub(super) fn fit(rows: &[PlotRow], experiment: &Experiment) -> YScale {
        let y_max = max_value(rows, experiment);
        if experiment.unit == AxisUnit::Nines {
            let max_nines = DOWNTIME_LABELS.len() as u32 - 1;
            return YScale::Nines((libm::ceil(nines(y_max)) as u32).clamp(1, max_nines));
        }
        let step = nice_step(y_max / 4.0);
        YScale::Linear(libm::ceil(y_max / step - 1e-9) as u32, step)
    }

    pub(super) fn steps(&self) -> u32 {
        let (YScale::Linear(steps, _) | YScale::Nines(steps)) = self;
        *steps
    }

    /// Returns the label of the `n`th grid line.
    pub(super) fn tick_label(&self, n: u32, unit: AxisUnit, lang: Lang) -> String {
        match self {
            YScale::Linear(_, step) => {
                format_value(round_to_six_decimals(f64::from(n) * step), unit)
            }
            YScale::Nines(_) if n >= MIN_COUNTED_NINES => {
                render(&msg!("experiment.nines", count = n), lang)
            }
            YScale::Nines(_) => format_value(1.0 - libm::pow(10.0, -f64::from(n)), unit),
        }
    }

    /// Maps a value to the range from 0 (lowest grid line) to 1 (highest).
    pub(super) fn normalize(&self, value: f64) -> f64 {
        let value = match self {
            YScale::Linear(_, step) => value / step,
            YScale::Nines(_) => nines(value),
        };
        (value / f64::from(self.steps())).clamp(0.0, 1.0)
    }
}

/// Converts an availability to nines: 0.9 is 1 and 0.99 is 2.
fn nines(availability: f64) -> f64 {
    -libm::log10((1.0 - availability).clamp(f64::EPSILON, 1.0))
}

/// Returns the largest value that the y axis must cover. Curves that only show a formula claimed by
/// a published article are ignored and may be clipped.
fn max_value(rows: &[PlotRow], experiment: &Experiment) -> f64 {
    let row_max = |row: &PlotRow| {
        let formula_max = experiment.curves.iter().zip(row.curves.clone());
        let formula_max = formula_max.filter(|(curve, _)| curve.accuracy != Accuracy::Claimed);
        let formula_max = formula_max.map(|(_, value)| value).fold(0.0, f64::max);
        // A sample without a failure has infinitely many nines.
        let measured = row.measured.map(|measured| measured.value);
        let measured = measured.filter(|value| experiment.unit != AxisUnit::Nines || *value < 1.0);
        formula_max.max(measured.unwrap_or(0.0))
    };
    let max = rows.iter().map(row_max).fold(0.0, f64::max);
    if max > 0.0 { max } else { 1.0 }
}

/// Rounds up to 1, 2, 2.5 or 5 times a power of ten.
fn nice_step(step: f64) -> f64 {
    let power = libm::pow(10.0, libm::floor(libm::log10(step)));
    let multipliers = [1.0, 2.0, 2.5, 5.0, 10.0];
    let smallest = multipliers
        .into_iter()
        .find(|multiplier| multiplier * power >= step * 0.999);
    smallest.unwrap_or(10.0) * power
}

/// Rounds to six decimals to remove floating-point noise.
fn round_to_six_decimals(value: f64) -> f64 {
    libm::round(value * 1e6) / 1e6
}
