//! Mouse, touch and keyboard input for the full-size diagram.
//!
//! Each node and client has a horizontal lifeline. A step is the index of an event in the run.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_core::ids::Endpoint;
use quorate_render::diagram::DiagramHit;
use quorate_render::diagram::spacetime::FOOTER_HEIGHT;
use quorate_render::geometry::Point;
use quorate_render::interaction::hit::HitTarget;
use quorate_session::Intent;
use quorate_view::spacetime::DiagramEvent;
use yew::prelude::*;

use super::axis::{TimeAxis, ZOOM_IN, ZOOM_OUT};
use super::handle::DiagramHandle;
use super::painter::MOUSE_TOLERANCE;
use crate::stage::StageHandle;

/// Hit tolerance for touch and pen input, in diagram units.
const TOUCH_TOLERANCE: f64 = 15.0;
/// A pointer that moves less than this is a click rather than a drag.
const DRAG_THRESHOLD: f64 = 4.0;

#[derive(Default)]
pub(crate) struct PointerState {
    /// The id and last position of each pressed pointer.
    pointers: Vec<(i32, Point)>,
    /// Where the first pointer was pressed.
    origin: Point,
    /// Whether the pointer has moved too far for a click.
    moved: bool,
}

#[derive(Clone)]
pub(crate) struct DiagramHandlers {
    pub handle: DiagramHandle,
    pub stage: StageHandle,
    pub pointer_state: Rc<RefCell<PointerState>>,
    pub on_intent: Callback<Intent>,
}

fn tolerance(event: &PointerEvent) -> f64 {
    if event.pointer_type() == "mouse" {
        MOUSE_TOLERANCE
    } else {
        TOUCH_TOLERANCE
    }
}

impl DiagramHandlers {
    pub(crate) fn press(&self, event: &PointerEvent) {
        if event.button() != 0 {
            return;
        }
        let Some(p) = self.handle.pointer_position(event) else {
            return;
        };
        self.handle.capture_pointer(event);
        let mut pointer_state = self.pointer_state.borrow_mut();
        if pointer_state.pointers.is_empty() {
            pointer_state.origin = p;
            pointer_state.moved = false;
        }
        pointer_state.pointers.push((event.pointer_id(), p));
    }

    pub(crate) fn move_to(&self, event: &PointerEvent) {
        let Some(p) = self.handle.pointer_position(event) else {
            return;
        };
        let mut pointer_state = self.pointer_state.borrow_mut();
        let index = pointer_state
            .pointers
            .iter()
            .position(|(id, _)| *id == event.pointer_id());
        let Some(index) = index else {
            drop(pointer_state);
            self.hover(p, tolerance(event));
            return;
        };
        let before = std::mem::replace(&mut pointer_state.pointers[index].1, p);
        pointer_state.moved |= pointer_state.origin.distance(p) > DRAG_THRESHOLD;
        if !pointer_state.moved {
            return;
        }
        let other = pointer_state
            .pointers
            .iter()
            .map(|(_, position)| *position)
            .nth(1 - index.min(1));
        let is_multi_touch = pointer_state.pointers.len() > 1;
        drop(pointer_state);
        self.clear_hover();
        match other.filter(|_| is_multi_touch) {
            // Two fingers pinch to zoom and pan together.
            Some(other) => {
                let spread = |a: Point| (a.x - other.x).abs().max(20.0);
                let middle = f64::midpoint(p.x, other.x);
                let factor = (spread(before) / spread(p)).clamp(0.5, 2.0);
                self.handle
                    .update_axis(|axis| axis.zoom(Some(middle), factor));
                self.drag((p.x - before.x) / 2.0);
            }
            None => self.drag(p.x - before.x),
        }
    }

    fn drag(&self, dx: f64) {
        if dx != 0.0 {
            self.handle.update_axis(|axis| {
                let lines = axis.lines();
                axis.pan(-dx / (lines.right - lines.left));
            });
        }
    }

