//! Lays out a client history as bars from request to response, with one lane per client.
//!
//! All lanes share one time axis. It keeps the order of all requests and responses, so two bars
//! overlap exactly if their operations are concurrent. It is not to scale, because a pause between
//! two operations can be a hundred times as long as they are.

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::i18n::{Lang, format_command, render};
use quorate_core::ids::{ClientId, Micros};
use quorate_core::msg;
use quorate_run::ClientOp;
use quorate_view::outcome::Answer;

use crate::geometry::Rect;
use crate::text_metrics::text_width;

pub const FONT_SIZE: f64 = 13.0;
const LANE_HEIGHT: f64 = 34.0;
const BAR_HEIGHT: f64 = 24.0;
/// The space on either side of a label.
const LABEL_PADDING: f64 = 6.0;
/// The least distance between two different times.
const MIN_STEP: f64 = 14.0;
/// The space before the first time, which leaves room for a bar's outline.
const MARGIN: f64 = 2.0;

#[derive(Clone, PartialEq, Debug)]
pub struct HistoryLayout {
    /// The least width at which every label fits. The chart may be stretched beyond it.
    pub width: f64,
    pub height: f64,
    pub lanes: Vec<Lane>,
    /// One bar for each operation, in the order of the history.
    pub bars: Vec<Bar>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lane {
    pub client: ClientId,
    pub center_y: f64,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Bar {
    /// The rectangle of the bar. It reaches the right edge if the client is still waiting for a response.
    pub bounds: Rect,
    pub label: String,
    /// The operation can take effect at any later time, because its client knows no outcome.
    pub is_open_ended: bool,
}

impl HistoryLayout {
    /// Lays out `history`, which must be in the order of its requests.
    pub fn new(history: &[ClientOp], lang: Lang) -> HistoryLayout {
        let spans: Vec<Span> = (0..history.len())
            .map(|index| Span::new(&history[index], &history[index + 1..], lang))
            .collect();
        let positions = time_positions(&spans);
        let ends = spans.iter().map(|span| match span.to {
            Some(to) if to > span.from => positions[&to],
            _ => positions[&span.from] + span.min_width(),
        });
        let width = ends.fold(0.0, f64::max) + MIN_STEP;

        let clients: BTreeSet<ClientId> = history.iter().map(|op| op.client).collect();
        let center_y = |client| (clients.range(..client).count() as f64 + 0.5) * LANE_HEIGHT;
        let bar = |(op, span): (&ClientOp, Span)| {
            let x = positions[&span.from];
            Bar {
                bounds: Rect {
                    x,
                    y: center_y(op.client) - BAR_HEIGHT / 2.0,
                    w: span.to.map_or(width, |to| positions[&to]) - x,
                    h: BAR_HEIGHT,
                },
                label: span.label,
                is_open_ended: matches!(Answer::of_operation(op), None | Some(Answer::Unknown)),
            }
        };
        let lane = |&client: &ClientId| Lane {
            client,
            center_y: center_y(client),
        };
        HistoryLayout {
            width,
            height: clients.len() as f64 * LANE_HEIGHT,
            lanes: clients.iter().map(lane).collect(),
            bars: history.iter().zip(spans).map(bar).collect(),
        }
    }
}

/// The time for which a client waited for an operation.
struct Span {
    from: Micros,
    /// `None` if the client is still waiting.
    to: Option<Micros>,
    label: String,
}

impl Span {
    fn new(op: &ClientOp, later: &[ClientOp], lang: Lang) -> Span {
        let next_request = || {
            Some(
                later
                    .iter()
                    .find(|next| next.client == op.client)?
                    .invoked_at,
            )
        };
        Span {
            from: op.invoked_at,
            to: op.answered.map(|(at, _)| at).or_else(next_request),
            label: label(op, lang),
        }
    }

    fn min_width(&self) -> f64 {
        text_width(&self.label, FONT_SIZE) + 2.0 * LABEL_PADDING
    }
}

/// Returns the x coordinate of each time at which a span starts or ends.
fn time_positions(spans: &[Span]) -> BTreeMap<Micros, f64> {
    let times = spans
        .iter()
        .flat_map(|span| span.to.into_iter().chain([span.from]));
    let mut positions = BTreeMap::new();
    let mut earliest = MARGIN;
    for time in times.collect::<BTreeSet<Micros>>() {
        let ending = spans.iter().filter(|span| span.to == Some(time));
        let label_ends =
            ending.filter_map(|span| Some(positions.get(&span.from)? + span.min_width()));
        let x = label_ends.fold(earliest, f64::max);
        positions.insert(time, x);
        earliest = x + MIN_STEP;
    }
    positions
}

/// Returns the command and, unless it simply succeeded, its result.
fn label(op: &ClientOp, lang: Lang) -> String {
    let result = match Answer::of_operation(op) {
        None | Some(Answer::Acknowledged | Answer::Swapped) => {
            return format_command(op.command, lang);
        }
        Some(Answer::Read {
            value: Some(value), ..
        }) => value.to_string(),
        Some(Answer::Unknown) => "?".to_owned(),
        Some(answer) => render(&answer.name(), lang),
    };
    render(
        &msg!("history.bar.result", command = op.command, result = result),
        lang,
    )
}

#[cfg(test)]
mod tests {
    use quorate_core::op::{Command, Key, Response};

    use super::*;

    const READ_4: Response = Response::Done { value: Some(4) };

    fn read(client: u8, from_ms: u64, answer: Option<(u64, Response)>) -> ClientOp {
        ClientOp {
            client: ClientId(client),
            number: 0,
            command: Command::Read { key: Key(0) },
            invoked_at: Micros::from_millis(from_ms),
            answered: answer.map(|(at, response)| (Micros::from_millis(at), response)),
            in_conflict: false,
        }
    }

    #[test]
    fn bars_overlap_exactly_if_their_operations_do_and_hold_their_labels() {
        let times = [0, 1, 2, 50, 9_000];
        let intervals = times.iter().flat_map(|&from| times.map(|to| (from, to)));
        let intervals: Vec<(u64, u64)> = intervals.filter(|(from, to)| from < to).collect();
        for &first in &intervals {
            for &second in intervals.iter().filter(|second| first.0 <= second.0) {
                let history = [(0, first), (1, second)]
                    .map(|(client, (from, to))| read(client, from, Some((to, READ_4))));
                let layout = HistoryLayout::new(&history, Lang::Zh);
                let (a, b) = (layout.bars[0].bounds, layout.bars[1].bounds);
                assert_eq!(
                    a.right() > b.x + 1.0,
                    first.1 > second.0,
                    "{first:?} {second:?}"
                );
                assert_eq!(
                    a.right() < b.x - 1.0,
                    first.1 < second.0,
                    "{first:?} {second:?}"
                );
                assert!(a.bottom() < b.y && b.bottom() < layout.height);
                for bar in &layout.bars {
                    assert!(bar.bounds.w > text_width(&bar.label, FONT_SIZE));
                    assert!(bar.bounds.right() < layout.width && !bar.is_open_ended);
                }
            }
        }
    }

    #[test]
    fn operations_without_an_outcome_are_open_ended_and_leave_room_in_their_lane() {
        let history = [
            read(2, 0, Some((10, Response::Indeterminate))),
            read(2, 20, None),
            read(2, 30, None),
            read(0, 40, Some((50, READ_4))),
        ];
        let layout = HistoryLayout::new(&history, Lang::En);
        let bars = &layout.bars;
        let labels: Vec<&str> = bars.iter().map(|bar| bar.label.as_str()).collect();
        assert_eq!(labels, ["read x → ?", "read x", "read x", "read x → 4"]);
        assert!(
            bars.iter()
                .map(|bar| bar.is_open_ended)
                .eq([true, true, true, false])
        );
        assert!(bars[1].bounds.right() < bars[2].bounds.x + 0.01);
        assert!((bars[2].bounds.right() - layout.width).abs() < 0.01);
        assert!(
            layout
                .lanes
                .iter()
                .map(|lane| lane.client.letter())
                .eq(['A', 'C'])
        );
    }
}
