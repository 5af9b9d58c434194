//! Garbage collection, using Cheney's copying algorithm.
//!
//! Reachable objects are copied in breadth-first order, durable ones first. This also makes the
//! heap canonical: nodes with the same logical state have identical representations, regardless of
//! allocation history. The model checker relies on that to recognize visited states.

use std::rc::Rc;

use super::{Machine, Timer};
use crate::value::{Obj, Val};

impl Machine<'_> {
    /// Compacts the heap and cancels timeouts that are no longer needed. Everything reachable from
    /// `self.disk` (address 0) becomes durable.
    pub(super) fn sweep(&mut self) {
        let timed = self.timed_calls();
        let mut old = std::mem::take(&mut self.heap);
        let mut mover = Mover::new(old.len(), |at| std::mem::take(&mut old[at as usize]));
        mover.place(0);
        mover.follow(0);
        self.on_disk = mover.new.len();
        self.memory.each(&mut |val| mover.go(val));
        mover.follow(self.on_disk);
        self.heap = mover.new;
        self.cancel_timers(&timed);
    }

    /// Returns the ids of the RPCs that have a pending timeout.
    pub(super) fn timed_calls(&self) -> Vec<u32> {
        let timed = self.heap.iter().filter_map(|obj| match obj {
            Obj::Answers(answers) if answers.timed => Some(answers.call),
            _ => None,
        });
        timed.collect()
    }

    /// Cancels the timeouts of those calls in `timed` that have completed or been collected.
    fn cancel_timers(&mut self, timed: &[u32]) {
        for obj in &mut self.heap {
            if let Obj::Answers(answers) = obj {
                answers.timed &= answers.open != 0;
            }
        }
        let still = self.timed_calls();
        for call in timed.iter().filter(|call| !still.contains(call)) {
            self.cancel(Timer::Call(*call));
        }
    }
}

/// Copies objects to a new heap, in the order in which they are reached.
pub(super) struct Mover<F> {
    /// Fetches the object at an old address.
    get: F,
    /// The new address for each old one.
    places: Vec<Option<u32>>,
    pub new: Vec<Obj>,
}

impl<F: FnMut(u32) -> Obj> Mover<F> {
    pub fn new(count: usize, get: F) -> Mover<F> {
        Mover {
            get,
            places: vec![None; count],
            new: Vec::new(),
        }
    }

    /// Returns the object's new address, copying it on the first visit.
    fn place(&mut self, old: u32) -> u32 {
        if let Some(place) = self.places[old as usize] {
            return place;
        }
        let place = self.new.len() as u32;
        self.places[old as usize] = Some(place);
        self.new.push((self.get)(old));
        place
    }

    /// Copies the objects that `val` refers to and updates its references.
    pub fn go(&mut self, val: &mut Val) {
        each_place(val, &mut |old| self.place(old));
    }

    /// Copies everything reachable from the new objects at index `first` and above.
    pub fn follow(&mut self, first: usize) {
        let mut next = first;
        while next < self.new.len() {
            let mut obj = std::mem::take(&mut self.new[next]);
            obj.each(|val| self.go(val));
            self.new[next] = obj;
            next += 1;
        }
    }
}

/// Returns whether `val` contains a heap reference.
pub(super) fn names_place(val: &Val) -> bool {
    match val {
        Val::Ref(_) => true,
        Val::Tuple(all) => all.iter().any(names_place),
        Val::Lambda(it) => it.1.iter().any(names_place),
        Val::Bound(it) => names_place(&it.0),
        _ => false,
    }
}

/// Rewrites every heap address in `val`. Shared values are copied first.
pub(super) fn each_place(val: &mut Val, change: &mut dyn FnMut(u32) -> u32) {
    if !names_place(val) {
        return;
    }
    match val {
        Val::Ref(at) => *at = change(*at),
        Val::Tuple(all) => {
            let mut new = all.to_vec();
            new.iter_mut().for_each(|it| each_place(it, change));
            *all = new.into();
        }
        Val::Lambda(it) => {
            let caught = &mut Rc::make_mut(it).1;
            caught.iter_mut().for_each(|it| each_place(it, change));
        }
        Val::Bound(it) => each_place(&mut Rc::make_mut(it).0, change),
        _ => {}
    }
}
