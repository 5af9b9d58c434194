//! Draws network links: all healthy links as one faint path, and each faulty link on top of it.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{NodeId, NodeSet, Peer};
use quorate_core::say;
use quorate_protocols::view_model::Tone;
use quorate_run::view_model::{LinkFault, Outcome, Stage};
use quorate_sim::action::LinkTrouble;

use super::{Group, Kind, Owner, partitions};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, at};
use crate::layout::{Arrangement, Plan};
use crate::picture::{Anchor, Ink, Paint, TextStyle};
use crate::text_metrics::width;

/// A link, with the smaller endpoint first.
type Pair = (Peer, Peer);

/// The state that determines how links and partitions are drawn.
///
/// It changes less often than node state, so callers compare it to avoid redrawing. A cluster of
/// 100 nodes has about 5,000 links.
#[derive(Clone, PartialEq, Debug)]
pub struct Net {
    /// The faulty links, sorted and without duplicates.
    wrongs: Vec<(Pair, Wrong)>,
    pub(super) islands: Vec<NodeSet>,
    pub(super) up: NodeSet,
    /// The links between clients and the nodes that they are waiting for.
    asked: Vec<Pair>,
    /// For each twin index, the links from Byzantine nodes to the nodes that this twin talks to.
    stories: Vec<Vec<Pair>>,
    /// The nodes that can still make progress, if that is known and should be shown.
    pub(super) able: Option<NodeSet>,
    /// Whether a quorum is needed only to elect a leader, which can then commit alone.
    pub(super) leads_alone: bool,
    /// The nodes that believe they are the leader.
    pub(super) leaders: NodeSet,
}

/// The combined fault state of both directions of a link.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Wrong {
    Cut,
    /// Only messages from the first peer to the second are dropped.
    CutOneWay(Peer, Peer),
    Trouble(LinkTrouble),
}

/// In larger clusters, cuts between components are shown only by the components' outlines.
const CUTS_DRAWN_MAX: usize = 15;
/// With more faulty links than this, cut marks are omitted to avoid clutter.
const MARKS_MAX: usize = 14;
/// In larger clusters, the mesh is so dense that any click would hit a link.
const CLICKABLE_MESH_MAX: usize = 12;

impl Net {
    pub fn of(stage: &Stage, able: Option<NodeSet>) -> Net {
        let mut gatherings = stage.gatherings.iter();
        let has_decided = gatherings.any(|it| it.outcome == Outcome::Decided);
        let asked = stage.clients.iter();
        let asked = asked.filter_map(|client| Some((client.id.into(), client.waiting?.1.into())));
        let mut stories: Vec<Vec<Pair>> = Vec::new();
        for node in &stage.nodes {
            for (number, (to, _)) in node.stories.iter().enumerate() {
                stories.resize(stories.len().max(number + 1), Vec::new());
                let nodes = to.nodes.iter().map(|to| (node.id.into(), to.into()));
                stories[number].extend(nodes);
            }
        }
        let nodes = stage.nodes.iter();
        let leaders = nodes.filter(|node| stage.is_led && node.face.tone == Tone::Accent);
        Net {
            wrongs: wrongs(&stage.faults),
            up: stage.up(),
            leads_alone: stage.leads_alone,
            leaders: leaders.map(|node| node.id).collect(),
            islands: stage.islands.clone(),
            asked: asked.map(|(a, b): Pair| (a.min(b), a.max(b))).collect(),
            stories,
            // Availability is shown only during a partition, and is redundant right after one side
            // has decided.
            able: able.filter(|_| stage.is_split() && !has_decided),
        }
    }

    /// Returns all visible links, sorted and without duplicates.
    pub fn links(&self, plan: &Plan) -> Vec<Pair> {
        let wrongs = self.wrongs.iter().map(|(pair, _)| *pair);
        let mut links: Vec<Pair> = mesh(plan).chain(self.asked.clone()).chain(wrongs).collect();
        links.sort();
        links.dedup();
        links
    }

    /// Returns the links that respond to clicks. In a dense mesh, these are only faulty links and
    /// those of the selected node.
    pub fn clickable(&self, links: &[Pair], plan: &Plan, selected: Option<NodeId>) -> Vec<Pair> {
        let ends = |(a, b): &Pair| selected.is_some_and(|node| [*a, *b].contains(&node.into()));
        let few = plan.tree.is_none() && plan.nodes.len() <= CLICKABLE_MESH_MAX;
        let mut links = links.to_vec();
        links.retain(|pair| few || self.is_wrong(*pair) || ends(pair));
        links
    }

    fn is_wrong(&self, pair: Pair) -> bool {
        find(&self.wrongs, pair).is_ok()
    }

    fn parts(&self, (a, b): Pair) -> bool {
        let (Peer::Node(a), Peer::Node(b)) = (a, b) else {
            return false;
        };
        let together = |island: &NodeSet| island.contains(a) && island.contains(b);
        !self.islands.iter().any(together)
    }

