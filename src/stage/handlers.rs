//! Pointer and keyboard input for the stage.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use quorate_core::ids::{ClientId, NodeId, Peer};
use quorate_render::geometry::{Point, at};
use quorate_render::interaction::cut::Cut;
use quorate_render::interaction::hit::{Reach, Target, target};
use quorate_render::interaction::keyboard_nav::{self, Way};
use quorate_render::layout::Plan;
use quorate_session::{Intent, Selection};
use quorate_sim::action::Action;
use wasm_bindgen::JsCast;
use web_sys::{Element, SvgElement};
use yew::prelude::*;

use super::body::peer_word;
use super::gesture::{Drag, Outcome, reach};
use super::handle::StageHandle;

#[derive(Clone)]
pub struct Handlers {
    pub wrapper: NodeRef,
    pub line: NodeRef,
    pub victims: NodeRef,
    pub plan: Rc<Plan>,
    pub links: Rc<Vec<(Peer, Peer)>>,
    pub clickable: Rc<Vec<(Peer, Peer)>>,
    pub handle: StageHandle,
    pub selection: Selection,
    pub splitting: bool,
    pub drag: Rc<RefCell<Drag>>,
    pub on_intent: Callback<Intent>,
}

impl Handlers {
    fn place(&self, event: &PointerEvent) -> Option<Point> {
        let rect = self.wrapper.cast::<Element>()?.get_bounding_client_rect();
        let scale = self.plan.frame.scale;
        Some(at(
            (f64::from(event.client_x()) - rect.left()) / scale,
            (f64::from(event.client_y()) - rect.top()) / scale,
        ))
    }

    fn hit(&self, p: Point, reach: Reach) -> Option<Target> {
        self.handle
            .with_places(|places| target(&self.plan, places, &self.clickable, p, reach))
    }

    pub fn press(&self, event: &PointerEvent) {
        if !event.is_primary() || event.button() != 0 || on_bar(event) {
            return;
        }
        let Some(p) = self.place(event) else { return };
        let on = self.hit(p, reach(&event.pointer_type()));
        let lasso = self.splitting || event.shift_key();
        self.drag.borrow_mut().press(p, on, lasso);
    }

