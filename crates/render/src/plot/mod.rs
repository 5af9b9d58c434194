//! Line charts and CSV tables that compare an experiment's formulas with simulation results.

mod number;
mod scale;

use std::iter::repeat;

use quorate_core::csv::push_row;
use quorate_core::i18n::{Lang, TextKey, t};
use quorate_core::key;
use quorate_run::sweep::SweepSummary;
use quorate_run::sweep::experiment::{Accuracy, AxisUnit, Curve, Estimate, Experiment};

use crate::geometry::{Point, point};
use crate::picture::{Anchor, ColorToken, DASH_PATTERN, Paint, Picture, TextStyle};
use crate::text_metrics::text_width;
pub use number::{format_measured, format_share, format_value};
use scale::YScale;

/// Plot width on a desktop.
pub const DESKTOP_WIDTH: f64 = 800.0;
/// Plot width on a phone. The font size stays the same.
pub const PHONE_WIDTH: f64 = 400.0;
const DESKTOP_HEIGHT: f64 = 290.0;
/// On a phone, each entry of the legend takes a line of its own.
const PHONE_HEIGHT: f64 = 360.0;
const PLOT_LEFT: f64 = 62.0;
/// The room below the plot area, for the labels and the title of the x axis.
const X_AXIS_HEIGHT: f64 = 40.0;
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
    /// The y value of each formula.
    pub curves: Vec<f64>,
    /// The simulated y value, once it is available.
    pub measured: Option<Estimate>,
}

/// Returns the stroke of a curve. Only exact formulas get a solid line.
fn curve_paint(curve: &Curve) -> Paint {
    let line = |color| Paint::line(color, 2.5);
    match curve.accuracy {
        Accuracy::Exact => line(ColorToken::Accent),
        Accuracy::Approximate => line(ColorToken::Muted).dashed(DASH_PATTERN),
        Accuracy::Claimed => line(ColorToken::Danger).dashed(&[10.0, 3.0]),
    }
}

