//! Experiments that plot closed-form results against Monte Carlo simulations of the same system.

mod definitions;
pub mod formulas;
mod scenarios;
#[cfg(feature = "ui")]
pub mod state;
#[cfg(feature = "ui")]
pub(crate) mod ui;

pub use definitions::EXPERIMENTS;

#[cfg(test)]
mod tests {
    use quorate_core::i18n::Lang;
    use quorate_render::plot::{DESKTOP_WIDTH, ExperimentPlot, format_measured, format_value};
    use quorate_run::sweep::SweepSummary;
    use quorate_run::sweep::experiment::{Accuracy, AxisUnit, Estimate, Experiment};
    use quorate_test_support::tier;

    use super::*;

    /// The allowed distance of an estimate from the exact curve, in standard errors.
    const TOLERANCE: f64 = 4.5;

    /// Returns the values of a control to try: all in a soak test, and otherwise its ends and one
    /// between them, which `salt` varies.
    fn samples(values: Vec<u32>, salt: usize) -> Vec<u32> {
        if tier::is_soak() || values.len() <= 3 {
            return values;
        }
        let last = values.len() - 1;
        let between = 1 + (salt + tier::base_seed() as usize % last) % (last - 1);
        vec![values[0], values[between], values[last]]
    }

    /// Returns the slider values and the x value of each point to simulate.
    fn points(experiment: &Experiment) -> Vec<(Vec<u32>, u32)> {
        let mut settings = vec![Vec::new()];
        for (index, slider) in experiment.sliders.iter().enumerate() {
            let extend = |earlier: &Vec<u32>| {
                let range = slider.min..=experiment.slider_max(index, earlier);
                let values = samples(range.collect(), slider.default as usize).into_iter();
                let extended = values.map(|value| [&earlier[..], &[value]].concat());
                extended.collect::<Vec<_>>()
            };
            settings = settings.iter().flat_map(extend).collect();
        }
        let with_x = |(salt, values): (usize, Vec<u32>)| {
            let x_values = samples((experiment.x_values)(&values), salt).into_iter();
            x_values.map(move |x| (values.clone(), x))
        };
        settings.into_iter().enumerate().flat_map(with_x).collect()
    }

    /// Describes how the simulation of a point disagrees with the exact curve, if it does.
    fn find_mismatch(experiment: &Experiment, params: &[u32], x: u32) -> Option<String> {
        let exact = &experiment.curves[0];
        assert_eq!(exact.accuracy, Accuracy::Exact);
        let estimate = experiment.simulation.estimate?;
        let sweep = (experiment.simulation.sweep)(params, x);
        let run = |seed| sweep.run(seed).expect("the scenario is valid");
        let outcomes: Vec<_> = (1..=tier::quick_or_soak(100, 200)).map(run).collect();
        let summary = SweepSummary::of(&outcomes);
        let Estimate {
            value,
            standard_error,
        } = estimate(&summary);
        let name = experiment.id;
        let expected = (exact.evaluate)(params, x);
        // The app offers to show a failed run exactly if the plotted kind of failure has occurred.
        let has_failure = match experiment.unit {
            AxisUnit::Nines => value < 1.0,
            AxisUnit::Percent => value > 0.0,
            AxisUnit::Plain => false,
        };
        let failed_seed = summary.anomalous_seed;
        assert_eq!(failed_seed.is_some(), has_failure, "{name} {params:?} {x}");
        ((value - expected).abs() > TOLERANCE * standard_error + 1e-9).then(|| {
            format!("{name} {params:?} {x}: {value:.4} ± {standard_error:.4}, not {expected:.4}")
        })
    }

    #[test]
    fn simulations_match_exact_formulas_over_the_range_of_all_controls() {
        let mut mismatches = Vec::new();
        for experiment in &EXPERIMENTS {
            for (params, x) in points(experiment) {
                mismatches.extend(find_mismatch(experiment, &params, x));
            }
        }
        assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
    }

    #[test]
    fn plotted_probabilities_are_0_or_100_percent_only_if_exact() {
        for experiment in EXPERIMENTS.iter().filter(|it| it.unit != AxisUnit::Plain) {
            for (params, x) in points(experiment) {
                let is_exact = match experiment.id {
                    "staleness" => x + params[1] > params[0],
                    "split-vote" => params[0] == 1,
                    _ => false,
                };
                let text =
                    format_value((experiment.curves[0].evaluate)(&params, x), experiment.unit);
                let is_extreme = text == "0%" || text == "100%";
                assert_eq!(is_extreme, is_exact, "{} {params:?} {x}", experiment.id);
            }
        }
    }

    #[test]
    fn capacity_with_most_replicas_is_that_of_full_replication() {
        let experiment = EXPERIMENTS
            .iter()
            .find(|experiment| experiment.id == "capacity");
        let experiment = experiment.expect("the experiment exists");
        let params = [experiment.sliders[0].max];
        for nodes in (experiment.x_values)(&params) {
            let [sharded, replicated] =
                [0, 1].map(|index| (experiment.curves[index].evaluate)(&params, nodes));
            assert_eq!(sharded, replicated, "{nodes} nodes");
        }
    }

    #[test]
    fn csv_has_the_margin_that_the_screen_shows() {
        let experiment = &EXPERIMENTS[0];
        let sliders = experiment.sliders.iter();
        let slider_values: Vec<u32> = sliders.map(|slider| slider.default).collect();
        // The standard error of 50 in 100 is 5%.
        let summary = SweepSummary {
            runs: 100,
            fully_served_runs: 50,
            ..SweepSummary::default()
        };
        let plot = ExperimentPlot {
            experiment,
            slider_values: &slider_values,
            summaries: &[summary],
            selected_x: 3,
            width: DESKTOP_WIDTH,
            lang: Lang::En,
        };
        let measured = plot.rows()[0].measured.expect("the first point has runs");
        assert_eq!(format_measured(measured, experiment.unit), "50% ± 10%");
        let csv = plot.csv();
        assert!(csv.lines().nth(1).unwrap().ends_with(",0.5,0.1"), "{csv}");
    }

    #[test]
    fn every_experiment_has_a_plot_and_csv() {
        for experiment in &EXPERIMENTS {
            let slider_values: Vec<u32> = experiment
                .sliders
                .iter()
                .map(|slider| slider.default)
                .collect();
            for lang in [Lang::En, Lang::Zh] {
                let plot = ExperimentPlot {
                    experiment,
                    slider_values: &slider_values,
                    summaries: &[],
                    selected_x: 3,
                    width: DESKTOP_WIDTH,
                    lang,
                };
                let lines = plot.csv().lines().count();
                assert_eq!(lines, plot.rows().len() + 1, "{}", experiment.id);
                assert!(plot.picture().shapes.len() > 20);
            }
        }
    }
}
