//! Draws the region that grows around the voters as a quorum forms.
//!
//! Each vote extends the region to its node. When the quorum is reached, the region emits one
//! ripple and turns green for a decision, or blue for any other quorum. The drawing depends only on
//! the simulated time, so exports match the page.

use std::f64::consts::TAU;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::tally::Outcome;
use quorate_run::view_model::{QuorumState, TallyView};

use super::DrawContext;
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::{Arrangement, Disc, StageLayout};
use crate::partition::hull::{RegionOutline, convex_hull};
use crate::picture::{Anchor, ColorToken, Paint, Picture, Shape, TextStyle, wrap_lines};
use crate::text_metrics::text_width;

/// The simulated time that the region takes to extend to a new voter.
const EXTEND_TIME: Micros = Micros::from_millis(12);
/// The time to extend to the vote that completes the quorum. It is shorter because playback slows
/// down for this vote and the ripple.
const FINAL_VOTE_TIME: Micros = Micros::from_millis(5);
const RIPPLE_TIME: Micros = Micros::from_millis(16);
/// The duration of the animation in which a failed quorum stretches towards another node and
/// retracts.
const STRETCH_TIME: Micros = Micros::from_millis(26);
/// The margin by which a label's background extends beyond its text.
const LABEL_PADDING: f64 = 3.0;
/// The height of a line of a label, relative to its font size.
const LINE_HEIGHT: f64 = 1.25;
/// The number of positions for a label that count as near its region: the center and ten rings.
const NEARBY_POSITIONS: usize = 3 + 10 * 12;
/// The widths at which a title is wrapped if there is no room for it on one line.
const WRAPPED_TITLE_WIDTHS: [f64; 2] = [110.0, 72.0];

/// The highlights at one point in time.
#[derive(Default)]
pub(super) struct QuorumHighlights {
    /// The regions, drawn behind the links.
    pub regions: Picture,
    /// The vote counts, drawn in front of the links.
    pub labels: Vec<Shape>,
}

pub(super) fn draw(tallies: &[TallyView], now: Micros, context: DrawContext) -> QuorumHighlights {
    let DrawContext {
        layout,
        occupied,
        lang,
        reduced_motion,
        is_paused,
        ..
    } = context;
    let mut highlights = QuorumHighlights::default();
    (highlights.regions.width, highlights.regions.height) =
        (layout.viewport.width, layout.viewport.height);
    let mut occupied = occupied.to_vec();
    for view in tallies {
        let painter = HighlightPainter {
            view,
            layout,
            occupied: &occupied,
            now,
            is_still: reduced_motion || is_paused,
        };
        let label_bounds = painter.draw(&mut highlights, lang);
        occupied.extend(label_bounds);
    }
    highlights
}

/// Returns the words below the count, if the vote has come to a result.
pub(super) fn outcome_label(view: &TallyView) -> Option<LocalizedMsg> {
    match (
        view.tally.outcome,
        view.state(),
        view.tally.count().missing(),
    ) {
        (Outcome::Elected, ..) => Some(msg!("area.elected")),
        (Outcome::Stored, ..) => Some(msg!("area.stored")),
        (_, QuorumState::Decided, _) => Some(view.decision_verb.into()),
        (_, QuorumState::Unreachable, 1) => Some(msg!("area.one_short")),
        (_, QuorumState::Unreachable, missing @ 2..) => Some(msg!("area.short", n = missing)),
        _ => None,
    }
}

struct HighlightPainter<'a> {
    view: &'a TallyView,
    layout: &'a StageLayout,
    /// Areas that the label must avoid.
    occupied: &'a [Rect],
    now: Micros,
    /// Draws the end state of every animation.
    is_still: bool,
}