    pub(crate) fn release(&self, event: &PointerEvent) {
        let (was_only, moved) = {
            let mut pointer_state = self.pointer_state.borrow_mut();
            let before = pointer_state.pointers.len();
            pointer_state
                .pointers
                .retain(|(id, _)| *id != event.pointer_id());
            (
                before == 1 && pointer_state.pointers.is_empty(),
                pointer_state.moved,
            )
        };
        if !was_only || moved {
            return;
        }
        let Some(p) = self.handle.pointer_position(event) else {
            return;
        };
        self.click(p, tolerance(event));
    }

    pub(crate) fn cancel(&self, event: &PointerEvent) {
        let mut pointer_state = self.pointer_state.borrow_mut();
        pointer_state
            .pointers
            .retain(|(id, _)| *id != event.pointer_id());
    }

    pub(crate) fn leave(&self, _: &PointerEvent) {
        self.clear_hover();
    }

    fn click(&self, p: Point, tolerance: f64) {
        let axis_top = self
            .handle
            .with_painter(|painter| painter.axis.config().dimensions.1)
            - FOOTER_HEIGHT;
        if p.y > axis_top {
            return self.seek_to(p);
        }
        let hit = self.handle.hit_test(p, tolerance);
        self.handle.select(match hit {
            Some(DiagramHit::Event(event)) => Some(event.step),
            Some(DiagramHit::Message(edge)) => Some(edge.receive_step.unwrap_or(edge.send_step)),
            _ => None,
        });
        if let Some(target) = hit.and_then(stage_target) {
            self.on_intent.emit(Intent::Select(Some(target).into()));
        }
    }

    /// Seeks to the time under a double click.
    pub(crate) fn double_click(&self, event: &MouseEvent) {
        if let Some(p) = self.handle.pointer_position(event) {
            self.seek_to(p);
        }
    }

    fn seek_to(&self, p: Point) {
        let time = self
            .handle
            .with_painter(|painter| painter.axis.nearest_time(p.x));
        self.on_intent.emit(Intent::GoToTime(time));
    }

    fn hover(&self, p: Point, tolerance: f64) {
        let hit = self.handle.hit_test(p, tolerance);
        self.handle.set_hover(Some(p), hit);
        self.stage.highlight(hit.and_then(stage_target));
    }

    fn clear_hover(&self) {
        self.handle.set_hover(None, None);
        self.stage.highlight(None);
    }

    pub(crate) fn key_down(&self, event: &KeyboardEvent) {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        match event.key().as_str() {
            "ArrowRight" => {
                self.move_selection(|events, selected, _| {
                    along_lifeline(events, selected, Direction::Later)
                });
            }
            "ArrowLeft" => {
                self.move_selection(|events, selected, _| {
                    along_lifeline(events, selected, Direction::Earlier)
                });
            }
            "ArrowDown" => self.move_selection(|events, selected, endpoints| {
                across_lifelines(events, selected, endpoints, 1)
            }),
            "ArrowUp" => self.move_selection(|events, selected, endpoints| {
                across_lifelines(events, selected, endpoints, -1)
            }),
            "Enter" => self.seek_to_selected(),
            "+" | "=" => self.handle.update_axis(|axis| axis.zoom(None, ZOOM_IN)),
            "-" => self.handle.update_axis(|axis| axis.zoom(None, ZOOM_OUT)),
            "0" => self.handle.update_axis(TimeAxis::fit),
            "PageDown" => self.handle.update_axis(|axis| axis.pan(0.5)),
            "PageUp" => self.handle.update_axis(|axis| axis.pan(-0.5)),
            "Escape"
                if self
                    .handle
                    .with_painter(|painter| painter.selected.is_some()) =>
            {
                self.handle.select(None);
            }
            _ => return,
        }
        // Keep the global key handler from also stepping, playing or scrolling.
        event.prevent_default();
        event.stop_propagation();
    }

    /// Selects the visible event that `next` picks, given the current selection.
    fn move_selection(
        &self,
        next: impl FnOnce(&[DiagramEvent], Option<&DiagramEvent>, &[Endpoint]) -> Option<DiagramEvent>,
    ) {
        let hit = self.handle.with_painter(|painter| {
            let events = painter.diagram.events.iter();
            let events: Vec<DiagramEvent> = events.map(|(_, event)| *event).collect();
            let endpoints: Vec<Endpoint> = painter.axis.lines().endpoints().collect();
            let mut selected = events
                .iter()
                .filter(|event| Some(event.step) == painter.selected);
            next(&events, selected.next(), &endpoints)
        });
        if let Some(event) = hit {
            self.handle.select(Some(event.step));
        }
    }

