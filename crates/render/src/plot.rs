//! Line charts and CSV tables that compare an experiment's formulas with simulation results.

use std::fmt::Write as _;
use std::iter::repeat;

use quorate_core::i18n::{Lang, TextKey, t};
use quorate_core::key;
use quorate_course::experiments::{Curve, Measured, Question, Unit, Worth};
use quorate_run::sweep::Summary;

use crate::geometry::{Point, at};
use crate::picture::{Anchor, Ink, Picture, TextStyle};
use crate::text_metrics::width;

/// Plot width on a desktop.
pub const WIDE: f64 = 800.0;
/// Plot width on a phone. The font size stays the same.
pub const NARROW: f64 = 400.0;
const HEIGHT: f64 = 290.0;
const LEFT: f64 = 62.0;
const BOTTOM: f64 = HEIGHT - 40.0;
const SIZE: f64 = 14.0;
const LINE: f64 = 20.0;
/// Horizontal padding between the plot area's edges and the first and last x value.
const MARGIN: f64 = 26.0;

/// The inputs of a plot.
pub struct Answers<'a> {
    pub question: &'a Question,
    /// The current values of the experiment's sliders.
    pub set: &'a [u32],
    /// Simulation results for each x value. Empty until runs have finished.
    pub summaries: &'a [Summary],
    /// The highlighted x value.
    pub here: u32,
    pub width: f64,
    pub lang: Lang,
}

/// The formula values and the measurement at one x value.
pub struct Row {
    pub at: u32,
    pub curves: Vec<f64>,
    pub measured: Option<Measured>,
}

