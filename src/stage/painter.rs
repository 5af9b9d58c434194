//! Paints the stage's animated parts: messages in flight, quorum highlights and selection rings.

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::ids::{NodeSet, Peer};
use quorate_render::geometry::outline::Outline;
use quorate_render::geometry::{Point, Rect};
use quorate_render::interaction::hit::Target;
use quorate_render::layout::Plan;
use quorate_render::picture::{Ink, Paint};
use quorate_render::stage::quorum_highlight::{self, Areas};
use quorate_render::stage::{Backdrop, Flight, RADIUS};
use quorate_run::Run;
use quorate_run::view_model::{Gathering, MessageNo};

use crate::browser::canvas::{Palette, Surface};

#[derive(Default)]
pub struct StagePainter {
    pub surface: Option<Surface>,
    /// The canvas below the nodes.
    pub ground: Option<Surface>,
    pub gatherings: Vec<Gathering>,
    areas: Areas,
    pub plan: Option<Rc<Plan>>,
    pub palette: Palette,
    pub selected: Option<MessageNo>,
    /// The element hovered in the diagram.
    pub lit: Option<Target>,
    /// Nodes that differ from the compared run.
    pub differing: NodeSet,
    /// The bounds of the SVG's text labels, which canvas labels avoid.
    pub words: Vec<Rect>,
    pub calm: bool,
    pub lang: Lang,
    flight: Flight,
    is_blank: bool,
    /// The background canvas is up to date with `areas`.
    is_grounded: bool,
}

impl StagePainter {
    /// Forces the next frame to be painted even if no message is in flight.
    pub fn soil(&mut self) {
        self.is_blank = false;
        self.is_grounded = false;
    }

    /// Returns where each message was last painted, for hit testing.
    pub fn places(&self) -> &[(MessageNo, Point)] {
        &self.flight.places
    }

    /// Paints the run at its cursor.
    pub fn paint(&mut self, player: &Run) {
        let (Some(plan), Some(surface)) = (&self.plan, &mut self.surface) else {
            return;
        };
        let ground = Backdrop {
            plan,
            words: &self.words,
            lang: self.lang,
            calm: self.calm,
            selected: self.selected,
        };
        if let Some(under) = &mut self.ground {
            let now = player.moment().at;
            let areas = quorum_highlight::draw(&self.gatherings, now, ground);
            if areas != self.areas || !self.is_grounded {
                under.show(&areas.ground, &self.palette, plan.frame.scale);
                self.areas = areas;
                self.is_grounded = true;
            }
        }
        let words = self.words.iter().copied().chain(self.areas.words());
        let words: Vec<Rect> = words.collect();
        self.flight.draw(player, ground.over(&words));
        let picture = &mut self.flight.picture;
        // Drawn last, so that messages do not hide the vote counts.
        picture.shapes.extend(self.areas.counts.iter().cloned());
        let is_blank = picture.shapes.is_empty();
        if is_blank && self.is_blank {
            return;
        }
        self.is_blank = is_blank;
        let of_peer = |peer: Peer| Some((plan.place(peer)?, plan.radius() + 6.0));
        let of_message = |no: MessageNo| {
            let mut places = self.flight.places.iter();
            let (_, place) = places.find(|(known, _)| *known == no)?;
            Some((*place, RADIUS + 5.5))
        };
        let lit = self.lit.and_then(|target| match target {
            Target::Message(no) => of_message(no),
            Target::Node(node) => of_peer(node.into()),
            Target::Client(client) => of_peer(client.into()),
            Target::Link(..) => None,
        });
        let selected = self.selected.and_then(of_message);
        let differing = self.differing.iter();
        let differing = differing.filter_map(|node| of_peer(node.into()));
        let dashed = Paint::line(Ink::Wait, 3.0).dashed(&[3.0, 5.0]);
        let rings = selected
            .map(|ring| (ring, Paint::line(Ink::Ink, 2.0)))
            .into_iter()
            .chain(differing.map(|ring| (ring, dashed)))
            .chain(lit.map(|ring| (ring, Paint::line(Ink::Accent, 3.0))));
        for ((place, r), paint) in rings {
            picture.draw(Outline::Circle(place, r), paint);
        }
        surface.show(picture, &self.palette, plan.frame.scale);
    }
}
