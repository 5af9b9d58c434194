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
use quorate_run::view_model::{QuorumState, QuorumVoteCount};

use super::DrawContext;
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::{Arrangement, Disc, StageLayout};
use crate::partition::hull::{RegionOutline, convex_hull};
use crate::picture::{Anchor, ColorToken, Paint, Picture, Shape, TextStyle};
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

/// The highlights at one point in time.
#[derive(Default)]
pub(super) struct QuorumHighlights {
    /// The regions, drawn behind the links.
    pub regions: Picture,
    /// The vote counts, drawn in front of the links.
    pub labels: Vec<Shape>,
}

pub(super) fn draw(
    vote_counts: &[QuorumVoteCount],
    now: Micros,
    context: DrawContext,
) -> QuorumHighlights {
    let DrawContext {
        layout,
        occupied,
        lang,
        reduced_motion,
        ..
    } = context;
    let mut highlights = QuorumHighlights::default();
    (highlights.regions.width, highlights.regions.height) =
        (layout.viewport.width, layout.viewport.height);
    let mut occupied = occupied.to_vec();
    for vote_count in vote_counts {
        let painter = HighlightPainter {
            vote_count,
            layout,
            occupied: &occupied,
            now,
            reduced_motion,
        };
        let label_bounds = painter.draw(&mut highlights, lang);
        occupied.extend(label_bounds);
    }
    highlights
}

/// Returns the vote count, such as "3 of 5".
pub(super) fn count_label(vote_count: &QuorumVoteCount) -> LocalizedMsg {
    msg!(
        "area.count",
        count = vote_count.votes,
        total = vote_count.total
    )
}

/// Returns the words below the count if the vote has decided a value or failed.
pub(super) fn outcome_label(vote_count: &QuorumVoteCount) -> Option<LocalizedMsg> {
    match (
        vote_count.state,
        vote_count.quorum_size.saturating_sub(vote_count.votes),
    ) {
        (QuorumState::Decided, _) => vote_count.decision_verb.map(LocalizedMsg::from),
        (QuorumState::Unreachable, 1) => Some(msg!("area.one_short")),
        (QuorumState::Unreachable, missing) => Some(msg!("area.short", n = missing)),
        (QuorumState::Collecting | QuorumState::Reached, _) => None,
    }
}

struct HighlightPainter<'a> {
    vote_count: &'a QuorumVoteCount,
    layout: &'a StageLayout,
    /// Areas that the label must avoid.
    occupied: &'a [Rect],
    now: Micros,
    reduced_motion: bool,
}

