//! Draws the quorum intersection animation: the nodes, each group's outline and tally, and the crack.

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::quorum::Quorum;
use quorate_render::geometry::outline::Outline;
use quorate_render::geometry::{Rect, point};
use quorate_render::layout::Disc;
use quorate_render::layout::count::CountAreas;
use quorate_render::picture::{ColorToken, Paint, Shape};
use quorate_render::stage::grid;
use quorate_render::stage::marks::{CountMark, Fill, NodeMark, SeatMark, SeatRowMark, SeatSign};
use quorate_render::stage::partitions::crack;

use super::{Group, IntersectionAnimation, PARTITION_START_MS, TALLY_MARGIN};

/// The color of each group's outline, and its distance from the members' centers in node radii. The
/// distances differ, so that both outlines show where they would coincide.
const OUTLINES: [(ColorToken, f64); 2] = [(ColorToken::Term3, 1.17), (ColorToken::Term2, 1.32)];
const MAX_TALLY_WIDTH: f64 = 280.0;

impl IntersectionAnimation {
    pub fn discs(&self) -> impl Iterator<Item = (NodeId, Disc)> {
        let r = self.node_radius();
        let discs = self.bodies.iter().map(move |body| Disc {
            center: body.position,
            r: r * body.scale,
        });
        (0..).map(NodeId).zip(discs)
    }

    /// Returns everything but the nodes, which are drawn on top.
    pub fn background(&self, lang: Lang) -> Vec<Shape> {
        let (nodes, tallies) = self.areas();
        let mut shapes = match self.grid() {
            Some(cells) if self.pair.has_zones => grid::draw_zones(cells, lang)
                .flat_map(|zone| zone.shapes)
                .collect(),
            Some(cells) => grid::draw(cells, lang).shapes,
            None => Vec::new(),
        };
        if self.has_crack() {
            let has_outsiders = !self.pair.outsiders().is_empty();
            let bottom = nodes.h - self.node_radius() * if has_outsiders { 1.5 } else { 0.0 };
            let x = nodes.center().x;
            shapes.push(crack([point(x, 0.0), point(x, bottom)], 1.0));
        }
        let tallies = tallies.inflate(-TALLY_MARGIN);
        let width = ((tallies.w - TALLY_MARGIN) / 2.0).min(MAX_TALLY_WIDTH);
        for (index, group) in self.pair.groups.iter().enumerate() {
            shapes.extend(self.outlines(index));
            let bounds = tallies.cell_in_row(index, 2, width, TALLY_MARGIN);
            shapes.extend(
                self.tally(group, OUTLINES[index].0, lang)
                    .shapes(CountAreas::with_heading(bounds)),
            );
        }
        shapes
    }

    /// Returns the text of each group's tally, for screen readers.
    pub fn describe_counts(&self, lang: Lang) -> [String; 2] {
        self.pair.groups.each_ref().map(|group| {
            let tally = self.tally(group, ColorToken::None, lang);
            let needs = self.seats(group, lang).threshold.map(|(_, label)| label);
            let parts = tally
                .heading
                .into_iter()
                .chain(tally.result)
                .chain(tally.detail);
            Vec::from_iter(parts.chain(needs)).join(", ")
        })
    }

    /// Returns a node's shapes, the first of which is its disc.
    pub fn node_shapes(&self, node: NodeId, disc: Disc, lang: Lang) -> Vec<Shape> {
        let fill = self.voter_fill(node);
        let text = &self.pair.nodes[node.index()];
        let translate = |text: &Option<LocalizedMsg>| text.as_ref().map(|text| render(text, lang));
        let name = node.display_number().to_string();
        let mut mark = NodeMark::new(disc.center, disc.r, name, fill);
        mark.text.headline.extend(translate(&text.value));
        mark.text
            .notes
            .extend(translate(&text.note).map(|note| vec![note].into()));
        mark.shapes()
    }

    /// A voter has the color of its group. One that is in both stands out.
    fn voter_fill(&self, node: NodeId) -> Fill {
        match self
            .pair
            .groups
            .each_ref()
            .map(|group| group.yes.contains(node))
        {
            [true, true] => Fill::Solid(ColorToken::Foreground),
            [true, false] => Fill::Solid(OUTLINES[0].0),
            [false, true] => Fill::Solid(OUTLINES[1].0),
            [false, false] => Fill::Empty,
        }
    }