impl HighlightPainter<'_> {
    /// Draws the highlight and returns the bounds of its label, if it has one.
    fn draw(&self, highlights: &mut QuorumHighlights, lang: Lang) -> Option<Rect> {
        let (state, collector) = (self.view.state(), self.view.tally.collector);
        let disc = self.layout.node(collector)?;
        let padding = disc.r * 1.4;
        let (color, soft_color) = match state {
            QuorumState::Collecting => (ColorToken::Pending, ColorToken::PendingSoft),
            QuorumState::Unreachable => (ColorToken::Inactive, ColorToken::InactiveSoft),
            QuorumState::Reached => (ColorToken::Accent, ColorToken::AccentSoft),
            QuorumState::Decided => (ColorToken::Success, ColorToken::SuccessSoft),
        };
        let has_quorum = matches!(state, QuorumState::Reached | QuorumState::Decided);
        let border_width = if has_quorum { 3.0 } else { 1.8 };
        let picture = &mut highlights.regions;
        for outline in self.outlines(padding) {
            let paint = Paint::fill(soft_color).with_stroke(color, border_width);
            picture.draw(Outline::Path(outline), paint);
        }
        let ripple_progress = elapsed_fraction(self.now, self.view.since, RIPPLE_TIME);
        if has_quorum && !self.is_still && ripple_progress < 1.0 {
            // Quadratic ease-out.
            let eased = 1.0 - (1.0 - ripple_progress) * (1.0 - ripple_progress);
            let distance = padding + disc.r * (0.25 + 1.9 * eased);
            for outline in self.outlines(distance) {
                let paint = Paint::line(color, disc.r * (0.3 - 0.2 * eased));
                picture.draw(
                    Outline::Path(outline),
                    paint.with_opacity(0.55 * (1.0 - ripple_progress)),
                );
            }
        }
        self.draw_label(&mut highlights.labels, (color, soft_color), lang)
    }

    /// Returns SVG paths at distance `padding` from the nodes' centers: one hull in a ring layout, and
    /// one circle per node in a row layout.
    fn outlines(&self, padding: f64) -> Vec<String> {
        let points = self.points();
        let path = |corners: Vec<Point>| RegionOutline::Hull { corners, padding }.hull_path();
        if self.uses_hull() {
            path(convex_hull(points)).into_iter().collect()
        } else {
            points.into_iter().filter_map(|p| path(vec![p])).collect()
        }
    }

    fn uses_hull(&self) -> bool {
        self.layout.chart.is_none() && self.layout.log_grid.is_none()
    }

    /// Returns the points that the region must cover: the voters' centers, or points on the way to
    /// the most recent voters.
    fn points(&self) -> Vec<Point> {
        let position = |node: NodeId| Some(self.layout.node(node)?.center);
        let has_quorum = self.view.tally.outcome.is_success();
        let extension_progress = |node: NodeId| {
            let mut recent_votes = self.view.recent_votes.iter();
            let (_, counted_at) = recent_votes.find(|(voter, _)| *voter == node)?;
            let time = if has_quorum {
                FINAL_VOTE_TIME
            } else {
                EXTEND_TIME
            };
            Some(ease_out_cubic(elapsed_fraction(
                self.now,
                *counted_at,
                time,
            )))
            .filter(|progress| *progress < 1.0 && !self.is_still)
        };
        let (settled, recent): (Vec<_>, Vec<_>) = self
            .view
            .tally
            .counted_voters()
            .iter()
            .partition(|node| extension_progress(*node).is_none());
        let mut points: Vec<Point> = settled.into_iter().filter_map(position).collect();
        if points.is_empty() {
            points.extend(position(self.view.tally.collector));
        }
        let nearest = |to: Point, from: &[Point]| {
            let mut from = from.iter().copied();
            let first = from.next()?;
            Some(from.fold(first, |a, b| {
                if b.distance(to) < a.distance(to) {
                    b
                } else {
                    a
                }
            }))
        };
        let extending = recent.into_iter().filter_map(|node| {
            let to = position(node)?;
            Some(nearest(to, &points)?.lerp(to, extension_progress(node)?))
        });
        let extending: Vec<Point> = extending.collect();
        points.extend(extending);
        if self.view.state() == QuorumState::Unreachable && !self.is_still && self.uses_hull() {
            points.extend(self.stretch_point(&points));
        }
        points
    }

    /// Returns the point to which a failed quorum currently stretches, on the way to the nearest
    /// non-member.
    fn stretch_point(&self, from: &[Point]) -> Option<Point> {
        let progress = elapsed_fraction(self.now, self.view.since, STRETCH_TIME);
        if progress >= 1.0 {
            return None;
        }
        let members = self.view.tally.counted_voters();
        let non_members = (0..self.layout.nodes.len() as u8).map(NodeId);
        let non_members = non_members.filter(|node| !members.contains(*node));
        let non_members = non_members.filter_map(|node| Some(self.layout.node(node)?.center));
        let pairs = non_members.flat_map(|to| from.iter().map(move |from| (*from, to)));
        let (origin, target) =
            pairs.min_by(|(a, b), (c, d)| a.distance(*b).total_cmp(&c.distance(*d)))?;
        // Extend along half a sine wave with its peak cut off, and vibrate while at the peak.
        let extension = libm::sin(progress * std::f64::consts::PI).min(0.85);
        let vibration = 0.03 * libm::sin(progress * 60.0) * f64::from(u8::from(extension >= 0.85));
        Some(origin.lerp(target, 0.45 * extension + vibration))
    }

    /// Draws what is counted, the count and the outcome inside the region or next to it.
    fn draw_label(
        &self,
        shapes: &mut Vec<Shape>,
        (color, soft_color): (ColorToken, ColorToken),
        lang: Lang,
    ) -> Option<Rect> {
        let (state, since) = (self.view.state(), self.view.since);
        // Show the label only once the region has almost finished moving.
        let duration = match state {
            QuorumState::Unreachable => STRETCH_TIME,
            QuorumState::Reached | QuorumState::Decided => FINAL_VOTE_TIME,
            QuorumState::Collecting => EXTEND_TIME,
        };
        let is_settled = self.is_still || elapsed_fraction(self.now, since, duration) >= 0.6;
        if !is_settled || !self.uses_hull() {
            return None;
        }
        let label = Label {
            // The intro has a single kind of vote.
            title: (self.layout.arrangement != Arrangement::Intro)
                .then(|| render(&self.view.title, lang)),
            counts: self
                .view
                .tally
                .count_labels()
                .iter()
                .map(|count| render(count, lang))
                .collect(),
            outcome: outcome_label(self.view).map(|outcome| render(&outcome, lang)),
        };
        let (rect, lines) = self.place_label(&label)?;
        let color = match state {
            QuorumState::Unreachable => ColorToken::Danger,
            _ => color,
        };
        // Hide the links behind the label.
        let backing = Outline::Rect(rect.inflate(LABEL_PADDING), 6.0);
        shapes.push(Shape::Path(backing, Paint::fill(soft_color)));
        let mut top = rect.y;
        for (text, size) in lines {
            shapes.push(Shape::Text {
                position: point(rect.center().x, top + size),
                text,
                style: TextStyle::new(size, Anchor::Middle, color).bold().halo(0.0),
            });
            top += size * LINE_HEIGHT;
        }
        Some(rect)
    }

    /// Returns the bounds and lines of the label, as close to the region's center as nodes and
    /// other text allow.
    fn place_label(&self, label: &Label) -> Option<(Rect, Vec<(String, f64)>)> {
        let tally = &self.view.tally;
        let members = tally.counted_voters().with(tally.collector).iter();
        let discs: Vec<_> = members.filter_map(|node| self.layout.node(node)).collect();
        let r = discs.first()?.r;
        let sum = discs
            .iter()
            .fold(point(0.0, 0.0), |sum, disc| sum + disc.center);
        let center = sum * (1.0 / discs.len() as f64);
        let default_size = (r * 0.85).max(17.0);
        // Try the center and slightly below it, then rings of increasing radius.
        let center_offsets = [0.0, 0.3, 0.6].map(|down| point(0.0, down * default_size));
        let ring_offsets = (1..=20).flat_map(|ring| {
            let distance = f64::from(ring) * (r * 0.4).max(12.0);
            (0..12).map(move |step| {
                Point::polar(point(0.0, 0.0), f64::from(step) * TAU / 12.0, distance)
            })
        });
        // In the intro, the center is taken by the committed value.
        let is_intro = self.layout.arrangement == Arrangement::Intro;
        let lacks_quorum = self.view.state() == QuorumState::Unreachable;
        if is_intro && (!lacks_quorum || center.distance(self.layout.center) < r * 1.8) {
            return None;
        }
        let ring_offsets = ring_offsets.filter(|_| !is_intro);
        let offsets: Vec<Point> = center_offsets.into_iter().chain(ring_offsets).collect();
        let corners = convex_hull(discs.iter().map(|disc| disc.center).collect());
        let hull = RegionOutline::Hull {
            corners,
            padding: r,
        };
        // Relax the constraints step by step: allow the caption areas, shrink the font, leave a
        // region that is too small, and finally wrap the title.
        let attempts = [
            (default_size, true, true, f64::INFINITY),
            (default_size, false, true, f64::INFINITY),
            (15.0, false, true, f64::INFINITY),
            (17.0, true, false, f64::INFINITY),
            (15.0, false, false, f64::INFINITY),
            (15.0, false, false, WRAPPED_TITLE_WIDTHS[0]),
            (15.0, false, false, WRAPPED_TITLE_WIDTHS[1]),
        ];
        // Move far from the region only if no form of the label fits near it.
        let attempts = offsets
            .chunks(NEARBY_POSITIONS)
            .flat_map(|offsets| attempts.map(|attempt| (offsets, attempt)));
        for (offsets, (size, avoid_captions, stay_inside, title_width)) in attempts {
            let lines = label.lines(size, title_width);
            let widths = lines.iter().map(|(text, size)| text_width(text, *size));
            let w = widths.fold(0.0, f64::max);
            let h: f64 = lines.iter().map(|(_, size)| size * LINE_HEIGHT).sum();
            let label_bounds = |center: Point| Rect::from_center(center, w, h);
            let is_free = |rect: &Rect| {
                (!stay_inside || hull.distance(rect.center()) == 0.0)
                    && self.is_free(*rect, avoid_captions)
            };
            let mut candidates = offsets.iter().map(|offset| label_bounds(center + *offset));
            if let Some(rect) = candidates.find(is_free) {
                return Some((rect, lines));
            }
        }
        None
    }

    /// Returns whether `rect` is clear of nodes, clients and text. With `avoid_captions`, it must also
    /// avoid the space below nodes, where captions may appear.
    fn is_free(&self, rect: Rect, avoid_captions: bool) -> bool {
        let caption_area = |disc: &Disc| Rect {
            x: disc.center.x - 46.0,
            y: disc.center.y,
            w: 92.0,
            h: disc.r + 32.0,
        };
        let mut nodes = self.layout.nodes.iter();
        let is_clear = |disc: &Disc| {
            rect.distance(disc.center) > disc.r + LABEL_PADDING
                && !(avoid_captions && caption_area(disc).overlaps(rect))
        };
        let mut obstacles = self.occupied.iter().chain(&self.layout.clients);
        self.layout
            .viewport
            .bounds()
            .contains_rect(rect.inflate(LABEL_PADDING))
            && nodes.all(is_clear)
            && !obstacles.any(|other| other.overlaps(rect))
    }
}