    pub fn draw(&self, plan: &Plan, lang: Lang) -> Vec<Group> {
        let mut groups = partitions::areas(plan, self);
        let count = plan.nodes.len();
        let path = |links: &mut dyn Iterator<Item = Pair>| Outline::Path(plan.links_path(links));
        let sound = match count {
            0..=8 => Paint::line(Ink::Line, 1.6),
            9..=20 => Paint::line(Ink::Line, 1.1),
            21..=40 => Paint::line(Ink::Line, 0.5).faint(0.6),
            _ => Paint::line(Ink::Line, 0.5).faint(0.18),
        };
        let is_sound = |pair: &Pair| !self.is_wrong(*pair);
        // In the block tree layout, nodes are too close together to draw the mesh.
        let is_crowd = plan.tree.is_some();
        if !is_crowd {
            let links = path(&mut mesh(plan).filter(is_sound));
            groups.push(Group::new(Owner::Nobody, Kind::Links).with(links, sound));
        }
        for (number, told) in self.stories.iter().enumerate() {
            let paint = Paint::line(Ink::story(number), 5.0).faint(0.35);
            let told = path(&mut told.iter().copied());
            groups.push(Group::new(Owner::Nobody, Kind::Story).with(told, paint));
        }
        for asked in self.asked.iter().copied().filter(is_sound) {
            let paint = Paint::line(Ink::Client, 1.6).dashed(&[2.0, 4.0]);
            let way = path(&mut [asked].into_iter());
            let owner = Owner::Link(asked.0, asked.1);
            groups.push(Group::new(owner, Kind::Asked).with(way, paint.faint(0.5)));
        }
        // In a crowded layout, omit cuts that the component outlines already imply.
        let crowded = is_crowd || count > CUTS_DRAWN_MAX;
        let wrongs = self.wrongs.iter().filter(|(pair, wrong)| {
            !crowded || !self.parts(*pair) || matches!(wrong, Wrong::Trouble(_))
        });
        // Draw all lines before any marks, so that no line crosses out a label.
        groups.extend(wrongs.clone().map(|wrong| line(plan, *wrong)));
        groups.extend(wrongs.filter_map(|wrong| self.mark(plan, *wrong, lang)));
        groups.extend(own_vote(plan));
        groups.extend(partitions::words(plan, self, lang));
        groups
    }

    /// Draws the label or symbol at the middle of a faulty link.
    fn mark(&self, plan: &Plan, (pair, wrong): (Pair, Wrong), lang: Lang) -> Option<Group> {
        let (middle, along) = plan.middle_of_link(pair.0, pair.1)?;
        if let Wrong::Trouble(trouble) = wrong {
            // The block tree layout has no space for labels between nodes.
            if plan.tree.is_some() {
                return None;
            }
            let mut words = Group::new(Owner::Link(pair.0, pair.1), Kind::Trouble);
            let style = TextStyle::new(12.0, Anchor::Middle, Ink::Wait)
                .bold()
                .halo(7.0);
            let text = told(trouble, lang);
            // Prefer the midpoint, but move along the link if another node is in the way.
            let places = [0.0, 1.0, -1.0, 2.0, -2.0].map(|far| {
                let aside = along.times(far * 0.8 * plan.radius());
                middle.plus(aside).plus(at(0.0, -6.0))
            });
            let is_free = |place: &Point| {
                let room = Rect::around(*place, width(&text, 12.0), 14.0);
                let mut nodes = plan.nodes.iter();
                nodes.all(|disc| room.distance(disc.at) > disc.r + 4.0)
            };
            let place = places.into_iter().find(is_free).unwrap_or(places[0]);
            words.write(place, text, style);
            return Some(words);
        }
        // The partition line already marks all links that it crosses.
        let is_told = self.islands.len() == 2 && self.parts(pair);
        let is_thicket = self.wrongs.len() > MARKS_MAX && wrong == Wrong::Cut;
        let mark = || cut_mark(plan, pair, wrong, middle, along);
        (!is_told && !is_thicket).then(mark)
    }
}

fn line(plan: &Plan, (pair, wrong): (Pair, Wrong)) -> Group {
    let (kind, paint) = match wrong {
        Wrong::Trouble(_) => {
            // In the block tree layout, a slow link explains a fork but should not dominate the
            // picture.
            let opacity = if plan.tree.is_some() { 0.4 } else { 1.0 };
            let paint = Paint::line(Ink::Wait, 2.2).faint(opacity);
            (Kind::Trouble, paint.dashed(&[8.0, 4.0, 2.0, 4.0]))
        }
        Wrong::Cut | Wrong::CutOneWay(..) => {
            let paint = match plan.nodes.len() {
                0..=8 => Paint::line(Ink::No, 1.3).faint(0.6),
                _ => Paint::line(Ink::No, 0.8).faint(0.4),
            };
            (Kind::Cut, paint.dashed(&[3.0, 7.0]))
        }
    };
    let line = Outline::Path(plan.links_path([pair]));
    Group::new(Owner::Link(pair.0, pair.1), kind).with(line, paint)
}

