//! Mouse, touch and keyboard input for the full-size diagram.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_core::ids::Peer;
use quorate_render::diagram::Found;
use quorate_render::diagram::spacetime::FOOT;
use quorate_render::geometry::Point;
use quorate_render::interaction::hit::Target;
use quorate_run::view_model::spacetime::Spot;
use quorate_session::Intent;
use yew::prelude::*;

use super::axis::TimeAxis;
use super::handle::DiagramHandle;
use super::painter::MOUSE;
use crate::stage::StageHandle;

/// Hit tolerance for touch and pen input, in diagram units.
const FINGER: f64 = 15.0;
/// A pointer that moves less than this is a click rather than a drag.
const STILL: f64 = 4.0;

#[derive(Default)]
pub struct Grip {
    /// The id and last position of each pressed pointer.
    pointers: Vec<(i32, Point)>,
    /// Where the first pointer was pressed.
    from: Point,
    moved: bool,
}

#[derive(Clone)]
pub struct Handlers {
    pub handle: DiagramHandle,
    pub stage: StageHandle,
    pub grip: Rc<RefCell<Grip>>,
    pub on_intent: Callback<Intent>,
}

fn reach(event: &PointerEvent) -> f64 {
    if event.pointer_type() == "mouse" {
        MOUSE
    } else {
        FINGER
    }
}

impl Handlers {
    pub fn press(&self, event: &PointerEvent) {
        if event.button() != 0 {
            return;
        }
        let Some(p) = self.handle.place(event) else {
            return;
        };
        self.handle.hold(event);
        let mut grip = self.grip.borrow_mut();
        if grip.pointers.is_empty() {
            grip.from = p;
            grip.moved = false;
        }
        grip.pointers.push((event.pointer_id(), p));
    }

    pub fn move_to(&self, event: &PointerEvent) {
        let Some(p) = self.handle.place(event) else {
            return;
        };
        let mut grip = self.grip.borrow_mut();
        let known = grip
            .pointers
            .iter()
            .position(|(id, _)| *id == event.pointer_id());
        let Some(known) = known else {
            drop(grip);
            self.hover(p, reach(event));
            return;
        };
        let before = std::mem::replace(&mut grip.pointers[known].1, p);
        grip.moved |= grip.from.distance(p) > STILL;
        if !grip.moved {
            return;
        }
        let other = grip
            .pointers
            .iter()
            .map(|(_, at)| *at)
            .nth(1 - known.min(1));
        let several = grip.pointers.len() > 1;
        drop(grip);
        self.let_go();
        match other.filter(|_| several) {
            // Two fingers pinch to zoom and pan together.
            Some(other) => {
                let wide = |a: Point| (a.x - other.x).abs().max(20.0);
                let middle = f64::midpoint(p.x, other.x);
                let factor = (wide(before) / wide(p)).clamp(0.5, 2.0);
                self.handle.turn(|axis| axis.zoom(Some(middle), factor));
                self.drag((p.x - before.x) / 2.0);
            }
            None => self.drag(p.x - before.x),
        }
    }

    fn drag(&self, way: f64) {
        if way != 0.0 {
            self.handle.turn(|axis| {
                let lines = axis.lines();
                axis.pan(-way / (lines.right - lines.left));
            });
        }
    }

    pub fn release(&self, event: &PointerEvent) {
        let (was_first, moved) = {
            let mut grip = self.grip.borrow_mut();
            let before = grip.pointers.len();
            grip.pointers.retain(|(id, _)| *id != event.pointer_id());
            (before == 1 && grip.pointers.is_empty(), grip.moved)
        };
        if !was_first || moved {
            return;
        }
        let Some(p) = self.handle.place(event) else {
            return;
        };
        self.click(p, reach(event));
    }

    pub fn cancel(&self, event: &PointerEvent) {
        let mut grip = self.grip.borrow_mut();
        grip.pointers.retain(|(id, _)| *id != event.pointer_id());
    }

    pub fn leave(&self, _: &PointerEvent) {
        self.let_go();
    }

    fn click(&self, p: Point, reach: f64) {
        let foot = self.handle.ask(|painter| painter.axis.sheet().room.1) - FOOT;
        if p.y > foot {
            return self.go_to(p);
        }
        let found = self.handle.found(p, reach);
        self.handle.choose(match found {
            Some(Found::Event(spot)) => Some(spot.step),
            Some(Found::Way(way)) => Some(way.taken_in.unwrap_or(way.sent_in)),
            _ => None,
        });
        if let Some(target) = found.and_then(target) {
            self.on_intent.emit(Intent::Select(Some(target).into()));
        }
    }

    /// Seeks to the time under a double click.
    pub fn double(&self, event: &MouseEvent) {
        if let Some(p) = self.handle.place(event) {
            self.go_to(p);
        }
    }

    fn go_to(&self, p: Point) {
        let time = self.handle.ask(|painter| painter.axis.nearest_time(p.x));
        self.on_intent.emit(Intent::GoToTime(time));
    }

    fn hover(&self, p: Point, reach: f64) {
        let found = self.handle.found(p, reach);
        self.handle.point(Some(p), found);
        self.stage.light(found.and_then(target));
    }