impl HighlightPainter<'_> {
    /// Draws the highlight and returns the bounds of its label, if it has one.
    fn draw(&self, highlights: &mut QuorumHighlights, lang: Lang) -> Option<Rect> {
        let QuorumVoteCount {
            state, collector, ..
        } = *self.vote_count;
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
        let ripple_progress = elapsed_fraction(self.now, self.vote_count.since, RIPPLE_TIME);
        if has_quorum && !self.reduced_motion && ripple_progress < 1.0 {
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
        let vote_count = self.vote_count;
        let position = |node: NodeId| Some(self.layout.node(node)?.center);
        let has_quorum = vote_count.votes >= vote_count.quorum_size;
        let extension_progress = |node: NodeId| {
            let mut recent_votes = vote_count.recent_votes.iter();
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
            .filter(|progress| *progress < 1.0 && !self.reduced_motion)
        };
        let (settled, recent): (Vec<_>, Vec<_>) = vote_count
            .members
            .iter()
            .partition(|node| extension_progress(*node).is_none());
        let mut points: Vec<Point> = settled.into_iter().filter_map(position).collect();
        if points.is_empty() {
            points.extend(position(vote_count.collector));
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
        if vote_count.state == QuorumState::Unreachable && !self.reduced_motion && self.uses_hull()
        {
            points.extend(self.stretch_point(&points));
        }
        points
    }

    /// Returns the point to which a failed quorum currently stretches, on the way to the nearest
    /// non-member.
    fn stretch_point(&self, from: &[Point]) -> Option<Point> {
        let progress = elapsed_fraction(self.now, self.vote_count.since, STRETCH_TIME);
        if progress >= 1.0 {
            return None;
        }
        let members = self.vote_count.members;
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

    /// Draws a label such as "3 of 5" inside the region or next to it.
    fn draw_label(
        &self,
        shapes: &mut Vec<Shape>,
        (color, soft_color): (ColorToken, ColorToken),
        lang: Lang,
    ) -> Option<Rect> {
        let QuorumVoteCount { state, since, .. } = *self.vote_count;
        // Show the label only once the region has almost finished moving.
        let duration = match state {
            QuorumState::Unreachable => STRETCH_TIME,
            QuorumState::Reached | QuorumState::Decided => FINAL_VOTE_TIME,
            QuorumState::Collecting => EXTEND_TIME,
        };
        let is_settled = self.reduced_motion || elapsed_fraction(self.now, since, duration) >= 0.6;
        if !is_settled || !self.uses_hull() {
            return None;
        }
        let count = render(&count_label(self.vote_count), lang);
        let status = outcome_label(self.vote_count).map(|status| render(&status, lang));
        let (rect, size) = self.place_label(&count, status.as_deref().unwrap_or_default())?;
        let center = point(rect.x + rect.w / 2.0, rect.y + size);
        let color = match state {
            QuorumState::Unreachable => ColorToken::Danger,
            _ => color,
        };
        // Hide the links behind the label.
        let backing = Outline::Rect(rect.inflate(LABEL_PADDING), 6.0);
        shapes.push(Shape::Path(backing, Paint::fill(soft_color)));
        let mut push_text = |position, text, size| {
            let style = TextStyle::new(size, Anchor::Middle, color).bold().halo(0.0);
            shapes.push(Shape::Text {
                position,
                text,
                style,
            });
        };
        push_text(center, count, size);
        if let Some(status) = status {
            let status_size = status_font_size(size);
            push_text(center + point(0.0, status_size * 1.3), status, status_size);
        }
        Some(rect)
    }

    /// Returns the bounds and font size of the label, as close to the region's center as nodes and
    /// other text allow.
    fn place_label(&self, count: &str, status: &str) -> Option<(Rect, f64)> {
        let members = self
            .vote_count
            .members
            .with(self.vote_count.collector)
            .iter();
        let discs: Vec<_> = members.filter_map(|node| self.layout.node(node)).collect();
        let r = discs.first()?.r;
        let sum = discs
            .iter()
            .fold(point(0.0, 0.0), |sum, disc| sum + disc.center);
        let center = sum * (1.0 / discs.len() as f64);
        let default_size = (r * 0.85).max(17.0);
        // Try the center and slightly below it, then rings of increasing radius.
        let center_offsets = [0.0, 0.3, 0.6].map(|down| point(0.0, down * default_size));
        let ring_offsets = (1..=10).flat_map(|ring| {
            let distance = f64::from(ring) * (r * 0.4).max(12.0);
            (0..12).map(move |step| {
                Point::polar(point(0.0, 0.0), f64::from(step) * TAU / 12.0, distance)
            })
        });
        // In the intro, the center is taken by the committed value.
        let is_intro = self.layout.arrangement == Arrangement::Intro;
        let lacks_quorum = self.vote_count.state == QuorumState::Unreachable;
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
        // Relax the constraints step by step: allow the caption areas, shrink the font, and finally
        // leave a region that is too small.
        let attempts = [
            (default_size, true, true),
            (default_size, false, true),
            (15.0, false, true),
            (17.0, true, false),
            (15.0, false, false),
        ];
        for (size, avoid_captions, stay_inside) in attempts {
            let (w, status_size) = (text_width(count, size), status_font_size(size));
            let status_lines = if status.is_empty() { 0.2 } else { 1.5 };
            let label_bounds = |center: Point| {
                let w = w.max(text_width(status, status_size));
                Rect {
                    x: center.x - w / 2.0,
                    y: center.y - size,
                    w,
                    h: size + status_size * status_lines,
                }
            };
            let is_free = |rect: &Rect| {
                (!stay_inside || hull.distance(rect.center()) == 0.0)
                    && self.is_free(*rect, avoid_captions)
            };
            let mut candidates = offsets.iter().map(|offset| label_bounds(center + *offset));
            if let Some(rect) = candidates.find(is_free) {
                return Some((rect, size));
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

/// Returns the font size of the status text below a count.
fn status_font_size(size: f64) -> f64 {
    (size * 0.5).max(13.0)
}

/// Returns the elapsed fraction of an animation, from 0 to 1.
fn elapsed_fraction(now: Micros, since: Micros, duration: Micros) -> f64 {
    (now.saturating_sub(since).0 as f64 / duration.0 as f64).min(1.0)
}

fn ease_out_cubic(t: f64) -> f64 {
    let remaining = 1.0 - t;
    1.0 - remaining * remaining * remaining
}