/// Formats a value compactly, for example 0.9914 as "99.14%".
pub fn words(value: f64, unit: Unit) -> String {
    let (value, sign) = match unit {
        Unit::Percent | Unit::Nines => (value * 100.0, "%"),
        Unit::Plain => (value, ""),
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
    format!("{value}{sign}")
}

/// Returns the color of a curve and whether it is dashed.
fn ink(curve: &Curve) -> (Ink, bool) {
    match curve.worth {
        Worth::Exact => (Ink::Accent, false),
        Worth::Near => (Ink::Soft, true),
        Worth::Claimed => (Ink::No, true),
    }
}

impl Answers<'_> {
    pub fn rows(&self) -> Vec<Row> {
        let summaries = self.summaries.iter().map(Some).chain(repeat(None));
        let range = (self.question.range)(self.set);
        let row = |(across, summary): (u32, Option<&Summary>)| {
            let curves = self.question.curves.iter();
            let summary = summary.filter(|summary| summary.runs > 0);
            Row {
                at: across,
                curves: curves.map(|curve| (curve.of)(self.set, across)).collect(),
                measured: summary.map(self.question.runs.measured),
            }
        };
        range.into_iter().zip(summaries).map(row).collect()
    }

    fn right(&self) -> f64 {
        let is_wide = self.question.unit == Unit::Nines && self.width == WIDE;
        self.width - if is_wide { 84.0 } else { 14.0 }
    }

    /// Returns the x value nearest to a horizontal position, given as a fraction of the picture's
    /// width.
    pub fn nearest(&self, part: f64) -> u32 {
        let range = (self.question.range)(self.set);
        let (from, to) = (LEFT + MARGIN, self.right() - MARGIN);
        let part = (part * self.width - from) / (to - from);
        let last = range.len() - 1;
        let place = libm::round(part.clamp(0.0, 1.0) * last as f64);
        range[place as usize]
    }

    /// Returns the data as CSV, with one row per x value.
    pub fn csv(&self) -> String {
        let name = |key| t(self.lang, key).replace('"', "\"\"");
        let question = self.question;
        let mut out = format!("\"{}\"", name(question.across));
        for curve in question.curves {
            let _ = write!(out, ",\"{}\"", name(curve.name));
        }
        let runs = t(self.lang, key!("numbers.measured"));
        let _ = writeln!(out, ",\"{runs}\",\"±\"");
        for row in self.rows() {
            let _ = write!(out, "{}", row.at);
            for value in row.curves {
                let _ = write!(out, ",{value}");
            }
            let _ = match row.measured {
                Some(Measured { value, error }) => writeln!(out, ",{value},{error}"),
                None => writeln!(out, ",,"),
            };
        }
        out
    }

    pub fn picture(&self) -> Picture {
        let (question, lang) = (self.question, self.lang);
        let rows = self.rows();
        let mut pen = Picture::new(self.width, HEIGHT, t(lang, question.asks));
        let plain = TextStyle::new(SIZE, Anchor::Start, Ink::Soft);
        let (first, last) = (rows[0].at, rows[rows.len() - 1].at);
        let here = self.here.clamp(first, last);
        let top = self.legend(&mut pen, rows.iter().find(|row| row.at == here)) + 32.0;
        let up = t(lang, question.up);
        pen.text(at(LEFT, top - 12.0), up, plain.bold());

        let scale = Scale::of(&rows, question);
        let right = self.right();
        let place = |across: u32, value: f64| -> Point {
            let part = f64::from(across - first) / f64::from((last - first).max(1));
            let part = if first == last { 0.5 } else { part };
            let x = LEFT + MARGIN + part * (right - LEFT - 2.0 * MARGIN);
            at(x, BOTTOM - scale.part(value) * (BOTTOM - top))
        };
        let end = TextStyle {
            anchor: Anchor::End,
            ..plain
        };
        for n in 0..=scale.steps() {
            let y = BOTTOM - f64::from(n) / f64::from(scale.steps()) * (BOTTOM - top);
            pen.line(at(LEFT, y), at(right, y), Ink::Line, 1.0, false);
            let value = words(scale.step(n), question.unit);
            pen.text(at(LEFT - 7.0, y + 5.0), &value, end);
            if right < self.width - 20.0 {
                pen.text(at(right + 7.0, y + 5.0), t(lang, DOWN[n as usize]), plain);
            }
        }
        if right < self.width - 20.0 {
            let above = at(self.width - 4.0, top - 12.0);
            pen.text(above, t(lang, key!("numbers.down")), end.bold());
        }
        let middle = TextStyle {
            anchor: Anchor::Middle,
            ..plain
        };
        let looked_at = place(here, 0.0);
        pen.line(
            at(looked_at.x, top - 4.0),
            looked_at,
            Ink::Accent,
            1.5,
            true,
        );
        let every = (rows.len() as u32).div_ceil(20).max(1);
        for (_, row) in (0..).zip(&rows).filter(|(n, _)| n % every == 0) {
            let below = at(place(row.at, 0.0).x, BOTTOM + 18.0);
            let style = match row.at == here {
                true => TextStyle {
                    ink: Ink::Ink,
                    ..middle.bold()
                },
                false => middle,
            };
            pen.text(below, &row.at.to_string(), style);
        }
        let across = at((LEFT + right) / 2.0, HEIGHT - 4.0);
        pen.text(across, t(lang, question.across), middle.bold());

        for (n, curve) in question.curves.iter().enumerate().rev() {
            let (ink, dashed) = ink(curve);
            let points: Vec<Point> = rows
                .iter()
                .map(|row| place(row.at, row.curves[n]))
                .collect();
            for pair in points.windows(2) {
                pen.line(pair[0], pair[1], ink, 2.5, dashed);
            }
            for point in points.iter().filter(|_| !dashed) {
                pen.circle(*point, 3.2, ink, Ink::None, 0.0);
            }
        }
        // Measurements, with error bars of two standard errors.
        for row in &rows {
            if let Some(Measured { value, error }) = row.measured {
                let ends = [value - 2.0 * error, value + 2.0 * error].map(|it| place(row.at, it));
                pen.line(ends[0], ends[1], Ink::Yes, 2.0, false);
                pen.circle(place(row.at, value), 4.5, Ink::Paper, Ink::Yes, 2.0);
            }
        }
        // Label each point, in red where availability is lower than at the previous x value.
        if question.unit == Unit::Nines && self.width == WIDE {
            let mut before = 0.0;
            for row in &rows {
                let (value, point) = (row.curves[0], place(row.at, row.curves[0]));
                let (ink, y) = match value < before {
                    true => (Ink::No, 22.0),
                    false => (Ink::Yes, -12.0),
                };
                let style = TextStyle {
                    ink,
                    ..middle.bold()
                };
                pen.text(
                    at(point.x, point.y + y),
                    &words(value, question.unit),
                    style,
                );
                before = value;
            }
        }
        pen
    }

    /// Draws the legend, with each curve's value at the highlighted x value. Returns the baseline
    /// of its last line.
    fn legend(&self, pen: &mut Picture, here: Option<&Row>) -> f64 {
        let (question, lang) = (self.question, self.lang);
        let plain = TextStyle::new(SIZE, Anchor::Start, Ink::Soft);
        let (mut x, mut y) = (LEFT, 18.0);
        let mut entry = |sign: Option<(Ink, bool)>, name: TextKey, value: String| {
            let name = t(lang, name);
            let before = 34.0 + width(name, SIZE);
            let wide = before + width(&value, SIZE) * 1.1;
            if x + wide > self.width - 8.0 && x > LEFT {
                (x, y) = (LEFT, y + LINE);
            }
            let middle = y - 4.5;
            match sign {
                Some((ink, dashed)) => {
                    pen.line(at(x, middle), at(x + 22.0, middle), ink, 2.5, dashed);
                }
                None => pen.circle(at(x + 11.0, middle), 4.0, Ink::Paper, Ink::Yes, 2.0),
            }
            pen.text(at(x + 28.0, y), name, plain);
            let style = TextStyle {
                ink: Ink::Ink,
                ..plain.bold()
            };
            pen.text(at(x + before, y), &value, style);
            x += wide + 18.0;
        };
        for (n, curve) in question.curves.iter().enumerate() {
            let value = here.map_or(0.0, |row| row.curves[n]);
            entry(Some(ink(curve)), curve.name, words(value, question.unit));
        }
        if let Some(measured) = here.and_then(|row| row.measured) {
            let value = format_measured(measured, question.unit);
            entry(None, key!("numbers.measured"), value);
        }
        y
    }
}

