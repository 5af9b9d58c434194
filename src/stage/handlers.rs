//! Pointer and keyboard input for the stage.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use quorate_core::ids::{ClientId, Endpoint, NodeId};
use quorate_render::geometry::{Point, point};
use quorate_render::interaction::cut::CutEffect;
use quorate_render::interaction::hit::{HitTarget, HitTolerance, hit_test};
use quorate_render::interaction::keyboard_nav::{self, Direction};
use quorate_render::layout::StageLayout;
use quorate_session::{Intent, Selection};
use quorate_sim::action::Action;
use wasm_bindgen::JsCast;
use web_sys::{Element, SvgElement};
use yew::prelude::*;

use super::endpoint_button::endpoint_key;
use super::gesture::{Drag, GestureResult, hit_tolerance};
use super::handle::StageHandle;

#[derive(Clone)]
pub(crate) struct StageHandlers {
    /// The element that contains the stage.
    pub wrapper: NodeRef,
    /// The SVG path that previews the line being drawn.
    pub line: NodeRef,
    /// The SVG path that highlights the links or nodes that the gesture would affect.
    pub affected: NodeRef,
    pub layout: Rc<StageLayout>,
    /// The links that are drawn.
    pub links: Rc<Vec<(Endpoint, Endpoint)>>,
    pub handle: StageHandle,
    /// Whether dragging draws a lasso. Like every prop, this can be one render old, so the session
    /// decides what a click means.
    pub picks_nodes: bool,
    /// A tool is armed, so a click passes through messages.
    pub has_tool: bool,
    pub can_drag: bool,
    pub drag: Rc<RefCell<Drag>>,
    pub on_intent: Callback<Intent>,
}

impl StageHandlers {
    fn pointer_position(&self, event: &PointerEvent) -> Option<Point> {
        let rect = self.wrapper.cast::<Element>()?.get_bounding_client_rect();
        let scale = self.layout.viewport.scale;
        Some(point(
            (f64::from(event.client_x()) - rect.left()) / scale,
            (f64::from(event.client_y()) - rect.top()) / scale,
        ))
    }

    fn hit_test(&self, p: Point, tolerance: HitTolerance) -> Option<HitTarget> {
        self.handle.with_message_positions(|positions| {
            let positions = if self.has_tool { &[] } else { positions };
            hit_test(&self.layout, positions, &self.links, p, tolerance)
        })
    }

    pub(crate) fn press(&self, event: &PointerEvent) {
        if !event.is_primary() || event.button() != 0 || is_on_button(event) {
            return;
        }
        let Some(p) = self.pointer_position(event) else {
            return;
        };
        let target = self.hit_test(p, hit_tolerance(&event.pointer_type()));
        let lasso = self.picks_nodes || event.shift_key();
        self.drag.borrow_mut().press(p, target, lasso);
    }

    pub(crate) fn move_to(&self, event: &PointerEvent) {
        let Some(p) = self.pointer_position(event) else {
            return;
        };
        let drag_started = self.can_drag && self.drag.borrow_mut().move_to(p);
        if drag_started {
            self.begin_drawing(event.pointer_id());
        }
        if self.drag.borrow().is_drawing() {
            self.update_preview();
        } else if event.pointer_type() == "mouse" && event.buttons() == 0 {
            self.update_hover(p);
        }
    }

    fn begin_drawing(&self, pointer: i32) {
        if let Some(wrapper) = self.wrapper.cast::<Element>() {
            // Fails only if the pointer is already gone, which also ends the drag.
            wrapper.set_pointer_capture(pointer).ok();
        }
        let handlers = self.clone();
        let escape = EventListener::new(&gloo::utils::window(), "keydown", move |event| {
            let key = event
                .dyn_ref::<web_sys::KeyboardEvent>()
                .map(web_sys::KeyboardEvent::key);
            if key.as_deref() == Some("Escape") {
                handlers.drag.borrow_mut().gesture = Default::default();
                handlers.update_preview();
            }
        });
        self.drag.borrow_mut().escape = Some(escape);
    }

    pub(crate) fn release(&self, event: &PointerEvent) {
        let Some(p) = self.pointer_position(event).filter(|_| event.is_primary()) else {
            return;
        };
        let hovered = self.hit_test(p, hit_tolerance(&event.pointer_type()));
        let result = self
            .drag
            .borrow_mut()
            .release(p, hovered, &self.layout, &self.links);
        self.update_preview();
        match result {
            GestureResult::Nothing | GestureResult::Cut(CutEffect::Nothing) => {}
            GestureResult::Click(target) => self.select(target),
            GestureResult::Cut(CutEffect::Partition(nodes)) => {
                self.on_intent
                    .emit(Intent::ApplyAction(Action::Partition(nodes)));
            }
            GestureResult::Cut(CutEffect::Links(links)) => {
                let both = true;
                let cuts = links.into_iter();
                let cuts = cuts.map(|(from, to)| Action::Cut { from, to, both });
                self.on_intent.emit(Intent::ApplyActions(cuts.collect()));
            }
            GestureResult::Selected(nodes) => {
                if !self.picks_nodes {
                    self.on_intent.emit(Intent::PartitionMode(true));
                }
                self.on_intent.emit(Intent::Select(Selection::Nodes(nodes)));
            }
        }
    }

