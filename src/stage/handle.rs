//! Lets the animation loop paint the stage's canvases directly, without a Yew render.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_core::ids::NodeSet;
use quorate_render::geometry::Point;
use quorate_render::interaction::hit::Target;
use quorate_run::Run;
use quorate_run::view_model::MessageNo;
use yew::Callback;

use super::painter::StagePainter;
use crate::browser::canvas::Palette;

/// A shared handle to the painter of a [`super::StageView`]. The root component creates one per
/// stage.
#[derive(Clone, Default)]
pub struct StageHandle(Rc<Inner>);

#[derive(Default)]
struct Inner {
    painter: RefCell<StagePainter>,
    on_stale: RefCell<Option<Callback<()>>>,
    on_point: RefCell<Option<Callback<Option<Target>>>>,
}

impl PartialEq for StageHandle {
    fn eq(&self, other: &StageHandle) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl StageHandle {
    pub fn new() -> StageHandle {
        StageHandle::default()
    }

    /// Sets the callback that requests a repaint when something other than the run changes, such as
    /// the size.
    pub fn on_stale(&self, callback: Callback<()>) {
        *self.0.on_stale.borrow_mut() = Some(callback);
    }

    /// Paints the messages in flight at the run's cursor. Called on every frame.
    pub fn paint(&self, player: &Run) {
        self.0.painter.borrow_mut().paint(player);
    }

    pub fn theme_changed(&self) {
        self.tell(|painter| painter.palette = Palette::read("--stage"));
    }

    /// Sets the callback that receives the element under the pointer.
    pub fn on_point(&self, callback: Callback<Option<Target>>) {
        *self.0.on_point.borrow_mut() = Some(callback);
    }

    pub(super) fn point(&self, target: Option<Target>) {
        if let Some(callback) = &*self.0.on_point.borrow() {
            callback.emit(target);
        }
    }

    /// Marks the nodes that differ from the compared run.
    pub fn mark(&self, nodes: NodeSet) {
        if self.0.painter.borrow().differing != nodes {
            self.tell(|painter| painter.differing = nodes);
        }
    }

    /// Highlights the element that is hovered in the diagram.
    pub fn light(&self, target: Option<Target>) {
        if self.0.painter.borrow().lit != target {
            self.tell(|painter| painter.lit = target);
        }
    }

    /// Mutates the painter and requests a repaint.
    pub(super) fn tell(&self, change: impl FnOnce(&mut StagePainter)) {
        {
            let mut painter = self.0.painter.borrow_mut();
            change(&mut painter);
            painter.soil();
        }
        if let Some(callback) = &*self.0.on_stale.borrow() {
            callback.emit(());
        }
    }

    pub(super) fn with_places<T>(&self, look: impl FnOnce(&[(MessageNo, Point)]) -> T) -> T {
        look(self.0.painter.borrow().places())
    }
}
