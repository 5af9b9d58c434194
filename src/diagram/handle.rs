//! Lets the animation loop paint a diagram directly, without a Yew render.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_render::diagram::DiagramHit;
use quorate_render::diagram::timescale::TimeWindow;
use quorate_render::geometry::{Point, point};
use quorate_render::interaction::hit::HitTarget;
use quorate_run::Run;
use web_sys::{MouseEvent, PointerEvent};
use yew::Callback;

use super::axis::TimeAxis;
use super::painter::{DiagramInfo, DiagramPainter};
use crate::app::performance_now;
use crate::browser::canvas::Palette;

#[derive(Default)]
struct Inner {
    painter: RefCell<DiagramPainter>,
    info: RefCell<DiagramInfo>,
    on_info: RefCell<Option<Callback<DiagramInfo>>>,
    on_repaint: RefCell<Option<Callback<()>>>,
}

/// A shared handle to a diagram's painter. The root component creates one per diagram.
#[derive(Clone, Default)]
pub(crate) struct DiagramHandle(Rc<Inner>);

impl PartialEq for DiagramHandle {
    fn eq(&self, other: &DiagramHandle) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl DiagramHandle {
    /// Sets the callback that requests a repaint when something other than the run changes.
    pub(crate) fn on_repaint(&self, callback: Callback<()>) {
        *self.0.on_repaint.borrow_mut() = Some(callback);
    }

    /// Sets the callback that receives changed data for the surrounding components.
    pub(super) fn on_info(&self, callback: Option<Callback<DiagramInfo>>) {
        *self.0.on_info.borrow_mut() = callback;
        *self.0.info.borrow_mut() = DiagramInfo::default();
    }

    /// Paints the run at its cursor. Called on every frame, and at least once after playback stops.
    pub(crate) fn paint(&self, run: &Run) {
        let mut painter = self.0.painter.borrow_mut();
        painter.paint(run, performance_now);
        if painter.info == *self.0.info.borrow() {
            return;
        }
        let info = painter.info.clone();
        self.0.info.replace(info.clone());
        // Release the borrow, because the callback may re-enter this handle.
        drop(painter);
        if let Some(callback) = self.0.on_info.borrow().clone() {
            callback.emit(info);
        }
    }

    /// Returns the visible time window.
    pub(crate) fn window(&self) -> TimeWindow {
        self.with_painter(|painter| painter.axis.window)
    }

    pub(crate) fn theme_changed(&self) {
        self.update_painter(|painter| painter.palette = Palette::read("--panel"));
    }

    /// Clears the selection, filters and zoom, for a new run.
    pub(crate) fn reset(&self) {
        self.update_painter(|painter| {
            painter.selected = None;
            painter.hover = None;
            painter.info = DiagramInfo::default();
            painter.axis.reset();
        });
    }

    /// Highlights the element that is hovered on the stage.
    pub(crate) fn highlight(&self, target: Option<HitTarget>) {
        if self.with_painter(|painter| painter.stage_hover) != target {
            self.0.painter.borrow_mut().stage_hover = target;
            self.repaint_highlight();
        }
    }

    /// Mutates the painter and requests a repaint.
    pub(super) fn update_painter(&self, change: impl FnOnce(&mut DiagramPainter)) {
        {
            let mut painter = self.0.painter.borrow_mut();
            change(&mut painter);
            painter.invalidate();
        }
        self.request_repaint();
    }

    fn request_repaint(&self) {
        if let Some(callback) = self.0.on_repaint.borrow().clone() {
            callback.emit(());
        }
    }

    pub(super) fn with_painter<T>(&self, read: impl FnOnce(&DiagramPainter) -> T) -> T {
        read(&self.0.painter.borrow())
    }

    pub(super) fn update_axis(&self, change: impl FnOnce(&mut TimeAxis)) {
        self.update_painter(|painter| change(&mut painter.axis));
    }

    /// Records the pointer position and the element under it.
    pub(super) fn set_hover(&self, pointer: Option<Point>, hover: Option<DiagramHit>) {
        let changed = {
            let mut painter = self.0.painter.borrow_mut();
            let pointer = pointer.filter(|_| hover.is_some());
            let changed = std::mem::replace(&mut painter.pointer, pointer);
            (changed, std::mem::replace(&mut painter.hover, hover)) != (pointer, hover)
        };
        if changed {
            self.repaint_highlight();
        }
    }

    fn repaint_highlight(&self) {
        self.0.painter.borrow_mut().invalidate_highlight();
        self.request_repaint();
    }

    pub(super) fn select(&self, step: Option<u64>) {
        self.update_painter(|painter| painter.selected = step);
    }

    /// Returns the pointer position in diagram units.
    pub(super) fn pointer_position(&self, event: &MouseEvent) -> Option<Point> {
        self.with_painter(|painter| {
            let rect = painter.elements.as_ref()?.root.get_bounding_client_rect();
            let pixels = point(
                f64::from(event.client_x()) - rect.left(),
                f64::from(event.client_y()) - rect.top(),
            );
            Some(pixels * (1.0 / painter.axis.scale))
        })
    }

    /// Captures the pointer, so that a drag continues outside the diagram.
    pub(super) fn capture_pointer(&self, event: &PointerEvent) {
        self.with_painter(|painter| {
            if let Some(parts) = &painter.elements {
                // Fails only if the pointer is already gone.
                parts.root.set_pointer_capture(event.pointer_id()).ok();
            }
        });
    }

    pub(super) fn hit_test(&self, p: Point, tolerance: f64) -> Option<DiagramHit> {
        self.with_painter(|painter| {
            painter
                .diagram
                .hit_test(&painter.axis.lines(), p, tolerance)
        })
    }
}