    pub(super) fn has_crack(&self) -> bool {
        let is_due = |ms: f64| ms >= PARTITION_START_MS || (self.reduced_motion && ms > 0.0);
        self.pair.shared().is_empty() && self.pair.separation_ms.is_some_and(is_due)
    }

    /// Returns one outline around a group or, if that would touch another node, one around each member.
    fn outlines(&self, index: usize) -> Vec<Shape> {
        let (color, padding) = OUTLINES[index];
        let r = self.node_radius();
        let paint = Paint::line(color, 3.5);
        if let Some(bounds) = self.group_bounds(index) {
            let outline = Outline::Rect(bounds, r * padding);
            let tint = Paint::fill(color).with_opacity(0.08);
            return vec![
                Shape::Path(outline.clone(), tint),
                Shape::Path(outline, paint),
            ];
        }
        let members = self.pair.groups[index].members;
        let discs = self.discs().filter(|(node, _)| members.contains(*node));
        let circle = |(_, disc): (_, Disc)| Outline::Circle(disc.center, disc.r * padding);
        discs.map(|disc| Shape::Path(circle(disc), paint)).collect()
    }

    /// Returns the box around a separated group, provided that it is clear of all other nodes.
    pub(super) fn group_bounds(&self, index: usize) -> Option<Rect> {
        let members = self.pair.groups[index].members;
        let (inside, outside): (Vec<_>, Vec<_>) =
            self.discs().partition(|(node, _)| members.contains(*node));
        let size = 2.0 * self.node_radius() * OUTLINES[index].1;
        let squares = inside
            .iter()
            .map(|(_, disc)| Rect::from_center(disc.center, size, size));
        let bounds = squares.reduce(Rect::union)?;
        let is_clear = outside
            .iter()
            .all(|(_, disc)| bounds.distance(disc.center) >= disc.r);
        (self.is_separating() && is_clear).then_some(bounds)
    }

    fn tally(&self, group: &Group, color: ColorToken, lang: Lang) -> CountMark {
        let all = NodeSet::all(self.pair.node_count());
        let [count, total] = [group.yes, all].map(|nodes| group.quorum.weight_of(nodes));
        let count = msg!("area.count", count = count, total = total);
        let has_failed = group.result.is_some() && !group.quorum.is_met(group.yes);
        let mut lines = group
            .result
            .iter()
            .chain([&count])
            .map(|line| render_capitalized(line, lang));
        CountMark {
            heading: vec![render_capitalized(&group.title, lang)],
            rows: vec![self.seats(group, lang)],
            result: Vec::from_iter(lines.next()),
            detail: lines.collect(),
            color: if has_failed {
                ColorToken::Danger
            } else {
                color
            },
            backdrop: None,
        }
    }

    /// Votes fill the seats from the left. In a grid, each node has a fixed seat instead.
    fn seats(&self, group: &Group, lang: Lang) -> SeatRowMark {
        let mut nodes: Vec<NodeId> = NodeSet::all(self.pair.node_count()).iter().collect();
        let threshold = match group.quorum {
            Quorum::Votes { required, .. } => Some(required),
            Quorum::Sets(_) => None,
        };
        if threshold.is_some() {
            nodes.sort_by_key(|node| [group.yes, group.no].map(|set| !set.contains(*node)));
        }
        let seat = |node: NodeId| {
            let fill = match (group.yes.contains(node), group.no.contains(node)) {
                (true, _) => self.voter_fill(node),
                (_, true) => Fill::Pale(ColorToken::Danger),
                _ => Fill::Empty,
            };
            let name = (fill != Fill::Empty).then(|| node.display_number().to_string());
            SeatMark {
                name: name.unwrap_or_default(),
                weight: group.quorum.weight_of(NodeSet::EMPTY.with(node)),
                fill,
                sign: group.no.contains(node).then_some(SeatSign::Strike),
            }
        };
        let label = |count| (count, render(&msg!("stage.needs", count = count), lang));
        SeatRowMark {
            seats: nodes.into_iter().map(seat).collect(),
            threshold: threshold.map(label),
            ..SeatRowMark::default()
        }
    }
}