    pub(crate) fn cancel(&self, _: &PointerEvent) {
        self.drag.borrow_mut().cancel();
        self.update_preview();
    }

    /// Forgets a press whose release the stage will not see. A line that is being drawn has captured the
    /// pointer, and continues.
    pub(crate) fn leave(&self, event: &PointerEvent) {
        if event.is_primary() && !self.drag.borrow().is_drawing() {
            self.cancel(event);
        }
    }

    /// Handles the synthetic clicks of screen readers, which come without pointer events.
    pub(crate) fn synthetic_click(&self, event: &MouseEvent) {
        if event.detail() != 0 {
            return;
        }
        let target = event
            .target()
            .and_then(|target| target.dyn_into::<Element>().ok());
        let button = target.and_then(|target| target.closest("[data-endpoint]").ok().flatten());
        if let Some(endpoint) = button.and_then(|button| endpoint_of(&button)) {
            self.select(Some(HitTarget::from(endpoint)));
        }
    }

    fn select(&self, target: Option<HitTarget>) {
        self.on_intent.emit(match target {
            Some(HitTarget::Node(node)) => Intent::ClickNode(node),
            _ => Intent::Select(target.into()),
        });
    }

    pub(crate) fn key_down(&self, event: &KeyboardEvent) {
        let direction = match event.key().as_str() {
            "ArrowLeft" => Some(Direction::Left),
            "ArrowRight" => Some(Direction::Right),
            "ArrowUp" => Some(Direction::Up),
            "ArrowDown" => Some(Direction::Down),
            "Enter" | " " => None,
            _ => return,
        };
        // Ignore keys aimed at anything but a node or client, such as the toolbar's buttons.
        let target = event.target();
        let target = target.and_then(|target| target.dyn_into::<Element>().ok());
        let endpoint = target.and_then(|target| endpoint_of(&target));
        let Some(endpoint) =
            endpoint.filter(|_| !event.ctrl_key() && !event.meta_key() && !event.alt_key())
        else {
            return;
        };
        // Keep the global key handler from also playing, stepping or scrolling.
        event.prevent_default();
        event.stop_propagation();
        match direction {
            None => self.select(Some(HitTarget::from(endpoint))),
            Some(direction) => {
                if let Some(next) = keyboard_nav::neighbor(&self.layout, endpoint, direction) {
                    self.focus(next);
                }
            }
        }
    }

    fn focus(&self, endpoint: Endpoint) {
        let selector = format!("[data-endpoint={}]", endpoint_key(endpoint));
        let element = self
            .wrapper
            .cast::<Element>()
            .and_then(|wrapper| wrapper.query_selector(&selector).ok().flatten())
            .and_then(|element| element.dyn_into::<SvgElement>().ok());
        if let Some(element) = element {
            element.focus().ok();
        }
    }

    /// Updates the gesture preview in the DOM directly, because pointer moves are too frequent for
    /// a Yew render.
    fn update_preview(&self) {
        let drag = self.drag.borrow();
        let set = |node: &NodeRef, path: &str| {
            if let Some(element) = node.cast::<Element>() {
                element.set_attribute("d", path).ok();
            }
        };
        set(&self.line, &drag.line_path());
        set(
            &self.affected,
            &drag.affected_path(&self.layout, &self.links),
        );
    }

    /// Sets the cursor style if the hovered element is selectable.
    fn update_hover(&self, p: Point) {
        let is_hovering = self.hit_test(p, HitTolerance::MOUSE).is_some();
        if let Some(wrapper) = self.wrapper.cast::<Element>()
            && wrapper.has_attribute("data-hovering") != is_hovering
        {
            wrapper
                .toggle_attribute_with_force("data-hovering", is_hovering)
                .ok();
        }
    }
}

/// Parses an element's `data-endpoint` attribute.
fn endpoint_of(element: &Element) -> Option<Endpoint> {
    let key = element.get_attribute("data-endpoint")?;
    let number = key.get(1..)?.parse().ok()?;
    Some(if key.starts_with('n') {
        Endpoint::Node(NodeId(number))
    } else {
        Endpoint::Client(ClientId(number))
    })
}

/// Returns whether the event targets a client's buttons or a target of manual mode.
fn is_on_button(event: &PointerEvent) -> bool {
    event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok())
        .and_then(|target| {
            target
                .closest(".client-buttons, .conversation, .time-out")
                .ok()
                .flatten()
        })
        .is_some()
}
