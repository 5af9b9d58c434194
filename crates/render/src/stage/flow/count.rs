//! Draws the hexagon in which the collector counts.

use quorate_view::stage::flow::Seats;
use quorate_view::wording::Tone;

use super::{BORDER_WIDTH, ChartPainter};
use crate::geometry::outline::Outline;
use crate::picture::{ColorToken, Shape};
use crate::stage::ShapeGroup;
use crate::stage::counts::{self, capitalized, count_mark, result_fill, seat_row};
use crate::stage::marks::{CountMark, Fill, SeatMark, SeatRowMark};

impl ChartPainter<'_> {
    /// Returns the hexagon with its seats, and its words.
    pub(super) fn draw_count(&self) -> [ShapeGroup; 2] {
        let (chart, cluster) = (&self.chart, self.cluster);
        let count = chart.count.count(cluster);
        let fill = result_fill(chart.result.tone, count.map(|count| count.hue));
        let mut mark = match count {
            Some(count) => count_mark(count, cluster, self.lang),
            None => self.empty_mark(fill),
        };
        // The grid itself shows which nodes have voted.
        if cluster.grid_width.is_some() {
            mark.rows.clear();
        }
        if let Some(count) = count {
            // The box above names the collector.
            mark.detail = if mark.rows.is_empty() {
                capitalized(&chart.count.text, self.lang)
            } else {
                capitalized(&count.votes(), self.lang)
            };
        }
        mark.backdrop = Some(fill);
        let paint = match fill {
            // Nobody counts yet.
            Fill::Outlined(color) if count.is_none() && chart.result.tone == Tone::Open => {
                Fill::Empty.paint(color, BORDER_WIDTH).dashed(&[7.0, 5.0])
            }
            Fill::Outlined(color) => Fill::Empty.paint(color, BORDER_WIDTH),
            Fill::Pale(color @ ColorToken::Pending) => {
                let mut paint = fill.paint(color, BORDER_WIDTH);
                // The yellow seats must stand out from it.
                paint.fill = ColorToken::PendingSoft;
                paint
            }
            _ => fill.paint(ColorToken::Inactive, BORDER_WIDTH),
        };
        let areas = match chart.count.seats {
            Seats::InReach(_) => mark.centered_with_detail(self.places.count_areas()),
            _ => self.places.count_areas(),
        };
        let [mut seats, words] = counts::groups(&mark, areas, count);
        let hexagon = Outline::Polygon(self.places.count_corners().to_vec());
        seats.shapes.insert(0, Shape::Path(hexagon, paint));
        [seats, words]
    }

    /// Returns the mark for a chart that has no count yet. While there is no result either, the question that
    /// the count will answer is shown in the result's place.
    fn empty_mark(&self, fill: Fill) -> CountMark {
        let chart = &self.chart;
        let row = match &chart.count.seats {
            Seats::Empty { required, total } => Some(SeatRowMark {
                seats: vec![SeatMark::new("", Fill::Empty); (*total).into()],
                threshold: required.map(|count| (count, String::new())),
                ..SeatRowMark::default()
            }),
            // The question gives the threshold.
            Seats::InReach(row) => Some(SeatRowMark {
                threshold: row
                    .threshold
                    .as_ref()
                    .map(|(votes, _)| (*votes, String::new())),
                ..seat_row(row.clone(), self.lang)
            }),
            Seats::None | Seats::Counted(_) => None,
        };
        let question = capitalized(&chart.count.text, self.lang);
        let answer = capitalized(&chart.result.text, self.lang);
        let (result, detail, color) = if answer.is_empty() {
            (question, Vec::new(), ColorToken::Foreground)
        } else if chart.result.tone == Tone::Neutral {
            (answer, question, ColorToken::Foreground)
        } else {
            (answer, question, fill.color())
        };
        CountMark {
            heading: Vec::new(),
            rows: Vec::from_iter(row),
            result,
            detail,
            color,
            backdrop: None,
        }
    }
}
