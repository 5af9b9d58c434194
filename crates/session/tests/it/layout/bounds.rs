//! Renders a screen and detects overlapping or clipped elements.

use quorate_core::i18n::Lang;
use quorate_core::ids::Peer;
use quorate_render::geometry::outline::Outline;
use quorate_render::geometry::{Point, Rect};
use quorate_render::layout::{Arrangement, Plan};
use quorate_render::picture::Shape;
use quorate_render::stage::{Backdrop, Flight, Kind, Net, Owner, picture, quorum_highlight, words};
use quorate_render::viewport::Frame;

use crate::layout::screens::Sight;

/// The font size, in pixels, that corresponds to a text scale of 1.
const USUAL_TYPE: f64 = 15.0;
/// Minimum distance between a partition line and a node.
const TEAR_OFF: f64 = 12.0;
/// Padding included in text bounds, which is allowed to overlap.
const AIR: f64 = 2.0;

struct Text {
    words: String,
    room: Rect,
    owner: Owner,
}

/// The geometry of a rendered screen.
pub struct Drawn {
    plan: Plan,
    texts: Vec<Text>,
    tears: Vec<Vec<Point>>,
}

impl Drawn {
    /// Renders a screen. `size` is `((width, height), font_size)` in pixels.
    pub fn of(sight: &Sight, size: ((f64, f64), f64), lang: Lang) -> Drawn {
        let ((width, height), type_size) = size;
        let (session, on_stage) = (sight.session, &sight.session.stage());
        let (shown, stage) = (&on_stage.shown, &on_stage.shown.stage);
        let frame = Frame::of_pixels(width, height).with_type(type_size / USUAL_TYPE);
        let arrangement = Arrangement::of(on_stage.layout, stage.scene.coordinator);
        let plan = Plan::new(frame, arrangement, stage.nodes.len(), stage.clients.len());
        let advice = shown
            .advice
            .as_ref()
            .filter(|_| !session.lesson().is_secret());
        let able = advice.map(|advice| advice.can_go_on(stage.up()));
        let groups = picture(stage, &plan, &Net::of(stage, able), lang);

        let run = on_stage.run();
        let taken: Vec<Rect> = words(&groups).collect();
        let mut flight = Flight::default();
        let backdrop = Backdrop {
            plan: &plan,
            words: &taken,
            lang,
            calm: false,
            selected: None,
        };
        let areas = quorum_highlight::draw(&stage.gatherings, run.moment().at, backdrop);
        let taken: Vec<Rect> = taken.iter().copied().chain(areas.words()).collect();
        flight.draw(run, backdrop.over(&taken));

        let of_groups = groups.iter();
        let of_groups = of_groups.flat_map(|group| group.shapes.iter().map(|it| (group.owner, it)));
        let loose = areas.counts.iter().chain(&flight.picture.shapes);
        let loose = loose.map(|shape| (Owner::Nobody, shape));
        let texts = of_groups.chain(loose).filter_map(|(owner, shape)| {
            let Shape::Text { text, .. } = shape else {
                return None;
            };
            let words = text.clone();
            let room = shape.words()?.grown(-AIR);
            Some(Text { words, room, owner })
        });
        let texts = texts.collect();
        let tears = groups.iter().filter(|group| group.kind == Kind::Tear);
        let tears = tears.flat_map(|group| &group.shapes);
        let tears = tears.filter_map(|shape| match shape {
            Shape::Drawn(Outline::Polygon(corners), _) => Some(corners.clone()),
            _ => None,
        });
        let tears = tears.collect();
        Drawn { plan, texts, tears }
    }

    /// Returns a description of each layout problem.
    pub fn amiss(&self) -> Vec<String> {
        let mut found = Vec::new();
        let bounds = self.plan.frame.bounds().grown(AIR);
        for (at, text) in self.texts.iter().enumerate() {
            let words = &text.words;
            if !bounds.holds(text.room) {
                found.push(format!("“{words}” extends beyond the viewport"));
            }
            if words.ends_with('…') {
                found.push(format!("“{words}” is cut off"));
            }
            for other in &self.texts[at + 1..] {
                if text.room.overlaps(other.room) {
                    found.push(format!("“{words}” and “{}” overlap", other.words));
                }
            }
            for (node, disc) in (0u8..).zip(&self.plan.nodes) {
                let is_own = text.owner == Owner::Peer(Peer::Node(quorate_core::ids::NodeId(node)));
                if !is_own && text.room.distance(disc.at) < disc.r - 1.0 {
                    found.push(format!("“{words}” overlaps node {}", node + 1));
                }
            }
            for (client, block) in self.plan.clients.iter().enumerate() {
                let is_own =
                    matches!(text.owner, Owner::Peer(Peer::Client(own)) if own.index() == client);
                if !is_own && text.room.overlaps(block.grown(-1.0)) {
                    found.push(format!("“{words}” overlaps client {}", client + 1));
                }
            }
        }
        for (node, disc) in self.plan.nodes.iter().enumerate() {
            let off = self
                .tears
                .iter()
                .map(|tear| distance(tear, disc.at) - disc.r);
            let off = off.fold(f64::INFINITY, f64::min);
            if off < TEAR_OFF {
                found.push(format!(
                    "the partition line is only {off:.0} px from node {}",
                    node + 1
                ));
            }
        }
        found
    }
}

/// Returns the distance from a point to the boundary of a polygon.
fn distance(corners: &[Point], p: Point) -> f64 {
    let next = corners.iter().cycle().skip(1);
    let to_edge = |(a, b): (&Point, &Point)| {
        let along = b.minus(*a);
        let part = p.minus(*a).dot(along) / along.dot(along).max(1e-9);
        a.lerp(*b, part.clamp(0.0, 1.0)).distance(p)
    };
    corners
        .iter()
        .zip(next)
        .map(to_edge)
        .fold(f64::INFINITY, f64::min)
}
