//! Experiments, which compare closed-form results with sweeps of the same system.

use quorate_core::i18n::TextKey;

use super::{Sweep, SweepSummary};

/// A plot of one quantity, computed by formulas and, if possible, by simulation.
///
/// The function pointers take the current slider values, in the order of `sliders`.
pub struct Experiment {
    pub id: &'static str,
    /// The question that the experiment answers.
    pub question: TextKey,
    pub x_label: TextKey,
    /// Whether x is the number of nodes.
    pub is_x_cluster_size: bool,
    pub y_label: TextKey,
    pub unit: AxisUnit,
    pub sliders: &'static [Slider],
    /// Returns the x values, which must be evenly spaced.
    pub x_values: fn(&[u32]) -> Vec<u32>,
    /// The x value that is selected at first. A number of nodes is that of the default sandbox.
    pub initial_x: u32,
    /// The formulas to plot. The first must be exact, and claimed ones come last.
    pub curves: &'static [Curve],
    pub simulation: MonteCarlo,
}

impl Experiment {
    /// Returns the highest value of the slider with this index, given the values of all sliders.
    pub fn slider_max(&self, index: usize, values: &[u32]) -> u32 {
        let slider = &self.sliders[index];
        let limit = slider.limited_by.map(|other| values[other]);
        limit.map_or(slider.max, |limit| limit.min(slider.max))
    }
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
    /// The index of another slider, whose value this one cannot exceed.
    pub limited_by: Option<usize>,
}

/// How well a curve describes the simulated system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Accuracy {
    Exact,
    /// An approximation, or exact for a simpler model.
    Approximate,
    /// Claimed by a published article, and not necessarily true.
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
#[derive(Clone, Copy)]
pub struct MonteCarlo {
    /// Builds the batch of runs, one per seed, for the given slider values and x.
    pub sweep: fn(&[u32], u32) -> Sweep,
    /// Computes y from the results of those runs. `None` if runs cannot meet the assumptions of the
    /// exact formula, and so serve only as examples.
    pub estimate: Option<fn(&SweepSummary) -> Estimate>,
}

/// An estimate and its standard error.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Estimate {
    pub value: f64,
    pub standard_error: f64,
}

impl Estimate {
    /// Returns the margin of error that is shown after "±": two standard errors.
    pub fn margin(self) -> f64 {
        2.0 * self.standard_error
    }
}