/// The text of a highlight.
struct Label {
    title: Option<String>,
    /// One count per threshold.
    counts: Vec<String>,
    outcome: Option<String>,
}

impl Label {
    /// Returns each line with its font size, given that of a single count.
    fn lines(&self, count_size: f64, max_title_width: f64) -> Vec<(String, f64)> {
        let small_size = (count_size * 0.5).max(13.0);
        let count_size = (count_size / self.counts.len() as f64).max(15.0);
        let title = self.title.iter().flat_map(|title| {
            if text_width(title, small_size) <= max_title_width {
                return vec![title.clone()];
            }
            // No-break spaces keep a value such as "x = 3" on one line.
            wrap_lines(
                &title.replace(" = ", "\u{a0}=\u{a0}"),
                small_size,
                max_title_width,
            )
        });
        let title = title.map(|line| (line, small_size));
        let counts = self.counts.iter().map(|count| (count.clone(), count_size));
        let outcome = self
            .outcome
            .iter()
            .map(|outcome| (outcome.clone(), small_size));
        title.chain(counts).chain(outcome).collect()
    }
}

/// Returns the elapsed fraction of an animation, from 0 to 1.
fn elapsed_fraction(now: Micros, since: Micros, duration: Micros) -> f64 {
    (now.saturating_sub(since).0 as f64 / duration.0 as f64).min(1.0)
}

fn ease_out_cubic(t: f64) -> f64 {
    let remaining = 1.0 - t;
    1.0 - remaining * remaining * remaining
}