fn mesh(plan: &Plan) -> impl Iterator<Item = Pair> {
    let links = plan.links().into_iter();
    links.map(|(a, b)| (a.into(), b.into()))
}

/// Merges per-direction faults into one entry per link. A cut takes priority over degradation.
fn wrongs(faults: &[LinkFault]) -> Vec<(Pair, Wrong)> {
    let mut wrongs: Vec<(Pair, Wrong)> = Vec::new();
    for fault in faults {
        let pair = (fault.from.min(fault.to), fault.from.max(fault.to));
        let known = find(&wrongs, pair);
        let wrong = match (fault.cut, known.ok().map(|at| wrongs[at].1)) {
            (true, Some(Wrong::CutOneWay(..))) => Wrong::Cut,
            (true, _) => Wrong::CutOneWay(fault.from, fault.to),
            (false, Some(Wrong::Cut | Wrong::CutOneWay(..))) => continue,
            (false, _) if fault.trouble == LinkTrouble::default() => continue,
            (false, _) => Wrong::Trouble(fault.trouble),
        };
        match known {
            Ok(at) => wrongs[at].1 = wrong,
            Err(at) => wrongs.insert(at, (pair, wrong)),
        }
    }
    wrongs
}

fn find(wrongs: &[(Pair, Wrong)], pair: Pair) -> Result<usize, usize> {
    wrongs.binary_search_by(|(known, _)| known.cmp(&pair))
}

/// In the chart layout, draws the line from the coordinator to the placeholder for its own vote.
fn own_vote(plan: &Plan) -> Option<Group> {
    let chart = plan.chart?;
    let ghost = chart.ghost?;
    let Arrangement::Chart { coordinator } = plan.arrangement else {
        return None;
    };
    let way = ghost.at.minus(chart.desk.at).unit();
    let line = Outline::line(
        chart.desk.at.plus(way.times(chart.desk.r)),
        ghost.at.minus(way.times(ghost.r)),
    );
    let paint = Paint::line(Ink::Soft, 1.6).dashed(&[1.0, 5.0]).round();
    Some(Group::new(coordinator?, Kind::Chart).with(line, paint))
}

/// Draws a break symbol on a cut link. A one-way cut also gets an arrowhead at the end that no
/// longer receives.
fn cut_mark(plan: &Plan, pair: Pair, wrong: Wrong, middle: Point, along: Point) -> Group {
    let mut group = Group::new(Owner::Link(pair.0, pair.1), Kind::Cut);
    let mut gap_at = middle;
    if let Wrong::CutOneWay(from, to) = wrong
        && let Some((start, end)) = plan.link(from, to)
    {
        let (end, way) = match plan.bent(from, to) {
            Some(curve) if from < to => (curve.b, curve.heading(1.0)),
            Some(curve) => (curve.a, curve.heading(0.0).times(-1.0)),
            None => (end, end.minus(start).unit()),
        };
        let tip = end.minus(way.times(9.0));
        // On a short link, move the break symbol back so that it does not hide the arrowhead.
        let back = (26.0 - tip.distance(middle)).max(0.0);
        gap_at = middle.minus(way.times(back.min(middle.distance(start) * 0.7)));
        let back = tip.minus(way.times(11.0));
        let side = way.left().times(5.5);
        let head = vec![tip, back.plus(side), back.minus(side)];
        group.draw(Outline::Polygon(head), Paint::fill(Ink::No));
    }
    group.with(gap(gap_at, along), Paint::line(Ink::No, 1.8).round())
}

/// Returns two slanted strokes, like an axis break. A cross is reserved for lost messages.
fn gap(p: Point, along: Point) -> Outline {
    let along = along.unit();
    let slant = along.left().times(6.0).plus(along.times(2.5));
    let strokes = [-2.5, 2.5].map(|off| {
        let middle = p.plus(along.times(off));
        (middle.minus(slant), middle.plus(slant))
    });
    Outline::Lines(strokes.to_vec())
}

fn told(trouble: LinkTrouble, lang: Lang) -> String {
    let slow = trouble.slow_percent.map(|percent| {
        let say = match percent % 100 {
            0 => say!("stage.slow_times", times = percent / 100),
            _ => say!("stage.slow", percent = percent),
        };
        render(&say, lang)
    });
    let lossy = trouble.loss_permille.map(|permille| {
        let percent = u32::from(permille).div_ceil(10);
        render(&say!("stage.lossy", percent = percent), lang)
    });
    let words: Vec<String> = slow.into_iter().chain(lossy).collect();
    words.join(" · ")
}
