//! The state machine for pointer gestures on the stage. A press and a release in the same place are
//! a click. Dragging from the background draws a line that cuts links, or a lasso that selects nodes.

use gloo::events::EventListener;
use quorate_core::ids::{Endpoint, NodeSet};
use quorate_render::geometry::Point;
use quorate_render::geometry::outline::Outline;
use quorate_render::interaction::cut::{self, CutEffect};
use quorate_render::interaction::hit::{HitTarget, HitTolerance};
use quorate_render::layout::StageLayout;

#[derive(Default)]
pub(crate) enum Gesture {
    #[default]
    Idle,
    Pressed {
        origin: Point,
        target: Option<HitTarget>,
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
pub(crate) struct Drag {
    pub gesture: Gesture,
    /// Listens for Escape, which cancels the drag.
    pub escape: Option<EventListener>,
}

#[derive(Debug)]
pub(crate) enum GestureResult {
    Nothing,
    Click(Option<HitTarget>),
    Cut(CutEffect),
    Selected(NodeSet),
}

/// Shorter movements are treated as jitter.
const DRAG_THRESHOLD: f64 = 7.0;

impl Drag {
    pub(crate) fn press(&mut self, origin: Point, target: Option<HitTarget>, lasso: bool) {
        self.cancel();
        self.gesture = Gesture::Pressed {
            origin,
            target,
            lasso,
        };
    }

    /// Follows the pointer. Returns `true` if this movement starts a cut or lasso.
    pub(crate) fn move_to(&mut self, p: Point) -> bool {
        match &mut self.gesture {
            Gesture::Idle => false,
            Gesture::Pressed {
                origin,
                target,
                lasso,
            } => {
                // Nodes cannot be dragged, and a drag that starts on one does not cut.
                let on_background = matches!(target, None | Some(HitTarget::Link(..)));
                if !on_background || origin.distance(p) < DRAG_THRESHOLD {
                    return false;
                }
                let from = *origin;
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

    /// Ends the gesture at `p`, where the pointer is over `hovered`.
    pub(crate) fn release(
        &mut self,
        p: Point,
        hovered: Option<HitTarget>,
        layout: &StageLayout,
        links: &[(Endpoint, Endpoint)],
    ) -> GestureResult {
        self.escape = None;
        let cut = |line| GestureResult::Cut(cut::cut_effect(layout, links, line));
        match std::mem::take(&mut self.gesture) {
            // A message may have moved away from under the pointer.
            Gesture::Pressed { origin, target, .. }
                if hovered == target || origin.distance(p) < DRAG_THRESHOLD =>
            {
                GestureResult::Click(target)
            }
            Gesture::Idle | Gesture::Pressed { .. } => GestureResult::Nothing,
            Gesture::Cutting { from, to } => cut([from, to]),
            Gesture::Lasso(points) => match (cut::nodes_in_lasso(layout, &points), &points[..]) {
                // A lasso that encloses no node is treated as a cut.
                (NodeSet::EMPTY, [from, .., to]) => cut([*from, *to]),
                (enclosed, _) => GestureResult::Selected(enclosed),
            },
        }
    }

    pub(crate) fn cancel(&mut self) {
        self.escape = None;
        self.gesture = Gesture::Idle;
    }

    pub(crate) fn is_drawing(&self) -> bool {
        matches!(self.gesture, Gesture::Cutting { .. } | Gesture::Lasso(_))
    }

    /// Returns SVG path data for the line drawn so far.
    pub(crate) fn line_path(&self) -> String {
        match &self.gesture {
            Gesture::Lasso(points) => Outline::Polygon(points.clone()).svg_path(),
            Gesture::Cutting { from, to } => Outline::line(*from, *to).svg_path(),
            _ => String::new(),
        }
    }

    /// Returns SVG path data that highlights the links or nodes that releasing would affect.
    pub(crate) fn affected_path(
        &self,
        layout: &StageLayout,
        links: &[(Endpoint, Endpoint)],
    ) -> String {
        let rings = |nodes: NodeSet| {
            let rings = nodes
                .iter()
                .filter_map(|node| layout.ring_around(node.into()));
            rings.map(|ring| ring.svg_path()).collect()
        };
        match &self.gesture {
            Gesture::Cutting { from, to } => match cut::cut_effect(layout, links, [*from, *to]) {
                CutEffect::Nothing => String::new(),
                CutEffect::Partition(nodes) => rings(nodes),
                CutEffect::Links(crossed) => layout.links_path(crossed),
            },
            Gesture::Lasso(points) => rings(cut::nodes_in_lasso(layout, points)),
            _ => String::new(),
        }
    }
}

/// Returns the hit tolerance for a `PointerEvent.pointerType`.
pub(crate) fn hit_tolerance(pointer_type: &str) -> HitTolerance {
    if pointer_type == "touch" {
        HitTolerance::TOUCH
    } else {
        HitTolerance::MOUSE
    }
}
