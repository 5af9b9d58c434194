//! How the page's one animation loop reaches a diagram, past Yew.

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

/// Made once by the root for each diagram, and given to its view.
#[derive(Clone, Default)]
pub struct DiagramHandle(Rc<Inner>);

impl PartialEq for DiagramHandle {
    fn eq(&self, other: &DiagramHandle) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl DiagramHandle {
    /// Calls back when the diagram has to be painted, even if the run stands still.
    pub fn on_stale(&self, callback: Callback<()>) {
        *self.0.on_stale.borrow_mut() = Some(callback);
    }

    /// Calls back with what the words around the diagram are about.
    pub(super) fn on_told(&self, callback: Option<Callback<Told>>) {
        *self.0.on_told.borrow_mut() = callback;
        *self.0.told.borrow_mut() = Told::default();
    }

    /// Paints the moment shown. Called once a frame, and at least once after playing has stopped.
    pub fn paint(&self, player: &Run) {
        let mut painter = self.0.painter.borrow_mut();
        painter.paint(player, web_now);
        if painter.told == *self.0.told.borrow() {
            return;
        }
        let told = painter.told.clone();
        self.0.told.replace(told.clone());
        // The callback may come back here.
        drop(painter);
        if let Some(callback) = self.0.on_told.borrow().clone() {
            callback.emit(told);
        }
    }

    /// The stretch of time that is shown.
    pub fn window(&self) -> Window {
        self.ask(|painter| painter.axis.window)
    }

    /// The colours of the style sheet are others now.
    pub fn theme_changed(&self) {
        self.tell(|painter| painter.palette = Palette::read("--panel"));
    }

    /// Another run is on the stage: what was chosen and filtered in the one before is not in it.
    pub fn forget(&self) {
        self.tell(|painter| {
            painter.chosen = None;
            painter.hover = None;
            painter.told = Told::default();
            painter.axis.begin_anew();
        });
    }

    /// Shows what is pointed at on the stage.
    pub fn light(&self, target: Option<Target>) {
        if self.ask(|painter| painter.lit) != target {
            self.0.painter.borrow_mut().lit = target;
            self.point_anew();
        }
    }

    /// Changes what the painter has to know.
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

    /// Looks at what is painted.
    pub(super) fn ask<T>(&self, look: impl FnOnce(&Painter) -> T) -> T {
        look(&self.0.painter.borrow())
    }

    /// Shows another stretch of time.
    pub(super) fn turn(&self, turn: impl FnOnce(&mut TimeAxis)) {
        self.tell(|painter| turn(&mut painter.axis));
    }

    /// The pointer is here, over this.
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

    /// Where a pointer is, in units.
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

    /// Hears of a pointer that came down here wherever it goes.
    pub(super) fn hold(&self, event: &PointerEvent) {
        self.ask(|painter| {
            if let Some(parts) = &painter.parts {
                // Fails when the pointer is gone already; then there is nothing to follow.
                parts.root.set_pointer_capture(event.pointer_id()).ok();
            }
        });
    }

    /// What is at a place.
    pub(super) fn found(&self, p: Point, reach: f64) -> Option<Found> {
        self.ask(|painter| painter.diagram.found(&painter.axis.lines(), p, reach))
    }
}
