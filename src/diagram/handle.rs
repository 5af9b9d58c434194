//! Lets the animation loop paint a diagram directly, without a Yew render.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_render::diagram::Found;
use quorate_render::diagram::timescale::Window;
use quorate_render::geometry::{Point, at};
use quorate_render::interaction::hit::Target;
use quorate_run::Run;
use web_sys::{MouseEvent, PointerEvent};
use yew::Callback;

use super::axis::TimeAxis;
use super::painter::{Painter, Told};
use crate::app::web_now;
use crate::browser::canvas::Palette;

#[derive(Default)]
struct Inner {
    painter: RefCell<Painter>,
    told: RefCell<Told>,
    on_told: RefCell<Option<Callback<Told>>>,
    on_stale: RefCell<Option<Callback<()>>>,
}

/// A shared handle to a diagram's painter. The root component creates one per diagram.
#[derive(Clone, Default)]
pub struct DiagramHandle(Rc<Inner>);

impl PartialEq for DiagramHandle {
    fn eq(&self, other: &DiagramHandle) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl DiagramHandle {
    /// Sets the callback that requests a repaint when something other than the run changes.
    pub fn on_stale(&self, callback: Callback<()>) {
        *self.0.on_stale.borrow_mut() = Some(callback);
    }

    /// Sets the callback that receives changed data for the surrounding components.
    pub(super) fn on_told(&self, callback: Option<Callback<Told>>) {
        *self.0.on_told.borrow_mut() = callback;
        *self.0.told.borrow_mut() = Told::default();
    }

    /// Paints the run at its cursor. Called on every frame, and at least once after playback stops.
    pub fn paint(&self, player: &Run) {
        let mut painter = self.0.painter.borrow_mut();
        painter.paint(player, web_now);
        if painter.told == *self.0.told.borrow() {
            return;
        }
        let told = painter.told.clone();
        self.0.told.replace(told.clone());
        // Release the borrow, because the callback may re-enter this handle.
        drop(painter);
        if let Some(callback) = self.0.on_told.borrow().clone() {
            callback.emit(told);
        }
    }

    /// Returns the visible time window.
    pub fn window(&self) -> Window {
        self.ask(|painter| painter.axis.window)
    }

    pub fn theme_changed(&self) {
        self.tell(|painter| painter.palette = Palette::read("--panel"));
    }

    /// Clears the selection, filters and zoom, for a new run.
    pub fn forget(&self) {
        self.tell(|painter| {
            painter.chosen = None;
            painter.hover = None;
            painter.told = Told::default();
            painter.axis.begin_anew();
        });
    }

    /// Highlights the element that is hovered on the stage.
    pub fn light(&self, target: Option<Target>) {
        if self.ask(|painter| painter.lit) != target {
            self.0.painter.borrow_mut().lit = target;
            self.point_anew();
        }
    }

    /// Mutates the painter and requests a repaint.
    pub(super) fn tell(&self, change: impl FnOnce(&mut Painter)) {
        {
            let mut painter = self.0.painter.borrow_mut();
            change(&mut painter);
            painter.soil();
        }
        self.wake();
    }

    fn wake(&self) {
        if let Some(stale) = self.0.on_stale.borrow().clone() {
            stale.emit(());
        }
    }

    pub(super) fn ask<T>(&self, look: impl FnOnce(&Painter) -> T) -> T {
        look(&self.0.painter.borrow())
    }

    pub(super) fn turn(&self, turn: impl FnOnce(&mut TimeAxis)) {
        self.tell(|painter| turn(&mut painter.axis));
    }

    /// Records the pointer position and the element under it.
    pub(super) fn point(&self, pointer: Option<Point>, hover: Option<Found>) {
        let before = {
            let mut painter = self.0.painter.borrow_mut();
            let pointer = pointer.filter(|_| hover.is_some());
            let before = std::mem::replace(&mut painter.pointer, pointer);
            (before, std::mem::replace(&mut painter.hover, hover)) != (pointer, hover)
        };
        if before {
            self.point_anew();
        }
    }

    fn point_anew(&self) {
        self.0.painter.borrow_mut().soil_pointed();
        self.wake();
    }

    pub(super) fn choose(&self, step: Option<u64>) {
        self.tell(|painter| painter.chosen = step);
    }

    /// Returns the pointer position in diagram units.
    pub(super) fn place(&self, event: &MouseEvent) -> Option<Point> {
        self.ask(|painter| {
            let rect = painter.parts.as_ref()?.root.get_bounding_client_rect();
            let pixels = at(
                f64::from(event.client_x()) - rect.left(),
                f64::from(event.client_y()) - rect.top(),
            );
            Some(pixels.times(1.0 / painter.axis.unit))
        })
    }

    /// Captures the pointer, so that a drag continues outside the diagram.
    pub(super) fn hold(&self, event: &PointerEvent) {
        self.ask(|painter| {
            if let Some(parts) = &painter.parts {
                // Fails only if the pointer is already gone.
                parts.root.set_pointer_capture(event.pointer_id()).ok();
            }
        });
    }

    pub(super) fn found(&self, p: Point, reach: f64) -> Option<Found> {
        self.ask(|painter| painter.diagram.found(&painter.axis.lines(), p, reach))
    }
}
