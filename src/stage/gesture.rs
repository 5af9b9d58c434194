//! The state machine for pointer gestures on the stage. Press and release is a click. Dragging from
//! the background draws a line that cuts links, or a lasso that selects nodes.

use gloo::events::EventListener;
use quorate_core::ids::{NodeSet, Peer};
use quorate_render::geometry::Point;
use quorate_render::geometry::outline::Outline;
use quorate_render::interaction::cut::{self, Cut};
use quorate_render::interaction::hit::{Reach, Target};
use quorate_render::layout::Plan;

#[derive(Default)]
pub enum Gesture {
    #[default]
    Idle,
    Pressed {
        at: Point,
        on: Option<Target>,
        lasso: bool,
    },
    Cutting {
        from: Point,
        to: Point,
    },
    Lasso(Vec<Point>),
}

/// The gesture in progress.
#[derive(Default)]
pub struct Drag {
    pub gesture: Gesture,
    /// Listens for Escape, which cancels the drag.
    pub escape: Option<EventListener>,
}

#[derive(Debug)]
pub enum Outcome {
    Nothing,
    Click(Option<Target>),
    Cut(Cut),
    Chosen(NodeSet),
}

/// Shorter movements are treated as jitter.
const SLACK: f64 = 7.0;

impl Drag {
    pub fn press(&mut self, at: Point, on: Option<Target>, lasso: bool) {
        self.cancel();
        self.gesture = Gesture::Pressed { at, on, lasso };
    }

    /// Follows the pointer. Returns `true` if this movement starts a cut or lasso.
    pub fn move_to(&mut self, p: Point) -> bool {
        match &mut self.gesture {
            Gesture::Idle => false,
            Gesture::Pressed { at, on, lasso } => {
                // Nodes cannot be dragged, and a drag that starts on one does not cut.
                let on_ground = matches!(on, None | Some(Target::Link(..)));
                if !on_ground || at.distance(p) < SLACK {
                    return false;
                }
                let from = *at;
                self.gesture = if *lasso {
                    Gesture::Lasso(vec![from, p])
                } else {
                    Gesture::Cutting { from, to: p }
                };
                true
            }
            Gesture::Cutting { to, .. } => {
                *to = p;
                false
            }
            Gesture::Lasso(points) => {
                if points.last().is_none_or(|last| last.distance(p) > 3.0) {
                    points.push(p);
                }
                false
            }
        }
    }

    pub fn release(&mut self, plan: &Plan, links: &[(Peer, Peer)]) -> Outcome {
        self.escape = None;
        let cut = |line| Outcome::Cut(cut::meaning(plan, cut::crossed(plan, links, line)));
        match std::mem::take(&mut self.gesture) {
            Gesture::Idle => Outcome::Nothing,
            Gesture::Pressed { on, .. } => Outcome::Click(on),
            Gesture::Cutting { from, to } => cut([from, to]),
            Gesture::Lasso(points) => match (cut::caught(plan, &points), &points[..]) {
                // A lasso that encloses no node is treated as a cut.
                (NodeSet::EMPTY, [from, .., to]) => cut([*from, *to]),
                (caught, _) => Outcome::Chosen(caught),
            },
        }
    }

    pub fn cancel(&mut self) {
        self.escape = None;
        self.gesture = Gesture::Idle;
    }

    pub fn is_drawing(&self) -> bool {
        matches!(self.gesture, Gesture::Cutting { .. } | Gesture::Lasso(_))
    }

    /// Returns SVG path data for the line drawn so far.
    pub fn line(&self) -> String {
        match &self.gesture {
            Gesture::Lasso(points) => Outline::Polygon(points.clone()).path(),
            Gesture::Cutting { from, to } => Outline::line(*from, *to).path(),
            _ => String::new(),
        }
    }

    /// Returns SVG path data that highlights the links or nodes that releasing would affect.
    pub fn victims(&self, plan: &Plan, links: &[(Peer, Peer)]) -> String {
        match &self.gesture {
            Gesture::Cutting { from, to } => {
                let crossed = cut::crossed(plan, links, [*from, *to]);
                plan.links_path(crossed)
            }
            Gesture::Lasso(points) => {
                let caught = cut::caught(plan, points);
                let rings = caught
                    .iter()
                    .filter_map(|node| plan.node(node))
                    .map(|disc| Outline::Circle(disc.at, disc.r + 6.0).path());
                rings.collect()
            }
            _ => String::new(),
        }
    }
}

/// Returns the hit tolerance for a `PointerEvent.pointerType`.
pub fn reach(pointer_type: &str) -> Reach {
    if pointer_type == "touch" {
        Reach::TOUCH
    } else {
        Reach::MOUSE
    }
}
