//! Lets the animation loop paint the timeline directly, without a Yew render.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_render::diagram::timescale::TimeWindow;
use quorate_render::geometry::{Point, point};
use quorate_session::ActiveRun;
use web_sys::{MouseEvent, PointerEvent};
use yew::Callback;

use super::painter::TimelinePainter;
use crate::app::performance_now;
use crate::browser::canvas::Palette;

#[derive(Default)]
struct Inner {
    painter: RefCell<TimelinePainter>,
    on_repaint: RefCell<Option<Callback<()>>>,
}

/// A shared handle to the timeline's painter.
#[derive(Clone, Default)]
pub(crate) struct TimelineHandle(Rc<Inner>);

impl PartialEq for TimelineHandle {
    fn eq(&self, other: &TimelineHandle) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl TimelineHandle {
    /// Sets the callback that requests a repaint when something other than the run changes.
    pub(crate) fn on_repaint(&self, callback: Callback<()>) {
        *self.0.on_repaint.borrow_mut() = Some(callback);
    }

    /// Paints the focused run at its cursor. Called on every frame, and at least once after playback
    /// stops.
    ///
    /// The range of time is that of the user's own run, because a compared run is simulated only as
    /// far as the cursor has been.
    pub(crate) fn paint(&self, active: &ActiveRun) {
        let mut painter = self.0.painter.borrow_mut();
        painter.paint(active.focused().run(), active.run(), performance_now);
    }

    /// Returns the visible time window.
    pub(crate) fn window(&self) -> TimeWindow {
        self.with_painter(|painter| painter.window)
    }

    pub(crate) fn theme_changed(&self) {
        self.update_painter(|painter| painter.palette = Palette::read("--panel"));
    }

    /// Forgets what was painted, for a new run.
    pub(crate) fn invalidate(&self) {
        self.update_painter(|_| ());
    }

    /// Mutates the painter and requests a repaint.
    pub(super) fn update_painter(&self, change: impl FnOnce(&mut TimelinePainter)) {
        {
            let mut painter = self.0.painter.borrow_mut();
            change(&mut painter);
            painter.invalidate();
        }
        if let Some(callback) = self.0.on_repaint.borrow().clone() {
            callback.emit(());
        }
    }

    pub(super) fn with_painter<T>(&self, read: impl FnOnce(&TimelinePainter) -> T) -> T {
        read(&self.0.painter.borrow())
    }

    /// Returns the pointer position in diagram units.
    pub(super) fn pointer_position(&self, event: &MouseEvent) -> Option<Point> {
        self.with_painter(|painter| {
            let rect = painter.elements.as_ref()?.root.get_bounding_client_rect();
            let pixels = point(
                f64::from(event.client_x()) - rect.left(),
                f64::from(event.client_y()) - rect.top(),
            );
            Some(pixels * (1.0 / painter.scale))
        })
    }

    /// Captures the pointer, so that a drag continues outside the timeline.
    pub(super) fn capture_pointer(&self, event: &PointerEvent) {
        self.with_painter(|painter| {
            if let Some(elements) = &painter.elements {
                // Fails only if the pointer is already gone.
                elements.root.set_pointer_capture(event.pointer_id()).ok();
            }
        });
    }
}