impl ExperimentPlot<'_> {
    pub fn rows(&self) -> Vec<PlotRow> {
        let summaries = self.summaries.iter().map(Some).chain(repeat(None));
        let x_values = (self.experiment.x_values)(self.slider_values);
        let estimate = self.experiment.simulation.estimate;
        let row = |(x, summary): (u32, Option<&SweepSummary>)| {
            let curves = self.experiment.curves.iter();
            let summary = summary.filter(|summary| summary.runs > 0);
            PlotRow {
                x,
                curves: curves
                    .map(|curve| (curve.evaluate)(self.slider_values, x))
                    .collect(),
                measured: estimate
                    .zip(summary)
                    .map(|(estimate, summary)| estimate(summary)),
            }
        };
        x_values.into_iter().zip(summaries).map(row).collect()
    }

    /// Returns whether a second y axis gives the yearly downtime for each availability.
    fn has_downtime_axis(&self) -> bool {
        self.experiment.unit == AxisUnit::Nines && self.width == DESKTOP_WIDTH
    }

    fn plot_right(&self) -> f64 {
        self.width - if self.has_downtime_axis() { 84.0 } else { 14.0 }
    }

    /// Returns the x value nearest to a horizontal position, given as a fraction of the picture's
    /// width.
    pub fn nearest_x(&self, fraction: f64) -> u32 {
        let x_values = (self.experiment.x_values)(self.slider_values);
        let (from, to) = (PLOT_LEFT + MARGIN, self.plot_right() - MARGIN);
        let fraction = (fraction * self.width - from) / (to - from);
        let last = x_values.len() - 1;
        let index = libm::round(fraction.clamp(0.0, 1.0) * last as f64);
        x_values[index as usize]
    }

    /// Returns the data as CSV, with one row per x value.
    pub fn csv(&self) -> String {
        let mut header = vec![t(self.lang, self.experiment.x_label)];
        let curves = self.experiment.curves.iter();
        header.extend(curves.map(|curve| t(self.lang, curve.name)));
        if self.experiment.simulation.estimate.is_some() {
            header.extend([t(self.lang, key!("experiment.measured")), "±"]);
        }
        let columns = header.len();
        let mut out = String::new();
        push_row(&mut out, header);
        for row in self.rows() {
            let mut fields = vec![row.x.to_string()];
            fields.extend(row.curves.iter().map(f64::to_string));
            if let Some(estimate) = row.measured {
                fields.extend([estimate.value, estimate.margin()].map(|it| it.to_string()));
            }
            fields.resize(columns, String::new());
            push_row(&mut out, fields);
        }
        out
    }

    pub fn picture(&self) -> Picture {
        let experiment = self.experiment;
        let lang = self.lang;
        let rows = self.rows();
        let height = if self.width == DESKTOP_WIDTH {
            DESKTOP_HEIGHT
        } else {
            PHONE_HEIGHT
        };
        let bottom = height - X_AXIS_HEIGHT;
        let mut picture = Picture::new(self.width, height, t(lang, experiment.question));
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
            point(x, bottom - scale.normalize(value) * (bottom - top))
        };
        let right_aligned = TextStyle {
            anchor: Anchor::End,
            ..plain
        };
        for index in 0..=scale.steps() {
            let y = bottom - f64::from(index) / f64::from(scale.steps()) * (bottom - top);
            picture.line(
                point(PLOT_LEFT, y),
                point(right, y),
                ColorToken::Border,
                1.0,
            );
            let value = scale.tick_label(index, experiment.unit, lang);
            picture.text(point(PLOT_LEFT - 7.0, y + 5.0), &value, right_aligned);
            if self.has_downtime_axis() {
                picture.text(
                    point(right + 7.0, y + 5.0),
                    t(lang, DOWNTIME_LABELS[index as usize]),
                    plain,
                );
            }
        }
        if self.has_downtime_axis() {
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
        picture.dashed_line(
            point(selected_base.x, top - 4.0),
            selected_base,
            ColorToken::Accent,
            1.5,
        );
        let label_stride = (rows.len() as u32).div_ceil(20).max(1);
        for (_, row) in (0..)
            .zip(&rows)
            .filter(|(index, _)| index % label_stride == 0)
        {
            let below = point(project(row.x, 0.0).x, bottom + 18.0);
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
        let x_title_position = point((PLOT_LEFT + right) / 2.0, height - 4.0);
        picture.text(
            x_title_position,
            t(lang, experiment.x_label),
            centered.bold(),
        );

        for (index, curve) in experiment.curves.iter().enumerate().rev() {
            let paint = curve_paint(curve);
            let points: Vec<Point> = rows
                .iter()
                .map(|row| project(row.x, row.curves[index]))
                .collect();
            for pair in points.windows(2) {
                picture.push_line(pair[0], pair[1], paint);
            }
            for vertex in points.iter().filter(|_| curve.accuracy == Accuracy::Exact) {
                picture.circle(*vertex, 3.2, paint.stroke, ColorToken::None, 0.0);
            }
        }
        // Measurements, with error bars.
        for row in &rows {
            if let Some(estimate @ Estimate { value, .. }) = row.measured {
                let ends = [value - estimate.margin(), value + estimate.margin()]
                    .map(|y_value| project(row.x, y_value));
                // No number of nines stands for a sample without a failure, so it has only a range.
                if experiment.unit == AxisUnit::Nines && value == 1.0 {
                    picture.dashed_line(ends[0], ends[1], ColorToken::Success, 1.0);
                    continue;
                }
                picture.line(ends[0], ends[1], ColorToken::Success, 2.0);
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
                let value = row.curves[0];
                let vertex = project(row.x, row.curves[0]);
                let (color, y) = if value < previous_value {
                    (ColorToken::Danger, 22.0)
                } else {
                    (ColorToken::Success, -12.0)
                };
                let style = TextStyle {
                    color,
                    ..centered.bold()
                };
                let label = format_value(value, experiment.unit);
                let half_width = text_width(&label, FONT_SIZE) / 2.0;
                // A label that would reach into the second axis goes to the left of its point.
                let offset = if vertex.x + half_width > right {
                    point(-half_width - 14.0, 0.0)
                } else {
                    point(0.0, y)
                };
                picture.text(vertex + offset, &label, style);
                previous_value = value;
            }
        }
        picture
    }

    /// Draws the legend, with each curve's value at the highlighted x value. Returns the baseline
    /// of its last line.
    fn legend(&self, picture: &mut Picture, selected_row: Option<&PlotRow>) -> f64 {
        let experiment = self.experiment;
        let lang = self.lang;
        let plain = TextStyle::new(FONT_SIZE, Anchor::Start, ColorToken::Muted);
        let (mut x, mut y) = (PLOT_LEFT, 18.0);
        let mut entry = |line_style: Option<Paint>, name: TextKey, value: String| {
            let name = t(lang, name);
            let value_offset = 34.0 + text_width(name, FONT_SIZE);
            let width = value_offset + text_width(&value, FONT_SIZE) * 1.1;
            if x + width > self.width - 8.0 && x > PLOT_LEFT {
                (x, y) = (PLOT_LEFT, y + LINE_HEIGHT);
            }
            let center_y = y - 4.5;
            match line_style {
                Some(paint) => {
                    picture.push_line(point(x, center_y), point(x + 22.0, center_y), paint);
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
        for (index, curve) in experiment.curves.iter().enumerate() {
            let value = selected_row.map_or(0.0, |row| row.curves[index]);
            entry(
                Some(curve_paint(curve)),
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

/// Labels for the yearly downtime at 0%, 90%, 99%, ... availability.
const DOWNTIME_LABELS: [TextKey; 11] = [
    key!("experiment.downtime.0"),
    key!("experiment.downtime.1"),
    key!("experiment.downtime.2"),
    key!("experiment.downtime.3"),
    key!("experiment.downtime.4"),
    key!("experiment.downtime.5"),
    key!("experiment.downtime.6"),
    key!("experiment.downtime.7"),
    key!("experiment.downtime.8"),
    key!("experiment.downtime.9"),
    key!("experiment.downtime.10"),
];
