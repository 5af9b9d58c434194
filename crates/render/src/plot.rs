//! Line charts and CSV tables that compare an experiment's formulas with simulation results.

use std::fmt::Write as _;
use std::iter::repeat;

use quorate_core::i18n::{Lang, TextKey, t};
use quorate_core::key;
use quorate_course::experiments::{Accuracy, AxisUnit, Curve, Estimate, Experiment};
use quorate_run::sweep::SweepSummary;

use crate::geometry::{Point, point};
use crate::picture::{Anchor, ColorToken, Picture, TextStyle};
use crate::text_metrics::text_width;

/// Plot width on a desktop.
pub const DESKTOP_WIDTH: f64 = 800.0;
/// Plot width on a phone. The font size stays the same.
pub const PHONE_WIDTH: f64 = 400.0;
const HEIGHT: f64 = 290.0;
const PLOT_LEFT: f64 = 62.0;
const PLOT_BOTTOM: f64 = HEIGHT - 40.0;
const FONT_SIZE: f64 = 14.0;
const LINE_HEIGHT: f64 = 20.0;
/// Horizontal padding between the plot area's edges and the first and last x value.
const MARGIN: f64 = 26.0;

/// The inputs of a plot.
pub struct ExperimentPlot<'a> {
    pub experiment: &'a Experiment,
    /// The current values of the experiment's sliders.
    pub slider_values: &'a [u32],
    /// Simulation results for each x value. Empty until runs have finished.
    pub summaries: &'a [SweepSummary],
    /// The highlighted x value.
    pub selected_x: u32,
    pub width: f64,
    pub lang: Lang,
}

/// The formula values and the measurement at one x value.
pub struct PlotRow {
    pub x: u32,
    pub curves: Vec<f64>,
    pub measured: Option<Estimate>,
}

/// Formats a value compactly, for example 0.9914 as "99.14%".
pub fn format_value(value: f64, unit: AxisUnit) -> String {
    let (value, suffix) = match unit {
        AxisUnit::Percent | AxisUnit::Nines => (value * 100.0, "%"),
        AxisUnit::Plain => (value, ""),
    };
    let digits = match value {
        value if value >= 100.0 || value.fract() == 0.0 => 0,
        value if value >= 1.0 => 2,
        _ => 3,
    };
    let value = format!("{value:.digits$}");
    let value = match digits {
        0 => &value,
        _ => value.trim_end_matches('0').trim_end_matches('.'),
    };
    format!("{value}{suffix}")
}

/// Returns the color of a curve and whether it is dashed.
fn curve_style(curve: &Curve) -> (ColorToken, bool) {
    match curve.accuracy {
        Accuracy::Exact => (ColorToken::Accent, false),
        Accuracy::Approximate => (ColorToken::Muted, true),
        Accuracy::Claimed => (ColorToken::Danger, true),
    }
}

