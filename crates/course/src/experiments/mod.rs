//! Experiments that plot closed-form results against Monte Carlo simulations of the same system.

mod definitions;
mod scenarios;

use quorate_core::i18n::TextKey;
use quorate_run::sweep::{Sweep, SweepSummary};

pub use definitions::EXPERIMENTS;

/// A plot of one quantity, computed both by formulas and by simulation.
///
/// The function pointers take the current slider values, in the order of `sliders`.
pub struct Experiment {
    pub id: &'static str,
    /// The question that the experiment answers.
    pub question: TextKey,
    pub x_label: TextKey,
    pub y_label: TextKey,
    pub unit: AxisUnit,
    pub sliders: &'static [Slider],
    /// Returns the x values, which must be evenly spaced.
    pub x_values: fn(&[u32]) -> Vec<u32>,
    /// The formulas to plot. The first must be exact.
    pub curves: &'static [Curve],
    pub simulation: MonteCarlo,
}

/// The unit and scale of the y axis.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AxisUnit {
    /// A fraction from 0 to 1, shown as a percentage.
    Percent,
    /// A percentage on a logarithmic scale, on which 90 %, 99 % and 99.9 % are evenly spaced.
    Nines,
    Plain,
}

/// An experiment parameter that the user sets with a slider. The bounds are inclusive.
pub struct Slider {
    pub id: &'static str,
    pub name: TextKey,
    pub min: u32,
    pub max: u32,
    pub default: u32,
}

/// How well a curve describes the simulated system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Accuracy {
    Exact,
    /// An approximation, or exact for a simpler model.
    Approximate,
    /// Claimed by one of the published articles that [`crate::real_systems`] fact-checks, and not
    /// necessarily true.
    Claimed,
}

/// A formula to plot.
pub struct Curve {
    pub accuracy: Accuracy,
    pub name: TextKey,
    /// Computes y from the slider values and x.
    pub evaluate: fn(&[u32], u32) -> f64,
}

/// How an experiment measures its quantity by simulation.
pub struct MonteCarlo {
    /// Builds the batch of runs, one per seed, for the given slider values and x.
    pub sweep: fn(&[u32], u32) -> Sweep,
    /// Computes y from the results of those runs.
    pub estimate: fn(&SweepSummary) -> Estimate,
}

/// An estimate and its standard error.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Estimate {
    pub value: f64,
    pub standard_error: f64,
}

#[cfg(test)]
mod tests {
    use quorate_test_support::tier;

    use super::*;

    /// The allowed distance of an estimate from the exact curve, in standard errors.
    const TOLERANCE: f64 = 4.5;

    #[test]
    fn simulations_match_exact_formulas() {
        let runs_per_point = tier::quick_or_soak(150, 500);
        let mut mismatches = Vec::new();
        for experiment in &EXPERIMENTS {
            let params: Vec<u32> = experiment
                .sliders
                .iter()
                .map(|slider| slider.default)
                .collect();
            let exact = &experiment.curves[0];
            assert_eq!(exact.accuracy, Accuracy::Exact);
            for x in (experiment.x_values)(&params).into_iter().step_by(3) {
                let sweep = (experiment.simulation.sweep)(&params, x);
                let run = |seed| sweep.run(seed).expect("the scenario is valid");
                let outcomes: Vec<_> = (1..=runs_per_point).map(run).collect();
                let Estimate {
                    value,
                    standard_error,
                } = (experiment.simulation.estimate)(&SweepSummary::of(&outcomes));
                let expected = (exact.evaluate)(&params, x);
                let deviation = (value - expected).abs();
                let name = experiment.id;
                println!("{name} {x}: {value:.4} ± {standard_error:.4}, {expected:.4}");
                if deviation > TOLERANCE * standard_error + 1e-9 {
                    mismatches.push(format!(
                        "{name} {x}: {value:.4} ± {standard_error:.4}, not {expected:.4}"
                    ));
                }
            }
        }
        assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
    }
}