/// Formats a measurement with its margin of two standard errors.
pub fn format_measured(measured: Measured, unit: Unit) -> String {
    let error = words(2.0 * measured.error, unit);
    format!("{} ± {error}", words(measured.value, unit))
}

/// Labels for the yearly downtime at 0%, 90%, 99%, ... availability.
const DOWN: [TextKey; 6] = [
    key!("numbers.down.0"),
    key!("numbers.down.1"),
    key!("numbers.down.2"),
    key!("numbers.down.3"),
    key!("numbers.down.4"),
    key!("numbers.down.5"),
];

/// The scale of the y axis.
enum Scale {
    /// Linear, with the number of steps and the step size.
    Even(u32, f64),
    /// Logarithmic, up to this number of nines of availability.
    Nines(u32),
}

impl Scale {
    fn of(rows: &[Row], question: &Question) -> Scale {
        let highest = highest(rows, question);
        if question.unit == Unit::Nines {
            let most = DOWN.len() as u32 - 1;
            return Scale::Nines((libm::ceil(nines(highest)) as u32).clamp(1, most));
        }
        let step = nice(highest / 4.0);
        Scale::Even(libm::ceil(highest / step - 1e-9) as u32, step)
    }

    fn steps(&self) -> u32 {
        let (Scale::Even(steps, _) | Scale::Nines(steps)) = self;
        *steps
    }

    /// Returns the value at the `n`th grid line.
    fn step(&self, n: u32) -> f64 {
        match self {
            Scale::Even(_, step) => round(f64::from(n) * step),
            Scale::Nines(_) => round(1.0 - libm::pow(10.0, -f64::from(n))),
        }
    }

    /// Maps a value to the range from 0 (lowest grid line) to 1 (highest).
    fn part(&self, value: f64) -> f64 {
        let value = match self {
            Scale::Even(_, step) => value / step,
            Scale::Nines(_) => nines(value),
        };
        (value / f64::from(self.steps())).clamp(0.0, 1.0)
    }
}

/// Converts an availability to nines: 0.9 is 1 and 0.99 is 2.
fn nines(part: f64) -> f64 {
    -libm::log10((1.0 - part).clamp(1e-9, 1.0))
}

/// Returns the largest value that the y axis must cover. Curves that only show an article's claim
/// are ignored and may be clipped.
fn highest(rows: &[Row], question: &Question) -> f64 {
    let sound = |row: &Row| {
        let known = question.curves.iter().zip(row.curves.clone());
        let known = known.filter(|(curve, _)| curve.worth != Worth::Claimed);
        let known = known.map(|(_, value)| value).fold(0.0, f64::max);
        row.measured.map_or(known, |it| known.max(it.value))
    };
    rows.iter().map(sound).fold(1e-6, f64::max)
}

/// Rounds up to 1, 2, 2.5 or 5 times a power of ten.
fn nice(step: f64) -> f64 {
    let power = libm::pow(10.0, libm::floor(libm::log10(step)));
    let times = [1.0, 2.0, 2.5, 5.0, 10.0];
    let fits = times
        .into_iter()
        .find(|times| times * power >= step * 0.999);
    fits.unwrap_or(10.0) * power
}

/// Rounds to six decimals to remove floating-point noise.
fn round(value: f64) -> f64 {
    libm::round(value * 1e6) / 1e6
}

#[cfg(test)]
mod tests {
    use quorate_course::experiments::QUESTIONS;

    use super::*;

    #[test]
    fn values_are_short_and_percent_where_they_are_parts() {
        assert_eq!(words(0.99144, Unit::Percent), "99.14%");
        assert_eq!(words(0.9988, Unit::Percent), "99.88%");
        assert_eq!(words(0.00059, Unit::Percent), "0.059%");
        assert_eq!(words(1.0, Unit::Percent), "100%");
        assert_eq!(words(74.0, Unit::Plain), "74");
        assert_eq!(words(0.8333, Unit::Plain), "0.833");
    }

    #[test]
    fn every_question_is_drawn_and_has_a_table() {
        for question in &QUESTIONS {
            let set: Vec<u32> = question.knobs.iter().map(|knob| knob.usual).collect();
            for lang in [Lang::En, Lang::Zh] {
                let answers = Answers {
                    question,
                    set: &set,
                    summaries: &[],
                    here: 3,
                    width: WIDE,
                    lang,
                };
                let lines = answers.csv().lines().count();
                assert_eq!(lines, answers.rows().len() + 1, "{}", question.id);
                assert!(answers.picture().shapes.len() > 20);
            }
        }
    }
}