impl ExperimentPlot<'_> {
    pub fn rows(&self) -> Vec<PlotRow> {
        let summaries = self.summaries.iter().map(Some).chain(repeat(None));
        let range = (self.experiment.x_values)(self.slider_values);
        let row = |(x, summary): (u32, Option<&SweepSummary>)| {
            let curves = self.experiment.curves.iter();
            let summary = summary.filter(|summary| summary.runs > 0);
            PlotRow {
                x,
                curves: curves
                    .map(|curve| (curve.evaluate)(self.slider_values, x))
                    .collect(),
                measured: summary.map(self.experiment.simulation.estimate),
            }
        };
        range.into_iter().zip(summaries).map(row).collect()
    }

    fn plot_right(&self) -> f64 {
        let has_downtime_axis =
            self.experiment.unit == AxisUnit::Nines && self.width == DESKTOP_WIDTH;
        self.width - if has_downtime_axis { 84.0 } else { 14.0 }
    }

    /// Returns the x value nearest to a horizontal position, given as a fraction of the picture's
    /// width.
    pub fn nearest_x(&self, fraction: f64) -> u32 {
        let range = (self.experiment.x_values)(self.slider_values);
        let (from, to) = (PLOT_LEFT + MARGIN, self.plot_right() - MARGIN);
        let fraction = (fraction * self.width - from) / (to - from);
        let last = range.len() - 1;
        let index = libm::round(fraction.clamp(0.0, 1.0) * last as f64);
        range[index as usize]
    }

    /// Returns the data as CSV, with one row per x value.
    pub fn csv(&self) -> String {
        let name = |key| t(self.lang, key).replace('"', "\"\"");
        let experiment = self.experiment;
        let mut out = format!("\"{}\"", name(experiment.x_label));
        for curve in experiment.curves {
            let _ = write!(out, ",\"{}\"", name(curve.name));
        }
        let measured_label = t(self.lang, key!("experiment.measured"));
        let _ = writeln!(out, ",\"{measured_label}\",\"±\"");
        for row in self.rows() {
            let _ = write!(out, "{}", row.x);
            for value in row.curves {
                let _ = write!(out, ",{value}");
            }
            let _ = match row.measured {
                Some(Estimate {
                    value,
                    standard_error,
                }) => writeln!(out, ",{value},{standard_error}"),
                None => writeln!(out, ",,"),
            };
        }
        out
    }

    pub fn picture(&self) -> Picture {
        let (experiment, lang) = (self.experiment, self.lang);
        let rows = self.rows();
        let mut picture = Picture::new(self.width, HEIGHT, t(lang, experiment.question));
        let plain = TextStyle::new(FONT_SIZE, Anchor::Start, ColorToken::Muted);
        let (first, last) = (rows[0].x, rows[rows.len() - 1].x);
        let selected_x = self.selected_x.clamp(first, last);
        let top = self.legend(&mut picture, rows.iter().find(|row| row.x == selected_x)) + 32.0;
        let y_title = t(lang, experiment.y_label);
        picture.text(point(PLOT_LEFT, top - 12.0), y_title, plain.bold());

        let scale = YScale::fit(&rows, experiment);
        let right = self.plot_right();
        let project = |x_value: u32, value: f64| -> Point {
            let fraction = f64::from(x_value - first) / f64::from((last - first).max(1));
            let fraction = if first == last { 0.5 } else { fraction };
            let x = PLOT_LEFT + MARGIN + fraction * (right - PLOT_LEFT - 2.0 * MARGIN);
            point(
                x,
                PLOT_BOTTOM - scale.normalize(value) * (PLOT_BOTTOM - top),
            )
        };
        let right_aligned = TextStyle {
            anchor: Anchor::End,
            ..plain
        };
        for n in 0..=scale.steps() {
            let y = PLOT_BOTTOM - f64::from(n) / f64::from(scale.steps()) * (PLOT_BOTTOM - top);
            picture.line(
                point(PLOT_LEFT, y),
                point(right, y),
                ColorToken::Border,
                1.0,
                false,
            );
            let value = format_value(scale.tick_value(n), experiment.unit);
            picture.text(point(PLOT_LEFT - 7.0, y + 5.0), &value, right_aligned);
            if right < self.width - 20.0 {
                picture.text(
                    point(right + 7.0, y + 5.0),
                    t(lang, DOWNTIME_LABELS[n as usize]),
                    plain,
                );
            }
        }
        if right < self.width - 20.0 {
            let above = point(self.width - 4.0, top - 12.0);
            picture.text(
                above,
                t(lang, key!("experiment.downtime")),
                right_aligned.bold(),
            );
        }
        let centered = TextStyle {
            anchor: Anchor::Middle,
            ..plain
        };
        let selected_base = project(selected_x, 0.0);
        picture.line(
            point(selected_base.x, top - 4.0),
            selected_base,
            ColorToken::Accent,
            1.5,
            true,
        );
        let label_stride = (rows.len() as u32).div_ceil(20).max(1);
        for (_, row) in (0..).zip(&rows).filter(|(n, _)| n % label_stride == 0) {
            let below = point(project(row.x, 0.0).x, PLOT_BOTTOM + 18.0);
            let style = if row.x == selected_x {
                TextStyle {
                    color: ColorToken::Foreground,
                    ..centered.bold()
                }
            } else {
                centered
            };
            picture.text(below, &row.x.to_string(), style);
        }
        let x_value = point((PLOT_LEFT + right) / 2.0, HEIGHT - 4.0);
        picture.text(x_value, t(lang, experiment.x_label), centered.bold());

        for (n, curve) in experiment.curves.iter().enumerate().rev() {
            let (color, dashed) = curve_style(curve);
            let points: Vec<Point> = rows
                .iter()
                .map(|row| project(row.x, row.curves[n]))
                .collect();
            for pair in points.windows(2) {
                picture.line(pair[0], pair[1], color, 2.5, dashed);
            }
            for vertex in points.iter().filter(|_| !dashed) {
                picture.circle(*vertex, 3.2, color, ColorToken::None, 0.0);
            }
        }
        // Measurements, with error bars of two standard errors.
        for row in &rows {
            if let Some(Estimate {
                value,
                standard_error,
            }) = row.measured
            {
                let ends = [value - 2.0 * standard_error, value + 2.0 * standard_error]
                    .map(|y_value| project(row.x, y_value));
                picture.line(ends[0], ends[1], ColorToken::Success, 2.0, false);
                picture.circle(
                    project(row.x, value),
                    4.5,
                    ColorToken::Background,
                    ColorToken::Success,
                    2.0,
                );
            }
        }
        // Label each point, in red where availability is lower than at the previous x value.
        if experiment.unit == AxisUnit::Nines && self.width == DESKTOP_WIDTH {
            let mut previous_value = 0.0;
            for row in &rows {
                let (value, vertex) = (row.curves[0], project(row.x, row.curves[0]));
                let (color, y) = if value < previous_value {
                    (ColorToken::Danger, 22.0)
                } else {
                    (ColorToken::Success, -12.0)
                };
                let style = TextStyle {
                    color,
                    ..centered.bold()
                };
                picture.text(
                    point(vertex.x, vertex.y + y),
                    &format_value(value, experiment.unit),
                    style,
                );
                previous_value = value;
            }
        }
        picture
    }

    /// Draws the legend, with each curve's value at the highlighted x value. Returns the baseline
    /// of its last line.
    fn legend(&self, picture: &mut Picture, selected_row: Option<&PlotRow>) -> f64 {
        let (experiment, lang) = (self.experiment, self.lang);
        let plain = TextStyle::new(FONT_SIZE, Anchor::Start, ColorToken::Muted);
        let (mut x, mut y) = (PLOT_LEFT, 18.0);
        let mut entry = |line_style: Option<(ColorToken, bool)>, name: TextKey, value: String| {
            let name = t(lang, name);
            let value_offset = 34.0 + text_width(name, FONT_SIZE);
            let width = value_offset + text_width(&value, FONT_SIZE) * 1.1;
            if x + width > self.width - 8.0 && x > PLOT_LEFT {
                (x, y) = (PLOT_LEFT, y + LINE_HEIGHT);
            }
            let center_y = y - 4.5;
            match line_style {
                Some((color, dashed)) => {
                    picture.line(
                        point(x, center_y),
                        point(x + 22.0, center_y),
                        color,
                        2.5,
                        dashed,
                    );
                }
                None => picture.circle(
                    point(x + 11.0, center_y),
                    4.0,
                    ColorToken::Background,
                    ColorToken::Success,
                    2.0,
                ),
            }
            picture.text(point(x + 28.0, y), name, plain);
            let style = TextStyle {
                color: ColorToken::Foreground,
                ..plain.bold()
            };
            picture.text(point(x + value_offset, y), &value, style);
            x += width + 18.0;
        };
        for (n, curve) in experiment.curves.iter().enumerate() {
            let value = selected_row.map_or(0.0, |row| row.curves[n]);
            entry(
                Some(curve_style(curve)),
                curve.name,
                format_value(value, experiment.unit),
            );
        }
        if let Some(measured) = selected_row.and_then(|row| row.measured) {
            let value = format_measured(measured, experiment.unit);
            entry(None, key!("experiment.measured"), value);
        }
        y
    }
}