    fn let_go(&self) {
        self.handle.point(None, None);
        self.stage.light(None);
    }

    pub fn key(&self, event: &KeyboardEvent) {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        match event.key().as_str() {
            "ArrowRight" => self.walk(|spots, chosen, _| beside(spots, chosen, true)),
            "ArrowLeft" => self.walk(|spots, chosen, _| beside(spots, chosen, false)),
            "ArrowDown" => self.walk(|spots, chosen, peers| across(spots, chosen, peers, 1)),
            "ArrowUp" => self.walk(|spots, chosen, peers| across(spots, chosen, peers, -1)),
            "Enter" => self.go_to_chosen(),
            "+" | "=" => self.handle.turn(|axis| axis.zoom(None, 0.5)),
            "-" => self.handle.turn(|axis| axis.zoom(None, 2.0)),
            "0" => self.handle.turn(TimeAxis::fit),
            "PageDown" => self.handle.turn(|axis| axis.pan(0.5)),
            "PageUp" => self.handle.turn(|axis| axis.pan(-0.5)),
            "Escape" if self.handle.ask(|painter| painter.chosen.is_some()) => {
                self.handle.choose(None);
            }
            _ => return,
        }
        // Otherwise the global handler would also step, play or scroll.
        event.prevent_default();
        event.stop_propagation();
    }

    /// Selects the visible event that `next` picks, given the current selection.
    fn walk(&self, next: impl FnOnce(&[Spot], Option<&Spot>, &[Peer]) -> Option<Spot>) {
        let found = self.handle.ask(|painter| {
            let events = painter.diagram.events.iter();
            let spots: Vec<Spot> = events.map(|(_, spot)| *spot).collect();
            let peers: Vec<Peer> = painter.axis.lines().peers().collect();
            let mut chosen = spots
                .iter()
                .filter(|spot| Some(spot.step) == painter.chosen);
            next(&spots, chosen.next(), &peers)
        });
        if let Some(spot) = found {
            self.handle.choose(Some(spot.step));
        }
    }

    pub fn go_to_chosen(&self) {
        if let Some(step) = self.handle.ask(|painter| painter.chosen) {
            self.on_intent.emit(Intent::GoToStep(step + 1));
        }
    }
}

/// Returns the stage element that corresponds to a diagram element.
fn target(found: Found) -> Option<Target> {
    match found {
        Found::Event(spot) => Some(spot.peer.into()),
        Found::Line(peer) => Some(peer.into()),
        Found::Way(way) => Some(Target::Message(way.arrow.message)),
        Found::Mark(_) => None,
    }
}

/// Returns the next or previous event on the selected event's lifeline, or the first event if none
/// is selected.
fn beside(spots: &[Spot], chosen: Option<&Spot>, on: bool) -> Option<Spot> {
    let Some(chosen) = chosen else {
        return spots.first().copied();
    };
    let mut on_line = spots.iter().filter(|spot| spot.peer == chosen.peer);
    let next = if on {
        on_line.find(|spot| spot.step > chosen.step)
    } else {
        on_line.rfind(|spot| spot.step < chosen.step)
    };
    next.copied()
}

/// Returns the event closest in time on the nearest non-empty lifeline in direction `by`.
fn across(spots: &[Spot], chosen: Option<&Spot>, peers: &[Peer], by: isize) -> Option<Spot> {
    let Some(chosen) = chosen else {
        return spots.first().copied();
    };
    let mut line = peers.iter().position(|peer| *peer == chosen.peer)?;
    loop {
        line = line.checked_add_signed(by)?;
        let peer = *peers.get(line)?;
        let there = spots.iter().filter(|spot| spot.peer == peer);
        let nearest = there.min_by_key(|spot| spot.at.0.abs_diff(chosen.at.0));
        if nearest.is_some() {
            return nearest.copied();
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{Micros, NodeId};
    use quorate_run::view_model::spacetime::Sort;

    use super::*;

    #[test]
    fn keys_walk_along_a_line_and_from_line_to_line() {
        let (a, b, c) = (NodeId(0).into(), NodeId(1).into(), NodeId(2).into());
        let spot = |step, at, peer| Spot {
            step,
            at: Micros(at),
            peer,
            sort: Sort::Rang,
        };
        let spots = [
            spot(1, 10, a),
            spot(2, 20, c),
            spot(3, 30, a),
            spot(4, 90, c),
        ];
        let peers = [a, b, c];
        assert_eq!(beside(&spots, None, true), Some(spots[0]));
        assert_eq!(beside(&spots, Some(&spots[0]), true), Some(spots[2]));
        assert_eq!(beside(&spots, Some(&spots[2]), true), None);
        assert_eq!(beside(&spots, Some(&spots[3]), false), Some(spots[1]));
        // The middle lifeline has no events and is skipped.
        assert_eq!(across(&spots, Some(&spots[2]), &peers, 1), Some(spots[1]));
        assert_eq!(across(&spots, Some(&spots[3]), &peers, -1), Some(spots[2]));
        assert_eq!(across(&spots, Some(&spots[0]), &peers, -1), None);
    }
}