    pub(crate) fn seek_to_selected(&self) {
        if let Some(step) = self.handle.with_painter(|painter| painter.selected) {
            self.on_intent.emit(Intent::GoToStep(step + 1));
        }
    }
}

/// Returns the stage element that corresponds to a diagram element.
fn stage_target(hit: DiagramHit) -> Option<HitTarget> {
    match hit {
        DiagramHit::Event(event) => Some(event.endpoint.into()),
        DiagramHit::Lifeline(endpoint) => Some(endpoint.into()),
        DiagramHit::Message(edge) => Some(HitTarget::Message(edge.arrow.message)),
        DiagramHit::Marker(_) => None,
    }
}

/// A direction in time.
#[derive(Clone, Copy, PartialEq)]
enum Direction {
    Earlier,
    Later,
}

/// Returns the next or previous event on the selected event's lifeline, or the first event if none
/// is selected.
fn along_lifeline(
    events: &[DiagramEvent],
    selected: Option<&DiagramEvent>,
    direction: Direction,
) -> Option<DiagramEvent> {
    let Some(selected) = selected else {
        return events.first().copied();
    };
    let mut on_line = events
        .iter()
        .filter(|event| event.endpoint == selected.endpoint);
    let next = if direction == Direction::Later {
        on_line.find(|event| event.step > selected.step)
    } else {
        on_line.rfind(|event| event.step < selected.step)
    };
    next.copied()
}

/// Returns the event closest in time on the nearest non-empty lifeline, below if `row_offset` is 1
/// and above if it is -1.
fn across_lifelines(
    events: &[DiagramEvent],
    selected: Option<&DiagramEvent>,
    endpoints: &[Endpoint],
    row_offset: isize,
) -> Option<DiagramEvent> {
    let Some(selected) = selected else {
        return events.first().copied();
    };
    let mut line = endpoints
        .iter()
        .position(|endpoint| *endpoint == selected.endpoint)?;
    loop {
        line = line.checked_add_signed(row_offset)?;
        let endpoint = *endpoints.get(line)?;
        let on_line = events.iter().filter(|event| event.endpoint == endpoint);
        let nearest = on_line.min_by_key(|event| event.at.0.abs_diff(selected.at.0));
        if nearest.is_some() {
            return nearest.copied();
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{Micros, NodeId};
    use quorate_view::spacetime::DiagramEventKind;

    use super::*;

    #[test]
    fn arrow_keys_move_along_and_across_lifelines() {
        let (a, b, c) = (NodeId(0).into(), NodeId(1).into(), NodeId(2).into());
        let event = |step, micros, endpoint| DiagramEvent {
            step,
            at: Micros(micros),
            endpoint,
            kind: DiagramEventKind::TimerFired,
        };
        let events = [
            event(1, 10, a),
            event(2, 20, c),
            event(3, 30, a),
            event(4, 90, c),
        ];
        let endpoints = [a, b, c];
        assert_eq!(
            along_lifeline(&events, None, Direction::Later),
            Some(events[0])
        );
        assert_eq!(
            along_lifeline(&events, Some(&events[0]), Direction::Later),
            Some(events[2])
        );
        assert_eq!(
            along_lifeline(&events, Some(&events[2]), Direction::Later),
            None
        );
        assert_eq!(
            along_lifeline(&events, Some(&events[3]), Direction::Earlier),
            Some(events[1])
        );
        // The middle lifeline has no events and is skipped.
        assert_eq!(
            across_lifelines(&events, Some(&events[2]), &endpoints, 1),
            Some(events[1])
        );
        assert_eq!(
            across_lifelines(&events, Some(&events[3]), &endpoints, -1),
            Some(events[2])
        );
        assert_eq!(
            across_lifelines(&events, Some(&events[0]), &endpoints, -1),
            None
        );
    }
}