/// Formats a measurement with its margin of two standard errors.
pub fn format_measured(measured: Estimate, unit: AxisUnit) -> String {
    let error = format_value(2.0 * measured.standard_error, unit);
    format!("{} ± {error}", format_value(measured.value, unit))
}

/// Labels for the yearly downtime at 0%, 90%, 99%, ... availability.
const DOWNTIME_LABELS: [TextKey; 6] = [
    key!("experiment.downtime.0"),
    key!("experiment.downtime.1"),
    key!("experiment.downtime.2"),
    key!("experiment.downtime.3"),
    key!("experiment.downtime.4"),
    key!("experiment.downtime.5"),
];

/// The scale of the y axis.
enum YScale {
    /// Linear, with the number of steps and the step size.
    Linear(u32, f64),
    /// Logarithmic, up to this number of nines of availability.
    Nines(u32),
}

impl YScale {
    fn fit(rows: &[PlotRow], experiment: &Experiment) -> YScale {
        let y_max = max_value(rows, experiment);
        if experiment.unit == AxisUnit::Nines {
            let max_nines = DOWNTIME_LABELS.len() as u32 - 1;
            return YScale::Nines((libm::ceil(nines(y_max)) as u32).clamp(1, max_nines));
        }
        let step = nice_step(y_max / 4.0);
        YScale::Linear(libm::ceil(y_max / step - 1e-9) as u32, step)
    }

