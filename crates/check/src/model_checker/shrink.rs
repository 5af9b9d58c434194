//! Counterexample minimization. Breadth-first traces are already shortest, but those of a beam
//! search contain irrelevant steps.

use quorate_protocol_api::PropertyKind;

use super::fingerprint::Fingerprint;
use super::{Model, SuccessorSink};

/// Removes steps from a trace as long as it still violates the safety or liveness property with the
/// given index.
pub(super) fn shrink<M: Model>(
    model: &mut M,
    kind: PropertyKind,
    property_index: usize,
    trace: Vec<M::Transition>,
) -> Vec<M::Transition> {
    let mut shortest = match replay(model, kind, property_index, &trace) {
        Some(replayed) => replayed,
        None => return trace,
    };
    // Removing a step can make earlier ones removable, so restart after each removal.
    let mut index = 0;
    while index < shortest.len() {
        let mut shorter = shortest.clone();
        shorter.remove(index);
        match replay(model, kind, property_index, &shorter) {
            Some(replayed) => {
                debug_assert!(
                    replayed.len() < shortest.len(),
                    "the trace shrinks with every removal"
                );
                (shortest, index) = (replayed, 0);
            }
            None => index += 1,
        }
    }
    shortest
}

/// Replays a trace, skipping disabled transitions. Returns the transitions taken up to the first
/// violation, or `None` if there is none.
fn replay<M: Model>(
    model: &mut M,
    kind: PropertyKind,
    property_index: usize,
    trace: &[M::Transition],
) -> Option<Vec<M::Transition>> {
    let (_, mut current) = model.initial_states().swap_remove(0);
    let mut taken = Vec::with_capacity(trace.len());
    let mut rest = trace.iter();
    loop {
        model.load(&current);
        let bits = match kind {
            PropertyKind::Eventually => model.evaluate_liveness(),
            PropertyKind::Always | PropertyKind::Sometimes => model.evaluate(),
        };
        if !bits.holds(property_index) {
            return Some(taken);
        }
        loop {
            let mut finder = SuccessorByTransition {
                transition: *rest.next()?,
                state: None,
            };
            model.expand(&mut finder);
            if let Some(state) = finder.state {
                current = state;
                taken.push(finder.transition);
                break;
            }
        }
    }
}

/// A sink that captures the successor reached by a given transition.
struct SuccessorByTransition<T> {
    transition: T,
    state: Option<Vec<u8>>,
}

impl<T: PartialEq> SuccessorSink<T> for SuccessorByTransition<T> {
    fn add(&mut self, transition: T, _: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        if transition == self.transition {
            let mut bytes = Vec::new();
            state(&mut bytes);
            self.state = Some(bytes);
        }
    }
}