    pub fn move_to(&self, event: &PointerEvent) {
        let Some(p) = self.place(event) else { return };
        let begins = self.drag.borrow_mut().move_to(p);
        if begins {
            self.begin_drawing(event.pointer_id());
        }
        if self.drag.borrow().is_drawing() {
            self.show_drawing();
        } else if event.pointer_type() == "mouse" && event.buttons() == 0 {
            self.show_what_is_under(p);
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
                handlers.show_drawing();
            }
        });
        self.drag.borrow_mut().escape = Some(escape);
    }

    pub fn release(&self, event: &PointerEvent) {
        if !event.is_primary() {
            return;
        }
        let outcome = self.drag.borrow_mut().release(&self.plan, &self.links);
        self.show_drawing();
        let is_cut = matches!(outcome, Outcome::Cut(Cut::Split(_) | Cut::Links(_)));
        if self.splitting && is_cut {
            self.on_intent.emit(Intent::Splitting(false));
        }
        match outcome {
            Outcome::Nothing | Outcome::Cut(Cut::Nothing) => {}
            Outcome::Click(target) => self.choose(target),
            Outcome::Cut(Cut::Split(nodes)) => {
                self.on_intent.emit(Intent::Act(Action::Split(nodes)));
            }
            Outcome::Cut(Cut::Links(links)) => {
                let both = true;
                let cuts = links.into_iter();
                let cuts = cuts.map(|(from, to)| Action::Cut { from, to, both });
                self.on_intent.emit(Intent::ActTogether(cuts.collect()));
            }
            Outcome::Chosen(nodes) => {
                if !self.splitting {
                    self.on_intent.emit(Intent::Splitting(true));
                }
                self.on_intent.emit(Intent::Select(Selection::Nodes(nodes)));
            }
        }
    }

    pub fn cancel(&self, _: &PointerEvent) {
        self.drag.borrow_mut().cancel();
        self.show_drawing();
    }

    /// Handles the synthetic clicks of screen readers, which come without pointer events.
    pub fn press_of_a_reader(&self, event: &MouseEvent) {
        if event.detail() != 0 {
            return;
        }
        let target = event
            .target()
            .and_then(|target| target.dyn_into::<Element>().ok());
        let button = target.and_then(|target| target.closest("[data-peer]").ok().flatten());
        if let Some(peer) = button.and_then(|button| peer_of(&button)) {
            self.choose(Some(Target::from(peer)));
        }
    }

    fn choose(&self, target: Option<Target>) {
        if self.splitting {
            if let Some(Target::Node(node)) = target {
                self.toggle(node);
            }
            return;
        }
        let selection = Selection::from(target);
        if selection != self.selection {
            self.on_intent.emit(Intent::Select(selection));
        }
    }

    fn toggle(&self, node: NodeId) {
        let chosen = match self.selection {
            Selection::Nodes(nodes) => nodes,
            _ => Default::default(),
        };
        let chosen = if chosen.contains(node) {
            chosen.without(node)
        } else {
            chosen.with(node)
        };
        self.on_intent
            .emit(Intent::Select(Selection::Nodes(chosen)));
    }

    pub fn key(&self, event: &KeyboardEvent) {
        let way = match event.key().as_str() {
            "ArrowLeft" => Some(Way::Left),
            "ArrowRight" => Some(Way::Right),
            "ArrowUp" => Some(Way::Up),
            "ArrowDown" => Some(Way::Down),
            "Enter" | " " => None,
            _ => return,
        };
        // Ignore keys aimed at anything but a node or client, such as the toolbar's buttons.
        let target = event.target();
        let target = target.and_then(|target| target.dyn_into::<Element>().ok());
        let peer = target.and_then(|target| peer_of(&target));
        let Some(peer) =
            peer.filter(|_| !event.ctrl_key() && !event.meta_key() && !event.alt_key())
        else {
            return;
        };
        // Otherwise the global handler would also play, step or scroll.
        event.prevent_default();
        event.stop_propagation();
        match way {
            None => self.choose(Some(Target::from(peer))),
            Some(way) => {
                if let Some(next) = keyboard_nav::next(&self.plan, peer, way) {
                    self.focus(next);
                }
            }
        }
    }

    fn focus(&self, peer: Peer) {
        let selector = format!("[data-peer={}]", peer_word(peer));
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
    fn show_drawing(&self) {
        let drag = self.drag.borrow();
        let set = |node: &NodeRef, path: &str| {
            if let Some(element) = node.cast::<Element>() {
                element.set_attribute("d", path).ok();
            }
        };
        set(&self.line, &drag.line());
        set(&self.victims, &drag.victims(&self.plan, &self.links));
    }

    /// Reports the hovered element, and sets the cursor style if it is selectable.
    fn show_what_is_under(&self, p: Point) {
        let target = self.hit(p, Reach::MOUSE);
        self.handle.point(target);
        let over = target.is_some();
        if let Some(wrapper) = self.wrapper.cast::<Element>()
            && wrapper.has_attribute("data-over") != over
        {
            wrapper.toggle_attribute_with_force("data-over", over).ok();
        }
    }
}

/// Parses an element's `data-peer` attribute.
fn peer_of(element: &Element) -> Option<Peer> {
    let word = element.get_attribute("data-peer")?;
    let number = word.get(1..)?.parse().ok()?;
    Some(match word.starts_with('n') {
        true => Peer::Node(NodeId(number)),
        false => Peer::Client(ClientId(number)),
    })
}

/// Returns whether the event targets the node toolbar.
fn on_bar(event: &PointerEvent) -> bool {
    event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok())
        .and_then(|target| target.closest(".node-bar").ok().flatten())
        .is_some()
}