    fn steps(&self) -> u32 {
        let (YScale::Linear(steps, _) | YScale::Nines(steps)) = self;
        *steps
    }

    /// Returns the value at the `n`th grid line.
    fn tick_value(&self, n: u32) -> f64 {
        match self {
            YScale::Linear(_, step) => round_to_six_decimals(f64::from(n) * step),
            YScale::Nines(_) => round_to_six_decimals(1.0 - libm::pow(10.0, -f64::from(n))),
        }
    }

    /// Maps a value to the range from 0 (lowest grid line) to 1 (highest).
    fn normalize(&self, value: f64) -> f64 {
        let value = match self {
            YScale::Linear(_, step) => value / step,
            YScale::Nines(_) => nines(value),
        };
        (value / f64::from(self.steps())).clamp(0.0, 1.0)
    }
}

/// Converts an availability to nines: 0.9 is 1 and 0.99 is 2.
fn nines(availability: f64) -> f64 {
    -libm::log10((1.0 - availability).clamp(1e-9, 1.0))
}

/// Returns the largest value that the y axis must cover. Curves that only show an article's claim
/// are ignored and may be clipped.
fn max_value(rows: &[PlotRow], experiment: &Experiment) -> f64 {
    let row_max = |row: &PlotRow| {
        let formula_max = experiment.curves.iter().zip(row.curves.clone());
        let formula_max = formula_max.filter(|(curve, _)| curve.accuracy != Accuracy::Claimed);
        let formula_max = formula_max.map(|(_, value)| value).fold(0.0, f64::max);
        row.measured
            .map_or(formula_max, |y_value| formula_max.max(y_value.value))
    };
    rows.iter().map(row_max).fold(1e-6, f64::max)
}

/// Rounds up to 1, 2, 2.5 or 5 times a power of ten.
fn nice_step(step: f64) -> f64 {
    let power = libm::pow(10.0, libm::floor(libm::log10(step)));
    let multiplier = [1.0, 2.0, 2.5, 5.0, 10.0];
    let fits = multiplier
        .into_iter()
        .find(|multiplier| multiplier * power >= step * 0.999);
    fits.unwrap_or(10.0) * power
}

/// Rounds to six decimals to remove floating-point noise.
fn round_to_six_decimals(value: f64) -> f64 {
    libm::round(value * 1e6) / 1e6
}

#[cfg(test)]
mod tests {
    use quorate_course::experiments::EXPERIMENTS;

    use super::*;

    #[test]
    fn values_are_formatted_compactly() {
        assert_eq!(format_value(0.99144, AxisUnit::Percent), "99.14%");
        assert_eq!(format_value(0.9988, AxisUnit::Percent), "99.88%");
        assert_eq!(format_value(0.00059, AxisUnit::Percent), "0.059%");
        assert_eq!(format_value(1.0, AxisUnit::Percent), "100%");
        assert_eq!(format_value(74.0, AxisUnit::Plain), "74");
        assert_eq!(format_value(0.8333, AxisUnit::Plain), "0.833");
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
